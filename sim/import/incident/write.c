/* The scenario of an incident, and its summary. */
#include <inttypes.h>

#include "sim/import/incident/incident.h"
#include "sim/import/workload/scenario.h"

#define CALL_COLUMNS 76 /* most lines then have their comments below one another */

static const char compare_function[] =
    "    -- Readiness and health are outcomes: they are compared with what Kubernetes saw, and "
    "not forced.\n"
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

static const char compare_result[] =
    "    print(compared - differing .. \" of \" .. compared .. \" probes agree with Kubernetes\")\n"
    "    c:metric(\"probes that differ\", differing)\n"
    "    if 2 * differing > compared then\n"
    "      c:warn(\"This replay did not reproduce the incident: most probes disagree with "
    "Kubernetes.\", { first = true })\n"
    "    end\n";

static const char verdict[] =
    "    c:wait(function() return c:leader() ~= nil end, \"5m\", \"a node leads\")\n"
    "    c:settle(\"5m\")\n";

struct tally {
    size_t call_count, estimated_count, compared_count;
    bool has_isolation, has_open_isolation, has_eviction, has_mending;
};

static bool is_estimated(const struct incident *incident, const struct incident_step *step)
{
    return step->is_estimated || incident->source.table.now_s != 0;
}

static struct tally count_steps(const struct incident *incident)
{
    struct tally tally = {.call_count = 0};
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        const struct incident_step *step = incident->steps.items[index];
        bool is_call = step->action != INCIDENT_DO_NOTHING && step->action != INCIDENT_DO_OMIT;
        tally.call_count += is_call && step->action != INCIDENT_DO_COMPARE;
        tally.compared_count += step->action == INCIDENT_DO_COMPARE;
        tally.estimated_count += is_call && is_estimated(incident, step);
        tally.has_mending = tally.has_mending || step->what == INCIDENT_MENDED;
        tally.has_isolation = tally.has_isolation || step->action == INCIDENT_DO_ISOLATE;
        tally.has_open_isolation |= step->action == INCIDENT_DO_ISOLATE && step->span_s == 0;
        tally.has_eviction = tally.has_eviction || (is_call && step->what == INCIDENT_EVICTED);
    }
    return tally;
}

static void note_assumptions(struct import_job *job, const struct tally *tally)
{
    if (tally->has_isolation) {
        import_note(job, IMPORT_ASSUMED,
                    "pods on a machine that is not ready run on, cut off from all others from the "
                    "time of the event; Kubernetes notices it some 40 to 50 s late");
    }
    if (tally->has_open_isolation) {
        import_note(job, IMPORT_ASSUMED,
                    "machines that are not ready when the events end come back before the verdict");
    }
    if (tally->has_mending) {
        import_note(
            job, IMPORT_ASSUMED,
            "pods that are down when the events end come back, unless they were deleted for good");
    }
    if (tally->has_eviction) {
        import_note(job, IMPORT_ASSUMED, "an evicted pod gets no time to stop");
    }
}

/* A replay that did not reproduce the incident says so first, so the warnings of the import must yield. */
static void demote_warnings(struct import_job *job)
{
    struct import_list *first = &job->notes[IMPORT_FIRST_WARNING];
    for (size_t index = 0; index < job->notes[IMPORT_WARNING].count; index += 1) {
        import_append(job, first, job->notes[IMPORT_WARNING].items[index]);
    }
    job->notes[IMPORT_WARNING] = *first;
    *first = (struct import_list){NULL, 0, 0};
}

/* ---- Steps ----------------------------------------------------------------------------------- */

static const char *seen_state(enum incident_what what)
{
    return what == INCIDENT_READY ? "ready" : what == INCIDENT_NOT_READY ? "not ready" : "down";
}

/* Of the node's own handle. A new process starts when it did: what is left of the old one is killed. */
static const char *method_of(struct import_job *job, const struct incident_step *step)
{
    const char *span = import_lua_duration(job, step->span_s * 1000);
    switch (step->action) {
    case INCIDENT_DO_REPLACE:
        return step->is_volume_lost ? "replace(new_pod_empty)" : "replace(new_pod)";
    case INCIDENT_DO_RESTART: return "replace(new_container)";
    case INCIDENT_DO_START: return "start()";
    case INCIDENT_DO_STOP: return import_format(job, "stop{ grace = \"%s\" }", span);
    case INCIDENT_DO_POWER_OFF: return "kill{ host = true }";
    default: return "kill{ host = false }";
    }
}

/* The options of c:add for a pod whose workload differs from the cluster. */
static const char *own_options(const struct incident *incident, const struct import_setup *setup)
{
    const struct import_setup *first = incident->setups.items[0];
    const char *options = setup->lua_config == NULL
                              ? ""
                              : import_format(incident->job, ", config = %s", setup->lua_config);
    return setup->release == first->release
               ? options
               : import_format(incident->job, "%s, release = \"%s\"", options,
                               rp_release_name(setup->release));
}

static const char *call_of(const struct incident *incident, const struct incident_step *step)
{
    struct import_job *job = incident->job;
    const struct incident_member *member = step->object->member;
    const char *name = import_lua_string(job, member->name);
    switch (step->action) {
    case INCIDENT_DO_ADD:
        return import_format(job, "c:add{ role = \"%s\", id = nodes[%s]%s }",
                             import_role_name(member->role), name,
                             own_options(incident, member->workload->setup));
    case INCIDENT_DO_SUCCEED:
        return import_format(job, "nodes[%s] = pod(%s):replace(new_name).id", name,
                             import_lua_string(job, step->predecessor->name));
    case INCIDENT_DO_ISOLATE:
        return step->span_s == 0
                   ? import_format(job, "c.net:isolate(pod(%s))", name)
                   : import_format(job, "c.net:isolate(pod(%s), { for_ = \"%s\" })", name,
                                   import_lua_duration(job, step->span_s * 1000));
    case INCIDENT_DO_RETIRE:
        return import_format(job, "pod(%s):stop{ grace = \"%s\", volume = \"lost\" }", name,
                             import_lua_duration(job, step->span_s * 1000));
    case INCIDENT_DO_COMPARE:
        return import_format(job, "compare(%s, \"%s\")", name, seen_state(step->what));
    default: return import_format(job, "pod(%s):%s", name, method_of(job, step));
    }
}

static void write_step(const struct incident *incident, const struct incident_step *step)
{
    struct import_job *job = incident->job;
    const struct incident_object *object = step->object;
    const char *at = import_lua_duration(job, incident_step_ms(step) - incident->begin_s * 1000);
    const char *call =
        step->action == INCIDENT_DO_NOTHING
            ? import_format(job, "--    %s: %s%s", at, object->member == NULL ? "machine " : "",
                            object->name)
            : import_format(job, "c:at(\"%s\", function() %s end)", at, call_of(incident, step));
    bool is_placed = step->what == INCIDENT_SCHEDULED && object->machine != NULL;
    import_print(job->scenario, "    %-*s -- %.8s %s%s%s%s%s\n", CALL_COLUMNS, call,
                 strchr(import_time_text(job, step->time_s), 'T') + 1, step->reason,
                 is_placed ? " to " : "", is_placed ? object->machine : "",
                 step->remark == NULL ? "" : step->remark,
                 is_estimated(incident, step) ? ", estimated"
                 : step->is_of_pods           ? ", by the status of the pod"
                                              : "");
}

/* ---- The scenario ---------------------------------------------------------------------------- */

static bool is_used(const struct incident *incident, enum incident_action action,
                    bool is_volume_lost)
{
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        const struct incident_step *step = incident->steps.items[index];
        if (step->action == action && step->is_volume_lost == is_volume_lost) {
            return true;
        }
    }
    return false;
}

static void write_options(const struct incident *incident)
{
    static const struct {
        enum incident_action action;
        bool is_volume_lost;
        const char *lua;
    } options[] = {
        {INCIDENT_DO_REPLACE, false,
         "new_pod = { identity = \"stable\", volume = \"keep\", grace = 0 }"},
        {INCIDENT_DO_REPLACE, true,
         "new_pod_empty = { identity = \"stable\", volume = \"lost\", grace = 0 }"},
        {INCIDENT_DO_SUCCEED, false,
         "new_name = { identity = \"new\", volume = \"keep\", grace = 0 }"},
        {INCIDENT_DO_RESTART, false,
         "new_container = { identity = \"stable\", volume = \"keep\", address = \"keep\", grace = "
         "0 }"},
    };
    const char *title = "\n-- How pods are replaced. With `grace = 0` an old process that is still "
                        "stopping is killed then.\n";
    for (size_t index = 0; index < IMPORT_ROWS(options); index += 1) {
        if (is_used(incident, options[index].action, options[index].is_volume_lost)) {
            import_print(incident->job->scenario, "%slocal %s\n", title, options[index].lua);
            title = "";
        }
    }
}

static void write_nodes(const struct incident *incident)
{
    struct import_job *job = incident->job;
    import_print(job->scenario, "\n-- Which pod is which node.\nlocal nodes = {\n");
    import_print(job->summary, "\nNodes:\n");
    for (size_t index = 0; index < incident->nodes.count; index += 1) {
        const struct incident_member *member = incident->nodes.items[index];
        import_print(job->scenario, "  [%s] = \"%s\",%s\n", import_lua_string(job, member->name),
                     member->node_id, member->is_initial ? "" : " -- comes later");
        import_print(job->summary, "  %-12s %s%s\n", member->node_id, member->name,
                     member->is_initial ? "" : ", comes later");
    }
    import_print(job->scenario, "}\n");
}

static void write_probes(const struct incident *incident)
{
    struct import_job *job = incident->job;
    import_print(job->scenario, "\n-- The readiness probe of each pod.\nlocal probes = {\n");
    for (size_t index = 0; index < incident->nodes.count; index += 1) {
        const struct incident_member *member = incident->nodes.items[index];
        import_print(job->scenario, "  [%s] = \"%s\",\n", import_lua_string(job, member->name),
                     member->workload->probe_path);
    }
    import_print(job->scenario, "}\n");
}

static void write_story(const struct incident *incident, const struct tally *tally)
{
    struct import_job *job = incident->job;
    FILE *lua = job->scenario;
    import_print(lua, "    local function pod(name) return c:node(nodes[name]) end\n%s\n",
                 tally->compared_count > 0 ? compare_function : "");
    int64_t last_ms = incident->end_s * 1000;
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        const struct incident_step *step = incident->steps.items[index];
        if (step->action != INCIDENT_DO_OMIT) {
            write_step(incident, step);
            last_ms = incident_step_ms(step);
        }
    }
    import_print(lua, "\n    c:sleep(\"%s\") -- to the last event\n    c:sleep(c.params.after)\n%s",
                 import_lua_duration(job, last_ms - incident->begin_s * 1000),
                 tally->compared_count > 0 ? compare_result : "");
    import_print(lua, "\n    -- The verdict: the run fails unless the cluster works again.\n%s%s",
                 tally->has_open_isolation ? "    c.net:heal()\n" : "", verdict);
}

static void write_heads(const struct incident *incident, const struct tally *tally)
{
    struct import_job *job = incident->job;
    const bool has_second_file =
        incident->pods_file != NULL && incident->pods_file != incident->events_file;
    const char *begin = import_time_text(job, incident->begin_s);
    import_print(job->scenario,
                 "-- An incident, written by `replisim import-k8s` from %s%s%s.\n"
                 "-- Time 0 is %s. The times beside the events are UTC.\n",
                 incident->events_file, has_second_file ? " and " : "",
                 has_second_file ? incident->pods_file : "", begin);
    import_print(
        job->summary,
        "%s: %zu event%s; the incident takes %s from %s\n"
        "%zu step%s replayed, %zu probe%s compared, %zu time%s estimated\n",
        incident->events_file, incident->event_count, import_plural(incident->event_count),
        import_lua_duration(job, (incident->end_s - incident->begin_s - INCIDENT_LEAD_S) * 1000),
        import_time_text(job, incident->begin_s + INCIDENT_LEAD_S), tally->call_count,
        import_plural(tally->call_count), tally->compared_count,
        import_plural(tally->compared_count), tally->estimated_count,
        import_plural(tally->estimated_count));
}

void incident_write(struct incident *incident)
{
    struct import_job *job = incident->job;
    const struct tally tally = count_steps(incident);
    const struct incident_member *first = incident->members.items[0];
    const char *application = import_application(job, first->workload->base.name);
    if (tally.call_count == 0) {
        (void)import_fail(job, (struct import_place){incident->events_file, 0},
                          "no event stops, starts or cuts off a pod of %s, so there is nothing to "
                          "replay; --select, --container, --since and --until choose other events",
                          first->workload->base.name);
        return;
    }
    struct import_declaration declaration = {
        .subject = application,
        .sort = "incident",
        .about = import_format(job, "What happened to %s from %s on.", application,
                               import_time_text(job, incident->begin_s + INCIDENT_LEAD_S)),
        .params_more = ", after = \"1m\"",
        .span_s = incident->end_s - incident->begin_s,
    };
    memcpy(declaration.node_counts, incident->initial_counts, sizeof declaration.node_counts);
    for (size_t index = 0; index < incident->nodes.count; index += 1) {
        const struct incident_member *member = incident->nodes.items[index];
        if (member->is_initial) {
            import_add_node(member->workload->setup, member->node_id, member->name, member->role);
        }
    }
    import_write_setups(job, &incident->setups, &declaration);
    note_assumptions(job, &tally);
    if (tally.compared_count > 0) {
        demote_warnings(job);
    }
    write_heads(incident, &tally);
    import_write_notes(job, job->scenario);
    write_nodes(incident);
    import_write_notes(job, job->summary);
    if (tally.compared_count > 0) {
        write_probes(incident);
    }
    write_options(incident);
    import_print(job->scenario, "\n");
    import_lua_begin(job, &declaration);
    import_print(job->scenario,
                 "    c:every(c.params.every, function() c:flush{ bytes = c.params.bytes } end)\n");
    write_story(incident, &tally);
    import_lua_end(job);
}
