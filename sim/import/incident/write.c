/* Writes the scenario of an incident, and its summary. */
#include "sim/import/incident/incident.h"

#define CALL_COLUMNS 76 /* Lua calls are padded to this width, so that their comments line up */

static const char COMPARE_FUNCTION[] =
    "    -- Readiness and health are not forced. They are compared with what Kubernetes saw.\n"
    "    local compared, differing, shown = 0, 0, {}\n"
    "    local function compare(name, seen)\n"
    "      if seen == \"ready\" then c:sleep(\"0.9s\") end -- times are rounded down to seconds\n"
    "      local n = pod(name)\n"
    "      local here = n:ready(probes[name]) and \"ready\" or n:up() and \"not ready\" or "
    "\"down\"\n"
    "      compared = compared + 1\n"
    "      if seen == here or (seen == \"not ready\" and here == \"down\") then return end\n"
    "      differing = differing + 1\n"
    "      if not shown[name .. seen] then print(name .. \" was \" .. seen .. \" in Kubernetes, "
    "and is \" .. here .. \" here\") end\n"
    "      shown[name .. seen] = true\n"
    "    end\n";

static const char COMPARE_RESULT[] =
    "    print(compared - differing .. \" of \" .. compared .. \" probes agree with Kubernetes\")\n"
    "    c:metric(\"probes that differ\", differing)\n"
    "    if 2 * differing > compared then\n"
    "      c:warn(\"This replay did not reproduce the incident: most probes disagree with "
    "Kubernetes.\", { first = true })\n"
    "    end\n";

static const char VERDICT[] =
    "    c:wait(function() return c:leader() ~= nil end, \"5m\", \"a leader is elected\")\n"
    "    c:settle(\"5m\")\n";

/* The Lua option table that each action passes to n:replace. The scenario declares these tables at its top. */
static const struct {
    enum incident_action action;
    const char *lua;
} REPLACEMENTS[] = {
    {INCIDENT_DO_REPLACE, "new_pod = { identity = \"stable\", volume = \"keep\", grace = 0 }"},
    {INCIDENT_DO_REPLACE_EMPTY,
     "new_pod_empty = { identity = \"stable\", volume = \"lost\", grace = 0 }"},
    {INCIDENT_DO_SUCCEED, "new_name = { identity = \"new\", volume = \"keep\", grace = 0 }"},
    {INCIDENT_DO_RESTART,
     "new_container = { identity = \"stable\", volume = \"keep\", address = \"keep\", grace = 0 }"},
};

struct step_counts {
    size_t actions[INCIDENT_ACTION_COUNT];
    size_t call_count, estimated_count;
    bool has_open_isolation, has_eviction, has_recovery;
};

static bool is_estimated(const struct incident *incident, const struct incident_step *step)
{
    return step->is_estimated || incident->source.printed_s != 0;
}

static struct step_counts count_steps(const struct incident *incident)
{
    struct step_counts tally = {.call_count = 0};
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        const struct incident_step *step = incident->steps.items[index];
        bool is_call = step->action != INCIDENT_DO_COMMENT && step->action != INCIDENT_DO_OMIT;
        tally.actions[step->action] += 1;
        tally.call_count += is_call && step->action != INCIDENT_DO_COMPARE;
        tally.estimated_count += is_call && is_estimated(incident, step);
        tally.has_recovery |= step->type == INCIDENT_RECOVERED;
        tally.has_open_isolation |= step->action == INCIDENT_DO_ISOLATE && step->span_s == 0;
        tally.has_eviction |= is_call && step->type == INCIDENT_EVICTED;
    }
    return tally;
}

static void report_assumptions(struct import_job *job, const struct step_counts *tally)
{
    if (tally->actions[INCIDENT_DO_ISOLATE] > 0) {
        import_note(job, IMPORT_ASSUMED,
                    "pods on a Node that is not ready keep running, isolated from the time of the "
                    "event; Kubernetes notices this about 40 to 50 s late");
    }
    if (tally->has_open_isolation) {
        import_note(job, IMPORT_ASSUMED,
                    "Nodes that are not ready when the events end return before the verdict");
    }
    if (tally->has_recovery) {
        import_note(
            job, IMPORT_ASSUMED,
            "pods that are down when the events end return, unless they were deleted permanently");
    }
    if (tally->has_eviction) {
        import_note(job, IMPORT_ASSUMED, "an evicted pod gets no time to stop");
    }
}

/* ---- Steps ----------------------------------------------------------------------------------- */

/* Returns the options of c:add for a pod whose workload differs from the cluster. */
static const char *lua_add_node_options(const struct incident *incident,
                                        const struct import_workload_setup *setup)
{
    const char *options = setup->lua_config == NULL
                              ? ""
                              : import_format(setup->job, ", config = %s", setup->lua_config);
    return setup->release == incident->cluster.setups.items[0]->release
               ? options
               : import_format(setup->job, "%s, release = \"%s\"", options,
                               rp_release_name(setup->release));
}

static const char *lua_call_for_step(const struct incident *incident,
                                     const struct incident_step *step)
{
    static const char *const methods[INCIDENT_ACTION_COUNT] = {
        [INCIDENT_DO_REPLACE] = "replace(new_pod)",
        [INCIDENT_DO_REPLACE_EMPTY] = "replace(new_pod_empty)",
        [INCIDENT_DO_RESTART] = "replace(new_container)",
        [INCIDENT_DO_START] = "start()",
        [INCIDENT_DO_POWER_OFF] = "kill{ host = true }",
        [INCIDENT_DO_CRASH] = "kill{ host = false }",
    };
    struct import_job *job = incident->job;
    const struct incident_member *member = step->object->member;
    const char *name = import_lua_string(job, member->node.name);
    const char *span = import_lua_duration(job, step->span_s * 1000);
    switch (step->action) {
    case INCIDENT_DO_ADD:
        return import_format(job, "c:add{ role = \"%s\", id = nodes[%s]%s }",
                             import_role_name(member->node.role), name,
                             lua_add_node_options(incident, member->workload->setup));
    case INCIDENT_DO_SUCCEED:
        return import_format(job, "nodes[%s] = pod(%s):replace(new_name).id", name,
                             import_lua_string(job, step->predecessor->node.name));
    case INCIDENT_DO_ISOLATE:
        return step->span_s == 0
                   ? import_format(job, "c.net:isolate(pod(%s))", name)
                   : import_format(job, "c.net:isolate(pod(%s), { for_ = \"%s\" })", name, span);
    case INCIDENT_DO_STOP: return import_format(job, "pod(%s):stop{ grace = \"%s\" }", name, span);
    case INCIDENT_DO_RETIRE:
        return import_format(job, "pod(%s):stop{ grace = \"%s\", volume = \"lost\" }", name, span);
    case INCIDENT_DO_COMPARE:
        return import_format(job, "compare(%s, \"%s\")", name,
                             step->type == INCIDENT_READY       ? "ready"
                             : step->type == INCIDENT_NOT_READY ? "not ready"
                                                                : "down");
    default:
        RP_ASSERT(methods[step->action] != NULL);
        return import_format(job, "pod(%s):%s", name, methods[step->action]);
    }
}

static void write_step(const struct incident *incident, const struct incident_step *step)
{
    struct import_job *job = incident->job;
    const struct incident_object *object = step->object;
    const char *at =
        import_lua_duration(job, incident_step_time_ms(step) - incident->begin_s * 1000);
    const char *call = step->action == INCIDENT_DO_COMMENT
                           ? import_format(job, "--    %s: %s%s", at,
                                           object->member == NULL ? "Node " : "", object->name)
                           : import_format(job, "c:at(\"%s\", function() %s end)", at,
                                           lua_call_for_step(incident, step));
    const bool shows_host = step->type == INCIDENT_SCHEDULED && object->host != NULL;
    sim_builder_format(&job->scenario, "    %-*s -- %.8s %s%s%s%s%s\n", CALL_COLUMNS, call,
                       strchr(import_format_timestamp(job, step->time_s), 'T') + 1, step->reason,
                       shows_host ? " to " : "", shows_host ? object->host : "",
                       step->remark == NULL ? "" : step->remark,
                       is_estimated(incident, step) ? ", estimated"
                       : step->is_from_status       ? ", from the pod's status"
                                                    : "");
}

/* ---- The scenario ---------------------------------------------------------------------------- */

static void write_summary(const struct incident *incident, const struct step_counts *tally)
{
    struct import_job *job = incident->job;
    const int64_t first_s = incident->begin_s + INCIDENT_LEAD_S;
    sim_builder_format(
        &job->summary,
        "%s: %s; the incident takes %s from %s\n%s replayed, %s compared, %s estimated\n\nNodes:\n",
        job->input_name, import_format_count(job, incident->event_count, "event"),
        import_lua_duration(job, (incident->end_s - first_s) * 1000),
        import_format_timestamp(job, first_s), import_format_count(job, tally->call_count, "step"),
        import_format_count(job, tally->actions[INCIDENT_DO_COMPARE], "probe"),
        import_format_count(job, tally->estimated_count, "time"));
    for (size_t index = 0; index < incident->nodes.count; index += 1) {
        const struct import_node *node = &incident->nodes.items[index]->node;
        sim_builder_format(&job->summary, "  %-12s %s%s\n", node->id, node->name,
                           node->is_initial ? "" : ", joins later");
    }
    import_write_notes(job, &job->summary);
}

/* Writes the comments and local variables that precede the scenario's table. */
static void write_preamble(const struct incident *incident, const struct step_counts *tally)
{
    struct import_job *job = incident->job;
    struct sim_builder *lua = &job->scenario;
    const bool has_two_files =
        incident->pods_file != NULL && incident->pods_file != job->input_name;
    sim_builder_format(lua,
                       "-- An incident, written by `replisim import-k8s` from %s%s%s.\n"
                       "-- Time 0 is %s. The times in the comments are UTC.\n",
                       job->input_name, has_two_files ? " and " : "",
                       has_two_files ? incident->pods_file : "",
                       import_format_timestamp(job, incident->begin_s));
    import_write_notes(job, lua);
    sim_builder_text(lua, "\n"
                          "-- The node that simulates each pod.\n"
                          "local nodes = {\n");
    for (size_t index = 0; index < incident->nodes.count; index += 1) {
        const struct import_node *node = &incident->nodes.items[index]->node;
        sim_builder_format(lua, "  [%s] = \"%s\",%s\n", import_lua_string(job, node->name),
                           node->id, node->is_initial ? "" : " -- joins later");
    }
    if (tally->actions[INCIDENT_DO_COMPARE] > 0) {
        sim_builder_text(lua, "}\n\n-- The readiness probe of each pod.\nlocal probes = {\n");
        for (size_t index = 0; index < incident->nodes.count; index += 1) {
            const struct incident_member *member = incident->nodes.items[index];
            sim_builder_format(lua, "  [%s] = \"%s\",\n", import_lua_string(job, member->node.name),
                               member->workload->probe_path);
        }
    }
    sim_builder_text(lua, "}\n");
    const char *title = "\n"
                        "-- How pods are replaced. With `grace = 0` an old process that is still "
                        "stopping is killed immediately.\n";
    for (size_t row = 0; row < IMPORT_ROWS(REPLACEMENTS); row += 1) {
        if (tally->actions[REPLACEMENTS[row].action] > 0) {
            sim_builder_format(lua, "%slocal %s\n", title, REPLACEMENTS[row].lua);
            title = "";
        }
    }
}

static void write_run_function(const struct incident *incident, const struct step_counts *tally)
{
    struct sim_builder *lua = &incident->job->scenario;
    const bool has_probes = tally->actions[INCIDENT_DO_COMPARE] > 0;
    sim_builder_format(
        lua,
        "    c:every(c.params.every, function() c:flush{ bytes = c.params.bytes } end)\n"
        "    local function pod(name) return c:node(nodes[name]) end\n%s\n",
        has_probes ? COMPARE_FUNCTION : "");
    int64_t last_ms = incident->end_s * 1000;
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        const struct incident_step *step = incident->steps.items[index];
        if (step->action != INCIDENT_DO_OMIT) {
            write_step(incident, step);
            last_ms = incident_step_time_ms(step);
        }
    }
    sim_builder_format(
        lua,
        "\n    c:sleep(\"%s\") -- to the last event\n    c:sleep(c.params.after)\n%s"
        "\n    -- The verdict: the run fails unless the cluster works again.\n%s%s%s",
        import_lua_duration(incident->job, last_ms - incident->begin_s * 1000),
        has_probes ? COMPARE_RESULT : "", tally->has_open_isolation ? "    c.net:heal()\n" : "",
        VERDICT, IMPORT_SCENARIO_END);
}

void incident_write_scenario(struct incident *incident)
{
    struct import_job *job = incident->job;
    const struct step_counts tally = count_steps(incident);
    const char *workload = incident->workloads.items[0]->base.name;
    const char *application = import_application_name(job, workload);
    if (tally.call_count == 0) {
        (void)IMPORT_REFUSE(
            job,
            "no event stops, starts or cuts off a pod of %s, so there is nothing to "
            "replay; --select, --container, --since and --until choose other events",
            workload);
        return;
    }
    const struct import_scenario_header heading = {
        .application = application,
        .purpose = "incident",
        .about = import_format(job, "The incident of %s that began at %s.", application,
                               import_format_timestamp(job, incident->begin_s + INCIDENT_LEAD_S)),
        .more_params = ", after = \"1m\"",
        .span_s = incident->end_s - incident->begin_s,
    };
    import_combine_setups(job, &incident->cluster);
    report_assumptions(job, &tally);
    write_summary(incident, &tally);
    write_preamble(incident, &tally);
    import_begin_scenario(job, &incident->cluster, &heading);
    write_run_function(incident, &tally);
}
