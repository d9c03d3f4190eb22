/* Property checkers: they watch from outside (observers, truth) and report violations by the stable
 * names of docs/reference/properties.md. "Checked at every event" means on the observation that can break it. */
#ifndef REPLISIM_SIM_RESULT_PROPERTY_H
#define REPLISIM_SIM_RESULT_PROPERTY_H

#include "protocol/base/types.h"
#include "protocol/release.h"

struct sim_world;

/* What a violation costs a user, worst first. Summaries and pages sort by it. */
enum sim_rank {
    SIM_RANK_DATA_LOST,
    SIM_RANK_WRONG_RESULTS,
    SIM_RANK_UNAVAILABLE,
    SIM_RANK_SECURITY,
    SIM_RANK_HYGIENE,
    SIM_RANK_COUNT
};

/* X(name, text, rank, about): the properties checked in this build. protocol/release.c says which of them each release
 * is known to violate. */
#define SIM_PROPERTY_TABLE(X)                                                                      \
    X(SIM_PROP_KEPT, "kept", SIM_RANK_DATA_LOST,                                                   \
      "an acknowledged write is replicated, and is lost only if a fault destroys its last copy")   \
    X(SIM_PROP_READABLE, "readable", SIM_RANK_WRONG_RESULTS,                                       \
      "every ready node returns each undeleted write exactly once, if any node has a copy")        \
    X(SIM_PROP_NOTHING_ELSE, "nothing-else", SIM_RANK_WRONG_RESULTS,                               \
      "no node registers, publishes or returns rows that no client wrote, or returns deleted "     \
      "rows")                                                                                      \
    X(SIM_PROP_AVAILABLE, "available", SIM_RANK_UNAVAILABLE,                                       \
      "once the faults are over, every node becomes ready, and a writer accepts writes")           \
    X(SIM_PROP_INTACT_BYTES, "intact-bytes", SIM_RANK_WRONG_RESULTS,                               \
      "every visible file has the contents of its registered version")                             \
    X(SIM_PROP_ATOMIC_PUBLISH, "atomic-publish", SIM_RANK_WRONG_RESULTS,                           \
      "a file appears under its name in one step, after its whole content was verified")           \
    X(SIM_PROP_SERVE_MANIFEST_ONLY, "serve-manifest-only", SIM_RANK_SECURITY,                      \
      "a node sends only files that its manifest lists and that are complete on its disk")         \
    X(SIM_PROP_STAGING_DISCIPLINE, "staging-discipline", SIM_RANK_HYGIENE,                         \
      "a partial download has one writer, and a resumed one continues where it stopped")           \
    X(SIM_PROP_PATH_CONFINED, "path-confined", SIM_RANK_DATA_LOST,                                 \
      "a node touches only files that were registered, and never stores two paths in one place")   \
    X(SIM_PROP_EXACT_STREAM, "exact-stream", SIM_RANK_HYGIENE,                                     \
      "a node sends well-formed frames, and sends and reads exactly the announced bytes of a "     \
      "file")                                                                                      \
    X(SIM_PROP_PUBLISH_CURRENT, "publish-current", SIM_RANK_WRONG_RESULTS,                         \
      "a downloaded file is published only while it is the version in the manifest")               \
    X(SIM_PROP_NO_RESURRECTION, "no-resurrection", SIM_RANK_WRONG_RESULTS,                         \
      "a deleted file is removed from every disk within a grace period, and does not come back")   \
    X(SIM_PROP_NO_WRONG_DELETE, "no-wrong-delete", SIM_RANK_DATA_LOST,                             \
      "no node removes an intact file that is current in its manifest")                            \
    X(SIM_PROP_MANIFEST_AGREEMENT, "manifest-agreement", SIM_RANK_WRONG_RESULTS,                   \
      "after the same log entry all nodes have the same, correct manifest")                        \
    X(SIM_PROP_APPLY_DETERMINISTIC, "apply-deterministic", SIM_RANK_WRONG_RESULTS,                 \
      "restoring a snapshot, or replaying the log, gives exactly the same manifest again")         \
    X(SIM_PROP_ALL_OR_NOTHING, "all-or-nothing", SIM_RANK_WRONG_RESULTS,                           \
      "a command or snapshot that is refused changes nothing")                                     \
    X(SIM_PROP_APPLY_NONBLOCKING, "apply-nonblocking", SIM_RANK_HYGIENE,                           \
      "a node does not access its disk while it applies a log entry")                              \
    X(SIM_PROP_MANIFEST_CLEAN, "manifest-clean", SIM_RANK_HYGIENE,                                 \
      "every file in the manifest has a valid path, a hash, a size and a creation time")           \
    X(SIM_PROP_INDEX_CONSISTENT, "index-consistent", SIM_RANK_WRONG_RESULTS,                       \
      "order, count and per-database index of the manifest agree with its entries")                \
    X(SIM_PROP_CALLBACK_ORDER, "callback-order", SIM_RANK_HYGIENE,                                 \
      "a node is notified of each manifest change once, in log order")                             \
    X(SIM_PROP_WALK_COMPLETE, "walk-complete", SIM_RANK_WRONG_RESULTS,                             \
      "catch-up runs at most once after a start, and visits every file in the manifest")           \
    X(SIM_PROP_SINGLE_FLIGHT, "single-flight", SIM_RANK_HYGIENE,                                   \
      "a node downloads the same file at most once at a time")                                     \
    X(SIM_PROP_OUTCOME_ACCOUNTING, "outcome-accounting", SIM_RANK_HYGIENE,                         \
      "every download that a node accepts ends once, as a success or a counted failure")           \
    X(SIM_PROP_MISMATCH_STOPS_ATTEMPT, "mismatch-stops-attempt", SIM_RANK_HYGIENE,                 \
      "an attempt to download a file ends at the first wrong checksum (`arc-26.09`: the third)")   \
    X(SIM_PROP_CANCEL_STOPS_WORK, "cancel-stops-work", SIM_RANK_HYGIENE,                           \
      "a cancelled or obsolete transfer opens no connection, sends nothing and publishes nothing") \
    X(SIM_PROP_QUERY_COMPLETE, "query-complete", SIM_RANK_WRONG_RESULTS,                           \
      "a node that reports ready has every file that its catch-up had to fetch, intact")           \
    X(SIM_PROP_RECONCILE_CONSERVATIVE, "reconcile-conservative", SIM_RANK_DATA_LOST,               \
      "reconciliation deletes only orphans: files and entries that no node needs any more")        \
    X(SIM_PROP_CRASH_DURABLE, "crash-durable", SIM_RANK_DATA_LOST,                                 \
      "stored files survive a power loss, and the next start detects lost files")                  \
    X(SIM_PROP_AUTH_BEFORE_EFFECT, "auth-before-effect", SIM_RANK_SECURITY,                        \
      "an unauthenticated request has no effect except a refusal")                                 \
    X(SIM_PROP_MAC_BINDS_ALL, "mac-binds-all", SIM_RANK_SECURITY,                                  \
      "MACs cover all required fields, and an accepted request arrived exactly as it was signed")  \
    X(SIM_PROP_NO_REPLAY, "no-replay", SIM_RANK_SECURITY,                                          \
      "a node accepts a signed request at most once")                                              \
    X(SIM_PROP_FRESHNESS_WINDOW, "freshness-window", SIM_RANK_SECURITY,                            \
      "a request is stale exactly when its timestamp is over 300 s from the node's clock")         \
    X(SIM_PROP_UNIFORM_REFUSAL, "uniform-refusal", SIM_RANK_SECURITY,                              \
      "all requests that fail authentication get the same reply, whatever the cause")              \
    X(SIM_PROP_ACK_CODE_FIXED, "ack-code-fixed", SIM_RANK_HYGIENE,                                 \
      "a refusal has the correct code, and only that code decides what the puller does next")      \
    X(SIM_PROP_FAIL_CLOSED_START, "fail-closed-start", SIM_RANK_SECURITY,                          \
      "a node without a shared_secret, or with clustering off, joins no cluster and moves no "     \
      "file")                                                                                      \
    X(SIM_PROP_HOSTILE_CONTAINED, "hostile-contained", SIM_RANK_SECURITY,                          \
      "hostile members cost limited time and traffic, and no forged byte becomes visible")         \
    X(SIM_PROP_BOUNDED_ALLOCATION, "bounded-allocation", SIM_RANK_SECURITY,                        \
      "a node does not allocate memory for data that a peer announced and has not sent")           \
    X(SIM_PROP_CONSENSUS_AUTHENTICATED, "consensus-authenticated", SIM_RANK_SECURITY,              \
      "consensus accepts messages only from cluster members, and each message once")               \
    X(SIM_PROP_RETRY_BUDGET, "retry-budget", SIM_RANK_HYGIENE,                                     \
      "an attempt to download a file asks each peer at most once, and never the node itself")      \
    X(SIM_PROP_TRANSFER_BUDGET, "transfer-budget", SIM_RANK_HYGIENE,                               \
      "a node fetches no byte twice, none beyond a file's size, and no file that it already has")  \
    X(SIM_PROP_BOUNDED_STATE, "bounded-state", SIM_RANK_HYGIENE,                                   \
      "queues, buffers, connections, nonces and the list of peers stay within their limits")       \
    X(SIM_PROP_STEP_BUDGET, "step-budget", SIM_RANK_HYGIENE,                                       \
      "the work of a node stays within a limit for each second and each file of its catch-up")     \
    X(SIM_PROP_USES_WORKERS, "uses-workers", SIM_RANK_HYGIENE,                                     \
      "no download worker is idle while a file waits in the queue")                                \
    X(SIM_PROP_NO_STARVATION, "no-starvation", SIM_RANK_UNAVAILABLE,                               \
      "small files do not wait behind bulk transfers, and later files do not overtake a queued "   \
      "download indefinitely")                                                                     \
    X(SIM_PROP_CONVERGES, "converges", SIM_RANK_WRONG_RESULTS,                                     \
      "every file with an intact copy on a running node reaches all nodes in bounded time")        \
    X(SIM_PROP_BECOMES_READY, "becomes-ready", SIM_RANK_UNAVAILABLE,                               \
      "a node that has all the files it needs reports ready")                                      \
    X(SIM_PROP_STAYS_READY, "stays-ready", SIM_RANK_UNAVAILABLE,                                   \
      "a ready node stays ready until it is stale or stops, and is not ready while it hands "      \
      "files over")                                                                                \
    X(SIM_PROP_WALK_ENDS, "walk-ends", SIM_RANK_UNAVAILABLE,                                       \
      "catch-up finishes after every start")                                                       \
    X(SIM_PROP_STAYS_AVAILABLE, "stays-available", SIM_RANK_UNAVAILABLE,                           \
      "a node accepts requests that are signed, fresh and new, however many others it refuses")    \
    X(SIM_PROP_REGISTERS_ALL, "registers-all", SIM_RANK_DATA_LOST,                                 \
      "every file that a node flushed is registered in the manifest, unless the node crashed")     \
    X(SIM_PROP_EVERY_WAIT_BOUNDED, "every-wait-bounded", SIM_RANK_UNAVAILABLE,                     \
      "a wait for a peer ends within the limit set at its beginning, whatever the peer sends")     \
    X(SIM_PROP_STOPS_IN_TIME, "stops-in-time", SIM_RANK_HYGIENE,                                   \
      "a graceful stop takes at most 9 seconds, plus the time for handing files over")             \
    X(SIM_PROP_NO_LEAKS, "no-leaks", SIM_RANK_HYGIENE,                                             \
      "an idle node holds no unused connection, slot or partial file; a stopped one holds "        \
      "nothing")                                                                                   \
    X(SIM_PROP_TIMEOUTS_AS_CONFIGURED, "timeouts-as-configured", SIM_RANK_HYGIENE,                 \
      "no timeout ends a wait earlier than its configuration key says")                            \
    X(SIM_PROP_CONSENSUS_SAFE, "consensus-safe", SIM_RANK_DATA_LOST,                               \
      "each term has at most one leader and one vote per voter, and no committed entry is lost")   \
    X(SIM_PROP_MEMORY_SAFE, "memory-safe", SIM_RANK_UNAVAILABLE,                                   \
      "nothing that a peer sends crashes a node")                                                  \
    X(SIM_PROP_ROWS_STAY, "rows-stay", SIM_RANK_WRONG_RESULTS,                                     \
      "rows that a ready node has returned stay visible there, without duplicates, until they "    \
      "are deleted")                                                                               \
    X(SIM_PROP_MERGE_IS_CURRENT, "merge-is-current", SIM_RANK_DATA_LOST,                           \
      "a merge or a rewrite replaces exactly the versions of files that it has read")              \
    X(SIM_PROP_LAST_COPY, "last-copy", SIM_RANK_DATA_LOST,                                         \
      "no node discards the last intact copy of committed rows while it could hand it over")       \
    X(SIM_PROP_NOTHING_FORGOTTEN, "nothing-forgotten", SIM_RANK_DATA_LOST,                         \
      "a completely flushed file is registered, even if the process that wrote it crashed")        \
    X(SIM_PROP_STAYS_COMPLETE, "stays-complete", SIM_RANK_WRONG_RESULTS,                           \
      "a ready node lacks a file that it could fetch only for a limited time")                     \
    X(SIM_PROP_LISTS_MEMBERS, "lists-members", SIM_RANK_UNAVAILABLE,                               \
      "running nodes are listed as healthy, silent ones are not, and those that left are removed") \
    X(SIM_PROP_ROLES_HOLD, "roles-hold", SIM_RANK_SECURITY,                                        \
      "a forwarded command needs a permitted role and changes no node record, and nodes register " \
      "only their own files")                                                                      \
    X(SIM_PROP_REFUSES_ALONE, "refuses-alone", SIM_RANK_HYGIENE,                                   \
      "a writer without a leader refuses files after its configured timeout")                      \
    X(SIM_PROP_NO_VAIN_ELECTION, "no-vain-election", SIM_RANK_HYGIENE,                             \
      "a node that cannot reach the others does not keep starting elections")                      \
    X(SIM_PROP_KEEPS_MAJORITY, "keeps-majority", SIM_RANK_UNAVAILABLE,                             \
      "graceful stops do not leave the cluster without a leader while most nodes kept their logs") \
    X(SIM_PROP_FAILS_OVER, "fails-over", SIM_RANK_UNAVAILABLE,                                     \
      "leadership and roles pass from a node that cannot do their work to one that can")           \
    X(SIM_PROP_OWN_FOLDER, "own-folder", SIM_RANK_DATA_LOST,                                       \
      "a data folder is refused exactly when it is another cluster's or a copy of one in use")     \
    X(SIM_PROP_ASKS_EVERY_PEER, "asks-every-peer", SIM_RANK_HYGIENE,                               \
      "a download fails only after the node has asked every healthy peer for the file")            \
    X(SIM_PROP_BEST_SOURCE, "best-source", SIM_RANK_HYGIENE,                                       \
      "a node does not keep downloading from a busy or slow peer while a better one has the file") \
    X(SIM_PROP_STAYS_OFF, "stays-off", SIM_RANK_HYGIENE,                                           \
      "a node does no work that its configuration disables")                                       \
    X(SIM_PROP_FIRST_COPY_FIRST, "first-copy-first", SIM_RANK_HYGIENE,                             \
      "a stopping node does not keep sending a file to two peers while another is unreplicated")   \
    X(SIM_PROP_STAYS_DELETED, "stays-deleted", SIM_RANK_WRONG_RESULTS,                             \
      "a file that was deleted or replaced is not registered again, unless it is flushed again")   \
    X(SIM_PROP_LIVENESS, "liveness", SIM_RANK_UNAVAILABLE,                                         \
      "the scenario ended within its limit, and none of its waits timed out")                      \
    X(SIM_PROP_SAME_SEED_SAME_TRACE, "same-seed-same-trace", SIM_RANK_HYGIENE,                     \
      "the same scenario, parameters and seed give the same events in the same order")             \
    X(SIM_PROP_SCENARIO_CHECK, "scenario-check", SIM_RANK_WRONG_RESULTS,                           \
      "the scenario's own checks (c:check, c:always) and its `expect` hold")

#define SIM_PROPERTY_ENUM(name, text, rank, about) name,
enum sim_property { SIM_PROPERTY_TABLE(SIM_PROPERTY_ENUM) SIM_PROPERTY_COUNT };
#undef SIM_PROPERTY_ENUM

const char *sim_property_name(enum sim_property property);
const char *sim_property_about(enum sim_property property);
enum sim_rank sim_property_rank(enum sim_property property);
/* Returns "data lost", "wrong results", "unavailable", "security" or "protocol hygiene". */
const char *sim_rank_name(enum sim_rank rank);
bool sim_property_parse(struct rp_view name, enum sim_property *property_out);
/* Returns why the release is known to violate the property (rp_release_defect), or NULL. */
const char *sim_property_exception(enum rp_release release, enum sim_property property);
/* When and by what it is checked, in a sentence. */
const char *sim_property_judged(enum sim_property property);
/* Returns the exceptions and limits of the check as Markdown, with one paragraph on each line, or NULL. */
const char *sim_property_details(enum sim_property property);

/* Judged over all runs of a sweep, never by one: no names for `expect`. */
struct sim_sweep_property {
    const char *name, *about, *judged;
};
size_t sim_sweep_property_count(void);
const struct sim_sweep_property *sim_sweep_property_at(size_t index);

#endif
