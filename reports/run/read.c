#include "reports/run/read.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"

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

int report_read(const char *folder, struct report_run *run, char note[REPORT_NOTE_BYTES])
{
    char path[4400];
    size_t length = 0;
    json_error_t error;
    memset(run, 0, sizeof *run);
    note[0] = '\0';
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
    report_legacy_upgrade(run->root);
    return 0;
}

void report_read_clear(struct report_run *run)
{
    json_decref(run->root);
    memset(run, 0, sizeof *run);
}
