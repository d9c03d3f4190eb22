#include "sim/base/figure.h"

#include <string.h>

#define ROW(own_key, type, ...)      {.key = own_key, __VA_ARGS__},
#define NAMED_ROW(id, own_name, ...) ROW(__VA_ARGS__, .name = own_name)
static const struct sim_figure figures[] = {SIM_FIGURE_TABLE(ROW, NAMED_ROW){0}};

const struct sim_figure *sim_figure_named(const char *name)
{
    const struct sim_figure *each = figures;
    while (each->key != NULL && (each->name == NULL || strcmp(each->name, name) != 0)) {
        each += 1;
    }
    return each->key != NULL ? each : NULL;
}

json_t *sim_figures_json(void)
{
    json_t *rows = json_array();
    for (const struct sim_figure *each = figures; each->key != NULL; each += 1) {
        json_array_append_new(
            rows, json_pack("{ss ss* ss* ss* si ss* ss* ss* ss* sf ss}", "key", each->key, "row",
                            each->row, "text", each->text, "needs", each->needs, "harm", each->harm,
                            "name", each->name, "plus", each->plus, "label", each->label, "of",
                            each->of, "least_change", each->least_change, "about", each->about));
    }
    return rows;
}
