/* May queries be answered from here? (behaviour.md 11, trait ready_rule)
 *
 * Keeps which paths catch-up is waiting for (tags), which of them failed, and which were refused by
 * a full queue; and whether barrier and walk are done. A node that has caught up is ready unless it is stale.
 *
 * Who calls what, when:
 * - catchup (the machine itself): walk_began, tag, dropped, barrier_passed, walk_ended.
 * - the node, for every announcement that is not the walk's: rp_readiness_announced, or rp_readiness_lost
 *   for one of the scrub's, BEFORE it calls rp_puller_announce, and, when that said DROPPED,
 *   rp_readiness_dropped.
 * - the node, for every DO_END of the puller: rp_readiness_pull_ended.
 * - the node, from the manifest's file_deleted: rp_readiness_deleted.
 * - the node, from a rescan: rp_readiness_present, rp_readiness_rescanned.
 * - the node, after the barrier, when it does not await a vote (any more): rp_readiness_vote_settled.
 * - the node, when it has asked everybody for what failed: rp_readiness_give_up.
 * - the node: rp_readiness_start when the life begins, rp_readiness_stop when the stop begins, and
 *   after any of these calls rp_readiness_poll, which tells of a change once (for the observer). */
#ifndef REPLISIM_PROTOCOL_REPLICATION_READINESS_H
#define REPLISIM_PROTOCOL_REPLICATION_READINESS_H

#include "protocol/base/types.h"
#include "protocol/release.h"
#include "protocol/replication/puller.h"

struct rp_readiness;

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_readiness_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                                 struct rp_readiness **readiness_out);
void rp_readiness_free(struct rp_readiness *readiness);
/* Reports decisions to the observer, which is borrowed. */
void rp_readiness_observe(struct rp_readiness *readiness, const struct rp_observer *observer);

/* `has_puller` false: replication is off, always ready while running. */
void rp_readiness_start(struct rp_readiness *readiness, bool has_puller);
void rp_readiness_stop(struct rp_readiness *readiness); /* not ready from here on */

/* Catch-up waits for this path. Idempotent. Without memory the path is only counted, and the gate stays shut until a
 * rescan has tagged every missing file. */
void rp_readiness_tag(struct rp_readiness *readiness, struct rp_view path);
/* Undoes rp_readiness_tag for a file that catch-up has found present without a pull. */
void rp_readiness_untag(struct rp_readiness *readiness, struct rp_view path);
uint64_t rp_readiness_untagged_count(const struct rp_readiness *readiness);
/* The queue refused a path: untag it and, if it was tagged, record the drop. */
void rp_readiness_dropped(struct rp_readiness *readiness, struct rp_view path);
/* A reactive announcement: tagged as long as the barrier of this life has not passed, as the file
 * may belong to what catch-up owes (RP_READY_BARRIER_SETTLED only). */
void rp_readiness_announced(struct rp_readiness *readiness, struct rp_view path);
/* A file that was here is not any more: owed by whoever is not ready yet, whatever the barrier
 * (RP_READY_BARRIER_SETTLED only). Before its pull is announced. */
void rp_readiness_lost(struct rp_readiness *readiness, struct rp_view path);
/* `is_replaced`: another version took its place and is being pulled; the path is owed until that ends. */
void rp_readiness_pull_ended(struct rp_readiness *readiness, struct rp_view path,
                             enum rp_pull_outcome outcome, bool is_replaced);
/* The manifest lost the path: nothing is owed for it any more (not under RP_PULL_MEMBERSHIP_IGNORED). */
void rp_readiness_deleted(struct rp_readiness *readiness, struct rp_view path);
/* A rescan found the file here, and nobody pulling it: a flush of our own may have brought it after the
 * queue refused its pull (RP_READY_BARRIER_SETTLED only). True: it was owed until now. */
bool rp_readiness_present(struct rp_readiness *readiness, struct rp_view path);
/* Is it time to ask whether files are lost (RP_READY_BARRIER_SETTLED only)? During catch-up that is so when only failed
 * pulls are in the way, and later when the pull of a tracked file has failed. */
bool rp_readiness_lacks_failed_only(const struct rp_readiness *readiness);
/* Their paths, in the order in which they were first waited for: start with `*cursor` 0; false at the end.
 * Borrowed; no other call meanwhile. */
bool rp_readiness_next_failed(const struct rp_readiness *readiness, size_t *cursor,
                              struct rp_view *path_out);
/* Nobody has them: they are missed, and not waited for. Only where nothing else is in the way. */
void rp_readiness_give_up(struct rp_readiness *readiness);
/* Makes catch-up wait for the files that it has given up. */
void rp_readiness_await_given_up(struct rp_readiness *readiness);
/* Call this before rp_readiness_pull_ended if the pull of a live file has failed. While the node is behind, a file that
 * no round requires yet then joins the search for lost files, but not `catchup_failed`. Without memory, the next round
 * pulls it again. */
void rp_readiness_note_failure(struct rp_readiness *readiness, struct rp_view path);
/* Keeps the running pull of a tagged path from delaying the end of catch-up. It still counts in `catchup_inflight`. */
void rp_readiness_make_optional(struct rp_readiness *readiness, struct rp_view path);
/* Returns true if catch-up's last pull of the path has failed, even if the file was given up since. */
bool rp_readiness_has_failed(const struct rp_readiness *readiness, struct rp_view path);
/* Returns true if the walk is complete, and catch-up has both failed and dropped pulls. */
bool rp_readiness_has_failed_and_dropped(const struct rp_readiness *readiness);
/* Makes catch-up wait again for a path that it has given up, because a peer may have it now. */
void rp_readiness_await_again(struct rp_readiness *readiness, struct rp_view path);
/* A rescan has ended. `untagged_count` is from its beginning; unless that is 0, it has tagged each missing file. */
void rp_readiness_rescanned(struct rp_readiness *readiness, uint64_t untagged_count,
                            bool is_all_present);
/* Returns the first path after `after` whose pull has failed or was dropped, borrowed, or an empty view. */
struct rp_view rp_readiness_next_failure(const struct rp_readiness *readiness,
                                         struct rp_view after);

void rp_readiness_walk_began(struct rp_readiness *readiness, int64_t wall_unix_ns);
void rp_readiness_walk_ended(struct rp_readiness *readiness, bool is_complete,
                             int64_t wall_unix_ns);
void rp_readiness_barrier_passed(struct rp_readiness *readiness);
/* Is it time to ask whether the node awaits a vote (RP_READY_BARRIER_SETTLED only)? */
bool rp_readiness_asks_for_vote(const struct rp_readiness *readiness);
/* The node votes, or is not to. */
void rp_readiness_vote_settled(struct rp_readiness *readiness);
/* Returns true if barrier, vote and walk are done, and each required file is present or given up. */
bool rp_readiness_is_round_over(const struct rp_readiness *readiness);
/* While the node is behind, the end of a round does not end catch-up, and a node that has caught up before is
 * stale (RP_READY_BARRIER_SETTLED only). */
void rp_readiness_set_behind(struct rp_readiness *readiness, bool is_behind);
/* Returns true during the first catch-up, and while the node catches up again. */
bool rp_readiness_is_catching_up(const struct rp_readiness *readiness);

/* ---- Staleness (RP_READY_BARRIER_SETTLED only) ---- */

/* The manifest has all that was committed by `current_ns`. If that is too long ago, `outdated` is the reason, a constant
 * text; otherwise it is NULL. */
void rp_readiness_set_manifest(struct rp_readiness *readiness, rp_time_ns current_ns,
                               const char *outdated);
/* The node is stale while the leader lacks entries that are committed here (behaviour.md 15.6). */
void rp_readiness_set_contradicted(struct rp_readiness *readiness, bool is_contradicted);
/* Tracks a missing file until it arrives, is deleted, or is given up. It counts as missing since `current_ns`, unless
 * it is tracked already. Without memory it is not tracked. */
void rp_readiness_track(struct rp_readiness *readiness, struct rp_view path);
/* Returns true if memory was too short to track a file, until a rescan has tracked all missing files. */
bool rp_readiness_has_untracked(const struct rp_readiness *readiness);
void rp_readiness_rescan_began(struct rp_readiness *readiness);
/* Tracks a missing file unless it has a record. If memory was too short to track one, it counts as missing since then. */
void rp_readiness_track_unmarked(struct rp_readiness *readiness, struct rp_view path);
/* A peer offers this file. If it was given up, it is tracked again. */
void rp_readiness_offered(struct rp_readiness *readiness, struct rp_view path);
/* A merge has replaced `source`. If that is tracked, its rows are now missing in `output`, for just as long. */
void rp_readiness_inherit(struct rp_readiness *readiness, struct rp_view source,
                          struct rp_view output);
/* Files that have been missing since before `cutoff_ns` make the node stale. Returns the earliest time of all tracked
 * files, or RP_TIME_NEVER. Linear in their number. The time of a file begins again instead if `is_covered` says that
 * queries read all its rows, from the file or its stand-ins. */
rp_time_ns rp_readiness_expire(struct rp_readiness *readiness, rp_time_ns cutoff_ns,
                               bool (*is_covered)(void *context, struct rp_view path),
                               void *context);
/* The stand-ins of this merged file are to make room for it, so the node is stale until the file is here. Without
 * memory it returns false, and nothing may be removed. */
bool rp_readiness_evict(struct rp_readiness *readiness, struct rp_view output);
bool rp_readiness_is_evicting(const struct rp_readiness *readiness, struct rp_view output);
/* Is the room that stand-ins have left reserved for other files than this one? */
bool rp_readiness_is_room_reserved(const struct rp_readiness *readiness, struct rp_view path);
/* Gives up a file that no node has, if room is reserved for it. Returns false otherwise. */
bool rp_readiness_release_room(struct rp_readiness *readiness, struct rp_view path);
/* Returns why a node that has caught up is not ready, a constant text; NULL in any other state. */
const char *rp_readiness_staleness(const struct rp_readiness *readiness);

/* The node is ready, or stale. */
bool rp_readiness_has_caught_up(const struct rp_readiness *readiness);
bool rp_readiness_is_ready(const struct rp_readiness *readiness);
/* Returns the first condition that a node which is not ready fails, as a constant text. */
const char *rp_readiness_unready_reason(const struct rp_readiness *readiness);
/* Keeps a node without catch-up unready while its data folder is checked (behaviour.md 17.3). Call it after
 * rp_readiness_start. It has no effect on other nodes, because their barrier needs an accepted folder. */
void rp_readiness_set_held(struct rp_readiness *readiness, bool is_held);
bool rp_readiness_is_held(const struct rp_readiness *readiness);
/* The barrier of this life has passed. */
bool rp_readiness_has_barrier(const struct rp_readiness *readiness);
/* The walk goes on, or went on, without its barrier. */
bool rp_readiness_is_degraded(const struct rp_readiness *readiness);
/* Returns true once for each change of is_ready or of the staleness, with the new is_ready. Until a
 * call has found the node caught up, catch-up may still get more files to wait for. */
bool rp_readiness_poll(struct rp_readiness *readiness, bool *is_ready_out);

/* Counted by the walk (behaviour.md 7.7, 10.2); owned here so that one status holds them all. */
struct rp_catchup_counters {
    int64_t started_at_unix_ns, completed_at_unix_ns; /* 0: not (yet) */
    uint64_t entries_walked, enqueued, skipped_local;
};

/* catchup_status of behaviour.md 11: keys in that order. X(name, is_time): times are Unix seconds. */
#define RP_CATCHUP_STATUS_TABLE(X)                                                                 \
    X(started_at, true)                                                                            \
    X(completed_at, true)                                                                          \
    X(entries_walked, false)                                                                       \
    X(enqueued, false)                                                                             \
    X(skipped_local, false)                                                                        \
    X(skipped_dup, false)                                                                          \
    X(pulled, false)                                                                               \
    X(failed, false)                                                                               \
    X(dropped, false)                                                                              \
    X(catchup_inflight, false)                                                                     \
    X(catchup_failed, false)                                                                       \
    X(catchup_dropped, false)                                                                      \
    X(queue_depth, false)                                                                          \
    X(inflight_count, false)

#define RP_CATCHUP_STATUS_FIELD(name, is_time) int64_t name;
struct rp_catchup_status {
    RP_CATCHUP_STATUS_TABLE(RP_CATCHUP_STATUS_FIELD)
};
#undef RP_CATCHUP_STATUS_FIELD
#define RP_CATCHUP_STATUS_COUNT (sizeof(struct rp_catchup_status) / sizeof(int64_t))

void rp_readiness_status(const struct rp_readiness *readiness,
                         const struct rp_pull_counters *counters,
                         struct rp_catchup_status *status_out);
const char *rp_catchup_status_name(size_t index);
int64_t rp_catchup_status_value(const struct rp_catchup_status *status, size_t index);

/* For the walk to count into. */
struct rp_catchup_counters *rp_readiness_catchup(struct rp_readiness *readiness);

#endif
