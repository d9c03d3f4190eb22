/* Lists the nodes that could not talk to each other. cut_off.lua explains why. */
#ifndef REPLISIM_SIM_RESULT_CUT_OFF_H
#define REPLISIM_SIM_RESULT_CUT_OFF_H

#include "sim/result/result.h"

struct sim_cut_off_list {
    struct sim_cut_off *rows; /* owned, including their names */
    size_t count, capacity;
};

void sim_cut_off_list_clear(struct sim_cut_off_list *list);

/* Returns the member `cut_off` of result.json, or else `alone`. The caller releases it. */
struct json_t *sim_cut_offs_json(const struct sim_cut_off *rows, size_t count, bool is_of_pairs);
/* Returns a sentence for each node and cause, each after "; ". The caller frees the text. Takes over `names`,
 * the member `service.names` of a result. */
char *sim_cut_off_explain(const struct sim_cut_off_list *list, struct json_t *names);

#endif
