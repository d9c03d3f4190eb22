/* What a node asks of its disk: path-confined, staging-discipline, apply-nonblocking. */
#include "protocol/arc_models/manifest_staging.h"
#include "protocol/limits.h"
#include "protocol/wire/path.h"
#include "sim/checkers/files/files.h"

/* A path whose object has another name on the disk, by that name. */
struct name {
    struct rp_view key;
    size_t path_bytes;
    uint8_t path[];
};

/* The faults that change bytes, or make some up. */
static const char *const CHANGERS[] = {"link", "corrupt", "tamper", "disk.torn"};
#define CHANGER_COUNT (sizeof CHANGERS / sizeof CHANGERS[0])

/* State for a pod, over all its lives. */
struct access {
    bool has_compacted;
    struct rp_table names;          /* -> struct name */
    size_t changers[CHANGER_COUNT]; /* their places in struct sim_reach */
};

/* A path that a log or a merging node has announced as an output. The state for the cluster is a table of these. */
struct announced_output {
    struct rp_view path;
};

static bool ends_in(struct rp_view path, const char *ending)
{
    struct rp_view tail = rp_view_text(ending);
    return path.length_bytes > tail.length_bytes &&
           memcmp(path.bytes + path.length_bytes - tail.length_bytes, tail.bytes,
                  tail.length_bytes) == 0;
}

/* behaviour.md 8: what the older releases write beside a file before it gets its name. */
static struct rp_view without_part(struct rp_view path)
{
    size_t length_bytes = path.length_bytes - (ends_in(path, ".part") ? strlen(".part") : 0);
    return rp_view_make(path.bytes, length_bytes);
}

static bool is_temporary(const struct check_pod *pod, struct rp_view path)
{
    return ends_in(path, ".tmp") && check_traits(pod)->staging == RP_STAGING_TEMP;
}

/* What a node writes for its next life has a name that is never registrable. */
static bool is_note(struct rp_view path)
{
    return path.length_bytes > 0 && memchr(path.bytes, ':', path.length_bytes) != NULL &&
           memchr(path.bytes, '/', path.length_bytes) == NULL;
}

/* A compaction's record has a name that is never registrable; whoever keeps one has outputs that are
 * not registered yet. */
static bool is_record(struct rp_view path)
{
    struct rp_view prefix = rp_view_text("compaction:");
    return path.length_bytes > prefix.length_bytes && rp_view_starts_with(path, prefix);
}

/* Returns true for a name that a log has brought, or that the pod has produced. Merges and reconciliation also find
 * names on the disk. */
static bool is_known(struct check_pod *pod, struct rp_view path)
{
    const struct sim_truth *truth = CHECK_TRUTH(pod);
    const struct access *access = pod->state[CHECK_ACCESS];
    const struct rp_file_record staged = rp_staged_output(path);
    if (staged.path.length_bytes != 0 && CHECK_VERSION(pod, staged.path, staged.sha256) != NULL) {
        return true;
    }
    if (sim_truth_file(truth, path) != NULL || is_note(path) || is_record(path) ||
        check_entry(pod, path) != NULL ||
        rp_table_get(pod->checks->state[CHECK_ACCESS], path) != NULL) {
        return true;
    }
    return (access->has_compacted || check_reconcile_is_running(pod)) &&
           (sim_truth_was_flushed(truth, path) || sim_truth_was_put(truth, path) ||
            check_stored(pod, path) != NULL);
}

/* Returns true for database/measurement/year/month/day/hour/name.parquet. */
static bool has_flush_layout(struct rp_view path)
{
    size_t slash_count = 0;
    for (size_t index = 0; index < path.length_bytes; index += 1) {
        slash_count += path.bytes[index] == '/';
    }
    return slash_count == 6 && ends_in(path, ".parquet");
}

/* Recovery and retries read unregistered flushes, and files that look like one (behaviour.md 2). The admission of a
 * signed request looks for its file (1.10). */
static bool is_looked_for(const struct check_pod *pod, enum sim_store_call call,
                          struct rp_view path)
{
    const struct check_marks *requested = pod->process_state[CHECK_ACCESS];
    if (call == SIM_STORE_CALL_STAT && check_marks_get(pod, requested, path) != 0) {
        return true;
    }
    const bool looks_again = check_traits(pod)->registration != RP_REGISTER_ONCE ||
                             check_traits(pod)->flush_recovery != RP_FLUSH_RECOVERY_NONE;
    return call != SIM_STORE_CALL_REMOVE && looks_again &&
           (sim_truth_was_flushed(CHECK_TRUTH(pod), path) ||
            (sim_truth_was_put(CHECK_TRUTH(pod), path) && has_flush_layout(path)));
}

/* ---- One name for two ------------------------------------------------------------------------- */

/* behaviour.md 8: the disk of older releases has one file or folder for `a..b` and `a_b`. Mapping leaves almost all
 * names as they are; the others are remembered by what becomes of them, so that nothing is scanned. */
static void remember_name(struct check_pod *pod, struct rp_view name, struct rp_view path)
{
    struct access *access = pod->state[CHECK_ACCESS];
    check_forget(&access->names, name);
    struct name *known =
        check_record(&access->names, pod->checks->alloc, name, sizeof *known + path.length_bytes);
    known->path_bytes = path.length_bytes;
    memcpy(known->path, path.bytes, path.length_bytes);
}

/* Up to its last "/", and with it: so a folder's name is never a file's. */
static struct rp_view folder_of(struct rp_view path)
{
    size_t length_bytes = path.length_bytes;
    while (length_bytes > 0 && path.bytes[length_bytes - 1] != '/') {
        length_bytes -= 1;
    }
    return rp_view_make(path.bytes, length_bytes);
}

static bool has_files(struct check_pod *pod, struct rp_view folder)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    const struct rp_file_entry *entry = NULL;
    if (manifest == NULL || rp_manifest_page(manifest, folder, &entry, 1) == 0) {
        return false;
    }
    bool is_inside =
        entry->path.length_bytes > folder.length_bytes && rp_view_starts_with(entry->path, folder);
    rp_file_entry_release(entry);
    return is_inside;
}

/* Returns true if `other` is a different registered file, or a different folder with registered files. */
static bool is_another(struct check_pod *pod, struct rp_view path, struct rp_view other)
{
    return !rp_view_equal(path, other) &&
           (ends_in(other, "/") ? has_files(pod, other) : check_entry(pod, other) != NULL);
}

static void check_name(struct check_pod *pod, struct rp_view path, struct rp_view name)
{
    const struct access *access = pod->state[CHECK_ACCESS];
    const struct name *known = rp_table_get(&access->names, name);
    struct rp_view former = known == NULL ? name : rp_view_make(known->path, known->path_bytes);
    struct rp_view other = is_another(pod, path, name) ? name : former;
    if (is_another(pod, path, other)) {
        check_violate(pod, SIM_PROP_PATH_CONFINED, "store-call/one-object",
                      "the registered paths %.*s and %.*s map to one file on disk",
                      CHECK_TEXT(path), CHECK_TEXT(other));
    } else if (!rp_view_equal(path, name) && (known == NULL || !rp_view_equal(path, former))) {
        remember_name(pod, name, path);
    }
}

static void check_distinct(struct check_pod *pod, struct rp_view path)
{
    const struct access *access = pod->state[CHECK_ACCESS];
    const struct sim_store *store = sim_pod_store(pod->pod);
    if (rp_path_is_stored_as_is(check_traits(pod))) {
        return;
    }
    struct rp_view name;
    if (sim_store_object_name(store, path, &name) &&
        (name.bytes != path.bytes || rp_table_count(&access->names) != 0)) {
        check_name(pod, path, name);
        check_name(pod, folder_of(path), folder_of(name));
    }
}

/* ---- Calls ------------------------------------------------------------------------------------ */

static void on_request_received(struct check_pod *pod, struct rp_view path)
{
    check_marks_set(pod, pod->process_state[CHECK_ACCESS], path, 1);
}

/* The truth lacks an output whose announcement was undone, but its copies outlive the processes that pulled them. */
static void on_output_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)check_record(pod->checks->state[CHECK_ACCESS], pod->checks->alloc, seen->path,
                       sizeof(struct announced_output));
}

static void on_called(struct check_pod *pod, enum sim_store_call call, struct rp_view path)
{
    struct access *access = pod->state[CHECK_ACCESS];
    access->has_compacted = access->has_compacted || is_record(path);
    check_reached(pod, SIM_PROP_PATH_CONFINED);
    /* Callbacks are counted while a command is being applied. */
    check_require(pod, SIM_PROP_APPLY_NONBLOCKING, pod->process.callback_count == 0, "store-call",
                  "the node accesses %.*s on its disk while it applies a log entry",
                  CHECK_TEXT(path));
    if (call == SIM_STORE_CALL_SECOND_WRITER) {
        check_violate(pod, SIM_PROP_STAGING_DISCIPLINE, "stage-open/second",
                      "two downloads write the same partial file of %.*s", CHECK_TEXT(path));
    } else if (is_known(pod, path)) {
        check_distinct(pod, path);
    } else if (is_known(pod, without_part(path)) || is_temporary(pod, path) ||
               is_looked_for(pod, call, path)) {
        check_distinct(pod, without_part(path));
    } else {
        check_violate(pod, SIM_PROP_PATH_CONFINED, "store-call",
                      "the node accesses the unregistered path %.*s on its disk", CHECK_TEXT(path));
    }
}

/* Did anything in this run change bytes, or make some up? */
static bool may_bytes_differ(const struct check_pod *pod)
{
    const struct access *access = pod->state[CHECK_ACCESS];
    bool may_differ = pod->checks->has_hostile;
    for (size_t row = 0; row < CHANGER_COUNT; row += 1) {
        may_differ = may_differ || pod->checks->reach->faults[access->changers[row]] != 0;
    }
    return may_differ;
}

/* Each write is the next piece of the version that the object is for: none of it missing, twice or
 * another's. Only the hash over all of it would tell otherwise, and the pull would begin anew. Of a path
 * that was written over, or put on a disk by the scenario, a node may have other bytes than its manifest says. */
static void on_staged(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                      const struct sim_content *content, uint64_t from_bytes)
{
    /* What another release's node sends from a file may change under its hands. */
    if (may_bytes_differ(pod) || !check_are_all_current(pod)) {
        return;
    }
    const struct sim_version *version = CHECK_VERSION(pod, path, sha256);
    if (version == NULL || version->has_others || sim_truth_was_put(CHECK_TRUTH(pod), path)) {
        return;
    }
    check_reached(pod, SIM_PROP_STAGING_DISCIPLINE);
    if (content->length_bytes > version->length_bytes) {
        check_violate(pod, SIM_PROP_STAGING_DISCIPLINE, "stage-write/beyond",
                      "downloaded %llu bytes of %.*s, but the file has only %llu",
                      (unsigned long long)content->length_bytes, CHECK_TEXT(path),
                      (unsigned long long)version->length_bytes);
    } else if (!sim_content_goes_on_as(content, version->key, from_bytes)) {
        check_violate(pod, SIM_PROP_STAGING_DISCIPLINE, "stage-write/other-bytes",
                      "the partial download of %.*s has wrong bytes after offset %llu",
                      CHECK_TEXT(path), (unsigned long long)from_bytes);
    }
}

/* Part files of the reference lie under names of their own. */
static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value2 == 0) {
        return;
    }
    check_reached(pod, SIM_PROP_STAGING_DISCIPLINE);
    if (check_traits(pod)->staging != RP_STAGING_PRIVATE) {
        return;
    }
    const struct sim_store *store = sim_pod_store(pod->pod);
    if (!sim_store_is_staged(store, seen->path)) {
        check_violate(pod, SIM_PROP_STAGING_DISCIPLINE, "dial/nothing-staged",
                      "the download of %.*s resumes without a partial file",
                      CHECK_TEXT(seen->path));
    } else if (!sim_store_is_staged_up_to(store, seen->path, seen->value2)) {
        /* What comes next is written behind the last byte: a gap, or bytes twice. */
        check_violate(
            pod, SIM_PROP_STAGING_DISCIPLINE, "dial/other-end",
            "the download of %.*s resumes at offset %llu, which is not the end of the partial file",
            CHECK_TEXT(seen->path), (unsigned long long)seen->value2);
    }
}

static void on_compaction(struct check_pod *pod, const struct rp_observation *seen)
{
    struct access *access = pod->state[CHECK_ACCESS];
    access->has_compacted = true;
    on_output_announced(pod, seen);
}

static void life_begins(struct check_pod *pod)
{
    struct access *access = pod->state[CHECK_ACCESS];
    for (size_t row = 0; row < CHANGER_COUNT; row += 1) {
        access->changers[row] = sim_reach_fault_place(CHANGERS[row]);
    }
}

const struct checker checker_access = {
    .pod_bytes = sizeof(struct access),
    .process_bytes = sizeof(struct check_marks), /* the paths of requests */
    .cluster_bytes = sizeof(struct rp_table),
    .request_received = on_request_received,
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_COMPACTION] = on_compaction,
    .process_begins = life_begins,
    .called = on_called,
    .staged = on_staged,
    .on[RP_SEE_FILE_WAITS] = on_output_announced,
};
