#include "sim/result/effects.h"

#include <jansson.h>
#include <stdlib.h>

#include "fault/disk.h"
#include "fault/hostile.h"
#include "protocol/base/panic.h"
#include "sim/base/builder.h"
#include "sim/base/json_value.h"

#define KEY_BYTES 256
#define HOSTILE_KIND(name, text, ...)                                                              \
    {text, "answer", "forged", "nobody fetched a file to which `" text "` applied", false},
#define IS_DELAY(value) ((value) == FAULT_VALUE_DURATION || (value) == FAULT_VALUE_PERIOD)
#define DISK_KIND(name, key, value, ...)                                                           \
    {"disk." key, "disk call", IS_DELAY(FAULT_VALUE_##value) ? "delayed" : "failed",               \
     "`" key "` hit no disk call", false},

/* The first row with a name applies. `reason` says why a count can be zero, and is empty if it cannot. */
static const struct kind {
    const char *name, *unit, *outcome, *reason;
    bool is_network_fault;
} kinds[] = {
    {"partition", "message", "dropped", "no message was sent across it", true},
    {"isolate", "message", "dropped", "no message was sent to or from the node", true},
    {"firewall", "connection", "expired", "no connection was used after being idle that long",
     true},
    {"link", "packet", "disturbed", "no packet was delayed, lost or damaged", true},
    {"late", "packet", "disturbed", "no connection used the link meanwhile", true},
    {"segment", "segment", "resized", "no connection used the link meanwhile", true},
    {"refuse", "connection", "refused", "nobody connected to the node meanwhile", true},
    {"blackhole", "connection", "ignored", "nobody connected to the node meanwhile", true},
    {"reuse_handles", "handle", "reused", "no connection was closed meanwhile", true},
    {"stale_dns", "DNS answer", "outdated", "nobody looked up a name that had moved", true},
    {"disk.short_write", "write", "cut short", "`short_write` hit no write", false},
    {"disk.torn", "write", "cut short", "`torn` needs a kill during a write", false},
    {"disk.lose_unsynced", "disk cache", "discarded", "no kill followed `lose_unsynced`", false},
    {"disk.lie_about_sync", "file", "damaged", "`lie_about_sync` needs a write and a kill", false},
    {"disk.no_timestamps", "timestamp", "dropped", "`no_timestamps` hit no write", false},
    FAULT_DISK_TABLE(DISK_KIND) FAULT_HOSTILE_TABLE(HOSTILE_KIND) /* each with its comma */
    {"memory", "allocation", "failed", "no allocation failed", false},
    {"corrupt", "file", "damaged", "", false},
    {"remove", "file", "removed", "", false},
    {"corrupt_snapshot", "snapshot", "damaged", "the node had or received no snapshot", false},
    {"restore_volume", "volume", "restored", "", false},
    {"clock", "clock", "changed", "", false},
    {"stop", "node", "stopped", "the node was not running", false},
    {"kill", "node", "killed", "the node was not running", false},
    {"pause", "node", "paused", "the node was not running", false},
    {"replace", "pod", "replaced", "", false},
    {"delete_pod", "pod", "deleted", "", false},
    {"evict", "pod", "evicted", "", false},
    {"rollout", "pod", "rolled", "no pod got the new revision", false},
    {"machine", "pod", "disrupted", "the machine had no pod", false},
    {"capture", "message", "captured", "the attacker saw no matching message", false},
    {"tamper", "message", "altered", "the attacker saw no matching message", false},
    {"drop", "message", "dropped", "the attacker saw no matching message", false},
    {"send", "request", "forged", "no running node accepted the connection", false},
    {"replay", "request", "replayed", "no running node accepted the connection", false},
    {"flood", "connection", "opened", "no running node accepted the connection", false},
    {"trigger", "action", "triggered", "the node never reached that event", false},
};

static const struct kind *find_kind(const char *name)
{
    for (size_t row = 0; row < sizeof kinds / sizeof kinds[0]; row += 1) {
        if (strcmp(kinds[row].name, name) == 0) {
            return &kinds[row];
        }
    }
    return NULL;
}

bool sim_effects_has_kind(const char *kind)
{
    return find_kind(kind) != NULL;
}

void sim_effect_add(json_t *record)
{
    json_t *count = json_object_get(record, "count");
    (void)json_integer_set(count, json_integer_value(count) + 1);
}

void sim_effect_add_answer(json_t *record, const char *answer)
{
    (void)json_object_set_new(record, answer,
                              sim_json_count(sim_json_get_count(record, answer) + 1));
}

void sim_effect_explain(json_t *record, const char *reason, bool is_prevented)
{
    if (json_is_string(json_object_get(record, "call")) &&
        json_is_false(json_object_get(record, "prevented"))) {
        char *text = sim_format("%s:%d: %s had no effect: %s.", sim_json_get_text(record, "file"),
                                (int)sim_json_get_count(record, "line"),
                                sim_json_get_text(record, "call"), reason);
        json_object_set_new(record, "warning", sim_json_text(text));
        json_object_set_new(record, "prevented", json_boolean(is_prevented));
        free(text);
    }
}

/* Returns the record of `call`, which is the running call or NULL, and creates it if necessary. */
static json_t *record_of(struct sim_effects *effects, const char *call, const char *name)
{
    const char *file = call != NULL ? effects->file : NULL;
    char key[KEY_BYTES];
    (void)snprintf(key, sizeof key, call != NULL ? "%s %s %s:%d" : "%s", name, call, file,
                   effects->line);
    json_t *record = json_object_get(effects->records, key);
    const struct kind *kind = find_kind(name);
    RP_ASSERT(kind != NULL);
    if (record == NULL && !(effects->is_live && kind->is_network_fault)) {
        record = json_pack("{ss? ss s{} so so? si ss ss sb sn}", "call", call, "kind", name,
                           "nodes", "file", sim_json_text(file), "line",
                           call != NULL ? json_integer(effects->line) : NULL, "count", 0, "unit",
                           kind->unit, "outcome", kind->outcome, "prevented", false, "warning");
        sim_effect_explain(record, kind->reason, false);
        json_object_set_new_nocheck(effects->records, key, record);
    }
    return record;
}

json_t *sim_effects_expect(struct sim_reach *reach, const char *kind, struct rp_view node)
{
    if (reach == NULL || reach->effects == NULL) {
        return NULL;
    }
    json_t *record = record_of(reach->effects, reach->effects->call, kind);
    if (reach->effects->call != NULL && node.length_bytes > 0) {
        json_object_setn_new(json_object_get(record, "nodes"), (const char *)node.bytes,
                             node.length_bytes, json_null());
    }
    return record;
}

/* Returns the record for a lasting fault on a subject. A `record` other than NULL first replaces it. */
static json_t *armed_record(struct sim_reach *reach, const char *kind, uint64_t subject,
                            json_t *record)
{
    if (reach == NULL || reach->effects == NULL) {
        return NULL;
    }
    char key[KEY_BYTES];
    const size_t key_bytes = sizeof subject + strlen(kind);
    memcpy(key, &subject, sizeof subject);
    memcpy(key + sizeof subject, kind, strlen(kind) + 1);
    json_t *known = json_object_getn(reach->effects->armed, key, key_bytes);
    if (record != NULL || known == NULL) {
        known = record != NULL ? record : record_of(reach->effects, NULL, kind);
        json_object_setn_nocheck(reach->effects->armed, key, key_bytes, known);
    }
    return known;
}

void sim_effects_arm(struct sim_reach *reach, const char *kind, struct rp_view node,
                     uint64_t subject)
{
    if (reach != NULL && reach->effects != NULL && reach->effects->call != NULL) {
        (void)armed_record(reach, kind, subject, sim_effects_expect(reach, kind, node));
    }
}

void sim_effects_count(struct sim_reach *reach, const char *kind, uint64_t subject)
{
    sim_effect_add(armed_record(reach, kind, subject, NULL));
}

void sim_effects_move(struct sim_reach *reach, const char *kind, uint64_t from, uint64_t to)
{
    (void)armed_record(reach, kind, to, armed_record(reach, kind, from, NULL));
}

json_t *sim_effects_list(const struct sim_effects *effects)
{
    json_t *list = json_array(), *record, *unused;
    const char *key, *node;
    json_object_foreach(effects->records, key, record)
    {
        if (json_is_null(json_object_get(record, "call")) &&
            sim_json_get_count(record, "count") == 0) {
            continue;
        }
        json_t *copy = json_deep_copy(record), *nodes = json_array();
        json_object_foreach(json_object_get(record, "nodes"), node, unused)
        {
            json_array_append_new(nodes, json_string(node));
        }
        json_object_set_new(copy, "nodes", nodes);
        json_array_append_new(list, copy);
    }
    return list;
}

bool sim_effects_is_excused(const json_t *excused, const char *name)
{
    return json_is_true(excused) || json_object_get(excused, name) != NULL;
}

const char *sim_effects_warn(json_t *list, const json_t *excused, struct sim_warnings *warnings)
{
    const char *first = NULL;
    /* Each warning goes to the front, so the last record comes first. */
    for (size_t index = json_array_size(list); index > 0; index -= 1) {
        json_t *record = json_array_get(list, index - 1);
        const char *text = json_string_value(json_object_get(record, "warning"));
        const bool is_fine = sim_json_get_count(record, "count") > 0 ||
                             sim_effects_is_excused(excused, sim_json_get_text(record, "call")) ||
                             sim_effects_is_excused(excused, sim_json_get_text(record, "kind"));
        const bool is_due = !is_fine || json_is_true(json_object_get(record, "prevented"));
        char *added = text != NULL && is_due ? sim_warnings_add_leading(warnings, text) : NULL;
        json_object_set_new(record, "warning", sim_json_text(added));
        first = added != NULL && !is_fine ? sim_json_get_text(record, "warning") : first;
        free(added);
    }
    return first;
}
