/* Staged compaction in the manifest (trait compaction_commit; Arc's raft/compaction_commit.go).
 *
 *     STAGE_OUTPUT --> staged --HOLD_OUTPUT--> held --COMMIT_OUTPUT--> registered, and its inputs deleted
 *                        '------ABORT_OUTPUT, or the removal of its compactor------> forgotten
 *
 * A staged output is an entry in a table of its own, under its staged name. Its `tier` lists the nodes that hold a
 * copy, one on each line, in the order of their ids. If no other node replicates files, it names the compactor. The
 * commit carries the output and the inputs as a batch.
 *
 * Not modelled: Arc refuses to stage a job whose inputs have changed, or belong to another staged job. Here only the
 * compactor and the commit check them, so such an output can be fetched in vain. */
#ifndef REPLISIM_PROTOCOL_ARC_MODELS_MANIFEST_STAGING_H
#define REPLISIM_PROTOCOL_ARC_MODELS_MANIFEST_STAGING_H

#include "protocol/manifest/command_decode.h"

#define RP_STAGED_PREFIX "_compaction_staged/"

/* Sets the buffer to the staged name of an output: the prefix, its hash, a slash and its path. Errors: RP_ERR_NOMEM,
 * RP_ERR_TOO_LARGE. */
RP_MUST_USE int rp_staged_name(struct rp_buffer *name_out, struct rp_view path,
                               struct rp_view sha256);
/* Returns the path and the hash in a staged name. Both are empty for any other name. */
struct rp_file_record rp_staged_output(struct rp_view name);

/* Returns the id of a holder, or an empty view if `index` is beyond the last. It is borrowed from the entry. */
struct rp_view rp_staged_holder(const struct rp_file_entry *staged, size_t index);
bool rp_staged_is_held_by(const struct rp_file_entry *staged, struct rp_view node_id);

/* These functions return a staged entry or NULL. It is borrowed until the manifest changes. */
const struct rp_file_entry *rp_manifest_staged(const struct rp_manifest *manifest,
                                               struct rp_view name);
const struct rp_file_entry *rp_manifest_next_staged(const struct rp_manifest *manifest,
                                                    struct rp_view cursor);
const struct rp_file_entry *rp_manifest_staged_for(const struct rp_manifest *manifest,
                                                   struct rp_view path, struct rp_view sha256);

bool rp_manifest_has_other_replica(const struct rp_manifest *manifest, struct rp_view node_id);

/* The remaining functions are for manifest_apply.c and manifest.c. */
struct rp_state;
const struct rp_file_entry *rp_staging_find(const struct rp_state *state, struct rp_view path,
                                            struct rp_view sha256);
/* Applies one of the four commands to the staged entries. The caller then applies the batch of a commit.
 * Errors: RP_ERR_NOMEM; refusals: RP_ERR_INVALID, RP_ERR_NOT_FOUND. */
RP_MUST_USE int rp_staging_apply(struct rp_state *state, const struct rp_command *command);
/* Drops the outputs that a removed node has staged, and forgets that it holds others. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_staging_remove_node(struct rp_state *state, struct rp_view node_id);

#endif
