/* Checks that a leader of `current` proposes no forwarded command that its sender may have given up (behaviour.md 3).
 * Unless the command has a number (check_order.c), its connection must be newer than the leadership, the sender's
 * process, and the sender's other connections that have brought a command. A command of `current` must also have been signed in the leader's term.
 * A late command may undo a later change, so this counts under no-replay. */
#include "protocol/wire/nonce.h"
#include "sim/checkers/wire/wire.h"
#include "sim/cluster/world_state.h"

/* A node may learn of its leadership a moment before it reports it. */
#define REPORT_NS RP_NS_PER_MS

/* Times are by check_clock. */
struct sender {
    struct rp_view id;
    rp_time_ns restarted_ns; /* when the node learned of the sender's current process */
    rp_time_ns latest_ns;    /* when its latest connection with a command was accepted */
};

/* State for one process. */
struct leadership {
    uint64_t term;
    rp_time_ns began_ns;
    bool is_other_term;      /* the command accepted last names another term than the node's */
    bool is_numbered;        /* that command has a number */
    struct rp_table senders; /* by node id -> struct sender */
};

static struct sender *sender_of(struct check_pod *pod, struct rp_view id)
{
    struct leadership *leadership = pod->process_state[CHECK_FORWARDED];
    return check_record(&leadership->senders, &pod->memory.alloc, id, sizeof(struct sender));
}

static void note_leadership(struct check_pod *pod, uint64_t term)
{
    struct leadership *leadership = pod->process_state[CHECK_FORWARDED];
    if (term != 0 && term != leadership->term) {
        leadership->term = term;
        leadership->began_ns = check_clock(pod);
    }
}

static void on_leader(struct check_pod *pod, const struct rp_observation *seen)
{
    note_leadership(pod, seen->value2);
}

/* A sole voter leads as soon as its hold ends (behaviour.md 17.3), and may get commands before it reports that.
 * The reports of a node on another cluster's volume are hidden, so the start of its leadership is unknown. */
static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    if (rp_view_is(seen->code, "forward") && !sim_pod_is_foreign(pod->pod)) {
        const struct rp_consensus_status status = sim_pod_consensus_status(pod->pod);
        note_leadership(pod, status.is_leader ? status.term : 0);
        struct leadership *leadership = pod->process_state[CHECK_FORWARDED];
        leadership->is_other_term =
            rp_nonce_is_marked(seen->sha256) && rp_nonce_position(seen->sha256) != status.term;
        leadership->is_numbered = check_order_is_numbered(pod, seen->sha256);
    }
}

static void on_peer(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value == RP_PEER_RESTARTED && pod->process.was_leader) {
        sender_of(pod, seen->peer_id)->restarted_ns = check_clock(pod);
    }
}

static void on_forward_proposed(struct check_pod *pod, struct rp_view sender_id)
{
    const struct leadership *leadership = pod->process_state[CHECK_FORWARDED];
    rp_time_ns opened_ns = check_message_opened_ns(pod);
    if (check_traits(pod)->forward_order != RP_FORWARD_ORDER_LATEST_CONNECTION ||
        opened_ns == RP_TIME_NEVER) {
        return;
    }
    if (leadership->is_other_term) {
        check_violate(pod, SIM_PROP_NO_REPLAY, "forwarded/term",
                      "the leader proposes a command that %.*s signed in another term",
                      CHECK_TEXT(sender_id));
    }
    if (leadership->is_numbered) {
        return;
    }
    struct sender *sender = sender_of(pod, sender_id);
    const char *newer = opened_ns + REPORT_NS < leadership->began_ns ? "its leadership"
                        : opened_ns < sender->restarted_ns           ? "the sender's process"
                        : opened_ns < sender->latest_ns ? "the sender's newest connection"
                                                        : NULL;
    if (newer != NULL) {
        check_violate(pod, SIM_PROP_NO_REPLAY, "forwarded/late",
                      "the leader proposes a command from %.*s over a connection older than %s",
                      CHECK_TEXT(sender_id), newer);
    } else {
        sender->latest_ns = opened_ns;
    }
}

const struct checker checker_forwarded = {
    .process_bytes = sizeof(struct leadership),
    .on[RP_SEE_LEADER] = on_leader,
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .on[RP_SEE_PEER] = on_peer,
    .forward_proposed = on_forward_proposed,
};
