/* Tracks rows and the file versions that contain them. The rows of one flush form one indivisible unit. A merge
 * contains the rows of all its sources, and a rewrite contains those of the version that it changes. */
#ifndef REPLISIM_SIM_TRUTH_ROWS_H
#define REPLISIM_SIM_TRUTH_ROWS_H

#include "protocol/base/types.h"
#include "sim/truth/loss.h"
#include "sim/ports/store/body.h"

struct sim_rows;
struct sim_write;

/* One version that a flush, a rewrite or a merge produced. */
struct sim_version {
    struct rp_view path, sha256; /* owned by the ground truth (truth.h) */
    sim_body_key key;
    uint64_t length_bytes;
    uint64_t origin_pod;   /* the pod's number */
    rp_time_ns flushed_ns; /* true time of its first flush */
    uint64_t repeat_count; /* later flushes of the same bytes under the same path */
    uint64_t flusher_bits; /* the pods that flushed it, by their numbers modulo 64 */
    /* These two are from the writer's manifest: the least that it had forgotten at any flush, and its applied index at
     * the latest one if it did not know the path. `unused_until_index` is 0 if it did. */
    uint64_t forgotten_index, unused_until_index;
    uint64_t listed_lsn;      /* of the entry that this manifest had for the path, or 0 */
    bool was_registered;      /* the version was registered at some time */
    bool is_offered;          /* its flush counts as load (sim/lag/usage.h) */
    bool has_others;          /* a different version was also flushed under this path */
    struct sim_copies copies; /* how the last copy was lost; the counts are unused */
    /* Set if this version's registration was rolled back (history.h) while it was current, and it was not registered
     * again. */
    struct sim_copies undoing; /* `undoing.cause` is SIM_LOSS_NONE if there was no rollback */
    rp_time_ns undone_commit_ns;
    uint64_t lsn;    /* of its last registration */
    bool was_undone; /* the cluster once continued from a log that lacked this version */
    /* A disk lied about the sync of this merge's completion file, and then lost it with the power. */
    bool has_unsynced_job, has_lost_job;
    bool was_recovered; /* since either, a node has registered it as a plain file */
    bool is_overruled;  /* a log that lacked it or a successor had changed its path */
    /* The versions from which it was made, and the rows that it contains. Both arrays use the version's allocator. */
    const struct sim_version **sources;
    struct sim_rows **parts;
    size_t source_count, part_count;
    struct sim_version *older;        /* the previous version of this path, or NULL */
    struct sim_account_file *account; /* borrowed from the cluster's account */
};

/* Returns true if the content is exactly the bytes of the version. Either may be NULL. */
static inline bool sim_content_is_version(const struct sim_content *content,
                                          const struct sim_version *version)
{
    return content != NULL && version != NULL &&
           sim_content_is(content, version->key, version->length_bytes);
}

/* Returns false for a rewrite of one version, and for a new file. */
static inline bool sim_version_is_merge(const struct sim_version *version)
{
    return version->source_count > 0 && !rp_view_equal(version->sources[0]->path, version->path);
}

/* The state that decides whether queries must return a set of rows (service.h). */
enum sim_rows_demand {
    SIM_ROWS_EXEMPT, /* nothing: the rows are not promised yet, or are deleted or lost */
    SIM_ROWS_FRESH,  /* the rows at most once */
    SIM_ROWS_DUE     /* the rows exactly once */
};

/* A list of other flushes that have some of the same writes. */
struct sim_related_rows {
    struct sim_rows *rows;
    const struct sim_related_rows *next;
};

/* A list of the writes that have deleted rows of one flush. */
struct sim_deleting_write {
    const struct sim_write *write;
    const struct sim_deleting_write *next;
};

/* The ledger's entry for one flush (ledger.h). */
struct sim_rows {
    const struct sim_version **holders; /* oldest first */
    size_t holder_count;
    bool is_accepted;    /* a node acknowledged the flush of the rows */
    bool is_committed;   /* some version that contains the rows was registered */
    bool is_deleted;     /* the rows were deleted on purpose */
    bool is_undone;      /* the rows' registration was rolled back and not repeated */
    bool is_untraceable; /* see sim_rows_coincide */
    /* The true time at which the rows were first acknowledged in a file, or committed; 0 before that. */
    rp_time_ns promised_ns;
    rp_time_ns committed_ns, deleted_ns; /* when each flag was first set; 0 before that */
    size_t number; /* from 1; 0 if the ledger does not measure when the rows are visible */
    struct sim_write **writes; /* owned by the ledger */
    size_t write_count;
    bool is_repeated; /* another file or a private copy has one of the writes too */
    const struct sim_related_rows *related;
    const struct sim_deleting_write *deletions;
    /* The remaining members belong to service.c. */
    size_t slot;     /* from 1; 0 until the rows are counted */
    bool is_overdue; /* the lag tolerance has passed */
    enum sim_rows_demand demand;
};

/* Returns true if the cluster must still have these rows. */
static inline bool sim_rows_must_be_retained(const struct sim_rows *rows)
{
    return rows->is_committed && !rows->is_deleted && !rows->is_undone && !rows->is_untraceable;
}

/* Returns true if the version is a rewrite that must not replace `current`, because it was derived from a different
 * version that has been registered. `current` is NULL if no file is registered at the path. */
bool sim_version_is_stale(const struct sim_version *version, const struct sim_version *current);

/* Returns true if another version contains any of this version's rows. */
bool sim_rows_are_shared(const struct sim_version *version);

/* Gives the version its rows: those of its sources, or new ones if it has none. Call it once. */
void sim_rows_begin(const struct rp_alloc *alloc, struct sim_version *version,
                    const struct sim_version *const *sources, size_t source_count);

/* Records that an unrelated flush has produced the version's bytes under its path again, as happens with empty files.
 * Nobody can tell the two apart, so the version's ancestry and rows are no longer judged. */
void sim_rows_coincide(struct sim_version *version);

/* Records that the version was registered in place of `replaced`, which may be NULL. Rows that the new version lacks
 * were replaced on purpose. */
void sim_rows_registered(const struct sim_version *version, const struct sim_version *replaced);
/* Records that the version was deleted on purpose. NULL stands for a version without rows. */
void sim_rows_deleted(const struct sim_version *version);
/* Records that the version's registration was rolled back: the cluster continues from a log without it (history.h). */
void sim_rows_undone(const struct sim_version *version);

#endif
