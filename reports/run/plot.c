#include "reports/run/plot.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "reports/run/gnuplot.h"
#include "reports/run/lag.h"
#include "reports/run/stages.h"
#include "reports/run/staleness.h"

/* Heights are in letters, of a lane and of all else; the second ones are for narrow screens. */
static const struct plot {
    const char *name;
    double heights[2], lane_heights[2];
} plots[REPORT_PLOT_COUNT] = {
    {"staleness", {28.5, 28}, {2.15, 3.2}},
    {"stages", {8.4, 10}, {3.2, 3.9}},
    {"distribution", {30, 32}, {0, 0}},
};

const char *report_plot_name(size_t plot)
{
    return plots[plot].name;
}

/* In pixels. */
static const struct variant {
    const char *ending, *terminal;
    int width, font;
    bool is_narrow;
} variants[] = {
    {".svg", "svg dynamic font 'sans-serif,14'", 960, 14, false},
    {"-narrow.svg", "svg dynamic font 'sans-serif,13'", 400, 13, true},
    {".png", "pngcairo font 'sans,16' linewidth 1.5", 1440, 21, false},
};
#define VARIANT_COUNT (sizeof variants / sizeof variants[0])

static void remove_plots(const char *folder, bool is_narrow_only)
{
    for (size_t plot = 0; plot < REPORT_PLOT_COUNT; plot += 1) {
        for (size_t row = 0; row < VARIANT_COUNT; row += 1) {
            char path[4400];
            snprintf(path, sizeof path, "%.4096s/%s%s", folder, plots[plot].name,
                     variants[row].ending);
            if (variants[row].is_narrow || !is_narrow_only) {
                unlink(path);
            }
        }
    }
}

void report_plot_drop_narrow(const char *folder)
{
    remove_plots(folder, true);
}

/* ---- The script ------------------------------------------------------------------------------ */

static void write_plot(const struct plot *plot, size_t lane_count, FILE *script)
{
    for (size_t row = 0; row < VARIANT_COUNT; row += 1) {
        const struct variant *variant = &variants[row];
        double lane_height = plot->lane_heights[variant->is_narrow] * variant->font;
        double height =
            plot->heights[variant->is_narrow] * variant->font + lane_height * (double)lane_count;
        fprintf(script,
                "set terminal %s size %d,%.0f noenhanced background '#ffffff'\n"
                "set output '%s%s'\n",
                variant->terminal, variant->width, height, plot->name, variant->ending);
        fprintf(script, "width = %d.0\nheight = %.0f.0\nlane_height = %.2f\nfont = %d.0\n",
                variant->width, height, lane_height, variant->font);
        fprintf(script, "is_narrow = %d\nload here.'/%s.gp'\nreset\n", variant->is_narrow,
                plot->name);
    }
}

static int write_script(const struct report_run *run, const char *plots_folder, FILE *script,
                        bool *is_empty_out)
{
    char title[256];
    size_t lane_count = 0;
    fputs("set encoding utf8\n", script);
    report_gnuplot_write_here(plots_folder, script);
    snprintf(title, sizeof title, "%.120s, seed %s", report_text(run->root, "scenario", "?"),
             run->seed);
    fputs("run_title = ", script);
    report_gnuplot_write_text(title, script);
    fputc('\n', script);
    struct report_coloured coloured;
    int status = report_staleness_write_data(run, script, &lane_count, &coloured);
    bool has_arrivals = run->sample_count > run->unbounded_count;
    *is_empty_out = lane_count == 0 && !has_arrivals;
    if (status == 0 && lane_count > 0) {
        write_plot(&plots[0], lane_count, script);
    }
    struct report_group groups[REPORT_GROUPS_MAX];
    size_t group_count = report_stages_group(run, groups);
    if (status == 0 && group_count > 0) {
        report_stages_write_data(groups, group_count, script);
        write_plot(&plots[1], group_count, script);
    }
    if (status == 0 && has_arrivals) {
        status = report_lag_write_data(run, &coloured, script);
        write_plot(&plots[2], 0, script);
    }
    fputs("unset output\n", script);
    return status == 0 && (fflush(script) != 0 || ferror(script)) ? REPORT_ERR_WRITE : status;
}

int report_plot(const struct report_run *run, const char *folder, const char *plots_folder,
                char note_out[REPORT_NOTE_BYTES])
{
    note_out[0] = '\0';
    FILE *script = tmpfile();
    if (script == NULL) {
        snprintf(note_out, REPORT_NOTE_BYTES, "plots: no temporary file: %s", strerror(errno));
        return REPORT_ERR_WRITE;
    }
    bool is_empty = false;
    int status = write_script(run, plots_folder, script, &is_empty);
    if (status == 0 && !is_empty) {
        if (!report_gnuplot(folder, script, note_out)) {
            remove_plots(folder, false);
        }
    } else if (status != 0) {
        snprintf(note_out, REPORT_NOTE_BYTES, "plots: the script could not be written");
    }
    fclose(script);
    return status;
}
