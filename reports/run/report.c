#include "reports/run/report.h"

#include "reports/run/read.h"
#include "reports/run/remarks.h"
#include "reports/run/render.h"
#include "reports/run/stages.h"
#include "sim/base/arguments.h"

/* Returns the document that files.lua describes. */
static json_t *make_document(const struct report_run *run)
{
    struct report_remarks remarks = {.run_count = 0};
    report_remarks_add(&remarks, "", run->root);
    json_t *document = json_pack("{sO ss so? so so}", "result", run->root, "seed", run->seed,
                                 "arguments", sim_arguments_of(run->root), "remarks",
                                 report_remarks_document(&remarks), "stages", report_stages());
    report_remarks_clear(&remarks);
    return document;
}

int report_run_write(const char *folder, const char *plots_folder, char note_out[REPORT_NOTE_BYTES])
{
    struct report_run run;
    int status = report_read(folder, &run, note_out);
    if (status == REPORT_OK) {
        status = report_render("reports.run.page", "write", make_document(&run), folder,
                               plots_folder, note_out);
    }
    report_read_clear(&run);
    return status;
}
