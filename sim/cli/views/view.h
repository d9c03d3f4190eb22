/* Prints the views of this folder, which are written in Lua (terminal.lua). */
#ifndef REPLISIM_SIM_CLI_VIEWS_VIEW_H
#define REPLISIM_SIM_CLI_VIEWS_VIEW_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

/* Prints a view such as "sweep.summary", the function `summary` of sweep.lua, and releases the document. Returns
 * whether the view printed anything. A call takes about a millisecond. A Lua error is a bug, and ends the program. */
bool cli_view(FILE *file, const char *view, json_t *document);

#endif
