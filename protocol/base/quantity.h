/* Quantities as people write them: "1m30s", "64Mi", "1Gbit/s", "25%". Configuration, scenarios and the
 * command line read each kind here, so that a text means the same everywhere.
 *
 * A number may have spaces around it and in front of its unit. Units may be written in either case,
 * except where the case tells two of them apart: "m" is a minute and never "M", which is a million; in
 * rates "b" is a bit and "B" a byte. Arithmetic is exact: "0.1s" is 100 ms.
 *
 * Errors of all: RP_ERR_SYNTAX (no such quantity), RP_ERR_TYPE (negative where that means nothing, out
 * of range, or no whole number of the smallest unit). */
#ifndef REPLISIM_PROTOCOL_BASE_QUANTITY_H
#define REPLISIM_PROTOCOL_BASE_QUANTITY_H

#include "protocol/base/types.h"

/* "200ms", "1.5h", "1m30s", "-5s"; units from ns to days, each smaller than the one before it. A number
 * alone counts units of `plain_ns`. Rounded to the nearest nanosecond. */
RP_MUST_USE int rp_quantity_duration(struct rp_view text, uint64_t plain_ns,
                                     int64_t *duration_ns_out);
/* "100M" and "100MB" are 10^8 bytes; "64Ki" and "64KiB" are 65536. A number alone counts units of
 * `plain_bytes`. */
RP_MUST_USE int rp_quantity_size(struct rp_view text, uint64_t plain_bytes,
                                 uint64_t *size_bytes_out);
/* "1Gbit/s", "100Mbps", "100MiB/s"; a number alone counts bytes a second. Never 0. */
RP_MUST_USE int rp_quantity_rate(struct rp_view text, uint64_t *bytes_per_s_out);
/* "12": a whole number. */
RP_MUST_USE int rp_quantity_count(struct rp_view text, uint64_t *count_out);
/* "-12", "010" (8), "0x1f", "0o17", "0b11", "1_000": an integer literal of Go, without spaces. Arc reads its
 * configuration by these rules, and kubectl reads YAML by them. */
RP_MUST_USE int rp_quantity_go_integer(struct rp_view text, int64_t *integer_out);
/* "0.25", "-3": any decimal number. */
RP_MUST_USE int rp_quantity_number(struct rp_view text, double *number_out);
/* "25%" or "0.25". */
RP_MUST_USE int rp_quantity_share(struct rp_view text, double *share_out);

/* "true" and "false" in either case, or "1" and "0". */
RP_MUST_USE int rp_quantity_flag(struct rp_view text, bool *flag_out);

/* The accepted forms, to follow "is not" in a message. */
#define RP_QUANTITY_DURATION_FORMS "a duration such as \"200ms\", \"5s\" or \"1m30s\" (m: minutes)"
#define RP_QUANTITY_SIZE_FORMS                                                                     \
    "a size such as \"64KiB\", \"100M\" (10^8 bytes) or \"100Mi\" (100 times 2^20)"
#define RP_QUANTITY_RATE_FORMS                                                                     \
    "a rate such as \"1Gbit/s\", \"100Mbps\" (bits) or \"100MiB/s\" (bytes)"
#define RP_QUANTITY_SHARE_FORMS "a share from 0 to 1, such as 0.25 or \"25%\""

#endif
