#include "protocol/node/files/node_files.h"

#include "protocol/node/node_context.h"

static void finish(struct node_note *note, int error)
{
    note->handle = 0;
    note->done(note->owner, error);
}

/* ---- Reading ------------------------------------------------------------------------------------ */

static void end_reading(struct node_note *note, int error)
{
    struct rp_node *node = note->call.node;
    node_read_close(node, note->handle);
    finish(note, error == 0 && node_is_ended(node) ? RP_ERR_STOPPED : error);
}

static void read_more(struct node_note *note);

static void on_read(void *owner, int error)
{
    struct node_note *note = owner;
    struct rp_view piece = rp_chunk_view(note->call.request.chunk);
    bool has_more = error == 0 && piece.length_bytes != 0 && !node_is_ended(note->call.node);
    if (has_more) {
        error = rp_buffer_append(&note->text, piece);
    }
    if (has_more && error == 0) {
        read_more(note);
    } else {
        end_reading(note, error);
    }
}

static void read_more(struct node_note *note)
{
    const struct rp_store_port *store = &note->call.node->ports.store;
    store->read(store->state, node_call_begin(&note->call, on_read), note->handle,
                note->text.length_bytes, RP_BODY_CHUNK_BYTES);
}

static void on_read_opened(void *owner, int error)
{
    struct node_note *note = owner;
    note->handle = error == 0 ? note->call.request.handle : 0;
    if (error != 0 || node_is_ended(note->call.node)) {
        end_reading(note, error);
    } else {
        read_more(note);
    }
}

void node_note_read(struct node_note *note, struct rp_view path,
                    void (*done)(void *owner, int error))
{
    const struct rp_store_port *store = &note->call.node->ports.store;
    note->done = done;
    rp_buffer_reset(&note->text);
    store->read_open(store->state, node_call_begin(&note->call, on_read_opened), path);
}

/* ---- Writing ------------------------------------------------------------------------------------ */

static void on_published(void *owner, int error)
{
    finish(owner, error);
}

static void on_discarded(void *owner, int error)
{
    finish(owner, error == 0 ? RP_ERR_IO : error);
}

static void write_more(struct node_note *note);

static void on_written(void *owner, int error)
{
    struct node_note *note = owner;
    const struct rp_store_port *store = &note->call.node->ports.store;
    if (node_is_ended(note->call.node)) {
        finish(note, RP_ERR_STOPPED);
        return;
    }
    if (error != 0) {
        if (note->refused != NULL) {
            note->refused(note->owner, error);
        }
        store->stage_discard(store->state, node_call_begin(&note->call, on_discarded),
                             note->handle);
        return;
    }
    size_t taken = note->call.request.taken_bytes;
    note->rest = rp_chunk_slice(note->rest, taken, note->rest.length_bytes - taken);
    write_more(note);
}

static void write_more(struct node_note *note)
{
    const struct rp_store_port *store = &note->call.node->ports.store;
    size_t length = note->rest.length_bytes;
    if (length == 0) {
        store->stage_publish(store->state, node_call_begin(&note->call, on_published),
                             note->handle);
        return;
    }
    length = length < RP_BODY_CHUNK_BYTES || note->is_one_piece ? length : RP_BODY_CHUNK_BYTES;
    store->stage_write(store->state, node_call_begin(&note->call, on_written), note->handle,
                       rp_chunk_slice(note->rest, 0, length));
}

static void on_staged(void *owner, int error)
{
    struct node_note *note = owner;
    if (error != 0 || node_is_ended(note->call.node)) {
        finish(note, error != 0 ? error : RP_ERR_STOPPED);
        return;
    }
    note->handle = note->call.request.handle;
    write_more(note);
}

int node_note_write(struct node_note *note, struct rp_view path, struct rp_view text,
                    void (*done)(void *owner, int error))
{
    const struct rp_ports *ports = &note->call.node->ports;
    struct rp_block *block = NULL;
    int error = rp_block_copy(ports->alloc, text, &block);
    if (error != 0) {
        return error;
    }
    rp_block_release(note->written.block);
    note->written = note->rest = rp_chunk_of(block);
    note->done = done;
    ports->store.stage_open(ports->store.state, node_call_begin(&note->call, on_staged), path,
                            rp_view_make(NULL, 0), RP_STAGE_TRUNCATE);
    return 0;
}

/* ---- Life --------------------------------------------------------------------------------------- */

void node_note_init(struct node_note *note, struct rp_node *node, size_t bytes_max, void *owner)
{
    memset(note, 0, sizeof *note);
    note->owner = owner;
    node_call_init(&note->call, node, on_staged, note);
    rp_buffer_init(&note->text, node->ports.alloc, bytes_max);
}

void node_note_clear(struct node_note *note)
{
    rp_block_release(note->written.block);
    note->written = (struct rp_chunk){0};
    rp_buffer_clear(&note->text);
}
