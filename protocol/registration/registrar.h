/* The registrar: takes what a flush wrote and has it registered in the manifest (behaviour.md 2).
 *
 *          FLUSHED            PROPOSE              ANSWERED ok             SEEN
 *   ----------------> queued ---------> proposed --------------> answered ------> finished
 *                                ^         |  error, silence        | silence
 *                                |         v                        v
 *                                +------ resting <-----------------+      (500 ms, doubling to 10 s)
 *
 * A machine without ports: events in, actions out (`step`, then `next` until it gives none). The
 * node carries a proposal to the leader, which may be itself, and tells what came of it.
 *
 * RP_REGISTER_UNTIL_SEEN: a record is kept until the node sees it in its own manifest (same path,
 * hash, origin and creation time); an answer from another node is only a hint, because it carries no
 * MAC. Up to 64 proposals are under way, fewer while the leader is slow; first proposals leave in
 * the order of the flushes. While nobody leads, one record asks for all. A newer record of the same
 * path ends the trying of the older one, so a late repetition cannot put an old version over a new one.
 * What a stop leaves open is told as abandoned. Versions that an earlier life left are brought to this one's
 * registrar (RECOVERED), where they wait for a manifest that is no older than that life.
 * RP_REGISTER_ONCE: one worker, one try each; a failure is counted and the record is lost. */
#ifndef REPLISIM_PROTOCOL_REGISTRATION_REGISTRAR_H
#define REPLISIM_PROTOCOL_REGISTRATION_REGISTRAR_H

#include "protocol/decision.h"
#include "protocol/manifest/command.h"
#include "protocol/manifest/manifest.h"
#include "protocol/release.h"

struct rp_registrar;

enum rp_registrar_event_kind {
    RP_REGISTRAR_EV_FLUSHED,        /* command_type, file */
    RP_REGISTRAR_EV_ANSWERED,       /* ticket, error, is_proven, is_unknown_command */
    RP_REGISTRAR_EV_SEEN,           /* entry: registered in the own manifest, by apply or restore */
    RP_REGISTRAR_EV_LEADER_CHANGED, /* what rests is proposed at once */
    RP_REGISTRAR_EV_TIMER,          /* the deadline passed */
    RP_REGISTRAR_EV_RECOVERED, /* file, known_index: left by an earlier life, and on the disk */
    /* RP_REGISTER_UNTIL_SEEN takes no more from here on, and goes on with what it has until STOP_NOW.
     * RP_REGISTER_ONCE drains for RP_REGISTRAR_DRAIN_NS. It goes on to queue, for a worker that is no more
     * once STOPPED was told. */
    RP_REGISTRAR_EV_STOP,
    RP_REGISTRAR_EV_STOP_NOW, /* the same, and the drain time is over */
    /* RP_REGISTER_ONCE, instead of STOP: the proposal under way has RP_REGISTRAR_DRAIN_NS to end. Then all
     * that is queued is proposed in batches, one after another, for RP_REGISTRAR_DRAIN_NS more. Nothing is
     * taken any more. */
    RP_REGISTRAR_EV_STOP_BATCHED
};

struct rp_registrar_reservation;

struct rp_registrar_event {
    enum rp_registrar_event_kind kind;
    rp_time_ns now_ns;                 /* monotonic, never below the previous event's */
    int64_t wall_unix_ns;              /* stamps creation times, once, at the first proposal */
    enum rp_command_type command_type; /* RP_CMD_REGISTER_FILE or RP_CMD_UPDATE_FILE */
    /* Copied. A creation time of zero (or the zero time) is stamped; another is kept. */
    const struct rp_file_record *file;
    /* EV_FLUSHED: NULL, or the reservation for this file. The step consumes it unless it returns an error. */
    struct rp_registrar_reservation *reservation;
    uint64_t known_index; /* EV_RECOVERED: what the log had told when the file was flushed */
    uint64_t ticket;      /* of the proposal; one that is no longer waited for is ignored */
    int error;            /* 0: committed and applied; RP_ERR_*, of proposing or of applying */
    /* The answer is the own consensus port's and not a peer's: a refusal of the entry
     * (RP_ERR_INVALID, _SYNTAX, _TYPE, _UNKNOWN_TYPE, _OVERTAKEN) is then final; so is RP_ERR_NOT_FOUND, when
     * the file is not on the disk any more. */
    bool is_proven;
    /* The leader does not take this command type (forward code invalid_command): an update is
     * proposed as a register from now on, which has the same effect. */
    bool is_unknown_command;
    const struct rp_file_entry *entry;
};

enum rp_registrar_action_kind {
    RP_REGISTRAR_DO_PROPOSE, /* ticket, command, path, try_number; answer with EV_ANSWERED */
    RP_REGISTRAR_DO_FINISH,  /* record, outcome, error; exactly once per accepted record */
    RP_REGISTRAR_DO_STOPPED  /* after EV_STOP: nothing is left; comes once, last */
};

enum rp_register_outcome {
    RP_REGISTER_DONE,       /* the own manifest has or had it; RP_REGISTER_ONCE: answered ok */
    RP_REGISTER_REFUSED,    /* can never be admitted */
    RP_REGISTER_LOST,       /* RP_REGISTER_ONCE: its only try failed */
    RP_REGISTER_SUPERSEDED, /* a newer record of the path took its place */
    RP_REGISTER_ABANDONED   /* still open when the drain time was over */
};

struct rp_registrar_action {
    enum rp_registrar_action_kind kind;
    uint64_t ticket;
    /* The leader has confirmed an earlier proposal. Report another success only after a barrier. */
    bool was_confirmed;
    struct rp_view command;              /* borrowed until the next call of the registrar */
    const struct rp_file_record *record; /* likewise; of a batch, its first */
    uint64_t known_index; /* with RP_ERR_FORGOTTEN: the log index at the time of the flush */
    uint64_t try_number;  /* 1 for the first */
    enum rp_register_outcome outcome;
    int error;            /* of the last try; 0 if none failed */
    rp_time_ns waited_ns; /* DO_PROPOSE: since the file was flushed or recovered */
};

/* behaviour.md 2 */
struct rp_registrar_counters {
    uint64_t enqueued, applied, dropped, apply_errs;
    size_t queue_depth;     /* queued or resting */
    size_t under_way_count; /* proposed or answered */
    size_t held_count;      /* of an earlier life; they wait for rp_registrar_compare */
};

/* `origin_node_id` and `tier` of the records are the flusher's business. `traits` is borrowed, and so is
 * `observer`, which receives the decisions and may be NULL. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_registrar_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                                 const struct rp_observer *observer,
                                 struct rp_registrar **registrar_out);
/* Frees what is left without actions. */
void rp_registrar_free(struct rp_registrar *registrar);

/* Copies the record of a file that is about to be stored, so that its EV_FLUSHED needs neither memory nor room in the
 * queue. That event supplies the creation time. Returns NULL if memory is short. */
struct rp_registrar_reservation *rp_registrar_reserve(struct rp_registrar *registrar,
                                                      const struct rp_file_record *file);
/* Frees an unused reservation, which may be NULL. */
void rp_registrar_unreserve(struct rp_registrar *registrar,
                            struct rp_registrar_reservation *reservation);

/* Errors, all for EV_FLUSHED and EV_RECOVERED only: RP_ERR_FULL (EV_FLUSHED; counted as dropped; warn when
 * that count is a power of two), RP_ERR_NOMEM, RP_ERR_STOPPED (counted as dropped after STOP_BATCHED). */
RP_MUST_USE int rp_registrar_step(struct rp_registrar *registrar,
                                  const struct rp_registrar_event *event);
/* Finishes what the manifest lists or remembers as registered; after a restore, which does not tell
 * of what came and went. `is_current`: it is known to be no older than this life, so that what was recovered
 * and is still open may be proposed. Refuses a repeated signed request. RP_REGISTER_ONCE: nothing. */
void rp_registrar_compare(struct rp_registrar *registrar, const struct rp_manifest *manifest,
                          bool is_current);
/* Is there room for one more record beside `coming_count` others that will be flushed? */
bool rp_registrar_has_room(const struct rp_registrar *registrar, size_t coming_count);
bool rp_registrar_next(struct rp_registrar *registrar, struct rp_registrar_action *action_out);
/* When EV_TIMER is due at the latest (it may find nothing to do); RP_TIME_NEVER: no need. */
rp_time_ns rp_registrar_deadline(const struct rp_registrar *registrar);
struct rp_registrar_counters rp_registrar_counters(const struct rp_registrar *registrar);
/* Nothing is queued, proposed or resting. */
bool rp_registrar_is_idle(const struct rp_registrar *registrar);
/* Returns the record of that path that is queued, proposed or resting, or NULL. It is valid until the next step. */
const struct rp_file_record *rp_registrar_pending(const struct rp_registrar *registrar,
                                                  struct rp_view path);

#endif
