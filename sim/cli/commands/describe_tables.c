/* Collects the program's tables for `describe`, `list` and the generated reference. */
#include <string.h>

#include "fault/catalog.h"
#include "protocol/config_file.h"
#include "protocol/release_defects.h"
#include "protocol/release_description.h"
#include "protocol/replication/fetch_client.h"
#include "sim/base/limit.h"
#include "sim/cli/commands/commands.h"
#include "sim/cluster/protocol_event.h"
#include "sim/result/decision.h"
#include "sim/result/property.h"

static const struct {
    enum rp_ack_code code;
    const char *about, *effect;
} codes[] = {
    {RP_ACK_CODE_AUTH,
     "authentication failed: the request is too old, is replayed, or has a wrong MAC",
     "The reply is the same for each cause, and the puller tries the next peer. Check the clocks, "
     "shared_secret and cluster_name."},
    {RP_ACK_CODE_INVALID_PATH, "the path of the file is not allowed",
     "It is absolute, contains \"..\" or a NUL, or is not canonical."},
    {RP_ACK_CODE_RAFT, "the server has no consensus or no manifest yet",
     "It has just started, or runs standalone. The puller tries the next peer."},
    {RP_ACK_CODE_MANIFEST, "the file is not in the server's manifest",
     "The server's log may be behind, or the file was deleted. The puller tries the next peer."},
    {RP_ACK_CODE_BACKEND, "the server's disk failed or timed out",
     "The puller tries the next peer."},
    {RP_ACK_CODE_NOT_FOUND, "the file is in the server's manifest, but not on its disk",
     "The puller tries the next peer immediately."},
    {RP_ACK_CODE_BAD_OFFSET, "the offset of a resumed download is outside the file",
     "The puller restarts the download from the beginning."},
};
#define CODE_COUNT (sizeof codes / sizeof codes[0])

static const struct {
    const char *name, *title, *about, *example;
} groups[] = {
    {"disk", "Disks", "A disk fault lasts until it is set to false. `n:disk{}` ends all of them.",
     "n:disk{ full = true }"},
    {"hostile", "Hostile members",
     "A member deliberately answers each fetch wrongly with probability `p`.",
     "n:hostile{ kind = \"corrupt-body\", p = 0.5, for_ = \"1m\" }"},
    {"nemesis", "Random faults",
     "`c:nemesis` draws these faults from the seed. It performs an action only if `faults` names "
     "it, or is `{ \"everything\" }`.",
     "c:nemesis{ faults = { \"partition\", \"kill\" }, every = \"5s..30s\", until_ = \"10m\" }"},
    {"attacker", "Attackers",
     "An attacker can connect to nodes. With `on_path` it also reads and changes the messages "
     "between two nodes. It knows the shared secret only with `member`.",
     "local a = c:attacker{ on_path = { x, y } }"},
};
#define GROUP_COUNT (sizeof groups / sizeof groups[0])

static void add_row(json_t *tables, const char *table, const char *name, const char *about,
                    json_t *row)
{
    if (json_object_get(tables, table) == NULL) {
        json_object_set_new(tables, table, json_array());
    }
    json_object_update_new(row, json_pack("{ss ss}", "name", name, "about", about));
    json_array_append_new(json_object_get(tables, table), row);
}

/* Returns what the releases' own rows say about Arc's source. A release that only inherits adds nothing. */
static json_t *defect_sources(enum sim_property property)
{
    json_t *sources = json_array();
    const struct rp_known_defect *inherited = NULL;
    RP_FOR_EACH_RELEASE (release) {
        const struct rp_known_defect *rows = rp_release_describe(release)->defects;
        const bool is_own = rows != NULL && rows != inherited;
        inherited = rows;
        for (const struct rp_known_defect *row = rows; is_own && row->property != NULL; row++) {
            if (row->source != NULL && strcmp(row->property, sim_property_name(property)) == 0) {
                json_array_append_new(
                    sources, json_pack("{ss ss sb}", "release", rp_release_name(release), "text",
                                       row->source, "is_fixed", row->reason == NULL));
            }
        }
    }
    return sources;
}

static void add_properties(json_t *tables)
{
    for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT; property++) {
        const enum sim_rank rank = sim_property_rank(property);
        json_t *broken_by = json_array();
        RP_FOR_EACH_RELEASE (release) {
            const char *reason = sim_property_exception(release, property);
            if (reason != NULL) {
                json_array_append_new(
                    broken_by,
                    json_pack("{ss ss}", "release", rp_release_name(release), "text", reason));
            }
        }
        add_row(tables, "properties", sim_property_name(property), sim_property_about(property),
                json_pack("{ss si ss* ss so so}", "rank", sim_rank_name(rank), "order", (int)rank,
                          "details", sim_property_details(property), "judged",
                          sim_property_judged(property), "broken_by", broken_by, "sources",
                          defect_sources(property)));
    }
    for (size_t index = 0; index < sim_sweep_property_count(); index++) {
        const struct sim_sweep_property *property = sim_sweep_property_at(index);
        add_row(tables, "properties", property->name, property->about,
                json_pack("{ss si ss}", "rank", "checked over a sweep", "order", SIM_RANK_COUNT,
                          "details", property->judged));
    }
}

static void add_config_key(json_t *tables, size_t index)
{
    static const char *const types[] = {"boolean", "integer", "number", "string"};
    const struct rp_config_key *key = rp_config_key_at(index);
    json_t *aliases = json_array(), *uses = json_array();
    for (size_t row = 0; rp_config_alias_at(row) != NULL; row++) {
        if (rp_config_key_find(rp_view_text(rp_config_alias_at(row))) == key) {
            json_array_append_new(aliases, json_string(rp_config_alias_at(row)));
        }
    }
    RP_FOR_EACH_RELEASE (release) {
        const struct rp_key_use use = rp_release_key_use(release, key->name);
        if (use.is_ignored || use.remark != NULL) {
            json_array_append_new(uses,
                                  json_pack("{ss sb ss*}", "release", rp_release_name(release),
                                            "is_ignored", use.is_ignored, "text", use.remark));
        }
    }
    char variable[RP_CONFIG_VARIABLE_BYTES];
    rp_config_variable(key->name, variable);
    add_row(tables, "config", key->name, key->about,
            json_pack("{ss ss ss ss ss sI so so}", "type", types[key->kind], "unit", key->unit,
                      "default", key->default_text, "rule", key->rule, "variable", variable, "max",
                      (json_int_t)rp_config_key_max(index), "aliases", aliases, "uses", uses));
}

static void add_faults(json_t *tables)
{
    for (size_t index = 0; index < fault_catalog_count(); index++) {
        const struct fault_kind *kind = fault_catalog_at(index);
        add_row(tables, "faults", kind->name, kind->about,
                json_pack("{ss ss}", "effect", kind->explanation, "example", kind->example));
    }
    for (size_t index = 0; index < GROUP_COUNT; index++) {
        add_row(
            tables, "groups", groups[index].name, groups[index].about,
            json_pack("{ss ss}", "title", groups[index].title, "example", groups[index].example));
    }
    for (enum sim_trouble kind = 0; kind < SIM_TROUBLE_COUNT; kind++) {
        json_t *variants = json_array();
        for (size_t variant = 0; variant < sim_variant_count(kind); variant++) {
            json_array_append_new(variants, json_string(sim_variant_at(kind, variant)->name));
        }
        add_row(tables, "nemesis", sim_trouble_name(kind), sim_trouble_about(kind),
                json_pack("{so}", "variants", variants));
    }
}

static void add_observations(json_t *tables)
{
    for (enum rp_observation_kind kind = 0; kind < RP_OBSERVATION_KIND_COUNT; kind++) {
        const struct rp_observation_description *row = rp_observation_describe(kind);
        json_t *fields = json_array();
        for (const struct rp_observation_field *field = row->fields; field->name != NULL; field++) {
            json_array_append_new(fields, json_pack("{ss ss* ss*}", "name", field->name, "values",
                                                    field->values, "request", field->request));
        }
        add_row(tables, "observations", row->name, row->about, json_pack("{so}", "fields", fields));
    }
}

json_t *cli_tables_json(void)
{
    static const char *const limits[] = {
        [SIM_UNIT_SECONDS] = "10s", [SIM_UNIT_BYTES] = "10GiB", [SIM_UNIT_COUNT] = "0"};
    json_t *tables = json_object();
    add_properties(tables);
    add_faults(tables);
    add_observations(tables);
    for (size_t index = 0; index < rp_config_key_count(); index++) {
        add_config_key(tables, index);
    }
    RP_FOR_EACH_RELEASE (release) {
        add_row(tables, "releases", rp_release_name(release), rp_release_describe(release)->about,
                json_object());
    }
    for (size_t index = 0; rp_defect_at(index) != NULL; index++) {
        add_row(tables, "defects", rp_defect_at(index)->name, rp_defect_at(index)->text,
                json_object());
    }
    for (size_t index = 0; index < CODE_COUNT; index++) {
        add_row(tables, "codes", rp_ack_code_name(codes[index].code), codes[index].about,
                json_pack("{ss}", "effect", codes[index].effect));
    }
    for (size_t event = 0; event < SIM_PROTOCOL_EVENT_COUNT; event++) {
        add_row(tables, "events", sim_protocol_event_name(event), sim_protocol_event_about(event),
                json_object());
    }
    for (enum sim_measure measure = 0; measure < SIM_MEASURE_COUNT; measure++) {
        add_row(tables, "measures", sim_measure_name(measure), sim_measure_about(measure),
                json_pack("{ss sb}", "limit", limits[sim_measure_unit(measure)], "is_service",
                          sim_measure_source(measure) != SIM_SOURCE_OWN));
    }
    return tables;
}
