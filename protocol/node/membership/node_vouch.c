#include "protocol/node/files/node_files.h"
#include "protocol/node/files/node_presence.h"
#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/node/transfer/node_pull.h"

/* Answers a stopping peer (node_handover.c, behaviour.md 13.4): lists the files that this node lacks, and verifies
 * the copies that may become the last ones. */

#define PAGE_MAX       128
#define CANDIDATES_MAX 64

struct node_vouch {
    struct rp_node *node;
    /* Copies that this node verifies for a stopping peer, from the last one backwards. */
    const struct rp_file_entry **queue; /* owned, as is each reference */
    size_t queue_count;
    rp_time_ns queue_expiry_ns;
    const struct rp_file_entry *verifying; /* owned reference, or NULL */
    struct node_check check;
    /* If `has_candidates`, no file outside this list is missing, as long as rp_presence_loss_count is `loss_count`. */
    const struct rp_file_entry *candidates[CANDIDATES_MAX]; /* owned references, sorted by path */
    size_t candidate_count;
    bool has_candidates;
    uint64_t loss_count;
};

/* ---- The MAC of an answer (wire.md 8.8) ----------------------------------------------------------- */

static int write_paths(struct rp_buffer *text_out, const struct rp_lacking_file *files,
                       size_t count)
{
    int error = 0;
    for (size_t row = 0; error == 0 && row < count; row += 1) {
        error = rp_buffer_append_byte(text_out, 0);
        error = error == 0 ? rp_buffer_append(text_out, files[row].path) : error;
    }
    return error;
}

/* Writes the text that the ack's MAC covers. NUL separates paths, since none is empty or contains one.
 * Errors: RP_ERR_NOMEM, RP_ERR_TOO_LARGE. */
static int serialize_ack_for_mac(struct rp_buffer *text_out, const struct rp_heartbeat_ack *ack)
{
    rp_buffer_reset(text_out);
    int error = rp_json_append_uint(text_out, ack->applied_index);
    error = error == 0 ? rp_buffer_append_byte(text_out, ack->is_lacking_more ? '+' : '.') : error;
    error = error == 0 && ack->has_found_damage ? rp_buffer_append_byte(text_out, '!') : error;
    error = error == 0 ? write_paths(text_out, ack->lacking, ack->lacking_count) : error;
    if (error == 0 && (ack->is_verifying || ack->verified_count > 0)) {
        error = rp_buffer_append_byte(text_out, 0);
        error = error == 0 ? write_paths(text_out, ack->verified, ack->verified_count) : error;
    }
    return error;
}

static struct rp_auth_tuple ack_auth_tuple(const struct rp_node *node,
                                           const struct rp_heartbeat_ack *ack)
{
    return (struct rp_auth_tuple){
        .kind = RP_AUTH_LACKING,
        .node_id = ack->node_id,
        .cluster = node->cluster,
        .timestamp = ack->auth_timestamp,
        .command = rp_buffer_view(&node->command),
    };
}

bool node_handover_ack_is_authentic(struct rp_node *node, const struct rp_heartbeat_ack *ack)
{
    if (serialize_ack_for_mac(&node->command, ack) != 0) {
        return false;
    }
    struct rp_auth_tuple tuple = ack_auth_tuple(node, ack);
    return rp_auth_check(node->auth, &tuple, ack->auth_hmac, node_wall_s(node),
                         RP_MAC_TOLERANCE_S) == RP_AUTH_OK;
}

static int sign_heartbeat_ack(struct rp_node *node, struct rp_heartbeat_ack *ack)
{
    char *mac = rp_arena_allocate(&node->scratch, RP_SHA256_HEX);
    int error = mac == NULL ? RP_ERR_NOMEM : serialize_ack_for_mac(&node->command, ack);
    if (error != 0) {
        return error;
    }
    ack->auth_timestamp = node_wall_s(node);
    struct rp_auth_tuple tuple = ack_auth_tuple(node, ack);
    ack->auth_hmac = rp_view_make(mac, RP_SHA256_HEX);
    return rp_auth_sign(node->auth, &tuple, mac);
}

/* ---- Verification --------------------------------------------------------------------------------- */

static void clear_verify_queue(struct node_vouch *vouch)
{
    while (vouch->queue_count > 0) {
        rp_file_entry_release(vouch->queue[--vouch->queue_count]);
    }
}

static void verify_next_queued_file(struct node_vouch *vouch)
{
    struct rp_node *node = vouch->node;
    while (vouch->verifying == NULL && vouch->queue_count > 0) {
        RP_ASSERT(vouch->queue != NULL);
        const struct rp_file_entry *entry = vouch->queue[--vouch->queue_count];
        if (!node->is_stopping && node_now(node) < vouch->queue_expiry_ns &&
            rp_presence_holds(node->presence, entry) &&
            node_file_ask(node, NODE_USE_SCRUB, entry->path) == NODE_FILE_FREE) {
            vouch->verifying = entry;
            node_check_again(&vouch->check, entry);
        } else {
            rp_file_entry_release(entry);
        }
    }
}

/* A copy that is damaged or unreadable is fetched again while the stopping peer still serves it. */
static void on_verified(void *owner, bool is_present)
{
    struct node_vouch *vouch = owner;
    struct rp_node *node = vouch->node;
    const struct rp_file_entry *entry = vouch->verifying;
    vouch->verifying = NULL;
    if (is_present) {
        /* This hash began after the question, although the latency of the next question may suggest otherwise. */
        rp_presence_stamp(node->presence, entry->path, node_now(node));
    } else if (node->is_stopping && vouch->check.has_found_loss) {
        node->damage_found_ns = node_now(node);
    }
    if (!node_is_ended(node) && !node->is_stopping && !is_present) {
        if (rp_presence_holds(node->presence, entry)) {
            rp_presence_forget(node->presence, entry->path);
        }
        const struct rp_file_entry *listed = rp_manifest_file(node->manifest, entry->path);
        if (listed != NULL && rp_file_entry_same_content(listed, entry)) {
            node->pull_again(node, listed);
        }
    }
    rp_file_entry_release(entry);
    if (!node_is_ended(node)) {
        verify_next_queued_file(vouch);
    }
}

/* A stopping node verifies nothing for peers, so the check is free for its own files. If it is busy, the peer fetches
 * the file again and repeats its report. */
static bool recheck_while_stopping(struct rp_node *node, const struct rp_file_entry *entry)
{
    struct node_vouch *vouch = node->vouch;
    if (node->phase != NODE_RUNNING || vouch->verifying != NULL ||
        rp_presence_holds_other(node->presence, entry) ||
        node_file_ask(node, NODE_USE_SCRUB, entry->path) != NODE_FILE_FREE) {
        return false;
    }
    vouch->verifying = rp_file_entry_retain(entry);
    node_check_again(&vouch->check, entry);
    return true;
}

/* Returns the file in which this node keeps the rows of `path`, or else the one that it needs for them.
 * Returns NULL if the rows were deleted. */
static const struct rp_file_entry *find_file_or_merge_output(const struct rp_node *node,
                                                             struct rp_view path)
{
    const struct rp_file_entry *entry = node_file_wanted(node, path);
    while (entry == NULL && (path = rp_manifest_successor(node->manifest, path)).length_bytes > 0) {
        entry = node_file_wanted(node, path);
    }
    return entry;
}

/* Lists the named files that were hashed since the peer began to stop, and queues or fetches the others. */
static void list_verified_files(struct rp_node *node, const struct rp_heartbeat *question,
                                struct rp_heartbeat_ack *ack)
{
    struct node_vouch *vouch = node->vouch;
    rp_time_ns now_ns = node_now(node);
    rp_time_ns since_ns = now_ns > question->stopping_ns ? now_ns - question->stopping_ns : 0;
    if (question->verify_count > 0) {
        clear_verify_queue(vouch);
        node_pull_restart_buffered(node, question->node_id, since_ns);
    }
    if (vouch->queue == NULL) {
        vouch->queue = rp_allocate(node->ports.alloc, RP_LACKING_MAX * sizeof(void *));
    }
    /* Stop verifying soon after the peer stops asking. */
    vouch->queue_expiry_ns = now_ns + RP_HEARTBEAT_TIMEOUT_NS + 2 * HANDOVER_PAUSE_MAX_NS;
    ack->is_verifying = ack->has_verified = true;
    /* `since_ns` is late by the latency of this question, which the asker's timeouts for the dial and the reply bound. */
    ack->has_found_damage = node->damage_found_ns != 0 &&
                            node->damage_found_ns + 2 * RP_HEARTBEAT_TIMEOUT_NS > since_ns;
    ack->verified = question->verify; /* reuses the request's array, filtered in place */
    for (size_t row = 0; row < question->verify_count; row += 1) {
        const struct rp_file_entry *entry =
            find_file_or_merge_output(node, question->verify[row].path);
        if (entry == NULL || rp_presence_is_fresh(node->presence, entry, since_ns)) {
            ack->verified[ack->verified_count++] = question->verify[row];
        } else if (!rp_presence_holds(node->presence, entry)) {
            node_pull_stand_in(node, entry);
            node_pull_watch(node, question->node_id, true); /* no silent peer may hold a worker */
        } else if (vouch->queue != NULL && !node_is_same_version(vouch->verifying, entry)) {
            vouch->queue[vouch->queue_count++] = rp_file_entry_retain(entry);
        }
    }
    verify_next_queued_file(vouch);
}

/* ---- The answer ----------------------------------------------------------------------------------- */

static void add_missing_file_to_ack(struct rp_node *node, struct rp_heartbeat_ack *ack,
                                    struct rp_view path, size_t *paths_bytes)
{
    *paths_bytes += path.length_bytes;
    if (ack->lacking == NULL) {
        ack->lacking = rp_arena_allocate(&node->scratch, RP_LACKING_MAX * sizeof *ack->lacking);
    }
    if (ack->lacking == NULL || ack->lacking_count == node->traits->limits.handover_files ||
        *paths_bytes > HANDOVER_PATHS_BYTES_MAX) {
        ack->is_lacking_more = true;
    } else {
        ack->has_lacking = true;
        ack->lacking[ack->lacking_count++].path = path;
    }
}

void node_vouch_forget_candidates(struct rp_node *node)
{
    struct node_vouch *vouch = node->vouch;
    while (vouch->candidate_count > 0) {
        rp_file_entry_release(vouch->candidates[--vouch->candidate_count]);
    }
    vouch->has_candidates = false;
}

void node_vouch_add_candidate(struct rp_node *node, const struct rp_file_entry *entry)
{
    struct node_vouch *vouch = node->vouch;
    if (!vouch->has_candidates ||
        vouch->candidate_count == rp_limits_page(&node->traits->limits, CANDIDATES_MAX)) {
        node_vouch_forget_candidates(node);
        return;
    }
    size_t row = vouch->candidate_count++;
    for (; row > 0 && rp_view_compare(vouch->candidates[row - 1]->path, entry->path) > 0;
         row -= 1) {
        vouch->candidates[row] = vouch->candidates[row - 1];
    }
    vouch->candidates[row] = rp_file_entry_retain(entry);
}

static void list_missing_candidates(struct rp_node *node, struct rp_heartbeat_ack *ack,
                                    size_t paths_bytes)
{
    struct node_vouch *vouch = node->vouch;
    const struct rp_file_entry *previous = NULL;
    size_t kept_count = 0;
    for (size_t row = 0; row < vouch->candidate_count; row += 1) {
        const struct rp_file_entry *listed =
            rp_manifest_file(node->manifest, vouch->candidates[row]->path);
        if (listed != NULL && listed != previous && !rp_presence_holds(node->presence, listed)) {
            add_missing_file_to_ack(node, ack, listed->path, &paths_bytes);
            vouch->candidates[kept_count++] = vouch->candidates[row];
        } else {
            rp_file_entry_release(vouch->candidates[row]);
        }
        previous = listed;
    }
    vouch->candidate_count = kept_count;
}

static void scan_for_missing_files(struct rp_node *node, struct rp_heartbeat_ack *ack,
                                   size_t paths_bytes)
{
    const struct rp_file_entry *page[PAGE_MAX];
    const size_t page_size = rp_limits_page(&node->traits->limits, PAGE_MAX);
    struct rp_view cursor = rp_view_make(NULL, 0); /* borrowed from the manifest */
    for (size_t count = page_size; count == page_size && !ack->is_lacking_more;) {
        count = rp_manifest_page(node->manifest, cursor, page, page_size);
        for (size_t row = 0; row < count; row += 1) {
            cursor = page[row]->path;
            if (!rp_presence_holds(node->presence, page[row])) {
                add_missing_file_to_ack(node, ack, cursor, &paths_bytes);
                node_vouch_add_candidate(node, page[row]);
            }
            rp_file_entry_release(page[row]);
        }
    }
}

/* A stopping peer asks many times a second. The manifest is scanned again only if a file may have gone missing. */
static void list_missing_files(struct rp_node *node, struct rp_heartbeat_ack *ack)
{
    struct node_vouch *vouch = node->vouch;
    size_t paths_bytes = 0;
    for (size_t row = 0; row < ack->verified_count; row += 1) {
        paths_bytes += ack->verified[row].path.length_bytes;
    }
    if (vouch->has_candidates && vouch->loss_count == rp_presence_loss_count(node->presence)) {
        list_missing_candidates(node, ack, paths_bytes);
        return;
    }
    node_vouch_forget_candidates(node);
    vouch->has_candidates = true;
    vouch->loss_count = rp_presence_loss_count(node->presence);
    scan_for_missing_files(node, ack, paths_bytes);
    vouch->has_candidates &= !ack->is_lacking_more;
}

/* Signs the answer even if this node accepts no files, because the stopping peer ignores unsigned answers. */
void node_vouch_answer(struct rp_node *node, const struct rp_heartbeat *question,
                       struct rp_heartbeat_ack *ack)
{
    if (node->auth == NULL) {
        return;
    }
    const struct rp_heartbeat_ack plain = *ack;
    if (!node->is_stopping && node->config.is_replication_enabled) {
        /* A node that has just joined has applied nothing, but index 0 in the ack would mean that it accepts no
         * files. */
        uint64_t applied_index = rp_manifest_applied_index(node->manifest);
        ack->applied_index = applied_index == 0 ? 1 : applied_index;
        if (question->has_verify) {
            list_verified_files(node, question, ack);
        }
    }
    ack->send_rate = node->is_stopping ? node->send_rate : 0;
    list_missing_files(node, ack); /* stopping nodes divide the files that they share */
    node_room_hold(node);
    if (ack->has_lacking && ack->applied_index != 0) {
        node_pull_hope(node); /* the last chance to retry pulls that were given up */
    }
    if (sign_heartbeat_ack(node, ack) != 0) {
        *ack = plain; /* the peer asks again */
    }
}

/* ---- Creation and shutdown ------------------------------------------------------------------------ */

void node_handover_verifier_stop(struct rp_node *node)
{
    if (node->vouch->verifying != NULL) {
        node_check_cancel(&node->vouch->check);
    }
}

void node_vouch_peer_left(struct rp_node *node)
{
    clear_verify_queue(node->vouch);
    node_pull_hope(node); /* the peer may have refused files that others have by now */
}

bool node_vouch_is_idle(const struct rp_node *node)
{
    return node->vouch->verifying == NULL;
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_vouch *vouch = state;
    node->vouch = vouch;
    vouch->node = node;
    node->recheck_while_stopping = recheck_while_stopping;
    node_check_init(&vouch->check, node, on_verified, vouch);
    return 0;
}

static void clear_part(struct rp_node *node)
{
    struct node_vouch *vouch = node->vouch;
    node_check_clear(&vouch->check);
    node_vouch_forget_candidates(node);
    rp_file_entry_release(vouch->verifying);
    clear_verify_queue(vouch);
    rp_release(node->ports.alloc, (void *)vouch->queue);
}

const struct node_part NODE_VOUCH_PART = {sizeof(struct node_vouch), init_part, clear_part};
