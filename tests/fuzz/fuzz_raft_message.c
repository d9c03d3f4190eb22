/* Fuzzes consensus messages (docs/internals/wire.md, 9). A decoded message survives being encoded and decoded
 * again, and only signed messages verify. */
#include "protocol/raft/message.h"
#include "tests/fuzz/input.h"

#define MESSAGE_BYTES_MAX (1u << 20)

static void encode_and_sign_message(const struct rp_raft_message *message,
                                    struct rp_raft_signer *signer, const struct rp_alloc *alloc,
                                    struct rp_buffer *bytes)
{
    rp_buffer_init(bytes, alloc, MESSAGE_BYTES_MAX);
    RP_ASSERT(rp_raft_message_encode(message, bytes) == 0);
    const size_t head_bytes = bytes->length_bytes - RP_SHA256_HEX;
    rp_raft_message_seal(bytes->bytes, head_bytes, rp_view_text(""), message->session, signer,
                         (char *)bytes->bytes + head_bytes);
    RP_ASSERT(rp_raft_is_authentic(signer, rp_buffer_view(bytes)));
}

static void check_message_round_trip(const struct rp_raft_message *message,
                                     struct rp_raft_signer *signer, const struct rp_alloc *alloc)
{
    struct rp_raft_message again;
    struct rp_buffer bytes;
    struct rp_buffer bytes_again;
    encode_and_sign_message(message, signer, alloc, &bytes);
    RP_ASSERT(rp_raft_message_decode(rp_buffer_view(&bytes), &again) == 0);
    encode_and_sign_message(&again, signer, alloc, &bytes_again);
    RP_ASSERT(rp_view_equal(rp_buffer_view(&bytes), rp_buffer_view(&bytes_again)));
    rp_raft_message_clear(&again);
    rp_buffer_clear(&bytes);
    rp_buffer_clear(&bytes_again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct rp_view bytes = rp_view_make(data, size);
    struct rp_raft_message message;
    struct rp_raft_signer *signer = NULL;
    struct fuzz_memory memory;
    fuzz_memory_init(&memory);
    RP_ASSERT(rp_raft_signer_new(&memory.alloc, rp_view_text("s3cret"), &signer) == 0);
    RP_ASSERT(!rp_raft_is_authentic(signer, bytes));
    if (size < MESSAGE_BYTES_MAX / 2 && rp_raft_message_decode(bytes, &message) == 0) {
        check_message_round_trip(&message, signer, &memory.alloc);
        rp_raft_message_clear(&message);
    }
    rp_raft_signer_free(signer);
    fuzz_memory_check(&memory);
    return 0;
}
