/* Processes sixteen bytes of a text at once. These are the vector types of gcc and clang, which use the CPU's vector
 * instructions if it has any. Comparing lanes with a number gives lanes that are all ones where the comparison holds.
 * Lanes are signed: bytes beyond ASCII are below every control byte. */
#ifndef REPLISIM_PROTOCOL_WIRE_LANES_H
#define REPLISIM_PROTOCOL_WIRE_LANES_H

#include "protocol/base/types.h"

#define RP_LANE_COUNT ((size_t)16)

typedef signed char rp_lanes __attribute__((vector_size(RP_LANE_COUNT)));
typedef uint64_t rp_lane_halves __attribute__((vector_size(RP_LANE_COUNT)));

static inline rp_lanes rp_lanes_load(const uint8_t *bytes)
{
    rp_lanes lanes;
    memcpy(&lanes, bytes, sizeof lanes);
    return lanes;
}

static inline bool rp_lanes_any(rp_lanes marks)
{
    rp_lane_halves halves = (rp_lane_halves)marks;
    return (halves[0] | halves[1]) != 0;
}

/* Returns the index of the first nonzero byte (lane) of the vector. There must be one. */
static inline size_t rp_lanes_first(rp_lanes marks)
{
    rp_lane_halves halves = (rp_lane_halves)marks;
    uint64_t half = halves[0] != 0 ? halves[0] : halves[1];
    int bit_count =
        __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__ ? __builtin_ctzll(half) : __builtin_clzll(half);
    return (halves[0] != 0 ? 0 : RP_LANE_COUNT / 2) + (size_t)bit_count / 8;
}

#endif
