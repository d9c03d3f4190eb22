/* Literals of scenarios: durations, counts, ranges and probabilities (docs/reference/scenario-api.md).
 *
 * Texts are read by protocol/base/quantity.h. Numbers cross into the world once, here: a time as whole
 * nanoseconds, a probability as a multiple of 2^-53.
 *
 * Errors of all: RP_ERR_SYNTAX (not such a literal), RP_ERR_TYPE (negative where that is not allowed,
 * out of range, not a whole number of the smallest unit, NaN). */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_SCRIPT_LITERAL_H
#define REPLISIM_SIM_SCRIPT_VALUES_SCRIPT_LITERAL_H

#include "sim/base/builder.h"
#include "sim/engine/rng.h"

/* The longest duration: 100 years, so that sums of a few never overflow. */
#define SCRIPT_DURATION_MAX_NS (INT64_C(100) * 365 * 86400 * INT64_C(1000000000))

enum script_sign { SCRIPT_UNSIGNED, SCRIPT_SIGNED };
enum script_range_kind { SCRIPT_RANGE_DURATION, SCRIPT_RANGE_SIZE, SCRIPT_RANGE_COUNT };

/* "5s", "1m30s"; without a unit it counts seconds, as a plain number does. */
RP_MUST_USE int script_literal_duration(struct rp_view text, enum script_sign sign,
                                        int64_t *duration_ns_out);
RP_MUST_USE int script_literal_seconds(double seconds, enum script_sign sign,
                                       int64_t *duration_ns_out);
/* A count, or a size in bytes, given as a number. */
RP_MUST_USE int script_literal_count(double number, uint64_t *count_out);
/* These functions return the mean time between events, which is at least a microsecond. The first reads "600/min",
 * "0.5/s" or "1/5s"; without a period it counts per second. */
RP_MUST_USE int script_literal_frequency(struct rp_view text, rp_time_ns *interval_ns_out);
RP_MUST_USE int script_literal_interval(double count, rp_time_ns period_ns,
                                        rp_time_ns *interval_ns_out);
/* "1ms..5ms", "3..7", or a single literal of the kind. Ends without a unit mean what a plain number
 * means, but then both lack it. Zero never needs a unit. */
RP_MUST_USE int script_literal_range(struct rp_view text, enum script_range_kind kind,
                                     struct sim_range *range_out);
/* Returns the end of a range that lacks a unit although the other has one, or an empty view. In "1..5ms" the first may be
 * meant as milliseconds or as seconds. */
struct rp_view script_literal_end_without_unit(struct rp_view text);
/* "-5s..5s", or a single duration of either sign. */
RP_MUST_USE int script_literal_signed_range(struct rp_view text, int64_t *low_ns_out,
                                            int64_t *high_ns_out);
RP_MUST_USE int script_literal_chance(double probability, sim_chance *chance_out);

/* Appends the shortest text that reads back as the same finite number. */
void script_literal_put_number(struct sim_builder *text, double number);

#endif
