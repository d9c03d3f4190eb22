#include "sim/tools/check/sweeps.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/base/limit.h"
#include "sim/tools/search/known_defect.h"

#define DIAGNOSIS_EVENTS_MAX 20000000 /* for all reruns of one scenario */

struct sweeping {
    const struct preflight_host *host; /* borrowed */
    const json_t *sweep;               /* borrowed */
    json_t *swept;                     /* owned */
    uint64_t error_count;
};

/* The callbacks tick() and must_stop() have no context. */
static const struct sweeping *current;

/* The caller frees the path. */
static char *database_path(const char *folder, const char *side)
{
    return sim_format("%s/%s.db", folder, side);
}

/* ---- One sweep -------------------------------------------------------------------------------- */

static void note_error(void *context, const struct sweep_run *run)
{
    struct sweeping *sweeping = context;
    const int code = sweep_end_code(run->end);
    if (code != SCRIPT_END_PASS && code != SCRIPT_END_FAIL && sweeping->error_count++ == 0) {
        (void)json_object_set_new(sweeping->swept, "error",
                                  json_pack("{sO? sO? sb}", "reason",
                                            json_object_get(run->result, "error"), "reproduce",
                                            json_object_get(run->result, "repeat"), "is_in_input",
                                            code == SCRIPT_END_ERROR));
    }
}

static void tick(const struct sweep_state *state)
{
    current->host->show_progress(sim_json_get_text(current->sweep, "name"),
                                 sim_json_get_count(current->sweep, "earlier_runs") + state->ran,
                                 (double)(state->found + state->ran) / (double)state->planned);
}

static char *dump_and_release(json_t *value)
{
    char *text = sim_must(json_dumps(value, JSON_COMPACT));
    json_decref(value);
    return text;
}

/* Opens a side's database with the identity that `replisim sweep` has with the same options. */
static int open_database(const struct sweeping *sweeping, struct sweep_drive_spec *spec,
                         char note_out[SWEEP_NOTE_BYTES])
{
    const struct preflight_sweeps *sweeps = &sweeping->host->sweeps;
    const struct script_options *script = &spec->script;
    json_t *params = json_array();
    for (size_t index = 0; index < script->set_count; index += 1) {
        (void)json_array_append_new(params, sim_json_text(script->sets[index]));
    }
    const char *digest = sim_json_get_text(script->manifests, "digest_with_releases");
    (void)json_array_append_new(params, json_sprintf("--manifests digest:%s", digest));
    char *params_json = dump_and_release(params);
    char *scenarios_json = dump_and_release(json_pack(
        "[{so so ss si}]", "path", sim_json_text(spec->sources->path), "name",
        sim_json_text(spec->plan->scenarios->name), "digest", spec->sources->digest, "weight", 1));
    const struct sweep_identity identity = {
        .program = sweeps->version,
        .scenarios_json = scenarios_json,
        .params_json = params_json,
        .seed_first = spec->plan->seed_first,
        .seed_last = spec->plan->seed_last,
        .shard_count = 1,
    };
    char *path = database_path(sweeps->folder, sim_json_get_text(sweeping->sweep, "side"));
    const int status = sweep_db_open(path, &identity, SWEEP_DB_FORCE, &spec->db, note_out);
    free(path);
    free(scenarios_json);
    free(params_json);
    return status;
}

/* Makes the runs of `spec` that neither the side's database nor the cache has. */
static struct sweep_state drive(struct sweeping *sweeping, struct sweep_drive_spec *spec,
                                char note_out[SWEEP_NOTE_BYTES])
{
    if (open_database(sweeping, spec, note_out) != SWEEP_OK) {
        return (struct sweep_state){.stop = SWEEP_STOP_BROKEN};
    }
    spec->budget_s = sweeping->host->deadline_s - spec->clockwork->now();
    current = sweeping;
    struct sweep_state state = sweep_drive(spec, note_out);
    current = NULL;
    const double runs_per_s = state.elapsed_s > 0 ? (double)state.ran / state.elapsed_s : 0;
    if (state.stop != SWEEP_STOP_BROKEN &&
        sweep_db_finish(spec->db, state.elapsed_s, runs_per_s, state.stop == SWEEP_STOP_COMPLETE,
                        note_out) != SWEEP_OK) {
        state.stop = SWEEP_STOP_BROKEN;
    }
    if (sweep_db_close(spec->db, note_out) != SWEEP_OK) {
        state.stop = SWEEP_STOP_BROKEN;
    }
    return state;
}

/* The scenario of a sweep, and the options of its runs. */
struct inputs {
    struct sweep_source source;
    const char **sets; /* owned */
    struct script_options script;
};

static void inputs_init(struct inputs *inputs, const struct preflight_sweeps *sweeps,
                        const json_t *sweep)
{
    const json_t *own = json_object_get(sweep, "sets");
    const size_t count = sweeps->set_count + json_array_size(own);
    inputs->sets = sim_calloc(count + 1, sizeof *inputs->sets);
    for (size_t index = 0; index < count; index += 1) {
        inputs->sets[index] =
            index < sweeps->set_count
                ? sweeps->sets[index]
                : json_string_value(json_array_get(own, index - sweeps->set_count));
    }
    sweep_source_read(sim_json_get_text(sweep, "source"), &inputs->source);
    free(inputs->source.path);
    inputs->source.path = sim_copy_text(sim_json_get_text(sweep, "path"));
    inputs->source.load = json_object_get(sweep, "load");
    inputs->script = (struct script_options){
        .path = inputs->source.path,
        .text = inputs->source.text,
        .sets = inputs->sets,
        .set_count = count,
        .manifests = json_object_get(sweeps->supplies, sim_json_get_text(sweep, "manifests")),
    };
}

static void inputs_clear(struct inputs *inputs)
{
    sweep_source_clear(&inputs->source);
    free(inputs->sets);
}

json_t *preflight_sweep(const struct preflight_host *host, const json_t *sweep)
{
    static const char *const stop_names[] = {[SWEEP_STOP_BUDGET] = "budget",
                                             [SWEEP_STOP_INTERRUPTED] = "signal",
                                             [SWEEP_STOP_BROKEN] = NULL};
    struct inputs inputs;
    inputs_init(&inputs, &host->sweeps, sweep);
    const struct sweep_scenario scenario = {inputs.source.path, sim_json_get_text(sweep, "name"),
                                            .weight = 1};
    const struct sweep_plan plan = {
        &scenario, 1, .seed_first = sim_json_get_count(sweep, "first_seed"),
        .seed_last = sim_json_get_count(sweep, "seeds"), .shard_count = 1};
    struct sweeping sweeping = {host, sweep, .swept = json_object()};
    struct sweep_drive_spec spec = {
        .plan = &plan,
        .sources = &inputs.source,
        .script = inputs.script,
        .jobs = host->jobs,
        .timeout_s = host->timeout_s,
        .is_resumed = true,
        .cache = host->cache,
        .clockwork = host->clockwork,
        .context = &sweeping,
        .ran = note_error,
        .tick = tick,
    };
    char note[SWEEP_NOTE_BYTES];
    const struct sweep_state state = drive(&sweeping, &spec, note);
    inputs_clear(&inputs);
    const struct sim_json_member members[] = {
        {"runs", sim_json_count(state.ran)},
        {"error_count", sim_json_count(sweeping.error_count)},
        {"stopped_by", sim_json_text(stop_names[state.stop])},
        {"fatal_error", state.stop == SWEEP_STOP_BROKEN ? sim_json_text(note) : NULL},
        {0},
    };
    return sim_json_set(sweeping.swept, members);
}

json_t *preflight_import_supply(const struct preflight_sweeps *sweeps, const json_t *objects,
                                const struct import_options *given,
                                struct import_result *result_out)
{
    struct import_options options = *given;
    json_t *texts = json_array();
    for (size_t index = 0; index < sweeps->set_count; index += 1) {
        (void)json_array_append_new(texts, json_string_nocheck(sweeps->sets[index]));
    }
    options.sets = texts;
    options.volumes = NULL; /* `run` could not reproduce it. */
    json_t *supply = import_supply_of_objects(objects, &options, result_out);
    json_decref(texts);
    return supply;
}

json_t *preflight_add_manifests(const struct preflight_host *host, const json_t *manifests)
{
    struct import_result result;
    json_t *supply = preflight_import_supply(&host->sweeps, json_object_get(manifests, "objects"),
                                             host->import_options, &result);
    json_t *digest = json_incref(json_object_get(supply, "digest_with_releases"));
    (void)json_object_set_new(host->sweeps.supplies, sim_json_get_text(manifests, "name"), supply);
    return digest != NULL ? digest : json_null();
}

/* ---- The results ------------------------------------------------------------------------------ */

struct lookup {
    const struct script_options *script; /* borrowed */
    json_t *result;                      /* owned */
};

static bool keep_if_wanted(void *context, const struct sweep_run *run)
{
    struct lookup *lookup = context;
    if (run->seed == lookup->script->seed && strcmp(run->path, lookup->script->path) == 0) {
        lookup->result = json_deep_copy(run->result);
    }
    return lookup->result == NULL;
}

/* Returns the result of a run on the new manifests, or NULL if it cannot be read. */
static json_t *find_result(const struct preflight_sweeps *sweeps,
                           const struct script_options *script)
{
    char note[SWEEP_NOTE_BYTES], *path = database_path(sweeps->folder, "new");
    struct lookup lookup = {script, NULL};
    struct sweep_db *db;
    if (sweep_db_skim(path, &db, note) == SWEEP_OK) {
        const int status = sweep_db_each(db, keep_if_wanted, &lookup, note);
        RP_ASSERT(status == SWEEP_OK || lookup.result == NULL);
        (void)sweep_db_close(db, note);
    }
    free(path);
    return lookup.result;
}

static bool must_stop(void)
{
    const struct preflight_host *host = current->host;
    return host->clockwork->is_interrupted() || host->clockwork->now() >= host->deadline_s;
}

/* Returns what search_known_defects finds for a run that exceeds the limit, or NULL. */
static json_t *find_defects(const struct preflight_host *host, const struct inputs *inputs,
                            const char *limit_text)
{
    struct sim_limit limit;
    json_t *run = sim_limit_parse(limit_text, &limit, (char[SIM_LIMIT_NOTE_BYTES]){0})
                      ? find_result(&host->sweeps, &inputs->script)
                      : NULL;
    if (run == NULL) {
        return NULL;
    }
    char *place = sim_limit_place(limit.measure);
    json_t *violation = json_pack("{ss ss}", "property", sim_property_name(SIM_PROP_SCENARIO_CHECK),
                                  "place", place);
    struct search_budget budget = {host->clockwork->now, must_stop, DIAGNOSIS_EVENTS_MAX};
    struct script_options script = inputs->script;
    script.own_limit = &limit;
    const struct sweeping sweeping = {.host = host};
    current = &sweeping;
    json_t *found = search_known_defects(&script, run, violation, &budget);
    current = NULL;
    json_decref(violation);
    json_decref(run);
    free(place);
    return found;
}

json_t *preflight_examine(const struct preflight_host *host, const json_t *sweep)
{
    struct inputs inputs;
    inputs_init(&inputs, &host->sweeps, sweep);
    inputs.script.seed = sim_json_get_count(sweep, "seed");
    json_t *arguments = script_arguments(&inputs.script);
    json_t *found = find_defects(host, &inputs, sim_json_get_text(sweep, "limit"));
    found = found != NULL ? found : json_object();
    (void)json_object_set(found, "arguments", json_object_get(arguments, "text"));
    json_decref(arguments);
    inputs_clear(&inputs);
    return found;
}

static json_t *list_database(const struct preflight_sweeps *sweeps, const char *side)
{
    char *path = database_path(sweeps->folder, side);
    json_t *list = json_pack("[o]", json_string_nocheck(path));
    free(path);
    return list;
}

json_t *preflight_report(const struct preflight_host *host, const json_t *options)
{
    const bool is_compared = json_is_true(json_object_get(options, "is_compared"));
    json_t *request =
        json_pack("{so so sO sO sO s[] sf ss sb}", "paths",
                  list_database(&host->sweeps, sim_json_get_text(options, "side")), "against",
                  is_compared ? list_database(&host->sweeps, "old") : json_array(), "names",
                  json_object_get(options, "names"), "gates", json_object_get(options, "gates"),
                  "accepts", json_object_get(options, "accepts"), "limits", "fresh_s", 1.0, "form",
                  "terminal", "is_for_check", true);
    json_t *outcome = NULL;
    struct sim_builder error = {0};
    if (host->sweeps.make_report(request, &outcome, &error) != 0) {
        outcome = json_pack("{so}", "refusal", sim_json_text(error.bytes));
    }
    sim_builder_clear(&error);
    json_decref(request);
    return outcome;
}

int preflight_save_sweeps(const struct preflight_sweeps *sweeps, const char *folder,
                          char note_out[SWEEP_NOTE_BYTES])
{
    static const char *const sides[] = {"old", "new"};
    int status = SWEEP_OK;
    for (size_t index = 0; sweeps->folder != NULL && status == SWEEP_OK && index < 2; index += 1) {
        char *source = database_path(sweeps->folder, sides[index]);
        char *target = database_path(folder, sides[index]);
        if (path_is_file(source)) {
            status = sweep_db_copy(source, target, note_out);
        }
        free(target);
        free(source);
    }
    return status;
}
