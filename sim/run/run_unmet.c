/* The message of `liveness` when a wait timed out: the other properties that do not hold at that moment
 * (invariants.md, Recoverability), and what keeps nodes from talking to each other. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/truth/recover.h"
#include "sim/checkers/common/room.h"
#include "sim/run/run_internal.h"
#include "sim/result/cut_off.h"
#include "sim/workload/workload.h"

static bool misses_what_is_held(struct sim_world *world, struct sim_pod *pod)
{
    const struct sim_truth_file *file;
    size_t place = 0;
    while ((file = sim_truth_next_missing(world->truth, pod, &place)) != NULL &&
           sim_recover_file(world, file) != SIM_RECOVER_FILE_HELD) {
    }
    return file != NULL;
}

static void look_at(struct sim_pod *pod, struct sim_unmet unmet[SIM_UNMET_COUNT])
{
    const bool is_unmet[SIM_UNMET_COUNT] = {
        misses_what_is_held(pod->world, pod),
        pod->missing_count == 0 && !sim_pod_is_ready(pod), /* complete, but not ready */
        sim_workload_has_registrations(pod),
    };
    for (size_t row = 0; row < SIM_UNMET_COUNT; row += 1) {
        unmet[row].releases |= is_unmet[row] ? 1u << pod->life_release : 0;
    }
}

static void append_cut_offs(struct sim_run *run, char *text, size_t text_bytes)
{
    struct sim_cut_off_list list = {0};
    for (size_t row = 0; row < run->world_count; row += 1) {
        sim_world_list_cut_offs(run->worlds[row], &list);
    }
    char *sentences = sim_cut_off_explain(&list, sim_service_names(run->worlds[0]));
    const size_t used = strlen(text);
    (void)snprintf(text + used, text_bytes - used, "%s", sentences);
    free(sentences);
    sim_cut_off_list_clear(&list);
}

void sim_world_fail_liveness(struct sim_world *world, const char *place, json_t *fields)
{
    struct sim_unmet unmet[SIM_UNMET_COUNT] = {
        {SIM_PROP_CONVERGES, 0}, {SIM_PROP_BECOMES_READY, 0}, {SIM_PROP_REGISTERS_ALL, 0}};
    char notes[2048] = "";
    for (size_t index = 0; index < world->run->pod_count; index += 1) {
        struct sim_pod *pod = world->run->pods[index];
        if (pod->state == SIM_POD_UP && !sim_world_is_outside(pod->world, pod)) {
            look_at(pod, unmet);
        }
    }
    for (size_t row = 0; row < SIM_UNMET_COUNT; row += 1) {
        if (unmet[row].releases != 0) {
            json_array_append_new(json_object_get(fields, "failing"),
                                  json_string(sim_property_name(unmet[row].property)));
        }
    }
    json_t *no_leader = sim_recover_no_leader(world);
    if (no_leader != NULL) {
        (void)snprintf(notes, sizeof notes, "; %s", sim_json_get_text(no_leader, "text"));
        json_object_set_new(fields, "no_leader", no_leader);
    }
    sim_room_explain_all(world, notes, sizeof notes);
    append_cut_offs(world->run, notes, sizeof notes);
    sim_failure_set(fields, "notes", notes);
    sim_failure_summarize(fields);
    if (world->run->result.is_without[SIM_PROP_LIVENESS]) {
        sim_warnings_add_named(&world->run->result.warnings,
                               "Because of --without liveness, the run does not fail on this, "
                               "although it may have cut the scenario short: ",
                               sim_json_get_text(fields, "message"), ".", true);
    }
    sim_recover_note(world);
    sim_world_fail_unmet(world, place, fields, unmet);
}
