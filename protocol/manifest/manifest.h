/* The replicated file and node table (behaviour.md 1): a pure state machine over committed commands.
 *
 * The tables are persistent sorted trees (manifest_tree.h): a state is a root, a change copies one
 * path, and states are shared between nodes through the entry pool. So a snapshot is a root kept,
 * pages cost O(log n + page), and a digest of the whole state is maintained with each change. */
#ifndef REPLISIM_PROTOCOL_MANIFEST_MANIFEST_H
#define REPLISIM_PROTOCOL_MANIFEST_MANIFEST_H

#include "protocol/base/chunk.h"
#include "protocol/base/table.h"
#include "protocol/manifest/command.h"
#include "protocol/manifest/entry_pool.h"
#include "protocol/release.h"

struct rp_command;
struct rp_manifest;

/* behaviour.md 1.3: called after the whole command took effect, in the order of its operations, for
 * effective changes only. The callbacks must not call back into the manifest's mutating functions.
 * Entries and records are borrowed for the call (retain to keep). NULL members are skipped. */
struct rp_manifest_events {
    void *context;
    /* The entry itself as `replaced`: it waited, and is in force from now on. */
    void (*file_registered)(void *context, const struct rp_file_entry *entry,
                            const struct rp_file_entry *replaced /* or NULL */);
    /* The output of a merge, which is not in force yet. If nothing comes of that, it is deleted. */
    void (*file_waits)(void *context, const struct rp_file_entry *entry,
                       const struct rp_file_entry *replaced /* or NULL */);
    void (*file_deleted)(void *context, const struct rp_file_entry *removed, struct rp_view reason);
    void (*node_changed)(void *context, const struct rp_node_record *record,
                         const struct rp_node_record *replaced /* or NULL */);
    void (*node_removed)(void *context, const struct rp_node_record *removed);
    /* Trait forwarded_commands: the barrier with that token was applied. */
    void (*barrier_reached)(void *context, struct rp_view token);
};

RP_MUST_USE int rp_manifest_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                                struct rp_entry_pool *pool /* borrowed */,
                                const struct rp_manifest_events *events /* copied */,
                                struct rp_manifest **manifest_out);
void rp_manifest_free(struct rp_manifest *manifest);

/* Applies the command committed at `index`. 0: took effect (also a delete of an absent path).
 * Refusals, state unchanged and counted: RP_ERR_SYNTAX, RP_ERR_TYPE, RP_ERR_UNKNOWN_TYPE,
 * RP_ERR_INVALID (path, hash, size or creation time not admissible), RP_ERR_NOT_FOUND (state of an
 * unknown node; or a version or a merge that the command names is not there any more). RP_ERR_NOMEM is the only one that differs between members. behaviour.md 1.3 */
RP_MUST_USE int rp_manifest_apply(struct rp_manifest *manifest, uint64_t index, uint64_t term,
                                  struct rp_view command);

uint64_t rp_manifest_applied_index(const struct rp_manifest *manifest);
uint64_t rp_manifest_refused_count(const struct rp_manifest *manifest);
size_t rp_manifest_file_count(const struct rp_manifest *manifest);

/* 128-bit digest of files, nodes and the primary writer, LSNs included; equal states have equal digests whatever way
 * they came about (property manifest-agreement). */
struct rp_digest rp_manifest_digest(const struct rp_manifest *manifest);

/* NULL: absent. Borrowed until the next apply or restore. */
const struct rp_file_entry *rp_manifest_file(const struct rp_manifest *manifest,
                                             struct rp_view path);
const struct rp_node_record *rp_manifest_node(const struct rp_manifest *manifest,
                                              struct rp_view node_id);
size_t rp_manifest_node_count(const struct rp_manifest *manifest);
/* Of several the last to be recorded: a pod that came back under another name on its folder. */
const struct rp_node_record *rp_manifest_node_by_raft_id(const struct rp_manifest *manifest,
                                                         uint64_t raft_id);

/* Roles by PromoteWriter and AssignCompactor; NULL: nobody has it. Borrowed as above. */
const struct rp_node_record *rp_manifest_primary_writer(const struct rp_manifest *manifest);
const struct rp_node_record *rp_manifest_active_compactor(const struct rp_manifest *manifest);

/* Trait compaction_commit: returns true once the cluster has enabled staged compaction. */
bool rp_manifest_is_staging(const struct rp_manifest *manifest);
/* Returns true if every node of the node table advertised staged compaction. */
bool rp_manifest_can_all_stage(const struct rp_manifest *manifest);

/* Trait deletion_memory: was the path deleted, not long ago, and not registered since? At which log
 * index; 0: it is not known to be. A node that slept through deletions asks this of what it has. */
uint64_t rp_manifest_deletion(const struct rp_manifest *manifest, struct rp_view path);
/* Returns the last deletion of the path, even if it is registered again (rp_state.deleted); NULL: none is remembered. */
const struct rp_file_entry *rp_manifest_last_deletion(const struct rp_manifest *manifest,
                                                      struct rp_view path);
size_t rp_manifest_deletion_count(const struct rp_manifest *manifest);
/* Deletions and replacements after this log index are all remembered. */
uint64_t rp_manifest_forgotten_index(const struct rp_manifest *manifest);
/* Deletions after this log index are all remembered. It is lower if replacements were forgotten sooner. */
uint64_t rp_manifest_forgotten_deletion_index(const struct rp_manifest *manifest);

/* Merges (manifest_merge.h, trait merges). Without them queries read whatever lies on the disk. */
bool rp_manifest_knows_merges(const struct rp_manifest *manifest);
/* Returns true if stale rewrites are refused. Arc 27.01 does so once staged compaction is enabled. */
bool rp_manifest_checks_rewrites(const struct rp_manifest *manifest);
/* Does this registered file wait for the files that it is to
 * replace? All others are in force. */
bool rp_manifest_is_waiting(const struct rp_manifest *manifest, struct rp_view path);
/* The first file after `cursor` that waits; NULL: none. */
const struct rp_file_entry *rp_manifest_next_waiting(const struct rp_manifest *manifest,
                                                     struct rp_view cursor);
/* The output that is to replace this registered file, or that has replaced this deleted one; empty:
 * none, or forgotten. */
struct rp_view rp_manifest_successor(const struct rp_manifest *manifest, struct rp_view path);
/* The version in which a file was replaced: path, hash and size. NULL: it was not, or is forgotten. */
const struct rp_file_entry *rp_manifest_replaced(const struct rp_manifest *manifest,
                                                 struct rp_view path);
/* The first such version after `cursor`, in path order; NULL if there is none. */
const struct rp_file_entry *rp_manifest_next_replaced(const struct rp_manifest *manifest,
                                                      struct rp_view cursor);
/* Is it remembered that other files were merged into that one? Linear in what is remembered. */
bool rp_manifest_has_replaced_any(const struct rp_manifest *manifest, struct rp_view path);

/* One rule says which copy of merged rows counts on a disk, for queries and for deletions. A copy of a
 * file that was replaced stands in for the one that took its place as long as that is not there: its path
 * is returned. That one may have been replaced in turn. Empty: the copy stands in for nothing. `has`: is
 * this version on the disk? */
typedef bool rp_manifest_has_fn(const void *context, const struct rp_file_entry *version);
struct rp_view rp_manifest_stands_in_for(const struct rp_manifest *manifest, struct rp_view path,
                                         rp_manifest_has_fn *has, const void *context);

/* The same for a copy from before `deletion` (rp_manifest_last_deletion, or NULL). */
struct rp_view rp_manifest_missing_successor(const struct rp_manifest *manifest,
                                             const struct rp_file_entry *deletion,
                                             rp_manifest_has_fn *has, const void *context);

/* Merged files whose rows are all there, in the files that they were made of: their paths are put into
 * `covered`, an empty table, whose keys are borrowed until the manifest changes. Looks at all deletions.
 * A merge is left out if the manifest may have forgotten some of its sources.
 * Errors: RP_ERR_NOMEM; what is in the table is right then, too. */
RP_MUST_USE int rp_manifest_covered(const struct rp_manifest *manifest, rp_manifest_has_fn *has,
                                    const void *context, struct rp_table *covered);

/* Returns true for a rewrite whose base is not current, and for a file that needs a new path if its path is known. */
bool rp_manifest_is_overtaken(const struct rp_manifest *manifest,
                              const struct rp_file_record *file);

/* Trait deletion_memory: returns true if this flush (rp_file_entry_is_flush) was ever registered, by its origin or by
 * a node of the node table. Of those that were replaced or deleted the oldest are forgotten. */
bool rp_manifest_was_registered(const struct rp_manifest *manifest,
                                const struct rp_file_record *file);
/* behaviour.md 1.10: returns true if the signed request with this id has taken effect; false for 0. */
bool rp_manifest_has_request(const struct rp_manifest *manifest, uint64_t request_id);
/* Returns true if the command has taken effect before: all of its registrations, or the signed request that it carries
 * out. A registration that needs a new path also counts if its path is known. Returns false for other commands. */
bool rp_manifest_is_repetition(const struct rp_manifest *manifest,
                               const struct rp_command *command);
/* Returns whether the command is a single rewrite or deletes particular versions, and if so whether the manifest would
 * refuse it now. A FORGOTTEN rewrite is stale, but only a receipt shows that, so the manifest would apply it. */
enum rp_rewrite_verdict {
    RP_REWRITE_NONE,
    RP_REWRITE_CURRENT,
    RP_REWRITE_STALE,
    RP_REWRITE_FORGOTTEN
};
enum rp_rewrite_verdict rp_manifest_judge_rewrite(const struct rp_manifest *manifest,
                                                  const struct rp_command *command);
/* Returns true if the node table has a node of an older release. */
bool rp_manifest_has_older_node(const struct rp_manifest *manifest);

/* behaviour.md 1.5: entries after `cursor` in path order, at most `max` of them, each retained for
 * the caller. Returns how many; fewer than max only at the end. */
size_t rp_manifest_page(const struct rp_manifest *manifest, struct rp_view cursor,
                        const struct rp_file_entry **entries_out, size_t max);
/* Returns the number of files at or before `path`. */
size_t rp_manifest_rank(const struct rp_manifest *manifest, struct rp_view path);
/* Returns the file that has `index` files before it, borrowed. The index is below the file count. */
const struct rp_file_entry *rp_manifest_file_at(const struct rp_manifest *manifest, size_t index);
/* As page, but only entries of one database (the secondary index). */
size_t rp_manifest_database_page(const struct rp_manifest *manifest, struct rp_view database,
                                 struct rp_view cursor, const struct rp_file_entry **entries_out,
                                 size_t max);
/* Nodes in id order, retained. */
size_t rp_manifest_node_page(const struct rp_manifest *manifest, struct rp_view cursor,
                             const struct rp_node_record **records_out, size_t max);

/* behaviour.md 1.6: a compact binary form with a version byte that carries the applied index; equal
 * states give equal bytes. One reference, the caller's. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_manifest_snapshot(const struct rp_manifest *manifest,
                                     struct rp_block **block_out);
/* Replaces everything, or nothing on error. Reads our form and Arc's JSON form (whose index is
 * unknown: `fallback_index` is used). Inadmissible entries are left out and counted. Announces the
 * difference as apply would if the release does (RP_RESTORE_ANNOUNCES).
 * Errors: RP_ERR_SYNTAX, RP_ERR_TYPE, RP_ERR_NOMEM. */
RP_MUST_USE int rp_manifest_restore(struct rp_manifest *manifest, struct rp_view snapshot,
                                    uint64_t fallback_index);

#endif
