/* Property checkers: they watch from outside (observers, truth) and report violations by the stable
 * names of docs/properties.md. "Checked at every event" means on the observation that can break it. */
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

/* X(name, text, rank, about, exceptions): the properties checked in this build.
 *
 * Exceptions are what older releases are known not to hold: the sections that say so (of behaviour.md where
 * no other page is named; wire: of wire.md). A defect that breaks several properties stands at each: else a
 * scenario that shows one would fail by another. NULL: all releases hold it. */
#define SIM_BROKEN_BY(phase2, phase3, arc, arc_26_09)                                              \
    [RP_RELEASE_PHASE2] = phase2, [RP_RELEASE_PHASE3] = phase3, [RP_RELEASE_ARC] = arc,            \
    [RP_RELEASE_ARC_26_09] = arc_26_09
#define SIM_BROKEN_OLD(phases, arc) SIM_BROKEN_BY(phases, phases, arc, arc)
#define SIM_BROKEN(text)            SIM_BROKEN_BY(text, text, text, text)
#define SIM_BROKEN_UP_TO_ARC(text)  SIM_BROKEN_BY(text, text, text, NULL)
/* By all, and by the last for a reason of its own. */
#define SIM_BROKEN_BUT(last, text) SIM_BROKEN_BY(text, text, text, last)

#define SIM_PROPERTY_TABLE(X)                                                                      \
    X(SIM_PROP_INTACT_BYTES, "intact-bytes", SIM_RANK_WRONG_RESULTS,                               \
      "every visible file has the contents of its registered version",                             \
      SIM_BROKEN_OLD("7.3: a file of the right name counts as present, whatever is in it",         \
                     "7.3: a file of the right name and size counts as present"))                  \
    X(SIM_PROP_ATOMIC_PUBLISH, "atomic-publish", SIM_RANK_WRONG_RESULTS,                           \
      "a file appears under its name in one step, after its whole content was verified",           \
      SIM_BROKEN_OLD(NULL,                                                                         \
                     "8: a download is resumed and published whatever the partial file holds"))    \
    X(SIM_PROP_SERVE_MANIFEST_ONLY, "serve-manifest-only", SIM_RANK_SECURITY,                      \
      "a node sends only files that its manifest lists and that are complete on its disk",         \
      SIM_BROKEN("5.1: a transfer continues after its file was deleted"))                          \
    X(SIM_PROP_STAGING_DISCIPLINE, "staging-discipline", SIM_RANK_HYGIENE,                         \
      "a partial download has one writer, and a resumed one continues where it stopped", NULL)     \
    X(SIM_PROP_PATH_CONFINED, "path-confined", SIM_RANK_DATA_LOST,                                 \
      "a node touches only files that were registered, and never stores two paths in one place",   \
      SIM_BROKEN_UP_TO_ARC("8: two paths may be stored as one file"))                              \
    X(SIM_PROP_EXACT_STREAM, "exact-stream", SIM_RANK_HYGIENE,                                     \
      "a node sends well-formed frames, and sends and reads exactly the announced bytes of a "     \
      "file",                                                                                      \
      SIM_BROKEN("5.1: the whole local file is sent, even when it is longer than announced"))      \
    X(SIM_PROP_PUBLISH_CURRENT, "publish-current", SIM_RANK_WRONG_RESULTS,                         \
      "a downloaded file is published only while it is the version in the manifest",               \
      SIM_BROKEN("7.5, 7.8: the manifest is not checked again before a file is published"))        \
    X(SIM_PROP_NO_RESURRECTION, "no-resurrection", SIM_RANK_WRONG_RESULTS,                         \
      "a deleted file is removed from every disk within a grace period, and does not come back",   \
      SIM_BROKEN_OLD("12.1: deleted files stay on the disks",                                      \
                     "7.8, 12.1: files are fetched after their deletion, and a full queue or a "   \
                     "stop loses deletions"))                                                      \
    X(SIM_PROP_NO_WRONG_DELETE, "no-wrong-delete", SIM_RANK_DATA_LOST,                             \
      "no node removes an intact file that is current in its manifest",                            \
      SIM_BROKEN_BY("7.5: after a wrong checksum the published file is removed",                   \
                    "7.5: after a wrong checksum the published file is removed",                   \
                    "7.5, 12.1: after a wrong checksum the published file is removed, and a "      \
                    "late deletion removes newer files",                                           \
                    "12.2: a compactor removes what it has merged before the manifest does"))      \
    X(SIM_PROP_MANIFEST_AGREEMENT, "manifest-agreement", SIM_RANK_WRONG_RESULTS,                   \
      "after the same log entry all nodes have the same, correct manifest", NULL)                  \
    X(SIM_PROP_APPLY_DETERMINISTIC, "apply-deterministic", SIM_RANK_WRONG_RESULTS,                 \
      "restoring a snapshot, or replaying the log, gives exactly the same manifest again", NULL)   \
    X(SIM_PROP_ALL_OR_NOTHING, "all-or-nothing", SIM_RANK_WRONG_RESULTS,                           \
      "a command or snapshot that is refused changes nothing", NULL)                               \
    X(SIM_PROP_APPLY_NONBLOCKING, "apply-nonblocking", SIM_RANK_HYGIENE,                           \
      "a node does not access its disk while it applies a log entry", NULL)                        \
    X(SIM_PROP_MANIFEST_CLEAN, "manifest-clean", SIM_RANK_HYGIENE,                                 \
      "every file in the manifest has a valid path, a hash, a size and a creation time",           \
      SIM_BROKEN_OLD("1.3: the manifest checks only that an entry has a path",                     \
                     "1.3: the manifest checks neither size nor hash"))                            \
    X(SIM_PROP_INDEX_CONSISTENT, "index-consistent", SIM_RANK_WRONG_RESULTS,                       \
      "order, count and per-database index of the manifest agree with its entries", NULL)          \
    X(SIM_PROP_CALLBACK_ORDER, "callback-order", SIM_RANK_HYGIENE,                                 \
      "a node is notified of each manifest change once, in log order",                             \
      SIM_BROKEN("1.6: the node is not notified of changes that come with a snapshot"))            \
    X(SIM_PROP_WALK_COMPLETE, "walk-complete", SIM_RANK_WRONG_RESULTS,                             \
      "catch-up runs at most once after a start, and visits every file in the manifest",           \
      SIM_BROKEN_BY(NULL, NULL, "10.2: a page without entries ends catch-up", NULL))               \
    X(SIM_PROP_SINGLE_FLIGHT, "single-flight", SIM_RANK_HYGIENE,                                   \
      "a node downloads the same file at most once at a time",                                     \
      SIM_BROKEN_BY("7.2: each announcement of a file starts a download", NULL, NULL, NULL))       \
    X(SIM_PROP_OUTCOME_ACCOUNTING, "outcome-accounting", SIM_RANK_HYGIENE,                         \
      "every download that a node accepts ends once, as a success or a counted failure",           \
      SIM_BROKEN("7.3, 7.9: downloads without a peer to ask, and those queued at a stop, are "     \
                 "not counted"))                                                                   \
    X(SIM_PROP_MISMATCH_STOPS_ATTEMPT, "mismatch-stops-attempt", SIM_RANK_HYGIENE,                 \
      "a wrong checksum ends the attempt, or the third one in `arc-26.09`", NULL)                  \
    X(SIM_PROP_CANCEL_STOPS_WORK, "cancel-stops-work", SIM_RANK_HYGIENE,                           \
      "a cancelled or obsolete transfer opens no connection, sends nothing and publishes nothing", \
      SIM_BROKEN("5.1, 6.2: a cancellation does not end a transfer in progress"))                  \
    X(SIM_PROP_QUERY_COMPLETE, "query-complete", SIM_RANK_WRONG_RESULTS,                           \
      "a node that reports ready has every file that its catch-up had to fetch, intact",           \
      SIM_BROKEN_BY("10, 11: there is no catch-up to wait for",                                    \
                    "10.1, 11: followers do not wait for a current manifest, and report ready "    \
                    "before their downloads end",                                                  \
                    "10.1, 7.3: followers do not wait for a current manifest, and downloads "      \
                    "without a peer to ask do not count",                                          \
                    "10.1, 7.3: followers do not wait for a current manifest, and downloads "      \
                    "without a peer to ask do not count"))                                         \
    X(SIM_PROP_RECONCILE_CONSERVATIVE, "reconcile-conservative", SIM_RANK_DATA_LOST,               \
      "reconciliation deletes only orphans: files and entries that no node needs any more",        \
      SIM_BROKEN_OLD(NULL,                                                                         \
                     "12.3: an entry is deleted when only the node that wrote the file lacks it")) \
    X(SIM_PROP_CRASH_DURABLE, "crash-durable", SIM_RANK_DATA_LOST,                                 \
      "stored files survive a power loss, and the next start detects lost files",                  \
      SIM_BROKEN("7.2, 8: files are not synced, and files that a node wrote are never checked"))   \
    X(SIM_PROP_AUTH_BEFORE_EFFECT, "auth-before-effect", SIM_RANK_SECURITY,                        \
      "an unauthenticated request has no effect except a refusal",                                 \
      SIM_BROKEN_OLD("wire 8.1: heartbeats have no MAC", NULL))                                    \
    X(SIM_PROP_MAC_BINDS_ALL, "mac-binds-all", SIM_RANK_SECURITY,                                  \
      "MACs cover all required fields, and an accepted request arrived exactly as it was signed",  \
      SIM_BROKEN_OLD("wire 8.1: a MAC does not cover the type of a message, and fields are "       \
                     "separated by a byte that names may contain",                                 \
                     "wire 8.1: the MACs of fetches and forwarded commands do not cover their "    \
                     "type; 8.5: leave notices from before a restart are accepted"))               \
    X(SIM_PROP_NO_REPLAY, "no-replay", SIM_RANK_SECURITY,                                          \
      "a node accepts a signed request at most once",                                              \
      SIM_BROKEN_BY("wire 8.5: no nonces are remembered", "wire 8.5: no nonces are remembered",    \
                    "wire 8.5: nonces of fetches, joins, leave notices and heartbeats are not "    \
                    "remembered",                                                                  \
                    "wire 8.5: nonces of fetches are not remembered"))                             \
    X(SIM_PROP_FRESHNESS_WINDOW, "freshness-window", SIM_RANK_SECURITY,                            \
      "a request is stale exactly when its timestamp is over 300 s from the node's clock",         \
      SIM_BROKEN("wire 8.2: one extreme time stamp is accepted because of an overflow"))           \
    X(SIM_PROP_UNIFORM_REFUSAL, "uniform-refusal", SIM_RANK_SECURITY,                              \
      "all requests that fail authentication get the same reply, whatever the cause",              \
      SIM_BROKEN_UP_TO_ARC("wire 5: a join with a wrong cluster name gets a distinct reply, "      \
                           "before its MAC is checked"))                                           \
    X(SIM_PROP_ACK_CODE_FIXED, "ack-code-fixed", SIM_RANK_HYGIENE,                                 \
      "a refusal has the correct code, and only that code decides what the puller does next",      \
      NULL)                                                                                        \
    X(SIM_PROP_FAIL_CLOSED_START, "fail-closed-start", SIM_RANK_SECURITY,                          \
      "a node without a shared_secret, or with clustering off, joins no cluster and moves no "     \
      "file",                                                                                      \
      SIM_BROKEN_OLD("13.2: a node without a secret starts unless it replicates files", NULL))     \
    X(SIM_PROP_HOSTILE_CONTAINED, "hostile-contained", SIM_RANK_SECURITY,                          \
      "hostile members cost limited time and traffic, and no forged byte becomes visible",         \
      SIM_BROKEN_UP_TO_ARC("wire 6: a peer that stops sending occupies a worker without a limit")) \
    X(SIM_PROP_BOUNDED_ALLOCATION, "bounded-allocation", SIM_RANK_SECURITY,                        \
      "a node does not allocate memory for data that a peer announced and has not sent", NULL)     \
    X(SIM_PROP_CONSENSUS_AUTHENTICATED, "consensus-authenticated", SIM_RANK_SECURITY,              \
      "consensus accepts messages only from cluster members, and each message once", NULL)         \
    X(SIM_PROP_RETRY_BUDGET, "retry-budget", SIM_RANK_HYGIENE,                                     \
      "an attempt to download a file asks each peer at most once, and never the node itself",      \
      NULL)                                                                                        \
    X(SIM_PROP_TRANSFER_BUDGET, "transfer-budget", SIM_RANK_HYGIENE,                               \
      "a node fetches no byte twice, none beyond a file's size, and no file that it already has",  \
      NULL)                                                                                        \
    X(SIM_PROP_BOUNDED_STATE, "bounded-state", SIM_RANK_HYGIENE,                                   \
      "queues, buffers, connections, nonces and the list of peers stay within their limits", NULL) \
    X(SIM_PROP_STEP_BUDGET, "step-budget", SIM_RANK_HYGIENE,                                       \
      "the work of a node stays within a limit for each second and each file of its catch-up",     \
      NULL)                                                                                        \
    X(SIM_PROP_USES_WORKERS, "uses-workers", SIM_RANK_HYGIENE,                                     \
      "no download worker is idle while a file waits in the queue", NULL)                          \
    X(SIM_PROP_NO_STARVATION, "no-starvation", SIM_RANK_UNAVAILABLE,                               \
      "later files do not overtake a queued download indefinitely", NULL)                          \
    X(SIM_PROP_CONVERGES, "converges", SIM_RANK_WRONG_RESULTS,                                     \
      "every file with an intact copy on a running node reaches all nodes in bounded time",        \
      SIM_BROKEN_BUT("7.3: an old or damaged file of the right size counts as present",            \
                     "7.3, 10.4: a download that was given up is not tried again"))                \
    X(SIM_PROP_BECOMES_READY, "becomes-ready", SIM_RANK_UNAVAILABLE,                               \
      "a node that has all the files it needs reports ready",                                      \
      SIM_BROKEN_BY(NULL, NULL,                                                                    \
                    "10.2, 11: a failed download counts as missing even after the file was "       \
                    "deleted or has arrived",                                                      \
                    NULL))                                                                         \
    X(SIM_PROP_STAYS_READY, "stays-ready", SIM_RANK_UNAVAILABLE,                                   \
      "a ready node stays ready until it is stale or stops, and is not ready while it hands "      \
      "files over",                                                                                \
      NULL)                                                                                        \
    X(SIM_PROP_WALK_ENDS, "walk-ends", SIM_RANK_UNAVAILABLE,                                       \
      "catch-up finishes after every start", NULL)                                                 \
    X(SIM_PROP_STAYS_AVAILABLE, "stays-available", SIM_RANK_UNAVAILABLE,                           \
      "a node accepts requests that are signed, fresh and new, however many others it refuses",    \
      NULL)                                                                                        \
    X(SIM_PROP_REGISTERS_ALL, "registers-all", SIM_RANK_DATA_LOST,                                 \
      "every file that a node flushed is registered in the manifest, unless the node crashed",     \
      SIM_BROKEN_BUT("2: a registration is tried once",                                            \
                     "2, 3, 13.4: a registration is tried once, not at all by some nodes that do " \
                     "not lead, and not during a stop"))                                           \
    X(SIM_PROP_EVERY_WAIT_BOUNDED, "every-wait-bounded", SIM_RANK_UNAVAILABLE,                     \
      "a wait for a peer ends within the limit set at its beginning, whatever the peer sends",     \
      SIM_BROKEN_UP_TO_ARC("wire 6: receiving a file has no time limit"))                          \
    X(SIM_PROP_STOPS_IN_TIME, "stops-in-time", SIM_RANK_HYGIENE,                                   \
      "a graceful stop takes at most 9 seconds, plus the time for handing files over",             \
      SIM_BROKEN_BUT("13.4: a stop may flush for 15 s, and delete files for 10 s",                 \
                     "7.9, 13.4: a stop waits for transfers without a limit"))                     \
    X(SIM_PROP_NO_LEAKS, "no-leaks", SIM_RANK_HYGIENE,                                             \
      "an idle node holds no unused connection, slot or partial file; a stopped one holds "        \
      "nothing",                                                                                   \
      SIM_BROKEN("13.4: a stop does not wait for transfers to peers"))                             \
    X(SIM_PROP_TIMEOUTS_AS_CONFIGURED, "timeouts-as-configured", SIM_RANK_HYGIENE,                 \
      "no timeout ends a wait earlier than its configuration key says", NULL)                      \
    X(SIM_PROP_CONSENSUS_SAFE, "consensus-safe", SIM_RANK_DATA_LOST,                               \
      "each term has at most one leader and one vote per voter, and no committed entry is lost",   \
      NULL)                                                                                        \
    X(SIM_PROP_MEMORY_SAFE, "memory-safe", SIM_RANK_UNAVAILABLE,                                   \
      "nothing that a peer sends crashes a node",                                                  \
      SIM_BROKEN_OLD("5.1: a fetch that arrives before consensus has started crashes the node; "   \
                     "excused only in the final restart",                                          \
                     NULL))                                                                        \
    X(SIM_PROP_ROWS_STAY, "rows-stay", SIM_RANK_WRONG_RESULTS,                                     \
      "rows that a ready node has returned stay visible there, without duplicates, until they "    \
      "are deleted",                                                                               \
      SIM_BROKEN("12.2: queries read whatever is on the disk, and merged files are removed "       \
                 "before their replacement arrives, or remain beside it"))                         \
    X(SIM_PROP_MERGE_IS_CURRENT, "merge-is-current", SIM_RANK_DATA_LOST,                           \
      "a merge or a rewrite replaces exactly the versions of files that it has read",              \
      SIM_BROKEN(                                                                                  \
          "1.9, 12.2: what a rewrite or merge has read is not compared with what it replaces"))    \
    X(SIM_PROP_LAST_COPY, "last-copy", SIM_RANK_DATA_LOST,                                         \
      "no node discards the last intact copy of committed rows while it could hand it over",       \
      SIM_BROKEN("13.4: a stop does not wait until others have its files"))                        \
    X(SIM_PROP_NOTHING_FORGOTTEN, "nothing-forgotten", SIM_RANK_DATA_LOST,                         \
      "a completely flushed file is registered, even if the process that wrote it crashed",        \
      SIM_BROKEN("2: the disk does not record which files are unregistered"))                      \
    X(SIM_PROP_STAYS_COMPLETE, "stays-complete", SIM_RANK_WRONG_RESULTS,                           \
      "a ready node lacks a file that it could fetch only for a limited time",                     \
      SIM_BROKEN_BUT("7.3: an old or damaged file of the right size counts as present",            \
                     "7.3, 10.4: a download that was given up is not tried again, and nothing "    \
                     "detects files that disappear"))                                              \
    X(SIM_PROP_LISTS_MEMBERS, "lists-members", SIM_RANK_UNAVAILABLE,                               \
      "running nodes are listed as healthy, silent ones are not, and those that left are removed", \
      SIM_BROKEN("5.3, 13.3: a leader that leaves is not removed, and a node that knows a leader " \
                 "does not ask to be listed again"))                                               \
    X(SIM_PROP_ROLES_HOLD, "roles-hold", SIM_RANK_SECURITY,                                        \
      "a forwarded command needs a permitted role and changes no node record, and nodes register " \
      "only their own files",                                                                      \
      SIM_BROKEN_BY(NULL, NULL,                                                                    \
                    "4: an unknown role may do whatever a writer may, and (3) a registration may " \
                    "name any origin",                                                             \
                    "3: a forwarded registration may name any origin"))                            \
    X(SIM_PROP_REFUSES_ALONE, "refuses-alone", SIM_RANK_HYGIENE,                                   \
      "a writer without a leader refuses files after its configured timeout",                      \
      SIM_BROKEN("2: a writer without a leader accepts files indefinitely"))                       \
    X(SIM_PROP_NO_VAIN_ELECTION, "no-vain-election", SIM_RANK_HYGIENE,                             \
      "a node that cannot reach the others does not keep starting elections",                      \
      SIM_BROKEN("15.4: a node does not ask the others before it starts an election"))             \
    X(SIM_PROP_KEEPS_MAJORITY, "keeps-majority", SIM_RANK_UNAVAILABLE,                             \
      "graceful stops do not leave the cluster without a leader while most nodes kept their logs", \
      SIM_BROKEN("15.2: a stop does not wait until the others no longer need its vote"))           \
    X(SIM_PROP_FAILS_OVER, "fails-over", SIM_RANK_UNAVAILABLE,                                     \
      "leadership and roles pass from a node that is down or cannot write to one that can", NULL)  \
    X(SIM_PROP_OWN_FOLDER, "own-folder", SIM_RANK_DATA_LOST,                                       \
      "a data folder is refused exactly when it is another cluster's or a copy of one in use",     \
      NULL)                                                                                        \
    X(SIM_PROP_ASKS_EVERY_PEER, "asks-every-peer", SIM_RANK_HYGIENE,                               \
      "a download fails only after the node has asked every healthy peer for the file", NULL)      \
    X(SIM_PROP_STAYS_OFF, "stays-off", SIM_RANK_HYGIENE,                                           \
      "a node does no work that its configuration disables", NULL)                                 \
    X(SIM_PROP_STAYS_DELETED, "stays-deleted", SIM_RANK_WRONG_RESULTS,                             \
      "a file that was deleted or replaced is not registered again, unless it is flushed again",   \
      NULL)                                                                                        \
    X(SIM_PROP_LIVENESS, "liveness", SIM_RANK_UNAVAILABLE,                                         \
      "the scenario ended within its limit, and none of its waits timed out", NULL)                \
    X(SIM_PROP_SAME_SEED_SAME_TRACE, "same-seed-same-trace", SIM_RANK_HYGIENE,                     \
      "the same scenario, parameters and seed give the same events in the same order", NULL)       \
    X(SIM_PROP_SCENARIO_CHECK, "scenario-check", SIM_RANK_WRONG_RESULTS,                           \
      "the scenario's own checks (c:check, c:always) and its `expect` hold", NULL)

#define SIM_PROPERTY_ENUM(name, text, rank, about, exceptions) name,
enum sim_property { SIM_PROPERTY_TABLE(SIM_PROPERTY_ENUM) SIM_PROPERTY_COUNT };
#undef SIM_PROPERTY_ENUM

const char *sim_property_name(enum sim_property property);
const char *sim_property_about(enum sim_property property);
enum sim_rank sim_property_rank(enum sim_property property);
/* Returns "data lost", "wrong results", "unavailable", "security" or "protocol hygiene". */
const char *sim_rank_name(enum sim_rank rank);
bool sim_property_parse(struct rp_view name, enum sim_property *property_out);
/* The section that says why the release breaks it; NULL: it is held to it. */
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
