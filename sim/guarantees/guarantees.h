/* The checker of the four guarantees (docs/reference/invariants.md). It compares the account (account.h) with the answers to
 * queries and probes. The caller decides when the time T has passed, and whether the run is within the fault model. */
#ifndef REPLISIM_SIM_GUARANTEES_GUARANTEES_H
#define REPLISIM_SIM_GUARANTEES_GUARANTEES_H

#include "sim/guarantees/account.h"

enum sim_guarantee { SIM_KEPT, SIM_READABLE, SIM_NOTHING_ELSE, SIM_AVAILABLE, SIM_GUARANTEE_COUNT };

/* X(name, guarantee, code, text before the path, text after it): the ways in which a guarantee can break. */
#define SIM_BREACH_TABLE(X)                                                                        \
    X(LOST, SIM_KEPT, "lost", "the last copy of ", " is gone, and that loss was avoidable")        \
    X(LOST_BUFFER, SIM_KEPT, "lost-buffer", "acknowledged writes were lost from a buffer", "")     \
    X(ONLY_LOGGED, SIM_KEPT, "only-logged",                                                        \
      "the rows of a failed flush are only in the log, which a graceful stop would delete", "")    \
    X(UNLISTED, SIM_KEPT, "lost-entry", "no client deleted ", ", but no query will return it")     \
    X(STRANDED, SIM_KEPT, "stranded", "the pod was scaled in with the last copy of ",              \
      ", so no query will return it")                                                              \
    X(ONE_COPY, SIM_KEPT, "one-copy", "no other node has a copy of ", "")                          \
    X(MISSING, SIM_READABLE, "missing", "queries miss ", ", although a running node has a copy")   \
    X(DOUBLED, SIM_READABLE, "doubled", "queries return the rows of ", " more than once")          \
    X(EARLY, SIM_READABLE, "ready-early", "the node became ready without ",                        \
      ", which was registered over 10 s earlier")                                                  \
    X(INCOMPLETE, SIM_READABLE, "ready-early", "the node became ready without ",                   \
      ", which was registered before it started")                                                  \
    X(DISCARDED, SIM_READABLE, "discarded", "the ready node removed ",                             \
      ", its only copy of rows that no client has deleted")                                        \
    X(REGISTERED, SIM_NOTHING_ELSE, "registered", "",                                              \
      " was registered with bytes that no client wrote")                                           \
    X(PUBLISHED, SIM_NOTHING_ELSE, "published", "the node published ",                             \
      " with bytes that no client wrote")                                                          \
    X(UNWRITTEN, SIM_NOTHING_ELSE, "unwritten", "queries read ",                                   \
      " with bytes that no client wrote")                                                          \
    X(DELETED, SIM_NOTHING_ELSE, "deleted", "queries return rows of ",                             \
      " that a client has deleted or replaced")                                                    \
    X(UNREADY, SIM_AVAILABLE, "unready", "the node is not ready", "")                              \
    X(REFUSING, SIM_AVAILABLE, "refusing", "no writer would accept a write", "")

#define SIM_BREACH_ENUM(name, ...) SIM_BREACH_##name,
enum sim_breach_kind { SIM_BREACH_TABLE(SIM_BREACH_ENUM) SIM_BREACH_KIND_COUNT };
#undef SIM_BREACH_ENUM

struct sim_breach {
    enum sim_breach_kind kind;
    uint64_t node;
    struct rp_view path; /* empty if it concerns no file */
    /* When it became final. This is 0 for a state, which breaks the guarantee only if it outlasts T. */
    rp_time_ns final_ns;
};

/* A list has the first breach of each kind on each node. The caller frees `items`. */
struct sim_breaches {
    struct sim_breach *items;
    size_t count, capacity;
};

enum sim_guarantee sim_breach_guarantee(enum sim_breach_kind kind);
const char *sim_breach_code(enum sim_breach_kind kind);
/* Returns a sentence, which the caller frees. */
char *sim_breach_describe(const struct sim_breach *breach);

/* What probes show of a node. */
struct sim_probed_node {
    uint64_t number, volume, capacity_bytes, used_bytes;
    uint64_t private_version; /* changes whenever the result of `next_private` can */
    /* Changes whenever an answer of `query` can, apart from changes of the account. It is 0 if nothing counts that. */
    uint64_t answers_version;
    rp_time_ns started_ns;
    /* Since when the node whose start is judged could have fetched from this one; RP_TIME_NEVER if it cannot now. */
    rp_time_ns reachable_ns;
    bool is_running, is_ready, is_writer, accepts_writes;
    bool may_resume; /* it can take up its work once an operator has started the stopped nodes */
};

/* What a query reads under one path. */
struct sim_read {
    bool is_read;
    const struct sim_account_file *file; /* NULL if no client wrote these bytes */
};

/* A cluster as its clients can see it at one moment. */
struct sim_probed_cluster {
    struct sim_account *account;
    const struct sim_probed_node *nodes;
    size_t node_count;
    rp_time_ns now_ns;
    void *context;
    struct sim_read (*query)(void *context, uint64_t node, struct rp_view path);
    /* Iterates over the writes that the node returns from a private copy. `*cursor` starts at 0. */
    struct sim_account_write *(*next_private)(void *context, uint64_t node, size_t *cursor);
    bool keeps_answers; /* A write that the previous probe returned still counts as returned. */
};

/* Returns the size of the listed files. A node with a smaller volume is not judged. */
uint64_t sim_guarantees_data_bytes(const struct sim_account *account);

/* Counts what a judgement excused, or could not decide. */
struct sim_exemptions {
    uint64_t faulted_count;   /* writes that were lost through a fault */
    uint64_t timed_out_count; /* writes that were lost through a stop which ran out of time */
    uint64_t down_count;      /* writes that only nodes which are down have */
    uint64_t small_count;     /* running nodes without room for the data */
    bool has_no_writer;
    bool has_no_room; /* no running writer could store a file as large as the largest flush */
};

/* Appends everything that would break a guarantee if T had passed, adds to the exemptions, and updates `is_unreturned`
 * of each write. Returns true if a running node has such a write, so that waiting could still save it. */
bool sim_guarantees_judge(const struct sim_probed_cluster *cluster, struct sim_breaches *breaches,
                          struct sim_exemptions *exemptions);

/* Everything that sim_guarantees_judge reads, except the time. It starts zeroed, and the caller frees `items`. */
struct sim_judgement_inputs {
    uint64_t *items;
    size_t count, capacity;
    size_t position; /* of the next item to compare */
    bool has_changed;
};

/* Updates `inputs`, and returns true if they differ from those of the previous call. Otherwise a judgement would repeat
 * the one of that moment, except for a breach whose `final_ns` is that moment. The cost does not depend on the writes. */
bool sim_guarantees_update_inputs(const struct sim_probed_cluster *cluster,
                                  struct sim_judgement_inputs *inputs);

enum sim_start {
    SIM_START_JUDGED,
    SIM_START_EXCUSED,  /* judged, but the node lacks a write that it could not have had */
    SIM_START_UNJUDGED, /* the node has no room for the data */
    SIM_START_KIND_COUNT
};

/* Judges a node that has just become ready. It may be unaware of damage to its disk since `first_attempt_ns`, the first
 * start after it was last ready, because a start continues the work of an interrupted one. */
enum sim_start sim_guarantees_judge_start(const struct sim_probed_cluster *cluster,
                                          const struct sim_probed_node *node,
                                          rp_time_ns first_attempt_ns,
                                          struct sim_breaches *breaches);

/* Returns true if a node has given up rows that its queries must return, by removing this file from its volume. */
bool sim_guarantees_is_discarded(const struct sim_account_file *file, uint64_t volume);

#endif
