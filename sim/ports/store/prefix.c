/* OpenSSL exposes the state of a hash only in SHA256_CTX, which version 3 marks as deprecated. */
#define OPENSSL_SUPPRESS_DEPRECATED

#include "sim/ports/store/prefix.h"

#include <openssl/sha.h>
#include <stdlib.h>

#include "protocol/base/digits.h"
#include "sim/base/memory.h"

#define SHORT_SEGMENT_COUNT 256
#define SHORT_SEGMENT_BYTES (UINT64_C(1) << 18)
#define LONG_SEGMENT_BYTES  (SHORT_SEGMENT_COUNT * SHORT_SEGMENT_BYTES - SIM_PREFIX_STEP_BYTES)

/* Item i is the state after i steps of the segment. There is always at least one. */
struct segment {
    SIM_ARRAY(struct sim_prefix_state) states;
};

struct sim_prefix {
    struct sim_bodies *bodies; /* borrowed */
    sim_body_key key;
    size_t built_in_count;
    SIM_ARRAY(struct segment) segments;
    uint64_t hashed_bytes;
};

/* ---- Hashing from a state ---------------------------------------------------------------------- */

static SHA256_CTX resume_hash(const struct sim_prefix_state *state, uint64_t offset_bytes)
{
    SHA256_CTX hash;
    RP_ASSERT(SHA256_Init(&hash) == 1);
    static_assert(sizeof hash.h == sizeof state->words, "a state has the words of OpenSSL's");
    memcpy(hash.h, state->words, sizeof hash.h);
    hash.Nl = (uint32_t)(offset_bytes << 3); /* The length counts bits. */
    hash.Nh = (uint32_t)(offset_bytes >> 29);
    return hash;
}

static void hash_range(struct sim_prefix *prefix, SHA256_CTX *hash, sim_body_key key,
                       uint64_t from_bytes, uint64_t until_bytes)
{
    uint8_t bytes[SIM_PREFIX_STEP_BYTES];
    for (uint64_t at = from_bytes; at < until_bytes && !sim_bodies_are_abandoned(prefix->bodies);
         at += sizeof bytes) {
        const size_t length_bytes =
            until_bytes - at < sizeof bytes ? (size_t)(until_bytes - at) : sizeof bytes;
        sim_body_fill(prefix->bodies, key, at, bytes, length_bytes);
        RP_ASSERT(SHA256_Update(hash, bytes, length_bytes) == 1);
    }
    prefix->hashed_bytes += until_bytes - from_bytes;
}

/* ---- States ------------------------------------------------------------------------------------ */

uint64_t sim_prefix_segment_start_bytes(size_t index)
{
    if (index >= SHORT_SEGMENT_COUNT) {
        return (index - SHORT_SEGMENT_COUNT + 1) * LONG_SEGMENT_BYTES;
    }
    return index == 0 ? 0 : index * SHORT_SEGMENT_BYTES - SIM_PREFIX_STEP_BYTES;
}

/* Returns the state at `until_bytes`, computed from the last state that the segment has. */
static struct sim_prefix_state compute_state(struct sim_prefix *prefix, size_t segment_index,
                                             uint64_t until_bytes)
{
    const struct segment *segment = &prefix->segments.items[segment_index];
    const size_t last = segment->states.count - 1;
    const uint64_t from_bytes =
        sim_prefix_segment_start_bytes(segment_index) + last * SIM_PREFIX_STEP_BYTES;
    SHA256_CTX hash = resume_hash(&segment->states.items[last], from_bytes);
    hash_range(prefix, &hash, prefix->key, from_bytes, until_bytes);
    struct sim_prefix_state state;
    memcpy(state.words, hash.h, sizeof state.words);
    return state;
}

/* Segments in which no file ends keep only their first state, so that a file of a terabyte needs little memory. */
static void add_segment(struct sim_prefix *prefix)
{
    const size_t index = prefix->segments.count;
    const struct sim_prefix_state first =
        index < prefix->built_in_count
            ? sim_prefix_built_in_states[index]
            : compute_state(prefix, index - 1, sim_prefix_segment_start_bytes(index));
    struct segment *segment = SIM_APPEND(prefix->segments);
    *SIM_APPEND(segment->states) = first;
}

static const struct sim_prefix_state *state_at(struct sim_prefix *prefix, uint64_t offset_bytes)
{
    const size_t index =
        offset_bytes < LONG_SEGMENT_BYTES
            ? (size_t)((offset_bytes + SIM_PREFIX_STEP_BYTES) / SHORT_SEGMENT_BYTES)
            : (size_t)(offset_bytes / LONG_SEGMENT_BYTES) + SHORT_SEGMENT_COUNT - 1;
    const uint64_t start_bytes = sim_prefix_segment_start_bytes(index);
    RP_ASSERT(start_bytes <= offset_bytes);
    const size_t step = (size_t)((offset_bytes - start_bytes) / SIM_PREFIX_STEP_BYTES);
    while (prefix->segments.count <= index) {
        add_segment(prefix);
    }
    struct segment *segment = &prefix->segments.items[index];
    while (segment->states.count <= step) {
        const struct sim_prefix_state next = compute_state(
            prefix, index, start_bytes + segment->states.count * SIM_PREFIX_STEP_BYTES);
        *SIM_APPEND(segment->states) = next;
    }
    return &segment->states.items[step];
}

/* ---- The interface ----------------------------------------------------------------------------- */

sim_body_key sim_prefix_key(size_t number)
{
    return sim_body_key_make(0, rp_view_text("prefix"), number, false);
}

struct sim_prefix *sim_prefix_new(struct sim_bodies *bodies, size_t number)
{
    struct sim_prefix *prefix = sim_calloc(1, sizeof *prefix);
    prefix->bodies = bodies;
    prefix->key = sim_prefix_key(number);
    /* The first state is SHA-256's initial one, which all prefixes have. */
    prefix->built_in_count = number == 0 ? SIM_PREFIX_BUILT_IN_COUNT : 1;
    return prefix;
}

void sim_prefix_free(struct sim_prefix *prefix)
{
    for (size_t index = 0; index < prefix->segments.count; index += 1) {
        free(prefix->segments.items[index].states.items);
    }
    free(prefix->segments.items);
    free(prefix);
}

uint64_t sim_prefix_sha256(struct sim_prefix *prefix, sim_body_key key, uint64_t shared_bytes,
                           uint64_t length_bytes, char hex_out[RP_SHA256_HEX])
{
    const uint64_t before_bytes = prefix->hashed_bytes;
    uint64_t from_bytes = length_bytes < shared_bytes ? length_bytes : shared_bytes;
    from_bytes -= from_bytes % SIM_PREFIX_STEP_BYTES;
    SHA256_CTX hash = resume_hash(state_at(prefix, from_bytes), from_bytes);
    hash_range(prefix, &hash, key, from_bytes, length_bytes);
    uint8_t digest[RP_SHA256_SIZE];
    RP_ASSERT(SHA256_Final(digest, &hash) == 1);
    rp_hex_write(digest, hex_out);
    return prefix->hashed_bytes - before_bytes;
}
