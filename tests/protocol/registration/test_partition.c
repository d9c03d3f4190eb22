/* Tests protocol/registration/partition.c, which parses the path of a flushed file. */
#include <stdlib.h>

#include "protocol/registration/partition.h"
#include "tests/lib/test.h"

static bool view_equals_text(struct rp_view view, const char *text)
{
    return rp_view_equal(view, rp_view_text(text));
}

TEST(path_tells_database_measurement_and_hour)
{
    struct rp_partition partition;
    ck_assert(rp_partition_parse_path(rp_view_text("iot/pump speed/2028/02/29/23/w-1.parquet"),
                                      &partition));
    ck_assert(view_equals_text(partition.database, "iot"));
    ck_assert(view_equals_text(partition.measurement, "pump speed"));
    ck_assert_int_eq(partition.time.unix_s, 1835478000);
    ck_assert_int_eq(partition.time.nsec, 0);
}

/* Arc would not produce these paths, so the files belong to another program. */
static const char *const OTHERS[] = {
    "",
    "/",
    "a.parquet",
    "db/cpu/odd.parquet",
    "db/cpu/2028/02/28/23/.parquet",
    "db/cpu/2028/02/28/23/w-1.txt",
    "db/cpu/2028/02/28/23/w-1.parquet.part",
    "db/cpu/2028/02/28/23/more/w-1.parquet",
    "db/cpu/2028/02/28/w-1.parquet",
    "db/cpu/2027/02/29/23/w-1.parquet",
    "db/cpu/2028/13/01/23/w-1.parquet",
    "db/cpu/2028/00/01/23/w-1.parquet",
    "db/cpu/2028/01/00/23/w-1.parquet",
    "db/cpu/2028/01/01/24/w-1.parquet",
    "db/cpu/2028/1/01/23/w-1.parquet",
    "db/cpu/2028/+1/01/23/w-1.parquet",
    "db/cpu/99999999999999999999/01/01/23/w-1.parquet",
    "db//2028/01/01/23/w-1.parquet",
    "_db/cpu/2028/01/01/23/w-1.parquet",
    "db/.cpu/2028/01/01/23/w-1.parquet",
    "db/cpu/2028/01/01/23/_w-1.parquet",
    "db/cpu/2028/01/01/23/w-1.parquet/",
};

TEST(other_names_are_not_understood, .end = ROWS(OTHERS))
{
    struct rp_partition partition;
    ck_assert_msg(!rp_partition_parse_path(rp_view_text(OTHERS[_i]), &partition), "row %d: %s", _i,
                  OTHERS[_i]);
}
