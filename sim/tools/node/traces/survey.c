#include "sim/tools/node/traces/survey.h"

#include <stdio.h>
#include <stdlib.h>

#include "sim/base/builder.h"

/* The versions that traced nodes wrote (flushed) are recorded like checks by a node of this name. */
#define FLUSHES rp_view_text("")

void trace_survey_init(struct trace_survey *survey, struct rp_arena *arena)
{
    *survey = (struct trace_survey){.arena = arena};
    rp_table_init(&survey->old_registrations, arena->alloc);
    rp_table_init(&survey->names, arena->alloc);
}

/* ---- Files on the disks ---------------------------------------------------------------------- */

static uint64_t presence_check_key(struct rp_view node, uint64_t incarnation, struct rp_view path,
                                   uint64_t version)
{
    uint64_t words[4] = {rp_table_hash(node), incarnation, rp_table_hash(path), version};
    return rp_table_hash(rp_view_make(words, sizeof words));
}

static void record_presence_check(struct trace_survey *survey, struct rp_view node,
                                  uint64_t incarnation, const struct rp_observation *seen)
{
    uint64_t key = presence_check_key(node, incarnation, seen->path, rp_table_hash(seen->sha256));
    if (sim_hash_set_add(&survey->probed, survey->arena->alloc, key) &&
        seen->kind == RP_SEE_PRESENT) {
        (void)sim_hash_set_add(&survey->present, survey->arena->alloc, key);
    }
}

enum sim_disk trace_survey_first_check(const struct trace_survey *survey, struct rp_view node,
                                       uint64_t incarnation, struct rp_view path, uint64_t version)
{
    uint64_t key = presence_check_key(node, incarnation, path, version);
    if (!sim_hash_set_contains(&survey->probed, key)) {
        return SIM_DISK_UNKNOWN;
    }
    return sim_hash_set_contains(&survey->present, key) ? SIM_DISK_HAD : SIM_DISK_LACKED;
}

/* ---- Files that are older than the traces ---------------------------------------------------- */

static void record_old_registration(struct trace_survey *survey,
                                    const struct sim_trace_entry *entry)
{
    const struct rp_observation *seen = &entry->seen;
    struct sim_builder key = {0};
    sim_builder_append(&key, rp_view_make(&seen->value, sizeof seen->value));
    sim_builder_append(&key, seen->path);
    struct old_registration *registration = sim_arena_record(
        survey->arena, &survey->old_registrations, sim_builder_view(&key), sizeof *registration);
    if (registration->stamp_unix_ns == 0) {
        registration->stamp_unix_ns = entry->stamp_unix_ns;
        registration->seen =
            (struct rp_observation){.kind = seen->kind,
                                    .value = seen->value,
                                    .path = sim_arena_copy(survey->arena, seen->path),
                                    .sha256 = sim_arena_copy(survey->arena, seen->sha256),
                                    .peer_id = sim_arena_copy(survey->arena, seen->peer_id)};
    }
    sim_builder_clear(&key);
}

static int compare_registrations(const void *left_pointer, const void *right_pointer)
{
    const struct old_registration *const *left = left_pointer, *const *right = right_pointer;
    if ((*left)->seen.value != (*right)->seen.value) {
        return (*left)->seen.value < (*right)->seen.value ? -1 : 1;
    }
    return rp_view_compare((*left)->seen.path, (*right)->seen.path);
}

const struct old_registration **trace_survey_old_registrations(const struct trace_survey *survey)
{
    size_t cursor = 0, count = 0;
    const struct old_registration *old = NULL;
    const struct old_registration **list = (const struct old_registration **)sim_arena_allocate(
        survey->arena, (rp_table_count(&survey->old_registrations) + 1) * sizeof(void *));
    while ((old = rp_table_next(&survey->old_registrations, &cursor)) != NULL) {
        if (trace_survey_first_check(survey, FLUSHES, 0, old->seen.path,
                                     rp_table_hash(old->seen.sha256)) == SIM_DISK_UNKNOWN) {
            list[count++] = old;
        }
    }
    qsort((void *)list, count, sizeof(void *), compare_registrations);
    return list;
}

/* ---- Lines --------------------------------------------------------------------------------------- */

void trace_survey_add_entry(struct trace_survey *survey, const struct sim_trace_entry *entry,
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
            record_presence_check(survey, FLUSHES, 0, seen);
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
