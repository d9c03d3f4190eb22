#include "sim/live/fuzz/run.h"

#include "sim/base/json_value.h"

void live_fuzz_begin(struct live_fuzz_run *run, rp_time_ns now_ns)
{
    run->began_ns = now_ns;
    run->findings = json_array();
    run->notes = json_array();
}

void live_fuzz_clear(struct live_fuzz_run *run)
{
    json_decref(run->findings);
    json_decref(run->notes);
    sim_builder_clear(&run->error);
}

bool live_fuzz_continues(struct live_fuzz_run *run, rp_time_ns now_ns)
{
    const rp_time_ns previous_ns = run->elapsed_ns;
    run->elapsed_ns = now_ns - run->began_ns;
    if (run->elapsed_ns / RP_NS_PER_S != previous_ns / RP_NS_PER_S) {
        run->on_progress(run);
    }
    if (run->is_interrupted() || (json_array_size(run->findings) > 0 && !run->keeps_going)) {
        return false;
    }
    return run->replay != NULL ? run->case_count == 0
                               : run->case_count < run->case_count_max &&
                                     (run->case_count == 0 || run->elapsed_ns < run->duration_ns);
}

void live_fuzz_add_finding(struct live_fuzz_run *run, const struct live_fuzz_finding *finding)
{
    static const char *const KINDS[] = {[LIVE_FUZZ_DIED] = "died",
                                        [LIVE_FUZZ_HANG] = "hang",
                                        [LIVE_FUZZ_BYTES] = "bytes",
                                        [LIVE_FUZZ_DIFFERS] = "differs"};
    json_array_append_new(run->findings,
                          json_pack("{ss so so sb so so}", "kind", KINDS[finding->kind], "expected",
                                    sim_json_text(finding->expected), "observed",
                                    sim_json_text(finding->observed), "reproduced",
                                    finding->is_reproduced, "case", sim_json_count(run->case_count),
                                    "steps", json_deep_copy(finding->steps)));
}

void live_fuzz_add_note(struct live_fuzz_run *run, const char *text)
{
    json_array_append_new(run->notes, sim_json_text(text));
}

void live_fuzz_reduce(json_t *steps, bool (*still_fails)(void *context, const json_t *steps),
                      void *context)
{
    size_t count_before;
    do {
        count_before = json_array_size(steps);
        for (size_t index = count_before; index-- > 0;) {
            json_t *step = json_incref(json_array_get(steps, index));
            json_array_remove(steps, index);
            if (!still_fails(context, steps)) {
                json_array_insert(steps, index, step);
            }
            json_decref(step);
        }
    } while (json_array_size(steps) < count_before);
}
