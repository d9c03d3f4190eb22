/* The replication-lag report of one run: reads the result files in a folder (docs/reference/results.md) and
 * writes plots and one page beside them. It knows result files only, never the simulator.
 *
 * Files written: staleness, stages and distribution, each as .svg and .png if it has data, and index.html (one file
 * that opens offline, with the plots in it). */
#ifndef REPLISIM_REPORTS_RUN_REPORT_H
#define REPLISIM_REPORTS_RUN_REPORT_H

#define REPORT_NOTE_BYTES 512

enum report_error {
    REPORT_OK = 0,
    REPORT_ERR_READ = -2, /* An input is missing, malformed or unsuitable. */
    REPORT_ERR_WRITE = -3
};

/* Reads `folder`/result.json and `folder`/lag.csv and writes the report into the same folder.
 *
 * Without gnuplot, or when it fails, the page is written without plots and 0 is returned; `note_out`
 * then says so in one line, else it is "". `plots_folder` holds the *.gp files, and the folder
 * above it page.html.in and timeline.js.
 * Errors: REPORT_ERR_READ, REPORT_ERR_WRITE; `note_out` names the file and why. */
__attribute__((warn_unused_result)) int
report_run_write(const char *folder, const char *plots_folder, char note_out[REPORT_NOTE_BYTES]);

#endif
