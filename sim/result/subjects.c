#include "sim/result/subjects.h"

#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/base/memory.h"

void sim_mentions_add(struct sim_mentions *mentions, struct rp_view text)
{
    if (text.length_bytes != 0 && mentions->count < SIM_MENTION_MAX) {
        mentions->texts[mentions->count++] = text;
    }
}

void sim_mentions_add_observation(struct sim_mentions *mentions, const struct rp_observation *seen)
{
    struct rp_field_value values[RP_OBSERVATION_FIELD_MAX];
    for (size_t row = rp_observation_values(seen, values); row-- > 0;) {
        if (strcmp(values[row].field->name, "index") == 0) {
            mentions->log_index = values[row].number;
        }
    }
    sim_mentions_add(mentions, seen->path);
    sim_mentions_add(mentions, seen->peer_id);
}

void sim_subjects_add(char *list[SIM_SUBJECT_MAX + 1], struct rp_view name)
{
    size_t row = 0;
    while (list[row] != NULL && !rp_view_is(name, list[row])) {
        row += 1;
    }
    if (row < SIM_SUBJECT_MAX && list[row] == NULL && name.length_bytes != 0) {
        list[row] = sim_copy_view(name);
    }
}

void sim_subjects_clear(struct sim_subjects *subjects)
{
    for (size_t row = 0; row < SIM_SUBJECT_MAX; row += 1) {
        free(subjects->files[row]);
        free(subjects->nodes[row]);
    }
}

json_t *sim_subjects_json(const struct sim_subjects *subjects, json_t *(*make_text)(const char *))
{
    json_t *files = json_array(), *nodes = json_array(), *entries = json_array();
    for (char *const *file = subjects->files; *file != NULL; file += 1) {
        json_array_append_new(files, make_text(*file));
    }
    for (char *const *node = subjects->nodes; *node != NULL; node += 1) {
        json_array_append_new(nodes, make_text(*node));
    }
    if (subjects->log_index != 0) {
        json_array_append_new(entries, sim_json_count(subjects->log_index));
    }
    return json_pack("{so so so}", "files", files, "nodes", nodes, "log_entries", entries);
}
