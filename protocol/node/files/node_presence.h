/* Checks whether a version of a file is here and intact: a stat, and a read of the whole file if
 * its content was not hashed before (behaviour.md 7.3). */
#ifndef REPLISIM_PROTOCOL_NODE_FILES_NODE_PRESENCE_H
#define REPLISIM_PROTOCOL_NODE_FILES_NODE_PRESENCE_H

#include "protocol/manifest/command.h"
#include "protocol/node/node_call.h"
#include "protocol/ports.h"
#include "protocol/replication/puller.h"

/* How far the check of all files has got that each start makes. */
extern const struct node_part NODE_PROGRESS_PART;
void node_progress_start(struct rp_node *node); /* reads what the last life left */
void node_progress_run(struct rp_node *node);   /* ends it when the node is ready */
void node_progress_stop(struct rp_node *node);
bool node_progress_is_idle(const struct rp_node *node);

struct node_check {
    struct rp_node *node;
    struct node_check *next; /* in node->checks */
    rp_time_ns began_ns;
    struct node_call call;
    struct rp_timer timer;             /* of the call in flight */
    rp_time_ns called_ns;              /* when it began */
    struct rp_hash *hash;              /* owned; only while an object is read */
    const struct rp_file_entry *entry; /* borrowed until done */
    struct rp_store_stat stat;         /* of any version; valid after `done`, too */
    rp_store_handle reader;
    uint64_t offset_bytes;
    bool is_part;                /* the part file is looked at */
    bool is_again;               /* hashes the file even if it was hashed before */
    bool is_suspect;             /* see node_check_suspect */
    enum rp_suspicion suspicion; /* valid if `is_suspect` */
    bool is_waiting;             /* until it is known what an earlier process has checked */
    bool was_held;               /* the file counted as present when the check began */
    bool is_overdue;             /* the call in flight has passed its deadline */
    bool is_cancelled;
    bool has_wrong_size; /* and the file is not known to be another version */
    bool has_found_loss; /* the copy is damaged, or it counted as present and is gone */
    bool has_failed;     /* the store failed, so nothing is known */
    void (*done)(void *owner, bool is_present);
    void *owner;
};

/* Call once. The check must live as long as the node. */
void node_check_init(struct node_check *check, struct rp_node *node,
                     void (*done)(void *owner, bool is_present), void *owner);
/* `done` comes once, from an event. It says false when a call of the store takes longer than the
 * fetch time-out; the whole check may take longer. The entry outlives the check. */
void node_check_begin(struct node_check *check, const struct rp_file_entry *entry);
/* For the scrub: hashes the file even if it was hashed before. */
void node_check_again(struct node_check *check, const struct rp_file_entry *entry);
/* Does not trust a copy of the right size, and judges it as `suspicion` says. The journal is in node_copies.h. */
void node_check_suspect(struct node_check *check, const struct rp_file_entry *entry,
                        enum rp_suspicion suspicion);
/* Returns true after `done` if a copy that a walk suspects exists but could not be hashed. */
static inline bool node_check_is_unreadable(const struct node_check *check)
{
    return check->is_suspect && check->suspicion == RP_SUSPECT_LOOK_UP && check->has_failed &&
           check->stat.is_present;
}
/* `done` comes soon, with false. */
void node_check_cancel(struct node_check *check);
/* Frees memory, also in the middle of a check. */
void node_check_clear(struct node_check *check);
/* Like rp_node_has_stored, for a file that has no entry yet. Out of memory: it is hashed when it is next checked. */
void node_presence_stored(struct rp_node *node, const struct rp_file_record *file,
                          const struct rp_store_stat *stat);

/* Hashes the beginning of a file that an older release left under the final name or in the part
 * file, so that a fetch can go on from there with the same hash (behaviour.md 7.6). */
enum node_prefix_verdict {
    NODE_PREFIX_NONE,   /* nothing, or not less than the whole file */
    NODE_PREFIX_HASHED, /* hashed_bytes of it, at least 1 */
    NODE_PREFIX_FAILED  /* it could not be read, or not in time */
};

struct node_prefix {
    struct rp_node *node;
    struct node_call call;
    struct rp_hash *hash;              /* borrowed from the owner */
    const struct rp_file_entry *entry; /* borrowed until done */
    rp_store_handle reader;
    uint64_t size_bytes, hashed_bytes;
    rp_time_ns deadline_ns;
    bool takes_final;
    bool is_part; /* the part file is looked at */
    bool is_cancelled;
    void (*done)(void *owner, enum node_prefix_verdict verdict);
    void *owner;
};

void node_prefix_init(struct node_prefix *prefix, struct rp_node *node, struct rp_hash *hash,
                      void (*done)(void *owner, enum node_prefix_verdict verdict), void *owner);
/* `done` comes once, from an event. The entry outlives it. A file under the final name is the beginning, if
 * `takes_final`; else there is none where such a file exists. */
void node_prefix_begin(struct node_prefix *prefix, const struct rp_file_entry *entry,
                       bool takes_final);
void node_prefix_cancel(struct node_prefix *prefix); /* `done` comes soon, with NONE */

#endif
