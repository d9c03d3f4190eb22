/* Disks and what is served from them: intact-bytes, atomic-publish, publish-current,
 * serve-manifest-only. */
#include "protocol/arc_models/manifest_staging.h"
#include "protocol/replication/progress.h"
#include "sim/checkers/files/files.h"

/* The time at which the node's latest removal of a file took effect, by check_clock. */
struct removal {
    struct rp_view path;
    rp_time_ns at_ns;
};

/* State for a process. */
struct store_state {
    struct check_marks overtaken; /* see check_store_is_overtaken */
    struct rp_table removals;     /* -> struct removal */
};

static struct store_state *state_of(const struct check_pod *pod)
{
    return pod->process_state[CHECK_STORE];
}

/* ---- Damage on purpose ------------------------------------------------------------------------ */

struct check_damage *check_store_damage(const struct check_pod *pod, struct rp_view path)
{
    uint32_t number = check_path_number(pod, path);
    return number < pod->damage_max && pod->damages[number].rank != 0 ? &pod->damages[number]
                                                                      : NULL;
}

static void damage_forget(struct check_damage *damage)
{
    if (damage != NULL) {
        *damage = (struct check_damage){0};
    }
}

static struct check_damage *damage_note(struct check_pod *pod, struct rp_view path)
{
    size_t number = check_path_number(pod, path);
    pod->damages = sim_dense_reserve(pod->checks->alloc, pod->damages, &pod->damage_max, number + 1,
                                     sizeof *pod->damages);
    struct check_damage *damage = &pod->damages[number];
    if (damage->rank == 0) {
        damage->rank = ++pod->damage_rank;
    }
    damage->at_ns = check_now(pod->checks);
    damage->is_by_crash = !pod->process.is_open && pod->was_killed;
    damage->is_put = damage->is_earlier = false;
    return damage;
}

static void on_damaged(struct check_pod *pod, struct rp_view path)
{
    (void)damage_note(pod, path);
}

/* What a snapshot brings back is the node's own, and nothing that a hand has put there. */
static void on_disk_restored(struct check_pod *pod)
{
    for (size_t number = 0; number < pod->damage_max; number += 1) {
        pod->damages[number].is_put = false;
    }
}

/* Damage stays with the volume, and so does the note of a start that never became ready. */
static void on_disk_moved(struct check_pod *pod, struct check_pod *successor)
{
    if (successor == NULL) {
        return;
    }
    struct check_damage *damages = successor->damages;
    size_t damage_max = successor->damage_max;
    successor->damages = pod->damages;
    successor->damage_max = pod->damage_max;
    successor->damage_rank = pod->damage_rank;
    successor->was_ready = pod->was_ready;
    pod->damages = damages;
    pod->damage_max = damage_max;
}

bool check_store_is_exempt(const struct check_pod *pod, struct rp_view path)
{
    const struct check_damage *damage = check_store_damage(pod, path);
    return damage != NULL && !damage->is_earlier;
}

/* The state for a pod is whether its latest process has asked the disk to remove the note of verified files. */
static void on_called(struct check_pod *pod, enum sim_store_call call, struct rp_view path)
{
    bool *is_removal_asked = pod->state[CHECK_STORE];
    *is_removal_asked |= call == SIM_STORE_CALL_REMOVE && rp_view_is(path, RP_PROGRESS_NAME);
}

/* A kill before the disk has removed the note leaves it to the next process, which trusts it (behaviour.md 7.3). */
static bool is_note_being_removed(const struct check_pod *pod)
{
    const bool *is_removal_asked = pod->state[CHECK_STORE];
    return *is_removal_asked && check_stored(pod, rp_view_text(RP_PROGRESS_NAME)) != NULL;
}

/* Returns true if the node has found a copy wrong, but cannot remove the note at once: the disk may refuse that, or is
 * still writing the note. */
static bool may_note_outlive(const struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_view note = rp_view_text(RP_PROGRESS_NAME);
    return seen->kind == RP_SEE_ABSENT && seen->value2 != 0 &&
           ((check_disk_faults(pod).write_error != 0 && check_stored(pod, note) != NULL) ||
            sim_store_is_staged(sim_pod_store(pod->pod), note));
}

/* What was damaged before a life is judged by its catch-up, so it is exempt no longer. An instant is
 * no measure: a disk may be lost in the one in which the node starts. Records that others ask for
 * stay. */
static void life_begins(struct check_pod *pod)
{
    bool *is_removal_asked = pod->state[CHECK_STORE];
    pod->is_check_resumed = !pod->was_ready || is_note_being_removed(pod);
    pod->was_ready = *is_removal_asked = false;
    for (size_t number = 0; number < pod->damage_max; number += 1) {
        struct check_damage *damage = &pod->damages[number];
        damage->is_earlier = true;
        if (!damage->is_by_crash && !damage->is_put && !pod->is_check_resumed) {
            damage_forget(damage);
        }
    }
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    pod->was_ready = pod->was_ready || seen->value != 0;
}

/* Who goes by content has hashed these bytes before, and was told by the disk that nothing has
 * changed since: no look at them. */
static bool is_from_memory(const struct check_pod *pod, const struct rp_observation *seen)
{
    return seen->kind == RP_SEE_PRESENT && seen->value2 == 0 &&
           check_traits(pod)->presence == RP_PRESENT_VERIFIED;
}

/* A check that a disk error, a kill or a lack of memory ends also gives the verdict "absent". If the size is right, only
 * the whole content can show damage. A check that times out has no verdict. */
static bool may_have_failed(const struct check_pod *pod, const struct rp_observation *seen)
{
    const struct fault_disk_spec faults = check_disk_faults(pod);
    const struct sim_content *content = check_stored(pod, seen->path);
    const bool needs_hash = check_traits(pod)->presence == RP_PRESENT_VERIFIED && content != NULL &&
                            content->length_bytes == (uint64_t)seen->size_bytes;
    bool is_read_in_part =
        (needs_hash || seen->value2 != 0) && seen->value2 < (uint64_t)seen->size_bytes;
    return seen->kind == RP_SEE_ABSENT && seen->value == 0 &&
           (is_read_in_part || faults.stat_error != 0 || faults.read_error != 0);
}

/* Returns true if the node only compared sizes and has a damaged copy of another version, which it cannot tell that way. */
static bool is_about_other_version(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->kind != RP_SEE_ABSENT || seen->value2 != 0 ||
        check_traits(pod)->presence != RP_PRESENT_VERIFIED) {
        return false;
    }
    const struct sim_content *content = check_stored(pod, seen->path);
    const struct sim_version *version = CHECK_VERSION(pod, seen->path, seen->sha256);
    if (content == NULL || version == NULL || CHECK_SHOWN(pod, seen->path, content) != NULL) {
        return false;
    }
    return content->length_bytes != version->length_bytes &&
           !sim_content_is(content, version->key, content->length_bytes);
}

/* The node looked. What was damaged while it looked, it may have missed. After a life that never was ready it may
 * also take a file for checked that this one had read, and looks at it once it is ready (behaviour.md 7.3). */
static void on_judged(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_damage *damage = check_store_damage(pod, seen->path);
    if (damage == NULL || may_have_failed(pod, seen) || is_note_being_removed(pod)) {
        return;
    }
    if (may_note_outlive(pod, seen) || (!damage->is_put && is_about_other_version(pod, seen))) {
        damage->is_by_crash = false; /* the node has noticed that it lacks the file */
        return;
    }
    if (is_from_memory(pod, seen)) {
        damage->is_earlier = damage->is_earlier && !pod->is_check_resumed;
        return;
    }
    const struct check_pull *pull = check_pulls(pod, seen->path);
    rp_time_ns began_ns = pull != NULL ? pull->began_ns : check_now(pod->checks);
    /* A scrub that has the file open reads it to the end, even if it is removed meanwhile. */
    bool is_removed_since = seen->kind == RP_SEE_PRESENT && seen->value2 != 0 &&
                            began_ns == check_now(pod->checks) &&
                            check_stored(pod, seen->path) == NULL;
    if (damage->is_earlier || (damage->at_ns < began_ns && !is_removed_since)) {
        damage_forget(damage);
    }
}

/* ---- Content ---------------------------------------------------------------------------------- */

bool check_store_holds(struct check_pod *pod, struct rp_view path, struct rp_view sha256)
{
    const struct sim_content *content = check_stored(pod, path);
    if (content == NULL) {
        return false;
    }
    const struct sim_version *version = CHECK_VERSION(pod, path, sha256);
    return version == NULL || sim_content_is_version(content, version);
}

bool check_store_is_overtaken(const struct check_pod *pod, struct rp_view path)
{
    return check_marks_get(pod, &state_of(pod)->overtaken, path) != 0;
}

static void on_published(struct check_pod *pod, const struct rp_observation *seen)
{
    check_marks_set(pod, &state_of(pod)->overtaken, seen->path, 0);
}

/* properties.md, outcome-accounting: pulled and present imply the right bytes, now. */
static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    bool is_here = seen->value == RP_PULL_PULLED || seen->value == RP_PULL_PRESENT;
    if (!is_here || check_store_is_exempt(pod, seen->path) ||
        check_store_holds(pod, seen->path, seen->sha256)) {
        return;
    }
    bool is_pulled = seen->value == RP_PULL_PULLED;
    if (!is_pulled && check_store_is_overtaken(pod, seen->path)) {
        return;
    }
    check_violate(pod, SIM_PROP_INTACT_BYTES, is_pulled ? "pulled" : "judged-present",
                  "%.*s is reported as present, but its content is wrong", CHECK_TEXT(seen->path));
}

/* ---- Publishing ------------------------------------------------------------------------------- */

static bool has_nothing(const void *context, const struct rp_file_entry *version)
{
    (void)context;
    (void)version;
    return false;
}

/* The entry of the manifest, or the merged version of a source whose rows are still in force. */
static const struct rp_file_entry *entry_or_source(struct check_pod *pod,
                                                   const struct rp_observation *seen)
{
    struct rp_view path = seen->path;
    const struct rp_manifest *manifest = check_manifest_of(pod);
    bool is_source = manifest != NULL &&
                     rp_manifest_stands_in_for(manifest, path, has_nothing, NULL).length_bytes > 0;
    const struct rp_file_entry *source = is_source ? rp_manifest_replaced(manifest, path) : NULL;
    return source != NULL && source->lsn == seen->lsn ? source : check_entry(pod, path);
}

static void on_publish_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_file_entry *entry = entry_or_source(pod, seen);
    check_require(pod, SIM_PROP_PUBLISH_CURRENT,
                  entry != NULL && entry->size_bytes == seen->size_bytes &&
                      rp_view_equal(entry->sha256, seen->sha256),
                  "publish-begin", "%.*s is published in a version that is not in the manifest",
                  CHECK_TEXT(seen->path));
    check_reached(pod, SIM_PROP_ATOMIC_PUBLISH);
    struct check_path *record = check_path_find(pod, seen->path);
    if (record == NULL || record->pulls == NULL) {
        check_violate(pod, SIM_PROP_ATOMIC_PUBLISH, "publish-begin/no-pull",
                      "%.*s is published, but was not being downloaded", CHECK_TEXT(seen->path));
        return;
    }
    if (record->pulls->next == NULL && !record->pulls->is_verified) {
        check_violate(pod, SIM_PROP_ATOMIC_PUBLISH, "publish-begin/not-verified",
                      "%.*s is published before its download succeeded", CHECK_TEXT(seen->path));
    }
    record->is_publishing = seen->sha256.length_bytes == RP_SHA256_HEX;
    if (record->is_publishing) {
        memcpy(record->publish_sha256, seen->sha256.bytes, RP_SHA256_HEX);
    }
}

/* Several writers may flush the same version, when a client repeats its request. Each may also pull it. */
static bool is_own_flush(struct check_pod *pod, const struct sim_version *version)
{
    if (version == NULL) {
        return false;
    }
    uint64_t number = sim_pod_number(pod->pod);
    const struct check_path *record = check_path_find(pod, version->path);
    return version->origin_pod == number || ((version->flusher_bits >> (number % 64) & 1) != 0 &&
                                             (record == NULL || !record->is_publishing));
}

static void check_bytes(struct check_pod *pod, struct rp_view path,
                        const struct sim_version *version, const struct sim_content *content)
{
    check_reached(pod, SIM_PROP_INTACT_BYTES);
    if (content->length_bytes != version->length_bytes) {
        check_violate(pod, SIM_PROP_ATOMIC_PUBLISH, "visible/partial",
                      "%.*s is visible with only %llu of %llu bytes", CHECK_TEXT(path),
                      (unsigned long long)content->length_bytes,
                      (unsigned long long)version->length_bytes);
    }
    if (!sim_content_is(content, version->key, version->length_bytes)) {
        check_violate(pod, SIM_PROP_INTACT_BYTES, "visible",
                      "%.*s is visible with the wrong content", CHECK_TEXT(path));
        check_raise_forged(pod, path);
    }
}

/* A file that the scenario has put there is exempt until the node has judged it. A node that passes over unchanged files
 * gives no verdict on the preloaded ones, so those are never exempt. */
static void on_put(struct check_pod *pod, struct rp_view path)
{
    const bool is_preloaded = sim_world_spec(pod->checks->world)->has_shortcuts &&
                              pod->process.is_open &&
                              CHECK_SHOWN(pod, path, check_stored(pod, path)) != NULL;
    if (!is_preloaded || check_traits(pod)->presence == RP_PRESENT_VERIFIED) {
        damage_note(pod, path)->is_put = true;
    }
}

static void on_visible(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                       const struct sim_content *content)
{
    damage_forget(check_store_damage(pod, path));
    const struct rp_file_record staged = rp_staged_output(path);
    const struct sim_version *output =
        staged.path.length_bytes == 0 ? NULL : CHECK_VERSION(pod, staged.path, staged.sha256);
    if (output != NULL) { /* A staged copy is not a pull, but it must be intact too. */
        check_bytes(pod, path, output, content);
        return;
    }
    struct check_path *record = check_path_find(pod, path);
    struct rp_view asked = record != NULL && record->is_publishing
                               ? rp_view_make(record->publish_sha256, RP_SHA256_HEX)
                               : rp_view_make(NULL, 0);
    if (sha256.length_bytes == 0) {
        sha256 = asked; /* a plain file, renamed: the store does not know what it is for */
    }
    const struct sim_version *version = CHECK_VERSION(pod, path, sha256);
    bool is_pulled = !is_own_flush(pod, version) && sha256.length_bytes != 0;
    if (is_pulled) {
        check_raise_pull_visible(pod, path);
    } else if (version != NULL) {
        check_marks_set(pod, &state_of(pod)->overtaken, path, 1);
    }
    if (record != NULL && rp_view_equal(asked, sha256)) {
        record->is_publishing = false;
    } else if (is_pulled) {
        check_violate(pod, SIM_PROP_ATOMIC_PUBLISH, "visible/not-verified",
                      "%.*s is visible under its final name before it was verified",
                      CHECK_TEXT(path));
    }
    if (version != NULL) {
        check_bytes(pod, path, version, content);
    }
}

/* ---- Serving ---------------------------------------------------------------------------------- */

static void on_removed(struct check_pod *pod, struct rp_view path,
                       const struct sim_content *content)
{
    (void)content;
    if (pod->process.is_open) {
        struct removal *removal =
            check_record(&state_of(pod)->removals, &pod->memory.alloc, path, sizeof *removal);
        removal->at_ns = check_clock(pod);
    }
}

/* Returns true if the disk had the file when the node last ran. A node that was frozen acts on the disk's answers in
 * their order, so it may offer a file that it has opened before it learns of the removal. */
static bool was_just_stored(struct check_pod *pod, struct rp_view path)
{
    const struct removal *removal = rp_table_get(&state_of(pod)->removals, path);
    return check_stored(pod, path) != NULL ||
           (removal != NULL && removal->at_ns == check_clock(pod));
}

/* A staged output is served beyond its commit, and so is checked only here. */
static void on_serve_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_file_record staged = rp_staged_output(seen->path);
    if (staged.path.length_bytes != 0 && CHECK_VERSION(pod, staged.path, staged.sha256) == NULL) {
        check_violate(pod, SIM_PROP_SERVE_MANIFEST_ONLY, "serve-begin/not-staged",
                      "the node serves %.*s, which no merge has made", CHECK_TEXT(seen->path));
    }
    check_require(pod, SIM_PROP_SERVE_MANIFEST_ONLY,
                  was_just_stored(pod, seen->path) || check_store_is_exempt(pod, seen->path),
                  "serve-begin/not-visible", "%.*s is offered to a peer, but is not on the disk",
                  CHECK_TEXT(seen->path));
}

static void on_serve_bytes(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value == 0 || rp_staged_output(seen->path).path.length_bytes != 0) {
        return;
    }
    const struct rp_file_entry *entry = entry_or_source(pod, seen);
    if (entry == NULL) {
        check_violate(pod, SIM_PROP_SERVE_MANIFEST_ONLY, "serve-bytes/not-registered",
                      "the node serves %.*s, which is not in the manifest", CHECK_TEXT(seen->path));
    } else if (!rp_view_equal(entry->sha256, seen->sha256) &&
               check_traits(pod)->serve_length == RP_SERVE_ANNOUNCED) {
        check_violate(pod, SIM_PROP_SERVE_MANIFEST_ONLY, "serve-bytes/replaced",
                      "the node serves a superseded version of %.*s", CHECK_TEXT(seen->path));
    }
}

const struct checker checker_store = {
    .process_bytes = sizeof(struct store_state),
    .pod_bytes = sizeof(bool),
    .on[RP_SEE_PUBLISHED] = on_published,
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_PRESENT] = on_judged,
    .on[RP_SEE_ABSENT] = on_judged,
    .on[RP_SEE_PUBLISH_BEGIN] = on_publish_begin,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .on[RP_SEE_SERVE_BEGIN] = on_serve_begin,
    .on[RP_SEE_SERVE_BYTES] = on_serve_bytes,
    .process_begins = life_begins,
    .called = on_called,
    .put = on_put,
    .removed = on_removed,
    .published = on_visible,
    .damaged = on_damaged,
    .disk_restored = on_disk_restored,
    .disk_moved = on_disk_moved,
};
