#include "reports/run/report.h"

#include <stdio.h>
#include <string.h>

#include "reports/run/html.h"
#include "reports/run/plot.h"
#include "reports/run/read.h"

int report_run_write(const char *folder, const char *plots_folder, char note_out[REPORT_NOTE_BYTES])
{
    char plots_note[REPORT_NOTE_BYTES] = "";
    struct report_run run;
    int status = report_read(folder, &run, note_out);
    if (status == 0) {
        status = report_plot(&run, folder, plots_folder, plots_note);
        memcpy(note_out, plots_note, sizeof plots_note);
    }
    if (status == 0) {
        char page_note[REPORT_NOTE_BYTES] = "";
        status = report_html_write(&run, folder, plots_folder, plots_note, page_note);
        report_plot_drop_narrow(folder);
        if (status != 0) {
            memcpy(note_out, page_note, sizeof page_note);
        }
    }
    report_read_clear(&run);
    return status;
}
