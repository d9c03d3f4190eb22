#include "sim/search/sweep/scenario_file.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include "sim/base/memory.h"
#include "sim/base/text.h"

/* Of files that one scenario requires, itself included. */
#define FILES_MAX        64
#define MODULE_BYTES_MAX 128

struct reader {
    struct sweep_source *source; /* borrowed */
    XXH3_state_t *state;         /* owned */
    char *folder;                /* owned; with a slash at its end, or "" */
    char modules[FILES_MAX][MODULE_BYTES_MAX];
    size_t module_count;
};

/* NULL: cannot be read. */
static char *read_text(const char *path, size_t *length_out)
{
    struct sim_text text = {.bytes = NULL};
    if (path_is_file(path) && sim_text_read(path, &text) == 0) {
        *length_out = text.length_bytes;
    }
    return text.bytes;
}

/* ---- What stands in a file -------------------------------------------------------------------------- */

/* Comments to the end of a line become blanks; what looks like one within quotes goes too. */
static void blank_comments(char *text)
{
    for (char *at = strstr(text, "--"); at != NULL; at = strstr(at, "--")) {
        while (*at != '\0' && *at != '\n') {
            *at++ = ' ';
        }
    }
}

static const char *skip_blanks(const char *at)
{
    return at + strspn(at, " \t\r\n");
}

/* A word in quotes after `at`, perhaps in parentheses; gives what stands behind it, or NULL. */
static const char *read_word(const char *at, char *word_out, size_t word_bytes)
{
    at = skip_blanks(at);
    at = skip_blanks(*at == '(' ? at + 1 : at);
    char quote = *at;
    const char *end = quote == '"' || quote == '\'' ? strchr(at + 1, quote) : NULL;
    size_t length = end == NULL ? 0 : (size_t)(end - at - 1);
    if (end == NULL || length >= word_bytes || memchr(at + 1, '\n', length) != NULL ||
        memchr(at + 1, '\\', length) != NULL) {
        return NULL;
    }
    memcpy(word_out, at + 1, length);
    word_out[length] = '\0';
    return end + 1;
}

static void note_modules(struct reader *reader, const char *text)
{
    static const char call[] = "require";
    for (const char *at = strstr(text, call); at != NULL; at = strstr(at + 1, call)) {
        char module[MODULE_BYTES_MAX];
        bool is_known = read_word(at + strlen(call), module, sizeof module) == NULL;
        for (size_t i = 0; i < reader->module_count && !is_known; i++) {
            is_known = strcmp(reader->modules[i], module) == 0;
        }
        if (!is_known && reader->module_count < FILES_MAX) {
            memcpy(reader->modules[reader->module_count++], module, sizeof module);
        }
    }
}

/* A name that goes on behind its quotes is made at run time. */
static void note_names(struct reader *reader, const char *text)
{
    static const char call[] = ":sometimes";
    for (const char *at = strstr(text, call); at != NULL; at = strstr(at + 1, call)) {
        char name[SWEEP_NOTE_BYTES];
        const char *behind = read_word(at + strlen(call), name, sizeof name);
        if (behind != NULL && *skip_blanks(behind) == ',') {
            path_list_add(&reader->source->names, name);
        }
    }
}

static void digest(struct reader *reader, const char *what, const void *bytes, size_t length)
{
    uint64_t size = length;
    XXH3_128bits_update(reader->state, what, strlen(what) + 1);
    XXH3_128bits_update(reader->state, &size, sizeof size);
    XXH3_128bits_update(reader->state, bytes, length);
}

/* Takes the text, which is changed. */
static void read_through(struct reader *reader, const char *name, char *text, size_t length)
{
    digest(reader, name, text, length);
    blank_comments(text);
    note_modules(reader, text);
    note_names(reader, text);
}

/* `require "a.b"` is a/b.lua of the scenario's own folder. */
static void read_module(struct reader *reader, const char *module)
{
    char path[4096], name[MODULE_BYTES_MAX];
    size_t length = 0;
    (void)snprintf(name, sizeof name, "%s", module);
    for (char *dot = strchr(name, '.'); dot != NULL; dot = strchr(dot, '.')) {
        *dot = '/';
    }
    (void)snprintf(path, sizeof path, "%s%s.lua", reader->folder, name);
    char *text = read_text(path, &length);
    if (text != NULL) {
        read_through(reader, module, text, length);
    }
    free(text);
}

static void read_all(struct reader *reader, const char *path)
{
    size_t length = 0;
    reader->folder = sim_copy_view(rp_view_make(path, (size_t)(path_name(path) - path)));
    reader->source->path = sim_copy_text(path);
    reader->source->text = read_text(path, &length);
    XXH3_128bits_reset(reader->state);
    if (reader->source->text == NULL) {
        digest(reader, "unreadable", path, strlen(path));
        return;
    }
    char *copy = sim_copy_view(rp_view_make(reader->source->text, length));
    read_through(reader, "", copy, length);
    free(copy);
    for (size_t i = 0; i < reader->module_count; i++) {
        read_module(reader, reader->modules[i]);
    }
    if (strlen(reader->source->text) != length) { /* a 0 in it: let the reader of scenarios tell */
        free(reader->source->text);
        reader->source->text = NULL;
    }
}

void sweep_source_read(const char *path, struct sweep_source *source_out)
{
    memset(source_out, 0, sizeof *source_out);
    struct reader *reader = sim_calloc(1, sizeof *reader);
    reader->source = source_out;
    reader->state = sim_must(XXH3_createState());
    read_all(reader, path);
    XXH128_hash_t hash = XXH3_128bits_digest(reader->state);
    (void)snprintf(source_out->digest, sizeof source_out->digest, "%016llx%016llx",
                   (unsigned long long)hash.high64, (unsigned long long)hash.low64);
    path_list_sort(&source_out->names, 0);
    XXH3_freeState(reader->state);
    free(reader->folder);
    free(reader);
}

void sweep_source_clear(struct sweep_source *source)
{
    path_list_clear(&source->names);
    free(source->path);
    free(source->text);
    memset(source, 0, sizeof *source);
}
