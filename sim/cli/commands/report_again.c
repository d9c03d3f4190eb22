#define _XOPEN_SOURCE 700 /* nftw */
#include "sim/cli/commands/report_again.h"

#include <errno.h>
#include <ftw.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "reports/run/read.h"
#include "sim/base/arguments.h"
#include "sim/base/memory.h"
#include "sim/base/process/pool.h"
#include "sim/cli/commands/commands.h"
#include "sim/search/sweep/load/traces.h"

struct job {
    const struct many_run *run; /* borrowed */
    struct many_rerun *again;   /* borrowed */
    json_t *arguments;          /* owned; NULL if the results have no command */
};

/* ---- What may be run --------------------------------------------------------------------------- */

static bool is_command(const json_t *arguments, const char *command)
{
    return strcmp(report_text(arguments, "command", ""), command) == 0 &&
           report_text(arguments, "path", NULL) != NULL;
}

/* A database may come from anywhere. Only options that define the run are accepted, never one that writes files. */
static bool is_safe_run(const json_t *arguments)
{
    static const char *const known[] = {"--seed",    "--set",       "--config",
                                        "--without", "--decisions", "--at-most"};
    const json_t *options = json_object_get(arguments, "options");
    bool is_safe = is_command(arguments, "run") && report_text(arguments, "path", "")[0] != '-';
    for (size_t at = 0; at < json_array_size(options) && is_safe; at++) {
        const json_t *option = json_array_get(options, at);
        const char *name = json_string_value(json_array_get(option, 0));
        is_safe = strcmp(name, "--no-loss") == 0;
        for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
            is_safe = is_safe || (strcmp(name, known[i]) == 0 && json_array_size(option) == 2);
        }
    }
    return is_safe;
}

/* The command of a real cluster's run reads its traces again. */
static bool is_report(const json_t *arguments)
{
    return is_command(arguments, "report") &&
           json_array_size(json_object_get(arguments, "options")) == 0;
}

/* Returns false after writing the reason into the job's note. */
static bool can_run(struct job *job)
{
    if (!is_safe_run(job->arguments) && !is_report(job->arguments)) {
        snprintf(job->again->note, sizeof job->again->note,
                 "No curves: the results do not say how to repeat the run.");
        return false;
    }
    const char *path = report_text(job->arguments, "path", "");
    if (access(path, R_OK) != 0) {
        snprintf(job->again->note, sizeof job->again->note,
                 "No curves: %.150s is not here. Make the report where its runs were made.", path);
        return false;
    }
    return true;
}

/* ---- Running ----------------------------------------------------------------------------------- */

static int replay(const char *traces, const char *folder)
{
    char note[REPORT_NOTE_BYTES], plots[CLI_PATH_MAX];
    cli_data_path("reports/plots", plots);
    const bool is_drawn = mkdir(folder, 0777) == 0 && sweep_traces_write(traces, folder) &&
                          report_run_draw_staleness(folder, plots, note) == REPORT_OK;
    return is_drawn ? CLI_EXIT_PASS : CLI_EXIT_BROKEN;
}

/* Runs `replisim run ... --quiet --out FOLDER` in a worker process. */
static int work(void *context, void *pointer, int result_file)
{
    struct job *job = pointer;
    const char *path = report_text(job->arguments, "path", "");
    (void)context, (void)result_file;
    if (is_report(job->arguments)) {
        return replay(path, job->again->folder);
    }
    sim_arguments_add(job->arguments, "--quiet", NULL);
    sim_arguments_add(job->arguments, "--out", job->again->folder);
    const json_t *options = json_object_get(job->arguments, "options");
    SIM_ARRAY(char *) words = {0};
    *SIM_APPEND(words) = sim_copy_text("run");
    *SIM_APPEND(words) = sim_copy_text(path);
    for (size_t at = 0; at < json_array_size(options); at++) {
        const json_t *option = json_array_get(options, at);
        for (size_t i = 0; i < json_array_size(option); i++) {
            *SIM_APPEND(words) = sim_copy_text(json_string_value(json_array_get(option, i)));
        }
    }
    *SIM_APPEND(words) = NULL;
    const int code = cli_run_for_staleness((int)words.count - 1, words.items);
    for (size_t i = 0; i < words.count; i++) {
        free(words.items[i]);
    }
    free((void *)words.items);
    return code;
}

/* Another program or a changed scenario may give a different run. */
static void check(struct job *job, const struct process_ended *ended)
{
    struct many_rerun *again = job->again;
    struct report_run run = {0};
    char note[REPORT_NOTE_BYTES];
    if (ended->is_signalled || ended->code > CLI_EXIT_FAIL ||
        report_read(again->folder, &run, note) != REPORT_OK) {
        snprintf(again->note, sizeof again->note, "No curves: the run could not be repeated.");
        again->folder[0] = '\0';
    } else if (strcmp(report_text(run.root, "fingerprint", ""), job->run->fingerprint) != 0) {
        snprintf(again->note, sizeof again->note,
                 "The curves are of another run than the figures: this replisim, or the scenario, "
                 "is not the one that made the results.");
    }
    report_read_clear(&run);
}

static bool ended(void *context, const struct process_ended *how)
{
    (void)context;
    check(how->job, how);
    return true;
}

static void run_jobs(struct job *jobs, size_t count)
{
    const struct process_pool_spec spec = {
        .jobs = cli_default_jobs(64), .now = cli_watch_now, .work = work, .ended = ended};
    struct process_pool *pool = process_pool_new(&spec);
    for (size_t i = 0; i < count; i++) {
        char note[PROCESS_NOTE_BYTES];
        while (!process_pool_has_room(pool)) {
            (void)process_pool_wait(pool, 1);
        }
        if (process_pool_start(pool, &jobs[i], note) != 0) {
            snprintf(jobs[i].again->note, sizeof jobs[i].again->note, "No curves: %.200s", note);
            jobs[i].again->folder[0] = '\0';
        }
    }
    while (process_pool_running(pool) > 0) {
        (void)process_pool_wait(pool, 1);
    }
    process_pool_free(pool);
}

/* ---- All groups -------------------------------------------------------------------------------- */

static bool make_folder(struct cli_again *again)
{
    const char *place = getenv("TMPDIR");
    snprintf(again->folder, sizeof again->folder, "%.150s/replisim-XXXXXX",
             place != NULL && place[0] != '\0' ? place : "/tmp");
    if (mkdtemp(again->folder) == NULL) {
        cli_error("replisim report: %s: %s", again->folder, strerror(errno));
        again->folder[0] = '\0';
        return false;
    }
    return true;
}

bool cli_again_run(struct cli_again *again, const struct many_report *report)
{
    if (!make_folder(again)) {
        return false;
    }
    size_t group_count = report->set->group_count, count = 0;
    struct job *jobs = sim_calloc(group_count, sizeof *jobs);
    again->runs = sim_calloc(group_count, sizeof *again->runs);
    for (size_t i = 0; i < group_count; i++) {
        const struct many_run *worst = report->summaries[i].worst;
        struct job job = {worst, &again->runs[i],
                          worst != NULL ? sim_arguments_parse(worst->repeat) : NULL};
        if (worst != NULL && can_run(&job)) {
            snprintf(job.again->folder, sizeof job.again->folder, "%s/%zu", again->folder, i + 1);
            jobs[count++] = job;
        } else {
            json_decref(job.arguments);
        }
    }
    run_jobs(jobs, count);
    for (size_t i = 0; i < count; i++) {
        json_decref(jobs[i].arguments);
    }
    free(jobs);
    return true;
}

static int remove_one(const char *path, const struct stat *about, int kind, struct FTW *where)
{
    (void)about, (void)kind, (void)where;
    return remove(path);
}

void cli_again_clear(struct cli_again *again)
{
    if (again->folder[0] != '\0') {
        (void)nftw(again->folder, remove_one, 8, FTW_DEPTH | FTW_PHYS);
    }
    free(again->runs);
    *again = (struct cli_again){.runs = NULL};
}
