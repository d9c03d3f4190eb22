#include "sim/base/digest.h"

#include <inttypes.h>
#include <xxhash.h>

#include "sim/base/memory.h"

static struct sim_digest to_hex(XXH128_hash_t hash)
{
    struct sim_digest digest;
    (void)snprintf(digest.hex, sizeof digest.hex, "%016" PRIx64 "%016" PRIx64, hash.high64,
                   hash.low64);
    return digest;
}

struct sim_digest sim_digest_of(struct rp_view bytes)
{
    return to_hex(XXH3_128bits(bytes.bytes, bytes.length_bytes));
}

struct sim_digest sim_digest_of_file(FILE *file)
{
    char piece[1 << 16];
    XXH3_state_t *state = sim_must(XXH3_createState());
    (void)XXH3_128bits_reset(state);
    while (!feof(file) && !ferror(file)) {
        (void)XXH3_128bits_update(state, piece, fread(piece, 1, sizeof piece, file));
    }
    const struct sim_digest digest = to_hex(XXH3_128bits_digest(state));
    (void)XXH3_freeState(state);
    return ferror(file) ? (struct sim_digest){""} : digest;
}
