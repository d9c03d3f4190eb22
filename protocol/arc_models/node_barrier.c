#include "protocol/arc_models/node_barrier.h"

static void end_at_once(struct node_barrier *barrier, int error)
{
    node_barrier_cancel(barrier);
    barrier->error = error;
    node_arm_after(barrier->node, &barrier->end_timer, 0);
}

static void on_end(void *context)
{
    struct node_barrier *barrier = context;
    node_barrier_cancel(barrier);
    barrier->done(barrier->owner, barrier->error);
}

static void send_command(void *context)
{
    struct node_barrier *barrier = context;
    if (!barrier->is_proposing) {
        barrier->is_proposing = barrier->is_sent = true;
        rp_node_propose(barrier->node, &barrier->proposal, rp_buffer_view(&barrier->command));
    }
}

/* The command is sent again after any failure but a refusal of this node or of the command type. */
static void on_proposed(struct rp_node_proposal *proposal, int error)
{
    struct node_barrier *barrier = proposal->context;
    barrier->is_proposing = false;
    if (node_is_ended(barrier->node) || barrier->command.length_bytes == 0) {
        return;
    }
    if (!barrier->is_sent) { /* The answer belongs to an earlier barrier. */
        send_command(barrier);
    } else if (strcmp(proposal->code, "auth") == 0 ||
               strcmp(proposal->code, "invalid_command") == 0) {
        end_at_once(barrier, error);
    } else if (error != 0) {
        node_arm_after(barrier->node, &barrier->send_timer, RP_BARRIER_RESEND_NS);
    }
}

void node_barrier_begin(struct node_barrier *barrier, rp_time_ns timeout_ns)
{
    struct rp_node *node = barrier->node;
    char token[RP_NONCE_HEX];
    node_token(node, token);
    node_barrier_cancel(barrier);
    barrier->is_sent = false;
    barrier->error = RP_ERR_TIMEOUT;
    const rp_time_ns limit_ns = rp_config_barrier_timeout(&node->config, node->traits);
    node_arm_after(node, &barrier->end_timer, timeout_ns < limit_ns ? timeout_ns : limit_ns);
    if (rp_command_encode_barrier(&barrier->command, rp_view_make(token, sizeof token),
                                  node_id(node)) != 0) {
        end_at_once(barrier, RP_ERR_NOMEM);
    } else {
        send_command(barrier);
    }
}

void node_barrier_cancel(struct node_barrier *barrier)
{
    node_disarm(barrier->node, &barrier->end_timer);
    node_disarm(barrier->node, &barrier->send_timer);
    rp_buffer_reset(&barrier->command);
}

void node_barriers_applied(struct rp_node *node, struct rp_view command)
{
    for (struct node_barrier *barrier = node->barriers; barrier != NULL; barrier = barrier->next) {
        if (command.length_bytes > 0 && rp_view_equal(command, rp_buffer_view(&barrier->command))) {
            end_at_once(barrier, 0);
        }
    }
}

void node_barrier_init(struct node_barrier *barrier, struct rp_node *node, node_done_fn *done,
                       void *owner)
{
    *barrier = (struct node_barrier){node, done, owner, .next = node->barriers};
    barrier->proposal = (struct rp_node_proposal){.done = on_proposed, .context = barrier};
    node_timer_init(&barrier->end_timer, on_end, barrier);
    node_timer_init(&barrier->send_timer, send_command, barrier);
    rp_buffer_init(&barrier->command, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    node->barriers = barrier;
}

void node_barrier_clear(struct node_barrier *barrier)
{
    rp_buffer_clear(&barrier->command);
}
