#include "protocol/wire/nonce.h"

#include "protocol/base/bytes.h"
#include "protocol/base/digits.h"

#define MARK "replisim"
enum { INDEX_OFFSET = 16, MARK_OFFSET = 24, FIELD_BYTES = 8 };

void rp_nonce_mark(uint8_t bytes[RP_NONCE_BYTES], uint64_t index)
{
    rp_store_big_endian(bytes + INDEX_OFFSET, FIELD_BYTES, index);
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

uint64_t rp_nonce_index(struct rp_view nonce)
{
    uint8_t bytes[RP_NONCE_BYTES];
    return read_marked(nonce, bytes) ? rp_load_big_endian(bytes + INDEX_OFFSET, FIELD_BYTES) : 0;
}
