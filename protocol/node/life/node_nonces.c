/* Keeps the nonce cache across a graceful restart (wire.md 8.5).
 *
 *   start: hold inbound connections -> read the file -> release them
 *   stop:  close inbound connections -> replace the file
 *
 * The file stays after it was read, so a crash loses only the nonces of the process that crashed. */
#include "protocol/node/life/node_life.h"

#include "protocol/node/files/node_files.h"
#include "protocol/node/node_context.h"
#include "protocol/node/node_inbound.h"

/* The start waits 5 s for the file. It counts ticks, so that a pause of the process does not use up that time. */
#define TICK_NS        (250 * RP_NS_PER_MS)
#define TICK_COUNT_MAX 20u

struct node_nonce_file {
    struct node_note note;
    struct rp_timer timer;
    unsigned tick_count;
    int64_t started_unix_s;
    bool is_saving;
};

static bool keeps_nonces(const struct rp_node *node)
{
    return node->traits->replay_memory == RP_REPLAY_EVERY_KIND && node->auth != NULL;
}

/* ---- Loading ------------------------------------------------------------------------------------ */

static void on_read(void *owner, int error)
{
    struct rp_node *node = owner;
    struct node_nonce_file *file = node->nonce_file;
    if (node->phase != NODE_RUNNING) {
        return;
    }
    if (error == 0) {
        error = rp_nonce_cache_load(node->nonces, rp_buffer_view(&file->note.text),
                                    file->started_unix_s);
    }
    node_note_clear(&file->note);
    if (error == RP_ERR_SYNTAX || error == RP_ERR_TOO_LARGE) {
        node_log(node, RP_LOG_WARN,
                 RP_NONCE_FILE_NAME " is damaged: requests from before the start can be replayed");
    } else if (error != 0 && error != RP_ERR_NOT_FOUND) {
        return; /* The next tick retries. */
    }
    node_disarm(node, &file->timer);
    node_inbound_release(node);
}

static void on_tick(void *context)
{
    struct rp_node *node = context;
    struct node_nonce_file *file = node->nonce_file;
    RP_ASSERT(node->is_inbound_held);
    if (file->tick_count == TICK_COUNT_MAX) {
        node_log(node, RP_LOG_WARN,
                 "cannot read " RP_NONCE_FILE_NAME
                 ": requests from before the start can be replayed");
        node_inbound_release(node);
        return;
    }
    file->tick_count += 1;
    node_arm_after(node, &file->timer, TICK_NS);
    if (!file->note.call.is_in_flight) {
        node_note_read(&file->note, rp_view_text(RP_NONCE_FILE_NAME), on_read);
    }
}

void node_nonces_load(struct rp_node *node)
{
    RP_ASSERT(node->inbound_count == 0);
    if (keeps_nonces(node)) {
        node->nonce_file->started_unix_s = node_wall_s(node);
        node->is_inbound_held = true;
        on_tick(node);
    }
}

/* ---- Saving ------------------------------------------------------------------------------------- */

static void on_saved(void *owner, int error)
{
    struct rp_node *node = owner;
    node->nonce_file->is_saving = false;
    if (error != 0 && !node_is_ended(node)) {
        node_nonces_warn_unsaved(node);
    }
}

void node_nonces_warn_unsaved(struct rp_node *node)
{
    node_log(node, RP_LOG_WARN,
             "cannot write " RP_NONCE_FILE_NAME
             ": recent requests can be replayed after a restart");
}

void node_nonces_save(struct rp_node *node)
{
    struct node_nonce_file *file = node->nonce_file;
    RP_ASSERT(!node->is_accepting);
    RP_ASSERT(node->inbound_count == 0);
    node_disarm(node, &file->timer);
    node_call_cancel(&file->note.call);
    /* A node that still waits for the file has accepted nothing, and must not replace it. */
    if (!keeps_nonces(node) || node->is_inbound_held || rp_nonce_cache_count(node->nonces) == 0) {
        return;
    }
    struct rp_buffer *bytes = &file->note.text;
    int error =
        file->note.call.is_in_flight ? RP_ERR_BUSY : rp_nonce_cache_save(node->nonces, bytes);
    if (error == 0) {
        error = node_note_write(&file->note, rp_view_text(RP_NONCE_FILE_NAME),
                                rp_buffer_view(bytes), on_saved);
    }
    file->is_saving = error == 0;
    if (error != 0) {
        node_nonces_warn_unsaved(node);
    }
}

bool node_nonces_is_save_over(const struct rp_node *node)
{
    return !node->nonce_file->is_saving;
}

/* ---- Creation and shutdown ---------------------------------------------------------------------- */

static int init_part(struct rp_node *node, void *state)
{
    struct node_nonce_file *file = state;
    node->nonce_file = file;
    node_note_init(&file->note, node, RP_NONCE_FILE_BYTES(RP_NONCE_COUNT_MAX), node);
    file->note.is_one_piece = true;
    node_timer_init(&file->timer, on_tick, node);
    return 0;
}

static void clear_part(struct rp_node *node)
{
    node_note_clear(&node->nonce_file->note);
}

const struct node_part NODE_NONCES_PART = {sizeof(struct node_nonce_file), init_part, clear_part};
