#include "protocol/wire/nonce.h"

#include "protocol/base/bytes.h"
#include "protocol/base/digits.h"
#include "protocol/base/panic.h"

#define MARK "replisim"
enum { POSITION_OFFSET = 8, PROCESS_OFFSET = 16, MARK_OFFSET = 24, FIELD_BYTES = 8 };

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

uint64_t rp_nonce_position(struct rp_view nonce)
{
    return read_field(nonce, POSITION_OFFSET);
}

bool rp_nonce_is_misaddressed(struct rp_view nonce, uint64_t own_process)
{
    const uint64_t named = rp_nonce_process(nonce);
    return own_process != 0 && named != 0 && named != own_process;
}
