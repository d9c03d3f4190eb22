/* Our own files in the folder of a raft log, beside those of libraft:
 *
 *   member   the raft id, drawn at the last start without a log, and the session of the last process on it
 *   synced   the last index that was durable. libraft mistakes damage near its log's end for a write that a crash
 *            cut short, and drops the entries without an error
 *   reserve  space that the next start needs if the volume is full by then (behaviour.md 18)
 *
 * All calls wait for the disk. */
#ifndef REPLISIM_PROTOCOL_UV_RAFT_RAFT_FOLDER_H
#define REPLISIM_PROTOCOL_UV_RAFT_RAFT_FOLDER_H

#include "protocol/ports.h"

#define REAL_RAFT_NOTE_BYTES    512
#define REAL_RAFT_SEGMENT_BYTES (UINT64_C(8) << 20) /* libraft preallocates each file of the log */
/* Free space for the test file with which libraft probes the file system at startup. */
#define REAL_RAFT_RESERVE_BYTES (UINT64_C(1) << 20)

struct real_raft_folder {
    const char *path; /* borrowed */
    int fd;           /* the folder, to open names in it */
    uint64_t raft_id; /* never 0 */
    uint64_t session; /* this process's session number; higher than any earlier one */
    uint64_t synced_index;
    bool was_full;                   /* the volume was full when the folder was opened */
    int synced_fd;                   /* the file `synced`; also holds the folder's lock */
    char note[REAL_RAFT_NOTE_BYTES]; /* why the last call failed, and what to do */
};

/* Returns true if a node has ever started on this folder. */
bool real_raft_folder_was_ever_used(const char *path);
/* Makes the folder if it is missing, locks it, and begins a session. Errors: RP_ERR_IO; nothing to close then. */
RP_MUST_USE int real_raft_folder_open(struct real_raft_folder *folder, const char *path,
                                      struct rp_random_port random);
void real_raft_folder_close(struct real_raft_folder *folder);

/* Returns true if the folder has neither log entries nor a snapshot. */
bool real_raft_folder_is_empty(const struct real_raft_folder *folder);
/* Returns true if the volume has no room for another file of the log. */
bool real_raft_folder_is_full(const struct real_raft_folder *folder);
/* Preallocates up to `size_bytes` in the file `reserve`. Opening the folder releases that space. */
void real_raft_folder_reserve_space(const struct real_raft_folder *folder, uint64_t size_bytes);
/* Frees the disk block of the file `synced` until its next write, as a last resort when the folder has no reserve. */
void real_raft_folder_free_one_block(const struct real_raft_folder *folder);

/* Records that the log is durable up to this index. Errors: RP_ERR_IO. */
RP_MUST_USE int real_raft_folder_raise_synced_index(struct real_raft_folder *folder,
                                                    uint64_t index);
/* Durably records that the entries after this index are about to be replaced. Errors: RP_ERR_IO. */
RP_MUST_USE int real_raft_folder_lower_synced_index(struct real_raft_folder *folder,
                                                    uint64_t index);
/* Removes the log segments that this snapshot has replaced. After a crash libraft leaves them behind, and mistakes them
 * for corruption once new entries follow. Errors: RP_ERR_IO. */
RP_MUST_USE int real_raft_folder_remove_old_segments(struct real_raft_folder *folder,
                                                     uint64_t snapshot_index);
/* Checks the last index of the loaded log. Returns RP_ERR_IO if entries are missing; the log is then unusable. */
RP_MUST_USE int real_raft_folder_check_last_index(struct real_raft_folder *folder,
                                                  uint64_t last_index);

#endif
