#include "sim/live/traces/survey.h"

#include <stdlib.h>

#include "protocol/base/panic.h"

void lag_survey_init(struct lag_survey *survey, const struct rp_alloc *alloc)
{
    *survey = (struct lag_survey){.alloc = alloc};
    rp_table_init(&survey->formers, alloc);
    rp_table_init(&survey->names, alloc);
}

static void free_table(struct lag_survey *survey, struct rp_table *table)
{
    size_t cursor = 0;
    for (void *value; (value = rp_table_next(table, &cursor)) != NULL;) {
        rp_release(survey->alloc, value);
    }
    rp_table_clear(table);
}

void lag_survey_clear(struct lag_survey *survey)
{
    free(survey->looks);
    free_table(survey, &survey->formers);
    free_table(survey, &survey->names);
    *survey = (struct lag_survey){.alloc = survey->alloc};
}

/* ---- What was found ---------------------------------------------------------------------------- */

static uint64_t look_key(struct rp_view node, uint64_t life, struct rp_view path, uint64_t version)
{
    uint64_t words[4] = {rp_table_hash(node), life, rp_table_hash(path), version};
    return rp_table_hash(rp_view_make(words, sizeof words)) | 2; /* never 0 */
}

/* Its place, or that where it belongs. */
static uint64_t *find_look(const struct lag_survey *survey, uint64_t key)
{
    size_t at = (size_t)(key >> 2) & (survey->look_max - 1);
    while (survey->looks[at] != 0 && (survey->looks[at] | 1) != (key | 1)) {
        at = (at + 1) & (survey->look_max - 1);
    }
    return &survey->looks[at];
}

static void grow_looks(struct lag_survey *survey)
{
    uint64_t *former = survey->looks;
    size_t former_max = survey->look_max;
    survey->look_max = former_max == 0 ? 1024 : former_max * 2;
    survey->looks = calloc(survey->look_max, sizeof *survey->looks);
    RP_ASSERT(survey->looks != NULL);
    for (size_t row = 0; row < former_max; row += 1) {
        if (former[row] != 0) {
            *find_look(survey, former[row]) = former[row];
        }
    }
    free(former);
}

static void note_look(struct lag_survey *survey, struct rp_view node, uint64_t life,
                      const struct rp_observation *seen)
{
    if (survey->look_count * 2 >= survey->look_max) {
        grow_looks(survey);
    }
    uint64_t key = look_key(node, life, seen->path, sim_replay_version(seen->sha256));
    uint64_t *place = find_look(survey, key);
    if (*place == 0) {
        *place = (key & ~UINT64_C(1)) | (seen->kind == RP_SEE_PRESENT);
        survey->look_count += 1;
    }
}

enum sim_disk lag_survey_look(const void *context, struct rp_view node, uint64_t life,
                              struct rp_view path, uint64_t version)
{
    const struct lag_survey *survey = context;
    uint64_t found =
        survey->look_max == 0 ? 0 : *find_look(survey, look_key(node, life, path, version));
    return found == 0 ? SIM_DISK_UNKNOWN : (found & 1) != 0 ? SIM_DISK_HAD : SIM_DISK_LACKED;
}

/* Nobody's life 0 has the versions that were flushed while traces were written. */
static void note_flushed(struct lag_survey *survey, const struct rp_observation *seen)
{
    if (seen->kind == RP_SEE_PUBLISHED && seen->value == 1) {
        note_look(survey, rp_view_text(""), 0, seen);
    }
}

static bool is_flushed(const struct lag_survey *survey, const struct lag_former *former)
{
    return lag_survey_look(survey, rp_view_text(""), 0, former->path,
                           sim_replay_version(former->sha256)) != SIM_DISK_UNKNOWN;
}

/* ---- Former files ------------------------------------------------------------------------------- */

static struct rp_view append(char **at, struct rp_view text)
{
    char *begin = *at;
    if (text.length_bytes != 0) {
        memcpy(begin, text.bytes, text.length_bytes);
    }
    *at += text.length_bytes;
    return rp_view_make(begin, text.length_bytes);
}

/* The key is the index and the path behind each other. */
static void note_former(struct lag_survey *survey, const struct sim_trace_entry *entry)
{
    const struct rp_observation *seen = &entry->seen;
    size_t key_bytes = sizeof seen->value + seen->path.length_bytes;
    struct lag_former *former =
        rp_allocate_zeroed(survey->alloc, sizeof *former + key_bytes + seen->sha256.length_bytes +
                                              seen->peer_id.length_bytes);
    RP_ASSERT(former != NULL);
    char *text = (char *)(former + 1), *at = text;
    (void)append(&at, rp_view_make(&seen->value, sizeof seen->value));
    *former = (struct lag_former){
        .index = seen->value,
        .stamp_unix_ns = entry->stamp_unix_ns,
        .path = append(&at, seen->path),
        .sha256 = append(&at, seen->sha256),
        .origin = append(&at, seen->peer_id),
    };
    struct rp_view key = rp_view_make(text, key_bytes);
    if (rp_table_get(&survey->formers, key) != NULL) {
        rp_release(survey->alloc, former);
    } else {
        RP_ASSERT(rp_table_put(&survey->formers, key, former, NULL) == 0);
    }
}

static int order_of_formers(const void *left_pointer, const void *right_pointer)
{
    const struct lag_former *const *left = left_pointer, *const *right = right_pointer;
    if ((*left)->index != (*right)->index) {
        return (*left)->index < (*right)->index ? -1 : 1;
    }
    return rp_view_compare((*left)->path, (*right)->path);
}

const struct lag_former **lag_survey_formers(const struct lag_survey *survey,
                                             bool (*is_before)(const void *context,
                                                               const struct lag_former *former),
                                             const void *context, size_t *count_out)
{
    size_t cursor = 0, count = 0;
    const struct lag_former **list =
        calloc(rp_table_count(&survey->formers) + 1, sizeof(const struct lag_former *));
    RP_ASSERT(list != NULL);
    for (const struct lag_former *former;
         (former = rp_table_next(&survey->formers, &cursor)) != NULL;) {
        if (!is_flushed(survey, former) && is_before(context, former)) {
            list[count++] = former;
        }
    }
    qsort((void *)list, count, sizeof(const struct lag_former *), order_of_formers);
    *count_out = count;
    return list;
}

/* ---- Lines --------------------------------------------------------------------------------------- */

static void note_name(struct lag_survey *survey, struct rp_view name)
{
    if (name.length_bytes == 0 || rp_table_get(&survey->names, name) != NULL) {
        return;
    }
    char *text = rp_allocate_zeroed(survey->alloc, name.length_bytes + 1);
    RP_ASSERT(text != NULL);
    memcpy(text, name.bytes, name.length_bytes);
    RP_ASSERT(rp_table_put(&survey->names, rp_view_make(text, name.length_bytes), text, NULL) == 0);
}

void lag_survey_see(struct lag_survey *survey, const struct sim_trace_entry *entry, uint64_t life,
                    rp_time_ns first_ns)
{
    const struct rp_observation *seen = &entry->seen;
    if (!entry->is_observation) {
        if (rp_view_equal(entry->mark, rp_view_text("lost"))) {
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
        note_look(survey, entry->node, life, seen);
        note_flushed(survey, seen);
        break;
    case RP_SEE_ACK: note_name(survey, seen->peer_id); break;
    case RP_SEE_FILE_REGISTERED:
        if (entry->stamp_unix_ns > 0 && (rp_time_ns)entry->stamp_unix_ns < first_ns) {
            note_former(survey, entry);
        }
        break;
    default: break;
    }
}
