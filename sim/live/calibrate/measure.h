/* Measures the parts of a host that determine how long replication takes, through the ports that real nodes use.
 * Each part is measured in short rounds, so that interference shows as a difference between rounds. */
#ifndef REPLISIM_SIM_LIVE_CALIBRATE_MEASURE_H
#define REPLISIM_SIM_LIVE_CALIBRATE_MEASURE_H

#include "sim/base/failure.h"

#define CALIBRATE_ROUND_COUNT 9
#define CALIBRATE_SAMPLE_MAX  8192

enum calibrate_quantity {
    CALIBRATE_HASH_RATE,    /* bytes per second of SHA-256 */
    CALIBRATE_DISK_READ,    /* bytes per second, for a file that was just written */
    CALIBRATE_DISK_WRITE,   /* bytes per second, including the sync */
    CALIBRATE_DISK_LATENCY, /* seconds for a call that does not wait for the disk */
    CALIBRATE_DISK_SYNC,    /* additional seconds to make a file durable */
    CALIBRATE_NET_RATE,     /* bytes per second between two processes */
    CALIBRATE_NET_LATENCY,  /* seconds, one way */
    CALIBRATE_NET_REDIAL,   /* seconds; a constant of the program */
    CALIBRATE_NODE_RESTART, /* seconds for a node to start and to stop gracefully */
    CALIBRATE_QUANTITY_COUNT
};

/* The samples of one quantity, and the median of each round. A rate has one sample per round. */
struct calibrate_samples {
    double values[CALIBRATE_SAMPLE_MAX], medians[CALIBRATE_ROUND_COUNT];
    size_t count, round_count;
    size_t round_first; /* the index of the current round's first value */
};
/* Appends a sample, or drops it if the array is full. */
void calibrate_add_sample(struct calibrate_samples *samples, double value);

/* Statistics over all samples of one quantity. */
struct calibrate_statistics {
    double least;             /* the 5th percentile */
    double low, median, high; /* the quartiles */
    size_t round_count;
    double drift; /* the interquartile range of the medians of the rounds, relative to the median */
};
struct calibrate_statistics calibrate_compute_statistics(const struct calibrate_samples *samples);

struct calibration {
    struct calibrate_statistics spreads[CALIBRATE_QUANTITY_COUNT];
    double others_busy; /* the share of all CPU time that other processes used */
};

enum calibrate_result {
    CALIBRATE_DONE,
    CALIBRATE_UNUSABLE,
    CALIBRATE_FAILED,
    CALIBRATE_INTERRUPTED
};

/* Blocks SIGINT, SIGTERM and SIGHUP. The measurements poll for them, so that files are removed before the program ends. */
void calibrate_block_signals(void);
bool calibrate_is_interrupted(void);

/* Measures everything in a temporary folder below `data`. The result is UNUSABLE if a measurement failed, and FAILED if
 * the helper process did not start. */
enum calibrate_result calibrate_measure_host(const char *data,
                                             void (*on_measuring)(bool is_measuring),
                                             struct calibration *calibration_out,
                                             struct sim_builder *error_out);

/* Each function below that takes `all` measures one round, and adds samples to that array, which is indexed by
 * quantity. It returns false after an error or an interrupt. */

/* Measures how long a node takes to start and stop. The node keeps its data below `folder`. */
bool calibrate_measure_node_restart(const char *folder, struct calibrate_samples *all,
                                    struct sim_builder *error_out);

struct calibrate_disk; /* a node's store */
/* The parent of `folder` must exist. The caller closes the disk even after a failure. */
bool calibrate_disk_open(const char *folder, struct calibrate_disk **disk_out,
                         struct sim_builder *error_out);
bool calibrate_measure_disk(struct calibrate_disk *disk, struct calibrate_samples *all,
                            struct sim_builder *error_out);
void calibrate_disk_close(struct calibrate_disk *disk); /* Accepts NULL, and keeps the folder. */

struct calibrate_loopback; /* a connection to a helper process */
/* Forks the helper process, so it must be called before any thread starts. */
bool calibrate_loopback_open(struct calibrate_loopback **loopback_out,
                             struct sim_builder *error_out);
bool calibrate_measure_loopback(struct calibrate_loopback *loopback, struct calibrate_samples *all,
                                struct sim_builder *error_out);
void calibrate_loopback_close(struct calibrate_loopback *loopback); /* Accepts NULL. */

#endif
