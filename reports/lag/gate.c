/* Parses the values of --gate and --at-most. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/limits.h"

static bool report_invalid_option(const char *option, const char *text, const char *why,
                                  char note_out[REPORT_NOTE_BYTES])
{
    snprintf(note_out, REPORT_NOTE_BYTES, "%s %.100s: %.300s", option, text, why);
    return false;
}

/* Parses "5%". */
static bool parse_percentage(const char *text, double *factor_out)
{
    char *end = NULL;
    if (strspn(text, "0123456789.") == 0) {
        return false;
    }
    *factor_out = 1 + strtod(text, &end) / 100;
    return strcmp(end, "%") == 0 && isfinite(*factor_out);
}

#define SERVICE_REFUSAL "reports do not have this metric; limit it with run or sweep"

static bool parse_absolute_limit(const char *text, struct many_regression_gate *gate_out,
                                 char why_out[SIM_LIMIT_NOTE_BYTES])
{
    struct sim_limit limit = {.amount = 0};
    bool is_read = sim_limit_parse(text, &limit, why_out);
    *gate_out = (struct many_regression_gate){.measure = limit.measure, .amount = limit.amount};
    if (is_read && limit.measure >= SIM_MEASURE_SERVICE_FIRST) {
        snprintf(why_out, SIM_LIMIT_NOTE_BYTES, "%s", SERVICE_REFUSAL);
        return false;
    }
    return is_read;
}

bool many_gate_parse(const char *text, struct many_regression_gate *gate_out,
                     char note_out[REPORT_NOTE_BYTES])
{
    char why[SIM_LIMIT_NOTE_BYTES];
    *gate_out = (struct many_regression_gate){.factor = 0};
    const char *value = sim_limit_parse_name(text, &gate_out->measure, why);
    if (value != NULL && gate_out->measure >= SIM_MEASURE_SERVICE_FIRST) {
        return report_invalid_option("--gate", text, SERVICE_REFUSAL, note_out);
    }
    bool takes_percentage = value != NULL && sim_measure_unit(gate_out->measure) != SIM_UNIT_COUNT;
    if ((takes_percentage && parse_percentage(value, &gate_out->factor)) ||
        parse_absolute_limit(text, gate_out, why)) {
        return true;
    }
    if (takes_percentage) {
        snprintf(why, sizeof why, "the limit is neither a percentage such as 5%% nor a %s",
                 sim_limit_value_syntax(gate_out->measure));
    }
    return report_invalid_option("--gate", text, why, note_out);
}

bool many_limit_parse(const char *text, struct many_regression_gate *limit_out,
                      char note_out[REPORT_NOTE_BYTES])
{
    char why[SIM_LIMIT_NOTE_BYTES];
    return parse_absolute_limit(text, limit_out, why) ||
           report_invalid_option("--at-most", text, why, note_out);
}
