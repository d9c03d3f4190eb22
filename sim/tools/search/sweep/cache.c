#include "sim/tools/search/sweep/cache.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include "sim/base/arguments.h"
#include "sim/base/json_value.h"

#define RUN_PATH "cached" /* The path of a scenario may differ between sweeps. */

static void remove_database(const char *path)
{
    static const char *const endings[] = {"-wal", "-shm", "-journal", ""};
    for (size_t index = 0; index < sizeof endings / sizeof endings[0]; index += 1) {
        char *file = sim_format("%s%s", path, endings[index]);
        (void)unlink(file);
        free(file);
    }
}

int sweep_cache_open(const char *folder, const char *inputs, struct sweep_db **cache_out,
                     char note_out[SWEEP_NOTE_BYTES])
{
    const XXH128_hash_t hash = XXH3_128bits(inputs, strlen(inputs));
    char *path = sim_format("%s/%016" PRIx64 "%016" PRIx64 ".db", folder, hash.high64, hash.low64);
    const struct sweep_identity identity = {
        .program = inputs, .scenarios_json = "[]", .params_json = "[]", .shard_count = 1};
    int status = sweep_db_open(path, &identity, SWEEP_DB_RESUME, cache_out, note_out);
    if (status == SWEEP_ERR_READ || status == SWEEP_ERR_OTHER) {
        remove_database(path);
        status = sweep_db_open(path, &identity, SWEEP_DB_RESUME, cache_out, note_out);
    }
    /* The time of modification shows which files are still in use. */
    (void)utimensat(AT_FDCWD, path, NULL, 0);
    free(path);
    return status;
}

static bool has_result(const struct sweep_run *run)
{
    return run->end == SWEEP_END_PASS || run->end == SWEEP_END_FAIL;
}

int sweep_cache_add(struct sweep_db *cache, const struct sweep_run *run,
                    char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_run stored = *run;
    stored.path = RUN_PATH;
    return has_result(run) ? sweep_db_add(cache, &stored, note_out) : SWEEP_OK;
}

struct restoration {
    const struct sweep_drive_spec *spec; /* borrowed */
    char *note;                          /* borrowed */
    int status;
};

static bool restore_run(void *context, const struct sweep_run *cached)
{
    struct restoration *restoration = context;
    const struct sweep_drive_spec *spec = restoration->spec;
    struct script_options options = spec->script;
    options.path = spec->sources[0].path;
    options.seed = cached->seed;
    if (!has_result(cached) || !sweep_plan_has(spec->plan, options.path, options.seed, NULL)) {
        return true;
    }
    json_t *result = json_deep_copy(cached->result), *arguments = script_arguments(&options);
    sim_arguments_store(arguments, result);
    /* Manifests with one digest can differ in fields that are only reported. */
    (void)json_object_update_existing(json_object_get(result, "manifests"),
                                      json_object_get(options.manifests, "record"));
    char *line = json_dumps(result, JSON_COMPACT);
    struct sweep_run run = *cached;
    run.path = options.path;
    run.result = result;
    run.line = line;
    restoration->status = sweep_db_add(spec->db, &run, restoration->note);
    free(line);
    json_decref(arguments);
    json_decref(result);
    return restoration->status == SWEEP_OK;
}

int sweep_cache_restore(struct sweep_db *cache, const struct sweep_drive_spec *spec,
                        char note_out[SWEEP_NOTE_BYTES])
{
    RP_ASSERT(spec->plan->scenario_count == 1);
    struct restoration restoration = {spec, note_out, SWEEP_OK};
    const int status = sweep_db_each(cache, restore_run, &restoration, note_out);
    return status != SWEEP_OK ? status : restoration.status;
}

static bool is_among(const struct stat *file, const struct path_list *paths)
{
    struct stat other;
    for (size_t index = 0; index < paths->count; index += 1) {
        if (stat(paths->items[index], &other) == 0 && other.st_dev == file->st_dev &&
            other.st_ino == file->st_ino) {
            return true;
        }
    }
    return false;
}

static uint64_t digest_file(const char *path)
{
    char piece[1 << 16];
    uint64_t digest = XXH64(path_name(path), strlen(path_name(path)), 0);
    FILE *file = fopen(path, "rb");
    for (size_t length; file != NULL && (length = fread(piece, 1, sizeof piece, file)) > 0;) {
        digest = XXH64(piece, length, digest);
    }
    if (file != NULL) {
        (void)fclose(file);
    }
    return digest;
}

/* A scenario cannot read beyond its folder, so a link to a folder has nothing that the walk would miss. */
uint64_t sweep_cache_digest_files(const char *path, const struct path_list *omitted)
{
    struct path_list entries = {0};
    struct stat about;
    uint64_t digest = 0;
    (void)path_list_folder(path, &entries);
    for (size_t index = 0; index < entries.count; index += 1) {
        const char *entry = entries.items[index];
        if (path_name(entry)[0] == '.' || lstat(entry, &about) != 0 || is_among(&about, omitted)) {
            continue;
        }
        const uint64_t own = S_ISDIR(about.st_mode) ? sweep_cache_digest_files(entry, omitted)
                             : path_is_file(entry)  ? digest_file(entry)
                                                    : 0;
        digest = own == 0 ? digest : XXH64(&own, sizeof own, digest);
    }
    path_list_clear(&entries);
    return digest;
}
