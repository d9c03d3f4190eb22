#include "sim/tools/search/rerun.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "reports/run/read.h"
#include "sim/base/arguments.h"
#include "sim/base/failure.h"
#include "sim/base/memory.h"
#include "sim/base/process/pool.h"
#include "sim/base/process/temporary.h"
#include "sim/script/script.h"
#include "sim/tools/search/sweep/load/load.h"

struct rerun_job {
    json_t *scenario;  /* borrowed: a scenario or its baseline; NULL if it has no baseline */
    json_t *arguments; /* owned; NULL if the results have no command */
    char folder[256];
};

static const char *worst_run_text(const struct rerun_job *job, const char *key)
{
    return report_text(json_object_get(job->scenario, "example"), key, NULL);
}

/* ---- What may be run --------------------------------------------------------------------------- */

static bool is_replisim_subcommand(const json_t *arguments, const char *command)
{
    return strcmp(report_text(arguments, "command", ""), command) == 0 &&
           report_text(arguments, "path", NULL) != NULL;
}

/* Accepts only options that define the run, never one that writes files: the command comes from an untrusted
 * database. */
static bool is_safe_run_command(const json_t *arguments)
{
    static const char *const known[] = {
        "--seed",      "--set",     "--config",    "--without",   "--decisions", "--at-most",
        "--manifests", "--select",  "--namespace", "--container", "--role",      "--release",
        "--settings",  "--data",    "--file-size", "--ingest",    "--writes",    "--measurements",
        "--disk",      "--network", "--iops",      "--cache",     "--window"};
    const json_t *options = json_object_get(arguments, "options");
    bool is_safe =
        is_replisim_subcommand(arguments, "run") && report_text(arguments, "path", "")[0] != '-';
    for (size_t at = 0; at < json_array_size(options) && is_safe; at++) {
        const json_t *option = json_array_get(options, at);
        const char *name = json_string_value(json_array_get(option, 0));
        is_safe = sim_arguments_is_flag(name);
        for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
            is_safe = is_safe || (strcmp(name, known[i]) == 0 && json_array_size(option) == 2);
        }
        /* A sweep keeps piped manifests in a file. Any other standard input could block. */
        struct stat input;
        if (is_safe && strcmp(name, "--manifests") == 0 &&
            strcmp(json_string_value(json_array_get(option, 1)), "-") == 0) {
            is_safe = fstat(STDIN_FILENO, &input) == 0 && S_ISREG(input.st_mode);
        }
    }
    return is_safe;
}

/* A real cluster's run is reproduced by `replisim report`, which reads its traces again. */
static bool is_report_command(const json_t *arguments)
{
    return is_replisim_subcommand(arguments, "report") &&
           json_array_size(json_object_get(arguments, "options")) == 0;
}

/* Records why the job yields no files. Returns false. */
static bool give_up(const struct rerun_job *job, const char *subject, const char *reason)
{
    char *problem = sim_format("%.150s%s", subject, reason);
    json_object_set_new(job->scenario, "rerun_problem", json_string_nocheck(problem));
    free(problem);
    return false;
}

static bool can_rerun_job(const struct search_reruns *reruns, const struct rerun_job *job)
{
    const char *path = report_text(job->arguments, "path", "");
    if (!is_safe_run_command(job->arguments) && !is_report_command(job->arguments)) {
        return give_up(job, "the results", " do not say how to reproduce the run.");
    }
    return access(reruns->locate(path), R_OK) == 0 ||
           give_up(job, path, " was not found. Create the report where the sweep ran.");
}

/* ---- Running ----------------------------------------------------------------------------------- */

/* Runs `replisim run ... --quiet --out FOLDER` in a worker process. */
static int rerun_in_worker(void *context, void *pointer, int result_file)
{
    const struct search_reruns *reruns = context;
    struct rerun_job *job = pointer;
    const char *path = report_text(job->arguments, "path", "");
    (void)result_file;
    if (is_report_command(job->arguments)) {
        const bool is_written =
            mkdir(job->folder, 0777) == 0 && sweep_traces_write(path, job->folder);
        return is_written ? SCRIPT_END_PASS : SCRIPT_END_BROKEN;
    }
    sim_arguments_add(job->arguments, "--quiet", NULL);
    sim_arguments_add(job->arguments, "--out", job->folder);
    const char **words = sim_arguments_words("replisim", job->arguments);
    SIM_ARRAY(char *) copies = {0};
    for (size_t at = 1; words[at] != NULL; at++) {
        *SIM_APPEND(copies) = sim_copy_text(words[at]);
    }
    *SIM_APPEND(copies) = NULL;
    free((void *)words);
    return reruns->run((int)copies.count - 1, copies.items); /* The worker's exit frees argv. */
}

/* Returns the members of a result that its timeline shows. */
static json_t *select_events(const json_t *result)
{
    static const char *const keys[] = {"violations", "lost", "availability", "service"};
    json_t *events = json_object();
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        (void)json_object_set(events, keys[i], json_object_get(result, keys[i]));
    }
    return events;
}

/* The second half of a fingerprint omits the final restarts, as a rerun does. */
static const char *measured_part(const char *fingerprint)
{
    return fingerprint + strlen(fingerprint) / 2;
}

/* Compares the rerun's fingerprint with the original's: another build or a changed scenario may run differently. */
static bool check_rerun_fingerprint(void *context, const struct process_ended *ended)
{
    const struct rerun_job *job = ended->job;
    struct report_run run = {0};
    char note[REPORT_NOTE_BYTES];
    (void)context;
    if (ended->is_signalled || ended->code > SCRIPT_END_FAIL ||
        report_read(job->folder, &run, note) != REPORT_OK) {
        give_up(job, "the run", " could not be reproduced.");
    } else {
        json_object_set_new(job->scenario, "rerun_folder", json_string_nocheck(job->folder));
        json_object_set_new(job->scenario, "rerun_result", select_events(run.root));
        json_object_set_new(
            job->scenario, "is_rerun_exact",
            json_boolean(strcmp(measured_part(report_text(run.root, "fingerprint", "")),
                                measured_part(worst_run_text(job, "fingerprint"))) == 0));
    }
    report_read_clear(&run);
    return true;
}

static void run_jobs(struct search_reruns *reruns, struct rerun_job *jobs, size_t count)
{
    const struct process_pool_spec spec = {.jobs = reruns->jobs,
                                           .now = reruns->now,
                                           .work = rerun_in_worker,
                                           .ended = check_rerun_fingerprint,
                                           .context = reruns};
    struct process_pool *pool = process_pool_new(&spec);
    char note[PROCESS_NOTE_BYTES];
    for (size_t i = 0; i < count; i++) {
        struct rerun_job *job = &jobs[i];
        while (!process_pool_has_room(pool) && !reruns->is_interrupted()) {
            (void)process_pool_wait(pool, 1);
        }
        if (!reruns->is_interrupted() && worst_run_text(job, "fingerprint") != NULL &&
            can_rerun_job(reruns, job) && process_pool_start(pool, job, note) != 0) {
            give_up(job, note, "");
        }
    }
    while (process_pool_running(pool) > 0 && !reruns->is_interrupted()) {
        (void)process_pool_wait(pool, 1);
    }
    process_pool_free(pool);
}

/* ---- All groups -------------------------------------------------------------------------------- */

bool search_reruns_run(struct search_reruns *reruns, json_t *scenarios,
                       struct sim_builder *error_out)
{
    (void)snprintf(reruns->folder, sizeof reruns->folder, "%.150s/replisim-XXXXXX",
                   process_temporary_root());
    if (!process_temporary_folder(reruns->folder)) {
        return sim_fail(error_out, "%s: %s", reruns->folder, strerror(errno));
    }
    const size_t count = 2 * json_array_size(scenarios);
    struct rerun_job *jobs = sim_calloc(count, sizeof *jobs);
    for (size_t i = 0; i < count; i++) {
        json_t *scenario = json_array_get(scenarios, i / 2);
        jobs[i].scenario = i % 2 == 0 ? scenario : json_object_get(scenario, "baseline");
        jobs[i].arguments = sim_arguments_parse(worst_run_text(&jobs[i], "repeat"));
        snprintf(jobs[i].folder, sizeof jobs[i].folder, "%s/%zu", reruns->folder, i + 1);
    }
    run_jobs(reruns, jobs, count);
    for (size_t i = 0; i < count; i++) {
        json_decref(jobs[i].arguments);
    }
    free(jobs);
    return true;
}
