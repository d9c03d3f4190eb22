#include "protocol/node/files/node_staging.h"

#include <inttypes.h>
#include <stdio.h>

#include "protocol/node/node_context.h"
#include "protocol/wire/path.h"

/* How the bytes are staged; trait `staging` chooses. */
struct node_sink_kind {
    bool (*begin)(struct node_sink *sink);
    void (*write)(struct node_sink *sink);
    int (*publish)(struct node_sink *sink, bool is_whole);
    bool (*drop)(struct node_sink *sink);
};

/* ---- For all kinds -------------------------------------------------------------------------- */

static rp_store_handle take_writer(struct node_sink *sink)
{
    rp_store_handle writer = sink->writer;
    sink->writer = 0;
    sink->size_bytes = 0;
    return writer;
}

/* Ends the outstanding operation. */
static void answer(struct node_sink *sink, int error)
{
    node_done_fn *done = sink->done;
    struct rp_chunk written = sink->pending;
    sink->done = NULL;
    sink->pending = (struct rp_chunk){0};
    if (done != NULL) {
        sink->written = written;
        done(sink->owner, error);
        sink->written = (struct rp_chunk){0};
    }
    rp_block_release(written.block);
}

static void on_written(void *owner, int error)
{
    struct node_sink *sink = owner;
    sink->taken_bytes = error == 0 ? sink->call.request.taken_bytes : 0;
    sink->size_bytes += sink->taken_bytes;
    answer(sink, error);
}

/* Writes the given chunk into the open writer; its completion answers. */
static void write_pending(struct node_sink *sink)
{
    NODE_STORE_HASHED(stage_write, &sink->call, on_written, sink->hash, sink->writer,
                      sink->pending);
}

/* behaviour.md 8: the older releases stage in plain files. */

#define TEMP_PREFIX ".arc-"
#define TEMP_SUFFIX ".tmp"

/* ---- What files have in common ------------------------------------------------------------------- */

static void on_file_opened(void *owner, int error)
{
    struct node_sink *sink = owner;
    sink->open_error = error;
    if (error == 0) {
        sink->writer = sink->call.request.handle;
        sink->has_file = true;
        sink->size_bytes = sink->call.request.size_bytes;
    }
    answer(sink, 0);
}

/* What goes wrong is kept in open_error, and the answer is 0. */
static bool open_file(struct node_sink *sink, int name_error, enum rp_stage_mode mode)
{
    sink->open_error = name_error;
    if (name_error == 0) {
        NODE_STORE(file_open, &sink->call, on_file_opened, rp_buffer_view(&sink->name), mode);
    }
    return name_error == 0;
}

static void close_file(struct node_sink *sink)
{
    rp_store_handle writer = take_writer(sink);
    if (writer != 0 && !sink->node->is_dead) {
        sink->node->ports.store.file_close(sink->node->ports.store.state, writer);
    }
}

static void on_renamed(void *owner, int error)
{
    struct node_sink *sink = owner;
    sink->published = sink->call.request.stat;
    sink->has_file = error != 0;
    answer(sink, error);
}

static int rename_file(struct node_sink *sink)
{
    close_file(sink);
    NODE_STORE(file_rename, &sink->call, on_renamed, rp_buffer_view(&sink->name),
               sink->entry->path);
    return 0;
}

/* ---- TEMP: a hidden name in the same folder ----------------------------------------------------- */

static size_t folder_bytes(struct rp_view path)
{
    size_t length_bytes = path.length_bytes;
    while (length_bytes > 0 && path.bytes[length_bytes - 1] != '/') {
        length_bytes -= 1;
    }
    return length_bytes;
}

/* Drawn anew for each try, since two pulls of one path may run at once. */
static int make_temp_name(struct node_sink *sink)
{
    char name[sizeof TEMP_PREFIX TEMP_SUFFIX + 16];
    (void)snprintf(name, sizeof name, TEMP_PREFIX "%016" PRIx64 TEMP_SUFFIX,
                   node_random_u64(sink->node, RP_RANDOM_STAGING));
    struct rp_view path = sink->entry->path;
    int error = rp_buffer_set(&sink->name, rp_view_make(path.bytes, folder_bytes(path)));
    return error != 0 ? error : rp_buffer_append_text(&sink->name, name);
}

static bool begin_temp(struct node_sink *sink)
{
    return open_file(sink, make_temp_name(sink), RP_STAGE_TRUNCATE);
}

/* The number of bytes is compared once the file has its final name. */
static int publish_temp(struct node_sink *sink, bool is_whole)
{
    (void)is_whole;
    return rename_file(sink);
}

static void on_removed(void *owner, int error)
{
    struct node_sink *sink = owner;
    sink->is_removing = false;
    answer(sink, error);
}

static bool drop_temp(struct node_sink *sink)
{
    close_file(sink);
    if (!sink->has_file || sink->node->is_dead) {
        return false;
    }
    sink->has_file = false;
    sink->is_removing = true;
    NODE_STORE(remove, &sink->call, on_removed, rp_buffer_view(&sink->name));
    return true;
}

/* ---- PART_FILE: `<path>.part` ------------------------------------------------------------------- */

static int make_part_name(struct node_sink *sink)
{
    int error = rp_buffer_set(&sink->name, sink->entry->path);
    return error != 0 ? error
                      : rp_buffer_append(&sink->name, rp_path_part_suffix(sink->node->traits));
}

static bool begin_part(struct node_sink *sink)
{
    return open_file(sink, make_part_name(sink),
                     sink->offset_bytes == 0 ? RP_STAGE_TRUNCATE : RP_STAGE_APPEND);
}

/* A streamed write renames whatever came before its end; only appending counts its bytes. */
static int publish_part(struct node_sink *sink, bool is_whole)
{
    return sink->offset_bytes > 0 && !is_whole ? RP_ERR_IO : rename_file(sink);
}

static bool drop_part(struct node_sink *sink)
{
    close_file(sink);
    return false;
}

/* ---- A private staging object ---------------------------------------------------------------- */

/* A try that begins at 0 discards what an earlier one left open, but only when its first byte
 * comes. So a peer that does not have the file costs no progress. */

static void advance(struct node_sink *sink);

static void on_published(void *owner, int error)
{
    struct node_sink *sink = owner;
    sink->published = sink->call.request.stat;
    answer(sink, error);
}

static void on_opened(void *owner, int error)
{
    struct node_sink *sink = owner;
    if (error == 0) {
        sink->writer = sink->call.request.handle;
        sink->size_bytes = 0;
        sink->is_stale = false;
        advance(sink);
    } else {
        answer(sink, error);
    }
}

static void on_stale_gone(void *owner, int error)
{
    (void)error; /* nobody sees it; opening the next one shows whether the store works */
    struct node_sink *sink = owner;
    sink->is_removing = false;
    advance(sink);
}

static void discard(struct node_sink *sink, node_done_fn *done)
{
    rp_store_handle writer = take_writer(sink);
    sink->is_removing = true;
    NODE_STORE(stage_discard, &sink->call, done, writer);
}

/* The next call of an operation that needs a fresh writer. */
static void advance(struct node_sink *sink)
{
    if (sink->node->is_dead || sink->is_cancelled) {
        answer(sink, RP_ERR_CANCELLED);
    } else if (sink->writer != 0 && sink->is_stale) {
        discard(sink, on_stale_gone);
    } else if (sink->writer == 0) {
        NODE_STORE(stage_open, &sink->call, on_opened, sink->entry->path, sink->entry->sha256,
                   RP_STAGE_TRUNCATE);
    } else if (sink->is_publishing) {
        /* The writer is gone afterwards, whatever the result. */
        NODE_STORE(stage_publish, &sink->call, on_published, take_writer(sink));
    } else {
        write_pending(sink);
    }
}

static bool begin(struct node_sink *sink)
{
    sink->is_stale = sink->offset_bytes == 0;
    return false;
}

static int publish(struct node_sink *sink, bool is_whole)
{
    if (!is_whole) {
        return RP_ERR_IO;
    }
    sink->is_publishing = true;
    advance(sink);
    return 0;
}

static bool drop(struct node_sink *sink)
{
    sink->is_publishing = false;
    if (sink->writer == 0 || sink->node->is_dead) {
        return false;
    }
    discard(sink, on_removed);
    return true;
}

/* ---- Any kind -------------------------------------------------------------------------------- */

static const struct node_sink_kind KINDS[] = {
    [RP_STAGING_TEMP] = {begin_temp, write_pending, publish_temp, drop_temp},
    [RP_STAGING_PART_FILE] = {begin_part, write_pending, publish_part, drop_part},
    [RP_STAGING_PRIVATE] = {begin, advance, publish, drop},
};

void node_sink_init(struct node_sink *sink, struct rp_node *node, void *owner)
{
    RP_ASSERT(node->traits->staging < sizeof KINDS / sizeof KINDS[0]);
    *sink = (struct node_sink){.kind = &KINDS[node->traits->staging], .node = node, .owner = owner};
    node_call_init(&sink->call, node, sink);
    rp_buffer_init(&sink->name, node->ports.alloc, RP_FRAME_LENGTH_MAX);
}

void node_sink_clear(struct node_sink *sink)
{
    rp_block_release(sink->pending.block);
    sink->pending = (struct rp_chunk){0};
    rp_buffer_clear(&sink->name);
}

bool node_sink_begin(struct node_sink *sink, const struct rp_file_entry *entry,
                     uint64_t offset_bytes, node_done_fn *done)
{
    sink->entry = entry;
    sink->offset_bytes = offset_bytes;
    sink->open_error = 0;
    sink->is_publishing = false;
    sink->is_cancelled = false;
    sink->done = done;
    bool is_pending = sink->kind->begin(sink);
    if (!is_pending) {
        sink->done = NULL;
    }
    return is_pending;
}

int node_sink_write(struct node_sink *sink, struct rp_chunk chunk, node_done_fn *done)
{
    if (sink->open_error != 0) {
        return sink->open_error;
    }
    RP_ASSERT(sink->pending.block == NULL);
    sink->pending = chunk;
    (void)rp_block_retain(chunk.block);
    sink->done = done;
    sink->is_cancelled = false;
    sink->taken_bytes = 0;
    sink->kind->write(sink);
    return 0;
}

int node_sink_publish(struct node_sink *sink, bool is_whole, node_done_fn *done)
{
    if (sink->open_error != 0) {
        return sink->open_error;
    }
    sink->done = done;
    sink->is_cancelled = false;
    int error = sink->kind->publish(sink, is_whole);
    if (error != 0) {
        sink->done = NULL;
    }
    return error;
}

bool node_sink_drop(struct node_sink *sink, node_done_fn *done)
{
    RP_ASSERT(!node_sink_is_busy(sink));
    sink->is_cancelled = false;
    sink->done = done;
    bool is_pending = sink->kind->drop(sink);
    if (!is_pending) {
        sink->done = NULL;
    }
    return is_pending;
}

bool node_sink_is_busy(const struct node_sink *sink)
{
    return sink->done != NULL;
}

void node_sink_cancel(struct node_sink *sink)
{
    sink->is_cancelled = true;
    if (!sink->is_removing) {
        node_call_cancel(&sink->call);
    }
}

rp_store_handle node_sink_detach(struct node_sink *sink)
{
    RP_ASSERT(!node_sink_is_busy(sink));
    return take_writer(sink);
}

void node_sink_attach(struct node_sink *sink, rp_store_handle writer, uint64_t size_bytes)
{
    RP_ASSERT(sink->writer == 0 && !node_sink_is_busy(sink));
    sink->writer = writer;
    sink->size_bytes = size_bytes;
}
