/* Fuzzes what unauthenticated clients can send to the control address (http.h, control_auth.h). A
 * request header gets the same result however it is split, and no unsigned request is accepted. */
#include "protocol/uv/control/control_auth.h"
#include "protocol/uv/control/http.h"
#include "tests/fuzz/input.h"

/* Checks that the parser eventually stops asking for more bytes, and that a complete result does
 * not change. */
static void check_partial_header_parsing(struct rp_view text, const struct real_http_head *whole,
                                         enum real_http_verdict verdict)
{
    for (size_t length = 0; length < text.length_bytes; length++) {
        struct real_http_head head;
        enum real_http_verdict early =
            real_http_parse_head(rp_view_make(text.bytes, length), &head);
        RP_ASSERT(early == REAL_HTTP_MORE || early == verdict);
        RP_ASSERT(early != REAL_HTTP_READY || (head.head_bytes == whole->head_bytes &&
                                               head.length_bytes == whole->length_bytes));
    }
}

static void check_unsigned_is_rejected(const struct real_http_head *head)
{
    const struct real_control_key key = {rp_view_text("a secret"), rp_view_text("arc")};
    const struct real_control_key none = {.cluster_name = rp_view_text("arc")};
    struct real_control_signed_fields order = {
        .method = head->method, .target = head->target, .length_bytes = head->length_bytes};
    RP_ASSERT(real_control_verify_signature(&key, head->authorization, 1700000000, &order) ==
              RP_ERR_AUTH);
    RP_ASSERT(real_control_verify_signature(&none, head->authorization, 1700000000, &order) ==
              RP_ERR_AUTH);
}

static void check_path_round_trip(struct fuzz_memory *memory, struct rp_view path)
{
    struct rp_buffer coded, plain;
    rp_buffer_init(&coded, &memory->alloc, 3 * path.length_bytes + 1);
    rp_buffer_init(&plain, &memory->alloc, path.length_bytes + 1);
    RP_ASSERT(real_http_percent_encode(path, &coded) == 0);
    RP_ASSERT(real_http_percent_decode(rp_buffer_view(&coded), &plain) == 0);
    RP_ASSERT(rp_view_equal(rp_buffer_view(&plain), path));
    rp_buffer_reset(&plain);
    int error = real_http_percent_decode(path, &plain);
    RP_ASSERT(error == 0 || error == RP_ERR_SYNTAX);
    rp_buffer_clear(&coded);
    rp_buffer_clear(&plain);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct fuzz_input input = fuzz_input_of(data, size);
    struct fuzz_memory memory;
    struct real_http_head head;
    fuzz_memory_init(&memory);
    struct rp_chunk chunk = fuzz_chunk(&memory, fuzz_rest(&input));
    struct rp_view text = rp_chunk_view(chunk);
    enum real_http_verdict verdict = real_http_parse_head(text, &head);
    RP_ASSERT(head.head_bytes <= text.length_bytes);
    if (text.length_bytes < 512) {
        check_partial_header_parsing(text, &head, verdict);
    }
    if (verdict == REAL_HTTP_READY) {
        check_unsigned_is_rejected(&head);
    }
    check_path_round_trip(&memory, text);
    rp_block_release(chunk.block);
    fuzz_memory_check(&memory);
    return 0;
}
