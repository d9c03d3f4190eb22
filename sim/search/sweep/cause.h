/* Reduces the message of a failure to what all runs with the same cause share (summary/groups.lua). */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_CAUSE_H
#define REPLISIM_SIM_SEARCH_SWEEP_CAUSE_H

#include <jansson.h>

#define SWEEP_CAUSE_BYTES 256

/* Parts of the message of a failed wait, as earlier versions of replisim stored them and as this one words them. Runs of
 * both must fall into one group. The list ends with NULL. */
extern const struct sweep_rewording {
    const char *before, *now;
} sweep_rewordings[];

/* The first line of an error without its numbers: what groups runs that ended without a verdict. */
void sweep_error_kind(const char *error, char kind_out[SWEEP_CAUSE_BYTES]);
/* What groups judgements of a scenario's own (sim/result/failure_message.h): their message without numbers and nodes, which are
 * those that `result` counts. "" for other places. */
void sweep_judgement_kind(const json_t *result, const char *place, const char *detail,
                          char kind_out[SWEEP_CAUSE_BYTES]);

#endif
