/* The manifest from inside: manifest-clean, callback-order, all-or-nothing, index-consistent,
 * and when to check a whole snapshot. Callbacks come after the whole command took effect, so
 * the manifest can be asked at each. */
#include "protocol/base/error.h"
#include "sim/checkers/log/log.h"
#include "sim/checkers/model/model.h"

struct database {
    struct rp_view name;
    uint64_t count; /* of its entries that the survey under way has met */
};

/* State for the cluster. */
struct survey_memory {
    bool has_surveyed;
    struct rp_digest surveyed; /* the manifest that was looked at last */
    uint64_t surveyed_index;   /* of the last survey between two commands */
    struct rp_table databases; /* all that ever had an entry -> struct database */
    struct database *last;     /* of them, the one that was asked for last */
};

/* The files that a life has been told of. */
struct told {
    uint32_t *stamps; /* by number of the path; 0: none is there */
    size_t max, count;
};

/* State for a life of a pod: since the last command or snapshot, and how it left the manifest. */
struct changes {
    struct rp_digest digest;
    bool has_digest;
    uint64_t refused_count, callback_index;
    struct told told;
    bool has_told_nothing_new; /* a callback has repeated what the node knew */
    /* Paths whose last callback did not agree with the manifest: a later one of the same command must. */
    struct rp_table unsettled; /* -> struct rp_view */
};

/* ---- Entries ---------------------------------------------------------------------------------- */

/* Only `current` promises the canonical form. */
static void check_clean(struct check_pod *pod, const struct rp_file_entry *entry)
{
    struct rp_model_rules rules = rp_release_describe(sim_pod_release(pod->pod))->model;
    const struct rp_file_record record = model_record_of(entry);
    rules.checks_paths = rules.checks_content = true;
    const char *what = model_flaw(&rules, &record);
    check_require(pod, SIM_PROP_MANIFEST_CLEAN, what == NULL, "entry",
                  "an entry of the manifest has an invalid %s", what);
}

/* Its index is looked at even when it has no entries any more. */
static struct database *note_database(struct check_pod *pod, struct rp_view name)
{
    struct survey_memory *memory = pod->checks->state[CHECK_ENTRY];
    if (memory->last == NULL || !rp_view_equal(memory->last->name, name)) {
        memory->last =
            check_record(&memory->databases, pod->checks->alloc, name, sizeof *memory->last);
    }
    return memory->last;
}

/* ---- Callbacks -------------------------------------------------------------------------------- */

/* Tells the versions of a path apart; never 0. */
static uint32_t stamp_of(const struct rp_file_entry *entry, bool is_waiting)
{
    return (uint32_t)model_hash_on(entry->lsn * 2 + is_waiting, entry->sha256) | 1u;
}

/* False: it is nothing new. */
static bool note_told(struct check_pod *pod, uint32_t number, uint32_t stamp)
{
    struct told *told = &((struct changes *)pod->process_state[CHECK_ENTRY])->told;
    told->stamps = sim_dense_reserve(&pod->memory.alloc, told->stamps, &told->max,
                                     (size_t)number + 1, sizeof stamp);
    uint32_t before = told->stamps[number];
    told->stamps[number] = stamp;
    told->count += stamp != 0;
    told->count -= before != 0;
    return stamp != before;
}

static void settle(struct check_pod *pod, struct rp_view path, bool is_settled)
{
    struct changes *changes = pod->process_state[CHECK_ENTRY];
    if (!is_settled) {
        (void)check_record(&changes->unsettled, &pod->memory.alloc, path, sizeof(struct rp_view));
    } else {
        check_forget(&changes->unsettled, path);
    }
}

static void check_order(struct check_pod *pod, const struct rp_observation *seen)
{
    struct changes *changes = pod->process_state[CHECK_ENTRY];
    check_require(pod, SIM_PROP_CALLBACK_ORDER, seen->value >= changes->callback_index,
                  "callback/order", "the node is notified of log entry %llu after entry %llu",
                  (unsigned long long)seen->value, (unsigned long long)changes->callback_index);
    changes->callback_index = seen->value;
    pod->process.callback_count += 1;
}

static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    struct changes *changes = pod->process_state[CHECK_ENTRY];
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    check_order(pod, seen);
    bool has_lsn = entry != NULL && (entry->lsn == seen->lsn || seen->value2 == 1);
    settle(pod, seen->path, has_lsn && rp_view_equal(entry->sha256, seen->sha256));
    if (entry != NULL) {
        uint32_t stamp = stamp_of(entry, seen->kind == RP_SEE_FILE_WAITS);
        changes->has_told_nothing_new |= !note_told(pod, check_path_number(pod, seen->path), stamp);
        (void)note_database(pod, entry->database);
        check_clean(pod, entry);
    }
}

static void on_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct changes *changes = pod->process_state[CHECK_ENTRY];
    check_order(pod, seen);
    changes->has_told_nothing_new |= !note_told(pod, check_path_number(pod, seen->path), 0);
    settle(pod, seen->path, check_entry(pod, seen->path) == NULL);
}

/* ---- Commands and snapshots ------------------------------------------------------------------- */

/* True: the node was told of all that the manifest has, and of nothing else. Either way `told` is set to the manifest,
 * so that one mistake is reported once. */
static bool is_all_told(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct changes *changes = pod->process_state[CHECK_ENTRY];
    struct told before = changes->told;
    bool is_told = before.count == rp_manifest_file_count(manifest);
    changes->told = (struct told){0};
    struct check_files files = {.manifest = manifest};
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        uint32_t number = check_path_number(pod, entry->path);
        uint32_t stamp = stamp_of(entry, rp_manifest_is_waiting(manifest, entry->path));
        is_told = is_told && number < before.max && before.stamps[number] == stamp;
        (void)note_told(pod, number, stamp);
    }
    rp_release(&pod->memory.alloc, before.stamps);
    return is_told;
}

/* The callbacks of a command are judged by check_model.c. Those of a snapshot tell its difference, path by path. */
static void check_told(struct check_pod *pod, const struct rp_manifest *manifest, bool is_snapshot)
{
    const struct changes *changes = pod->process_state[CHECK_ENTRY];
    bool is_in_doubt = is_snapshot || changes->told.count != rp_manifest_file_count(manifest);
    if (is_in_doubt && !is_all_told(pod, manifest)) {
        check_violate(pod, SIM_PROP_CALLBACK_ORDER, "applied/untold",
                      "the node did not process every added or removed file of its manifest");
    }
    if (is_snapshot && changes->has_told_nothing_new) {
        check_violate(pod, SIM_PROP_CALLBACK_ORDER, "restored/twice",
                      "restoring a snapshot repeats a change notification");
    }
    if (rp_table_count(&changes->unsettled) != 0) {
        check_violate(pod, SIM_PROP_CALLBACK_ORDER, "applied/last",
                      "the last change notification for a path does not match the manifest");
    }
}

/* properties.md, all-or-nothing and manifest-clean: a refusal changes nothing and is counted. */
static void check_refusal(struct check_pod *pod, const struct rp_manifest *manifest,
                          const struct rp_observation *seen)
{
    const struct changes *changes = pod->process_state[CHECK_ENTRY];
    bool is_same = check_is_same_digest(rp_manifest_digest(manifest), changes->digest);
    check_require(pod, SIM_PROP_ALL_OR_NOTHING,
                  (!changes->has_digest || is_same) && pod->process.callback_count == 0,
                  seen->kind == RP_SEE_APPLIED ? "applied" : "restored",
                  "the rejected command in log entry %llu has changed the manifest",
                  (unsigned long long)seen->value);
    if (seen->kind == RP_SEE_APPLIED && seen->error != RP_ERR_NOMEM &&
        rp_manifest_refused_count(manifest) <= changes->refused_count) {
        check_violate(pod, SIM_PROP_MANIFEST_CLEAN, "refused/not-counted",
                      "the rejection of log entry %llu is not counted",
                      (unsigned long long)seen->value);
    }
}

static void remember(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct changes *changes = pod->process_state[CHECK_ENTRY];
    changes->digest = rp_manifest_digest(manifest);
    changes->has_digest = true;
    changes->refused_count = rp_manifest_refused_count(manifest);
    pod->process.callback_count = 0;
    changes->has_told_nothing_new = false;
    check_forget_all(&changes->unsettled);
}

/* ---- Surveys ---------------------------------------------------------------------------------- */

static uint64_t count_in(const struct rp_manifest *manifest, struct rp_view database,
                         bool *is_sound)
{
    const struct rp_file_entry *page[CHECK_PAGE_MAX];
    struct rp_view cursor = rp_view_make(NULL, 0);
    uint64_t total = 0;
    for (size_t count = CHECK_PAGE_MAX; count == CHECK_PAGE_MAX;) {
        count = rp_manifest_database_page(manifest, database, cursor, page, CHECK_PAGE_MAX);
        for (size_t row = 0; row < count; row += 1) {
            *is_sound = *is_sound && rp_view_equal(page[row]->database, database) &&
                        rp_manifest_file(manifest, page[row]->path) == page[row];
            cursor = page[row]->path;
            rp_file_entry_release(page[row]);
        }
        total += count;
    }
    return total;
}

/* Checks that the entries are in order, are found by their paths, and are in the index of their database. */
static bool check_index(struct check_pod *pod, const struct rp_manifest *manifest, const char *what)
{
    const struct survey_memory *memory = pod->checks->state[CHECK_ENTRY];
    bool is_sound = true;
    uint64_t count = 0;
    struct rp_view last_path = rp_view_make(NULL, 0);
    struct check_files files = {.manifest = manifest};
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        is_sound = is_sound && rp_view_compare(last_path, entry->path) < 0 &&
                   rp_manifest_file(manifest, entry->path) == entry;
        note_database(pod, entry->database)->count += 1;
        last_path = entry->path;
        count += 1;
    }
    is_sound = is_sound && count == rp_manifest_file_count(manifest);
    size_t cursor = 0;
    struct database *database;
    while ((database = rp_table_next(&memory->databases, &cursor)) != NULL) {
        is_sound = count_in(manifest, database->name, &is_sound) == database->count && is_sound;
        database->count = 0;
    }
    check_require(pod, SIM_PROP_INDEX_CONSISTENT, is_sound, what,
                  "the manifest's order, count or database index does not match its entries");
    return is_sound;
}

/* A survey looks at every entry, so twice as many commands as there are entries pass between two. */
static void survey_if_due(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct survey_memory *memory = pod->checks->state[CHECK_ENTRY];
    uint64_t index = rp_manifest_applied_index(manifest);
    uint64_t cost = rp_manifest_file_count(manifest) + rp_table_count(&memory->databases);
    if (index > memory->surveyed_index + 2 * cost && cost != 0) {
        memory->surveyed_index = index;
        (void)check_index(pod, manifest, "applied/index");
    }
}

static void on_applied(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (manifest == NULL) {
        return;
    }
    if (seen->error != 0) {
        check_refusal(pod, manifest, seen);
    } else {
        check_told(pod, manifest, seen->kind == RP_SEE_RESTORED);
    }
    remember(pod, manifest);
    survey_if_due(pod, manifest);
}

/* ---- At rest ---------------------------------------------------------------------------------- */

/* Equal manifests are one state that their nodes share, so the first of them speaks for all. */
static bool is_looked_at(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct survey_memory *memory = pod->checks->state[CHECK_ENTRY];
    struct rp_digest digest = rp_manifest_digest(manifest);
    if (memory->has_surveyed && check_is_same_digest(memory->surveyed, digest)) {
        return true;
    }
    memory->has_surveyed = true;
    memory->surveyed = digest;
    return false;
}

/* Looks at whole manifests while the budget lasts. */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (rp_manifest_file_count(manifest) > rest->entry_budget || is_looked_at(pod, manifest)) {
        return;
    }
    rest->entry_budget -= rp_manifest_file_count(manifest);
    if (check_index(pod, manifest, "rest/index")) {
        check_snapshot_whole(pod);
    }
}

const struct checker checker_entry = {
    .cluster_bytes = sizeof(struct survey_memory),
    .process_bytes = sizeof(struct changes),
    .on[RP_SEE_FILE_WAITS] = on_registered,
    .on[RP_SEE_FILE_REGISTERED] = on_registered,
    .on[RP_SEE_FILE_DELETED] = on_deleted,
    .on[RP_SEE_APPLIED] = on_applied,
    .on[RP_SEE_RESTORED] = on_applied,
    .idle = rest,
};
