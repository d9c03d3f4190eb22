/* replisim explain: the necessary faults of a failing run, each left out in turn; what came last; the rule. */
#include <stdlib.h>

#include "reports/run/read.h"
#include "sim/base/json_value.h"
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

static int explain(json_t *explanation)
{
    explain_failure(&cli_small.request, explanation);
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
    if (json_object_get(explanation, "error") != NULL) {
        cli_refuse("%s", sim_json_get_text(explanation, "error"));
        code = code != CLI_EXIT_PASS ? code : (int)sim_json_get_count(explanation, "exit_code");
    }
    return cli_watch_is_interrupted() ? CLI_EXIT_INTERRUPTED : code;
}

static int explain_command(void)
{
    static const char plan[] = "Searching for the faults that cause the failure, by rerunning the "
                               "scenario without some of them.";
    cli_small.request.is_faults_only = true;
    bool is_ready =
        cli_small_begin(plan) && (cli_small.out == NULL || cli_folder_check(cli_small.out));
    return is_ready ? cli_small_search(explain) : CLI_EXIT_WRONG;
}

static const struct cli_option option_rows[] = {
    CLI_SMALL_OPTIONS,
    {"--out", "DIR", .alias = "-o", .folder = &cli_small.out,
     .help = "also writes DIR/index.html, with a diagram of the messages and faults before the "
             "failure"},
    {"--json", .flag = &cli_small.is_json, .help = "prints the explanation as JSON"},
    {0},
};

const struct cli_command cli_explain_command = {
    .name = "explain",
    .summary = "finds the faults that cause a failure, and shows the events before it",
    .usage = "FILE.lua --seed N [OPTION...]",
    .prose = "Explains why a run fails. It reruns the scenario with fewer and fewer faults, "
             "typically 20 times. Then it prints the faults that cause the failure, whether the "
             "original run passes without each of them, what the nodes did before the failure, and "
             "the violated property. Ctrl-C stops the search and prints the result so far.\n",
    .options = option_rows,
    .epilogue =
        "exit codes:\n"
        "  0  the failure was explained\n"
        "  2  the run passes, or invalid option or scenario\n"
        "  3  replisim itself failed\n"
        "  130  interrupted\n\n"
        "example:\n"
        "  replisim explain scenarios/nemesis/storm.lua --seed 7 --set release=arc --out cause\n",
    .take_word = cli_small_take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = explain_command,
};
