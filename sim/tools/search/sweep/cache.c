#include "sim/tools/search/sweep/cache.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/arguments.h"
#include "sim/base/digest.h"
#include "sim/base/json_value.h"
#include "sim/base/process/atomic_file.h"
#include "sim/script/sandbox/script_reads.h"

#define ENDING ".run"
#define HEX_8  "[0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f]"

/* A file has three parts: a digest of its key and of the rest; the worker's exit code on a line; the worker's output. */
struct sweep_cache {
    char *folder; /* owned */
    struct sim_digest program;
    void (*warn)(const char *reason);
    bool is_read_only; /* set after the first error */
};

static void stop_writing(struct sweep_cache *cache, struct sim_builder *error)
{
    cache->is_read_only = true;
    cache->warn(error->bytes);
    sim_builder_clear(error);
}

struct sweep_cache *sweep_cache_open(const char *folder, const char *program,
                                     void (*warn)(const char *reason))
{
    struct sim_digest digest = {""};
    FILE *file = fopen(program, "rb");
    if (file != NULL) {
        digest = sim_digest_of_file(file);
        (void)fclose(file);
    }
    if (digest.hex[0] == '\0') {
        warn("the program cannot read its own file");
        return NULL;
    }
    struct sweep_cache *cache = sim_calloc(1, sizeof *cache);
    struct sim_builder error = {0};
    *cache = (struct sweep_cache){sim_copy_text(folder), digest, .warn = warn};
    if (!atomic_folder_make(folder, NULL, &error)) {
        stop_writing(cache, &error);
    }
    return cache;
}

/* ---- One run ---------------------------------------------------------------------------------- */

/* The manifests count with what is simulated of them, so the base branch and a pull request can share their runs. */
static struct sim_digest make_key(const struct sweep_cache *cache, const struct sweep_task *task)
{
    struct script_options script = task->script;
    const char *manifests = sim_json_get_text(script.manifests, "digest_with_releases");
    script.manifests = NULL;
    json_t *arguments = script_arguments(&script);
    char *load = json_dumps(script.load, JSON_COMPACT); /* It decides the run's reservations. */
    char *inputs =
        sim_format("%s %s %d %d %d %s %s\n%s", cache->program.hex, manifests, task->is_reduced,
                   script.is_lean, script.has_no_default_limits,
                   sim_json_get_text(arguments, "text"), load != NULL ? load : "", script.text);
    free(load);
    const struct sim_digest key = sim_digest_of(rp_view_text(inputs));
    free(inputs);
    json_decref(arguments);
    return key;
}

static struct sim_digest make_checksum(struct sim_digest key, const char *body)
{
    char *text = sim_format("%s%s", key.hex, body);
    const struct sim_digest checksum = sim_digest_of(rp_view_text(text));
    free(text);
    return checksum;
}

/* Returns a copy of a worker's output that names the task's own manifests. These may have another path, and other
 * fields that are only reported. */
static char *adopt_output(const struct sweep_task *task, const char *output)
{
    if (task->script.manifests == NULL) {
        return sim_copy_text(output);
    }
    const size_t length = strcspn(output, "\n");
    json_t *result = sim_must(sweep_run_parse(output, length));
    json_t *arguments = script_arguments(&task->script);
    sim_arguments_store(arguments, result);
    (void)json_object_update_existing(json_object_get(result, "manifests"),
                                      json_object_get(task->script.manifests, "record"));
    char *line = sim_must(json_dumps(result, JSON_COMPACT));
    char *adopted = sim_format("%s%s", line, output + length);
    free(line);
    json_decref(arguments);
    json_decref(result);
    return adopted;
}

/* Gathers the run of a file's body. Returns false if the run has read files that have changed since. */
static bool gather_body(const struct sweep_task *task, const char *body,
                        struct sweep_gathered *gathered_out)
{
    char *after_code = NULL;
    const int code = (int)strtol(body, &after_code, 10);
    char *output = adopt_output(task, after_code + (*after_code == '\n'));
    sweep_gather(&(struct process_ended){.output = output, .noise = "", .code = code}, task,
                 gathered_out);
    free(output);
    gathered_out->run.wall_s =
        json_number_value(json_object_get(gathered_out->result, "wall_seconds"));
    if (script_reads_are_current(task->script.path, gathered_out->reads)) {
        return true;
    }
    sweep_gathered_clear(gathered_out);
    return false;
}

bool sweep_cache_find(const struct sweep_cache *cache, const struct sweep_task *task,
                      struct sweep_gathered *gathered_out)
{
    if (cache == NULL || task->script.text == NULL) {
        return false;
    }
    const struct sim_digest key = make_key(cache, task);
    char *path = sim_format("%s/%s" ENDING, cache->folder, key.hex);
    struct sim_text text = {0};
    const bool is_whole = path_is_file(path) &&
                          sim_text_read_any(path, SWEEP_CACHE_BYTES_MAX, &text) == 0 &&
                          text.length_bytes > SIM_DIGEST_LENGTH &&
                          memcmp(text.bytes, make_checksum(key, text.bytes + SIM_DIGEST_LENGTH).hex,
                                 SIM_DIGEST_LENGTH) == 0;
    const bool is_found =
        is_whole && gather_body(task, text.bytes + SIM_DIGEST_LENGTH, gathered_out);
    if (is_found) { /* The time of modification is that of the last use. */
        (void)utimensat(AT_FDCWD, path, NULL, 0);
    }
    sim_text_clear(&text);
    free(path);
    return is_found;
}

void sweep_cache_add(struct sweep_cache *cache, const struct sweep_task *task,
                     const struct process_ended *ended, const struct sweep_gathered *gathered)
{
    const enum sweep_end end = gathered->run.end;
    if (cache == NULL || cache->is_read_only || task->script.text == NULL ||
        gathered->reads == NULL || (end != SWEEP_END_PASS && end != SWEEP_END_FAIL)) {
        return;
    }
    const struct sim_digest key = make_key(cache, task);
    char *path = sim_format("%s/%s" ENDING, cache->folder, key.hex);
    char *body = sim_format(" %d\n%s", ended->code, ended->output);
    struct atomic_file file;
    struct sim_builder error = {0};
    const bool is_open = atomic_file_open(&file, path, &error);
    if (is_open) {
        (void)fprintf(file.file, "%s%s", make_checksum(key, body).hex, body);
    }
    if (!is_open || !atomic_file_commit(&file, &error)) {
        stop_writing(cache, &error);
    }
    free(body);
    free(path);
}

/* ---- The limit on the size -------------------------------------------------------------------- */

struct stored_run {
    const char *path; /* borrowed */
    int64_t used_unix_s;
    uint64_t size_bytes;
};

static int compare_by_recent_use(const void *left_pointer, const void *right_pointer)
{
    const struct stored_run *left = left_pointer, *right = right_pointer;
    if (left->used_unix_s != right->used_unix_s) {
        return left->used_unix_s > right->used_unix_s ? -1 : 1;
    }
    return strcmp(left->path, right->path);
}

static void prune(const char *folder)
{
    struct path_list paths = {0};
    SIM_ARRAY(struct stored_run) runs = {0};
    (void)path_list_folder(folder, &paths);
    for (size_t index = 0; index < paths.count; index += 1) {
        const char *path = paths.items[index];
        struct stat status;
        if (fnmatch(HEX_8 HEX_8 HEX_8 HEX_8 ENDING, path_name(path), 0) == 0 &&
            lstat(path, &status) == 0) {
            *SIM_APPEND(runs) =
                (struct stored_run){path, status.st_mtime, (uint64_t)status.st_size};
        }
    }
    if (runs.count > 0) {
        qsort(runs.items, runs.count, sizeof *runs.items, compare_by_recent_use);
    }
    uint64_t total_bytes = 0;
    for (size_t index = 0; index < runs.count; index += 1) {
        total_bytes += runs.items[index].size_bytes;
        if (total_bytes > SWEEP_CACHE_BYTES_MAX) {
            (void)unlink(runs.items[index].path);
        }
    }
    free(runs.items);
    path_list_clear(&paths);
}

void sweep_cache_close(struct sweep_cache *cache)
{
    if (cache != NULL) {
        prune(cache->folder);
        free(cache->folder);
        free(cache);
    }
}
