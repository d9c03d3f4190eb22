/* Checks the notes that a process of `current` keeps on its disk for the next one (behaviour.md 2, 7.3, 12.2). Whenever a
 * note or its file changes, this asks what a restart would make of the disk, whether or not one follows. It must register
 * each pending flush as this process would, and must not register a merge's output. */
#include "protocol/maintenance/completion.h"
#include "protocol/registration/flush_note.h"
#include "protocol/registration/registrar.h"
#include "protocol/replication/progress.h"
#include "sim/checkers/files/files.h"

/* A version that needs a note. Its key is the name of its flush note, also if it is the output of a merge. */
struct noted_version {
    struct rp_view key;
    const struct sim_version *version;
    struct rp_view completion_name; /* interned; empty for a flush */
    bool is_finished;               /* the registrar is done with it */
};

/* State for the cluster, since notes move with their disks. */
struct notes {
    struct rp_table versions; /* -> struct noted_version */
};

/* State for one process. */
struct recovery {
    const struct sim_version *queued; /* its registration is compared before the next step */
    struct check_marks compared;      /* the paths for which that was done */
};

/* ---- Reading the disk ------------------------------------------------------------------------- */

static bool keeps_notes(struct check_pod *pod)
{
    return check_traits(pod)->flush_recovery == RP_FLUSH_RECOVERY_FROM_DISK &&
           check_manifest_of(pod) != NULL;
}

/* Returns a copy of the content, which may be NULL. */
static struct rp_view read_text(const struct sim_content *content, struct rp_arena *arena)
{
    struct rp_view text = rp_view_make(NULL, 0);
    if (content != NULL && content->length_bytes != 0) {
        struct rp_chunk chunk;
        sim_must_succeed(
            sim_content_read_joined(content, 0, (size_t)content->length_bytes, &chunk));
        sim_must_succeed(rp_arena_copy(arena, rp_chunk_view(chunk), &text));
        rp_block_release(chunk.block);
    }
    return text;
}

static struct rp_view name_note(struct rp_view path, struct rp_view sha256,
                                char bytes[RP_FLUSH_NOTE_NAME_BYTES])
{
    rp_flush_note_name(&(struct rp_file_record){.path = path, .sha256 = sha256}, bytes);
    return rp_view_make(bytes, RP_FLUSH_NOTE_NAME_BYTES);
}

static struct noted_version *find_noted(const struct check_pod *pod, struct rp_view path,
                                        struct rp_view sha256)
{
    const struct notes *notes = pod->checks->state[CHECK_NOTES];
    char bytes[RP_FLUSH_NOTE_NAME_BYTES];
    return rp_table_count(&notes->versions) == 0
               ? NULL
               : rp_table_get(&notes->versions, name_note(path, sha256, bytes));
}

static struct noted_version *record_noted(struct check_pod *pod, const struct sim_version *version)
{
    struct notes *notes = pod->checks->state[CHECK_NOTES];
    char bytes[RP_FLUSH_NOTE_NAME_BYTES];
    struct noted_version *noted =
        check_record(&notes->versions, pod->checks->alloc,
                     name_note(version->path, version->sha256, bytes), sizeof *noted);
    noted->version = version;
    return noted;
}

/* Returns true if the note is on the disk, or a fault has taken it away. */
static bool has_note(const struct check_pod *pod, struct rp_view name)
{
    return check_stored(pod, name) != NULL || check_store_damage(pod, name) != NULL;
}

/* ---- Merges ----------------------------------------------------------------------------------- */

static bool is_output(const struct noted_version *noted)
{
    return noted != NULL && noted->completion_name.length_bytes != 0;
}

/* Reports an output that a restart would take for a flush: the manifest and the disk know nothing else of its path. */
static void check_output_is_explained(struct check_pod *pod, const struct sim_version *output,
                                      const char *what)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    const struct noted_version *noted = find_noted(pod, output->path, output->sha256);
    if ((!is_output(noted) || !has_note(pod, noted->completion_name)) && check_is_current(pod) &&
        !output->was_registered && !output->was_undone && output->repeat_count == 0 &&
        check_store_holds(pod, output->path, output->sha256) &&
        check_entry(pod, output->path) == NULL && rp_manifest_forgotten_index(manifest) == 0 &&
        rp_manifest_last_deletion(manifest, output->path) == NULL) {
        check_violate(pod, SIM_PROP_ROWS_STAY, what,
                      "the merge output %.*s has no completion file, so a restart would register "
                      "it in addition to its inputs",
                      CHECK_TEXT(output->path));
    }
}

static void on_completion_changed(struct check_pod *pod, struct rp_view name,
                                  const struct sim_content *content, bool is_removed)
{
    struct rp_arena arena;
    struct rp_completion job;
    rp_arena_init(&arena, pod->checks->alloc);
    int error = rp_completion_decode(read_text(content, &arena), &arena, &job);
    for (size_t row = 0; error == 0 && row < job.output_count; row += 1) {
        const struct sim_version *output =
            CHECK_VERSION(pod, job.outputs[row].path, job.outputs[row].sha256);
        if (output != NULL && is_removed) {
            check_output_is_explained(pod, output, "completion/removed");
        } else if (output != NULL) {
            record_noted(pod, output)->completion_name =
                sim_paths_get(pod->checks->paths, name)->text;
        }
    }
    rp_arena_clear(&arena);
}

/* ---- Flushes ---------------------------------------------------------------------------------- */

static void on_stored(struct check_pod *pod, const struct rp_observation *seen)
{
    bool is_flush = seen->error == 0 && seen->value == 1 && keeps_notes(pod);
    const struct sim_version *version = is_flush ? check_stored_version(pod, seen->path) : NULL;
    if (version == NULL || !rp_view_equal(version->sha256, seen->sha256)) {
        return;
    }
    if (sim_version_is_merge(version) || is_output(find_noted(pod, seen->path, seen->sha256))) {
        check_output_is_explained(pod, version, "output/no-completion");
        return;
    }
    char bytes[RP_FLUSH_NOTE_NAME_BYTES];
    if (has_note(pod, name_note(version->path, version->sha256, bytes))) {
        record_noted(pod, version)->is_finished = false;
    } else {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "flush/no-note",
                      "%.*s is stored without a flush note, so a restart would not register it",
                      CHECK_TEXT(version->path));
    }
    ((struct recovery *)pod->process_state[CHECK_NOTES])->queued = version;
}

/* A starting process verifies the file of each note, and then queues its registration. */
static void on_present(struct check_pod *pod, const struct rp_observation *seen)
{
    struct recovery *recovery = pod->process_state[CHECK_NOTES];
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    const bool is_listed = entry != NULL && rp_view_equal(entry->sha256, seen->sha256);
    const struct noted_version *noted =
        is_listed ? NULL : find_noted(pod, seen->path, seen->sha256);
    if (noted != NULL && !noted->is_finished && keeps_notes(pod) &&
        check_marks_get(pod, &recovery->compared, seen->path) == 0) {
        recovery->queued = noted->version;
    }
}

/* Decodes a note. Returns false unless it describes this version. */
static bool recover(const struct sim_version *version, const struct sim_content *content,
                    struct rp_arena *arena, struct rp_flush_note *note_out)
{
    return rp_flush_note_decode(read_text(content, arena), arena, note_out) == 0 &&
           rp_view_equal(note_out->file.path, version->path) &&
           rp_view_equal(note_out->file.sha256, version->sha256) &&
           note_out->file.size_bytes == (int64_t)version->length_bytes;
}

/* Returns the field in which the pending registration differs from what the disk says, or NULL. */
static const char *differing_field(struct check_pod *pod, const struct sim_version *version,
                                   const struct rp_file_record *file,
                                   const struct rp_flush_note *note)
{
    const struct rp_lineage *lineage = &note->file.lineage;
    const int64_t mtime_unix_ns = sim_store_stat(sim_pod_store(pod->pod), file->path).mtime_unix_ns;
    if (!rp_view_equal(file->database, note->file.database) ||
        !rp_view_equal(file->measurement, note->file.measurement) ||
        file->partition_time.unix_s != note->file.partition_time.unix_s) {
        return "partition";
    }
    if (!rp_view_equal(file->lineage.hashes, lineage->hashes) ||
        !rp_view_equal(file->lineage.identities.view, lineage->identities.view)) {
        return "base version";
    }
    if (note->known_index < version->listed_lsn ||
        (version->flushed_ns > sim_pod_life_began(pod->pod) &&
         note->known_index > rp_manifest_applied_index(check_manifest_of(pod)))) {
        return "log index";
    }
    if (mtime_unix_ns != 0 && mtime_unix_ns != rp_wall_time_unix_ns(file->created_at)) {
        return "creation time"; /* by which the manifest recognises a repetition */
    }
    return file->request_id != note->file.request_id ? "request id" : NULL;
}

static void compare_registration(struct check_pod *pod, const struct sim_version *version)
{
    char bytes[RP_FLUSH_NOTE_NAME_BYTES];
    const struct rp_view name = name_note(version->path, version->sha256, bytes);
    const struct rp_file_record *file = rp_node_unregistered(sim_pod_node(pod->pod), version->path);
    const struct sim_content *content = check_stored(pod, name);
    if (file == NULL || !rp_view_equal(file->sha256, version->sha256) ||
        version->repeat_count != 0 || version->was_registered ||
        !check_store_holds(pod, version->path, version->sha256) || content == NULL ||
        check_store_is_exempt(pod, name)) {
        return;
    }
    struct rp_arena arena;
    struct rp_flush_note note;
    rp_arena_init(&arena, pod->checks->alloc);
    const char *field = recover(version, content, &arena, &note)
                            ? differing_field(pod, version, file, &note)
                            : "entry";
    rp_arena_clear(&arena);
    check_require(pod, SIM_PROP_NOTHING_FORGOTTEN, field == NULL, "flush/recovery",
                  "a restart would not register %.*s with the same %s as this process",
                  CHECK_TEXT(version->path), field);
}

static void on_step(struct check_pod *pod)
{
    struct recovery *recovery = pod->process_state[CHECK_NOTES];
    const struct sim_version *version = recovery->queued;
    if (version != NULL && sim_pod_node(pod->pod) != NULL && check_is_current(pod)) {
        recovery->queued = NULL;
        check_marks_set(pod, &recovery->compared, version->path, 1);
        compare_registration(pod, version);
    }
}

static void on_register_done(struct check_pod *pod, const struct rp_observation *seen)
{
    struct noted_version *noted = find_noted(pod, seen->path, seen->sha256);
    if (noted != NULL && seen->value != RP_REGISTER_ABANDONED) {
        noted->is_finished = true;
    }
}

/* A rewrite may be refused, so it needs its note only until the registrar is done with it. A damaged note is of no use. */
static void on_flush_note_removed(struct check_pod *pod, const struct noted_version *noted,
                                  const struct sim_content *content)
{
    const struct sim_version *version = noted->version;
    const bool is_open_rewrite = version->source_count != 0 && !noted->is_finished &&
                                 !version->was_registered && version->repeat_count == 0;
    if (!(is_open_rewrite || check_forgotten_is_owed(pod, version)) ||
        !check_store_holds(pod, version->path, version->sha256)) {
        return;
    }
    struct rp_arena arena;
    struct rp_flush_note note;
    rp_arena_init(&arena, pod->checks->alloc);
    if (recover(version, content, &arena, &note)) {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "note/removed",
                      "the node removes the flush note of the unregistered file %.*s",
                      CHECK_TEXT(version->path));
    }
    rp_arena_clear(&arena);
}

/* ---- Events of the disk ----------------------------------------------------------------------- */

static void on_published(struct check_pod *pod, struct rp_view name, struct rp_view sha256,
                         const struct sim_content *content)
{
    (void)sha256;
    if (rp_view_starts_with(name, rp_view_text(RP_COMPLETION_PREFIX)) && keeps_notes(pod)) {
        on_completion_changed(pod, name, content, false);
    }
}

static void on_removed(struct check_pod *pod, struct rp_view name,
                       const struct sim_content *content)
{
    const struct notes *notes = pod->checks->state[CHECK_NOTES];
    const struct noted_version *noted = rp_table_get(&notes->versions, name);
    if (noted != NULL && keeps_notes(pod)) {
        on_flush_note_removed(pod, noted, content);
    } else if (rp_view_starts_with(name, rp_view_text(RP_COMPLETION_PREFIX)) && keeps_notes(pod)) {
        on_completion_changed(pod, name, content, true);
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
    .cluster_bytes = sizeof(struct notes),
    .process_bytes = sizeof(struct recovery),
    .on[RP_SEE_PUBLISHED] = on_stored,
    .on[RP_SEE_PRESENT] = on_present,
    .on[RP_SEE_REGISTER_DONE] = on_register_done,
    .step = on_step,
    .published = on_published,
    .removed = on_removed,
    .idle = on_idle,
};
