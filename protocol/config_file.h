/* The configuration of a real process: Arc's `arc.toml`, and variables of the environment, which override it.
 *
 * [cluster] and [reconciliation] have the keys of config.h; a key there that is unknown is an error, since it would
 * silently leave a default. Of Arc's other sections only those keys are taken that config.h has. This module only
 * parses text; the host opens files and reads the environment. */
#ifndef REPLISIM_PROTOCOL_CONFIG_FILE_H
#define REPLISIM_PROTOCOL_CONFIG_FILE_H

#include "protocol/base/toml.h"
#include "protocol/config.h"

#define RP_CONFIG_FILE_NOTE_BYTES RP_TOML_NOTE_BYTES
#define RP_CONFIG_VARIABLE_BYTES  80

/* `key` is the entry's name in config.h. Both are borrowed for the call. An error ends the reading, and `note_out` then
 * says why. */
typedef int (*rp_config_take)(void *context, const char *key, const struct rp_toml_entry *entry,
                              char note_out[160]);

/* Calls `take` for every key of the file that concerns replication, in order. Errors: RP_ERR_NOMEM, RP_ERR_SYNTAX (the
 * text is not TOML; a key is unknown or set twice), and those of `take`. `note_out` begins with the line number, as in
 * "12: ...", and never quotes a secret. */
RP_MUST_USE int rp_config_file_read(struct rp_view text, const struct rp_alloc *alloc,
                                    rp_config_take take, void *context,
                                    char note_out[RP_CONFIG_FILE_NOTE_BYTES]);
/* Reads a file into a configuration, as rp_config_file_read does. */
RP_MUST_USE int rp_config_file_apply(struct rp_config *config, struct rp_view text,
                                     char note_out[RP_CONFIG_FILE_NOTE_BYTES]);
/* Sets one key from its entry. Errors: as rp_config_set_text. */
RP_MUST_USE int rp_config_file_set_key(struct rp_config *config, const char *key,
                                       const struct rp_toml_entry *entry, char note_out[160]);
/* Checks the full key of an entry. Errors: RP_ERR_SYNTAX (it is probably misspelled or misplaced). */
RP_MUST_USE int rp_config_file_check_key(struct rp_view key, char note_out[160]);

/* Writes the environment variable for any name of a key, such as "ARC_CLUSTER_NODE_ID". */
void rp_config_variable(const char *key, char name_out[RP_CONFIG_VARIABLE_BYTES]);
/* Applies the environment variables and ignores empty ones. `look_up` works like getenv. Errors: as
 * rp_config_set_text; `note_out` then begins with the variable's name. */
RP_MUST_USE int rp_config_environment_apply(struct rp_config *config,
                                            char *(*look_up)(const char *name),
                                            char note_out[RP_CONFIG_FILE_NOTE_BYTES]);

/* Returns the value of the key rp_config_key_at(index) as text that rp_config_set_text accepts. The result is borrowed
 * from `config` or from `room`. */
const char *rp_config_format(const struct rp_config *config, size_t index, char room[32]);

#endif
