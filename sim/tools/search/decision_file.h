/* Lists of decisions in files: `decisions` of a result.json, read back and checked as any other input. */
#ifndef REPLISIM_SIM_SEARCH_DECISION_FILE_H
#define REPLISIM_SIM_SEARCH_DECISION_FILE_H

#include "sim/base/builder.h"
#include "sim/result/decision.h"

#define SEARCH_DECISIONS_MAX 100000

struct search_decisions {
    struct sim_decision *rows; /* kept until the process ends; in the order of their times */
    size_t count;
};

/* FILE holds a list of decisions, or an object with one under `decisions`, such as a result.json.
 * Keys that are not known are ignored, as of any result file. An error names the file
 * and the place in it. */
bool search_decisions_read(struct search_decisions *decisions, const char *path,
                           struct sim_builder *error_out);

#endif
