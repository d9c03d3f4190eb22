#include "sim/lag/visible.h"

#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/lag/course.h"

/* The samples of one node in one window, or those of the whole run. */
struct part {
    struct sim_lag_statistics sums;
    SIM_ARRAY(struct lag_entry) waits;
    uint64_t stage_counts[SIM_VISIBLE_STAGE_COUNT];
    rp_time_ns stages_ns[SIM_VISIBLE_STAGE_COUNT];
};

struct reporter {
    const struct sim_lag_copies *copies;
    const struct sim_visible_source *source;
    struct sim_visible_report *report;
    struct part all;
    struct lag_course course;
    struct sim_visible_sample slowest;
    const struct rp_view *slowest_node; /* NULL until a sample has a time */
};

static bool has_time(const struct sim_visible_sample *sample)
{
    return sample->wait_ns != RP_TIME_NEVER || sample->end == SIM_LAG_MISSING;
}

static void add_wait(struct part *part, const struct sim_visible_sample *sample,
                     bool is_lower_bound)
{
    part->sums.ends[sample->end] += 1;
    if (has_time(sample)) {
        *SIM_APPEND(part->waits) = (struct lag_entry){sample->wait_ns, is_lower_bound};
    }
}

static void add_sample(struct part *part, const struct sim_visible_sample *sample)
{
    add_wait(part, sample, false);
    for (size_t stage = 0; sample->wait_ns != RP_TIME_NEVER && stage < SIM_VISIBLE_STAGE_COUNT;
         stage += 1) {
        part->stage_counts[stage] += sample->stages_ns[stage] != 0;
        part->stages_ns[stage] += sample->stages_ns[stage];
    }
}

static void sort_waits(struct part *part)
{
    part->waits.items = lag_sort(part->waits.items, part->waits.count);
    lag_find_quantiles(&part->sums, part->waits.items);
}

static json_t *append_row(json_t *list, struct rp_view window, struct rp_view node)
{
    json_t *row =
        json_pack("{so so}", "window", lag_view_json(window), "node", lag_view_json(node));
    json_array_append_new(list, row);
    return row;
}

/* Adds the part's rows to the report, and empties it. */
static void report_part(struct reporter *reporter, struct part *part, size_t window, size_t node)
{
    if (sim_lag_count(&part->sums) == 0) {
        return;
    }
    const struct rp_view name = reporter->copies->windows.items[window].name;
    const struct rp_view label = reporter->source->nodes[node];
    json_t *row = append_row(reporter->report->parts, name, label);
    sort_waits(part);
    json_object_set_new(row, "kind", json_string("visible"));
    lag_set_outcomes(row, &part->sums);
    lag_set_quantiles(row, &part->sums);
    lag_set_buckets(row, part->waits.items, part->waits.count, 1, SIZE_MAX);
    for (size_t stage = 0; stage < SIM_VISIBLE_STAGE_COUNT; stage += 1) {
        if (part->stage_counts[stage] != 0) {
            row = append_row(reporter->report->stages, name, label);
            json_object_set_new(row, "stage", json_string(sim_visible_stages[stage].key));
            json_object_set_new(row, "copies", sim_json_count(part->stage_counts[stage]));
            json_object_set_new(row, "seconds", json_real(lag_seconds(part->stages_ns[stage])));
        }
    }
    free(part->waits.items);
    *part = (struct part){0};
}

static void report_node(struct reporter *reporter, size_t node)
{
    const struct sim_lag_copies *copies = reporter->copies;
    const struct sim_visible_source *source = reporter->source;
    struct part whole = {0}, in_window = {0};
    struct sim_visible_sample sample;
    size_t window = 0;
    for (size_t cursor = 0; source->next(source->context, node, &cursor, &sample);) {
        for (; window + 1 < copies->windows.count &&
               copies->windows.items[window + 1].from_ns <= sample.acknowledged_ns;
             window += 1) {
            report_part(reporter, &in_window, window, node);
        }
        if (window != 0) {
            add_sample(&in_window, &sample);
        }
        add_sample(&whole, &sample);
        add_wait(&reporter->all, &sample,
                 sample.is_cut_short || (copies->is_assisted && sample.end == SIM_LAG_AFTER_STORY));
        if (has_time(&sample)) {
            lag_course_add(&reporter->course, sample.acknowledged_ns, sample.wait_ns);
        }
        reporter->report->cut_short_count += sample.is_cut_short;
        const rp_time_ns hidden_ns =
            sample.wait_ns - sample.stages_ns[SIM_VISIBLE_LAG_FIRST + (int)SIM_LAG_DOWN];
        if (sample.wait_ns != RP_TIME_NEVER && hidden_ns > reporter->report->hidden_ns) {
            reporter->report->hidden_ns = hidden_ns;
        }
        if (has_time(&sample) &&
            (reporter->slowest_node == NULL || sample.wait_ns > reporter->slowest.wait_ns)) {
            reporter->slowest = sample;
            reporter->slowest_node = &source->nodes[node];
        }
    }
    report_part(reporter, &in_window, window, node);
    report_part(reporter, &whole, 0, node);
}

static json_t *name_json(struct rp_view name)
{
    return name.length_bytes == 0 ? json_null() : lag_view_json(name);
}

static json_t *slowest_json(const struct reporter *reporter)
{
    const struct sim_visible_sample *sample = &reporter->slowest;
    json_t *row =
        json_pack("{so so so sf so}", "node", lag_view_json(*reporter->slowest_node), "writer",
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
    struct reporter reporter = {
        .copies = copies, .source = source, .report = report_out, .course.copies = copies};
    *report_out = (struct sim_visible_report){
        .is_measured = true, .parts = json_array(), .stages = json_array()};
    for (size_t node = 0; node < source->node_count; node += 1) {
        report_node(&reporter, node);
    }
    sort_waits(&reporter.all);
    free(reporter.all.waits.items);
    report_out->all = reporter.all.sums;
    report_out->course = lag_course_json(&reporter.course);
    report_out->slowest_ns = reporter.slowest.wait_ns;
    report_out->slowest = reporter.slowest_node == NULL ? NULL : slowest_json(&reporter);
}

void sim_visible_report_clear(struct sim_visible_report *report)
{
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
        json_object_set_new(all, "cut_short", sim_json_count(report->cut_short_count));
    }
    return json_pack("{so? so so sO?}", "visible_seconds", all, "visible_parts",
                     lag_share_list(report->parts), "visible_stages",
                     lag_share_list(report->stages), "slowest_write", report->slowest);
}

/* ---- visible.csv ------------------------------------------------------------------------------ */

/* The time and the stages stay empty for a write that did not become visible. */
static void write_csv_row(const struct sim_lag_copies *copies, struct rp_view node,
                          const struct sim_visible_sample *sample, FILE *file)
{
    const bool is_finite = sample->wait_ns != RP_TIME_NEVER;
    sim_csv_write_escaped_bytes(node, file);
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
    for (size_t node = 0; node < source->node_count; node += 1) {
        for (size_t cursor = 0; source->next(source->context, node, &cursor, &sample);) {
            write_csv_row(copies, source->nodes[node], &sample, file);
        }
    }
    return ferror(file) ? RP_ERR_IO : 0;
}
