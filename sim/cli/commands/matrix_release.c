/* replisim matrix --release: how one release fares in every scenario. */
#include "sim/cli/commands/matrix.h"

#include <stdlib.h>
#include <string.h>

#include "sim/result/expect.h"
#include "sim/result/result.h"
#include "sim/search/sweep/run.h"

/* ---- Judging ------------------------------------------------------------------------------------ */

static bool is_by(enum rp_release release, const struct sim_violation *violation)
{
    bool is_found = violation->has_release && violation->release == release;
    for (size_t i = 0; i < SIM_UNMET_COUNT; i++) {
        is_found = is_found || (violation->unmet[i].releases & 1u << release) != 0;
    }
    return is_found;
}

/* A scenario that waits for a defect in vain blames nobody. */
bool matrix_release_is_breach(enum rp_release release, const struct sim_violation *violation)
{
    return !sim_is_unseen(violation->place) &&
           (!violation->is_tolerated || is_by(release, violation));
}

static bool has_breach(const struct matrix_report *report)
{
    for (int property = 0; property < SIM_PROPERTY_COUNT; property++) {
        if (report->counts[property] > 0) {
            return true;
        }
    }
    return false;
}

static enum sweep_end end_of(const struct matrix_row *row)
{
    if (row->is_late) {
        return SWEEP_END_TIMEOUT;
    }
    if (!row->report.is_complete) {
        return SWEEP_END_CRASH;
    }
    switch (row->report.end) {
    case SCRIPT_END_ERROR: return SWEEP_END_ERROR;
    case SCRIPT_END_BROKEN: return SWEEP_END_BROKEN;
    default: return has_breach(&row->report) ? SWEEP_END_FAIL : SWEEP_END_PASS;
    }
}

/* ---- Summing up --------------------------------------------------------------------------------- */

struct tally {
    enum sim_property property;
    size_t scenarios; /* that violate it */
};

struct sum {
    size_t ends[SWEEP_END_COUNT];
    struct tally tallies[SIM_PROPERTY_COUNT]; /* the most frequent first */
    int code;
};

static int order_of_tallies(const void *left, const void *right)
{
    const struct tally *a = left, *b = right;
    if (a->scenarios != b->scenarios) {
        return a->scenarios > b->scenarios ? -1 : 1;
    }
    return a->property < b->property ? -1 : 1;
}

/* Neither a violation nor a story that this release cannot play is a failure of the command. */
static void sum_up(const struct matrix *matrix, struct sum *sum)
{
    memset(sum, 0, sizeof *sum);
    for (int property = 0; property < SIM_PROPERTY_COUNT; property++) {
        sum->tallies[property].property = (enum sim_property)property;
    }
    for (size_t i = 0; i < matrix->row_count; i++) {
        enum sweep_end end = end_of(&matrix->rows[i]);
        sum->ends[end] += 1;
        if (sweep_end_code(end) == CLI_EXIT_BROKEN) {
            sum->code = CLI_EXIT_BROKEN;
        }
        for (int property = 0; property < SIM_PROPERTY_COUNT && end == SWEEP_END_FAIL; property++) {
            sum->tallies[property].scenarios += matrix->rows[i].report.counts[property] > 0;
        }
    }
    qsort(sum->tallies, SIM_PROPERTY_COUNT, sizeof sum->tallies[0], order_of_tallies);
}

/* ---- Telling ------------------------------------------------------------------------------------ */

static enum cli_colour colour_of(enum sweep_end end)
{
    switch (end) {
    case SWEEP_END_PASS: return CLI_GREEN;
    case SWEEP_END_ERROR: return CLI_YELLOW;
    default: return CLI_RED;
    }
}

static void print_rows(const struct matrix *matrix)
{
    int width = matrix_name_width(matrix);
    printf("%s%-*s  %-8s %s%s\n", cli_colour(stdout, CLI_BOLD), width, "scenario", "result",
           "violated, or why there is no verdict", cli_colour(stdout, CLI_PLAIN));
    for (size_t i = 0; i < matrix->row_count; i++) {
        const struct matrix_row *row = &matrix->rows[i];
        enum sweep_end end = end_of(row);
        printf("%-*s  %s%-8s%s ", width, row->scenario, cli_colour(stdout, colour_of(end)),
               sweep_end_name(end), cli_colour(stdout, CLI_PLAIN));
        matrix_print_seen(row);
    }
}

static void print_sum(const struct matrix *matrix, const struct sum *sum)
{
    static const char *const words[SWEEP_END_COUNT] = {
        [SWEEP_END_PASS] = "passed",
        [SWEEP_END_FAIL] = "violated a property",
        [SWEEP_END_ERROR] = "cannot be played in this release",
        [SWEEP_END_BROKEN] = "ended with an error of replisim",
        [SWEEP_END_CRASH] = "crashed",
        [SWEEP_END_TIMEOUT] = "took too long",
    };
    printf("\n%zu scenario%s as %s with seed %llu", matrix->row_count,
           matrix->row_count == 1 ? "" : "s", rp_release_name(matrix->release),
           (unsigned long long)matrix->seed);
    const char *before = ": ";
    for (int end = 0; end < SWEEP_END_COUNT; end++) {
        if (sum->ends[end] > 0) {
            printf("%s%zu %s", before, sum->ends[end], words[end]);
            before = ", ";
        }
    }
    putchar('\n');
    for (size_t i = 0; i < SIM_PROPERTY_COUNT && sum->tallies[i].scenarios > 0; i++) {
        printf("%s%6zu  %s\n", i == 0 ? "\nscenarios that violate\n" : "",
               sum->tallies[i].scenarios, sim_property_name(sum->tallies[i].property));
    }
}

static void print_table(const struct matrix *matrix, const struct sum *sum)
{
    print_rows(matrix);
    print_sum(matrix, sum);
    for (size_t i = 0; i < matrix->row_count; i++) {
        if (sweep_end_code(end_of(&matrix->rows[i])) == CLI_EXIT_BROKEN) {
            matrix_print_repeat(matrix, &matrix->rows[i]);
        }
    }
}

static json_t *make_row(const struct matrix_row *row)
{
    const char *error = row->report.error;
    return json_pack("{ss ss ss so sI ss?}", "scenario", row->scenario, "file", row->path, "end",
                     sweep_end_name(end_of(row)), "seen", matrix_make_seen(row), "lost",
                     (json_int_t)row->report.lost_count, "error", error[0] == '\0' ? NULL : error);
}

static bool print_json(const struct matrix *matrix, const struct sum *sum)
{
    json_t *rows = json_array(), *ends = json_object(), *properties = json_array();
    int error = 0;
    for (size_t i = 0; i < matrix->row_count; i++) {
        error |= json_array_append_new(rows, make_row(&matrix->rows[i]));
    }
    for (int end = 0; end < SWEEP_END_COUNT; end++) {
        if (sum->ends[end] > 0) {
            error |= json_object_set_new(ends, sweep_end_name((enum sweep_end)end),
                                         json_integer((json_int_t)sum->ends[end]));
        }
    }
    for (size_t i = 0; i < SIM_PROPERTY_COUNT && sum->tallies[i].scenarios > 0; i++) {
        const struct tally *tally = &sum->tallies[i];
        error |= json_array_append_new(
            properties, json_pack("{ss sI}", "property", sim_property_name(tally->property),
                                  "scenarios", (json_int_t)tally->scenarios));
    }
    json_t *table = json_pack("{ss so so so}", "release", rp_release_name(matrix->release), "ends",
                              ends, "properties", properties, "rows", rows);
    if (error != 0) {
        json_decref(table);
        return false;
    }
    return matrix_print_object(matrix, table);
}

int matrix_release_tell(const struct matrix *matrix)
{
    struct sum sum;
    sum_up(matrix, &sum);
    if (!matrix->is_json) {
        print_table(matrix, &sum);
    } else if (!print_json(matrix, &sum)) {
        cli_error("replisim matrix: the table could not be printed");
        return CLI_EXIT_BROKEN;
    }
    return sum.code;
}
