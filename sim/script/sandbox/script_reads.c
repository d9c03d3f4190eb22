#include "sim/script/sandbox/script_reads.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/digest.h"
#include "sim/script/sandbox/script_state.h"

/* A file that has changed between two reads gets a value that never matches. */
static void add_read(struct script *script, const char *name, const char *digest)
{
    const json_t *earlier = json_object_get(script->reads, name);
    const bool has_changed = earlier != NULL && strcmp(json_string_value(earlier), digest) != 0;
    (void)json_object_set_new_nocheck(script->reads, name,
                                      json_string(has_changed ? "changed" : digest));
}

void script_reads_add_text(struct script *script, const char *name, const struct sim_text *text)
{
    if (script->reads != NULL) {
        const struct rp_view bytes = rp_view_make(text->bytes, text->length_bytes);
        add_read(script, name, text->bytes != NULL ? sim_digest_of(bytes).hex : "");
    }
}

/* Appends the name of an entry, and the digest of a regular file. */
static void describe_entry(struct sim_builder *listing, const char *folder, const char *name)
{
    char *path = sim_format("%s/%s", folder, name);
    struct stat status;
    struct sim_digest digest = {""};
    FILE *file = stat(path, &status) == 0 && S_ISREG(status.st_mode) ? fopen(path, "rb") : NULL;
    if (file != NULL) {
        digest = sim_digest_of_file(file);
        (void)fclose(file);
    }
    sim_builder_format(listing, "%s/%s/", name, digest.hex);
    free(path);
}

void script_reads_add_folder(struct script *script, const char *name)
{
    if (script->reads == NULL) {
        return;
    }
    char *folder = script_resolve(script, name), *key = sim_format("%s/", name);
    struct dirent **entries = NULL;
    struct sim_builder listing = {0};
    const int count = folder != NULL ? script_list_folder(folder, &entries) : -1;
    for (int index = 0; index < count; index += 1) {
        describe_entry(&listing, folder, entries[index]->d_name);
        free(entries[index]);
    }
    add_read(script, key, count > 0 ? sim_digest_of(rp_view_text(listing.bytes)).hex : "");
    sim_builder_clear(&listing);
    free(entries);
    free(key);
    free(folder);
}

bool script_reads_are_current(const char *path, json_t *reads)
{
    if (json_object_size(reads) == 0) {
        return json_is_object(reads);
    }
    struct script *script = script_new(path, 0, NULL);
    json_t *current = script->reads = json_object();
    for (void *at = json_object_iter(reads); at != NULL; at = json_object_iter_next(reads, at)) {
        char *name = sim_copy_text(json_object_iter_key(at));
        const size_t length = strlen(name);
        if (length > 0 && name[length - 1] == '/') {
            name[length - 1] = '\0';
            script_reads_add_folder(script, name);
        } else {
            (void)script_load(script->lua, script, name);
            lua_pop(script->lua, 1);
        }
        free(name);
    }
    const bool are_equal = json_equal(current, reads);
    json_decref(current);
    script_free(script);
    return are_equal;
}
