#include "sim/cli/views/view.h"

#include <stdlib.h>

#include "sim/base/lua/host.h"
#include "sim/cli/common/cli.h"

bool cli_view(FILE *file, const char *view, json_t *document)
{
    struct sim_builder text = {0};
    json_t *request = json_pack("{ss sb so?}", "view", view, "has_colour",
                                cli_colour(file, CLI_PLAIN)[0] != '\0', "document", document);
    if (sim_lua_render("sim.cli.views.terminal", "render", request, &text) != 0) {
        cli_error("replisim: internal error in the view %s: %s", view, text.bytes);
        exit(CLI_EXIT_BROKEN);
    }
    const bool has_text = text.length_bytes > 0;
    if (has_text) {
        (void)fwrite(text.bytes, 1, text.length_bytes, file);
    }
    sim_builder_clear(&text);
    json_decref(request);
    return has_text;
}
