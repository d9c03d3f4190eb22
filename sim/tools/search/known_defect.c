#include "sim/tools/search/known_defect.h"

#include <string.h>

#include "protocol/base/panic.h"
#include "protocol/release_defects.h"
#include "sim/base/json_value.h"
#include "sim/base/process/pool.h"

#define POLL_S  0.1
#define STUCK_S 60 /* A rerun uses no CPU time while it waits for a scenario from a pipe. */

/* The answer of a rerun about the violation is unclear if the rerun ended early, or had no result. */
enum answer { ANSWER_UNCLEAR, ANSWER_STAYS, ANSWER_GONE };

struct report {
    enum answer answer;
    bool has_skipped_hostile;
};

struct search {
    struct script_options script;
    const char *property, *place; /* borrowed */
    const struct search_budget *budget;
    struct report report; /* of the latest rerun */
    double spent_s;       /* before the latest rerun */
    bool is_unfinished;
};

/* The scenario's own criteria share one property, so only their places tell them apart. */
static enum answer judge_rerun(const struct search *search, const struct script_outcome *outcome)
{
    if (outcome->end != SCRIPT_END_PASS && outcome->end != SCRIPT_END_FAIL) {
        return ANSWER_UNCLEAR;
    }
    const bool is_own = strcmp(search->property, sim_property_name(SIM_PROP_SCENARIO_CHECK)) == 0;
    enum answer answer = ANSWER_GONE;
    for (size_t index = 0; index < outcome->result->violation_count; index++) {
        const struct sim_violation *each = &outcome->result->violations[index];
        const bool is_same_place = strcmp(each->place, search->place) == 0 ||
                                   (sim_is_loss(each->place) && sim_is_loss(search->place));
        if (strcmp(each->property, search->property) == 0 && (!is_own || is_same_place)) {
            return ANSWER_STAYS;
        }
        if (strcmp(each->property, sim_property_name(SIM_PROP_LIVENESS)) == 0) {
            answer = ANSWER_UNCLEAR;
        }
    }
    return answer;
}

static int run_in_worker(void *context, void *job, int result_file)
{
    (void)job;
    const struct search *search = context;
    search->budget->end_after(search->budget->limit_s - search->spent_s);
    struct script_outcome outcome;
    sim_must_succeed(script_run_file(&search->script, &outcome));
    const struct report report = {judge_rerun(search, &outcome), outcome.has_skipped_hostile};
    process_report(result_file, &report, sizeof report);
    return 0;
}

static bool take_report(void *context, const struct process_ended *ended)
{
    struct search *search = context;
    search->is_unfinished |= !process_take_report(ended, &search->report, sizeof search->report);
    return true;
}

static bool has_time(struct search *search)
{
    const struct search_budget *budget = search->budget;
    search->spent_s = budget->spent_s();
    search->is_unfinished |= search->spent_s >= budget->limit_s || budget->is_interrupted();
    return !search->is_unfinished;
}

static enum answer rerun(struct search *search)
{
    const struct process_pool_spec spec = {.jobs = 1,
                                           .kill_after_s = STUCK_S,
                                           .now = search->budget->now,
                                           .work = run_in_worker,
                                           .ended = take_report,
                                           .context = search};
    struct process_pool *pool = process_pool_new(&spec);
    char note[PROCESS_NOTE_BYTES];
    search->report = (struct report){ANSWER_UNCLEAR, false};
    if (has_time(search) && process_pool_start(pool, search, note) == 0) {
        while (process_pool_running(pool) > 0 && has_time(search)) {
            (void)process_pool_wait(pool, POLL_S);
        }
    }
    process_pool_free(pool);
    return search->report.answer;
}

static bool is_gone_without(struct search *search, rp_defect_set defects)
{
    search->script.removed_defects = defects;
    return rerun(search) == ANSWER_GONE;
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

/* Returns a minimal set of the candidates whose removal ends the violation, or 0. The first step doubles the number of
 * removals until it has ended, so a common defect costs one rerun and an unknown cause only a few. */
static rp_defect_set find_causes(struct search *search, rp_defect_set candidates)
{
    unsigned enough = 1, too_few = 0;
    while (!is_gone_without(search, first_of(candidates, enough))) {
        if (first_of(candidates, enough) == candidates || search->is_unfinished) {
            return 0;
        }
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

/* Returns false if a side effect of the removals ends the violation, or if that cannot be ruled out. */
static bool passes_control(struct search *search, rp_defect_set causes)
{
    const rp_defect_set doubtful = rp_defects_needing_control(causes);
    search->script.removed_defects = (causes & ~doubtful) | RP_DEFECTS_CONTROL;
    return doubtful == 0 || rerun(search) == ANSWER_STAYS;
}

/* Returns the defects that can cause harm of a rank, by the symptoms that `check` knows for them. */
static rp_defect_set likely_defects(enum sim_rank rank)
{
    static const char *const SYMPTOMS[SIM_RANK_COUNT][5] = {
        [SIM_RANK_DATA_LOST] = {"unregistered", "lost"},
        [SIM_RANK_WRONG_RESULTS] = {"unregistered", "incomplete", "visible", "no_leader"},
        [SIM_RANK_UNAVAILABLE] = {"stuck", "no_reader", "no_writer", "no_leader"},
    };
    rp_defect_set defects = 0;
    for (size_t index = 0; rp_defect_at(index) != NULL; index++) {
        for (const char *const *symptom = SYMPTOMS[rank]; *symptom != NULL; symptom++) {
            defects |= strstr(rp_defect_at(index)->explains, *symptom) != NULL ? 1U << index : 0;
        }
    }
    return defects;
}

/* A model may stand for several versions, and the scenario may run any of them. */
static rp_defect_set defects_of(const json_t *releases)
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
            defects |= rp_defect_is_in(index, release, oldest) ? 1U << index : 0;
            defects |= rp_defect_is_in(index, release, RP_VERSION_LAST) ? 1U << index : 0;
        }
    }
    return defects;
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

json_t *search_known_defects(const struct script_options *script, const json_t *violation,
                             const json_t *releases, const struct search_budget *budget)
{
    struct search search = {.script = *script,
                            .property = sim_json_get_text(violation, "property"),
                            .place = sim_json_get_text(violation, "place"),
                            .budget = budget};
    RP_ASSERT(script->log == NULL && script->record == NULL && script->world_begins == NULL);
    const rp_defect_set present = defects_of(releases);
    /* Neither real processes nor replayed decisions can be reproduced from the options alone. */
    if (present == 0 || script->driver != NULL || script->decisions_path != NULL ||
        sim_is_unseen(search.place)) {
        return NULL;
    }
    const rp_defect_set candidates =
        present & likely_defects(sim_violation_rank(search.property, search.place));
    const rp_defect_set causes = candidates != 0 ? find_causes(&search, candidates) : 0;
    RP_ASSERT((causes & ~candidates) == 0);
    if (causes != 0 && passes_control(&search, causes)) {
        return json_pack("{so}", "defects", names_of(causes));
    }
    if (json_is_string(json_object_get(violation, "known_in"))) {
        search.script.removed_defects = 0;
        search.script.skips_hostile = true;
        if (rerun(&search) == ANSWER_STAYS && search.report.has_skipped_hostile) {
            return json_pack("{sb}", "is_unrelated", true);
        }
    }
    return json_pack("{sb}", "is_unfinished", search.is_unfinished && candidates != 0);
}
