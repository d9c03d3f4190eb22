/* Repeated steps in fewer lines: a loop in place of equal ones, one sleep in place of several. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_FOLD_H
#define REPLISIM_SIM_SEARCH_SHRINK_FOLD_H

/* Told stories keep the files of each flush in a table; its declaration, as they begin with it. */
#define SHRINK_FILES_BEGIN "    local f = {}\n"

/* The text with loops in place of repeated statements; they may differ in the flush whose files they
 * name, `f[n]`, and in the time of c:at, by equal steps. It makes the same calls in the same order. Of a
 * told story, flushes whose files nobody names are not kept in `f`, and the others are counted anew. Owned by
 * the caller. */
char *shrink_fold(const char *text);
/* The text with one c:sleep in place of several in a row. Owned by the caller. */
char *shrink_join_sleeps(const char *text);

/* The text of a told story without guarded calls (weaken.h) that name files of a flush that is gone: they do
 * nothing any more. Owned by the caller. */
char *shrink_drop_lost(const char *text);

#endif
