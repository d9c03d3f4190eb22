#include "sim/search/sweep/loss.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/arguments.h"
#include "sim/base/json_value.h"

/* ---- One run ----------------------------------------------------------------------------------- */

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

static uint64_t count_of(const json_t *object, const char *key)
{
    json_int_t count = json_integer_value(json_object_get(object, key));
    return count < 0 ? 0 : (uint64_t)count;
}

bool sweep_run_loss(const struct sweep_run *run, struct sweep_run_loss *loss_out)
{
    const json_t *lost = json_object_get(run->result, "lost");
    const json_t *first = json_array_get(json_object_get(lost, "files"), 0);
    *loss_out = (struct sweep_run_loss){
        .file_count = count_of(lost, "count"),
        .byte_count = count_of(lost, "bytes"),
        .path = text_of(first, "path"),
        .reason = text_of(first, "reason"),
        .time_s = json_number_value(json_object_get(first, "time_s")),
    };
    return loss_out->file_count > 0;
}

/* ---- All --------------------------------------------------------------------------------------- */

static void clear_loss(struct sweep_loss *loss)
{
    free(loss->scenario);
    free(loss->path);
    free(loss->example);
    free(loss->repeat);
    json_decref(loss->arguments);
}

/* With the run as its example. False: no memory. */
static bool begin_loss(struct sweep_losses *losses, const struct sweep_run *run,
                       const struct sweep_run_loss *lost)
{
    struct sweep_loss *list = realloc(losses->list, (losses->count + 1) * sizeof *list);
    size_t size_bytes = strlen(lost->path) + strlen(lost->reason) + 3;
    if (list == NULL) {
        return false;
    }
    losses->list = list;
    struct sweep_loss *loss = &list[losses->count];
    *loss = (struct sweep_loss){
        .scenario = strdup(run->scenario),
        .path = strdup(run->path),
        .example = malloc(size_bytes),
        .repeat = strdup(text_of(run->result, "repeat")),
        .arguments = sim_arguments_of(run->result),
    };
    if (loss->scenario == NULL || loss->path == NULL || loss->example == NULL ||
        loss->repeat == NULL) {
        clear_loss(loss);
        return false;
    }
    (void)snprintf(loss->example, size_bytes, "%s: %s", lost->path, lost->reason);
    losses->count += 1;
    return true;
}

int sweep_losses_add(struct sweep_losses *losses, const struct sweep_run *run)
{
    struct sweep_run_loss lost;
    if (!sweep_run_loss(run, &lost)) {
        return SWEEP_OK;
    }
    bool is_known =
        losses->count > 0 && strcmp(losses->list[losses->count - 1].path, run->path) == 0;
    if (!is_known && !begin_loss(losses, run, &lost)) {
        return SWEEP_ERR_NOMEM;
    }
    struct sweep_loss *loss = &losses->list[losses->count - 1];
    if (loss->run_count < SWEEP_LOSS_SEEDS_MAX) {
        loss->seeds[loss->run_count] = run->seed;
    }
    loss->run_count += 1;
    loss->file_count += lost.file_count;
    losses->run_count += 1;
    losses->file_count += lost.file_count;
    losses->byte_count += lost.byte_count;
    return SWEEP_OK;
}

void sweep_losses_clear(struct sweep_losses *losses)
{
    for (size_t i = 0; i < losses->count; i++) {
        clear_loss(&losses->list[i]);
    }
    free(losses->list);
    memset(losses, 0, sizeof *losses);
}

/* ---- JSON -------------------------------------------------------------------------------------- */

static json_t *make_seeds(const struct sweep_loss *loss)
{
    json_t *seeds = json_array();
    for (size_t i = 0; i < loss->run_count && i < SWEEP_LOSS_SEEDS_MAX; i++) {
        json_array_append_new(seeds, sim_json_seed(loss->seeds[i]));
    }
    return seeds;
}

json_t *sweep_losses_json(const struct sweep_losses *losses)
{
    json_t *list = json_array();
    for (size_t i = 0; i < losses->count; i++) {
        const struct sweep_loss *loss = &losses->list[i];
        json_t *row =
            json_pack("{so so so so so ss ss}", "scenario", sim_json_text(loss->scenario), "path",
                      sim_json_text(loss->path), "runs", sim_json_count(loss->run_count), "files",
                      sim_json_count(loss->file_count), "seeds", make_seeds(loss), "example",
                      loss->example, "repeat", loss->repeat);
        if (json_array_append_new(list, row) != 0) {
            json_decref(list);
            return NULL;
        }
    }
    return json_pack("{so so so so}", "runs", sim_json_count(losses->run_count), "files",
                     sim_json_count(losses->file_count), "bytes",
                     sim_json_count(losses->byte_count), "scenarios", list);
}
