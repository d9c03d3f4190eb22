#include "protocol/config_file.h"

#include <inttypes.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/nearest.h"

#define KEY_BYTES 128
#define SEEN_MAX  128
#define CLUSTER   "cluster."

struct config_file_reader {
    rp_config_take take;
    void *context;
    const struct rp_config_key *seen[SEEN_MAX]; /* keys read so far; see `lines` */
    uint32_t lines[SEEN_MAX];
    size_t seen_count;
};

/* ---- Key lookup ---------------------------------------------------------------------------------- */

static bool begins_with(const char *text, const char *beginning)
{
    return strncmp(text, beginning, strlen(beginning)) == 0;
}

/* Converts a key to lower case, because Arc accepts either case. */
static void copy_key_in_lower_case(struct rp_view key, char text_out[KEY_BYTES])
{
    size_t length = key.length_bytes < KEY_BYTES ? key.length_bytes : KEY_BYTES - 1;
    for (size_t index = 0; index < length; index += 1) {
        uint8_t byte = key.bytes[index];
        bool is_shown = byte >= 0x20 && byte < 0x7f;
        text_out[index] = (char)(byte >= 'A' && byte <= 'Z' ? byte | 0x20 : is_shown ? byte : '?');
    }
    text_out[length] = '\0';
}

/* Arc's keys in [cluster] that file replication does not need. A name that ends in "_" is a prefix. */
static const char *const OTHERS[] = {"route_timeout",
                                     "route_retries",
                                     "replication_lag_limit",
                                     "replication_buffer_size",
                                     "replication_ack_interval",
                                     "shared_storage_mode",
                                     "sharding_",
                                     "failover_",
                                     "rbac."};
#define OTHER_COUNT (sizeof OTHERS / sizeof OTHERS[0])

static bool is_ignored_cluster_key(const char *key)
{
    for (size_t row = 0; row < OTHER_COUNT; row += 1) {
        char last = OTHERS[row][strlen(OTHERS[row]) - 1];
        bool is_group = last == '_' || last == '.';
        if (is_group ? begins_with(key, OTHERS[row]) : strcmp(key, OTHERS[row]) == 0) {
            return true;
        }
    }
    return false;
}

static int reject_unknown_key(const char *key, char note[160])
{
    const char *bare = begins_with(key, CLUSTER) ? key + strlen(CLUSTER) : key;
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, bare);
    for (size_t row = 0; row < rp_config_key_count(); row += 1) {
        rp_nearest_try(&nearest, rp_config_key_at(row)->name);
    }
    (void)snprintf(note, 160, "%.64s: unknown key%s%s%s", key,
                   nearest.best == NULL ? "; see: replisim list config" : " (did you mean '",
                   nearest.best == NULL ? "" : nearest.best, nearest.best == NULL ? "" : "'?)");
    return RP_ERR_SYNTAX;
}

/* An unknown table, or a key outside its table, may be a typo that would silently leave the defaults in place. */
static int reject_misplaced_key(const char *key, char note[160])
{
    const char *dot = strchr(key, '.');
    char table[KEY_BYTES];
    struct rp_nearest nearest;
    if (dot == NULL) {
        const struct rp_config_key *known = rp_config_key_find(rp_view_text(key));
        (void)snprintf(note, 160, "%.64s: belongs in [cluster]", key);
        return known == NULL ? 0 : RP_ERR_SYNTAX;
    }
    (void)snprintf(table, sizeof table, "%.*s", (int)(dot - key), key);
    rp_nearest_init(&nearest, table);
    rp_nearest_try(&nearest, "cluster");
    rp_nearest_try(&nearest, "reconciliation");
    (void)snprintf(note, 160, "[%.64s]: unknown section (did you mean [%s]?)", table,
                   nearest.best == NULL ? "" : nearest.best);
    return nearest.best == NULL ? 0 : RP_ERR_SYNTAX;
}

/* Looks up a key. `known_out` is NULL if replisim does not use it. */
static int find_key(const char *key, const char **name_out, const struct rp_config_key **known_out,
                    char note[160])
{
    bool is_of_cluster = begins_with(key, CLUSTER);
    const char *name = is_of_cluster ? key + strlen(CLUSTER) : key;
    const struct rp_config_key *known = rp_config_key_find(rp_view_text(name));
    bool is_in_place = is_of_cluster == (strchr(name, '.') == NULL);
    *name_out = name;
    *known_out = is_in_place ? known : NULL;
    if (*known_out != NULL || (is_of_cluster && is_ignored_cluster_key(name))) {
        return 0;
    }
    return is_of_cluster || begins_with(key, "reconciliation.") ? reject_unknown_key(key, note)
                                                                : reject_misplaced_key(key, note);
}

int rp_config_file_check_key(struct rp_view key, char note_out[160])
{
    char lowered[KEY_BYTES];
    const char *name = NULL;
    const struct rp_config_key *known = NULL;
    copy_key_in_lower_case(key, lowered);
    return find_key(lowered, &name, &known, note_out);
}

/* ---- Reading ------------------------------------------------------------------------------------- */

/* Rejects a key that is set twice, whether by the same name or by an alias. */
static int reject_duplicate_key(struct config_file_reader *reading, const struct rp_config_key *key,
                                uint32_t line, char note[160])
{
    for (size_t row = 0; row < reading->seen_count; row += 1) {
        if (reading->seen[row] == key) {
            (void)snprintf(note, 160, "%s: is already set in line %" PRIu32, key->name,
                           reading->lines[row]);
            return RP_ERR_SYNTAX;
        }
    }
    if (reading->seen_count < SEEN_MAX) {
        reading->seen[reading->seen_count] = key;
        reading->lines[reading->seen_count] = line;
        reading->seen_count += 1;
    }
    return 0;
}

static int handle_toml_entry(void *context, const struct rp_toml_entry *entry, char note[160])
{
    struct config_file_reader *reading = context;
    char key[KEY_BYTES];
    const char *name = NULL;
    const struct rp_config_key *known = NULL;
    copy_key_in_lower_case(entry->key, key);
    int error = find_key(key, &name, &known, note);
    if (error != 0 || known == NULL) {
        return error;
    }
    error = reject_duplicate_key(reading, known, entry->line, note);
    return error != 0 ? error : reading->take(reading->context, name, entry, note);
}

int rp_config_file_read(struct rp_view text, const struct rp_alloc *alloc, rp_config_take take,
                        void *context, char note_out[RP_CONFIG_FILE_NOTE_BYTES])
{
    struct config_file_reader reading = {.take = take, .context = context};
    return rp_toml_read(text, alloc, handle_toml_entry, &reading, note_out);
}

int rp_config_file_set_key(struct rp_config *config, const char *key,
                           const struct rp_toml_entry *entry, char note_out[160])
{
    if (entry->kind == RP_TOML_NESTED) {
        (void)snprintf(note_out, 160, "%s: cannot be a list of lists or tables", key);
        return RP_ERR_TYPE;
    }
    return rp_config_set_text(config, rp_view_text(key), entry->value, note_out);
}

static int set_config_from_entry(void *context, const char *key, const struct rp_toml_entry *entry,
                                 char note_out[160])
{
    return rp_config_file_set_key(context, key, entry, note_out);
}

int rp_config_file_apply(struct rp_config *config, struct rp_view text,
                         char note_out[RP_CONFIG_FILE_NOTE_BYTES])
{
    return rp_config_file_read(text, config->alloc, set_config_from_entry, config, note_out);
}

/* ---- The environment ----------------------------------------------------------------------------- */

void rp_config_variable(const char *key, char name_out[RP_CONFIG_VARIABLE_BYTES])
{
    (void)snprintf(name_out, RP_CONFIG_VARIABLE_BYTES, "ARC_%s%s",
                   strchr(key, '.') == NULL ? CLUSTER : "", key);
    for (char *at = name_out; *at != '\0'; at += 1) {
        *at = (char)(*at == '.' ? '_' : *at >= 'a' && *at <= 'z' ? *at - 'a' + 'A' : *at);
    }
}

static int apply_env_variable(struct rp_config *config, const char *key,
                              char *(*look_up)(const char *name),
                              char note_out[RP_CONFIG_FILE_NOTE_BYTES])
{
    char name[RP_CONFIG_VARIABLE_BYTES], note[160];
    rp_config_variable(key, name);
    const char *value = look_up(name);
    if (value == NULL || value[0] == '\0') {
        return 0;
    }
    int error = rp_config_set_text(config, rp_view_text(key), rp_view_text(value), note);
    if (error != 0) {
        (void)snprintf(note_out, RP_CONFIG_FILE_NOTE_BYTES, "%s: %.110s", name, note);
    }
    return error;
}

int rp_config_environment_apply(struct rp_config *config, char *(*look_up)(const char *name),
                                char note_out[RP_CONFIG_FILE_NOTE_BYTES])
{
    int error = 0;
    for (size_t row = 0; rp_config_alias_at(row) != NULL && error == 0; row += 1) {
        error = apply_env_variable(config, rp_config_alias_at(row), look_up, note_out);
    }
    for (size_t row = 0; row < rp_config_key_count() && error == 0; row += 1) {
        error = apply_env_variable(config, rp_config_key_at(row)->name, look_up, note_out);
    }
    return error;
}
