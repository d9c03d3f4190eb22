#define _XOPEN_SOURCE 700 /* nftw */
#include "sim/cli/commands/report_again.h"

#include <errno.h>
#include <ftw.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "reports/lag/traces.h"
#include "reports/lag/words.h"
#include "reports/run/read.h"
#include "sim/cli/commands/commands.h"
#include "sim/base/process/pool.h"

/* One run that is repeated. */
struct job {
    const struct many_run *run; /* borrowed */
    struct many_again *again;   /* borrowed */
    struct many_words words;
};

/* ---- What may be run --------------------------------------------------------------------------- */

/* A database may come from anywhere: only what makes a run the one it was is taken over, never where results go. */
static bool is_repeatable(const struct many_words *words)
{
    static const char *const known[] = {"--seed",    "--set",       "--config",
                                        "--without", "--decisions", "--at-most"};
    if (words->count < 3 || strcmp(words->words[0], "replisim") != 0 ||
        strcmp(words->words[1], "run") != 0 || words->words[2][0] == '-') {
        return false;
    }
    for (size_t at = 3; at < words->count; at++) {
        bool is_known = false;
        if (strcmp(words->words[at], "--no-loss") == 0) {
            continue;
        }
        for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
            is_known = is_known || strcmp(words->words[at], known[i]) == 0;
        }
        at += 1; /* its value */
        if (!is_known || at >= words->count) {
            return false;
        }
    }
    return words->count + 4 < MANY_WORDS_MAX;
}

/* Of a real cluster the traces are read again instead. */
static bool is_report(const struct many_words *words)
{
    return words->count == 3 && strcmp(words->words[0], "replisim") == 0 &&
           strcmp(words->words[1], "report") == 0;
}

static bool is_ready(struct job *job)
{
    const char *repeat = job->run->repeat;
    if (repeat == NULL || !many_words_read(&job->words, repeat) ||
        (!is_repeatable(&job->words) && !is_report(&job->words))) {
        snprintf(job->again->note, sizeof job->again->note,
                 "No curves: the results do not say how to repeat the run.");
        return false;
    }
    if (access(job->words.words[2], R_OK) != 0) {
        snprintf(job->again->note, sizeof job->again->note,
                 "No curves: %.150s is not here. Make the report where its runs were made.",
                 job->words.words[2]);
        return false;
    }
    return true;
}

/* ---- Running ----------------------------------------------------------------------------------- */

static int replay(const char *traces, const char *folder)
{
    char note[MANY_NOTE_BYTES], page_note[REPORT_NOTE_BYTES], plots[CLI_PATH_MAX];
    if (mkdir(folder, 0777) != 0 || many_traces_write(traces, folder, note) != MANY_OK) {
        return CLI_EXIT_BROKEN;
    }
    cli_data_path("reports/plots", plots);
    return report_run_write(folder, plots, page_note) == REPORT_OK ? CLI_EXIT_PASS
                                                                   : CLI_EXIT_BROKEN;
}

/* In a process of its own, which ends with it: `replisim run ... --quiet --out FOLDER`. */
static int work(void *context, void *pointer, int result_file)
{
    struct job *job = pointer;
    char **words = job->words.words + 1;
    size_t count = job->words.count - 1;
    char quiet[] = "--quiet", out[] = "--out";
    (void)context, (void)result_file;
    if (is_report(&job->words)) {
        return replay(job->words.words[2], job->again->folder);
    }
    words[count++] = quiet;
    words[count++] = out;
    words[count++] = job->again->folder;
    words[count] = NULL;
    return cli_execute(cli_command_find("run"), (int)count, words);
}

/* Another program may make another run of it. */
static void check(struct job *job, const struct process_ended *ended)
{
    struct many_again *again = job->again;
    struct report_run run;
    char note[REPORT_NOTE_BYTES];
    bool is_run = !ended->is_signalled && ended->code <= CLI_EXIT_FAIL &&
                  report_read(again->folder, &run, note) == REPORT_OK;
    if (!is_run) {
        snprintf(again->note, sizeof again->note, "No curves: the run could not be repeated.");
        again->folder[0] = '\0';
        return;
    }
    if (strcmp(report_text(run.root, "fingerprint", ""), job->run->fingerprint) != 0) {
        snprintf(again->note, sizeof again->note,
                 "The curves are of another run than the figures: this replisim, or the scenario, "
                 "is not the "
                 "one that made the results.");
    }
    report_read_clear(&run);
}

static bool ended(void *context, const struct process_ended *how)
{
    (void)context;
    check(how->job, how);
    return true;
}

static bool run_jobs(struct job *jobs, size_t count)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    const struct process_pool_spec spec = {.jobs = processors < 1    ? 1
                                                   : processors > 64 ? 64
                                                                     : (uint32_t)processors,
                                           .now = cli_watch_now,
                                           .work = work,
                                           .ended = ended};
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
    return true;
}

/* ---- All of them ------------------------------------------------------------------------------- */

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
    size_t group_count = report->set->group_count, count = 0;
    struct job *jobs = calloc(group_count + 1, sizeof *jobs);
    again->runs = calloc(group_count + 1, sizeof *again->runs);
    if (jobs == NULL || again->runs == NULL) {
        free(jobs);
        cli_error("replisim report: out of memory");
        return false;
    }
    bool is_made = make_folder(again);
    for (size_t i = 0; i < group_count && is_made; i++) {
        struct job *job = &jobs[count];
        *job = (struct job){.run = report->figures[i].worst, .again = &again->runs[i]};
        if (job->run != NULL && is_ready(job)) {
            snprintf(job->again->folder, sizeof job->again->folder, "%s/%zu", again->folder, i + 1);
            count++;
        } else {
            many_words_clear(&job->words);
        }
    }
    is_made = is_made && run_jobs(jobs, count);
    for (size_t i = 0; i < count; i++) {
        many_words_clear(&jobs[i].words);
    }
    free(jobs);
    return is_made;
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
