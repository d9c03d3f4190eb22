/* Controls: other runs of the same text that tell whether its own judgement still means something. What a
 * scenario checks itself fails as well when a step took away what the check needs; then it fails on a good
 * implementation too, and without any fault. So a smaller text must come out of each control as well as the
 * text that the search began with. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_CONTROL_H
#define REPLISIM_SIM_SEARCH_SHRINK_CONTROL_H

#include "sim/search/shrink/trial.h"

/* The text with `current` for each release that it sets. Owned by the caller. */
char *shrink_as_current(const char *text);
/* The text with nothing going wrong in it. Owned by the caller. */
char *shrink_without_faults(const char *text);

/* Runs the controls of the text and keeps those that do not fail as it does. Call it once, before the text
 * gets smaller. */
void shrink_controls_begin(struct shrink_trials *trials, const char *text);

#endif
