#include "sim/tools/node/settings.h"

#include <errno.h>
#include <openssl/crypto.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/config_file.h"
#include "sim/base/failure.h"
#include "sim/base/text.h"

#define FILE_BYTES_MAX (UINT32_C(1) << 20)

/* Returns NULL, or the reason why the file cannot be read. */
static const char *read_file(const char *path, struct sim_text *text_out)
{
    errno = 0;
    int error = sim_text_read_any(path, FILE_BYTES_MAX, text_out);
    return error == 0 ? NULL : error == RP_ERR_IO ? strerror(errno) : rp_strerror(error);
}

/* Wipes a file's contents from memory, since configuration files may hold secrets. */
static void wipe_and_free_text(struct sim_text *text)
{
    OPENSSL_cleanse(text->bytes, text->length_bytes);
    sim_text_clear(text);
}

static bool apply_config_file(const char *path, struct rp_config *config,
                              struct sim_builder *error_out)
{
    struct sim_text text;
    char note[RP_CONFIG_FILE_NOTE_BYTES];
    const char *reason = read_file(path, &text);
    if (reason != NULL) {
        return sim_fail(error_out, "--config %s: %s", path, reason);
    }
    int error = rp_config_file_apply(config, rp_view_make(text.bytes, text.length_bytes), note);
    wipe_and_free_text(&text);
    return error == 0 || sim_fail(error_out, "--config %s:%s", path, note);
}

/* The prefix "cluster." is optional. */
static bool apply_config_key(const char *text, const char *value, struct rp_config *config,
                             struct sim_builder *error_out)
{
    char note[160];
    const char *bare = strncmp(text, "cluster.", 8) == 0 ? text + 8 : text;
    struct rp_view key = rp_view_make(bare, strcspn(bare, "="));
    if (rp_config_is_secret(key)) {
        char variable[RP_CONFIG_VARIABLE_BYTES];
        const char *name = rp_config_key_find(key)->name;
        rp_config_variable(name, variable);
        return sim_fail(error_out,
                        "%s: give a secret in a file or in %s, because every user of this host can "
                        "read arguments",
                        name, variable);
    }
    return rp_config_set_text(config, key, rp_view_text(value), note) == 0 ||
           sim_fail(error_out, "%s", note);
}

bool live_settings_apply(const struct live_settings *settings, struct rp_config *config,
                         struct sim_builder *error_out)
{
    char note[RP_CONFIG_FILE_NOTE_BYTES];
    bool is_valid = true;
    for (size_t i = 0; i < settings->file_count && is_valid; i++) {
        is_valid = apply_config_file(settings->files[i], config, error_out);
    }
    is_valid = is_valid && (rp_config_environment_apply(config, getenv, note) == 0 ||
                            sim_fail(error_out, "%s", note));
    for (size_t i = 0; i < settings->key_count && is_valid; i++) {
        is_valid = apply_config_key(settings->keys[i], settings->values[i], config, error_out);
    }
    return is_valid;
}

/* Reads a secret from its file. `secret` and `path` are the current values of the settings `<key>` and `<key>_file`. */
static bool read_secret(const char *key, const char *secret, const char *path,
                        struct rp_config *config, struct sim_builder *error_out)
{
    struct sim_text text;
    char note[160];
    if (path[0] == '\0' || secret[0] != '\0') {
        return true;
    }
    const char *reason = read_file(path, &text);
    if (reason == NULL) {
        const char *end = memchr(text.bytes, '\n', text.length_bytes);
        size_t length = end == NULL ? text.length_bytes : (size_t)(end - text.bytes);
        int error =
            rp_config_set_text(config, rp_view_text(key), rp_view_make(text.bytes, length), note);
        reason = error == 0 ? NULL : note;
        wipe_and_free_text(&text);
    }
    return reason == NULL || sim_fail(error_out, "%s_file %s: %s", key, path, reason);
}

bool live_secrets_read(struct rp_config *config, struct sim_builder *error_out)
{
    return read_secret("shared_secret", config->shared_secret, config->shared_secret_file, config,
                       error_out) &&
           read_secret("second_shared_secret", config->second_shared_secret,
                       config->second_shared_secret_file, config, error_out);
}
