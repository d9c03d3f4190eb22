/* Converts the timestamps of a registration (wire.md 4.6) independently of the nodes' calendar code. The nodes'
 * decoder has already validated their syntax. */
#include "sim/checkers/model/model.h"

#define DAYS_BEFORE_1970 719528 /* since 0000-01-01 */

struct time_texts {
    struct rp_view partition_time, created_at;
};

struct time_payload {
    struct time_texts file;
};

static const struct rp_json_field TEXT_FIELDS[] = {
    {RP_JSON_FIELD(struct time_texts, partition_time, "partition_time", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct time_texts, created_at, "created_at", RP_JSON_TEXT)},
};
static const struct rp_json_shape TEXTS_SHAPE = RP_JSON_SHAPE(struct time_texts, TEXT_FIELDS);

static const struct rp_json_field PAYLOAD_FIELDS[] = {
    {RP_JSON_FIELD(struct time_payload, file, "file", RP_JSON_OBJECT), .shape = &TEXTS_SHAPE},
};
static const struct rp_json_shape PAYLOAD_SHAPE =
    RP_JSON_SHAPE(struct time_payload, PAYLOAD_FIELDS);

struct timestamp_parser {
    struct rp_view text;
    size_t at;
    uint8_t separator; /* the byte after the last number, or 0 at the end of the text */
};

/* Consumes one byte. Returns false if it is not a digit. */
static bool parse_digit(struct timestamp_parser *reader, int32_t *digit_out)
{
    reader->separator =
        reader->at < reader->text.length_bytes ? reader->text.bytes[reader->at++] : 0;
    *digit_out = reader->separator - '0';
    return *digit_out >= 0 && *digit_out <= 9;
}

static int32_t parse_number(struct timestamp_parser *reader)
{
    int32_t number = 0;
    for (int32_t digit = 0; parse_digit(reader, &digit);) {
        number = (number * 10 + digit) % 10000;
    }
    return number;
}

static int32_t parse_nanoseconds(struct timestamp_parser *reader)
{
    int32_t nsec = 0;
    for (int32_t digit = 0, place_value = 100000000; parse_digit(reader, &digit);
         place_value /= 10) {
        nsec += digit * place_value;
    }
    return nsec;
}

/* Reads a date, and returns the days since 1970. */
static int64_t parse_date_as_days(struct timestamp_parser *reader)
{
    static const int32_t DAYS_BEFORE[] = {0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334};
    const int32_t year = parse_number(reader);
    const int32_t month = parse_number(reader);
    const int32_t day = parse_number(reader);
    const int32_t februaries = month > 2 ? year + 1 : year;
    const int32_t leap_days =
        (februaries + 3) / 4 - (februaries + 99) / 100 + (februaries + 399) / 400;
    return year * 365 + leap_days + DAYS_BEFORE[(month + 11) % 12] + day - 1 - DAYS_BEFORE_1970;
}

/* Reads hours and minutes, and returns them in seconds. */
static int32_t parse_hours_and_minutes(struct timestamp_parser *reader)
{
    const int32_t hours = parse_number(reader);
    return (hours * 60 + parse_number(reader)) * 60;
}

/* Parses an RFC 3339 timestamp. An empty text leaves `time` unchanged. */
static void read_time(struct rp_view text, struct rp_wall_time *time)
{
    if (text.length_bytes == 0) {
        return;
    }
    struct timestamp_parser reader = {.text = text};
    int64_t local_s = parse_date_as_days(&reader) * 86400;
    local_s += parse_hours_and_minutes(&reader);
    local_s += parse_number(&reader);
    time->nsec =
        reader.separator == '.' || reader.separator == ',' ? parse_nanoseconds(&reader) : 0;
    const int32_t sign = reader.separator == '-' ? -1 : 1;
    time->offset_s = sign * parse_hours_and_minutes(&reader); /* The offset after a Z reads as 0. */
    time->unix_s = local_s - time->offset_s;
}

bool model_read_times(struct model *model, struct rp_view payload, struct rp_file_record *file)
{
    struct time_payload times;
    if (!model_decode_payload(model, &PAYLOAD_SHAPE, payload, &times)) {
        return false;
    }
    read_time(times.file.partition_time, &file->partition_time);
    read_time(times.file.created_at, &file->created_at);
    return true;
}
