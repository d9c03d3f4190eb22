/* Decides from the samples whether the backlog was still growing at the end of the load, and reports the load. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/csv.h"
#include "sim/base/json_value.h"
#include "sim/lag/distribution.h"
#include "sim/lag/usage_internal.h"

/* A shorter load is a burst, whose backlog says nothing about a rate that could be sustained. */
#define LOAD_NS_MIN      (20 * RP_NS_PER_S)
#define FILE_COUNT_MIN   20
#define SAMPLE_COUNT_MIN 8
/* This many files cannot show that a load is sustained, but they can show an overload behind a full resource. */
#define FEW_FILE_COUNT_MIN 5

/* Faults are sampled, so one that ends just before a load can appear to last for a small share of it. */
#define FAULTY_SHARE_MIN 0.02

#define FULL_SHARE                0.95
#define LISTED_RESOURCE_COUNT_MAX 5
#define CSV_RESOURCE_COUNT_MAX    40

#define RESOURCE_KEY(name, key) key,
static const char *const resource_keys[] = {SIM_RESOURCE_TABLE(RESOURCE_KEY)};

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

double usage_mean(const struct sim_usage *usage, const struct sim_meter *meter,
                  struct usage_period period)
{
    RP_ASSERT(period.to_ns > period.from_ns);
    if (meter == NULL) {
        return 0;
    }
    return (reading_at(usage, meter, period.to_ns) - reading_at(usage, meter, period.from_ns)) /
           (double)(period.to_ns - period.from_ns);
}

/* ---- Resources -------------------------------------------------------------------------------- */

struct usage_use usage_use_of(const struct sim_usage *usage, const struct sim_meter *meter,
                              struct usage_period period)
{
    return (struct usage_use){meter, fmin(round(usage_mean(usage, meter, period) * 1e6) / 1e6, 1)};
}

static int compare_uses(const void *left_pointer, const void *right_pointer)
{
    const struct usage_use *left = left_pointer, *right = right_pointer;
    if (left->busy != right->busy) {
        return left->busy > right->busy ? -1 : 1;
    }
    return left->meter->index < right->meter->index ? -1 : 1;
}

/* Lists the resources that were used in the period, the busiest first, and then one without a meter. The caller frees
 * the list. */
static struct usage_use *list_uses(const struct sim_usage *usage, struct usage_period period)
{
    struct usage_use *uses = sim_calloc(usage->meters->all.count + 1, sizeof *uses);
    size_t count = 0;
    for (size_t index = 0; index < usage->meters->all.count; index += 1) {
        const struct sim_meter *meter = usage->meters->all.items[index];
        if (meter->kind != SIM_METER_AMOUNT && usage_mean(usage, meter, period) > 0) {
            uses[count++] = usage_use_of(usage, meter, period);
        }
    }
    qsort(uses, count, sizeof *uses, compare_uses);
    return uses;
}

static json_t *use_json(const struct usage_use *use)
{
    return use->meter == NULL ? json_null()
                              : json_pack("{ss so so sf}", "kind", resource_keys[use->meter->kind],
                                          "name", lag_view_json(use->meter->name), "size",
                                          sim_json_count(use->meter->size), "busy", use->busy);
}

/* Returns the busiest of the resources whose kinds are in this range, or the end of the list. */
static const struct usage_use *find_use(const struct usage_use *uses, enum sim_meter_kind first,
                                        enum sim_meter_kind last)
{
    while (uses->meter != NULL && (uses->meter->kind < first || uses->meter->kind > last)) {
        uses += 1;
    }
    return uses;
}

/* Adds the busiest resources, the busiest hardware, and that of the other sort: a disk after a link, or the reverse. */
static void add_resources(const struct usage_use *uses, json_t *object)
{
    json_t *resources = json_array();
    for (const struct usage_use *use = uses; use->meter != NULL; use += 1) {
        /* A batching log would look like the next limit at any load. */
        if (use->meter->kind != SIM_METER_LOG &&
            json_array_size(resources) < LISTED_RESOURCE_COUNT_MAX) {
            json_array_append_new(resources, use_json(use));
        }
    }
    const struct usage_use *hardware = find_use(uses, SIM_METER_LINK_OUT, SIM_METER_HASH);
    const struct usage_use *link = find_use(uses, SIM_METER_LINK_OUT, SIM_METER_ZONE_IN);
    const struct usage_use *disk = find_use(uses, SIM_METER_DISK, SIM_METER_HASH);
    json_object_update_new(object, json_pack("{so so so}", "hardware", use_json(hardware), "next",
                                             use_json(hardware == link ? disk : link), "resources",
                                             resources));
}

/* Returns the bytes a second that left any zone whose bandwidth is limited. */
static double zone_traffic(const struct usage_use *uses)
{
    double bytes_per_s = 0;
    for (; uses->meter != NULL; uses += 1) {
        bytes_per_s +=
            uses->meter->kind == SIM_METER_ZONE_OUT ? uses->busy * (double)uses->meter->size : 0;
    }
    return bytes_per_s;
}

static json_t *add_limit(const struct usage_limit *limit, json_t *object)
{
    static const char *const CAUSES[] = {[USAGE_CAUSE_CAPACITY] = "capacity",
                                         [USAGE_CAUSE_FAILURES] = "failures",
                                         [USAGE_CAUSE_FAULT] = "fault",
                                         [USAGE_CAUSE_STALL] = "stall"};
    const struct sim_json_member members[] = {
        {"cause", json_string(CAUSES[limit->cause])},
        {"limit", use_json(&limit->use)},
        {"slow_disk",
         limit->awaited_disk == NULL ? json_null() : lag_view_json(limit->awaited_disk->name)},
        {"failing", json_real(limit->failing_share)},
        {0},
    };
    return sim_json_set(object, members);
}

/* ---- Growth ----------------------------------------------------------------------------------- */

/* A load is judged by how its backlog has changed from one period to a later one, `apart_s` later. */
struct trial {
    const struct sim_usage *usage;
    struct usage_period before, after;
    double apart_s;
    struct usage_period work; /* in which rates and resources are measured */
    double file_bytes;
};

struct growth {
    const struct usage_node *node; /* NULL for the files that wait for their commit */
    double file_count;             /* the rise of the backlog */
    double share;                  /* that rise, as a share of what has arrived meanwhile */
};

static double seconds_of(struct usage_period period)
{
    return lag_seconds(period.to_ns - period.from_ns);
}

static double count_offers(const struct sim_usage *usage, struct usage_period period)
{
    return (double)(usage_count_before(&usage->offers, period.to_ns) -
                    usage_count_before(&usage->offers, period.from_ns));
}

/* Compares the third quarter of a load with the last. */
static struct trial compare_quarters(const struct sim_usage *usage, struct usage_period load,
                                     double file_bytes)
{
    const rp_time_ns quarter_ns = (load.to_ns - load.from_ns) / 4,
                     last_ns = load.to_ns - quarter_ns;
    /* Resources are measured from one file to another, since a part of an interval would distort their use. */
    const rp_time_ns half_ns = last_ns - quarter_ns,
                     offer_ns = usage->offers.items[usage_count_before(&usage->offers, half_ns)];
    const struct usage_period work = {offer_ns < half_ns + quarter_ns / 4 ? offer_ns : half_ns,
                                      load.to_ns};
    return (struct trial){usage, {half_ns, last_ns}, {last_ns, load.to_ns}, lag_seconds(quarter_ns),
                          work,  file_bytes};
}

/* Returns the last whole interval between two samples before this time. It is empty at the beginning. */
static struct usage_period just_before(const struct sim_usage *usage, rp_time_ns at_ns)
{
    const size_t index = sample_before(usage, at_ns);
    return (struct usage_period){usage->samples[index - (index > 0)].at_ns,
                                 usage->samples[index].at_ns};
}

/* Compares the moments before the two ends of a period. */
static struct trial compare_ends(const struct sim_usage *usage, struct usage_period period,
                                 double file_bytes)
{
    return (struct trial){usage,
                          just_before(usage, period.from_ns),
                          just_before(usage, period.to_ns),
                          seconds_of(period),
                          period,
                          file_bytes};
}

static double level_in(const struct sim_usage *usage, const struct sim_meter *meter,
                       struct usage_period period)
{
    return period.to_ns == period.from_ns ? 0 : usage_mean(usage, meter, period);
}

static double rise(const struct trial *trial, const struct sim_meter *meter)
{
    return level_in(trial->usage, meter, trial->after) -
           level_in(trial->usage, meter, trial->before);
}

static struct growth growth_of_commits(const struct trial *trial)
{
    const double file_count =
        rise(trial, trial->usage->uncommitted) + rise(trial, trial->usage->refused);
    const double offer_count = fmax(count_offers(trial->usage, trial->work), 1);
    return (struct growth){NULL, file_count,
                           file_count / offer_count * seconds_of(trial->work) / trial->apart_s};
}

/* Returns the growth of the node that falls behind fastest. With a `sign` of -1, returns by how much the backlog of a
 * node shrinks fastest. */
static struct growth find_fastest_change(const struct trial *trial, double sign)
{
    struct growth worst = {0};
    size_t cursor = 0;
    for (const struct usage_node *node;
         (node = sim_dense_next(&trial->usage->nodes, &cursor)) != NULL;) {
        const double rise_bytes = sign * rise(trial, node->deficit);
        const double due_bytes = usage_mean(trial->usage, node->due, trial->work) * trial->apart_s;
        if (due_bytes > 0 && rise_bytes / due_bytes > worst.share) {
            worst =
                (struct growth){node, rise_bytes / (trial->file_bytes + 1), rise_bytes / due_bytes};
        }
    }
    return worst;
}

/* Behind a full resource, a small change is overload. Otherwise it must exceed the noise of irregular arrivals. */
static bool is_significant(struct growth growth, double busy)
{
    return busy >= FULL_SHARE ? growth.file_count >= 0.5 && growth.share >= 0.01
                              : growth.file_count >= 3 && growth.share >= 0.2;
}

/* Returns true if the queue grows, and then sets the members that say why. `full` has the full resource of
 * the queue before this one, or NULL, and gets that of both. */
static bool explain_growth(const struct trial *trial, struct growth growth, json_t *object,
                           const struct sim_meter **full)
{
    const struct usage_limit limit =
        usage_find_limit(trial->usage, growth.node, trial->work, 1 - growth.share);
    const struct sim_meter *workers = growth.node == NULL ? NULL : growth.node->workers;
    if (!is_significant(growth,
                        fmax(limit.use.busy, usage_mean(trial->usage, workers, trial->work)))) {
        return false;
    }
    /* More workers would only reach the registrar's limit, whereas fewer or shorter round trips help both queues. */
    const bool is_behind_registrar = *full != NULL && (*full)->kind == SIM_METER_REGISTRAR &&
                                     limit.use.meter == workers && growth.share < 0.5;
    if (!is_behind_registrar) {
        *full = limit.use.meter;
        (void)add_limit(&limit, object);
    }
    json_object_set_new(object, "node",
                        workers == NULL ? json_null() : lag_view_json(workers->name));
    return true;
}

/* A node that is down takes no copies, and one that catches up takes them from its peers. Either relieves the writer,
 * so a backlog that does not grow meanwhile proves nothing. */
static bool is_unsettled(const struct trial *trial, struct usage_period load)
{
    const struct sim_usage *usage = trial->usage;
    const struct usage_period start = {load.from_ns,
                                       load.from_ns + (load.to_ns - load.from_ns) / 16};
    return usage_mean(usage, usage->running, trial->work) <
               usage_mean(usage, usage->running, start) - 0.1 ||
           is_significant(find_fastest_change(trial, -1), 0);
}

/* Returns true if a fault or a stopped node may explain the backlog. A backlog that grows behind a full resource is
 * overload unless a fault was active while it grew. */
static bool is_disturbed(const struct trial *trial, struct usage_period load, bool is_overloaded)
{
    const struct sim_usage *usage = trial->usage;
    const bool has_stop = usage_count_before(&usage->stops, load.to_ns) >
                          usage_count_before(&usage->stops, load.from_ns + 1);
    return usage_mean(usage, usage->faulty, is_overloaded ? trial->work : load) >=
               FAULTY_SHARE_MIN ||
           (has_stop && !is_overloaded);
}

/* Returns the rate of the trial as a multiple of the whole load's. Regular arrivals give exactly 1. */
static double relative_rate(const struct trial *trial, double files_per_s)
{
    const double count = count_offers(trial->usage, trial->work),
                 usual_count = files_per_s * seconds_of(trial->work);
    return fabs(count - usual_count) > 2 ? count / usual_count : 1;
}

/* A full disk is shared by ever more flushes, so it finishes fewer files than it could, and may hide a tighter limit. If
 * all files have arrived in the end, the hardware with the most work is the limit. This function then names it, and
 * returns the files for each second of its work. Otherwise, and for other resources, it returns 0. */
static double look_behind_disk(const struct sim_usage *usage, const struct sim_meter *full,
                               struct usage_period load, json_t *object)
{
    const struct usage_period all = {usage->samples[0].at_ns,
                                     usage->samples[usage->sample_count - 1].at_ns};
    const struct usage_window *whole = usage->windows.items;
    if (full == NULL || (full->kind != SIM_METER_DISK && full->kind != SIM_METER_DISK_OPERATIONS) ||
        load.from_ns != whole->first_ns || load.to_ns != whole->last_ns ||
        usage->work.count != usage->offers.count ||
        usage->backlog.copy_count + usage->backlog.uncommitted_count > 0 ||
        usage_mean(usage, usage->faulty, all) > 0) {
        return 0;
    }
    struct usage_use *uses = list_uses(usage, all);
    const struct usage_use most = *find_use(uses, SIM_METER_LINK_OUT, SIM_METER_HASH);
    free(uses);
    if (most.meter->kind != full->kind) {
        json_object_set_new(object, "limit", use_json(&most));
    }
    return (double)whole->flush_count / (usage_mean(usage, most.meter, all) * seconds_of(all));
}

/* Returns the share of the due bytes that were not copied. A full link is shared by connection and not by need, so the
 * node that falls behind fastest would understate what it can carry. All nodes behind it then count together. */
static double share_not_copied(const struct trial *trial, struct growth worst,
                               const struct sim_meter *full)
{
    if (usage_mean(trial->usage, full, trial->work) < USAGE_NEVER_IDLE_SHARE) {
        return worst.share;
    }
    double rise_bytes = 0, due_bytes = 0;
    size_t cursor = 0;
    for (const struct usage_node *node;
         (node = sim_dense_next(&trial->usage->nodes, &cursor)) != NULL;) {
        const double share = usage_share_of_link(node, full);
        rise_bytes += share * rise(trial, node->deficit);
        due_bytes += share * usage_mean(trial->usage, node->due, trial->work) * trial->apart_s;
    }
    return rise_bytes > 0 && due_bytes > 0 ? rise_bytes / due_bytes : worst.share;
}

/* Names the limit of a steady load that leaves a resource no idle time, from the node whose workers are busiest. */
static void explain_lack_of_room(const struct trial *trial, const struct usage_use *uses,
                                 json_t *object)
{
    const struct sim_meter *workers = find_use(uses, SIM_METER_WORKERS, SIM_METER_WORKERS)->meter;
    if (workers != NULL &&
        find_use(uses, SIM_METER_LINK_OUT, SIM_METER_WORKERS)->busy >= USAGE_NEVER_IDLE_SHARE) {
        const struct usage_limit limit = usage_find_limit(
            trial->usage, rp_table_get(&trial->usage->nodes_by_label, workers->name), trial->work,
            1);
        if (limit.cause != USAGE_CAUSE_STALL) {
            (void)add_limit(&limit, object);
        }
    }
}

/* Only committed files are copied. So if both queues grow, that of the copies has the tighter limit. */
static void judge(const struct trial *trial, struct usage_period load, double files_per_s,
                  json_t *object)
{
    json_object_update_new(object, json_pack("{sn sn}", "node", "limit"));
    const struct growth commits = growth_of_commits(trial), copies = find_fastest_change(trial, 1);
    const struct sim_meter *full = NULL;
    const bool is_at_commit = explain_growth(trial, commits, object, &full);
    const bool is_at_copy = explain_growth(trial, copies, object, &full);
    const bool is_growing = is_at_commit || is_at_copy;
    const double offered = relative_rate(trial, files_per_s);
    const double carried = offered * (is_at_commit ? fmax(1 - commits.share, 0) : 1) *
                           (is_at_copy ? fmax(1 - share_not_copied(trial, copies, full), 0) : 1);
    struct usage_use *uses = list_uses(trial->usage, trial->work);
    const double by_work = look_behind_disk(trial->usage, full, load, object) / files_per_s;
    if (!is_growing) {
        explain_lack_of_room(trial, uses, object);
    }
    /* Copies that time out behind full hardware have no limit, because their failures are named as the cause. */
    const bool is_overloaded =
        full != NULL ||
        (is_growing && find_use(uses, SIM_METER_LINK_OUT, SIM_METER_HASH)->busy >= FULL_SHARE);
    const struct sim_json_member members[] = {
        {"backlog", json_string(is_growing                  ? "growing"
                                : is_unsettled(trial, load) ? "unsettled"
                                                            : "steady")},
        {"disturbed", json_boolean(is_disturbed(trial, load, is_overloaded))},
        {"offered", json_real(offered)},
        {"carried", json_real(fmin(fmax(carried, by_work), offered))},
        {"zone_bytes_per_s", json_real(zone_traffic(uses))},
        {0},
    };
    add_resources(uses, sim_json_set(object, members));
    free(uses);
}

/* ---- Bursts ----------------------------------------------------------------------------------- */

static double backlog_in(const struct sim_usage *usage, struct usage_period period)
{
    return level_in(usage, usage->backlog_copies, period) +
           level_in(usage, usage->uncommitted, period) * level_in(usage, usage->running, period);
}

/* Returns when the backlog is again within one file for each node of its level before the burst, or RP_TIME_NEVER. */
static rp_time_ns find_drain(const struct sim_usage *usage, struct usage_period burst)
{
    const double level = backlog_in(usage, just_before(usage, burst.from_ns));
    for (size_t index = sample_before(usage, burst.to_ns) + 1; index + 1 < usage->sample_count;
         index += 1) {
        const struct usage_period period = {usage->samples[index].at_ns,
                                            usage->samples[index + 1].at_ns};
        if (backlog_in(usage, period) < level + level_in(usage, usage->running, period) - 1) {
            return period.from_ns;
        }
    }
    return RP_TIME_NEVER;
}

/* Describes a burst whose backlog has drained, and the limit behind the longest queue halfway through that. */
static json_t *burst_json(const struct sim_usage *usage, struct usage_period burst,
                          rp_time_ns drained_ns, double file_bytes)
{
    const struct trial rising = compare_ends(
        usage, (struct usage_period){burst.from_ns, (burst.to_ns + drained_ns + 1) / 2},
        file_bytes);
    const struct growth copies = find_fastest_change(&rising, 1);
    const struct usage_node *node =
        copies.file_count > growth_of_commits(&rising).file_count ? copies.node : NULL;
    const struct usage_limit limit =
        usage_find_limit(usage, node, (struct usage_period){burst.to_ns, drained_ns}, 0);
    return add_limit(&limit, json_pack("{sf sf}", "seconds", seconds_of(burst), "drain_s",
                                       lag_seconds(drained_ns - burst.to_ns)));
}

/* Bursts that recur until the end make the load a series of cycles, of which the last is incomplete. */
static bool is_cyclic(const struct usage_bursts *bursts, struct usage_period load)
{
    if (bursts->count < 2) {
        return false;
    }
    const rp_time_ns last_ns = bursts->items[bursts->count - 1].from_ns;
    return load.to_ns - last_ns <= 2 * (last_ns - bursts->items[0].from_ns) / (bursts->count - 1);
}

/* Cycles are judged by the backlog that each leaves to the next. Other loads are judged from the time when their last
 * burst has drained, or else ended. Returns the rate of the load. */
static double judge_with_bursts(const struct sim_usage *usage, struct usage_period load,
                                double files_per_s, double file_bytes, json_t *object)
{
    struct usage_bursts bursts = usage_find_bursts(&usage->work, load);
    struct trial trial = compare_quarters(usage, load, file_bytes);
    if (bursts.count > 0) {
        const bool has_cycles = is_cyclic(&bursts, load);
        const struct usage_period last = bursts.items[bursts.count - 1],
                                  shown = bursts.items[bursts.count - 1 - has_cycles];
        const rp_time_ns drained_ns = find_drain(usage, shown);
        if (has_cycles) {
            const struct usage_period cycles = {bursts.items[0].from_ns, last.from_ns};
            files_per_s = fmax(count_offers(usage, cycles), 1) / seconds_of(cycles);
            trial = compare_ends(
                usage,
                (struct usage_period){bursts.items[(bursts.count - 1) / 2].from_ns, last.from_ns},
                file_bytes);
        } else {
            const rp_time_ns latest_ns = load.to_ns - LOAD_NS_MIN / 4;
            const rp_time_ns calm_ns = drained_ns < latest_ns ? drained_ns : last.to_ns;
            if (calm_ns > trial.work.from_ns && calm_ns < latest_ns) {
                trial =
                    compare_quarters(usage, (struct usage_period){calm_ns, load.to_ns}, file_bytes);
            }
        }
        if (drained_ns != RP_TIME_NEVER) {
            json_object_set_new(object, "burst", burst_json(usage, shown, drained_ns, file_bytes));
        }
        json_object_set_new(object, "bursts", sim_json_count(bursts.count));
    }
    free(bursts.items);
    judge(&trial, load, files_per_s, object);
    return files_per_s;
}

/* ---- The members of the result ---------------------------------------------------------------- */

static double scenario_s(const struct sim_usage *usage, rp_time_ns at_ns)
{
    return lag_seconds(at_ns - usage->samples[0].at_ns);
}

/* Returns true if the load has a rate that can be judged: it is long enough, and no pause takes half of its time. */
static bool has_rate(const struct sim_usage *usage, struct usage_period load, uint64_t file_count)
{
    const struct usage_times *offers = &usage->offers;
    for (size_t index = usage_count_before(offers, load.from_ns); offers->items[index] < load.to_ns;
         index += 1) {
        if (offers->items[index + 1] - offers->items[index] > (load.to_ns - load.from_ns) / 2) {
            return false;
        }
    }
    return file_count >= FEW_FILE_COUNT_MIN && load.to_ns - load.from_ns >= LOAD_NS_MIN &&
           sample_before(usage, load.to_ns) - sample_before(usage, load.from_ns) >=
               SAMPLE_COUNT_MIN;
}

static json_t *window_json(const struct sim_usage *usage, const struct usage_window *window)
{
    json_t *object = json_pack("{so so ss}", "window", lag_view_json(window->name), "files",
                               sim_json_count(window->file_count), "backlog", "unknown");
    const struct usage_period load = {window->first_ns, window->last_ns};
    if (window->flush_count == 0 || load.to_ns == load.from_ns) {
        return object;
    }
    double files_per_s = (double)(window->file_count - 1) / seconds_of(load);
    const double file_bytes = (double)window->flushed_bytes / (double)window->flush_count;
    if (has_rate(usage, load, window->file_count)) {
        json_t *judged = json_object();
        const double judged_per_s = judge_with_bursts(usage, load, files_per_s, file_bytes, judged);
        const bool is_overloaded = strcmp(sim_json_get_text(judged, "backlog"), "growing") == 0 &&
                                   json_is_object(json_object_get(judged, "limit"));
        if (window->file_count >= FILE_COUNT_MIN || is_overloaded) {
            json_object_update(object, judged);
            files_per_s = judged_per_s;
        }
        json_decref(judged);
    }
    json_object_update_new(object,
                           json_pack("{sf sf sf sf}", "from_s", scenario_s(usage, load.from_ns),
                                     "to_s", scenario_s(usage, load.to_ns), "files_per_s",
                                     files_per_s, "bytes_per_s", files_per_s * file_bytes));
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
    const rp_time_ns end_ns = usage->samples[usage->sample_count - 1].at_ns;
    const bool has_load_ended = all->last_ns > recovery->from_ns && load_end_ns < recovery->to_ns;
    const double seconds = recovery->to_ns == RP_TIME_NEVER
                               ? INFINITY
                               : lag_seconds(recovery->to_ns - recovery->from_ns);
    return json_pack(
        "{so so sf so so so*}", "node", lag_view_json(recovery->node->due->name), "bytes",
        sim_json_count(recovery->size_bytes), "from_s", scenario_s(usage, recovery->from_ns),
        "seconds", sim_json_real(seconds), "load_ended_s",
        has_load_ended ? json_real(lag_seconds(all->last_ns - recovery->from_ns)) : json_null(),
        "at_least_s", isinf(seconds) ? json_real(lag_seconds(end_ns - recovery->from_ns)) : NULL);
}

json_t *sim_usage_limit_json(const struct sim_usage *usage, uint64_t number, rp_time_ns from_ns,
                             rp_time_ns to_ns)
{
    const struct usage_node *node = sim_dense_get(&usage->nodes, number);
    const rp_time_ns end_ns =
        usage->sample_count > 1 ? usage->samples[usage->sample_count - 1].at_ns : 0;
    const struct usage_period period = {from_ns, to_ns < end_ns ? to_ns : end_ns};
    if (node == NULL || node->workers == NULL || period.to_ns < from_ns + RP_NS_PER_S) {
        return NULL;
    }
    const struct usage_limit limit = usage_find_limit(usage, node, period, 0);
    return add_limit(&limit, json_object());
}

/* ---- usage.csv -------------------------------------------------------------------------------- */

/* A forged command can announce a file of exabytes, which the page of the run would refuse to plot. */
#define CSV_AMOUNT_MAX 1e17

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
                fmin(value, is_resource ? 1 : CSV_AMOUNT_MAX));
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
        struct usage_use *uses =
            list_uses(usage, (struct usage_period){usage->samples[0].at_ns,
                                                   usage->samples[usage->sample_count - 1].at_ns});
        for (size_t index = 0; index < CSV_RESOURCE_COUNT_MAX && uses[index].meter != NULL;
             index += 1) {
            write_series(usage, uses[index].meter, file);
        }
        free(uses);
    }
    return ferror(file) ? RP_ERR_IO : 0;
}
