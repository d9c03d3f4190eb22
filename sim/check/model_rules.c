/* What each release admits into its manifest (behaviour.md 1.1, 1.4). The table of traits is not asked, since it is
 * judged too. */
#include "sim/check/model.h"

#include <string.h>

#define PATH_BYTES_MAX 4096u
#define HASH_DIGITS    64u
/* 0001-01-01T00:00:00Z, the time of a field that is left out. */
#define ZERO_TIME_S INT64_C(-62135596800)

const struct model_rules *model_rules_of(enum rp_release release)
{
    static const struct model_rules RULES[RP_RELEASE_COUNT] = {
        [RP_RELEASE_PHASE2] = {.type_max = 8},
        [RP_RELEASE_PHASE3] = {.type_max = 8},
        [RP_RELEASE_ARC] = {.type_max = 11, .checks_paths = true},
        [RP_RELEASE_ARC_26_09] = {.type_max = 11, .has_barriers = true, .checks_paths = true},
        [RP_RELEASE_CURRENT] = {.type_max = 11,
                                .checks_paths = true,
                                .wants_canonical = true,
                                .checks_content = true,
                                .has_merges = true},
    };
    RP_ASSERT((unsigned)release < RP_RELEASE_COUNT);
    return &RULES[release];
}

static bool has_byte(struct rp_view path, int byte)
{
    return memchr(path.bytes, byte, path.length_bytes) != NULL;
}

/* The bounds of the path count as a slash. */
static uint8_t byte_at(struct rp_view path, size_t at)
{
    return at < path.length_bytes ? path.bytes[at] : '/';
}

static bool is_any_slash(uint8_t byte)
{
    return byte == '/' || byte == '\\';
}

static bool leads_up(struct rp_view path, size_t at)
{
    return is_any_slash(byte_at(path, at - 1)) && byte_at(path, at) == '.' &&
           byte_at(path, at + 1) == '.' && is_any_slash(byte_at(path, at + 2));
}

/* An empty segment, or ".". */
static bool leads_nowhere(struct rp_view path, size_t at)
{
    return byte_at(path, at - 1) == '/' &&
           (byte_at(path, at) == '/' || (byte_at(path, at) == '.' && byte_at(path, at + 1) == '/'));
}

static bool is_path(const struct model_rules *rules, struct rp_view path)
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
        if (!is_plain &&
            (leads_up(path, at) || (rules->wants_canonical && leads_nowhere(path, at)))) {
            return false;
        }
    }
    return true;
}

/* Without an early end, so that the compiler looks at many digits at once. */
static bool is_hash(struct rp_view text)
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

const char *model_flaw(const struct model_rules *rules, const struct rp_file_record *file)
{
    if (!is_path(rules, file->path)) {
        return "path";
    }
    if (rules->checks_content && !is_hash(file->sha256)) {
        return "hash";
    }
    if (rules->checks_content && file->size_bytes < 0) {
        return "size";
    }
    bool is_undated = file->created_at.unix_s == ZERO_TIME_S && file->created_at.nsec == 0;
    return is_undated ? "creation time" : NULL;
}
