/* Maps paths to the on-disk names of final files and staging files. */
#include <stdio.h>

#include "protocol/base/bytes.h"
#include "protocol/base/digest.h"
#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/uv/ports/store_internal.h"
#include "protocol/wire/path.h"

bool store_name_is_usable(struct rp_view name)
{
    size_t begin = 0;
    for (size_t at = 0; at <= name.length_bytes; at += 1) {
        if (at == name.length_bytes || name.bytes[at] == '/') {
            struct rp_view part = rp_view_make(name.bytes + begin, at - begin);
            if (part.length_bytes == 0 || part.length_bytes > 255 || rp_view_is(part, ".") ||
                rp_view_is(part, "..")) {
                return false;
            }
            begin = at + 1;
        }
    }
    return name.length_bytes < RP_PATH_BYTES_MAX && !rp_view_has_byte(name, 0) &&
           !rp_view_is(name, DISK_PRIVATE) &&
           !rp_view_starts_with(name, rp_view_text(DISK_PRIVATE "/"));
}

/* Maps a path to its on-disk name. The suffix of a partial download is removed first and appended to the result. */
static int map_path_to_disk_name(const struct real_store *store, struct rp_view path,
                                 struct rp_buffer *name, bool *is_refused_out)
{
    struct rp_view suffix = rp_path_part_suffix(store->traits);
    bool is_part = path.length_bytes > suffix.length_bytes && rp_view_has_suffix(path, suffix);
    suffix = is_part ? suffix : rp_view_text(NULL);
    int error = rp_path_local_name(
        store->traits, rp_view_make(path.bytes, path.length_bytes - suffix.length_bytes),
        store->folder_bytes, suffix.length_bytes, name, is_refused_out);
    return error != 0 ? error : rp_buffer_append(name, suffix);
}

int store_append_disk_name(const struct real_store *store, struct rp_view path,
                           struct rp_buffer *text)
{
    size_t begin = text->length_bytes;
    bool is_refused = false;
    if (path.length_bytes == 0) {
        return RP_ERR_INVALID;
    }
    int error = rp_path_is_stored_as_is(store->traits)
                    ? rp_buffer_append(text, path)
                    : map_path_to_disk_name(store, path, text, &is_refused);
    struct rp_view name = rp_view_make(text->bytes + begin, text->length_bytes - begin);
    if (error == 0 && (is_refused || !store_name_is_usable(name))) {
        error = RP_ERR_INVALID;
    }
    return error != 0 ? error : rp_buffer_append_byte(text, 0);
}

static void append_hex(char *text, struct rp_mixer mixer)
{
    rp_mixer_finish(&mixer);
    (void)snprintf(text, 33, "%016llx%016llx", (unsigned long long)mixer.low,
                   (unsigned long long)mixer.high);
}

void store_staging_file_name(const char *name, struct rp_view sha256,
                             char text_out[STAGE_NAME_BYTES])
{
    struct rp_mixer mixer;
    rp_mixer_begin(&mixer);
    rp_mixer_view(&mixer, rp_view_text(name));
    append_hex(text_out, mixer);
    text_out[STAGE_OWNER_BYTES] = '-';
    rp_mixer_view(&mixer, sha256);
    append_hex(text_out + STAGE_OWNER_BYTES + 1, mixer);
}
