#include "sim/cli/commands/describe.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "protocol/config_file.h"
#include "protocol/release.h"
#include "sim/cli/common/cli.h"

/* What older releases do with keys that came later (behaviour.md 14). The first row whose
 * prefix fits counts. */
static const struct {
    const char *prefix;
    const char *uses[RP_RELEASE_COUNT]; /* NULL: as described */
} uses[] = {
    {"heartbeat_", {"ignored", "ignored", "ignored", "ignored", "ignored"}},
    {"replication_catchup_barrier_timeout_ms",
     {"ignored: has no catch-up", "after this time catch-up begins, current or not",
      "after this time catch-up begins, current or not",
      "after this time catch-up begins, current or not",
      "limit of one question to the leader; it is repeated until it is answered"}},
    {"replication_catchup_", {"ignored: has no catch-up", NULL, NULL, NULL, NULL}},
    {"replication_reconciliation_interval_seconds",
     {"ignored: never looks again", "ignored: never looks again", "ignored: never looks again",
      NULL, "ignored: looks again after 1 to 4 minutes, while a file is missing"}},
    {"query_gate_on_catchup",
     {"ignored: never refuses queries", "ignored: never refuses queries", NULL, NULL, NULL}},
    {"reconciliation.manifest_only_dry_run",
     {"ignored: has no reconciliation", "ignored: has no reconciliation", NULL, NULL, NULL}},
    {"reconciliation.delete_pre_manifest_orphans",
     {"ignored: has no reconciliation", "ignored: has no reconciliation", NULL, NULL,
      "ignored: deletes only copies of files that were deleted from the manifest"}},
    {"reconciliation.",
     {"ignored: has no reconciliation", "ignored: has no reconciliation", NULL, NULL,
      "as described; asks the other nodes before it deletes"}},
    {"replication_retry_max_attempts",
     {"each attempt asks the node that wrote the file", "each attempt asks all peers in turn",
      "each attempt asks all peers in turn", "each attempt asks all peers in turn",
      "each attempt asks all peers in turn"}},
    {"replication_queue_size",
     {"files that do not fit are never fetched", "files that do not fit are never fetched",
      "files that do not fit are never fetched", "files that do not fit are fetched later",
      "files that do not fit are fetched later"}},
    {"scrub_interval",
     {"ignored: does not scrub", "ignored: does not scrub", "ignored: does not scrub",
      "ignored: does not scrub", NULL}},
    {"shutdown_timeout",
     {"ignored: hands nothing over", "ignored: hands nothing over", "ignored: hands nothing over",
      "ignored: hands nothing over",
      "as described; in a simulation it follows the stop's grace unless it is set"}},
    {"flush_leader_timeout",
     {"ignored: never refuses", "ignored: never refuses", "ignored: never refuses",
      "ignored: never refuses", NULL}},
    {"max_staleness",
     {"ignored: stays ready", "ignored: stays ready", "ignored: stays ready",
      "ignored: stays ready", NULL}},
    {"second_shared_secret",
     {"ignored: has one secret", "ignored: has one secret", "ignored: has one secret",
      "ignored: has one secret", NULL}},
    {"zone",
     {"ignored: knows no zones", "ignored: knows no zones", "ignored: knows no zones",
      "ignored: knows no zones", NULL}},
};

static const char *use_of(const char *key, enum rp_release release)
{
    for (size_t i = 0; i < sizeof uses / sizeof uses[0]; i++) {
        if (strncmp(key, uses[i].prefix, strlen(uses[i].prefix)) == 0) {
            return uses[i].uses[release] != NULL ? uses[i].uses[release] : "as described";
        }
    }
    return "as described";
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
