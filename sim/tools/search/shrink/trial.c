#include "sim/tools/search/shrink/trial.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "reports/run/remarks.h"
#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/engine/trace.h"
#include "sim/result/expect.h"
#include "sim/result/failure.h"
#include "sim/run/run.h"
#include "sim/script/script.h"
#include "sim/tools/search/shrink/mechanism.h"

/* Appends the words that name a node, such as "reader-2". Paths are skipped, because shrinking renumbers files. */
static void append_node_names(struct sim_builder *check, const char *text)
{
    static const char letters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_/";
    for (const char *word = text; *word != '\0';) {
        const size_t length = strspn(word, letters);
        size_t stem = length;
        while (stem > 0 && isdigit((unsigned char)word[stem - 1])) {
            stem -= 1;
        }
        const bool is_numbered = stem > 1 && stem < length && word[stem - 1] == '-';
        const bool has_extension = word[length] == '.' && isalpha((unsigned char)word[length + 1]);
        const bool is_path = has_extension || memchr(word, '/', length) != NULL;
        if (is_numbered && isalpha((unsigned char)word[0]) && !is_path) {
            sim_builder_format(check, " %.*s", (int)length, word);
        }
        word += length > 0 ? length : 1;
    }
}

/* Returns the cause of a scenario's own failure without its numbers, which shrinking changes. It keeps the nodes that
 * the scenario's own text names, since one line can check several nodes. The caller frees it. */
static char *check_of(const json_t *fields)
{
    char *cause = sim_failure_cause(fields);
    struct sim_builder check = {0};
    for (const char *at = cause; *at != '\0'; at += 1) {
        if (!isdigit((unsigned char)(*at == '.' ? at[1] : *at))) {
            sim_builder_append(&check, rp_view_make(at, 1));
        }
    }
    free(cause);
    if (json_object_get(fields, "wait") == NULL) {
        append_node_names(&check, sim_json_get_text(fields, "message"));
    } else if (strcmp(sim_json_get_text(fields, "wait"), "condition") == 0) {
        append_node_names(&check, sim_json_get_text(fields, "awaited"));
    }
    sim_failure_append_failing(fields, &check);
    return sim_builder_take(&check);
}

bool shrink_is_target(const json_t *target, const char *property, const char *place,
                      const json_t *fields)
{
    char *check = check_of(fields);
    const bool is_target = strcmp(property, sim_json_get_text(target, "property")) == 0 &&
                           strcmp(place, sim_json_get_text(target, "place")) == 0 &&
                           strcmp(check, sim_json_get_text(target, "check")) == 0;
    free(check);
    return is_target;
}

/* ---- Watching the run ------------------------------------------------------------------------- */

struct watched {
    const json_t *target;
    bool is_cut; /* The run ends when it fails as the target. */
    struct sim_world *world;
    uint64_t record_count, record_max;
    struct shrink_mechanisms mechanisms;
    const struct shrink_observer *observer; /* may be NULL */
};

/* What is seen stays seen: the rest of the run has nothing to add. */
static void on_violated(void *context, struct sim_world *world,
                        const struct sim_violation *violation)
{
    const struct watched *watched = context;
    /* A run that is interrupted during set-up has no result. */
    if (violation->time_ns > 0 && shrink_is_target(watched->target, violation->property,
                                                   violation->place, violation->fields)) {
        sim_world_interrupt(world);
    }
}

/* What grows out of bounds is no smaller scenario. Counted, not timed: everywhere the same. */
static void on_record(void *context, const struct sim_trace_record *record)
{
    struct watched *watched = context;
    watched->record_count += record->sort == SIM_TRACE_EVENT;
    shrink_mechanisms_see(&watched->mechanisms, watched->world, record);
    if (watched->record_max != 0 && watched->record_count > watched->record_max) {
        sim_world_interrupt(watched->world);
    }
}

static void world_begins(void *context, struct sim_world *world)
{
    struct watched *watched = context;
    watched->world = world;
    watched->record_count = 0;
    sim_trace_listen(sim_world_trace(world), &(struct sim_trace_listener){watched, on_record});
    if (watched->observer != NULL) {
        watched->observer->begin(watched->observer->context, world);
    }
    if (watched->is_cut) {
        struct sim_run_watch watch = {.context = watched, .violated = on_violated};
        sim_world_watch_run(world, &watch);
    }
}

/* ---- Facts ------------------------------------------------------------------------------------ */

static json_t *violation_json(const struct sim_violation *violation, const struct watched *watched)
{
    const char *place = violation->place, *detail = violation->detail;
    const json_t *fields = violation->fields;
    const bool has_position = json_object_get(fields, "file") != NULL;
    char *check = check_of(fields);
    json_t *facts = json_pack(
        "{ss ss so sb ss? sb sf so so? so so sb sb sO?}", "property", violation->property, "place",
        place, "check", json_string_nocheck(check), "is_loss", sim_is_loss(place), "limit",
        sim_limit_at(place), "is_target",
        shrink_is_target(watched->target, violation->property, place, fields), "time_s",
        (double)violation->time_ns / 1e9, "node", json_string_nocheck(violation->node), "pod",
        json_string_nocheck(violation->pod), "detail", sim_json_text(detail), "message",
        sim_json_text(has_position ? sim_json_get_text(fields, "message") : detail), "final_checks",
        violation->is_in_final_checks, "is_of_arc",
        violation->has_release && violation->release != RP_RELEASE_CURRENT, "mechanism",
        shrink_mechanism_of(&watched->mechanisms, violation));
    const enum sim_rank rank = sim_violation_rank(violation->property, place);
    json_object_update_new(facts,
                           json_pack("{ss si sb ss*}", "rank", sim_rank_name(rank), "rank_index",
                                     rank, "is_expected", violation->is_awaited, "known_in",
                                     sim_violation_known_in(violation)));
    json_object_set_new(facts, "subjects",
                        sim_subjects_json(&violation->subjects, json_string_nocheck));
    free(check);
    return facts;
}

/* Returns the values of `expect.at_most` with which a scenario is judged as this run was. */
static json_t *limits_json(const struct sim_expect *expect, const struct sim_result *result)
{
    json_t *limits = json_pack("{ss* ss*}", "lost", expect->allows_lost ? "any" : NULL,
                               "never_visible", expect->allows_never_visible ? "any" : NULL);
    for (enum sim_measure measure = 0; measure < SIM_MEASURE_COUNT; measure += 1) {
        if (expect->at_most[measure].text[0] != '\0') {
            json_object_set_new(limits, sim_measure_name(measure),
                                json_string_nocheck(expect->at_most[measure].text));
        }
    }
    /* In a scenario, the command line's limit on `unregistered` would replace the default that failed this run. */
    const size_t count = result->violation_count;
    if (count > 0 && result->violations[count - 1].is_default && !expect->allows_never_visible) {
        (void)json_object_del(limits, sim_measure_name(SIM_MEASURE_UNREGISTERED));
    }
    return limits;
}

static json_t *result_json(const struct script_outcome *outcome, const struct watched *watched)
{
    const struct sim_result *result = outcome->result;
    json_t *violations = json_array(), *losses = json_array();
    for (size_t row = 0; row < result->violation_count; row += 1) {
        if (!result->violations[row].is_tolerated) {
            json_t *violation = violation_json(&result->violations[row], watched);
            json_object_set_new(violation, "index", sim_json_count(row));
            json_array_append_new(violations, violation);
        }
    }
    for (size_t row = 0; row < result->lost_listed_count; row += 1) {
        const struct sim_lost *lost = &result->lost[row];
        json_array_append_new(
            losses, json_pack("{so ss so so so? sf}", "path", json_string_nocheck(lost->path),
                              "cause", lost->cause, "reason", json_string_nocheck(lost->reason),
                              "node", json_string_nocheck(lost->node), "pod",
                              json_string_nocheck(lost->pod), "time_s", lost->time_s));
    }
    struct report_remarks remarks = {0};
    json_t *stored = sim_result_remarks(result);
    report_remarks_add(&remarks, "", stored);
    json_t *facts = json_pack(
        "{so so so so sf sO? so so?}", "violations", violations, "losses", losses, "limits",
        limits_json(&outcome->expect, result), "lost_count", sim_json_count(result->lost_count),
        "virtual_s", result->virtual_seconds, "no_leader", result->no_leader, "remarks",
        report_remarks_document(&remarks), "config",
        result->config_json != NULL ? json_loads(result->config_json, 0, NULL) : NULL);
    json_object_set_new(facts, "has_warned_of_cause", json_boolean(result->has_warned_of_cause));
    json_object_set_new(facts, "samples",
                        json_pack("{sO* sO* sO* sO*}", "copy",
                                  json_array_get(result->lag.slow_copies, 0), "write",
                                  result->visible.slowest, "staleness", result->lag.staleness,
                                  "service", result->service));
    report_remarks_clear(&remarks);
    json_decref(stored);
    return facts;
}

/* A text has its parameters built in. `explain` still applies the command line's limits to it. */
static void run_text(const struct shrink_request *request, struct script_options options,
                     struct script_outcome *outcome_out)
{
    const bool is_first = options.text == NULL, has_limits = is_first || request->is_faults_only;
    const char **sets = (const char **)sim_calloc(request->set_count + 1, sizeof *sets);
    for (size_t index = 0; has_limits && index < request->set_count; index += 1) {
        const char *set = request->sets[index];
        if (is_first || strncmp(set, SCRIPT_SET_LIMIT, strlen(SCRIPT_SET_LIMIT)) == 0) {
            sets[options.set_count++] = set;
        }
    }
    options.path = request->path;
    options.seed = request->seed;
    options.sets = sets;
    options.manifests = request->manifests;
    options.withouts = request->withouts;
    options.without_count = request->without_count;
    options.is_no_loss = has_limits && request->is_no_loss;
    sim_must_succeed(script_run_file(&options, outcome_out));
    free((void *)sets);
}

void shrink_simulate(lua_State *lua, const struct shrink_observer *observer)
{
    static const char *const ends[] = {"pass", "fail", "error", "broken", "inconclusive"};
    const struct shrink_system *system = shrink_system_of(lua);
    json_t *job = sim_lua_to_json(lua);
    struct script_outcome outcome;
    RP_ASSERT(system->course != NULL); /* Only workers simulate. */
    struct watched watched = {.target = json_object_get(job, "target"),
                              .is_cut = json_is_true(json_object_get(job, "is_cut")),
                              .record_max = sim_json_get_count(job, "record_max"),
                              .mechanisms = {.course = system->course},
                              .observer = observer};
    run_text(system->request,
             (struct script_options){.text = json_string_value(json_object_get(job, "text")),
                                     .record = system->record,
                                     .watch_context = &watched,
                                     .world_begins = world_begins},
             &outcome);
    json_t *facts =
        json_pack("{ss so sI so so?}", "ending", ends[outcome.end], "error",
                  json_string_nocheck(outcome.error), "course", (json_int_t)*system->course,
                  "record_count", sim_json_count(watched.record_count), "result",
                  outcome.result != NULL ? result_json(&outcome, &watched) : NULL);
    if (outcome.result != NULL && watched.target == NULL && system->request->is_faults_only) {
        json_object_set_new(facts, "members", sim_result_members(outcome.result));
    }
    shrink_mechanisms_clear(&watched.mechanisms);
    if (observer != NULL) {
        observer->end(observer->context);
    }
    if (json_is_true(json_object_get(job, "is_followed"))) {
        script_outcome_clear(&outcome); /* Otherwise the process ends, which is faster. */
    }
    sim_lua_push_json(lua, facts);
    json_decref(facts);
    json_decref(job);
}
