/* libraft's own log on disk (raft/uv.h), as the io of protocol/raft/bridge.h. It has no network: the owner sets `send`.
 *
 * What is added to the library:
 *
 * - A failed write is never reported to libraft, which would later claim to have the entries. libraft retries
 *   most writes by itself. When it gives up on one, the member makes no more progress, `is_failed` is set, and the
 *   process must end.
 * - A log that lacks entries that were durable is refused (raft_folder.h).
 * - Commands may have any length. On disk each ends in 1 to 8 bytes of padding that hold the padding length, since the
 *   library takes only multiples of 8. */
#ifndef REPLISIM_PROTOCOL_UV_RAFT_RAFT_DISK_H
#define REPLISIM_PROTOCOL_UV_RAFT_RAFT_DISK_H

#include <raft.h>
#include <raft/uv.h>

#include "protocol/uv/raft/raft_folder.h"

struct disk_call;

struct real_raft_disk {
    struct raft_io io;      /* given to the bridge; first, so its pointer casts to this struct */
    struct raft_io library; /* libraft's original disk functions, which ours wrap */
    struct raft_uv_transport transport; /* a stub that sends no messages */
    const struct rp_alloc *alloc;
    struct rp_random_port random;
    struct real_raft_folder folder;
    struct disk_call *first; /* pending calls, in no order */
    uint64_t next_index;
    uint64_t snapshot_index; /* of the newest stored snapshot, or 0 */
    bool is_failed;          /* folder.note says why */
    bool is_closing;
    raft_io_close_cb close_done; /* the library's callback */
    /* The owner sets these before the bridge starts. `closed` is called once from the loop, after `io` has closed. */
    void (*closed)(void *context);
    void *context;
};

/* `path` must outlive `disk`. Errors: RP_ERR_IO, RP_ERR_NOMEM; folder.note says why, and there is nothing to clear. */
RP_MUST_USE int real_raft_disk_open(struct real_raft_disk *disk, const struct rp_alloc *alloc,
                                    uv_loop_t *loop, const char *path,
                                    struct rp_random_port random);
/* Marks the disk as failed because the caller found the data that was read from it corrupt. */
void real_raft_disk_fail_as_corrupt(struct real_raft_disk *disk, const char *reason);
/* Returns true while a snapshot is being read in order to send it. */
bool real_raft_disk_is_reading_snapshot(const struct real_raft_disk *disk);
/* Call this after `closed`, or if no bridge was created. */
void real_raft_disk_clear(struct real_raft_disk *disk);

#endif
