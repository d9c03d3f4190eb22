/* Draws the content of a forged fetch: a registered file at a boundary offset, a different spelling of its path, an
 * unregistered file on the target's disk, or a file that does not exist. */
#include "sim/attack/request_internal.h"
#include "sim/base/memory.h"

#define LISTED_MAX 64
#define LONG_BYTES 5000 /* behaviour.md 1.4 allows 4096 */

static void append(struct sim_request *request, struct rp_view text)
{
    sim_must_succeed(rp_buffer_append(&request->text, text));
}

/* Returns a random registered file, or NULL if there is none. */
static const struct sim_truth_file *draw_file(struct sim_request *request)
{
    struct sim_truth *truth = request->target->world->truth;
    const struct sim_truth_file *file = NULL;
    size_t count = sim_truth_registered_count(truth);
    if (count > 0) {
        (void)sim_truth_page(truth, request_below(request, count), &file, 1);
    }
    return file;
}

/* Returns one of the first names on the target's disk, counted from the start or from `near`. */
static struct rp_view draw_unregistered(struct sim_request *request, struct rp_view near)
{
    struct rp_view paths[LISTED_MAX];
    struct rp_view cursor = request_below(request, 2) == 0 ? near : rp_view_text("");
    struct rp_view chosen = rp_view_text(REQUEST_NO_FILE);
    size_t listed_count = sim_pod_files(request->target, cursor, paths, LISTED_MAX);
    size_t count = 0;
    for (size_t row = 0; row < listed_count; row += 1) {
        const struct sim_truth_file *file =
            sim_truth_file(request->target->world->truth, paths[row]);
        if (file == NULL || !file->is_registered) {
            count += 1;
            chosen = request_below(request, count) == 0 ? paths[row] : chosen;
        }
    }
    return chosen;
}

/* Appends a variant of `path` that a careless parser would mostly treat as the same path. */
static void append_misspelt(struct sim_request *request, struct rp_view path)
{
    static const struct {
        struct rp_view before, after;
    } spellings[] = {
        {REQUEST_TEXT("/"), REQUEST_TEXT("")},
        {REQUEST_TEXT("./"), REQUEST_TEXT("")},
        {REQUEST_TEXT("../"), REQUEST_TEXT("")},
        {REQUEST_TEXT("db/../"), REQUEST_TEXT("")},
        {REQUEST_TEXT("db/..\\"), REQUEST_TEXT("")},
        {REQUEST_TEXT("file:"), REQUEST_TEXT("")},
        {REQUEST_TEXT(""), REQUEST_TEXT("/")},
        {REQUEST_TEXT(""), REQUEST_TEXT("//.")},
        {REQUEST_TEXT(""), REQUEST_TEXT(".part")},
        {REQUEST_TEXT(""), REQUEST_TEXT("\0")},
        {REQUEST_TEXT(""), REQUEST_TEXT("\0/../../x")},
        {REQUEST_TEXT("/"), REQUEST_TEXT("\",\"code\":\"%s\n")},
    };
    size_t row = request_below(request, REQUEST_ROWS(spellings));
    append(request, spellings[row].before);
    append(request, path);
    append(request, spellings[row].after);
}

static void append_nonsense(struct sim_request *request)
{
    static const char *const paths[] = {"", ".", "..", "db", REQUEST_NO_FILE};
    size_t row = request_below(request, REQUEST_ROWS(paths) + 1);
    if (row < REQUEST_ROWS(paths)) {
        append(request, rp_view_text(paths[row]));
        return;
    }
    while (request->text.length_bytes < LONG_BYTES) {
        append(request, rp_view_text("long/name"));
    }
}

static bool is_inside(int64_t offset, int64_t size_bytes)
{
    return offset == 0 || (offset > 0 && offset < size_bytes);
}

static int64_t draw_offset(struct sim_request *request, int64_t size_bytes, bool is_refused)
{
    /* A registration may claim any size. */
    int64_t size = size_bytes > 0 && size_bytes < INT64_MAX ? size_bytes : 0;
    const int64_t offsets[] = {
        0, 1, size / 2, size - 1, size, size + 1, -1, -size, INT64_MIN, INT64_MAX, INT64_C(1) << 32,
    };
    int64_t offset = offsets[request_below(request, REQUEST_ROWS(offsets))];
    return is_refused && is_inside(offset, size) ? -1 : offset;
}

bool request_draw_fetch(struct sim_request *request, bool is_refused, struct rp_fetch_file *fetch)
{
    const struct sim_truth_file *file = draw_file(request);
    struct rp_view path = file != NULL ? file->path : rp_view_text(REQUEST_NO_FILE);
    bool is_servable = false;
    rp_buffer_reset(&request->text);
    switch (request_below(request, 6)) {
    case 0: append(request, draw_unregistered(request, path)); break;
    case 1: append_nonsense(request); break;
    case 2:
    case 3: append_misspelt(request, path); break;
    default: {
        int64_t size_bytes = file != NULL ? file->size_bytes : 0;
        append(request, path);
        fetch->byte_offset = draw_offset(request, size_bytes, is_refused);
        is_servable = file != NULL && is_inside(fetch->byte_offset, size_bytes);
    }
    }
    fetch->path = rp_buffer_view(&request->text);
    return is_servable;
}
