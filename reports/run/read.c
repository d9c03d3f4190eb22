#include "reports/run/read.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "reports/run/csv.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"

/* ---- Files ----------------------------------------------------------------------------------- */

static char *read_open_file(FILE *file, size_t *length_out)
{
    struct sim_builder text = {0};
    char block[65536];
    size_t count = fread(block, 1, sizeof block, file);
    /* Spreadsheets save with a byte-order mark. */
    size_t mark = count >= 3 && memcmp(block, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0;
    for (; count > 0 && text.length_bytes + count < REPORT_FILE_BYTES_MAX; mark = 0) {
        sim_builder_append(&text, rp_view_make(block + mark, count - mark));
        count = fread(block, 1, sizeof block, file);
    }
    if (count > 0 || ferror(file)) {
        sim_builder_clear(&text);
        return NULL;
    }
    *length_out = text.length_bytes;
    return sim_builder_take(&text);
}

char *report_read_text(const char *path, size_t *length_out, char note_out[REPORT_NOTE_BYTES])
{
    FILE *file = fopen(path, "r");
    if (file == NULL) {
        snprintf(note_out, REPORT_NOTE_BYTES, "%.300s: %s", path, strerror(errno));
        return NULL;
    }
    char *text = read_open_file(file, length_out);
    if (text == NULL) {
        snprintf(note_out, REPORT_NOTE_BYTES, "%.300s: unreadable, or too large", path);
    }
    fclose(file);
    return text;
}

/* ---- result.json ----------------------------------------------------------------------------- */

const char *report_text(const json_t *object, const char *key, const char *otherwise)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : otherwise;
}

double report_number(const json_t *object, const char *key)
{
    return json_number_value(json_object_get(object, key));
}

/* A quote inside a JSON string is escaped, so the first `"seed":` is a key. */
static void copy_seed(const char *text, char seed_out[24])
{
    const char *at = strstr(text, "\"seed\":");
    size_t length = 0;
    if (at != NULL) {
        at += strlen("\"seed\":");
        at += strspn(at, " \t");
        length = strspn(at, "0123456789");
    }
    if (length == 0 || length >= 24) {
        at = "?";
        length = 1;
    }
    memcpy(seed_out, at, length);
    seed_out[length] = '\0';
}

static int read_result(const char *folder, struct report_run *run, char note[REPORT_NOTE_BYTES])
{
    char path[4400];
    size_t length = 0;
    json_error_t error;
    snprintf(path, sizeof path, "%.4096s/result.json", folder);
    char *text = report_read_text(path, &length, note);
    if (text == NULL) {
        return REPORT_ERR_READ;
    }
    copy_seed(text, run->seed);
    run->root = json_loadb(text, length, JSON_DECODE_INT_AS_REAL, &error);
    free(text);
    if (!json_is_object(run->root)) {
        snprintf(note, REPORT_NOTE_BYTES, "%.300s:%d: %s", path, run->root ? 1 : error.line,
                 run->root ? "not a JSON object" : error.text);
        return REPORT_ERR_READ;
    }
    if (report_number(run->root, "version") > REPORT_RESULT_VERSION) {
        snprintf(note, REPORT_NOTE_BYTES, "%.300s: has version %.0f; this program reads version %d",
                 path, report_number(run->root, "version"), REPORT_RESULT_VERSION);
        return REPORT_ERR_READ;
    }
    return 0;
}

/* ---- Rows ------------------------------------------------------------------------------------ */

/* A CSV file of a result. `take` adds a row to the run, and returns false if it is malformed. */
struct table {
    const char *name;
    const char *const *columns;
    size_t needed_count; /* those behind may be lacking: NULL in `fields` */
    bool is_optional;    /* Older programs did not write the file. */
    bool (*take)(const char *const *fields, struct report_run *run);
};

static bool has_file(const char *folder, const char *name)
{
    char path[4400];
    snprintf(path, sizeof path, "%.4096s/%s", folder, name);
    return access(path, F_OK) == 0;
}

static int read_table(const char *folder, const struct table *table, struct report_run *run,
                      char **text_out, char note[REPORT_NOTE_BYTES])
{
    if (table->is_optional && !has_file(folder, table->name)) {
        return 0;
    }
    struct report_csv csv;
    int status =
        report_csv_open(&csv, folder, table->name, table->columns, table->needed_count, note);
    *text_out = csv.text;
    while (status == 0 && (status = report_csv_next(&csv, note)) > 0) {
        status = table->take(csv.fields, run) ? 0 : report_csv_refuse(&csv, note);
    }
    return status;
}

enum { LAG_END = 4, LAG_STAGES };

static bool take_sample(const char *const *fields, struct report_run *run)
{
    struct report_sample *sample =
        SIM_APPEND_IN(sim_libc_alloc(), run->samples, run->sample_count, run->sample_capacity);
    sample->node = fields[0];
    sample->path = fields[1];
    sample->lag_s = -1;
    bool is_good = report_csv_moment(fields[2], &sample->committed_s) &&
                   (fields[3][0] == '\0' || report_csv_number(fields[3], &sample->lag_s));
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && is_good && sample->lag_s >= 0; stage++) {
        const char *field = fields[LAG_STAGES + stage];
        is_good = field == NULL || report_csv_number(field, &sample->stages_s[stage]);
    }
    const char *end = fields[LAG_END];
    bool is_owed = end == NULL || sample->lag_s >= 0 || strcmp(end, "missing") == 0;
    run->sample_count -= !is_owed;
    run->unbounded_count += is_owed && sample->lag_s < 0;
    return is_good;
}

static bool take_corner(const char *const *fields, struct report_run *run)
{
    struct report_corner *corner =
        SIM_APPEND_IN(sim_libc_alloc(), run->corners, run->corner_count, run->corner_capacity);
    corner->node = fields[0];
    return report_csv_number(fields[1], &corner->time_s) &&
           report_csv_number(fields[2], &corner->staleness_s);
}

static bool take_lane(const char *const *fields, struct report_run *run)
{
    static const char *const states[] = {
#define STATE(name, text) text,
        REPORT_STATE_TABLE(STATE)
#undef STATE
    };
    struct report_lane *lane =
        SIM_APPEND_IN(sim_libc_alloc(), run->lanes, run->lane_count, run->lane_capacity);
    lane->node = fields[0];
    lane->state = REPORT_READY;
    while (lane->state < REPORT_STATE_COUNT && strcmp(states[lane->state], fields[3]) != 0) {
        lane->state += 1;
    }
    return lane->state < REPORT_STATE_COUNT && report_csv_number(fields[1], &lane->from_s) &&
           report_csv_number(fields[2], &lane->to_s) && lane->from_s <= lane->to_s;
}

static bool take_fault(const char *const *fields, struct report_run *run)
{
    struct report_fault *fault =
        SIM_APPEND_IN(sim_libc_alloc(), run->faults, run->fault_count, run->fault_capacity);
    fault->kind = fields[0];
    fault->node = fields[1];
    fault->detail = fields[2];
    return report_csv_number(fields[3], &fault->from_s) &&
           report_csv_number(fields[4], &fault->to_s) && fault->from_s <= fault->to_s;
}

#define STAGE_COLUMN(name, key, label, description) key,
static const char *const sample_columns[] = {
    "node", "path", "committed_s", "lag_s", "end", SIM_LAG_STAGE_TABLE(STAGE_COLUMN) NULL};
static const char *const corner_columns[] = {"node", "time_s", "staleness_s", NULL};
static const char *const lane_columns[] = {"node", "from_s", "to_s", "state", NULL};
static const char *const fault_columns[] = {"fault", "node", "detail", "from_s", "to_s", NULL};
static const struct table tables[REPORT_TABLE_COUNT] = {
    {"lag.csv", sample_columns, 4, false, take_sample},
    {"staleness.csv", corner_columns, 3, true, take_corner},
    {"lanes.csv", lane_columns, 4, true, take_lane},
    {"faults.csv", fault_columns, 5, true, take_fault},
};

int report_read(const char *folder, struct report_run *run_out, char note_out[REPORT_NOTE_BYTES])
{
    memset(run_out, 0, sizeof *run_out);
    note_out[0] = '\0';
    int status = read_result(folder, run_out, note_out);
    for (size_t i = 0; i < REPORT_TABLE_COUNT && status == 0; i++) {
        status = read_table(folder, &tables[i], run_out, &run_out->texts[i], note_out);
    }
    return status;
}

void report_read_clear(struct report_run *run)
{
    json_decref(run->root);
    for (size_t file = 0; file < sizeof run->texts / sizeof run->texts[0]; file += 1) {
        free(run->texts[file]);
    }
    free(run->samples);
    free(run->corners);
    free(run->lanes);
    free(run->faults);
    memset(run, 0, sizeof *run);
}
