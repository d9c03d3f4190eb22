#include "sim/tools/search/sweep/scenario_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"

/* Of files that one scenario requires, itself included. */
#define FILES_MAX        64
#define MODULE_BYTES_MAX 128

struct reader {
    XXH3_state_t *state; /* owned */
    struct path_list modules;
    struct path_list *names; /* borrowed */
};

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

static void note_modules(struct path_list *modules, const char *text)
{
    static const char call[] = "require";
    for (const char *at = strstr(text, call); at != NULL; at = strstr(at + 1, call)) {
        char module[MODULE_BYTES_MAX];
        bool is_known = read_word(at + strlen(call), module, sizeof module) == NULL;
        for (size_t i = 0; i < modules->count && !is_known; i++) {
            is_known = strcmp(modules->items[i], module) == 0;
        }
        if (!is_known && modules->count < FILES_MAX) {
            path_list_add(modules, module);
        }
    }
}

/* A name that goes on behind its quotes is made at run time. */
static void note_names(struct path_list *names, const char *text)
{
    static const char call[] = ":sometimes";
    for (const char *at = strstr(text, call); at != NULL; at = strstr(at + 1, call)) {
        char name[SWEEP_NOTE_BYTES];
        const char *behind = read_word(at + strlen(call), name, sizeof name);
        if (behind != NULL && *skip_blanks(behind) == ',') {
            path_list_add(names, name);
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

/* Digests a file, and notes what stands in it. Returns its text, which is empty if it cannot be read. */
static struct sim_text read_through(struct reader *reader, const char *name, const char *path)
{
    struct sim_text text = {0};
    if (path_is_file(path) && sim_text_read(path, &text) == 0) {
        char *code = sim_copy_text(text.bytes);
        digest(reader, name, text.bytes, text.length_bytes);
        blank_comments(code);
        note_modules(&reader->modules, code);
        note_names(reader->names, code);
        free(code);
    }
    return text;
}

/* `require "a.b"` is a/b.lua of the scenario's own folder. */
static void read_module(struct reader *reader, const char *scenario, const char *module)
{
    const int folder_length = (int)(path_name(scenario) - scenario);
    char *path = sim_format("%.*s%s.lua", folder_length, scenario, module);
    for (size_t i = 0; module[i] != '\0'; i++) {
        path[(size_t)folder_length + i] = module[i] == '.' ? '/' : module[i];
    }
    free(read_through(reader, module, path).bytes);
    free(path);
}

void sweep_source_read(const char *path, struct sweep_source *source_out)
{
    *source_out = (struct sweep_source){.path = sim_copy_text(path)};
    struct reader reader = {sim_must(XXH3_createState()), .names = &source_out->names};
    XXH3_128bits_reset(reader.state);
    struct sim_text text = read_through(&reader, "", path);
    if (text.bytes == NULL) {
        digest(&reader, "unreadable", path, strlen(path));
    } else if (strlen(text.bytes) != text.length_bytes) {
        sim_text_clear(&text); /* a 0 in it: let the reader of scenarios tell */
    }
    source_out->text = text.bytes;
    for (size_t i = 0; i < reader.modules.count; i++) {
        read_module(&reader, path, reader.modules.items[i]);
    }
    XXH128_hash_t hash = XXH3_128bits_digest(reader.state);
    (void)snprintf(source_out->digest, sizeof source_out->digest, "%016llx%016llx",
                   (unsigned long long)hash.high64, (unsigned long long)hash.low64);
    path_list_sort(&source_out->names, 0);
    XXH3_freeState(reader.state);
    path_list_clear(&reader.modules);
}

void sweep_source_clear(struct sweep_source *source)
{
    path_list_clear(&source->names);
    free(source->path);
    free(source->text);
    memset(source, 0, sizeof *source);
}
