/* Rows, and the versions of files that hold them. Rows that came with one flush are one thing here, and nothing smaller
 * is told apart. A merge holds the rows of all versions that were read for it, and a rewrite those of the one that it
 * changes. */
#ifndef REPLISIM_SIM_CLUSTER_ROWS_H
#define REPLISIM_SIM_CLUSTER_ROWS_H

#include "protocol/base/types.h"
#include "sim/cluster/loss.h"
#include "sim/store/body.h"

struct sim_rows;

/* One version that a flush, a rewrite or a merge produced. */
struct sim_version {
    struct rp_view path, sha256; /* owned by truth */
    sim_body_key key;
    uint64_t length_bytes;
    uint64_t origin_pod;      /* number */
    bool is_known;            /* false: registered without a flush (a member's own command) */
    bool was_registered;      /* at any time */
    bool has_others;          /* other bytes were flushed under this path, too */
    struct sim_copies copies; /* how the last one went, without counts */
    /* It was in force when the cluster went on from a log without it, and was not registered again. */
    struct sim_copies undoing; /* cause NONE: it was not */
    rp_time_ns undone_commit_ns;
    /* What was read for it, and the rows that it holds. Arrays of the allocator that it was made with. */
    const struct sim_version **sources;
    struct sim_rows **parts;
    size_t source_count, part_count;
};

/* Else it is a rewrite of the version that was read, or all new. */
static inline bool sim_version_is_merge(const struct sim_version *version)
{
    return version->source_count > 0 && !rp_view_equal(version->sources[0]->path, version->path);
}

struct sim_rows {
    const struct sim_version **holders; /* oldest first */
    size_t holder_count;
    bool is_accepted;  /* a node took the flush that brought them for done */
    bool is_committed; /* some version with them was registered */
    bool is_deleted;   /* on purpose */
    bool is_undone;    /* their registration was, and no other has followed */
};

/* They must be there, unless somebody loses them. */
static inline bool sim_rows_are_owed(const struct sim_rows *rows)
{
    return rows->is_committed && !rows->is_deleted && !rows->is_undone;
}

/* Returns true if the version is a rewrite that must not replace `current` (NULL: the path is empty): it was made of
 * another version, which has been registered. */
bool sim_version_is_stale(const struct sim_version *version, const struct sim_version *current);

/* Does another version hold any of its rows? */
bool sim_rows_are_shared(const struct sim_version *version);

/* Gives the version its rows: new ones, or with sources theirs. Call it once. */
void sim_rows_begin(const struct rp_alloc *alloc, struct sim_version *version,
                    const struct sim_version *const *sources, size_t source_count);

/* The version was registered, in the place of that one (NULL: there was none): rows that it does not hold were replaced
 * on purpose. */
void sim_rows_registered(const struct sim_version *version, const struct sim_version *replaced);
/* It was deleted on purpose. NULL: a version without rows. */
void sim_rows_deleted(const struct sim_version *version);
/* The cluster goes on from a log that lacks its registration. */
void sim_rows_undone(const struct sim_version *version);

#endif
