#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/builder.h"
#include "sim/live/conform/listen_internal.h"

#define HEX_DIGITS "0123456789ABCDEFabcdef"

/* The values that the texts of an answer can refer to. */
struct ack_fields {
    int64_t size_bytes, byte_offset;
    struct rp_view sha256;
    struct rp_view file; /* with its corrupt byte */
};

void listen_sha256(struct rp_view bytes, char hex_out[RP_SHA256_HEX])
{
    struct rp_sha256 *hash = NULL;
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &hash));
    rp_sha256_update(hash, bytes);
    rp_sha256_hex(hash, hex_out);
    rp_sha256_free(hash);
}

static bool skip_prefix(const char **text, const char *prefix)
{
    const bool has_prefix = strncmp(*text, prefix, strlen(prefix)) == 0;
    *text += has_prefix ? strlen(prefix) : 0;
    return has_prefix;
}

static void append_expanded(struct sim_builder *out, const char *text,
                            const struct ack_fields *fields)
{
    while (*text != '\0') {
        if (skip_prefix(&text, "$size")) {
            sim_builder_format(out, "%" PRId64, fields->size_bytes);
        } else if (skip_prefix(&text, "$offset")) {
            sim_builder_format(out, "%" PRId64, fields->byte_offset);
        } else if (skip_prefix(&text, "$sha256")) {
            sim_builder_append(out, fields->sha256);
        } else if (skip_prefix(&text, "$forged")) {
            listen_sha256(fields->file, sim_builder_extend(out, RP_SHA256_HEX));
        } else if (text[0] == '%' && strspn(text + 1, HEX_DIGITS) >= 2) {
            *sim_builder_extend(out, 1) = (char)strtol((char[]){text[1], text[2], 0}, NULL, 16);
            text += 3;
        } else {
            *sim_builder_extend(out, 1) = *text++;
        }
    }
}

static void append_repeated(struct sim_builder *out, char byte, int64_t count)
{
    RP_ASSERT(count >= 0 && count <= LISTEN_BYTES_MAX);
    memset(sim_builder_extend(out, (size_t)count), byte, (size_t)count);
}

/* Removes up to `count` bytes from the end, but none of the first `kept_bytes`. */
static void drop_last(struct sim_builder *out, int64_t count, size_t kept_bytes)
{
    const bool is_all = (uint64_t)count > out->length_bytes - kept_bytes;
    sim_builder_truncate(out, is_all ? kept_bytes : out->length_bytes - (size_t)count);
}

static void append_frame(struct sim_builder *out, const struct listen_answer *answer,
                         const struct ack_fields *fields)
{
    /* wire.md 3: an offset of 0 is omitted. */
    const char *correct_ack =
        fields->byte_offset == 0 ? "{\"status\":\"ok\",\"size_bytes\":$size,\"sha256\":\"$sha256\"}"
                                 : "{\"status\":\"ok\"," LISTEN_ACK_FIELDS "}";
    const size_t start = out->length_bytes;
    (void)sim_builder_extend(out, 4);
    *sim_builder_extend(out, 1) = (char)(RP_MSG_FETCH_FILE_ACK + (uint64_t)answer->type_delta);
    append_expanded(out, answer->ack != NULL ? answer->ack : correct_ack, fields);
    append_repeated(out, ' ', answer->padding_bytes);
    const uint64_t length = out->length_bytes - start - 4 + (uint64_t)answer->length_delta;
    for (size_t i = 0; i < 4; i++) {
        out->bytes[start + i] = (char)(length >> (24 - 8 * i));
    }
    drop_last(out, answer->truncated_bytes, start);
}

struct rp_block *listen_build_answer(const struct listen_probe *probe,
                                     const struct listen_answer *answer, size_t offset)
{
    struct sim_builder file = {0}, out = {0};
    sim_builder_append(&file, rp_chunk_view(rp_chunk_of(probe->content)));
    RP_ASSERT(offset <= file.length_bytes);
    if (answer->corrupt_byte > 0 && (uint64_t)answer->corrupt_byte <= file.length_bytes) {
        file.bytes[answer->corrupt_byte - 1] ^= 1;
    }
    const struct ack_fields fields = {
        .size_bytes = (int64_t)(file.length_bytes - offset + (uint64_t)answer->size_delta),
        .byte_offset = (int64_t)(offset + (uint64_t)answer->offset_delta),
        .sha256 = rp_view_make(probe->sha256, RP_SHA256_HEX),
        .file = sim_builder_view(&file)};
    append_expanded(&out, answer->preface != NULL ? answer->preface : "", &fields);
    append_frame(&out, answer, &fields);
    if (answer->truncated_bytes == 0) {
        const size_t frame_end = out.length_bytes;
        sim_builder_append(&out, rp_view_make(file.bytes + offset, file.length_bytes - offset));
        drop_last(&out, answer->omitted_bytes, frame_end);
        append_repeated(&out, '+', answer->extra_bytes);
    }
    struct rp_block *block = NULL;
    sim_must_succeed(rp_block_copy(sim_libc_alloc(), sim_builder_view(&out), &block));
    sim_builder_clear(&file);
    sim_builder_clear(&out);
    return block;
}
