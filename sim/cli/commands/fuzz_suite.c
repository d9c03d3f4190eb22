/* The two nodes run for the whole budget, since their timeouts need time. Beside them, the targets take turns on `jobs`
 * CPUs. Turns that are left over go to the first targets again. */
#include "sim/cli/commands/fuzz_suite.h"

#include <errno.h>
#include <math.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/json_value.h"
#include "sim/base/process/pool.h"
#include "sim/cli/common/verdict.h"

enum { NODE_COUNT = 2, TARGET_COUNT = 7, PART_COUNT = NODE_COUNT + TARGET_COUNT };
static const char *const NAMES[PART_COUNT] = {
    "server", "puller", "fetch_server", "fetch_client", "auth", "message", "json", "frame", "path"};

struct part {
    bool is_node, can_run;
    struct fuzz_run run;
    json_t *result; /* borrowed from the list */
};

struct runner {
    const struct cli_fuzz_suite *suite;
    struct part parts[PART_COUNT];
    struct folder_guard guard;
    uint32_t running_target_count;
};

int cli_fuzz_exit_code(struct fuzz_run *run, enum fuzz_result result)
{
    if (result == FUZZ_DONE || result == FUZZ_INTERRUPTED) {
        return result == FUZZ_DONE ? CLI_EXIT_PASS : CLI_EXIT_INTERRUPTED;
    }
    cli_refuse_with(&run->error);
    size_t first = run->line_count > FUZZ_TAIL_LINES ? run->line_count - FUZZ_TAIL_LINES : 0;
    for (size_t i = first; i < run->line_count; i++) {
        fprintf(stderr, "  %s\n", run->tail[i % FUZZ_TAIL_LINES]);
    }
    return result == FUZZ_NOT_RUN ? CLI_EXIT_BROKEN : CLI_EXIT_WRONG;
}

/* Finds or builds a target. Returns an exit code; a target that is not installed is no error. */
static int prepare_target(struct runner *runner, struct part *part)
{
    const struct cli_fuzz_suite *suite = runner->suite;
    const char *name = part->run.target;
    const char *corpus =
        suite->corpus != NULL ? cli_keep(sim_format("%s/%s", suite->corpus, name)) : NULL;
    const enum fuzz_result result =
        fuzz_prepare(&part->run, cli_helper_path(cli_keep(sim_format("fuzz_%s", name))),
                     cli_data_path("."), suite->source, corpus);
    part->can_run = result == FUZZ_DONE;
    if (result != FUZZ_NOT_INSTALLED) {
        return cli_fuzz_exit_code(&part->run, result);
    }
    json_object_update_new(part->result,
                           json_pack("{ss so}", "verdict", "not installed", "error",
                                     sim_json_text(cli_keep(sim_builder_take(&part->run.error)))));
    return CLI_EXIT_PASS;
}

/* In a checkout, builds replisim and continues in that program, so that both the nodes and the tester's model have the
 * current code. Returns an exit code if this process continues. The marker holds the process ID, which execv keeps, so
 * a variable that another process has set does not prevent the build. */
static int switch_to_checkout(const struct cli_fuzz_suite *suite)
{
    static const char marker[] = "REPLISIM_FUZZ_IS_BUILT";
    struct fuzz_run run = suite->target;
    const char *program = NULL, *installed = cli_helper_path("fuzz_fetch_server");
    const char *own_id = cli_keep(sim_format("%ld", (long)getpid())), *built_id = getenv(marker);
    int code = CLI_EXIT_PASS;
    if ((built_id == NULL || strcmp(built_id, own_id) != 0) &&
        fuzz_find_checkout(&run, installed, cli_data_path("."), suite->source)) {
        code = cli_fuzz_exit_code(&run, fuzz_build_program(&run, suite->source, &program));
        if (code == CLI_EXIT_PASS) {
            sim_must_succeed(setenv(marker, own_id, 1));
            (void)execv(program, suite->arguments);
            code = cli_error("replisim fuzz: cannot start %s: %s", program, strerror(errno));
        }
    }
    path_list_clear(&run.texts);
    return code;
}

static json_t *test_target(struct fuzz_run *run)
{
    const enum fuzz_result result = fuzz_search(run);
    json_t *finding = fuzz_finding_json(run);
    if (finding == NULL && cli_fuzz_exit_code(run, result) != CLI_EXIT_PASS) {
        return NULL;
    }
    return json_pack("{ss so so so s[o*]}", "verdict", finding != NULL ? "fail" : "pass", "cases",
                     sim_json_count(run->executions), "random_cases",
                     sim_json_count(run->executions - run->corpus_executions), "edges",
                     sim_json_count(run->edges), "findings", finding);
}

static int run_part(void *context, void *job, int result_file)
{
    struct runner *runner = context;
    struct part *part = job;
    json_t *result = part->is_node ? runner->suite->test_node(part->run.target, &runner->guard)
                                   : test_target(&part->run);
    return json_dumpfd(result, result_file, JSON_COMPACT) == 0 ? CLI_EXIT_PASS : CLI_EXIT_BROKEN;
}

bool cli_fuzz_has_verdict(const json_t *result, const char *verdict)
{
    return strcmp(sim_json_get_text(result, "verdict"), verdict) == 0;
}

/* Returns the result of a part whose process has left none. The tester of a node runs the protocol's decoder and state
 * machines, so its crash is a finding. */
static json_t *describe_end(const struct part *part, const struct process_ended *ended)
{
    const int number = ended->signal;
    const bool is_crash =
        part->is_node && (number == SIGSEGV || number == SIGBUS || number == SIGABRT ||
                          number == SIGILL || number == SIGFPE);
    const char *how =
        cli_keep(number != 0 ? sim_format("The tester was killed by signal %d (%s).", number,
                                          strsignal(number))
                             : sim_format("The tester exited with code %d.", ended->code));
    return is_crash
               ? json_pack("{ss s[{ss s[]}]}", "verdict", "fail", "findings", "cause", how, "stack")
               : json_pack("{ss ss}", "verdict", "incomplete", "exit", how);
}

/* A part with several turns keeps its worst result, and the sums of their cases and times. */
static bool on_part_ended(void *context, const struct process_ended *ended)
{
    struct runner *runner = context;
    const struct part *part = ended->job;
    json_t *result = json_loads(ended->output, JSON_ALLOW_NUL, NULL);
    result = result != NULL ? result : describe_end(part, ended);
    const bool is_failed = cli_fuzz_has_verdict(result, "fail"),
               is_passed = cli_fuzz_has_verdict(result, "pass");
    const uint64_t cases =
        sim_json_get_count(part->result, "cases") + sim_json_get_count(result, "cases");
    const uint64_t random_cases = sim_json_get_count(part->result, "random_cases") +
                                  sim_json_get_count(result, "random_cases");
    const double seconds =
        json_number_value(json_object_get(part->result, "seconds")) + ended->wall_s;
    if (!is_passed && ended->noise[0] != '\0') {
        json_object_set_new(result, "error", sim_json_text(ended->noise));
    }
    if (is_failed || cli_fuzz_has_verdict(part->result, "pass") ||
        cli_fuzz_has_verdict(part->result, "stopped")) {
        json_object_update(part->result, result);
    }
    json_object_update_new(part->result,
                           json_pack("{so so sf}", "cases", sim_json_count(cases), "random_cases",
                                     sim_json_count(random_cases), "seconds", seconds));
    json_decref(result);
    runner->running_target_count -= !part->is_node;
    return !is_failed || runner->suite->keeps_going;
}

static void start_part(struct runner *runner, struct process_pool *pool, struct part *part)
{
    char note[PROCESS_NOTE_BYTES];
    if (part->can_run && process_pool_start(pool, part, note) != 0) {
        cli_refuse("%s", note);
        if (!cli_fuzz_has_verdict(part->result, "fail")) {
            json_object_set_new(part->result, "verdict", json_string("incomplete"));
        }
    } else if (part->can_run && !part->is_node) {
        runner->running_target_count += 1;
        part->run.seed += 1;
    }
}

static void run_parts(struct runner *runner)
{
    const uint32_t jobs = runner->suite->jobs, round_count = (TARGET_COUNT + jobs - 1) / jobs;
    const double began_s = cli_watch_now(), budget_s = runner->suite->target.seconds;
    struct process_pool *pool =
        process_pool_new(&(struct process_pool_spec){.jobs = NODE_COUNT + jobs,
                                                     .now = cli_watch_now,
                                                     .work = run_part,
                                                     .ended = on_part_ended,
                                                     .context = runner});
    for (size_t index = 0; index < NODE_COUNT; index += 1) {
        start_part(runner, pool, &runner->parts[index]);
    }
    uint32_t turn = 0;
    double due_s = 1;
    do {
        for (; turn < round_count * jobs && runner->running_target_count < jobs; turn += 1) {
            struct part *part = &runner->parts[NODE_COUNT + turn % TARGET_COUNT];
            /* libFuzzer runs for a second longer than it is told. */
            part->run.seconds = floor(budget_s / round_count) - 1;
            start_part(runner, pool, part);
        }
        const double elapsed_s = cli_watch_now() - began_s;
        if (elapsed_s >= due_s && runner->suite->only_sides == NULL) {
            due_s += cli_has_terminal() ? 1 : elapsed_s < 60 ? 10 : 60;
            fprintf(stderr, "%.0f s, with a budget of %.0f s; parts running: %u%s", elapsed_s,
                    budget_s, process_pool_running(pool), cli_has_terminal() ? "\x1b[K\r" : "\n");
        }
    } while (process_pool_running(pool) > 0 && process_pool_wait(pool, 0.2) &&
             !cli_watch_is_interrupted());
    fputs(cli_has_terminal() ? "\x1b[K" : "", stderr);
    process_pool_free(pool);
}

int cli_fuzz_suite_run(const struct cli_fuzz_suite *suite, json_t **parts_out)
{
    static struct runner runner;
    struct sim_builder error = {0};
    json_t *list = json_array();
    int code = switch_to_checkout(suite);
    runner.suite = suite;
    for (size_t index = 0; index < PART_COUNT && code == CLI_EXIT_PASS; index += 1) {
        if (suite->only_sides == NULL || strstr(suite->only_sides, NAMES[index]) != NULL) {
            struct part *part = &runner.parts[index];
            *part = (struct part){index < NODE_COUNT, true, suite->target,
                                  json_pack("{ss ss si sf s[]}", "name", NAMES[index], "verdict",
                                            "stopped", "cases", 0, "seconds", 0.0, "findings")};
            json_array_append_new(list, part->result);
            part->run.target = NAMES[index];
            part->run.is_configured = index > NODE_COUNT;
            code = part->is_node ? code : prepare_target(&runner, part);
        }
    }
    if (code == CLI_EXIT_PASS && !folder_guard_start(&runner.guard, &error)) {
        cli_refuse_with(&error);
        code = CLI_EXIT_BROKEN;
    }
    if (code != CLI_EXIT_PASS) {
        json_decref(list);
        return code;
    }
    cli_watch_begin(0);
    run_parts(&runner);
    folder_guard_stop(&runner.guard); /* This also waits for the end of the nodes. */
    *parts_out = list;
    return CLI_EXIT_PASS;
}

const char *cli_fuzz_suite_verdict(const json_t *parts)
{
    const char *worst = "pass";
    for (size_t index = 0; index < json_array_size(parts); index += 1) {
        const json_t *part = json_array_get(parts, index);
        if (cli_fuzz_has_verdict(part, "fail")) {
            return "fail";
        }
        if (!cli_fuzz_has_verdict(part, "pass")) {
            worst = cli_verdict_worse(
                worst, cli_fuzz_has_verdict(part, "undecided") ? "undecided" : "incomplete");
        }
    }
    return cli_watch_is_interrupted() ? "interrupted" : worst;
}
