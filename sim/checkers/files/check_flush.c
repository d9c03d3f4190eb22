/* registers-all: what a writer flushed and has not seen registered yet. Such a version stays on its disk though its
 * manifest shows another one (behaviour.md 7.8), which query-complete asks for. */
#include "protocol/base/error.h"
#include "protocol/registration/registrar.h"
#include "sim/checkers/files/files.h"

/* A flush whose registration its maker has not seen yet. */
struct flush {
    struct rp_view path;
    struct check_pod *by;
    struct flush *next;             /* of the maker's overtaken ones */
    enum rp_release release;        /* of the life that flushed it, and owes it */
    const struct rp_traits *traits; /* of that process */
    char sha256[RP_SHA256_HEX];
    int64_t request_unix_ns; /* the creation time that it was queued with; 0 if unknown */
    int64_t stamp_unix_ns; /* of its file; 0 if there is none, or it is not judged */
    uint64_t answer_count; /* proposals that a leader had accepted from its maker by then */
    bool is_registered;    /* somebody has seen it */
    bool was_listed;       /* its maker's manifest had these bytes at the time of the flush */
    bool is_conditional;   /* recovery in a forced cluster has queued it (behaviour.md 15.5) */
    bool is_left;          /* the registrar of the process that flushed it has finished with it */
    bool is_destroyed;     /* the scenario has damaged, removed or overwritten its file */
    bool is_waived;        /* its maker was killed, its file was taken away, or it came too late */
};

/* behaviour.md 2: a registration gets a new creation time only after this many accepted proposals had no effect. */
#define UNSEEN_MAX 3u

/* State for a process: the number of its proposals that a leader has accepted. */
static uint64_t *answer_count_of(struct check_pod *pod)
{
    return pod->process_state[CHECK_FLUSH];
}

/* State for the cluster: the latest flush of each path. Of a pod: its flushes that another pod's flush of the same
 * path overtook. */
static struct rp_table *latest_of(struct sim_checks *checks)
{
    return checks->state[CHECK_FLUSH];
}

static struct flush **overtaken_by_others(struct check_pod *pod)
{
    return pod->state[CHECK_FLUSH];
}

/* Returns true if the next process on the writer's disk would register the file. */
static bool is_recoverable(const struct flush *flush)
{
    return flush->traits->flush_recovery == RP_FLUSH_RECOVERY_FROM_DISK;
}

static bool is_journaled(const struct flush *flush)
{
    return flush->traits->registration == RP_REGISTER_FROM_JOURNAL;
}

static bool is_version(const struct flush *flush, struct rp_view sha256)
{
    return rp_view_equal(rp_view_make(flush->sha256, RP_SHA256_HEX), sha256);
}

/* Returns the record that the pod's process is about to register for the path, or NULL. */
static const struct rp_file_record *queued_record(const struct check_pod *pod, struct rp_view path)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    return node == NULL ? NULL : rp_node_unregistered(node, path);
}

/* Several requests can give a path equal bytes. An entry then belongs to the request whose creation time it has, which
 * the node may have renewed since it queued the file. */
static bool is_registration_of(const struct flush *flush, const struct rp_observation *seen)
{
    if (!is_version(flush, seen->sha256)) {
        return false;
    }
    const struct sim_version *version = CHECK_VERSION(flush->by, seen->path, seen->sha256);
    /* The ground truth marks a version when its entry is first applied. Without the mark, a node is replaying an entry
     * from before the flush that has the same hash. */
    if (version != NULL && !version->was_registered && flush->stamp_unix_ns != 0 &&
        flush->stamp_unix_ns != seen->stamp_unix_ns) {
        return false;
    }
    if (version == NULL || version->repeat_count == 0 || !is_recoverable(flush) ||
        flush->is_conditional || flush->request_unix_ns == 0) {
        return true;
    }
    const struct rp_file_record *queued = queued_record(flush->by, seen->path);
    return seen->stamp_unix_ns == flush->request_unix_ns ||
           (queued != NULL && seen->stamp_unix_ns == rp_wall_time_unix_ns(queued->created_at));
}

/* ---- Versions that another writer overtook ------------------------------------------------------ */

/* The latest flush of a path, whoever made it, is the one that must get registered. Those that another
 * node's flush overtook are few, and kept with their makers. */
static void add_overtaken(struct check_pod *pod, struct flush *flush)
{
    flush->by = pod;
    flush->next = *overtaken_by_others(pod);
    *overtaken_by_others(pod) = flush;
}

/* Where the pod's list points to its flush of that path; to NULL: there is none. */
static struct flush **overtaken_of(struct check_pod *pod, struct rp_view path)
{
    struct flush **place = overtaken_by_others(pod);
    while (*place != NULL && !rp_view_equal((*place)->path, path)) {
        place = &(*place)->next;
    }
    return place;
}

static void unlink_at(struct check_pod *pod, struct flush **place)
{
    struct flush *flush = *place;
    if (flush != NULL) {
        *place = flush->next;
        rp_release(pod->checks->alloc, flush);
    }
}

/* What the pod itself flushed under that name last, while it waits; NULL: nothing. */
static struct flush *own_flush(struct check_pod *pod, struct rp_view path)
{
    struct flush *flush = rp_table_get(latest_of(pod->checks), path);
    return flush != NULL && flush->by == pod ? flush : *overtaken_of(pod, path);
}

/* ---- What happens to them ----------------------------------------------------------------------- */

static bool is_listed(const struct flush *flush)
{
    const struct rp_file_entry *entry = check_entry(flush->by, flush->path);
    return entry != NULL && is_version(flush, entry->sha256);
}

/* A newer flush of a path takes the place of an older one, as it does in the registrar. */
static void on_flush_queued(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error != 0 || seen->sha256.length_bytes != RP_SHA256_HEX) {
        return;
    }
    struct flush *flush = rp_table_get(latest_of(pod->checks), seen->path);
    check_reached(pod, SIM_PROP_REGISTERS_ALL);
    if (flush != NULL && flush->by != pod) {
        add_overtaken(flush->by, rp_table_remove(latest_of(pod->checks), seen->path));
    }
    unlink_at(pod, overtaken_of(pod, seen->path));
    flush = check_record(latest_of(pod->checks), pod->checks->alloc, seen->path, sizeof *flush);
    flush->by = pod;
    flush->release = sim_pod_release(pod->pod);
    flush->traits = check_traits(pod);
    flush->is_registered = flush->is_left = flush->is_destroyed = flush->is_waived = false;
    memcpy(flush->sha256, seen->sha256.bytes, RP_SHA256_HEX);
    const struct sim_version *version = CHECK_VERSION(pod, seen->path, seen->sha256);
    const struct rp_file_record *queued = queued_record(pod, seen->path);
    flush->is_conditional = queued != NULL && queued->needs_new_path;
    flush->was_listed = is_listed(flush);
    flush->request_unix_ns = queued == NULL ? 0 : rp_wall_time_unix_ns(queued->created_at);
    bool is_judged = is_recoverable(flush) && version != NULL && version->repeat_count == 0 &&
                     version->flushed_ns >= sim_pod_life_began(pod->pod);
    flush->stamp_unix_ns =
        is_judged ? sim_store_stat(sim_pod_store(pod->pod), seen->path).mtime_unix_ns : 0;
    flush->answer_count = *answer_count_of(pod);
}

static void on_propose_end(struct check_pod *pod, const struct rp_observation *seen)
{
    *answer_count_of(pod) += seen->error == 0;
}

/* The manifest recognises a repeated registration by its creation time, which must therefore be the file's stamp. */
static void check_creation_time(const struct flush *flush, const struct rp_observation *seen)
{
    struct check_pod *maker = flush->by;
    if (flush->stamp_unix_ns != 0 && flush->stamp_unix_ns != seen->stamp_unix_ns &&
        !flush->is_registered && !flush->is_waived && !flush->is_left && maker->process.is_open &&
        *answer_count_of(maker) < flush->answer_count + UNSEEN_MAX &&
        sim_world_origin(maker->checks->world, seen) == maker->pod) {
        check_violate(maker, SIM_PROP_STAYS_DELETED, "registered/creation-time",
                      "%.*s is registered with a new creation time, which defeats deduplication",
                      CHECK_TEXT(flush->path));
    }
}

/* The maker may never get a callback for its version: a snapshot skips versions that were replaced. */
static void mark_overtaken_registered(struct sim_checks *checks, const struct rp_observation *seen)
{
    for (struct check_pod *maker = checks->pods; maker != NULL; maker = maker->next) {
        struct flush *flush = *overtaken_of(maker, seen->path);
        if (flush != NULL && is_registration_of(flush, seen)) {
            flush->is_registered = true;
        }
    }
}

static void on_seen_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    if (sim_truth_is_from(CHECK_TRUTH(pod), pod->pod)) {
        mark_overtaken_registered(pod->checks, seen);
    }
    struct flush **place = overtaken_of(pod, seen->path);
    if (*place != NULL && is_registration_of(*place, seen)) {
        unlink_at(pod, place);
    }
    struct rp_table *flushes = latest_of(pod->checks);
    struct flush *flush = rp_table_get(flushes, seen->path);
    if (flush == NULL || !is_registration_of(flush, seen)) {
        return;
    }
    check_creation_time(flush, seen);
    if (flush->by != pod) {
        flush->is_registered = true;
    } else {
        check_forget(flushes, seen->path);
    }
}

/* What somebody removed from the disk cannot be registered. */
static bool is_gone(struct check_pod *pod, const struct rp_observation *seen)
{
    return seen->value == RP_REGISTER_REFUSED && seen->error == RP_ERR_NOT_FOUND &&
           !check_store_holds(pod, seen->path, seen->sha256);
}

/* A rewrite may be refused when nothing that it was made of is in force any more. */
static bool is_overtaken(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_version *version = CHECK_VERSION(pod, seen->path, seen->sha256);
    bool is_refused = seen->value == RP_REGISTER_REFUSED && seen->error == RP_ERR_OVERTAKEN;
    if (version != NULL && version->source_count == 0) {
        /* It is a repeated request, or a rewrite whose source is unknown. */
        return is_refused && (version->was_registered ||
                              (version->part_count == 1 && version->parts[0]->is_untraceable));
    }
    while (is_refused && version != NULL && version->source_count > 0 &&
           !sim_version_is_merge(version)) {
        version = version->sources[0];
        is_refused = !check_is_committed(pod, version);
    }
    return is_refused;
}

/* The history of a forced cluster prevails over a recovered file. nothing-forgotten judges what becomes of its rows. */
static bool has_lost_its_path(const struct flush *flush, const struct rp_observation *seen)
{
    return flush->is_conditional && seen->error == RP_ERR_OVERTAKEN &&
           (check_entry(flush->by, flush->path) != NULL ||
            rp_manifest_deletion(check_manifest_of(flush->by), flush->path) != 0);
}

/* A manifest that has forgotten changes since the flush cannot show which request for these bytes it has merged. */
static bool may_be_merged(const struct flush *flush, const struct rp_observation *seen)
{
    const struct rp_manifest *manifest = check_manifest_of(flush->by);
    const struct sim_version *version = CHECK_VERSION(flush->by, seen->path, seen->sha256);
    const struct rp_file_entry *merged =
        seen->value == RP_REGISTER_DONE ? rp_manifest_replaced(manifest, seen->path) : NULL;
    return merged != NULL && is_version(flush, merged->sha256) && version != NULL &&
           rp_manifest_forgotten_index(manifest) > version->forgotten_index;
}

static void on_register_done(struct check_pod *pod, const struct rp_observation *seen)
{
    struct flush *flush = own_flush(pod, seen->path);
    if (flush != NULL && is_version(flush, seen->sha256)) {
        flush->is_left = true;
        /* An outbox does not register a version again that the manifest lists. */
        if (is_journaled(flush) && (flush->was_listed || is_listed(flush))) {
            flush->is_registered = true;
        }
        flush->is_waived = flush->is_waived || is_gone(pod, seen) || is_overtaken(pod, seen) ||
                           has_lost_its_path(flush, seen) || may_be_merged(flush, seen);
    }
}

static void on_damaged(struct check_pod *pod, struct rp_view path)
{
    struct flush *flush = own_flush(pod, path);
    if (flush != NULL && !check_flush_is_here(pod, path)) {
        flush->is_destroyed = true;
    }
}

static bool is_excused(const struct flush *flush)
{
    struct rp_view sha256 = rp_view_make(flush->sha256, RP_SHA256_HEX);
    return flush->is_left && is_recoverable(flush) &&
           (flush->is_destroyed ||
            check_forgotten_is_excused(flush->by, CHECK_VERSION(flush->by, flush->path, sha256)));
}

bool check_flush_is_here(struct check_pod *pod, struct rp_view path)
{
    const struct flush *flush = own_flush(pod, path);
    return flush != NULL &&
           check_store_holds(pod, path, rp_view_make(flush->sha256, RP_SHA256_HEX));
}

bool check_flush_is_owed(struct check_pod *pod, struct rp_view path)
{
    const struct flush *flush = own_flush(pod, path);
    return flush != NULL && !flush->is_waived;
}

bool check_flush_is_unheard_of(struct check_pod *pod, struct rp_view path)
{
    const struct flush *flush = own_flush(pod, path);
    return flush != NULL && !flush->is_waived && !flush->is_registered && !is_excused(flush) &&
           is_recoverable(flush);
}

/* The version is nowhere else. Its registration would be refused as that of a file which somebody removed. */
static void on_publish_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct flush *flush = own_flush(pod, seen->path);
    if (flush != NULL && check_flush_is_unheard_of(pod, seen->path) &&
        !is_version(flush, seen->sha256) && check_flush_is_here(pod, seen->path)) {
        check_violate(pod, SIM_PROP_REGISTERS_ALL, "overwritten",
                      "a pull replaces %.*s, which was flushed here and is not registered yet",
                      CHECK_TEXT(seen->path));
    }
}

/* ---- Lives and disks that end ------------------------------------------------------------------- */

/* What the disk still has is left to the next life. */
static bool is_kept(struct flush *flush, bool is_disk_lost)
{
    flush->is_waived = !is_disk_lost && is_recoverable(flush);
    return flush->is_waived;
}

static void drop_flushes(struct check_pod *pod, bool is_disk_lost)
{
    struct rp_table *flushes = latest_of(pod->checks);
    size_t cursor = 0;
    struct flush *flush;
    while ((flush = rp_table_next(flushes, &cursor)) != NULL) {
        if (flush->by == pod && !is_kept(flush, is_disk_lost)) {
            check_forget(flushes, flush->path);
        }
    }
    struct flush **place = overtaken_by_others(pod);
    while (*place != NULL) {
        if (is_kept(*place, is_disk_lost)) {
            place = &(*place)->next;
        } else {
            unlink_at(pod, place);
        }
    }
}

/* A process with a journal leaves its pending files to the next one, even in a graceful stop. From then on
 * nothing-forgotten covers them. */
static void life_ends(struct check_pod *pod, bool is_crash)
{
    if (is_crash || !pod->process.is_stopped ||
        check_traits(pod)->registration == RP_REGISTER_FROM_JOURNAL) {
        drop_flushes(pod, false);
    }
}

/* What lay on a disk that is lost is owed by nobody; whoever gets the disk owes what lies there. */
static void on_disk_moved(struct check_pod *from, struct check_pod *to)
{
    if (to == NULL) {
        drop_flushes(from, true);
        return;
    }
    size_t cursor = 0;
    struct flush *flush;
    while ((flush = rp_table_next(latest_of(from->checks), &cursor)) != NULL) {
        flush->by = flush->by == from ? to : flush->by;
    }
    struct flush **before = overtaken_by_others(from);
    while (from != to && (flush = *before) != NULL) {
        *before = flush->next;
        add_overtaken(to, flush);
    }
}

/* A restored disk has the flushes again that its log does not show as registered. The node may keep them. */
static void on_disk_restored(struct check_pod *pod)
{
    struct sim_pod_log log = {0};
    struct rp_view path = rp_view_make(NULL, 0);
    (void)sim_pod_log(pod->pod, &log);
    while (sim_store_names(sim_pod_store(pod->pod), path, &path, 1) == 1) {
        const struct sim_version *version = check_stored_version(pod, path);
        if (version != NULL && (!version->was_registered || version->lsn > log.last_index)) {
            struct flush *flush = sim_allocate(pod->checks->alloc, sizeof *flush);
            *flush = (struct flush){.path = version->path,
                                    .release = sim_pod_release(pod->pod),
                                    .traits = check_traits(pod),
                                    .is_waived = true};
            memcpy(flush->sha256, version->sha256.bytes, RP_SHA256_HEX);
            add_overtaken(pod, flush);
        }
    }
}

/* ---- At rest ------------------------------------------------------------------------------------ */

/* The writer cannot reach the leader, or an orderly stop left it to the next life, which has not begun. */
static bool is_put_off(const struct flush *flush)
{
    return sim_world_is_outside(flush->by->checks->world, flush->by->pod) ||
           (is_recoverable(flush) && !sim_pod_is_up(flush->by->pod));
}

static void rest_all(struct sim_checks *checks, bool is_live)
{
    size_t cursor = 0;
    const struct flush *flush;
    while (is_live && (flush = rp_table_next(latest_of(checks), &cursor)) != NULL) {
        const struct sim_truth_file *file = check_committed(flush->by, flush->path);
        bool is_committed = file != NULL && is_version(flush, file->sha256);
        if (!flush->is_registered && !flush->is_waived && !is_put_off(flush) && !is_committed &&
            !is_excused(flush)) {
            check_violate_as(flush->by, flush->release, SIM_PROP_REGISTERS_ALL,
                             "rest/not-registered", "%.*s was flushed but is not in the manifest",
                             CHECK_TEXT(flush->path));
        }
    }
}

const struct checker checker_flush = {
    .cluster_bytes = sizeof(struct rp_table),
    .pod_bytes = sizeof(struct flush *),
    .process_bytes = sizeof(uint64_t),
    .on[RP_SEE_PROPOSE_END] = on_propose_end,
    .on[RP_SEE_FILE_REGISTERED] = on_seen_registered,
    .on[RP_SEE_FLUSH_QUEUED] = on_flush_queued,
    .on[RP_SEE_PUBLISH_BEGIN] = on_publish_begin,
    .on[RP_SEE_REGISTER_DONE] = on_register_done,
    .damaged = on_damaged,
    .put = on_damaged,
    .process_ends = life_ends,
    .idle_all = rest_all,
    .disk_moved = on_disk_moved,
    .disk_restored = on_disk_restored,
};
