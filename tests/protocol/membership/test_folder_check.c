/* Tests protocol/membership/folder_check.c, which decides whether a data folder belongs to the cluster being joined. */
#include <stdlib.h>

#include "protocol/membership/folder_check.h"
#include "tests/lib/test.h"

#define PATIENCE_NS (3 * RP_NS_PER_S)

static void add_member_record(struct rp_folder_check *check, uint64_t index, const char *version,
                              bool is_applied)
{
    const struct rp_folder_node_record seen = {.index = index,
                                               .raft_id = 100 + index,
                                               .address = rp_view_text("10.0.0.1:9100"),
                                               .version = rp_view_text(version),
                                               .is_applied = is_applied};
    rp_folder_check_add_node_record(check, &seen);
}

TEST(claim_names_the_id_and_the_latest_members)
{
    struct rp_folder_check check = {0};
    char text[RP_FOLDER_VERSION_BYTES];
    uint64_t sum = 0;
    for (uint64_t index = 1; index <= 9; index += 1) {
        add_member_record(&check, index, "replisim 00000000000000ab", false);
    }
    const struct rp_data_folder_identity claim =
        rp_folder_identity_parse(rp_folder_check_version(&check, UINT64_MAX, 7, text));
    for (size_t row = 0; row < RP_FOLDER_MEMBER_MAX - 1; row += 1) {
        sum += claim.raft_ids[row];
    }
    ck_assert_uint_eq(claim.cluster_id, 0xab);
    ck_assert_uint_eq(claim.session, UINT64_MAX);
    ck_assert_uint_eq(claim.recorded_index, 7);
    ck_assert_uint_eq(sum, 106 + 107 + 108 + 109);
}

static const char *const OTHER_VERSIONS[] = {
    "", "replisim", "replisim 12", "replisim 00000000000000xy", "26.09.4 000000000000000ab"};

TEST(other_versions_claim_nothing, .end = ROWS(OTHER_VERSIONS))
{
    ck_assert_uint_eq(rp_folder_identity_parse(rp_view_text(OTHER_VERSIONS[_i])).cluster_id, 0);
}

/* The cluster id comes from the latest applied member record. A leader may have stored an id that
 * was never committed, and a snapshot delivers its records in any order. */
TEST(latest_applied_id_counts)
{
    struct rp_folder_check check = {0};
    add_member_record(&check, 9, "replisim 0000000000000001", false);
    add_member_record(&check, 7, "replisim 0000000000000002", true);
    add_member_record(&check, 5, "replisim 0000000000000003", true);
    add_member_record(&check, 8, "replisim", true);
    rp_folder_generate_cluster_id(&check, 1, 1);
    ck_assert_uint_eq(rp_folder_check_id(&check), 2);
}

TEST(later_cluster_has_the_higher_id)
{
    const int64_t now_ns = INT64_C(1775923200) * (int64_t)RP_NS_PER_S;
    struct rp_folder_check upgraded = {0};
    struct rp_folder_check earlier = {0};
    struct rp_folder_check later = {0};
    add_member_record(&upgraded, 1, "replisim", true);
    rp_folder_generate_cluster_id(&upgraded, now_ns + (int64_t)RP_NS_PER_S, UINT64_MAX);
    rp_folder_generate_cluster_id(&earlier, now_ns, UINT64_MAX);
    rp_folder_generate_cluster_id(&later, now_ns + (int64_t)RP_NS_PER_MS, 1);
    ck_assert_uint_lt(rp_folder_check_id(&upgraded), rp_folder_check_id(&earlier));
    ck_assert_uint_lt(rp_folder_check_id(&earlier), rp_folder_check_id(&later));
    ck_assert(rp_folder_ids_conflict(rp_folder_check_id(&earlier), rp_folder_check_id(&later)));
    ck_assert(!rp_folder_ids_conflict(rp_folder_check_id(&upgraded), rp_folder_check_id(&later)));
}

static const struct {
    enum rp_folder_verdict verdict;
    bool is_active, is_final;
} VERDICTS[] = {
    {RP_FOLDER_UNRELATED, false, false}, {RP_FOLDER_FOREIGN, true, false},
    {RP_FOLDER_FOREIGN, false, true},    {RP_FOLDER_IN_USE, true, true},
    {RP_FOLDER_REPLACED, true, true},    {RP_FOLDER_OUTDATED, false, false},
};

static bool verdict_refuses_folder(struct rp_folder_check *check, int row, rp_time_ns now_ns)
{
    return rp_folder_check_apply_verdict(check, VERDICTS[row].verdict, VERDICTS[row].is_active,
                                         now_ns, PATIENCE_NS);
}

TEST(only_a_lasting_final_verdict_refuses, .end = ROWS(VERDICTS))
{
    struct rp_folder_check check = {.has_met_original = true};
    for (rp_time_ns now_ns = 0; now_ns < PATIENCE_NS; now_ns += PATIENCE_NS / 4) {
        ck_assert(!verdict_refuses_folder(&check, _i, now_ns));
    }
    ck_assert(!verdict_refuses_folder(&check, _i, PATIENCE_NS - 1));
    ck_assert(verdict_refuses_folder(&check, _i, PATIENCE_NS) == VERDICTS[_i].is_final);
    rp_folder_check_clear(&check);
    ck_assert(!verdict_refuses_folder(&check, _i, PATIENCE_NS + 1));
}

/* A peer that thaws reports a process as running whose last messages it has only just read. */
TEST(gap_between_reports_of_a_duplicate_does_not_refuse)
{
    struct rp_folder_check check = {0};
    const int in_use = 3;
    ck_assert(!verdict_refuses_folder(&check, in_use, 0));
    ck_assert(!verdict_refuses_folder(&check, in_use, 3 * PATIENCE_NS));
    ck_assert(!verdict_refuses_folder(&check, in_use, 3 * PATIENCE_NS + PATIENCE_NS / 3));
    ck_assert(!verdict_refuses_folder(&check, in_use, 3 * PATIENCE_NS + 60 * RP_NS_PER_S));
}

TEST(reports_of_other_peers_must_outlast_late_messages)
{
    struct rp_folder_check check = {0};
    const rp_time_ns second_ns = RP_NS_PER_S;
    for (unsigned second = 0; second <= 23; second += 1) {
        ck_assert(rp_folder_check_apply_verdict(&check, RP_FOLDER_IN_USE, true, second * second_ns,
                                                3 * second_ns) == (second == 23));
    }
}

TEST(admitted_node_without_a_log_names_members)
{
    struct rp_folder_check check = {0};
    char text[RP_FOLDER_VERSION_BYTES];
    rp_folder_check_add_admitting_member(&check, 7);
    const struct rp_data_folder_identity claim =
        rp_folder_identity_parse(rp_folder_check_version(&check, 1, 0, text));
    ck_assert_uint_eq(claim.session, 1);
    ck_assert_uint_eq(claim.raft_ids[0], 7);
}

TEST(one_silent_round_does_not_undo_a_verdict)
{
    struct rp_folder_check check = {0};
    ck_assert(!verdict_refuses_folder(&check, 0, 0));
    for (int round = 0; round < 4; round += 1) {
        ck_assert(!check.is_cleared);
        rp_folder_check_round_ended(&check);
    }
    ck_assert(check.is_cleared);
}
