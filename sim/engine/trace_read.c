#include "sim/engine/trace_read.h"

#include "protocol/base/error.h"
#include "protocol/wire/json.h"

struct trace_line_fields {
    uint64_t time_ns, lsn, value, value2;
    int64_t size_bytes, error, stamp_unix_ns;
    struct rp_view name, mark, note, node, text;
    struct rp_view path, sha256, peer, address, code;
    uint64_t fault_id;
    struct sim_fault_setting *settings;
    size_t setting_count;
    bool has_settings;
};

static const struct rp_json_field SETTING_FIELDS[] = {
    {RP_JSON_FIELD(struct sim_fault_setting, key, "key", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct sim_fault_setting, value, "value", RP_JSON_TEXT)},
};
static const struct rp_json_shape SETTING_SHAPE =
    RP_JSON_SHAPE(struct sim_fault_setting, SETTING_FIELDS);

static const struct rp_json_field LINE_FIELDS[] = {
    {RP_JSON_FIELD(struct trace_line_fields, time_ns, "time_ns", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct trace_line_fields, name, "name", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, mark, "mark", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, note, "note", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, node, "node", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, text, "text", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, path, "path", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, sha256, "sha256", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, peer, "peer", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, address, "address", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, code, "code", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct trace_line_fields, error, "error", RP_JSON_INT)},
    {RP_JSON_FIELD(struct trace_line_fields, size_bytes, "size_bytes", RP_JSON_INT)},
    {RP_JSON_FIELD(struct trace_line_fields, lsn, "lsn", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct trace_line_fields, value, "value", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct trace_line_fields, value2, "value2", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct trace_line_fields, stamp_unix_ns, "stamp_unix_ns", RP_JSON_INT)},
    {RP_JSON_FIELD(struct trace_line_fields, fault_id, "fault_id", RP_JSON_UINT)},
    {RP_JSON_LIST_FIELD(struct trace_line_fields, settings, setting_count, has_settings,
                        "settings"),
     .shape = &SETTING_SHAPE},
};
static const struct rp_json_shape LINE_SHAPE = RP_JSON_SHAPE(struct trace_line_fields, LINE_FIELDS);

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
    struct trace_line_fields line;
    int error = rp_json_decode_object(&LINE_SHAPE, 0, text, arena, &line);
    if (error != 0) {
        return error == RP_ERR_SYNTAX || error == RP_ERR_NOMEM ? error : RP_ERR_TYPE;
    }
    int names = (line.name.length_bytes != 0) + (line.mark.length_bytes != 0) +
                (line.note.length_bytes != 0);
    if (names != 1 || line.time_ns >= (uint64_t)INT64_MAX) {
        return RP_ERR_TYPE;
    }
    *entry_out = (struct sim_trace_entry){
        .time_ns = line.time_ns,
        .node = line.node,
        .mark = line.mark,
        .note = line.note,
        .text = line.text,
        .stamp_unix_ns = line.stamp_unix_ns,
        .fault = {.id = line.fault_id,
                  .node = line.node,
                  .text = line.text,
                  .settings = line.settings,
                  .setting_count = line.setting_count},
        .seen = {.error = (int)line.error,
                 .path = line.path,
                 .sha256 = line.sha256,
                 .peer_id = line.peer,
                 .peer_address = line.address,
                 .code = line.code,
                 .size_bytes = line.size_bytes,
                 .lsn = line.lsn,
                 .value = line.value,
                 .value2 = line.value2},
    };
    entry_out->is_fault = sim_fault_parse_mark(line.mark, &entry_out->fault);
    entry_out->is_observation = line.name.length_bytes != 0 && line.node.length_bytes != 0 &&
                                find_observation_kind(line.name, &entry_out->seen.kind);
    return 0;
}
