#include <stdio.h>
#include <string.h>

#include "fault/catalog.h"
#include "protocol/base/panic.h"
#include "protocol/config.h"
#include "protocol/replication/fetch_client.h"
#include "sim/base/limit.h"
#include "sim/cli/commands/describe.h"
#include "sim/cli/common/cli.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/result/decision.h"

/* ---- Ack codes ------------------------------------------------------------------------------- */

static const struct {
    enum rp_ack_code code;
    const char *about, *then;
} codes[] = {
    {RP_ACK_CODE_AUTH, "the request is not authentic: too old, repeated, or with a wrong MAC",
     "The answer is the same whatever was wrong. The node that asked tries the next peer. Look "
     "for a wrong clock, shared_secret or cluster_name."},
    {RP_ACK_CODE_INVALID_PATH, "the path of the file is not allowed",
     "It is absolute, contains \"..\" or a NUL, or is not in its shortest form."},
    {RP_ACK_CODE_RAFT, "the node that was asked has no consensus or no manifest yet",
     "It has just started, or runs standalone. The node that asked tries the next peer."},
    {RP_ACK_CODE_MANIFEST, "the node that was asked does not have the file in its manifest",
     "It may be behind in its log, or the file was deleted. The node that asked tries the next "
     "peer."},
    {RP_ACK_CODE_BACKEND, "the disk of the node that was asked failed or did not answer in time",
     "The node that asked tries the next peer."},
    {RP_ACK_CODE_NOT_FOUND,
     "the node that was asked knows the file and does not have it on its disk",
     "The node that asked tries the next peer at once."},
    {RP_ACK_CODE_BAD_OFFSET, "the download was to go on at a byte that the file does not have",
     "The node that asked starts the file again from its beginning."},
};
#define CODE_COUNT (sizeof codes / sizeof codes[0])

bool cli_describe_code(const char *name)
{
    for (size_t i = 0; i < CODE_COUNT; i++) {
        if (strcmp(name, rp_ack_code_name(codes[i].code)) == 0) {
            cli_describe_heading(name, "code of a refused fetch");
            printf("  %s\n  %s\n", codes[i].about, codes[i].then);
            printf("  Nodes send codes since release phase3; phase2 sends a text only.\n");
            return true;
        }
    }
    return false;
}

/* ---- Groups of faults ------------------------------------------------------------------------ */

static const struct {
    const char *name, *about, *example;
    const char *const *members; /* ended by NULL; or NULL: all faults whose about begins so */
    const char *prefix; /* of names (disk.) or of abouts (hostile peer:); NULL: of nemesis */
} groups[] = {
    {"disk",
     "Faults of one node's disk. They last until they are set to false; `n:disk{}` ends all.",
     "n:disk{ full = true }", NULL, "disk."},
    {"hostile",
     "A member of the cluster that answers a share p of the fetches wrongly, on purpose.",
     "n:hostile{ kind = \"corrupt-body\", p = 0.5, for_ = \"1m\" }", NULL, "hostile peer: "},
    {"nemesis", "Random faults, drawn from the seed. The result lists them under `decisions`.",
     "c:nemesis{ faults = { \"partition\", \"kill\" }, every = \"5s..30s\", until_ = \"10m\" }",
     NULL, NULL},
    {"attacker",
     "Somebody who does not know the shared_secret. Between two nodes (`on_path`) it reads and\n"
     "  changes their messages; elsewhere it can only connect to nodes. With `member` it has the\n"
     "  secret of that node.",
     "local a = c:attacker{ on_path = { x, y } }",
     (const char *const[]){"tamper", "drop", "replay", "flood", "send", NULL}, NULL},
};
#define GROUP_COUNT (sizeof groups / sizeof groups[0])

static bool begins_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* A kind that the nemesis draws, with its variants. */
static void print_trouble(enum sim_trouble kind)
{
    size_t count = sim_variant_count(kind);
    printf("    %-12s %s", sim_trouble_name(kind), sim_trouble_about(kind));
    for (size_t variant = 0; count > 1 && variant < count; variant++) {
        printf("%s%s", variant % 5 == 0 ? "\n                   " : ", ",
               sim_variant_at(kind, variant)->name);
    }
    printf("\n");
}

bool cli_describe_trouble(const char *name)
{
    for (int row = 0; row < SIM_TROUBLE_COUNT; row++) {
        if (strcmp(name, sim_trouble_name((enum sim_trouble)row)) == 0) {
            cli_describe_heading(name, "random fault");
            print_trouble((enum sim_trouble)row);
            printf("  in a scenario: c:nemesis{ faults = { \"%s\" } }\n", name);
            return true;
        }
    }
    return false;
}

static bool is_listed(const char *const *names, const char *name)
{
    while (*names != NULL && strcmp(*names, name) != 0) {
        names++;
    }
    return *names != NULL;
}

static void print_actions(void)
{
    struct sim_builder text = {0};
    sim_must_succeed(sim_lua_render("sim.nemesis.actions", "describe", NULL, &text));
    printf("  actions, which `faults` must name, singly or as \"everything\":\n%s", text.bytes);
    sim_builder_clear(&text);
}

static void print_members(size_t group)
{
    const char *const *members = groups[group].members;
    const char *prefix = groups[group].prefix;
    if (members == NULL && prefix == NULL) {
        for (int row = 0; row < SIM_TROUBLE_COUNT; row++) {
            print_trouble((enum sim_trouble)row);
        }
        print_actions();
        return;
    }
    for (size_t i = 0; i < fault_catalog_count(); i++) {
        const struct fault_kind *kind = fault_catalog_at(i);
        if (members != NULL ? is_listed(members, kind->name) : begins_with(kind->name, prefix)) {
            printf("    %-24s %s\n", kind->name, kind->about);
        } else if (prefix != NULL && begins_with(kind->about, prefix)) {
            printf("    %-24s %s\n", kind->name, kind->about + strlen(prefix));
        }
    }
}

bool cli_describe_group(const char *name)
{
    for (size_t i = 0; i < GROUP_COUNT; i++) {
        if (strcmp(name, groups[i].name) == 0) {
            cli_describe_heading(name, "group of faults");
            printf("  %s\n  in a scenario: %s\n  kinds:\n", groups[i].about, groups[i].example);
            print_members(i);
            return true;
        }
    }
    return false;
}

/* ---- All names ------------------------------------------------------------------------------- */

size_t cli_term_count(enum cli_topic topic)
{
    const size_t counts[CLI_TOPIC_COUNT] = {[CLI_PROPERTIES] = SIM_PROPERTY_COUNT,
                                            [CLI_RELEASES] = RP_RELEASE_COUNT,
                                            [CLI_CONFIG_KEYS] = rp_config_key_count(),
                                            [CLI_METRICS] = SIM_MEASURE_COUNT,
                                            [CLI_FAULTS] = fault_catalog_count(),
                                            [CLI_CODES] = CODE_COUNT,
                                            [CLI_FAULT_GROUPS] = GROUP_COUNT,
                                            [CLI_SWEEP_PROPERTIES] = sim_sweep_property_count()};
    return counts[topic];
}

struct cli_term cli_term_at(enum cli_topic topic, size_t index)
{
    RP_ASSERT(index < cli_term_count(topic));
    const unsigned at = (unsigned)index;
    switch (topic) {
    case CLI_PROPERTIES: return (struct cli_term){sim_property_name(at), sim_property_about(at)};
    case CLI_RELEASES: return (struct cli_term){rp_release_name(at), rp_release_about(at)};
    case CLI_CONFIG_KEYS:
        return (struct cli_term){rp_config_key_at(at)->name, rp_config_key_at(at)->about};
    case CLI_METRICS: return (struct cli_term){sim_measure_name(at), sim_measure_about(at)};
    case CLI_FAULTS:
        return (struct cli_term){fault_catalog_at(at)->name, fault_catalog_at(at)->about};
    case CLI_CODES: return (struct cli_term){rp_ack_code_name(codes[at].code), codes[at].about};
    case CLI_FAULT_GROUPS: return (struct cli_term){groups[at].name, ""};
    default:
        return (struct cli_term){sim_sweep_property_at(at)->name, sim_sweep_property_at(at)->about};
    }
}
