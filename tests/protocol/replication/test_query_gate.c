/* The count of refused queries, and their lines in the log (behaviour.md 11). */
#include <stdlib.h>

#include "protocol/replication/query_gate.h"
#include "tests/lib/test.h"

/* Reads refused at these milliseconds; the count never goes back, and a line is due a second after
 * the last line, not after the last refusal. */
TEST(every_refusal_counts_and_a_second_has_one_line)
{
    static const struct {
        rp_time_ns at_ms;
        bool is_logged;
    } ROWS[] = {{0, true}, {1, false}, {999, false}, {1000, true}, {1999, false}, {2500, true}};
    struct rp_query_gate gate;
    rp_query_gate_init(&gate);
    for (size_t row = 0; row < sizeof ROWS / sizeof ROWS[0]; row += 1) {
        bool is_logged = rp_query_gate_refuse(&gate, ROWS[row].at_ms * RP_NS_PER_MS);
        ck_assert_msg(is_logged == ROWS[row].is_logged, "at %llu ms",
                      (unsigned long long)ROWS[row].at_ms);
        ck_assert_uint_eq(gate.refused_count, row + 1);
    }
}
