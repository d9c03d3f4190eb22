/* The files on this node's disk: who may use a path right now.
 *
 * Flushes, pulls, deletions, the scrub, compaction and reconciliation work on the same files. A
 * flush has precedence, because no other node has its bytes yet. All others ask node_file_ask before
 * they touch a file, and node_files.c lists what each of them has to wait for, and why.
 *
 * The removal of a deleted copy that is under way is called back when a new version of the file
 * is about to be published (node_delete_cancel). Older releases remove deleted copies, and sources of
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
    NODE_USE_REMOVE_OUTPUT,  /* remove the output of a compaction that was given up */
    NODE_USE_REGISTER        /* register what an earlier life flushed; of no path: any at all */
};

enum node_file_answer {
    NODE_FILE_FREE,
    NODE_FILE_LATER, /* not now: ask again */
    NODE_FILE_NEVER  /* the file stays as it is */
};

/* The facts that decide are listed in node_context.h. */
enum node_file_answer node_file_ask(const struct rp_node *node, enum node_file_use use,
                                    struct rp_view path);

/* Is this version here, as far as the node knows? `context` is the node: for rules of the manifest. */
bool node_file_is_here(const void *context, const struct rp_file_entry *version);

/* The merged file that is not here yet, and in whose place queries read this copy; empty: none. Borrowed
 * until the manifest changes. */
struct rp_view node_file_stands_in_for(const struct rp_node *node, struct rp_view path);

/* Returns the version of this path that the node serves and fetches: the one in the manifest, or a merged
 * source that would stand in here (behaviour.md 12.1). Returns NULL if there is neither. */
const struct rp_file_entry *node_file_wanted(const struct rp_node *node, struct rp_view path);
/* Iterates over such sources, whether they are on the disk or not. Begins and ends with NULL. */
const struct rp_file_entry *node_file_next_stand_in(const struct rp_node *node,
                                                    const struct rp_file_entry *source);

/* Removes a file. Observers are told `why`, a constant text; NULL: they are not told. */
void node_file_remove(struct node_call *call, void (*done)(void *owner, int error),
                      struct rp_view path, const char *why);

/* A call of the store ended with `error`: for lack of space all partial downloads go. True: it
 * is worth trying again when none is going any more; node_flush_room_made tells the flushes. */
bool node_file_make_room(struct rp_node *node, int error);

/* Is the manifest known to be no older than this life? */
bool node_is_manifest_current(const struct rp_node *node);

/* `<path>.part` in memory of the node, until the next call; empty when memory is short, or where
 * the release has no part files. */
struct rp_view node_part_name(struct rp_node *node, struct rp_view path);

RP_MUST_USE int node_files_init(struct rp_node *node);
void node_files_clear(struct rp_node *node);

/* ---- Local copies of deleted files (node_delete.c) ------------------------------------------- */

RP_MUST_USE int node_delete_init(struct rp_node *node);
void node_delete_clear(struct rp_node *node);
/* The manifest lost that file; from within apply. */
void node_delete_take(struct rp_node *node, const struct rp_file_entry *entry);
/* The manifest has a new entry instead of `replaced`, which may be NULL; from within apply. */
void node_delete_registered(struct rp_node *node, const struct rp_file_entry *entry,
                            const struct rp_file_entry *replaced);
void node_delete_stop(struct rp_node *node);
bool node_delete_is_idle(const struct rp_node *node);
/* This file is here now, verified, or nobody needs it any more: copies that stood in for it may go. */
void node_delete_arrived(struct rp_node *node, struct rp_view path);
/* Returns the size of the copies that stand in for this merged file. Unverified ones count during catch-up only. */
uint64_t node_delete_stand_in_bytes(const struct rp_node *node, struct rp_view path);
/* Returns one of these copies, borrowed from the manifest, or NULL if `index` is past the last. */
const struct rp_file_entry *node_delete_stand_in(const struct rp_node *node, struct rp_view path,
                                                 size_t index);
/* Notes whether they are needed as the second copy of their rows, and returns for how long they have been. */
rp_time_ns node_delete_needed_for(struct rp_node *node, struct rp_view path, bool is_needed);
/* Removes them to make room for the file, and with `has_copy` the damaged or outdated copy under its name. The node is not
 * ready until the file is here. */
void node_delete_evict(struct rp_node *node, const struct rp_file_entry *entry, bool has_copy);
/* A new version of the path is about to be published: a removal that is under way may not hit
 * it. */
void node_delete_cancel(struct rp_node *node, struct rp_view path);
/* A new version was published, so earlier deletions of the path no longer apply. */
void node_delete_replaced(struct rp_node *node, struct rp_view path);

/* ---- Notes (node_note.c) --------------------------------------------------------------------- */

/* Notes: small files that this node writes for its next start, and reads as a whole. */

struct node_note {
    struct node_call call;   /* of the owner, too, while nothing is read or written */
    struct rp_buffer text;   /* what was read */
    struct rp_chunk written; /* holds the reference until the next writing */
    struct rp_chunk rest;
    rp_store_handle handle;
    bool is_one_piece; /* set by the owner: written by one call, however long it is */
    void (*done)(void *owner, int error);
    /* Called when a piece cannot be written, before the staged file is discarded. May be NULL. */
    void (*refused)(void *owner, int error);
    void *owner;
};

void node_note_init(struct node_note *note, struct rp_node *node, size_t bytes_max, void *owner);
void node_note_clear(struct node_note *note);

/* `done` comes once, from an event; with RP_ERR_STOPPED once the node has stopped. Errors: those of the
 * store, RP_ERR_NOMEM, RP_ERR_TOO_LARGE. */
void node_note_read(struct node_note *note, struct rp_view path,
                    void (*done)(void *owner, int error));
/* The text is copied. What lay under the path is replaced at once, or not at all. A piece
 * that was refused gives RP_ERR_IO. Errors: RP_ERR_NOMEM, and then `done` does not come. */
RP_MUST_USE int node_note_write(struct node_note *note, struct rp_view path, struct rp_view text,
                                void (*done)(void *owner, int error));

#endif
