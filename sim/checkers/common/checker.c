#include "sim/checkers/common/checker.h"

#include <stdarg.h>
#include <stdio.h>

#include "sim/checkers/common/room.h"
#include "sim/cluster/world_state.h"
#include "sim/result/subjects.h"
#include "sim/truth/service.h"

/* ---- Verdicts --------------------------------------------------------------------------------- */

static const char *process_state_name(const struct check_process *process)
{
    if (!process->is_open) {
        return "down";
    }
    if (process->is_stopping || process->is_stop_asked) {
        return "stopping";
    }
    if (process->is_ready) {
        return "ready";
    }
    if (process->is_walked) {
        return "walk-done";
    }
    return process->observed[RP_SEE_WALK_BEGIN].count != 0 ? "walking" : "starting";
}

/* The checkers do not know the log and the files of a node on another cluster's volume. */
static bool is_judged(const struct check_pod *pod, enum sim_property property)
{
    static const bool IS_JUDGED_IF_FOREIGN[SIM_PROPERTY_COUNT] = {
        [SIM_PROP_OWN_FOLDER] = true,         [SIM_PROP_CONSENSUS_AUTHENTICATED] = true,
        [SIM_PROP_AUTH_BEFORE_EFFECT] = true, [SIM_PROP_MAC_BINDS_ALL] = true,
        [SIM_PROP_NO_REPLAY] = true,          [SIM_PROP_FRESHNESS_WINDOW] = true,
        [SIM_PROP_UNIFORM_REFUSAL] = true,    [SIM_PROP_FAIL_CLOSED_START] = true,
        [SIM_PROP_BOUNDED_ALLOCATION] = true, [SIM_PROP_STOPS_IN_TIME] = true,
        [SIM_PROP_NO_LEAKS] = true,           [SIM_PROP_MEMORY_SAFE] = true,
    };
    return !pod->checks->is_disabled[property] &&
           (IS_JUDGED_IF_FOREIGN[property] || !sim_pod_is_foreign(pod->pod));
}

/* Takes the arguments of a conversion such as "%llu". Returns the text of a "%.*s", and otherwise an empty one. */
static struct rp_view take_arguments(const char *conversion, va_list *arguments)
{
    const char type = conversion[strlen(conversion) - 1];
    const int precision = strchr(conversion, '*') != NULL ? va_arg(*arguments, int) : 0;
    RP_ASSERT(strchr("%sfgcdux", type) != NULL);
    /* NOLINTBEGIN(bugprone-branch-clone): the branches skip arguments of different types. */
    if (type == 's') {
        return rp_view_make(va_arg(*arguments, const char *), (size_t)precision);
    } else if (type == 'f' || type == 'g') {
        (void)va_arg(*arguments, double);
    } else if (strstr(conversion, "ll") != NULL) {
        (void)va_arg(*arguments, unsigned long long);
    } else if (strpbrk(conversion, "lz") != NULL) {
        (void)va_arg(*arguments, size_t);
    } else if (type != '%') {
        (void)va_arg(*arguments, unsigned);
    }
    /* NOLINTEND(bugprone-branch-clone) */
    return rp_view_text("");
}

void check_format_detail(char detail_out[CHECK_DETAIL_BYTES], struct sim_mentions *mentions,
                         struct sim_world *world, const char *format, va_list arguments)
{
    struct sim_builder text = {0};
    va_list rest, own;
    va_copy(rest, arguments);
    for (const char *at; (at = strchr(format, '%')) != NULL;) {
        char conversion[16];
        const size_t length = strspn(at + 1, "0123456789.+- #*lz") + 2;
        (void)snprintf(conversion, sizeof conversion, "%.*s", (int)length, at);
        sim_builder_append(&text, rp_view_make(format, (size_t)(at - format)));
        format = at + length;
        va_copy(own, rest);
        const struct rp_view mention = take_arguments(conversion, &rest);
        const char *pod_name = sim_service_pod_name(sim_world_named(world, mention));
        sim_mentions_add(mentions, mention);
        if (pod_name != NULL) {
            sim_builder_text(&text, pod_name);
        } else {
#pragma GCC diagnostic ignored "-Wformat-nonliteral" /* It is part of a format that was checked. */
            sim_builder_vformat(&text, conversion, own);
        }
        va_end(own);
    }
    va_end(rest);
    sim_builder_text(&text, format);
    (void)snprintf(detail_out, CHECK_DETAIL_BYTES, "%s", text.bytes);
    sim_builder_clear(&text);
}

/* Without a `release`, the violation counts against that of the pod's latest process. */
__attribute__((format(printf, 5, 0))) static void
report(struct check_pod *pod, const enum rp_release *release, enum sim_property property,
       const char *what, const char *format, va_list arguments)
{
    pod->checks->world->replay_count += property == SIM_PROP_NO_REPLAY;
    if (!is_judged(pod, property)) {
        return;
    }
    char detail[CHECK_DETAIL_BYTES];
    char place[128];
    struct sim_mentions mentions = {0};
    check_format_detail(detail, &mentions, pod->checks->world, format, arguments);
    if (pod->checks->handled != NULL) {
        sim_mentions_add_observation(&mentions, pod->checks->handled);
    }
    if (property == SIM_PROP_CONVERGES || property == SIM_PROP_STAYS_COMPLETE) {
        sim_pod_explain_disk_shortage(pod->pod, detail, sizeof detail);
    } else if (property == SIM_PROP_LAST_COPY) {
        sim_room_explain_all(pod->checks->world, detail, sizeof detail);
    }
    const struct rp_view role = sim_pod_role(pod->pod);
    (void)snprintf(place, sizeof place, "%.*s/%s/%s", CHECK_TEXT(role),
                   process_state_name(&pod->process), what);
    if (release == NULL) {
        sim_world_violate(pod->checks->world, sim_property_name(property), pod->pod, place, detail,
                          &mentions);
    } else {
        sim_world_violate_as(pod->checks->world, sim_property_name(property), pod->pod, *release,
                             place, detail, &mentions);
    }
}

void check_violate(struct check_pod *pod, enum sim_property property, const char *what,
                   const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    report(pod, NULL, property, what, format, arguments);
    va_end(arguments);
}

void check_require(struct check_pod *pod, enum sim_property property, bool holds, const char *what,
                   const char *format, ...)
{
    check_reached(pod, property);
    if (!holds) {
        va_list arguments;
        va_start(arguments, format);
        report(pod, NULL, property, what, format, arguments);
        va_end(arguments);
    }
}

void check_violate_as(struct check_pod *pod, enum rp_release release, enum sim_property property,
                      const char *what, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    report(pod, &release, property, what, format, arguments);
    va_end(arguments);
}

/* ---- Helpers --------------------------------------------------------------------------------- */

void *check_record(struct rp_table *table, const struct rp_alloc *alloc, struct rp_view key,
                   size_t size_bytes)
{
    struct rp_view *record = rp_table_get(table, key);
    if (record == NULL) {
        record = sim_allocate(alloc, size_bytes + key.length_bytes);
        uint8_t *copy = (uint8_t *)record + size_bytes;
        *record = rp_view_place(&copy, key);
        table->alloc = alloc;
        sim_table_put(table, *record, record);
    }
    return record;
}

void check_forget(struct rp_table *table, struct rp_view key)
{
    void *record = rp_table_remove(table, key);
    if (record != NULL) {
        rp_release(table->alloc, record);
    }
}

void check_forget_all(struct rp_table *table)
{
    size_t cursor = 0;
    void *record;
    while ((record = rp_table_next(table, &cursor)) != NULL) {
        rp_release(table->alloc, record);
    }
    if (table->alloc != NULL) {
        rp_table_clear(table);
    }
}

const struct rp_file_entry *check_files_next(struct check_files *files)
{
    if (files->manifest != NULL && (files->count == 0 || files->next_index == CHECK_PAGE_MAX)) {
        struct rp_view cursor =
            files->count == 0 ? rp_view_make(NULL, 0) : files->page[CHECK_PAGE_MAX - 1]->path;
        files->count = rp_manifest_page(files->manifest, cursor, files->page, CHECK_PAGE_MAX);
        files->next_index = 0;
        for (size_t row = 0; row < files->count; row += 1) {
            rp_file_entry_release(files->page[row]); /* The manifest keeps its own reference. */
        }
    }
    return files->next_index < files->count ? files->page[files->next_index++] : NULL;
}

uint8_t check_marks_get(const struct check_pod *pod, const struct check_marks *marks,
                        struct rp_view path)
{
    uint32_t number = check_path_number(pod, path);
    return number < marks->max ? marks->bytes[number] : 0;
}

void check_marks_set(struct check_pod *pod, struct check_marks *marks, struct rp_view path,
                     uint8_t byte)
{
    size_t number = check_path_number(pod, path);
    if (byte != 0 || number < marks->max) {
        marks->bytes =
            sim_dense_reserve(&pod->memory.alloc, marks->bytes, &marks->max, number + 1, 1);
        marks->bytes[number] = byte;
    }
}

rp_time_ns check_now(const struct sim_checks *checks)
{
    return sim_world_true_now(checks->world);
}

rp_time_ns check_clock(const struct check_pod *pod)
{
    return sim_pod_clock_ns(pod->pod) - sim_pod_frozen_ns(pod->pod);
}

rp_time_ns check_elapsed(const struct check_pod *pod, rp_time_ns began_ns)
{
    rp_time_ns now_ns = check_clock(pod);
    return now_ns > began_ns ? now_ns - began_ns : 0;
}

bool check_is_current(const struct check_pod *pod)
{
    return sim_pod_release(pod->pod) == RP_RELEASE_CURRENT;
}

bool check_are_all_current(const struct check_pod *pod)
{
    return pod->checks->releases == 1U << RP_RELEASE_CURRENT;
}

bool check_is_first_callback(const struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth *truth = CHECK_TRUTH(pod);
    return sim_truth_is_from(truth, pod->pod) && seen->value == sim_truth_last_index(truth);
}

bool check_all_releases(const struct check_pod *pod, bool (*behaves)(const struct rp_traits *))
{
    RP_FOR_EACH_RELEASE (release) {
        if ((pod->checks->releases & 1U << release) != 0 &&
            !behaves(sim_world_traits(pod->checks->world, release))) {
            return false;
        }
    }
    return true;
}

const struct rp_traits *check_traits(const struct check_pod *pod)
{
    return sim_world_traits(pod->checks->world, sim_pod_release(pod->pod));
}

int64_t check_tolerance_s(const struct check_pod *pod)
{
    const uint32_t set_s = check_traits(pod)->limits.freshness_s;
    return set_s < RP_MAC_TOLERANCE_S ? set_s : CHECK_TOLERANCE_S;
}

const struct rp_manifest *check_manifest_of(struct check_pod *pod)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    return node == NULL ? NULL : rp_node_manifest(node);
}

const struct rp_file_entry *check_entry(struct check_pod *pod, struct rp_view path)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    return manifest == NULL ? NULL : rp_manifest_file(manifest, path);
}

bool check_has_catchup(const struct check_pod *pod)
{
    return pod->config->is_replication_enabled && pod->config->is_replication_catchup_enabled;
}

struct fault_disk_spec check_disk_faults(const struct check_pod *pod)
{
    return sim_store_faults(sim_pod_store(pod->pod));
}

bool check_has_disk_fault(const struct check_pod *pod)
{
    const struct fault_disk_spec faults = check_disk_faults(pod);
    return faults.stat_error != 0 || faults.read_error != 0 || fault_disk_is_delayed(&faults);
}

const struct sim_content *check_stored(const struct check_pod *pod, struct rp_view path)
{
    return sim_store_content(sim_pod_store(pod->pod), path);
}

const struct sim_version *check_stored_version(const struct check_pod *pod, struct rp_view path)
{
    return CHECK_SHOWN(pod, path, check_stored(pod, path));
}

const struct sim_truth_file *check_committed(const struct check_pod *pod, struct rp_view path)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, path);
    return file != NULL && file->is_registered ? file : NULL;
}

bool check_is_committed(const struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_truth_file *file = check_committed(pod, version->path);
    return file != NULL && file->version == version;
}

const struct sim_truth_file *check_next_missing(const struct check_pod *pod, size_t *place)
{
    return sim_truth_next_missing(CHECK_TRUTH(pod), pod->pod, place);
}

size_t check_list_missing_files(const struct check_pod *pod,
                                const struct sim_truth_file **files_out, size_t max)
{
    size_t count = 0, place = 0;
    while (count < max && (files_out[count] = check_next_missing(pod, &place)) != NULL) {
        count += 1;
    }
    return count;
}

struct check_pod *check_pod_by_number(const struct sim_checks *checks, uint64_t number)
{
    return sim_dense_get(&checks->pod_by_number, number);
}

struct check_pod *check_pod_of(const struct check_pod *pod, const struct sim_pod *other)
{
    return other == NULL ? NULL : check_pod_by_number(pod->checks, sim_pod_number(other));
}

void check_switched_on(struct check_pod *pod, bool is_on, const char *work, const char *key)
{
    /* A killed node reports its cancelled calls while it is freed. */
    check_require(pod, SIM_PROP_STAYS_OFF, is_on || !pod->process.is_open, key,
                  "the node %s, although %s disables that", work, key);
}
