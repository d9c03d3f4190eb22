/* Parses quantities such as "1m30s", "64Mi", "1Gbit/s", "25%". Configuration, scenarios and the
 * command line read each kind here, so that a text means the same everywhere.
 *
 * A number may have spaces around it and in front of its unit. Units may be written in either case,
 * except where the case matters: "m" is a minute and never "M", which is a million; in
 * rates "b" is a bit and "B" a byte. Arithmetic is exact: "0.1s" is 100 ms.
 *
 * Common errors: RP_ERR_SYNTAX (the text is not a quantity of this kind), RP_ERR_TYPE (negative where that is not
 * allowed, out of range, or not a whole number of the smallest unit). */
#ifndef REPLISIM_PROTOCOL_BASE_QUANTITY_H
#define REPLISIM_PROTOCOL_BASE_QUANTITY_H

#include "protocol/base/types.h"

/* Parses "200ms", "1.5h", "1m30s", "-5s"; units from ns to days, each smaller than the one before it. A number
 * alone counts units of `plain_ns`. Rounded to the nearest nanosecond. */
RP_MUST_USE int rp_quantity_duration(struct rp_view text, uint64_t plain_ns,
                                     int64_t *duration_ns_out);
/* Parses a size: "100M" or "100MB" is 10^8 bytes, "64Ki" or "64KiB" is 65536. A number without a unit is multiplied by
 * `plain_bytes`. */
RP_MUST_USE int rp_quantity_size(struct rp_view text, uint64_t plain_bytes,
                                 uint64_t *size_bytes_out);
/* Parses a nonzero rate such as "1Gbit/s", "100Mbps" or "100MiB/s". A bare number counts bytes per second. */
RP_MUST_USE int rp_quantity_rate(struct rp_view text, uint64_t *bytes_per_s_out);
/* Parses a whole number such as "12". */
RP_MUST_USE int rp_quantity_count(struct rp_view text, uint64_t *count_out);
/* Parses an integer literal of Go without spaces, such as "-12", "010" (8), "0x1f", "0o17", "0b11" or "1_000". Arc
 * reads its configuration by these rules, and kubectl reads YAML by them. */
RP_MUST_USE int rp_quantity_parse_go_integer(struct rp_view text, int64_t *integer_out);
/* Parses any decimal number, such as "0.25" or "-3". */
RP_MUST_USE int rp_quantity_number(struct rp_view text, double *number_out);
/* Parses a share such as "25%" or "0.25". */
RP_MUST_USE int rp_quantity_share(struct rp_view text, double *share_out);

/* Parses "true" or "false" in either case, or "1" or "0". */
RP_MUST_USE int rp_quantity_flag(struct rp_view text, bool *flag_out);

/* Descriptions of the accepted formats, which follow the words "is not" in an error message. */
#define RP_QUANTITY_DURATION_FORMS "a duration such as \"200ms\", \"5s\" or \"1m30s\" (m: minutes)"
#define RP_QUANTITY_SIZE_FORMS                                                                     \
    "a size such as \"64KiB\", \"100M\" (10^8 bytes) or \"100Mi\" (100 times 2^20)"
#define RP_QUANTITY_RATE_FORMS                                                                     \
    "a rate such as \"1Gbit/s\", \"100Mbps\" (bits) or \"100MiB/s\" (bytes)"
#define RP_QUANTITY_SHARE_FORMS "a fraction from 0 to 1, such as 0.25 or \"25%\""

#endif
