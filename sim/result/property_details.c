/* What each property requires beyond its one-line rule, what it excuses, and what its checker cannot see. Numbers in
 * parentheses are sections of behaviour.md. docs/reference/properties.md and `replisim describe` show these texts. */
#include "sim/result/property.h"

static const char *const DETAILS[SIM_PROPERTY_COUNT] = {
    [SIM_PROP_KEPT] =
        "This is one of the four guarantees; invariants.md defines their fault model and the "
        "recovery time T. A write counts from its acknowledgement, even while it is only in a "
        "buffer. It also counts as lost if a disk has it but no query will return it. If two nodes "
        "run, it must have a second copy after T.",
    [SIM_PROP_READABLE] =
        "This guarantee must hold after the recovery time T (invariants.md). Two parts apply at "
        "once. A node that becomes ready must return the writes that were registered before it "
        "started, or over 10 s earlier, unless no copy was reachable or a fault damaged its own. "
        "And a ready node must never remove its "
        "only copy of undeleted rows.",
    [SIM_PROP_NOTHING_ELSE] =
        "Each registration and each stored file is checked at once. The answers of ready nodes are "
        "checked after the recovery time T (invariants.md), and after nodes whose disks a fault "
        "has damaged have verified their files.",
    [SIM_PROP_AVAILABLE] =
        "This guarantee must hold after the recovery time T (invariants.md), on running nodes that "
        "have room for the data. To test a writer, the checker begins a write and aborts it.",
    [SIM_PROP_INTACT_BYTES] =
        "If the scenario damages a file, the node is blamed only once it could know: it has "
        "verified the file, has restarted, or (in `current`) has received a peer's report. The "
        "scrub must find damage within three passes. A node may keep a copy that it knows to be "
        "bad if no other node has the file. At quiescence, entries that were registered without a "
        "flush are not checked.",
    [SIM_PROP_SERVE_MANIFEST_ONLY] =
        "`current` must stop sending a version once its manifest has replaced it. It may still "
        "serve the source of a merge to a peer that needs it in place of the merged file.",
    [SIM_PROP_STAGING_DISCIPLINE] =
        "`current` may resume a download only for the same version of the file. Within one pull, "
        "the checker also requires the same peer, and no failed write before. That bytes are "
        "written in order is checked only in runs of `current` without damage, for paths that have "
        "one version.",
    [SIM_PROP_EXACT_STREAM] =
        "The checker compares served bytes only while the server's copy is intact. To save time, "
        "it decodes received acks only for resumed fetches or with hostile members, and only up to "
        "384 bytes. It checks JSON keys only in the first frame of each combination of release, "
        "type and length.",
    [SIM_PROP_PATH_CONFINED] =
        "A node may also access its own unregistered flushes, temporary files and state files. "
        "After a merge and during a reconciliation, it may access any file that was flushed or is "
        "on its disk.",
    [SIM_PROP_NO_RESURRECTION] =
        "The source of a merge may stay until the merged file arrives. Once the manifest has "
        "forgotten a deletion (1.7), a node may keep the file if it never applied that deletion, "
        "ran out of memory while acting on it, or has flushed the path again.",
    [SIM_PROP_NO_WRONG_DELETE] =
        "Until a starting node of `current` has an up-to-date manifest (10.1), it must not act on "
        "old log entries by removing a file or replacing it with an older version. With the disk "
        "fault `uninterruptible`, a cancelled removal may still complete, which is not a "
        "violation. In Arc's releases, neither is a later removal of that path by a failed pull.",
    [SIM_PROP_MANIFEST_AGREEMENT] =
        "The checker applies the same log to its own implementation of the manifest, and compares. "
        "After a snapshot from another release, and in a forced or restored cluster, it adopts a "
        "node's manifest instead. From then on, and once the history of deletions (1.7) is full, "
        "it skips what depends on that history. If two nodes differ, it blames the one with the "
        "older release, or else the one that applied the entry later.",
    [SIM_PROP_APPLY_DETERMINISTIC] =
        "Only logs of up to 16 MiB are replayed, in runs with one release. The checker takes "
        "snapshots of its own at quiescence and, for `current`, after a sample of the commands "
        "while the manifest has up to 512 entries.",
    [SIM_PROP_WALK_COMPLETE] =
        "Catch-up must offer for download each path that is in the manifest from its beginning to "
        "its end, even if the file is rewritten meanwhile.",
    [SIM_PROP_OUTCOME_ACCOUNTING] =
        "The counters of catch-up are checked only in `current`, and not after a failed "
        "allocation. A node that stops while a call is still pending, as on a stuck disk, may "
        "leave downloads uncounted.",
    [SIM_PROP_CANCEL_STOPS_WORK] =
        "With the disk fault `uninterruptible`, a rename that has begun may still complete.",
    [SIM_PROP_QUERY_COMPLETE] =
        "`current` must also bring its manifest up to date before it is ready (10.1), wait five "
        "minutes for a dead peer before it treats a file as lost (11), and report correctly how "
        "many files it lacks, as far as it can know. With `query_gate_on_catchup`, a node must "
        "refuse queries until it is ready.\nA ready node may lack a file that only hostile nodes, "
        "non-members or nodes silent for five minutes have; its leader is never silent. "
        "`stays-complete` covers files that go "
        "missing after catch-up. Queries on a paused process are ignored.",
    [SIM_PROP_RECONCILE_CONSERVATIVE] =
        "If disk and manifest do not change during a reconciliation, it must also find every "
        "orphan, and delete or report those that are old enough. `current` may delete two things "
        "before their grace period has ended: the entry of an unfinished merge's output, and a "
        "file whose contents were replaced during the reconciliation. If two processes have "
        "one name (16), reconciliation may overlook the files of one that is down or not yet in "
        "the manifest. Once `current` has rightly deleted the entry of a lost file, no property "
        "requires its rows.",
    [SIM_PROP_CRASH_DURABLE] =
        "For `current`, the checker verifies that data files and state files are synced on the "
        "simulated disk, even if no power loss follows. For Arc's releases, it reports only files "
        "that a crash really destroys. Losses through the disk fault `lie_about_sync` are not "
        "violations.",
    [SIM_PROP_MAC_BINDS_ALL] =
        "`current` must refuse a request whose second MAC was removed, and while it has no leader, "
        "a fetch without one from an unknown sender (wire.md 8.7). A leave notice must not cancel "
        "a later join, whatever the clocks say, provided that its sender had seen its own join in "
        "the log.\nAny member can sign in another's name (wire.md 8.11), so accepting such a "
        "request is not a violation. The checker recomputes MACs only for `current`, and not for "
        "JSON strings with escapes.",
    [SIM_PROP_NO_REPLAY] =
        "A `request_id` must also take effect only once. A numbered request must have no effect "
        "once a later one has overtaken it (wire.md 8.14). A forwarded command must come on a "
        "connection that was opened in the leader's current term, and be signed in that term (3). "
        "The check remembers requests by kind, sender and nonce for 10 to 20 minutes, so a "
        "scenario that reuses a nonce can trigger it.\nBetween nodes of `current`, the rule holds "
        "across all restarts and all nodes (wire.md 8.13). Requests from or to Arc's releases, and "
        "those that an attacker signs, are judged within each process. In a simulation, a node of "
        "Arc must also refuse a fetch that another node has accepted.",
    [SIM_PROP_FAIL_CLOSED_START] =
        "A blank secret counts as no secret. Without a licence, clustering counts as turned off.",
    [SIM_PROP_HOSTILE_CONTAINED] =
        "One fetch from a hostile peer may receive at most the file's size plus one frame of 1 "
        "MiB, and last at most one fetch timeout.",
    [SIM_PROP_BOUNDED_ALLOCATION] =
        "A single allocation may be as large as 2 MiB, plus four times what the process has "
        "received, plus 64 bytes for each registered file. An unfinished first "
        "frame may take 4 KiB plus twice its received bytes.",
    [SIM_PROP_TRANSFER_BUDGET] =
        "A node may fetch bytes again if it changes to another peer, or has lost its partial file "
        "through a failed write, the limit of 64 partial files, or a peer's damaged copy. It may "
        "fetch a file that it has if verifying its copy on a slow disk took longer than the fetch "
        "timeout.",
    [SIM_PROP_BOUNDED_STATE] =
        "A node may hold 2 MiB of a download that it has not written to disk, 4,096 inbound "
        "connections, and 64 partial files between pulls. It must discard a nonce within a minute "
        "of its expiry. Catch-up and rescans must pause while the pull queue is nearly full.",
    [SIM_PROP_STEP_BUDGET] =
        "This detects busy loops. A node may handle 100,000 callbacks in a virtual second, plus "
        "eight for each piece of data that it receives. Catch-up must read the manifest in pages, "
        "and queue each entry once. The checker cannot see computation that needs neither "
        "callbacks nor memory.",
    [SIM_PROP_NO_STARVATION] =
        "A queued file may wait for the downloads that were already queued or running, and be "
        "overtaken by one more for each worker. For `current` this holds within each origin and "
        "size class "
        "(7.2). In addition, the classes must get workers in turn, a file must not wait while all "
        "running downloads are at least two classes larger, and a long, full queue must make room "
        "for a file of another class.",
    [SIM_PROP_CONVERGES] =
        "`replisim describe converges` shows the time limit. While a file is missing after a "
        "failed pull, the node must have a rescan scheduled (10.4). It must rescan when a full "
        "queue has room again, when a peer appears after a failed pull, and at the latest after "
        "its longest rescan interval. If every node that has the file shares its address with "
        "another process, fetches from it are not required, and the time limit is extended, for up "
        "to two hours.",
    [SIM_PROP_BECOMES_READY] =
        "A node must be ready a minute after its last download, plus the time for all attempts at "
        "files that no peer has. That time is granted again for each pull that a full queue has "
        "dropped. The node may wait longer while two running pods advertise one address.",
    [SIM_PROP_STAYS_READY] =
        "A ready node may become unready if it has no room for a file that replaces others, or if "
        "its disk was ever full and such a file is missing. After a volume was restored, or "
        "with Arc nodes, it may be unready while a leader contradicts its log. It may also become "
        "unready if its manifest has forgotten deletions (1.7), and it either never applied them "
        "or lacks a merged or replaced file.\nWith `max_staleness`, a "
        "node may become unready if for that long it has lacked a file, or a fault has kept it "
        "from the leader, the log or its disk. Verifying files can justify that too, in a scrub or "
        "after a start without catch-up. If `max_staleness` is at most 10 s or the disk is full, "
        "so can a missing file whose deletion the node has not yet applied.",
    [SIM_PROP_STAYS_AVAILABLE] =
        "`current` may refuse valid requests while its nonce memory is full. After its clock is "
        "set back, it may refuse them until the clock has caught up, plus the tolerance for "
        "timestamps. A ready, idle node must not ask a client to retry a flush later, and must "
        "discard partial downloads before it refuses one for lack of space. The checker examines "
        "only the first 200 refusals of a process, and none if the node has an alias (16), shares "
        "its address, or has run out of memory.",
    [SIM_PROP_REGISTERS_ALL] =
        "This is not required if the node has lost its disk or the file, if the file is a rewrite "
        "of a damaged copy, or in the cases that behaviour.md lists as limits of recovery (2). A "
        "graceful stop of `current` must register its flushes or use all of `shutdown_timeout`; "
        "the next process on that disk must register the rest.",
    [SIM_PROP_EVERY_WAIT_BOUNDED] = "This includes reconciliations. `current` must end a fetch "
                                    "from a peer that has left after two seconds without data.",
    [SIM_PROP_STOPS_IN_TIME] =
        "The handover of `current` (13.4) may take `shutdown_timeout` plus 3 s. A shorter limit "
        "applies while all voters run and healthy peers have every file: the sum of 7 s, four "
        "election timeouts and the time to verify the files. After the loss of a volume, it "
        "applies only if there are two healthy peers. Both limits start again after a failed "
        "allocation.",
    [SIM_PROP_NO_LEAKS] =
        "Partial files that a crash left are not leaks. After the final stop, a node must have "
        "freed all memory except the manifest entries that simulated nodes share. A graceful stop "
        "must leave no timer, unless a call is still pending, as on a stuck disk; that call is not "
        "reported either.",
    [SIM_PROP_TIMEOUTS_AS_CONFIGURED] =
        "This includes `flush_leader_timeout`. A node must also not mark a peer as unhealthy "
        "sooner than `unhealthy_threshold` allows, which is checked for its first 64 peers.",
    [SIM_PROP_CONSENSUS_SAFE] =
        "A node of `current` must sync each term, vote and entry before it confirms it in a "
        "message. After a forced recovery (15.5), the old members must not keep changing files as "
        "a separate cluster. If only some volumes were restored, a leader must not lack committed "
        "entries that another volume has.\nA voter on a restored volume may vote again in terms "
        "that it has forgotten. The durability of entries is checked in clusters of up to 16 "
        "nodes, and not for entries from before the loss or restore of a volume. If a data folder "
        "and its copy both vote, the checker notices only in their latest term.",
    [SIM_PROP_ROWS_STAY] =
        "Queries read all files on the disk in Arc's releases, and those that the manifest selects "
        "in `current`. A node may drop rows to make room while it is unready. Missing rows are "
        "also allowed if a fault has damaged another file with those rows on that node. The "
        "checker ignores separate flushes with the same path and bytes, which it cannot "
        "distinguish.\nThe run only warns if rows are doubled after a disk ignored a sync or a "
        "recovery undid a merge, and then reports no later duplicates of those rows. It also only "
        "warns if rows are missing because the manifest has forgotten their merge (1.7).",
    [SIM_PROP_MERGE_IS_CURRENT] =
        "If a node rewrites a file several times before the results are registered, the last may "
        "replace any earlier version in that chain (1.9). The checker ignores the rewrite of a "
        "version whose registration was lost in a forced or restored cluster.",
    [SIM_PROP_FIRST_COPY_FIRST] =
        "This is checked in clusters of `current`, during a handover (13.4). The node may send one "
        "file to two peers for 2 s, or longer while the second transfer is catching up with the "
        "first. Sending a file to just one peer is always allowed, even if another peer has it.",
    [SIM_PROP_LAST_COPY] =
        "A graceful stop of `current` must not end before `shutdown_timeout` while the node has "
        "the only copy of a file, even if its volume survives. Reaching the timeout is a violation "
        "too if all nodes and the network were healthy and idle for the last 20 s, or if the "
        "replacement pod cannot join because graceful stops have destroyed the Raft majority. A "
        "copy on the disk of a node that is down counts. One on a peer that was already stopping "
        "does not, nor does an unfinished merge's output or a replaced version.\nA node may stop "
        "with the last copy if a peer that may have confirmed having the file has since exited or "
        "lost it, if DNS no longer resolves the node's name, or if two peers had damaged copies "
        "(13.4). Arc's releases are checked only while a peer could have taken the file. A volume "
        "that a fault destroys is not a violation; the result lists its files as `lost`.\nAn "
        "outdated rewrite must not overwrite the last copy of the current version. A node must not "
        "remove a merge source to make room (12.1) if all other nodes with its rows have been "
        "stopping for 10 s, or if only one of several peers has them and the merge is less than "
        "150 s old. It may remove even the last copy of a source if the manifest has forgotten the "
        "merge, or if some node wrongly believes that its merged file is intact.",
    [SIM_PROP_NOTHING_FORGOTTEN] =
        "This applies to files that were complete and synced when a process was killed, or that a "
        "stop left unregistered. Even without a crash, the disk of `current` must always hold what "
        "a restart needs to register them. If a forced or restored cluster has lost a "
        "registration, nodes must keep the file and, except for readers, register it again, unless "
        "the log has another version or a deletion of that path.\nA file may stay unregistered "
        "within the limits of recovery (2), if its writer has registered a later file at that "
        "path, or if another node's merge output has used the path. The checker also ignores a "
        "refused file whose rows it cannot identify, and the removal of a merged file whose merge "
        "of several sources was undone. After a disk has ignored a sync, an unregistered file may "
        "be overwritten; if its note (2) was lost, the run only warns.",
    [SIM_PROP_STAYS_COMPLETE] =
        "The limit is ten minutes plus that of `converges`, counted while no fault prevents the "
        "fetch. Damage that does not change a file's size need only be found by the scrub. If a "
        "node becomes ready with more than 256 files missing, only 256 of them are timed.\nIf "
        "`max_staleness` is set, a node that has no leader, is behind the log, or lacks rows or "
        "their rewrite must be unready within `max_staleness` plus 10 s. A further rewrite does "
        "not restart that time. A file that the node has given up as lost "
        "does not count, nor do merges or rewrites of it, until a peer sends the lost file after "
        "all.",
    [SIM_PROP_LISTS_MEMBERS] =
        "Peers must not list a node as healthy after it has been silent for (`unhealthy_threshold` "
        "+ 4) health check intervals. It must be unlisted or `leaving` 30 s after its stop, if the "
        "leader received its leave notice and no delayed heartbeat followed. A graceful stop of "
        "`current` must send that notice to each healthy peer. Two processes with one node id must "
        "be listed under different names (16).",
    [SIM_PROP_ROLES_HOLD] =
        "A new leader may delay a forwarded command. The checker then cannot attribute it to its "
        "sender, so it skips that command, and the leader's own for the next 10 s. It checks a "
        "leader's own commands only in `current`.",
    [SIM_PROP_REFUSES_ALONE] =
        "The timeout is `flush_leader_timeout`. A flush that began before it expired may finish "
        "later. If such a flush fails, the checker mistakes the next flush of that path for it, "
        "and allows that one.",
    [SIM_PROP_NO_VAIN_ELECTION] =
        "A node may start an election if a peer received its pre-vote request, or a leader asked "
        "for it.",
    [SIM_PROP_KEEPS_MAJORITY] =
        "The loss of the Raft majority is a violation if all absent voters stopped gracefully, "
        "they are fewer than half of the nodes, and one left while the majority needed it (15.3). "
        "A voter was not needed if the voters known to some former leader had a majority without "
        "it. One of two nodes must give up its vote before it leaves, if the other stays. "
        "There is no violation if a voter was killed or had waited for `shutdown_timeout`, or "
        "if all nodes stopped. An idle cluster of `current` must also have as many voters as "
        "`voters` says; if it has fewer ready nodes, all must vote. An absent writer counts only "
        "while it may keep its vote (15.2).",
    [SIM_PROP_FAILS_OVER] =
        "The roles are primary writer and active compactor (4). A node of `current` that cannot "
        "write must give up leadership and its role within 18 health check intervals plus 30 s, "
        "counted while the other nodes are healthy and a majority. In an idle cluster, no role may "
        "be vacant for four intervals while a candidate is ready.\nA node that is unready, accepts "
        "no connections or cannot read must yield its role to a fitter candidate, if the other "
        "nodes are healthy. It must not be appointed once that has lasted for "
        "(`unhealthy_threshold` + 5) intervals plus 10 s, and must lose its role within ten more "
        "intervals. A node whose disk has ever failed does not count as fitter. This is not "
        "checked once any node has been hostile.",
    [SIM_PROP_OWN_FOLDER] =
        "A node on another cluster's volume must not become ready or receive consensus messages, "
        "and a node on a copied volume must not be ready while the original is. Only peers can "
        "refuse a folder, so with fewer than two healthy peers the run only warns. Arc's releases "
        "are not checked.",
    [SIM_PROP_ASKS_EVERY_PEER] =
        "This applies to the last attempt of a pull, in all releases but `phase2`. The attempt may "
        "end early after a wrong checksum, a timeout or an interrupted transfer. A pull is not "
        "checked if the peers changed, if the node could not store the file or keep a partial one, "
        "or if the node is unready and has ever lacked space. In addition, no attempt may begin "
        "with the peer that last sent wrong bytes (7.4).",
    [SIM_PROP_BEST_SOURCE] =
        "This applies to `current`, for files older than 10 s. Another peer with the file is "
        "better if the node has never tried it and is already fetching from the chosen peer, or if "
        "it has always been over four times as fast, even if all workers shared it. It must be "
        "healthy, and not in a more distant zone. A node is allowed eight poor choices, plus two "
        "for each worker.",
    [SIM_PROP_STAYS_OFF] =
        "This covers `replication_enabled`, `replication_catchup_enabled`, "
        "`query_gate_on_catchup`, `reconciliation.enabled`, "
        "`reconciliation.delete_pre_manifest_orphans`, and 0 for `scrub_interval`, "
        "`shutdown_timeout` and `flush_leader_timeout`. A node without replication still serves "
        "its files, and one without catch-up may rescan after a failed download.",
    [SIM_PROP_STAYS_DELETED] =
        "This applies to `current` under a leader of `current`, for the "
        "deletions and registrations that the manifest still remembers (1.7).",
};

const char *sim_property_details(enum sim_property property)
{
    return DETAILS[property];
}
