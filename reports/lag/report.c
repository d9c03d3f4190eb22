#include "reports/lag/report.h"

#include <lua.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/limit.h"
#include "sim/base/lua/host.h"

static json_t *new_gate(enum sim_measure measure, double factor, double amount)
{
    return json_pack("{ss sf sf ss}", "figure", sim_measure_name(measure), "factor", factor,
                     "amount", amount, "unit", sim_measure_unit_name(measure));
}

static json_t *refuse_option(const char *option, const char *text, const char *why,
                             char note_out[REPORT_NOTE_BYTES])
{
    snprintf(note_out, REPORT_NOTE_BYTES, "%s %.100s: %.399s", option, text, why);
    return NULL;
}

/* Parses "5%". */
static bool parse_percentage(const char *text, double *factor_out)
{
    char *end = NULL;
    *factor_out = 1 + strtod(text, &end) / 100;
    return strspn(text, "0123456789.") > 0 && strcmp(end, "%") == 0 && isfinite(*factor_out);
}

/* Parses "all", or a gate on a row of figures.lua that is not a metric. Changes `why` only if it knows the name. */
static json_t *parse_row_gate(const char *text, char why[SIM_LIMIT_NOTE_BYTES])
{
    const size_t length = strcspn(text, "=");
    char *unit = sim_lua_text("reports.lag.figures", "unit", json_stringn_nocheck(text, length));
    const bool is_row = unit[0] != '\0' && text[length] == '=';
    double factor = 1;
    free(unit);
    if (strcmp(text, "all") == 0 || (is_row && parse_percentage(text + length + 1, &factor))) {
        return json_pack("{ss% sf}", "figure", text, length, "share", factor - 1);
    }
    if (is_row) {
        snprintf(why, SIM_LIMIT_NOTE_BYTES, "the limit is not a percentage such as 5%%");
    }
    return NULL;
}

json_t *many_gate_parse(const char *text, char note_out[REPORT_NOTE_BYTES])
{
    char why[SIM_LIMIT_NOTE_BYTES];
    enum sim_measure measure;
    struct sim_limit limit;
    double factor;
    const char *value = sim_limit_parse_name(text, &measure, why);
    if (value == NULL ||
        (sim_measure_source(measure) == SIM_SOURCE_OUTCOME && strchr(value, '%') != NULL)) {
        json_t *gate = parse_row_gate(text, why);
        return gate != NULL ? gate : refuse_option("--gate", text, why, note_out);
    }
    const bool takes_percentage = sim_measure_unit(measure) != SIM_UNIT_COUNT;
    if (takes_percentage && parse_percentage(value, &factor)) {
        return new_gate(measure, factor, 0);
    }
    if (sim_limit_parse(text, &limit, why)) {
        return new_gate(measure, 0, limit.amount);
    }
    if (takes_percentage) {
        snprintf(why, sizeof why, "the limit is neither a percentage such as 5%% nor a %s",
                 sim_limit_value_syntax(measure));
    }
    return refuse_option("--gate", text, why, note_out);
}

json_t *many_limit_parse(const char *text, char note_out[REPORT_NOTE_BYTES])
{
    char why[SIM_LIMIT_NOTE_BYTES];
    struct sim_limit limit;
    if (!sim_limit_parse(text, &limit, why)) {
        return refuse_option("--at-most", text, why, note_out);
    }
    return new_gate(limit.measure, 0, limit.amount);
}

struct report_call {
    json_t *request, *outcome;
};

static void call_make(lua_State *lua, void *context)
{
    struct report_call *call = context;
    sim_lua_push_function(lua, "reports.lag.report", "make");
    sim_lua_push_json(lua, call->request);
    lua_call(lua, 1, 1);
    call->outcome = sim_lua_to_json(lua);
}

int many_report_make(json_t *request, many_open_fn *open, json_t **outcome_out,
                     struct sim_builder *error_out)
{
    struct report_call call = {request, NULL};
    const int status = many_run_lua(open, call_make, &call, error_out);
    *outcome_out = call.outcome;
    return status;
}
