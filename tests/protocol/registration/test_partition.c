/* protocol/registration/partition.c: what the name of a flushed file tells of it */
#include <check.h>
#include <stdlib.h>

#include "protocol/registration/partition.h"

#define ROWS(table) (int)(sizeof(table) / sizeof((table)[0]))

static bool is_text(struct rp_view view, const char *text)
{
    return rp_view_equal(view, rp_view_text(text));
}

START_TEST(path_tells_database_measurement_and_hour)
{
    struct rp_partition partition;
    ck_assert(
        rp_partition_of(rp_view_text("iot/pump speed/2028/02/29/23/w-1.parquet"), &partition));
    ck_assert(is_text(partition.database, "iot"));
    ck_assert(is_text(partition.measurement, "pump speed"));
    ck_assert_int_eq(partition.time.unix_s, 1835478000);
    ck_assert_int_eq(partition.time.nsec, 0);
}
END_TEST

/* Whatever the database would not have named like that belongs to somebody else. */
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

START_TEST(other_names_are_not_understood)
{
    struct rp_partition partition;
    ck_assert_msg(!rp_partition_of(rp_view_text(OTHERS[_i]), &partition), "row %d: %s", _i,
                  OTHERS[_i]);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("partition");
    TCase *tc = tcase_create("names");
    tcase_add_test(tc, path_tells_database_measurement_and_hour);
    tcase_add_loop_test(tc, other_names_are_not_understood, 0, ROWS(OTHERS));
    suite_add_tcase(suite, tc);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed_count = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed_count == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
