/* One immutable state of the manifest, and what a command makes of it.
 *
 * Between manifest.h and manifest_tree.h; also what the entry pool shares. A state is two trees of
 * the same entries, a sorted array of nodes, and what is remembered of files that went. Applying
 * a command gives another state and the list of effects that callbacks tell of; the old state is left
 * as it was, whatever happens. */
#ifndef REPLISIM_PROTOCOL_MANIFEST_MANIFEST_STATE_H
#define REPLISIM_PROTOCOL_MANIFEST_MANIFEST_STATE_H

#include "protocol/manifest/command_decode.h"
#include "protocol/manifest/manifest_nodes.h"
#include "protocol/manifest/manifest_tree.h"

struct rp_state {
    uint32_t reference_count;
    const struct rp_alloc *alloc;
    const struct rp_tree_node *files; /* owned, by path */
    /* Owned, the same entries: the very same tree, as long as both orders have agreed. */
    const struct rp_tree_node *by_database;
    /* Trait deletion_memory: an entry for each path that was deleted, its lsn the log index of the
     * last deletion, also if it is registered again; the oldest of too many go. If another file took its
     * place, hash and size are those it had, and its origin is the path of that one; else all is
     * empty. */
    const struct rp_tree_node *deleted;        /* owned, by path */
    const struct rp_tree_node *deleted_by_age; /* owned, the same entries */
    /* The same trait: an entry for each registration that was replaced or deleted. Its path is the
     * 16 bytes of rp_file_record_identity, its lsn the log index at which that came to pass. */
    const struct rp_tree_node *former;        /* owned, by path */
    const struct rp_tree_node *former_by_age; /* owned, the same entries */
    /* The same trait: an entry for each signed request that took effect. Its path has the size of an identity, so
     * that snapshots can list it among the former registrations. */
    const struct rp_tree_node *requests;        /* owned, by path */
    const struct rp_tree_node *requests_by_age; /* owned, the same entries */
    /* The same trait: see manifest_receipts.h. */
    const struct rp_tree_node *receipts;             /* owned, by path */
    const struct rp_tree_node *receipts_by_identity; /* owned, the same entries */
    /* Of what either memory has lost: the log index of the latest. Where an older release kept the state,
     * that is all up to its snapshot. 0: nothing. */
    uint64_t forgotten_index;
    const struct rp_tree_node *merging; /* owned, by path (manifest_merge.h) */
    struct rp_node_table *nodes;        /* owned, shared; NULL: none */
    bool is_staging;                    /* staged compaction is enabled; no command disables it */
    const struct rp_tree_node *staged;  /* owned, by staged name (manifest_staging.h) */
};

enum rp_effect_kind {
    RP_EFFECT_FILE_WAITS,
    RP_EFFECT_FILE_REGISTERED, /* `file_before` is the same: it waited */
    RP_EFFECT_FILE_DELETED,
    RP_EFFECT_NODE, /* `node` is NULL: it was removed */
    RP_EFFECT_BARRIER
};
struct rp_effect {
    enum rp_effect_kind kind;
    const struct rp_file_entry *file, *file_before;  /* owned */
    const struct rp_node_record *node, *node_before; /* owned */
    struct rp_view reason, token;                    /* borrowed from the command */
};
struct rp_effects {
    uint32_t reference_count;
    const struct rp_alloc *alloc;
    const struct rp_command *command; /* owned */
    size_t count;
    struct rp_effect items[];
};

/* What applying came to. A refusal leaves the state the same one. */
struct rp_applied {
    struct rp_state *next;
    struct rp_effects *effects; /* NULL: none */
    int refusal;
};

/* The empty state. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_state_new(const struct rp_alloc *alloc, struct rp_state **state_out);
/* A state of its own with the same contents. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_state_copy(const struct rp_state *source, struct rp_state **copy_out);
struct rp_state *rp_state_retain(struct rp_state *state);
void rp_state_release(struct rp_state *state);
/* Exchanges the caller's reference to `entry` for one to an equal entry of `known`, if that state has one. `known` may
 * be NULL. */
const struct rp_file_entry *rp_state_share_entry(const struct rp_state *known,
                                                 const struct rp_file_entry *entry);
/* Of files, nodes and the primary writer. Memories and the active compactor are left out: whether
 * they are known depends on the release, and releases agree on the rest. */
struct rp_digest rp_state_digest(const struct rp_state *state);
/* In everything, what is remembered and both roles too. */
bool rp_state_equal(const struct rp_state *left, const struct rp_state *right);

/* Returns the manifest's state, which is borrowed until the next apply or restore. */
const struct rp_state *rp_manifest_state(const struct rp_manifest *manifest);

/* NULL: absent. */
const struct rp_node_record *rp_state_node(const struct rp_state *state, struct rp_view id);

/* For builders of states: change one that nobody else has yet. Errors: RP_ERR_NOMEM, after
 * which the state may only be released. */
RP_MUST_USE int rp_state_put_file(struct rp_state *state, const struct rp_file_entry *entry);
/* Removes a file, which must be there, from its tables alone. */
RP_MUST_USE int rp_state_drop_file(struct rp_state *state, const struct rp_file_entry *entry);
/* Remembers the deletion of a file at `index`, if the release does, and forgets the oldest beyond
 * the limit `deletion_memory`. `file`: what is kept of it, see rp_state.deleted. */
RP_MUST_USE int rp_state_remember(struct rp_state *state, const struct rp_traits *traits,
                                  const struct rp_file_record *file, uint64_t index);
/* Likewise a registration, by its RP_STATE_IDENTITY_BYTES. */
RP_MUST_USE int rp_state_remember_former(struct rp_state *state, const struct rp_traits *traits,
                                         struct rp_view identity, uint64_t index);
RP_MUST_USE int rp_state_remember_version(struct rp_state *state, const struct rp_traits *traits,
                                          const struct rp_file_entry *entry, uint64_t index);
/* Is it remembered that this very registration was replaced or deleted? */
bool rp_state_had(const struct rp_state *state, const struct rp_file_record *file);
/* Remembers that a signed request took effect at `index`. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_state_remember_request(struct rp_state *state, const struct rp_traits *traits,
                                          uint64_t request_id, uint64_t index);
bool rp_state_has_request(const struct rp_state *state, uint64_t request_id);

/* behaviour.md 1.9: returns true if `lineage` belongs to a rewrite and the path holds none of its versions. */
bool rp_state_is_overtaken(const struct rp_state *state, struct rp_view path,
                           const struct rp_lineage *lineage);

/* behaviour.md 1.3, 1.4. Is this file one that the release's manifest takes? */
bool rp_state_admits(const struct rp_traits *traits, const struct rp_file_entry *entry);
/* The same for a snapshot's entry: releases before STRICT look at the path alone (1.6). */
bool rp_state_admits_restored(const struct rp_traits *traits, const struct rp_file_entry *entry);

/* References in the result are the caller's. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_state_apply(struct rp_state *state, const struct rp_command *command,
                               const struct rp_traits *traits, struct rp_applied *applied_out);
struct rp_effects *rp_effects_retain(struct rp_effects *effects);
void rp_effects_release(struct rp_effects *effects);

/* manifest_snapshot.c. `refused_out`: entries that were left out. The state is fresh, one reference.
 * It shares the file entries that it has in common with `known`, which may be NULL.
 * Errors of reading: RP_ERR_SYNTAX, RP_ERR_TYPE, RP_ERR_NOMEM. */
RP_MUST_USE int rp_snapshot_write(const struct rp_state *state, const struct rp_traits *traits,
                                  uint64_t applied_index, const struct rp_alloc *alloc,
                                  struct rp_block **block_out);
RP_MUST_USE int rp_snapshot_read(const struct rp_alloc *alloc, const struct rp_traits *traits,
                                 const struct rp_state *known, struct rp_view bytes,
                                 uint64_t fallback_index, struct rp_state **state_out,
                                 uint64_t *applied_index_out, uint64_t *refused_out);

/* entry_pool.c: a manifest uses it from now on, or no more. Joining returns a reference to the empty state. */
struct rp_state *rp_entry_pool_join(struct rp_entry_pool *pool);
void rp_entry_pool_leave(struct rp_entry_pool *pool);
/* As rp_state_apply, through the pool. `traits` matter only where releases refuse
 * different things. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_entry_pool_apply(struct rp_entry_pool *pool, const struct rp_traits *traits,
                                    struct rp_state *state, uint64_t index, uint64_t term,
                                    struct rp_view bytes, struct rp_applied *applied_out);
/* An equal state that others hold already, or `state` itself; takes over the reference given and
 * returns one. */
struct rp_state *rp_entry_pool_adopt(struct rp_entry_pool *pool, struct rp_state *state);
/* Where a path was last looked for in two trees of a state. Manifests that share their trees share
 * these. Lent until the next call. */
struct rp_path_hints {
    uint32_t owner; /* part of the path's hash: another's hints would lead into cold memory */
    rp_tree_hint files, deleted;
};
struct rp_path_hints *rp_entry_pool_hints(struct rp_entry_pool *pool, struct rp_view path);
/* Returns the state with the highest log index that the pool has computed, or NULL. The state is borrowed. */
const struct rp_state *rp_entry_pool_latest_state(const struct rp_entry_pool *pool);
const struct rp_alloc *rp_entry_pool_alloc(const struct rp_entry_pool *pool);

#endif
