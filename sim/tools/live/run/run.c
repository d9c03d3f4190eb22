#include <stdlib.h>

#include "protocol/limits.h"
#include "sim/base/json_value.h"
#include "sim/run/run.h"
#include "sim/tools/live/run/run_internal.h"

/* A pause of 0.5 s causes an election, and processes suffer longer pauses than the run's mostly idle loop. */
#define STALL_MAX_NS (250 * RP_NS_PER_MS)
/* The final checks wait as long as the rehearsal's did, and for the latest rescan that can be due. If the rehearsal has
 * violations and never became idle, the live run is not expected to, and waits for less. */
#define REST_MARGIN_NS (RP_RESCAN_MAX_NS + 30 * RP_NS_PER_S)
#define RESTLESS_NS    (90 * RP_NS_PER_S)
#define LOG_BYTES_MAX  ((size_t)1 << 20)

__attribute__((format(printf, 3, 4))) static void
end_with(struct script_outcome *outcome, enum script_end end, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(outcome->error, sizeof outcome->error, format, arguments);
    va_end(arguments);
    outcome->end = end;
    if (outcome->result != NULL) {
        outcome->result->verdict =
            end == SCRIPT_END_INCONCLUSIVE ? SIM_VERDICT_INCONCLUSIVE : SIM_VERDICT_ERROR;
        free(outcome->result->error);
        outcome->result->error = sim_copy_text(outcome->error);
    }
}

/* A rehearsal that is refused becomes the outcome, whose files `--out` then writes. */
static void keep_history(void *context, struct sim_world *world)
{
    (void)context;
    sim_world_keep_staleness_history(world);
}

/* Simulates the scenario. Returns false if it cannot run live; `rehearsal` then has the error. */
static bool rehearse(struct live_run *live, struct script_options options,
                     struct script_outcome *rehearsal)
{
    struct sim_builder reason = {0};
    options.log = NULL;
    options.world_begins = options.world_ends = NULL;
    live->simulated = options;
    options.world_begins = keep_history;
    options.live = &(struct script_live){live, live_obstacle, NULL};
    sim_must_succeed(script_run_file(&options, rehearsal));
    if (rehearsal->end != SCRIPT_END_PASS && rehearsal->end != SCRIPT_END_FAIL) {
        return false;
    }
    if (!live_check_rehearsal(live, rehearsal, &reason)) {
        end_with(rehearsal, SCRIPT_END_ERROR, "%s: cannot run live: %s", options.path,
                 reason.bytes);
    }
    sim_builder_clear(&reason);
    const rp_time_ns rehearsed_ns = rehearsal->world->run->longest_rest_ns;
    live->rest_ns = rehearsed_ns == 0 && rehearsal->result->violation_count > 0
                        ? RESTLESS_NS
                        : rehearsed_ns + REST_MARGIN_NS;
    return rehearsal->end != SCRIPT_END_ERROR;
}

static void announce(const struct script_options *options, const struct script_outcome *rehearsal)
{
    if (options->log != NULL) {
        (void)fprintf(options->log,
                      "starting real processes with the driver %s; the run should take %.0f s\n",
                      options->driver, (double)sim_world_true_now(rehearsal->world) / 1e9);
    }
}

/* Adds the comparison, and withdraws a failure that the machine may have caused. */
static void conclude(const struct live_run *live, const struct script_outcome *rehearsal,
                     struct script_outcome *outcome)
{
    struct sim_result *result = outcome->result;
    const double stall_s = (double)live->stall_ns / 1e9;
    const bool is_compared = live->options->is_compared && result->verdict != SIM_VERDICT_ERROR;
    result->live =
        json_pack("{so so so*}", "driver", sim_json_text(live->options->driver), "stall_s",
                  sim_json_real(stall_s), "compared",
                  is_compared ? live_compare(&live->simulated, rehearsal, outcome) : NULL);
    if (outcome->world->run->live_obstacle != NULL) {
        char *text =
            sim_format("The simulation may differ: %s.", outcome->world->run->live_obstacle);
        sim_warnings_add(&result->warnings, text, false);
        free(text);
    }
    if (result->verdict == SIM_VERDICT_FAIL && live->stall_ns > STALL_MAX_NS) {
        end_with(outcome, SCRIPT_END_INCONCLUSIVE,
                 "the machine was overloaded and stalled the run for %.1f s, which may have "
                 "caused its violations; repeat it on a quieter machine, or with fewer --jobs",
                 stall_s);
    } else if (result->verdict == SIM_VERDICT_FAIL) {
        outcome->end = SCRIPT_END_FAIL;
    }
}

/* Returns the end of a file, or NULL if it cannot be read. */
static json_t *read_tail(const char *path)
{
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        return NULL;
    }
    char *bytes = sim_calloc(LOG_BYTES_MAX, 1);
    (void)fseek(file, -(long)LOG_BYTES_MAX, SEEK_END); /* A shorter file is read from its start. */
    json_t *text = json_stringn_nocheck(bytes, fread(bytes, 1, LOG_BYTES_MAX, file));
    free(bytes);
    (void)fclose(file);
    return text;
}

static json_t *read_logs(const struct live_run *live, const struct sim_world *world)
{
    json_t *logs = json_object();
    for (size_t index = 0; index < world->pod_count; index += 1) {
        char *scratch = live_scratch_folder(live, world->pods[index]);
        char *path = sim_format("%s/" LIVE_LOG_NAME, scratch);
        char *name = sim_format("%s.log", world->pods[index]->label);
        for (char *slash = name; (slash = strchr(slash, '/')) != NULL;) {
            *slash = '_';
        }
        (void)json_object_set_new_nocheck(logs, name, read_tail(path));
        free(scratch);
        free(path);
        free(name);
    }
    return logs;
}

static void run_live(struct live_run *live, struct script_options options,
                     const struct script_outcome *rehearsal, struct script_outcome *outcome)
{
    options.live = &(struct script_live){live, live_obstacle, live_connect};
    announce(&options, rehearsal);
    sim_must_succeed(script_run_file(&options, outcome));
    char proxy_error[160] = "";
    if (outcome->world != NULL) {
        const char *error = live_proxy_error(live->proxy);
        (void)snprintf(proxy_error, sizeof proxy_error, "%s", error == NULL ? "" : error);
        live_disconnect(live, outcome->world);
        outcome->logs = read_logs(live, outcome->world);
    }
    if (live_driver_error(live->driver) != NULL) {
        end_with(outcome, SCRIPT_END_ERROR, "%s", live_driver_error(live->driver));
    } else if (proxy_error[0] != '\0') {
        end_with(outcome, SCRIPT_END_ERROR, "%s", proxy_error);
    } else if (outcome->world != NULL && outcome->result != NULL) {
        conclude(live, rehearsal, outcome);
    }
}

/* A program that is only one release runs every scenario as that release. The caller frees the list and its first set. */
static char **sets_with_release(const struct live_run *live, struct script_options *options)
{
    const uint32_t releases = live_driver_releases(live->driver);
    char **sets = sim_calloc(options->set_count + 1, sizeof *sets);
    if ((releases & 1U << RP_RELEASE_CURRENT) == 0) {
        sets[0] =
            sim_format("release=%s", rp_release_name((enum rp_release)__builtin_ctz(releases)));
        for (size_t index = 0; index < options->set_count; index += 1) {
            memcpy((void *)&sets[index + 1], (const void *)&options->sets[index], sizeof *sets);
        }
        options->sets = (const char *const *)sets;
        options->set_count += 1;
    }
    return sets;
}

static void run_with_loop(struct live_run *live, struct script_outcome *outcome)
{
    struct script_options options = *live->options;
    struct script_outcome rehearsal;
    struct sim_builder error = {0};
    live->driver = live_driver_load(options.driver, &live->loop, &error);
    if (live->driver == NULL) {
        end_with(outcome, SCRIPT_END_ERROR, "%s", error.bytes);
        sim_builder_clear(&error);
        return;
    }
    char **sets = sets_with_release(live, &options);
    if (!rehearse(live, options, &rehearsal)) {
        *outcome = rehearsal;
        rehearsal = (struct script_outcome){.world = NULL};
    } else if ((live->folder = live_driver_create_folder(live->driver, &error)) != NULL) {
        run_live(live, options, &rehearsal, outcome);
    } else {
        end_with(outcome, SCRIPT_END_BROKEN, "%s", error.bytes);
    }
    script_outcome_clear(&rehearsal);
    sim_builder_clear(&error);
    free(sets[0]);
    free((void *)sets);
    live_driver_free(live->driver);
}

int live_or_simulated_run(const struct script_options *options, struct script_outcome *outcome_out)
{
    if (options->driver == NULL) {
        return script_run_file(options, outcome_out);
    }
    struct live_run live = {.options = options};
    *outcome_out = (struct script_outcome){.world = NULL};
    const int status = uv_loop_init(&live.loop);
    if (status == 0) {
        run_with_loop(&live, outcome_out);
        (void)uv_run(&live.loop, UV_RUN_DEFAULT); /* completes the closing of handles */
        (void)uv_loop_close(&live.loop);
    } else {
        end_with(outcome_out, SCRIPT_END_BROKEN, "%s", uv_strerror(status));
    }
    if (outcome_out->arguments == NULL) {
        outcome_out->arguments = script_arguments(options);
    }
    return 0;
}
