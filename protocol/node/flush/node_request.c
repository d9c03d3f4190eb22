#include "protocol/base/list.h"
#include "protocol/node/flush/node_flush_internal.h"

/* Admits signed requests, so that a repeated one overwrites or deletes nothing (behaviour.md 1.10).
 *
 *   stat -> read barrier -> wait for the node's own flushes of the path -> the caller flushes or deletes
 *
 * After the barrier the manifest shows whether the request has taken effect before. Without a barrier only a new file
 * is admitted, which overwrites nothing. If that request is a duplicate, its registration is dropped later. */

#define POLL_NS  (2 * RP_NS_PER_MS)
#define LIMIT_NS (3 * RP_NS_PER_S)
/* A new file waits this long for the barrier. A deletion waits this long for a file that is not in the manifest,
 * since another writer may be registering it. */
#define NEW_FILE_NS RP_NS_PER_S

struct node_request {
    struct rp_node *node;
    struct rp_signed_request *request; /* borrowed from the caller */
    rp_time_ns begun_ns;
    bool is_on_disk, is_current;
    struct rp_timer timer;
    struct node_call stat;
    struct node_consensus_call barrier;
    struct node_request *previous, *next;
};

static void on_duplicate_confirmed(void *owner, int error)
{
    struct rp_signed_request *request = owner;
    request->done(request, error == 0 ? RP_ERR_OVERTAKEN : error);
}

static void finish(struct node_request *waiting, int error)
{
    struct rp_node *node = waiting->node;
    struct rp_signed_request *request = waiting->request;
    node_disarm(node, &waiting->timer);
    RP_LIST_REMOVE(node->flushes->requests, waiting);
    rp_release(node->ports.alloc, waiting);
    /* The client takes a duplicate for a success, although its first attempt may have found no second copy. */
    if (error == RP_ERR_OVERTAKEN && !request->is_delete && node_needs_second_copy(node)) {
        node->confirm(node, (struct node_confirm_request){.path = request->path,
                                                          .done = on_duplicate_confirmed,
                                                          .owner = request});
    } else {
        request->done(request, error);
    }
}

static void advance(void *context)
{
    struct node_request *waiting = context;
    struct rp_node *node = waiting->node;
    const struct rp_signed_request *request = waiting->request;
    if (node->phase != NODE_RUNNING) {
        finish(waiting, RP_ERR_STOPPED);
        return;
    }
    const rp_time_ns waited_ns = node_now(node) - waiting->begun_ns;
    const bool is_registered = rp_manifest_file(node->manifest, request->path) != NULL;
    const bool is_idle = !node_flush_is_path_busy(node, request->path);
    const bool is_new_file =
        !request->is_delete && is_idle && !is_registered && !waiting->is_on_disk;
    const bool is_awaited = request->is_delete && !is_registered && waited_ns < NEW_FILE_NS;
    const rp_time_ns new_file_ns = request->skips_barrier ? 0 : NEW_FILE_NS;
    const rp_time_ns limit_ns = is_new_file ? new_file_ns : LIMIT_NS;

    if (rp_manifest_has_request(node->manifest, request->request_id)) {
        finish(waiting, RP_ERR_OVERTAKEN);
    } else if (!waiting->is_current && node_consensus_status(node).has_leader &&
               waited_ns < limit_ns) {
        NODE_CONSENSUS(read_index, &waiting->barrier, waiting->begun_ns + limit_ns);
    } else if (is_new_file || (waiting->is_current && is_idle && !is_awaited)) {
        finish(waiting, 0);
    } else if (waited_ns >= LIMIT_NS) {
        finish(waiting, waiting->is_current ? RP_ERR_TIMEOUT : RP_ERR_NO_LEADER);
    } else {
        node_arm_after(node, &waiting->timer, POLL_NS);
    }
}

static void on_barrier(void *owner, int error)
{
    struct node_request *waiting = owner;
    waiting->is_current = error == 0;
    if (error == 0 || waiting->node->phase != NODE_RUNNING) {
        advance(waiting);
    } else {
        node_arm_after(waiting->node, &waiting->timer, POLL_NS);
    }
}

/* The manifest of a node that has just started may lack files that are on its disk. */
static void on_stat(void *owner, int error)
{
    struct node_request *waiting = owner;
    waiting->is_on_disk = error != 0 || waiting->stat.request.stat.is_present;
    advance(waiting);
}

void rp_node_admit_request(struct rp_node *node, struct rp_signed_request *request)
{
    if (node->phase != NODE_RUNNING) {
        request->done(request, RP_ERR_STOPPED);
        return;
    }
    if (!request->is_delete && node->traits->deletion_memory == RP_DELETIONS_FORGOTTEN) {
        request->done(request, 0);
        return;
    }
    struct node_request *waiting = rp_allocate_zeroed(node->ports.alloc, sizeof *waiting);
    if (waiting == NULL) {
        request->done(request, RP_ERR_NOMEM);
        return;
    }
    waiting->node = node;
    waiting->request = request;
    waiting->begun_ns = node_now(node);
    node_timer_init(&waiting->timer, advance, waiting);
    node_call_init(&waiting->stat, node, waiting);
    node_consensus_call_init(&waiting->barrier, node, on_barrier, waiting);
    RP_LIST_ADD(node->flushes->requests, waiting);
    if (request->is_delete) {
        advance(waiting);
    } else {
        NODE_STORE(stat, &waiting->stat, on_stat, request->path);
    }
}

void node_requests_cancel(struct rp_node *node)
{
    for (struct node_request *waiting = node->flushes->requests, *next; waiting != NULL;
         waiting = next) {
        next = waiting->next;
        if (waiting->stat.is_in_flight) {
            node_call_cancel(&waiting->stat);
        } else if (!waiting->barrier.is_in_flight) {
            finish(waiting, RP_ERR_STOPPED);
        }
    }
}
