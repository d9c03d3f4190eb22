#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/uv/control/http.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

static const struct {
    const char *text;
    const char *target;
    uint64_t length_bytes;
    enum real_http_verdict verdict;
    bool is_awaited;
} HEADS[] = {
    {"GET /readyz HTTP/1.1\r\nHost: a\r\n\r\n", "/readyz", 0, REAL_HTTP_READY, false},
    {"GET / HTTP/1.0\n\n", "/", 0, REAL_HTTP_READY, false},
    {"POST /x HTTP/1.1\r\ncontent-LENGTH:\t17 \r\nExpect: 100-Continue\r\n\r\nbody", "/x", 17,
     REAL_HTTP_READY, true},
    {"POST /x HTTP/1.1\r\nContent-Length: 4294967296\r\n\r\n", "/x", UINT64_C(4294967296),
     REAL_HTTP_READY, false},
    {"", NULL, 0, REAL_HTTP_MORE, false},
    {"GET /readyz HTT", NULL, 0, REAL_HTTP_MORE, false},
    {"GET /readyz HTTP/1.1\r\nHost: a\r\n", NULL, 0, REAL_HTTP_MORE, false},
    {"GET readyz HTTP/1.1\r\n\r\n", NULL, 0, REAL_HTTP_BAD, false},
    {"GET /a b HTTP/1.1\r\n\r\n", NULL, 0, REAL_HTTP_BAD, false},
    {"GET / HTTP/2.0\r\n\r\n", NULL, 0, REAL_HTTP_BAD, false},
    {"\r\n\r\n", NULL, 0, REAL_HTTP_BAD, false},
    {"GET / HTTP/1.1\r\nno colon\r\n\r\n", NULL, 0, REAL_HTTP_BAD, false},
    {"GET / HTTP/1.1\r\n folded: 1\r\n\r\n", NULL, 0, REAL_HTTP_BAD, false},
    {"POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n", NULL, 0, REAL_HTTP_BAD, false},
    {"POST / HTTP/1.1\r\nContent-Length: 99999999999999999999\r\n\r\n", NULL, 0, REAL_HTTP_BAD,
     false},
    {"POST / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n", NULL, 0, REAL_HTTP_BAD,
     false},
    {"POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n", NULL, 0, REAL_HTTP_NO_LENGTH, false},
};

TEST(heads_are_read_as_they_are_meant, .end = ROWS(HEADS))
{
    struct real_http_head head;
    ck_assert_int_eq(real_http_parse_head(rp_view_text(HEADS[_i].text), &head), HEADS[_i].verdict);
    if (HEADS[_i].verdict == REAL_HTTP_READY) {
        ck_assert(rp_view_equal(head.target, rp_view_text(HEADS[_i].target)));
        ck_assert_uint_eq(head.length_bytes, HEADS[_i].length_bytes);
        ck_assert_int_eq(head.is_awaited, HEADS[_i].is_awaited);
    }
}

/* An incomplete request header is never parsed as a different request. */
TEST(beginnings_ask_for_more)
{
    static const char TEXT[] = "POST /flush/a HTTP/1.1\r\nContent-Length: 12\r\nHost: b\r\n\r\n";
    struct real_http_head head;
    for (size_t length = 0; length < sizeof TEXT - 1; length += 1) {
        char *part = malloc(length + 1);
        memcpy(part, TEXT, length);
        ck_assert_int_eq(real_http_parse_head(rp_view_make(part, length), &head), REAL_HTTP_MORE);
        free(part);
    }
    ck_assert_int_eq(real_http_parse_head(rp_view_text(TEXT), &head), REAL_HTTP_READY);
    ck_assert_uint_eq(head.head_bytes, sizeof TEXT - 1);
}

TEST(endless_heads_are_refused)
{
    static char text[REAL_HTTP_HEAD_BYTES_MAX];
    struct real_http_head head;
    memset(text, 'a', sizeof text);
    ck_assert_int_eq(real_http_parse_head(rp_view_make(text, sizeof text), &head),
                     REAL_HTTP_TOO_LARGE);
}

TEST(paths_survive_both_ways)
{
    static const char PATH[] = "db/c p\xc3\xbc/50%+?.parquet";
    struct test_alloc memory;
    struct rp_buffer coded, plain;
    test_alloc_init(&memory);
    rp_buffer_init(&coded, &memory.alloc, 1000);
    rp_buffer_init(&plain, &memory.alloc, 1000);
    ck_assert_int_eq(real_http_percent_encode(rp_view_text(PATH), &coded), 0);
    ck_assert(
        rp_view_equal(rp_buffer_view(&coded), rp_view_text("db/c%20p%C3%BC/50%25%2B%3F.parquet")));
    ck_assert_int_eq(real_http_percent_decode(rp_buffer_view(&coded), &plain), 0);
    ck_assert(rp_view_equal(rp_buffer_view(&plain), rp_view_text(PATH)));
    ck_assert_int_eq(real_http_percent_decode(rp_view_text("a%2"), &plain), RP_ERR_SYNTAX);
    ck_assert_int_eq(real_http_percent_decode(rp_view_text("a%2g"), &plain), RP_ERR_SYNTAX);
    rp_buffer_clear(&coded);
    rp_buffer_clear(&plain);
    ck_assert_uint_eq(memory.live_count, 0);
}
