/* The pages of GET /manifest. */
#include <jansson.h>
#include <stdio.h>

#include "protocol/uv/control/http.h"
#include "protocol/uv/control/metrics.h"
#include "tests/lib/manifest_bench.h"
#include "tests/lib/test.h"

#define FILE_COUNT 2500
#define NEXT       "/manifest?after="

TEST_DEFAULTS(.setup = manifest_bench_setup, .teardown = manifest_bench_teardown)

/* Long paths fill a page with few entries. */
static const char *path_of(size_t index)
{
    static char path[1024];
    (void)snprintf(path, sizeof path, "db/%0250d/%0250d/%0250d/a b%05zu.parquet", 1, 2, 3, index);
    return path;
}

TEST(the_pages_list_each_file_once_and_in_order)
{
    struct manifest_member *member = manifest_member_new(RP_RELEASE_CURRENT);
    for (size_t index = 0; index < FILE_COUNT; index += 1) {
        member->told[0] = '\0';
        ck_assert_int_eq(manifest_put(member, index + 1, path_of(index), "db"), 0);
    }
    struct rp_buffer after, text;
    rp_buffer_init(&after, &manifest_bench.memory.alloc, 4096);
    rp_buffer_init(&text, &manifest_bench.memory.alloc, 3U << 20);
    size_t file_count = 0, page_count = 0;
    do {
        text.length_bytes = 0;
        ck_assert_int_eq(real_manifest_write(member->manifest, rp_buffer_view(&after), &text), 0);
        json_t *page = json_loadb((const char *)text.bytes, text.length_bytes, 0, NULL);
        ck_assert_int_eq(json_integer_value(json_object_get(page, "index")), FILE_COUNT);
        const json_t *files = json_object_get(page, "files");
        for (size_t row = 0; row < json_array_size(files); row += 1, file_count += 1) {
            const json_t *path = json_object_get(json_array_get(files, row), "path");
            ck_assert_str_eq(json_string_value(path), path_of(file_count));
        }
        const char *next = json_string_value(json_object_get(page, "next"));
        after.length_bytes = 0;
        ck_assert(next == NULL ||
                  (strchr(next, ' ') == NULL &&
                   real_http_percent_decode(rp_view_text(next + strlen(NEXT)), &after) == 0));
        page_count += 1;
        json_decref(page);
    } while (after.length_bytes > 0);
    ck_assert_uint_eq(file_count, FILE_COUNT);
    ck_assert_uint_eq(page_count, 2);
    rp_buffer_clear(&text);
    rp_buffer_clear(&after);
    manifest_member_free(member);
}
