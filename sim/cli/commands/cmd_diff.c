#include "sim/cli/commands/manifests_option.h"
#include "sim/script/script.h"
#include "sim/tools/search/first_difference.h"

static struct {
    const char *words[2]; /* a scenario, or two traces */
    size_t word_count;
    uint64_t seed;
    const char *seed_text; /* NULL: not given */
    struct cli_sets sets;
    struct cli_manifests manifests;
    const char *against; /* a program or a trace; NULL: this program again */
    double timeout_s;
    const char *timeout_text; /* NULL: none */
    bool is_events_only;
} given = {.seed = 1};

/* ---- Options --------------------------------------------------------------------------------- */

static bool is_trace(const char *path)
{
    return cli_has_ending(path, ".jsonl");
}

static bool check_words(void)
{
    bool is_run_asked = given.against != NULL || given.seed_text != NULL || given.sets.count > 0 ||
                        given.timeout_text != NULL || given.manifests.paths.count > 0;
    if (given.word_count == 0) {
        return cli_refuse("give a scenario file or two traces; see replisim diff --help");
    }
    if (given.word_count == 1 && is_trace(given.words[0])) {
        return cli_refuse(
            "%s: give a second trace to compare it with, or use FILE.lua --against %s",
            given.words[0], given.words[0]);
    }
    if (given.word_count == 2 && !(is_trace(given.words[0]) && is_trace(given.words[1]))) {
        return cli_refuse("takes one scenario or two .jsonl traces, not %s and %s", given.words[0],
                          given.words[1]);
    }
    if (given.word_count == 2 && is_run_asked) {
        return cli_refuse("--seed, --set, --manifests, --against and --timeout do not apply when "
                          "comparing two traces");
    }
    return true;
}

static bool take_word(const char *word)
{
    if (given.word_count == 2) {
        return cli_refuse("takes one scenario or two traces; %s is one too many", word);
    }
    given.words[given.word_count++] = word;
    return true;
}

/* ---- This program ---------------------------------------------------------------------------- */

struct side {
    struct search_parting *parting; /* borrowed */
    bool is_broken;
    uint64_t events;
    char fingerprint[33];
};

static void world_begins(void *context, struct sim_world *world)
{
    struct side *side = context;
    search_parting_attach(side->parting, world);
    cli_watch_world(world);
}

static void world_ends(void *context, struct sim_world *world)
{
    struct side *side = context;
    struct sim_builder error = {0};
    (void)world;
    cli_watch_world(NULL);
    bool is_complete = !cli_watch_is_timed_out() && !cli_watch_is_interrupted();
    side->is_broken =
        !(search_parting_detach(side->parting, is_complete, &error) || cli_fail_with(&error));
}

/* CLI_EXIT_PASS: it ran to an end; whether all held in it does not matter here. */
static int run_side(struct side *side)
{
    struct script_outcome outcome;
    struct script_options script = cli_script_options(&given.sets, given.words[0], given.seed);
    script.watch_context = side;
    script.world_begins = world_begins;
    script.world_ends = world_ends;
    cli_watch_script(script.path);
    sim_must_succeed(script_run_file(&script, &outcome));
    int code = (int)outcome.end;
    if (outcome.result != NULL) {
        side->events = outcome.result->events;
        sim_fingerprint_text(outcome.result->fingerprint, side->fingerprint);
    }
    if (cli_watch_is_interrupted()) {
        code = CLI_EXIT_INTERRUPTED;
    } else if (cli_watch_is_timed_out()) {
        cli_error("%s: stopped by --timeout after %g s of real time", given.words[0],
                  given.timeout_s);
        code = CLI_EXIT_BROKEN;
    } else if (search_parting_is_found(side->parting)) {
        code = CLI_EXIT_PASS; /* it was stopped there */
    } else if (code > CLI_EXIT_FAIL) {
        cli_error("%s", outcome.error);
    } else {
        code = side->is_broken ? CLI_EXIT_BROKEN : CLI_EXIT_PASS;
    }
    script_outcome_clear(&outcome);
    return code;
}

/* ---- Sides ----------------------------------------------------------------------------------- */

static void print_difference(const struct search_parting *parting, const char *first_name,
                             const char *second_name)
{
    const char *what = cli_keep(sim_format("%s: the runs differ", given.words[0]));
    cli_view(stdout, "diff.first", search_parting_json(parting, what, first_name, second_name));
}

/* Runs the scenario against the first side. A difference between two runs of this program means that it is broken. */
static int compare_run(struct search_parting *parting)
{
    struct side side = {.parting = parting};
    bool is_own = given.against == NULL;
    int code = run_side(&side);
    if (code == CLI_EXIT_PASS && search_parting_is_found(parting)) {
        print_difference(parting, is_own ? "first run" : given.against,
                         is_own ? "second run" : "this program");
        return is_own ? CLI_EXIT_BROKEN : CLI_EXIT_FAIL;
    }
    if (code == CLI_EXIT_PASS) {
        printf("both runs are the same: %llu events, fingerprint %s\n",
               (unsigned long long)side.events, side.fingerprint);
    }
    return code;
}

static int diff_runs(void)
{
    struct sim_builder error = {0};
    struct side first = {.parting = search_parting_new(&error)};
    int code = first.parting != NULL || cli_fail_with(&error) ? run_side(&first) : CLI_EXIT_BROKEN;
    code = code == CLI_EXIT_PASS ? compare_run(first.parting) : code;
    search_parting_free(first.parting);
    return code;
}

static int diff_traces(void)
{
    struct sim_builder error = {0};
    FILE *first = search_trace_open(given.words[0], &error);
    FILE *second = first == NULL ? NULL : search_trace_open(given.words[1], &error);
    if (second == NULL) {
        cli_fail_with(&error);
        if (first != NULL) {
            fclose(first);
        }
        return CLI_EXIT_WRONG;
    }
    struct search_parting *parting = search_parting_of(first, given.is_events_only);
    int code = CLI_EXIT_PASS;
    if (!search_parting_compare_file(parting, second)) {
        code = cli_error("replisim: a trace could not be read");
    } else if (search_parting_is_found(parting)) {
        print_difference(parting, given.words[0], given.words[1]);
        code = CLI_EXIT_FAIL;
    } else {
        printf("both traces are the same\n");
    }
    search_parting_free(parting);
    fclose(second);
    return code;
}

/* Runs the scenario against a trace or another program. */
static int diff_against(void)
{
    const struct script_options script =
        cli_script_options(&given.sets, given.words[0], given.seed);
    const bool is_program = !is_trace(given.against);
    struct sim_builder error = {0};
    bool is_broken = false;
    FILE *trace = is_program ? search_trace_of_program(given.against, &script, given.timeout_text,
                                                       &is_broken, &error)
                             : search_trace_open(given.against, &error);
    const bool is_interrupted = is_program && cli_watch_is_interrupted();
    if (trace == NULL) {
        cli_fail_with(&error);
        return is_broken ? CLI_EXIT_BROKEN : is_interrupted ? CLI_EXIT_INTERRUPTED : CLI_EXIT_WRONG;
    }
    struct search_parting *parting = search_parting_of(trace, given.is_events_only);
    int code = is_interrupted ? CLI_EXIT_INTERRUPTED : compare_run(parting);
    search_parting_free(parting);
    return code;
}

static int diff_command(void)
{
    if (!check_words()) {
        return CLI_EXIT_WRONG;
    }
    if (given.word_count == 1) {
        given.words[0] = cli_scenario_locate(given.words[0]);
    }
    if ((given.word_count == 1 && !cli_scenario_check(given.words[0])) ||
        !cli_manifests_resolve(&given.manifests, &given.sets, given.words, 1, NULL)) {
        return CLI_EXIT_WRONG;
    }
    cli_watch_begin(given.timeout_s);
    int code = given.word_count == 2   ? diff_traces()
               : given.against == NULL ? diff_runs()
                                       : diff_against();
    cli_watch_end();
    return code;
}

static const struct cli_option option_rows[] = {
    {"--against", "PROGRAM", .file = &given.against,
     .help = "another build of replisim, which runs the same scenario"},
    {"--against", "FILE.jsonl", .help = "a trace of the same scenario, parameters and seed"},
    CLI_SEED_OPTION(.number = &given.seed, .text = &given.seed_text),
    CLI_SCENARIO_OPTIONS(&given.sets),
    {"--events-only", .flag = &given.is_events_only,
     .help = "compares only events, and ignores the notes between them, which may differ between "
             "versions"},
    CLI_TIME_LIMIT_OPTION(.seconds = &given.timeout_s, .text = &given.timeout_text),
    CLI_MANIFESTS_OPTIONS(&given.manifests),
    {0},
};

const struct cli_command cli_diff_command = {
    .name = "diff",
    .summary = "finds the first event in which two runs differ",
    .usage = "FILE.lua [--against PROGRAM | --against TRACE.jsonl] [OPTION...]\n"
             "A.jsonl B.jsonl",
    .prose = "Prints the first event in which two runs differ, and the events before it. Use it to "
             "see what another build of replisim, or another host, does differently.\n\n"
             "Without --against, it runs the scenario twice to check that the run is "
             "deterministic. To record a trace, use `replisim run FILE.lua --trace TRACE.jsonl`.\n",
    .examples = "examples:\n"
                "  replisim diff pod-rotation --seed 42\n"
                "  replisim diff pod-rotation --against ./replisim-before\n"
                "  replisim diff here.jsonl there.jsonl\n",
    .options = option_rows,
    .common_options = "--against --seed --release --set",
    .epilogue = "exit codes:\n"
                "  0  the runs are identical\n"
                "  1  the runs differ\n"
                "  2  invalid option, scenario, trace or PROGRAM\n"
                "  3  two runs of this program differ, or it failed\n",
    .take_word = take_word,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = diff_command,
};
