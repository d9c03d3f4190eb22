#include "sim/search/sweep/summary/loss.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/arguments.h"
#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"

/* ---- One run ----------------------------------------------------------------------------------- */

bool sweep_run_loss(const struct sweep_run *run, struct sweep_run_loss *loss_out)
{
    const json_t *lost = json_object_get(run->result, "lost");
    const json_t *first = json_array_get(json_object_get(lost, "files"), 0);
    *loss_out = (struct sweep_run_loss){
        .file_count = sim_json_get_count(lost, "count"),
        .byte_count = sim_json_get_count(lost, "bytes"),
        .path = sim_json_get_text(first, "path"),
        .reason = sim_json_get_text(first, "reason"),
        .time_s = json_number_value(json_object_get(first, "time_s")),
    };
    return loss_out->file_count > 0;
}

/* ---- All runs ---------------------------------------------------------------------------------- */

static void clear_loss(struct sweep_loss *loss)
{
    free(loss->scenario);
    free(loss->path);
    free(loss->example);
    free(loss->repeat);
    json_decref(loss->arguments);
}

void sweep_losses_add(struct sweep_losses *losses, const struct sweep_run *run)
{
    struct sweep_run_loss lost;
    if (!sweep_run_loss(run, &lost)) {
        return;
    }
    if (losses->count == 0 || strcmp(losses->list[losses->count - 1].path, run->path) != 0) {
        /* The scenario's first run with a loss serves as the example in the summary. */
        *SIM_APPEND_IN(sim_libc_alloc(), losses->list, losses->count, losses->capacity) =
            (struct sweep_loss){
                .scenario = sim_copy_text(run->scenario),
                .path = sim_copy_text(run->path),
                .example = sim_format("%s: %s", lost.path, lost.reason),
                .repeat = sim_copy_text(sim_json_get_text(run->result, "repeat")),
                .arguments = sim_arguments_of(run->result),
            };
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

static json_t *loss_seeds_json(const struct sweep_loss *loss)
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
                      sim_json_count(loss->file_count), "seeds", loss_seeds_json(loss), "example",
                      loss->example, "repeat", loss->repeat);
        json_array_append_new(list, row);
    }
    return json_pack("{so so so so}", "runs", sim_json_count(losses->run_count), "files",
                     sim_json_count(losses->file_count), "bytes",
                     sim_json_count(losses->byte_count), "scenarios", list);
}
