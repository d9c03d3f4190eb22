/* What cannot recover by itself, in words: for the result, and for the message of a wait that timed
 * out. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/cluster/history.h"
#include "sim/cluster/recover.h"
#include "sim/cluster/world_internal.h"
#include "sim/base/printable.h"

/* Files told by name; more are counted. */
#define FILES_TOLD 50

/* "": the scenario's own. */
static const char *cluster_of(const struct sim_world *world)
{
    return sim_world_is_first(world) ? "" : world->spec.cluster.name;
}

/* Once: later notes of the same subject say nothing new. */
static void add_note(struct sim_world *world, const char *what, struct rp_view path,
                     const char *reason)
{
    struct sim_result *result = &world->run->result;
    size_t count = result->unrecoverable_count;
    char *name = sim_printable_view(path);
    for (size_t row = 0; row < count; row += 1) {
        const struct sim_unrecoverable *noted = &result->unrecoverable[row];
        if (strcmp(noted->what, what) == 0 && strcmp(noted->cluster, cluster_of(world)) == 0 &&
            strcmp(noted->path, name) == 0) {
            free(name);
            return;
        }
    }
    result->unrecoverable =
        sim_must(realloc(result->unrecoverable, (count + 1) * sizeof *result->unrecoverable));
    result->unrecoverable[count] = (struct sim_unrecoverable){
        .what = what,
        .cluster = sim_copy_text(cluster_of(world)),
        .path = name,
        .reason = sim_copy_text(reason),
    };
    result->unrecoverable_count = count + 1;
}

/* ---- The log --------------------------------------------------------------------------------- */

/* Appends ", 2 DOES" when there are any. */
static size_t add_count(char *text_out, size_t text_bytes, size_t used, size_t count,
                        const char *does)
{
    int written = count == 0 || used >= text_bytes
                      ? 0
                      : snprintf(text_out + used, text_bytes - used, ", %zu %s", count, does);
    return used + (size_t)(written < 0 ? 0 : written);
}

static bool can_any_force(const struct sim_world *world)
{
    size_t index = 0;
    while (index < world->pod_count && sim_history_force_obstacle(world->pods[index]) != NULL) {
        index += 1;
    }
    return index < world->pod_count;
}

bool sim_recover_leader_text(struct sim_world *world, char *text_out, size_t text_bytes)
{
    struct sim_recover_log log = sim_recover_log(world);
    text_out[0] = '\0';
    if (sim_recover_leader(world) == SIM_RECOVER_LEADER_POSSIBLE) {
        return false;
    }
    if (log.voter_count == 0) {
        (void)snprintf(text_out, text_bytes,
                       "no leader can be elected: no node of the cluster takes part in consensus");
        return true;
    }
    bool is_lost = sim_recover_leader(world) == SIM_RECOVER_LEADER_LOST;
    size_t used = (size_t)snprintf(text_out, text_bytes,
                                   "no leader can %s: that takes %zu of %zu voters, and %zu can "
                                   "vote",
                                   is_lost ? "ever be elected again" : "be elected",
                                   log.voter_count / 2 + 1, log.voter_count, log.up_count);
    used = add_count(text_out, text_bytes, used, log.apart_count, "have another shared_secret");
    used = add_count(text_out, text_bytes, used, log.down_count, "are down");
    used = add_count(text_out, text_bytes, used, log.lost_count, "lost their log");
    if (is_lost && used < text_bytes && can_any_force(world)) {
        (void)snprintf(text_out + used, text_bytes - used,
                       "; restart a survivor with force_new_cluster = true");
    }
    return true;
}

/* A run that passes must say what its final checks excused. */
static bool is_passing(const struct sim_world *world)
{
    return world->run->phase == SIM_PHASE_CLOSING && world->run->result.violation_count == 0;
}

static void note_leader(struct sim_world *world)
{
    char text[256];
    if (sim_recover_leader_text(world, text, sizeof text)) {
        add_note(world, "leader", rp_view_text(""), text);
        if (is_passing(world)) {
            sim_world_warn(world, "The cluster can elect no leader, so the final checks did not "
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

static void list_holders(const struct sim_world *world, const struct sim_truth_file *file,
                         char *text_out, size_t text_bytes)
{
    size_t used = (size_t)snprintf(text_out, text_bytes,
                                   "the only intact copies are on nodes that "
                                   "are down:");
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (!pod->is_gone && used < text_bytes && sim_truth_holds(world->truth, pod, file)) {
            used += (size_t)snprintf(text_out + used, text_bytes - used, " %s", pod->label);
        }
    }
}

static void say_why(struct sim_world *world, const struct sim_truth_file *file,
                    enum sim_recover_file status, char *text_out, size_t text_bytes)
{
    if (status == SIM_RECOVER_FILE_DOWN) {
        list_holders(world, file, text_out, text_bytes);
    } else if (file->version == NULL) {
        (void)snprintf(text_out, text_bytes,
                       "it is registered, and no node ever wrote a file with this hash");
    } else {
        char loss[SIM_LOSS_TEXT_BYTES];
        sim_loss_say(file, loss);
        (void)snprintf(text_out, text_bytes, "no intact copy is left on any disk: %s", loss);
    }
}

static void note_file(struct sim_world *world, const struct sim_truth_file *file)
{
    char why[SIM_LOSS_TEXT_BYTES + 64];
    enum sim_recover_file status = sim_recover_file(world, file);
    if (status != SIM_RECOVER_FILE_HELD) {
        say_why(world, file, status, why, sizeof why);
        add_note(world, "file", file->path, why);
    }
}

/* Of the registered files; the result names them by itself. */
static uint64_t count_lost(struct sim_world *world)
{
    uint64_t count = 0;
    size_t place = sim_truth_place(world->truth, rp_view_text(""));
    const struct sim_truth_file *file;
    while ((file = sim_truth_registered(world->truth, &place)) != NULL) {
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
    const struct sim_truth_file *files[FILES_TOLD];
    size_t count = sim_truth_missing(world->truth, pod, files, FILES_TOLD);
    for (size_t row = 0; row < count; row += 1) {
        note_file(world, files[row]);
    }
    if (count == FILES_TOLD && pod->missing_count > FILES_TOLD &&
        pod->missing_count > count_lost(world)) {
        char text[96];
        (void)snprintf(text, sizeof text,
                       "%" PRIu64 " more files are missing, and perhaps no running node has them",
                       pod->missing_count - FILES_TOLD);
        add_note(world, "files", rp_view_text(""), text);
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

void sim_recover_notes_free(struct sim_result *result)
{
    for (size_t row = 0; row < result->unrecoverable_count; row += 1) {
        free(result->unrecoverable[row].cluster);
        free(result->unrecoverable[row].path);
        free(result->unrecoverable[row].reason);
    }
    free(result->unrecoverable);
}
