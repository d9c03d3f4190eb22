/* What each property requires beyond its one-line rule, what it excuses, and what its checker cannot see. Numbers in
 * parentheses are sections of behaviour.md. docs/properties.md and `replisim describe` show these texts. */
#include "sim/result/property.h"

static const char *const DETAILS[SIM_PROPERTY_COUNT] = {
    [SIM_PROP_KEPT] =
        "This is one of the four guarantees, whose fault model and time T are defined in "
        "invariants.md. It covers writes in a buffer, and files that a disk has but no query will "
        "return. The second copy is due after T, if two nodes run.",
    [SIM_PROP_READABLE] =
        "This guarantee is due after T (invariants.md). A node that starts and becomes ready with "
        "no fault in between must meet it for the writes that were registered over 10 s earlier, "
        "and "
        "a ready node must never remove its only copy of undeleted rows.",
    [SIM_PROP_NOTHING_ELSE] = "This guarantee covers each registration and each published file at "
                              "once. It covers the answers of ready nodes after T (invariants.md), "
                              "and after a scrub of the disks that a fault has damaged.",
    [SIM_PROP_AVAILABLE] = "This guarantee is due after T (invariants.md), on running nodes that "
                           "have room for the data. The probe of a writer stores nothing.",
    [SIM_PROP_INTACT_BYTES] =
        "Damage by the scenario counts once the node has verified the path, has restarted, or "
        "(`current`) has received a report of it. The scrub must find damage within three passes. "
        "A bad copy may stay if no other node has the file and the node knows that it lacks it. At "
        "quiescence, any bytes pass for an entry that no flush made.",
    [SIM_PROP_SERVE_MANIFEST_ONLY] =
        "`current` must stop sending a version once its manifest has replaced it. The source of a "
        "merge counts as listed while it is fetched in place of the merged file.",
    [SIM_PROP_STAGING_DISCIPLINE] =
        "`current` may resume only the same version, and within a pull only from the same peer and "
        "not after a failed write. The order of writes is checked only in runs of `current` "
        "without damage, for paths that are written once.",
    [SIM_PROP_EXACT_STREAM] =
        "Served bytes are compared only while the disk has the file intact. Received acks are read "
        "only for resumed fetches or hostile members, up to 384 bytes. Keys are checked in the "
        "first frame of each release, type and length.",
    [SIM_PROP_PATH_CONFINED] = "After a compaction and during a reconciliation, a node may access "
                               "any file that was flushed or is on its disk.",
    [SIM_PROP_NO_RESURRECTION] =
        "The source of a merge may stay until the merged file arrives. After the manifest has "
        "forgotten a deletion (1.7), a process that never applied it, lacked the memory to act on "
        "it, or flushed the path again is excused.",
    [SIM_PROP_NO_WRONG_DELETE] =
        "Before its barrier, `current` must not remove a deleted file or replace one by an older "
        "version (7.3, 12.1). A removal that an `uninterruptible` disk completes late is excused. "
        "In Arc's releases, so is a later removal of that path by a failed pull.",
    [SIM_PROP_MANIFEST_AGREEMENT] =
        "An independent model applies the same log. It trusts a node's manifest after a snapshot "
        "of another release and in a forced or restored cluster. From then on, and after "
        "`deletion_memory` deletions, it ignores what depends on remembered deletions. Of two "
        "nodes that differ, the older release is blamed, or else the later node.",
    [SIM_PROP_APPLY_DETERMINISTIC] =
        "Only logs of up to 16 MiB are replayed, in runs with one release. The checker takes "
        "snapshots of its own at quiescence and, for `current`, after a sample of the commands "
        "while the manifest has up to 512 entries.",
    [SIM_PROP_WALK_COMPLETE] = "Catch-up must announce each name that stays in the manifest "
                               "throughout, even if the file is rewritten.",
    [SIM_PROP_OUTCOME_ACCOUNTING] =
        "The counters of catch-up are checked only in `current`, and not after a failed "
        "allocation. A stop that leaves a request open may also leave downloads unfinished.",
    [SIM_PROP_CANCEL_STOPS_WORK] =
        "A file that an `uninterruptible` disk was already publishing is excused.",
    [SIM_PROP_QUERY_COMPLETE] =
        "`current` must also count its missing files correctly where it can know them, pass a "
        "barrier before it is ready (10.1), and wait five minutes for a dead peer before it gives "
        "up a file (11). With the query gate, a node must refuse queries until it is ready.\nA "
        "node may lack a file that only hostile nodes, non-members or nodes silent for five "
        "minutes hold. Files that go missing after catch-up are left to `stays-complete`. Queries "
        "on a paused process are ignored.",
    [SIM_PROP_RECONCILE_CONSERVATIVE] =
        "If disk and manifest did not change meanwhile, a reconciliation must also count every "
        "orphan, and delete or report each one that is old enough. The age of a waiting merge "
        "output, or of a file that appears during the run, is not checked. A twin that is down, or "
        "has no record of its own, does not count as a holder. Once `current` has rightly deleted "
        "the entry of a lost file, no property demands its rows.",
    [SIM_PROP_CRASH_DURABLE] =
        "For `current` the simulated medium is inspected, whatever the store replied, also for the "
        "node's own notes. The files of Arc's releases are checked only by what a crash destroys. "
        "`lie_about_sync` is excused.",
    [SIM_PROP_MAC_BINDS_ALL] =
        "A request that a member signs in another's name counts as that node's (wire.md 8.11). "
        "MACs are recomputed only for `current`, and not for strings with escapes. A request whose "
        "second MAC was removed must be refused, and so must an unbound fetch from an unknown "
        "sender "
        "while there is no leader (wire.md 8.7). A leave notice must not act on a later join, "
        "whatever the clocks say, if its sender had applied its own join.",
    [SIM_PROP_NO_REPLAY] =
        "A `request_id` must also take effect only once, and a forwarded command must come on a "
        "connection newer than the leadership (3). The check remembers requests by kind, sender "
        "and nonce for 10 to 20 minutes, so a scenario that reuses a nonce can trigger it.",
    [SIM_PROP_FAIL_CLOSED_START] =
        "A blank secret counts as none, and clustering without a licence as off.",
    [SIM_PROP_HOSTILE_CONTAINED] = "An attempt at a hostile peer may cost the file's size, one "
                                   "frame of 1 MiB and one fetch timeout.",
    [SIM_PROP_BOUNDED_ALLOCATION] =
        "A block may have 2 MiB, plus four times what the process has received, plus 64 bytes for "
        "each registered file. An unfinished first frame may take 4 KiB plus twice its received "
        "bytes.",
    [SIM_PROP_TRANSFER_BUDGET] =
        "Excused are partial files lost to a failed write, to their limit or to a peer's damaged "
        "copy, and a file whose verification on a slow disk outlasted the fetch timeout.",
    [SIM_PROP_BOUNDED_STATE] =
        "A node may hold 2 MiB of unstaged body, 4,096 inbound connections, 64 partial files "
        "between pulls, and no nonce that has been stale for a minute. Catch-up and rescans must "
        "pause at the queue's high-water mark.",
    [SIM_PROP_STEP_BUDGET] =
        "The limit is 100,000 calls into a node for each virtual second, plus eight for each "
        "received piece. Catch-up must read the manifest in pages and offer each entry once. Work "
        "that needs neither calls nor memory is invisible.",
    [SIM_PROP_NO_STARVATION] =
        "Only downloads that were open when the file was announced, and one for each worker, may "
        "begin before it. "
        "For `current` this holds within each size class (7.2). There, every class gets a worker "
        "in turn, no file waits only for downloads two classes above it, and other classes do not "
        "keep a file out of a long queue.",
    [SIM_PROP_CONVERGES] =
        "`replisim describe converges` shows the time limit. A rescan must follow when the queue "
        "has room again, when a peer arrives after a failed pull, and after the longest pause. One "
        "must be scheduled while a failed file is missing. The limit begins anew, for up to two "
        "hours, while every holder of a missing file shares its address with another process. "
        "Attempts at such a holder are not required.",
    [SIM_PROP_BECOMES_READY] =
        "After its last download a node has a minute, plus the time for its attempts at lost "
        "files, which begin again once for each pull that a full queue has displaced. It may wait "
        "longer while two running pods advertise one address.",
    [SIM_PROP_STAYS_READY] =
        "A node may become unready if it lacks room for a file that replaces others, or if its "
        "disk was ever full and such a file is missing. With `max_staleness` it also may if a "
        "missing file, or a fault that keeps it from the leader, the log or its disk, is that old. "
        "With a `max_staleness` of up to 10 s or a full disk, a file whose deletion it has not "
        "applied counts as missing. Without catch-up, it may be unready while it verifies its "
        "copies. A scrub counts as a fault. After a restore of a volume, or beside Arc's "
        "releases, it may be unready while a leader contradicts its log.",
    [SIM_PROP_STAYS_AVAILABLE] =
        "`current` may refuse if its nonce memory is full or until a clock that was set back has "
        "caught up, plus the tolerance for timestamps. A ready, idle node must not defer a flush, "
        "and must drop partial downloads before it refuses one for lack of space. Only the first "
        "200 refusals of a process are checked, and none of a node with an alias or a shared "
        "address, or after a failed allocation.",
    [SIM_PROP_REGISTERS_ALL] =
        "A node that lost its disk or the file is excused, and so are the limits of recovery (2) "
        "and the rewrite of a damaged copy. A graceful stop of `current` must register its flushes "
        "or use all of `shutdown_timeout`; the next process on that disk must register the rest.",
    [SIM_PROP_EVERY_WAIT_BOUNDED] = "This includes reconciliations. `current` must end a fetch "
                                    "from a peer that has left after two seconds without data.",
    [SIM_PROP_STOPS_IN_TIME] =
        "The handover of `current` may take `shutdown_timeout` plus 3 s. While all voters run and "
        "healthy peers have every file, it may take only 7 s, four election timeouts and the time "
        "to verify its files. A failed allocation restarts these limits. After the loss of a "
        "volume, the shorter limit needs two healthy peers.",
    [SIM_PROP_NO_LEAKS] =
        "Partial files that a crash left are excused. After the final stop all memory must be "
        "freed, except shared manifest entries, and a graceful stop must leave no timer. A request "
        "that is still open then is not reported, and excuses the timers.",
    [SIM_PROP_TIMEOUTS_AS_CONFIGURED] = "This includes `flush_leader_timeout`, and "
                                        "`unhealthy_threshold` for a node's first 64 peers.",
    [SIM_PROP_CONSENSUS_SAFE] =
        "It is also violated if a former cluster changes files beside a forced one, or if only "
        "some volumes were restored and a leader lacks committed entries that another volume has. "
        "A restored voter may vote again in terms that it has forgotten. Durability is checked for "
        "up to 16 nodes, except for entries older than a volume's loss or restore. A double vote "
        "by a data folder and its copy is seen only in their latest term. A node of `current` must "
        "have synced each term, vote and entry that its messages vouch for.",
    [SIM_PROP_ROWS_STAY] =
        "Arc's releases answer from all files on the disk, and `current` by its manifest. A node "
        "may drop rows to make room while it is unready. Unrelated flushes with equal bytes under "
        "one path are ignored. Duplicates after a disk lied about a sync, or after a merge was "
        "undone, only cause a warning, and so does a gap after the deletion of a merge source was "
        "forgotten. Such a warning covers all later duplicates of those rows. A gap is excused if "
        "a fault has damaged any other file with its rows on that node.",
    [SIM_PROP_MERGE_IS_CURRENT] =
        "A rewrite may also replace an earlier version of its own chain. The rewrite of a version "
        "that a forced or restored cluster undid is ignored.",
    [SIM_PROP_FIRST_COPY_FIRST] =
        "This is checked in clusters of `current`, during a handover (13.4). A second transfer of "
        "a file "
        "may last 2 s, or longer while it gains on the first. Shorter transfers, and a single "
        "transfer of a file that a peer already has, are not judged.",
    [SIM_PROP_LAST_COPY] =
        "A graceful stop of `current` violates it by ending before `shutdown_timeout` with the "
        "only copy, even if the volume survives. So does a stop that uses all its time although "
        "all nodes and the network were healthy and idle for the last 20 s, or whose successor "
        "cannot join because graceful stops took the majority's logs. Disks of stopped nodes count "
        "as copies; nodes that began to stop earlier, uncommitted merge outputs and replaced "
        "versions do not.\nA stop is excused if a peer that may have confirmed the file exited or "
        "lost any version of it meanwhile, if DNS has withdrawn the node's name, or if two peers "
        "held damaged copies (13.4). Arc's releases are checked only while a peer could have taken "
        "the file. A destroyed volume is not a violation; the result lists its files as `lost`.\nA "
        "stale rewrite must not overwrite the last copy. A node must not drop a merge source to "
        "make room if all other holders have been handing over for 10 s, or if only one of several "
        "peers holds the rows and the merge is less than 150 s old. It may remove even the last "
        "copy of a source if the manifest has forgotten it, or if any node has not noticed damage "
        "to the merged file.",
    [SIM_PROP_NOTHING_FORGOTTEN] =
        "It applies to files that were complete and synced at a kill, or that a stop left. Excused "
        "are the limits of recovery (2), and a flush whose writer has registered a later one of "
        "that path. A file whose registration a forced or restored cluster undid must be kept, and "
        "registered again by a node other than a reader, unless the log has another version or a "
        "deletion of it. Even without a crash, the disk of `current` must let a restart make the "
        "same registration. A flush may be dropped if another node's merge output held its name, "
        "even briefly, or if it is refused and its rows cannot be traced. It may be overwritten if "
        "the disk has ignored any sync since, and dropped with a warning if that has cost its "
        "note. The removal of an undone merge of several files is not checked.",
    [SIM_PROP_STAYS_COMPLETE] =
        "The limit is ten minutes plus that of `converges`, counted while no fault prevents the "
        "fetch. Damage that keeps the size is left to the scrub. With `max_staleness`, a node that "
        "has no leader, is behind the log or lacks rows must be unready within that time plus 10 "
        "s. If a node becomes ready with more than 256 files missing, only 256 of them are timed. "
        "A merge or rewrite of a file that the node gave up is exempt from `max_staleness` until a "
        "peer sends that file.",
    [SIM_PROP_LISTS_MEMBERS] =
        "A node must not count as healthy after a silence of `unhealthy_threshold` plus four "
        "health intervals. It must be gone or `leaving` 30 s after its stop, if the leader "
        "received its leave notice and no delayed heartbeat followed. A graceful stop of `current` "
        "must send that notice to each "
        "healthy peer. Twins must be listed under different names.",
    [SIM_PROP_ROLES_HOLD] =
        "The check misses commands that a new leader holds back, and the leader's own for 10 s "
        "after that. It checks a leader's own commands only in `current`.",
    [SIM_PROP_REFUSES_ALONE] = "A file that was offered in time may take any time to store. If "
                               "that flush fails, it excuses one later flush of its path.",
    [SIM_PROP_NO_VAIN_ELECTION] =
        "An election is excused if a peer received its pre-vote request, or a leader asked for it.",
    [SIM_PROP_KEEPS_MAJORITY] =
        "It is violated if all absent voters stopped gracefully, one of them while its vote was "
        "needed, and they are fewer than half of the nodes (15.3). A voter that was killed or had "
        "waited for `shutdown_timeout` excuses the loss, and so does a stop of all nodes. An idle "
        "cluster of `current` must also have as many voters as `voters` says, or all ready nodes. "
        "A vote counts as needed only if no former leader's configuration can spare it.",
    [SIM_PROP_FAILS_OVER] =
        "`current` has 18 health intervals plus 30 s from the first failed write, counted while "
        "the other nodes are healthy and a majority. In an idle cluster no role may lack a holder "
        "for four health intervals while a candidate is ready. While a fitter node of its kind is "
        "there and the others are healthy, a node that is unready, takes no connections or cannot "
        "read must not get a role after 5 health intervals, nor keep one after 15. Both limits "
        "grow by `unhealthy_threshold` intervals and 10 s. They do not apply once a node has been "
        "hostile, and a node whose disk has ever failed is not fitter.",
    [SIM_PROP_OWN_FOLDER] =
        "A node on another cluster's volume must not become ready or receive consensus messages, "
        "and a copy must not be ready beside its original. Only peers can refuse a folder, so with "
        "fewer than two healthy peers the run only warns. Arc's releases are not checked.",
    [SIM_PROP_ASKS_EVERY_PEER] =
        "This applies to the last attempt, except in `phase2`. The attempt may end early after a "
        "wrong checksum, a timeout or an interrupted body. A pull is excused if the peers changed "
        "or the node could not store the file or keep a part of it. So are all pulls of an unready "
        "process that has ever lacked space. An attempt must not begin with the peer that last "
        "sent wrong bytes (7.4).",
    [SIM_PROP_BEST_SOURCE] =
        "This applies to `current`, for files older than 10 s. A holder is better if it was never "
        "asked while the chosen peer is busy, or if all its transfers were many times faster. It "
        "must be healthy, and not in a more distant zone. A few poor choices are allowed.",
    [SIM_PROP_STAYS_OFF] =
        "This covers `replication_enabled`, `replication_catchup_enabled`, "
        "`query_gate_on_catchup`, `reconciliation.enabled`, "
        "`reconciliation.delete_pre_manifest_orphans`, and 0 for `scrub_interval`, "
        "`shutdown_timeout` and `flush_leader_timeout`. A node without replication still serves "
        "its files, and one without catch-up may rescan after a failed download.",
    [SIM_PROP_STAYS_DELETED] =
        "This applies to `current` under a leader of `current`, for the "
        "deletions and registrations that the manifest still remembers (1.7).",
    [SIM_PROP_SAME_SEED_SAME_TRACE] =
        "Only `replisim run --check-determinism` checks it, by running twice.",
};

const char *sim_property_details(enum sim_property property)
{
    return DETAILS[property];
}
