/* Estimates the restarts of a container. One that keeps exiting leaves few times behind: the first and last start, the
 * first and last BackOff or Killing, and the last two starts in the status of its pod. The kubelet restarts a container
 * at once the first time, and after a run of 10 min. Otherwise it waits for 10 s, doubling up to 5 min. The runs share
 * the remaining time equally.
 *
 * The count of a BackOff is how often the kubelet checked, so it only bounds the number of restarts. The first BackOff
 * follows the second crash at once, and the last lies anywhere in a wait. Each Killing is followed by one start. */
#include "sim/import/incident/unfold.h"

#define STABLE_RUN_S                                                                               \
    600 /* the kubelet resets the restart back-off once a container has run this long */

/* One boundary of a restart_interval: the time of a container start or exit. */
struct start_or_exit_time {
    int64_t time_s;
    bool is_start;
};

struct restart_interval {
    struct start_or_exit_time from, to;
    int64_t start_count; /* the container starts between `from` and `to` */
    bool has_pause;      /* each restart takes a fixed `pause_s` instead of a doubling back-off */
    int64_t pause_s;
};

struct restart_estimator {
    struct incident *incident;
    struct incident_container_history *history;
    int64_t restart_index; /* the number of back-offs so far; -1 if the next restart is immediate */
    int64_t spare_count;   /* how many more starts the pod's restartCount allows */
    int64_t pause_s;   /* the delay from a Killing event to the restart; -1 if unknown or varying */
    int64_t run_s;     /* how long the container recently ran before exiting; -1 if unknown */
    size_t exit_index; /* the first exit that has not been processed */
};

static int64_t back_off_delay_s(int64_t restart_index)
{
    int64_t wait_s = restart_index < 0 ? 0 : INCIDENT_BACK_OFF_S;
    for (; restart_index > 0 && wait_s < INCIDENT_BACK_OFF_MAX_S; restart_index -= 1) {
        wait_s *= 2;
    }
    return import_min(wait_s, INCIDENT_BACK_OFF_MAX_S);
}

static int64_t back_off_count(struct restart_interval interval)
{
    return interval.start_count + interval.to.is_start;
}

static int64_t container_run_count(struct restart_interval interval)
{
    return interval.start_count + interval.from.is_start;
}

static int64_t total_back_off_s(struct restart_interval interval, int64_t restart_index)
{
    int64_t sum_s = 0, count = back_off_count(interval);
    if (interval.has_pause) {
        return count * interval.pause_s;
    }
    for (; count > 0 && back_off_delay_s(restart_index) < INCIDENT_BACK_OFF_MAX_S; count -= 1) {
        sum_s += back_off_delay_s(restart_index++);
    }
    return sum_s + count * INCIDENT_BACK_OFF_MAX_S;
}

/* Returns the time that is left for restart back-offs if each run of the container takes a second. */
static int64_t time_left_for_back_offs(struct restart_interval interval)
{
    return interval.to.time_s - interval.from.time_s - container_run_count(interval);
}

static bool back_offs_fit_interval(struct restart_interval interval, int64_t restart_index)
{
    return total_back_off_s(interval, restart_index) <= time_left_for_back_offs(interval);
}

static int64_t max_restarts_in_interval(struct restart_interval interval, int64_t restart_index,
                                        int64_t count_max)
{
    int64_t low = 0, high = count_max;
    while (low < high) {
        interval.start_count = (low + high + 1) / 2;
        if (back_offs_fit_interval(interval, restart_index)) {
            low = interval.start_count;
        } else {
            high = interval.start_count - 1;
        }
    }
    return low;
}

static void add_estimated_step(const struct restart_estimator *estimator, enum incident_type type,
                               const char *reason, int64_t time_s)
{
    const struct incident_step step = {time_s, type, reason, estimator->history->pod,
                                       .is_estimated = true};
    incident_add_step_in_window(estimator->incident, step);
}

/* Assumes that unobserved restarts take as long as an observed one. */
static struct restart_interval
with_observed_restart_delay(const struct restart_estimator *estimator,
                            struct restart_interval interval)
{
    struct restart_interval paused = interval;
    paused.has_pause = true;
    paused.pause_s = estimator->pause_s;
    return estimator->pause_s >= 0 && back_offs_fit_interval(paused, 0) ? paused : interval;
}

/* Adds estimated exit and start steps within the interval. If the back-offs do not fit, all are shortened in
 * proportion. `loop` is the crash loop's record, or NULL. */
static void spread_restarts_over_interval(struct restart_estimator *estimator,
                                          struct restart_interval interval,
                                          const struct incident_event_record *loop)
{
    bool is_killed = loop != NULL && loop->type == INCIDENT_PROBE_KILLED;
    interval = is_killed ? with_observed_restart_delay(estimator, interval) : interval;
    int64_t runs = container_run_count(interval),
            span_s = interval.to.time_s - interval.from.time_s;
    bool is_stable = !interval.has_pause && runs > 0 && span_s / runs > STABLE_RUN_S;
    if (is_stable || (estimator->restart_index == 0 && !back_offs_fit_interval(interval, 0))) {
        estimator->restart_index = -1;
    }
    int64_t waits_s = is_stable ? 0 : total_back_off_s(interval, estimator->restart_index);
    int64_t given_s = import_max(0, import_min(time_left_for_back_offs(interval), waits_s));
    estimator->run_s = runs > 0 ? (span_s - given_s) / runs : estimator->run_s;
    int64_t waited_s = 0, run_index = 0, turn_count = runs + back_off_count(interval);
    for (int64_t turn = 0; turn < turn_count; turn += 1) {
        bool is_run = (turn % 2 == 0) == interval.from.is_start;
        if (is_run) {
            run_index += 1;
        } else {
            waited_s += interval.has_pause
                            ? interval.pause_s
                            : back_off_delay_s(is_stable ? -1 : estimator->restart_index);
            estimator->restart_index = is_stable ? 0 : estimator->restart_index + 1;
        }
        if (turn + 1 == turn_count) {
            break; /* The last run or back-off ends with the interval. */
        }
        int64_t time_s = interval.from.time_s + (span_s - given_s) * run_index / runs +
                         (given_s == waits_s ? waited_s : waited_s * given_s / waits_s);
        if (is_run) {
            add_estimated_step(estimator, is_killed ? INCIDENT_PROBE_KILLED : INCIDENT_EXITED,
                               is_killed ? loop->reason : "exited", time_s);
        } else {
            add_estimated_step(estimator, INCIDENT_STARTED, "Started", time_s);
        }
    }
}

/* ---- The time between two known starts ------------------------------------------------------- */

/* The known exits between two known starts. */
struct exits_between_starts {
    const struct incident_start_or_exit *first, *last;
    const struct incident_start_or_exit *last_exact; /* the last exit that is not a BackOff event */
    incident_points ends; /* the Killing events, and any crash that precedes them */
    bool has_killing;
};

static struct exits_between_starts consume_exits_until(struct restart_estimator *estimator,
                                                       int64_t until_s)
{
    const incident_points *points = &estimator->history->exits;
    struct exits_between_starts exits = {.first = NULL};
    for (; estimator->exit_index < points->count; estimator->exit_index += 1) {
        struct incident_start_or_exit *point = points->items[estimator->exit_index];
        if (point->time_s > until_s) {
            break;
        }
        exits.first = exits.first == NULL ? point : exits.first;
        exits.last = point;
        exits.last_exact = point->record->type == INCIDENT_BACK_OFF ? exits.last_exact : point;
        bool is_killing = point->record->type == INCIDENT_PROBE_KILLED;
        exits.has_killing = exits.has_killing || is_killing;
        if (is_killing || (point == exits.first && !incident_is_repeated_back_off(point))) {
            *IMPORT_APPEND(estimator->incident->job, exits.ends) = point;
        }
    }
    return exits;
}

/* Returns the record of a repeated exit event that overlaps the time range, or NULL. A Killing event is preferred,
 * since it gives more information than a BackOff event. */
static const struct incident_event_record *
find_crash_loop_record(const struct incident_container_history *history, int64_t from_s,
                       int64_t until_s)
{
    const struct incident_event_record *found = NULL;
    for (size_t index = 0; index < history->loops.count; index += 1) {
        const struct incident_event_record *loop = history->loops.items[index];
        if (loop->first_s < until_s && loop->last_s > from_s &&
            (found == NULL || loop->type == INCIDENT_PROBE_KILLED)) {
            found = loop;
        }
    }
    return found;
}

/* Narrows an interval whose number of container starts is known. The starts are placed after the first exit, unless
 * that exit was reported late. */
static struct restart_interval
narrow_with_known_start_count(const struct restart_estimator *estimator,
                              struct restart_interval interval, struct exits_between_starts exits)
{
    struct restart_interval narrow = interval;
    if (exits.last_exact != NULL &&
        (exits.last_exact != exits.first || exits.last_exact->record->is_from_status)) {
        interval.to = narrow.to = (struct start_or_exit_time){exits.last_exact->time_s, false};
    }
    if (exits.first == NULL || incident_is_repeated_back_off(exits.first) ||
        exits.first->time_s >= narrow.to.time_s) {
        return interval;
    }
    narrow.from = (struct start_or_exit_time){exits.first->time_s, false};
    bool is_exact = exits.first->record->type != INCIDENT_BACK_OFF;
    return is_exact || back_offs_fit_interval(narrow, estimator->restart_index) ? narrow : interval;
}

/* Removes and returns the part of `rest` up to the exit `ends[index]`, or all of `rest` if `index` is past the end. The
 * part gets one container start per Killing event, as long as `rest` has starts left. */
static struct restart_interval split_off_interval_part(struct restart_interval *rest,
                                                       const incident_points *ends, size_t index)
{
    struct restart_interval part = {.from = rest->from, .to = rest->to};
    if (index < ends->count) {
        const struct incident_start_or_exit *end = ends->items[index];
        int64_t count = (index > 0) + import_max(end->hidden_count, 0);
        part.to = rest->from = (struct start_or_exit_time){end->time_s, false};
        part.start_count = import_min(count, rest->start_count);
        rest->start_count -= part.start_count;
    }
    return part;
}

/* Adds the container start that follows a Killing event and precedes any crash. Returns the rest of the interval. */
static struct restart_interval add_start_after_killing(struct restart_estimator *estimator,
                                                       struct restart_interval interval)
{
    struct restart_interval rest = interval;
    rest.from = (struct start_or_exit_time){interval.from.time_s + estimator->pause_s, true};
    rest.start_count -= 1;
    if (estimator->pause_s < 0 || rest.start_count < 0 || time_left_for_back_offs(rest) < 0) {
        return interval;
    }
    add_estimated_step(estimator, INCIDENT_STARTED, "Started", rest.from.time_s);
    estimator->restart_index += 1;
    return rest;
}

/* Splits the interval at its Killing events, and places one container start after each. The remaining starts are
 * attributed to crashes, and go into the longest part of the interval. */
static void spread_starts_around_killings(struct restart_estimator *estimator,
                                          struct restart_interval interval,
                                          const incident_points *ends)
{
    struct restart_interval rest = interval;
    size_t longest = 0;
    int64_t longest_s = 0;
    for (size_t index = 0; index <= ends->count; index += 1) {
        struct restart_interval part = split_off_interval_part(&rest, ends, index);
        if (part.to.time_s - part.from.time_s > longest_s) {
            longest = index;
            longest_s = part.to.time_s - part.from.time_s;
        }
    }
    for (size_t index = 0; index <= ends->count; index += 1) {
        struct restart_interval part = split_off_interval_part(&interval, ends, index);
        part.start_count += index == longest ? rest.start_count : 0;
        const struct incident_event_record *loop =
            find_crash_loop_record(estimator->history, part.from.time_s, part.to.time_s);
        spread_restarts_over_interval(
            estimator, index > 0 && loop == NULL ? add_start_after_killing(estimator, part) : part,
            loop);
    }
}

/* Counts the container starts during the crash loop. This includes the unobserved starts that precede the first known
 * start after the loop. */
static int64_t count_starts_in_crash_loop(const struct incident_container_history *history,
                                          const struct incident_event_record *loop)
{
    int64_t count = 0;
    for (size_t index = 0; index < history->starts.count; index += 1) {
        const struct incident_start_or_exit *start = history->starts.items[index];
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

/* Returns the time of the container's last exit in the interval, assuming that each run lasts `run_s`. */
static int64_t expected_last_exit_s(const struct restart_estimator *estimator,
                                    struct restart_interval interval)
{
    return interval.from.time_s + total_back_off_s(interval, estimator->restart_index) +
           container_run_count(interval) * estimator->run_s;
}

static int64_t back_off_after_interval_s(const struct restart_estimator *estimator,
                                         struct restart_interval interval)
{
    return back_off_delay_s(estimator->restart_index + back_off_count(interval));
}

/* Moves the interval's end from the last BackOff event back to the estimated crash, by at most one back-off. */
static struct restart_interval trim_interval_to_crash(const struct restart_estimator *estimator,
                                                      struct restart_interval interval)
{
    struct restart_interval fewer = interval;
    fewer.start_count -= 1;
    if (interval.start_count > 0 &&
        expected_last_exit_s(estimator, fewer) + back_off_after_interval_s(estimator, fewer) >=
            interval.to.time_s) {
        interval = fewer;
    }
    int64_t earliest_s = interval.to.time_s - back_off_after_interval_s(estimator, interval);
    int64_t crash_s = import_max(expected_last_exit_s(estimator, interval), earliest_s);
    if (container_run_count(interval) > 0 && crash_s < interval.to.time_s) {
        interval.to.time_s = crash_s;
    }
    return interval;
}

/* Narrows the interval to the time span of the crash loop, and estimates how often the container started in it. */
static struct restart_interval narrow_to_crash_loop(struct restart_estimator *estimator,
                                                    struct restart_interval interval,
                                                    const struct incident_event_record *loop,
                                                    struct exits_between_starts exits)
{
    if (loop->first_s > interval.from.time_s) {
        interval.from = (struct start_or_exit_time){loop->first_s, false};
    }
    if (loop->last_s < interval.to.time_s) {
        interval.to = (struct start_or_exit_time){loop->last_s, false};
    }
    if (exits.last_exact != NULL && exits.last_exact->record->is_from_status &&
        exits.last_exact->time_s < interval.to.time_s &&
        exits.last_exact->time_s >= interval.from.time_s) {
        interval.to = (struct start_or_exit_time){exits.last_exact->time_s, false};
        if (interval.from.is_start) {
            return interval; /* The pod's status also gives the start time of that run. */
        }
    }
    int64_t count_max = loop->count - 1 - count_starts_in_crash_loop(estimator->history, loop);
    count_max = import_max(0, import_min(count_max, estimator->spare_count));
    interval.start_count =
        loop->type == INCIDENT_PROBE_KILLED
            ? count_max
            : max_restarts_in_interval(interval, estimator->restart_index, count_max);
    if (loop->type == INCIDENT_BACK_OFF && !interval.to.is_start &&
        interval.to.time_s == loop->last_s) {
        interval = estimator->run_s < 0 ? interval : trim_interval_to_crash(estimator, interval);
        if (container_run_count(interval) > 0) {
            add_estimated_step(estimator, INCIDENT_EXITED, "exited", interval.to.time_s);
        }
    }
    estimator->spare_count -= interval.start_count;
    return interval;
}

/* Estimates how long the container runs (`run_s`) from its first exit. If that exit is a BackOff event amid repeated
 * Killing events, adds a step for the unobserved Killing that caused it. */
static void infer_from_first_exit(struct restart_estimator *estimator,
                                  struct restart_interval interval,
                                  const struct incident_start_or_exit *first,
                                  const struct incident_event_record *loop)
{
    if (interval.start_count == 0) {
        estimator->run_s = first->time_s - interval.from.time_s;
    }
    if (first->record->type == INCIDENT_BACK_OFF && loop != NULL &&
        loop->type == INCIDENT_PROBE_KILLED && loop->count > 2 && loop->first_s < first->time_s &&
        first->time_s < loop->last_s) {
        add_estimated_step(estimator, INCIDENT_PROBE_KILLED, loop->reason, first->time_s);
    }
}

/* Accounts for the kubelet's first restart, which has no back-off. A BackOff event proves that this restart has
 * happened, so an unobserved container start in the interval is taken to be that restart. */
static struct restart_interval account_for_first_restart(struct restart_estimator *estimator,
                                                         struct restart_interval interval,
                                                         struct exits_between_starts exits)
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
        add_estimated_step(estimator, INCIDENT_EXITED, "exited", interval.from.time_s);
        add_estimated_step(estimator, INCIDENT_STARTED, "Started", interval.from.time_s);
    }
    return interval;
}

/* Estimates the restarts between two known container starts. `from` is NULL for the time before the first start, and
 * `to` is NULL for the time after the last. */
static void estimate_restarts_between(struct restart_estimator *estimator,
                                      const struct incident_start_or_exit *from,
                                      const struct incident_start_or_exit *to)
{
    struct restart_interval interval = {
        .from = {from == NULL ? 0 : from->time_s, true},
        .to = {to == NULL ? INT64_MAX : to->time_s, true},
        .start_count = to == NULL ? 0 : import_max(to->hidden_count, 0),
    };
    struct exits_between_starts exits = consume_exits_until(estimator, interval.to.time_s);
    const struct incident_event_record *loop =
        find_crash_loop_record(estimator->history, interval.from.time_s, interval.to.time_s);
    const struct incident_event_record *cause = to == NULL ? loop : to->record;
    if (interval.to.time_s < estimator->incident->since_s) {
        estimator->restart_index += interval.start_count + (from != NULL);
        return;
    }
    if (from != NULL && exits.first != NULL && !incident_is_repeated_back_off(exits.first)) {
        interval = account_for_first_restart(estimator, interval, exits);
        infer_from_first_exit(estimator, interval, exits.first, loop);
    }
    if (loop != NULL && (to == NULL || to->hidden_count < 0)) {
        interval = narrow_to_crash_loop(estimator, interval, loop, exits);
        cause = loop;
    } else if (from != NULL && to != NULL && exits.has_killing) {
        if (incident_check_repeat_limit(estimator->incident, cause, interval.start_count)) {
            spread_starts_around_killings(estimator, interval, &exits.ends);
        }
        return;
    } else if (from != NULL && to != NULL) {
        interval = narrow_with_known_start_count(estimator, interval, exits);
    } else {
        return;
    }
    if (incident_check_repeat_limit(estimator->incident, cause, interval.start_count)) {
        spread_restarts_over_interval(estimator, interval, loop);
        estimator->restart_index += !interval.to.is_start;
    }
}

/* ---- All starts ------------------------------------------------------------------------------ */

static int compare_starts_or_exits(const void *left_item, const void *right_item)
{
    const struct incident_start_or_exit *left = *(struct incident_start_or_exit *const *)left_item;
    const struct incident_start_or_exit *right =
        *(struct incident_start_or_exit *const *)right_item;
    int order = import_compare_int64(left->time_s, right->time_s);
    order = order != 0 ? order : import_compare_int64(left->hidden_count, right->hidden_count);
    order = order != 0 ? order : import_compare_int64(left->record->type, right->record->type);
    return order != 0
               ? order
               : import_compare_int64((int64_t)left->record->line, (int64_t)right->record->line);
}

/* A pod's status lists the container's most recent starts, so move the unobserved starts to before those. */
static void reassign_unobserved_starts(const incident_points *starts)
{
    for (size_t index = starts->count; index > 2; index -= 1) {
        struct incident_start_or_exit *later = starts->items[index - 1];
        struct incident_start_or_exit *earlier = starts->items[index - 2];
        if (earlier->record->is_from_status && later->hidden_count > 0) {
            earlier->hidden_count = later->hidden_count - 1;
            later->hidden_count = 0;
        } else if (earlier->record->is_from_status && later->record->is_from_status) {
            later->hidden_count = 0;
        }
    }
}

static int64_t unaccounted_restart_count(const struct incident_container_history *history)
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

/* Returns the shortest time from a Killing event to the next known container start. Returns -1 if there is a BackOff
 * event, because restart delays then vary. */
static int64_t shortest_restart_delay_s(const struct incident_container_history *history)
{
    int64_t pause_s = -1;
    size_t next = 0;
    for (size_t index = 0; index < history->exits.count; index += 1) {
        const struct incident_start_or_exit *point = history->exits.items[index];
        if (point->record->type == INCIDENT_BACK_OFF) {
            return -1;
        }
        for (; point->record->type == INCIDENT_PROBE_KILLED && next < history->starts.count;
             next += 1) {
            const struct incident_start_or_exit *start = history->starts.items[next];
            int64_t gap_s = start->time_s - point->time_s;
            if (gap_s >= 0) {
                pause_s = pause_s < 0 || gap_s < pause_s ? gap_s : pause_s;
                break;
            }
        }
    }
    return pause_s;
}

/* Returns true if the earliest known container start is the pod's initial start rather than a restart. */
static bool includes_initial_start(const struct incident_container_history *history)
{
    if (history->starts.count == 0 || history->pod->born_s == 0) {
        return false;
    }
    const struct incident_start_or_exit *start = history->starts.items[0];
    const struct incident_start_or_exit *exit =
        history->exits.count == 0 ? NULL : history->exits.items[0];
    return start->time_s - history->pod->born_s < STABLE_RUN_S &&
           (exit == NULL || exit->time_s >= start->time_s);
}

void incident_add_restarts(struct incident *incident, struct incident_container_history *history)
{
    import_sort(history->starts.items, history->starts.count, compare_starts_or_exits);
    import_sort(history->exits.items, history->exits.count, compare_starts_or_exits);
    reassign_unobserved_starts(&history->starts);
    struct restart_estimator estimator = {.incident = incident,
                                          .history = history,
                                          .restart_index = includes_initial_start(history) ? -1 : 0,
                                          .spare_count = unaccounted_restart_count(history),
                                          .pause_s = shortest_restart_delay_s(history),
                                          .run_s = -1};
    const struct incident_start_or_exit *before = NULL;
    for (size_t index = 0; index < history->starts.count && !import_has_failed(incident->job);
         index += 1) {
        const struct incident_start_or_exit *start = history->starts.items[index];
        RP_ASSERT(start != NULL);
        estimate_restarts_between(&estimator, before, start);
        const struct incident_step step = {start->time_s, INCIDENT_STARTED, start->record->reason,
                                           history->pod,
                                           .is_from_status = start->record->is_from_status};
        incident_add_step_in_window(incident, step);
        before = start;
    }
    estimate_restarts_between(&estimator, before, NULL);
}
