/* Decides from the samples whether the backlog was still growing at the end of the load, and which resource was full. */
#include <math.h>
#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/base/json_value.h"
#include "sim/lag/distribution.h"
#include "sim/lag/usage_internal.h"

/* A shorter load is a burst, whose backlog says nothing about a rate that could be sustained. */
#define LOAD_NS_MIN      (20 * RP_NS_PER_S)
#define FILE_COUNT_MIN   20
#define SAMPLE_COUNT_MIN 8

#define NEVER_IDLE_SHARE          0.99
#define FULL_SHARE                0.95
#define LISTED_RESOURCE_COUNT_MAX 5
#define CSV_RESOURCE_COUNT_MAX    40

#define RESOURCE_KEY(name, key) key,
static const char *const resource_keys[] = {SIM_RESOURCE_TABLE(RESOURCE_KEY)};

struct period {
    rp_time_ns from_ns, to_ns;
};

/* ---- Means ------------------------------------------------------------------------------------ */

static double reading_in(const struct usage_sample *sample, const struct sim_meter *meter)
{
    return meter->index < sample->count ? sample->readings[meter->index] : 0;
}

/* Returns the index of the last sample at or before the time, but never that of the very last sample. */
static size_t sample_before(const struct sim_usage *usage, rp_time_ns at_ns)
{
    size_t low = 0, high = usage->sample_count - 1;
    RP_ASSERT(high > 0);
    while (high - low > 1) {
        const size_t middle = (low + high) / 2;
        *(usage->samples[middle].at_ns <= at_ns ? &low : &high) = middle;
    }
    return low;
}

static double reading_at(const struct sim_usage *usage, const struct sim_meter *meter,
                         rp_time_ns at_ns)
{
    const struct usage_sample *sample = &usage->samples[sample_before(usage, at_ns)];
    const double before = reading_in(sample, meter), after = reading_in(sample + 1, meter);
    return before + (after - before) * (double)(at_ns - sample->at_ns) /
                        (double)(sample[1].at_ns - sample->at_ns);
}

static double mean(const struct sim_usage *usage, const struct sim_meter *meter,
                   struct period period)
{
    return (reading_at(usage, meter, period.to_ns) - reading_at(usage, meter, period.from_ns)) /
           (double)(period.to_ns - period.from_ns);
}

/* ---- Resources -------------------------------------------------------------------------------- */

struct use {
    const struct sim_meter *meter;
    double busy;
};

static int compare_uses(const void *left_pointer, const void *right_pointer)
{
    const struct use *left = left_pointer, *right = right_pointer;
    if (left->busy != right->busy) {
        return left->busy > right->busy ? -1 : 1;
    }
    return left->meter->index < right->meter->index ? -1 : 1;
}

/* Lists the resources that were used in the period, the busiest first, and then one without a meter. The caller frees
 * the list. */
static struct use *list_uses(const struct sim_usage *usage, struct period period)
{
    struct use *uses = sim_calloc(usage->meters->all.count + 1, sizeof *uses);
    size_t count = 0;
    for (size_t index = 0; index < usage->meters->all.count; index += 1) {
        const struct sim_meter *meter = usage->meters->all.items[index];
        const double busy = meter->kind == SIM_METER_AMOUNT ? 0 : mean(usage, meter, period);
        if (busy > 0) {
            uses[count++] = (struct use){meter, fmin(round(busy * 1e6) / 1e6, 1)};
        }
    }
    qsort(uses, count, sizeof *uses, compare_uses);
    return uses;
}

static json_t *use_json(const struct use *use)
{
    return use == NULL ? json_null()
                       : json_pack("{ss so so sf}", "kind", resource_keys[use->meter->kind], "name",
                                   lag_view_json(use->meter->name), "size",
                                   sim_json_count(use->meter->size), "busy", use->busy);
}

/* Returns the busiest of the resources whose kinds are in this range, if it is busy for at least this share. */
static const struct use *find_use(const struct use *uses, enum sim_meter_kind first,
                                  enum sim_meter_kind last, double busy_min)
{
    while (uses->meter != NULL && (uses->meter->kind < first || uses->meter->kind > last)) {
        uses += 1;
    }
    return uses->meter != NULL && uses->busy >= busy_min ? uses : NULL;
}

/* Workers also count as busy while they wait for a link or disk, so hardware that is never idle takes precedence. The log
 * batches its writes, so it can always be busy and still have room. It is the limit only if nothing else is. */
static const struct use *find_limit(const struct use *uses, bool is_at_commit)
{
    const enum sim_meter_kind workers = is_at_commit ? SIM_METER_REGISTRAR : SIM_METER_WORKERS;
    const struct use *candidates[] = {
        find_use(uses, SIM_METER_LINK_OUT, SIM_METER_HASH, NEVER_IDLE_SHARE),
        find_use(uses, workers, workers, FULL_SHARE),
        find_use(uses, SIM_METER_LINK_OUT, SIM_METER_HASH, FULL_SHARE),
        is_at_commit ? find_use(uses, SIM_METER_LOG, SIM_METER_LOG, FULL_SHARE) : NULL,
    };
    size_t index = 0;
    while (candidates[index] == NULL && index + 1 < sizeof candidates / sizeof candidates[0]) {
        index += 1;
    }
    return candidates[index];
}

/* Adds the busiest resources, the busiest hardware, and that of the other sort: a disk after a link, or the reverse. */
static void add_resources(const struct use *uses, json_t *object)
{
    json_t *resources = json_array();
    for (const struct use *use = uses; use->meter != NULL; use += 1) {
        /* A batching log would look like the next limit at any load. */
        if (use->meter->kind != SIM_METER_LOG &&
            json_array_size(resources) < LISTED_RESOURCE_COUNT_MAX) {
            json_array_append_new(resources, use_json(use));
        }
    }
    const struct use *hardware = find_use(uses, SIM_METER_LINK_OUT, SIM_METER_HASH, 0);
    const struct use *link = find_use(uses, SIM_METER_LINK_OUT, SIM_METER_ZONE_IN, 0);
    const struct use *disk = find_use(uses, SIM_METER_DISK, SIM_METER_HASH, 0);
    json_object_update_new(object, json_pack("{so so so}", "hardware", use_json(hardware), "next",
                                             use_json(hardware == link ? disk : link), "resources",
                                             resources));
}

/* ---- Growth ----------------------------------------------------------------------------------- */

/* How a backlog changed from the third to the last quarter of the load. */
struct growth {
    const struct usage_node *node; /* NULL for the files that wait for their commit */
    double file_count;             /* the rise of its mean */
    double share;                  /* that rise, as a share of what arrived in a quarter */
};

static double rise(const struct sim_usage *usage, const struct sim_meter *meter, struct period half)
{
    const rp_time_ns middle_ns = half.from_ns + (half.to_ns - half.from_ns) / 2;
    return mean(usage, meter, (struct period){middle_ns, half.to_ns}) -
           mean(usage, meter, (struct period){half.from_ns, middle_ns});
}

/* Returns the growth of the node that falls behind fastest. With a `sign` of -1, returns by how much the backlog of a
 * node shrinks fastest. */
static struct growth find_fastest_change(const struct sim_usage *usage, struct period half,
                                         double file_bytes, double sign)
{
    const double quarter_s = lag_seconds(half.to_ns - half.from_ns) / 2;
    struct growth worst = {0};
    size_t cursor = 0;
    for (const struct usage_node *node; (node = sim_dense_next(&usage->nodes, &cursor)) != NULL;) {
        const double rise_bytes = sign * rise(usage, node->deficit, half);
        const double due_bytes = mean(usage, node->due, half) * quarter_s;
        if (due_bytes > 0 && rise_bytes / due_bytes > worst.share) {
            worst = (struct growth){node, rise_bytes / (file_bytes + 1), rise_bytes / due_bytes};
        }
    }
    return worst;
}

/* Behind a full resource, a small change is overload. Otherwise it must exceed the noise of irregular arrivals. */
static bool is_significant(struct growth growth, const struct use *limit)
{
    return limit != NULL ? growth.file_count >= 0.5 && growth.share >= 0.01
                         : growth.file_count >= 3 && growth.share >= 0.2;
}

/* A node that is down takes no copies, and one that catches up takes them from its peers. Either relieves the writer,
 * so a backlog that does not grow meanwhile proves nothing. */
static bool is_unsettled(const struct sim_usage *usage, struct period load, struct period half,
                         double file_bytes)
{
    const struct period start = {load.from_ns, load.from_ns + (load.to_ns - load.from_ns) / 16};
    return mean(usage, usage->running, half) < mean(usage, usage->running, start) - 0.1 ||
           is_significant(find_fastest_change(usage, half, file_bytes, -1), NULL);
}

/* Returns the rate of the second half as a multiple of the whole load's. Regular arrivals give exactly 1. */
static double relative_rate(const struct sim_usage *usage, struct period half, double files_per_s)
{
    const double rate = mean(usage, usage->offered, half);
    return fabs(rate - files_per_s) * lag_seconds(half.to_ns - half.from_ns) > 2
               ? rate / files_per_s
               : 1;
}

static void judge(const struct sim_usage *usage, struct period load, double files_per_s,
                  double file_bytes, json_t *object)
{
    const struct period half = {load.from_ns + (load.to_ns - load.from_ns) / 2, load.to_ns};
    const double rise_files = rise(usage, usage->uncommitted, half);
    const struct growth commits = {
        NULL, rise_files, rise_files / (files_per_s * lag_seconds(half.to_ns - half.from_ns) / 2)};
    const struct growth copies = find_fastest_change(usage, half, file_bytes, 1);
    struct use *uses = list_uses(usage, half);
    const bool is_at_commit = is_significant(commits, find_limit(uses, true));
    const bool is_at_copy = is_significant(copies, find_limit(uses, false));
    const double carried = (is_at_commit ? fmax(1 - commits.share, 0) : 1) *
                           (is_at_copy ? fmax(1 - copies.share, 0) : 1);
    const struct use *limit = is_at_copy ? find_limit(uses, false) : NULL;
    limit = limit == NULL && is_at_commit ? find_limit(uses, true) : limit;
    const char *backlog = is_at_commit || is_at_copy                    ? "growing"
                          : is_unsettled(usage, load, half, file_bytes) ? "unsettled"
                                                                        : "steady";
    const struct sim_json_member members[] = {
        {"backlog", json_string(backlog)},
        {"carried", json_real(carried * relative_rate(usage, half, files_per_s))},
        {"node", is_at_copy ? lag_view_json(copies.node->due->name) : json_null()},
        {"limit", use_json(limit)},
        {0},
    };
    add_resources(uses, sim_json_set(object, members));
    free(uses);
}

static double scenario_s(const struct sim_usage *usage, rp_time_ns at_ns)
{
    return lag_seconds(at_ns - usage->samples[0].at_ns);
}

static json_t *window_json(const struct sim_usage *usage, const struct usage_window *window)
{
    json_t *object = json_pack("{so so ss}", "window", lag_view_json(window->name), "files",
                               sim_json_count(window->file_count), "backlog", "unknown");
    const struct period load = {window->first_ns, window->last_ns};
    if (window->flush_count == 0 || load.to_ns == load.from_ns) {
        return object;
    }
    const double files_per_s =
        (double)(window->file_count - 1) / lag_seconds(load.to_ns - load.from_ns);
    const double file_bytes = (double)window->flushed_bytes / (double)window->flush_count;
    json_object_update_new(object,
                           json_pack("{sf sf sf sf}", "from_s", scenario_s(usage, load.from_ns),
                                     "to_s", scenario_s(usage, load.to_ns), "files_per_s",
                                     files_per_s, "bytes_per_s", files_per_s * file_bytes));
    if (window->file_count >= FILE_COUNT_MIN && load.to_ns - load.from_ns >= LOAD_NS_MIN &&
        sample_before(usage, load.to_ns) - sample_before(usage, load.from_ns) >= SAMPLE_COUNT_MIN) {
        judge(usage, load, files_per_s, file_bytes, object);
    }
    return object;
}

json_t *sim_usage_load_json(const struct sim_usage *usage)
{
    RP_ASSERT(!usage->is_recording);
    json_t *list = usage->sample_count == 0 ? NULL : json_array();
    for (size_t index = 0; index < usage->windows.count; index += 1) {
        json_array_append_new(list, window_json(usage, &usage->windows.items[index]));
    }
    return list;
}

json_t *sim_usage_recovery_json(const struct sim_usage *usage)
{
    const struct usage_recovery *recovery =
        usage->backlog.is_recovering ? &usage->recovery : &usage->longest_recovery;
    if (recovery->node == NULL) {
        return NULL;
    }
    /* The load counts as lasting until its next file would have been due. */
    const struct usage_window *all = usage->windows.items;
    const rp_time_ns gap_ns =
        all->file_count < 2 ? 0 : (all->last_ns - all->first_ns) / (all->file_count - 1);
    const rp_time_ns load_end_ns = all->last_ns + 2 * gap_ns;
    const bool has_load_ended = all->last_ns > recovery->from_ns && load_end_ns < recovery->to_ns;
    const double seconds = recovery->to_ns == RP_TIME_NEVER
                               ? INFINITY
                               : lag_seconds(recovery->to_ns - recovery->from_ns);
    return json_pack(
        "{so so sf so so}", "node", lag_view_json(recovery->node->due->name), "bytes",
        sim_json_count(recovery->size_bytes), "from_s", scenario_s(usage, recovery->from_ns),
        "seconds", sim_json_real(seconds), "load_ended_s",
        has_load_ended ? json_real(lag_seconds(all->last_ns - recovery->from_ns)) : json_null());
}

/* ---- usage.csv -------------------------------------------------------------------------------- */

static void write_series(const struct sim_usage *usage, const struct sim_meter *meter, FILE *file)
{
    for (size_t index = 1; index < usage->sample_count; index += 1) {
        const struct usage_sample *to = &usage->samples[index], *from = to - 1;
        const double value = fmax(reading_in(to, meter) - reading_in(from, meter), 0) /
                             (double)(to->at_ns - from->at_ns);
        const bool is_resource = meter->kind != SIM_METER_AMOUNT;
        if (is_resource) {
            fprintf(file, "busy,%s,", resource_keys[meter->kind]);
        }
        sim_csv_write_escaped_bytes(meter->name, file);
        fprintf(file, "%s,%.6f,%.6f,%.6g\n", is_resource ? "" : ",,",
                scenario_s(usage, from->at_ns), scenario_s(usage, to->at_ns),
                is_resource ? fmin(value, 1) : value);
    }
}

int sim_usage_write_csv(const struct sim_usage *usage, FILE *file)
{
    fputs("measure,kind,name,from_s,to_s,value\n", file);
    if (usage->sample_count > 1) {
        const struct sim_meter *amounts[] = {usage->needed, usage->copied, usage->backlog_bytes,
                                             usage->backlog_copies, usage->uncommitted};
        for (size_t index = 0; index < sizeof amounts / sizeof amounts[0]; index += 1) {
            write_series(usage, amounts[index], file);
        }
        struct use *uses =
            list_uses(usage, (struct period){usage->samples[0].at_ns,
                                             usage->samples[usage->sample_count - 1].at_ns});
        for (size_t index = 0; index < CSV_RESOURCE_COUNT_MAX && uses[index].meter != NULL;
             index += 1) {
            write_series(usage, uses[index].meter, file);
        }
        free(uses);
    }
    return ferror(file) ? RP_ERR_IO : 0;
}
