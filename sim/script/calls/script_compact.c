/* c:compact, n:rewrite and n:query (docs/reference/calls.md). */
#include "protocol/node/node.h"
#include "sim/truth/truth.h"
#include "sim/script/calls/calls.h"
#include "sim/workload/compact.h"
#include "sim/workload/query.h"
#include "sim/workload/workload.h"

/* As long as c:settle waits, twice over: the output has to be made before it can be agreed upon. */
#define COMPACT_TIMEOUT_NS (600 * RP_NS_PER_S)

/* ---- c:compact ------------------------------------------------------------------------------------ */

struct compacted {
    int error;
    struct rp_view path;
};

/* The path; or nil and why there is none. */
static int list_compacted(lua_State *lua)
{
    const struct compacted *compacted = lua_touserdata(lua, 1);
    if (compacted->error == 0) {
        script_push_view(lua, compacted->path);
        return 1; /* one value: `table.insert(list, c:compact{...})` */
    }
    lua_pushnil(lua);
    lua_pushstring(lua, rp_strerror(compacted->error));
    return 2;
}

static void compact_done(void *context, int error, struct rp_view path)
{
    script_task_complete(context, list_compacted, &(struct compacted){error, path});
}

/* What has just been flushed is on its way, and a pod that compacts may be about to boot. */
#define INPUTS_WAIT_NS (60 * RP_NS_PER_S)

struct compaction {
    uint64_t input_count;
    rp_time_ns timeout_ns;
    bool takes_outputs;
};

static const struct script_option compact_options[] = {
    {"inputs", SCRIPT_DRAWN_COUNT, .to = SCRIPT_MEMBER(struct compaction, input_count),
     .by_default = "2"},
    {"timeout", SCRIPT_DURATION, .to = SCRIPT_MEMBER(struct compaction, timeout_ns),
     .by_default = "10m"},
    {"remerge", SCRIPT_FLAG, .to = SCRIPT_MEMBER(struct compaction, takes_outputs),
     .by_default = "true", .summary = "the outputs of earlier merges can be inputs"},
    {0},
};

static int compact(lua_State *lua, int status, lua_KContext since)
{
    struct compaction options = {2, COMPACT_TIMEOUT_NS, true};
    char note[160] = "";
    (void)status;
    script_read_options(lua, &options);
    if (options.input_count == 0 || options.input_count > SCRIPT_FILE_COUNT_MAX) {
        return luaL_error(lua, "c:compact: inputs must be from 1 to a million");
    }
    struct sim_compact_wait wait = {compact_done, script_running_task(lua)};
    int error = sim_compact(script_world(lua), options.input_count, options.takes_outputs,
                            options.timeout_ns, &wait, note);
    if (error == RP_ERR_STOPPED ||
        (error != 0 && !script_has_waited(lua, &since, INPUTS_WAIT_NS))) {
        return script_wait_for_process(lua, note, since, compact);
    }
    if (error != 0) {
        const size_t flushed_count = sim_truth_version_count(sim_world_truth(script_world(lua)));
        return script_prevented(lua, flushed_count < options.input_count, "%s", note);
    }
    script_spend(lua, options.input_count);
    return script_yield(lua, 0, NULL);
}

static int call_compact(lua_State *lua)
{
    return compact(lua, LUA_OK, 0);
}

/* ---- n:rewrite ------------------------------------------------------------------------------------ */

/* Returns true if the new content was stored, and otherwise nil and the reason. */
static int list_rewritten(lua_State *lua)
{
    const int error = *(const int *)lua_touserdata(lua, 1);
    if (error == 0) {
        return script_succeeded(lua);
    }
    lua_pushnil(lua);
    lua_pushstring(lua, rp_strerror(error));
    return 2;
}

static void rewrite_done(void *context, int error, const struct sim_flush_result *result)
{
    error = error == 0 && result->path_count == 0 ? RP_ERR_STOPPED : error;
    script_task_complete(context, list_rewritten, &error);
}

/* Where the committed manifest has it, for its size and measurement. */
static const struct rp_file_entry *find_entry(struct sim_pod *pod, struct rp_view path)
{
    struct sim_pod *leader = sim_world_leader(sim_pod_world(pod));
    struct rp_node *node = sim_pod_node(leader != NULL ? leader : pod);
    const struct rp_manifest *manifest = node == NULL ? NULL : rp_node_manifest(node);
    bool is_in_force = manifest != NULL && !rp_manifest_is_waiting(manifest, path);
    return is_in_force ? rp_manifest_file(manifest, path) : NULL;
}

static const struct script_option rewrite_options[] = {
    {"bytes", SCRIPT_FILE_SIZE, .to = SCRIPT_MEMBER(struct sim_flush_spec, size_bytes),
     .by_default = "the same size"},
    {0},
};

static int rewrite(lua_State *lua, int status, lua_KContext since)
{
    struct sim_pod *pod = script_self(lua);
    struct rp_view path = script_take_path(lua, 2, "n:rewrite");
    struct sim_flush_spec spec = {.file_count = 1, .path = path, .is_update = true};
    char note[160] = "";
    (void)status;
    if (sim_pod_is_gone(pod)) {
        return script_prevented_by_replacement(lua, pod, "the node");
    }
    if (!sim_pod_is_up(pod)) {
        return script_wait_for_process(lua, "the node is down", since, rewrite);
    }
    const struct sim_truth_file *file = sim_truth_file(sim_world_truth(sim_pod_world(pod)), path);
    const bool is_committed = file != NULL && file->is_registered;
    /* A live run knows the size of a registered file, but not its database and measurement. */
    const struct rp_file_entry live_entry = {.size_bytes = is_committed ? file->size_bytes : 0,
                                             .database = rp_view_text("db"),
                                             .measurement = rp_view_text("cpu")};
    const struct rp_file_entry *entry = sim_pod_node(pod) != NULL ? find_entry(pod, path)
                                        : is_committed            ? &live_entry
                                                                  : NULL;
    /* The node may not have applied a committed file yet. */
    if (entry == NULL && (is_committed || script_awaits_registration(lua, path, &since))) {
        return script_sleep(lua, SCRIPT_REGISTERED_POLL_NS, since, rewrite);
    }
    if (entry == NULL || entry->size_bytes < 0) {
        return script_prevented(lua, !script_has_made(pod, path),
                                "no such file in the manifest: %s", lua_tostring(lua, 2));
    }
    const int result_count = script_refuse_reader(lua, pod);
    if (result_count != 0) {
        return result_count;
    }
    spec.size_bytes.low = spec.size_bytes.high = (uint64_t)entry->size_bytes;
    script_read_options(lua, &spec);
    spec.database = script_push_view(lua, entry->database);
    spec.measurement = script_push_view(lua, entry->measurement);
    struct sim_flush_wait wait = {rewrite_done, script_running_task(lua)};
    int error = sim_workload_flush(pod, &spec, &wait, note);
    if (error != 0) {
        return luaL_error(lua, "n:rewrite: %s", note[0] == '\0' ? rp_strerror(error) : note);
    }
    return script_yield(lua, 0, NULL);
}

static int node_rewrite(lua_State *lua)
{
    lua_settop(lua, 3);
    return rewrite(lua, LUA_OK, 0);
}

/* ---- n:query -------------------------------------------------------------------------------------- */

static const struct script_option query_options[] = {
    {"prefix", SCRIPT_PATH, .to = SCRIPT_WHOLE(struct rp_view)},
    {0},
};

static int node_query(lua_State *lua)
{
    struct sim_pod *pod = script_take_node(lua, 1, "n:query");
    struct rp_view prefix = rp_view_text("");
    struct sim_query_answer answer;
    script_read_options(lua, &prefix);
    /* A node that is down refuses the query. */
    if (script_awaits_predecessor(lua, 1) || sim_query(pod, prefix, &answer) != 0) {
        answer = (struct sim_query_answer){.is_gated = true};
    }
    script_spend(lua, answer.looked_count);
    lua_createtable(lua, 0, 4);
    script_set_flag(lua, "gated", answer.is_gated);
    script_set_flag(lua, "complete", answer.is_complete);
    script_set_integer(lua, "missing", answer.missing_count);
    script_set_integer(lua, "duplicated", answer.duplicated_count);
    return 1;
}

const struct script_call script_compact_calls[] = {
    SCRIPT_CALL("c:compact", call_compact, WORK, SLEEPS,
                "Merges the oldest files, and returns the new path.", .options = compact_options,
                .result = "string?, string?",
                .details = "The active compactor merges, or else the primary writer; it must have "
                           "the inputs within a minute. The call returns after the commit, which "
                           "in `current` needs a second copy. On failure or timeout it returns nil "
                           "and the reason, and the merge may still complete."),
    SCRIPT_CALL("n:rewrite", node_rewrite, WORK, SLEEPS,
                "Gives a registered file new content, as a deletion of rows does.",
                SCRIPT_PARAMETERS({"path", SCRIPT_PATH}), .options = rewrite_options,
                .result = SCRIPT_SUCCESS,
                .details =
                    "In `current` the call returns after the commit. It returns nil and the "
                    "reason if the file was replaced, merged or deleted first. After 10 s "
                    "without a commit, not counting the disk's time or the wait for a new file's "
                    "registration, the reason is \"timed out\", and the rewrite may "
                    "still apply. Arc's releases return once the file is stored. An "
                    "acknowledged rewrite is a write, so it counts as lost if the old rows "
                    "stay."),
    SCRIPT_CALL("n:query", node_query, LOOK, UNGUARDED,
                "Reports what a query on the node would see.", .options = query_options,
                .result =
                    "{ gated: boolean, complete: boolean, missing: integer, duplicated: integer }",
                .details = "`missing` counts committed files whose rows it does not read, and "
                           "`duplicated` those that it reads twice. `gated` is true if the node is "
                           "down or refuses queries. `current` fetches what the query missed."),
    {0},
};
