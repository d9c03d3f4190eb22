#include "sim/cli/commands/check_sweeps.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/base/process/temporary.h"
#include "sim/cli/common/ownership.h"
#include "sim/tools/search/known_defect.h"
#include "sim/tools/search/sweep/cache.h"

#define DIAGNOSIS_EVENTS_MAX 20000000 /* for all reruns of one scenario */

/* ---- The inputs ------------------------------------------------------------------------------- */

/* Appends a scenario to `files`. Returns false after printing an error. */
static bool read_scenario(const char *path, json_t *files)
{
    struct script_about about;
    cli_watch_script(path);
    bool is_read = script_read_about(path, &about) == 0;
    cli_watch_end();
    if (!is_read) {
        (void)cli_error("%s", about.error);
    }
    for (size_t index = 0; is_read && index < json_array_size(files); index += 1) {
        const json_t *other = json_array_get(files, index);
        is_read = strcmp(sim_json_get_text(other, "name"), about.name) != 0 ||
                  cli_refuse("two scenarios are named %s: %s and %s", about.name,
                             sim_json_get_text(other, "path"), path);
    }
    if (is_read) {
        (void)json_array_append_new(files,
                                    json_pack("{so so so?}", "name", sim_json_text(about.name),
                                              "path", json_string_nocheck(path), "params",
                                              json_loads(about.params_json, 0, NULL)));
    }
    script_about_clear(&about);
    return is_read;
}

/* Skips the scenarios that a check wrote into --out, and refuses any other there. Returns false after printing an error. */
static bool find_scenarios(struct cli_check_sweeps *sweeps, const char *out)
{
    struct path_list found = {0};
    bool is_good = cli_scenarios_find(&found, sweeps->folder);
    for (size_t index = 0; is_good && index < found.count; index += 1) {
        const char *path = found.items[index], *name = path_name(path);
        if (!cli_is_same_file(cli_keep(sim_format("%.*s.", (int)(name - path), path)), out)) {
            path_list_add(&sweeps->paths, path);
        } else if (cli_folder_has_foreign(out, name)) {
            is_good =
                cli_refuse("--out %s: holds the scenario %s; choose another directory", out, path);
        }
    }
    path_list_clear(&found);
    return is_good && ((sweeps->paths.count > 0 && !cli_is_same_file(sweeps->folder, out)) ||
                       cli_refuse("--out %s: holds the scenarios; choose another directory", out));
}

static bool open_cache_folder(struct cli_check_sweeps *sweeps, const char *out)
{
    if (!cli_folder_check(sweeps->cache_folder, "") || !cli_folder_make(sweeps->cache_folder)) {
        return false;
    }
    /* A scenario may read any file of its folder, but the edit of another scenario must not affect it. */
    struct path_list omitted = {0};
    for (size_t index = 0; index < sweeps->paths.count; index += 1) {
        path_list_add(&omitted, sweeps->paths.items[index]);
    }
    path_list_add(&omitted, sweeps->cache_folder);
    path_list_add(&omitted, out != NULL ? out : "");
    sweeps->shared_digest = sweep_cache_digest_files(sweeps->folder, &omitted);
    path_list_clear(&omitted);
    return true;
}

static bool make_work_folder(struct cli_check_sweeps *sweeps)
{
    char *path = sim_format("%s/replisim-sweeps-XXXXXX", process_temporary_root());
    sweeps->work_folder = cli_keep(path);
    return process_temporary_folder(path) ||
           cli_refuse("%s: %s", process_temporary_root(), strerror(errno));
}

json_t *cli_check_sweeps_begin(struct cli_check_sweeps *sweeps, const char *out)
{
    /* A gate must not run the bundled scenarios in place of a missing folder, as `sweep` does. */
    bool is_ready = path_is_folder(sweeps->folder) ||
                    cli_refuse("--scenarios %s: is not a directory", sweeps->folder);
    is_ready = is_ready && find_scenarios(sweeps, out);
    json_t *files = json_array();
    for (size_t index = 0; is_ready && index < sweeps->paths.count; index += 1) {
        is_ready = read_scenario(sweeps->paths.items[index], files);
    }
    if (is_ready && (sweeps->cache_folder == NULL || open_cache_folder(sweeps, out)) &&
        make_work_folder(sweeps)) {
        sweeps->supplies = json_object();
        return files;
    }
    json_decref(files);
    return NULL;
}

static json_t *sets_to_json(const struct cli_sets *sets)
{
    json_t *texts = json_array();
    for (size_t index = 0; index < sets->count; index += 1) {
        (void)json_array_append_new(texts, json_string_nocheck(sets->list[index]));
    }
    return texts;
}

/* A scenario may roll out another release, which reads further settings. */
static const char *digest_of(const json_t *supply)
{
    return sim_json_get_text(supply, "digest_with_releases");
}

json_t *cli_check_sweeps_import(struct cli_check_sweeps *sweeps, const char *key,
                                const json_t *model, const struct cli_manifests *manifests,
                                const char *release)
{
    struct import_options options = manifests->choice.options;
    struct import_result result;
    json_t *sets = sets_to_json(sweeps->sets);
    options.sets = sets;
    options.volumes = NULL; /* `run` could not reproduce it. */
    json_t *supply = import_supply_of_objects(json_object_get(model, "objects"), &options, &result);
    json_decref(sets);
    if (supply == NULL) {
        (void)cli_error("%s", result.error);
        return NULL;
    }
    json_t *run_options = cli_manifests_list_options(manifests);
    if (release != NULL) {
        (void)json_array_append_new(run_options, json_pack("[ss]", "--release", release));
    }
    (void)json_object_set_new(supply, "options", run_options);
    (void)json_object_set_new(sweeps->supplies, key, supply);
    return json_string(digest_of(supply));
}

/* ---- One sweep -------------------------------------------------------------------------------- */

struct sweeping {
    const struct preflight_host *host; /* borrowed */
    const json_t *sweep;               /* borrowed */
    struct sweep_db *cache;            /* owned; NULL if there is none, or after an error */
    json_t *swept;                     /* owned */
    uint64_t error_count;
};

/* The callbacks tick() and must_stop() have no context. */
static const struct sweeping *current;

static const char *database_path(const char *folder, const char *side)
{
    return cli_keep(sim_format("%s/%s.db", folder, side));
}

/* The verdict does not depend on the cache, so its errors are only warnings. */
static void check_cache(struct sweeping *sweeping, int status, char note[SWEEP_NOTE_BYTES])
{
    if (status != SWEEP_OK) {
        (void)cli_refuse("warning: the runs of %s are not cached: %s",
                         sim_json_get_text(sweeping->sweep, "name"), note);
        (void)sweep_db_close(sweeping->cache, note);
        sweeping->cache = NULL;
    }
}

static void keep_run(void *context, const struct sweep_run *run)
{
    struct sweeping *sweeping = context;
    char note[SWEEP_NOTE_BYTES];
    if (sweeping->cache != NULL) {
        check_cache(sweeping, sweep_cache_add(sweeping->cache, run, note), note);
    }
    const int code = sweep_end_code(run->end);
    if (code != CLI_EXIT_PASS && code != CLI_EXIT_FAIL && sweeping->error_count++ == 0) {
        (void)json_object_set_new(sweeping->swept, "error",
                                  json_pack("{sO? sO? sb}", "reason",
                                            json_object_get(run->result, "error"), "reproduce",
                                            json_object_get(run->result, "repeat"), "is_in_input",
                                            code == CLI_EXIT_WRONG));
    }
}

static void tick(const struct sweep_state *state)
{
    current->host->show_progress(sim_json_get_text(current->sweep, "name"),
                                 sim_json_get_count(current->sweep, "earlier_runs") + state->ran,
                                 (double)(state->found + state->ran) / (double)state->planned);
}

static const char *dump_and_release(json_t *value)
{
    const char *text = cli_keep(json_dumps(value, JSON_COMPACT));
    json_decref(value);
    return text;
}

/* Returns the identity that `replisim sweep` has with the same options. */
static struct sweep_identity identify(const struct sweep_drive_spec *spec)
{
    const struct script_options *script = &spec->script;
    json_t *params = json_array();
    for (size_t index = 0; index < script->set_count; index += 1) {
        (void)json_array_append_new(params, sim_json_text(script->sets[index]));
    }
    (void)json_array_append_new(
        params, json_sprintf("--manifests digest:%s", digest_of(script->manifests)));
    return (struct sweep_identity){
        .program = cli_version(),
        .scenarios_json = dump_and_release(json_pack("[{so so ss si}]", "path",
                                                     sim_json_text(spec->sources->path), "name",
                                                     sim_json_text(spec->plan->scenarios->name),
                                                     "digest", spec->sources->digest, "weight", 1)),
        .params_json = dump_and_release(params),
        .seed_first = spec->plan->seed_first,
        .seed_last = spec->plan->seed_last,
        .shard_count = 1,
    };
}

static void restore_cached_runs(const struct cli_check_sweeps *sweeps, struct sweeping *sweeping,
                                const struct sweep_drive_spec *spec, const char *params_json)
{
    char note[SWEEP_NOTE_BYTES];
    const char *inputs =
        cli_keep(sim_format("%s %s %016" PRIx64 " %s", cli_version(), spec->sources->digest,
                            sweeps->shared_digest, params_json));
    int status = sweep_cache_open(sweeps->cache_folder, inputs, &sweeping->cache, note);
    if (status == SWEEP_OK) {
        status = sweep_cache_restore(sweeping->cache, spec, note);
    }
    check_cache(sweeping, status, note);
}

/* Makes the runs of `spec` that neither the side's database nor the cache has. */
static struct sweep_state drive(const struct cli_check_sweeps *sweeps, struct sweeping *sweeping,
                                struct sweep_drive_spec *spec, char note_out[SWEEP_NOTE_BYTES])
{
    char ignored[SWEEP_NOTE_BYTES];
    const struct sweep_identity identity = identify(spec);
    const char *path =
        database_path(sweeps->work_folder, sim_json_get_text(sweeping->sweep, "side"));
    if (sweep_db_open(path, &identity, SWEEP_DB_FORCE, &spec->db, note_out) != SWEEP_OK) {
        return (struct sweep_state){.stop = SWEEP_STOP_BROKEN};
    }
    if (sweeps->cache_folder != NULL) {
        restore_cached_runs(sweeps, sweeping, spec, identity.params_json);
    }
    spec->budget_s = sweeping->host->deadline_s - cli_watch_now();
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
    (void)sweep_db_close(sweeping->cache, ignored);
    return state;
}

/* Returns the options of a sweep's runs. The caller frees `sets_out`, which has room for one more. */
static struct script_options make_options(const struct cli_check_sweeps *sweeps,
                                          const json_t *sweep, const char ***sets_out)
{
    const json_t *own = json_object_get(sweep, "sets");
    const size_t shared_count = sweeps->sets->count, count = shared_count + json_array_size(own);
    const char **sets = *sets_out = sim_calloc(count + 1, sizeof *sets);
    for (size_t index = 0; index < count; index += 1) {
        sets[index] = index < shared_count
                          ? sweeps->sets->list[index]
                          : json_string_value(json_array_get(own, index - shared_count));
    }
    return (struct script_options){
        .path = sim_json_get_text(sweep, "path"),
        .sets = sets,
        .set_count = count,
        .manifests = json_object_get(sweeps->supplies, sim_json_get_text(sweep, "manifests")),
    };
}

json_t *cli_check_sweeps_run(const struct preflight_host *host, const json_t *sweep)
{
    const struct cli_check_sweeps *sweeps = host->sweeps;
    static const char *const stop_names[] = {[SWEEP_STOP_BUDGET] = "budget",
                                             [SWEEP_STOP_INTERRUPTED] = "signal",
                                             [SWEEP_STOP_BROKEN] = NULL};
    struct sweep_source source;
    sweep_source_read(sim_json_get_text(sweep, "path"), &source);
    const struct sweep_scenario scenario = {source.path, sim_json_get_text(sweep, "name"),
                                            .weight = 1};
    const struct sweep_plan plan = {&scenario, 1, .seed_first = 1,
                                    .seed_last = sim_json_get_count(sweep, "seeds"),
                                    .shard_count = 1};
    const char **sets;
    struct sweeping sweeping = {host, sweep, .swept = json_object()};
    struct sweep_drive_spec spec = {
        .plan = &plan,
        .sources = &source,
        .script = make_options(sweeps, sweep, &sets),
        .jobs = host->jobs,
        .timeout_s = host->timeout_s,
        .is_resumed = true,
        .clockwork = host->clockwork,
        .context = &sweeping,
        .ran = keep_run,
        .tick = tick,
    };
    char note[SWEEP_NOTE_BYTES];
    const struct sweep_state state = drive(sweeps, &sweeping, &spec, note);
    sweep_source_clear(&source);
    free(sets);
    const struct sim_json_member members[] = {
        {"runs", sim_json_count(state.ran)},
        {"error_count", sim_json_count(sweeping.error_count)},
        {"stopped_by", sim_json_text(stop_names[state.stop])},
        {"fatal_error", state.stop == SWEEP_STOP_BROKEN ? sim_json_text(note) : NULL},
        {0},
    };
    return sim_json_set(sweeping.swept, members);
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
static json_t *find_result(const struct cli_check_sweeps *sweeps,
                           const struct script_options *script)
{
    char note[SWEEP_NOTE_BYTES];
    struct lookup lookup = {script, NULL};
    struct sweep_db *db;
    if (sweep_db_skim(database_path(sweeps->work_folder, "new"), &db, note) == SWEEP_OK) {
        const int status = sweep_db_each(db, keep_if_wanted, &lookup, note);
        RP_ASSERT(status == SWEEP_OK || lookup.result == NULL);
        (void)sweep_db_close(db, note);
    }
    return lookup.result;
}

static bool must_stop(void)
{
    return cli_watch_is_interrupted() || cli_watch_now() >= current->host->deadline_s;
}

json_t *cli_check_sweeps_examine(const struct preflight_host *host, const json_t *sweep)
{
    const struct cli_check_sweeps *sweeps = host->sweeps;
    const char **sets, *limit_text = sim_json_get_text(sweep, "limit");
    struct script_options script = make_options(sweeps, sweep, &sets);
    script.seed = sim_json_get_count(sweep, "seed");
    json_t *arguments = script_arguments(&script), *found = NULL, *run = NULL;
    struct sim_limit limit;
    if (sim_limit_parse(limit_text, &limit, (char[SIM_LIMIT_NOTE_BYTES]){0})) {
        run = find_result(sweeps, &script);
    }
    if (run != NULL) {
        json_t *violation =
            json_pack("{ss ss}", "property", sim_property_name(SIM_PROP_SCENARIO_CHECK), "place",
                      cli_keep(sim_limit_place(limit.measure)));
        struct search_budget budget = {cli_watch_now, must_stop, DIAGNOSIS_EVENTS_MAX};
        sets[script.set_count++] = cli_keep(sim_format(SCRIPT_SET_LIMIT "%s", limit_text));
        const struct sweeping sweeping = {.host = host};
        current = &sweeping;
        found = search_known_defects(&script, run, violation, &budget);
        current = NULL;
        json_decref(violation);
    }
    found = found != NULL ? found : json_object();
    (void)json_object_set(found, "arguments", json_object_get(arguments, "text"));
    json_decref(run);
    json_decref(arguments);
    free(sets);
    return found;
}

json_t *cli_check_sweeps_report(const struct preflight_host *host, const json_t *options)
{
    const struct cli_check_sweeps *sweeps = host->sweeps;
    json_t *against = json_array(), *outcome = NULL;
    if (json_is_true(json_object_get(options, "is_compared"))) {
        (void)json_array_append_new(against,
                                    json_string_nocheck(database_path(sweeps->work_folder, "old")));
    }
    json_t *request = json_pack("{s[o] so sO sO s[] sf ss sb}", "paths",
                                json_string_nocheck(database_path(sweeps->work_folder, "new")),
                                "against", against, "gates", json_object_get(options, "gates"),
                                "accepts", json_object_get(options, "accepts"), "limits", "fresh_s",
                                1.0, "form", "terminal", "omits_mistakes", true);
    struct sim_builder error = {0};
    if (cli_report_make(request, &outcome, &error) != 0) {
        outcome = json_pack("{so}", "refusal", sim_json_text(error.bytes));
    }
    sim_builder_clear(&error);
    json_decref(request);
    return outcome;
}

bool cli_check_sweeps_save(const struct cli_check_sweeps *sweeps, const char *folder)
{
    static const char *const sides[] = {"old", "new"};
    char note[SWEEP_NOTE_BYTES];
    for (size_t index = 0; sweeps->folder != NULL && index < 2; index += 1) {
        const char *source = database_path(sweeps->work_folder, sides[index]);
        if (!cli_is_missing(source) &&
            sweep_db_copy(source, database_path(folder, sides[index]), note) != SWEEP_OK) {
            return cli_refuse("%s", note);
        }
    }
    return true;
}
