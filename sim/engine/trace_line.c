/* One JSON object a record (docs/reference/results.md, Traces). All that the fingerprint holds is in these lines:
 * two runs whose lines are equal have the same one. Numbers are written by hand, since a run has millions
 * of them. */
#include <stdlib.h>
#include <xxhash.h>

#include "sim/base/builder.h"
#include "sim/base/printable.h"
#include "sim/engine/fault_record.h"
#include "sim/engine/trace_internal.h"

#define NOTE_BYTES_MAX 512u /* of a note in full; beyond, a digest stands for the rest */

/* ---- Appending --------------------------------------------------------------------------------- */

static void put_number(struct sim_builder *line, uint64_t number)
{
    char digits[20];
    size_t at = sizeof digits;
    do {
        digits[--at] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    sim_builder_append(line, rp_view_make(digits + at, sizeof digits - at));
}

static void put_key(struct sim_builder *line, const char *name)
{
    sim_builder_text(line, ",\"");
    sim_builder_text(line, name);
    sim_builder_text(line, "\":");
}

static void put_signed(struct sim_builder *line, const char *name, int64_t number)
{
    put_key(line, name);
    if (number < 0) {
        sim_builder_text(line, "-");
    }
    put_number(line, number < 0 ? 0 - (uint64_t)number : (uint64_t)number);
}

void trace_put_story_time(struct sim_builder *line, rp_time_ns time_ns, rp_time_ns zero_ns)
{
    if (zero_ns == 0) {
        return;
    }
    rp_time_ns distance_ns = time_ns < zero_ns ? zero_ns - time_ns : time_ns - zero_ns;
    sim_builder_text(line, time_ns < zero_ns ? ",\"time_s\":-" : ",\"time_s\":");
    put_number(line, distance_ns / RP_NS_PER_S);
    /* The fraction is written behind a 1, which keeps its leading zeros and then becomes the point. */
    size_t point = line->length_bytes;
    put_number(line, RP_NS_PER_S + distance_ns % RP_NS_PER_S);
    line->bytes[point] = '.';
}

/* Is it in a JSON string what it is outside? Most texts are paths and hashes. */
static bool is_plain(struct rp_view text)
{
    bool is_plain = true;
    for (size_t at = 0; at < text.length_bytes; at += 1) {
        uint8_t byte = text.bytes[at];
        is_plain &= byte >= 0x20 && byte < 0x7F && byte != '"' && byte != '\\';
    }
    return is_plain;
}

static void put_text(struct sim_builder *line, struct rp_view text)
{
    sim_builder_text(line, "\"");
    if (is_plain(text)) {
        sim_builder_append(line, text);
    } else {
        char *printable = sim_printable_view(text);
        for (const char *at = printable; *at != '\0'; at += 1) {
            if (*at == '"' || *at == '\\' || *at == '\n' || *at == '\t') {
                sim_builder_text(line, "\\");
            }
            *sim_builder_extend(line, 1) = (char)(*at == '\n' ? 'n' : *at == '\t' ? 't' : *at);
        }
        free(printable);
    }
    sim_builder_text(line, "\"");
}

void trace_put_member(struct sim_builder *line, const char *name, struct rp_view text)
{
    if (text.length_bytes > 0) {
        put_key(line, name);
        put_text(line, text);
    }
}

void trace_put_count(struct sim_builder *line, const char *name, uint64_t number)
{
    put_key(line, name);
    put_number(line, number);
}

void trace_put_fields(struct sim_builder *line, const struct rp_observation *observation,
                      bool is_line)
{
    struct rp_field_value values[RP_OBSERVATION_FIELD_MAX];
    const size_t count = rp_observation_values(observation, values);
    for (const struct rp_field_value *value = values; value < values + count; value += 1) {
        const enum rp_field_type type = value->field->type;
        const char *name = is_line && type == RP_FIELD_ERROR ? "error_name" : value->field->name;
        if (is_line && value->field->is_common) {
            continue;
        }
        if (value->text.length_bytes > 0) {
            trace_put_member(line, name, value->text);
        } else if (type == RP_FIELD_FLAG) {
            put_key(line, name);
            sim_builder_text(line, value->number != 0 ? "true" : "false");
        } else if (type == RP_FIELD_SIGNED || type == RP_FIELD_ERROR) {
            put_signed(line, name, (int64_t)value->number);
        } else {
            trace_put_count(line, name, value->number);
        }
    }
}

static void put_observation(struct sim_builder *line, const struct rp_observation *observation)
{
    trace_put_member(line, "path", observation->path);
    trace_put_member(line, "sha256", observation->sha256);
    trace_put_member(line, "peer", observation->peer_id);
    trace_put_member(line, "address", observation->peer_address);
    trace_put_member(line, "code", observation->code);
    if (observation->error != 0) {
        put_signed(line, "error", observation->error);
    }
    put_signed(line, "size_bytes", observation->size_bytes);
    trace_put_count(line, "lsn", observation->lsn);
    trace_put_count(line, "value", observation->value);
    trace_put_count(line, "value2", observation->value2);
    if (observation->stamp_unix_ns != 0) {
        put_signed(line, "stamp_unix_ns", observation->stamp_unix_ns);
    }
}

/* ---- Lines ------------------------------------------------------------------------------------- */

static uint64_t word_at(const uint8_t *bytes)
{
    uint64_t word = 0;
    for (unsigned byte = 0; byte < 8; byte += 1) {
        word |= (uint64_t)bytes[byte] << (8 * byte);
    }
    return word;
}

static void put_note(struct sim_builder *line, const struct sim_trace_record *record)
{
    struct rp_view data = record->data;
    if (record->is_words) {
        sim_builder_text(line, ",\"words\":[");
        for (size_t at = 0; at < data.length_bytes; at += 8) {
            if (at > 0) {
                sim_builder_text(line, ",");
            }
            put_number(line, word_at(data.bytes + at));
        }
        sim_builder_text(line, "]");
        return;
    }
    size_t shown_bytes = data.length_bytes < NOTE_BYTES_MAX ? data.length_bytes : NOTE_BYTES_MAX;
    trace_put_member(line, "text", rp_view_make(data.bytes, shown_bytes));
    if (shown_bytes < data.length_bytes) {
        trace_put_count(line, "length", data.length_bytes);
        trace_put_count(line, "digest", XXH3_64bits(data.bytes, data.length_bytes));
    }
}

static void put_fault(struct sim_builder *line, const struct sim_fault_record *fault)
{
    if (fault->id != 0) {
        trace_put_count(line, "fault_id", fault->id);
    }
    for (size_t row = 0; row < fault->setting_count; row += 1) {
        sim_builder_text(line, row == 0 ? ",\"settings\":[{\"key\":" : ",{\"key\":");
        put_text(line, fault->settings[row].key);
        trace_put_member(line, "value", fault->settings[row].value);
        sim_builder_text(line, row + 1 == fault->setting_count ? "}]" : "}");
    }
}

void sim_trace_line_set(struct sim_builder *line, const struct sim_trace_record *record)
{
    static const char *const NAMES[] = {",\"name\":\"", ",\"name\":\"", ",\"note\":\"",
                                        ",\"mark\":\""};
    line->length_bytes = 0;
    sim_builder_text(line, "{\"time_ns\":");
    put_number(line, record->time_ns);
    sim_builder_text(line, NAMES[record->sort]);
    switch (record->sort) {
    case SIM_TRACE_EVENT: sim_builder_text(line, sim_event_kind_name(record->event_kind)); break;
    case SIM_TRACE_OBSERVATION:
        sim_builder_text(line, rp_observation_name(record->observation.kind));
        break;
    case SIM_TRACE_NOTE:
    case SIM_TRACE_MARK: sim_builder_text(line, record->name); break;
    }
    sim_builder_text(line, "\",\"number\":");
    put_number(line, record->number);
    trace_put_member(line, "node", record->node_id);
    switch (record->sort) {
    case SIM_TRACE_EVENT: trace_put_count(line, "argument", record->argument); break;
    case SIM_TRACE_OBSERVATION: put_observation(line, &record->observation); break;
    case SIM_TRACE_NOTE: put_note(line, record); break;
    case SIM_TRACE_MARK: trace_put_member(line, "text", record->data); break;
    }
    trace_put_story_time(line, record->time_ns, record->zero_ns);
    /* These keys follow `time_s`, where `diff` stops comparing, because older traces lack them. */
    if (record->sort == SIM_TRACE_OBSERVATION) {
        trace_put_fields(line, &record->observation, true);
    } else if (record->fault != NULL) {
        put_fault(line, record->fault);
    }
    sim_builder_text(line, "}");
}
