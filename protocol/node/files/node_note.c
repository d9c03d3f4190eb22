#include "protocol/node/files/node_files.h"

#include "protocol/node/node_context.h"

static void call_done_callback(void *owner, int error)
{
    struct node_note *note = owner;
    RP_ASSERT(!note->call.is_in_flight);
    note->handle = 0;
    note->done(note->owner, error);
}

/* ---- Reading ------------------------------------------------------------------------------------ */

static void close_file_and_complete(struct node_note *note, int error)
{
    struct rp_node *node = note->call.node;
    node_read_close(node, &note->handle);
    call_done_callback(note, error == 0 && node_is_ended(node) ? RP_ERR_STOPPED : error);
}

static void on_read(void *owner, int error);

static void read_next_chunk(struct node_note *note, int error)
{
    if (error != 0 || node_is_ended(note->call.node)) {
        close_file_and_complete(note, error);
    } else {
        const size_t bytes_max = note->text.max_bytes;
        NODE_STORE(read, &note->call, on_read, note->handle, note->text.length_bytes,
                   bytes_max < RP_BODY_CHUNK_BYTES ? bytes_max + 1 : RP_BODY_CHUNK_BYTES);
    }
}

static void on_read(void *owner, int error)
{
    struct node_note *note = owner;
    struct rp_view piece = rp_chunk_view(note->call.request.chunk);
    if (error != 0 || piece.length_bytes == 0 || node_is_ended(note->call.node)) {
        close_file_and_complete(note, error);
    } else {
        read_next_chunk(note, rp_buffer_append(&note->text, piece));
    }
}

static void on_read_opened(void *owner, int error)
{
    struct node_note *note = owner;
    note->handle = error == 0 ? note->call.request.handle : 0;
    read_next_chunk(note, error);
}

void node_note_read(struct node_note *note, struct rp_view path, node_done_fn *done)
{
    note->done = done;
    rp_buffer_reset(&note->text);
    NODE_STORE(read_open, &note->call, on_read_opened, path);
}

/* ---- Writing ------------------------------------------------------------------------------------ */

static void on_staged_file_discarded(void *owner, int error)
{
    call_done_callback(owner, error == 0 ? RP_ERR_IO : error);
}

static void write_next_chunk_or_publish(struct node_note *note);

static void on_written(void *owner, int error)
{
    struct node_note *note = owner;
    if (node_is_ended(note->call.node)) {
        call_done_callback(note, RP_ERR_STOPPED);
        return;
    }
    if (error != 0) {
        if (note->refused != NULL) {
            note->refused(note->owner, error);
        }
        NODE_STORE(stage_discard, &note->call, on_staged_file_discarded, note->handle);
        return;
    }
    size_t taken = note->call.request.taken_bytes;
    note->rest = rp_chunk_slice(note->rest, taken, note->rest.length_bytes - taken);
    write_next_chunk_or_publish(note);
}

static void write_next_chunk_or_publish(struct node_note *note)
{
    size_t length = note->rest.length_bytes;
    if (length == 0) {
        NODE_STORE(stage_publish, &note->call, call_done_callback, note->handle);
        return;
    }
    length = length < RP_BODY_CHUNK_BYTES || note->is_one_piece ? length : RP_BODY_CHUNK_BYTES;
    NODE_STORE(stage_write, &note->call, on_written, note->handle,
               rp_chunk_slice(note->rest, 0, length));
}

static void on_staging_file_opened(void *owner, int error)
{
    struct node_note *note = owner;
    if (error != 0 || node_is_ended(note->call.node)) {
        call_done_callback(note, error != 0 ? error : RP_ERR_STOPPED);
        return;
    }
    note->handle = note->call.request.handle;
    write_next_chunk_or_publish(note);
}

int node_note_write(struct node_note *note, struct rp_view path, struct rp_view text,
                    node_done_fn *done)
{
    struct rp_block *block = NULL;
    int error = rp_block_copy(note->call.node->ports.alloc, text, &block);
    if (error != 0) {
        return error;
    }
    rp_block_release(note->written.block);
    note->written = note->rest = rp_chunk_of(block);
    note->done = done;
    NODE_STORE(stage_open, &note->call, on_staging_file_opened, path, rp_view_make(NULL, 0),
               RP_STAGE_TRUNCATE);
    return 0;
}

/* ---- Creation and shutdown ---------------------------------------------------------------------- */

void node_note_init(struct node_note *note, struct rp_node *node, size_t bytes_max, void *owner)
{
    *note = (struct node_note){.owner = owner};
    node_call_init(&note->call, node, note);
    rp_buffer_init(&note->text, node->ports.alloc, bytes_max);
}

void node_note_clear(struct node_note *note)
{
    rp_block_release(note->written.block);
    note->written = (struct rp_chunk){0};
    rp_buffer_clear(&note->text);
}
