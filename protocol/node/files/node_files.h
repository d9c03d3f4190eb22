/* Decides which part of the node may use a file on its disk right now.
 *
 * Flushes, pulls, deletions, the scrub, compaction and reconciliation work on the same files. A
 * flush has precedence, because no other node has its bytes yet. All others ask node_file_ask before
 * they touch a file, and node_files.c lists what each of them has to wait for, and why.
 *
 * The removal of a deleted copy that is under way is cancelled when a new version of the file
 * is about to be published (node_delete_cancel). Arc's releases remove deleted copies, and sources of
 * a compaction, without asking. */
#ifndef REPLISIM_PROTOCOL_NODE_FILES_NODE_FILES_H
#define REPLISIM_PROTOCOL_NODE_FILES_NODE_FILES_H

#include "protocol/base/buffer.h"
#include "protocol/base/chunk.h"
#include "protocol/manifest/command.h"
#include "protocol/node/node_call.h"

enum node_file_use {
    NODE_USE_SCRUB,          /* hash a file once more */
    NODE_USE_FETCH,          /* ask peers for the manifest's version of a file that exists here */
    NODE_USE_PUBLISH,        /* replace a file by a fetched version */
    NODE_USE_REMOVE_DELETED, /* remove the copy of a deleted file */
    NODE_USE_REMOVE_ORPHAN,  /* remove a file without an entry, or an entry without a file */
    NODE_USE_REMOVE_OUTPUT,  /* remove the output of an abandoned compaction */
    /* Register a file that an earlier process flushed; an empty path means any file. */
    NODE_USE_REGISTER
};

enum node_file_answer {
    NODE_FILE_FREE,
    NODE_FILE_LATER, /* the file is busy: check again later */
    NODE_FILE_NEVER  /* the file stays as it is */
};

/* Returns whether the file may be used in this way now, later or never. node_context.h lists the facts it checks. */
enum node_file_answer node_file_ask(const struct rp_node *node, enum node_file_use use,
                                    struct rp_view path);

/* Returns true if the node knows this version to be on its disk. `context` is the node. */
bool node_file_is_here(const void *context, const struct rp_file_entry *version);

/* If this path is a merge source that queries read in place of a missing merged file, returns that file's path, else an
 * empty view. The view is borrowed until the manifest changes. */
struct rp_view node_file_stands_in_for(const struct rp_node *node, struct rp_view path);

/* Returns the version of this path that the node serves and fetches: the one in the manifest, or a merge source that
 * substitutes for a merged file missing on this node (behaviour.md 12.1). Returns NULL if there is neither. */
const struct rp_file_entry *node_file_wanted(const struct rp_node *node, struct rp_view path);
/* Iterates over merge sources that may substitute for a missing merged file, whether on the disk or not.
 * Start with NULL; returns NULL at the end. */
const struct rp_file_entry *node_file_next_stand_in(const struct rp_node *node,
                                                    const struct rp_file_entry *source);

/* Forgets that a file is here, because its removal begins. Cancels its running checks, since an open file stays
 * readable and they would find it intact. */
void node_file_forget(struct rp_node *node, struct rp_view path);
/* Removes a file, and reports the reason `why` (a string constant) to observers unless it is NULL. */
void node_file_remove(struct node_call *call, node_done_fn *done, struct rp_view path,
                      const char *why);
#define node_file_remove(call, done, removed, why)                                                 \
    (RP_DECIDE_IF((call)->node->observer, (why) != NULL, .explains = RP_SEE_REMOVED,               \
                  .path = (removed)),                                                              \
     node_file_remove(call, done, removed, why))

/* Handles a failed store call: if space ran out, removes partial downloads. Those of running pulls go only if
 * that frees `needed_bytes`. Returns true if a retry is worthwhile once they are gone; node_flush_room_made then
 * notifies the flushes. */
bool node_file_make_room(struct rp_node *node, int error, uint64_t needed_bytes);

/* Returns true if the manifest is known to be at least as new as the start of this process. */
bool node_is_manifest_current(const struct rp_node *node);
/* The same, but a node without catch-up must also have reached a leader's commit index at some call. */
bool node_has_replayed_log(const struct rp_node *node);

/* Returns `<path>.part`, valid until the next call. The view is empty if memory is short or the release has no part
 * files. */
struct rp_view node_part_file_name(struct rp_node *node, struct rp_view path);

extern const struct node_part NODE_FILES_PART;

/* ---- Local copies of deleted files (node_delete.c) ------------------------------------------- */

extern const struct node_part NODE_DELETE_PART;
/* Handles the deletion of a file from the manifest. Called from within apply. */
void node_delete_take(struct rp_node *node, const struct rp_file_entry *entry);
#define node_delete_take(node, entry)                                                              \
    (RP_DECIDE((node)->observer, .text = "schedules the removal of $file", .path = (entry)->path), \
     node_delete_take(node, entry))
/* Handles a new manifest entry in place of `replaced`, which may be NULL. Called from within apply. */
void node_delete_registered(struct rp_node *node, const struct rp_file_entry *entry,
                            const struct rp_file_entry *replaced);
/* Keeps queries from reading other bytes under the name of this entry, until the file is here. */
void node_delete_doubt(struct rp_node *node, const struct rp_file_entry *entry);
/* Returns true once if the manifest has forgotten a merge whose output is missing, so that queries skip its sources. */
bool node_delete_poll_forgotten_merge(struct rp_node *node);
void node_delete_stop(struct rp_node *node);
bool node_delete_is_idle(const struct rp_node *node);
/* Reports that this file is on disk and verified, or no longer needed. Merge sources kept for it may be removed. */
void node_delete_arrived(struct rp_node *node, struct rp_view path);
/* Returns the total size of the merge sources kept in place of this missing merged file. Unverified sources are counted
 * only during catch-up. */
uint64_t node_delete_stand_in_bytes(const struct rp_node *node, struct rp_view path);
/* Returns a source kept in place of this merged file, borrowed from the manifest, or NULL past the last `index`. */
const struct rp_file_entry *node_delete_stand_in(const struct rp_node *node, struct rp_view path,
                                                 size_t index);
/* Records whether this merged file's sources must be kept as the second copy of their rows. Returns how long they have
 * been needed for that, or 0. */
rp_time_ns node_delete_needed_for(struct rp_node *node, struct rp_view path, bool is_needed);
/* Frees space for a merged file: removes its sources, and with `has_copy` the damaged or outdated copy at its path.
 * The node is not ready until the file is here. */
void node_delete_evict(struct rp_node *node, const struct rp_file_entry *entry, bool has_copy);
/* Cancels a pending removal of the path, because a new version is registered or about to be
 * published. */
void node_delete_cancel(struct rp_node *node, struct rp_view path);
/* Returns true if this version was deleted and its copy waits for the removal. The manifest may have forgotten it. */
bool node_delete_is_pending(const struct rp_node *node, struct rp_view path, struct rp_view sha256);
/* A new version was published, so earlier deletions of the path no longer apply. */
void node_delete_replaced(struct rp_node *node, struct rp_view path);

/* ---- Notes (node_note.c) --------------------------------------------------------------------- */

/* A note is a small state file that this node writes for its next start, and reads as a whole. */

struct node_note {
    struct node_call call;   /* the owner may use it between reads and writes */
    struct rp_buffer text;   /* the file's contents after a read */
    struct rp_chunk written; /* the last text written; referenced until the next write */
    struct rp_chunk rest;
    rp_store_handle handle;
    bool is_one_piece; /* set by the owner: write the note in one store call, whatever its size */
    node_done_fn *done;
    /* Called when a chunk of the note cannot be written, before the temporary file is discarded. May be NULL. */
    node_done_fn *refused;
    void *owner;
};

void node_note_init(struct node_note *note, struct rp_node *node, size_t bytes_max, void *owner);
void node_note_clear(struct node_note *note);

/* `done` is called once, from an event, and gets RP_ERR_STOPPED once the node has stopped. Errors: those of the
 * store, RP_ERR_NOMEM, RP_ERR_TOO_LARGE. */
void node_note_read(struct node_note *note, struct rp_view path, node_done_fn *done);
/* Replaces the note atomically with a copy of the text. If the store refuses a piece, `done` gets RP_ERR_IO. Errors:
 * RP_ERR_NOMEM, in which case `done` is not called. */
RP_MUST_USE int node_note_write(struct node_note *note, struct rp_view path, struct rp_view text,
                                node_done_fn *done);

#endif
