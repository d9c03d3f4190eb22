/* Event sequences in which a node ignores its configuration, or leaves out work that it owes. */
#include "protocol/base/error.h"
#include "protocol/maintenance/reconcile.h"
#include "tests/sim/checkers/bad_story.h"

#define SECONDS(count) ((count)*RP_NS_PER_S)

static struct rp_config *config_of(struct sim_world *world, int pod)
{
    return &world->pods[pod].config;
}

/* ---- asks-every-peer -------------------------------------------------------------------------- */

static void failed_at_the_origin_alone(struct sim_world *world)
{
    story_fail_at_writer(world, story_flushed(world, "db/cpu/a"), RP_FETCH_NOT_ON_PEER, 1);
}

static void wrong_sender_asked_first_again(struct sim_world *world)
{
    story_fail_at_writer(world, story_flushed(world, "db/cpu/a"), RP_FETCH_CHECKSUM_MISMATCH, 2);
}

/* ---- stays-off -------------------------------------------------------------------------------- */

static void pulled_without_replication(struct sim_world *world)
{
    config_of(world, READER)->is_replication_enabled = false;
    story_announce(world, READER, story_flushed(world, "db/cpu/a"));
}

static void walked_without_catchup(struct sim_world *world)
{
    config_of(world, READER)->is_replication_catchup_enabled = false;
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 0, 0);
}

static void rescanned_without_catchup(struct sim_world *world)
{
    config_of(world, READER)->is_replication_catchup_enabled = false;
    fake_see_value(world, READER, RP_SEE_RESCAN, 0, 0);
}

static void scrubbed_without_an_interval(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    config_of(world, READER)->scrub_interval_ns = 0;
    fake_see_file(world, READER, RP_SEE_PRESENT, file, 0, FAKE_LENGTH_BYTES);
}

static void reconciled_while_disabled(struct sim_world *world)
{
    fake_see_value(world, WRITER, RP_SEE_RECONCILE_BEGIN, 1, 0);
}

static void stray_deleted(struct sim_world *world)
{
    world->pods[WRITER].release = RP_RELEASE_ARC;
    SIM_CHECK_PORT.disable(world->checks, SIM_PROP_RECONCILE_CONSERVATIVE);
    fake_see_file(world, WRITER, RP_SEE_RECONCILE_DELETE, fake_version(world, "db/cpu/a"),
                  RP_RECONCILE_FILE, 0);
}

static void gated_without_a_gate(struct sim_world *world)
{
    world->pods[READER].node.is_gated = true;
    SIM_CHECK_PORT.query(world->pods[READER].checked);
}

static void handover_without_a_timeout(struct sim_world *world)
{
    config_of(world, WRITER)->shutdown_timeout_ns = 0;
    fake_see_value(world, WRITER, RP_SEE_HANDOVER_BEGIN, SECONDS(25), 0);
}

static void handover_without_replication(struct sim_world *world)
{
    config_of(world, WRITER)->is_replication_enabled = false;
    fake_see_value(world, WRITER, RP_SEE_HANDOVER_END, 0, 1);
}

static void flush_refused_without_a_timeout(struct sim_world *world)
{
    SIM_CHECK_PORT.flush_refused(world->pods[WRITER].checked, RP_ERR_NO_LEADER);
}

/* ---- stays-deleted ---------------------------------------------------------------------------- */

/* Another release has run, so the repetition of the very same command is not judged. */
static void deleted_file_recovered(struct sim_world *world)
{
    world->pods[OTHER].release = RP_RELEASE_ARC_26_09;
    story_crash(world, OTHER);
    fake_life_begins(world, OTHER);
    SIM_CHECK_PORT.disable(world->checks, SIM_PROP_MANIFEST_AGREEMENT);
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    fake_delete(world, "db/cpu/a");
    fake_see_file(world, WRITER, RP_SEE_FLUSH_QUEUED, file, 1, 0);
    fake_commit(world, file);
}

/* ---- Keys that set a time or a gate ----------------------------------------------------------- */

static void flush_refused_early(struct sim_world *world)
{
    config_of(world, WRITER)->flush_leader_timeout_ns = SECONDS(30);
    fake_pass(world, SECONDS(20));
    SIM_CHECK_PORT.flush_refused(world->pods[WRITER].checked, RP_ERR_NO_LEADER);
}

static void query_admitted_before_readiness(struct sim_world *world)
{
    config_of(world, READER)->is_query_gate_on_catchup = true;
    SIM_CHECK_PORT.query(world->pods[READER].checked);
}

static void query_refused_while_ready(struct sim_world *world)
{
    story_become_ready(world, READER);
    config_of(world, READER)->is_query_gate_on_catchup = true;
    gated_without_a_gate(world);
}

static void peer_unhealthy_early(struct sim_world *world)
{
    struct rp_peer *peer = story_list_peer(world, READER, "reader-2");
    peer->has_heartbeat = true;
    peer->last_heartbeat_ns = world->now_ns;
    fake_pass(world, SECONDS(20));
    fake_see(world, READER,
             &(struct rp_observation){
                 .kind = RP_SEE_PEER, .peer_id = peer->id, .value = RP_PEER_FAILED});
}

static void listing_without_end(struct sim_world *world)
{
    config_of(world, WRITER)->is_reconciliation_enabled = true;
    fake_see_value(world, WRITER, RP_SEE_RECONCILE_BEGIN, 1, 0);
    fake_pass(world, SECONDS(302));
    fake_see_value(world, WRITER, RP_SEE_RECONCILE_LISTED, 0, 1);
}

/* ---- Work that is left out -------------------------------------------------------------------- */

static const struct fake_file *damage_a_copy(struct sim_world *world)
{
    const struct fake_file *other = story_flushed(world, "db/cpu/a");
    const struct fake_file *file = story_flushed(world, "db/cpu/b");
    for (int pod = READER; pod <= OTHER; pod += 1) {
        story_pull(world, pod, other);
        story_pull(world, pod, file);
    }
    story_all_ready(world);
    config_of(world, READER)->scrub_interval_ns = SECONDS(10);
    ck_assert_int_eq(
        sim_store_damage(world->pods[READER].store, file->version.path, SIM_STORE_FLIP), 0);
    return other;
}

static void scrub_stalls(struct sim_world *world)
{
    (void)damage_a_copy(world);
    fake_pass(world, SECONDS(60));
    story_rest(world);
}

static void scrub_skips_a_file(struct sim_world *world)
{
    const struct fake_file *other = damage_a_copy(world);
    for (int pass = 0; pass < 7; pass += 1) {
        fake_see_file(world, READER, RP_SEE_PRESENT, other, 0, FAKE_LENGTH_BYTES);
    }
    story_rest(world);
}

static void departed_peer_awaited(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_first_attempt(world, READER, file);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", 1);
    world->pods[READER].node.odd_id = "writer-1";
    world->pods[READER].node.odd_state = RP_PEER_LEAVING;
    fake_see(world, READER,
             &(struct rp_observation){.kind = RP_SEE_PEER,
                                      .peer_id = rp_view_text("writer-1"),
                                      .code = rp_view_text("leaving"),
                                      .value = RP_PEER_REPORTED});
    fake_pass(world, SECONDS(3));
    fake_see_peer(world, READER, RP_SEE_FETCH_END, file, "writer-1", RP_FETCH_FAILED);
}

static void resumed_after_a_refused_write(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_first_attempt(world, READER, file);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", 1);
    story_ack(world, READER, file, "", true);
    story_stage(world, READER, file, 100);
    fake_see(world, READER,
             &(struct rp_observation){.kind = RP_SEE_STORE_FAILED, .error = RP_ERR_NO_SPACE});
    story_fetch_end(world, READER, file, RP_FETCH_FAILED, 100);
    fake_pass(world, RP_BACKOFF_FIRST_NS);
    story_attempt(world, READER, file, 2);
    fake_see(world, READER,
             &(struct rp_observation){.kind = RP_SEE_DIAL,
                                      .path = file->version.path,
                                      .peer_id = rp_view_text("writer-1"),
                                      .value = 2,
                                      .value2 = 100});
}

static void stopped_without_a_leave_notice(struct sim_world *world)
{
    story_list_peer(world, READER, "writer-1")->is_reached = true;
    fake_see_value(world, READER, RP_SEE_HANDOVER_END, 0, 0);
    story_stop(world, READER, 0);
}

/* ---- A failed allocation excuses no later work ------------------------------------------------ */

static void lack_memory_briefly(struct sim_world *world)
{
    fake_pass(world, SECONDS(1));
    world->pods[READER].lacked_memory_ns = world->now_ns;
    fake_pass(world, SECONDS(1));
}

static void skipped_a_peer_after_lack_of_memory(struct sim_world *world)
{
    lack_memory_briefly(world);
    failed_at_the_origin_alone(world);
}

static void no_leave_notice_after_lack_of_memory(struct sim_world *world)
{
    lack_memory_briefly(world);
    stopped_without_a_leave_notice(world);
}

static void endless_rescans_after_lack_of_memory(struct sim_world *world)
{
    lack_memory_briefly(world);
    story_pull(world, READER, story_flushed(world, "db/cpu/a"));
    for (int count = 0; count < 3; count += 1) {
        rescanned_without_catchup(world);
        fake_pass(world, RP_RESCAN_FIRST_NS);
    }
}

static void no_rescan_after_lack_of_memory(struct sim_world *world)
{
    story_become_ready(world, READER);
    lack_memory_briefly(world);
    world->pods[READER].node.inspection.is_rescan_due = true;
    fake_see_file(world, READER, RP_SEE_ANNOUNCED, story_flushed(world, "db/cpu/a"),
                  RP_ANNOUNCE_DROPPED, 0);
    for (int count = 0; count < 5; count += 1) {
        fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
        fake_pass(world, SECONDS(1));
    }
}

static void slow_handover_after_lack_of_memory(struct sim_world *world)
{
    story_all_ready(world);
    story_list_peer(world, READER, "writer-1")->is_reached = true;
    world->pods[READER].node.inspection.has_leader = true;
    world->voters = (struct sim_recover_log){.voter_count = 1, .up_count = 1};
    lack_memory_briefly(world);
    fake_see_value(world, READER, RP_SEE_STOP_BEGIN, 0, 0);
    fake_see_value(world, READER, RP_SEE_HANDOVER_BEGIN, SECONDS(25), 0);
    for (int count = 0; count < 20; count += 1) {
        fake_see_value(world, READER, RP_SEE_SIGNED, 0, 0);
        fake_pass(world, SECONDS(1));
    }
}

static void role_stays_vacant(struct sim_world *world)
{
    world->pods[OTHER].role = "compactor";
    story_all_ready(world);
    story_rest(world);
    fake_pass(world, SECONDS(21));
    story_rest(world);
}

static void vote_stays_with_an_absent_node(struct sim_world *world)
{
    config_of(world, WRITER)->voter_max = 3;
    world->voters = (struct sim_recover_log){.voter_count = 3, .up_count = 2, .down_count = 1};
    story_all_ready(world);
    fake_pass(world, SECONDS(20));
    story_rest(world);
}

static void flush_refused_while_idle(struct sim_world *world)
{
    story_all_ready(world);
    fake_pass(world, SECONDS(1));
    SIM_CHECK_PORT.flush_refused(world->pods[WRITER].checked, RP_ERR_FULL);
}

static void flush_refused_beside_a_partial_file(struct sim_world *world)
{
    story_all_ready(world);
    fake_pass(world, SECONDS(1));
    story_pull(world, READER, story_flushed(world, "db/cpu/a"));
    fake_pass(world, SECONDS(2));
    world->pods[READER].node.has_tally = true;
    world->pods[READER].node.tally.kept_count = 1;
    SIM_CHECK_PORT.flush_refused(world->pods[READER].checked, RP_ERR_NO_SPACE);
}

static void dropped_file_not_looked_for(struct sim_world *world)
{
    story_all_ready(world);
    fake_see_file(world, READER, RP_SEE_ANNOUNCED, story_flushed(world, "db/cpu/a"),
                  RP_ANNOUNCE_DROPPED, 0);
    fake_pass(world, SECONDS(3));
    fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
}

static void orphan_overlooked(struct sim_world *world)
{
    config_of(world, WRITER)->is_reconciliation_enabled = true;
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    ck_assert_int_eq(sim_store_remove(world->pods[WRITER].store, file->version.path), 0);
    fake_pass(world, SECONDS(1));
    struct rp_reconcile_report report = {.number = 3, .began_ns = world->now_ns, .entry_count = 1};
    fake_see(world, WRITER,
             &(struct rp_observation){.kind = RP_SEE_RECONCILE_LISTED, .report = &report});
}

static void stop_waits_beside_a_healthy_peer(struct sim_world *world)
{
    story_all_ready(world);
    story_list_peer(world, READER, "reader-2")->is_reached = true;
    world->pods[READER].node.inspection.has_leader = true;
    fake_see_value(world, READER, RP_SEE_HANDOVER_BEGIN, SECONDS(25), 0);
    for (int second = 0; second < 10; second += 1) {
        fake_pass(world, SECONDS(1));
        fake_see_value(world, READER, RP_SEE_SIGNED, 0, 0);
    }
}

static void peer_listed_at_another_address(struct sim_world *world)
{
    static char address[] = "elsewhere:9100";
    config_of(world, OTHER)->advertise_addr = address;
    story_list_peer(world, READER, "reader-2")->is_reached = true;
    story_all_ready(world);
    story_rest(world);
}

const struct bad_story bad_of_config[] = {
    {"failed at the origin alone", SIM_PROP_ASKS_EVERY_PEER, failed_at_the_origin_alone},
    {"wrong sender asked first again", SIM_PROP_ASKS_EVERY_PEER, wrong_sender_asked_first_again},
    {"pulled without replication", SIM_PROP_STAYS_OFF, pulled_without_replication},
    {"walked without catch-up", SIM_PROP_STAYS_OFF, walked_without_catchup},
    {"rescanned without catch-up", SIM_PROP_STAYS_OFF, rescanned_without_catchup},
    {"scrubbed without an interval", SIM_PROP_STAYS_OFF, scrubbed_without_an_interval},
    {"reconciled while disabled", SIM_PROP_STAYS_OFF, reconciled_while_disabled},
    {"stray deleted", SIM_PROP_STAYS_OFF, stray_deleted},
    {"gated without a gate", SIM_PROP_STAYS_OFF, gated_without_a_gate},
    {"handover without a timeout", SIM_PROP_STAYS_OFF, handover_without_a_timeout},
    {"handover without replication", SIM_PROP_STAYS_OFF, handover_without_replication},
    {"flush refused without a timeout", SIM_PROP_STAYS_OFF, flush_refused_without_a_timeout},
    {"deleted file recovered", SIM_PROP_STAYS_DELETED, deleted_file_recovered},
    {"flush refused early", SIM_PROP_TIMEOUTS_AS_CONFIGURED, flush_refused_early},
    {"query admitted before readiness", SIM_PROP_QUERY_COMPLETE, query_admitted_before_readiness},
    {"query refused while ready", SIM_PROP_STAYS_READY, query_refused_while_ready},
    {"peer unhealthy early", SIM_PROP_TIMEOUTS_AS_CONFIGURED, peer_unhealthy_early},
    {"listing without end", SIM_PROP_EVERY_WAIT_BOUNDED, listing_without_end},
    {"scrub stalls", SIM_PROP_INTACT_BYTES, scrub_stalls},
    {"scrub skips a file", SIM_PROP_INTACT_BYTES, scrub_skips_a_file},
    {"departed peer awaited", SIM_PROP_EVERY_WAIT_BOUNDED, departed_peer_awaited},
    {"resumed after a refused write", SIM_PROP_STAGING_DISCIPLINE, resumed_after_a_refused_write},
    {"stopped without a leave notice", SIM_PROP_LISTS_MEMBERS, stopped_without_a_leave_notice},
    {"peer skipped, memory back", SIM_PROP_ASKS_EVERY_PEER, skipped_a_peer_after_lack_of_memory},
    {"no leave notice, memory back", SIM_PROP_LISTS_MEMBERS, no_leave_notice_after_lack_of_memory},
    {"endless rescans, memory back", SIM_PROP_STAYS_OFF, endless_rescans_after_lack_of_memory},
    {"no rescan, memory back", SIM_PROP_CONVERGES, no_rescan_after_lack_of_memory},
    {"slow handover, memory back", SIM_PROP_STOPS_IN_TIME, slow_handover_after_lack_of_memory},
    {"role stays vacant", SIM_PROP_FAILS_OVER, role_stays_vacant},
    {"vote stays with an absent node", SIM_PROP_KEEPS_MAJORITY, vote_stays_with_an_absent_node},
    {"flush refused while idle", SIM_PROP_STAYS_AVAILABLE, flush_refused_while_idle},
    {"flush refused beside a partial file", SIM_PROP_STAYS_AVAILABLE,
     flush_refused_beside_a_partial_file},
    {"dropped file not looked for", SIM_PROP_CONVERGES, dropped_file_not_looked_for},
    {"orphan overlooked", SIM_PROP_RECONCILE_CONSERVATIVE, orphan_overlooked},
    {"stop waits beside a healthy peer", SIM_PROP_STOPS_IN_TIME, stop_waits_beside_a_healthy_peer},
    {"peer listed at another address", SIM_PROP_LISTS_MEMBERS, peer_listed_at_another_address},
};
const size_t bad_of_config_count = sizeof bad_of_config / sizeof bad_of_config[0];
