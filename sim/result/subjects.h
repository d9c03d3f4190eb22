/* The subjects of a violation: the files, nodes and log entry that it is about.
 *
 * A checker does not list them. They are the texts that it passes to its message as "%.*s", and the members of the
 * observation that it was handling. The cluster keeps those of these mentions that name one of its files or nodes. */
#ifndef REPLISIM_SIM_RESULT_SUBJECTS_H
#define REPLISIM_SIM_RESULT_SUBJECTS_H

#include <jansson.h>

#include "protocol/observe.h"

#define SIM_MENTION_MAX 8
#define SIM_SUBJECT_MAX 4

struct sim_mentions {
    struct rp_view texts[SIM_MENTION_MAX]; /* borrowed */
    size_t count;
    uint64_t log_index; /* 0: none */
};

/* Both functions ignore texts beyond SIM_MENTION_MAX. */
void sim_mentions_add(struct sim_mentions *mentions, struct rp_view text);
void sim_mentions_add_observation(struct sim_mentions *mentions, const struct rp_observation *seen);

/* Each list ends with NULL, and has the most important subject first. The texts are owned, and may hold any bytes. */
struct sim_subjects {
    char *files[SIM_SUBJECT_MAX + 1], *nodes[SIM_SUBJECT_MAX + 1];
    uint64_t log_index; /* 0: none */
};

/* Appends a copy of the name to one of the lists, unless it is empty or listed already, or the list is full. */
void sim_subjects_add(char *list[SIM_SUBJECT_MAX + 1], struct rp_view name);
void sim_subjects_clear(struct sim_subjects *subjects);
/* Returns `violations.subjects` of result.json, whose strings `make_text` creates. The caller releases it. */
json_t *sim_subjects_json(const struct sim_subjects *subjects, json_t *(*make_text)(const char *));

#endif
