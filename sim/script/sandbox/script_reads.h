/* Records which files a run has read, so that a cache can tell whether a new run would read the same.
 *
 * The record is a JSON object. Its keys are names within the scenario's folder, and those of directories end in a
 * slash. Its values are digests of the contents, or "" if the file could not be read. */
#ifndef REPLISIM_SIM_SCRIPT_SANDBOX_SCRIPT_READS_H
#define REPLISIM_SIM_SCRIPT_SANDBOX_SCRIPT_READS_H

#include <jansson.h>

#include "sim/base/text.h"

struct script;

/* These functions do nothing unless the script has a record. `text` is empty after a failed read. */
void script_reads_add_text(struct script *script, const char *name, const struct sim_text *text);
/* Covers the names and contents of the directory's entries. */
void script_reads_add_folder(struct script *script, const char *name);

/* Returns true if the scenario at `path` would now read what the record says. */
bool script_reads_are_current(const char *path, json_t *reads);

#endif
