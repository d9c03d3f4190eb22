#include "protocol/base/digest.h"

#include "protocol/base/bytes.h"

/* Odd constants with well-spread bits; any change moves every digest. */
#define LANE_LOW_SEED    UINT64_C(0x9e3779b97f4a7c15)
#define LANE_HIGH_SEED   UINT64_C(0xd1b54a32d192ed03)
#define LANE_LOW_FACTOR  UINT64_C(0xbf58476d1ce4e5b9)
#define LANE_HIGH_FACTOR UINT64_C(0xaef17502108ef2d9)

static uint64_t spread(uint64_t value)
{
    value ^= value >> 32;
    value *= UINT64_C(0xd6e8feb86659fd93);
    value ^= value >> 29;
    value *= UINT64_C(0xe7037ed1a0b428db);
    value ^= value >> 32;
    return value;
}

void rp_mixer_begin(struct rp_mixer *mixer)
{
    mixer->low = LANE_LOW_SEED;
    mixer->high = LANE_HIGH_SEED;
}

void rp_mixer_number(struct rp_mixer *mixer, uint64_t number)
{
    mixer->low = (mixer->low ^ number) * LANE_LOW_FACTOR;
    mixer->low ^= mixer->low >> 31;
    mixer->high = ((mixer->high << 23) | (mixer->high >> 41)) ^ (number * LANE_HIGH_FACTOR);
    mixer->high = mixer->high * LANE_HIGH_SEED + mixer->low;
}

void rp_mixer_view(struct rp_mixer *mixer, struct rp_view view)
{
    /* A copy stays in registers: the bytes of the view cannot alias it. */
    struct rp_mixer mixed = *mixer;
    size_t at = 0;
    rp_mixer_number(&mixed, view.length_bytes);
    for (; view.length_bytes - at >= 8; at += 8) {
        rp_mixer_number(&mixed, rp_load_little_endian(view.bytes + at));
    }
    if (at < view.length_bytes) {
        rp_mixer_number(&mixed, rp_load_tail(view, view.length_bytes - at));
    }
    *mixer = mixed;
}

void rp_mixer_finish(struct rp_mixer *mixer)
{
    uint64_t low = spread(mixer->low + (mixer->high << 1));
    mixer->high = spread(mixer->high ^ low);
    mixer->low = low;
}
