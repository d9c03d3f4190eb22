#include "sim/base/limit.h"

#include <stdio.h>
#include <string.h>

#include "protocol/base/quantity.h"

#define ROW(id, name, unit, source, about) [id] = {name, about, unit, source},
#define FIGURE(id, own_name, ...)          [id] = {.name = own_name},
/* The row of a figure has only its name, by which figure.h has the rest. */
static const struct {
    const char *name, *about;
    enum sim_unit unit;
    enum sim_source source;
} measures[SIM_MEASURE_COUNT] = {SIM_MEASURE_TABLE(ROW) SIM_FIGURE_TABLE(SIM_MEASURE_NONE, FIGURE)};

const char *sim_measure_name(enum sim_measure measure)
{
    return measures[measure].name;
}

enum sim_source sim_measure_source(enum sim_measure measure)
{
    const struct sim_figure *figure = sim_figure_named(measures[measure].name);
    return figure != NULL ? figure->source : measures[measure].source;
}

enum sim_unit sim_measure_unit(enum sim_measure measure)
{
    const struct sim_figure *figure = sim_figure_named(measures[measure].name);
    if (figure == NULL) {
        return measures[measure].unit;
    }
    return strcmp(figure->key + strlen(figure->key) - 2, "_s") == 0 ? SIM_UNIT_SECONDS
                                                                    : SIM_UNIT_COUNT;
}

const char *sim_measure_unit_name(enum sim_measure measure)
{
    static const char *const names[] = {
        [SIM_UNIT_SECONDS] = "seconds", [SIM_UNIT_BYTES] = "bytes", [SIM_UNIT_COUNT] = "count"};
    return names[sim_measure_unit(measure)];
}

const char *sim_measure_about(enum sim_measure measure)
{
    const struct sim_figure *figure = sim_figure_named(measures[measure].name);
    return figure != NULL ? figure->about : measures[measure].about;
}

const char *sim_limit_value_syntax(enum sim_measure measure)
{
    static const char *const forms[] = {[SIM_UNIT_SECONDS] = "duration such as 200ms",
                                        [SIM_UNIT_BYTES] = "size such as 10MiB",
                                        [SIM_UNIT_COUNT] = "whole number"};
    return forms[sim_measure_unit(measure)];
}

const char *sim_limit_parse_name(const char *text, enum sim_measure *measure_out,
                                 char note_out[SIM_LIMIT_NOTE_BYTES])
{
    size_t used =
        (size_t)snprintf(note_out, SIM_LIMIT_NOTE_BYTES, "expected WHAT=LIMIT; WHAT is one of");
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        size_t length = strlen(measures[i].name);
        if (strncmp(text, measures[i].name, length) == 0 && text[length] == '=') {
            *measure_out = (enum sim_measure)i;
            return text + length + 1;
        }
        used += (size_t)snprintf(note_out + used, SIM_LIMIT_NOTE_BYTES - used, "%s %s",
                                 i > 0 ? "," : "", measures[i].name);
    }
    return NULL;
}

static bool parse_amount(enum sim_unit unit, const char *text, double *amount_out)
{
    int64_t duration_ns = 0;
    uint64_t bytes = 0;
    switch (unit) {
    case SIM_UNIT_SECONDS:
        if (rp_quantity_duration(rp_view_text(text), RP_NS_PER_S, &duration_ns) != 0) {
            return false;
        }
        *amount_out = (double)duration_ns / 1e9;
        return duration_ns >= 0;
    case SIM_UNIT_BYTES:
        if (rp_quantity_size(rp_view_text(text), 1, &bytes) != 0) {
            return false;
        }
        *amount_out = (double)bytes;
        return true;
    case SIM_UNIT_COUNT: break;
    }
    *amount_out = 0;
    for (const char *at = text; *at != '\0'; at++) {
        *amount_out = *amount_out * 10 + (*at - '0');
    }
    return *text != '\0' && strspn(text, "0123456789") == strlen(text);
}

bool sim_limit_parse(const char *text, struct sim_limit *limit_out,
                     char note_out[SIM_LIMIT_NOTE_BYTES])
{
    const char *value = sim_limit_parse_name(text, &limit_out->measure, note_out);
    if (value == NULL) {
        return false;
    }
    (void)snprintf(note_out, SIM_LIMIT_NOTE_BYTES, "the limit is not a %s",
                   sim_limit_value_syntax(limit_out->measure));
    return snprintf(limit_out->text, SIM_LIMIT_TEXT_BYTES, "%s", value) < SIM_LIMIT_TEXT_BYTES &&
           parse_amount(sim_measure_unit(limit_out->measure), value, &limit_out->amount);
}
