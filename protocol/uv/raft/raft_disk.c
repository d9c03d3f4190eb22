#include "protocol/uv/raft/raft_disk.h"

#include <errno.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/raft/stored_log.h"

#define RETRY_MS  1000
#define PAD_BYTES 8u

enum call_kind { CALL_APPEND, CALL_PUT, CALL_GET };

/* A disk request from libraft with its callback, and the wrapper request that we pass to libraft's disk backend. */
struct disk_call {
    struct disk_call *previous, *next;
    struct real_raft_disk *disk;
    enum call_kind kind;
    uint64_t snapshot_index; /* for a snapshot put */
    /* The last log index that is durable once this request succeeds. A later truncation lowers it. */
    uint64_t last_index;
    union {
        struct raft_io_append append;
        struct raft_io_snapshot_put put;
        struct raft_io_snapshot_get get;
    } request;
    struct raft_io_append *append;
    raft_io_append_cb append_done;
    struct raft_io_snapshot_put *put;
    raft_io_snapshot_put_cb put_done;
    struct raft_io_snapshot_get *get;
    raft_io_snapshot_get_cb get_done;
    struct raft_snapshot *snapshot; /* owned; a loaded snapshot, held until the disk closes */
    struct raft_entry *entries;     /* owned; one allocation with the entries and their data */
};

static struct real_raft_disk *disk_of(struct raft_io *io)
{
    return (struct real_raft_disk *)(void *)io;
}

/* ---- Failures --------------------------------------------------------------------------------- */

/* Marks the disk as failed. `reason` is NULL if the folder's note already has it. */
static void mark_disk_failed(struct real_raft_disk *disk, const char *what, const char *reason)
{
    if (disk->is_failed || disk->is_closing) {
        return;
    }
    disk->is_failed = true;
    if (reason != NULL) {
        (void)snprintf(disk->folder.note, sizeof disk->folder.note, "%s: cannot %s: %s",
                       disk->folder.path, what, reason);
    }
}

static void check_status(struct real_raft_disk *disk, const char *what, int status)
{
    if (status != 0) {
        mark_disk_failed(disk, what, raft_strerror(status));
    }
}

/* The library reports damage and failed system calls alike as RAFT_IOERR, so only its text tells them apart. */
static bool is_corruption_error(int status, const char *text)
{
    bool is_found = status == RAFT_CORRUPT || status == RAFT_MALFORMED ||
                    (status == RAFT_IOERR && text[0] != '\0' && strstr(text, "probe") == NULL);
    for (int error = 1; is_found && error <= EDQUOT; error += 1) {
        char cause[64];
        is_found =
            error == ENOENT || strstr(text, uv_strerror_r(-error, cause, sizeof cause)) == NULL;
    }
    return is_found && strstr(text, " memory") == NULL;
}

/* Writes the error and a remedy into the folder's note. It advises removing the log only if the log is damaged. */
static void describe_error_and_remedy(struct real_raft_disk *disk, int status)
{
    const char *text = disk->io.errmsg[0] != '\0' ? disk->io.errmsg : raft_strerror(status);
    (void)snprintf(
        disk->folder.note, sizeof disk->folder.note, "%s: %.200s. %s", disk->folder.path, text,
        is_corruption_error(status, disk->io.errmsg)
            ? "If the file is damaged, remove the folder: the node then joins as a new member, and "
              "the others send it their log"
        : strstr(text, "no space") != NULL
            ? "Keep the folder, free space or inodes (see df -i), and start the node again"
            : "Keep the folder, correct the cause, and start the node again");
}

void real_raft_disk_fail_as_corrupt(struct real_raft_disk *disk, const char *reason)
{
    if (!disk->is_failed) {
        (void)snprintf(disk->io.errmsg, sizeof disk->io.errmsg, "%s", reason);
        describe_error_and_remedy(disk, RAFT_CORRUPT);
        mark_disk_failed(disk, "", NULL);
    }
}

/* ---- Calls ------------------------------------------------------------------------------------ */

static struct disk_call *disk_request_new(struct real_raft_disk *disk, enum call_kind kind)
{
    struct disk_call *call = rp_allocate_zeroed(disk->alloc, sizeof *call);
    if (call != NULL) {
        call->disk = disk;
        call->kind = kind;
        RP_LIST_ADD(disk->first, call);
    }
    return call;
}

static void disk_request_free(struct disk_call *call)
{
    RP_LIST_REMOVE(call->disk->first, call);
    rp_release(call->disk->alloc, call->entries);
    rp_release(call->disk->alloc, call);
}

/* Returns an empty snapshot to give to libraft in place of a read error, after which libraft would free uninitialised
 * pointers (libraft_guards.c, 10). By then libraft can no longer send it. */
static struct raft_snapshot *empty_snapshot(void)
{
    struct raft_snapshot *snapshot = raft_calloc(1, sizeof *snapshot);
    struct raft_buffer *buffer = raft_calloc(1, sizeof *buffer);
    if (snapshot == NULL || buffer == NULL) {
        raft_free(snapshot);
        raft_free(buffer);
        return NULL;
    }
    snapshot->bufs = buffer;
    snapshot->n_bufs = 1;
    return snapshot;
}

static void complete_snapshot_get(const struct disk_call *call)
{
    struct raft_snapshot *snapshot = call->snapshot != NULL ? call->snapshot : empty_snapshot();
    if (snapshot !=
        NULL) { /* without memory, the request stays unfinished until the process exits */
        call->get_done(call->get, snapshot, 0);
    }
}

/* Ends a pending disk request at close. libraft's callback then only releases its resources. */
static void cancel_disk_request(struct disk_call *call)
{
    switch (call->kind) {
    case CALL_APPEND: call->append_done(call->append, RAFT_CANCELED); break;
    case CALL_PUT: call->put_done(call->put, RAFT_CANCELED); break;
    case CALL_GET: complete_snapshot_get(call); break;
    }
    disk_request_free(call);
}

/* Returns true if the disk request succeeded and may be reported to libraft. A failed one stays pending until close. */
static bool record_disk_result(struct disk_call *call, int status, const char *what)
{
    struct real_raft_disk *disk = call->disk;
    if (disk->is_closing) {
        cancel_disk_request(call);
        return false;
    }
    if (status != 0) {
        mark_disk_failed(disk, what, raft_strerror(status));
    } else if (real_raft_folder_raise_synced_index(&disk->folder, call->last_index) != 0) {
        mark_disk_failed(disk, what, NULL);
    }
    return !disk->is_failed;
}

/* ---- Entries ---------------------------------------------------------------------------------- */

static size_t padding_bytes_for(const struct raft_entry *entry)
{
    return entry->type == RAFT_COMMAND ? PAD_BYTES - entry->buf.len % PAD_BYTES : 0;
}

/* Copies the entries into one block and pads their commands. Returns NULL if memory is short. */
static struct raft_entry *copy_entries(const struct real_raft_disk *disk,
                                       const struct raft_entry *entries, unsigned count)
{
    size_t size_bytes = count * sizeof *entries;
    for (unsigned at = 0; at < count; at += 1) {
        size_bytes += entries[at].buf.len + padding_bytes_for(&entries[at]);
    }
    struct raft_entry *copies = rp_allocate(disk->alloc, size_bytes);
    char *place = copies == NULL ? NULL : (char *)(copies + count);
    for (unsigned at = 0; copies != NULL && at < count; at += 1) {
        const size_t padding = padding_bytes_for(&entries[at]);
        copies[at] = entries[at];
        copies[at].buf = (struct raft_buffer){place, entries[at].buf.len + padding};
        rp_view_copy(place, rp_view_make(entries[at].buf.base, entries[at].buf.len));
        memset(place + entries[at].buf.len, (int)padding, padding);
        place += entries[at].buf.len + padding;
    }
    return copies;
}

static bool strip_padding(struct raft_entry *entries, size_t count)
{
    for (size_t at = 0; at < count; at += 1) {
        struct raft_buffer *buffer = &entries[at].buf;
        if (entries[at].type == RAFT_COMMAND) {
            const uint8_t *bytes = buffer->base;
            const size_t padding = buffer->len == 0 ? 0 : bytes[buffer->len - 1];
            if (padding == 0 || padding > PAD_BYTES) {
                return false;
            }
            buffer->len -= padding;
        }
    }
    return true;
}

static void on_appended(struct raft_io_append *request, int status)
{
    struct disk_call *call = request->data;
    if (record_disk_result(call, status, "write entries")) {
        call->append_done(call->append, 0);
        disk_request_free(call);
    }
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned count, raft_io_append_cb done)
{
    struct real_raft_disk *disk = disk_of(io);
    struct disk_call *call = disk_request_new(disk, CALL_APPEND);
    if (call == NULL) {
        return RAFT_NOMEM;
    }
    call->append = request;
    call->append_done = done;
    call->request.append.data = call;
    call->entries = copy_entries(disk, entries, count);
    call->last_index = disk->next_index + count - 1;
    disk->next_index += count;
    if (disk->is_failed) {
        return 0;
    }
    int status = call->entries == NULL ? RAFT_NOMEM
                                       : disk->library.append(io, &call->request.append,
                                                              call->entries, count, on_appended);
    check_status(disk, "write entries", status);
    return 0;
}

/* Prepares to replace all log entries from `index` on, by lowering the durable index. Returns false on failure. */
static bool prepare_log_truncation(struct real_raft_disk *disk, uint64_t index)
{
    for (struct disk_call *call = disk->first; call != NULL; call = call->next) {
        if (call->kind == CALL_APPEND && call->last_index >= index) {
            call->last_index = index - 1;
        }
    }
    disk->next_index = index;
    if (!disk->is_failed && real_raft_folder_lower_synced_index(&disk->folder, index - 1) != 0) {
        mark_disk_failed(disk, "replace entries", NULL);
    }
    return !disk->is_failed;
}

static int io_truncate(struct raft_io *io, raft_index index)
{
    struct real_raft_disk *disk = disk_of(io);
    if (index < disk->next_index && prepare_log_truncation(disk, index)) {
        check_status(disk, "replace entries", disk->library.truncate(io, index));
    }
    return 0;
}

/* ---- Snapshots -------------------------------------------------------------------------------- */

static void on_snapshot_written(struct raft_io_snapshot_put *request, int status)
{
    struct disk_call *call = request->data;
    if (record_disk_result(call, status, "write a snapshot")) {
        call->disk->snapshot_index = call->snapshot_index;
        call->put_done(call->put, 0);
        disk_request_free(call);
    }
}

/* A snapshot without trailing entries comes from a leader, and replaces the whole log. */
static int io_snapshot_put(struct raft_io *io, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done)
{
    struct real_raft_disk *disk = disk_of(io);
    struct disk_call *call = disk_request_new(disk, CALL_PUT);
    if (call == NULL) {
        return RAFT_NOMEM;
    }
    call->put = request;
    call->put_done = done;
    call->request.put.data = call;
    call->snapshot_index = snapshot->index;
    if (trailing == 0) {
        (void)prepare_log_truncation(disk, snapshot->index + 1);
        call->last_index = snapshot->index;
    }
    int status = disk->is_failed ? 0
                                 : disk->library.snapshot_put(io, trailing, &call->request.put,
                                                              snapshot, on_snapshot_written);
    check_status(disk, "write a snapshot", status);
    return 0;
}

static void on_snapshot_read(struct raft_io_snapshot_get *request, struct raft_snapshot *snapshot,
                             int status)
{
    struct disk_call *call = request->data;
    if (status == 0) {
        call->snapshot = snapshot;
    } else {
        raft_free(snapshot); /* the failed read left the snapshot's fields unset */
    }
    if (record_disk_result(call, status, "read a snapshot")) {
        call->get_done(call->get, call->snapshot, 0);
        disk_request_free(call);
    }
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb done)
{
    struct real_raft_disk *disk = disk_of(io);
    struct disk_call *call = disk_request_new(disk, CALL_GET);
    if (call == NULL) {
        return RAFT_NOMEM;
    }
    call->get = request;
    call->get_done = done;
    call->request.get.data = call;
    int status =
        disk->is_failed ? 0 : disk->library.snapshot_get(io, &call->request.get, on_snapshot_read);
    check_status(disk, "read a snapshot", status);
    return 0;
}

bool real_raft_disk_is_reading_snapshot(const struct real_raft_disk *disk)
{
    const struct disk_call *call = disk->first;
    while (call != NULL && call->kind != CALL_GET) {
        call = call->next;
    }
    return call != NULL;
}

/* ---- Term, vote and start ----------------------------------------------------------------------- */

/* Stores the term. libraft alternates between two metadata files. If a full volume has no room to create the second
 * one, the next try overwrites the first. */
static int io_set_term(struct raft_io *io, raft_term term)
{
    struct real_raft_disk *disk = disk_of(io);
    if (!disk->is_failed && disk->library.set_term(io, term) != 0 &&
        (!real_raft_folder_is_full(&disk->folder) || disk->library.set_term(io, term) != 0)) {
        mark_disk_failed(disk, "write the term", io->errmsg);
    }
    return disk->is_failed ? RAFT_IOERR : 0;
}

static int io_set_vote(struct raft_io *io, raft_id voter)
{
    struct real_raft_disk *disk = disk_of(io);
    if (!disk->is_failed && disk->library.set_vote(io, voter) != 0 &&
        (!real_raft_folder_is_full(&disk->folder) || disk->library.set_vote(io, voter) != 0)) {
        mark_disk_failed(disk, "write the vote", io->errmsg);
    }
    return disk->is_failed ? RAFT_IOERR : 0;
}

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
    struct real_raft_disk *disk = disk_of(io);
    int status = disk->library.init(io, id, address);
    if (status != 0 && disk->folder.was_full) {
        real_raft_folder_free_one_block(&disk->folder);
        status = disk->library.init(io, id, address);
    }
    if (status != 0) {
        describe_error_and_remedy(disk, status);
    }
    return status;
}

static int io_bootstrap(struct raft_io *io, const struct raft_configuration *configuration)
{
    struct real_raft_disk *disk = disk_of(io);
    int status = disk->library.bootstrap(io, configuration);
    if (status != 0 && status != RAFT_CANTBOOTSTRAP) {
        mark_disk_failed(disk, "create the log", io->errmsg);
    }
    return status;
}

/* Returns false with the reason in the folder's note. */
static bool validate_loaded_log(struct real_raft_disk *disk, size_t entry_count)
{
    const bool is_snapshot_alone = entry_count == 0 && disk->snapshot_index != 0;
    return real_raft_folder_check_last_index(&disk->folder, disk->next_index - 1) == 0 &&
           (!is_snapshot_alone ||
            real_raft_folder_remove_old_segments(&disk->folder, disk->snapshot_index) == 0);
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *start_index,
                   struct raft_entry *entries[], size_t *count)
{
    struct real_raft_disk *disk = disk_of(io);
    int status = disk->library.load(io, term, vote, snapshot, start_index, entries, count);
    if (status != 0) {
        describe_error_and_remedy(disk, status);
        mark_disk_failed(disk, "", NULL);
        return status;
    }
    disk->next_index = *start_index + *count;
    disk->snapshot_index = *snapshot == NULL ? 0 : (*snapshot)->index;
    if (!strip_padding(*entries, *count)) {
        (void)snprintf(io->errmsg, sizeof io->errmsg, "a log entry is truncated");
        describe_error_and_remedy(disk, RAFT_CORRUPT);
    } else if (validate_loaded_log(disk, *count)) {
        return 0;
    }
    mark_disk_failed(disk, "", NULL);
    rp_stored_log_clear(&(struct rp_stored_log){*snapshot, *start_index, *entries, *count});
    *snapshot = NULL;
    *entries = NULL;
    *count = 0;
    return RAFT_CORRUPT;
}

static void on_libraft_disk_closed(struct raft_io *io)
{
    struct real_raft_disk *disk = disk_of(io);
    while (disk->first != NULL) {
        cancel_disk_request(disk->first);
    }
    if (disk->close_done != NULL) {
        disk->close_done(io);
    }
    disk->closed(disk->context);
}

static void io_close(struct raft_io *io, raft_io_close_cb done)
{
    struct real_raft_disk *disk = disk_of(io);
    disk->is_closing = true;
    disk->close_done = done;
    disk->library.close(io, on_libraft_disk_closed);
}

/* Draws election timeouts. With libraft's own generator, members that start together would all draw the same. */
static int io_random(struct raft_io *io, int low, int high)
{
    const struct real_raft_disk *disk = disk_of(io);
    uint32_t number = 0;
    disk->random.fill(disk->random.state, RP_RANDOM_CANDIDATES, (uint8_t *)&number, sizeof number);
    return low + (int)(number % (uint32_t)(high - low));
}

/* ---- A transport that carries nothing ------------------------------------------------------------ */

static int transport_init(struct raft_uv_transport *transport, raft_id id, const char *address)
{
    (void)transport;
    (void)id;
    (void)address;
    return 0;
}

static int transport_listen(struct raft_uv_transport *transport, raft_uv_accept_cb accepted)
{
    (void)transport;
    (void)accepted;
    return 0;
}

static int transport_connect(struct raft_uv_transport *transport, struct raft_uv_connect *request,
                             raft_id id, const char *address, raft_uv_connect_cb done)
{
    (void)transport;
    (void)request;
    (void)id;
    (void)address;
    (void)done;
    return RAFT_NOCONNECTION;
}

static void transport_close(struct raft_uv_transport *transport, raft_uv_transport_close_cb done)
{
    done(transport);
}

/* ---- Creation and shutdown -------------------------------------------------------------------- */

static void install_io_wrappers(struct real_raft_disk *disk)
{
    struct raft_io *io = &disk->io;
    disk->library = *io;
    io->init = io_init;
    io->load = io_load;
    io->bootstrap = io_bootstrap;
    io->close = io_close;
    io->set_term = io_set_term;
    io->set_vote = io_set_vote;
    io->append = io_append;
    io->truncate = io_truncate;
    io->snapshot_put = io_snapshot_put;
    io->snapshot_get = io_snapshot_get;
    io->random = io_random;
}

int real_raft_disk_open(struct real_raft_disk *disk, const struct rp_alloc *alloc, uv_loop_t *loop,
                        const char *path, struct rp_random_port random)
{
    memset(disk, 0, sizeof *disk);
    disk->alloc = alloc;
    disk->random = random;
    disk->next_index = 1;
    disk->transport = (struct raft_uv_transport){.version = 1,
                                                 .init = transport_init,
                                                 .listen = transport_listen,
                                                 .connect = transport_connect,
                                                 .close = transport_close};
    int error = real_raft_folder_open(&disk->folder, path, random);
    if (error != 0) {
        return error;
    }
    int status = raft_uv_init(&disk->io, loop, path, &disk->transport);
    if (status != 0) {
        describe_error_and_remedy(disk, status);
        real_raft_folder_close(&disk->folder);
        return status == RAFT_NOMEM ? RP_ERR_NOMEM : RP_ERR_IO;
    }
    raft_uv_set_auto_recovery(&disk->io, false);
    raft_uv_set_disk_retry(&disk->io, RETRY_MS);
    install_io_wrappers(disk);
    return 0;
}

void real_raft_disk_clear(struct real_raft_disk *disk)
{
    raft_uv_close(&disk->io);
    /* Closing libraft freed its preallocated log segments. Reserve that space for the next start. */
    real_raft_folder_reserve_space(&disk->folder,
                                   2 * REAL_RAFT_SEGMENT_BYTES + REAL_RAFT_RESERVE_BYTES);
    real_raft_folder_close(&disk->folder);
}
