#include "sim/tools/search/matrix.h"

#include <string.h>

#include "sim/base/failure.h"
#include "sim/base/json_value.h"
#include "sim/base/process/pool.h"
#include "sim/base/release_facts.h"
#include "sim/result/expect.h"
#include "sim/result/result.h"
#include "sim/tools/search/sweep/run.h"

/* A worker sends this record through a pipe, so it has no pointers. */
struct row_result {
    enum script_end end;
    uint64_t violation_counts[SIM_PROPERTY_COUNT];
    uint64_t lost_file_count;
    char error[SCRIPT_TEXT_MAX];
};

struct matrix_row {
    const char *path; /* borrowed */
    char *scenario;   /* owned */
    enum rp_release release;
    const char *set;            /* owned; the scenario setting that selects the release */
    enum sim_property property; /* the expected violation, or SIM_PROPERTY_COUNT for a pass */
    struct row_result report;
    enum sweep_end end;
    bool is_expected;
};

static void add_row(struct matrix *matrix, const char *path, const char *scenario,
                    enum rp_release release, enum sim_property property)
{
    *SIM_APPEND(matrix->rows) = (struct matrix_row){
        .path = path,
        .scenario = sim_copy_text(scenario),
        .release = release,
        .set = sim_format("release=%s",
                          matrix->has_release ? matrix->release_text : rp_release_name(release)),
        .property = property};
}

void matrix_add(struct matrix *matrix, const char *path, const struct script_about *about)
{
    const struct script_breaks *breaks = &about->breaks;
    if (matrix->has_release || breaks->is_declared) {
        add_row(matrix, path, about->name,
                matrix->has_release ? matrix->release : RP_RELEASE_CURRENT, SIM_PROPERTY_COUNT);
    }
    for (int release = 0; release < RP_RELEASE_COUNT && !matrix->has_release; release += 1) {
        if (breaks->has[release]) {
            add_row(matrix, path, about->name, (enum rp_release)release,
                    breaks->properties[release]);
        }
    }
}

/* ---- Running ------------------------------------------------------------------------------------ */

static struct script_options row_script_options(const struct matrix *matrix,
                                                const struct matrix_row *row)
{
    return (struct script_options){.path = row->path,
                                   .sets = &row->set,
                                   .set_count = 1,
                                   .seed = matrix->seed,
                                   .has_no_default_limits = true};
}

/* Returns whether a violation fails the row. If the matrix forces one release (`has_release`), a violation by that
 * release counts even if the scenario tolerates it. A report that an expected defect did not occur does not count. */
static bool is_violation_counted(const struct matrix *matrix, const struct sim_violation *violation)
{
    if (!matrix->has_release) {
        return !violation->is_tolerated;
    }
    bool is_by_release = violation->has_release && violation->release == matrix->release;
    for (size_t i = 0; i < SIM_UNMET_COUNT; i++) {
        is_by_release =
            is_by_release || (violation->unmet[i].releases & 1u << matrix->release) != 0;
    }
    return !sim_is_unseen(violation->place) && (!violation->is_tolerated || is_by_release);
}

/* Runs one row's scenario in a worker process, and returns the worker's exit code. */
static int run_row(void *context, void *row, int result_file)
{
    const struct script_options options = row_script_options(context, row);
    struct script_outcome outcome;
    sim_must_succeed(script_run_file(&options, &outcome));
    const struct sim_result *result = outcome.result;
    struct row_result report = {.end = outcome.end,
                                .lost_file_count = result != NULL ? result->lost_count : 0};
    (void)snprintf(report.error, sizeof report.error, "%s", outcome.error);
    for (size_t i = 0; result != NULL && i < result->violation_count; i++) {
        enum sim_property property;
        if (is_violation_counted(context, &result->violations[i]) &&
            sim_property_parse(rp_view_text(result->violations[i].property), &property)) {
            report.violation_counts[property] += 1;
        }
    }
    script_outcome_clear(&outcome);
    process_report(result_file, &report, sizeof report);
    return 0;
}

static enum sweep_end end_of(const struct row_result *report)
{
    if (report->end == SCRIPT_END_ERROR || report->end == SCRIPT_END_BROKEN) {
        return (enum sweep_end)report->end;
    }
    for (int property = 0; property < SIM_PROPERTY_COUNT; property++) {
        if (report->violation_counts[property] > 0) {
            return SWEEP_END_FAIL;
        }
    }
    return SWEEP_END_PASS;
}

static bool collect_worker_result(void *context, const struct process_ended *ended)
{
    struct matrix *matrix = context;
    struct matrix_row *row = ended->job;
    struct row_result *report = &row->report;
    row->end = ended->is_killed ? SWEEP_END_TIMEOUT : SWEEP_END_CRASH;
    if (process_take_report(ended, report, sizeof *report)) {
        row->end = end_of(report);
        row->is_expected =
            matrix->has_release ? row->end != SWEEP_END_BROKEN
            : row->property == SIM_PROPERTY_COUNT
                ? report->end == SCRIPT_END_PASS
                : report->end == SCRIPT_END_FAIL && report->violation_counts[row->property] > 0;
    } else if (ended->is_killed) {
        (void)snprintf(report->error, SCRIPT_TEXT_MAX, "timed out after %g s of real time",
                       matrix->timeout_s);
    } else if (ended->is_signalled) {
        (void)snprintf(report->error, SCRIPT_TEXT_MAX, "crashed: %s", strsignal(ended->signal));
    } else {
        (void)snprintf(report->error, SCRIPT_TEXT_MAX, "crashed: exit code %d", ended->code);
    }
    matrix->has_surprise |= !row->is_expected;
    return true;
}

bool matrix_run(struct matrix *matrix, struct sim_builder *error_out)
{
    const struct process_pool_spec spec = {
        .jobs = matrix->jobs,
        .kill_after_s = matrix->timeout_s,
        .now = matrix->now,
        .work = run_row,
        .ended = collect_worker_result,
        .context = matrix,
    };
    struct process_pool *pool = process_pool_new(&spec);
    char note[PROCESS_NOTE_BYTES];
    size_t started = 0;
    int status = 0;
    while (status == 0 && (started < matrix->rows.count || process_pool_running(pool) > 0)) {
        if (started < matrix->rows.count && process_pool_has_room(pool)) {
            status = process_pool_start(pool, &matrix->rows.items[started++], note);
        } else {
            (void)process_pool_wait(pool, 60);
        }
    }
    process_pool_free(pool);
    return status == 0 || sim_fail(error_out, "%s", note);
}

/* ---- Results ------------------------------------------------------------------------------------ */

static json_t *row_json(const struct matrix *matrix, const struct matrix_row *row, bool for_view)
{
    const struct row_result *report = &row->report;
    json_t *seen = json_object();
    for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT; property += 1) {
        if (report->violation_counts[property] > 0) {
            json_object_set_new(seen, sim_property_name(property),
                                sim_json_count(report->violation_counts[property]));
        }
    }
    json_t *object = json_pack("{so so}", "scenario", json_string_nocheck(row->scenario), "file",
                               json_string_nocheck(row->path));
    const char *property =
        row->property == SIM_PROPERTY_COUNT ? NULL : sim_property_name(row->property);
    json_object_update_new(object,
                           matrix->has_release
                               ? json_pack("{ss}", "end", sweep_end_name(row->end))
                               : json_pack("{ss ss? sb}", "release", rp_release_name(row->release),
                                           "property", property, "as_declared", row->is_expected));
    json_object_update_new(
        object,
        json_pack("{so sI so}", "seen", seen, "lost", (json_int_t)report->lost_file_count, "error",
                  report->error[0] == '\0' ? json_null() : json_string_nocheck(report->error)));
    if (for_view) {
        const struct script_options options = row_script_options(matrix, row);
        json_object_update_new(object,
                               json_pack("{sb sb so?}", "is_first",
                                         row == matrix->rows.items || row->path != row[-1].path,
                                         "has_failed", report->end == SCRIPT_END_FAIL, "arguments",
                                         row->is_expected ? NULL : script_arguments(&options)));
    }
    return object;
}

/* Adds how many runs ended in each way, and how many violated each property, the most frequent first. */
static void add_totals(const struct matrix *matrix, json_t *document)
{
    size_t end_counts[SWEEP_END_COUNT] = {0}, property_counts[SIM_PROPERTY_COUNT] = {0};
    json_t *ends = json_object(), *properties = json_array();
    for (size_t i = 0; i < matrix->rows.count; i++) {
        enum sweep_end end = matrix->rows.items[i].end;
        end_counts[end] += 1;
        for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT && end == SWEEP_END_FAIL;
             property++) {
            property_counts[property] +=
                matrix->rows.items[i].report.violation_counts[property] > 0;
        }
    }
    for (enum sweep_end end = 0; end < SWEEP_END_COUNT; end++) {
        if (end_counts[end] > 0) {
            json_object_set_new(ends, sweep_end_name(end), sim_json_count(end_counts[end]));
        }
    }
    for (size_t count = matrix->rows.count; count > 0; count--) {
        for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT; property++) {
            if (property_counts[property] == count) {
                json_array_append_new(properties,
                                      json_pack("{ss sI}", "property", sim_property_name(property),
                                                "scenarios", (json_int_t)count));
            }
        }
    }
    json_object_set_new(document, "ends", ends);
    json_object_set_new(document, "properties", properties);
}

json_t *matrix_json(const struct matrix *matrix, bool for_view)
{
    json_t *document = json_object(), *rows = json_array();
    if (matrix->has_release) {
        json_object_set_new(document, "release", json_string(rp_release_name(matrix->release)));
        if (strcmp(matrix->release_text, rp_release_name(matrix->release)) != 0) {
            json_object_set_new(document, "version", sim_json_text(matrix->release_text));
        }
        add_totals(matrix, document);
    } else {
        json_object_set_new(document, "as_declared", json_boolean(!matrix->has_surprise));
    }
    uint32_t releases = 0;
    for (size_t i = 0; i < matrix->rows.count; i++) {
        json_array_append_new(rows, row_json(matrix, &matrix->rows.items[i], for_view));
        releases |= 1U << matrix->rows.items[i].release;
    }
    json_object_set_new(document, "previews", sim_release_previews(releases));
    json_object_set_new(document, "rows", rows);
    if (for_view) {
        json_t *ranks = json_object();
        for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT; property++) {
            json_object_set_new(ranks, sim_property_name(property),
                                json_string(sim_rank_name(sim_property_rank(property))));
        }
        json_object_set_new(document, "ranks", ranks);
    }
    return document;
}
