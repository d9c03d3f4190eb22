#include "sim/live/node/real_config.h"

#include <errno.h>
#include <openssl/crypto.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/cron.h"
#include "protocol/base/error.h"
#include "protocol/config_file.h"
#include "sim/cli/common/cli.h"
#include "sim/base/text.h"

#define FILE_BYTES_MAX (UINT32_C(1) << 20)

/* ---- Arguments --------------------------------------------------------------------------------- */

bool cli_settings_add(struct cli_settings *settings, const char *key, const char *value)
{
    if (settings->key_count == CLI_SETTINGS_MAX) {
        cli_error("replisim %s: more than %d settings; write them into a file", settings->command,
                  CLI_SETTINGS_MAX);
        return false;
    }
    settings->keys[settings->key_count] = key;
    settings->values[settings->key_count++] = value;
    return true;
}

bool cli_settings_take(struct cli_settings *settings, const char *value)
{
    size_t length = strcspn(value, "=/");
    if (length > 0 && value[length] == '=') {
        return cli_settings_add(settings, value, value + length + 1);
    }
    if (settings->file_count == CLI_SETTINGS_MAX) {
        cli_error("replisim %s: more than %d files", settings->command, CLI_SETTINGS_MAX);
        return false;
    }
    settings->files[settings->file_count++] = value;
    return true;
}

/* ---- Sources ----------------------------------------------------------------------------------- */

static bool apply_file(const char *command, const char *path, struct rp_config *config)
{
    struct sim_text text;
    char note[RP_CONFIG_FILE_NOTE_BYTES];
    errno = 0;
    int error = sim_text_read_any(path, FILE_BYTES_MAX, &text);
    if (error != 0) {
        cli_error("replisim %s: --config %s: %s", command, path,
                  error == RP_ERR_IO ? strerror(errno) : rp_strerror(error));
        return false;
    }
    error = rp_config_file_apply(config, rp_view_make(text.bytes, text.length_bytes), note);
    OPENSSL_cleanse(text.bytes, text.length_bytes);
    sim_text_clear(&text);
    if (error != 0) {
        cli_error("replisim %s: --config %s:%s", command, path, note);
    }
    return error == 0;
}

/* "cluster.role=writer" and "role=writer" are one. */
static bool apply_key(const char *command, const char *text, const char *value,
                      struct rp_config *config)
{
    char note[160];
    const char *bare = strncmp(text, "cluster.", 8) == 0 ? text + 8 : text;
    struct rp_view key = rp_view_make(bare, strcspn(bare, "="));
    if (rp_config_is_secret(key)) {
        char variable[RP_CONFIG_VARIABLE_BYTES];
        const char *name = rp_config_key_find(key)->name;
        rp_config_variable(name, variable);
        cli_error("replisim %s: %s: a secret comes from a file or from %s: everybody on this "
                  "machine can read arguments",
                  command, name, variable);
        return false;
    }
    if (rp_config_set_text(config, key, rp_view_text(value), note) != 0) {
        cli_error("replisim %s: %s", command, note);
        return false;
    }
    return true;
}

/* `secret` and `path` are what the key and KEY_file hold now. */
static bool read_secret(const char *command, const char *key, const char *secret, const char *path,
                        struct rp_config *config)
{
    struct sim_text text;
    char note[160];
    if (path[0] == '\0' || secret[0] != '\0') {
        return true;
    }
    errno = 0;
    int error = sim_text_read_any(path, FILE_BYTES_MAX, &text);
    if (error != 0) {
        cli_error("replisim %s: %s_file %s: %s", command, key, path,
                  error == RP_ERR_IO ? strerror(errno) : rp_strerror(error));
        return false;
    }
    const char *end = memchr(text.bytes, '\n', text.length_bytes);
    size_t length = end == NULL ? text.length_bytes : (size_t)(end - text.bytes);
    error = rp_config_set_text(config, rp_view_text(key), rp_view_make(text.bytes, length), note);
    OPENSSL_cleanse(text.bytes, text.length_bytes);
    sim_text_clear(&text);
    if (error != 0) {
        cli_error("replisim %s: %s_file %s: %s", command, key, path, note);
    }
    return error == 0;
}

bool cli_secret_read(const char *command, struct rp_config *config)
{
    return read_secret(command, "shared_secret", config->shared_secret, config->shared_secret_file,
                       config) &&
           read_secret(command, "second_shared_secret", config->second_shared_secret,
                       config->second_shared_secret_file, config);
}

bool cli_settings_apply(const struct cli_settings *settings, struct rp_config *config)
{
    char note[RP_CONFIG_FILE_NOTE_BYTES];
    bool is_right = true;
    for (size_t i = 0; i < settings->file_count && is_right; i++) {
        is_right = apply_file(settings->command, settings->files[i], config);
    }
    if (is_right && rp_config_environment_apply(config, getenv, note) != 0) {
        cli_error("replisim %s: %s", settings->command, note);
        is_right = false;
    }
    for (size_t i = 0; i < settings->key_count && is_right; i++) {
        is_right = apply_key(settings->command, settings->keys[i], settings->values[i], config);
    }
    struct rp_schedule schedule;
    if (is_right &&
        rp_schedule_parse(rp_view_text(config->reconciliation_schedule), &schedule, NULL) == 0 &&
        schedule.has_time_zone) {
        cli_error("replisim %s: warning: reconciliation.schedule: " RP_SCHEDULE_ZONE_WARNING,
                  settings->command);
    }
    return is_right && cli_secret_read(settings->command, config);
}
