/* c:reconcile(n, {act=true}): anti-entropy on one node, now (docs/reference/calls.md). */
#include "sim/script/calls/calls.h"

#include "protocol/maintenance/reconcile.h"
#include "sim/workload/workload.h"

static int list_report(lua_State *lua)
{
    const struct rp_reconcile_report *report = lua_touserdata(lua, 1);
    lua_createtable(lua, 0, 10);
    script_set_integer(lua, "orphan_manifest", report->orphan_manifest_count);
    script_set_integer(lua, "orphan_storage", report->orphan_storage_count);
    script_set_integer(lua, "deleted",
                       report->deleted_manifest_count + report->deleted_storage_count);
    script_set_integer(lua, "deleted_manifest", report->deleted_manifest_count);
    script_set_integer(lua, "deleted_storage", report->deleted_storage_count);
    script_set_integer(lua, "young", report->young_count);
    script_set_integer(lua, "held", report->held_count);
    script_set_integer(lua, "errors", report->error_count);
    script_set_flag(lua, "aborted", rp_reconcile_end_is_aborted(report->end));
    script_set_flag(lua, "acted", report->is_act);
    script_set_text(lua, "reason", rp_reconcile_end_name(report->end));
    return 1;
}

static void reconcile_done(void *context, const struct rp_reconcile_report *report)
{
    script_task_complete(context, list_report, report);
}

static const struct script_option reconcile_options[] = {
    {"act", SCRIPT_FLAG, .to = SCRIPT_WHOLE(bool), .by_default = "false",
     .summary = "also deletes orphans"},
    {0},
};

static int call_reconcile(lua_State *lua)
{
    struct sim_pod *pod = script_take_node(lua, 2, "c:reconcile");
    bool is_act = false;
    script_read_options(lua, &is_act);
    struct sim_reconcile_wait wait = {reconcile_done, script_running_task(lua)};
    sim_workload_reconcile(pod, is_act, &wait);
    return script_yield(lua, 0, NULL);
}

const struct script_call script_reconcile_calls[] = {
    SCRIPT_CALL(
        "c:reconcile", call_reconcile, WORK, SLEEPS, "Compares a node's manifest with its disk.",
        SCRIPT_PARAMETERS({"node", SCRIPT_NODE}), .options = reconcile_options,
        .result = "{ orphan_manifest: integer, orphan_storage: integer, deleted: integer, "
                  "deleted_manifest: integer, deleted_storage: integer, young: integer, held: "
                  "integer, errors: integer, aborted: boolean, acted: boolean, reason: string }",
        .details = "It needs `reconciliation.enabled`. To delete, `current` also needs "
                   "`reconciliation.manifest_only_dry_run = false`, and must have seen the orphan "
                   "for the grace window. `orphan_manifest` counts entries without a file, "
                   "`orphan_storage` files without an entry, `young` orphans that are too new, and "
                   "`held` entries whose file some node may have."),
    {0},
};
