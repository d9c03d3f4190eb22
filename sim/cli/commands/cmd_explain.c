/* replisim explain: the necessary faults of a failing run, each left out in turn; what came last; the rule. */
#include <stdlib.h>

#include "reports/run/read.h"
#include "sim/cli/commands/shrink_common.h"
#include "sim/cli/views/view.h"
#include "sim/search/explain/explain.h"

static bool write_page(json_t *explanation, FILE *page)
{
    char note[REPORT_NOTE_BYTES] = "";
    size_t length_bytes = 0;
    char *template = report_read_text(cli_data_path("reports/page.html.in"), &length_bytes, note);
    if (template == NULL) {
        cli_error("%s", note);
        return false;
    }
    (void)json_object_set_new(explanation, "template", json_string_nocheck(template));
    free(template);
    return cli_view(page, "explain.page", json_incref(explanation));
}

static int write_folder(const char *out, json_t *explanation)
{
    struct atomic_folder folder;
    if (!cli_folder_open(&folder, out)) {
        return CLI_EXIT_WRONG;
    }
    FILE *page = fopen(cli_keep(sim_format("%s/index.html", folder.temporary)), "w");
    bool is_written = page != NULL && write_page(explanation, page) && !ferror(page);
    is_written = page != NULL && fclose(page) == 0 && is_written;
    if (!is_written) {
        atomic_folder_drop(&folder);
        return cli_error("%s: the page cannot be written", out);
    }
    return cli_folder_commit(&folder) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

static int explain(const struct shrink_small *found)
{
    json_t *explanation = explain_failure(&cli_small.request, found);
    cli_small_end_line();
    int code = CLI_EXIT_PASS;
    if (cli_small.out != NULL) {
        (void)json_object_set_new(explanation, "out", json_string_nocheck(cli_small.out));
        code = write_folder(cli_small.out, explanation);
    }
    if (code == CLI_EXIT_PASS && cli_small.is_json) {
        code = cli_print_json(json_incref(json_object_get(explanation, "json")),
                              JSON_COMPACT | JSON_ENSURE_ASCII);
    } else if (code == CLI_EXIT_PASS) {
        cli_view(stdout, "explain.summary", json_incref(explanation));
    }
    json_decref(explanation);
    return cli_watch_is_interrupted() ? CLI_EXIT_INTERRUPTED : code;
}

static int explain_command(void)
{
    static const char plan[] =
        "Looks for the faults that the failure needs: repeats the run without some of "
        "them, again and again.";
    cli_small.request.is_faults_only = true;
    bool is_ready =
        cli_small_begin(plan) && (cli_small.out == NULL || cli_folder_check(cli_small.out));
    return is_ready ? cli_small_search(explain) : CLI_EXIT_WRONG;
}

static const struct cli_option option_rows[] = {
    CLI_FAILING_RUN_OPTIONS,
    {"--no-loss", .flag = &cli_small.request.is_no_loss,
     .help = "explain why a file is lost, also when the run passes"},
    {"--at-most", "WHAT=LIMIT", .limits = &cli_small.sets,
     .help = "a limit of the failing run; may be given again"},
    {"--property", "NAME", .take = cli_small_take_property, .complete = cli_complete_properties,
     .help = "explain the first violation of this property; default: the first of the\n"
             "run"},
    {"--out", "DIR", .alias = "-o", .folder = &cli_small.out,
     .help = "also write DIR/index.html: the same text beside a diagram of the\n"
             "messages and faults before the failure"},
    {"--jobs", "N", .alias = "-j", .count = &cli_small.request.jobs, .min = 1,
     .max = SHRINK_JOBS_MAX,
     .help = "runs at the same time; default: as many as processors. The result is\n"
             "the same"},
    {"--tries", "N", .number = &cli_small.request.tries_max, .min = 1,
     .help = "at most N runs; default 3000"},
    {"--budget", "TIME", .seconds = &cli_small.request.budget_s,
     .help = "stop searching after so long, such as 10m"},
    {"--timeout", "TIME", .seconds = &cli_small.request.timeout_s,
     .help = "stop a single run after so long"},
    {"--json", .flag = &cli_small.is_json, .help = "one JSON object instead of the text"},
    {"-q", .alias = "--quiet", .flag = &cli_small.is_quiet, .help = "no progress"},
    {0},
};

const struct cli_command cli_explain_command = {
    .name = "explain",
    .summary = "finds out which faults a failing run needs, and shows its last events",
    .usage = "FILE.lua --seed N [OPTION...]",
    .prose =
        "Finds out why a run fails. "
        "The run is repeated without some of its faults until only those\n"
        "are left that the failure needs. You read\n"
        "  - which faults these are, and whether the whole run passes without each of them,\n"
        "  - what the nodes did before the failure, the file and the property concerned first,\n"
        "  - the rule that was broken.\n"
        "This takes some 20 runs. Ctrl-C ends the search and prints what it found.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 explained; 2 the run does not fail, "
        "or the command or the scenario is wrong;\n"
        "3 the program itself failed; 130 interrupted\n\n"
        "example:\n"
        "  replisim explain scenarios/nemesis/storm.lua --seed 7 --set release=arc --out cause\n",
    .take_word = cli_small_take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = explain_command,
};
