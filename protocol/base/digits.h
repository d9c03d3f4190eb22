/* Formats numbers in decimal, and digests and nonces in hex. No text here is NUL-terminated. */
#ifndef REPLISIM_PROTOCOL_BASE_DIGITS_H
#define REPLISIM_PROTOCOL_BASE_DIGITS_H

#include "protocol/base/types.h"

#define RP_DECIMAL_MAX 20 /* the length of any int64 or uint64 */

/* These functions return a view into `text`. */
struct rp_view rp_decimal_unsigned(uint64_t value, char text[RP_DECIMAL_MAX]);
struct rp_view rp_decimal_signed(int64_t value, char text[RP_DECIMAL_MAX]);

/* Writes the two digits of a number below 100. */
static inline void rp_decimal_pair(uint32_t value, void *text_out)
{
    static const char PAIRS[] = "00010203040506070809101112131415161718192021222324"
                                "25262728293031323334353637383940414243444546474849"
                                "50515253545556575859606162636465666768697071727374"
                                "75767778798081828384858687888990919293949596979899";
    memcpy(text_out, PAIRS + (size_t)2 * value, 2);
}

/* Writes lowercase hex. */
void rp_hex_write(const uint8_t bytes[restrict RP_SHA256_SIZE],
                  char hex_out[restrict RP_SHA256_HEX]);
/* Reads hex in either case. Returns false unless the text has exactly RP_SHA256_HEX digits. */
bool rp_hex_read(struct rp_view hex, uint8_t bytes_out[restrict RP_SHA256_SIZE]);

#endif
