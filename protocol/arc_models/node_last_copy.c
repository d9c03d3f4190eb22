/* Delays a stop until a peer has each of the node's recent files (trait `last_copy`). Unlike the handover of `current`
 * (node_handover.c), this uses only fetch requests, which Arc's releases answer. One copy on any healthy peer counts,
 * even if that peer is stopping too. */
#include "protocol/node/life/node_life.h"

#include "protocol/node/node_context.h"
#include "protocol/node/transfer/node_fetch.h"

#define RECENT_S 60
/* The first pause lets this node apply its last registrations. */
#define PAUSE_NS (250 * RP_NS_PER_MS)

struct node_last_copy {
    struct rp_node *node;
    struct node_ask ask;
    struct rp_timer timer;
    /* An owned reference to the file that was asked for last, or NULL. Peers have the recent files before it. */
    const struct rp_file_entry *entry;
    bool is_held, is_over;
};

static bool is_recent_own_file(const struct rp_node *node, const struct rp_file_entry *entry)
{
    return rp_view_equal(entry->origin_node_id, node_id(node)) &&
           entry->created_at.unix_s + RECENT_S >= rp_wall_time_of(node_wall_ns(node)).unix_s;
}

/* Returns a reference to the first recent file after `passed`, whose reference it takes, or NULL. */
static const struct rp_file_entry *next_recent_file(const struct rp_node *node,
                                                    const struct rp_file_entry *passed)
{
    const struct rp_file_entry *entry;
    do {
        const struct rp_view cursor = passed == NULL ? rp_view_make(NULL, 0) : passed->path;
        entry = rp_manifest_page(node->manifest, cursor, &entry, 1) == 1 ? entry : NULL;
        rp_file_entry_release(passed);
        passed = entry;
    } while (entry != NULL && !is_recent_own_file(node, entry));
    return entry;
}

static void ask_peers(void *context)
{
    struct node_last_copy *wait = context;
    struct rp_node *node = wait->node;
    if (wait->entry == NULL || wait->is_held ||
        rp_manifest_file(node->manifest, wait->entry->path) == NULL) {
        wait->entry = next_recent_file(node, wait->entry);
    }
    wait->is_over = wait->entry == NULL || !rp_peers_has_two_healthy(node->peers);
    if (wait->is_over) {
        node_stop_advance(node);
    } else {
        node_ask_begin(&wait->ask, wait->entry);
    }
}

static void on_answered(void *owner, enum node_ask_answer answer)
{
    struct node_last_copy *wait = owner;
    wait->is_held = answer == NODE_ASK_HELD;
    node_arm_after(wait->node, &wait->timer, wait->is_held ? 0 : PAUSE_NS);
}

struct node_last_copy *node_last_copy_begin(struct rp_node *node)
{
    struct node_last_copy *wait = rp_allocate_zeroed(node->ports.alloc, sizeof *wait);
    if (wait != NULL) {
        wait->node = node;
        node_ask_init(&wait->ask, node, on_answered, wait);
        node_timer_init(&wait->timer, ask_peers, wait);
        node_arm_after(node, &wait->timer, PAUSE_NS);
    }
    return wait;
}

bool node_last_copy_is_over(const struct node_last_copy *wait)
{
    return wait == NULL || wait->is_over;
}

void node_last_copy_end(struct node_last_copy *wait)
{
    if (wait != NULL) {
        node_disarm(wait->node, &wait->timer);
        node_ask_end(&wait->ask);
    }
}

void node_last_copy_free(struct node_last_copy *wait)
{
    if (wait != NULL) {
        node_ask_clear(&wait->ask);
        rp_file_entry_release(wait->entry);
        rp_release(wait->node->ports.alloc, wait);
    }
}
