/* Logs the failures that a node's observations show, each with its cause: requests that it refused (their sender is given
 * no reason), files that it could not fetch or register, and damaged copies and their repair. The log port limits the
 * rate. */
#ifndef REPLISIM_PROTOCOL_UV_REFUSALS_H
#define REPLISIM_PROTOCOL_UV_REFUSALS_H

#include "protocol/observe.h"
#include "protocol/ports.h"

#define REAL_REFUSALS_FILE_COUNT 256u

struct real_failure_log_file {
    uint64_t path_hash; /* 0 if the slot is unused */
    bool is_damaged;    /* the copy was logged as damaged, and not yet as repaired */
    char causes[400];   /* why the current pull has failed so far */
};

struct real_failure_log {
    struct rp_clock_port clock;
    struct rp_log_port log;
    struct real_failure_log_file
        files[REAL_REFUSALS_FILE_COUNT]; /* a ring buffer of the most recently failed files */
    size_t next_index;
};

/* Takes every observation of the node, and ignores those that show no failure. */
void real_failure_log_observe(struct real_failure_log *refusals, const struct rp_observation *seen);

#endif
