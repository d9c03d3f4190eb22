/* Gives flushes and deletions to real processes through the driver. A call ends when the ground truth shows its
 * effect, as it does in a simulation. */
#include <stdlib.h>

#include "sim/base/printable.h"
#include "sim/tools/live/volume/folder.h"
#include "sim/tools/live/volume/volume_internal.h"
#include "sim/run/run.h"

#define CHECK_INTERVAL_NS (10 * RP_NS_PER_MS)
#define FILE_WAIT_NS      (30 * RP_NS_PER_S)
#define DELETION_WAIT_NS  (2 * RP_NS_PER_S)

/* A call in progress. The world owns it. */
struct call {
    struct sim_pod *pod;
    uint64_t life;
    struct rp_view path; /* owned by the run */
    int error;
    rp_time_ns deadline_ns; /* for the effect, once the process has answered */
    /* A flush has these three. */
    struct rp_flush_request *request;
    bool is_replacement;  /* of an existing file, and not by a signed request of the scenario */
    size_t version_count; /* before the call */
    /* A deletion has these three. */
    uint64_t lsn;
    void (*done)(void *context, int error);
    void *context;
};

static struct call *call_new(struct sim_pod *pod, struct rp_view path)
{
    struct call *call = sim_world_hold(pod->world, sizeof *call);
    call->pod = pod;
    call->life = pod->life;
    call->path = sim_paths_get(&pod->world->run->paths, path)->text;
    return call;
}

static json_t *json_bytes(struct rp_view bytes)
{
    return sim_must(json_stringn_nocheck((const char *)bytes.bytes, bytes.length_bytes));
}

static int error_of(const char *reason)
{
    static const struct {
        const char *prefix;
        int error;
    } ERRORS[] = {
        {LIVE_RETRY_LATER, RP_ERR_FULL},    {LIVE_NO_SPACE, RP_ERR_NO_SPACE},
        {LIVE_NOT_FOUND, RP_ERR_NOT_FOUND}, {LIVE_REPEATED, RP_ERR_OVERTAKEN},
        {LIVE_NO_ANSWER, RP_ERR_STOPPED},   {LIVE_NO_LEADER, RP_ERR_NO_LEADER},
    };
    for (size_t row = 0; row < sizeof ERRORS / sizeof ERRORS[0]; row += 1) {
        if (rp_view_starts_with(rp_view_text(reason), rp_view_text(ERRORS[row].prefix))) {
            return ERRORS[row].error;
        }
    }
    return RP_ERR_IO;
}

static void fail_run(const struct call *call, const char *reason)
{
    char *path = sim_printable_view(call->path);
    char *text = sim_format("%s could not %s %.200s: %.300s", call->pod->label,
                            call->request != NULL ? "flush" : "delete", path, reason);
    sim_world_story_error(call->pod->world, text);
    free(text);
    free(path);
}

static void schedule(struct call *call, rp_time_ns delay_ns, sim_event_fn check)
{
    (void)sim_world_after(call->pod->world, delay_ns, SIM_EVENT_WORKLOAD, check, call, 0);
}

/* `reason` is NULL after a success. A scenario does not expect a refusal that has no simulated cause, and would go on
 * to pass without its files. So such a refusal ends the run. */
static void await_effect(struct call *call, const char *reason, rp_time_ns wait_ns,
                         sim_event_fn check)
{
    if (reason != NULL) {
        sim_pod_mark(call->pod, "call-failed", rp_view_text(reason));
        call->error = error_of(reason);
    }
    if (call->error == RP_ERR_IO) {
        fail_run(call, reason);
    } else if (call->error == RP_ERR_NO_LEADER && call->is_replacement) {
        fail_run(call, "a real node needs a leader to replace a file");
    }
    call->deadline_ns = sim_world_true_now(call->pod->world) + wait_ns;
    schedule(call, 0, check);
}

/* ---- Flushes --------------------------------------------------------------------------------- */

/* Returns the version that the flush has produced, or NULL if it has not appeared yet. */
static const struct sim_version *flushed_version(const struct call *call)
{
    const struct sim_world *world = call->pod->world;
    if (world->run->live_volumes->naming == LIVE_NAMING_BY_SCENARIO) {
        const struct sim_version *given = sim_truth_version(
            world->truth, call->path, rp_view_make(call->request->sha256, RP_SHA256_HEX));
        /* A registered file may be gone already. But if no file was ever seen, the driver names the wrong folder. */
        const bool is_on_disk = sim_store_content(call->pod->store, call->path) != NULL;
        bool *has_seen_flush = &world->run->live_volumes->has_seen_flush;
        *has_seen_flush = *has_seen_flush || is_on_disk;
        return is_on_disk || (*has_seen_flush && given != NULL && given->was_registered) ? given
                                                                                         : NULL;
    }
    const struct sim_version *found = NULL, *version;
    for (size_t cursor = call->version_count;
         (version = sim_truth_next_version(world->truth, &cursor)) != NULL;) {
        if (version->origin_pod == call->pod->number && !version->parts[0]->is_accepted &&
            sim_store_verify(call->pod->store, version->path, version->key,
                             version->length_bytes)) {
            found = found == NULL ? version : found;
        }
    }
    return found;
}

static void check_flush(void *context, uint64_t argument)
{
    struct call *call = context;
    struct sim_pod *pod = call->pod;
    struct rp_flush_request *request = call->request;
    const bool is_running = pod->process != NULL && pod->life == call->life;
    (void)argument;
    live_mirror_poll(pod->world->run->live_volumes);
    const struct sim_version *version = call->error == 0 ? flushed_version(call) : NULL;
    if (version != NULL) {
        request->path = version->path;
        rp_view_copy(request->sha256, version->sha256);
        sim_report_expect_registration(pod, version);
    } else if (call->error == 0 && !is_running) {
        call->error = RP_ERR_STOPPED;
    } else if (call->error == RP_ERR_STOPPED && is_running && pod->state == SIM_POD_UP) {
        call->error = RP_ERR_FULL; /* The request has timed out, and is to be repeated. */
    } else if (call->error == 0 && sim_world_true_now(pod->world) < call->deadline_ns) {
        schedule(call, CHECK_INTERVAL_NS, check_flush);
        return;
    } else if (call->error == 0) {
        call->error = RP_ERR_IO;
        fail_run(call, "the node accepted the data, but no new file appeared in the driver's "
                       "folder `files` within 30 s");
    }
    const int error = call->error;
    sim_world_let_go(pod->world, call);
    request->done(request, error);
}

static void on_flush_answered(void *context, json_t *result, const char *reason)
{
    struct call *call = context;
    if (result != NULL) {
        call->pod->world->run->live_volumes->naming =
            json_is_string(result) ? LIVE_NAMING_BY_SCENARIO : LIVE_NAMING_BY_PROGRAM;
    }
    await_effect(call, result == NULL ? reason : NULL, FILE_WAIT_NS, check_flush);
}

static json_t *flush_arguments(const struct sim_pod *pod, const struct rp_flush_request *request,
                               sim_body_key key)
{
    uint8_t *bytes = sim_calloc(request->size_bytes + 1, 1);
    sim_body_fill(pod->world->bodies, key, 0, bytes, request->size_bytes);
    json_t *arguments = sim_must(json_pack("{so so so so}", "path", json_bytes(request->path),
                                           "database", json_bytes(request->database), "measurement",
                                           json_bytes(request->measurement), "bytes",
                                           json_bytes(rp_view_make(bytes, request->size_bytes))));
    free(bytes);
    if (request->request_id != 0) {
        json_object_set_new(arguments, "request_id", json_integer((json_int_t)request->request_id));
    }
    return arguments;
}

/* A simulated node replaces a file by itself, but a real one does so at a client's request. */
static void check_replacement(struct call *call)
{
    struct sim_world *world = call->pod->world;
    const struct sim_truth_file *file = sim_truth_file(world->truth, call->path);
    const bool is_registered = file != NULL && file->is_registered;
    call->is_replacement =
        call->request->request_id == 0 &&
        (is_registered || sim_store_content(call->pod->store, call->path) != NULL);
    if (call->is_replacement) {
        sim_world_warn(
            world, "A file was replaced at a client's request, which differs from the simulation: "
                   "the node asks the leader first, and overrides concurrent changes.");
    }
}

/* The version is recorded first, since the file can appear on the disk before the process answers. */
void live_load_flush(struct sim_pod *pod, struct rp_flush_request *request, sim_body_key key)
{
    struct sim_world *world = pod->world;
    struct call *call = call_new(pod, request->path);
    call->request = request;
    call->version_count = sim_truth_version_count(world->truth);
    if (!live_folder_is_confined(request->path) || !live_folder_is_confined(request->database) ||
        !live_folder_is_confined(request->measurement)) {
        call->error = RP_ERR_INVALID;
        schedule(call, 0, check_flush);
        return;
    }
    check_replacement(call);
    if (world->run->live_volumes->naming != LIVE_NAMING_BY_PROGRAM) {
        sim_body_sha256(world->bodies, key, request->size_bytes, request->sha256);
        const struct sim_flushed flushed = {.path = call->path,
                                            .sha256 = rp_view_make(request->sha256, RP_SHA256_HEX),
                                            .key = key,
                                            .length_bytes = request->size_bytes,
                                            .pod = pod,
                                            .is_from_client = true};
        RP_ASSERT(sim_truth_flushed(world->truth, &flushed) == 0);
    }
    live_process_call(pod->process, "flush", flush_arguments(pod, request, key), on_flush_answered,
                      call);
}

/* ---- Deletions ------------------------------------------------------------------------------- */

static void check_deletion(void *context, uint64_t argument)
{
    struct call *call = context;
    struct sim_world *world = call->pod->world;
    const struct sim_truth_file *file = sim_truth_file(world->truth, call->path);
    (void)argument;
    if (call->error == 0 && file != NULL && file->is_registered && file->lsn == call->lsn &&
        sim_world_true_now(world) < call->deadline_ns) {
        schedule(call, CHECK_INTERVAL_NS, check_deletion);
        return;
    }
    /* A simulated deletion of an unknown path succeeds too. */
    call->done(call->context, call->error == RP_ERR_NOT_FOUND ? 0 : call->error);
    sim_world_let_go(world, call);
}

static void on_delete_answered(void *context, json_t *result, const char *reason)
{
    await_effect(context, result == NULL ? reason : NULL, DELETION_WAIT_NS, check_deletion);
}

void live_load_delete(struct sim_pod *pod, struct rp_view path,
                      void (*done)(void *context, int error), void *context)
{
    const struct sim_truth_file *file = sim_truth_file(pod->world->truth, path);
    struct call *call = call_new(pod, path);
    call->lsn = file == NULL ? 0 : file->lsn;
    call->done = done;
    call->context = context;
    if (pod->process == NULL || !live_folder_is_confined(path)) {
        call->error = pod->process == NULL ? RP_ERR_STOPPED : RP_ERR_INVALID;
        schedule(call, 0, check_deletion);
        return;
    }
    sim_truth_expect_deletion(pod->world->truth, path);
    live_process_call(pod->process, "delete", json_pack("{so}", "path", json_bytes(path)),
                      on_delete_answered, call);
}
