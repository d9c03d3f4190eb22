/* The configuration as Arc reads it from `arc.toml` and from ARC_* variables.
 *
 * Arc converts values with the Go library `cast`, which never reports an error: an integer written as "10m" is 0,
 * "010" is 8, 2.5 is 2, a boolean written as "yes" is false, and a list where a string is expected is "". Arc ignores
 * keys that it does not know. config_file.h reads the same files strictly, for replisim's own implementation. */
#ifndef REPLISIM_PROTOCOL_CONFIG_ARC_H
#define REPLISIM_PROTOCOL_CONFIG_ARC_H

#include "protocol/base/toml.h"
#include "protocol/config_file.h"

#define RP_ARC_WARNING_BYTES 256

/* One key with the value that Arc reads. Do not copy it: `value` may point into `number`. */
struct rp_arc_setting {
    /* The name in config.h ("replication_enabled", "reconciliation.enabled", "shutdown_timeout"), or one of
     * "storage.backend", "shared_storage_mode" and "license.key". Constant memory. NULL if Arc ignores the key. */
    const char *key;
    enum rp_config_kind kind;
    /* "true", "false", a decimal number or the string, as rp_config_set_text takes them. Borrowed from the input. */
    struct rp_view value;
    uint32_t line; /* line in the file; 0 for an environment variable */
    /* Empty, or "KEY: ..." where Arc's value is not the one that was written, or is not simulated exactly. It never
     * quotes a secret. */
    char warning[RP_ARC_WARNING_BYTES];
    bool is_zone_ignored; /* the warning is about the time zone of a schedule */
    char number[32];
};

/* Returns the value that the arc.toml of Arc's image gives a key of config.h, or NULL if the image leaves the key at its
 * default. All modelled versions have the same values. The text is constant. */
const char *rp_arc_image_value(const char *key);

/* Reads one assignment of a file. Returns false if it concerns neither replication nor the three keys above. */
bool rp_arc_read_toml_entry(const struct rp_toml_entry *entry, struct rp_arc_setting *setting_out);
/* Reads an environment variable. Also returns false for an empty value, which Arc treats as unset. */
bool rp_arc_read_env_variable(const char *name, struct rp_view value,
                              struct rp_arc_setting *setting_out);

/* Callback for each setting of a file. The setting is valid only during the call. */
typedef void (*rp_arc_take)(void *context, const struct rp_arc_setting *setting);
/* Calls `take` for each setting of a file, in order. Errors: RP_ERR_NOMEM, RP_ERR_SYNTAX (the text is not TOML, so Arc
 * would not start). `note_out` then begins with the line number, as in "12: ...". */
RP_MUST_USE int rp_arc_read_config_file(struct rp_view text, const struct rp_alloc *alloc,
                                        rp_arc_take take, void *context,
                                        char note_out[RP_CONFIG_FILE_NOTE_BYTES]);

#endif
