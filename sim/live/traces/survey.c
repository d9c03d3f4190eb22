#include "sim/live/traces/survey.h"

#include <stdlib.h>

#include "sim/base/builder.h"

void trace_survey_init(struct trace_first_pass *survey, struct rp_arena *arena)
{
    *survey = (struct trace_first_pass){.arena = arena};
    rp_table_init(&survey->old_registrations, arena->alloc);
    rp_table_init(&survey->names, arena->alloc);
}

void trace_survey_clear(struct trace_first_pass *survey)
{
    sim_hash_set_clear(&survey->probed, survey->arena->alloc);
    sim_hash_set_clear(&survey->present, survey->arena->alloc);
    rp_table_clear(&survey->old_registrations);
    rp_table_clear(&survey->names);
}

/* ---- Files on the disks ---------------------------------------------------------------------- */

static uint64_t presence_check_key(struct rp_view node, uint64_t incarnation, struct rp_view path,
                                   uint64_t version)
{
    uint64_t words[4] = {rp_table_hash(node), incarnation, rp_table_hash(path), version};
    return rp_table_hash(rp_view_make(words, sizeof words));
}

static void record_presence_check(struct trace_first_pass *survey, struct rp_view node,
                                  uint64_t incarnation, const struct rp_observation *seen)
{
    uint64_t key =
        presence_check_key(node, incarnation, seen->path, sim_replay_version_id(seen->sha256));
    if (sim_hash_set_add(&survey->probed, survey->arena->alloc, key) &&
        seen->kind == RP_SEE_PRESENT) {
        (void)sim_hash_set_add(&survey->present, survey->arena->alloc, key);
    }
}

enum sim_disk trace_survey_lookup_presence(const void *context, struct rp_view node,
                                           uint64_t incarnation, struct rp_view path,
                                           uint64_t version)
{
    const struct trace_first_pass *survey = context;
    uint64_t key = presence_check_key(node, incarnation, path, version);
    if (!sim_hash_set_contains(&survey->probed, key)) {
        return SIM_DISK_UNKNOWN;
    }
    return sim_hash_set_contains(&survey->present, key) ? SIM_DISK_HAD : SIM_DISK_LACKED;
}

/* Returns true if a trace shows this file version being written (flushed). Such versions are recorded under an empty
 * node name and incarnation 0. */
static bool is_flush_in_traces(const struct trace_first_pass *survey,
                               const struct pre_trace_registration *registration)
{
    return trace_survey_lookup_presence(survey, rp_view_text(""), 0, registration->path,
                                        sim_replay_version_id(registration->sha256)) !=
           SIM_DISK_UNKNOWN;
}

/* ---- Files that are older than the traces ---------------------------------------------------- */

static void record_old_registration(struct trace_first_pass *survey,
                                    const struct sim_trace_entry *entry)
{
    const struct rp_observation *seen = &entry->seen;
    struct sim_builder key = {0};
    sim_builder_append(&key, rp_view_make(&seen->value, sizeof seen->value));
    sim_builder_append(&key, seen->path);
    struct pre_trace_registration *registration = sim_arena_record(
        survey->arena, &survey->old_registrations, sim_builder_view(&key), sizeof *registration);
    if (registration->stamp_unix_ns == 0) {
        registration->index = seen->value;
        registration->stamp_unix_ns = entry->stamp_unix_ns;
        registration->path = sim_arena_copy(survey->arena, seen->path);
        registration->sha256 = sim_arena_copy(survey->arena, seen->sha256);
        registration->origin = sim_arena_copy(survey->arena, seen->peer_id);
    }
    sim_builder_clear(&key);
}

static int compare_registrations(const void *left_pointer, const void *right_pointer)
{
    const struct pre_trace_registration *const *left = left_pointer, *const *right = right_pointer;
    if ((*left)->index != (*right)->index) {
        return (*left)->index < (*right)->index ? -1 : 1;
    }
    return rp_view_compare((*left)->path, (*right)->path);
}

const struct pre_trace_registration **
trace_survey_old_registrations(const struct trace_first_pass *survey, size_t *count_out)
{
    size_t cursor = 0, count = 0;
    const struct pre_trace_registration **list = (const struct pre_trace_registration **)sim_calloc(
        rp_table_count(&survey->old_registrations) + 1, sizeof(void *));
    for (const struct pre_trace_registration *registration;
         (registration = rp_table_next(&survey->old_registrations, &cursor)) != NULL;) {
        if (!is_flush_in_traces(survey, registration)) {
            list[count++] = registration;
        }
    }
    qsort((void *)list, count, sizeof(const struct pre_trace_registration *),
          compare_registrations);
    *count_out = count;
    return list;
}

/* ---- Lines --------------------------------------------------------------------------------------- */

void trace_survey_add_entry(struct trace_first_pass *survey, const struct sim_trace_entry *entry,
                            uint64_t incarnation, rp_time_ns first_ns)
{
    const struct rp_observation *seen = &entry->seen;
    if (!entry->is_observation) {
        if (rp_view_is(entry->mark, "lost")) {
            char digits[24];
            snprintf(digits, sizeof digits, "%.*s", (int)entry->text.length_bytes,
                     entry->text.bytes);
            survey->lost_lines += strtoull(digits, NULL, 10);
        }
        return;
    }
    switch (seen->kind) {
    case RP_SEE_PRESENT:
    case RP_SEE_ABSENT:
    case RP_SEE_PUBLISHED:
        record_presence_check(survey, entry->node, incarnation, seen);
        if (seen->kind == RP_SEE_PUBLISHED && seen->value == 1) {
            record_presence_check(survey, rp_view_text(""), 0, seen);
        }
        break;
    case RP_SEE_ACK:
        if (seen->peer_id.length_bytes != 0) {
            (void)sim_arena_intern(survey->arena, &survey->names, seen->peer_id);
        }
        break;
    case RP_SEE_FILE_REGISTERED:
        if (entry->stamp_unix_ns > 0 && (rp_time_ns)entry->stamp_unix_ns < first_ns) {
            record_old_registration(survey, entry);
        }
        break;
    default: break;
    }
}
