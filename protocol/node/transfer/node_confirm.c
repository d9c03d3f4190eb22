#include "protocol/node/transfer/node_confirm.h"

#include "protocol/base/list.h"
#include "protocol/node/node_context.h"
#include "protocol/node/transfer/node_fetch.h"

/* The pause between two searches for a second copy doubles within these bounds. */
#define PAUSE_MIN_NS (10 * RP_NS_PER_MS)
#define PAUSE_MAX_NS (500 * RP_NS_PER_MS)
/* A search skips a peer that has not answered in this time. */
#define ANSWER_NS (2 * RP_NS_PER_S)

struct node_confirmation {
    struct rp_node *node;
    struct node_confirm_request request;
    int error; /* the answer that `end_timer` gives */
    struct rp_timer end_timer, search_timer;
    struct node_ask search;
    rp_time_ns pause_ns;
    struct node_confirmation *previous, *next;
};

static void answer(void *context)
{
    struct node_confirmation *confirmation = context;
    struct rp_node *node = confirmation->node;
    const struct node_confirm_request request = confirmation->request;
    const int error = confirmation->error;
    node_disarm(node, &confirmation->end_timer);
    node_disarm(node, &confirmation->search_timer);
    node_ask_clear(&confirmation->search);
    RP_LIST_REMOVE(node->confirmations, confirmation);
    rp_release(node->ports.alloc, confirmation);
    request.done(request.owner, error);
    if (node->is_stopping) {
        node_kick(node); /* The stop may wait for this flush. */
    }
}

/* The client gets its answer from an event of its own, because it may flush again at once. */
static void conclude(struct node_confirmation *confirmation, int error)
{
    confirmation->error = error;
    confirmation->request.sha256 = rp_view_make(NULL, 0);
    node_disarm(confirmation->node, &confirmation->search_timer);
    node_arm_after(confirmation->node, &confirmation->end_timer, 0);
}

/* ---- The second copy ---------------------------------------------------------------------------- */

static void on_search_ended(void *owner, enum node_ask_answer found)
{
    struct node_confirmation *confirmation = owner;
    if (found == NODE_ASK_HELD) {
        conclude(confirmation, 0);
        return;
    }
    node_arm_after(confirmation->node, &confirmation->search_timer, confirmation->pause_ns);
    confirmation->pause_ns =
        confirmation->pause_ns < PAUSE_MAX_NS / 2 ? 2 * confirmation->pause_ns : PAUSE_MAX_NS;
}

static bool is_reached(void *, const struct rp_peer *peer)
{
    return peer->is_reached;
}

/* Searches for the version that the manifest lists now, which has the flush's rows or has replaced them. A file that is
 * not listed was deleted, or was merged into one that a peer has (behaviour.md 12.2). */
static void search(void *context)
{
    struct node_confirmation *confirmation = context;
    struct rp_node *node = confirmation->node;
    const struct rp_file_entry *entry =
        rp_manifest_file(node->manifest, confirmation->request.path);
    node_arm_after(node, &confirmation->search_timer, ANSWER_NS);
    if (node_ask_is_open(&confirmation->search)) {
        node_fetch_break(&confirmation->search.fetch);
    } else if (entry != NULL) {
        node_ask_begin(&confirmation->search, entry);
    } else {
        conclude(confirmation, 0);
    }
}

/* ---- The registration --------------------------------------------------------------------------- */

static void on_registered(struct node_confirmation *confirmation)
{
    confirmation->request.sha256 = rp_view_make(NULL, 0);
    if (node_needs_second_copy(confirmation->node)) {
        node_arm_after(confirmation->node, &confirmation->search_timer, PAUSE_MIN_NS);
    } else {
        conclude(confirmation, 0);
    }
}

static void on_registration_ended(struct rp_node *node, const struct rp_file_record *file,
                                  int error)
{
    for (struct node_confirmation *each = node->confirmations; each != NULL; each = each->next) {
        if (!rp_view_equal(each->request.sha256, file->sha256) ||
            !rp_view_equal(each->request.path, file->path)) {
            continue;
        }
        /* Only the request's own earlier effect overtakes a plain flush, and that needs a second copy too. */
        if (error == 0 || (error == RP_ERR_OVERTAKEN && file->lineage.hashes.length_bytes == 0)) {
            on_registered(each);
        } else {
            conclude(each, error);
        }
    }
}

static void begin_confirmation(struct rp_node *node, struct node_confirm_request request)
{
    RP_ASSERT(!node_is_ended(node));
    struct node_confirmation *confirmation =
        rp_allocate_zeroed(node->ports.alloc, sizeof *confirmation);
    if (confirmation == NULL) {
        request.done(request.owner, RP_ERR_NOMEM);
        return;
    }
    *confirmation = (struct node_confirmation){
        .node = node, .request = request, .error = RP_ERR_TIMEOUT, .pause_ns = PAUSE_MIN_NS};
    node_timer_init(&confirmation->end_timer, answer, confirmation);
    node_timer_init(&confirmation->search_timer, search, confirmation);
    node_ask_init(&confirmation->search, node, on_search_ended, confirmation);
    confirmation->search.may_ask = is_reached;
    RP_LIST_ADD(node->confirmations, confirmation);
    node_arm_after(node, &confirmation->end_timer, RP_CONFIRM_TIMEOUT_NS);
    if (request.sha256.length_bytes == 0) {
        on_registered(confirmation);
    }
}

/* ---- The part ----------------------------------------------------------------------------------- */

bool node_confirm_is_idle(const struct rp_node *node)
{
    return node->confirmations == NULL;
}

void node_confirm_cancel(struct rp_node *node)
{
    while (node->confirmations != NULL) {
        node->confirmations->error = RP_ERR_STOPPED;
        answer(node->confirmations);
    }
}

static int init_part(struct rp_node *node, void *)
{
    node->confirm = begin_confirmation;
    node->registration_ended = on_registration_ended;
    return 0;
}

const struct node_part NODE_CONFIRM_PART = {0, init_part, node_confirm_cancel};
