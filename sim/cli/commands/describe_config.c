#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "protocol/config_file.h"
#include "protocol/release.h"
#include "sim/base/config_use.h"
#include "sim/cli/commands/describe.h"
#include "sim/cli/common/cli.h"

static void print_uses(const char *key)
{
    bool is_same = true;
    for (int i = 0; i < RP_RELEASE_COUNT; i++) {
        is_same = is_same && strcmp(sim_config_use(key, (enum rp_release)i),
                                    sim_config_use(key, RP_RELEASE_CURRENT)) == 0;
    }
    if (is_same) {
        printf("  releases   %s in all of them\n", sim_config_use(key, RP_RELEASE_CURRENT));
        return;
    }
    for (int i = 0; i < RP_RELEASE_COUNT; i++) {
        printf("  %-10s %s\n", rp_release_name((enum rp_release)i),
               sim_config_use(key, (enum rp_release)i));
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
