#include "sim/search/shrink/trial.h"

#include <jansson.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "sim/base/process/pool.h"
#include "sim/engine/trace.h"
#include "sim/result/expect.h"
#include "sim/result/failure_message.h"
#include "sim/run/run.h"
#include "sim/script/script.h"
#include "sim/search/shrink/passes.h"

bool shrink_is_alike(const struct shrink_failure *left, const struct shrink_failure *right)
{
    if (left->is_crash || right->is_crash) {
        return left->is_crash == right->is_crash && left->signal == right->signal;
    }
    return strcmp(left->property, right->property) == 0 && strcmp(left->place, right->place) == 0 &&
           strcmp(left->what, right->what) == 0;
}

static bool is_digit(char byte)
{
    return byte >= '0' && byte <= '9';
}

/* Numbers are what becomes smaller: they part no messages. */
static void take_what(const char *place, const char *detail, char what_out[SHRINK_NAME_MAX])
{
    char message[SHRINK_NAME_MAX];
    size_t length = 0;
    sim_judgement_message(place, detail, message, sizeof message);
    for (const char *at = message; *at != '\0'; at += 1) {
        bool is_number = is_digit(*at) || (*at == '.' && is_digit(at[1]));
        if (!is_number) {
            what_out[length++] = *at;
        }
    }
    what_out[length] = '\0';
}

/* ---- One run, in its child -------------------------------------------------------------------- */

struct watched {
    const struct shrink_failure *target; /* NULL: the run goes to its end */
    struct sim_world *world;
    uint64_t record_count, record_max;
    const struct shrink_observer *observer; /* may be NULL */
};

bool shrink_is_target(const struct shrink_failure *target, const char *property, const char *place,
                      const char *detail)
{
    char what[SHRINK_NAME_MAX];
    if (target->is_crash || strcmp(property, target->property) != 0 ||
        strcmp(place, target->place) != 0) {
        return false;
    }
    take_what(place, detail, what);
    return strcmp(what, target->what) == 0;
}

/* What is seen stays seen: the rest of the run has nothing to add. */
static void on_violated(void *context, struct sim_world *world,
                        const struct sim_violation *violation)
{
    const struct watched *watched = context;
    /* A run that is interrupted during set-up has no result. */
    if (violation->time_ns > 0 && shrink_is_target(watched->target, violation->property,
                                                   violation->place, violation->detail)) {
        sim_world_interrupt(world);
    }
}

/* What grows out of bounds is no smaller scenario. Counted, not timed: everywhere the same. */
static void on_record(void *context, const struct sim_trace_record *record)
{
    struct watched *watched = context;
    watched->record_count += record->sort == SIM_TRACE_EVENT;
    if (watched->record_max != 0 && watched->record_count > watched->record_max) {
        sim_world_interrupt(watched->world);
    }
}

static void world_begins(void *context, struct sim_world *world)
{
    struct watched *watched = context;
    const struct sim_trace_listener listener = {watched, on_record};
    watched->world = world;
    watched->record_count = 0;
    sim_trace_listen(sim_world_trace(world), &listener);
    if (watched->observer != NULL) {
        watched->observer->begin(watched->observer->context, world);
    }
    if (watched->target != NULL) {
        struct sim_run_watch watch = {.context = watched, .violated = on_violated};
        sim_world_watch_run(world, &watch);
    }
}

static void tell_violation(struct shrink_report *report, const struct sim_violation *violation)
{
    report->time_s = (double)violation->time_ns / 1e9;
    (void)snprintf(report->node, sizeof report->node, "%s", violation->node);
    (void)snprintf(report->pod, sizeof report->pod, "%s",
                   violation->pod != NULL ? violation->pod : violation->node);
    (void)snprintf(report->detail, sizeof report->detail, "%s", violation->detail);
    report->is_in_final_checks = violation->is_in_final_checks;
}

/* The first that fails the run and was asked for; who asks for losses means one, if there is any. NULL: none. */
static const struct sim_violation *find_asked(const struct shrink_trials *trials,
                                              const char *property, const struct sim_result *result)
{
    const struct sim_violation *first = NULL;
    for (size_t row = 0; row < result->violation_count; row += 1) {
        const struct sim_violation *violation = &result->violations[row];
        bool is_asked = property == NULL || strcmp(property, violation->property) == 0;
        if (violation->is_tolerated || !is_asked) {
            continue;
        }
        if (trials->is_no_loss && sim_is_loss(violation->place)) {
            return violation;
        }
        first = first == NULL ? violation : first;
    }
    return first;
}

static void tell_failure(struct shrink_report *report, const struct sim_violation *violation)
{
    struct shrink_failure *failure = &report->failure;
    report->has_failure = true;
    (void)snprintf(failure->property, sizeof failure->property, "%s", violation->property);
    (void)snprintf(failure->place, sizeof failure->place, "%s", violation->place);
    take_what(violation->place, violation->detail, failure->what);
    tell_violation(report, violation);
}

static void tell_lost(const struct sim_result *result, struct shrink_report *report)
{
    report->lost_count = result->lost_count;
    if (result->lost_count > 0) {
        report->lost_s = result->lost[0].time_s;
        (void)snprintf(report->lost, sizeof report->lost, "%s: %s", result->lost[0].path,
                       result->lost[0].reason);
    }
}

/* The violation names only the first lost file, but the target's file may be any of them. */
static void find_target_loss(const struct shrink_failure *target, const struct sim_result *result,
                             struct shrink_report *report)
{
    const char *cause = strchr(target->place, '-') + 1; /* "expect/lost-CAUSE" */
    for (size_t row = 0; row < result->lost_listed_count; row += 1) {
        const struct sim_lost *lost = &result->lost[row];
        if (strcmp(lost->path, target->file) != 0 || strcmp(lost->cause, cause) != 0) {
            continue;
        }
        if (row > 0) {
            report->time_s = lost->time_s;
            (void)snprintf(report->node, sizeof report->node, "%s", lost->node);
            (void)snprintf(report->pod, sizeof report->pod, "%s",
                           lost->pod != NULL ? lost->pod : lost->node);
            (void)snprintf(report->detail, sizeof report->detail, "%s is lost: %s", lost->path,
                           lost->reason);
        }
        report->has_target = true;
        return;
    }
    report->has_target = false;
}

static void tell_result(const struct shrink_trials *trials, const char *property,
                        const struct sim_result *result, struct shrink_report *report)
{
    const struct sim_violation *asked = find_asked(trials, property, result);
    const char *no_leader = sim_result_no_leader(result);
    (void)snprintf(report->no_leader, sizeof report->no_leader, "%s", no_leader ? no_leader : "");
    report->virtual_s = result->virtual_seconds;
    tell_lost(result, report);
    if (asked != NULL) {
        tell_failure(report, asked);
        if (sim_is_loss(asked->place)) {
            (void)snprintf(report->failure.file, sizeof report->failure.file, "%s",
                           result->lost[0].path);
        }
    }
    for (size_t row = 0; row < result->violation_count; row += 1) {
        const struct sim_violation *violation = &result->violations[row];
        if (!violation->is_tolerated && !report->has_target &&
            shrink_is_target(&trials->target, violation->property, violation->place,
                             violation->detail)) {
            report->has_target = true;
            tell_violation(report, violation);
        }
    }
    if (trials->target.file[0] != '\0') {
        find_target_loss(&trials->target, result, report);
    }
}

static void note_limit(const struct sim_expect *expect, struct shrink_report *report)
{
    const char *name = sim_limit_at(report->failure.place);
    for (int measure = 0; name != NULL && measure < SIM_MEASURE_COUNT; measure += 1) {
        if (strcmp(name, sim_measure_name((enum sim_measure)measure)) == 0) {
            (void)snprintf(report->at_most, sizeof report->at_most, "[\"%.32s\"] = \"%s\"", name,
                           expect->at_most[measure].text);
        }
    }
}

/* Drops the last warnings until the rest fits. */
static void note_remarks(const struct sim_result *result, struct shrink_report *report)
{
    json_t *remarks = sim_result_remarks(result);
    json_t *warnings = json_object_get(remarks, "warnings");
    while (json_dumpb(remarks, NULL, 0, JSON_COMPACT) >= sizeof report->remarks) {
        (void)json_array_remove(warnings, json_array_size(warnings) - 1);
    }
    (void)json_dumpb(remarks, report->remarks, sizeof report->remarks - 1, JSON_COMPACT);
    (void)snprintf(report->config, sizeof report->config, "%s",
                   result->config_json != NULL ? result->config_json : "");
    json_decref(remarks);
}

struct runs {
    const struct shrink_trials *trials;
    struct shrink_report *report; /* of a run alone */
};

/* In this process. */
static void run_text(const struct shrink_trials *trials, const struct shrink_job *job,
                     struct shrink_report *report_out)
{
    const struct shrink_request *request = trials->request;
    const bool is_first = job->text == NULL;
    struct script_outcome outcome;
    struct watched watched = {.target = job->is_cut ? &trials->target : NULL,
                              .record_max = job->is_cut ? trials->record_max : 0,
                              .observer = job->observer};
    /* A text has its parameters built in. `explain` still applies the command line's limits to it. */
    const bool has_limits = is_first || request->is_faults_only;
    const char **sets = (const char **)sim_calloc(request->set_count + 1, sizeof *sets);
    size_t set_count = 0;
    for (size_t index = 0; has_limits && index < request->set_count; index += 1) {
        const char *set = request->sets[index];
        if (is_first || strncmp(set, SCRIPT_SET_LIMIT, strlen(SCRIPT_SET_LIMIT)) == 0) {
            sets[set_count++] = set;
        }
    }
    struct script_options options = {
        .path = request->path,
        .text = job->text,
        .sets = sets,
        .set_count = set_count,
        .seed = request->seed,
        .is_no_loss = has_limits && request->is_no_loss,
        .record = job->record,
        .watch_context = &watched,
        .world_begins = world_begins,
    };
    memset(report_out, 0, sizeof *report_out);
    sim_must_succeed(script_run_file(&options, &outcome));
    free((void *)sets);
    report_out->is_complete = true;
    report_out->end = (int)outcome.end;
    (void)snprintf(report_out->error, sizeof report_out->error, "%s", outcome.error);
    if (outcome.result != NULL) {
        /* The place of the failure is known after the first run. */
        tell_result(trials, is_first ? request->property : NULL, outcome.result, report_out);
        note_limit(&outcome.expect, report_out);
    }
    if (outcome.result != NULL && job->record != NULL) {
        note_remarks(outcome.result, report_out);
    }
    report_out->record_count = watched.record_count;
    if (job->observer != NULL) {
        job->observer->end(job->observer->context);
    }
    if (trials->control_count > 0) {
        script_outcome_clear(&outcome); /* others follow; else the process is over */
    }
}

static enum shrink_standing standing_of(const struct shrink_trials *trials,
                                        const struct shrink_report *report)
{
    bool is_judged = report->is_complete && report->record_count <= trials->record_max &&
                     (report->end == SCRIPT_END_PASS || report->end == SCRIPT_END_FAIL);
    if (!is_judged || report->has_target) {
        return SHRINK_STANDS_BAD;
    }
    return report->end == SCRIPT_END_PASS ? SHRINK_STANDS_PASSING : SHRINK_STANDS_OTHER;
}

static char *make_control(const char *name, const char *text)
{
    json_t *made =
        shrink_lua_call("sim.search.shrink.control", name, json_string_nocheck(text), NULL);
    char *copy = sim_copy_text(json_string_value(made));
    json_decref(made);
    return copy;
}

/* Does this control of the text end as well as that of the first text? Equal texts need no run. */
static bool holds_control(const struct shrink_trials *trials, const struct shrink_control *control,
                          const char *text, uint64_t *run_count)
{
    char *other = make_control(control->name, text);
    bool is_same = strcmp(other, text) == 0; /* it fails, as is known */
    bool is_holding = !is_same && strcmp(other, control->text) == 0;
    if (!is_same && !is_holding) {
        struct shrink_job job = {.text = other, .is_cut = true};
        struct shrink_report report;
        run_text(trials, &job, &report);
        is_holding = standing_of(trials, &report) >= control->least;
        *run_count += 1;
    }
    free(other);
    return is_holding;
}

static int run_job(void *context, void *its_job, int result_file)
{
    const struct runs *runs = context;
    const struct shrink_trials *trials = runs->trials;
    const struct shrink_job *job = its_job;
    struct shrink_report report;
    run_text(trials, job, &report);
    for (size_t row = 0; row < trials->control_count && job->is_cut && report.has_target;
         row += 1) {
        report.has_target =
            holds_control(trials, &trials->controls[row], job->text, &report.control_count);
    }
    process_report(result_file, &report, sizeof report);
    return 0;
}

/* ---- One after another ------------------------------------------------------------------------- */

/* What a run did not tell is told by how its process ended. */
static void take_end(const struct process_ended *ended, struct shrink_report *report)
{
    if (process_take_report(ended, report, sizeof *report) && report->is_complete) {
        return;
    }
    memset(report, 0, sizeof *report);
    bool is_ended = ended->is_signalled && ended->signal == SIGKILL;
    report->has_failure = !is_ended;
    report->failure.is_crash = true;
    report->failure.signal = ended->signal;
    (void)snprintf(report->error, sizeof report->error, "%s",
                   ended->is_killed      ? "timed out"
                   : is_ended            ? "killed by another process"
                   : ended->is_signalled ? strsignal(ended->signal)
                                         : "the program exited");
}

static struct process_pool *new_pool(struct runs *runs, unsigned jobs,
                                     bool (*ended)(void *context, const struct process_ended *))
{
    const struct shrink_trials *trials = runs->trials;
    const struct process_pool_spec spec = {
        .jobs = jobs,
        .kill_after_s = trials->timeout_s < 1 ? 1 : trials->timeout_s,
        .now = trials->request->now,
        .work = run_job,
        .ended = ended,
        .context = runs,
    };
    return process_pool_new(&spec);
}

static bool is_interrupted(const struct shrink_trials *trials)
{
    return trials->is_interruptible && trials->request->is_interrupted();
}

static bool end_alone(void *context, const struct process_ended *ended)
{
    struct runs *runs = context;
    take_end(ended, runs->report);
    return true;
}

bool shrink_trial_run(const struct shrink_trials *trials, struct shrink_job job,
                      struct shrink_report *report_out)
{
    struct runs runs = {.trials = trials, .report = report_out};
    char note[PROCESS_NOTE_BYTES] = "";
    struct process_pool *pool = new_pool(&runs, 1, end_alone);
    memset(report_out, 0, sizeof *report_out);
    bool is_started = process_pool_start(pool, &job, note) == 0;
    (void)snprintf(report_out->error, sizeof report_out->error, "%s",
                   is_started ? "killed by another process" : note);
    while (is_started && process_pool_running(pool) > 0 && !is_interrupted(trials)) {
        (void)process_pool_wait(pool, 0.2);
    }
    process_pool_free(pool);
    return is_started;
}

static enum shrink_standing run_control(struct shrink_trials *trials, const char *text)
{
    struct shrink_trials alone = *trials;
    struct shrink_job job = {.text = text, .is_cut = true};
    struct shrink_report report;
    alone.control_count = 0;
    trials->run_count += 1;
    return shrink_trial_run(&alone, job, &report) ? standing_of(trials, &report)
                                                  : SHRINK_STANDS_BAD;
}

void shrink_trials_add_controls(struct shrink_trials *trials, const char *text)
{
    static const char *const names[SHRINK_CONTROLS_MAX] = {"as_current", "without_faults"};
    RP_ASSERT(trials->control_count == 0);
    for (size_t row = 0; row < SHRINK_CONTROLS_MAX; row += 1) {
        char *other = make_control(names[row], text);
        enum shrink_standing least =
            strcmp(other, text) == 0 ? SHRINK_STANDS_BAD : run_control(trials, other);
        if (least != SHRINK_STANDS_BAD) {
            trials->controls[trials->control_count++] =
                (struct shrink_control){names[row], other, least};
        } else {
            free(other);
        }
    }
}

void shrink_trials_clear(struct shrink_trials *trials)
{
    for (size_t row = 0; row < trials->control_count; row += 1) {
        free(trials->controls[row].text);
    }
    trials->control_count = 0;
    sim_hash_set_clear(&trials->tried, sim_libc_alloc());
    sim_hash_set_clear(&trials->alike, sim_libc_alloc());
}

/* ---- Side by side ----------------------------------------------------------------------------- */

static bool is_stopped(const struct shrink_trials *trials)
{
    return is_interrupted(trials) ||
           (trials->deadline_s > 0 && trials->request->now() > trials->deadline_s);
}

bool shrink_trials_are_over(const struct shrink_trials *trials)
{
    return is_stopped(trials) || trials->try_count >= trials->request->tries_max;
}

void shrink_trials_show_progress(struct shrink_trials *trials)
{
    trials->request->on_progress(trials);
    trials->shown_s = trials->request->now();
}

struct race {
    struct runs runs; /* first: the pool's context is either */
    struct shrink_trials *trials;
    struct process_pool *pool;
    const char *const *texts;
    size_t next;             /* to be started */
    size_t first;            /* that fails alike, so far */
    struct shrink_job *jobs; /* owned; one a text */
};

static bool is_alike(const struct shrink_trials *trials, const struct shrink_report *report)
{
    if (trials->target.is_crash) {
        return report->has_failure && shrink_is_alike(&report->failure, &trials->target);
    }
    return report->is_complete && report->has_target;
}

/* Starts what may still matter, until all places are taken. */
static void start_some(struct race *race)
{
    struct shrink_trials *trials = race->trials;
    char note[PROCESS_NOTE_BYTES];
    while (process_pool_has_room(race->pool) && race->next < race->first) {
        size_t number = race->next;
        race->next += 1;
        const uint64_t hash = rp_table_hash(rp_view_text(race->texts[number]));
        race->jobs[number] = (struct shrink_job){.text = race->texts[number], .is_cut = true};
        if (sim_hash_set_contains(&trials->tried, hash)) {
            race->first = sim_hash_set_contains(&trials->alike, hash) ? number : race->first;
        } else if (process_pool_start(race->pool, &race->jobs[number], note) == 0) {
            trials->run_count += 1;
        }
    }
}

static bool end_one(void *context, const struct process_ended *ended)
{
    struct race *race = context;
    const struct shrink_job *job = ended->job;
    size_t number = (size_t)(job - race->jobs);
    struct shrink_report report;
    take_end(ended, &report);
    const uint64_t hash = rp_table_hash(rp_view_text(job->text));
    race->trials->run_count += report.control_count;
    (void)sim_hash_set_add(&race->trials->tried, sim_libc_alloc(), hash);
    if (is_alike(race->trials, &report)) {
        (void)sim_hash_set_add(&race->trials->alike, sim_libc_alloc(), hash);
        race->first = number < race->first ? number : race->first;
    }
    return true;
}

/* What stands behind the first one found needs no answer. */
static bool is_late(void *context, const void *job)
{
    const struct race *race = context;
    return (size_t)((const struct shrink_job *)job - race->jobs) > race->first;
}

size_t shrink_trials_first(struct shrink_trials *trials, const char *const *texts, size_t count)
{
    struct race race = {.runs.trials = trials, .trials = trials, .texts = texts, .first = count};
    race.jobs = sim_calloc(count, sizeof *race.jobs);
    race.pool = new_pool(&race.runs, trials->request->jobs, end_one);
    start_some(&race);
    while (process_pool_running(race.pool) > 0 && !is_stopped(trials)) {
        (void)process_pool_wait(race.pool, 0.2);
        process_pool_drop(race.pool, is_late);
        start_some(&race);
        if (trials->request->now() - trials->shown_s > 0.5) {
            shrink_trials_show_progress(trials);
        }
    }
    bool is_cut = process_pool_running(race.pool) > 0;
    process_pool_free(race.pool);
    free(race.jobs);
    /* Counted as if one after another, so that a bound on tries cuts at the same place whatever the
     * number of jobs. */
    trials->try_count += race.first < count ? race.first + 1 : count;
    return is_cut ? count : race.first;
}
