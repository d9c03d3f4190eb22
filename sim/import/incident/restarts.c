/* A container that keeps ending leaves few times behind: the first and last start, the first and last BackOff or
 * Killing, and the last two starts in the status of its pod. The rest is estimated. The kubelet restarts a container
 * at once the first time, and after a run of 10 min. Then it waits, 10 s doubling to 5 min, and what is left of the time is shared equally by the runs.
 *
 * The count of BackOff is how often the kubelet looked, so it only bounds the number of restarts. The first one follows
 * the second crash at once, and the last lies anywhere in a wait. Each Killing has one start that follows it. */
#include "sim/import/incident/unfold.h"

#include "protocol/base/panic.h"

#define CALM_RUN_S 600 /* after such a run the kubelet restarts at once again */

/* An end of a stretch of time: a start, or an exit. */
struct anchor {
    int64_t time_s;
    bool is_start;
};

struct stretch {
    struct anchor from, to;
    int64_t start_count; /* between them */
    bool has_pause;      /* each wait takes `pause_s`, and does not double */
    int64_t pause_s;
};

struct estimator {
    struct incident *incident;
    struct incident_history *history;
    int64_t restart_index; /* of the next restart; -1: it comes at once, as the first one does */
    int64_t spare_count;   /* starts that the pod's count of restarts has room for */
    int64_t pause_s;       /* from a Killing to its start; -1: not known, or not always the same */
    int64_t run_s;         /* of the latest runs; -1: not known */
    size_t exit_index;     /* the first exit that is not behind us */
};

static int64_t wait_of(int64_t restart_index)
{
    int64_t wait_s = restart_index < 0 ? 0 : INCIDENT_BACK_OFF_S;
    for (; restart_index > 0 && wait_s < INCIDENT_BACK_OFF_MAX_S; restart_index -= 1) {
        wait_s *= 2;
    }
    return wait_s < INCIDENT_BACK_OFF_MAX_S ? wait_s : INCIDENT_BACK_OFF_MAX_S;
}

static int64_t wait_count(struct stretch stretch)
{
    return stretch.start_count + stretch.to.is_start;
}

static int64_t run_count(struct stretch stretch)
{
    return stretch.start_count + stretch.from.is_start;
}

static int64_t waits_of(struct stretch stretch, int64_t restart_index)
{
    int64_t sum_s = 0, count = wait_count(stretch);
    if (stretch.has_pause) {
        return count * stretch.pause_s;
    }
    for (; count > 0 && wait_of(restart_index) < INCIDENT_BACK_OFF_MAX_S; count -= 1) {
        sum_s += wait_of(restart_index++);
    }
    return sum_s + count * INCIDENT_BACK_OFF_MAX_S;
}

/* What the waits may take, if each run takes a second. */
static int64_t room_of(struct stretch stretch)
{
    return stretch.to.time_s - stretch.from.time_s - run_count(stretch);
}

static bool fits(struct stretch stretch, int64_t restart_index)
{
    return waits_of(stretch, restart_index) <= room_of(stretch);
}

static int64_t most_that_fit(struct stretch stretch, int64_t restart_index, int64_t count_max)
{
    int64_t low = 0, high = count_max;
    while (low < high) {
        stretch.start_count = (low + high + 1) / 2;
        if (fits(stretch, restart_index)) {
            low = stretch.start_count;
        } else {
            high = stretch.start_count - 1;
        }
    }
    return low;
}

static void mark_estimated(const struct estimator *estimator, enum incident_what what,
                           const char *reason, int64_t time_s)
{
    incident_mark(estimator->incident, (struct incident_step){.time_s = time_s,
                                                              .what = what,
                                                              .reason = reason,
                                                              .object = estimator->history->pod,
                                                              .is_estimated = true});
}

/* Restarts that are not seen take as long as one that is. */
static struct stretch with_pause(const struct estimator *estimator, struct stretch stretch)
{
    struct stretch paused = stretch;
    paused.has_pause = true;
    paused.pause_s = estimator->pause_s;
    return estimator->pause_s >= 0 && fits(paused, 0) ? paused : stretch;
}

/* Where the rule leaves too little time, all waits are shortened alike. `loop` may be NULL. */
static void spread(struct estimator *estimator, struct stretch stretch,
                   const struct incident_record *loop)
{
    bool is_killed = loop != NULL && loop->what == INCIDENT_PROBE_KILLED;
    stretch = is_killed ? with_pause(estimator, stretch) : stretch;
    int64_t runs = run_count(stretch), span_s = stretch.to.time_s - stretch.from.time_s;
    bool is_calm = !stretch.has_pause && runs > 0 && span_s / runs > CALM_RUN_S;
    if (is_calm || (estimator->restart_index == 0 && !fits(stretch, 0))) {
        estimator->restart_index = -1;
    }
    int64_t waits_s = is_calm ? 0 : waits_of(stretch, estimator->restart_index);
    int64_t given_s = room_of(stretch) < waits_s ? room_of(stretch) : waits_s;
    given_s = given_s < 0 ? 0 : given_s;
    estimator->run_s = runs > 0 ? (span_s - given_s) / runs : estimator->run_s;
    int64_t waited_s = 0, run_index = 0, turn_count = runs + wait_count(stretch);
    for (int64_t turn = 0; turn < turn_count; turn += 1) {
        bool is_run = (turn % 2 == 0) == stretch.from.is_start;
        if (is_run) {
            run_index += 1;
        } else {
            waited_s += stretch.has_pause ? stretch.pause_s
                                          : wait_of(is_calm ? -1 : estimator->restart_index);
            estimator->restart_index = is_calm ? 0 : estimator->restart_index + 1;
        }
        if (turn + 1 == turn_count) {
            break; /* the anchor */
        }
        int64_t time_s = stretch.from.time_s + (span_s - given_s) * run_index / runs +
                         (given_s == waits_s ? waited_s : waited_s * given_s / waits_s);
        if (is_run) {
            mark_estimated(estimator, is_killed ? INCIDENT_PROBE_KILLED : INCIDENT_EXITED,
                           is_killed ? loop->reason : "exited", time_s);
        } else {
            mark_estimated(estimator, INCIDENT_STARTED, "Started", time_s);
        }
    }
}

/* ---- The time between two known starts ------------------------------------------------------- */

/* The known exits in it. */
struct exits {
    const struct incident_point *first, *last;
    const struct incident_point *last_exact; /* a BackOff only says that it had exited */
    struct import_list ends;                 /* points: the Killings, and a crash before them */
    bool has_killing;
};

static struct exits take_exits(struct estimator *estimator, int64_t until_s)
{
    const struct import_list *points = &estimator->history->exits;
    struct exits exits = {.first = NULL};
    for (; estimator->exit_index < points->count; estimator->exit_index += 1) {
        const struct incident_point *point = points->items[estimator->exit_index];
        if (point->time_s > until_s) {
            break;
        }
        exits.first = exits.first == NULL ? point : exits.first;
        exits.last = point;
        exits.last_exact = point->record->what == INCIDENT_BACK_OFF ? exits.last_exact : point;
        bool is_killing = point->record->what == INCIDENT_PROBE_KILLED;
        exits.has_killing = exits.has_killing || is_killing;
        if (is_killing || (point == exits.first && !incident_is_late(point))) {
            import_append(estimator->incident->job, &exits.ends,
                          points->items[estimator->exit_index]);
        }
    }
    return exits;
}

/* The folded exit that reaches into the time; a Killing says more than a BackOff. NULL: none. */
static const struct incident_record *find_loop(const struct incident_history *history,
                                               int64_t from_s, int64_t until_s)
{
    const struct incident_record *found = NULL;
    for (size_t index = 0; index < history->loops.count; index += 1) {
        const struct incident_record *loop = history->loops.items[index];
        if (loop->first_s < until_s && loop->last_s > from_s &&
            (found == NULL || loop->what == INCIDENT_PROBE_KILLED)) {
            found = loop;
        }
    }
    return found;
}

/* The number of starts is known. They follow the first exit, unless that one was seen late. */
static struct stretch narrow_counted(const struct estimator *estimator, struct stretch stretch,
                                     struct exits exits)
{
    struct stretch narrow = stretch;
    if (exits.last_exact != NULL &&
        (exits.last_exact != exits.first || exits.last_exact->record->is_of_pods)) {
        stretch.to = narrow.to = (struct anchor){exits.last_exact->time_s, false};
    }
    if (exits.first == NULL || incident_is_late(exits.first) ||
        exits.first->time_s >= narrow.to.time_s) {
        return stretch;
    }
    narrow.from = (struct anchor){exits.first->time_s, false};
    bool is_exact = exits.first->record->what != INCIDENT_BACK_OFF;
    return is_exact || fits(narrow, estimator->restart_index) ? narrow : stretch;
}

/* Of the stretch, the part up to one of the ends, or behind the last one. It has the starts that the Killings within
 * it demand, as far as there are any left. */
static struct stretch take_part(struct stretch *rest, const struct import_list *ends, size_t index)
{
    struct stretch part = {.from = rest->from, .to = rest->to};
    if (index < ends->count) {
        const struct incident_point *end = ends->items[index];
        int64_t count = (index > 0) + (end->hidden_count > 0 ? end->hidden_count : 0);
        part.to = rest->from = (struct anchor){end->time_s, false};
        part.start_count = count < rest->start_count ? count : rest->start_count;
        rest->start_count -= part.start_count;
    }
    return part;
}

/* Crashes follow a Killing, but its own start comes first. Gives what is left of the stretch. */
static struct stretch start_after_pause(struct estimator *estimator, struct stretch stretch)
{
    struct stretch rest = stretch;
    rest.from = (struct anchor){stretch.from.time_s + estimator->pause_s, true};
    rest.start_count -= 1;
    if (estimator->pause_s < 0 || rest.start_count < 0 || room_of(rest) < 0) {
        return stretch;
    }
    mark_estimated(estimator, INCIDENT_STARTED, "Started", rest.from.time_s);
    estimator->restart_index += 1;
    return rest;
}

/* The number of starts is known. Those that follow no Killing follow crashes, and lie where there is most time. */
static void spread_around(struct estimator *estimator, struct stretch stretch,
                          const struct import_list *ends)
{
    struct stretch rest = stretch;
    size_t longest = 0;
    int64_t longest_s = 0;
    for (size_t index = 0; index <= ends->count; index += 1) {
        struct stretch part = take_part(&rest, ends, index);
        if (part.to.time_s - part.from.time_s > longest_s) {
            longest = index;
            longest_s = part.to.time_s - part.from.time_s;
        }
    }
    for (size_t index = 0; index <= ends->count; index += 1) {
        struct stretch part = take_part(&stretch, ends, index);
        part.start_count += index == longest ? rest.start_count : 0;
        const struct incident_record *loop =
            find_loop(estimator->history, part.from.time_s, part.to.time_s);
        spread(estimator, index > 0 && loop == NULL ? start_after_pause(estimator, part) : part,
               loop);
    }
}

/* With those that are hidden before the first start behind it. */
static int64_t starts_within(const struct incident_history *history,
                             const struct incident_record *loop)
{
    int64_t count = 0;
    for (size_t index = 0; index < history->starts.count; index += 1) {
        const struct incident_point *start = history->starts.items[index];
        if (start->time_s >= loop->first_s) {
            count += start->hidden_count > 0 ? start->hidden_count : 0;
            if (start->time_s >= loop->last_s) {
                break;
            }
            count += 1;
        }
    }
    return count;
}

/* When the last run of the stretch ends, if each takes as long as those before. */
static int64_t usual_end_of(const struct estimator *estimator, struct stretch stretch)
{
    return stretch.from.time_s + waits_of(stretch, estimator->restart_index) +
           run_count(stretch) * estimator->run_s;
}

static int64_t wait_behind(const struct estimator *estimator, struct stretch stretch)
{
    return wait_of(estimator->restart_index + wait_count(stretch));
}

/* The stretch ends with the last BackOff. Gives it up to the crash, which was at most one wait earlier. */
static struct stretch end_at_crash(const struct estimator *estimator, struct stretch stretch)
{
    struct stretch fewer = stretch;
    fewer.start_count -= 1;
    if (stretch.start_count > 0 &&
        usual_end_of(estimator, fewer) + wait_behind(estimator, fewer) >= stretch.to.time_s) {
        stretch = fewer;
    }
    int64_t earliest_s = stretch.to.time_s - wait_behind(estimator, stretch);
    int64_t crash_s = usual_end_of(estimator, stretch);
    crash_s = crash_s > earliest_s ? crash_s : earliest_s;
    if (run_count(stretch) > 0 && crash_s < stretch.to.time_s) {
        stretch.to.time_s = crash_s;
    }
    return stretch;
}

/* The number of starts is not known, but exits went on. */
static struct stretch narrow_looping(struct estimator *estimator, struct stretch stretch,
                                     const struct incident_record *loop, struct exits exits)
{
    if (loop->first_s > stretch.from.time_s) {
        stretch.from = (struct anchor){loop->first_s, false};
    }
    if (loop->last_s < stretch.to.time_s) {
        stretch.to = (struct anchor){loop->last_s, false};
    }
    if (exits.last_exact != NULL && exits.last_exact->record->is_of_pods &&
        exits.last_exact->time_s < stretch.to.time_s &&
        exits.last_exact->time_s >= stretch.from.time_s) {
        stretch.to = (struct anchor){exits.last_exact->time_s, false};
        if (stretch.from.is_start) {
            return stretch; /* the status tells the start of that run, too */
        }
    }
    int64_t count_max = loop->count - 1 - starts_within(estimator->history, loop);
    count_max = count_max < estimator->spare_count ? count_max : estimator->spare_count;
    count_max = count_max < 0 ? 0 : count_max;
    stretch.start_count = loop->what == INCIDENT_PROBE_KILLED
                              ? count_max
                              : most_that_fit(stretch, estimator->restart_index, count_max);
    if (loop->what == INCIDENT_BACK_OFF && !stretch.to.is_start &&
        stretch.to.time_s == loop->last_s) {
        stretch = estimator->run_s < 0 ? stretch : end_at_crash(estimator, stretch);
        if (run_count(stretch) > 0) {
            mark_estimated(estimator, INCIDENT_EXITED, "exited", stretch.to.time_s);
        }
    }
    estimator->spare_count -= stretch.start_count;
    return stretch;
}

/* The first exit behind a start. A BackOff amid folded Killings follows one of those that are hidden. */
static void learn_from_exit(struct estimator *estimator, struct stretch stretch,
                            const struct incident_point *first, const struct incident_record *loop)
{
    if (stretch.start_count == 0) {
        estimator->run_s = first->time_s - stretch.from.time_s;
    }
    if (first->record->what == INCIDENT_BACK_OFF && loop != NULL &&
        loop->what == INCIDENT_PROBE_KILLED && loop->count > 2 && loop->first_s < first->time_s &&
        first->time_s < loop->last_s) {
        mark_estimated(estimator, INCIDENT_PROBE_KILLED, loop->reason, first->time_s);
    }
}

/* A BackOff shows that the restart without a wait is over. If the stretch has a start to spare, that was it. */
static struct stretch pass_first_restart(struct estimator *estimator, struct stretch stretch,
                                         struct exits exits)
{
    const bool is_back_off = exits.first->record->what == INCIDENT_BACK_OFF;
    if (!is_back_off && stretch.start_count == 0 &&
        exits.first->time_s - stretch.from.time_s > CALM_RUN_S) {
        estimator->restart_index = -1;
    }
    if (!is_back_off || estimator->restart_index >= 0) {
        return stretch;
    }
    estimator->restart_index = 0;
    if (stretch.start_count > 0 && !exits.has_killing) {
        stretch.from.time_s += (exits.first->time_s - stretch.from.time_s) / 2;
        stretch.start_count -= 1;
        mark_estimated(estimator, INCIDENT_EXITED, "exited", stretch.from.time_s);
        mark_estimated(estimator, INCIDENT_STARTED, "Started", stretch.from.time_s);
    }
    return stretch;
}

/* NULL stands for the time before the first start, and for that behind the last. */
static void fill(struct estimator *estimator, const struct incident_point *from,
                 const struct incident_point *to)
{
    struct stretch stretch = {
        .from = {from == NULL ? 0 : from->time_s, true},
        .to = {to == NULL ? INT64_MAX : to->time_s, true},
        .start_count = to == NULL || to->hidden_count < 0 ? 0 : to->hidden_count,
    };
    struct exits exits = take_exits(estimator, stretch.to.time_s);
    const struct incident_record *loop =
        find_loop(estimator->history, stretch.from.time_s, stretch.to.time_s);
    const struct incident_record *cause = to == NULL ? loop : to->record;
    if (stretch.to.time_s < estimator->incident->since_s) {
        estimator->restart_index += stretch.start_count + (from != NULL);
        return;
    }
    if (from != NULL && exits.first != NULL && !incident_is_late(exits.first)) {
        stretch = pass_first_restart(estimator, stretch, exits);
        learn_from_exit(estimator, stretch, exits.first, loop);
    }
    if (loop != NULL && (to == NULL || to->hidden_count < 0)) {
        stretch = narrow_looping(estimator, stretch, loop, exits);
        cause = loop;
    } else if (from != NULL && to != NULL && exits.has_killing) {
        if (incident_afford(estimator->incident, cause, stretch.start_count)) {
            spread_around(estimator, stretch, &exits.ends);
        }
        return;
    } else if (from != NULL && to != NULL) {
        stretch = narrow_counted(estimator, stretch, exits);
    } else {
        return;
    }
    if (incident_afford(estimator->incident, cause, stretch.start_count)) {
        spread(estimator, stretch, loop);
        estimator->restart_index += !stretch.to.is_start;
    }
}

/* ---- All starts ------------------------------------------------------------------------------ */

static int compare_points(const void *left_item, const void *right_item)
{
    const struct incident_point *left = *(void *const *)left_item;
    const struct incident_point *right = *(void *const *)right_item;
    int order = import_order(left->time_s, right->time_s);
    order = order != 0 ? order : import_order(left->hidden_count, right->hidden_count);
    order = order != 0 ? order : import_order(left->record->what, right->record->what);
    return order != 0 ? order
                      : import_order((int64_t)left->record->line, (int64_t)right->record->line);
}

/* The starts that the status of a pod tells are its last ones, so the hidden ones lie before them. */
static void place_hidden(const struct import_list *starts)
{
    for (size_t index = starts->count; index > 2; index -= 1) {
        struct incident_point *later = starts->items[index - 1],
                              *earlier = starts->items[index - 2];
        if (earlier->record->is_of_pods && later->hidden_count > 0) {
            earlier->hidden_count = later->hidden_count - 1;
            later->hidden_count = 0;
        } else if (earlier->record->is_of_pods && later->record->is_of_pods) {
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
        const struct incident_point *start = history->starts.items[index];
        count -= 1 + (start->hidden_count > 0 ? start->hidden_count : 0);
    }
    return count;
}

/* The shortest time from a Killing to the next start that is known. With a BackOff the times differ: -1. */
static int64_t pause_of(const struct incident_history *history)
{
    int64_t pause_s = -1;
    size_t next = 0;
    for (size_t index = 0; index < history->exits.count; index += 1) {
        const struct incident_point *point = history->exits.items[index];
        if (point->record->what == INCIDENT_BACK_OFF) {
            return -1;
        }
        for (; point->record->what == INCIDENT_PROBE_KILLED && next < history->starts.count;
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
static bool begins_with_birth(const struct incident_history *history)
{
    if (history->starts.count == 0 || history->pod->born_s == 0) {
        return false;
    }
    const struct incident_point *start = history->starts.items[0];
    const struct incident_point *exit = history->exits.count == 0 ? NULL : history->exits.items[0];
    return start->time_s - history->pod->born_s < CALM_RUN_S &&
           (exit == NULL || exit->time_s >= start->time_s);
}

void incident_mark_restarts(struct incident *incident, struct incident_history *history)
{
    import_sort(&history->starts, compare_points);
    import_sort(&history->exits, compare_points);
    place_hidden(&history->starts);
    struct estimator estimator = {.incident = incident,
                                  .history = history,
                                  .restart_index = begins_with_birth(history) ? -1 : 0,
                                  .spare_count = spare_count_of(history),
                                  .pause_s = pause_of(history),
                                  .run_s = -1};
    const struct incident_point *before = NULL;
    for (size_t index = 0; index < history->starts.count && !import_has_failed(incident->job);
         index += 1) {
        const struct incident_point *start = history->starts.items[index];
        RP_ASSERT(start != NULL);
        fill(&estimator, before, start);
        incident_mark(incident, (struct incident_step){.time_s = start->time_s,
                                                       .what = INCIDENT_STARTED,
                                                       .reason = start->record->reason,
                                                       .object = history->pod,
                                                       .is_of_pods = start->record->is_of_pods});
        before = start;
    }
    fill(&estimator, before, NULL);
}
