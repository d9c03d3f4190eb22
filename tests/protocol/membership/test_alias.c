/* Tests of protocol/membership/alias.c. */
#include "protocol/membership/alias.h"
#include "tests/lib/test.h"

#include <stdlib.h>
#include <string.h>

TEST(alias_is_the_name_and_the_end_of_the_raft_id)
{
    char text[RP_ALIAS_BYTES_MAX];
    struct rp_view alias =
        rp_alias_of(rp_view_text("reader-2"), UINT64_C(0x123456780f3a09c1), text);
    ck_assert(rp_view_equal(alias, rp_view_text("reader-2~0f3a09c1")));
}

/* An alias has room for 123 two-byte UTF-8 characters of the name. The first byte of the next
 * character would fit too, but must be dropped. */
TEST(long_name_is_cut_between_characters)
{
    char name[400], text[RP_ALIAS_BYTES_MAX];
    for (size_t at = 0; at < sizeof name; at += 2) {
        name[at] = '\xc3';
        name[at + 1] = '\xa4';
    }
    struct rp_view alias = rp_alias_of(rp_view_make(name, sizeof name), 1, text);
    ck_assert_uint_eq(alias.length_bytes, 255);
    ck_assert_mem_eq(alias.bytes, name, 246);
    ck_assert_mem_eq(alias.bytes + 246, "~00000001", 9);
}

/* An alias matches only the whole name, or the part of a long name that an alias keeps. */
TEST(alias_is_of_its_name_alone)
{
    struct rp_view alias = rp_view_text("reader-2~0f3a09c1");
    ck_assert(rp_alias_is_of(alias, rp_view_text("reader-2")));
    ck_assert(!rp_alias_is_of(alias, rp_view_text("reader-3")));
    ck_assert(!rp_alias_is_of(alias, rp_view_text("reader-")));
    ck_assert(!rp_alias_is_of(alias, rp_view_text("")));
    ck_assert(!rp_alias_is_of(rp_view_text("reader-2-0f3a09c1"), rp_view_text("reader-2")));

    char letters[400], text[RP_ALIAS_BYTES_MAX];
    memset(letters, 'n', sizeof letters);
    struct rp_view name = rp_view_make(letters, sizeof letters);
    ck_assert(rp_alias_is_of(rp_alias_of(name, 7, text), name));
}
