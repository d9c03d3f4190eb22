#include "sim/tools/search/shrink/mechanism.h"

#include <stdlib.h>
#include <string.h>

#include "protocol/base/table.h"
#include "sim/truth/recover.h"
#include "sim/run/state.h"

/* Both members are hashes: of a node and a path, and of the event's kind, error, code and enumerated values. */
struct step {
    uint64_t subject, outcome;
};

static uint64_t mix(uint64_t hash, uint64_t value)
{
    return (hash ^ value ^ hash >> 32) * UINT64_C(0x9e3779b97f4a7c15);
}

static uint64_t hash_subject(struct rp_view node, struct rp_view path)
{
    return mix(mix(1, rp_table_hash(node)), rp_table_hash(path));
}

/* What peers ask of a node says nothing about the fate of its own copy. */
static bool is_for_peer(enum rp_observation_kind kind)
{
    return kind == RP_SEE_REQUEST_ACCEPTED || kind == RP_SEE_REQUEST_REFUSED ||
           kind == RP_SEE_SERVE_BEGIN || kind == RP_SEE_SERVE_BYTES || kind == RP_SEE_SERVE_END;
}

static void see_event(struct shrink_mechanisms *mechanisms, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct step step = {hash_subject(record->node_id, seen->path),
                        mix(mix(1, seen->kind), (uint64_t)seen->error)};
    *mechanisms->course =
        mix(mix(*mechanisms->course, step.outcome), rp_table_hash(record->node_id));
    if (seen->path.length_bytes > 0 && !is_for_peer(seen->kind)) {
        struct rp_field_value values[RP_OBSERVATION_FIELD_MAX];
        for (size_t row = rp_observation_values(seen, values); row-- > 0;) {
            if (values[row].field->type == RP_FIELD_ENUM) {
                step.outcome = mix(step.outcome, rp_table_hash(values[row].text));
            }
        }
        step.outcome = mix(step.outcome, rp_table_hash(seen->code));
        sim_builder_append(&mechanisms->steps, rp_view_make(&step, sizeof step));
    }
}

/* Returns 0 if the node has done nothing with the file. */
static uint64_t find_last_outcome(const struct sim_builder *steps, const char *node,
                                  const char *path)
{
    const uint64_t subject = hash_subject(rp_view_text(node), rp_view_text(path));
    struct step step;
    for (size_t end = steps->length_bytes; end > 0; end -= sizeof step) {
        memcpy(&step, steps->bytes + end - sizeof step, sizeof step);
        if (step.subject == subject) {
            return step.outcome;
        }
    }
    return 0;
}

static json_t *list_marks(const struct sim_builder *steps, struct sim_world *world,
                          const struct sim_violation *violation)
{
    json_t *marks = json_array(), *no_leader = sim_recover_no_leader(world);
    const char *node = violation->subjects.nodes[0], *path = violation->subjects.files[0];
    struct sim_pod *pod = node != NULL ? sim_world_labelled(world, rp_view_text(node)) : NULL;
    if (no_leader != NULL) {
        json_array_append_new(marks, json_string("no-leader"));
    }
    for (size_t row = 0; row < SIM_UNMET_COUNT; row += 1) {
        if (violation->unmet[row].releases != 0) {
            json_array_append_new(marks,
                                  json_string(sim_property_name(violation->unmet[row].property)));
        }
    }
    if (pod != NULL) {
        json_t *state = sim_pod_describe(pod);
        json_array_append_new(marks, json_string(rp_release_name(sim_pod_release(pod))));
        if (json_object_get(state, "joined") !=
            NULL) { /* The reason of a node that is down can name others. */
            (void)json_array_append(marks, json_object_get(state, "unready_reason"));
        }
        json_decref(state);
    }
    if (pod != NULL && path != NULL) {
        json_array_append_new(
            marks, json_sprintf("%llx", (unsigned long long)find_last_outcome(steps, node, path)));
    }
    json_decref(no_leader);
    return marks;
}

static char *key_of(const struct sim_violation *violation)
{
    return sim_format("%s %s %s", violation->property, violation->place, violation->node);
}

void shrink_mechanisms_see(struct shrink_mechanisms *mechanisms, struct sim_world *world,
                           const struct sim_trace_record *record)
{
    if (record->sort == SIM_TRACE_OBSERVATION) {
        see_event(mechanisms, record);
    } else if (record->sort == SIM_TRACE_NOTE && strcmp(record->name, "violation") == 0) {
        const struct sim_result *result = sim_world_result(world);
        RP_ASSERT(result->violation_count > 0);
        const struct sim_violation *violation = &result->violations[result->violation_count - 1];
        char *key = key_of(violation);
        mechanisms->marks = mechanisms->marks != NULL ? mechanisms->marks : json_object();
        if (json_object_get(mechanisms->marks, key) == NULL) {
            json_object_set_new_nocheck(mechanisms->marks, key,
                                        list_marks(&mechanisms->steps, world, violation));
        }
        free(key);
    }
}

json_t *shrink_mechanism_of(const struct shrink_mechanisms *mechanisms,
                            const struct sim_violation *violation)
{
    char *key = key_of(violation);
    json_t *marks = json_object_get(mechanisms->marks, key);
    free(key);
    return marks;
}

void shrink_mechanisms_clear(struct shrink_mechanisms *mechanisms)
{
    sim_builder_clear(&mechanisms->steps);
    json_decref(mechanisms->marks);
}
