#include "protocol/release.h"

#include "protocol/base/panic.h"

/* The first of Arc's releases lists every trait, and each later one what it changed. `current` lists every trait too.
 * release.h explains them. */
/* clang-format off */
#define PHASE2                                                                                     \
    .limits = {RP_LIMIT_TABLE(RP_LIMIT_DEFAULT)},                                                  \
    .mac_delimiter = RP_MAC_COLON,                                                                 \
    .mac_label = RP_MAC_UNLABELLED,                                                                \
    .mac_fields = RP_MAC_FIELDS_ANY,                                                               \
    .mac_scope = RP_MAC_SIGNS_SENDER,                                                              \
    .mac_compare = RP_MAC_COMPARE_TEXT,                                                            \
    .mac_drift = RP_MAC_DRIFT_WRAPS,                                                               \
    .replay_memory = RP_REPLAY_NONE,                                                               \
    .fetch_binding = RP_FETCH_BINDING_NONE,                                                        \
    .forward_binding = RP_FORWARD_BINDING_NONE,                                                    \
    .forward_order = RP_FORWARD_ORDER_ANY,                                                         \
    .forward_origin = RP_FORWARD_ORIGIN_ANY,                                                       \
    .join_binding = RP_JOIN_BINDING_NONE,                                                          \
    .wire_fields = RP_WIRE_PLAIN,                                                                  \
    .heartbeat_auth = RP_HEARTBEAT_OPEN,                                                           \
    .heartbeat_state = RP_HEARTBEAT_STATE_BELIEVED,                                                \
    .offset_rule = RP_OFFSET_IGNORED,                                                              \
    .serve_length = RP_SERVE_WHOLE_OBJECT,                                                         \
    .body_deadline = RP_BODY_UNBOUND,                                                              \
    .ack_wait = RP_ACK_WAIT_LIMITED,                                                               \
    .admission = RP_ADMIT_NON_EMPTY,                                                               \
    .restore_announce = RP_RESTORE_SILENT,                                                         \
    .dedup = RP_DEDUP_NONE,                                                                        \
    .candidates = RP_CANDIDATES_ORIGIN,                                                            \
    .after_mismatch = RP_MISMATCH_RETRIES_FIRST,                                                   \
    .presence = RP_PRESENT_EXISTS,                                                                 \
    .scrub = RP_SCRUB_NEVER,                                                                       \
    .no_peers = RP_NO_PEERS_UNCOUNTED,                                                             \
    .backoff = RP_BACKOFF_HOLDS_WORKER,                                                            \
    .rescan = RP_RESCAN_NEVER,                                                                     \
    .own_files = RP_OWN_FILES_SKIPPED,                                                             \
    .staging = RP_STAGING_TEMP,                                                                    \
    .store_names = RP_STORE_NAMES_MAPPED,                                                          \
    .unusable_names = RP_UNUSABLE_NAMES_PULLED,                                                    \
    .catchup = RP_CATCHUP_NONE,                                                                    \
    .leader_wait = RP_LEADER_POLLED,                                                               \
    .barrier = RP_BARRIER_NONE,                                                                    \
    .barrier_timeout_s = 10,                                                                       \
    .ready_rule = RP_READY_UP,                                                                     \
    .rewrite_origin = RP_REWRITE_ORIGIN_FIRST_WRITER,                                              \
    .registration = RP_REGISTER_ONCE,                                                              \
    .follower_proposals = RP_FOLLOWER_DROPS,                                                       \
    .forward_stamp = RP_FORWARD_STAMP_AT_SUBMIT,                                                   \
    .forward_idle = RP_FORWARD_IDLE_CLOSE_UNSEEN,                                                  \
    .forwarded_commands = 0,                                                                       \
    .forward_resend = RP_FORWARD_RESEND_NEVER,                                                     \
    .forward_identity = RP_FORWARD_IDENTITY_REGISTRY,                                              \
    .unknown_role = RP_UNKNOWN_ROLE_STANDALONE,                                                    \
    .suffrage = RP_SUFFRAGE_EVERYBODY,                                                             \
    .member_identity = RP_MEMBER_IS_NODE_ID,                                                       \
    .trailing_log_count = 10240,                                                                   \
    .handshake_limit_ms = 0,                                                                       \
    .is_log_late = false,                                                                          \
    .candidacy = RP_CANDIDACY_AT_ONCE,                                                             \
    .lost_majority = RP_LOST_MAJORITY_FINAL,                                                       \
    .stalled_port = RP_STALLED_PORT_OPEN,                                                          \
    .leave_rule = RP_LEAVE_REMOVES,                                                                \
    .undialled_leader = RP_UNDIALLED_LEADS_ON,                                                     \
    .node_memory = RP_NODES_KEPT,                                                                  \
    .shared_name = RP_SHARED_NAME_CONTESTED,                                                       \
    .data_folder = RP_DATA_FOLDER_TRUSTED,                                                         \
    .discovery = RP_DISCOVERY_UNTIL_LEADER_KNOWN,                                                  \
    .join_answer = RP_JOIN_ANSWER_REGISTERS,                                                       \
    .join_refusal = RP_JOIN_REFUSAL_TELLS,                                                         \
    .local_deletes = RP_DELETES_LOGGED,                                                            \
    .pull_membership = RP_PULL_MEMBERSHIP_IGNORED,                                                 \
    .resume = RP_RESUME_NEVER,                                                                     \
    .mismatch_removes = RP_MISMATCH_REMOVES_FINAL,                                                 \
    .cancel_rule = RP_CANCEL_BETWEEN_TRIES,                                                        \
    .stop_delay_s = 0,                                                                             \
    .stop_order = RP_STOP_HOOKS_FIRST,                                                             \
    .start_order = RP_START_WALK_BEFORE_LISTENER,                                                  \
    .callbacks = RP_CALLBACKS_AFTER_CONSENSUS,                                                     \
    .serve_context = RP_SERVE_CONTEXT_OF_STREAM,                                                   \
    .serve_unheard = RP_UNHEARD_REFUSED,                                                           \
    .secret_rule = RP_SECRET_IF_REPLICATING,                                                       \
    .secrets_accepted = RP_SECRETS_ONE,                                                            \
    .walk_pages = RP_WALK_FULL_COPY,                                                               \
    .compaction = RP_COMPACTION_NONE,                                                              \
    .reconciliation = RP_RECONCILE_NONE,                                                           \
    .deletion_memory = RP_DELETIONS_FORGOTTEN,                                                     \
    .merges = RP_MERGES_UNKNOWN,                                                                   \
    .first_command_type_unknown = 9

#define PHASE3                                                                                     \
    PHASE2,                                                                                        \
    .wire_fields = RP_WIRE_ACK_CODES,                                                              \
    .dedup = RP_DEDUP_PATH,                                                                        \
    .candidates = RP_CANDIDATES_ORIGIN_ANY_HEALTH,                                                 \
    .catchup = RP_CATCHUP_WALK,                                                                    \
    .barrier = RP_BARRIER_LEADER_ONLY,                                                             \
    .ready_rule = RP_READY_WALK_DONE

#define ARC                                                                                        \
    PHASE3,                                                                                        \
    .mac_delimiter = RP_MAC_NUL,                                                                   \
    .mac_label = RP_MAC_JOIN_FAMILY_LABELLED,                                                      \
    .mac_compare = RP_MAC_COMPARE_BYTES,                                                           \
    .replay_memory = RP_REPLAY_FORWARD_ONLY,                                                       \
    .wire_fields = RP_WIRE_ACK_CODES_AND_OFFSETS,                                                  \
    .heartbeat_auth = RP_HEARTBEAT_SIGNED,                                                         \
    .offset_rule = RP_OFFSET_BELOW_SIZE,                                                           \
    .admission = RP_ADMIT_VALIDATED,                                                               \
    .presence = RP_PRESENT_SAME_SIZE,                                                              \
    .staging = RP_STAGING_PART_FILE,                                                               \
    .ready_rule = RP_READY_SETTLED,                                                                \
    .follower_proposals = RP_FOLLOWER_FORWARDS,                                                    \
    .forwarded_commands = RP_FORWARDED(7) | RP_FORWARDED(8) | RP_FORWARDED(10),                    \
    .handshake_limit_ms = 400,                                                                     \
    .is_log_late = true,                                                                           \
    .stalled_port = RP_STALLED_PORT_BLOCKED,                                                       \
    .local_deletes = RP_DELETES_QUEUED,                                                            \
    .resume = RP_RESUME_PART,                                                                      \
    .stop_delay_s = 10,                                                                            \
    .serve_context = RP_SERVE_CONTEXT_FROM_START,                                                  \
    .secret_rule = RP_SECRET_ALWAYS,                                                               \
    .walk_pages = RP_WALK_EMPTY_PAGE_ENDS,                                                         \
    .compaction = RP_COMPACTION_WATCHED,                                                           \
    .reconciliation = RP_RECONCILE_OWN_COPY_GONE,                                                  \
    .first_command_type_unknown = 12

#define ARC_26_09                                                                                  \
    ARC,                                                                                           \
    .mac_scope = RP_MAC_SIGNS_MESSAGE,                                                             \
    .replay_memory = RP_REPLAY_ALL_BUT_FETCHES,                                                    \
    .body_deadline = RP_BODY_BOUND,                                                                \
    .ack_wait = RP_ACK_WAIT_WHOLE_FETCH,                                                           \
    .restore_announce = RP_RESTORE_ANNOUNCES_NODES_AND_DELETIONS,                                  \
    .after_mismatch = RP_MISMATCH_ASKS_THREE,                                                      \
    .presence = RP_PRESENT_PUBLISHED_SAME_SIZE,                                                    \
    .rescan = RP_RESCAN_INTERVAL,                                                                  \
    .own_files = RP_OWN_FILES_WALKED,                                                              \
    .store_names = RP_STORE_NAMES_CHECKED,                                                         \
    .unusable_names = RP_UNUSABLE_NAMES_GIVEN_UP,                                                  \
    .barrier = RP_BARRIER_FORWARDED,                                                               \
    .barrier_timeout_s = 30,                                                                       \
    .rewrite_origin = RP_REWRITE_ORIGIN_REWRITER,                                                  \
    .forward_idle = RP_FORWARD_IDLE_RENEWED,                                                       \
    .forwarded_commands = RP_FORWARDED(7) | RP_FORWARDED(8) | RP_FORWARDED(10) | RP_FORWARDED(30), \
    .forward_resend = RP_FORWARD_RESEND_UNWRITTEN,                                                 \
    .forward_identity = RP_FORWARD_IDENTITY_NODE_TABLE,                                            \
    .unknown_role = RP_UNKNOWN_ROLE_REFUSED,                                                       \
    .suffrage = RP_SUFFRAGE_WRITERS,                                                               \
    .discovery = RP_DISCOVERY_UNTIL_JOINED,                                                        \
    .join_refusal = RP_JOIN_REFUSAL_ALIKE,                                                         \
    .local_deletes = RP_DELETES_LISTED,                                                            \
    .pull_membership = RP_PULL_MEMBERSHIP_ASKED,                                                   \
    .resume = RP_RESUME_PART_IF_ABSENT,                                                            \
    .mismatch_removes = RP_MISMATCH_REMOVES_STAGING,                                               \
    .cancel_rule = RP_CANCEL_AT_STOP,                                                              \
    .stop_order = RP_STOP_REGISTERS_LAST_FLUSH,                                                    \
    .walk_pages = RP_WALK_TO_THE_END,                                                              \
    .reconciliation = RP_RECONCILE_OWN_COPY_GONE_WHEN_READY
/* clang-format on */

/* A later initializer of a member overrides an earlier one (C11 6.7.9), which is intended here. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Woverride-init"
static const struct rp_traits TRAITS[RP_RELEASE_COUNT] = {
    [RP_RELEASE_PHASE2] = {PHASE2},
    [RP_RELEASE_PHASE3] = {PHASE3},
    [RP_RELEASE_ARC] = {ARC},
    [RP_RELEASE_ARC_26_09] = {ARC_26_09},
    [RP_RELEASE_CURRENT] =
        {
            .mac_delimiter = RP_MAC_NUL,
            .mac_label = RP_MAC_JOIN_FAMILY_LABELLED,
            .mac_fields = RP_MAC_FIELDS_WITHOUT_NUL,
            .mac_scope = RP_MAC_SIGNS_SENDER,
            .mac_compare = RP_MAC_COMPARE_BYTES,
            .mac_drift = RP_MAC_DRIFT_WIDE,
            .replay_memory = RP_REPLAY_EVERY_KIND,
            .fetch_binding = RP_FETCH_BINDING_ADDRESSEE,
            .forward_binding = RP_FORWARD_BINDING_ADDRESSEE,
            .forward_order = RP_FORWARD_ORDER_LATEST_CONNECTION,
            .forward_origin = RP_FORWARD_ORIGIN_SENDER,
            .join_binding = RP_JOIN_BINDING_STATEMENT,
            .wire_fields = RP_WIRE_ACK_CODES_AND_OFFSETS,
            .heartbeat_auth = RP_HEARTBEAT_SIGNED,
            .heartbeat_state = RP_HEARTBEAT_STATE_HEALTHY,
            .offset_rule = RP_OFFSET_EMPTY_FILE_OK,
            .serve_length = RP_SERVE_ANNOUNCED,
            .body_deadline = RP_BODY_BOUND,
            .ack_wait = RP_ACK_WAIT_LIMITED,
            .admission = RP_ADMIT_STRICT,
            .restore_announce = RP_RESTORE_ANNOUNCES,
            .dedup = RP_DEDUP_VERSION,
            .candidates = RP_CANDIDATES_ORIGIN_IF_HEALTHY,
            .after_mismatch = RP_MISMATCH_DEMOTES_PEER,
            .presence = RP_PRESENT_VERIFIED,
            .scrub = RP_SCRUB_INTERVAL,
            .no_peers = RP_NO_PEERS_FAILS,
            .backoff = RP_BACKOFF_FREES_WORKER,
            .rescan = RP_RESCAN_WHILE_MISSING,
            .own_files = RP_OWN_FILES_CHECKED,
            .staging = RP_STAGING_PRIVATE,
            .store_names = RP_STORE_NAMES_EXACT,
            .unusable_names = RP_UNUSABLE_NAMES_PULLED,
            .catchup = RP_CATCHUP_WALK,
            .leader_wait = RP_LEADER_NOTIFIED,
            .barrier = RP_BARRIER_READ_INDEX,
            .barrier_timeout_s = 10,
            .ready_rule = RP_READY_BARRIER_SETTLED,
            .rewrite_origin = RP_REWRITE_ORIGIN_REWRITER,
            .registration = RP_REGISTER_UNTIL_SEEN,
            .follower_proposals = RP_FOLLOWER_FORWARDS,
            .forward_stamp = RP_FORWARD_STAMP_AT_SEND,
            .forward_idle = RP_FORWARD_IDLE_CLOSE_SEEN,
            .forwarded_commands =
                RP_FORWARDED(7) | RP_FORWARDED(8) | RP_FORWARDED(10) | RP_FORWARDED(11),
            .forward_resend = RP_FORWARD_RESEND_NEVER,
            .forward_identity = RP_FORWARD_IDENTITY_REGISTRY,
            .unknown_role = RP_UNKNOWN_ROLE_REFUSED,
            .suffrage = RP_SUFFRAGE_MANAGED,
            .member_identity = RP_MEMBER_IS_LOG_FOLDER,
            .trailing_log_count = 0,
            .handshake_limit_ms = 0,
            .is_log_late = false,
            .candidacy = RP_CANDIDACY_ASKS_FIRST,
            .lost_majority = RP_LOST_MAJORITY_FORCED,
            .stalled_port = RP_STALLED_PORT_OPEN,
            .leave_rule = RP_LEAVE_MARKS,
            .undialled_leader = RP_UNDIALLED_HANDS_OVER,
            .node_memory = RP_NODES_FORGOTTEN,
            .shared_name = RP_SHARED_NAME_ALIAS,
            .data_folder = RP_DATA_FOLDER_CHECKED,
            .discovery = RP_DISCOVERY_UNTIL_RECORDED,
            .join_answer = RP_JOIN_ANSWER_GIVES_ADDRESSES,
            .join_refusal = RP_JOIN_REFUSAL_ALIKE,
            .local_deletes = RP_DELETES_RECHECKED,
            .pull_membership = RP_PULL_MEMBERSHIP_HEARD,
            .resume = RP_RESUME_SAME_PEER,
            .mismatch_removes = RP_MISMATCH_REMOVES_STAGING,
            .cancel_rule = RP_CANCEL_AT_ONCE,
            .stop_delay_s = 0,
            .stop_order = RP_STOP_DRAINS_FIRST,
            .start_order = RP_START_LISTENER_FIRST,
            .callbacks = RP_CALLBACKS_FROM_BIRTH,
            .serve_context = RP_SERVE_CONTEXT_FROM_START,
            .serve_unheard = RP_UNHEARD_AWAITED,
            .secret_rule = RP_SECRET_ALWAYS,
            .secrets_accepted = RP_SECRETS_TWO,
            .walk_pages = RP_WALK_TO_THE_END,
            .compaction = RP_COMPACTION_UNTIL_SEEN,
            .reconciliation = RP_RECONCILE_HELD_NOWHERE,
            .deletion_memory = RP_DELETIONS_TOMBSTONES,
            .merges = RP_MERGES_AS_A_WHOLE,
            .first_command_type_unknown = 12,
            .limits = {RP_LIMIT_TABLE(RP_LIMIT_DEFAULT)},
        },
};
#pragma GCC diagnostic pop

static const struct {
    const char *name;
    const char *about;
} TEXTS[RP_RELEASE_COUNT] = {
    [RP_RELEASE_PHASE2] =
        {"phase2",
         "a model of early Arc: fetches only from a file's origin; no catch-up, no ack codes"},
    [RP_RELEASE_PHASE3] =
        {"phase3", "a model of early Arc: adds catch-up, fetches from other peers, and ack codes"},
    [RP_RELEASE_ARC] = {"arc", "a model of Arc as of August 2026, with its defects"},
    [RP_RELEASE_ARC_26_09] = {"arc-26.09", "a model of Arc 26.09.4, with its defects"},
    [RP_RELEASE_CURRENT] = {"current",
                            "replisim's own implementation, not a release of Arc (default)"},
};

const struct rp_traits *rp_release_traits(enum rp_release release)
{
    RP_ASSERT(release < RP_RELEASE_COUNT);
    return &TRAITS[release];
}

const char *rp_release_name(enum rp_release release)
{
    RP_ASSERT(release < RP_RELEASE_COUNT);
    return TEXTS[release].name;
}

const char *rp_release_about(enum rp_release release)
{
    RP_ASSERT(release < RP_RELEASE_COUNT);
    return TEXTS[release].about;
}

bool rp_release_parse(struct rp_view name, enum rp_release *release_out)
{
    for (int row = 0; row < RP_RELEASE_COUNT; row += 1) {
        if (rp_view_is(name, TEXTS[row].name)) {
            *release_out = (enum rp_release)row;
            return true;
        }
    }
    return false;
}
