/* Paths (behaviour.md 5.2, 1.4, 8): what is accepted keeps its promise, what is refused has the
 * fault it is refused for, and the canonical form is that of a second, plain reading of the rules. */
#include "protocol/wire/path.h"

#include "protocol/limits.h"
#include "protocol/wire/json.h"
#include "tests/fuzz/input.h"

#define SEGMENT_MAX     4096
#define WHOLE_BYTES_MAX ((size_t)1 << 20)
#define ROOT_BYTES      20
#define USUAL_BYTES_MAX 24

/* ---- The canonical form once more ------------------------------------------------------------ */

struct segments {
    struct rp_view items[SEGMENT_MAX];
    size_t count;
};

static bool is_text(struct rp_view view, const char *text)
{
    return rp_view_equal(view, rp_view_text(text));
}

static void add_segment(struct segments *segments, struct rp_view segment, bool is_rooted)
{
    bool can_climb = segments->count > 0 && !is_text(segments->items[segments->count - 1], "..");
    if (segment.length_bytes == 0 || is_text(segment, ".")) {
        return;
    }
    if (!is_text(segment, "..")) {
        segments->items[segments->count++] = segment;
    } else if (can_climb) {
        segments->count -= 1;
    } else if (!is_rooted) {
        segments->items[segments->count++] = segment;
    }
}

static void plain_clean(struct rp_view path, struct rp_buffer *out)
{
    struct segments segments;
    segments.count = 0;
    bool is_rooted = path.length_bytes > 0 && path.bytes[0] == '/';
    size_t start = 0;
    for (size_t at = 0; at <= path.length_bytes && path.length_bytes > 0; at++) {
        if (at == path.length_bytes || path.bytes[at] == '/') {
            add_segment(&segments, rp_view_make(path.bytes + start, at - start), is_rooted);
            start = at + 1;
        }
    }
    RP_ASSERT(!is_rooted || rp_buffer_append_byte(out, '/') == 0);
    for (size_t i = 0; i < segments.count; i++) {
        RP_ASSERT(i == 0 || rp_buffer_append_byte(out, '/') == 0);
        RP_ASSERT(rp_buffer_append(out, segments.items[i]) == 0);
    }
    RP_ASSERT(out->length_bytes > 0 || rp_buffer_append_byte(out, '.') == 0);
}

/* ---- Promises -------------------------------------------------------------------------------- */

static bool has_byte(struct rp_view path, int byte)
{
    return path.length_bytes > 0 && memchr(path.bytes, byte, path.length_bytes) != NULL;
}

/* Below the root whatever a system takes for a separator. */
static bool has_up_segment(struct rp_view path, bool with_backslash)
{
    size_t start = 0;
    for (size_t at = 0; at <= path.length_bytes; at++) {
        bool is_end = at == path.length_bytes || path.bytes[at] == '/' ||
                      (with_backslash && path.bytes[at] == '\\');
        if (is_end) {
            if (at - start == 2 && memcmp(path.bytes + start, "..", 2) == 0) {
                return true;
            }
            start = at + 1;
        }
    }
    return false;
}

static void check_clean(struct rp_view path, struct rp_buffer *clean, struct rp_buffer *other)
{
    FUZZ_CHECK(rp_path_clean(path, clean) == 0, "every path must have a canonical form");
    plain_clean(path, other);
    FUZZ_CHECK(rp_view_equal(rp_buffer_view(clean), rp_buffer_view(other)),
               "cleaning a path, once or twice, must give its canonical form");
    rp_buffer_reset(other);
    FUZZ_CHECK(rp_path_clean(rp_buffer_view(clean), other) == 0,
               "every path must have a canonical form");
    FUZZ_CHECK(rp_view_equal(rp_buffer_view(clean), rp_buffer_view(other)),
               "cleaning a path, once or twice, must give its canonical form");
}

/* behaviour.md 5.2, the order of the refusals included. */
static void check_sanitiser(struct rp_view path, struct rp_view clean)
{
    enum rp_path_verdict expected = RP_PATH_OK;
    if (path.length_bytes == 0) {
        expected = RP_PATH_EMPTY;
    } else if (has_byte(path, 0)) {
        expected = RP_PATH_NUL;
    } else if (path.bytes[0] == '/') {
        expected = RP_PATH_ABSOLUTE;
    } else if (!rp_view_equal(path, clean)) {
        expected = RP_PATH_NOT_CLEAN;
    } else if (has_up_segment(path, false)) {
        expected = RP_PATH_TRAVERSAL; /* of a clean path only the front can climb */
    }
    FUZZ_CHECK(rp_path_sanitise(path) == expected,
               "a path must be refused for its first defect, and accepted if it has none");
}

/* The refusal's text is itself text. */
static void check_refusal_text(struct fuzz_memory *memory, struct rp_view path)
{
    struct rp_arena arena;
    struct rp_view text;
    rp_arena_init(&arena, &memory->alloc);
    FUZZ_CHECK(rp_path_sanitise_text(path, rp_path_sanitise(path), &arena, &text) == 0,
               "every verdict on a path must have a text");
    FUZZ_CHECK(text.length_bytes > 0, "the text of a verdict must not be empty");
    for (size_t at = 0; at < text.length_bytes;) {
        size_t length = rp_utf8_length(text.bytes + at, text.bytes + text.length_bytes);
        FUZZ_CHECK(length > 0 && (length > 1 || text.bytes[at] >= 0x20),
                   "the text of a verdict must be UTF-8 without control characters");
        at += length;
    }
    rp_arena_clear(&arena);
}

static void check_admission(const struct rp_traits *traits, struct rp_view path)
{
    enum rp_path_verdict verdict = rp_path_admit(traits, path);
    FUZZ_CHECK(rp_path_verdict_name(verdict) != NULL, "every verdict must have a name");
    FUZZ_CHECK((path.length_bytes == 0) == (verdict == RP_PATH_EMPTY),
               "exactly the empty path must be refused as empty");
    if (verdict != RP_PATH_OK || traits->admission == RP_ADMIT_NON_EMPTY) {
        return;
    }
    FUZZ_CHECK(path.length_bytes <= RP_PATH_BYTES_MAX,
               "a path that is too long must not be registered");
    FUZZ_CHECK(!has_byte(path, 0) && !has_byte(path, ':'),
               "a path with a NUL byte or a colon must not be registered");
    FUZZ_CHECK(path.bytes[0] != '/' && path.bytes[0] != '\\',
               "an absolute path must not be registered");
    FUZZ_CHECK(!has_up_segment(path, true), "a path with a .. segment must not be registered");
    if (traits->admission == RP_ADMIT_STRICT) {
        /* Whatever is registered can be fetched. */
        FUZZ_CHECK(rp_path_sanitise(path) == RP_PATH_OK, "a registered path must be fetchable");
        FUZZ_CHECK(has_byte(path, '/'), "a registered path must include a folder");
    }
}

/* ---- Names in the store ---------------------------------------------------------------------- */

/* What a store that maps or checks names has taken. `clean` is left as that name. */
static void check_taken_name(struct rp_view name, struct rp_buffer *clean)
{
    rp_buffer_reset(clean);
    FUZZ_CHECK(rp_path_clean(name, clean) == 0, "every path must have a canonical form");
    FUZZ_CHECK(rp_view_equal(name, rp_buffer_view(clean)), "a stored name must be canonical");
    FUZZ_CHECK(rp_path_sanitise(name) == RP_PATH_OK && !is_text(name, "."),
               "a stored name must lie inside the data folder");
    FUZZ_CHECK(ROOT_BYTES + 1 + name.length_bytes < RP_PATH_BYTES_MAX,
               "a stored name must fit the file system's limit");
}

/* Releases mostly give the same name, which is judged once: `judged` is the last that passed. */
static void check_name(const struct rp_traits *traits, struct rp_view path, struct rp_buffer *name,
                       struct rp_buffer *judged)
{
    bool is_refused = false;
    rp_buffer_reset(name);
    FUZZ_CHECK(rp_path_stored_name(traits, path, ROOT_BYTES, name, &is_refused) == 0,
               "mapping a path to a stored name must not fail");
    struct rp_view view = rp_buffer_view(name);
    bool is_judged = view.length_bytes > 0 && rp_view_equal(view, rp_buffer_view(judged));
    if (traits->store_names == RP_STORE_NAMES_EXACT) {
        /* Exact, hence injective: two paths never share a name. */
        FUZZ_CHECK(rp_view_equal(view, path), "a store with exact names must not change a path");
        FUZZ_CHECK(is_refused == (path.length_bytes == 0),
                   "a store with exact names must refuse exactly the empty path");
    } else if (!is_refused && !is_judged) {
        check_taken_name(view, judged);
    }
}

/* An ordinary path must pass, and a path that leaves the data folder must not. */
static void check_fetchable(const struct rp_traits *traits, struct rp_view path)
{
    const struct rp_view ordinary = rp_view_text("cpu/a.parquet");
    FUZZ_CHECK(rp_path_admit(traits, ordinary) == RP_PATH_OK &&
                   rp_path_fetchable(traits, ordinary) == RP_PATH_OK,
               "an ordinary path must be accepted");
    const enum rp_path_verdict verdict = rp_path_fetchable(traits, path);
    FUZZ_CHECK(rp_path_verdict_name(verdict) != NULL, "every verdict must have a name");
    if (verdict == RP_PATH_OK) {
        FUZZ_CHECK(path.length_bytes > 0 && path.bytes[0] != '/' && !has_byte(path, 0) &&
                       !has_up_segment(path, false),
                   "a fetchable path must name a file inside the data folder");
    }
}

static void check_releases(struct rp_view path, struct rp_buffer *name, struct rp_buffer *judged)
{
    rp_buffer_reset(judged);
    RP_FOR_EACH_RELEASE (release) {
        const struct rp_traits *traits = rp_release_traits(release);
        check_admission(traits, path);
        check_fetchable(traits, path);
        check_name(traits, path, name, judged);
    }
}

size_t fuzz_shorten(uint8_t *data, size_t size)
{
    return fuzz_cut_middle(data, size, USUAL_BYTES_MAX);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct fuzz_input input = fuzz_input_of(data, size);
    struct rp_view path = fuzz_rest(&input);
    struct fuzz_memory memory;
    struct rp_buffer clean;
    struct rp_buffer other;
    fuzz_memory_init(&memory);
    rp_buffer_init(&clean, &memory.alloc, WHOLE_BYTES_MAX);
    rp_buffer_init(&other, &memory.alloc, WHOLE_BYTES_MAX);
    if (path.length_bytes < SEGMENT_MAX) {
        check_clean(path, &clean, &other);
        check_sanitiser(path, rp_buffer_view(&clean));
        check_refusal_text(&memory, path);
    }
    check_releases(path, &clean, &other);
    rp_buffer_clear(&clean);
    rp_buffer_clear(&other);
    fuzz_memory_check(&memory);
    return 0;
}
