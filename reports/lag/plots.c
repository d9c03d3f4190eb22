#include "reports/lag/plots.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "reports/run/gnuplot.h"

/* A change beyond is drawn at the edge. */
#define CHANGE_MAX 16.0

static const struct variant {
    const char *ending;
    int width, height, row_height, font;
    bool is_narrow;
} variants[] = {{".svg", 960, 400, 26, 14, false}, {"-narrow.svg", 400, 360, 44, 13, true}};
#define VARIANT_COUNT (sizeof variants / sizeof variants[0])

void many_plot_name(const char *kind, size_t number, char text_out[32])
{
    snprintf(text_out, 32, number > 0 ? "%.10s-%zu" : "%.10s", kind, number);
}

/* `row_count` is 0 for plots of one height. */
static void write_plot(const char *name, const char *kind, size_t row_count, FILE *script)
{
    for (size_t i = 0; i < VARIANT_COUNT; i++) {
        const struct variant *variant = &variants[i];
        int height = row_count > 0 ? 5 * variant->font + (int)row_count * variant->row_height
                                   : variant->height;
        fprintf(script,
                "set terminal svg dynamic font 'sans-serif,%d' size %d,%d noenhanced background "
                "'#ffffff'\nset output '%s%s'\n",
                variant->font, variant->width, height, name, variant->ending);
        fprintf(script, "width = %d.0\nheight = %d.0\nfont = %d.0\nis_narrow = %d\n",
                variant->width, height, variant->font, variant->is_narrow);
        fprintf(script, "load here.'/%s.gp'\nreset\n", kind);
    }
}

/* ---- How lags are spread ----------------------------------------------------------------------- */

/* From the last bound that no run has a copy within, to the first that no run has one beyond. */
static bool write_lags(const struct many_report *report, size_t group, double *band, FILE *script)
{
    const struct many_group *of = &report->set->groups[group];
    double *low = band, *median = band + MANY_BUCKETS, *high = median + MANY_BUCKETS;
    char name[32];
    size_t first = 0, last = MANY_BUCKETS - 1;
    if (of->slot_count == 0 || !many_figures_band(report->set, of, low, median, high)) {
        return false;
    }
    while (first + 1 < MANY_BUCKETS && high[first + 1] == 0) {
        first++;
    }
    while (last > first + 1 && low[last - 1] == low[last] && high[last - 1] == high[last]) {
        last--;
    }
    fputs("$lags << EOD\n", script);
    for (size_t i = first; i <= last; i++) {
        fprintf(script, "%.6g %.5g %.5g %.5g\n", many_bound_s(i), low[i], median[i], high[i]);
    }
    fprintf(script, "EOD\nlow_s = %.6g\nhigh_s = %.6g\nseeds = %zu\n", many_bound_s(first),
            many_bound_s(last) * 1.1, of->run_count);
    many_plot_name("lags", group + 1, name);
    write_plot(name, "lags", 0, script);
    return true;
}

/* ---- What changed ------------------------------------------------------------------------------ */

static double clip(double factor)
{
    return fmin(CHANGE_MAX, fmax(1 / CHANGE_MAX, factor));
}

/* Factors only: a limit in seconds has another axis. */
static bool is_drawn(const struct many_change *change)
{
    return change->gate.factor > 0 && !isnan(change->change.value) && !isnan(change->change.low);
}

static size_t write_changes(const struct many_report *report, FILE *script)
{
    static const int colours[MANY_VERDICT_COUNT] = {[MANY_SLOWER] = 0xc8372d,
                                                    [MANY_FASTER] = 0x2a8f5b,
                                                    [MANY_SAME] = 0x5f6c7b,
                                                    [MANY_CANNOT_TELL] = 0xd06a00};
    const struct many_comparison *comparison = report->comparison;
    const struct many_change *drawn[MANY_CHANGES_DRAWN_MAX];
    size_t count = 0;
    double widest = 1.25;
    for (int verdict = 0; verdict < MANY_VERDICT_COUNT; verdict++) {
        for (size_t i = 0; i < comparison->count && count < MANY_CHANGES_DRAWN_MAX; i++) {
            const struct many_change *change = &comparison->changes[i];
            if (change->verdict == (enum many_verdict)verdict && is_drawn(change)) {
                drawn[count++] = change;
                widest =
                    fmax(widest, fmax(clip(change->change.high), 1 / clip(change->change.low)));
            }
        }
    }
    if (count == 0) {
        return 0;
    }
    fprintf(script, "row_count = %zu\narray row_names[%zu]\n", count, count);
    for (size_t i = 0; i < count; i++) {
        char name[MANY_NAME_BYTES], text[MANY_NAME_BYTES + 16];
        many_name(report, drawn[i]->new, name);
        snprintf(text, sizeof text, "%s %s", sim_measure_name(drawn[i]->gate.what), name);
        fprintf(script, "row_names[%zu] = ", i + 1);
        report_gnuplot_write_text(text, script);
        fputc('\n', script);
    }
    fputs("$changes << EOD\n", script);
    for (size_t i = 0; i < count; i++) {
        const struct many_interval *change = &drawn[i]->change;
        fprintf(script, "%zu %.6g %.6g %.6g %d\n", i, clip(change->value), clip(change->low),
                clip(change->high), colours[drawn[i]->verdict]);
    }
    fputs("EOD\n$limits << EOD\n", script);
    for (size_t i = 0; i < count; i++) {
        double factor = fmin(drawn[i]->gate.factor, CHANGE_MAX);
        fprintf(script, "%.6g %.6g %.1f\n", 1 / factor, factor, (double)i - 0.5);
    }
    fprintf(script, "EOD\nlow = %.6g\nhigh = %.6g\n", 1 / widest / 1.1, widest * 1.1);
    write_plot("change", "change", count, script);
    return count;
}

/* ---- All of them ------------------------------------------------------------------------------- */

static void remove_plot(const char *folder, const char *name)
{
    for (size_t i = 0; i < VARIANT_COUNT; i++) {
        char path[4400];
        snprintf(path, sizeof path, "%.4096s/%s%s", folder, name, variants[i].ending);
        unlink(path);
    }
}

void many_plots_remove(const struct many_report *report, const char *folder)
{
    remove_plot(folder, "change");
    for (size_t i = 0; i < report->set->group_count; i++) {
        char name[32];
        many_plot_name("lags", i + 1, name);
        remove_plot(folder, name);
    }
}

int many_plots_write(const struct many_report *report, const char *folder, const char *plots_folder,
                     char note_out[MANY_NOTE_BYTES])
{
    double *band = calloc((size_t)3 * MANY_BUCKETS, sizeof *band);
    FILE *script = band != NULL ? tmpfile() : NULL;
    size_t count = 0;
    note_out[0] = '\0';
    if (script == NULL) {
        snprintf(note_out, MANY_NOTE_BYTES, "no temporary file: %s", strerror(errno));
        free(band);
        return band == NULL ? MANY_ERR_NOMEM : MANY_ERR_WRITE;
    }
    fputs("set encoding utf8\n", script);
    report_gnuplot_write_here(plots_folder, script);
    for (size_t i = 0; i < report->set->group_count; i++) {
        count += write_lags(report, i, band, script);
    }
    count += report->comparison != NULL ? write_changes(report, script) : 0;
    fputs("unset output\n", script);
    int status = fflush(script) != 0 || ferror(script) ? MANY_ERR_WRITE : MANY_OK;
    if (status == MANY_OK && count > 0 && !report_gnuplot(folder, script, note_out)) {
        many_plots_remove(report, folder);
    }
    fclose(script);
    free(band);
    return status;
}
