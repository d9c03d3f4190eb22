#include "protocol/release_defects.h"

#include <string.h>

#include "protocol/base/panic.h"

/* The values of a trait ascend from the oldest behaviour, so a removal never undoes a fix of a later release. */
#define AT_LEAST(trait, value) ((trait) = (trait) < (value) ? (value) : (trait))

/* ---- Removals ---------------------------------------------------------------------------------- */

/* Each number is a section of behaviour.md, whose section 19 says what Arc does there. */

/* 2 */
static void retry_registrations(struct rp_traits *traits)
{
    if (traits->registration == RP_REGISTER_ONCE) {
        traits->registration = RP_REGISTER_UNTIL_SEEN;
    }
}

/* 2. Recovery needs a registrar that retries, and a manifest that tells a deleted file from a new one. */
static void recover_from_disk(struct rp_traits *traits)
{
    AT_LEAST(traits->flush_recovery, RP_FLUSH_RECOVERY_FROM_DISK);
    AT_LEAST(traits->deletion_memory, RP_DELETIONS_TOMBSTONES);
    AT_LEAST(traits->registration, RP_REGISTER_UNTIL_SEEN);
}

static void register_files_found_at_start(struct rp_traits *traits)
{
    if (traits->registration != RP_REGISTER_FROM_JOURNAL) {
        recover_from_disk(traits);
    }
}

/* 3. A release with a journal sends a rewrite in a batch, which the leader accepts. */
static void forward_rewrites(struct rp_traits *traits)
{
    if (traits->follower_proposals == RP_FOLLOWER_FORWARDS &&
        traits->registration != RP_REGISTER_FROM_JOURNAL) {
        traits->forwarded_commands |= RP_FORWARDED(11); /* UpdateFile */
    }
}

static void register_files_outside_journal(struct rp_traits *traits)
{
    if (traits->registration == RP_REGISTER_FROM_JOURNAL) {
        recover_from_disk(traits);
        forward_rewrites(traits);
    }
}

/* 13.4 */
static void flush_before_registrar_stops(struct rp_traits *traits)
{
    AT_LEAST(traits->stop_order, RP_STOP_REGISTERS_LAST_FLUSH);
}

static void register_last_flush(struct rp_ingest_rules *rules)
{
    rules->registers_last_flush = true;
}

/* 13.4 */
static void await_copies_at_stop(struct rp_traits *traits)
{
    AT_LEAST(traits->last_copy, RP_LAST_COPY_AWAITS_PEER);
}

/* 13.4 */
static void transfer_leadership_at_stop(struct rp_traits *traits)
{
    AT_LEAST(traits->stopping_leader, RP_STOPPING_LEADER_TRANSFERS);
}

/* 12.2. Queries read the sources of a merge until its output has arrived. */
static void merge_atomically(struct rp_traits *traits)
{
    if (traits->compaction != RP_COMPACTION_NONE) {
        AT_LEAST(traits->merges, RP_MERGES_AS_A_WHOLE);
        AT_LEAST(traits->compaction, RP_COMPACTION_UNTIL_SEEN);
        AT_LEAST(traits->deletion_memory, RP_DELETIONS_TOMBSTONES);
        AT_LEAST(traits->local_deletes, RP_DELETES_RECHECKED);
    }
}

/* 11 */
static void fail_ready_while_gated(struct rp_ingest_rules *rules)
{
    rules->ready_follows_gate = true;
}

/* 10.1 */
static void catch_up_only_with_leader(struct rp_traits *traits)
{
    if (traits->catchup != RP_CATCHUP_NONE) {
        AT_LEAST(traits->barrier, RP_BARRIER_READ_INDEX);
        AT_LEAST(traits->walk_start, RP_WALK_AFTER_BARRIER);
    }
}

/* 11. Only from this rule on do failed pulls keep a node unready. */
static void give_up_lost_files(struct rp_traits *traits)
{
    if (traits->ready_rule >= RP_READY_SETTLED) {
        AT_LEAST(traits->lost_file, RP_LOST_FILE_GIVEN_UP);
    }
}

/* 10.4. A rescan follows only a pull that counts as failed. */
static void retry_failed_pulls(struct rp_traits *traits)
{
    if (traits->rescan == RP_RESCAN_NEVER && traits->catchup != RP_CATCHUP_NONE) {
        traits->rescan = RP_RESCAN_WHILE_MISSING;
        traits->no_peers = RP_NO_PEERS_FAILS;
    }
}

/* 7.2 */
static void queue_all_files(struct rp_traits *traits)
{
    AT_LEAST(traits->pull_queues, RP_PULL_QUEUE_UNBOUNDED);
}

/* Arc's issue 1341 */
static void sort_once_in_a_walk(struct rp_traits *traits)
{
    if (traits->walk_sorts == RP_WALK_SORTS_EACH_PAGE) {
        traits->walk_sorts = RP_WALK_SORTS_ONCE;
    }
}

/* 7.1 */
static void pull_own_files(struct rp_traits *traits)
{
    AT_LEAST(traits->own_files, RP_OWN_FILES_WALKED);
}

/* 7.3 */
static void ignore_part_files(struct rp_traits *traits)
{
    if (traits->presence == RP_PRESENT_SAME_SIZE) {
        traits->presence = RP_PRESENT_PUBLISHED_SAME_SIZE;
    }
}

/* node_copies.h */
static void trust_unknown_copies(struct rp_traits *traits)
{
    if (traits->copy_journal == RP_COPY_JOURNAL_HASHES) {
        traits->copy_journal = RP_COPY_JOURNAL_TRUSTS;
    }
}

/* Arc's issue 1071. The rest of the journal would also end harm that has other causes. */
static void sweep_missed_deletions(struct rp_traits *traits)
{
    traits->sweeps_without_journal = traits->copy_journal == RP_COPY_JOURNAL_NONE;
}

/* 9.1 */
static void ask_responsive_peers_first(struct rp_traits *traits)
{
    AT_LEAST(traits->candidates, RP_CANDIDATES_ORIGIN_IF_HEALTHY);
    AT_LEAST(traits->unresponsive_peers, RP_UNRESPONSIVE_ASKED_LAST);
}

/* 5.1. Only a registrar that retries remembers a file until the node has applied its registration. */
static void serve_files_not_yet_applied(struct rp_traits *traits)
{
    AT_LEAST(traits->serve_unheard, RP_UNHEARD_AWAITED);
    retry_registrations(traits);
}

/* 6 */
static void limit_fetch_time(struct rp_traits *traits)
{
    AT_LEAST(traits->body_deadline, RP_BODY_BOUND);
}

/* 13.3 */
static void join_after_each_start(struct rp_traits *traits)
{
    AT_LEAST(traits->discovery, RP_DISCOVERY_UNTIL_JOINED);
}

/* 15.1 */
static void identify_voters_by_log(struct rp_traits *traits)
{
    AT_LEAST(traits->member_identity, RP_MEMBER_IS_LOG_FOLDER);
}

/* 15.4 */
static void use_pre_vote(struct rp_traits *traits)
{
    AT_LEAST(traits->candidacy, RP_CANDIDACY_ASKS_FIRST);
}

/* 15.4 */
static void ask_older_voters(struct rp_traits *traits)
{
    if (traits->pre_vote_form == RP_PRE_VOTE_OWN_RPC) {
        traits->pre_vote_form = RP_PRE_VOTE_VOTE_FLAG;
    }
}

/* protocol/arc_models/node_failover.c. In the other releases a standby takes writes, so no hand-over is needed. */
static void hand_over_primary_at_stop(struct rp_traits *traits)
{
    if (traits->failover == RP_FAILOVER_COUNTED) {
        traits->failover = RP_FAILOVER_HANDED_OVER;
    }
}

/* Arc's pull request 595 */
static void keep_wal_at_start(struct rp_ingest_rules *rules)
{
    rules->wal_recovers = true;
}

/* No leader is known at that time, so this also needs a registrar that retries. */
static void register_replayed_rows(struct rp_ingest_rules *rules)
{
    rules->registers_replay = !rules->journals_flushes;
}

/* Arc's issue 948 */
static void replay_only_unflushed_rows(struct rp_ingest_rules *rules)
{
    rules->replays_flushed_rows = false;
}

/* Arc's pull request 1118 */
static void replay_failed_flushes(struct rp_ingest_rules *rules)
{
    rules->replays_failed_flush = true;
}

/* Arc's issue 888 */
static void keep_wal_local(struct rp_ingest_rules *rules)
{
    rules->keeps_wal_local = true;
}

/* 7.4 */
static void ask_others_after_mismatch(struct rp_traits *traits)
{
    AT_LEAST(traits->after_mismatch, RP_MISMATCH_ASKS_THREE);
}

/* wire.md 8.5 and 8.7. Another pod has never seen the nonce, so the MAC must also cover the addressee. A node
 * that remembers every kind of request also has a process number (8.13), which ends replays after a restart. */
static void refuse_replays(struct rp_traits *traits)
{
    AT_LEAST(traits->replay_memory, RP_REPLAY_EVERY_KIND);
    AT_LEAST(traits->fetch_binding, RP_FETCH_BINDING_UNANNOUNCED);
    AT_LEAST(traits->forward_binding, RP_FORWARD_BINDING_ADDRESSEE);
}

/* 11 */
static void enable_query_gate(struct rp_config *config)
{
    config->is_query_gate_on_catchup = true;
}

/* A log on a reader would double rows. */
static void enable_wal_on_writers(struct rp_config *config)
{
    config->is_wal_enabled |= strcmp(config->role, "writer") == 0;
}

/* ---- The table --------------------------------------------------------------------------------- */

/* clang-format off */
static const struct rp_defect DEFECTS[] = {
    {"registration-not-retried",
     "a registration that fails is not retried",
     "reference-registered-once", "unregistered", .fix_traits = retry_registrations},
    {"last-flush-not-registered",
     "a stopping writer flushes its buffer after it has stopped registering files",
     "reference-last-buffer", "unregistered lost", .fix_traits = flush_before_registrar_stops,
     .fix_ingest = register_last_flush},
    {"unregistered-after-restart",
     "a restarted writer does not register the files that it finds unregistered on its volume",
     "reference-killed-before-it-registered", "unregistered", .fix_traits = register_files_found_at_start},
    {"replay-not-registered",
     "a starting writer flushes the rows of its write-ahead log before it can register files",
     "reference-replay-before-registrar", "unregistered", .fix_traits = retry_registrations,
     .fix_ingest = register_replayed_rows},
    {"last-flush-stays-behind",
     "a stopping writer exits without waiting until another pod has its last files",
     "reference-last-copy-leaves", "incomplete stuck no_reader visible lost", .fix_traits = await_copies_at_stop},
    {"compaction-not-atomic",
     "a pod does not replace merged files on its volume in one step, so queries miss rows or count them twice",
     "reference-merge-beside-its-sources", "incomplete stuck visible lost", .fix_traits = merge_atomically},
    {"ready-before-catch-up",
     "/ready succeeds while the query gate still refuses queries, so Kubernetes goes on to stop the next pod",
     "reference-ready-before-catch-up", "no_reader", .fix_ingest = fail_ready_while_gated,
     .features = RP_FEATURE_QUERY_GATE},
    {"no-primary-handover",
     "a stopping primary writer that leads does not hand over its role, so all writes are refused until it is replaced",
     "reference-stopped-primary-keeps-its-role", "no_writer", .fix_traits = hand_over_primary_at_stop},
    {"no-leadership-transfer",
     "a stopping leader exits without transferring leadership, and keeps its vote",
     "reference-stopped-leader-keeps-its-vote", "no_leader no_writer stuck",
     .fix_traits = transfer_leadership_at_stop},
    {"catch-up-without-leader",
     "a starting pod can finish catch-up before it has the leader's file manifest, and then answers queries",
     "reference-ready-without-leader", "incomplete stuck", .fix_traits = catch_up_only_with_leader},
    {"lost-file-blocks-queries",
     "a registered file that no pod has any more keeps the query gate of every restarted pod closed",
     "reference-lost-file-blocks-queries", "stuck no_reader", .fix_traits = give_up_lost_files,
     .features = RP_FEATURE_QUERY_GATE},
    {"pull-not-retried",
     "a pod that fails three times to pull a file does not try again until it restarts",
     "reference-attempts-used-up", "incomplete stuck no_reader visible lost", .fix_traits = retry_failed_pulls},
    {"pull-queue-overflows",
     "a pod that learns of more files at once than its pull queue holds drops the rest until its next rescan or restart",
     "reference-burst-overflows-queue", "incomplete stuck no_reader visible", .fix_traits = queue_all_files},
    {"walk-sorts-each-page",
     "catch-up and rescans sort all paths again for each page of 1,000, which takes minutes with many files",
     "reference-walk-sorts-each-page", "incomplete stuck no_reader visible", .fix_traits = sort_once_in_a_walk,
     .features = RP_FEATURE_PAGED_WALK},
    {"own-files-not-pulled",
     "a writer never pulls a missing file that it wrote itself",
     "reference-own-file-lost", "incomplete stuck visible lost", .fix_traits = pull_own_files},
    {"dead-writer-asked-first",
     "each pull first waits for the writer of the file, even if that pod is known to be down",
     "reference-dead-origin-first", "incomplete stuck no_reader visible", .fix_traits = ask_responsive_peers_first},
    {"writer-refuses-new-file",
     "a writer refuses to serve its new file until it has itself applied the registration, so pods ask others in vain",
     "reference-writer-refuses-new-file", "incomplete visible lost", .fix_traits = serve_files_not_yet_applied},
    {"fetch-without-timeout",
     "a transfer that stalls has no timeout, and occupies a pull worker",
     "reference-body-without-deadline", "incomplete stuck no_reader visible", .fix_traits = limit_fetch_time},
    {"leader-does-not-rejoin",
     "a leader that restarts gracefully may never join again, so no pod pulls files from it",
     "reference-leader-never-listed-again", "incomplete stuck no_reader unregistered visible",
     .fix_traits = join_after_each_start},
    {"wal-replays-flushed-rows",
     "a writer that crashed replays rows that it had already flushed, so queries count them twice",
     "reference-wal-replays-flushed-rows", "incomplete stuck", .fix_ingest = replay_only_unflushed_rows},
    {"wal-deleted-at-start",
     "a starting writer deletes its first write-ahead log file, so a crash before the second loses its write buffer",
     "reference-wal-deleted-at-start", "lost", .fix_ingest = keep_wal_at_start},
    {"part-file-counts-as-present",
     "a leftover .part file of the right size counts as the file, which is then never pulled",
     "storage-part-file-counts-as-present", "incomplete stuck visible", .fix_traits = ignore_part_files,
     .fixed_in = "26.09.3"},
    {"first-start-hashes-all",
     "the first start after the upgrade hashes every file on the volume, and pulls of new files wait behind that",
     "reference-first-start-hashes-all", "incomplete stuck no_reader visible lost", .fix_traits = trust_unknown_copies},
    {"no-pre-vote",
     "a voter that returns after a restart or a partition deposes the leader",
     "reference-cut-off-voter-returns", "no_leader", .fix_traits = use_pre_vote},
    {"pre-vote-unanswered",
     "a voter cannot be elected with the vote of an older release, so one old and one new voter may elect nobody",
     "reference-pre-vote-unanswered", "no_leader stuck", .fix_traits = ask_older_voters},
    {"empty-volume-votes",
     "a voter that returns on an empty volume votes at once, and can elect a leader that lacks registered files",
     "reference-empty-volume-votes", "lost unregistered stuck no_leader", .fix_traits = identify_voters_by_log},
    {"file-not-in-journal",
     "a writer registers only the files in its journal, which lacks those of older versions and can lose the newest "
     "in a crash",
     "reference-file-not-in-journal", "unregistered", .fix_traits = register_files_outside_journal},
    {"corrupt-peer-asked-again",
     "after a wrong checksum a pull asks no other pod, so one corrupt peer uses up all its attempts",
     "reference-mismatch-burns-attempts", "", .fix_traits = ask_others_after_mismatch, .fixed_in = "26.09.3"},
    {"replay-accepted",
     "not every signed request is remembered or names its addressee, so the same pod or another accepts it again",
     "reference-fetch-replay", "", .fix_traits = refuse_replays},
    {"reader-wal-doubles-rows",
     "a reader with wal.enabled stores the rows that a writer streams to it and also pulls their files, so its "
     "queries count them twice",
     "reference-reader-wal-doubles-rows", "", .fix_ingest = keep_wal_local},
    {"failed-flush-not-replayed",
     "after a flush fails, its rows are only in the write-ahead log, which the next graceful stop deletes",
     "reference-failed-flush-not-replayed", "", .fix_ingest = replay_failed_flushes},
    {"missed-deletion-stays",
     "a pod that misses the deletion of a file, for example while it is down, keeps its copy and reads it in queries",
     "compaction-deletion-slept-through", "", .fix_traits = sweep_missed_deletions},
    {"rewrite-not-forwarded",
     "the leader refuses the rewrite of a file by a primary writer that does not lead, so the deleted rows come back",
     "reference-update-not-forwarded", "", .fix_traits = forward_rewrites},
    {"query-gate-off",
     "a starting pod answers queries before it has its files, unless cluster.query_gate_on_catchup is set",
     "reference-query-gate-off", "", .fix_config = enable_query_gate},
    {"wal-off",
     "a writer acknowledges rows that are only in memory, so a crash loses them unless wal.enabled is set",
     "reference-wal-off", "", .fix_config = enable_wal_on_writers},
};
/* clang-format on */

#define DEFECT_COUNT (sizeof DEFECTS / sizeof DEFECTS[0])
static_assert(DEFECT_COUNT <= RP_DEFECT_COUNT_MAX, "widen rp_defect_set");

const struct rp_defect *rp_defect_at(size_t index)
{
    return index < DEFECT_COUNT ? &DEFECTS[index] : NULL;
}

void rp_defects_fix_traits(rp_defect_set defects, enum rp_release release, struct rp_traits *traits)
{
    for (size_t index = 0; index < DEFECT_COUNT && release != RP_RELEASE_CURRENT; index++) {
        if ((defects >> index & 1) != 0 && DEFECTS[index].fix_traits != NULL) {
            DEFECTS[index].fix_traits(traits);
        }
    }
    if ((defects & RP_DEFECTS_CONTROL) != 0) {
        AT_LEAST(traits->deletion_memory, RP_DELETIONS_TOMBSTONES);
    }
}

rp_defect_set rp_defects_needing_control(rp_defect_set defects)
{
    rp_defect_set needing = 0;
    for (size_t index = 0; index < DEFECT_COUNT; index++) {
        RP_FOR_EACH_RELEASE (release) {
            struct rp_traits traits = *rp_release_traits(release);
            rp_defects_fix_traits(RP_DEFECT_BIT(index), release, &traits);
            if (traits.deletion_memory != rp_release_traits(release)->deletion_memory) {
                needing |= RP_DEFECT_BIT(index);
            }
        }
    }
    return defects & needing;
}

void rp_defects_fix_ingest(rp_defect_set defects, enum rp_release release,
                           struct rp_ingest_rules *rules)
{
    for (size_t index = 0; index < DEFECT_COUNT && release != RP_RELEASE_CURRENT; index++) {
        if ((defects >> index & 1) != 0 && DEFECTS[index].fix_ingest != NULL) {
            DEFECTS[index].fix_ingest(rules);
        }
    }
}

void rp_defects_fix_config(rp_defect_set defects, enum rp_release release, struct rp_config *config)
{
    for (size_t index = 0; index < DEFECT_COUNT && release != RP_RELEASE_CURRENT; index++) {
        if ((defects >> index & 1) != 0 && DEFECTS[index].fix_config != NULL) {
            DEFECTS[index].fix_config(config);
        }
    }
}

bool rp_defect_is_in(size_t index, enum rp_release release, rp_version version)
{
    RP_ASSERT(index < DEFECT_COUNT);
    if (rp_version_precedes(version, DEFECTS[index].features)) {
        return false;
    }
    if (DEFECTS[index].fix_config != NULL) {
        return release != RP_RELEASE_CURRENT;
    }
    const void *usual_traits = rp_release_traits(release);
    const void *usual_rules = rp_release_ingest(release, version);
    struct rp_traits traits;
    struct rp_ingest_rules rules;
    rp_defects_fix_traits(RP_DEFECT_BIT(index), release,
                          memcpy(&traits, usual_traits, sizeof traits));
    rp_defects_fix_ingest(RP_DEFECT_BIT(index), release, memcpy(&rules, usual_rules, sizeof rules));
    /* NOLINTBEGIN(bugprone-suspicious-memory-comparison): memcpy has copied the padding too. */
    return memcmp(usual_traits, &traits, sizeof traits) != 0 ||
           memcmp(usual_rules, &rules, sizeof rules) != 0;
    /* NOLINTEND(bugprone-suspicious-memory-comparison) */
}

const char *rp_defect_fixed_in(size_t index, enum rp_release release, rp_version version)
{
    RP_ASSERT(index < DEFECT_COUNT);
    if (DEFECTS[index].fixed_in != NULL) {
        return DEFECTS[index].fixed_in;
    }
    const struct rp_ingest_rules *rules = rp_release_ingest(release, version);
    for (;;) {
        const char *next = (++rules)->since;
        if (next == NULL) {
            release = rp_release_next(release);
            if (release >= RP_RELEASE_CURRENT) {
                return NULL;
            }
            rules = rp_release_describe(release)->ingest;
            next = rp_release_describe(release)->versions.first;
        }
        if (next != NULL &&
            !rp_defect_is_in(index, release, rp_version_parse(rp_view_text(next)))) {
            return next;
        }
    }
}
