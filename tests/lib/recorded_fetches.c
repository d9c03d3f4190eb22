#include "tests/lib/recorded_fetches.h"

#include <stdio.h>

struct vector_family {
    const char *family;
    /* Reads the fields of a case that are specific to this family. */
    void (*read)(const json_t *one_case, struct recorded_fetch *recorded, struct rp_arena *arena);
    const json_t *(*expect)(const json_t *one_case, const char *generation); /* may be NULL */
    bool (*matches)(const struct fetched *fetched, const json_t *expect, struct rp_arena *arena);
};

/* ---- client_acks ----------------------------------------------------------------------------------- */

static void read_server_answer_case(const json_t *one_case, struct recorded_fetch *recorded,
                                    struct rp_arena *arena)
{
    struct rp_fetch_request *request = &recorded->request;
    const json_t *entry = vectors_get(one_case, "entry");
    const json_t *offset = vectors_get(one_case, "offset");
    const char *prefix = vectors_text(one_case, "prefix_hex");
    request->path = vectors_member(entry, "path", arena);
    request->sha256 = vectors_member(entry, "sha256", arena);
    request->size_bytes = vectors_int(vectors_get(entry, "size_bytes"));
    request->byte_offset = offset == NULL ? 0 : vectors_int(offset);
    request->is_prefix_hashed = prefix != NULL;
    recorded->prefix = prefix == NULL ? rp_view_make(NULL, 0) : vectors_hex(prefix, arena);
    recorded->answer = vectors_parts(vectors_get(one_case, "server_sends"), arena);
    recorded->is_silent = json_is_true(vectors_get(one_case, "server_silent"));
}

static bool verdict_matches(const struct fetched *fetched, const json_t *expect,
                            struct rp_arena *arena)
{
    char hex[RP_SHA256_HEX];
    bench_hash(arena->alloc, rp_buffer_view(&fetched->written), hex);
    return strcmp(fetched->class, vectors_text(expect, "class")) == 0 &&
           fetched->returned_bytes == vectors_uint(vectors_get(expect, "returned")) &&
           fetched->written.length_bytes == vectors_uint(vectors_get(expect, "written_len")) &&
           rp_view_equal(rp_view_make(hex, sizeof hex),
                         rp_view_text(vectors_text(expect, "written_sha256")));
}

static const struct vector_family ANSWERS = {"client_acks", read_server_answer_case, vectors_expect,
                                             verdict_matches};

/* ---- client_requests ------------------------------------------------------------------------------- */

static void read_client_request_case(const json_t *one_case, struct recorded_fetch *recorded,
                                     struct rp_arena *arena)
{
    static const char HASH[] = "0000000000000000000000000000000000000000000000000000000000000000";
    struct rp_fetch_request *request = &recorded->request;
    request->path = vectors_member(one_case, "path", arena);
    request->sha256 = rp_view_text(HASH);
    request->size_bytes = 100;
    request->byte_offset = vectors_int(vectors_get(one_case, "offset"));
    request->is_prefix_hashed = request->byte_offset > 0;
}

static const json_t *expected_request_hex(const json_t *one_case, const char *generation)
{
    return vectors_get(vectors_get(one_case, "expect_request_hex"), generation);
}

static bool request_matches(const struct fetched *fetched, const json_t *expect,
                            struct rp_arena *arena)
{
    return rp_view_equal(rp_buffer_view(&fetched->sent),
                         vectors_hex(json_string_value(expect), arena));
}

static const struct vector_family REQUESTS = {"client_requests", read_client_request_case,
                                              expected_request_hex, request_matches};

/* ---- Both ------------------------------------------------------------------------------------------ */

static void read_setup(const json_t *setup, const struct vectors_release *era,
                       struct recorded_fetch *recorded, struct rp_arena *arena)
{
    *recorded = (struct recorded_fetch){
        .release = era->release,
        .request = {.traits = rp_release_traits(era->release),
                    .node_id = vectors_member(setup, "node_id", arena),
                    .cluster = vectors_member(setup, "cluster", arena),
                    .nonce = vectors_member(setup, "nonce", arena),
                    .fetch_timeout_ns = 60 * RP_NS_PER_S},
        .secret = vectors_member(setup, "secret", arena),
        .wall_unix_s = vectors_int(vectors_get(setup, "now")),
    };
}

static bool fetch_matches(const struct vector_family *replay, const struct fetcher *fetcher,
                          const struct recorded_fetch *recorded, const json_t *one_case,
                          const json_t *expect)
{
    struct test_alloc alloc;
    struct rp_arena arena;
    struct fetched fetched = {.class = ""};
    test_alloc_init(&alloc);
    rp_arena_init(&arena, &alloc.alloc);
    rp_buffer_init(&fetched.sent, &alloc.alloc, SIZE_MAX / 2);
    rp_buffer_init(&fetched.written, &alloc.alloc, SIZE_MAX / 2);
    fetcher->fetch(fetcher->context, recorded, &fetched);
    bool is_equal = replay->matches(&fetched, expect, &arena);
    if (!is_equal) {
        printf("wrong: %s (%s) %s, piece %zu: %s, %zu bytes sent, %zu written\n",
               vectors_id(one_case), vectors_text(one_case, "note"),
               rp_release_name(recorded->release), recorded->piece, fetched.class,
               fetched.sent.length_bytes, fetched.written.length_bytes);
    }
    rp_buffer_clear(&fetched.sent);
    rp_buffer_clear(&fetched.written);
    rp_arena_clear(&arena);
    return is_equal;
}

static size_t replay_vector_family(const struct vector_family *replay,
                                   const struct fetcher *fetcher, const size_t *pieces,
                                   size_t piece_count)
{
    struct test_alloc alloc;
    struct rp_arena arena;
    struct vectors vectors;
    struct vectors_tally tally;
    size_t wrong = 0;
    test_alloc_init(&alloc);
    rp_arena_init(&arena, &alloc.alloc);
    vectors_open(&vectors, replay->family);
    vectors_tally_init(&tally, replay->family, NULL, 0);
    for (size_t at = 0; at < VECTORS_RELEASE_COUNT * vectors_count(&vectors); at++) {
        const struct vectors_release *era = &VECTORS_RELEASES[at / vectors_count(&vectors)];
        const json_t *one_case = vectors_case(&vectors, at % vectors_count(&vectors));
        const json_t *expect = replay->expect(one_case, era->generation);
        struct recorded_fetch recorded;
        read_setup(vectors_get(vectors.root, "setup"), era, &recorded, &arena);
        replay->read(one_case, &recorded, &arena);
        for (size_t p = 0; expect != NULL && p < piece_count; p++) {
            recorded.piece = pieces[p];
            bool is_equal = fetch_matches(replay, fetcher, &recorded, one_case, expect);
            wrong += !vectors_tally_add(&tally, one_case, era->release, is_equal);
        }
        rp_arena_reset(&arena);
    }
    vectors_tally_print(&tally);
    vectors_close(&vectors);
    rp_arena_clear(&arena);
    ck_assert_uint_eq(wrong, 0);
    return tally.compared_count;
}

size_t recorded_answers_replay(const struct fetcher *fetcher, const size_t *pieces,
                               size_t piece_count)
{
    return replay_vector_family(&ANSWERS, fetcher, pieces, piece_count);
}

size_t recorded_requests_replay(const struct fetcher *fetcher, const size_t *pieces,
                                size_t piece_count)
{
    return replay_vector_family(&REQUESTS, fetcher, pieces, piece_count);
}
