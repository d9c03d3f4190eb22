#include "reports/lag/settings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/config.h"
#include "reports/lag/many_internal.h"

/* ---- Reading ----------------------------------------------------------------------------------- */

#define TEXT_OF_VALUE "CASE type WHEN 'true' THEN 'true' WHEN 'false' THEN 'false' ELSE value END"
/* Older results have no `config` member; they store the keys of --config among the parameters. */
#define IS_NEWER "json_type(result, '$.config') IS NOT NULL"

/* Selects the kind, name and value of each setting of one run. */
static const char settings_sql[] =
    "SELECT 0, key, " TEXT_OF_VALUE " FROM document, json_each(result, '$.params')"
    " WHERE run = ?1 AND key NOT LIKE 'config.%'"
    " UNION ALL SELECT 1, key, " TEXT_OF_VALUE " FROM document, json_each(result, '$.config')"
    " WHERE run = ?1"
    " UNION ALL SELECT 1, substr(key, 8), " TEXT_OF_VALUE " FROM document,"
    " json_each(result, '$.params') WHERE run = ?1 AND key LIKE 'config.%' AND NOT " IS_NEWER
    " UNION ALL SELECT 2, 'release', json_extract(result, '$.release') FROM document WHERE run = ?1"
    " UNION ALL SELECT 2, 'nodes', coalesce(json_extract(result, '$.traced'), 'simulated')"
    " FROM document WHERE run = ?1"
    " UNION ALL SELECT 2, 'replisim', nullif(program, '') FROM sweep JOIN run ON run.sweep = "
    "sweep.id"
    " WHERE run.id = ?1";

static void add_setting(struct many_run_group *group, struct many_setting setting)
{
    if (setting.value != NULL) {
        *SIM_APPEND_IN(sim_libc_alloc(), group->settings, group->setting_count,
                       group->setting_capacity) = setting;
    }
}

static void read_setting_row(struct many_reader *reader, sqlite3_stmt *row)
{
    add_setting(reader->group,
                (struct many_setting){many_column_copy(reader, row, 1),
                                      many_column_copy_or_null(reader, row, 2),
                                      (enum many_setting_kind)sqlite3_column_int(row, 0)});
}

void many_read_settings(struct many_reader *reader, struct many_run_group *group,
                        const char *run_id, const char *digest)
{
    reader->group = group;
    many_for_each_row(reader, settings_sql, run_id, read_setting_row);
    add_setting(group, (struct many_setting){group->path, digest, MANY_FILE});
}

/* ---- Lookup ------------------------------------------------------------------------------------ */

static const char *find_setting_value(const struct many_run_group *group,
                                      enum many_setting_kind kind, const char *name)
{
    for (size_t i = 0; i < group->setting_count; i++) {
        if (group->settings[i].kind == kind && strcmp(group->settings[i].name, name) == 0) {
            return group->settings[i].value;
        }
    }
    return NULL;
}

/* Returns a configuration key's value, or its default if it is unset. Returns NULL instead of the default for old
 * results, which do not record the keys that the scenario set. */
static const char *find_config_or_default(const struct many_run_group *group, const char *name)
{
    const char *value = find_setting_value(group, MANY_CONFIG, name);
    bool is_newer = find_setting_value(group, MANY_ORIGIN, "release") != NULL;
    for (size_t i = 0; value == NULL && is_newer && i < rp_config_key_count(); i++) {
        const struct rp_config_key *key = rp_config_key_at(i);
        value = strcmp(key->name, name) == 0 ? key->default_text : NULL;
    }
    return value;
}

const char *many_setting(const struct many_run_group *group, const char *name)
{
    const char *value = find_setting_value(group, MANY_PARAM, name);
    value = value != NULL ? value : find_config_or_default(group, name);
    return value != NULL ? value : find_setting_value(group, MANY_ORIGIN, name);
}

/* ---- Differences ------------------------------------------------------------------------------- */

static const char *matching_setting_value(const struct many_run_group *group,
                                          const struct many_setting *like)
{
    switch (like->kind) {
    case MANY_CONFIG: return find_config_or_default(group, like->name);
    case MANY_FILE: /* Ignore the path: the scenario file may have moved. */
        for (size_t i = 0; i < group->setting_count; i++) {
            if (group->settings[i].kind == MANY_FILE) {
                return group->settings[i].value;
            }
        }
        return NULL;
    default: return find_setting_value(group, like->kind, like->name);
    }
}

/* Returns true if a setting differs between two groups. A value that only one group has counts only for parameters
 * and configuration keys, where absent means unset, and never for traces of real nodes, which record neither. */
static bool is_setting_changed(const struct many_setting_difference *difference, bool is_traced)
{
    if (difference->before == NULL || difference->now == NULL) {
        return !is_traced && (difference->kind == MANY_PARAM || difference->kind == MANY_CONFIG);
    }
    return strcmp(difference->before, difference->now) != 0;
}

size_t many_list_changed_settings(const struct many_run_group *old,
                                  const struct many_run_group *new,
                                  struct many_setting_difference list_out[MANY_DIFFERENCES_MAX])
{
    size_t count = 0;
    for (int side = 0; side < 2; side++) {
        const struct many_run_group *group = side == 0 ? new : old;
        for (size_t i = 0; i < group->setting_count && count < MANY_DIFFERENCES_MAX; i++) {
            const struct many_setting *setting = &group->settings[i];
            if (side == 1 && find_setting_value(new, setting->kind, setting->name) != NULL) {
                continue; /* Both groups have this setting, so side 0 compared it. */
            }
            list_out[count] =
                (struct many_setting_difference){.kind = setting->kind,
                                                 .name = setting->name,
                                                 .before = matching_setting_value(old, setting),
                                                 .now = matching_setting_value(new, setting)};
            count += is_setting_changed(&list_out[count], old->is_traced || new->is_traced);
        }
    }
    return count;
}

void many_difference_text(const struct many_setting_difference *difference, char text_out[256])
{
    static const char *const unknown[] = {
        [MANY_PARAM] = "not set", [MANY_CONFIG] = "as in the scenario"};
    if (difference->kind == MANY_FILE) {
        const char *slash = strrchr(difference->name, '/');
        snprintf(text_out, 256, "%.200s has changed", slash != NULL ? slash + 1 : difference->name);
        return;
    }
    snprintf(text_out, 256, "%.60s: %.80s -> %.80s", difference->name,
             difference->before != NULL ? difference->before : unknown[difference->kind],
             difference->now != NULL ? difference->now : unknown[difference->kind]);
}
