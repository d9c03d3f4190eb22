/* Pairs each group of new runs with the group of old runs to compare it with. Runs are matched by scenario and random
 * seed. Any other difference between them is what the comparison measures. */
#include <stdio.h>
#include <string.h>

#include "reports/lag/many_internal.h"

/* ---- Partners ---------------------------------------------------------------------------------- */

static const char *base_name_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

/* Compares scenario and file name, ignoring folders. Traces of real nodes have no scenario file, so only their scenario
 * name is compared. */
static bool is_same_scenario(const struct many_run_group *left, const struct many_run_group *right)
{
    if (left->is_traced || right->is_traced) {
        return strcmp(left->scenario, right->scenario) == 0;
    }
    return strcmp(left->scenario, right->scenario) == 0 &&
           strcmp(base_name_of(left->path), base_name_of(right->path)) == 0;
}

/* Returns a score for how much two groups differ, which is 0 for equal settings and paths. A changed replisim version
 * or scenario text is ignored, since it affects all candidate groups alike. */
static size_t settings_distance(const struct many_run_group *old, const struct many_run_group *new)
{
    struct many_setting_difference list[MANY_DIFFERENCES_MAX];
    size_t count = many_list_changed_settings(old, new, list);
    size_t sum = strcmp(old->path, new->path) != 0;
    for (size_t i = 0; i < count; i++) {
        bool is_setting = list[i].kind != MANY_FILE && strcmp(list[i].name, "replisim") != 0;
        sum += is_setting ? 2 : 0;
    }
    return sum;
}

int many_find_baseline_group(const struct many_result_set *old, const struct many_run_group *new,
                             const struct many_run_group **partner_out,
                             char note_out[REPORT_NOTE_BYTES])
{
    const struct many_run_group *best = NULL, *rival = NULL;
    size_t least = 0;
    for (size_t i = 0; i < old->group_count; i++) {
        const struct many_run_group *group = &old->groups[i];
        bool is_only = old->group_count == 1 && (group->is_traced || new->is_traced);
        if (!is_only && !is_same_scenario(group, new)) {
            continue;
        }
        size_t here = settings_distance(group, new);
        if (best == NULL || here <= least) {
            rival = best != NULL && here == least ? best : NULL;
            best = group;
            least = here;
        }
    }
    *partner_out = best;
    if (rival == NULL) {
        return REPORT_OK;
    }
    snprintf(note_out, REPORT_NOTE_BYTES,
             "%.60s can be compared with several of the results of --against, such as those "
             "with \"%.100s\" and with \"%.100s\"; name one of them",
             new->scenario, rival->value != NULL ? rival->value : rival->params,
             best->value != NULL ? best->value : best->params);
    return REPORT_ERR_READ;
}

/* ---- No overlap -------------------------------------------------------------------------------- */

static bool has_common_seed(const struct many_result_set *old, const struct many_result_set *new,
                            const struct many_metric_change *change)
{
    size_t old_end = change->old->first_run + change->old->run_count;
    size_t new_end = change->new->first_run + change->new->run_count;
    size_t i = change->old->first_run, j = change->new->first_run;
    while (i < old_end && j < new_end && old->runs[i].seed != new->runs[j].seed) {
        if (old->runs[i].seed < new->runs[j].seed) {
            i++;
        } else {
            j++;
        }
    }
    return i < old_end && j < new_end;
}

/* Formats the group's range of random seeds, such as "1..50". */
static void format_seed_range(const struct many_result_set *set, const struct many_run_group *group,
                              char text_out[48])
{
    const struct many_run *runs = &set->runs[group->first_run];
    unsigned long long first = 0, last = 0;
    if (group->run_count > 0) {
        first = runs[0].seed;
        last = runs[group->run_count - 1].seed;
    }
    snprintf(text_out, 48, first == last ? "%llu" : "%llu..%llu", first, last);
}

static int report_no_common_seeds(const struct many_metric_change *change,
                                  const struct many_result_set *old,
                                  const struct many_result_set *new,
                                  char note_out[REPORT_NOTE_BYTES])
{
    char before[48], now[48];
    format_seed_range(old, change->old, before);
    format_seed_range(new, change->new, now);
    snprintf(note_out, REPORT_NOTE_BYTES,
             "the two sides have no seed in common: %s here, and %s in --against; sweep with "
             "--seeds %s, which is far more sensitive, or compare them with --unpaired",
             now, before, before);
    return REPORT_ERR_READ;
}

int many_check_comparable(const struct many_comparison *comparison,
                          const struct many_result_set *old, const struct many_result_set *new,
                          char note_out[REPORT_NOTE_BYTES])
{
    bool shares_seed = false;
    for (size_t i = 0; i < comparison->count; i++) {
        if (comparison->changes[i].pairs > 0) {
            return REPORT_OK;
        }
        shares_seed = shares_seed || has_common_seed(old, new, &comparison->changes[i]);
    }
    if (comparison->count > 0 && !shares_seed) {
        return report_no_common_seeds(&comparison->changes[0], old, new, note_out);
    }
    if (comparison->count > 0) {
        snprintf(note_out, REPORT_NOTE_BYTES,
                 "no run has %s on both sides: nothing was replicated, or an older replisim made "
                 "the results; sweep again, or compare another metric",
                 sim_measure_name(comparison->changes[0].gate.measure));
        return REPORT_ERR_READ;
    }
    snprintf(note_out, REPORT_NOTE_BYTES,
             "the two sides have no scenario in common: %.100s here, and %.100s in --against; "
             "sweep %.100s for both",
             new->groups[0].scenario, old->groups[0].scenario, new->groups[0].path);
    return REPORT_ERR_READ;
}
