/* replisim shrink: the small scenario, with a heading, checked by a process of its own. */

#include <stdlib.h>

#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/cli/commands/shrink_common.h"
#include "sim/cli/views/view.h"
#include "sim/search/shrink/passes.h"

static int refuse_file(void)
{
    cli_error("%s: the small scenario was found, but does not fail as a file of its own%s",
              cli_small.request.path,
              cli_small.out == NULL ? ""
                                    : "; if it flushes files of a folder, write it beside them");
    return CLI_EXIT_BROKEN;
}

static int write_file(const struct shrink_small *found, const char *text)
{
    struct atomic_file file = {.file = NULL};
    if (!cli_file_open(&file, cli_small.out)) {
        return CLI_EXIT_WRONG;
    }
    (void)fputs(text, file.file);
    (void)fflush(file.file);
    if (!shrink_fails_alone(file.temporary, cli_small.request.seed, &found->failure)) {
        atomic_file_drop(&file);
        return refuse_file();
    }
    return cli_file_commit(&file) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

static int write_output(const struct shrink_small *found, const char *text)
{
    if (!shrink_text_fails_alone(text, cli_small.request.seed, &found->failure)) {
        return refuse_file();
    }
    (void)fputs(text, stdout);
    return CLI_EXIT_PASS;
}

static int print_json(const struct shrink_small *found, const json_t *document)
{
    const json_t *remarks = json_object_get(json_object_get(document, "first"), "remarks");
    char *repeat = sim_arguments_line(json_object_get(document, "own_arguments"));
    json_t *object = json_pack(
        "{ss ss sb sI sI sI sI sf sb ss ss sO sO}", "property", found->failure.property, "place",
        found->failure.place, "crash", (int)found->failure.is_crash, "decisions",
        (json_int_t)found->fault_count, "kept", (json_int_t)found->kept_count, "trials",
        (json_int_t)found->try_count, "runs", (json_int_t)found->run_count, "wall_seconds",
        found->wall_s, "cut_short", (int)(found->end == SHRINK_CUT_SHORT), "out", cli_small.out,
        "repeat", repeat, "releases", json_object_get(remarks, "releases"), "warnings",
        json_object_get(remarks, "warnings"));
    int code = cli_print_json(object, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(6));
    free(repeat);
    return code;
}

static int write_result(const struct shrink_small *found)
{
    bool is_cut = cli_watch_is_interrupted();
    json_t *document = shrink_small_json(&cli_small.request, found);
    (void)json_object_update_new(
        document, json_pack("{so so? sf so}", "own_arguments",
                            shrink_arguments(&cli_small.request,
                                             cli_small.out == NULL ? "FILE" : cli_small.out),
                            "out", json_string_nocheck(cli_small.out), "wall_s", found->wall_s,
                            "run_count", sim_json_count(found->run_count)));
    json_t *text = shrink_lua_call("sim.search.shrink.file", "text", json_incref(document), NULL);
    int code = cli_small.out == NULL ? write_output(found, json_string_value(text))
                                     : write_file(found, json_string_value(text));
    cli_small_end_line();
    if (code == CLI_EXIT_PASS && cli_small.is_json) {
        code = print_json(found, document);
    } else if (code == CLI_EXIT_PASS && (!cli_small.is_quiet || cli_small.out != NULL)) {
        cli_view(cli_small.out == NULL ? stderr : stdout, "explain.shrunk", json_incref(document));
    }
    json_decref(text);
    json_decref(document);
    return code == CLI_EXIT_PASS && is_cut ? CLI_EXIT_INTERRUPTED : code;
}

static int shrink_command(void)
{
    static const char plan[] = "Makes the failing run smaller: repeats it with less in it, as long "
                               "as it fails in the same way.";
    bool is_ready = cli_small_begin(plan) && (!cli_small.is_json || cli_small.out != NULL ||
                                              cli_refuse("--json goes with --out FILE"));
    return is_ready ? cli_small_search(write_result) : CLI_EXIT_WRONG;
}

static const struct cli_option option_rows[] = {
    CLI_FAILING_RUN_OPTIONS,
    {"--at-most", "WHAT=LIMIT", .limits = &cli_small.sets,
     .help = "a limit of the failing run; may be given again"},
    {"--no-loss", .flag = &cli_small.request.is_no_loss,
     .help = "keep a loss of files, also when the run passes"},
    {"--property", "NAME", .take = cli_small_take_property, .complete = cli_complete_properties,
     .help = "keep the first violation of this property; default: the first of the run"},
    {"--out", "FILE", .alias = "-o", .file = &cli_small.out,
     .help = "where to write the small scenario; default: standard output"},
    {"--jobs", "N", .alias = "-j", .count = &cli_small.request.jobs, .min = 1,
     .max = SHRINK_JOBS_MAX,
     .help = "runs at the same time; default: as many as processors. The result is\n"
             "the same"},
    {"--tries", "N", .number = &cli_small.request.tries_max, .min = 1,
     .help = "at most N runs; default 3000"},
    {"--budget", "TIME", .seconds = &cli_small.request.budget_s,
     .help = "stop searching after so long, such as 10m; the result then depends on\n"
             "the machine"},
    {"--timeout", "TIME", .seconds = &cli_small.request.timeout_s,
     .help = "stop a single run after so long"},
    {"--json", .flag = &cli_small.is_json,
     .help = "a summary as one JSON object on standard output; needs --out"},
    {"-q", .alias = "--quiet", .flag = &cli_small.is_quiet, .help = "no progress"},
    {0},
};

const struct cli_command cli_shrink_command = {
    .name = "shrink",
    .summary = "turns a failing run into the smallest scenario that still fails",
    .usage = "FILE.lua --seed N [OPTION...]",
    .prose =
        "Makes a failing scenario small. The run is repeated with fewer faults, nodes, files and\n"
        "settings, and with shorter times, "
        "as long as the same property fails at the same place.\n"
        "What is left is written as a scenario that needs no other file: "
        "keep it as a test, or read\n"
        "it to see the cause. This takes some 150 runs. Ctrl-C ends the search and writes the\n"
        "smallest so far.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 written; 2 the run does not fail, or the command or the scenario is wrong;\n"
        "3 the program itself failed; 130 interrupted\n\n"
        "example:\n"
        "  replisim shrink scenarios/nemesis/storm.lua "
        "--seed 7 --set release=arc --out small.lua\n",
    .take_word = cli_small_take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = shrink_command,
};
