/* Renders the terminal output templates (views) of sim/cli/views without running the replisim program. */
#ifndef REPLISIM_TESTS_LIB_VIEW_H
#define REPLISIM_TESTS_LIB_VIEW_H

#include <check.h>
#include <stdlib.h>

#include "sim/base/lua/host.h"

/* Returns what a view prints without colours, which the caller frees. Releases the document. */
static inline char *render_view(const char *view, json_t *document)
{
    struct sim_builder text = {0};
    json_t *request = json_pack("{ss so}", "view", view, "document", document);
    const int status = sim_lua_render("sim.cli.views.terminal", "render", request, &text);
    ck_assert_msg(status == 0, "%s", text.bytes);
    json_decref(request);
    return sim_builder_take(&text);
}

#endif
