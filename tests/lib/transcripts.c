#include "tests/lib/transcripts.h"

#include <stdio.h>

#include "protocol/wire/frame.h"
#include "protocol/wire/message.h"

/* ---- The recorded state of the server -------------------------------------------------------- */

static void load_manifest(struct transcripts *transcripts, const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *item = json_array_get(list, i);
        ck_assert_uint_lt(transcripts->entry_count, TRANSCRIPTS_FILE_MAX);
        transcripts->entries[transcripts->entry_count++] =
            bench_entry(vectors_member(item, "path", &transcripts->arena),
                        vectors_member(item, "sha256", &transcripts->arena),
                        vectors_int(vectors_get(item, "size_bytes")));
    }
}

static void load_disk(struct transcripts *transcripts, const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *item = json_array_get(list, i);
        size_t size = (size_t)vectors_uint(vectors_get(item, "size"));
        uint8_t *bytes = rp_arena_allocate(&transcripts->arena, size + 1);
        for (size_t at = 0; at < size; at++) {
            bytes[at] = vectors_file_byte(at, vectors_uint(vectors_get(item, "mul")),
                                          vectors_uint(vectors_get(item, "add")));
        }
        ck_assert_uint_lt(transcripts->object_count, TRANSCRIPTS_FILE_MAX);
        struct bench_object *object = &transcripts->objects[transcripts->object_count++];
        object->path = vectors_member(item, "path", &transcripts->arena);
        object->bytes = rp_view_make(bytes, size);
        object->is_directory = json_is_true(vectors_get(item, "is_directory"));
    }
}

void transcripts_open(struct transcripts *transcripts)
{
    memset(transcripts, 0, sizeof *transcripts);
    test_alloc_init(&transcripts->alloc);
    rp_arena_init(&transcripts->arena, &transcripts->alloc.alloc);
    vectors_open(&transcripts->vectors, "transcripts");
    const json_t *setup = vectors_get(transcripts->vectors.root, "setup");
    transcripts->node_id = vectors_member(setup, "node_id", &transcripts->arena);
    transcripts->cluster = vectors_member(setup, "cluster", &transcripts->arena);
    transcripts->wall_unix_s = vectors_int(vectors_get(setup, "now"));
    load_manifest(transcripts, vectors_get(setup, "manifest"));
    load_disk(transcripts, vectors_get(setup, "disk"));
}

void transcripts_close(struct transcripts *transcripts)
{
    vectors_close(&transcripts->vectors);
    rp_arena_clear(&transcripts->arena);
}

bool transcript_has_flag(const json_t *one_case, const char *flag)
{
    const json_t *flags = vectors_get(one_case, "server_flags");
    return flags != NULL && json_is_true(vectors_get(flags, flag));
}

/* ---- Comparison --------------------------------------------------------------------------------- */

static bool ack_matches(struct transcripts *transcripts, const struct transcript_call *call,
                        const struct transcript_answer *answer, const json_t *expect)
{
    struct rp_view input = rp_buffer_view(&answer->received);
    struct rp_frame_reader reader;
    struct rp_frame frame;
    struct rp_message message;
    bool is_out_of_memory = false;
    struct rp_arena *arena = &transcripts->arena;
    const json_t *ack = vectors_get(expect, "ack");
    rp_frame_reader_init(&reader, &transcripts->alloc.alloc);
    bool is_equal =
        rp_frame_reader_take(&reader, &input, &frame, &is_out_of_memory) == RP_FRAME_READY &&
        rp_message_decode(call->traits, frame.type, frame.payload, arena, &message) == 0 &&
        message.type == RP_MSG_FETCH_FILE_ACK && input.length_bytes == 0;
    if (is_equal) {
        const struct rp_fetch_file_ack *got = &message.as.fetch_file_ack;
        const char *code = vectors_text(ack, "code");
        is_equal = rp_view_equal(got->status, rp_view_text(vectors_text(ack, "status"))) &&
                   rp_view_equal(got->code, rp_view_text(code)) && got->size_bytes == 0 &&
                   got->sha256.length_bytes == 0 && got->byte_offset == 0 &&
                   got->error.length_bytes > 0;
    }
    rp_frame_reader_clear(&reader);
    return is_equal;
}

static bool refusal_matches(const char *refusal, const char *reason)
{
    bool is_auth = strcmp(reason, "auth") == 0; /* replisim has several "auth..." reasons */
    return refusal != NULL &&
           (is_auth ? strncmp(refusal, "auth", 4) == 0 : strcmp(refusal, reason) == 0);
}

static bool bytes_match(struct transcripts *transcripts, const struct transcript_answer *answer,
                        const json_t *expect)
{
    struct rp_view got = rp_buffer_view(&answer->received);
    struct rp_arena *arena = &transcripts->arena;
    const char *whole = vectors_text(expect, "response_hex");
    if (whole != NULL) {
        return rp_view_equal(got, vectors_hex(whole, arena));
    }
    char hex[RP_SHA256_HEX];
    bench_hash(&transcripts->alloc.alloc, got, hex);
    const char *hash = vectors_text(expect, "response_sha256");
    return got.length_bytes == vectors_uint(vectors_get(expect, "response_len")) &&
           (hash == NULL || rp_view_equal(rp_view_make(hex, sizeof hex), rp_view_text(hash)));
}

static bool result_matches(struct transcripts *transcripts, const struct transcript_call *call,
                           const struct transcript_answer *answer, const json_t *expect)
{
    const char *reason = vectors_text(expect, "reason");
    if (reason == NULL) {
        return bytes_match(transcripts, answer, expect);
    }
    return refusal_matches(answer->refusal, reason) &&
           ack_matches(transcripts, call, answer, expect);
}

/* ---- Intentional differences ----------------------------------------------------------------- */

bool transcript_request_contains(const json_t *one_case, const char *text)
{
    struct test_alloc alloc;
    struct rp_arena arena;
    test_alloc_init(&alloc);
    rp_arena_init(&arena, &alloc.alloc);
    struct rp_view bytes = vectors_parts(vectors_get(one_case, "request"), &arena);
    size_t length = strlen(text);
    bool is_found = false;
    for (size_t at = 0; !is_found && at + length <= bytes.length_bytes; at++) {
        is_found = memcmp(bytes.bytes + at, text, length) == 0;
    }
    rp_arena_clear(&arena);
    return is_found;
}

static bool request_contains_any(const json_t *one_case, enum rp_release release,
                                 const char *const *texts, size_t count)
{
    for (size_t i = 0; release == RP_RELEASE_CURRENT && i < count; i++) {
        if (transcript_request_contains(one_case, texts[i])) {
            return true;
        }
    }
    return false;
}

static bool asks_for_rejected_entry(const json_t *one_case, enum rp_release release)
{
    static const char *const texts[] = {"\"top.parquet\"", "/nohash.parquet", "/neg.parquet",
                                        "/one.parquet/child"};
    return request_contains_any(one_case, release, texts, sizeof texts / sizeof texts[0]);
}

static bool asks_for_wrong_size_file(const json_t *one_case, enum rp_release release)
{
    static const char *const texts[] = {"/shortdisk.parquet", "/longdisk.parquet",
                                        "/isdir.parquet"};
    return request_contains_any(one_case, release, texts, sizeof texts / sizeof texts[0]);
}

static bool asks_for_empty_file(const json_t *one_case, enum rp_release release)
{
    static const char *const texts[] = {"/empty.parquet"};
    return request_contains_any(one_case, release, texts, 1);
}

static bool asks_for_rewritten_path(const json_t *one_case, enum rp_release release)
{
    static const char *const texts[] = {"a..b/c.parquet"};
    return request_contains_any(one_case, release, texts, 1);
}

static bool has_overflowing_timestamp(const json_t *one_case, enum rp_release release)
{
    return release == RP_RELEASE_CURRENT &&
           strstr(vectors_text(one_case, "note"), "extreme timestamp") != NULL;
}

/* A NUL delimiter inside a signed field could give two different requests the same MAC. */
static bool has_nul_field(const json_t *one_case, enum rp_release release)
{
    static const char *const texts[] = {"\\u0000"};
    return request_contains_any(one_case, release, texts, 1);
}

static const struct vectors_rule RULES[] = {
    {"wide-drift", "the wrapping timestamp is not fresh", has_overflowing_timestamp},
    {"nul-field", "a NUL in a signed field fails the MAC already", has_nul_field},
    {"admission", "strict admission keeps the entry out of the manifest", asks_for_rejected_entry},
    {"other-size", "an object of another size is not the version: not_found",
     asks_for_wrong_size_file},
    {"empty-file", "offset 0 of an empty file is served", asks_for_empty_file},
    {"exact-names", "names are looked up as they are", asks_for_rewritten_path},
};

/* ---- Replay -------------------------------------------------------------------------------------- */

static bool replayed_call_matches(struct transcripts *transcripts,
                                  const struct transcript_server *server,
                                  const struct transcript_call *call, const json_t *expect)
{
    struct transcript_answer answer = {.refusal = NULL};
    rp_buffer_init(&answer.received, &transcripts->alloc.alloc, SIZE_MAX / 2);
    server->answer(server->context, transcripts, call, &answer);
    bool is_equal = result_matches(transcripts, call, &answer, expect);
    if (!is_equal && call->release != RP_RELEASE_CURRENT && server->differs == NULL) {
        printf("%s (%s) %s: refusal \"%s\", %zu bytes\n", vectors_id(call->one_case),
               vectors_text(call->one_case, "note"), rp_release_name(call->release),
               answer.refusal == NULL ? "no request" : answer.refusal,
               answer.received.length_bytes);
    }
    rp_buffer_clear(&answer.received);
    return is_equal;
}

static struct rp_view server_secret_for_case(struct transcripts *transcripts,
                                             const json_t *one_case)
{
    bool is_other = json_object_get(one_case, "server_secret") != NULL;
    return is_other ? vectors_member(one_case, "server_secret", &transcripts->arena)
                    : vectors_member(vectors_get(transcripts->vectors.root, "setup"), "secret",
                                     &transcripts->arena);
}

/* Returns the number of piece sizes that gave a wrong answer. */
static size_t replay_case(struct transcripts *transcripts, const struct transcript_server *server,
                          struct vectors_tally *tally, struct transcript_call *call,
                          const json_t *expect, const size_t *pieces, size_t piece_count)
{
    size_t wrong = 0;
    for (size_t p = 0; p < piece_count; p++) {
        call->piece = pieces[p];
        bool is_equal = replayed_call_matches(transcripts, server, call, expect);
        bool is_excused = server->differs != NULL && server->differs(call);
        if (!vectors_tally_add(tally, call->one_case, call->release, is_equal) && !is_excused) {
            wrong += 1;
            printf("wrong: %s (%s) %s\n", vectors_id(call->one_case),
                   vectors_text(call->one_case, "note"), rp_release_name(call->release));
        }
    }
    return wrong;
}

size_t transcripts_replay(struct transcripts *transcripts, const struct transcript_server *server,
                          const size_t *pieces, size_t piece_count)
{
    struct vectors_tally tally;
    size_t wrong = 0;
    vectors_tally_init(&tally, "transcripts", RULES, sizeof RULES / sizeof RULES[0]);
    for (size_t e = 0; e < VECTORS_RELEASE_COUNT; e++) {
        const struct vectors_release *era = &VECTORS_RELEASES[e];
        for (size_t i = 0; i < vectors_count(&transcripts->vectors); i++) {
            const json_t *one_case = vectors_case(&transcripts->vectors, i);
            const json_t *expect = vectors_expect(one_case, era->generation);
            struct transcript_call call = {
                .one_case = one_case,
                .release = era->release,
                .traits = rp_release_traits(era->release),
                .secret = server_secret_for_case(transcripts, one_case),
                .request = vectors_parts(vectors_get(one_case, "request"), &transcripts->arena),
            };
            if (expect != NULL && (server->can_answer == NULL || server->can_answer(&call))) {
                wrong +=
                    replay_case(transcripts, server, &tally, &call, expect, pieces, piece_count);
            }
        }
    }
    vectors_tally_print(&tally);
    ck_assert_uint_eq(wrong, 0);
    return tally.compared_count;
}
