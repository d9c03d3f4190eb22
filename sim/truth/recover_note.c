/* What cannot recover by itself, in words: for the result, and for the message of a wait that timed
 * out. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/truth/history.h"
#include "sim/truth/recover.h"
#include "sim/cluster/world_internal.h"
#include "sim/base/printable.h"

/* Files told by name; more are counted. */
#define FILES_TOLD 50
/* A longer list of holders is cut. */
#define HOLDERS_BYTES_MAX 383

/* Takes the reason over. A later note of the same subject says nothing new, and is dropped. */
static void add_note(struct sim_world *world, const char *what, struct rp_view path, char *reason)
{
    struct sim_result *result = &world->run->result;
    size_t count = result->unrecoverable_count;
    char *name = sim_printable_view(path);
    for (size_t row = 0; row < count; row += 1) {
        const struct sim_unrecoverable *noted = &result->unrecoverable[row];
        if (strcmp(noted->what, what) == 0 &&
            strcmp(noted->cluster, sim_world_prefix(world)) == 0 &&
            strcmp(noted->path, name) == 0) {
            free(name);
            free(reason);
            return;
        }
    }
    result->unrecoverable =
        sim_must(realloc(result->unrecoverable, (count + 1) * sizeof *result->unrecoverable));
    result->unrecoverable[count] = (struct sim_unrecoverable){
        .what = what,
        .cluster = sim_copy_text(sim_world_prefix(world)),
        .path = name,
        .reason = reason,
    };
    result->unrecoverable_count = count + 1;
}

/* ---- The log --------------------------------------------------------------------------------- */

/* Appends the number of voters that cannot vote for this reason, unless it is zero. */
static void add_count(struct sim_builder *text, size_t count, const char *reason)
{
    if (count != 0) {
        sim_builder_format(text, "; %zu %s %s", count, count == 1 ? "voter" : "voters", reason);
    }
}

static bool can_any_force(const struct sim_world *world)
{
    size_t index = 0;
    while (index < world->pod_count && sim_history_force_obstacle(world->pods[index]) != NULL) {
        index += 1;
    }
    return index < world->pod_count;
}

json_t *sim_recover_no_leader(struct sim_world *world)
{
    const struct sim_recover_log log = sim_recover_log(world);
    const enum sim_recover_leader leader = sim_recover_leader(world);
    if (leader == SIM_RECOVER_LEADER_POSSIBLE || sim_recover_is_standalone_neighbour(world)) {
        return NULL;
    }
    const bool is_lost = log.voter_count > 0 && leader == SIM_RECOVER_LEADER_LOST;
    char *why = log.voter_count == 0
                    ? sim_copy_text("no node of the cluster takes part in consensus")
                    : sim_format("an election needs %zu of %zu voters, but has %zu",
                                 log.voter_count / 2 + 1, log.voter_count, log.up_count);
    struct sim_builder text = {0};
    sim_builder_format(&text, "no leader can %s: %s",
                       is_lost ? "ever be elected again" : "be elected", why);
    add_count(&text, log.apart_count, "had a different shared_secret");
    add_count(&text, log.down_count, "stayed down");
    add_count(&text, log.lost_count, "lost the Raft log");
    if (is_lost && can_any_force(world)) {
        sim_builder_text(&text, "; restart a survivor with force_new_cluster = true");
    }
    json_t *record =
        json_pack("{si si sb ss ss}", "voters", (int)log.voter_count, "available",
                  (int)log.up_count, "permanent", is_lost, "why", why, "text", text.bytes);
    free(why);
    sim_builder_clear(&text);
    return record;
}

/* A run that passes must say what its final checks excused. */
static bool is_passing(const struct sim_world *world)
{
    return world->run->phase == SIM_PHASE_CLOSING && world->run->result.violation_count == 0;
}

static void note_leader(struct sim_world *world)
{
    struct sim_result *result = &world->run->result;
    json_t *record = sim_recover_no_leader(world);
    if (record != NULL) {
        add_note(world, "leader", rp_view_text(""),
                 sim_copy_text(sim_json_get_text(record, "text")));
        json_object_set_new(record, "final_checks",
                            json_boolean(world->run->phase == SIM_PHASE_CLOSING));
        result->no_leader = result->no_leader != NULL ? result->no_leader : json_incref(record);
        json_decref(record);
        if (is_passing(world)) {
            sim_world_warn(world, "The cluster cannot elect a leader, so the final checks did not "
                                  "require files to be registered or copied.");
        }
    }
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* A file that nobody who is up holds is missing on each of them, so one list says all. */
static struct sim_pod *fewest_missing(const struct sim_world *world)
{
    struct sim_pod *fewest = NULL;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        if (sim_pod_is_up(pod) && !pod->is_gone &&
            (fewest == NULL || pod->missing_count < fewest->missing_count)) {
            fewest = pod;
        }
    }
    return fewest;
}

static char *list_holders(const struct sim_world *world, const struct sim_truth_file *file)
{
    struct sim_builder text = {0};
    sim_builder_text(&text, "the only intact copies are on nodes that are down:");
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (!pod->is_gone && sim_truth_holds(world->truth, pod, file)) {
            sim_builder_format(&text, " %s", sim_pod_display_name(pod));
        }
    }
    if (text.length_bytes > HOLDERS_BYTES_MAX) {
        sim_builder_truncate(&text, HOLDERS_BYTES_MAX);
    }
    return sim_builder_take(&text);
}

static void note_file(struct sim_world *world, const struct sim_truth_file *file)
{
    const enum sim_recover_file status = sim_recover_file(world, file);
    if (status == SIM_RECOVER_FILE_DOWN) {
        add_note(world, "file", file->path, list_holders(world, file));
    } else if (status == SIM_RECOVER_FILE_LOST && file->version == NULL) {
        add_note(world, "file", file->path,
                 sim_copy_text("it is registered, but no node ever wrote a file with this hash"));
    } else if (status == SIM_RECOVER_FILE_LOST) {
        char *loss = sim_loss_explain(file);
        add_note(world, "file", file->path,
                 sim_format("no intact copy is left on any disk: %s", loss));
        free(loss);
    }
}

/* Of the registered files; the result names them by itself. */
static uint64_t count_lost(struct sim_world *world)
{
    uint64_t count = 0;
    const struct sim_truth_file *file;
    for (size_t place = 0; (file = sim_truth_registered(world->truth, &place)) != NULL;) {
        count += file->copies.cause != SIM_LOSS_NONE;
    }
    return count;
}

static void note_files(struct sim_world *world)
{
    struct sim_pod *pod = fewest_missing(world);
    if (pod == NULL || pod->missing_count == 0) {
        return;
    }
    const struct sim_truth_file *file;
    size_t count = 0, place = 0;
    for (; count < FILES_TOLD && (file = sim_truth_next_missing(world->truth, pod, &place)) != NULL;
         count += 1) {
        note_file(world, file);
    }
    if (count == FILES_TOLD && pod->missing_count > FILES_TOLD &&
        pod->missing_count > count_lost(world)) {
        add_note(world, "files", rp_view_text(""),
                 sim_format("%" PRIu64 " more files are missing, possibly from every running node",
                            pod->missing_count - FILES_TOLD));
    }
}

static void warn_without_replication(struct sim_world *world)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (sim_pod_is_up(pod) && !pod->config.is_replication_enabled) {
            sim_world_warn(world, "Replication is off on some nodes, so the final checks did not "
                                  "require them to have any file.");
        }
    }
}

void sim_recover_note(struct sim_world *world)
{
    if (is_passing(world)) {
        warn_without_replication(world);
    }
    note_leader(world);
    note_files(world);
}
