/* Converts the tables of `kubectl get events` and `kubectl events` to events. A row is recognized by its words, since
 * the header may be missing and kubectl does not keep the columns aligned:
 *
 *   [NAMESPACE] AGE [(xCOUNT over AGE)] TYPE REASON KIND/NAME [SUBOBJECT SOURCE] MESSAGE [AGE COUNT NAME]
 *
 * kubectl rounds ages down: to seconds below 10 minutes, then to minutes, hours and days. */
#include <stdlib.h>
#include <strings.h>

#include "sim/base/builder.h"
#include "sim/tools/import/read/items.h"

#define LINE_BYTES    4096
#define KIND_BYTES    64
#define BLANKS        " \t"
#define DEFAULT_NOW_S INT64_C(946728000) /* 2000-01-01T12:00:00Z */
/* The most time assumed for naming an event, or for kubectl to print the table. */
#define LATENCY_S 2

struct event_age {
    int64_t rounded_s; /* -1 if unknown */
    int64_t unit_s;
};

struct event_row {
    size_t line;
    const char *namespace_name, *reason, *object, *rest;
    struct event_age first, last;
    int64_t count;
    int64_t created_s; /* from the event's name in `-o wide`; 0 if unknown */
    /* This row's index among the rows of the same age, and their count. */
    int64_t tie_index, *tie_count;
};

typedef SIM_ARRAY(struct event_row *) row_array;

/* The rows that have the same age. */
struct tie {
    struct rp_view key;
    int64_t count;
};

/* ---- Rows ------------------------------------------------------------------------------------ */

/* Cuts the next word off the text. */
static char *cut_next_word(char **text)
{
    char *word = *text + strspn(*text, BLANKS), *end = word + strcspn(word, BLANKS);
    *text = end + (*end != '\0');
    *end = '\0';
    return word;
}

static bool parse_age(const char *text, struct event_age *age_out)
{
    static const char units[] = "smhdy";
    static const int64_t units_s[] = {1, 60, 3600, 86400, INT64_C(365) * 86400};
    bool is_unknown = strcmp(text, "<unknown>") == 0;
    *age_out = (struct event_age){is_unknown ? -1 : 0, 1};
    if (is_unknown || strcmp(text, "<invalid>") == 0) { /* "<invalid>" is a time in the future. */
        return true;
    }
    do {
        size_t digits = strspn(text, IMPORT_DIGITS);
        const char *unit = text[digits] == '\0' ? NULL : strchr(units, text[digits]);
        if (digits == 0 || digits > 4 || unit == NULL) {
            return false;
        }
        age_out->rounded_s += strtol(text, NULL, 10) * units_s[unit - units];
        text += digits + 1;
    } while (*text != '\0');
    const int64_t age_s = age_out->rounded_s;
    age_out->unit_s = age_s < 600 ? 1 : age_s < 28800 ? 60 : age_s < 691200 ? 3600 : 86400;
    return true;
}

static bool parse_count(const char *text, int64_t *count_out)
{
    size_t digits = strspn(text, IMPORT_DIGITS);
    *count_out = strtol(text, NULL, 10);
    return digits > 0 && digits <= 9 && text[digits] == '\0';
}

/* Takes FIRST SEEN, COUNT and NAME of `-o wide` off the end of the text, if they are there. */
static void parse_wide_columns(char *text, struct event_row *row)
{
    char copy[LINE_BYTES], *words[3] = {NULL, NULL, NULL}, *rest = copy;
    (void)snprintf(copy, sizeof copy, "%s", text);
    for (char *word = cut_next_word(&rest); *word != '\0'; word = cut_next_word(&rest)) {
        words[0] = words[1];
        words[1] = words[2];
        words[2] = word;
    }
    struct event_age first;
    int64_t count = 0;
    if (words[0] == NULL || !parse_age(words[0], &first) || !parse_count(words[1], &count)) {
        return;
    }
    text[words[0] - copy] = '\0';
    row->first = first.rounded_s < 0 ? row->last : first;
    row->count = count;
    /* The name ends with the time of the first occurrence, in hexadecimal nanoseconds. */
    const char *stamp = strrchr(words[2], '.');
    if (stamp != NULL && strlen(stamp + 1) == 16 && strspn(stamp + 1, "0123456789abcdef") == 16) {
        row->created_s = (int64_t)(strtoull(stamp + 1, NULL, 16) / RP_NS_PER_S);
    }
}

/* The row borrows its texts from `line`, which is cut into words. */
static bool parse_row(char *line, struct event_row *row)
{
    *row = (struct event_row){.namespace_name = "", .count = 1};
    char *word = cut_next_word(&line);
    if (!parse_age(word, &row->last)) {
        row->namespace_name = word;
        if (!parse_age(cut_next_word(&line), &row->last)) {
            return false;
        }
    }
    row->first = row->last;
    word = cut_next_word(&line);
    if (import_starts_with(word, "(x")) {
        bool is_series =
            parse_count(word + 2, &row->count) && strcmp(cut_next_word(&line), "over") == 0;
        word = cut_next_word(&line);
        word[strcspn(word, ")")] = '\0';
        if (!is_series || !parse_age(word, &row->first)) {
            return false;
        }
        row->first = row->first.rounded_s < 0 ? row->last : row->first;
        word = cut_next_word(&line);
    }
    if (strcmp(word, "Normal") != 0 && strcmp(word, "Warning") != 0) {
        return false;
    }
    row->reason = cut_next_word(&line);
    row->object = cut_next_word(&line);
    row->rest = line + strspn(line, BLANKS);
    parse_wide_columns(line, row);
    const char *slash = strchr(row->object, '/');
    return slash != NULL && slash - row->object < KIND_BYTES;
}

bool import_has_event_table_row(const char *text)
{
    for (; *text != '\0'; text += strspn(text, "\r\n")) {
        char line[LINE_BYTES];
        struct event_row row;
        size_t length = strcspn(text, "\r\n");
        (void)snprintf(line, sizeof line, "%.*s", (int)length, text);
        if (parse_row(line, &row)) {
            return true;
        }
        text += length;
    }
    return false;
}

/* Reads one line. An overlong line loses its middle, which is part of the event's message. */
static void read_line(struct import_input *input, char line[LINE_BYTES])
{
    const size_t half = LINE_BYTES / 2, quarter = LINE_BYTES / 4;
    size_t length = 0;
    for (int byte = 0; (byte = import_input_next_byte(input)) != IMPORT_END && byte != '\n';) {
        if (length == LINE_BYTES - 1) {
            length -= quarter;
            memmove(line + half, line + half + quarter, length - half);
        }
        line[length++] = (char)(byte == '\0' ? '?' : byte);
    }
    line[length] = '\0';
}

static const char *keep_text(struct import_job *job, const char *text)
{
    job->kept_bytes += strlen(text) + 1;
    return sim_arena_text(&job->arena, text);
}

/* Returns a copy of the row that lives as long as the job. */
static struct event_row *keep_row(struct import_job *job, struct event_row row)
{
    char shown[IMPORT_SHOWN_BYTES];
    row.namespace_name = keep_text(job, import_printable(row.namespace_name, shown));
    row.reason = keep_text(job, import_printable(row.reason, shown));
    row.object = keep_text(job, import_printable(row.object, shown));
    row.rest = keep_text(job, row.rest);
    job->kept_bytes += sizeof row;
    return memcpy(sim_arena_allocate(&job->arena, sizeof row), &row, sizeof row);
}

static row_array read_rows(struct import_reader *reader)
{
    struct import_job *job = reader->job;
    row_array rows = {0};
    while (import_check_memory(job, reader->place) &&
           import_input_peek(reader->input) != IMPORT_END) {
        char line[LINE_BYTES];
        struct event_row row;
        reader->place = reader->input->place;
        read_line(reader->input, line);
        bool is_data = line[strspn(line, BLANKS)] != '\0' && strstr(line, "LAST SEEN") == NULL;
        if (parse_row(line, &row) && row.last.rounded_s >= 0) {
            row.line = reader->place.line;
            *SIM_APPEND(rows) = keep_row(job, row);
        } else if (is_data) {
            import_count_skipped_line(reader->consumer.source, reader->place.line);
        }
    }
    return rows;
}

/* ---- Times ----------------------------------------------------------------------------------- */

/* --watch prints each new event with the age 0s, so a whole restart seems to take no time. */
static void reject_watch_output(struct import_reader *reader, const row_array *rows)
{
    bool has_end = false;
    for (size_t index = 0; index < rows->count; index += 1) {
        const struct event_row *row = rows->items[index];
        if (row->last.rounded_s == 0 && has_end && strcmp(row->reason, "Started") == 0) {
            (void)import_fail(reader->job,
                              (struct import_file_location){reader->place.file, row->line},
                              "this table was printed with --watch, which gives each new event "
                              "the age 0s; use kubectl get events --watch -o json");
        }
        has_end |=
            row->last.rounded_s == 0 && import_is_in_word_list(row->reason, "Killing Scheduled");
    }
}

/* Infers when the table was printed from each event's age and the timestamp in its name. Returns 0 if the rows
 * disagree. */
static int64_t infer_table_capture_time(const row_array *rows)
{
    int64_t earliest_s = 0, latest_s = INT64_MAX;
    for (size_t index = 0; index < rows->count; index += 1) {
        const struct event_row *row = rows->items[index];
        const int64_t now_s = row->created_s + row->first.rounded_s;
        const int64_t limit_s = now_s + row->first.unit_s + LATENCY_S;
        if (row->created_s != 0) {
            earliest_s = now_s > earliest_s ? now_s : earliest_s;
            latest_s = limit_s < latest_s ? limit_s : latest_s;
        }
    }
    return earliest_s <= latest_s ? earliest_s : 0;
}

/* Numbers the rows that have the same age, to preserve their order. If the table is sorted by time, the numbering spans
 * all objects; otherwise each object's rows are numbered separately. */
static void index_rows_of_equal_age(struct import_job *job, const row_array *rows)
{
    bool is_sorted = true, is_grouped = true;
    struct rp_table counts;
    rp_table_init(&counts, &job->scope.alloc);
    for (size_t index = 1; index < rows->count; index += 1) {
        const struct event_row *before = rows->items[index - 1], *row = rows->items[index];
        is_sorted = is_sorted && row->last.rounded_s <= before->last.rounded_s;
        is_grouped = is_grouped && strcmp(before->object, row->object) <= 0;
    }
    for (size_t index = 0; index < rows->count; index += 1) {
        struct event_row *row = rows->items[index];
        char *key = sim_format("%lld %s", (long long)row->last.rounded_s,
                               is_sorted && !is_grouped ? "" : row->object);
        struct tie *tie = sim_arena_record(&job->arena, &counts, rp_view_text(key), sizeof *tie);
        free(key);
        row->tie_count = &tie->count;
        row->tie_index = (*row->tie_count)++;
    }
}

/* ---- Events ---------------------------------------------------------------------------------- */

/* The kind ends with the text or at a slash. */
static const char *object_kind(const char *object)
{
    return strncasecmp(object, "pod/", 4) == 0    ? "Pod"
           : strncasecmp(object, "node/", 5) == 0 ? "Node"
                                                  : object;
}

/* Converts a row to an Event object. Rows with the same rounded age are spread evenly over the time range that this age
 * covers. Returns NULL for invalid UTF-8. */
static json_t *event_from_row(const struct event_row *row, int64_t now_s, bool is_named)
{
    const int64_t parts = *row->tie_count + 1;
    int64_t last_s =
        now_s - row->last.rounded_s - row->last.unit_s * (*row->tie_count - row->tie_index) / parts;
    int64_t first_s = row->first.rounded_s == row->last.rounded_s
                          ? last_s - (row->count > 1 ? row->last.unit_s / parts : 0)
                          : now_s - row->first.rounded_s - row->first.unit_s / 2;
    if (is_named && row->created_s != 0) {
        first_s = row->created_s;
        last_s = row->count <= 1 || last_s < first_s ? first_s : last_s;
    }
    const char *kubelet = strstr(row->rest, "kubelet, ");
    const char *host = kubelet == NULL ? "" : kubelet + strlen("kubelet, ");
    size_t field_length = import_starts_with(row->rest, "spec.") ? strcspn(row->rest, BLANKS) : 0;
    const char *kind = object_kind(row->object);
    char first[IMPORT_TIMESTAMP_BYTES], last[IMPORT_TIMESTAMP_BYTES];
    return json_pack(
        "{s:s, s:{s:o}, s:{s:s%, s:s, s:s, s:s%}, s:{s:s, s:s%}, s:s, s:o, s:I, s:s, s:s}", "kind",
        "Event", "metadata", "name", json_sprintf("%zu", row->line), "involvedObject", "kind", kind,
        strcspn(kind, "/"), "namespace", row->namespace_name, "name", strchr(row->object, '/') + 1,
        "fieldPath", row->rest, field_length, "source", "component", "kubelet", "host", host,
        strcspn(host, BLANKS), "reason", row->reason, "message", json_string_nocheck(row->rest),
        "count", (json_int_t)row->count, "firstTimestamp", import_format_timestamp(first_s, first),
        "lastTimestamp", import_format_timestamp(last_s, last));
}

void import_read_event_table(struct import_reader *reader)
{
    struct import_job *job = reader->job;
    struct import_event_file_info *source = reader->consumer.source;
    const row_array rows = read_rows(reader);
    const int64_t named_s = infer_table_capture_time(&rows), given_s = job->options->now_unix_s;
    source->printed_s = named_s != 0 ? named_s : given_s != 0 ? given_s : DEFAULT_NOW_S;
    source->is_dated = named_s != 0 || given_s != 0;
    reject_watch_output(reader, &rows);
    index_rows_of_equal_age(job, &rows);
    for (size_t index = 0; index < rows.count && !import_has_failed(job); index += 1) {
        const struct event_row *row = rows.items[index];
        json_t *event = event_from_row(row, source->printed_s, named_s != 0);
        source->has_coarse_times |= named_s == 0 && row->last.unit_s > 1;
        reader->place.line = row->line;
        if (event == NULL) {
            (void)import_fail(job, reader->place, "the row is not UTF-8");
        }
        (void)import_deliver_item(reader, event);
        json_decref(event);
    }
    free(rows.items);
}
