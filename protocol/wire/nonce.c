#include "protocol/wire/nonce.h"

#include "protocol/base/bytes.h"
#include "protocol/base/digits.h"
#include "protocol/base/panic.h"

#define MARK "replisim"
enum { POSITION_OFFSET = 8, PROCESS_OFFSET = 16, MARK_OFFSET = 24, FIELD_BYTES = 8 };
enum { COUNT_BITS = 40, TAG_MAX = (1 << (64 - COUNT_BITS)) - 1 };

uint32_t rp_sender_tag(uint64_t raft_id, uint64_t session)
{
    /* The tags of one log differ unless the sessions are a multiple of TAG_MAX apart. */
    return (uint32_t)(1 + (raft_id % TAG_MAX + session % TAG_MAX) % TAG_MAX);
}

void rp_nonce_set_number(uint8_t bytes[RP_NONCE_BYTES], struct rp_request_number number)
{
    RP_ASSERT(number.sender_tag <= TAG_MAX);
    RP_ASSERT(number.count >> COUNT_BITS == 0);
    rp_store_big_endian(bytes, FIELD_BYTES,
                        (uint64_t)number.sender_tag << COUNT_BITS | number.count);
}

void rp_nonce_mark(uint8_t bytes[RP_NONCE_BYTES], uint64_t process, uint64_t position)
{
    RP_ASSERT(rp_process_is_valid(process));
    rp_store_big_endian(bytes + POSITION_OFFSET, FIELD_BYTES, position);
    rp_store_big_endian(bytes + PROCESS_OFFSET, FIELD_BYTES, process);
    memcpy(bytes + MARK_OFFSET, MARK, FIELD_BYTES);
}

static bool read_marked(struct rp_view nonce, uint8_t bytes_out[RP_NONCE_BYTES])
{
    return rp_hex_read(nonce, bytes_out) && memcmp(bytes_out + MARK_OFFSET, MARK, FIELD_BYTES) == 0;
}

bool rp_nonce_is_marked(struct rp_view nonce)
{
    uint8_t bytes[RP_NONCE_BYTES];
    return read_marked(nonce, bytes);
}

static uint64_t read_field(struct rp_view nonce, size_t offset_bytes)
{
    uint8_t bytes[RP_NONCE_BYTES];
    const bool names_process =
        read_marked(nonce, bytes) &&
        rp_process_is_valid(rp_load_big_endian(bytes + PROCESS_OFFSET, FIELD_BYTES));
    return names_process ? rp_load_big_endian(bytes + offset_bytes, FIELD_BYTES) : 0;
}

uint64_t rp_nonce_process(struct rp_view nonce)
{
    return read_field(nonce, PROCESS_OFFSET);
}

struct rp_request_number rp_nonce_number(struct rp_view nonce)
{
    const uint64_t field = read_field(nonce, 0);
    return (struct rp_request_number){.sender_tag = (uint32_t)(field >> COUNT_BITS),
                                      .count = field & ((UINT64_C(1) << COUNT_BITS) - 1)};
}

uint64_t rp_nonce_position(struct rp_view nonce)
{
    return read_field(nonce, POSITION_OFFSET);
}

bool rp_nonce_is_misaddressed(struct rp_view nonce, uint64_t own_process)
{
    const uint64_t named = rp_nonce_process(nonce);
    return own_process != 0 && named != 0 && named != own_process;
}
