/* A space-time diagram as SVG: one column a process, time downwards, arrows for messages. It draws what it
 * is given and knows nothing of where that comes from.
 *
 * Each thing drawn has a row of its own, or shares one where their words leave room: the distance of two rows
 * says little about the time between them. Times stand at the left, and long quiet stretches are marked as
 * such with their length. */
#ifndef REPLISIM_REPORTS_RUN_SPACETIME_H
#define REPLISIM_REPORTS_RUN_SPACETIME_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* X(name, colour, text of the legend) */
#define SPACETIME_BAND_TABLE(X)                                                                    \
    X(SPACETIME_DOWN, "#8a939c", "process is down")                                                \
    X(SPACETIME_CUT, "#d9730d", "network fault")                                                   \
    X(SPACETIME_DISK, "#8e4ec6", "disk fault")                                                     \
    X(SPACETIME_CLOCK, "#0b7285", "wrong clock")                                                   \
    X(SPACETIME_PAUSED, "#3e63dd", "process is paused")                                            \
    X(SPACETIME_HOSTILE, "#ad1457", "sends forged data")

#define SPACETIME_BAND_ENUM(name, colour, text) name,
enum spacetime_band_kind { SPACETIME_BAND_TABLE(SPACETIME_BAND_ENUM) SPACETIME_BAND_COUNT };
#undef SPACETIME_BAND_ENUM

#define SPACETIME_NO_COLUMN SIZE_MAX

/* All texts are borrowed, in UTF-8; whatever they hold is shown and nothing of it acts. Times are in
 * seconds. */
struct spacetime_arrow {
    size_t from, to; /* columns */
    double sent_s, arrived_s;
    bool is_lost; /* it never arrived; `arrived_s` means nothing then */
    const char *label;
};

struct spacetime_point {
    size_t column; /* SPACETIME_NO_COLUMN: of all */
    double time_s;
    const char *label;
    bool is_fault; /* somebody did it to the process */
};

struct spacetime_band {
    enum spacetime_band_kind kind;
    size_t column;
    double begin_s, end_s; /* the end may lie behind the violation */
    const char *label;
};

struct spacetime {
    const char *const *columns; /* their names */
    size_t column_count;
    const struct spacetime_arrow *arrows;
    size_t arrow_count;
    const struct spacetime_point *points;
    size_t point_count;
    const struct spacetime_band *bands;
    size_t band_count;
    double violated_s;
    size_t violated_column; /* SPACETIME_NO_COLUMN: no process in particular */
    const char *violation;
};

/* One <svg> element, in one that scrolls where the window is narrow. False: no columns, or out of memory; nothing was
 * written then. */
bool spacetime_write(const struct spacetime *diagram, FILE *file);
/* The text with what HTML and SVG take for their own escaped. */
void spacetime_write_text(const char *text, FILE *file);

#endif
