/* Crashes, and what they take: crash-durable, and of nothing-forgotten the rewrites. */
#include "protocol/release_description.h"
#include "sim/checkers/files/files.h"

/* State for a life of a pod. */
struct syncs {
    /* By path: how often the medium has made a file durable under that name, and the node has not said so yet. */
    struct check_marks untold;
};

/* State for a pod. */
struct medium {
    rp_time_ns lied_ns; /* when it last ignored a sync, or 0 */
};

/* ---- Syncs ------------------------------------------------------------------------------------ */

/* A disk that the scenario told to lie is not the node's fault. */
static void on_published(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                         const struct sim_content *content)
{
    (void)sha256, (void)content;
    struct syncs *syncs = pod->process_state[CHECK_CRASH];
    const struct sim_store *store = sim_pod_store(pod->pod);
    struct medium *medium = pod->state[CHECK_CRASH];
    const bool is_durable = sim_store_is_durable(store, path);
    const bool is_lie = !is_durable && sim_store_faults(store).lies_about_sync;
    medium->lied_ns = is_lie ? check_now(pod->checks) : medium->lied_ns;
    if (is_durable || is_lie) {
        const uint8_t count = check_marks_get(pod, &syncs->untold, path);
        check_marks_set(pod, &syncs->untold, path,
                        count == UINT8_MAX ? count : (uint8_t)(count + 1));
    } else if (check_is_current(pod) && memchr(path.bytes, ':', path.length_bytes) != NULL) {
        /* Only the node's notes have a colon in their names, and it relies on them without reporting them. */
        check_violate(pod, SIM_PROP_CRASH_DURABLE, "note/not-durable",
                      "the note %.*s would not survive a power loss", CHECK_TEXT(path));
    }
}

/* properties.md, crash-durable: the medium is asked, and neither the port nor the node's traits. Releases that are
 * known to sync nothing are judged by what a crash really takes. */
static void check_synced(struct check_pod *pod, struct rp_view path)
{
    struct syncs *syncs = pod->process_state[CHECK_CRASH];
    const enum rp_release release = sim_pod_release(pod->pod);
    const uint8_t count = check_marks_get(pod, &syncs->untold, path);
    check_reached(pod, SIM_PROP_CRASH_DURABLE);
    if (count > 0) {
        check_marks_set(pod, &syncs->untold, path, (uint8_t)(count - 1));
    } else if (rp_release_traits(release)->file_sync == RP_FILES_SYNCED ||
               rp_release_defect(release, "crash-durable") == NULL) {
        check_violate(pod, SIM_PROP_CRASH_DURABLE, "published/not-durable",
                      "%.*s is reported as stored but would not survive a power loss",
                      CHECK_TEXT(path));
    }
}

static void on_publish_reported(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error == 0) {
        check_synced(pod, seen->path);
    }
    const bool is_flush = seen->value == 1;
    for (struct check_pull *pull = check_pulls(pod, seen->path); pull != NULL; pull = pull->next) {
        pull->is_published = pull->is_published || (seen->error == 0 && !is_flush);
    }
}

/* properties.md, crash-durable: failed syncs count as failed pulls. */
static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct check_pull *pull = check_pull_of(pod, seen->path);
    check_require(pod, SIM_PROP_CRASH_DURABLE,
                  seen->value != RP_PULL_PULLED || pull == NULL || pull->is_published,
                  "pull-end/not-published", "%.*s is reported as downloaded but was not synced",
                  CHECK_TEXT(seen->path));
}

/* ---- Losses ----------------------------------------------------------------------------------- */

/* The disk shows the pod's own rewrite of that version, or a rewrite of that one, and no registration of the rewrite was ever committed. */
static bool shows_rewrite_of(struct check_pod *pod, const struct sim_version *shown,
                             const struct sim_truth_file *file)
{
    const struct sim_version *source = shown;
    while (source != NULL && source != file->version && source->source_count > 0 &&
           !sim_version_is_merge(source) && !source->was_registered) {
        source = source->sources[0];
    }
    /* The source's bytes may have been flushed again, and then replace the rewrite. */
    return shown != source && source == file->version && source->repeat_count == 0 &&
           shown->origin_pod == sim_pod_number(pod->pod);
}

/* Returns true if the disk has ignored a sync since the version was offered, which precedes its note. */
static bool has_lied_since(const struct check_pod *pod, const struct sim_version *version)
{
    const struct medium *medium = pod->state[CHECK_CRASH];
    return medium->lied_ns != 0 && medium->lied_ns >= version->flushed_ns;
}

/* properties.md, nothing-forgotten: whatever became of the life that made a rewrite, the version that it was made of does
 * not come back over it. Only a note tells the next life of it, which older releases do not write and a disk that lies may
 * lose. */
static void on_publish_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    if (!check_are_all_current(pod)) {
        return;
    }
    const struct sim_truth_file *file = check_committed(pod, seen->path);
    const struct sim_version *shown = check_stored_version(pod, seen->path);
    /* A node that recovers a copy of an undone version does not know of a rewrite that was made before. */
    if (file != NULL && rp_view_equal(file->sha256, seen->sha256) &&
        shows_rewrite_of(pod, shown, file) && !has_lied_since(pod, file->version) &&
        !(file->version->was_recovered && shown->flushed_ns < file->commit_ns)) {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "publish-begin/rewrite",
                      "a pull overwrites the rewrite of %.*s with the version that it was based on",
                      CHECK_TEXT(seen->path));
    }
    /* While the process that made the flush runs, registers-all judges this. */
    if (shown != NULL && !rp_view_equal(shown->sha256, seen->sha256) &&
        !has_lied_since(pod, shown) && check_forgotten_is_owed(pod, shown) &&
        !check_flush_is_owed(pod, seen->path)) {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "publish-begin/flush",
                      "a pull replaces %.*s, which an earlier process flushed and never registered",
                      CHECK_TEXT(seen->path));
    }
}

static bool is_missing(struct check_pod *pod, struct rp_view path)
{
    const struct rp_file_entry *entry = check_entry(pod, path);
    return entry != NULL && !check_store_holds(pod, path, entry->sha256);
}

/* A record of damage goes when the node judges the path; one from between the lives that is still
 * there at rest was never looked at. The first of them is named. */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    const struct sim_path *first = NULL;
    (void)rest;
    for (uint32_t number = 0; number < pod->damage_max; number += 1) {
        const struct check_damage *damage = &pod->damages[number];
        if (damage->is_by_crash && damage->is_earlier &&
            (first == NULL || damage->rank < pod->damages[first->number].rank)) {
            const struct sim_path *path = sim_paths_at(pod->checks->paths, number);
            first = is_missing(pod, path->text) ? path : first;
        }
    }
    if (first != NULL && check_has_catchup(pod)) {
        check_violate(pod, SIM_PROP_CRASH_DURABLE, "rest/not-noticed",
                      "the restarted node has not detected that %.*s was lost in the crash",
                      CHECK_TEXT(first->text));
    }
}

const struct checker checker_crash = {
    .process_bytes = sizeof(struct syncs),
    .pod_bytes = sizeof(struct medium),
    .on[RP_SEE_PUBLISH_BEGIN] = on_publish_begin,
    .on[RP_SEE_PUBLISHED] = on_publish_reported,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .idle = rest,
    .published = on_published,
};
