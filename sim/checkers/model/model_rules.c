/* The rules by which each release admits entries to its manifest (behaviour.md 1.1, 1.4). They do not use the
 * releases' table of traits (struct rp_traits), because that table is under test too. */
#include "sim/checkers/model/model.h"

#include <string.h>

#define PATH_BYTES_MAX 4096u
#define HASH_DIGITS    64u
/* An omitted time field decodes as 0001-01-01T00:00:00Z. */
#define ZERO_TIME_S INT64_C(-62135596800)

static bool has_byte(struct rp_view path, int byte)
{
    return memchr(path.bytes, byte, path.length_bytes) != NULL;
}

/* Returns the path's byte at index `at`, or a slash if the index is outside the path. */
static uint8_t byte_at(struct rp_view path, size_t at)
{
    return at < path.length_bytes ? path.bytes[at] : '/';
}

static bool is_any_slash(uint8_t byte)
{
    return byte == '/' || byte == '\\';
}

static bool is_parent_segment(struct rp_view path, size_t at)
{
    return is_any_slash(byte_at(path, at - 1)) && byte_at(path, at) == '.' &&
           byte_at(path, at + 1) == '.' && is_any_slash(byte_at(path, at + 2));
}

/* Returns true at an empty segment or a "." segment. */
static bool is_empty_segment(struct rp_view path, size_t at)
{
    return byte_at(path, at - 1) == '/' &&
           (byte_at(path, at) == '/' || (byte_at(path, at) == '.' && byte_at(path, at + 1) == '/'));
}

static bool is_valid_path(const struct rp_model_rules *rules, struct rp_view path)
{
    if (path.length_bytes == 0 || !rules->checks_paths) {
        return path.length_bytes != 0;
    }
    if (path.length_bytes > PATH_BYTES_MAX || is_any_slash(path.bytes[0]) || has_byte(path, '\0') ||
        has_byte(path, ':') || (rules->wants_canonical && !has_byte(path, '/'))) {
        return false;
    }
    for (size_t at = 0; at <= path.length_bytes; at += 1) {
        bool is_plain = byte_at(path, at) > '/';
        if (!is_plain && (is_parent_segment(path, at) ||
                          (rules->wants_canonical && is_empty_segment(path, at)))) {
            return false;
        }
    }
    return true;
}

/* The loop has no early exit, so that the compiler can vectorize it. */
static bool is_sha256_hex(struct rp_view text)
{
    if (text.length_bytes != HASH_DIGITS) {
        return false;
    }
    uint8_t digit_count = 0;
    for (size_t at = 0; at < HASH_DIGITS; at += 1) {
        bool is_digit = (uint8_t)(text.bytes[at] - '0') < 10;
        bool is_letter = (uint8_t)(text.bytes[at] - 'a') < 6;
        digit_count = (uint8_t)(digit_count + is_digit + is_letter);
    }
    return digit_count == HASH_DIGITS;
}

const char *model_flaw(const struct rp_model_rules *rules, const struct rp_file_record *file)
{
    if (!is_valid_path(rules, file->path)) {
        return "path";
    }
    if (rules->checks_content && !is_sha256_hex(file->sha256)) {
        return "hash";
    }
    if (rules->checks_content && file->size_bytes < 0) {
        return "size";
    }
    bool is_undated = file->created_at.unix_s == ZERO_TIME_S && file->created_at.nsec == 0;
    return is_undated ? "creation time" : NULL;
}
