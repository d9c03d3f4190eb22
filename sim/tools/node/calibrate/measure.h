/* Measures the host's speed where it affects replication: hashing, disk, network and node restart. It uses the same I/O
 * code as real nodes. Each is measured in several short rounds, so that interference from other processes shows as a
 * difference between rounds. */
#ifndef REPLISIM_SIM_NODE_CALIBRATE_MEASURE_H
#define REPLISIM_SIM_NODE_CALIBRATE_MEASURE_H

#include "sim/base/failure.h"

#define CALIBRATE_ROUND_COUNT 9
#define CALIBRATE_SAMPLE_MAX  8192

enum calibrate_quantity {
    CALIBRATE_HASH_RATE,    /* bytes that SHA-256 hashes per second */
    CALIBRATE_DISK_READ,    /* bytes per second, for a file that was just written */
    CALIBRATE_DISK_WRITE,   /* bytes per second, including the sync */
    CALIBRATE_DISK_LATENCY, /* seconds for a store call that needs no sync */
    CALIBRATE_DISK_SYNC,    /* additional seconds to make a file durable */
    CALIBRATE_NET_RATE,     /* bytes per second between two processes */
    CALIBRATE_NET_LATENCY,  /* seconds, one way */
    CALIBRATE_NET_REDIAL,   /* seconds before Raft redials; not measured, but RP_RAFT_RETRY_NS */
    CALIBRATE_NODE_RESTART, /* seconds for a node to start and to stop gracefully */
    CALIBRATE_QUANTITY_COUNT
};

/* The samples of one measured quantity, and the median of each measurement round. A throughput has one sample per
 * round. */
struct calibrate_samples {
    double values[CALIBRATE_SAMPLE_MAX], medians[CALIBRATE_ROUND_COUNT];
    size_t count, round_count;
    size_t round_first; /* the index of the current round's first value */
};
/* Appends a sample, or drops it if the array is full. */
void calibrate_add_sample(struct calibrate_samples *samples, double value);
double calibrate_seconds_since(uint64_t began_ns); /* `began_ns` is a result of uv_hrtime. */

/* Statistics over all samples of one quantity. */
struct calibrate_statistics {
    double least;             /* the 5th percentile */
    double low, median, high; /* the quartiles */
    size_t round_count;
    /* variation between rounds: interquartile range of their medians, divided by the overall median */
    double drift;
};
struct calibrate_statistics calibrate_compute_statistics(const struct calibrate_samples *samples);

struct calibration {
    struct calibrate_statistics spreads[CALIBRATE_QUANTITY_COUNT];
    double others_busy; /* the share of all CPU time that other processes used */
};

enum calibrate_result {
    CALIBRATE_DONE,
    CALIBRATE_UNUSABLE, /* a measurement failed */
    CALIBRATE_FAILED,   /* the loopback server process did not start */
    CALIBRATE_INTERRUPTED
};

/* Blocks SIGINT, SIGTERM and SIGHUP. The measurements poll for them, so that files are removed before the program ends. */
void calibrate_block_signals(void);
bool calibrate_is_interrupted(void);

/* Runs all measurements in a temporary folder below `data`. */
enum calibrate_result calibrate_measure_host(const char *data,
                                             void (*on_measuring)(bool is_measuring),
                                             struct calibration *calibration_out,
                                             struct sim_builder *error_out);

/* Each function below with a parameter `all` runs one measurement round and adds its samples to `all`, an array indexed
 * by enum calibrate_quantity. It returns false after an error. */

/* Measures how long a node takes to start and stop. The node keeps its data below `folder`. */
bool calibrate_measure_node_restart(const char *folder, struct calibrate_samples *all,
                                    struct sim_builder *error_out);

/* Measures a file store in `folder`. */
bool calibrate_measure_disk(const char *folder, struct calibrate_samples *all,
                            struct sim_builder *error_out);

struct calibrate_loopback; /* a loopback connection to a forked server process */
/* Forks the loopback server process, so it must be called before any thread starts. Returns NULL on an error. */
struct calibrate_loopback *calibrate_loopback_open(struct sim_builder *error_out);
bool calibrate_measure_loopback(struct calibrate_loopback *end, struct calibrate_samples *all,
                                struct sim_builder *error_out);
void calibrate_loopback_close(struct calibrate_loopback *end);

#endif
