/* Records over time what a measurement samples: lanes of states, and outages. Times count from the scenario's
 * beginning. Both are empty when all zero. */
#ifndef REPLISIM_SIM_LAG_TIMELINE_H
#define REPLISIM_SIM_LAG_TIMELINE_H

#include <jansson.h>

#include "protocol/base/types.h"

#define SIM_SPAN_COUNT_MAX 200

/* A span lasts until the next one begins. */
struct sim_span {
    rp_time_ns from_ns;
    const char *text; /* a state or the name of a pod; NULL for a gap */
    int severity;     /* of two spans that are joined, the more severe one remains */
};

struct sim_lane {
    struct sim_span spans[SIM_SPAN_COUNT_MAX + 1];
    size_t count;
};

/* The periods in which a condition held. */
struct sim_outage {
    bool is_ongoing;
    rp_time_ns first_ns, since_ns, total_ns, longest_ns, longest_since_ns;
    uint64_t file_count_max;
    /* These members describe the time after sim_outage_follow. */
    bool is_followed;  /* the period that was open then has not ended */
    bool has_recurred; /* another period has begun */
    rp_time_ns followed_since_ns, followed_until_ns;
};

/* Begins the span, unless the last one has the same text pointer. A full lane joins its shortest spans. */
void sim_lane_extend(struct sim_lane *lane, struct sim_span span);
/* Records whether the condition holds from now on. `file_count` is 0 if it does not. */
void sim_outage_record(struct sim_outage *outage, uint64_t file_count, rp_time_ns now_ns);
/* Extends a lane that has a span "outage" for each period of the outage. Call it after sim_outage_record. */
void sim_lane_follow(struct sim_lane *lane, const struct sim_outage *outage, rp_time_ns now_ns);

/* These functions return members of result.json, which the caller releases. `key` names the text of a span. */
json_t *sim_lane_json(const struct sim_lane *lane, const char *key, rp_time_ns end_ns);
json_t *sim_outage_json(struct sim_outage outage, rp_time_ns end_ns);

/* Starts to follow the period that is open when the scenario returns, if there is one. */
void sim_outage_follow(struct sim_outage *outage, rp_time_ns end_ns);
/* Adds the rest of that period to `member`, which sim_outage_json made at `end_ns`. */
void sim_outage_extend_json(const struct sim_outage *outage, rp_time_ns end_ns, rp_time_ns now_ns,
                            json_t *member);

#endif
