/* Declares the state that the witness*.c files share. The witness records the events before a failure (witness.h). */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_INTERNAL_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_INTERNAL_H

#include "sim/engine/trace.h"
#include "sim/net/net.h"
#include "sim/search/explain/witness.h"

#define WITNESS_ID_BYTES     64
#define WITNESS_PATH_BYTES   200
#define WITNESS_EVENTS_MAX   8192
#define WITNESS_PENDING_MAX  4096
#define WITNESS_FAULTS_MAX   512
#define WITNESS_VERSIONS_MAX 8
#define WITNESS_FRAMES_MAX   256
#define WITNESS_NO_SITE      UINT64_MAX

enum relevance {
    RELEVANCE_FILE,     /* The event concerns a file that the failure names. */
    RELEVANCE_PROPERTY, /* The event shares a topic with the property that failed. */
    RELEVANCE_OTHER,
    RELEVANCE_ROUTINE, /* The event occurs in any run, like a heartbeat. */
    RELEVANCE_COUNT
};

/* An event is something that a node did, or a message from `node` to `peer`. Strings are empty if not known. */
struct witness_event {
    uint64_t number; /* Events are numbered in the order in which they ended. */
    double time_s, arrived_s;
    bool is_message, is_lost;
    bool is_origin;    /* The node created the file or decided to delete it. */
    bool is_arrival;   /* The node learned of the file or received it. */
    bool changes_copy; /* The node's disk gained or lost a copy of the file. */
    bool is_failure;   /* A message about the file was lost or refused, or a node gave up. */
    char node[WITNESS_ID_BYTES], peer[WITNESS_ID_BYTES], path[WITNESS_PATH_BYTES];
    char description[96];
    uint64_t request; /* A request is identified by the digest of its nonce. Other events have 0. */
    unsigned
        version;    /* which version of the failure's file the event concerns, from 1; 0 if none */
    unsigned count; /* Equal events in a row are merged; `last_s` is the time of the last. */
    double last_s;
};

/* A ring keeps the latest `capacity` of the `count` events that were added. */
struct witness_ring {
    struct witness_event events[WITNESS_EVENTS_MAX];
    size_t capacity;
    uint64_t count;
};

/* A fault interval is one fault on one node. */
struct fault_interval {
    const char *band; /* string constant; how the diagram shades the interval, or "instant" */
    const char
        *mark; /* string constant; the tag by which the fault's end record finds this interval */
    double begin_s, end_s; /* The end is HUGE_VAL while the fault lasts. */
    char node[WITNESS_ID_BYTES], description[160];
    uint64_t partition_id; /* 0 unless the fault is a network partition */
    bool is_healed;        /* The partition has ended, perhaps in the current event. */
    unsigned
        link_count; /* how many of the node's links degraded together and share this interval */
};

/* A pending message was sent, and may still arrive or be replayed. */
struct pending {
    struct witness_event event;
    enum relevance relevance;
    struct rp_block *block; /* owned reference to a consensus message; NULL for other messages */
    sim_site to;
    uint64_t
        stamp; /* The timestamp identifies a refused request, because a refusal has no nonce. */
    bool has_arrived;
    double arrived_s;
};

struct sent_request_frame {
    uint64_t request;
    double time_s;
    sim_site from;
};

struct witness {
    struct shrink_report known;
    unsigned topics; /* the topics of the property that failed (topics.h) */
    bool is_loss;    /* The failure is a lost file. */
    bool is_in_final_checks, is_complete;
    bool has_healed;         /* A partition has ended in the current event. */
    struct sim_world *world; /* borrowed; valid only in the process of the run */
    struct sim_net_tap tap;
    size_t node_count;

    struct witness_ring rings[RELEVANCE_COUNT];
    uint64_t event_number;
    struct fault_interval faults[WITNESS_FAULTS_MAX];
    size_t fault_count;

    struct pending pending[WITNESS_PENDING_MAX]; /* in the order in which they were sent */
    size_t pending_count;
    struct sent_request_frame
        frames[WITNESS_FRAMES_MAX]; /* a ring of the latest requests on the wire */
    uint64_t frame_count;
    struct witness_event last_flush;

    char first_file
        [WITNESS_PATH_BYTES]; /* the first path seen in the run that the failure message names */
    bool has_several_files;
    uint64_t
        versions[WITNESS_VERSIONS_MAX]; /* a 64-bit digest of each file version's content hash */
    unsigned version_count;

    /* The time of the running simulator event, and its destination if it delivers a Raft message. */
    double event_s;
    uint64_t message_site;
};

/* ---- witness.c ---- */

/* Copies a view into a character array, truncating it if necessary. */
void witness_copy_text(char *target, size_t size, struct rp_view view);
/* Returns an event with the time, the node and the path of an observation. */
struct witness_event witness_event_from_record(const struct witness *witness,
                                               const struct sim_trace_record *record);
/* Returns a 64-bit hash of the text, or 0 if the text is empty. */
uint64_t witness_hash_text(struct rp_view text);
/* Returns the number, from 1, of the version of the failure's file that has this hash, or 0 if the hash is empty. */
unsigned witness_file_version_number(struct witness *witness, const char *path,
                                     struct rp_view sha256);
enum relevance witness_event_relevance(const struct witness *witness, const char *path,
                                       unsigned topics);
void witness_add_event(struct witness *witness, enum relevance relevance,
                       const struct witness_event *event);
/* Adds an observation as an event on its node. */
void witness_add_observation(struct witness *witness, const struct sim_trace_record *record);

/* ---- witness_message.c reconstructs messages from what their two ends observe. ---- */

void witness_request_sent(struct witness *witness, const struct sim_trace_record *record);
void witness_request_received(struct witness *witness, const struct sim_trace_record *record);
void witness_response_sent(struct witness *witness, const struct sim_trace_record *record);
void witness_response_received(struct witness *witness, const struct sim_trace_record *record);
void witness_on_network_send(void *context, const struct sim_net_passage *passage,
                             struct rp_chunk *chunk);
/* Adds the consensus messages that were delivered or lost in the simulator event that has just ended. */
void witness_record_raft_deliveries(struct witness *witness);
/* Records the messages that are still in flight and overdue at the end of the run as lost. */
void witness_add_overdue_messages(struct witness *witness);

/* ---- witness_fault.c ---- */

void witness_on_trace_mark(struct witness *witness, const struct sim_trace_record *record);
/* Ends the intervals of the partitions that healed in the previous event. */
void witness_end_healed_partitions(struct witness *witness);
void witness_on_trace_note(struct witness *witness, const struct sim_trace_record *record);

#endif
