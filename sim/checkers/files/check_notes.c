/* Checks the notes that a process of `current` keeps on its disk for the next one (behaviour.md 2, 7.3, 12.2). A note must
 * exist for as long as a crash would make it necessary, whether or not one follows, and must not stay afterwards. */
#include "protocol/base/error.h"
#include "protocol/maintenance/completion.h"
#include "protocol/registration/flush_note.h"
#include "protocol/replication/progress.h"
#include "sim/checkers/files/files.h"

/* State for the cluster: a table of these. */
struct flush_note {
    struct rp_view name;
    const struct sim_version *version;
};

/* State for one process. */
struct last_merge {
    const struct sim_version *output; /* the last that the process has stored, or NULL */
};

static bool keeps_notes(struct check_pod *pod)
{
    return check_traits(pod)->flush_recovery == RP_FLUSH_RECOVERY_FROM_DISK &&
           check_manifest_of(pod) != NULL;
}

static bool has_completion_file(const struct check_pod *pod)
{
    struct rp_view prefix = rp_view_text(RP_COMPLETION_PREFIX), name;
    return sim_store_names(sim_pod_store(pod->pod), prefix, &name, 1) == 1 &&
           rp_view_starts_with(name, prefix);
}

/* Returns true if a later process could take the version for an old copy. */
static bool needs_flush_note(const struct check_pod *pod, const struct sim_version *version)
{
    return version->repeat_count == 0 &&
           (version->listed_lsn != 0 ||
            (!pod->process.has_barrier && check_has_catchup(pod) && !pod->process.is_stopping));
}

static struct rp_view name_note(struct rp_view path, struct rp_view sha256,
                                char bytes[RP_FLUSH_NOTE_NAME_BYTES])
{
    rp_flush_note_name(&(struct rp_file_record){.path = path, .sha256 = sha256}, bytes);
    return rp_view_make(bytes, RP_FLUSH_NOTE_NAME_BYTES);
}

static void on_published(struct check_pod *pod, const struct rp_observation *seen)
{
    bool is_flush = seen->error == 0 && seen->value == 1 && keeps_notes(pod);
    const struct sim_version *version = is_flush ? check_stored_version(pod, seen->path) : NULL;
    if (version == NULL || !rp_view_equal(version->sha256, seen->sha256)) {
        return;
    }
    if (sim_version_is_merge(version)) {
        ((struct last_merge *)pod->process_state[CHECK_NOTES])->output = version;
        return;
    }
    char bytes[RP_FLUSH_NOTE_NAME_BYTES];
    struct rp_view name = name_note(version->path, version->sha256, bytes);
    if (check_stored(pod, name) != NULL) {
        struct flush_note *note =
            check_record(pod->checks->state[CHECK_NOTES], pod->checks->alloc, name, sizeof *note);
        note->version = version;
    } else if (needs_flush_note(pod, version)) {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "flush/no-note",
                      "%.*s is stored without a flush note, so a crash would lose it",
                      CHECK_TEXT(version->path));
    }
}

/* A version that the node gives up loses its note, even if recovery then finds it as a new file. */
static void on_register_done(struct check_pod *pod, const struct rp_observation *seen)
{
    char bytes[RP_FLUSH_NOTE_NAME_BYTES];
    if (seen->error == RP_ERR_FORGOTTEN) {
        check_forget(pod->checks->state[CHECK_NOTES], name_note(seen->path, seen->sha256, bytes));
    }
}

/* Returns true if the disk has the version, and the manifest knows nothing of its path. */
static bool looks_like_new_flush(struct check_pod *pod, const struct sim_version *version)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    return check_store_holds(pod, version->path, version->sha256) &&
           check_entry(pod, version->path) == NULL && rp_manifest_forgotten_index(manifest) == 0 &&
           rp_manifest_last_deletion(manifest, version->path) == NULL;
}

static void on_removed(struct check_pod *pod, struct rp_view name,
                       const struct sim_content *content)
{
    (void)content;
    const struct sim_version *output =
        ((const struct last_merge *)pod->process_state[CHECK_NOTES])->output;
    const struct flush_note *note = rp_table_get(pod->checks->state[CHECK_NOTES], name);
    if (note != NULL && keeps_notes(pod) && check_forgotten_is_owed(pod, note->version) &&
        check_store_holds(pod, note->version->path, note->version->sha256)) {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "note/removed",
                      "the node removes the flush note of the unregistered file %.*s",
                      CHECK_TEXT(note->version->path));
    }
    if (output != NULL && rp_view_starts_with(name, rp_view_text(RP_COMPLETION_PREFIX)) &&
        !has_completion_file(pod) && !output->was_registered && looks_like_new_flush(pod, output)) {
        check_violate(pod, SIM_PROP_ROWS_STAY, "completion/removed",
                      "the merge output %.*s has no completion file, so a restart would register "
                      "it in addition to its inputs",
                      CHECK_TEXT(output->path));
    }
}

static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    if (idle->is_live && !idle->is_late && idle->inspection.is_idle && pod->process.is_ready &&
        keeps_notes(pod) && sim_store_is_healthy(sim_pod_store(pod->pod)) &&
        check_stored(pod, rp_view_text(RP_PROGRESS_NAME)) != NULL) {
        check_violate(
            pod, SIM_PROP_NO_LEAKS, "rest/progress",
            "a ready node keeps its startup progress file, so a restart would skip files");
    }
}

const struct checker checker_notes = {
    .cluster_bytes = sizeof(struct rp_table),
    .process_bytes = sizeof(struct last_merge),
    .on[RP_SEE_PUBLISHED] = on_published,
    .on[RP_SEE_REGISTER_DONE] = on_register_done,
    .removed = on_removed,
    .idle = on_idle,
};
