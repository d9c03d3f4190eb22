#include "protocol/node/maintenance/node_maintenance.h"

#include "protocol/node/files/node_files.h"
#include "protocol/node/files/node_presence.h"
#include "protocol/node/node_context.h"
#include "protocol/node/transfer/node_catchup.h"
#include "protocol/node/transfer/node_pull.h"

/* Files that are not as this node believes (behaviour.md 7.3). Other programs may remove or damage
 * them while it runs; what turns out so is pulled again like any other missing file.
 *
 * - The scrub reads: within `scrub_interval` each local file is hashed once more, one at a time,
 *   evenly spread, in path order.
 * - Names are cheap to list: every few minutes those on the disk are compared with the manifest.
 * - Whoever reads a file in vain says so (rp_node_missed).
 *
 * Only where presence means verified content; what is being pulled or written is left alone. */

struct node_scrub {
    struct rp_node *node;
    struct node_check check;
    struct rp_timer timer;
    struct rp_buffer cursor;           /* the path looked at last */
    const struct rp_file_entry *entry; /* owned reference; NULL: nothing is being looked at */
    bool is_hurried;      /* until the end of the manifest no look waits for its share */
    rp_time_ns looked_ns; /* when the last look ended, or the scrub began */

    struct node_call names_call;
    struct rp_timer names_timer;
    struct rp_buffer names_cursor; /* the names up to this one were compared */
};

/* A long wait is computed anew this often, because the shares of the interval shrink as the manifest
 * grows. */
#define WAITS_PER_INTERVAL 64

static rp_time_ns due_ns(const struct node_scrub *scrub)
{
    const struct rp_node *node = scrub->node;
    return scrub->looked_ns +
           node->config.scrub_interval_ns / (rp_manifest_file_count(node->manifest) + 1);
}

static void wait_on(struct node_scrub *scrub)
{
    struct rp_node *node = scrub->node;
    rp_time_ns now_ns = node_now(node), at_ns = due_ns(scrub);
    rp_time_ns wait_ns = at_ns > now_ns ? at_ns - now_ns : 0;
    rp_time_ns wait_max_ns = node->config.scrub_interval_ns / WAITS_PER_INTERVAL;
    wait_ns = wait_ns < wait_max_ns ? wait_ns : wait_max_ns;
    node_arm_after(node, &scrub->timer, wait_ns > RP_NS_PER_MS ? wait_ns : RP_NS_PER_MS);
}

static void arm(struct node_scrub *scrub)
{
    scrub->looked_ns = node_now(scrub->node);
    if (scrub->is_hurried) {
        node_arm_after(scrub->node, &scrub->timer, RP_NS_PER_MS);
    } else {
        wait_on(scrub);
    }
}

/* A pull begins with a look at the disk, and ends there if the file is here after all. */
static void check_anew(struct rp_node *node, const struct rp_file_entry *entry)
{
    if (node_file_ask(node, NODE_USE_SCRUB, entry->path) == NODE_FILE_FREE) {
        node_pull_announce(node, entry, RP_ANNOUNCE_SCRUB);
        node_kick(node);
    }
}

static void on_checked(void *owner, bool is_present)
{
    struct node_scrub *scrub = owner;
    struct rp_node *node = scrub->node;
    if (!node->is_dead && node->phase == NODE_RUNNING) {
        if (!is_present && rp_presence_holds(node->presence, scrub->entry)) {
            /* It could not be read, so the earlier verdict is of no use. */
            rp_presence_forget(node->presence, scrub->entry->path);
        }
        const struct rp_file_entry *now = rp_manifest_file(node->manifest, scrub->entry->path);
        if (now != NULL && !rp_presence_holds(node->presence, now)) {
            check_anew(node, now);
        }
        arm(scrub);
    }
    rp_file_entry_release(scrub->entry);
    scrub->entry = NULL;
}

/* The next entry of the manifest, with a reference; NULL at its end, and then from its beginning. */
static const struct rp_file_entry *take_next(struct node_scrub *scrub)
{
    struct rp_node *node = scrub->node;
    const struct rp_file_entry *entry = NULL;
    size_t count = rp_manifest_page(node->manifest, rp_buffer_view(&scrub->cursor), &entry, 1);
    rp_buffer_reset(&scrub->cursor);
    if (count != 0) { /* without memory it starts from the beginning, later */
        rp_ignore(rp_buffer_append(&scrub->cursor, entry->path));
    }
    return entry;
}

static void on_timer(void *context)
{
    struct node_scrub *scrub = context;
    struct rp_node *node = scrub->node;
    if (!scrub->is_hurried && node_now(node) < due_ns(scrub)) {
        wait_on(scrub);
        return;
    }
    const struct rp_file_entry *entry = take_next(scrub);
    scrub->is_hurried = scrub->is_hurried && entry != NULL;
    bool is_due = entry != NULL && rp_presence_holds(node->presence, entry) &&
                  node_file_ask(node, NODE_USE_SCRUB, entry->path) == NODE_FILE_FREE;
    if (is_due) {
        scrub->entry = entry;
        node_check_again(&scrub->check, entry);
        return;
    }
    rp_file_entry_release(entry);
    arm(scrub);
}

/* ---- Names --------------------------------------------------------------------------------------- */

/* Names on the disk, without gaps from the cursor on. */
struct listing {
    const struct rp_store_list_item *item, *end;
    struct rp_view last; /* it tells nothing of what comes after; empty: it goes to the end */
    bool is_held_up;     /* the queue of pulls is full */
};

/* To be asked in path order. */
static bool is_listed(struct listing *listing, const struct rp_file_entry *entry)
{
    while (listing->item < listing->end) {
        const struct rp_store_list_item *item = listing->item;
        const int order = rp_view_compare(item->path, entry->path);
        listing->item += order <= 0;
        if (order >= 0) {
            return order == 0 && item->size_bytes == (uint64_t)entry->size_bytes;
        }
    }
    return false;
}

/* Returns how many entries it has compared, from the first on. What is known to be missing is left to
 * the rescans. */
static size_t compare(struct rp_node *node, struct listing *listing,
                      const struct rp_file_entry *const *entries, size_t count)
{
    size_t row = 0;
    while (row < count && !listing->is_held_up) {
        const struct rp_file_entry *entry = entries[row];
        const bool is_missing = !is_listed(listing, entry);
        if (is_missing && listing->last.length_bytes > 0 &&
            rp_view_compare(entry->path, listing->last) > 0) {
            break;
        }
        if (is_missing && rp_presence_holds(node->presence, entry)) {
            check_anew(node, entry);
            listing->is_held_up = !node_walk_has_room(node);
        }
        row += 1;
    }
    return row;
}

static void list_names(void *context);

static void go_on_after(struct node_scrub *scrub, struct rp_view path, bool is_held_up)
{
    rp_buffer_reset(&scrub->names_cursor);
    if (path.length_bytes == 0 || rp_buffer_append(&scrub->names_cursor, path) != 0) {
        node_arm_after(scrub->node, &scrub->names_timer,
                       scrub->node->traits->limits.names_s * RP_NS_PER_S);
    } else if (is_held_up) {
        node_arm_after(scrub->node, &scrub->names_timer, RP_WALK_PAUSE_NS);
    } else {
        list_names(scrub);
    }
}

static void on_listed(void *owner, int error)
{
    struct node_scrub *scrub = owner;
    struct rp_node *node = scrub->node;
    const struct rp_store_request *list = &scrub->names_call.request;
    const struct rp_file_entry *page[RP_WALK_PAGE_MAX];
    struct rp_view last = rp_view_make(NULL, 0);
    if (node->is_dead || node->phase != NODE_RUNNING) {
        return;
    }
    if (error != 0) { /* the disk may be better next time */
        go_on_after(scrub, last, false);
        return;
    }
    struct listing listing = {.item = list->items, .end = list->items + list->item_count};
    if (list->has_more && list->item_count > 0) {
        listing.last = listing.end[-1].path;
    }
    size_t count = rp_manifest_page(node->manifest, rp_buffer_view(&scrub->names_cursor), page,
                                    node->traits->limits.page_size);
    size_t taken = compare(node, &listing, page, count);
    if (taken < count && !listing.is_held_up) {
        last = listing.last;
    } else if (taken < count || count == node->traits->limits.page_size) {
        last = page[taken - 1]->path;
    }
    go_on_after(scrub, last, listing.is_held_up);
    rp_file_entries_release(page, count);
}

static void list_names(void *context)
{
    struct node_scrub *scrub = context;
    const struct rp_unchanged_port *port = &scrub->node->ports.unchanged;
    if (port->has_believed_files != NULL && port->has_believed_files(port->state)) {
        go_on_after(scrub, rp_view_make(NULL, 0), false); /* The listing would find nothing. */
        return;
    }
    NODE_STORE(list, &scrub->names_call, on_listed, rp_view_make(NULL, 0),
               rp_buffer_view(&scrub->names_cursor), scrub->node->traits->limits.page_size);
}

/* ---- For others ---------------------------------------------------------------------------------- */

static bool is_watching(const struct rp_node *node)
{
    return node->traits->scrub == RP_SCRUB_INTERVAL && node->config.is_replication_enabled;
}

static bool is_reading(const struct rp_node *node)
{
    return is_watching(node) && node->config.scrub_interval_ns != 0;
}

/* Where one file is gone, others may be: the names are looked at now. */
void rp_node_missed(struct rp_node *node, struct rp_view path, struct rp_view sha256)
{
    if (node->phase != NODE_RUNNING || !is_watching(node)) {
        return;
    }
    struct node_scrub *scrub = node->scrub;
    const struct rp_file_entry *entry = rp_manifest_file(node->manifest, path);
    if (entry != NULL && rp_view_equal(entry->sha256, sha256) && node_walk_has_room(node) &&
        node_pull_recheck(node, entry) && !scrub->names_call.is_in_flight) {
        node_arm_after(node, &scrub->names_timer, 0);
    }
}

void node_scrub_start(struct rp_node *node)
{
    if (is_watching(node)) {
        node_arm_after(node, &node->scrub->names_timer, node->traits->limits.names_s * RP_NS_PER_S);
    }
    if (is_reading(node)) {
        arm(node->scrub);
    }
}

void rp_node_scrub(struct rp_node *node)
{
    struct node_scrub *scrub = node->scrub;
    if (node->is_dead || node->phase != NODE_RUNNING || !is_reading(node)) {
        return;
    }
    /* From the first path to the last, however many are registered meanwhile. */
    scrub->is_hurried = true;
    rp_buffer_reset(&scrub->cursor);
    if (scrub->entry == NULL) {
        node_disarm(node, &scrub->timer);
        arm(scrub);
    }
}

void node_scrub_stop(struct rp_node *node)
{
    node_disarm(node, &node->scrub->timer);
    node_disarm(node, &node->scrub->names_timer);
    node_call_cancel(&node->scrub->names_call);
    if (node->scrub->entry != NULL) {
        node_check_cancel(&node->scrub->check);
    }
}

bool node_scrub_is_idle(const struct rp_node *node)
{
    return node->scrub->entry == NULL && !node->scrub->names_call.is_in_flight;
}

bool node_scrub_is_requested(const struct rp_node *node)
{
    return node->scrub->entry != NULL && node->scrub->is_hurried;
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_scrub *scrub = state;
    node->scrub = scrub;
    scrub->node = node;
    node->scrub_all = rp_node_scrub;
    node_timer_init(&scrub->timer, on_timer, scrub);
    rp_buffer_init(&scrub->cursor, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    node_check_init(&scrub->check, node, on_checked, scrub);
    node_call_init(&scrub->names_call, node, scrub);
    node_timer_init(&scrub->names_timer, list_names, scrub);
    rp_buffer_init(&scrub->names_cursor, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    return 0;
}

static void clear_part(struct rp_node *node)
{
    struct node_scrub *scrub = node->scrub;
    rp_file_entry_release(scrub->entry);
    node_check_clear(&scrub->check);
    rp_buffer_clear(&scrub->cursor);
    rp_buffer_clear(&scrub->names_cursor);
}

const struct node_part NODE_SCRUB_PART = {sizeof(struct node_scrub), init_part, clear_part};
