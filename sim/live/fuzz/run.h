/* One run of the fuzzer for live peers: its limits, its counters and its findings (docs/fuzzing.md).
 *
 * A run tries cases. A case is a JSON array of steps, whose meaning depends on the side of the peer that is tested.
 * Nothing here interprets a step. */
#ifndef REPLISIM_SIM_LIVE_FUZZ_RUN_H
#define REPLISIM_SIM_LIVE_FUZZ_RUN_H

#include <jansson.h>

#include "sim/base/builder.h"

enum live_fuzz_kind {
    LIVE_FUZZ_DIED,    /* the peer refuses connections */
    LIVE_FUZZ_HANG,    /* the peer does not answer, or does not close the connection */
    LIVE_FUZZ_BYTES,   /* the peer gave bytes that it must not give */
    LIVE_FUZZ_DIFFERS, /* the peer answered differently from the model */
};

struct live_fuzz_run {
    /* The caller sets these members. Pointers are borrowed. */
    uint64_t seed;
    rp_time_ns duration_ns;
    uint64_t case_count_max;
    bool keeps_going;     /* a finding does not end the run */
    const json_t *replay; /* the only case to try; NULL to generate cases */
    bool (*is_interrupted)(void);
    void (*on_progress)(const struct live_fuzz_run *run); /* called about once a second */

    /* The run sets these members. */
    rp_time_ns began_ns, elapsed_ns;
    uint64_t case_count, request_count;
    uint64_t unconfirmed_count; /* cases that went wrong, but could not be confirmed */
    json_t *findings, *notes;   /* owned arrays */
    struct sim_builder error;   /* why the run failed */
};

void live_fuzz_begin(struct live_fuzz_run *run, rp_time_ns now_ns);
void live_fuzz_clear(struct live_fuzz_run *run);

/* Updates `elapsed_ns` and reports progress. Returns false if the run must not start another case. */
bool live_fuzz_continues(struct live_fuzz_run *run, rp_time_ns now_ns);

struct live_fuzz_finding {
    enum live_fuzz_kind kind;
    const char *expected, *observed; /* phrases such as "a refusal with the code auth" */
    json_t *steps;                   /* borrowed */
    bool is_reproduced;              /* `steps` alone caused the finding again */
};
void live_fuzz_add_finding(struct live_fuzz_run *run, const struct live_fuzz_finding *finding);
/* Adds a sentence to the summary, such as what was not tested. */
void live_fuzz_add_note(struct live_fuzz_run *run, const char *text);

/* Removes each step without which `still_fails` returns true, until no step can be removed. */
void live_fuzz_reduce(json_t *steps, bool (*still_fails)(void *context, const json_t *steps),
                      void *context);

#endif
