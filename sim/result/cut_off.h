/* Explains what kept nodes from talking to each other, for the summary of a run and for the message of a wait that
 * timed out. */
#ifndef REPLISIM_SIM_RESULT_CUT_OFF_H
#define REPLISIM_SIM_RESULT_CUT_OFF_H

#include "sim/result/result.h"

#define SIM_CUT_OFF_TEXT_MAX 512

struct sim_cut_off_list {
    struct sim_cut_off *rows; /* owned, including their names */
    size_t count, capacity;
};

void sim_cut_off_list_clear(struct sim_cut_off_list *list);

/* Writes the next sentence of the explanation, which covers all rows with the same node and cause, and advances
 * `*cursor`, which must start at 0. Returns false at the end. */
bool sim_cut_off_next_text(const struct sim_cut_off *rows, size_t count, size_t *cursor,
                           char text_out[SIM_CUT_OFF_TEXT_MAX]);

#endif
