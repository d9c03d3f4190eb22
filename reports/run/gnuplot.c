/* For realpath. */
#define _XOPEN_SOURCE 700
#include "reports/run/gnuplot.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define EXIT_NO_GNUPLOT 127

/* ---- The child ------------------------------------------------------------------------------- */

/* In the child: never returns. */
static void become_gnuplot(const char *folder, int script)
{
    int quiet = open("/dev/null", O_WRONLY);
    if (quiet < 0 || chdir(folder) != 0 || dup2(script, STDIN_FILENO) < 0 ||
        dup2(quiet, STDOUT_FILENO) < 0 || dup2(quiet, STDERR_FILENO) < 0) {
        _exit(EXIT_NO_GNUPLOT - 1);
    }
    setenv("LC_ALL", "C", 1);
    unsetenv("GNUTERM");
    unsetenv("DISPLAY");
    execlp("gnuplot", "gnuplot", "-d", "-", (char *)NULL);
    _exit(EXIT_NO_GNUPLOT);
}

/* The exit code of gnuplot, or -1. */
static int run_gnuplot(const char *folder, FILE *script)
{
    int status = 0;
    rewind(script);
    lseek(fileno(script), 0, SEEK_SET);
    pid_t child = fork();
    if (child < 0) {
        return -1;
    }
    if (child == 0) {
        become_gnuplot(folder, fileno(script));
    }
    while (waitpid(child, &status, 0) < 0) {
        if (errno != EINTR) {
            return -1;
        }
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

bool report_gnuplot(const char *folder, FILE *script, char note_out[REPORT_NOTE_BYTES])
{
    int code = run_gnuplot(folder, script);
    note_out[0] = '\0';
    if (code != 0) {
        snprintf(note_out, REPORT_NOTE_BYTES,
                 code == EXIT_NO_GNUPLOT ? "gnuplot is not installed: the report has no plots"
                                         : "gnuplot failed (exit code %d): the report has no plots",
                 code);
    }
    return code == 0;
}

/* ---- Scripts --------------------------------------------------------------------------------- */

/* gnuplot runs in the output folder, so a relative folder of plots is told in full. */
void report_gnuplot_write_here(const char *plots_folder, FILE *script)
{
    char *full = realpath(plots_folder, NULL);
    fputs("here = '", script);
    for (const char *at = full != NULL ? full : plots_folder; *at != '\0'; at++) {
        if (*at == '\'') {
            fputc('\'', script);
        }
        fputc(*at, script);
    }
    fputs("'\n", script);
    free(full);
}

void report_gnuplot_write_text(const char *text, FILE *script)
{
    fputc('\'', script);
    for (int count = 0; *text != '\0' && count < 200; text++, count++) {
        bool is_plain = *text >= ' ' && *text <= '~' && strchr("'\"`\\;", *text) == NULL;
        fputc(is_plain ? *text : '?', script);
    }
    fputc('\'', script);
}

const struct report_unit *report_gnuplot_unit(double highest_s)
{
    static const struct report_unit units[] = {
        {"ms", 1e-3}, {"s", 1}, {"min", 60}, {"h", 3600}, {"days", 86400}};
    static const double limits_s[] = {1, 600, 3 * 3600, 3 * 86400};
    size_t row = 0;
    while (row < 4 && highest_s >= limits_s[row]) {
        row += 1;
    }
    return &units[row];
}
