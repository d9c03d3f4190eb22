#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "protocol/config_file.h"
#include "protocol/release.h"
#include "sim/cli/commands/describe.h"
#include "sim/cli/common/cli.h"

#define AS_DESCRIBED "as described"

/* What releases up to `last` do with a key (behaviour.md 14). The first row that fits counts. */
static const struct {
    const char *prefix;
    enum rp_release last;
    const char *use;
} uses[] = {
    {"heartbeat_", RP_RELEASE_CURRENT, "ignored"},
    {"replication_catchup_", RP_RELEASE_PHASE2, "ignored: has no catch-up"},
    {"replication_catchup_barrier_timeout_ms", RP_RELEASE_ARC_26_09,
     "after this time catch-up begins, current or not"},
    {"replication_catchup_barrier_timeout_ms", RP_RELEASE_CURRENT,
     "limit of one question to the leader; it is repeated until it is answered"},
    {"replication_reconciliation_interval_seconds", RP_RELEASE_ARC, "ignored: never looks again"},
    {"replication_reconciliation_interval_seconds", RP_RELEASE_ARC_26_09, AS_DESCRIBED},
    {"replication_reconciliation_interval_seconds", RP_RELEASE_CURRENT,
     "ignored: looks again after 1 to 4 minutes, while a file is missing"},
    {"query_gate_on_catchup", RP_RELEASE_PHASE3, "ignored: never refuses queries"},
    {"reconciliation.", RP_RELEASE_PHASE3, "ignored: has no reconciliation"},
    {"reconciliation.", RP_RELEASE_ARC_26_09, AS_DESCRIBED},
    {"reconciliation.manifest_only_dry_run", RP_RELEASE_CURRENT, AS_DESCRIBED},
    {"reconciliation.delete_pre_manifest_orphans", RP_RELEASE_CURRENT,
     "ignored: deletes only copies of files that were deleted from the manifest"},
    {"reconciliation.", RP_RELEASE_CURRENT, "as described; asks the other nodes before it deletes"},
    {"replication_retry_max_attempts", RP_RELEASE_PHASE2,
     "each attempt asks the node that wrote the file"},
    {"replication_retry_max_attempts", RP_RELEASE_CURRENT, "each attempt asks all peers in turn"},
    {"replication_queue_size", RP_RELEASE_ARC, "files that do not fit are never fetched"},
    {"replication_queue_size", RP_RELEASE_CURRENT, "files that do not fit are fetched later"},
    {"scrub_interval", RP_RELEASE_ARC_26_09, "ignored: does not scrub"},
    {"shutdown_timeout", RP_RELEASE_ARC_26_09, "ignored: hands nothing over"},
    {"shutdown_timeout", RP_RELEASE_CURRENT,
     "as described; in a simulation it follows the stop's grace unless it is set"},
    {"flush_leader_timeout", RP_RELEASE_ARC_26_09, "ignored: never refuses"},
    {"max_staleness", RP_RELEASE_ARC_26_09, "ignored: stays ready"},
    {"second_shared_secret", RP_RELEASE_ARC_26_09, "ignored: has one secret"},
    {"zone", RP_RELEASE_ARC_26_09, "ignored: knows no zones"},
};

static const char *use_of(const char *key, enum rp_release release)
{
    for (size_t i = 0; i < sizeof uses / sizeof uses[0]; i++) {
        if (strncmp(key, uses[i].prefix, strlen(uses[i].prefix)) == 0 && release <= uses[i].last) {
            return uses[i].use;
        }
    }
    return AS_DESCRIBED;
}

static void print_uses(const char *key)
{
    bool is_same = true;
    for (int i = 0; i < RP_RELEASE_COUNT; i++) {
        is_same = is_same &&
                  strcmp(use_of(key, (enum rp_release)i), use_of(key, RP_RELEASE_CURRENT)) == 0;
    }
    if (is_same) {
        printf("  releases   %s in all of them\n", use_of(key, RP_RELEASE_CURRENT));
        return;
    }
    for (int i = 0; i < RP_RELEASE_COUNT; i++) {
        printf("  %-10s %s\n", rp_release_name((enum rp_release)i),
               use_of(key, (enum rp_release)i));
    }
}

static void print_environment(const char *key)
{
    char variable[RP_CONFIG_VARIABLE_BYTES];
    rp_config_variable(key, variable);
    printf("  real node  %s%s in its file, or %s in its environment\n",
           strchr(key, '.') == NULL ? "cluster." : "", key, variable);
}

static void print_aliases(const struct rp_config_key *key)
{
    for (size_t i = 0; rp_config_alias_at(i) != NULL; i++) {
        if (rp_config_key_find(rp_view_text(rp_config_alias_at(i))) == key) {
            printf("  also       %s\n", rp_config_alias_at(i));
        }
    }
}

static void print_range(size_t index, const struct rp_config_key *key)
{
    uint64_t most = rp_config_key_max(index);
    if (key->kind == RP_CONFIG_INTEGER && most != 0) {
        printf("  range      1 to %" PRIu64 "\n", most);
    } else if (key->kind == RP_CONFIG_NUMBER) {
        printf("  range      between 0 and 1\n");
    }
    if (key->rule[0] != '\0') {
        printf("  special    %s\n", key->rule);
    }
}

bool cli_describe_config(const char *name)
{
    static const char *const kinds[] = {"true or false", "a whole number", "a number", "a text"};
    const char *bare = strncmp(name, "cluster.", 8) == 0 ? name + 8 : name;
    const struct rp_config_key *key = rp_config_key_find(rp_view_text(bare));
    for (size_t i = 0; i < rp_config_key_count(); i++) {
        if (rp_config_key_at(i) == key) {
            cli_describe_heading(key->name, "configuration key");
            printf("  %s\n  value      %s%s%s\n  default    %s\n", key->about, kinds[key->kind],
                   key->unit[0] == '\0' ? "" : ", in ", key->unit,
                   key->default_text[0] == '\0' ? "\"\"" : key->default_text);
            print_range(i, key);
            print_aliases(key);
            print_environment(key->name);
            print_uses(key->name);
            return true;
        }
    }
    return false;
}
