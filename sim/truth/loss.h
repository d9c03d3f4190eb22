/* Explains the loss of a file: when its last intact copy disappeared, from which pod, and why. The true state counts the
 * copies of each registered version, including those on pods that are down. sim/guarantees/account.h decides whether
 * any rows were lost with the file. */
#ifndef REPLISIM_SIM_TRUTH_LOSS_H
#define REPLISIM_SIM_TRUTH_LOSS_H

#include "protocol/base/types.h"

/* The causes for which a copy disappears: X(name, text in results). */
#define SIM_LOSS_TABLE(X)                                                                          \
    X(SIM_LOSS_NONE, "")                                                                           \
    X(SIM_LOSS_VOLUME, "volume")             /* its volume was lost */                             \
    X(SIM_LOSS_RESTORED, "restored")         /* an older snapshot was restored */                  \
    X(SIM_LOSS_POWER, "power")               /* a power loss took unsynced data */                 \
    X(SIM_LOSS_DAMAGED, "damaged")           /* its bytes were changed */                          \
    X(SIM_LOSS_REMOVED, "removed")           /* the scenario removed it */                         \
    X(SIM_LOSS_DELETED, "deleted")           /* the node deleted it */                             \
    X(SIM_LOSS_OVERWRITTEN, "overwritten")   /* an uncommitted version replaced it */              \
    X(SIM_LOSS_ABSENT, "absent")             /* the file was gone before its commit */             \
    X(SIM_LOSS_UNDONE, "undone")             /* its registration was undone (history.h) */         \
    X(SIM_LOSS_UNREGISTERED, "unregistered") /* it was lost before any registration */             \
    X(SIM_LOSS_STRANDED, "stranded")         /* a disk has it, but no query will return it */      \
    X(SIM_LOSS_REVERTED, "reverted")         /* rows that a client deleted are back */             \
    /* The remaining causes concern writes that were acknowledged and never reached a file. */     \
    X(SIM_LOSS_BUFFER, "buffer")               /* the process died without a write-ahead log */    \
    X(SIM_LOSS_SHUTDOWN, "shutdown")           /* a graceful stop omitted the last flush */        \
    X(SIM_LOSS_FLUSH_FAILED, "flush-failed")   /* the flush failed, and the log was off */         \
    X(SIM_LOSS_WAL_DISCARDED, "wal-discarded") /* recovery deleted the log */                      \
    X(SIM_LOSS_WAL_PURGED, "wal-purged")       /* a stop deleted the log of a failed flush */      \
    X(SIM_LOSS_WAL_UNSYNCED, "wal-unsynced")   /* a power loss came before the log's sync */       \
    X(SIM_LOSS_WAL_VOLUME, "wal-volume")       /* the log was lost with the volume */              \
    X(SIM_LOSS_WAL_STRANDED, "wal-stranded")   /* the log is on a claim that no pod mounts */      \
    X(SIM_LOSS_WAL_FAILED, "wal-failed")       /* the append to the log failed */                  \
    X(SIM_LOSS_WAL_STALLED, "wal-stalled")     /* the process died before the append */            \
    X(SIM_LOSS_WAL_UNREAD, "wal-unread")       /* recovery could not read the log */

#define SIM_LOSS_ENUM(name, text) name,
enum sim_loss_cause { SIM_LOSS_TABLE(SIM_LOSS_ENUM) };
#undef SIM_LOSS_ENUM

struct sim_pod;
struct sim_truth_file;
struct sim_world;

/* How long a graceful stop could hand files over. */
struct sim_handover_limit {
    rp_time_ns timeout_ns; /* the effective `shutdown_timeout` */
    bool is_fitted;        /* the key is not set, and the simulator derived it from `grace` */
    bool was_reached;      /* it ended the handover, although a peer could have taken files */
};

/* The copies of one version of a file. */
struct sim_copies {
    size_t count;              /* disks that have the version now */
    size_t count_max;          /* most copies at one time since its registration */
    enum sim_loss_cause cause; /* why the last copy went; NONE if nothing is lost */
    rp_time_ns lost_ns;        /* when the last copy was lost, in simulator time */
    /* The pod with the last copy, the writer for SIM_LOSS_ABSENT, or NULL. */
    const struct sim_pod *pod;
    bool was_stopped;                   /* that pod had stopped gracefully before */
    struct sim_handover_limit handover; /* of that stop, if the pod then lost its volume */
    /* When the crash or disk fault happened that led to the loss; 0 if there was none. */
    rp_time_ns fault_ns;
};

const char *sim_loss_cause_name(enum sim_loss_cause cause);

/* Records that a disk has gained or lost the file's version. `cause` explains a loss. */
void sim_loss_copy(struct sim_truth_file *file, const struct sim_pod *pod, bool is_there,
                   enum sim_loss_cause cause);
/* Records a registration, and how many disks have that version. `is_renewed` means that the same version was
 * registered before. */
void sim_loss_registered(struct sim_truth_file *file, struct sim_world *world, size_t count,
                         bool is_renewed);

/* Records in `copies` that the pod lost its copy of a version, and why. The version need not be registered. This
 * function does not change the copy counts. */
void sim_loss_version(struct sim_copies *copies, const struct sim_pod *pod,
                      enum sim_loss_cause cause);

/* This trace mark shows that a file has disappeared from a pod's disk. */
#define SIM_LOSS_MARK "gone-" /* followed by the cause */
void sim_loss_mark(const struct sim_pod *pod, struct rp_view path, enum sim_loss_cause cause);

/* These functions return why a file is lost, as a sentence without a final period. The caller frees it. */
char *sim_loss_explain(const struct sim_truth_file *file);
char *sim_loss_explain_unregistered(const struct sim_copies *copies);
/* Explains the loss of a version that was registered once, and is not any more. */
char *sim_loss_explain_unlisted(const struct sim_copies *copies);
char *sim_loss_explain_buffer(const struct sim_copies *loss, uint64_t write_count);

#endif
