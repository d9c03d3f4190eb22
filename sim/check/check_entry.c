/* The manifest from inside: manifest-clean, callback-order, all-or-nothing, and at rest
 * index-consistent and apply-deterministic. Callbacks come after the whole command took effect, so
 * the manifest can be asked at each. */
#include <xxhash.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "sim/check/check_internal.h"

/* State for the cluster: the manifest that was looked at last. */
struct survey_memory {
    bool has_surveyed;
    struct rp_digest surveyed;
};

/* State for a life of a pod: since the last command or snapshot, and how it left the manifest. */
struct changes {
    struct rp_digest digest;
    bool has_digest;
    uint64_t refused_count, callback_index;
    size_t file_count, registered_count, deleted_count;
    uint64_t last_callback; /* a hash of it */
    /* Paths whose last callback did not agree with the manifest: a later one of the same command must. */
    struct rp_table unsettled; /* -> struct rp_view */
};

#define PAGE_MAX 256u
/* 0001-01-01T00:00:00Z, the zero time of the wire. */
#define ZERO_TIME_S INT64_C(-62135596800)

/* ---- Entries ---------------------------------------------------------------------------------- */

static bool is_separator(uint8_t byte)
{
    return byte == '/' || byte == '\\';
}

/* Written anew from the rule, so that a slip of the protocol's own validator shows. */
static bool has_traversal(struct rp_view path)
{
    const uint8_t *end = path.bytes + path.length_bytes;
    const uint8_t *dot = memchr(path.bytes, '.', path.length_bytes);
    for (; dot != NULL && end - dot >= 2; dot = memchr(dot + 1, '.', (size_t)(end - dot - 1))) {
        bool is_segment = (dot == path.bytes || is_separator(dot[-1])) &&
                          (dot + 2 == end || is_separator(dot[2]));
        if (dot[1] == '.' && is_segment) {
            return true;
        }
    }
    return false;
}

static bool is_path_admissible(struct rp_view path)
{
    return path.length_bytes > 0 && path.length_bytes <= RP_PATH_BYTES_MAX &&
           !is_separator(path.bytes[0]) && memchr(path.bytes, '\0', path.length_bytes) == NULL &&
           memchr(path.bytes, ':', path.length_bytes) == NULL && !has_traversal(path);
}

/* Without an early end, so that the compiler looks at many digits at once. */
static bool is_hash(struct rp_view text)
{
    if (text.length_bytes != RP_SHA256_HEX) {
        return false;
    }
    uint8_t digit_count = 0;
    for (size_t at = 0; at < RP_SHA256_HEX; at += 1) {
        bool is_digit = (uint8_t)(text.bytes[at] - '0') < 10;
        bool is_letter = (uint8_t)(text.bytes[at] - 'a') < 6;
        digit_count = (uint8_t)(digit_count + is_digit + is_letter);
    }
    return digit_count == RP_SHA256_HEX;
}

static void check_clean(struct check_pod *pod, const struct rp_file_entry *entry)
{
    const char *what = NULL;
    check_reached(pod, SIM_PROP_MANIFEST_CLEAN);
    if (!is_path_admissible(entry->path)) {
        what = "path";
    } else if (!is_hash(entry->sha256)) {
        what = "hash";
    } else if (entry->size_bytes < 0) {
        what = "size";
    } else if (entry->created_at.unix_s == ZERO_TIME_S && entry->created_at.nsec == 0) {
        what = "creation time";
    }
    if (what != NULL) {
        check_violate(pod, SIM_PROP_MANIFEST_CLEAN, "entry",
                      "an entry of the manifest has an invalid %s", what);
    }
}

/* ---- Callbacks -------------------------------------------------------------------------------- */

static void settle(struct check_pod *pod, struct rp_view path, bool is_settled)
{
    struct changes *changes = pod->life_state[CHECK_ENTRY];
    if (!is_settled) {
        (void)check_record(&changes->unsettled, &pod->memory.alloc, path, sizeof(struct rp_view));
    } else if (rp_table_count(&changes->unsettled) != 0) {
        check_forget(&changes->unsettled, path);
    }
}

static uint64_t hash_of(const struct rp_observation *seen)
{
    uint64_t seed = seen->lsn * 2 + (seen->kind == RP_SEE_FILE_DELETED);
    seed =
        XXH3_64bits_withSeed(seen->sha256.length_bytes == 0 ? "" : (const void *)seen->sha256.bytes,
                             seen->sha256.length_bytes, seed);
    return XXH3_64bits_withSeed(seen->path.length_bytes == 0 ? "" : (const void *)seen->path.bytes,
                                seen->path.length_bytes, seed);
}

static void check_order(struct check_pod *pod, const struct rp_observation *seen)
{
    struct changes *changes = pod->life_state[CHECK_ENTRY];
    if (seen->value < changes->callback_index) {
        check_violate(pod, SIM_PROP_CALLBACK_ORDER, "callback/order",
                      "the node is told of log entry %llu after entry %llu",
                      (unsigned long long)seen->value, (unsigned long long)changes->callback_index);
    }
    uint64_t hash = hash_of(seen);
    check_reached(pod, SIM_PROP_CALLBACK_ORDER);
    if (pod->life.callback_count > 0 && hash == changes->last_callback) {
        check_violate(pod, SIM_PROP_CALLBACK_ORDER, "callback/twice",
                      "the node is told twice of a change of %.*s", CHECK_TEXT(seen->path));
    }
    changes->last_callback = hash;
    changes->callback_index = seen->value;
    pod->life.callback_count += 1;
}

static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    struct changes *changes = pod->life_state[CHECK_ENTRY];
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    check_order(pod, seen);
    changes->registered_count += 1;
    bool has_lsn = entry != NULL && (entry->lsn == seen->lsn || seen->value2 == 1);
    settle(pod, seen->path, has_lsn && rp_view_equal(entry->sha256, seen->sha256));
    if (entry != NULL) {
        check_clean(pod, entry);
    }
}

static void on_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct changes *changes = pod->life_state[CHECK_ENTRY];
    check_order(pod, seen);
    changes->deleted_count += 1;
    settle(pod, seen->path, check_entry(pod, seen->path) == NULL);
}

/* ---- Commands and snapshots ------------------------------------------------------------------- */

static void check_counts(struct check_pod *pod, const struct rp_manifest *manifest)
{
    const struct changes *changes = pod->life_state[CHECK_ENTRY];
    size_t count = rp_manifest_file_count(manifest);
    bool is_told = count <= changes->file_count + changes->registered_count &&
                   count + changes->deleted_count >= changes->file_count;
    if (!is_told) {
        check_violate(pod, SIM_PROP_CALLBACK_ORDER, "applied/untold",
                      "%zu files before, %zu after, callbacks told of %zu and %zu",
                      changes->file_count, count, changes->registered_count,
                      changes->deleted_count);
    }
    if (rp_table_count(&changes->unsettled) != 0) {
        check_violate(
            pod, SIM_PROP_CALLBACK_ORDER, "applied/last",
            "the last change of a path that the node was told of does not agree with the manifest");
    }
}

/* invariants.md, all-or-nothing and manifest-clean: a refusal changes nothing and is counted. */
static void check_refusal(struct check_pod *pod, const struct rp_manifest *manifest,
                          const struct rp_observation *seen, const char *what)
{
    const struct changes *changes = pod->life_state[CHECK_ENTRY];
    struct rp_digest digest = rp_manifest_digest(manifest);
    bool is_same = digest.low == changes->digest.low && digest.high == changes->digest.high;
    check_reached(pod, SIM_PROP_ALL_OR_NOTHING);
    if ((changes->has_digest && !is_same) || pod->life.callback_count != 0) {
        check_violate(pod, SIM_PROP_ALL_OR_NOTHING, what,
                      "the refused command in log entry %llu has changed the manifest",
                      (unsigned long long)seen->value);
    }
    if (seen->kind == RP_SEE_APPLIED && seen->error != RP_ERR_NOMEM &&
        rp_manifest_refused_count(manifest) <= changes->refused_count) {
        check_violate(pod, SIM_PROP_MANIFEST_CLEAN, "refused/not-counted",
                      "the refusal of log entry %llu is not counted",
                      (unsigned long long)seen->value);
    }
}

static void remember(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct changes *changes = pod->life_state[CHECK_ENTRY];
    changes->digest = rp_manifest_digest(manifest);
    changes->has_digest = true;
    changes->refused_count = rp_manifest_refused_count(manifest);
    changes->file_count = rp_manifest_file_count(manifest);
    pod->life.callback_count = 0;
    changes->registered_count = changes->deleted_count = 0;
    check_forget_all(&changes->unsettled);
}

static void on_applied(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (manifest == NULL) {
        return;
    }
    if (seen->error != 0) {
        check_refusal(pod, manifest, seen, seen->kind == RP_SEE_APPLIED ? "applied" : "restored");
    } else {
        check_counts(pod, manifest);
    }
    remember(pod, manifest);
}

/* ---- At rest ---------------------------------------------------------------------------------- */

/* Databases met in a walk over all entries, and how many entries each has. */
struct database {
    struct rp_view name;
    uint64_t count;
};

struct survey {
    struct rp_table databases; /* -> struct database */
    uint64_t count;
    bool is_sound; /* in order, and each is found by its path */
};

static void survey_all(struct check_pod *pod, const struct rp_manifest *manifest,
                       struct survey *survey)
{
    const struct rp_file_entry *page[PAGE_MAX];
    struct rp_view cursor = rp_view_make(NULL, 0);
    for (size_t count = PAGE_MAX; count == PAGE_MAX;) {
        count = rp_manifest_page(manifest, cursor, page, PAGE_MAX);
        for (size_t row = 0; row < count; row += 1) {
            bool is_next = rp_view_compare(cursor, page[row]->path) < 0;
            bool is_found = rp_manifest_file(manifest, page[row]->path) == page[row];
            survey->is_sound = survey->is_sound && is_next && is_found;
            struct database *database = check_record(&survey->databases, pod->checks->alloc,
                                                     page[row]->database, sizeof *database);
            database->count += 1;
            cursor = page[row]->path; /* the manifest keeps it through this call */
            rp_file_entry_release(page[row]);
        }
        survey->count += count;
    }
}

static uint64_t count_in(const struct rp_manifest *manifest, struct rp_view database,
                         bool *is_sound)
{
    const struct rp_file_entry *page[PAGE_MAX];
    struct rp_view cursor = rp_view_make(NULL, 0);
    uint64_t total = 0;
    for (size_t count = PAGE_MAX; count == PAGE_MAX;) {
        count = rp_manifest_database_page(manifest, database, cursor, page, PAGE_MAX);
        for (size_t row = 0; row < count; row += 1) {
            *is_sound = *is_sound && rp_view_equal(page[row]->database, database);
            cursor = page[row]->path;
            rp_file_entry_release(page[row]);
        }
        total += count;
    }
    return total;
}

static bool is_consistent(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct survey survey = {.is_sound = true};
    survey_all(pod, manifest, &survey);
    bool is_sound = survey.is_sound && survey.count == rp_manifest_file_count(manifest);
    size_t cursor = 0;
    struct database *database;
    while ((database = rp_table_next(&survey.databases, &cursor)) != NULL) {
        is_sound = count_in(manifest, database->name, &is_sound) == database->count && is_sound;
    }
    check_forget_all(&survey.databases);
    return is_sound;
}

/* The state of a fresh machine after the snapshot, in a pool of its own, so that nothing is shared. */
static bool is_brought_back(struct check_pod *pod, const struct rp_manifest *manifest,
                            struct rp_view snapshot)
{
    const struct rp_alloc *alloc = pod->checks->alloc;
    struct rp_entry_pool *pool = NULL;
    struct rp_manifest *fresh = NULL;
    struct rp_manifest_events events = {0};
    int error = rp_entry_pool_new(alloc, &pool);
    RP_ASSERT(error == 0);
    error = rp_manifest_new(check_traits(pod), alloc, pool, &events, &fresh);
    RP_ASSERT(error == 0);
    error = rp_manifest_restore(fresh, snapshot, 0);
    struct rp_digest before = rp_manifest_digest(manifest);
    struct rp_digest after = rp_manifest_digest(fresh);
    bool is_same = error == 0 && before.low == after.low && before.high == after.high &&
                   rp_manifest_applied_index(fresh) == rp_manifest_applied_index(manifest);
    struct rp_block *again = NULL;
    error = rp_manifest_snapshot(fresh, &again);
    RP_ASSERT(error == 0);
    is_same = is_same && rp_view_equal(snapshot, rp_view_make(again->bytes, again->length_bytes));
    rp_block_release(again);
    rp_manifest_free(fresh);
    rp_entry_pool_free(pool);
    return is_same;
}

static void check_snapshot(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct rp_block *block = NULL;
    int error = rp_manifest_snapshot(manifest, &block);
    check_reached(pod, SIM_PROP_APPLY_DETERMINISTIC);
    RP_ASSERT(error == 0);
    if (!is_brought_back(pod, manifest, rp_view_make(block->bytes, block->length_bytes))) {
        check_violate(pod, SIM_PROP_APPLY_DETERMINISTIC, "rest/snapshot",
                      "the node's snapshot restores another manifest than the node has");
    }
    rp_block_release(block);
}

/* Equal manifests are one state that their nodes share, so the first of them speaks for all. */
static bool is_looked_at(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct survey_memory *memory = pod->checks->state[CHECK_ENTRY];
    struct rp_digest digest = rp_manifest_digest(manifest);
    if (memory->has_surveyed && memory->surveyed.low == digest.low &&
        memory->surveyed.high == digest.high) {
        return true;
    }
    memory->has_surveyed = true;
    memory->surveyed = digest;
    return false;
}

/* Looks at whole manifests while the budget lasts. */
static void rest(struct check_pod *pod, struct check_rest *rest)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (manifest == NULL || rp_manifest_file_count(manifest) > rest->entry_budget ||
        is_looked_at(pod, manifest)) {
        return;
    }
    rest->entry_budget -= rp_manifest_file_count(manifest);
    check_reached(pod, SIM_PROP_INDEX_CONSISTENT);
    if (!is_consistent(pod, manifest)) {
        check_violate(
            pod, SIM_PROP_INDEX_CONSISTENT, "rest/index",
            "order, count or database index of the manifest do not agree with its entries");
    } else {
        check_snapshot(pod, manifest);
    }
}

const struct checker checker_entry = {
    .cluster_bytes = sizeof(struct survey_memory),
    .life_bytes = sizeof(struct changes),
    .on =
        {
            [RP_SEE_FILE_WAITS] = on_registered,
            [RP_SEE_FILE_REGISTERED] = on_registered,
            [RP_SEE_FILE_DELETED] = on_deleted,
            [RP_SEE_APPLIED] = on_applied,
            [RP_SEE_RESTORED] = on_applied,
        },
    .rest = rest,
};
