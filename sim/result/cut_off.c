#include "sim/result/cut_off.h"

#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"

void sim_cut_off_list_clear(struct sim_cut_off_list *list)
{
    for (size_t row = 0; row < list->count; row += 1) {
        free(list->rows[row].colon.node);
        free(list->rows[row].nul.node);
    }
    free(list->rows);
    *list = (struct sim_cut_off_list){0};
}

static const char *cause_name(enum sim_cut_off_cause cause)
{
    static const char *const names[SIM_CUT_OFF_CAUSE_COUNT] = {
        [SIM_CUT_OFF_RELEASE] = "release",         [SIM_CUT_OFF_SECRET] = "secret",
        [SIM_CUT_OFF_NAME] = "cluster-name",       [SIM_CUT_OFF_CLOCK] = "clock",
        [SIM_CUT_OFF_UNKNOWN] = "unknown-node",    [SIM_CUT_OFF_STANDALONE] = "standalone",
        [SIM_CUT_OFF_NOT_STARTED] = "not-started",
    };
    return names[cause];
}

/* Adds what `cut_off` says of one of the nodes. */
static void add_cut_off_side(json_t *row, const struct sim_cut_off_side *side)
{
    json_array_append_new(json_object_get(row, "nodes"), sim_json_text(side->node));
    json_array_append_new(json_object_get(row, "releases"), sim_json_text(side->release));
    if (side->is_odd) {
        json_array_append_new(json_object_get(row, "odd"), sim_json_text(side->node));
    }
}

static json_t *make_cut_off(const struct sim_cut_off *pair)
{
    json_t *row =
        json_pack("{s[] s[] so ss s[]}", "nodes", "releases", "refused",
                  sim_json_count(pair->refused_count), "cause", cause_name(pair->cause), "odd");
    add_cut_off_side(row, &pair->colon);
    add_cut_off_side(row, &pair->nul);
    if (pair->cause == SIM_CUT_OFF_CLOCK) {
        json_object_set_new(row, "clock_off_s",
                            json_pack("[oo]", sim_json_real(pair->colon.clock_off_s),
                                      sim_json_real(pair->nul.clock_off_s)));
        json_object_set_new(row, "tolerance_s", json_integer(pair->tolerance_s));
    }
    return row;
}

static json_t *make_alone(const struct sim_cut_off *node)
{
    return json_pack("{so so ss so}", "node", sim_json_text(node->colon.node), "release",
                     sim_json_text(node->colon.release), "cause", cause_name(node->cause), "note",
                     sim_json_text(node->note));
}

json_t *sim_cut_offs_json(const struct sim_cut_off *rows, size_t count, bool is_of_pairs)
{
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        const struct sim_cut_off *row = &rows[i];
        if ((row->nul.node != NULL) == is_of_pairs) {
            json_array_append_new(list, is_of_pairs ? make_cut_off(row) : make_alone(row));
        }
    }
    return list;
}

char *sim_cut_off_explain(const struct sim_cut_off_list *list, json_t *names)
{
    if (list->count == 0) {
        json_decref(names);
        return sim_copy_text("");
    }
    return sim_lua_text("sim.result.cut_off", "suffix",
                        json_pack("{s{so} so so}", "service", "names", names, "cut_off",
                                  sim_cut_offs_json(list->rows, list->count, true), "alone",
                                  sim_cut_offs_json(list->rows, list->count, false)));
}
