/* The store port of a real process: objects are files below a data folder, under the names of their paths, so that
 * other tools read them in place.
 *
 * DATA/.replisim/staging holds what is being written. A file is published by a sync, a rename and a sync of its folder;
 * files that are published at the same time share a batch in libuv's thread pool, and the sync of a common folder.
 * Calls for one name take effect in their order. No symbolic link below DATA is followed, and a link is not an object.
 *
 * The thread that reads or writes a chunk also hashes it if the request names a hash, which must be one of an rp_hasher
 * that outlives real_store_close. Chunks of up to 16 KiB are left to the caller: a thread switch would cost as much.
 *
 * These are absent, and refused with RP_ERR_INVALID: names below .replisim, those that are not a clean relative path,
 * parts of more than 255 bytes, and a name that another file's folder has ("a" beside "a/b").
 *
 * `identity` is made of inode, size and times. A file system that uses inodes again could repeat one for a file that is
 * replaced twice within a tick of the system's clock (4 ms at most). */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_STORE_H
#define REPLISIM_PROTOCOL_UV_PORTS_STORE_H

#include <uv.h>

#include "protocol/ports.h"
#include "protocol/release.h"

struct real_store;

struct real_store_spec {
    const char *folder;             /* created if it is missing */
    const struct rp_traits *traits; /* borrowed: selects the on-disk names (trait `store_names`) */
    struct rp_log_port log;         /* gets disk errors; `write` may be NULL */
};

/* `alloc` is used by several threads. Errors: RP_ERR_NOMEM, RP_ERR_IO (`note_out` says why: another process may have the
 * folder). */
RP_MUST_USE int real_store_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                               const struct real_store_spec *spec, struct real_store **store_out,
                               char note_out[160]);
/* Returns how many threads of libuv's pool a store may occupy: one for each core, but at least 4 and at most 32. */
unsigned real_store_thread_count(void);
/* The port is valid until the loop runs again after real_store_close. */
struct rp_store_port real_store_port(struct real_store *store);
/* Closes the store. No more callbacks run, but disk operations in progress may still take effect. The store is freed
 * later, by the event loop. */
void real_store_close(struct real_store *store);

#endif
