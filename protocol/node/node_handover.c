#include "protocol/node/node_files.h"
#include "protocol/node/node_flush.h"
#include "protocol/node/node_membership_internal.h"
#include "protocol/node/node_pull.h"

/* Before it leaves, a node hands over what only it holds (behaviour.md 13.4).
 *
 * Nobody keeps a list of such files: copies go with their disks, and lists would not outlive a crash. The
 * node asks one peer after the other, in a heartbeat, which files of the manifest that peer lacks. What a
 * peer does not lack is safe. So one short answer tells of any number of files, whoever wrote them.
 *
 *   begin -> ask the first peer --it has all that we have--> over
 *              | it lacks files that are on our disk
 *            ask the others, pause, ask again; meanwhile the peers fetch, as they always do --> over
 *              | nobody takes anything over (all others stop, too, or none answers)
 *            over
 *
 * Older releases do not say what they lack, so no stop waits for them. */

#define PAUSE_FIRST_NS (10 * RP_NS_PER_MS)
#define PAUSE_MAX_NS   (500 * RP_NS_PER_MS)

struct node_handover {
    struct rp_node *node;
    rp_time_ns began_ns, pause_ns;
    uint64_t registered_index; /* peers that have applied less do not know all our files */
    /* A round, in which every healthy peer is asked once. */
    uint64_t born_sequence;           /* peers before it were asked */
    size_t asked_count, open_count;   /* questions */
    size_t taker_count, silent_count; /* answers, and their lack */
    /* What no peer has, as far as we know. */
    const struct rp_file_entry **files; /* owned, and each reference; in path order */
    size_t file_count, looked_count;    /* the first list is compared with our disk */
    struct rp_timer timer;
    struct node_consensus_call index_call;
    struct node_call look_call;
    bool has_index;
    bool is_registered; /* `registered_index` covers all that this node has flushed */
    bool has_files;     /* some peer told what it lacks */
    bool is_looking;
    bool was_cut_off;      /* when it began */
    bool follows_goodbye;  /* a peer had left just before */
    bool is_without_taker; /* the round before had none */
    bool is_over;
};

/* ---- The MAC of an answer (wire.md 8.8) ----------------------------------------------------------- */

/* The numbers and paths of an answer; no path has a NUL. Errors: RP_ERR_NOMEM, RP_ERR_TOO_LARGE. */
static int write_statement(struct rp_buffer *text_out, const struct rp_heartbeat_ack *ack)
{
    rp_buffer_reset(text_out);
    int error = rp_json_append_uint(text_out, ack->applied_index);
    if (error == 0) {
        error = rp_buffer_append_byte(text_out, ack->is_lacking_more ? '+' : '.');
    }
    for (size_t row = 0; error == 0 && row < ack->lacking_count; row += 1) {
        error = rp_buffer_append_byte(text_out, 0);
        if (error == 0) {
            error = rp_buffer_append(text_out, ack->lacking[row].path);
        }
    }
    return error;
}

static struct rp_auth_tuple tuple_of(const struct rp_node *node, const struct rp_heartbeat_ack *ack)
{
    struct rp_auth_tuple tuple = {
        .kind = RP_AUTH_LACKING,
        .node_id = ack->node_id,
        .cluster = node_cluster(node),
        .timestamp = ack->auth_timestamp,
        .command = rp_buffer_view(&node->command),
    };
    return tuple;
}

/* An old answer does no harm: what a peer had once, as of an index, it has. */
static bool is_authentic(struct rp_node *node, const struct rp_heartbeat_ack *ack)
{
    if (write_statement(&node->command, ack) != 0) {
        return false;
    }
    struct rp_auth_tuple tuple = tuple_of(node, ack);
    return rp_auth_check(node->auth, &tuple, ack->auth_hmac, node_wall_s(node),
                         RP_MAC_TOLERANCE_S) == RP_AUTH_OK;
}

static int sign(struct rp_node *node, struct rp_heartbeat_ack *ack)
{
    char *mac = rp_arena_allocate(&node->scratch, RP_SHA256_HEX);
    int error = mac == NULL ? RP_ERR_NOMEM : write_statement(&node->command, ack);
    if (error != 0) {
        return error;
    }
    ack->auth_timestamp = node_wall_s(node);
    struct rp_auth_tuple tuple = tuple_of(node, ack);
    ack->auth_hmac = rp_view_make(mac, RP_SHA256_HEX);
    return rp_auth_sign(node->auth, &tuple, mac);
}

/* ---- The list ----------------------------------------------------------------------------------- */

static void drop_file(struct node_handover *handover, size_t row)
{
    rp_file_entry_release(handover->files[row]);
    handover->file_count -= 1;
    memmove(&handover->files[row], &handover->files[row + 1],
            (handover->file_count - row) * sizeof(void *));
}

static void drop_all(struct node_handover *handover)
{
    while (handover->file_count > 0) {
        drop_file(handover, handover->file_count - 1);
    }
    rp_release(handover->node->ports.alloc, (void *)handover->files);
    handover->files = NULL;
}

/* A file that our manifest does not know is not ours, unless the peer's manifest is newer. */
static void begin_list(struct node_handover *handover, const struct rp_heartbeat_ack *ack)
{
    const struct rp_manifest *manifest = handover->node->manifest;
    handover->files =
        rp_allocate(handover->node->ports.alloc, (ack->lacking_count + 1) * sizeof(void *));
    if (handover->files == NULL) {
        return;
    }
    handover->has_files = true;
    for (size_t row = 0; row < ack->lacking_count; row += 1) {
        const struct rp_file_entry *entry = rp_manifest_file(manifest, ack->lacking[row].path);
        if (entry != NULL) {
            handover->files[handover->file_count++] = rp_file_entry_retain(entry);
        } else if (ack->applied_index > rp_manifest_applied_index(manifest)) {
            handover->has_files = false;
        }
    }
    if (!handover->has_files) {
        drop_all(handover);
    }
}

/* Both lists are in path order. */
static void shorten_list(struct node_handover *handover, const struct rp_heartbeat_ack *ack)
{
    size_t lacking = 0;
    for (size_t row = 0; row < handover->file_count;) {
        struct rp_view path = handover->files[row]->path;
        while (lacking < ack->lacking_count &&
               rp_view_compare(ack->lacking[lacking].path, path) < 0) {
            lacking += 1;
        }
        if (lacking < ack->lacking_count && rp_view_equal(ack->lacking[lacking].path, path)) {
            row += 1;
        } else {
            drop_file(handover, row);
        }
    }
}

/* ---- Our disk ------------------------------------------------------------------------------------- */

static void go_on(struct node_handover *handover);
static void on_stated(void *owner, int error);

/* What we do not have we cannot hand over. */
static void look(struct node_handover *handover)
{
    struct rp_node *node = handover->node;
    handover->is_looking = handover->looked_count < handover->file_count;
    if (handover->is_looking) {
        node->ports.store.stat(node->ports.store.state,
                               node_call_begin(&handover->look_call, on_stated),
                               handover->files[handover->looked_count]->path);
    }
}

static void on_stated(void *owner, int error)
{
    struct node_handover *handover = owner;
    struct rp_node *node = handover->node;
    if (handover->is_over || node_is_ended(node)) {
        return;
    }
    enum rp_presence_verdict verdict = rp_presence_judge(
        node->presence, handover->files[handover->looked_count], &handover->look_call.request.stat);
    if (error == 0 && (verdict == RP_PRESENCE_ABSENT || verdict == RP_PRESENCE_DAMAGED)) {
        drop_file(handover, handover->looked_count);
    } else {
        handover->looked_count += 1;
    }
    look(handover);
    go_on(handover);
    node_stop_advance(node);
}

/* ---- Questions ------------------------------------------------------------------------------------ */

static void take_answer(struct node_handover *handover, const struct rp_heartbeat_ack *ack)
{
    const struct rp_peer *peer = rp_peers_get(handover->node->peers, ack->node_id);
    if (peer != NULL && !peer->is_bound_fetch) {
        return; /* an older release does not tell */
    }
    if (!is_authentic(handover->node, ack)) {
        handover->silent_count += 1;
        return;
    }
    if (ack->applied_index == 0) {
        return;
    }
    handover->taker_count += 1;
    if (ack->applied_index < handover->registered_index || ack->is_lacking_more ||
        handover->is_looking) {
        return; /* asked again */
    }
    if (handover->has_files) {
        shorten_list(handover, ack);
    } else {
        begin_list(handover, ack);
        look(handover);
    }
}

static void on_answered(void *owner, int error, const struct rp_frame *reply)
{
    struct node_handover *handover = owner;
    struct rp_node *node = handover->node;
    struct rp_message message;
    handover->open_count -= 1;
    rp_arena_reset(&node->scratch);
    if (error == 0 &&
        rp_message_decode(node->traits, reply->type, reply->payload, &node->scratch, &message) ==
            0 &&
        message.type == RP_MSG_HEARTBEAT_ACK) {
        take_answer(handover, &message.as.heartbeat_ack);
    } else {
        handover->silent_count += 1;
    }
    go_on(handover);
}

static void on_let_go(void *owner)
{
    struct node_handover *handover = owner;
    handover->open_count -= 1;
}

/* In the order in which they became known. The health of a peer that has gone is told late, so one that
 * answered no dial is left out as long as others answer. */
static const struct rp_peer *next_peer(struct node_handover *handover, size_t *cursor)
{
    const struct rp_peer *peer;
    while ((peer = rp_peers_next(handover->node->peers, cursor)) != NULL) {
        if (peer->is_self || peer->state != RP_PEER_HEALTHY || peer->address.length_bytes == 0 ||
            peer->born_sequence < handover->born_sequence) {
            continue;
        }
        handover->born_sequence = peer->born_sequence + 1;
        if (peer->is_reached || handover->is_without_taker) {
            return peer;
        }
        handover->silent_count += 1;
    }
    return NULL;
}

static void ask(struct node_handover *handover, const struct rp_peer *peer)
{
    struct node_exchange_spec spec = {
        .address = peer->address,
        .dial_timeout_ns = RP_HEARTBEAT_TIMEOUT_NS,
        .reply_timeout_ns = RP_HEARTBEAT_TIMEOUT_NS,
        .done = on_answered,
        .let_go = on_let_go,
        .owner = handover,
    };
    handover->asked_count += 1;
    if (node_heartbeat_encode(handover->node, true, &spec.frame) == 0 &&
        node_exchange_begin(handover->node, &spec) == 0) {
        handover->open_count += 1;
    }
}

/* ---- Rounds --------------------------------------------------------------------------------------- */

static void begin_round(void *context)
{
    struct node_handover *handover = context;
    handover->born_sequence = handover->asked_count = 0;
    handover->taker_count = handover->silent_count = 0;
    go_on(handover);
    node_stop_advance(handover->node);
}

/* Whoever does not answer by the time of a heartbeat is gone. A node that was cut off has to join first. */
static bool is_patient(const struct node_handover *handover)
{
    const struct rp_node *node = handover->node;
    rp_time_ns patience_ns =
        node->config.health_check_interval_ns * (handover->was_cut_off ? 2 : 1);
    return node_now(node) - handover->began_ns < patience_ns;
}

/* A rollout without a probe ends pods as soon as their successors have started. These need a leader to join, and may
 * lose a dial to the address of the pod that has left. */
static bool awaits_successor(const struct node_handover *handover)
{
    const struct rp_node *node = handover->node;
    return handover->follows_goodbye && handover->asked_count == 0 &&
           node_consensus_status(node).has_leader && rp_manifest_file_count(node->manifest) > 0 &&
           node_now(node) - handover->began_ns < RP_SUCCESSOR_NS;
}

static void wait_a_while(struct node_handover *handover)
{
    node_arm_after(handover->node, &handover->timer, handover->pause_ns);
    handover->pause_ns *= 2;
    handover->pause_ns = handover->pause_ns < PAUSE_MAX_NS ? handover->pause_ns : PAUSE_MAX_NS;
}

static void end_round(struct node_handover *handover)
{
    bool is_behind =
        rp_manifest_applied_index(handover->node->manifest) < handover->registered_index;
    bool is_doubtful = handover->silent_count > 0 || is_behind || handover->was_cut_off;
    handover->is_without_taker = handover->taker_count == 0;
    if (handover->is_without_taker && !(is_doubtful && is_patient(handover)) &&
        !awaits_successor(handover)) {
        handover->is_over = true;
    } else {
        wait_a_while(handover);
    }
}

/* A node that has just started may know neither its peers nor what an earlier life registered. */
static void ask_index(struct node_handover *handover)
{
    struct rp_node *node = handover->node;
    node->ports.consensus.read_index(node->ports.consensus.state,
                                     node_consensus_call_begin(&handover->index_call),
                                     node_now(node) + node->config.health_check_interval_ns);
}

static void on_index(void *owner, int error)
{
    struct node_handover *handover = owner;
    if (handover->is_over || node_is_ended(handover->node)) {
        return;
    }
    handover->has_index = error == 0 || !is_patient(handover);
    if (error == 0) {
        handover->registered_index = handover->index_call.request.index;
    }
    if (handover->has_index) {
        go_on(handover);
    } else {
        wait_a_while(handover);
    }
    node_stop_advance(handover->node);
}

/* What is registered from here on belongs to the next list. */
static void cover_registered(struct node_handover *handover)
{
    struct rp_node *node = handover->node;
    drop_all(handover);
    handover->has_files = false;
    handover->is_registered = node_registrar_is_stopped(node);
    handover->registered_index = rp_manifest_applied_index(node->manifest);
}

/* Mostly the first peer has everything. If not, all others are asked at once. */
static void go_on(struct node_handover *handover)
{
    if (handover->is_over || handover->is_looking) {
        return;
    }
    bool is_safe = handover->has_files && handover->file_count == 0;
    handover->is_over = is_safe && handover->is_registered;
    if (handover->is_over || handover->open_count > 0) {
        return;
    }
    if (is_safe) {
        cover_registered(handover);
        wait_a_while(handover);
        return;
    }
    if (!handover->has_index) {
        ask_index(handover);
        return;
    }
    bool is_first = handover->asked_count == 0;
    size_t cursor = 0;
    const struct rp_peer *peer;
    while (!(is_first && handover->asked_count > 0) &&
           (peer = next_peer(handover, &cursor)) != NULL) {
        ask(handover, peer);
    }
    if (handover->open_count == 0) {
        end_round(handover);
    }
}

/* ---- Begin and end -------------------------------------------------------------------------------- */

/* Kubernetes ends a pod that it has given up as soon as its machine is back, and the disk goes with it. */
static bool is_cut_off(const struct rp_node *node)
{
    size_t cursor = 0, silent_count = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        if (!peer->is_self && peer->state == RP_PEER_HEALTHY) {
            return false;
        }
        silent_count += peer->state == RP_PEER_UNHEALTHY || peer->state == RP_PEER_DEAD;
    }
    return silent_count > 0 && !node_consensus_status(node).has_leader;
}

/* A goodbye is the last heartbeat of its sender. */
static bool has_peer_just_left(const struct rp_node *node)
{
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        if (peer->state == RP_PEER_LEAVING && peer->has_heartbeat &&
            node_now(node) - peer->last_heartbeat_ns < RP_SUCCESSOR_NS) {
            return true;
        }
    }
    return false;
}

void node_handover_begin(struct rp_node *node)
{
    struct node_handover *handover = node->handover;
    handover->began_ns = node_now(node);
    handover->pause_ns = PAUSE_FIRST_NS;
    cover_registered(handover);
    handover->has_index = node_is_manifest_current(node);
    handover->is_over = node->config.shutdown_timeout_ns == 0 ||
                        !node->config.is_replication_enabled || node->auth == NULL;
    handover->was_cut_off = !handover->is_over && is_cut_off(node);
    handover->follows_goodbye = has_peer_just_left(node);
    if (handover->was_cut_off) {
        node_discovery_again(node);
    }
    go_on(handover);
}

bool node_handover_is_over(const struct rp_node *node)
{
    return node->handover->is_over;
}

static void tell(struct node_handover *handover)
{
    struct rp_node *node = handover->node;
    bool is_late = !handover->is_over;
    for (size_t row = 0; row < handover->file_count; row += 1) {
        node_see_entry(node, RP_SEE_LEFT_ALONE, handover->files[row], 0, 0, 0);
    }
    if (is_late || handover->file_count > 0) {
        node_log(node, RP_LOG_WARN, "this node stops with files that no other node has");
    } else if (handover->was_cut_off && !(handover->has_files && handover->is_registered)) {
        node_log(
            node, RP_LOG_WARN,
            "this node stops while it is cut off: its disk may hold files that no other node has");
    }
    NODE_SEE(node, .kind = RP_SEE_HANDOVER_END, .value = handover->file_count,
             .value2 = handover->taker_count, .error = is_late ? RP_ERR_TIMEOUT : 0);
}

void node_handover_end(struct rp_node *node)
{
    struct node_handover *handover = node->handover;
    tell(handover);
    handover->is_over = true;
    node_disarm(node, &handover->timer);
    node_call_cancel(&handover->look_call);
    drop_all(handover);
}

/* ---- The other side ------------------------------------------------------------------------------- */

#define PAGE_MAX 128
/* Of all paths in an answer. It has to fit into a frame, where JSON may take six bytes for one. */
#define PATHS_BYTES_MAX (RP_FRAME_LENGTH_MAX / 8)

/* How far an answer has come. */
struct listing {
    struct rp_view cursor; /* borrowed from the manifest */
    size_t paths_bytes;
};

static void add_file(struct rp_node *node, struct rp_heartbeat_ack *ack, struct listing *listing)
{
    listing->paths_bytes += listing->cursor.length_bytes;
    if (ack->lacking == NULL) {
        ack->lacking = rp_arena_allocate(&node->scratch, RP_LACKING_MAX * sizeof *ack->lacking);
    }
    if (ack->lacking == NULL || ack->lacking_count == RP_LACKING_MAX ||
        listing->paths_bytes > PATHS_BYTES_MAX) {
        ack->is_lacking_more = true;
    } else {
        ack->has_lacking = true;
        ack->lacking[ack->lacking_count++].path = listing->cursor;
    }
}

/* Adds what is missing of a page. False: the manifest has come to its end, or there is no room. */
static bool add_page(struct rp_node *node, struct rp_heartbeat_ack *ack, struct listing *listing)
{
    const struct rp_file_entry *page[PAGE_MAX];
    size_t count = rp_manifest_page(node->manifest, listing->cursor, page, PAGE_MAX);
    for (size_t row = 0; row < count; row += 1) {
        listing->cursor = page[row]->path;
        if (!rp_presence_holds(node->presence, page[row])) {
            add_file(node, ack, listing);
        }
        rp_file_entry_release(page[row]);
    }
    return count == PAGE_MAX && !ack->is_lacking_more;
}

/* Also who takes nothing over says so with a MAC. An answer that cannot get one counts for none. */
void node_handover_answer(struct rp_node *node, struct rp_heartbeat_ack *ack)
{
    struct listing listing = {0};
    if (node->auth == NULL) {
        return;
    }
    if (!node->is_stopping && node->config.is_replication_enabled) {
        /* A node that has just joined has applied nothing, and 0 would say that it takes nothing over. */
        uint64_t applied_index = rp_manifest_applied_index(node->manifest);
        ack->applied_index = applied_index == 0 ? 1 : applied_index;
        while (add_page(node, ack, &listing)) {
        }
    }
    rp_ignore(sign(node, ack));
    if (ack->has_lacking) {
        node_pull_hope(node); /* what was given up may be had for the last time */
    }
}

/* ---- Making and freeing --------------------------------------------------------------------------- */

int node_handover_init(struct rp_node *node)
{
    struct node_handover *handover = rp_allocate_zeroed(node->ports.alloc, sizeof *handover);
    if (handover == NULL) {
        return RP_ERR_NOMEM;
    }
    handover->node = node;
    node_timer_init(&handover->timer, begin_round, handover);
    node_call_init(&handover->look_call, node, on_stated, handover);
    node_consensus_call_init(&handover->index_call, node, on_index, handover);
    node->handover = handover;
    return 0;
}

void node_handover_clear(struct rp_node *node)
{
    if (node->handover != NULL) {
        node_disarm(node, &node->handover->timer);
        drop_all(node->handover);
        rp_release(node->ports.alloc, node->handover);
    }
}
