#include "sim/tools/node/node_drill.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/statvfs.h>

#include "fault/clock.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/engine/rng.h"

struct node_drill {
    const struct script_drill *script;
    const struct rp_config *config;
    struct node_trace *trace;
    struct rp_ports ports; /* borrowed from the process */
    struct fault_disk *disk;
    struct fault_clock *clock;
    struct fault_hostile *hostile;
    struct sim_rng disk_random, hostile_random;
    struct rp_timer timer;
    rp_time_ns begin_ns;
    size_t next_step;
    bool is_over, has_clock_fault;
    enum fault_hostile_kind hostile_kind;
    rp_time_ns stuck_until_ns, hostile_until_ns; /* relative to begin_ns, or RP_TIME_NEVER */
};

/* ---- Logging --------------------------------------------------------------------------------- */

__attribute__((format(printf, 3, 4))) static void
write_log(const struct node_drill *drill, enum rp_log_level level, const char *format, ...)
{
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    drill->ports.log.write(drill->ports.log.state, level, rp_view_text(text));
}

/* Records the start or end of a fault in the log and in the trace. */
static void record_fault(const struct node_drill *drill, struct sim_fault_record fault,
                         const char *what)
{
    bool is_begin =
        !fault.is_end && (fault.setting_count == 0 || fault.settings[0].value.length_bytes != 0);
    write_log(drill, RP_LOG_WARN, "fault %s: %.350s", is_begin ? "begins" : "ends", what);
    fault.text = rp_view_text(what);
    node_trace_add_fault(drill->trace, &fault);
}

/* ---- Disk -------------------------------------------------------------------------------------- */

static uint64_t filesystem_free_bytes(const struct node_drill *drill)
{
    struct statvfs found;
    return statvfs(drill->config->storage_local_path, &found) == 0
               ? (uint64_t)found.f_bavail * found.f_frsize
               : UINT64_MAX;
}

static void change_disk_fault(struct node_drill *drill, enum fault_disk_kind kind, bool is_set,
                              uint64_t value, const char *what)
{
    struct fault_disk_spec spec = *fault_disk_spec(drill->disk);
    uint64_t free_bytes = filesystem_free_bytes(drill);
    bool was_set = fault_disk_has(&spec, kind);
    if (spec.has_free_bytes) {
        spec.free_bytes = fault_disk_left(drill->disk, free_bytes);
    }
    /* A new disk stall starts now, even if its duration equals that of the previous stall. */
    if (kind == FAULT_DISK_STUCK) {
        spec.stuck_ns = 0;
        fault_disk_set(drill->disk, &spec, free_bytes);
    }
    fault_disk_change(&spec, kind, is_set, value);
    fault_disk_set(drill->disk, &spec, free_bytes);
    const struct fault_disk_row *row = &fault_disk_rows[kind];
    struct sim_fault_record fault = {SIM_FAULT_DISK, .is_end = fault_disk_is_healthy(&spec)};
    struct sim_fault_settings storage;
    if (fault_disk_has(&spec, kind)) {
        sim_fault_set_value(&fault, &storage, row->key, row->value, value);
        record_fault(drill, fault, what);
    } else if (was_set) {
        sim_fault_unset(&fault, &storage, row->key);
        record_fault(drill, fault, what);
    }
}

static void end_disk_fault(struct node_drill *drill, enum fault_disk_kind kind)
{
    char what[40];
    (void)snprintf(what, sizeof what, "disk %s", fault_disk_rows[kind].key);
    change_disk_fault(drill, kind, false, 0, what);
}

static void repair_disk(struct node_drill *drill)
{
    for (int kind = 0; kind < FAULT_DISK_COUNT; kind += 1) {
        if (fault_disk_has(fault_disk_spec(drill->disk), (enum fault_disk_kind)kind)) {
            end_disk_fault(drill, (enum fault_disk_kind)kind);
        }
    }
    drill->stuck_until_ns = RP_TIME_NEVER;
}

static void apply_disk_fault_step(struct node_drill *drill, const struct script_drill_step *step)
{
    if (step->is_right) {
        repair_disk(drill);
        return;
    }
    if (step->disk.kind == FAULT_DISK_STUCK) {
        bool is_stuck = step->disk.is_set && step->disk.value != 0;
        drill->stuck_until_ns = is_stuck ? step->at_ns + step->disk.value : RP_TIME_NEVER;
    }
    change_disk_fault(drill, step->disk.kind, step->disk.is_set, step->disk.value, step->text);
}

/* ---- Clock ------------------------------------------------------------------------------------- */

/* Resets the wall clock. The monotonic clock keeps its accumulated drift, because it must not jump. */
static void repair_clock(struct node_drill *drill)
{
    const struct rp_clock_port *faulty = fault_clock_port(drill->clock),
                               *real = &drill->ports.clock;
    if (drill->has_clock_fault) {
        fault_clock_set_drift(drill->clock, 0);
        fault_clock_set_skew(drill->clock, 0);
        fault_clock_jump(drill->clock,
                         real->wall_unix_ns(real->state) - faulty->wall_unix_ns(faulty->state));
        record_fault(drill, (struct sim_fault_record){SIM_FAULT_CLOCK, .is_end = true}, "clock");
    }
    drill->has_clock_fault = false;
}

static void apply_clock_fault_step(struct node_drill *drill, const struct script_drill_step *step)
{
    if (step->is_right) {
        repair_clock(drill);
        return;
    }
    if (step->clock.has_skew) {
        fault_clock_set_skew(drill->clock, step->clock.skew_ns);
    }
    if (step->clock.has_drift) {
        fault_clock_set_drift(drill->clock, step->clock.drift_ppm);
    }
    fault_clock_jump(drill->clock, step->clock.jump_ns);
    drill->has_clock_fault = true;
    record_fault(drill, (struct sim_fault_record){.kind = SIM_FAULT_CLOCK}, step->text);
}

/* ---- Hostile responses ----------------------------------------------------------------------- */

static void end_hostile_peer_fault(struct node_drill *drill)
{
    if (drill->hostile_kind != FAULT_HOSTILE_NONE) {
        char what[80];
        (void)snprintf(what, sizeof what, "hostile %s", fault_hostile_name(drill->hostile_kind));
        fault_hostile_set(drill->hostile, NULL);
        record_fault(drill, (struct sim_fault_record){SIM_FAULT_HOSTILE, .is_end = true}, what);
    }
    drill->hostile_kind = FAULT_HOSTILE_NONE;
    drill->hostile_until_ns = RP_TIME_NEVER;
}

static bool is_target_path(void *context, struct rp_view path)
{
    const struct script_drill_step *step = context;
    for (size_t row = 0; row < step->path_count; row += 1) {
        if (rp_view_is(path, step->paths[row])) {
            return true;
        }
    }
    return false;
}

static void apply_hostile_peer_step(struct node_drill *drill, const struct script_drill_step *step)
{
    end_hostile_peer_fault(drill);
    if (step->is_right) {
        return;
    }
    struct fault_hostile_spec spec = step->hostile;
    if (step->paths != NULL) {
        spec.context = (void *)(uintptr_t)step;
        spec.matches = is_target_path;
    }
    fault_hostile_set(drill->hostile, &spec);
    drill->hostile_kind = spec.kind;
    if (step->hostile_ns != 0) {
        drill->hostile_until_ns = step->at_ns + step->hostile_ns;
    }
    record_fault(drill, (struct sim_fault_record){.kind = SIM_FAULT_HOSTILE}, step->text);
}

/* ---- Time -------------------------------------------------------------------------------------- */

static bool step_applies_to_this_node(const struct node_drill *drill,
                                      const struct script_drill_step *step)
{
    return step->node == NULL || strcmp(step->node, drill->config->node_id) == 0;
}

static rp_time_ns next_action_time_ns(const struct node_drill *drill)
{
    const struct script_drill *script = drill->script;
    rp_time_ns due_ns = drill->next_step < script->step_count
                            ? script->steps[drill->next_step].at_ns
                            : script->end_ns;
    due_ns = drill->stuck_until_ns < due_ns ? drill->stuck_until_ns : due_ns;
    return drill->hostile_until_ns < due_ns ? drill->hostile_until_ns : due_ns;
}

static void apply_step(struct node_drill *drill, const struct script_drill_step *step)
{
    switch (step->kind) {
    case SCRIPT_DRILL_DISK: apply_disk_fault_step(drill, step); break;
    case SCRIPT_DRILL_CLOCK: apply_clock_fault_step(drill, step); break;
    case SCRIPT_DRILL_HOSTILE: apply_hostile_peer_step(drill, step); break;
    }
}

/* Performs the earliest due action: a scripted step or the expiry of a fault. At equal times, the expiry comes
 * first. */
static void run_next_due_action(struct node_drill *drill)
{
    const struct script_drill *script = drill->script;
    rp_time_ns due_ns = next_action_time_ns(drill);
    if (drill->stuck_until_ns == due_ns) {
        drill->stuck_until_ns = RP_TIME_NEVER;
        end_disk_fault(drill, FAULT_DISK_STUCK);
    } else if (drill->hostile_until_ns == due_ns) {
        end_hostile_peer_fault(drill);
    } else if (drill->next_step < script->step_count) {
        const struct script_drill_step *step = &script->steps[drill->next_step++];
        if (step_applies_to_this_node(drill, step)) {
            apply_step(drill, step);
        }
    } else {
        drill->is_over = true;
        repair_disk(drill);
        repair_clock(drill);
        end_hostile_peer_fault(drill);
        write_log(drill, RP_LOG_INFO, "the drill has finished");
    }
}

static void on_drill_timer(void *context)
{
    struct node_drill *drill = context;
    const struct rp_clock_port *clock = &drill->ports.clock;
    while (!drill->is_over &&
           next_action_time_ns(drill) <= clock->now_ns(clock->state) - drill->begin_ns) {
        run_next_due_action(drill);
    }
    if (!drill->is_over) {
        clock->arm(clock->state, &drill->timer, drill->begin_ns + next_action_time_ns(drill));
    }
}

/* ---- Start and end --------------------------------------------------------------------------- */

static void install_fault_decorators(struct node_drill *drill, enum rp_release release,
                                     struct rp_ports *ports)
{
    const struct rp_alloc *alloc = sim_libc_alloc();
    const struct fault_disk_params disk = {
        .alloc = alloc,
        .store = ports->store,
        .clock = ports->clock,
        .random = sim_rng_port(&drill->disk_random),
    };
    const struct fault_hostile_params hostile = {
        .alloc = alloc,
        .net = ports->net,
        .clock = ports->clock,
        .random = sim_rng_port(&drill->hostile_random),
        .traits = rp_release_traits(release),
    };
    sim_must_succeed(fault_disk_new(&disk, &drill->disk));
    sim_must_succeed(fault_hostile_new(&hostile, &drill->hostile));
    sim_must_succeed(fault_clock_new(alloc, &ports->clock, &drill->clock));
    ports->store = *fault_disk_port(drill->disk);
    ports->net = *fault_hostile_port(drill->hostile);
    ports->clock = *fault_clock_port(drill->clock);
}

#define NAMES_MAX 8 /* node names in one log line */

/* Logs the node names that the fault script targets. A misspelt name would otherwise go unnoticed, since it looks like
 * the name of another node. */
static void log_drill_target_nodes(const struct node_drill *drill)
{
    const struct script_drill *script = drill->script;
    const char *names[NAMES_MAX];
    struct sim_builder text = {0};
    size_t count = 0;
    for (size_t index = 0; index < script->step_count && count < NAMES_MAX; index += 1) {
        const char *node = script->steps[index].node;
        size_t at = 0;
        while (at < count && strcmp(names[at], node) != 0) {
            at += 1;
        }
        if (at == count) {
            names[count++] = node;
            sim_builder_format(&text, "%s%.70s", at == 0 ? "" : ", ", node);
        }
    }
    write_log(drill, RP_LOG_WARN,
              "the drill does not apply to this node: it is for %s%s, and this node is %.300s",
              text.bytes, count == NAMES_MAX ? ", ..." : "", drill->config->node_id);
    sim_builder_clear(&text);
}

static void log_drill_start(const struct node_drill *drill, uint64_t seed)
{
    const struct script_drill *script = drill->script;
    size_t count = 0;
    for (size_t index = 0; index < script->step_count; index += 1) {
        count += step_applies_to_this_node(drill, &script->steps[index]);
    }
    write_log(drill, RP_LOG_WARN,
              "a drill begins: %zu changes for this node in %.6g s, --faults-seed %" PRIu64, count,
              (double)script->end_ns / (double)RP_NS_PER_S, seed);
    if (count == 0 && script->step_count > 0) {
        log_drill_target_nodes(drill);
    }
}

struct node_drill *node_drill_begin(const struct live_node_spec *spec,
                                    const struct rp_config *config, struct node_trace *trace,
                                    struct rp_ports *ports)
{
    struct node_drill *drill = sim_calloc(1, sizeof *drill);
    struct rp_view node_id = rp_view_text(config->node_id);
    drill->script = spec->drill;
    drill->config = config;
    drill->trace = trace;
    drill->ports = *ports;
    drill->stuck_until_ns = drill->hostile_until_ns = RP_TIME_NEVER;
    drill->timer = (struct rp_timer){.fire = on_drill_timer, .context = drill};
    drill->begin_ns = ports->clock.now_ns(ports->clock.state);
    sim_rng_init(&drill->disk_random, spec->drill_seed, "disk", node_id, 0);
    sim_rng_init(&drill->hostile_random, spec->drill_seed, "hostile", node_id, 0);
    install_fault_decorators(drill, spec->host.release, ports);
    log_drill_start(drill, spec->drill_seed);
    on_drill_timer(drill);
    return drill;
}

const struct rp_net_events *node_drill_net_events(struct node_drill *drill,
                                                  const struct rp_net_events *node_events)
{
    return fault_hostile_events(drill->hostile, node_events);
}

void node_drill_end(struct node_drill *drill)
{
    if (drill == NULL) {
        return;
    }
    drill->ports.clock.disarm(drill->ports.clock.state, &drill->timer);
    fault_disk_free(drill->disk);
    fault_hostile_free(drill->hostile);
    fault_clock_free(drill->clock);
    free(drill);
}
