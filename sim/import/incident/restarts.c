/* Estimates the restarts of a container. One that keeps exiting leaves few times behind: the first and last start, the
 * first and last BackOff or Killing, and the last two starts in the status of its pod. The kubelet restarts a container
 * at once the first time, and after a run of 10 min. Otherwise it waits for 10 s, doubling up to 5 min. The runs share
 * the remaining time equally.
 *
 * The count of a BackOff is how often the kubelet checked, so it only bounds the number of restarts. The first BackOff
 * follows the second crash at once, and the last lies anywhere in a wait. Each Killing is followed by one start. */
#include "sim/import/incident/unfold.h"

#define STABLE_RUN_S 600 /* after a run this long, the kubelet restarts at once again */

/* An interval begins and ends with an anchor, which is a start or an exit. */
struct anchor {
    int64_t time_s;
    bool is_start;
};

struct interval {
    struct anchor from, to;
    int64_t start_count; /* the starts between the anchors */
    bool has_pause;      /* each wait takes `pause_s`, and does not double */
    int64_t pause_s;
};

struct estimator {
    struct incident *incident;
    struct incident_history *history;
    int64_t restart_index; /* counts the waits so far; -1 if the next restart comes at once */
    int64_t spare_count;   /* how many more starts the pod's restartCount allows */
    int64_t pause_s;       /* the time from a Killing to its start; -1 if unknown or varying */
    int64_t run_s;         /* the length of the most recent runs; -1 if unknown */
    size_t exit_index;     /* the first exit that has not been processed */
};

static int64_t wait_of(int64_t restart_index)
{
    int64_t wait_s = restart_index < 0 ? 0 : INCIDENT_BACK_OFF_S;
    for (; restart_index > 0 && wait_s < INCIDENT_BACK_OFF_MAX_S; restart_index -= 1) {
        wait_s *= 2;
    }
    return import_min(wait_s, INCIDENT_BACK_OFF_MAX_S);
}

static int64_t wait_count(struct interval interval)
{
    return interval.start_count + interval.to.is_start;
}

static int64_t run_count(struct interval interval)
{
    return interval.start_count + interval.from.is_start;
}

static int64_t total_wait_of(struct interval interval, int64_t restart_index)
{
    int64_t sum_s = 0, count = wait_count(interval);
    if (interval.has_pause) {
        return count * interval.pause_s;
    }
    for (; count > 0 && wait_of(restart_index) < INCIDENT_BACK_OFF_MAX_S; count -= 1) {
        sum_s += wait_of(restart_index++);
    }
    return sum_s + count * INCIDENT_BACK_OFF_MAX_S;
}

/* Returns the time that is left for restart back-offs if each run of the container takes a second. */
static int64_t wait_room_of(struct interval interval)
{
    return interval.to.time_s - interval.from.time_s - run_count(interval);
}

static bool fits(struct interval interval, int64_t restart_index)
{
    return total_wait_of(interval, restart_index) <= wait_room_of(interval);
}

static int64_t most_that_fit(struct interval interval, int64_t restart_index, int64_t count_max)
{
    int64_t low = 0, high = count_max;
    while (low < high) {
        interval.start_count = (low + high + 1) / 2;
        if (fits(interval, restart_index)) {
            low = interval.start_count;
        } else {
            high = interval.start_count - 1;
        }
    }
    return low;
}

static void add_estimated(const struct estimator *estimator, enum incident_type type,
                          const char *reason, int64_t time_s)
{
    const struct incident_step step = {time_s, type, reason, estimator->history->pod,
                                       .is_estimated = true};
    incident_add_if_within(estimator->incident, step);
}

/* Assumes that unobserved restarts take as long as an observed one. */
static struct interval with_pause(const struct estimator *estimator, struct interval interval)
{
    struct interval paused = interval;
    paused.has_pause = true;
    paused.pause_s = estimator->pause_s;
    return estimator->pause_s >= 0 && fits(paused, 0) ? paused : interval;
}

/* Adds the exits and starts within the interval. If the waits do not fit, all are shortened in proportion. `loop` may
 * be NULL. */
static void spread(struct estimator *estimator, struct interval interval,
                   const struct incident_record *loop)
{
    bool is_killed = loop != NULL && loop->type == INCIDENT_PROBE_KILLED;
    interval = is_killed ? with_pause(estimator, interval) : interval;
    int64_t runs = run_count(interval), span_s = interval.to.time_s - interval.from.time_s;
    bool is_stable = !interval.has_pause && runs > 0 && span_s / runs > STABLE_RUN_S;
    if (is_stable || (estimator->restart_index == 0 && !fits(interval, 0))) {
        estimator->restart_index = -1;
    }
    int64_t waits_s = is_stable ? 0 : total_wait_of(interval, estimator->restart_index);
    int64_t given_s = import_max(0, import_min(wait_room_of(interval), waits_s));
    estimator->run_s = runs > 0 ? (span_s - given_s) / runs : estimator->run_s;
    int64_t waited_s = 0, run_index = 0, turn_count = runs + wait_count(interval);
    for (int64_t turn = 0; turn < turn_count; turn += 1) {
        bool is_run = (turn % 2 == 0) == interval.from.is_start;
        if (is_run) {
            run_index += 1;
        } else {
            waited_s += interval.has_pause ? interval.pause_s
                                           : wait_of(is_stable ? -1 : estimator->restart_index);
            estimator->restart_index = is_stable ? 0 : estimator->restart_index + 1;
        }
        if (turn + 1 == turn_count) {
            break; /* The last run or back-off ends with the interval. */
        }
        int64_t time_s = interval.from.time_s + (span_s - given_s) * run_index / runs +
                         (given_s == waits_s ? waited_s : waited_s * given_s / waits_s);
        if (is_run) {
            add_estimated(estimator, is_killed ? INCIDENT_PROBE_KILLED : INCIDENT_EXITED,
                          is_killed ? loop->reason : "exited", time_s);
        } else {
            add_estimated(estimator, INCIDENT_STARTED, "Started", time_s);
        }
    }
}

/* ---- The time between two known starts ------------------------------------------------------- */

/* The known exits between two known starts. */
struct exits {
    const struct incident_point *first, *last;
    const struct incident_point *last_exact; /* the last one that is not a BackOff */
    incident_points ends;                    /* the Killings, and a crash before them */
    bool has_killing;
};

static struct exits take_exits(struct estimator *estimator, int64_t until_s)
{
    const incident_points *points = &estimator->history->exits;
    struct exits exits = {.first = NULL};
    for (; estimator->exit_index < points->count; estimator->exit_index += 1) {
        struct incident_point *point = points->items[estimator->exit_index];
        if (point->time_s > until_s) {
            break;
        }
        exits.first = exits.first == NULL ? point : exits.first;
        exits.last = point;
        exits.last_exact = point->record->type == INCIDENT_BACK_OFF ? exits.last_exact : point;
        bool is_killing = point->record->type == INCIDENT_PROBE_KILLED;
        exits.has_killing = exits.has_killing || is_killing;
        if (is_killing || (point == exits.first && !incident_is_late(point))) {
            *IMPORT_APPEND(estimator->incident->job, exits.ends) = point;
        }
    }
    return exits;
}

/* Returns the repeated exit that overlaps the time, or NULL. A Killing is preferred, since it says more than a BackOff. */
static const struct incident_record *find_loop(const struct incident_history *history,
                                               int64_t from_s, int64_t until_s)
{
    const struct incident_record *found = NULL;
    for (size_t index = 0; index < history->loops.count; index += 1) {
        const struct incident_record *loop = history->loops.items[index];
        if (loop->first_s < until_s && loop->last_s > from_s &&
            (found == NULL || loop->type == INCIDENT_PROBE_KILLED)) {
            found = loop;
        }
    }
    return found;
}

/* Narrows an interval whose number of starts is known. They follow the first exit, unless that was reported late. */
static struct interval narrow_counted(const struct estimator *estimator, struct interval interval,
                                      struct exits exits)
{
    struct interval narrow = interval;
    if (exits.last_exact != NULL &&
        (exits.last_exact != exits.first || exits.last_exact->record->is_from_status)) {
        interval.to = narrow.to = (struct anchor){exits.last_exact->time_s, false};
    }
    if (exits.first == NULL || incident_is_late(exits.first) ||
        exits.first->time_s >= narrow.to.time_s) {
        return interval;
    }
    narrow.from = (struct anchor){exits.first->time_s, false};
    bool is_exact = exits.first->record->type != INCIDENT_BACK_OFF;
    return is_exact || fits(narrow, estimator->restart_index) ? narrow : interval;
}

/* Splits off `rest` up to the exit `ends[index]`, or what follows the last. The part gets the starts that its Killings
 * require, as far as any are left. */
static struct interval take_part(struct interval *rest, const incident_points *ends, size_t index)
{
    struct interval part = {.from = rest->from, .to = rest->to};
    if (index < ends->count) {
        const struct incident_point *end = ends->items[index];
        int64_t count = (index > 0) + import_max(end->hidden_count, 0);
        part.to = rest->from = (struct anchor){end->time_s, false};
        part.start_count = import_min(count, rest->start_count);
        rest->start_count -= part.start_count;
    }
    return part;
}

/* Adds the start that follows a Killing, which precedes any crashes. Returns the rest of the interval. */
static struct interval start_after_pause(struct estimator *estimator, struct interval interval)
{
    struct interval rest = interval;
    rest.from = (struct anchor){interval.from.time_s + estimator->pause_s, true};
    rest.start_count -= 1;
    if (estimator->pause_s < 0 || rest.start_count < 0 || wait_room_of(rest) < 0) {
        return interval;
    }
    add_estimated(estimator, INCIDENT_STARTED, "Started", rest.from.time_s);
    estimator->restart_index += 1;
    return rest;
}

/* Spreads a known number of starts around Killings. The other starts follow crashes, and go into the longest part. */
static void spread_around(struct estimator *estimator, struct interval interval,
                          const incident_points *ends)
{
    struct interval rest = interval;
    size_t longest = 0;
    int64_t longest_s = 0;
    for (size_t index = 0; index <= ends->count; index += 1) {
        struct interval part = take_part(&rest, ends, index);
        if (part.to.time_s - part.from.time_s > longest_s) {
            longest = index;
            longest_s = part.to.time_s - part.from.time_s;
        }
    }
    for (size_t index = 0; index <= ends->count; index += 1) {
        struct interval part = take_part(&interval, ends, index);
        part.start_count += index == longest ? rest.start_count : 0;
        const struct incident_record *loop =
            find_loop(estimator->history, part.from.time_s, part.to.time_s);
        spread(estimator, index > 0 && loop == NULL ? start_after_pause(estimator, part) : part,
               loop);
    }
}

/* Counts the starts during the crash loop, including the unobserved ones before the first start after it. */
static int64_t starts_within(const struct incident_history *history,
                             const struct incident_record *loop)
{
    int64_t count = 0;
    for (size_t index = 0; index < history->starts.count; index += 1) {
        const struct incident_point *start = history->starts.items[index];
        if (start->time_s >= loop->first_s) {
            count += import_max(start->hidden_count, 0);
            if (start->time_s >= loop->last_s) {
                break;
            }
            count += 1;
        }
    }
    return count;
}

/* Returns when the last run of the interval ends if each run takes as long as the earlier ones. */
static int64_t usual_end_of(const struct estimator *estimator, struct interval interval)
{
    return interval.from.time_s + total_wait_of(interval, estimator->restart_index) +
           run_count(interval) * estimator->run_s;
}

static int64_t wait_after(const struct estimator *estimator, struct interval interval)
{
    return wait_of(estimator->restart_index + wait_count(interval));
}

/* Shortens an interval that ends with the last BackOff, so that it ends with the crash, at most one wait earlier. */
static struct interval end_at_crash(const struct estimator *estimator, struct interval interval)
{
    struct interval fewer = interval;
    fewer.start_count -= 1;
    if (interval.start_count > 0 &&
        usual_end_of(estimator, fewer) + wait_after(estimator, fewer) >= interval.to.time_s) {
        interval = fewer;
    }
    int64_t earliest_s = interval.to.time_s - wait_after(estimator, interval);
    int64_t crash_s = import_max(usual_end_of(estimator, interval), earliest_s);
    if (run_count(interval) > 0 && crash_s < interval.to.time_s) {
        interval.to.time_s = crash_s;
    }
    return interval;
}

/* Narrows an interval with repeated exits whose number of starts is unknown, and estimates that number. */
static struct interval narrow_looping(struct estimator *estimator, struct interval interval,
                                      const struct incident_record *loop, struct exits exits)
{
    if (loop->first_s > interval.from.time_s) {
        interval.from = (struct anchor){loop->first_s, false};
    }
    if (loop->last_s < interval.to.time_s) {
        interval.to = (struct anchor){loop->last_s, false};
    }
    if (exits.last_exact != NULL && exits.last_exact->record->is_from_status &&
        exits.last_exact->time_s < interval.to.time_s &&
        exits.last_exact->time_s >= interval.from.time_s) {
        interval.to = (struct anchor){exits.last_exact->time_s, false};
        if (interval.from.is_start) {
            return interval; /* The status also has the start of that run. */
        }
    }
    int64_t count_max = loop->count - 1 - starts_within(estimator->history, loop);
    count_max = import_max(0, import_min(count_max, estimator->spare_count));
    interval.start_count = loop->type == INCIDENT_PROBE_KILLED
                               ? count_max
                               : most_that_fit(interval, estimator->restart_index, count_max);
    if (loop->type == INCIDENT_BACK_OFF && !interval.to.is_start &&
        interval.to.time_s == loop->last_s) {
        interval = estimator->run_s < 0 ? interval : end_at_crash(estimator, interval);
        if (run_count(interval) > 0) {
            add_estimated(estimator, INCIDENT_EXITED, "exited", interval.to.time_s);
        }
    }
    estimator->spare_count -= interval.start_count;
    return interval;
}

/* Takes the run length from the first exit. A BackOff among repeated Killings implies an unobserved Killing. */
static void learn_from_exit(struct estimator *estimator, struct interval interval,
                            const struct incident_point *first, const struct incident_record *loop)
{
    if (interval.start_count == 0) {
        estimator->run_s = first->time_s - interval.from.time_s;
    }
    if (first->record->type == INCIDENT_BACK_OFF && loop != NULL &&
        loop->type == INCIDENT_PROBE_KILLED && loop->count > 2 && loop->first_s < first->time_s &&
        first->time_s < loop->last_s) {
        add_estimated(estimator, INCIDENT_PROBE_KILLED, loop->reason, first->time_s);
    }
}

/* A BackOff shows that the immediate first restart is over. An unobserved start in the interval is that restart. */
static struct interval pass_first_restart(struct estimator *estimator, struct interval interval,
                                          struct exits exits)
{
    const bool is_back_off = exits.first->record->type == INCIDENT_BACK_OFF;
    if (!is_back_off && interval.start_count == 0 &&
        exits.first->time_s - interval.from.time_s > STABLE_RUN_S) {
        estimator->restart_index = -1;
    }
    if (!is_back_off || estimator->restart_index >= 0) {
        return interval;
    }
    estimator->restart_index = 0;
    if (interval.start_count > 0 && !exits.has_killing) {
        interval.from.time_s += (exits.first->time_s - interval.from.time_s) / 2;
        interval.start_count -= 1;
        add_estimated(estimator, INCIDENT_EXITED, "exited", interval.from.time_s);
        add_estimated(estimator, INCIDENT_STARTED, "Started", interval.from.time_s);
    }
    return interval;
}

/* Estimates what lies between two known starts. NULL stands for the time before the first start or after the last. */
static void fill(struct estimator *estimator, const struct incident_point *from,
                 const struct incident_point *to)
{
    struct interval interval = {
        .from = {from == NULL ? 0 : from->time_s, true},
        .to = {to == NULL ? INT64_MAX : to->time_s, true},
        .start_count = to == NULL ? 0 : import_max(to->hidden_count, 0),
    };
    struct exits exits = take_exits(estimator, interval.to.time_s);
    const struct incident_record *loop =
        find_loop(estimator->history, interval.from.time_s, interval.to.time_s);
    const struct incident_record *cause = to == NULL ? loop : to->record;
    if (interval.to.time_s < estimator->incident->since_s) {
        estimator->restart_index += interval.start_count + (from != NULL);
        return;
    }
    if (from != NULL && exits.first != NULL && !incident_is_late(exits.first)) {
        interval = pass_first_restart(estimator, interval, exits);
        learn_from_exit(estimator, interval, exits.first, loop);
    }
    if (loop != NULL && (to == NULL || to->hidden_count < 0)) {
        interval = narrow_looping(estimator, interval, loop, exits);
        cause = loop;
    } else if (from != NULL && to != NULL && exits.has_killing) {
        if (incident_charge(estimator->incident, cause, interval.start_count)) {
            spread_around(estimator, interval, &exits.ends);
        }
        return;
    } else if (from != NULL && to != NULL) {
        interval = narrow_counted(estimator, interval, exits);
    } else {
        return;
    }
    if (incident_charge(estimator->incident, cause, interval.start_count)) {
        spread(estimator, interval, loop);
        estimator->restart_index += !interval.to.is_start;
    }
}

/* ---- All starts ------------------------------------------------------------------------------ */

static int compare_points(const void *left_item, const void *right_item)
{
    const struct incident_point *left = *(struct incident_point *const *)left_item;
    const struct incident_point *right = *(struct incident_point *const *)right_item;
    int order = import_order(left->time_s, right->time_s);
    order = order != 0 ? order : import_order(left->hidden_count, right->hidden_count);
    order = order != 0 ? order : import_order(left->record->type, right->record->type);
    return order != 0 ? order
                      : import_order((int64_t)left->record->line, (int64_t)right->record->line);
}

/* The starts in the status of a pod are its last ones, so the unobserved starts lie before them. */
static void place_hidden(const incident_points *starts)
{
    for (size_t index = starts->count; index > 2; index -= 1) {
        struct incident_point *later = starts->items[index - 1];
        struct incident_point *earlier = starts->items[index - 2];
        if (earlier->record->is_from_status && later->hidden_count > 0) {
            earlier->hidden_count = later->hidden_count - 1;
            later->hidden_count = 0;
        } else if (earlier->record->is_from_status && later->record->is_from_status) {
            later->hidden_count = 0;
        }
    }
}

static int64_t spare_count_of(const struct incident_history *history)
{
    if (history->pod->facts == NULL) {
        return INT32_MAX;
    }
    int64_t count = history->pod->facts->restart_count + 1;
    for (size_t index = 0; index < history->starts.count; index += 1) {
        count -= 1 + import_max(history->starts.items[index]->hidden_count, 0);
    }
    return count;
}

/* Returns the shortest time from a Killing to the next known start. Returns -1 with a BackOff, whose waits vary. */
static int64_t pause_of(const struct incident_history *history)
{
    int64_t pause_s = -1;
    size_t next = 0;
    for (size_t index = 0; index < history->exits.count; index += 1) {
        const struct incident_point *point = history->exits.items[index];
        if (point->record->type == INCIDENT_BACK_OFF) {
            return -1;
        }
        for (; point->record->type == INCIDENT_PROBE_KILLED && next < history->starts.count;
             next += 1) {
            const struct incident_point *start = history->starts.items[next];
            int64_t gap_s = start->time_s - point->time_s;
            if (gap_s >= 0) {
                pause_s = pause_s < 0 || gap_s < pause_s ? gap_s : pause_s;
                break;
            }
        }
    }
    return pause_s;
}

/* Returns true if the earliest start that is known is the first of its pod, and so not a restart. */
static bool begins_with_first_start(const struct incident_history *history)
{
    if (history->starts.count == 0 || history->pod->born_s == 0) {
        return false;
    }
    const struct incident_point *start = history->starts.items[0];
    const struct incident_point *exit = history->exits.count == 0 ? NULL : history->exits.items[0];
    return start->time_s - history->pod->born_s < STABLE_RUN_S &&
           (exit == NULL || exit->time_s >= start->time_s);
}

void incident_add_restarts(struct incident *incident, struct incident_history *history)
{
    import_sort(history->starts.items, history->starts.count, compare_points);
    import_sort(history->exits.items, history->exits.count, compare_points);
    place_hidden(&history->starts);
    struct estimator estimator = {.incident = incident,
                                  .history = history,
                                  .restart_index = begins_with_first_start(history) ? -1 : 0,
                                  .spare_count = spare_count_of(history),
                                  .pause_s = pause_of(history),
                                  .run_s = -1};
    const struct incident_point *before = NULL;
    for (size_t index = 0; index < history->starts.count && !import_has_failed(incident->job);
         index += 1) {
        const struct incident_point *start = history->starts.items[index];
        RP_ASSERT(start != NULL);
        fill(&estimator, before, start);
        const struct incident_step step = {start->time_s, INCIDENT_STARTED, start->record->reason,
                                           history->pod,
                                           .is_from_status = start->record->is_from_status};
        incident_add_if_within(incident, step);
        before = start;
    }
    fill(&estimator, before, NULL);
}
