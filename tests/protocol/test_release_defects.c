#include "protocol/release_defects.h"
#include "tests/lib/test.h"

static size_t index_of(const char *name)
{
    size_t index = 0;
    while (rp_defect_at(index) != NULL && strcmp(rp_defect_at(index)->name, name) != 0) {
        index += 1;
    }
    ck_assert_msg(rp_defect_at(index) != NULL, "%s", name);
    return index;
}

/* The versions are those of Arc's release notes. */
static const struct {
    const char *defect, *version;
    bool has_it;
    const char *fixed_in;
} VERSIONS[] = {
    {"registration-not-retried", "26.09.4", true, "27.01.1"},
    {"registration-not-retried", "26.06.3", true, "27.01.1"},
    {"registration-not-retried", "27.01.1", false, NULL},
    {"unregistered-after-restart", "26.09.4", true, "27.01.1"},
    {"file-not-in-journal", "26.09.4", false, NULL},
    {"file-not-in-journal", "27.01.1", true, NULL},
    {"last-flush-stays-behind", "27.01.1", true, NULL},
    {"writer-refuses-new-file", "27.01.1", true, NULL},
    {"last-flush-not-registered", "26.06.3", true, "26.09.3"},
    {"last-flush-not-registered", "26.09.2", true, "26.09.3"},
    {"last-flush-not-registered", "26.09.3", false, NULL},
    {"pull-not-retried", "26.06.3", true, "26.09.2"},
    {"pull-not-retried", "arc", true, "26.09.2"},
    {"pull-not-retried", "arc-26.09", false, NULL},
    {"ready-before-catch-up", "26.05.1", false, NULL},
    {"lost-file-blocks-queries", "26.05.1", false, NULL},
    {"lost-file-blocks-queries", "26.06.1", true, NULL},
    {"walk-sorts-each-page", "26.06.1", false, NULL},
    {"walk-sorts-each-page", "26.06.2", true, "27.01.1"},
    {"wal-deleted-at-start", "phase2", true, "26.09.1"},
    {"wal-deleted-at-start", "26.06.3", true, "26.09.1"},
    {"wal-deleted-at-start", "26.09.1", false, NULL},
    {"wal-replays-flushed-rows", "26.09.1", true, "26.09.3"},
    {"part-file-counts-as-present", "26.06.3", true, "26.09.3"},
    {"lost-file-blocks-queries", "phase3", false, NULL},
    {"failed-flush-not-replayed", "26.09.4", true, "27.01.1"},
    {"failed-flush-not-replayed", "27.01.1", false, NULL},
    {"missed-deletion-stays", "26.09.4", true, "27.01.1"},
    {"missed-deletion-stays", "27.01.1", false, NULL},
    {"reader-wal-doubles-rows", "26.09.4", true, "27.01.1"},
    {"reader-wal-doubles-rows", "27.01.1", false, NULL},
    {"query-gate-off", "26.05.1", true, NULL},
    {"wal-off", "27.01.1", true, NULL},
};

TEST(versions_and_their_fixes_follow_from_the_traits, .end = ROWS(VERSIONS))
{
    const struct rp_view text = rp_view_text(VERSIONS[_i].version);
    const size_t index = index_of(VERSIONS[_i].defect);
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    ck_assert(rp_release_resolve(text, &release, note));
    ck_assert(rp_defect_is_in(index, release, rp_version_parse(text)) == VERSIONS[_i].has_it);
    if (VERSIONS[_i].has_it) {
        ck_assert_pstr_eq(rp_defect_fixed_in(index, release, rp_version_parse(text)),
                          VERSIONS[_i].fixed_in);
    }
}

TEST(current_has_no_defect)
{
    for (size_t index = 0; rp_defect_at(index) != NULL; index += 1) {
        ck_assert(!rp_defect_is_in(index, RP_RELEASE_CURRENT, RP_VERSION_LAST));
    }
}
