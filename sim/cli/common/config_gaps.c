#include "sim/cli/common/config_gaps.h"

#include <strings.h>

#include "protocol/base/bytes.h"
#include "protocol/base/quantity.h"
#include "protocol/config_arc.h"
#include "protocol/release_description.h"
#include "sim/base/memory.h"
#include "sim/cli/common/cli.h"

#define SECTION "cluster."

static bool has_prefix(struct rp_view key, const char *prefix)
{
    return key.length_bytes >= strlen(prefix) &&
           strncasecmp((const char *)key.bytes, prefix, strlen(prefix)) == 0;
}

static bool is_key(struct rp_view key, const char *name)
{
    return key.length_bytes == strlen(name) && has_prefix(key, name);
}

/* Returns false for a value that leaves its feature off, in which case ignoring the key changes nothing. */
static bool is_on(struct rp_view value)
{
    bool flag = false;
    return rp_quantity_flag(value, &flag) == 0 ? flag : value.length_bytes > 0;
}

static void add_ignored(struct cli_config_gaps *gaps, struct rp_view key)
{
    sim_builder_text(&gaps->ignored, gaps->ignored.length_bytes == 0 ? "" : ", ");
    sim_builder_append(&gaps->ignored, key);
}

/* NOLINTNEXTLINE(readability-non-const-parameter): the signature is that of rp_toml_take. */
static int add_entry(void *context, const struct rp_toml_entry *entry, char note_out[160])
{
    struct cli_config_gaps *gaps = context;
    struct rp_arc_setting arc;
    (void)note_out;
    const bool is_arc_key = rp_arc_read_toml_entry(entry, &arc) && arc.key != NULL;
    const struct rp_view value = is_arc_key ? arc.value : entry->value;
    const struct rp_view name =
        has_prefix(entry->key, SECTION) ? rp_view_skip(entry->key, strlen(SECTION)) : entry->key;
    const struct rp_config_key *key = rp_config_key_find(is_arc_key ? rp_view_text(arc.key) : name);
    if (is_key(entry->key, SECTION "failover_enabled")) {
        gaps->has_failover = is_on(value);
    }
    if (key != NULL && !rp_config_is_of_one_node(rp_view_text(key->name))) {
        return 0; /* the simulation applies it */
    }
    if (is_key(entry->key, SECTION "tls_enabled")) {
        gaps->has_tls = is_on(value);
    } else if (is_key(entry->key, SECTION "shared_secret")) {
        if (value.length_bytes ==
            0) { /* simulated nodes have a secret, and all secrets act alike */
            add_ignored(gaps, rp_view_text("the empty shared_secret"));
        }
    } else if (has_prefix(entry->key, SECTION) && is_on(value)) {
        add_ignored(gaps, name);
    }
    return 0;
}

void cli_config_gaps_add_file(struct cli_config_gaps *gaps, const char *path, const char *text)
{
    char note[RP_TOML_NOTE_BYTES];
    gaps->path = path;
    sim_must_succeed(rp_toml_read(rp_view_text(text), sim_libc_alloc(), add_entry, gaps, note));
    if (gaps->ignored.length_bytes > 0) {
        cli_refuse("warning: --config %s: the simulation ignores %s", path, gaps->ignored.bytes);
    }
    sim_builder_clear(&gaps->ignored);
}

/* `hint` follows the warning. Returns true if the values differ. */
static bool warn_if_different(const struct cli_config_gaps *gaps, const char *key,
                              const char *of_file, const char *simulated, const char *hint)
{
    const bool is_different = strcmp(of_file, simulated) != 0;
    if (is_different) {
        cli_refuse("warning: --config %s: %s is %s with this file, but %s in the simulation%s",
                   gaps->path, key, of_file, simulated, hint);
    }
    return is_different;
}

static const char *flag_text(bool flag)
{
    return flag ? "true" : "false";
}

void cli_config_gaps_compare(struct cli_config_gaps *gaps, const struct sim_cluster_spec *cluster)
{
    struct rp_config defaults;
    sim_must_succeed(rp_config_init(&defaults, sim_libc_alloc()));
    for (size_t index = 0; index < rp_config_key_count(); index += 1) {
        const char *key = rp_config_key_at(index)->name;
        char default_room[32], simulated_room[32];
        if (!gaps->is_settled[index] && !cluster->is_env_key[index] &&
            !rp_config_is_of_one_node(rp_view_text(key)) &&
            !rp_release_key_use(cluster->release, key).is_ignored) {
            gaps->is_settled[index] =
                warn_if_different(gaps, key, rp_config_format(&defaults, index, default_room),
                                  rp_config_format(&cluster->config, index, simulated_room),
                                  "; the file does not set it");
        }
    }
    rp_config_clear(&defaults);
    gaps->is_tls_reported =
        gaps->is_tls_reported ||
        warn_if_different(gaps, "tls_enabled", flag_text(gaps->has_tls), flag_text(cluster->is_tls),
                          gaps->has_tls ? "; add --set cluster.tls=true" : "");
    if (!gaps->is_failover_reported &&
        rp_release_key_use(cluster->release, "failover_enabled").is_ignored &&
        (cluster->writer_count > 1 || cluster->compactor_count > 1)) {
        gaps->is_failover_reported =
            warn_if_different(gaps, "failover_enabled", flag_text(gaps->has_failover), "true",
                              ", which replaces a failed primary");
    }
}
