/* Saves the progress of the file check that runs at each start (behaviour.md 7.3).
 *
 * A process that is killed before it is ready would otherwise leave all of that work to the next one, and a pod
 * whose probe does not wait for the whole volume would never be ready. So a state file (the note) lists the files
 * that were hashed, each with its identity and mtime, and the next process skips unchanged files.
 *
 * JSON {"files":[{"path","sha256","size_bytes","identity","mtime_unix_ns"}]}, an ordinary file in the node's store,
 * under a name that cannot enter the manifest. Its content is untrusted. */
#ifndef REPLISIM_PROTOCOL_REPLICATION_PROGRESS_H
#define REPLISIM_PROTOCOL_REPLICATION_PROGRESS_H

#include "protocol/base/buffer.h"
#include "protocol/manifest/command.h"
#include "protocol/ports.h"
#include "protocol/release.h"

#define RP_PROGRESS_NAME      "progress:start"
#define RP_PROGRESS_BYTES_MAX ((size_t)256 << 20) /* about a million files */

struct rp_progress;

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_progress_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                                struct rp_progress **progress_out);
void rp_progress_free(struct rp_progress *progress);

/* Records that all bytes of this version were hashed, in the file that `stat` describes. If memory is short, the
 * next process reads the file again. */
void rp_progress_add(struct rp_progress *progress, const struct rp_file_entry *entry,
                     const struct rp_store_stat *stat);
/* Returns true if an earlier process hashed this file and it is unchanged. It returns true only once per file, because
 * a caller that asks again suspects damage and should read the file. */
bool rp_progress_take(struct rp_progress *progress, const struct rp_file_entry *entry,
                      const struct rp_store_stat *stat);
/* Returns true if the note would list this file with another hash than `sha256`. It searches the whole list. */
bool rp_progress_contradicts(const struct rp_progress *progress, struct rp_view path,
                             const struct rp_store_stat *stat, struct rp_view sha256);
/* Returns how many files the note would list. */
size_t rp_progress_count(const struct rp_progress *progress);

/* Errors: RP_ERR_NOMEM, RP_ERR_TOO_LARGE, RP_ERR_UNENCODABLE. */
RP_MUST_USE int rp_progress_write(const struct rp_progress *progress, struct rp_buffer *json);
/* Loads the list that an earlier process saved; its files stay in the list. Errors, after which some files may be
 * loaded: RP_ERR_SYNTAX, RP_ERR_TYPE, RP_ERR_INVALID, RP_ERR_NOMEM. */
RP_MUST_USE int rp_progress_read(struct rp_progress *progress, struct rp_view json);

#endif
