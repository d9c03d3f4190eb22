/* What the files of the witness share; nobody else includes it. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_INTERNAL_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_INTERNAL_H

#include "sim/net/net.h"
#include "sim/search/explain/witness.h"

#define WITNESS_PENDING_MAX  4096 /* messages on their way */
#define WITNESS_STRUCK_MAX   512
#define WITNESS_VERSIONS_MAX 8
#define WITNESS_SENT_MAX     256 /* latest frames on connections */
#define WITNESS_NO_SITE      UINT64_MAX

/* A message whose arrival was not seen yet. */
struct pending {
    struct shrink_event event;
    enum shrink_rank rank;
    struct rp_block *block; /* of a consensus message: one reference; else NULL */
    uint32_t to;            /* its site */
    uint64_t stamp;         /* of a request: a refusal names no nonce */
    bool is_accepted;       /* it may come again, by somebody else's hand */
    double judged_s;        /* when it was accepted */
};

struct shrink_witness {
    struct shrink_report known;
    struct sim_world *world; /* borrowed */
    struct sim_net_tap tap;
    unsigned subjects;
    bool is_loss; /* the failure is a lost file: only who held it has a part in that */
    struct shrink_events events[SHRINK_RANK_COUNT];
    uint64_t number;
    struct pending *pending; /* owned; in the order in which they were sent */
    size_t pending_count;
    struct sent {
        uint64_t request;
        double time_s;
        sim_site from;
    } sent[WITNESS_SENT_MAX]; /* a ring */
    uint64_t sent_count;
    struct {
        double time_s;
        char node[SHRINK_ID_MAX], path[SHRINK_PATH_MAX];
    } flushed; /* the latest file that a writer made */
    size_t node_count;
    bool has_between; /* a message about the file between two nodes that are involved */
    char subject[SHRINK_PATH_MAX]; /* the file that it is about, if any */
    char file[SHRINK_PATH_MAX];    /* the first that was seen of those that the failure names */
    bool has_files;                /* and there are others: events name theirs */
    uint64_t versions[WITNESS_VERSIONS_MAX]; /* of the failure's file: digests of their hashes */
    unsigned version_count;
    struct shrink_struck struck[WITNESS_STRUCK_MAX];
    size_t struck_count;
    /* Of the event that runs, when it brings a consensus message; else WITNESS_NO_SITE. */
    uint64_t message_site;
    double event_s;
    bool is_closing;
};

/* ---- witness.c ---- */

void witness_copy(char *target, size_t size, struct rp_view view);
/* As a word: "reader-1" is not in "reader-12". */
bool witness_is_named(const char *text, const char *name);
/* 0 of nothing. */
uint64_t witness_digest(struct rp_view text);
/* Of the failure's file, from 1; 0: no hash. */
unsigned witness_version(struct shrink_witness *witness, const char *path, struct rp_view sha256);
/* `subjects`: matters.h. */
enum shrink_rank witness_rank(const struct shrink_witness *witness, const char *path,
                              unsigned subjects);
void witness_add(struct shrink_witness *witness, enum shrink_rank rank,
                 const struct shrink_event *event);
void witness_see(struct shrink_witness *witness, const struct sim_trace_record *record);

/* ---- witness_message.c: who sent what to whom, from what both ends see of it ---- */

void witness_signed(struct shrink_witness *witness, const struct sim_trace_record *record);
void witness_judged(struct shrink_witness *witness, const struct sim_trace_record *record);
void witness_offered(struct shrink_witness *witness, const struct sim_trace_record *record);
void witness_answered(struct shrink_witness *witness, const struct sim_trace_record *record);
/* A tap of the network. */
void witness_passes(void *context, const struct sim_net_passage *passage, struct rp_chunk *chunk);
/* After each event: consensus messages that came, or were lost, in it. */
void witness_settle(struct shrink_witness *witness);
/* At the end: what has been on its way for long. */
void witness_lose_late(struct shrink_witness *witness);

/* ---- witness_fault.c ---- */

void witness_mark(struct shrink_witness *witness, const struct sim_trace_record *record);
void witness_note(struct shrink_witness *witness, const struct sim_trace_record *record);

/* ---- witness_text.c ---- */

void witness_find_between(struct shrink_witness *witness);

#endif
