/* Shared by consensus_raft.c and the raft_*.c files alone; sees <raft.h>. */
#ifndef REPLISIM_SIM_CONSENSUS_CONSENSUS_RAFT_INTERNAL_H
#define REPLISIM_SIM_CONSENSUS_CONSENSUS_RAFT_INTERNAL_H

#include <raft.h>

#include "protocol/raft/message_guard.h"
#include "protocol/raft/routes.h"
#include "protocol/raft/stored_log.h"
#include "sim/ports/consensus/raft_wire.h"
#include "sim/ports/consensus/snapshot_damage.h"
#include "sim/ports/store/store.h"

/* An entry whose bytes are shared by every folder and message that has it. */
struct raft_shared_entry {
    uint64_t term;
    enum raft_entry_type type;
    /* In a folder: so many entries back is the latest change of the members, or the log's beginning is passed. */
    uint32_t change_distance;
    struct rp_block *block;
};

struct raft_stored_snapshot {
    uint64_t index, term, configuration_index;
    struct raft_configuration configuration;
    struct rp_block *block;   /* NULL: there is no snapshot */
    struct rp_block *damaged; /* what is read in its place, or NULL */
};

/* What the volume has taken: SIGKILL leaves it as it is, power loss what is synced of it. */
struct raft_journal {
    struct rp_buffer bytes;
    size_t synced_bytes;
    rp_time_ns dirtied_ns;               /* of the first append after `synced_bytes` */
    const struct sim_event_queue *queue; /* borrowed; NULL until a process has had the journal */
};

struct sim_raft_folder {
    const struct rp_alloc *alloc;
    uint64_t raft_id;
    uint64_t serial; /* the raft id that it was made with */
    const void *cluster;
    uint64_t term, vote;
    uint64_t first_index; /* of entries[0], which may not be there yet */
    struct raft_shared_entry *entries;
    size_t entry_count, entry_capacity;
    uint64_t synced_index;
    /* Owned: synced entries behind synced_index that were replaced by others, which are not synced yet. */
    struct raft_shared_entry *cut;
    size_t cut_count;
    struct raft_stored_snapshot snapshot;
    bool is_next_damaged;
    struct sim_snapshot_damage next_damage;
    /* The change of the members that was decoded last, which takes the square of their number. */
    struct rp_block *decoded_block; /* owned reference, or NULL */
    struct raft_configuration decoded;
    struct raft_journal journal;
};

/* ---- raft_journal.c -------------------------------------------------------------------------- */

/* Copies a journal, or only its durable part if it is in use. */
void raft_journal_copy(const struct raft_journal *source, bool is_in_use,
                       struct raft_journal *target);

/* ---- raft_folder.c --------------------------------------------------------------------------- */

/* Releases the entries' blocks and the array. */
void raft_shared_entries_free(const struct rp_alloc *alloc, struct raft_shared_entry *entries,
                              size_t count);
const struct raft_shared_entry *raft_folder_get(const struct sim_raft_folder *folder,
                                                uint64_t index);
/* In place of all that was there from `first_index` on. Takes over the references, not the array.
 * Errors: RP_ERR_NOMEM; then nothing has changed. */
RP_MUST_USE int raft_folder_write(struct sim_raft_folder *folder, uint64_t first_index,
                                  const struct raft_shared_entry *entries, size_t count);
/* The log is durable up to there. */
void raft_folder_synced(struct sim_raft_folder *folder, uint64_t last_index);
/* Takes over the snapshot; keeps `trailing` entries before it. True: it replaced the whole log, as a leader's
 * does. */
bool raft_folder_install(struct sim_raft_folder *folder, struct raft_stored_snapshot *snapshot,
                         uint64_t trailing);
void raft_folder_lose_unsynced(struct sim_raft_folder *folder);
/* For raft_io.load; all memory is the library's. Errors: RAFT_NOMEM. */
int raft_folder_load(const struct sim_raft_folder *folder, struct rp_stored_log *log_out);
/* What a read of the snapshot gives. */
struct rp_block *raft_snapshot_bytes(const struct raft_stored_snapshot *stored);
/* Of a snapshot that has come; the bytes are the library's. Without memory they stay sound. */
void raft_folder_damage_incoming(struct sim_raft_folder *folder, struct raft_buffer *snapshot);
int raft_snapshot_copy_out(const struct raft_stored_snapshot *stored,
                           struct raft_snapshot **snapshot_out);
void raft_stored_snapshot_clear(struct raft_stored_snapshot *snapshot);

int raft_configuration_copy(const struct raft_configuration *source,
                            struct raft_configuration *target);
/* The bytes are NULL if memory runs out. */
struct raft_buffer raft_block_copy_out(const struct rp_block *block);
/* One batch for the bytes of `count` entries, as the library wants them. */
int raft_entries_copy_out(const struct raft_shared_entry *shared, size_t count,
                          struct raft_entry **entries_out);

/* ---- consensus/raft_disk.c ------------------------------------------------------------------- */

enum raft_disk_kind { RAFT_DISK_APPEND, RAFT_DISK_SNAPSHOT_PUT, RAFT_DISK_SNAPSHOT_GET };

/* What the library asked for, with its callback. Each is called exactly once, with a failure only when
 * the disk is closed or there is no snapshot to get. */
struct raft_disk_op {
    struct raft_disk_op *next, *previous;
    enum raft_disk_kind kind;
    rp_time_ns due_ns; /* once it is taken */
    struct raft_io_append *append;
    raft_io_append_cb append_done;
    struct raft_shared_entry *entries; /* owned until the volume takes them */
    size_t entry_count;
    uint64_t first_index, last_index; /* last < first: all were replaced by a later write */
    struct raft_io_snapshot_put *put;
    raft_io_snapshot_put_cb put_done;
    uint64_t trailing;
    struct raft_stored_snapshot snapshot;
    struct raft_io_snapshot_get *get;
    raft_io_snapshot_get_cb get_done;
};

struct raft_disk_queue {
    struct raft_disk_op *first, *last;
};

/* The way of the folder's writes and reads:
 *
 *   waiting --turn of the volume--> taken: in the folder --latency--> synced, called back
 *      ^                  |
 *      +---- failed: a second later
 *
 * Term and vote have turns of their own, and the log waits for them. */
struct raft_disk {
    const struct rp_alloc *alloc;
    struct rp_clock_port clock;                     /* the node's own */
    struct sim_raft_folder *folder;                 /* borrowed */
    struct sim_store *volume;                       /* borrowed */
    const struct sim_consensus_raft_params *params; /* borrowed */
    struct sim_rng random;
    /* The owner's: it calls raft_disk_finish_due, and goes on if it was held up and is_metadata_waiting
     * is false. */
    struct rp_timer timer;

    struct raft_disk_queue waiting, taken;
    size_t asked_count;  /* of those that wait: they are written at the next turn */
    uint64_t next_index; /* behind all that was submitted */
    uint64_t segment_left_bytes;
    rp_time_ns busy_until_ns;
    rp_time_ns sync_begins_ns; /* the latest one */
    struct rp_timer retry_timer, metadata_timer;
    uint64_t term, vote;
    bool is_metadata_waiting; /* they are not in the folder yet */
    bool is_held_up;          /* the owner waits for them, and ends that */
    bool is_closed;
};

void raft_disk_init(struct raft_disk *disk, const struct sim_consensus_raft_params *params,
                    struct rp_timer timer);
/* Copies the operation, and takes over what it owns, also on failure. Never calls back. Errors: RAFT_NOMEM. */
int raft_disk_submit(struct raft_disk *disk, struct raft_disk_op asked);
/* The next append begins there. */
void raft_disk_truncate(struct raft_disk *disk, uint64_t index);
/* Sets is_held_up unless they are in the folder, and durable, at once. */
void raft_disk_set_metadata(struct raft_disk *disk, uint64_t term, uint64_t vote);
void raft_disk_finish_due(struct raft_disk *disk);
/* What waits is given up, as by a process that dies. */
void raft_disk_close(struct raft_disk *disk);

/* ---- raft_loans.c ---------------------------------------------------------------------------- */

/* The commands for which one member's libraft holds references instead of bytes. */
struct raft_loans {
    const struct rp_alloc *alloc;
    struct raft_loan *items; /* owned, by ascending log index */
    size_t count, capacity;
};

/* Replaces `command`, which is a copy of `block`, with a reference to the block. The command stays as it is if this
 * index or a later one was lent before, or if memory is short. */
void raft_loans_lend(struct raft_loans *loans, uint64_t index, struct rp_block *block,
                     struct raft_buffer *command);
/* Returns the borrowed block to which an entry of libraft refers, or NULL if the entry holds its own bytes. */
struct rp_block *raft_loans_find(const struct raft_loans *loans, const struct raft_buffer *stored);
/* Consecutive entries of a log, from `first_index` on. */
struct raft_entry_range {
    const struct raft_shared_entry *entries;
    uint64_t first_index;
    size_t count;
};
/* Returns libraft's entries, from `first_index` on, as shared ones. Each refers to the block of the same entry in
 * `known`, or to the block that was lent, or else to a copy. NULL: no memory. */
struct raft_shared_entry *raft_loans_share(const struct raft_loans *loans,
                                           const struct raft_entry *entries, uint64_t first_index,
                                           size_t count, struct raft_entry_range known);
/* Releases the commands that a snapshot has removed from the library's log. */
void raft_loans_end_compacted(struct raft_loans *loans, struct raft *raft);
/* Releases all commands. The library must be closed. */
void raft_loans_clear(struct raft_loans *loans);

/* ---- raft_idle.c ----------------------------------------------------------------------------- */

struct raft_idle {
    /* The leader's last tick that ran: its time, the term, the commit index and the configuration's index. */
    rp_time_ns round_ns;
    uint64_t round_term, round_index, round_members_index;
    uint64_t
        answered; /* a bit for each member that answered that tick promptly, by its row in the configuration */
    bool has_skipped; /* a tick since then */
    bool is_tickless; /* a follower's tick timer is set beyond its next tick */
};

/* Replaces the due tick if it would only repeat the heartbeats of the last one. Returns false if the tick must run. */
bool raft_idle_repeat_tick(struct sim_consensus_raft *member);
/* Delays the next tick of a follower until it can have an effect. Call this after a tick. */
void raft_idle_delay_tick(struct sim_consensus_raft *member);
/* Call this after the member has received a message. */
void raft_idle_received(struct sim_consensus_raft *member, const struct sim_raft_message *message);

/* ---- consensus_raft.c ------------------------------------------------------------------------ */

struct held_messages {
    struct held_message *first, *last;
};

struct sim_consensus_raft {
    const struct rp_alloc *alloc;
    struct rp_clock_port clock;
    struct sim_raft_folder *folder;
    struct sim_consensus_raft_params
        params; /* its `config` is stale, and its views point into `texts` */
    struct sim_rng election_random, tick_random;

    struct raft_io io;
    struct rp_bridge *bridge; /* owned */
    raft_io_tick_cb tick;
    raft_io_recv_cb receive;
    rp_time_ns tick_interval_ns, tick_due_ns;
    struct rp_timer tick_timer;
    struct raft_disk disk;
    struct raft_loans loans;
    struct raft_idle idle;
    struct held_messages unsent, unheard;    /* of a member that is held up */
    struct held_messages snapshots;          /* those that were sent lately */
    rp_time_ns held_up_since_ns, held_up_ns; /* the last time; all earlier times */
    uint64_t delayed_term, delayed_until_ns; /* see sim_consensus_raft_delay_log */
    struct sent *sent_first, *sent_last;
    const struct sim_raft_message *receiving; /* its blocks are shared with what is appended */
    struct rp_raft_routes routes;
    struct rp_raft_guard guard;
    bool is_io_closed;
    raft_io_close_cb close_done; /* while the close waits for the disk */
    struct rp_timer close_timer;
    uint8_t texts[];
};

/* ---- raft_message.c -------------------------------------------------------------------------- */

/* The texts are copied. NULL: no memory. */
struct sim_raft_message *raft_message_new(const struct rp_alloc *alloc, enum rp_raft_kind kind,
                                          uint64_t source, uint64_t target,
                                          struct rp_view source_address,
                                          struct rp_view cluster_name);
/* Fills in what the library sends; entries come from the folder where it has them. `folder` and `loans` are
 * empty if the sender is not a member. */
RP_MUST_USE int raft_message_fill(struct sim_raft_message *message,
                                  const struct raft_message *source,
                                  const struct sim_raft_folder *folder,
                                  const struct raft_loans *loans);
RP_MUST_USE int raft_message_fill_aux(struct sim_raft_message *message, struct rp_view bytes);
void raft_message_drop_entries(struct sim_raft_message *message);
/* What libraft is given: fresh memory of its own. Errors: RAFT_NOMEM. */
int raft_message_copy_out(const struct sim_raft_message *message, struct raft_message *target);

#endif
