#include "reports/run/report.h"

#include "reports/run/lag.h"
#include "reports/run/remarks.h"
#include "reports/run/render.h"
#include "sim/base/arguments.h"

/* The page lists this many of the copies that never arrived. */
#define MISSING_ROWS_MAX 200

/* Returns the document that page.lua describes. Text from CSV files need not be UTF-8. */
static json_t *make_document(const struct report_run *run)
{
    json_t *stages = json_array(), *faults = json_array(), *missing = json_array();
    for (size_t i = 0; i < SIM_LAG_STAGE_COUNT; i++) {
        json_array_append_new(stages, json_pack("{ss ss}", "key", sim_lag_stages[i].key, "label",
                                                sim_lag_stages[i].label));
    }
    for (size_t i = 0; i < run->fault_count; i++) {
        const struct report_fault *fault = &run->faults[i];
        json_array_append_new(faults, json_pack("{so so so sf sf}", "kind",
                                                json_string_nocheck(fault->kind), "node",
                                                json_string_nocheck(fault->node), "detail",
                                                json_string_nocheck(fault->detail), "from_s",
                                                fault->from_s, "to_s", fault->to_s));
    }
    for (size_t i = 0; i < run->sample_count && json_array_size(missing) < MISSING_ROWS_MAX; i++) {
        const struct report_sample *copy = &run->samples[i];
        if (copy->lag_s < 0) {
            json_array_append_new(missing,
                                  json_pack("{so so sf}", "node", json_string_nocheck(copy->node),
                                            "path", json_string_nocheck(copy->path), "committed_s",
                                            copy->committed_s));
        }
    }
    struct report_remarks remarks = {.run_count = 0};
    struct report_coloured coloured;
    report_remarks_add(&remarks, "", run->root);
    json_t *document = json_pack(
        "{sO ss so? so so so so sI sI so?}", "result", run->root, "seed", run->seed, "arguments",
        sim_arguments_of(run->root), "remarks", report_remarks_document(&remarks), "stages", stages,
        "faults", faults, "missing", missing, "copy_count", (json_int_t)run->sample_count,
        "missing_count", (json_int_t)run->unbounded_count, "staleness",
        report_staleness_reduce(run, &coloured));
    report_lag_reduce(run, &coloured, document);
    report_remarks_clear(&remarks);
    return document;
}

static int render(const char *module, const char *function, const char *folder,
                  const char *plots_folder, char note_out[REPORT_NOTE_BYTES])
{
    struct report_run run;
    int status = report_read(folder, &run, note_out);
    if (status == REPORT_OK) {
        status =
            report_render(module, function, make_document(&run), folder, plots_folder, note_out);
    }
    report_read_clear(&run);
    return status;
}

int report_run_write(const char *folder, const char *plots_folder, char note_out[REPORT_NOTE_BYTES])
{
    return render("reports.run.page", "write", folder, plots_folder, note_out);
}

int report_run_draw_staleness(const char *folder, const char *plots_folder,
                              char note_out[REPORT_NOTE_BYTES])
{
    return render("reports.run.plots", "draw_staleness", folder, plots_folder, note_out);
}
