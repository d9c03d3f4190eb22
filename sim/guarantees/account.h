/* The account of one cluster: what its clients asked and were told, which files it lists, and which volumes have them.
 * The guarantees (guarantees.h) and the list of lost files are both computed from it.
 *
 *   write ---> flushed file ---> merged file ---> rewritten file       Each of these files holds the write.
 *
 * A rewrite deletes some rows of one file. It counts as one more write, which only the new file holds, so a node that
 * still reads the old file is missing a write.
 *
 * This folder knows nothing of nodes, manifests or observations, and the layering test keeps it so. All records live as
 * long as the account. Other folders may read them, but change them only through these functions. */
#ifndef REPLISIM_SIM_GUARANTEES_ACCOUNT_H
#define REPLISIM_SIM_GUARANTEES_ACCOUNT_H

#include "sim/base/arena.h"

/* A node has this long to learn of a registration, or of a fault that took a copy. */
#define SIM_ACCOUNT_NOTICE_NS (10 * RP_NS_PER_S)

struct sim_account_path {
    struct sim_account *account; /* borrowed */
    struct rp_view text;
    struct sim_account_file *listed; /* the file that the cluster lists now, or NULL */
    struct sim_account_file *last_listed;
    struct sim_account_file *newest; /* the file that was sent last */
    struct sim_account_file *files;  /* all files of this path, linked by `next` */
    rp_time_ns changed_ns;           /* when a client's change of this path last took effect */
};

/* How a copy disappeared. */
struct sim_account_removal {
    rp_time_ns at_ns;      /* 0 if none has */
    rp_time_ns unaware_ns; /* the node could not know of the faults after this time */
    uint64_t node;
    /* The file that a client wrote over the copy, or NULL. */
    const struct sim_account_file *overwriter;
    bool is_fault;       /* damage, a removal, or a volume that counts as lost */
    bool is_out_of_time; /* that fault is a stop which ran out of time */
    bool is_stranded;    /* the copy still exists, on a volume that no node will mount */
};

/* A fault has changed or removed one copy on a volume that remains in use. */
struct sim_account_damage {
    uint64_t volume;
    rp_time_ns at_ns;
    const struct sim_account_damage *older;
};

enum sim_account_kind { SIM_ACCOUNT_FLUSH, SIM_ACCOUNT_REWRITE, SIM_ACCOUNT_MERGE };

struct sim_account_file {
    struct sim_account_path *path;
    struct sim_account_file *next;
    const void *handle; /* the caller's record of the file */
    enum sim_account_kind kind;
    uint32_t pending_count; /* requests for this file that may still take effect */
    uint64_t size_bytes;
    struct sim_account_file **sources;
    struct sim_account_write **writes;
    uint32_t source_count, write_count;
    struct sim_account_write *own; /* the write that this file adds, or NULL */
    rp_time_ns sent_ns;
    rp_time_ns listed_ns;   /* when it was last registered; 0 if it never was */
    rp_time_ns relisted_ns; /* when it last returned to the list; 0 if it never did */
    bool is_outdated; /* a client has rewritten it or reused its path, or its merge is forgotten */
    bool
        is_blind_rewrite; /* it has read a damaged copy, so it counts as a flush that may be refused */
    uint32_t copy_count, word_count;
    uint64_t *volume_bits;
    struct sim_account_removal removal; /* the latest one */
    const struct sim_account_damage *damages;
};

struct sim_account_holder {
    struct sim_account_file *file;
    struct sim_account_holder *older;
};

struct sim_account_write {
    /* The first file that held it; NULL while it is only in a buffer. */
    struct sim_account_file *origin;
    struct sim_account_holder *holders;
    rp_time_ns registered_ns; /* 0 until a file that holds it is listed */
    rp_time_ns fault_ns; /* when a fault last took a copy or rolled the list back; 0 if none has */
    /* This is set if the write was lost from a buffer, or before a client deleted it. */
    const struct sim_account_loss *loss;
    bool is_acknowledged, is_deleted;
    /* Its node acknowledges it only after the registration, and has not done so. Until then it cannot be lost. */
    bool is_provisional;
    /* No query can show whether the write is there: a later rewrite includes it, or other rows have the same bytes. */
    bool is_void;
    /* guarantees.c sets the remaining members. */
    bool is_unreturned; /* a disk has it, but no query will return it */
    bool is_returned;
    uint32_t answer_count;
};

struct sim_account_loss {
    const struct sim_account_file *file; /* the newest that held the write; NULL for a buffer */
    /* This is all zero if a disk still has the write. `is_fault` says whether the fault model allows the loss. */
    struct sim_account_removal removal;
};

struct sim_account {
    const struct rp_alloc *alloc;
    struct rp_arena arena;
    struct sim_dense paths, files, writes;
    size_t file_count, write_count;
    rp_time_ns requested_ns; /* when a file was last sent or deleted */
    uint64_t flush_bytes_max;
    uint64_t change_count; /* Each function that can change a record must increase this. */
};

/* The account has no destructor, so `alloc` must release all its blocks when the cluster ends. */
void sim_account_init(struct sim_account *account, const struct rp_alloc *alloc);

/* Returns the record of a path. The caller numbers the paths, and keeps their texts. */
struct sim_account_path *sim_account_path(struct sim_account *account, size_t number,
                                          struct rp_view text);

/* ---- Clients ---------------------------------------------------------------------------------- */

/* Records a new file that a node was asked to store. Without sources it is a flush, and with one source of its own path
 * it is a rewrite. The function reads `path`, `handle`, `size_bytes`, `sent_ns`, `is_blind_rewrite` and the sources. */
struct sim_account_file *sim_account_send(struct sim_account *account,
                                          const struct sim_account_file *request);
/* Records that the same bytes were sent for the same path again. A signed request may take effect only once. */
void sim_account_resend(struct sim_account *account, struct sim_account_file *file, bool is_signed,
                        rp_time_ns now_ns);
/* Records that the node will acknowledge a new flush or rewrite only after its registration. */
void sim_account_defer(struct sim_account_file *file);
/* Records that the rows of the file cannot be recognised by its bytes. From then on it counts as a flush. */
void sim_account_void(struct sim_account_file *file);
void sim_account_acknowledge(struct sim_account_file *file);
/* Records that a client was told that its deletion, which it sent at `sent_ns`, has succeeded. */
void sim_account_acknowledge_deletion(struct sim_account *account, struct sim_account_path *path,
                                      rp_time_ns sent_ns);

/* Records a write that a node has acknowledged into a buffer. */
struct sim_account_write *sim_account_buffer(struct sim_account *account);
/* Records that a flushed file consists of these buffered writes. */
void sim_account_flush_buffer(struct sim_account *account, struct sim_account_file *file,
                              struct sim_account_write *const *writes, size_t count);
void sim_account_lose_buffered(struct sim_account *account, struct sim_account_write *write,
                               const struct sim_account_removal *removal);

/* ---- The list of files, and the disks --------------------------------------------------------- */

/* Records that the cluster now lists this file under its path. */
void sim_account_list(struct sim_account_file *file, rp_time_ns now_ns);
/* Records that the cluster lists nothing under the path. Only a client's request deletes the rows. */
void sim_account_unlist(struct sim_account *account, struct sim_account_path *path,
                        bool is_requested, rp_time_ns now_ns);
/* Must be called before the list is rolled back. Whatever copies are gone by then were judged against the old list, so
 * only the losses that are avoidable now stay so. */
void sim_account_roll_back(struct sim_account *account, rp_time_ns now_ns);
/* Records that the cluster no longer knows the file as the source of a merge, so that it is no longer a copy. */
void sim_account_forget_source(struct sim_account_file *file);
/* These two functions do nothing if the account already agrees. A removal may be recorded after later ones. */
void sim_account_add_copy(struct sim_account *account, struct sim_account_file *file,
                          uint64_t volume);
void sim_account_remove_copy(struct sim_account_file *file, uint64_t volume,
                             const struct sim_account_removal *removal);
/* Records that a fault is about to take the volume's copy, if it has one. */
void sim_account_damage(struct sim_account *account, struct sim_account_file *file, uint64_t volume,
                        rp_time_ns now_ns);

/* ---- Questions -------------------------------------------------------------------------------- */

bool sim_account_is_stored(const struct sim_account_file *file, uint64_t volume);
/* Returns true if the volume has an intact file that holds the write. */
bool sim_account_has_copy(const struct sim_account_write *write, uint64_t volume);
/* Returns true if a fault has damaged a copy of the write on the volume, at or after `since_ns`. */
bool sim_account_was_damaged(const struct sim_account_write *write, uint64_t volume,
                             rp_time_ns since_ns);
/* Returns the listed file that holds the write, or NULL. */
const struct sim_account_file *sim_account_listed_holder(const struct sim_account_write *write);
/* Returns true if a client's request for the file has neither taken effect nor lost to an overlapping change. */
bool sim_account_is_pending(const struct sim_account_file *file);
/* Returns true if the write that the file adds is provisional. */
static inline bool sim_account_is_provisional(const struct sim_account_file *file)
{
    return file->own != NULL && file->own->is_provisional;
}
/* Returns true if clients can rely on the write: it was acknowledged or registered, and no client has removed it. */
bool sim_account_is_owed(const struct sim_account_write *write);
/* Returns true if the write was owed and not provisional, and no disk has it or no query will return it. */
bool sim_account_is_lost(const struct sim_account_write *write, struct sim_account_loss *loss_out);

#endif
