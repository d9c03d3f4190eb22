#include "protocol/arc_models/node_own_files.h"

#include "protocol/arc_models/node_copies.h"
#include "protocol/node/node_context.h"
#include "protocol/node/transfer/node_pull.h"

static void on_checked(void *owner, bool is_present)
{
    struct node_own_file *own = owner;
    struct rp_node *node = own->check.node;
    const struct rp_file_entry *entry = own->entry;
    own->entry = NULL;
    if (!node->is_dead && node->phase == NODE_RUNNING) {
        if (is_present) {
            rp_puller_skip_own(node_puller(node));
            node_see_entry(node, RP_SEE_ANNOUNCED, entry, RP_ANNOUNCE_SELF, own->source, 0);
        }
        own->done(node, entry, is_present);
    }
    rp_file_entry_release(entry);
}

void node_own_file_init(struct node_own_file *own, struct rp_node *node,
                        enum rp_announce_source source, node_own_file_done_fn *done)
{
    *own = (struct node_own_file){.source = source, .done = done};
    node_check_init(&own->check, node, on_checked, own);
}

bool node_own_file_check(struct node_own_file *own, const struct rp_file_entry *entry)
{
    struct rp_node *node = own->check.node;
    RP_ASSERT(own->entry == NULL);
    if (node->traits->own_files != RP_OWN_FILES_WALKED ||
        !rp_view_equal(entry->origin_node_id, node_id(node))) {
        return false;
    }
    /* A worker hashes or replaces a copy whose checksum is unknown or wrong. */
    if (node_copies_are_recorded(node) && node_copies_observe(node, entry) != NODE_COPY_TRUSTED) {
        return false;
    }
    own->entry = rp_file_entry_retain(entry);
    node_check_begin(&own->check, entry);
    return true;
}

void node_own_file_clear(struct node_own_file *own)
{
    node_check_clear(&own->check);
    rp_file_entry_release(own->entry);
}
