#include "sim/search/sweep/summary/junit.h"

#include <stdlib.h>

#include "reports/run/remarks.h"
#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/result/expect.h"
#include "sim/search/sweep/group.h"
#include "sim/search/sweep/summary/loss.h"

struct test_case {
    char *path, *scenario; /* owned */
    uint64_t run_count, passed_count, error_count, unreached_count;
    uint64_t lost_run_count, lost_file_count;
    double wall_s;
    json_t *failures, *losses; /* owned; the first runs that failed, and that lost files */
    char type[SWEEP_CAUSE_BYTES];
    struct report_remarks remarks;
    struct sweep_reason reason;
};

struct sweep_junit {
    char *suite;                       /* owned */
    struct report_remarks remarks;     /* the remarks of all cases together */
    SIM_ARRAY(struct test_case) cases; /* in the order of their first runs */
    size_t
        last_index; /* Searches start here, because the runs of a scenario mostly come together. */
};

struct sweep_junit *sweep_junit_new(const char *suite)
{
    struct sweep_junit *junit = sim_calloc(1, sizeof *junit);
    junit->suite = sim_copy_text(suite);
    return junit;
}

void sweep_junit_free(struct sweep_junit *junit)
{
    if (junit == NULL) {
        return;
    }
    for (size_t index = 0; index < junit->cases.count; index++) {
        struct test_case *one = &junit->cases.items[index];
        report_remarks_clear(&one->remarks);
        json_decref(one->failures);
        json_decref(one->losses);
        free(one->path);
        free(one->scenario);
    }
    report_remarks_clear(&junit->remarks);
    free(junit->cases.items);
    free(junit->suite);
    free(junit);
}

static struct test_case *find_or_add_case(struct sweep_junit *junit, const char *path,
                                          const char *scenario)
{
    for (size_t step = 0; step < junit->cases.count; step++) {
        if (strcmp(junit->cases.items[junit->last_index].path, path) == 0) {
            return &junit->cases.items[junit->last_index];
        }
        junit->last_index = (junit->last_index + 1) % junit->cases.count;
    }
    junit->last_index = junit->cases.count;
    struct test_case *one = SIM_APPEND(junit->cases);
    *one = (struct test_case){.path = sim_copy_text(path),
                              .scenario = sim_copy_text(scenario),
                              .failures = json_array(),
                              .losses = json_array()};
    return one;
}

/* Returns an object with the first violation of each cause, in order. */
static json_t *causes_of(const struct sweep_run *run)
{
    json_t *causes = json_object();
    struct sweep_violation next;
    size_t cursor = 0;
    while (run->end == SWEEP_END_FAIL && json_object_size(causes) < SWEEP_JUNIT_CAUSES_MAX &&
           sweep_run_violation(run, &cursor, &next)) {
        char kind[SWEEP_CAUSE_BYTES];
        sweep_judgement_kind(run->result, next.place, next.detail, kind);
        const char *rank = sim_rank_name(sim_violation_rank(next.property, next.place));
        char *key = sim_format("%s\n%s\n%s", next.property, next.place, kind);
        if (json_object_get(causes, key) == NULL) {
            json_object_set_new_nocheck(
                causes, key,
                json_pack("{ss ss ss so ss ss? sb}", "property", next.property, "place", next.place,
                          "node", next.node, "detail", json_string_nocheck(next.detail), "rank",
                          rank, "pod", next.pod[0] != '\0' ? next.pod : NULL, "final_checks",
                          next.is_in_final_checks));
        }
        free(key);
    }
    return causes;
}

static void list_run(json_t *runs, const struct sweep_run *run, json_t *details)
{
    json_object_set_new(details, "seed", sim_json_seed(run->seed));
    json_object_set(details, "repeat", json_object_get(run->result, "repeat"));
    json_array_append_new(runs, details);
}

static void add_failure(struct test_case *one, const struct sweep_run *run)
{
    /* The first run without a verdict names the type, or else the first failed run. */
    const bool is_error = run->end != SWEEP_END_FAIL;
    if (one->error_count == 0 && (is_error || json_array_size(one->failures) == 0)) {
        struct sweep_violation first;
        const bool is_violated = !is_error && sweep_run_violation(run, &(size_t){0}, &first);
        (void)snprintf(one->type, sizeof one->type, "%s",
                       is_violated ? first.property : sweep_end_name(run->end));
    }
    one->error_count += is_error;
    if (json_array_size(one->failures) < SWEEP_JUNIT_SEEDS_MAX) {
        char why[SWEEP_NOTE_BYTES];
        sweep_run_explain(run, why);
        list_run(one->failures, run,
                 json_pack("{so so}", "why", json_string_nocheck(why), "causes", causes_of(run)));
    }
}

void sweep_junit_add(struct sweep_junit *junit, const struct sweep_run *run)
{
    struct test_case *one = find_or_add_case(junit, run->path, run->scenario);
    report_remarks_add(&junit->remarks, run->scenario, run->result);
    report_remarks_add(&one->remarks, run->scenario, run->result);
    sweep_reason_add(&one->reason, run);
    one->run_count += 1;
    one->wall_s += run->wall_s;
    one->passed_count += run->end == SWEEP_END_PASS;
    if (run->end != SWEEP_END_PASS) {
        add_failure(one, run);
    }
    struct sweep_run_loss lost;
    if (sweep_run_loss(run, &lost) && one->lost_run_count++ < SWEEP_JUNIT_SEEDS_MAX) {
        list_run(one->losses, run,
                 json_pack("{so sf ss ss}", "files", sim_json_count(lost.file_count), "time_s",
                           lost.time_s, "path", lost.path, "reason", lost.reason));
    }
    one->lost_file_count += lost.file_count;
}

void sweep_junit_unreached(struct sweep_junit *junit, const char *path, const char *scenario,
                           uint64_t run_count)
{
    find_or_add_case(junit, path, scenario)->unreached_count += run_count;
}

json_t *sweep_junit_json(const struct sweep_junit *junit)
{
    json_t *cases = json_array();
    for (size_t index = 0; index < junit->cases.count; index++) {
        const struct test_case *one = &junit->cases.items[index];
        const struct sim_json_member members[] = {
            {"path", json_string_nocheck(one->path)},
            {"scenario", json_string_nocheck(one->scenario)},
            {"runs", sim_json_count(one->run_count)},
            {"passed", sim_json_count(one->passed_count)},
            {"errors", sim_json_count(one->error_count)},
            {"unreached", sim_json_seed(one->unreached_count)},
            {"lost_runs", sim_json_count(one->lost_run_count)},
            {"lost_files", sim_json_count(one->lost_file_count)},
            {"seconds", json_real(one->wall_s)},
            {"failures", json_incref(one->failures)},
            {"losses", json_incref(one->losses)},
            {"type", json_string(one->type)},
            {"reason", json_string_nocheck(one->reason.text)},
            {"remarks", report_remarks_document(&one->remarks)},
            {0},
        };
        json_array_append_new(cases, sim_json_set(json_object(), members));
    }
    return json_pack("{so so so}", "name", json_string_nocheck(junit->suite), "remarks",
                     report_remarks_document(&junit->remarks), "cases", cases);
}
