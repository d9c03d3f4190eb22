/* The releases and warnings of any number of runs, which every output format shows with the verdict. */
#ifndef REPLISIM_REPORTS_RUN_REMARKS_H
#define REPLISIM_REPORTS_RUN_REMARKS_H

#include <jansson.h>

/* A zeroed struct is empty. */
struct report_remarks {
    json_t *releases, *warnings; /* owned; the lists that remarks.lua describes */
    /* In a sweep, the caller names the scenario and combination of each run. A call that had an effect in any run of its
     * group causes no warning. */
    const char *group; /* borrowed during report_remarks_add */
    json_t *effects; /* owned; by group and call: its warning, or true once it has had an effect */
    size_t first_count; /* the number of leading warnings that are printed above the verdict */
    size_t run_count;
    size_t unsimulated_count; /* the items of --manifests that the last run has not simulated */
    bool has_dropped_warnings, has_manifests;
    bool has_backlog; /* the parameter `unmerged` of some run is above 0 */
};

/* Adds one run from the keys `releases`, `release`, `warnings`, `warnings_first` and `warning_parts` of its result, any
 * of which may be absent or malformed. Texts are copied, and made safe to print. Warnings that differ only in a name
 * become one. */
void report_remarks_add(struct report_remarks *remarks, const char *scenario, const json_t *result);
void report_remarks_clear(struct report_remarks *remarks);

/* Returns the argument for the functions of remarks.lua. The caller owns it. */
json_t *report_remarks_document(const struct report_remarks *remarks);

#endif
