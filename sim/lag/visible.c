#include "sim/lag/visible.h"

#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/lag/course.h"

/* A band holds the waits of a quarter of an octave. With the stages of each band, a report can divide the time of the
 * writes that exceed any limit. */
#define BAND_BITS  2
#define BAND_COUNT (64 << BAND_BITS)

struct band {
    uint64_t count;
    rp_time_ns stages_ns[SIM_VISIBLE_STAGE_COUNT];
};

/* The samples of one window, or those of the whole run. */
struct part {
    struct sim_lag_statistics sums;
    struct sim_visible_counts counts;
    struct lag_course course;
    SIM_ARRAY(struct lag_entry) waits;
    uint64_t stage_counts[SIM_VISIBLE_STAGE_COUNT];
    rp_time_ns stages_ns[SIM_VISIBLE_STAGE_COUNT];
    struct band bands[BAND_COUNT];
};

struct reporter {
    const struct sim_lag_copies *copies;
    const struct sim_visible_source *source;
    struct sim_visible_report *report;
    struct sim_visible_sample slowest;
    bool has_slowest;
};

static bool has_time(const struct sim_visible_sample *sample)
{
    return sample->wait_ns != RP_TIME_NEVER || sample->end == SIM_LAG_MISSING;
}

static size_t band_of(rp_time_ns wait_ns)
{
    size_t shift = 0;
    while (wait_ns >> shift >= 2 << BAND_BITS) {
        shift += 1;
    }
    return (shift << BAND_BITS) + (wait_ns >> shift);
}

static void add_sample(const struct reporter *reporter, struct part *part,
                       const struct sim_visible_sample *sample)
{
    const bool is_lower_bound = sample->is_cut_short || (reporter->copies->is_assisted &&
                                                         sample->end == SIM_LAG_AFTER_STORY);
    struct sim_visible_counts *counts = &part->counts;
    part->sums.ends[sample->end] += 1;
    counts->unacknowledged_count += sample->writer.length_bytes == 0;
    counts->cut_short_count += sample->is_cut_short;
    if (!has_time(sample)) {
        return;
    }
    *SIM_APPEND(part->waits) = (struct lag_entry){sample->wait_ns, is_lower_bound};
    part->course.copies = reporter->copies;
    lag_course_add(&part->course, sample->acknowledged_ns, sample->wait_ns);
    if (sample->wait_ns == RP_TIME_NEVER) {
        return;
    }
    const bool is_late = sample->wait_ns > reporter->source->tolerance_ns;
    counts->late_count += is_late;
    counts->maybe_late_count += is_lower_bound && !is_late;
    counts->has_lower_bound |= is_lower_bound;
    if (sample->wait_ns > counts->longest.wait_ns) {
        counts->longest = *sample;
    }
    struct band *band = &part->bands[band_of(sample->wait_ns)];
    band->count += 1;
    for (size_t stage = 0; stage < SIM_VISIBLE_STAGE_COUNT; stage += 1) {
        band->stages_ns[stage] += sample->stages_ns[stage];
        part->stage_counts[stage] += sample->stages_ns[stage] != 0;
        part->stages_ns[stage] += sample->stages_ns[stage];
    }
}

static json_t *append_row(json_t *list, struct rp_view window)
{
    json_t *row = json_pack("{so ss}", "window", lag_view_json(window), "node", "");
    json_array_append_new(list, row);
    return row;
}

/* Returns a row for each band that has samples, the slowest first: their number, and the microseconds of each stage. */
static json_t *bands_json(const struct part *part)
{
    json_t *rows = json_array();
    for (size_t index = BAND_COUNT; index-- > 0;) {
        const struct band *band = &part->bands[index];
        if (band->count == 0) {
            continue;
        }
        json_t *row = json_pack("[o]", sim_json_count(band->count));
        for (size_t stage = 0; stage < SIM_VISIBLE_STAGE_COUNT; stage += 1) {
            json_array_append_new(row, sim_json_count(band->stages_ns[stage] / 1000));
        }
        json_array_append_new(rows, row);
    }
    return rows;
}

/* Computes the part's quantiles, adds its rows to the report, and frees its waits. */
static void report_part(struct reporter *reporter, struct part *part, size_t window)
{
    const struct sim_visible_counts *counts = &part->counts;
    part->waits.items = lag_sort(part->waits.items, part->waits.count);
    lag_find_quantiles(&part->sums, part->waits.items);
    if (sim_lag_count(&part->sums) == 0) {
        free(part->waits.items);
        return;
    }
    const struct rp_view name = reporter->copies->windows.items[window].name;
    reporter->report->windows[window] = part->sums;
    json_t *row = append_row(reporter->report->parts, name);
    json_object_set_new(row, "kind", json_string("visible"));
    lag_set_outcomes(row, &part->sums);
    lag_set_quantiles(row, &part->sums);
    lag_set_buckets(row, part->waits.items, part->waits.count, 1, SIZE_MAX);
    json_object_update_new(row, json_pack("{so so so sf}", "unacknowledged",
                                          sim_json_count(counts->unacknowledged_count), "cut_short",
                                          sim_json_count(counts->cut_short_count), "late",
                                          sim_json_count(counts->late_count), "slowest_s",
                                          lag_seconds(counts->longest.wait_ns)));
    json_object_update_new(row, lag_course_json(&part->course));
    json_object_set_new(row, "bands", bands_json(part));
    for (size_t stage = 0; stage < SIM_VISIBLE_STAGE_COUNT; stage += 1) {
        if (part->stage_counts[stage] != 0) {
            row = append_row(reporter->report->stages, name);
            json_object_set_new(row, "stage", json_string(sim_visible_stages[stage].key));
            json_object_set_new(row, "copies", sim_json_count(part->stage_counts[stage]));
            json_object_set_new(row, "seconds", json_real(lag_seconds(part->stages_ns[stage])));
        }
    }
    free(part->waits.items);
}

/* Reports each window, and then the whole run. */
static void report_parts(struct reporter *reporter, struct part *whole)
{
    const struct sim_lag_copies *copies = reporter->copies;
    const struct sim_visible_source *source = reporter->source;
    struct part in_window = {0};
    struct sim_visible_sample sample;
    size_t window = 0;
    for (size_t cursor = 0; source->next(source->context, &cursor, &sample);) {
        for (; window + 1 < copies->windows.count &&
               copies->windows.items[window + 1].from_ns <= sample.acknowledged_ns;
             window += 1) {
            report_part(reporter, &in_window, window);
            in_window = (struct part){0};
        }
        if (window != 0) {
            add_sample(reporter, &in_window, &sample);
        }
        add_sample(reporter, whole, &sample);
        if (has_time(&sample) &&
            (!reporter->has_slowest || sample.wait_ns > reporter->slowest.wait_ns)) {
            reporter->slowest = sample;
            reporter->has_slowest = true;
        }
    }
    report_part(reporter, &in_window, window);
    report_part(reporter, whole, 0);
}

static json_t *name_json(struct rp_view name)
{
    return name.length_bytes == 0 ? json_null() : lag_view_json(name);
}

static json_t *slowest_json(const struct reporter *reporter)
{
    const struct sim_visible_sample *sample = &reporter->slowest;
    json_t *row =
        json_pack("{so so so sf so}", "node", lag_view_json(sample->node), "writer",
                  name_json(sample->writer), "path", name_json(sample->path), "acknowledged_s",
                  lag_scenario_time_s(reporter->copies, sample->acknowledged_ns), "visible_s",
                  sim_json_real(lag_seconds(sample->wait_ns)));
    for (size_t stage = 0; stage < SIM_VISIBLE_STAGE_COUNT; stage += 1) {
        json_object_set_new(row, sim_visible_stages[stage].key,
                            json_real(lag_seconds(sample->stages_ns[stage])));
    }
    return row;
}

void sim_visible_report(const struct sim_lag_copies *copies,
                        const struct sim_visible_source *source,
                        struct sim_visible_report *report_out)
{
    struct reporter reporter = {.copies = copies, .source = source, .report = report_out};
    *report_out = (struct sim_visible_report){.is_measured = true,
                                              .tolerance_ns = source->tolerance_ns,
                                              .parts = json_array(),
                                              .stages = json_array()};
    report_out->windows = sim_calloc(copies->windows.count + 1, sizeof *report_out->windows);
    struct part whole = {0};
    report_parts(&reporter, &whole);
    report_out->all = whole.sums;
    report_out->counts = whole.counts;
    report_out->course = lag_course_json(&whole.course);
    report_out->slowest_ns = reporter.slowest.wait_ns;
    report_out->slowest = reporter.has_slowest ? slowest_json(&reporter) : NULL;
}

void sim_visible_report_clear(struct sim_visible_report *report)
{
    free(report->windows);
    json_decref(report->parts);
    json_decref(report->stages);
    json_decref(report->course);
    json_decref(report->slowest);
    *report = (struct sim_visible_report){0};
}

json_t *sim_visible_report_json(const struct sim_visible_report *report)
{
    json_t *all = NULL;
    if (report->is_measured) {
        all = lag_summary_json(&report->all);
        json_object_set_new(all, "cut_short", sim_json_count(report->counts.cut_short_count));
    }
    return json_pack("{so? so so sO?}", "visible_seconds", all, "visible_parts",
                     lag_share_list(report->parts), "visible_stages",
                     lag_share_list(report->stages), "slowest_write", report->slowest);
}

/* ---- visible.csv ------------------------------------------------------------------------------ */

/* The time and the stages stay empty for a write that did not become visible. */
static void write_csv_row(const struct sim_lag_copies *copies,
                          const struct sim_visible_sample *sample, FILE *file)
{
    const bool is_finite = sample->wait_ns != RP_TIME_NEVER;
    sim_csv_write_escaped_bytes(sample->node, file);
    fputc(',', file);
    sim_csv_write_escaped_bytes(sample->path, file);
    fprintf(file, ",%.9f,", lag_scenario_time_s(copies, sample->acknowledged_ns));
    if (is_finite) {
        fprintf(file, "%.9f", lag_seconds(sample->wait_ns));
    }
    fprintf(file, ",%s", sample->is_cut_short ? "cut_short" : sim_lag_end_keys[sample->end]);
    for (size_t stage = 0; stage < SIM_VISIBLE_STAGE_COUNT; stage += 1) {
        fputc(',', file);
        if (is_finite) {
            fprintf(file, "%.9f", lag_seconds(sample->stages_ns[stage]));
        }
    }
    fputc('\n', file);
}

int sim_visible_write_csv(const struct sim_lag_copies *copies,
                          const struct sim_visible_source *source, FILE *file)
{
    fputs("node,path,acknowledged_s,visible_s,end", file);
    for (size_t stage = 0; stage < SIM_VISIBLE_STAGE_COUNT; stage += 1) {
        fprintf(file, ",%s", sim_visible_stages[stage].key);
    }
    fputc('\n', file);
    struct sim_visible_sample sample;
    for (size_t cursor = 0; source->next(source->context, &cursor, &sample);) {
        write_csv_row(copies, &sample, file);
    }
    return ferror(file) ? RP_ERR_IO : 0;
}
