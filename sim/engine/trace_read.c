#include "sim/engine/trace_read.h"

#include "protocol/base/error.h"
#include "protocol/wire/json.h"

/* A line is decoded into its entry, apart from the members that need conversion. */
struct line {
    struct sim_trace_entry entry;
    struct rp_view name;
    int64_t error;
    bool has_settings;
};

static const struct rp_json_field SETTING_FIELDS[] = {
    {RP_JSON_FIELD(struct sim_fault_setting, key, "key", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct sim_fault_setting, value, "value", RP_JSON_TEXT)},
};
static const struct rp_json_shape SETTING_SHAPE =
    RP_JSON_SHAPE(struct sim_fault_setting, SETTING_FIELDS);

static const struct rp_json_field LINE_FIELDS[] = {
    {RP_JSON_FIELD(struct line, entry.time_ns, "time_ns", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct line, name, "name", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.mark, "mark", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.note, "note", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.node, "node", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.text, "text", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.seen.path, "path", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.seen.sha256, "sha256", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.seen.peer_id, "peer", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.seen.peer_address, "address", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, entry.seen.code, "code", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct line, error, "error", RP_JSON_INT)},
    {RP_JSON_FIELD(struct line, entry.seen.size_bytes, "size_bytes", RP_JSON_INT)},
    {RP_JSON_FIELD(struct line, entry.seen.lsn, "lsn", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct line, entry.seen.value, "value", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct line, entry.seen.value2, "value2", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct line, entry.stamp_unix_ns, "stamp_unix_ns", RP_JSON_INT)},
    {RP_JSON_FIELD(struct line, entry.fault.id, "fault_id", RP_JSON_UINT)},
    {RP_JSON_LIST_FIELD(struct line, entry.fault.settings, entry.fault.setting_count, has_settings,
                        "settings"),
     .shape = &SETTING_SHAPE},
};
static const struct rp_json_shape LINE_SHAPE = RP_JSON_SHAPE(struct line, LINE_FIELDS);

/* Finds the kind of observation with this name. The simulator's own events have names too, but no node. */
static bool find_observation_kind(struct rp_view name, enum rp_observation_kind *kind_out)
{
    for (int kind = 0; kind < RP_OBSERVATION_KIND_COUNT; kind += 1) {
        const char *text = rp_observation_name((enum rp_observation_kind)kind);
        if (strncmp(text, (const char *)name.bytes, name.length_bytes) == 0 &&
            text[name.length_bytes] == '\0') {
            *kind_out = (enum rp_observation_kind)kind;
            return true;
        }
    }
    return false;
}

int sim_trace_line_read(struct rp_view text, struct rp_arena *arena,
                        struct sim_trace_entry *entry_out)
{
    struct line line;
    int error = rp_json_decode_object(&LINE_SHAPE, 0, text, arena, &line);
    if (error != 0) {
        return error == RP_ERR_SYNTAX || error == RP_ERR_NOMEM ? error : RP_ERR_TYPE;
    }
    *entry_out = line.entry;
    const int name_count = (line.name.length_bytes != 0) + (entry_out->mark.length_bytes != 0) +
                           (entry_out->note.length_bytes != 0);
    if (name_count != 1 || entry_out->time_ns >= (uint64_t)INT64_MAX) {
        return RP_ERR_TYPE;
    }
    entry_out->seen.error = (int)line.error;
    entry_out->fault.node = entry_out->node;
    entry_out->fault.text = entry_out->text;
    entry_out->is_fault = sim_fault_parse_mark(entry_out->mark, &entry_out->fault);
    entry_out->is_observation = line.name.length_bytes != 0 && entry_out->node.length_bytes != 0 &&
                                find_observation_kind(line.name, &entry_out->seen.kind);
    return 0;
}
