#include "sim/tools/search/known_defect.h"

#include <string.h>

#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "protocol/release_defects.h"
#include "sim/base/json_value.h"
#include "sim/base/process/pool.h"
#include "sim/base/text.h"
#include "sim/engine/trace.h"
#include "sim/run/run.h"

#define POLL_S       0.1
#define IN_TRANSIT_S 10  /* A copy with less lag was merely in transit when the scenario ended. */
#define STUCK_S      600 /* of real time; only a rerun that hangs takes this long */

#define FURTHER_SEEDS_MAX 40
#define CHI_SQUARED_MIN   7
#define UNANIMOUS_SEEDS   4 /* These suffice if the removal ends the harm in each of them. */
#define FUTILE_RUNS       5 /* A removal that has not helped is given up after this many harmed runs. */

/* The answer of a rerun about the violation is unclear if the rerun ended early, or had no result. */
enum answer { ANSWER_UNCLEAR, ANSWER_STAYS, ANSWER_GONE };

struct report {
    enum answer answer;
    uint64_t event_count;
    uint64_t cause_count; /* violations with the same cause */
    uint64_t reason_hash; /* of the text of the first of them at the examined place */
};

struct search {
    struct script_options script;
    const json_t *run, *violation; /* borrowed */
    const char *property, *place;  /* of `violation` */
    struct search_budget *budget;
    struct sim_world *world; /* in the process of a rerun */
    struct report report;    /* of the latest rerun */
    bool is_reason_only;     /* other violations of the same cause may stay */
    bool is_place_only;      /* violations of the same property at other places may stay */
    struct report original;  /* of a rerun with all defects; zero unless `is_reason_only` */
    bool is_unfinished;
};

static bool is_property(const char *name, enum sim_property property)
{
    return strcmp(name, sim_property_name(property)) == 0;
}

/* The scenario's own criteria share one property, so only their places and lines tell them apart. */
static bool is_same_cause(const struct search *search, const struct sim_violation *each)
{
    if (strcmp(each->property, search->property) != 0) {
        return false;
    }
    if (!is_property(each->property, SIM_PROP_SCENARIO_CHECK)) {
        return !search->is_place_only || strcmp(each->place, search->place) == 0;
    }
    return (sim_is_loss(each->place) && sim_is_loss(search->place)) ||
           (strcmp(each->place, search->place) == 0 &&
            sim_json_get_count(each->fields, "line") ==
                sim_json_get_count(search->violation, "line"));
}

/* Returns true if the examined violation can be the sign of a deletion of rows that had no effect. */
static bool may_show_deleted_rows(const struct search *search)
{
    const char *limit = sim_limit_at(search->place);
    if (limit != NULL) {
        return strcmp(limit, "wrong_rows") == 0 || strcmp(limit, "never_visible") == 0;
    }
    return sim_is_loss(search->place) ||
           (!is_property(search->property, SIM_PROP_SCENARIO_CHECK) &&
            sim_violation_rank(search->property, search->place) <= SIM_RANK_WRONG_RESULTS);
}

/* A broken guarantee can vanish while clients fare no better, as when a node without its files merely stays unready. It
 * is no help either if the missing copies only arrive after the final checks have ended the faults, or if queries
 * still return deleted rows. */
static bool has_same_harm(const struct search *search, const struct sim_result *rerun)
{
    const uint64_t lost_count = sim_json_get_count(json_object_get(search->run, "lost"), "count");
    const uint64_t missing_count =
        sim_json_get_count(json_object_get(search->run, "lag_seconds"), "missing");
    if (rerun->invisible_deletion_count > 0 && may_show_deleted_rows(search)) {
        return true;
    }
    if (is_property(search->property, SIM_PROP_KEPT)) {
        return lost_count > 0 && rerun->lost_count >= (search->is_reason_only ? lost_count : 1);
    }
    const struct sim_lag_statistics *copies = &rerun->lag.all;
    const bool are_late =
        copies->ends[SIM_LAG_AFTER_STORY] >= missing_count && copies->max_s > IN_TRANSIT_S;
    return is_property(search->property, SIM_PROP_READABLE) && missing_count > 0 &&
           (copies->ends[SIM_LAG_MISSING] > 0 || are_late);
}

static size_t count_violations(const json_t *run, const char *property)
{
    const json_t *rows = json_object_get(run, "violations");
    size_t count = 0;
    for (size_t index = 0; index < json_array_size(rows); index++) {
        count += strcmp(sim_json_get_text(json_array_get(rows, index), "property"), property) == 0;
    }
    return count;
}

/* Other violations are ignored, except a new timeout: the scenario may then have ended before the cause. A reason alone
 * is gone if no violation has its text, and the cause has fewer violations, since a text can merely change. */
static enum answer judge_rerun(struct search *search, const struct script_outcome *outcome)
{
    struct report *report = &search->report;
    if (outcome->end != SCRIPT_END_PASS && outcome->end != SCRIPT_END_FAIL) {
        return ANSWER_UNCLEAR;
    }
    enum answer answer = ANSWER_GONE;
    bool stays = false;
    for (size_t index = 0; index < outcome->result->violation_count; index++) {
        const struct sim_violation *each = &outcome->result->violations[index];
        if (is_same_cause(search, each)) {
            const uint64_t hash = rp_table_hash(rp_view_text(each->detail));
            if (report->reason_hash == 0 && strcmp(each->place, search->place) == 0) {
                report->reason_hash = hash;
            }
            report->cause_count += 1;
            stays |= hash == search->original.reason_hash ||
                     report->cause_count >= search->original.cause_count;
        } else if (is_property(each->property, SIM_PROP_LIVENESS) &&
                   count_violations(search->run, each->property) == 0) {
            answer = ANSWER_UNCLEAR;
        }
    }
    return stays || has_same_harm(search, outcome->result) ? ANSWER_STAYS : answer;
}

static void count_event(void *context, const struct sim_trace_record *record)
{
    struct search *search = context;
    search->report.event_count += record->sort == SIM_TRACE_EVENT;
    if (search->report.event_count > search->budget->event_count) {
        sim_world_interrupt(search->world);
    }
}

/* A rerun ends as soon as it shows the cause. */
static void note_violation(void *context, struct sim_world *world,
                           const struct sim_violation *violation)
{
    struct search *search = context;
    if (!search->is_reason_only && is_same_cause(search, violation)) {
        search->report.answer = ANSWER_STAYS;
        sim_world_interrupt(world);
    }
}

static void watch_world(void *context, struct sim_world *world)
{
    struct search *search = context;
    search->world = world;
    sim_trace_listen(sim_world_trace(world), &(struct sim_trace_listener){search, count_event});
    sim_world_watch_run(world,
                        &(struct sim_run_watch){.context = search, .violated = note_violation});
}

static int run_in_worker(void *context, void *job, int result_file)
{
    (void)job;
    struct search *search = context;
    struct script_outcome outcome;
    search->script.watch_context = search;
    search->script.world_begins = watch_world;
    sim_must_succeed(script_run_file(&search->script, &outcome));
    if (search->report.answer != ANSWER_STAYS) {
        search->report.answer = judge_rerun(search, &outcome);
    }
    process_report(result_file, &search->report, sizeof search->report);
    return 0;
}

static bool take_report(void *context, const struct process_ended *ended)
{
    struct search *search = context;
    uint64_t *left = &search->budget->event_count;
    search->is_unfinished |= !process_take_report(ended, &search->report, sizeof search->report) ||
                             search->report.event_count > *left;
    *left -= search->report.event_count < *left ? search->report.event_count : *left;
    return true;
}

/* A rerun is expected to need as many events as the original run. */
static bool may_run(struct search *search)
{
    const struct search_budget *budget = search->budget;
    search->is_unfinished |=
        budget->event_count < sim_json_get_count(search->run, "events") || budget->is_interrupted();
    return !search->is_unfinished;
}

static enum answer rerun(struct search *search, rp_defect_set removed)
{
    const struct process_pool_spec spec = {.jobs = 1,
                                           .kill_after_s = STUCK_S,
                                           .now = search->budget->now,
                                           .work = run_in_worker,
                                           .ended = take_report,
                                           .context = search};
    struct process_pool *pool = process_pool_new(&spec);
    char note[PROCESS_NOTE_BYTES];
    search->script.removed_defects = removed;
    search->report = (struct report){.answer = ANSWER_UNCLEAR};
    if (may_run(search) && process_pool_start(pool, search, note) == 0) {
        while (process_pool_running(pool) > 0 && may_run(search)) {
            (void)process_pool_wait(pool, POLL_S);
        }
    }
    process_pool_free(pool);
    return search->is_unfinished ? ANSWER_UNCLEAR : search->report.answer;
}

static bool is_gone_without(struct search *search, rp_defect_set defects)
{
    return rerun(search, defects) == ANSWER_GONE;
}

/* Returns the `count` most common defects of a set. */
static rp_defect_set first_of(rp_defect_set defects, unsigned count)
{
    rp_defect_set rest = defects;
    for (unsigned taken = 0; taken < count; taken++) {
        rest &= rest - 1;
    }
    return defects & ~rest;
}

/* Narrows down candidates whose removal ends the violation to a minimal set. Returns 0 if the search is unfinished. The
 * first step doubles the number of removals, so a common defect costs one rerun. */
static rp_defect_set find_causes(struct search *search, rp_defect_set candidates)
{
    unsigned enough = 1, too_few = 0;
    while (first_of(candidates, enough) != candidates &&
           !is_gone_without(search, first_of(candidates, enough))) {
        too_few = enough;
        enough *= 2;
    }
    /* Each bisection finds the last defect that is needed. The others that are needed precede it. */
    rp_defect_set causes = 0;
    do {
        while (enough - too_few > 1) {
            const unsigned middle = (too_few + enough) / 2;
            const bool is_gone = first_of(candidates, middle) == first_of(candidates, enough) ||
                                 is_gone_without(search, causes | first_of(candidates, middle));
            *(is_gone ? &enough : &too_few) = middle;
        }
        causes |= first_of(candidates, enough) & ~first_of(candidates, too_few);
        enough = too_few;
        too_few = 0;
    } while (enough > 0 && !is_gone_without(search, causes) && !search->is_unfinished);
    return search->is_unfinished ? 0 : causes;
}

/* Drops the defects that are needed only because the property would otherwise be violated in another way. */
static rp_defect_set drop_other_causes(struct search *search, rp_defect_set causes)
{
    rp_defect_set kept = causes;
    search->is_place_only = !search->is_reason_only;
    for (rp_defect_set rest = causes; rest != 0 && search->is_place_only; rest &= rest - 1) {
        const rp_defect_set others = kept & ~first_of(rest, 1);
        kept = others != 0 && is_gone_without(search, others) ? others : kept;
    }
    search->is_place_only = kept != causes;
    return kept;
}

/* Returns false if a side effect of the removals ends the violation, or if that cannot be ruled out. */
static bool passes_control(struct search *search, rp_defect_set causes)
{
    const rp_defect_set doubtful = rp_defects_needing_control(causes);
    return doubtful == 0 ||
           rerun(search, (causes & ~doubtful) | RP_DEFECTS_CONTROL) == ANSWER_STAYS;
}

/* Returns true if further seeds show that the removal of `defect`, in addition to `others`, makes the harm rarer. McNemar's
 * chi-squared test ignores the seeds whose two runs agree, so it also finds a defect that is one of several causes. */
static bool is_confirmed(struct search *search, rp_defect_set defect, rp_defect_set others)
{
    int better = 0, worse = 0, still_harmed = 0;
    for (int tried = 1; tried <= FURTHER_SEEDS_MAX; tried++) {
        search->script.seed += 1;
        const enum answer with = rerun(search, others), without = rerun(search, others | defect);
        better += with == ANSWER_STAYS && without == ANSWER_GONE;
        worse += with == ANSWER_GONE && without == ANSWER_STAYS;
        still_harmed += without == ANSWER_STAYS;
        const int saved = better - worse;
        if ((tried == UNANIMOUS_SEEDS && better == tried) ||
            (saved > 0 && saved * saved >= CHI_SQUARED_MIN * (better + worse))) {
            return true;
        }
        if (still_harmed >= FUTILE_RUNS && saved <= 0) {
            break;
        }
    }
    return false;
}

/* Any removal changes the timing of a run, and can thereby end a harm that it has nothing to do with. Each
 * defect must be confirmed, because the removal of the others alone leaves the violation. */
static bool are_confirmed(struct search *search, rp_defect_set causes)
{
    for (rp_defect_set rest = causes; rest != 0; rest &= rest - 1) {
        const rp_defect_set defect = first_of(rest, 1);
        if (!is_confirmed(search, defect, causes & ~defect)) {
            return false;
        }
    }
    return true;
}

static bool has_released_fix(size_t index, enum rp_release release, rp_version version)
{
    char note[RP_RELEASE_NOTE_BYTES];
    const char *fixed_in = rp_defect_fixed_in(index, release, version);
    return fixed_in != NULL && rp_release_resolve(rp_view_text(fixed_in), &release, note) &&
           rp_release_describe(release)->versions.preview_commit == NULL;
}

/* Returns the defects of the releases, and adds those with a released fix to `fixed`. A model may stand for several
 * versions, and the scenario may run any of them. */
static rp_defect_set defects_of(const json_t *releases, rp_defect_set *fixed)
{
    rp_defect_set defects = 0;
    for (size_t at = 0; at < json_array_size(releases); at++) {
        const char *name = json_string_value(json_array_get(releases, at));
        enum rp_release release = RP_RELEASE_CURRENT;
        char note[RP_RELEASE_NOTE_BYTES];
        if (name == NULL || !rp_release_resolve(rp_view_text(name), &release, note)) {
            continue;
        }
        const char *first = rp_release_describe(release)->versions.first;
        const rp_version oldest = rp_version_parse(rp_view_text(first != NULL ? first : name));
        for (size_t index = 0; rp_defect_at(index) != NULL; index++) {
            const rp_version version =
                rp_defect_is_in(index, release, oldest) ? oldest : RP_VERSION_LAST;
            if (rp_defect_is_in(index, release, version)) {
                defects |= RP_DEFECT_BIT(index);
                *fixed |= has_released_fix(index, release, version) ? RP_DEFECT_BIT(index) : 0;
            }
        }
    }
    return defects;
}

/* Returns defects whose removal ends the violation, or 0. Two kinds are included only if the others do not suffice:
 * harmful defaults, since the query gate also hides the harm of other defects, and removals with side effects. */
static rp_defect_set find_candidates(struct search *search, rp_defect_set present,
                                     rp_defect_set fixed)
{
    rp_defect_set in_code = present;
    for (size_t index = 0; rp_defect_at(index) != NULL; index++) {
        in_code &= ~(rp_defect_at(index)->fix_config != NULL ? RP_DEFECT_BIT(index) : 0);
    }
    const rp_defect_set candidates = is_gone_without(search, in_code) ? in_code : present;
    if (candidates == present && !is_gone_without(search, present)) {
        return 0;
    }
    if (fixed != 0 && is_gone_without(search, fixed)) {
        return fixed;
    }
    const rp_defect_set plain = candidates & ~rp_defects_needing_control(candidates);
    return is_gone_without(search, plain) ? plain : candidates;
}

/* Limits the search to the reason of the failure. Returns false if its cause has no other violation. */
static bool narrow_to_reason(struct search *search)
{
    if (count_violations(search->run, search->property) < 2) {
        return false;
    }
    search->is_reason_only = true;
    (void)rerun(search, 0);
    search->original = search->report;
    return search->original.cause_count >= 2;
}

static json_t *names_of(rp_defect_set defects)
{
    json_t *names = json_array();
    for (size_t index = 0; rp_defect_at(index) != NULL; index++) {
        if ((defects >> index & 1) != 0) {
            json_array_append_new(names, json_string(rp_defect_at(index)->name));
        }
    }
    return names;
}

static bool is_judged_by_lean_run(const char *property)
{
    bool is_judged =
        is_property(property, SIM_PROP_LAST_COPY) || is_property(property, SIM_PROP_SCENARIO_CHECK);
    for (enum sim_guarantee each = 0; each < SIM_GUARANTEE_COUNT; each += 1) {
        is_judged |= is_property(property, sim_guarantee_property(each));
    }
    return is_judged;
}

json_t *search_known_defects(const struct script_options *script, const json_t *run,
                             const json_t *violation, struct search_budget *budget)
{
    struct search search = {.script = *script,
                            .run = run,
                            .violation = violation,
                            .property = sim_json_get_text(violation, "property"),
                            .place = sim_json_get_text(violation, "place"),
                            .budget = budget};
    RP_ASSERT(script->log == NULL && script->record == NULL && script->world_begins == NULL);
    rp_defect_set fixed = 0;
    const rp_defect_set present = defects_of(json_object_get(run, "releases"), &fixed);
    /* Real processes, replayed decisions and a scenario from a pipe cannot be reproduced from the options alone. */
    if (present == 0 || script->driver != NULL || script->decisions_path != NULL ||
        (script->text == NULL && sim_text_is_special_file(script->path)) ||
        sim_is_unseen(search.place)) {
        return NULL;
    }
    search.script.is_lean |= is_judged_by_lean_run(search.property);
    rp_defect_set candidates = find_candidates(&search, present, fixed);
    if (candidates == 0 && narrow_to_reason(&search)) {
        candidates = find_candidates(&search, present, fixed);
    }
    const rp_defect_set causes =
        candidates == 0 ? 0 : drop_other_causes(&search, find_causes(&search, candidates));
    RP_ASSERT((causes & ~present) == 0);
    if (causes == 0 || !passes_control(&search, causes)) {
        return json_pack("{sb}", "is_unfinished", search.is_unfinished);
    }
    if (!are_confirmed(&search, causes) || search.is_unfinished) {
        return json_pack("{sb}", "is_unfinished", true);
    }
    return json_pack("{so so*}", "defects", names_of(causes), "is_partial",
                     search.is_reason_only || search.is_place_only ? json_true() : NULL);
}
