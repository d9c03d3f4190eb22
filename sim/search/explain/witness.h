/* What happened in a run before it failed, seen from outside: events of nodes, messages and faults. What
 * concerns the failure is kept first: the file that it names, then what its property is about, then the
 * rest, each with a count of what was left out.
 *
 * The run is known: another of the same text told how it fails. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_H

#include "sim/engine/trace.h"
#include "sim/search/shrink/trial.h"

struct sim_world;

enum shrink_rank {
    SHRINK_OF_FILE,     /* names the file that the failure names */
    SHRINK_OF_PROPERTY, /* is what the property is about */
    SHRINK_OF_REST,
    SHRINK_OF_ROUTINE, /* goes on whatever happens */
    SHRINK_RANK_COUNT
};

#define SHRINK_ID_MAX   64
#define SHRINK_PATH_MAX 200

/* Something that a node did, or a message. */
struct shrink_event {
    uint64_t number; /* in the order in which it ended */
    double time_s, arrived_s;
    bool is_message, is_lost;
    bool is_origin;  /* made the file, or decided to delete it */
    bool is_arrival; /* the node learned of the file, or got it */
    bool is_copy;    /* a copy of the file came to be on the node's disk, or went */
    bool is_trouble; /* of a file: a message was lost or refused, or a node gave up */
    char node[SHRINK_ID_MAX], peer[SHRINK_ID_MAX]; /* the peer: of a message, or ""  */
    char path[SHRINK_PATH_MAX];                    /* or "" */
    char words[96];
    uint64_t request; /* which one, by its nonce; 0: none */
    unsigned version; /* of the failure's file, from 1; 0: says nothing of one */
    unsigned count;   /* alike one after another, ... */
    double last_s;    /* ... the last of them at that time, when there are several */
};

/* The latest of a rank. */
struct shrink_events {
    struct shrink_event *list; /* owned; `max` of them, a ring */
    size_t max;
    uint64_t count;
};

enum shrink_harm {
    SHRINK_HARM_DOWN,
    SHRINK_HARM_CUT,
    SHRINK_HARM_DISK,
    SHRINK_HARM_CLOCK,
    SHRINK_HARM_PAUSE,
    SHRINK_HARM_HOSTILE,
    SHRINK_HARM_MOMENT /* of a file: over at once */
};

/* A fault, on one node. */
struct shrink_struck {
    enum shrink_harm harm;
    double begin_s, end_s; /* HUGE_VAL: not over */
    char node[SHRINK_ID_MAX];
    char words[160];
    uint64_t partition_id; /* the id of the fault record, or 0 for other faults */
    unsigned link_count;   /* bad lines that the words are about */
    const char *mark;      /* constant; of the trace, that told of it */
};

struct shrink_witness;

/* Out of memory ends the process. `known`: how the run of that text fails; copied. */
struct shrink_witness *shrink_witness_new(const struct shrink_report *known);
void shrink_witness_free(struct shrink_witness *witness);
/* When the world begins. */
void shrink_witness_begin(struct shrink_witness *witness, struct sim_world *world);
/* When its run is over: what is on its way then is lost or late. */
void shrink_witness_end(struct shrink_witness *witness);

const struct shrink_report *shrink_witness_failure(const struct shrink_witness *witness);
/* From the oldest kept one on; NULL: there are no more. */
const struct shrink_event *shrink_witness_event(const struct shrink_witness *witness,
                                                enum shrink_rank rank, size_t index);
uint64_t shrink_witness_count(const struct shrink_witness *witness, enum shrink_rank rank);
/* Nodes of the run, ever. */
size_t shrink_witness_node_count(const struct shrink_witness *witness);
/* The path of the file that the failure is about; "": none. */
const char *shrink_witness_file(const struct shrink_witness *witness);
const struct shrink_struck *shrink_witness_struck(const struct shrink_witness *witness,
                                                  size_t index);
/* At most `max` of a rank that concern the nodes involved, the decisive ones before the latest, in the order of time;
 * when the failure is about a file, without those of other files. */
size_t shrink_witness_choose(const struct shrink_witness *witness, enum shrink_rank rank,
                             const struct shrink_event **chosen_out, size_t max);
/* Did it strike many nodes at once? It says nothing about one of them then. */
bool shrink_witness_is_common(const struct shrink_witness *witness,
                              const struct shrink_struck *struck);
/* What the event says, with the version of the file where there were several. */
void shrink_witness_say(const struct shrink_witness *witness, const struct shrink_event *event,
                        char *text_out, size_t text_bytes);
/* The failure in its own words, with "the file" for the path of its file. */
void shrink_witness_say_failure(const struct shrink_witness *witness, char *text_out,
                                size_t text_bytes);
/* Does the failure name the node, or did a fault strike it? */
bool shrink_witness_involves(const struct shrink_witness *witness, const char *node);

/* The events that matter most, for readers; at most SHRINK_LINES_MAX of them. Lines that begin with "# " are
 * headings, the last one is "+ " and how many events were left out. */
#define SHRINK_LINES_MAX 20
void shrink_witness_write(const struct shrink_witness *witness, FILE *file);

#endif
