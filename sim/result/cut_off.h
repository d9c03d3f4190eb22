/* Says in sentences what kept nodes from talking to each other: for the summary of a run, and for the
 * message of a wait that timed out. */
#ifndef REPLISIM_SIM_RESULT_CUT_OFF_H
#define REPLISIM_SIM_RESULT_CUT_OFF_H

#include "sim/result/result.h"

#define SIM_CUT_OFF_TEXT_MAX 512

struct sim_cut_off_list {
    struct sim_cut_off *rows; /* owned, with the names in them */
    size_t count, capacity;
};

void sim_cut_off_list_clear(struct sim_cut_off_list *list);

/* Rows of one node and cause are one sentence. Writes the next one at or after row `*cursor` and moves
 * the cursor behind it; begin with 0. False: there is no more. */
bool sim_cut_off_next_text(const struct sim_cut_off *rows, size_t count, size_t *cursor,
                           char text_out[SIM_CUT_OFF_TEXT_MAX]);

#endif
