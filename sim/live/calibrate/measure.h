/* What `replisim calibrate` measures: the parts of a machine on which the time of replication depends, through the
 * ports that real nodes use. Each part is measured in short rounds, so that a disturbance shows as a difference
 * between them. */
#ifndef REPLISIM_SIM_LIVE_CALIBRATE_MEASURE_H
#define REPLISIM_SIM_LIVE_CALIBRATE_MEASURE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CLI_ROUND_MAX  32
#define CLI_SAMPLE_MAX 8192
#define CLI_NOTE_BYTES 256

enum cli_quantity {
    CLI_HASH_RATE,    /* bytes a second, of SHA-256 as nodes compute it */
    CLI_DISK_READ,    /* bytes a second, of a file that was just written */
    CLI_DISK_WRITE,   /* bytes a second, until they are durable */
    CLI_DISK_LATENCY, /* seconds of a call that need not wait for the disk */
    CLI_DISK_SYNC,    /* seconds that publishing takes beyond that */
    CLI_NET_RATE,     /* bytes a second, between two processes */
    CLI_NET_LATENCY,  /* seconds of one way: half of a question with its answer */
    CLI_NET_REDIAL,   /* seconds, by the program's own constant */
    CLI_NODE_RESTART, /* seconds that a process takes to start, and to end when told so */
    CLI_QUANTITY_COUNT
};

/* Of one quantity: its samples, and where each round ends. Rates have one sample a round. */
struct cli_samples {
    double values[CLI_SAMPLE_MAX];
    size_t count;
    size_t round_ends[CLI_ROUND_MAX];
    size_t round_count;
};
void cli_sample(struct cli_samples *samples, double value); /* beyond the last place: dropped */
void cli_round_end(struct cli_samples *samples);

/* Of all samples. */
struct cli_spread {
    double least;             /* but for one in twenty */
    double low, median, high; /* the quartiles, and the median */
    double
        drift; /* how far the medians of the rounds lie apart, as a share of the median: half of them are nearer */
};
struct cli_spread cli_spread_of(const struct cli_samples *samples);

/* The parts. Each call is a round, and adds to its samples. False: `note_out` says why, or the user interrupted it. */

/* Signals that end the program are held back meanwhile, and asked for with this. */
bool cli_calibrate_is_interrupted(void);

bool cli_measure_hash(struct cli_samples all[CLI_QUANTITY_COUNT], char note_out[CLI_NOTE_BYTES]);

/* Its data goes to a folder below `folder`. */
bool cli_measure_node(const char *folder, struct cli_samples all[CLI_QUANTITY_COUNT],
                      char note_out[CLI_NOTE_BYTES]);

struct cli_disk; /* a store in a folder of its own */
/* `folder` is made below a folder that exists. */
bool cli_disk_open(const char *folder, struct cli_disk **disk_out, char note_out[CLI_NOTE_BYTES]);
bool cli_measure_disk(struct cli_disk *disk, struct cli_samples all[CLI_QUANTITY_COUNT],
                      char note_out[CLI_NOTE_BYTES]);
void cli_disk_close(struct cli_disk *disk); /* NULL is fine; its folder stays */

struct cli_line; /* to a process of its own, over loopback */
/* Forks: before any thread is there. */
bool cli_line_open(struct cli_line **line_out, char note_out[CLI_NOTE_BYTES]);
bool cli_measure_line(struct cli_line *line, struct cli_samples all[CLI_QUANTITY_COUNT],
                      char note_out[CLI_NOTE_BYTES]);
void cli_line_close(struct cli_line *line); /* NULL is fine */

#endif
