/* replisim sweep: scenarios x seeds. Reads the command line and the files, opens what is to be written,
 * and leaves the runs to sim/search/sweep. */
#include "sim/cli/common/cli.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocol/base/quantity.h"
#include "sim/search/decision_file.h"
#include "sim/cli/views/sweep_view.h"
#include "sim/cli/views/view.h"
#include "sim/cli/common/version.h"
#include "sim/cluster/world.h"
#include "sim/base/csv.h"
#include "sim/base/process/pool.h"

const char cli_help_sweep[] =
    "usage: replisim sweep PATH... [OPTION...]\n"
    "\n"
    "Runs scenarios with many seeds, several runs at a time, and groups what fails by cause. For "
    "each\n"
    "cause it names the commands that repeat the shortest such run, explain it and make it "
    "smaller.\n"
    "Each run has a process of its own: one that crashes, hangs or uses up its memory fails "
    "alone.\n"
    "PATH is a scenario file, or a folder that is searched for *.lua files (names that begin with "
    "\"_\"\n"
    "are left out: those are helpers of other files).\n"
    "\n"
    "which runs:\n"
    "  --seeds A..B         every seed from A to B, up to 2^64-1; default 1..100. `--seeds 10` is "
    "seed\n"
    "                       10 alone. All scenarios run with one seed before any runs with the "
    "next\n"
    "  --set KEY=VALUE      sets a parameter of every scenario; may be given again\n"
    "  --set FILE           sets all that a file of TOML assigns, such as machine.toml\n"
    "  --config KEY=VALUE   sets a configuration key of every node over what scenarios set; may "
    "be\n"
    "                       given again. `replisim list config` lists them\n"
    "  --config FILE        the same with the keys of a configuration file of Arc, such as "
    "arc.toml\n"
    "  --weight NAME=W      runs the scenario NAME with W times as many seeds; 0 leaves it out\n"
    "  --shard I/N          runs part I of N, where I is 0 to N-1; `replisim merge` joins the "
    "results.\n"
    "                       Default: JOB_COMPLETION_INDEX of REPLISIM_SHARDS when both are set, "
    "else all\n"
    "  --without PROPERTY   does not check this property; may be given again\n"
    "  --no-loss            a run fails when a file is lost: when no disk has it any more\n"
    "  --at-most WHAT=LIMIT a run fails when WHAT is above LIMIT, as in stale.max=10s; may be "
    "given\n"
    "                       again. `replisim run --help` lists the names\n"
    "  --explore            prefers scenarios and random faults that lately led to new states\n"
    "                       (docs/running.md); needs --budget or --seeds\n"
    "\n"
    "when to stop:\n"
    "  --budget TIME        after so long, such as 10m (a plain number counts seconds); the "
    "summary\n"
    "                       lists the runs that were not reached. With 0 nothing is run: the "
    "summary\n"
    "                       tells what --db holds\n"
    "  --timeout TIME       stops a single run after so long; default 10m\n"
    "  --memory SIZE        stops a run that needs more address space, such as 2Gi (a plain "
    "number\n"
    "                       counts MiB)\n"
    "  --fail-fast          at the first run that does not pass\n"
    "  --jobs N, -j N       runs N at a time; default: one for each processor\n"
    "\n"
    "results:\n"
    "  --db FILE            writes each run to an SQLite database as soon as it has ended\n"
    "  --label TEXT         what the database calls this sweep, such as a version: replisim "
    "report\n"
    "                       --by label compares several\n"
    "  --resume             leaves out the runs that the database already has\n"
    "  --force              does so even if the program, the scenarios or the parameters have "
    "changed\n"
    "  --junit FILE         writes a JUnit report with one test case for each scenario\n"
    "  --json               prints a JSON object for each run, then one with \"summary\": true\n"
    "  --no-verdict         exit code 0 whatever the runs found: for a shard, whose results are "
    "judged\n"
    "                       after `replisim merge`; needs --db\n"
    "  --reach              also lists what the runs never or too seldom came to: checks, faults, "
    "states,\n"
    "                       ack codes (`replisim describe reach-floors`); exit code 1 if there are "
    "any\n"
    "  --curve FILE         writes a CSV row after each run: seconds, runs, states and cells seen "
    "so far\n"
    "  -q, --quiet          prints no progress, and only warnings and what failed or was not "
    "reached\n"
    "  --help\n"
    "\n"
    "exit codes: 0 every run passed; 1 a property failed; 2 the command or a scenario file is "
    "wrong;\n"
    "3 a run crashed, took too long or ran out of memory, or no run has ended; 130 interrupted.\n"
    "Where several apply: 3 before 1 before 2.\n"
    "\n"
    "examples:\n"
    "  replisim sweep scenarios --seeds 1..20\n"
    "  replisim sweep scenarios/nemesis --seeds 1..1000000 --budget 1h --db results.db\n"
    "  replisim sweep scenarios/nemesis --seeds 1..1000000 --db results.db --resume\n";

#define SEED_LAST_DEFAULT  100
#define SEED_LAST_EXPLORED 1000000
#define TIMEOUT_DEFAULT_S  600
#define MEMORY_MIB_MIN     64

struct sweep {
    struct cli_scenarios files;
    /* By file; all owned. */
    struct sweep_source *sources;
    struct sweep_scenario *scenarios;
    char **names;
    size_t source_count;
    struct sweep_plan plan;
    struct cli_sets sets;
    const char **weights; /* owned array of borrowed texts */
    size_t weight_count;
    enum sim_property withouts[SIM_PROPERTY_COUNT];
    size_t without_count;
    uint32_t jobs;
    double timeout_s, budget_s;
    uint64_t memory_mib;
    const char *db_path, *junit_path, *label;
    const char *curve_path;
    struct cli_file curve_file;
    struct sweep_seen *seen;       /* owned; for the curve */
    struct sweep_explore *explore; /* owned; NULL: the plan in its order */
    double began_s;
    uint64_t curve_runs;
    bool is_explored, has_seeds, is_seed_alone;
    bool is_unjudged; /* --no-verdict */
    bool is_no_loss;
    bool is_fail_fast, is_resumed, is_forced, is_json, is_quiet, is_reach_demanded, is_sharded;
    struct cli_file junit_file;
    struct cli_progress progress;
};

/* ---- Options ------------------------------------------------------------------------------------------- */

enum {
    OPTION_SEEDS,
    OPTION_SET,
    OPTION_CONFIG,
    OPTION_JOBS,
    OPTION_SHARD,
    OPTION_DB,
    OPTION_LABEL,
    OPTION_JUNIT,
    OPTION_TIMEOUT,
    OPTION_BUDGET,
    OPTION_MEMORY,
    OPTION_WEIGHT,
    OPTION_WITHOUT,
    OPTION_FAIL_FAST,
    OPTION_RESUME,
    OPTION_FORCE,
    OPTION_REACH,
    OPTION_EXPLORE,
    OPTION_CURVE,
    OPTION_NO_VERDICT,
    OPTION_NO_LOSS,
    OPTION_AT_MOST,
    OPTION_JSON,
    OPTION_QUIET
};

static const struct cli_option options_known[] = {
    [OPTION_SEEDS] = {"--seeds", NULL, true},
    [OPTION_SET] = {"--set", NULL, true},
    [OPTION_CONFIG] = {"--config", NULL, true},
    [OPTION_JOBS] = {"--jobs", "-j", true},
    [OPTION_SHARD] = {"--shard", NULL, true},
    [OPTION_DB] = {"--db", NULL, true},
    [OPTION_LABEL] = {"--label", NULL, true},
    [OPTION_JUNIT] = {"--junit", NULL, true},
    [OPTION_TIMEOUT] = {"--timeout", NULL, true},
    [OPTION_BUDGET] = {"--budget", NULL, true},
    [OPTION_MEMORY] = {"--memory", NULL, true},
    [OPTION_WEIGHT] = {"--weight", NULL, true},
    [OPTION_WITHOUT] = {"--without", NULL, true},
    [OPTION_FAIL_FAST] = {"--fail-fast", NULL, false},
    [OPTION_RESUME] = {"--resume", NULL, false},
    [OPTION_FORCE] = {"--force", NULL, false},
    [OPTION_EXPLORE] = {"--explore", NULL, false},
    [OPTION_CURVE] = {"--curve", NULL, true},
    [OPTION_REACH] = {"--reach", NULL, false},
    [OPTION_NO_VERDICT] = {"--no-verdict", NULL, false},
    [OPTION_NO_LOSS] = {"--no-loss", NULL, false},
    [OPTION_AT_MOST] = {"--at-most", NULL, true},
    [OPTION_JSON] = {"--json", NULL, false},
    [OPTION_QUIET] = {"--quiet", "-q", false},
};

static bool refuse(const char *note)
{
    cli_error("replisim sweep: %s", note);
    return false;
}

static bool take_jobs(struct sweep *sweep, const char *value)
{
    uint64_t jobs = 0;
    bool is_taken = cli_take_number("sweep", "--jobs", value, 1, PROCESS_JOBS_MAX, &jobs);
    sweep->jobs = (uint32_t)jobs;
    return is_taken;
}

static bool take_memory(struct sweep *sweep, const char *value)
{
#ifdef __SANITIZE_ADDRESS__
    (void)sweep, (void)value;
    cli_error("replisim sweep: --memory: AddressSanitizer needs all of the address space");
    return false;
#else
    return cli_take_mebibytes("sweep", "--memory", value, MEMORY_MIB_MIN, &sweep->memory_mib);
#endif
}

/* Other than a time-out, a budget may be 0: then nothing is run. */
static bool take_budget(struct sweep *sweep, const char *value)
{
    int64_t budget_ns = 0;
    if (rp_quantity_duration(rp_view_text(value), RP_NS_PER_S, &budget_ns) == 0 && budget_ns == 0) {
        sweep->budget_s = 0;
        return true;
    }
    return cli_take_seconds("sweep", "--budget", value, &sweep->budget_s);
}

static bool take_option(void *context, size_t option, const char *value)
{
    struct sweep *sweep = context;
    char note[SWEEP_NOTE_BYTES];
    struct sweep_plan *plan = &sweep->plan;
    switch (option) {
    case OPTION_SEEDS:
        sweep->has_seeds = true;
        sweep->is_seed_alone = strstr(value, "..") == NULL;
        return sweep_parse_seeds(value, &plan->seed_first, &plan->seed_last, note) || refuse(note);
    case OPTION_SHARD:
        sweep->is_sharded = true;
        return sweep_parse_shard(value, &plan->shard_index, &plan->shard_count, note) ||
               refuse(note);
    case OPTION_SET: return cli_take_set("sweep", value, &sweep->sets);
    case OPTION_CONFIG: return cli_take_config("sweep", value, &sweep->sets);
    case OPTION_AT_MOST: return cli_take_limit("sweep", value, &sweep->sets);
    case OPTION_WEIGHT:
        return cli_take_pair("sweep", "--weight", value, sweep->weights, &sweep->weight_count);
    case OPTION_JOBS: return take_jobs(sweep, value);
    case OPTION_MEMORY: return take_memory(sweep, value);
    case OPTION_WITHOUT:
        return cli_take_without("sweep", value, sweep->withouts, &sweep->without_count);
    case OPTION_TIMEOUT: return cli_take_seconds("sweep", "--timeout", value, &sweep->timeout_s);
    case OPTION_BUDGET: return take_budget(sweep, value);
    case OPTION_DB: sweep->db_path = value; return true;
    case OPTION_LABEL: sweep->label = value; return true;
    case OPTION_JUNIT: sweep->junit_path = value; return true;
    case OPTION_CURVE: sweep->curve_path = value; return true;
    case OPTION_EXPLORE: sweep->is_explored = true; return true;
    case OPTION_FAIL_FAST: sweep->is_fail_fast = true; return true;
    case OPTION_RESUME: sweep->is_resumed = true; return true;
    case OPTION_FORCE: sweep->is_resumed = sweep->is_forced = true; return true;
    case OPTION_REACH: sweep->is_reach_demanded = true; return true;
    case OPTION_NO_VERDICT: sweep->is_unjudged = true; return true;
    case OPTION_NO_LOSS: sweep->is_no_loss = true; return true;
    case OPTION_JSON: sweep->is_json = true; return true;
    case OPTION_QUIET: sweep->is_quiet = true; return true;
    default: return false;
    }
}

/* A job of Kubernetes with an index, as part of so many. */
static bool take_environment(struct sweep *sweep)
{
    char text[128], note[SWEEP_NOTE_BYTES];
    const char *index = getenv("JOB_COMPLETION_INDEX"), *count = getenv("REPLISIM_SHARDS");
    if (sweep->is_sharded || index == NULL || count == NULL) {
        return true;
    }
    (void)snprintf(text, sizeof text, "%.50s/%.50s", index, count);
    if (!sweep_parse_shard(text, &sweep->plan.shard_index, &sweep->plan.shard_count, note)) {
        cli_error("replisim sweep: JOB_COMPLETION_INDEX and REPLISIM_SHARDS: %s", note);
        return false;
    }
    return true;
}

static bool check_options(const struct sweep *sweep)
{
    if (sweep->files.count == 0) {
        return refuse("no scenario named; see replisim sweep --help");
    }
    if (sweep->is_resumed && sweep->db_path == NULL) {
        return refuse("--resume needs --db FILE: the database of the sweep to go on with");
    }
    if (sweep->is_unjudged && sweep->db_path == NULL) {
        return refuse("--no-verdict needs --db FILE: without it nobody would see what failed");
    }
    if (sweep->is_explored && sweep->budget_s == INFINITY && !sweep->has_seeds) {
        return refuse("--explore goes on until --budget S is over; or say how many --seeds");
    }
    return true;
}

static bool take_word(void *context, const char *word)
{
    struct sweep *sweep = context;
    return cli_scenarios_find(&sweep->files, word);
}

static bool read_options(struct sweep *sweep, int argc, char **argv)
{
    const struct cli_reader reader = {
        .command = "sweep",
        .options = options_known,
        .option_count = sizeof options_known / sizeof options_known[0],
        .context = sweep,
        .take_option = take_option,
        .take_word = take_word,
    };
    if (!cli_read(&reader, argc, argv)) {
        return false;
    }
    if (sweep->is_explored && !sweep->has_seeds) {
        sweep->plan.seed_last = SEED_LAST_EXPLORED;
    }
    return take_environment(sweep) && check_options(sweep);
}

/* ---- Scenarios ------------------------------------------------------------------------------------------ */

/* The same file under two names is one scenario. */
static bool is_known_file(const struct sweep *sweep, const char *path)
{
    struct stat about, other;
    if (stat(path, &about) != 0) {
        return false;
    }
    for (size_t i = 0; i < sweep->source_count; i++) {
        if (stat(sweep->sources[i].path, &other) == 0 && about.st_dev == other.st_dev &&
            about.st_ino == other.st_ino) {
            return true;
        }
    }
    return false;
}

/* Does the scenario take these parameters? Tells when it does not. */
static bool check_spec(const struct sweep *sweep, const struct sweep_source *source)
{
    char error[SCRIPT_TEXT_MAX];
    struct sim_world_spec spec;
    struct script_options options = {
        .path = source->path,
        .text = source->text,
        .sets = sweep->sets.list,
        .set_count = sweep->sets.count,
        .seed = sweep->plan.seed_first,
    };
    if (script_read_spec(&options, &spec, error) != 0) {
        cli_error("%s", error);
        return false;
    }
    sim_world_spec_clear(&spec);
    return true;
}

/* A scenario that is wrong is told now; its runs are errors, and the others run. `is_sound_out`: it is not. */
static bool add_source(struct sweep *sweep, const char *path, bool *is_sound_out)
{
    struct script_about about;
    struct sweep_source *source = &sweep->sources[sweep->source_count];
    struct sweep_scenario *scenario = &sweep->scenarios[sweep->source_count];
    if (is_known_file(sweep, path)) {
        *is_sound_out = false;
        return true;
    }
    if (sweep_source_read(path, source) != SWEEP_OK) {
        return refuse("out of memory");
    }
    bool is_read = script_read_about(path, &about) == 0;
    if (!is_read) {
        cli_error("%s", about.error);
    }
    char *name = strdup(is_read && about.name != NULL ? about.name : path);
    script_about_clear(&about);
    sweep->names[sweep->source_count] = name;
    *scenario = (struct sweep_scenario){source->path, name, source->digest, 1};
    sweep->source_count += 1;
    *is_sound_out = is_read && check_spec(sweep, source);
    return name != NULL || refuse("out of memory");
}

static bool check_names(const struct sweep *sweep)
{
    for (size_t i = 0; i < sweep->source_count; i++) {
        for (size_t k = 0; k < i; k++) {
            if (strcmp(sweep->names[i], sweep->names[k]) == 0) {
                cli_error("replisim sweep: two scenarios are named %s: %s and %s", sweep->names[i],
                          sweep->sources[k].path, sweep->sources[i].path);
                return false;
            }
        }
    }
    return true;
}

static bool read_scenarios(struct sweep *sweep)
{
    size_t count = sweep->files.count + 1, sound_count = 0;
    sweep->sources = calloc(count, sizeof *sweep->sources);
    sweep->scenarios = calloc(count, sizeof *sweep->scenarios);
    sweep->names = calloc(count, sizeof *sweep->names);
    if (sweep->sources == NULL || sweep->scenarios == NULL || sweep->names == NULL) {
        return refuse("out of memory");
    }
    for (size_t i = 0; i < sweep->files.count; i++) {
        bool is_sound = false;
        cli_watch_alarm(sweep->timeout_s);
        cli_watch_script(sweep->files.paths[i]);
        bool is_added = add_source(sweep, sweep->files.paths[i], &is_sound);
        cli_watch_end();
        if (!is_added) {
            return false;
        }
        sound_count += is_sound;
    }
    sweep->plan.scenarios = sweep->scenarios;
    sweep->plan.scenario_count = sweep->source_count;
    return sound_count > 0 && check_names(sweep);
}

static bool apply_weight(struct sweep *sweep, const char *pair)
{
    size_t length = strcspn(pair, "=");
    uint64_t weight = 0;
    if (!cli_parse_u64(pair + length + 1, &weight) || weight > SWEEP_WEIGHT_MAX) {
        cli_error("replisim sweep: --weight %s: not a whole number from 0 to %u", pair,
                  SWEEP_WEIGHT_MAX);
        return false;
    }
    for (size_t i = 0; i < sweep->source_count; i++) {
        if (strlen(sweep->names[i]) == length && memcmp(sweep->names[i], pair, length) == 0) {
            sweep->scenarios[i].weight = (uint32_t)weight;
            return true;
        }
    }
    cli_error("replisim sweep: --weight %s: no scenario of that name is in this sweep", pair);
    return false;
}

static bool make_plan(struct sweep *sweep)
{
    char note[SWEEP_NOTE_BYTES];
    for (size_t i = 0; i < sweep->weight_count; i++) {
        if (!apply_weight(sweep, sweep->weights[i])) {
            return false;
        }
    }
    return sweep_plan_check(&sweep->plan, note) == SWEEP_OK || refuse(note);
}

/* ---- The database ---------------------------------------------------------------------------------------- */

/* Owned; NULL: no memory. */
static char *make_scenarios_json(const struct sweep *sweep)
{
    json_t *list = json_array();
    for (size_t i = 0; i < sweep->source_count; i++) {
        const struct sweep_scenario *scenario = &sweep->scenarios[i];
        json_array_append_new(list, json_pack("{ss ss ss si}", "path", scenario->path, "name",
                                              scenario->name, "digest", scenario->digest, "weight",
                                              (int)scenario->weight));
    }
    char *text = json_dumps(list, JSON_COMPACT);
    json_decref(list);
    return text;
}

static char *make_params_json(const struct sweep *sweep)
{
    json_t *list = json_array();
    char text[128];
    for (size_t i = 0; i < sweep->sets.count; i++) {
        json_array_append_new(list, json_string(sweep->sets.list[i]));
    }
    for (size_t i = 0; i < sweep->without_count; i++) {
        (void)snprintf(text, sizeof text, "--without %s", sim_property_name(sweep->withouts[i]));
        json_array_append_new(list, json_string(text));
    }
    if (sweep->is_no_loss) {
        json_array_append_new(list, json_string("--no-loss"));
    }
    if (sweep->memory_mib > 0) {
        (void)snprintf(text, sizeof text, "--memory %" PRIu64, sweep->memory_mib);
        json_array_append_new(list, json_string(text));
    }
    char *all = json_dumps(list, JSON_COMPACT);
    json_decref(list);
    return all;
}

static struct sweep_db *open_db(const struct sweep *sweep)
{
    char version[128], note[SWEEP_NOTE_BYTES] = "out of memory";
    struct sweep_db *db = NULL;
    cli_version(version);
    struct sweep_identity identity = {
        .program = version,
        .scenarios_json = make_scenarios_json(sweep),
        .params_json = make_params_json(sweep),
        .seed_first = sweep->plan.seed_first,
        .seed_last = sweep->plan.seed_last,
        .shard_index = sweep->plan.shard_index,
        .shard_count = sweep->plan.shard_count,
        .label = sweep->label,
        .commit_time = CLI_COMMITTED[0] != '\0' ? CLI_COMMITTED : NULL,
    };
    enum sweep_db_mode mode = sweep->is_forced    ? SWEEP_DB_FORCE
                              : sweep->is_resumed ? SWEEP_DB_RESUME
                                                  : SWEEP_DB_NEW;
    if (identity.scenarios_json == NULL || identity.params_json == NULL ||
        sweep_db_open(sweep->db_path, &identity, mode, &db, note) != SWEEP_OK) {
        cli_error("replisim sweep: %s", note);
        db = NULL;
    }
    free((void *)(uintptr_t)identity.scenarios_json);
    free((void *)(uintptr_t)identity.params_json);
    return db;
}

/* ---- The sitting ------------------------------------------------------------------------------------------- */

/* elapsed_s,runs,states,cells,scenario,seed */
static void draw_curve(struct sweep *sweep, const struct sweep_run *run)
{
    if (sweep_seen_add(sweep->seen, run, NULL) == SWEEP_OK) {
        sweep->curve_runs += 1;
        FILE *file = sweep->curve_file.file;
        fprintf(file, "%.3f,%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",", cli_watch_now() - sweep->began_s,
                sweep->curve_runs, sweep_seen_states(sweep->seen), sweep_seen_cells(sweep->seen));
        sim_csv_text(run->scenario, file);
        fprintf(file, ",%" PRIu64 "\n", run->seed);
    }
}

static void ran(void *context, const struct sweep_run *run)
{
    struct sweep *sweep = context;
    if (sweep->curve_file.file != NULL) {
        draw_curve(sweep, run);
    }
    if (sweep->is_json) {
        cli_progress_clear(&sweep->progress);
        printf("%s\n", run->line);
        /* Whoever reads along gets it now, and a kill loses none that is in the database. */
        (void)fflush(stdout);
    }
}

static void tick(void *context, const struct sweep_state *state)
{
    struct sweep *sweep = context;
    cli_progress_show(&sweep->progress, state);
}

/* Where changed decisions are kept: beside the database. */
static void name_folder(const struct sweep *sweep, char text_out[CLI_PATH_MAX])
{
    (void)snprintf(text_out, CLI_PATH_MAX, "%s.decisions",
                   sweep->db_path == NULL ? "replisim-explore" : sweep->db_path);
}

static bool read_list(const char *path, struct sim_decision **rows_out, size_t *count_out)
{
    struct cli_decisions decisions;
    bool is_read = cli_decisions_read(&decisions, path);
    *rows_out = decisions.rows;
    *count_out = decisions.count;
    return is_read;
}

static bool begin_exploring(struct sweep *sweep, const char *folder)
{
    if (mkdir(folder, 0777) != 0 && errno != EEXIST) {
        cli_error("replisim sweep: %s: %s", folder, strerror(errno));
        return false;
    }
    return sweep_explore_new(&sweep->plan, &sweep->explore) == SWEEP_OK || refuse("out of memory");
}

static bool drive(struct sweep *sweep, struct sweep_db *db, struct sweep_driven *driven)
{
    char note[SWEEP_NOTE_BYTES];
    static const struct sweep_clockwork clockwork = {
        .now = cli_watch_now,
        .begin = cli_watch_alarm,
        .watch = cli_watch_world,
        .is_timed_out = cli_watch_is_timed_out,
    };
    struct sweep_drive_spec spec = {
        .plan = &sweep->plan,
        .sources = sweep->sources,
        .script = {.sets = sweep->sets.list,
                   .set_count = sweep->sets.count,
                   .withouts = sweep->withouts,
                   .without_count = sweep->without_count,
                   .is_no_loss = sweep->is_no_loss},
        .jobs = sweep->jobs,
        .timeout_s = sweep->timeout_s,
        .budget_s = sweep->budget_s,
        .memory_bytes = sweep->memory_mib << 20,
        .is_fail_fast = sweep->is_fail_fast,
        .is_resumed = sweep->is_resumed,
        .db = db,
        .clockwork = &clockwork,
        .is_interrupted = cli_watch_is_interrupted,
        .context = sweep,
        .ran = ran,
        .tick = tick,
    };
    char folder[CLI_PATH_MAX];
    const struct sweep_lists lists = {folder, read_list};
    name_folder(sweep, folder);
    if (sweep->is_explored) {
        if (!begin_exploring(sweep, folder)) {
            *driven = (struct sweep_driven){.stop = SWEEP_STOP_BROKEN};
            return false;
        }
        spec.explore = sweep->explore;
        spec.lists = &lists;
    }
    cli_progress_begin(&sweep->progress, sweep->is_quiet, sweep->budget_s);
    cli_watch_begin(0);
    sweep->began_s = cli_watch_now();
    int status = sweep_drive(&spec, driven, note);
    cli_progress_clear(&sweep->progress);
    if (sweep->is_explored) {
        (void)rmdir(folder); /* empty: every list passed */
    }
    if (status != SWEEP_OK) {
        cli_error("replisim sweep: %s", note[0] == '\0' ? "out of memory" : note);
    }
    return status == SWEEP_OK;
}

/* ---- Afterwards -------------------------------------------------------------------------------------------- */

/* A sweep that did not come to its end is judged by that, else by its runs. */
static int judge(const struct sweep *sweep, const struct sweep_summary *summary,
                 const struct sweep_driven *driven)
{
    int verdict = sweep_summary_code(summary);
    if (driven->stop == SWEEP_STOP_INTERRUPTED) {
        return CLI_EXIT_INTERRUPTED;
    }
    if (driven->stop == SWEEP_STOP_BROKEN) {
        return CLI_EXIT_BROKEN;
    }
    if (sweep->is_reach_demanded && sweep_summary_short_count(summary) > 0 &&
        (verdict == CLI_EXIT_PASS || verdict == CLI_EXIT_WRONG)) {
        return CLI_EXIT_FAIL;
    }
    return verdict;
}

static void tell(const struct sweep *sweep, const struct sweep_summary *summary,
                 const struct sweep_driven *driven, int verdict, int code)
{
    struct cli_sweep_words words = {
        .jobs = sweep->jobs,
        .is_quiet = sweep->is_quiet,
        .is_reach_listed = sweep->is_reach_demanded,
        .is_seed_alone = sweep->is_seed_alone,
        .explore = sweep->explore,
        .verdict = verdict,
    };
    json_t *document = cli_sweep_document(summary, driven, &words);
    json_t *line = sweep->is_json ? cli_sweep_json(summary, driven, sweep->jobs, code) : NULL;
    if (line == NULL) {
        cli_view(stdout, "sweep.summary", json_incref(document));
    } else if (json_dumpf(line, stdout,
                          JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(15)) != 0 ||
               putchar('\n') == EOF) {
        cli_error("replisim sweep: the summary could not be printed");
    }
    if (!sweep->is_unjudged) {
        cli_sweep_print_github(document);
    }
    json_decref(line);
    json_decref(document);
}

static bool write_junit(struct sweep *sweep, const struct sweep_junit *junit)
{
    if (junit == NULL) {
        return true;
    }
    cli_view(sweep->junit_file.file, "junit.sweep", sweep_junit_json(junit));
    if (ferror(sweep->junit_file.file)) {
        cli_error("%s: cannot be written", sweep->junit_path);
        return false;
    }
    return cli_file_commit(&sweep->junit_file);
}

static int sum_up(struct sweep *sweep, struct sweep_db *db, const struct sweep_driven *driven)
{
    char note[SWEEP_NOTE_BYTES] = "out of memory";
    struct sweep_summary summary;
    const struct sweep_state *state = &driven->state;
    struct sweep_junit *junit = sweep->junit_path == NULL ? NULL : sweep_junit_new("replisim");
    int code = CLI_EXIT_BROKEN;
    if (sweep_summary_build(&sweep->plan, sweep->sources, db, junit, &summary, note) != SWEEP_OK) {
        cli_error("replisim sweep: %s", note);
    } else {
        int verdict = judge(sweep, &summary, driven);
        bool is_complete =
            driven->stop != SWEEP_STOP_INTERRUPTED && driven->stop != SWEEP_STOP_BROKEN;
        code = sweep->is_unjudged && is_complete ? CLI_EXIT_PASS : verdict;
        if (!write_junit(sweep, junit) && code == CLI_EXIT_PASS) {
            code = CLI_EXIT_WRONG;
        }
        tell(sweep, &summary, driven, verdict, code);
        double rate = state->elapsed_s > 0 ? (double)state->ran / state->elapsed_s : 0;
        if (driven->stop != SWEEP_STOP_BROKEN &&
            sweep_db_finish(db, state->elapsed_s, rate, summary.missing.count == 0, note) !=
                SWEEP_OK) {
            cli_error("replisim sweep: %s", note);
            code = CLI_EXIT_BROKEN;
        }
    }
    sweep_summary_clear(&summary);
    sweep_junit_free(junit);
    return code;
}

static int sweep_all(struct sweep *sweep)
{
    char note[SWEEP_NOTE_BYTES];
    struct sweep_driven driven;
    if (sweep->junit_path != NULL && !cli_file_open(&sweep->junit_file, sweep->junit_path)) {
        return CLI_EXIT_WRONG;
    }
    if (sweep->curve_path != NULL) {
        sweep->seen = sweep_seen_new();
        if (sweep->seen == NULL || !cli_file_open(&sweep->curve_file, sweep->curve_path)) {
            return CLI_EXIT_WRONG;
        }
        fputs("elapsed_s,runs,states,cells,scenario,seed\n", sweep->curve_file.file);
    }
    struct sweep_db *db = open_db(sweep);
    if (db == NULL) {
        return CLI_EXIT_WRONG;
    }
    (void)drive(sweep, db, &driven);
    int code = sum_up(sweep, db, &driven);
    if (sweep->curve_path != NULL && !cli_file_commit(&sweep->curve_file) &&
        code == CLI_EXIT_PASS) {
        code = CLI_EXIT_WRONG;
    }
    cli_watch_end();
    if (sweep_db_close(db, note) != SWEEP_OK) {
        cli_error("replisim sweep: %s", note);
        code = CLI_EXIT_BROKEN;
    }
    return code;
}

static void clear(struct sweep *sweep)
{
    cli_file_drop(&sweep->junit_file);
    cli_file_drop(&sweep->curve_file);
    sweep_explore_free(sweep->explore);
    sweep_seen_free(sweep->seen);
    for (size_t i = 0; i < sweep->source_count; i++) {
        sweep_source_clear(&sweep->sources[i]);
        free(sweep->names[i]);
    }
    free(sweep->sources);
    free(sweep->scenarios);
    free(sweep->names);
    cli_sets_end(&sweep->sets);
    free(sweep->weights);
    cli_scenarios_clear(&sweep->files);
}

int cli_sweep(int argc, char **argv)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    struct sweep sweep = {
        .plan = {.seed_first = 1, .seed_last = SEED_LAST_DEFAULT, .shard_count = 1},
        .timeout_s = TIMEOUT_DEFAULT_S,
        .budget_s = INFINITY,
    };
    sweep.jobs = processors < 1                  ? 1
                 : processors > PROCESS_JOBS_MAX ? PROCESS_JOBS_MAX
                                                 : (uint32_t)processors;
    sweep.weights = calloc((size_t)argc + 1, sizeof *sweep.weights);
    int code = CLI_EXIT_WRONG;
    if (sweep.weights == NULL) {
        code = CLI_EXIT_BROKEN;
    } else if (read_options(&sweep, argc, argv) &&
               cli_sets_resolve("sweep", &sweep.sets, (const char *const *)sweep.files.paths,
                                sweep.files.count) &&
               read_scenarios(&sweep) && make_plan(&sweep)) {
        code = sweep_all(&sweep);
    }
    clear(&sweep);
    return code;
}
