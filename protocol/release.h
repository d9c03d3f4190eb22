/* The releases, and the traits in which their behaviour differs (architecture.md, Releases).
 *
 * release.c describes each release. Other code asks for a trait, and never compares a release with one of Arc's. A
 * trait is named after one behaviour, and is read only where that behaviour is implemented, modelled or checked, so
 * that a release can change it without changing others. The first value of a trait is the oldest behaviour. A
 * comparison with RP_RELEASE_CURRENT distinguishes replisim's own implementation from the models of Arc. `current`
 * must read well with the traits ignored. */
#ifndef REPLISIM_PROTOCOL_RELEASE_H
#define REPLISIM_PROTOCOL_RELEASE_H

#include "protocol/base/types.h"
#include "protocol/limits.h"

/* Arc's releases are numbered from 0, in the order of release.c. Only tests use their constants, so a new release needs
 * none. The numbers between the newest one and RP_RELEASE_CURRENT are unused: iterate with RP_FOR_EACH_RELEASE. */
enum rp_release {
    RP_RELEASE_PHASE2,
    RP_RELEASE_PHASE3,
    RP_RELEASE_ARC,
    RP_RELEASE_ARC_26_09,
    RP_RELEASE_ARC_27_01,
    RP_RELEASE_CURRENT = 7,
    RP_RELEASE_COUNT /* the length of an array that is indexed by release */
};

/* Returns the release after this one, or RP_RELEASE_COUNT after `current`. */
enum rp_release rp_release_next(enum rp_release release);
#define RP_FOR_EACH_RELEASE(release)                                                               \
    for (enum rp_release release = 0; (release) < RP_RELEASE_COUNT;                                \
         (release) = rp_release_next(release))

/* wire.md 8.1 */
enum rp_mac_delimiter { RP_MAC_COLON, RP_MAC_NUL };
enum rp_mac_label { RP_MAC_UNLABELLED, RP_MAC_JOIN_FAMILY_LABELLED };
/* A delimiter inside a field lets several tuples share one MAC; WITHOUT_NUL refuses such fields. */
enum rp_mac_fields { RP_MAC_FIELDS_ANY, RP_MAC_FIELDS_WITHOUT_NUL };
/* wire.md 8.9: do joins, heartbeats and leaves sign who sends them and when, or all that they say? In
 * the second case the answers to joins and forwarded commands are signed too. */
enum rp_mac_scope { RP_MAC_SIGNS_SENDER, RP_MAC_SIGNS_MESSAGE };
/* wire.md 8.4 */
enum rp_mac_compare { RP_MAC_COMPARE_TEXT, RP_MAC_COMPARE_BYTES };
/* wire.md 8.2: the one wrapping timestamp. */
enum rp_mac_drift { RP_MAC_DRIFT_WRAPS, RP_MAC_DRIFT_WIDE };
/* Which messages are remembered by nonce (wire.md 8.5). */
enum rp_replay_memory {
    RP_REPLAY_NONE,
    RP_REPLAY_FORWARD_ONLY,
    RP_REPLAY_ALL_BUT_FETCHES,
    RP_REPLAY_EVERY_KIND
};
/* wire.md 8.7: the second fetch MAC, that binds addressee and offset. With UNANNOUNCED, a node signs and checks it, but
 * does not show that in its record. Only the removal of a defect selects that value. */
enum rp_fetch_binding {
    RP_FETCH_BINDING_NONE,
    RP_FETCH_BINDING_UNANNOUNCED,
    RP_FETCH_BINDING_ADDRESSEE
};
/* The second MAC of a forwarded command, that binds the leader it is meant for. */
enum rp_forward_binding { RP_FORWARD_BINDING_NONE, RP_FORWARD_BINDING_ADDRESSEE };
/* Is a command taken that its sender gave up long ago, when the network brings it after all? */
enum rp_forward_order { RP_FORWARD_ORDER_ANY, RP_FORWARD_ORDER_LATEST_CONNECTION };
/* wire.md 8.14: whether a node numbers its requests, and ignores those that a later one has overtaken. */
enum rp_request_numbers { RP_REQUESTS_UNNUMBERED, RP_REQUESTS_NUMBERED };
/* wire.md 5.5: whether several forwarded commands may be in flight on one connection. */
enum rp_forward_window { RP_FORWARD_ONE_AT_A_TIME, RP_FORWARD_PIPELINED };
/* The leader appends a registration that its manifest already has to the log again, or only acknowledges it. */
enum rp_repeated_registration { RP_REPETITION_APPENDED, RP_REPETITION_ACKNOWLEDGED };
/* behaviour.md 3: whom may a forwarded registration name as the origin of its file? SENDER_IF_FORWARDED
 * checks neither the leader's own commands nor updates in a batch. */
enum rp_forward_origin {
    RP_FORWARD_ORIGIN_ANY,
    RP_FORWARD_ORIGIN_SENDER_IF_FORWARDED,
    RP_FORWARD_ORIGIN_SENDER
};
/* The second MAC of a join, that binds what it says of the node and whom it is meant for. */
enum rp_join_binding { RP_JOIN_BINDING_NONE, RP_JOIN_BINDING_STATEMENT };
/* Fields on the wire: 0x20 byte_offset, 0x21 code and byte_offset; heartbeat's MAC. */
enum rp_wire_fields { RP_WIRE_PLAIN, RP_WIRE_ACK_CODES, RP_WIRE_ACK_CODES_AND_OFFSETS };
/* behaviour.md 5.1 check 9. NONE: body is always the whole file. BELOW_SIZE refuses every offset of
 * an empty file; EMPTY_FILE_OK admits offset 0 of it. */
enum rp_offset_rule { RP_OFFSET_IGNORED, RP_OFFSET_BELOW_SIZE, RP_OFFSET_EMPTY_FILE_OK };
/* Body bytes beyond the announced size: the reference sends the whole local file. */
enum rp_serve_length { RP_SERVE_WHOLE_OBJECT, RP_SERVE_ANNOUNCED };
/* wire.md 6: is the body read bound by the fetch deadline? */
enum rp_body_deadline { RP_BODY_UNBOUND, RP_BODY_BOUND };
/* wire.md 6: how long may a peer take to answer a fetch? */
enum rp_ack_wait { RP_ACK_WAIT_LIMITED, RP_ACK_WAIT_WHOLE_FETCH };
/* behaviour.md 1.3, 1.4; STRICT adds: canonical, at least one "/", well-formed hash, size >= 0. */
enum rp_admission { RP_ADMIT_NON_EMPTY, RP_ADMIT_VALIDATED, RP_ADMIT_STRICT };
/* behaviour.md 1.6: what a node is told of the changes that a snapshot brings. */
enum rp_restore_announce {
    RP_RESTORE_SILENT,
    RP_RESTORE_ANNOUNCES_NODES_AND_DELETIONS,
    RP_RESTORE_ANNOUNCES
};
/* behaviour.md 7. Another version of a path in flight is dropped (PATH), waits for the end of that pull (SUCCESSOR), or
 * cancels it (VERSION). */
enum rp_dedup { RP_DEDUP_NONE, RP_DEDUP_PATH, RP_DEDUP_SUCCESSOR, RP_DEDUP_VERSION };
/* Whether a node records what its copies hold, and sweeps those of deleted files (node_copies.h). A copy without a
 * record is hashed, or trusted by its size. A journal needs the dedup SUCCESSOR. */
enum rp_copy_journal { RP_COPY_JOURNAL_NONE, RP_COPY_JOURNAL_HASHES, RP_COPY_JOURNAL_TRUSTS };
/* behaviour.md 7.8: whether a pulled file is published only while it is the version in the manifest. */
enum rp_publish_check { RP_PUBLISH_UNCHECKED, RP_PUBLISH_IF_IN_MANIFEST };
enum rp_candidates {
    RP_CANDIDATES_ORIGIN,
    RP_CANDIDATES_ORIGIN_ANY_HEALTH,
    RP_CANDIDATES_ORIGIN_IF_HEALTHY
};
/* With ASKED_LAST, a pull prefers the peers that have answered recently, and dials each at its newest address. */
enum rp_unresponsive_peers { RP_UNRESPONSIVE_ASKED_IN_TURN, RP_UNRESPONSIVE_ASKED_LAST };
/* behaviour.md 9.1: whether the order of sources depends on how fast they have been, and how busy they are. */
enum rp_source_choice { RP_SOURCE_ORIGIN_FIRST, RP_SOURCE_FASTEST_FIRST };
/* behaviour.md 7.2. No release has UNBOUNDED, which only removes a defect from a model. */
enum rp_pull_queues { RP_PULL_QUEUE_SINGLE, RP_PULL_QUEUE_UNBOUNDED, RP_PULL_QUEUES_BY_SIZE };
/* ASKS_THREE: up to three peers may send wrong bytes before the attempt ends. If in the last attempt all
 * peers did, an older copy under the name is doubted, once (behaviour.md 7.4). */
enum rp_after_mismatch {
    RP_MISMATCH_RETRIES_FIRST,
    RP_MISMATCH_ASKS_THREE,
    RP_MISMATCH_DEMOTES_PEER
};
/* behaviour.md 7.4: whether a puller notifies a peer that its copy has a wrong checksum. */
enum rp_mismatch_report { RP_MISMATCH_UNREPORTED, RP_MISMATCH_REPORTED };
/* SAME_SIZE: where the file is absent, the one that it is staged in counts. */
enum rp_presence_rule {
    RP_PRESENT_EXISTS,
    RP_PRESENT_SAME_SIZE,
    RP_PRESENT_PUBLISHED_SAME_SIZE,
    RP_PRESENT_VERIFIED
};
/* MAKES_ROOM: a pull that lacks space may first remove the copies that its file replaces. It needs presence VERIFIED. */
enum rp_full_disk { RP_FULL_DISK_FAILS_PULL, RP_FULL_DISK_MAKES_ROOM };
/* FOLLOWS_FLUSH: the pull of a path starts over when a flush of that path ends. It needs presence VERIFIED. */
enum rp_pull_after_flush { RP_PULL_IGNORES_FLUSH, RP_PULL_FOLLOWS_FLUSH };
/* behaviour.md 7.3: the outcome of a pull whose last attempt finds no peer to ask. */
enum rp_no_peers { RP_NO_PEERS_UNCOUNTED, RP_NO_PEERS_FAILS_AFTER_BACKOFF, RP_NO_PEERS_FAILS };
enum rp_backoff_rule { RP_BACKOFF_HOLDS_WORKER, RP_BACKOFF_FREES_WORKER };
/* behaviour.md 10.4. INTERVAL: all files are looked for again, whatever is known of them. */
enum rp_rescan { RP_RESCAN_NEVER, RP_RESCAN_INTERVAL, RP_RESCAN_WHILE_MISSING };
/* WALKED: looked for on the disk by walks and rescans, not when their registration is applied. */
enum rp_own_files { RP_OWN_FILES_SKIPPED, RP_OWN_FILES_WALKED, RP_OWN_FILES_CHECKED };
/* behaviour.md 8 */
enum rp_staging { RP_STAGING_TEMP, RP_STAGING_PART_FILE, RP_STAGING_PRIVATE };
/* Whether a file and its folder are synced when the file gets its final name. */
enum rp_file_sync { RP_FILES_UNSYNCED, RP_FILES_SYNCED };
/* CHECKED: exact, and the store accepts only names that it can keep (behaviour.md 5.2). */
enum rp_store_names { RP_STORE_NAMES_MAPPED, RP_STORE_NAMES_EXACT, RP_STORE_NAMES_CHECKED };
/* behaviour.md 7.3: a file is pulled that no store accepts under its name, or given up at once. */
enum rp_unusable_names { RP_UNUSABLE_NAMES_PULLED, RP_UNUSABLE_NAMES_GIVEN_UP };
/* behaviour.md 10.1 */
enum rp_catchup_rule { RP_CATCHUP_NONE, RP_CATCHUP_WALK };
/* FORWARDED: a follower has a command committed, and waits until it applies that itself. */
enum rp_barrier {
    RP_BARRIER_NONE,
    RP_BARRIER_LEADER_ONLY,
    RP_BARRIER_FORWARDED,
    RP_BARRIER_READ_INDEX
};
/* behaviour.md 10.1: the walk also begins if the barrier fails, or only once it has passed. AFTER_BARRIER needs the
 * barrier READ_INDEX, which is retried. */
enum rp_walk_start { RP_WALK_EVEN_WITHOUT_BARRIER, RP_WALK_AFTER_BARRIER };
/* behaviour.md 11 */
enum rp_ready_rule { RP_READY_UP, RP_READY_WALK_DONE, RP_READY_SETTLED, RP_READY_BARRIER_SETTLED };
/* behaviour.md 11: a file that no peer has keeps a starting node unready, or the node gives it up. */
enum rp_lost_file { RP_LOST_FILE_AWAITED, RP_LOST_FILE_GIVEN_UP };
/* behaviour.md 11: whether `max_staleness` ends the readiness of a node. LIMITED needs the barrier READ_INDEX. */
enum rp_staleness { RP_STALENESS_UNLIMITED, RP_STALENESS_LIMITED };
/* behaviour.md 1.2: whom the manifest names as the origin of a file that another node has rewritten. */
enum rp_rewrite_origin { RP_REWRITE_ORIGIN_FIRST_WRITER, RP_REWRITE_ORIGIN_REWRITER };
/* behaviour.md 2, 3 */
enum rp_registration {
    RP_REGISTER_ONCE,
    RP_REGISTER_FROM_JOURNAL, /* node_outbox.c; it needs the stop order REGISTERS_LAST_FLUSH */
    RP_REGISTER_UNTIL_SEEN
};
/* behaviour.md 2: whether a starting node finds and registers the files that an earlier process left unregistered. */
enum rp_flush_recovery { RP_FLUSH_RECOVERY_NONE, RP_FLUSH_RECOVERY_FROM_DISK };
/* behaviour.md 2: whether a writer refuses files once it has had no leader for `flush_leader_timeout`. */
enum rp_leaderless_flush { RP_LEADERLESS_ACCEPTED, RP_LEADERLESS_REFUSED };
/* behaviour.md 1.9, 2: whether a rewrite is acknowledged only after its commit, and `flush_needs_second_copy` applies. */
enum rp_acknowledgement { RP_ACKNOWLEDGED_WHEN_STORED, RP_ACKNOWLEDGED_WHEN_KEPT };
enum rp_follower_proposals { RP_FOLLOWER_DROPS, RP_FOLLOWER_FORWARDS };
/* behaviour.md 3: nonce, timestamp and MAC are made before or after the wait for the connection. */
enum rp_forward_stamp { RP_FORWARD_STAMP_AT_SUBMIT, RP_FORWARD_STAMP_AT_SEND };
/* Does the forwarder notice that the leader closed the idle connection? If not, the next request
 * fails on it. RENEWED: no, but it dials anew before the leader would have closed it. */
enum rp_forward_idle {
    RP_FORWARD_IDLE_CLOSE_UNSEEN,
    RP_FORWARD_IDLE_RENEWED,
    RP_FORWARD_IDLE_CLOSE_SEEN
};
/* Is a request sent once more, on a new connection, that could not be written on a kept one? */
enum rp_forward_resend { RP_FORWARD_RESEND_NEVER, RP_FORWARD_RESEND_UNWRITTEN };
/* Where the leader looks up who forwards a command. NODE_TABLE: there, then in the registry. */
enum rp_forward_identity { RP_FORWARD_IDENTITY_REGISTRY, RP_FORWARD_IDENTITY_NODE_TABLE };
#define RP_FORWARDED(type) (1u << (type))
/* behaviour.md 4: what a role means that nobody knows. REFUSED: such a node neither starts nor joins. */
enum rp_unknown_role { RP_UNKNOWN_ROLE_STANDALONE, RP_UNKNOWN_ROLE_REFUSED };
/* behaviour.md 15.2: who votes. With EVERYBODY and WRITERS, a node gets its vote by joining and keeps it until it is
 * removed. With MANAGED, the leader moves a bounded number of votes to reachable nodes. */
enum rp_suffrage { RP_SUFFRAGE_EVERYBODY, RP_SUFFRAGE_WRITERS, RP_SUFFRAGE_MANAGED };
/* behaviour.md 15.1: what identifies a member of consensus. With NODE_ID, a node that returns on an empty volume is the
 * same voter, although it has forgotten its log and its votes. */
enum rp_member_identity { RP_MEMBER_IS_NODE_ID, RP_MEMBER_IS_LOG_FOLDER };
/* When the address of a member changes, consensus keeps its open connection to that member, or dials again. */
enum rp_member_address { RP_MEMBER_KEEPS_CONNECTION, RP_MEMBER_REDIALLED };
/* behaviour.md 10.1: how the catch-up learns that there is a leader. */
enum rp_leader_wait { RP_LEADER_POLLED, RP_LEADER_NOTIFIED };
/* behaviour.md 15.4: does a node that hears no leader ask the others first whether they would vote for it?
 * If not, each of its tries is a new term, and the leader steps down when it hears of that. With CONFIGURED it asks
 * unless `raft_pre_vote` is off. */
enum rp_candidacy { RP_CANDIDACY_AT_ONCE, RP_CANDIDACY_ASKS_FIRST, RP_CANDIDACY_CONFIGURED };
/* The form of a pre-vote request. A node with OWN_RPC sends a type of request on which a node with UNKNOWN closes the
 * connection, which counts as a refusal. Every node answers a VOTE_FLAG request. */
enum rp_pre_vote_form { RP_PRE_VOTE_UNKNOWN, RP_PRE_VOTE_OWN_RPC, RP_PRE_VOTE_VOTE_FLAG };
/* behaviour.md 15.5: can an operator force a new cluster from one node's log when the majority is lost? */
enum rp_lost_majority { RP_LOST_MAJORITY_FINAL, RP_LOST_MAJORITY_FORCED };
/* behaviour.md 15.4: connections that others gave up while a node stood still block its port for consensus. */
enum rp_stalled_port { RP_STALLED_PORT_OPEN, RP_STALLED_PORT_BLOCKED };
/* behaviour.md 5.3: what an orderly stop's leave does to membership. */
enum rp_leave_rule { RP_LEAVE_REMOVES, RP_LEAVE_MARKS };
/* A leader handles a join at once, or after the removals that earlier leave notices have begun. */
enum rp_join_order { RP_JOIN_AT_ONCE, RP_JOIN_AFTER_REMOVALS };
/* A change of the primary writer leaves the registry as it is, or registers the node again like any other change. */
enum rp_promotion { RP_PROMOTION_KEEPS_HEALTH, RP_PROMOTION_REGISTERS };
/* How the primary writer is chosen: like the active compactor, or as in node_failover.c. IF_ENABLED is the first way,
 * but replaces a failed primary only with `failover_enabled`. With HANDED_OVER, a primary that leads also promotes
 * another writer before it stops. */
enum rp_failover {
    RP_FAILOVER_AT_HEALTH_CHECK,
    RP_FAILOVER_IF_ENABLED,
    RP_FAILOVER_COUNTED,
    RP_FAILOVER_HANDED_OVER
};
/* behaviour.md 4: a role may be held by any healthy node, or belongs to the fittest according to its heartbeats. */
enum rp_role_holder { RP_ROLE_HOLDER_HEALTHY, RP_ROLE_HOLDER_FITTEST };
/* behaviour.md 9.3: heartbeats carry and need a MAC. */
enum rp_heartbeat_auth { RP_HEARTBEAT_OPEN, RP_HEARTBEAT_SIGNED };
/* Is a peer what its heartbeat says of it? The text is under no MAC; who leaves says so in a notice. */
enum rp_heartbeat_state { RP_HEARTBEAT_STATE_BELIEVED, RP_HEARTBEAT_STATE_HEALTHY };
/* behaviour.md 9.5: what a leader does whom nobody reaches, or whom all peers turn away. */
enum rp_undialled_leader { RP_UNDIALLED_LEADS_ON, RP_UNDIALLED_HANDS_OVER };
/* behaviour.md 9.2: does a name leave the node table when its node is gone for long? */
enum rp_node_memory { RP_NODES_KEPT, RP_NODES_FORGOTTEN };
/* behaviour.md 16: two processes with one name take it from each other at every join, or the earlier one goes
 * on under an alias. */
enum rp_shared_name { RP_SHARED_NAME_CONTESTED, RP_SHARED_NAME_ALIAS };
/* behaviour.md 17: is a data folder of another cluster, or a copy of one that is in use, refused? */
enum rp_data_folder { RP_DATA_FOLDER_TRUSTED, RP_DATA_FOLDER_CHECKED };
/* behaviour.md 13.3: until when a node sees to it that the others list it. A leader, which has nobody to
 * ask, proposes its own record.
 *   LEADER_KNOWN: until consensus knows a leader; who leads proposes a missing record, once.
 *   JOINED: until a join succeeded in this life; who leads soon after its start proposes its record, once.
 *   RECORDED: until the node table says what the node says of itself. */
enum rp_discovery {
    RP_DISCOVERY_UNTIL_LEADER_KNOWN,
    RP_DISCOVERY_UNTIL_JOINED,
    RP_DISCOVERY_UNTIL_RECORDED
};
/* wire.md 5.1: are the nodes of a join response taken into the registry? */
enum rp_join_answer { RP_JOIN_ANSWER_REGISTERS, RP_JOIN_ANSWER_GIVES_ADDRESSES };
/* wire.md 5: is a wrong cluster name told before the MAC is looked at? */
enum rp_join_refusal { RP_JOIN_REFUSAL_TELLS, RP_JOIN_REFUSAL_ALIKE };
/* behaviour.md 12.1. QUEUED: two workers, a window of 500 ms, at most 1024, no second look; a deletion that
 * is applied during a stop hangs it (13.4). LISTED: the same without a limit or a hang; files that are
 * registered again stay, and a stop carries out what waits. */
enum rp_local_deletes {
    RP_DELETES_LOGGED,
    RP_DELETES_QUEUED,
    RP_DELETES_LISTED,
    RP_DELETES_RECHECKED
};
/* behaviour.md 7.8, 11: what a deletion means for the pull of the path, and for a gate that waits for it.
 * ASKED: the manifest is asked before each attempt and after publishing. HEARD: the pull ends. */
enum rp_pull_membership {
    RP_PULL_MEMBERSHIP_IGNORED,
    RP_PULL_MEMBERSHIP_ASKED,
    RP_PULL_MEMBERSHIP_HEARD
};
/* behaviour.md 7.6. PART: from the second attempt on, whatever the store shows under the name is the prefix.
 * PART_IF_ABSENT: the staging file is, unless there is a file under the name. PART_AT_ONCE: the same in every
 * attempt, and after a wrong checksum of a resumed try the same peer is asked for the whole file. SAME_PEER: a try
 * goes on where the last one at that peer broke off, in this life. */
enum rp_resume {
    RP_RESUME_NEVER,
    RP_RESUME_PART,
    RP_RESUME_PART_IF_ABSENT,
    RP_RESUME_PART_AT_ONCE,
    RP_RESUME_SAME_PEER
};
/* behaviour.md 7.5: what goes when a checksum or an offset was wrong. */
enum rp_mismatch_removes { RP_MISMATCH_REMOVES_FINAL, RP_MISMATCH_REMOVES_STAGING };
/* behaviour.md 6.2, 7.9, 5.1: does a transfer in progress hear a cancellation? AT_STOP: a pull does, when
 * its node stops. */
enum rp_cancel_rule { RP_CANCEL_BETWEEN_TRIES, RP_CANCEL_AT_STOP, RP_CANCEL_AT_ONCE };
/* behaviour.md 13.4. HOOKS_FIRST: registrar, then coordinator with the listener last, then the flush
 * of what was ingested. REGISTERS_LAST_FLUSH: that flush comes first. */
enum rp_stop_order { RP_STOP_HOOKS_FIRST, RP_STOP_REGISTERS_LAST_FLUSH, RP_STOP_DRAINS_FIRST };
/* behaviour.md 13.4: whether a stop waits until a peer has the node's last files, and whether a stopping leader first
 * transfers leadership. The order DRAINS_FIRST does both in its own way. */
enum rp_last_copy { RP_LAST_COPY_LEAVES, RP_LAST_COPY_AWAITS_PEER };
enum rp_stopping_leader { RP_STOPPING_LEADER_EXITS, RP_STOPPING_LEADER_TRANSFERS };
/* The steps of a stop have fixed time limits, or shares of `shutdown_timeout` (stop_budget.h). */
enum rp_stop_time { RP_STOP_TIME_FIXED, RP_STOP_TIME_DIVIDED };
/* behaviour.md 13.3, 10.1: is the listener open, and are file callbacks attached, before the walk? */
enum rp_start_order { RP_START_WALK_BEFORE_LISTENER, RP_START_LISTENER_FIRST };
enum rp_callbacks { RP_CALLBACKS_AFTER_CONSENSUS, RP_CALLBACKS_FROM_BIRTH };
/* behaviour.md 5.1: the handler's context comes from the WAL stream; before that a fetch kills. */
enum rp_serve_context { RP_SERVE_CONTEXT_OF_STREAM, RP_SERVE_CONTEXT_FROM_START };
/* behaviour.md 5.1: a request for a file that was flushed here, and of whose registration this node has not heard. */
enum rp_serve_unheard { RP_UNHEARD_REFUSED, RP_UNHEARD_AWAITED };
/* behaviour.md 13.2 */
enum rp_secret_rule { RP_SECRET_IF_REPLICATING, RP_SECRET_ALWAYS };
/* wire.md 8.10: is `second_shared_secret` accepted besides `shared_secret`? */
enum rp_secrets_accepted { RP_SECRETS_ONE, RP_SECRETS_TWO };
/* behaviour.md 10.2. An empty page ends the walk, or only the end of the manifest does. */
enum rp_walk_pages { RP_WALK_FULL_COPY, RP_WALK_EMPTY_PAGE_ENDS, RP_WALK_TO_THE_END };
/* How often a walk sorts all paths while files are being registered (sim/base/walk_cost.h). */
enum rp_walk_sorts { RP_WALK_SORTS_NEVER, RP_WALK_SORTS_EACH_PAGE, RP_WALK_SORTS_ONCE };
/* behaviour.md 12.2. UNTIL_SEEN: jobs are known by the manifest, not by memory. */
enum rp_compaction { RP_COMPACTION_NONE, RP_COMPACTION_WATCHED, RP_COMPACTION_UNTIL_SEEN };
/* behaviour.md 12.3. OWN_COPY_GONE deletes the cluster's entry when the origin's own copy is
 * missing; WHEN_READY not before the origin is ready; WITH_LEADER also needs a leader, and keeps files that await
 * registration; HELD_NOWHERE asks the others first. */
enum rp_reconciliation {
    RP_RECONCILE_NONE,
    RP_RECONCILE_OWN_COPY_GONE,
    RP_RECONCILE_OWN_COPY_GONE_WHEN_READY,
    RP_RECONCILE_OWN_COPY_GONE_WITH_LEADER,
    RP_RECONCILE_HELD_NOWHERE
};
/* Are files that were verified once verified again in the background? */
enum rp_scrub_rule { RP_SCRUB_NEVER, RP_SCRUB_INTERVAL };
/* What is told of deletions that a node slept through. TOMBSTONES: the manifest keeps them, and knows
 * registrations that it had. */
enum rp_deletion_memory { RP_DELETIONS_FORGOTTEN, RP_DELETIONS_TOMBSTONES };
/* Does the output of a compaction wait until it can take the place of its sources, all at once? Else
 * it is a file like any other, and so are they. */
enum rp_merge_rule { RP_MERGES_UNKNOWN, RP_MERGES_AS_A_WHOLE };
/* With STAGED, nodes advertise staged compaction when they join, and the leader enables it once all of them have. */
enum rp_compaction_commit { RP_COMMIT_UNSTAGED, RP_COMMIT_STAGED };
/* With UNTIL_JOINED discovery, a leader writes its own record only soon after its start, or whenever it is outdated. */
enum rp_self_record { RP_SELF_RECORD_AT_START, RP_SELF_RECORD_MAINTAINED };

struct rp_traits {
    enum rp_mac_delimiter mac_delimiter;
    enum rp_mac_label mac_label;
    enum rp_mac_fields mac_fields;
    enum rp_mac_scope mac_scope;
    enum rp_mac_compare mac_compare;
    enum rp_mac_drift mac_drift;
    enum rp_replay_memory replay_memory;
    enum rp_fetch_binding fetch_binding;
    enum rp_forward_binding forward_binding;
    enum rp_forward_order forward_order;
    enum rp_request_numbers request_numbers;
    enum rp_forward_window forward_window;
    enum rp_repeated_registration repeated_registration;
    enum rp_forward_origin forward_origin;
    enum rp_join_binding join_binding;
    enum rp_wire_fields wire_fields;
    enum rp_heartbeat_auth heartbeat_auth;
    enum rp_heartbeat_state heartbeat_state;
    enum rp_offset_rule offset_rule;
    enum rp_serve_length serve_length;
    enum rp_body_deadline body_deadline;
    enum rp_ack_wait ack_wait;
    enum rp_admission admission;
    enum rp_restore_announce restore_announce;
    enum rp_dedup dedup;
    enum rp_copy_journal copy_journal;
    bool sweeps_without_journal; /* in no release: only the sweep, and it misses no file */
    enum rp_publish_check publish_check;
    enum rp_candidates candidates;
    enum rp_unresponsive_peers unresponsive_peers;
    enum rp_source_choice source_choice;
    enum rp_pull_queues pull_queues;
    enum rp_after_mismatch after_mismatch;
    enum rp_mismatch_report mismatch_report;
    enum rp_presence_rule presence;
    enum rp_full_disk full_disk;
    enum rp_pull_after_flush pull_after_flush;
    enum rp_scrub_rule scrub; /* INTERVAL wants presence VERIFIED */
    enum rp_no_peers no_peers;
    enum rp_backoff_rule backoff;
    enum rp_rescan rescan;
    enum rp_own_files own_files;
    enum rp_staging staging;
    enum rp_file_sync file_sync;
    enum rp_store_names store_names;
    enum rp_unusable_names unusable_names;
    enum rp_catchup_rule catchup;
    enum rp_leader_wait leader_wait;
    enum rp_barrier barrier;
    uint32_t barrier_timeout_s; /* unless it is configured */
    enum rp_walk_start walk_start;
    enum rp_ready_rule ready_rule;
    enum rp_lost_file lost_file;
    enum rp_staleness staleness;
    enum rp_rewrite_origin rewrite_origin;
    enum rp_registration registration;
    enum rp_flush_recovery flush_recovery;
    enum rp_leaderless_flush leaderless_flush;
    enum rp_acknowledgement acknowledgement;
    enum rp_follower_proposals follower_proposals;
    enum rp_forward_stamp forward_stamp;
    enum rp_forward_idle forward_idle;
    uint32_t forwarded_commands; /* command types the leader takes: RP_FORWARDED bits */
    enum rp_forward_resend forward_resend;
    enum rp_forward_identity forward_identity;
    enum rp_unknown_role unknown_role;
    enum rp_suffrage suffrage;
    enum rp_member_identity member_identity;
    enum rp_member_address member_address;
    uint32_t trailing_log_count; /* entries kept behind a snapshot; 0: the snapshot threshold */
    bool snapshots_by_size;      /* by default, snapshots become rarer as the manifest grows */
    uint32_t handshake_limit_ms; /* of a new consensus connection; 0: none */
    bool is_log_late; /* a starting follower may know the leader before it has applied the log */
    enum rp_candidacy candidacy;
    enum rp_pre_vote_form pre_vote_form;
    enum rp_lost_majority lost_majority;
    enum rp_stalled_port stalled_port;
    enum rp_leave_rule leave_rule;
    enum rp_join_order join_order;
    enum rp_promotion promotion;
    enum rp_failover failover;
    enum rp_role_holder role_holder;
    enum rp_undialled_leader undialled_leader;
    enum rp_node_memory node_memory;
    enum rp_shared_name shared_name;
    enum rp_data_folder data_folder;
    enum rp_discovery discovery;
    enum rp_join_answer join_answer;
    enum rp_join_refusal join_refusal;
    enum rp_local_deletes local_deletes;
    enum rp_pull_membership pull_membership;
    enum rp_resume resume;
    enum rp_mismatch_removes mismatch_removes;
    enum rp_cancel_rule cancel_rule;
    uint32_t stop_delay_max_s; /* the node keeps working at most this long after SIGTERM */
    enum rp_stop_time stop_time;
    enum rp_stop_order stop_order;
    enum rp_last_copy last_copy;
    enum rp_stopping_leader stopping_leader;
    enum rp_start_order start_order;
    enum rp_callbacks callbacks;
    enum rp_serve_context serve_context;
    enum rp_serve_unheard serve_unheard;
    enum rp_secret_rule secret_rule;
    enum rp_secrets_accepted secrets_accepted;
    enum rp_walk_pages walk_pages;
    enum rp_walk_sorts walk_sorts;
    enum rp_compaction compaction;
    enum rp_reconciliation reconciliation;
    enum rp_deletion_memory deletion_memory;
    enum rp_merge_rule merges;
    enum rp_compaction_commit compaction_commit;
    enum rp_self_record self_record;
    int first_command_type_unknown; /* from here on apply refuses what the leader takes from nobody */
    struct rp_limits limits;        /* the same in all releases */
};

/* Never NULL for a valid release; constant memory. */
const struct rp_traits *rp_release_traits(enum rp_release release);
/* Returns NULL for an unused number. */
const char *rp_release_name(enum rp_release release);
/* Returns false if no release has this name. */
bool rp_release_parse(struct rp_view name, enum rp_release *release_out);
/* Parses the name of a release, or a range of Arc's releases: "FIRST..LAST", or "FIRST.." for FIRST and all later ones.
 * Returns a bit for each release, or 0 if the text is invalid. */
uint32_t rp_release_parse_range(struct rp_view text);

/* Returns the most forwarded commands that are in flight on one connection. */
static inline size_t rp_release_forward_window(const struct rp_traits *traits)
{
    return traits->forward_window == RP_FORWARD_PIPELINED ? RP_FORWARD_WINDOW_MAX : 1;
}

static inline bool rp_release_manages_votes(const struct rp_traits *traits)
{
    return traits->suffrage == RP_SUFFRAGE_MANAGED;
}

static inline bool rp_release_chooses_fittest(const struct rp_traits *traits)
{
    return traits->role_holder == RP_ROLE_HOLDER_FITTEST;
}

static inline bool rp_release_hands_over(const struct rp_traits *traits)
{
    return traits->stop_order == RP_STOP_DRAINS_FIRST;
}

static inline bool rp_release_can_stage(const struct rp_traits *traits)
{
    return traits->compaction_commit == RP_COMMIT_STAGED;
}

static inline bool rp_release_can_force(const struct rp_traits *traits)
{
    return traits->lost_majority == RP_LOST_MAJORITY_FORCED;
}

#endif
