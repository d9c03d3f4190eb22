/* replisim shrink: the small scenario, with a heading, checked by a process of its own. */

#include "sim/cli/commands/shrink_common.h"
#include "sim/cli/views/view.h"
#include "sim/search/shrink/passes.h"

static int refuse_file(void)
{
    cli_error("%s: a minimal scenario was found, but it does not fail when run from its file%s",
              cli_small.request.path,
              cli_small.out == NULL
                  ? ""
                  : "; if it flushes files from a folder, save it next to that folder");
    return CLI_EXIT_BROKEN;
}

static int write_file(const json_t *failure, const char *text)
{
    struct atomic_file file = {.file = NULL};
    if (!cli_file_open(&file, cli_small.out)) {
        return CLI_EXIT_WRONG;
    }
    (void)fputs(text, file.file);
    (void)fflush(file.file);
    if (!shrink_fails_alone(file.temporary, cli_small.request.seed, failure)) {
        atomic_file_drop(&file);
        return refuse_file();
    }
    return cli_file_commit(&file) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

static int write_output(const json_t *failure, const char *text)
{
    if (!shrink_text_fails_alone(text, cli_small.request.seed, failure)) {
        return refuse_file();
    }
    (void)fputs(text, stdout);
    return CLI_EXIT_PASS;
}

static int write_result(json_t *document)
{
    const bool is_cut = cli_watch_is_interrupted();
    const json_t *failure = json_object_get(document, "failure");
    const char *path = cli_small.out == NULL ? "FILE" : cli_small.out;
    (void)json_object_update_new(document, json_pack("{so so?}", "own_arguments",
                                                     shrink_arguments(&cli_small.request, path),
                                                     "out", json_string_nocheck(cli_small.out)));
    json_t *text = shrink_lua_call("sim.search.shrink.file", "text", json_incref(document), NULL);
    int code = cli_small.out == NULL ? write_output(failure, json_string_value(text))
                                     : write_file(failure, json_string_value(text));
    cli_small_end_line();
    if (code == CLI_EXIT_PASS && cli_small.is_json) {
        code = cli_print_json(
            shrink_lua_call("sim.search.shrink.file", "summary", json_incref(document), NULL),
            JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(6));
    } else if (code == CLI_EXIT_PASS && (!cli_small.is_quiet || cli_small.out != NULL)) {
        cli_view(cli_small.out == NULL ? stderr : stdout, "explain.shrunk", json_incref(document));
    }
    json_decref(text);
    return code == CLI_EXIT_PASS && is_cut ? CLI_EXIT_INTERRUPTED : code;
}

static int shrink_command(void)
{
    static const char plan[] =
        "Shrinking the failing run, by removing parts of it as long as it fails in the same way.";
    bool is_ready = cli_small_begin(plan) && (!cli_small.is_json || cli_small.out != NULL ||
                                              cli_refuse("--json needs --out FILE"));
    return is_ready ? cli_small_search(write_result) : CLI_EXIT_WRONG;
}

static const struct cli_option option_rows[] = {
    CLI_SMALL_OPTIONS,
    {"--out", "FILE", .alias = "-o", .file = &cli_small.out,
     .help = "writes the minimal scenario to FILE; default: standard output"},
    {"--json", .flag = &cli_small.is_json, .help = "prints a summary as JSON; needs --out"},
    {0},
};

const struct cli_command cli_shrink_command = {
    .name = "shrink",
    .summary = "reduces a failing run to a minimal scenario that still fails",
    .usage = "FILE.lua --seed N [OPTION...]",
    .prose =
        "Reduces a failing run to a minimal, self-contained scenario, which you can read or keep "
        "as a test. It reruns the scenario, typically 150 times, with fewer faults, nodes, files "
        "and settings and with shorter times, as long as the same property fails at the same "
        "place. Ctrl-C stops the search and writes the smallest scenario so far.\n\n"
        "Timeouts, intervals, capacities and `expect` are never lowered, because that could make "
        "correct code fail. A scenario that flushes files with `from` must stay next to that "
        "folder.\n",
    .options = option_rows,
    .epilogue = "exit codes:\n"
                "  0  the scenario was written\n"
                "  2  the run passes, or invalid option or scenario\n"
                "  3  replisim itself failed\n"
                "  130  interrupted\n\n"
                "example:\n"
                "  replisim shrink scenarios/nemesis/storm.lua --seed 7 --set release=arc --out "
                "small.lua\n",
    .take_word = cli_small_take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = shrink_command,
};
