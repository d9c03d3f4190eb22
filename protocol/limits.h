/* Every bound in one place. Those of the wire are Arc's; the others are ours and configurable only
 * where behaviour.md section 14 names a key. */
#ifndef REPLISIM_PROTOCOL_LIMITS_H
#define REPLISIM_PROTOCOL_LIMITS_H

#include "protocol/base/types.h"

/* wire.md 1: type byte and JSON together. */
#define RP_FRAME_LENGTH_MAX 1048576u
/* wire.md 4.1, the top object included. */
#define RP_JSON_DEPTH_MAX 10000
/* behaviour.md 1.1: of a barrier command. */
#define RP_BARRIER_TOKEN_MAX 128
/* behaviour.md 1.4 */
#define RP_PATH_BYTES_MAX 4096
/* wire.md 8.2 */
#define RP_MAC_TOLERANCE_S 300
/* wire.md 8.5; `current` keeps a nonce for as long as its timestamp could be accepted. */
#define RP_NONCE_LIFETIME_S 300
/* From first sight, as long as any fresh stamp can stay fresh. */
#define RP_NONCE_LIFETIME_LONG_S (2 * RP_MAC_TOLERANCE_S + 1)
#define RP_NONCE_SWEEP_S         60
/* Nonce memory of one node: fresh nonces beyond this are refused until old ones expire. */
#define RP_NONCE_COUNT_MAX 1000000u
/* wire.md 8.3: 32 random bytes in hex. */
#define RP_NONCE_HEX 64

/* Nodes believed in one join response, so that three bytes a node cannot ask for a large array. */
#define RP_JOIN_NODES_MAX 4096u

/* behaviour.md 9.2 */
#define RP_PEER_COUNT_MAX 1000
/* A node that is no member and was silent for so long is taken out of the node table; for much less when
 * the table has so many records that the registry may soon lack room. A node that lost its seat joins anew
 * anyway. */
#define RP_NODE_MEMORY_NS         (86400 * RP_NS_PER_S)
#define RP_NODE_MEMORY_CROWDED_NS (600 * RP_NS_PER_S)
#define RP_NODE_TABLE_CROWDED     (RP_PEER_COUNT_MAX / 4 * 3)
/* Inbound connections of one node; one more is closed at once. */
#define RP_INBOUND_COUNT_MAX 4096
/* Messages kept for one cached forward connection. */
#define RP_FORWARD_QUEUE_MAX  4096
#define RP_FORWARD_WINDOW_MAX 64 /* forwarded commands in flight on one connection */

/* wire.md 6 */
#define RP_FIRST_FRAME_TIMEOUT_NS     (10 * RP_NS_PER_S)
#define RP_FETCH_DIAL_TIMEOUT_NS      (10 * RP_NS_PER_S)
#define RP_FETCH_SEND_TIMEOUT_NS      (10 * RP_NS_PER_S)
#define RP_FETCH_ACK_TIMEOUT_NS       (15 * RP_NS_PER_S)
#define RP_SERVE_ERROR_ACK_TIMEOUT_NS (5 * RP_NS_PER_S)
#define RP_SERVE_EXISTS_TIMEOUT_NS    (5 * RP_NS_PER_S)
#define RP_SERVE_UNHEARD_TIMEOUT_NS   (5 * RP_NS_PER_S)
#define RP_SERVE_ACK_TIMEOUT_NS       (10 * RP_NS_PER_S)
#define RP_FORWARD_TIMEOUT_NS         (5 * RP_NS_PER_S)
#define RP_FORWARD_IDLE_NS            (30 * RP_NS_PER_S)
#define RP_FORWARD_RENEW_NS           (20 * RP_NS_PER_S)
#define RP_CONFIRM_TIMEOUT_NS         (10 * RP_NS_PER_S)
#define RP_PROPOSE_TIMEOUT_NS         (5 * RP_NS_PER_S)
#define RP_JOIN_DIAL_TIMEOUT_NS       (5 * RP_NS_PER_S)
#define RP_JOIN_REPLY_TIMEOUT_NS      (10 * RP_NS_PER_S)
#define RP_JOIN_MEMBER_TIMEOUT_NS     (10 * RP_NS_PER_S)
#define RP_HEARTBEAT_TIMEOUT_NS       (3 * RP_NS_PER_S)
/* How long a pull waits to learn which of the new peers answer at all. */
#define RP_GREETING_TIMEOUT_NS   (500 * RP_NS_PER_MS)
#define RP_LEAVE_TIMEOUT_NS      (2 * RP_NS_PER_S)
#define RP_DISCOVERY_FIRST_NS    (500 * RP_NS_PER_MS)
#define RP_DISCOVERY_INTERVAL_NS (5 * RP_NS_PER_S)
/* behaviour.md 13.3: how soon after its start a leader of `arc-26.09` is one that came back. */
#define RP_ANNOUNCE_WINDOW_NS (30 * RP_NS_PER_S)

/* behaviour.md 7.1 and 7.3 */
#define RP_BACKOFF_FIRST_NS (500 * RP_NS_PER_MS)
#define RP_BACKOFF_MAX_NS   (30 * RP_NS_PER_S)
/* If no pull worker has become free for this long, the files of other origins get spare ones. */
#define RP_WORKERS_STUCK_NS (5 * RP_NS_PER_S)
/* For so long a peer at which a pull ran into a time-out is asked after all others. */
#define RP_STALLED_NS (300 * RP_NS_PER_S)
/* behaviour.md 9.1: for so long only its origin is expected to have a file. */
#define RP_FRESH_FILE_S 10
/* Beginnings of files that wait, staged, for the next pull of their version. */
#define RP_KEPT_COUNT_MAX 64u
/* behaviour.md 7.6 */
#define RP_PREFIX_HASH_TIMEOUT_NS (30 * RP_NS_PER_S)
/* behaviour.md 10.4 */
#define RP_RESCAN_FIRST_NS (60 * RP_NS_PER_S)
#define RP_RESCAN_GROWTH   4u
#define RP_RESCAN_MAX_NS   (RP_RESCAN_GROWTH * RP_RESCAN_FIRST_NS)

/* behaviour.md 7.3: names on the disk are compared with the manifest so often. Twice within the ten minutes
 * that are promised, so that a listing may fail once. */
#define RP_NAMES_INTERVAL_NS (290 * RP_NS_PER_S)

/* behaviour.md 11: a node that was not heard from for so long is not waited for when a file seems lost, as
 * long as Kubernetes waits before it replaces the pods of a machine that is gone. */
#define RP_ABSENT_NS (300 * RP_NS_PER_S)
/* The others are asked again this long after one of them gave hope. */
#define RP_LOST_PAUSE_NS (20 * RP_NS_PER_S)

/* behaviour.md 7.5: a fetch from a peer that has left or restarted ends after this long without a byte. */
#define RP_FETCH_SILENCE_NS RP_NS_PER_S
#define RP_SOURCE_SAMPLE_NS RP_NS_PER_S /* how long another holder is measured during a download */

/* behaviour.md 10.2 */
#define RP_WALK_PAGE_MAX       1000
#define RP_WALK_PAUSE_NS       (50 * RP_NS_PER_MS)
#define RP_WALK_LEADER_WAIT_NS (30 * RP_NS_PER_S)
#define RP_WALK_LEADER_POLL_NS (100 * RP_NS_PER_MS)
/* A barrier that was forwarded in vain is sent again. */
#define RP_BARRIER_RESEND_NS (250 * RP_NS_PER_MS)

/* behaviour.md 2 and 12.1 */
#define RP_REGISTRAR_QUEUE_MAX 4096
#define RP_REGISTRAR_DRAIN_NS  (2 * RP_NS_PER_S)
#define RP_DELETE_QUEUE_MAX    1024
#define RP_DELETE_WORKERS      2
#define RP_DELETE_GRACE_NS     (500 * RP_NS_PER_MS)
/* Arc's sweep of missed deletions: the time between passes, and how long a copy must have been unlisted. */
#define RP_SWEEP_INTERVAL_NS (300 * RP_NS_PER_S)
#define RP_SWEEP_CONFIRM_NS  (600 * RP_NS_PER_S)

/* behaviour.md 12.2 */
#define RP_COMPACTION_LOOK_NS  (1 * RP_NS_PER_S)
#define RP_COMPACTION_DRAIN_NS (10 * RP_NS_PER_S)
/* A batch whose fate is unknown, or that the own manifest does not show yet, is not sent again for
 * so long. */
#define RP_COMPACTION_PATIENCE_NS (5 * RP_NS_PER_S)
/* Whether another node has an output is asked again after that share of the time that it took so far. */
#define RP_COMPACTION_ASK_SHARE 4
/* A waiting output is given up when its compactor has been silent for this long. Nodes check that this many times
 * within the limit. */
#define RP_COMPACTION_ABANDONED_NS (600 * RP_NS_PER_S)
#define RP_COMPACTION_SWEEP_COUNT  10u
/* A completion file; and a batch, so that it fits a frame as base64 (wire.md 1). */
#define RP_COMPLETION_BYTES_MAX         (8u << 20)
#define RP_COMPLETION_OUTPUTS_MAX       1024u
#define RP_COMPLETION_SOURCES_MAX       65536u
#define RP_COMPLETION_JOB_BYTES_MAX     128u
#define RP_COMPACTION_COMMAND_BYTES_MAX 700000u

/* How often each warning about roles is told at most. */
#define RP_ROLE_WARN_INTERVAL_NS (60 * RP_NS_PER_S)

/* behaviour.md 1.7: each of the two kinds of records. */
#define RP_DELETION_MEMORY_MAX 65536u
/* An origin has a receipt for each registration that can wait in its queue (manifest_receipts.h). */
#define RP_RECEIPTS_MAX        RP_REGISTRAR_QUEUE_MAX
#define RP_RECEIPT_ORIGINS_MAX 64

/* behaviour.md 13.4: missing files that one answer names. Paths so long that they do not fit a frame cost
 * the answer. */
#define RP_LACKING_MAX 1000u
/* behaviour.md 13.4: the least and the most time for which a stop waits until a file that two peers hold is verified,
 * unless half of `shutdown_timeout` is less. */
#define RP_HANDOVER_VERIFY_NS     (2 * RP_NS_PER_S)
#define RP_HANDOVER_VERIFY_MAX_NS (30 * RP_NS_PER_S)
/* The default of `shutdown_timeout`. */
#define RP_SHUTDOWN_TIMEOUT_NS (25 * RP_NS_PER_S)

/* properties.md, stops-in-time */
#define RP_STOP_LEAVE_NS (5 * RP_NS_PER_S)
#define RP_STOP_TOTAL_NS (9 * RP_NS_PER_S)

/* behaviour.md 9.5 */
#define RP_TRANSFER_TIMEOUT_NS (1 * RP_NS_PER_S)

/* Bytes asked of the store, and sent to a peer, at a time. */
#define RP_BODY_CHUNK_BYTES 262144u

/* X(member, default, min, about): the limits that a simulation may lower, so that short runs reach them. A node reads
 * them from its traits (release.h), and a real node always has the defaults. The protocol must be right with any value
 * from `min` on. The defaults still size arrays and bound what a node accepts from its peers.
 *
 * Recovery leaves one place of `registrar_queue` to new flushes, so it needs two. `deletion_memory` must also hold the
 * inputs of the largest merge, since it records which output replaces them (behaviour.md 1.8). `receipts` must be at
 * least `registrar_queue`, since a writer can miss the commit of every registration in its queue. */
#define RP_SIZE_LIMIT_TABLE(X)                                                                     \
    X(deletion_memory, RP_DELETION_MEMORY_MAX, 8,                                                  \
      "deletions, former registrations and requests that the manifest remembers")                  \
    X(page_size, RP_WALK_PAGE_MAX, 1, "entries in one page of the manifest or of a listing")       \
    X(registrar_queue, RP_REGISTRAR_QUEUE_MAX, 2, "files that wait for their registration")        \
    X(registrar_window, 64, 1, "registrations that are proposed concurrently")                     \
    X(registrar_batch, 1000, 1, "registrations in one command of a stopping Arc node")             \
    X(merge_batch, RP_COMPLETION_SOURCES_MAX, 1, "files that one command of a merge replaces")     \
    X(forward_queue, RP_FORWARD_QUEUE_MAX, 1, "commands that wait to be forwarded to the leader")  \
    X(delete_queue, RP_DELETE_QUEUE_MAX, 1,                                                        \
      "local copies that wait for their removal in Arc's releases")                                \
    X(partial_files, RP_KEPT_COUNT_MAX, 1, "partial downloads that are kept for a later attempt")  \
    X(handover_files, RP_LACKING_MAX, 1, "files that one message of a hand-over names")            \
    X(crowded_nodes, RP_NODE_TABLE_CROWDED, 1,                                                     \
      "records from which the node table forgets absent nodes early")                              \
    X(receipts, RP_RECEIPTS_MAX, 2,                                                                \
      "former registrations that the manifest remembers for each origin")
#define RP_TIME_LIMIT_TABLE(X)                                                                     \
    X(freshness_s, RP_MAC_TOLERANCE_S, 3,                                                          \
      "seconds by which a signed timestamp may differ from the clock")                             \
    X(absent_peer_s, RP_ABSENT_NS / RP_NS_PER_S, 2,                                                \
      "seconds for which a node waits for a silent peer's files, or for a writer's vote")          \
    X(abandoned_merge_s, RP_COMPACTION_ABANDONED_NS / RP_NS_PER_S, 2,                              \
      "seconds after which the merge of a silent compactor is given up")                           \
    X(second_copy_s, 180, 2,                                                                       \
      "seconds for which a full node waits for a second copy of a merged file")                    \
    X(rescan_s, RP_RESCAN_FIRST_NS / RP_NS_PER_S, 1,                                               \
      "seconds until the first rescan; the back-off ends at four times that")                      \
    X(names_s, RP_NAMES_INTERVAL_NS / RP_NS_PER_S, 1,                                              \
      "seconds between comparisons of the disk's names with the manifest")                         \
    X(node_memory_s, RP_NODE_MEMORY_NS / RP_NS_PER_S, 2,                                           \
      "seconds after which the node table forgets an absent node")                                 \
    X(crowded_memory_s, RP_NODE_MEMORY_CROWDED_NS / RP_NS_PER_S, 2,                                \
      "seconds after which a crowded node table forgets an absent node")
#define RP_LIMIT_TABLE(X) RP_SIZE_LIMIT_TABLE(X) RP_TIME_LIMIT_TABLE(X)

#define RP_LIMIT_MEMBER(member, usual, min, about)  uint32_t member;
#define RP_LIMIT_DEFAULT(member, usual, min, about) .member = (usual),
struct rp_limits {
    RP_LIMIT_TABLE(RP_LIMIT_MEMBER)
};

/* Returns the size of a page for a reader that takes at most `count_max` entries. */
static inline size_t rp_limits_page(const struct rp_limits *limits, size_t count_max)
{
    return limits->page_size < count_max ? limits->page_size : count_max;
}

/* Connections of consensus (wire.md 9). */
#define RP_RAFT_RETRY_NS  (250 * RP_NS_PER_MS) /* before a new dial */
#define RP_RAFT_STUCK_NS  (10 * RP_NS_PER_S)   /* no byte was acknowledged: it is given up */
#define RP_RAFT_SILENT_NS (60 * RP_NS_PER_S)   /* nothing came: it is closed */

#endif
