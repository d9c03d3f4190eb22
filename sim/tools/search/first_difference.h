/* Where two runs part: the first record in which they differ.
 *
 * One side lies in a file, a record a line as in a .jsonl trace; the other comes record by record and is
 * compared as it comes. Both sides are the runs in question themselves: a difference that comes once and
 * never again is found where it came. Memory is bounded by a few lines, whatever the length of a run. */
#ifndef REPLISIM_SIM_SEARCH_FIRST_DIFFERENCE_H
#define REPLISIM_SIM_SEARCH_FIRST_DIFFERENCE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

#include "sim/base/builder.h"

struct script_options;
struct sim_world;
struct search_parting;

/* The first side will be recorded, in a temporary file. Returns NULL on an error. */
struct search_parting *search_parting_new(struct sim_builder *error_out);
/* The first side is there: a trace in lines, whose file is taken over. `is_events_only` ignores notes and marks, which
 * only some builds write. */
struct search_parting *search_parting_of(FILE *trace, bool is_events_only);
void search_parting_free(struct search_parting *parting); /* NULL is fine */

/* Opens a trace in lines. Returns NULL on an error. */
FILE *search_trace_open(const char *path, struct sim_builder *error_out);
/* Runs the scenario with another build of this program, and returns its trace. The timeout is passed as the user wrote
 * it, and may be NULL. Returns NULL on an error, and sets `is_broken_out` if the system caused it. */
FILE *search_trace_of_program(const char *program, const struct script_options *options,
                              const char *timeout, bool *is_broken_out,
                              struct sim_builder *error_out);

/* Call these at the beginning and at the end of a run. The run is recorded if the first side is still missing.
 * Otherwise it is compared, and interrupted at the first difference. `is_complete` is false for a run that was cut
 * short. Detaching returns false if the record could not be written. */
void search_parting_attach(struct search_parting *parting, struct sim_world *world);
bool search_parting_detach(struct search_parting *parting, bool is_complete,
                           struct sim_builder *error_out);
/* Or the second side is a trace too. Returns false if either could not be read. */
bool search_parting_compare_file(struct search_parting *parting, FILE *trace);

bool search_parting_is_found(const struct search_parting *parting);
/* Returns the difference and the lines before it, for the view diff.lua. */
json_t *search_parting_json(const struct search_parting *parting, const char *title,
                            const char *first_name, const char *second_name);

#endif
