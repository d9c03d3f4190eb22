#include "sim/base/release_facts.h"

#include "protocol/release_defects.h"
#include "protocol/release_description.h"
#include "protocol/release_version.h"
#include "protocol/stop_budget.h"
#include "sim/base/failure.h"

/* Returns NULL unless the release is a preview. */
static json_t *preview_of(enum rp_release release)
{
    const struct rp_release_description *described = rp_release_describe(release);
    const char *version = described->versions.last, *commit = described->versions.preview_commit;
    if (commit == NULL) {
        return NULL;
    }
    json_t *text = json_sprintf("The model of Arc %s is a preview. It follows commit %s of Arc's "
                                "development branch, and the released version may differ.",
                                version, commit);
    return json_pack("{ss ss ss so}", "release", described->name, "version", version, "commit",
                     commit, "text", text);
}

json_t *sim_release_previews(uint32_t releases)
{
    json_t *previews = json_array();
    RP_FOR_EACH_RELEASE (release) {
        json_t *preview = (releases >> release & 1) != 0 ? preview_of(release) : NULL;
        if (preview != NULL) {
            json_array_append_new(previews, preview);
        }
    }
    return previews;
}

bool sim_release_check_wire(enum rp_release release, struct sim_builder *reason_out)
{
    const struct rp_release_description *described = rp_release_describe(release);
    return described->versions.preview_commit == NULL ||
           sim_fail(reason_out,
                    "the release %s can only be simulated, because the wire protocol of Arc %s "
                    "was not settled at commit %s, which its model follows",
                    described->name, described->versions.last, described->versions.preview_commit);
}

static json_t *facts_of(enum rp_release release)
{
    const struct rp_release_description *described = rp_release_describe(release);
    const struct rp_traits *traits = &described->traits;
    const struct {
        const char *name;
        bool is_true;
    } flags[] = {
        {"is_arc", release != RP_RELEASE_CURRENT},
        {"honours_server_host", described->honours_server_host},
        {"refuses_unknown_roles", traits->unknown_role == RP_UNKNOWN_ROLE_REFUSED},
        {"all_nodes_vote", traits->suffrage == RP_SUFFRAGE_EVERYBODY},
        {"only_writers_vote", traits->suffrage == RP_SUFFRAGE_WRITERS},
        {"manages_votes", rp_release_manages_votes(traits)},
        {"empty_volume_votes", traits->member_identity == RP_MEMBER_IS_NODE_ID},
        {"uses_pre_vote", traits->candidacy != RP_CANDIDACY_AT_ONCE},
        {"verifies_files", traits->presence == RP_PRESENT_VERIFIED},
        {"hashes_unknown_copies", traits->copy_journal == RP_COPY_JOURNAL_HASHES},
        {"hands_over_files", traits->stop_order == RP_STOP_DRAINS_FIRST},
        {"retries_registrations", traits->registration != RP_REGISTER_ONCE},
        {"recovers_flushes", traits->flush_recovery != RP_FLUSH_RECOVERY_NONE ||
                                 traits->registration == RP_REGISTER_FROM_JOURNAL},
        {"merges_atomically", traits->merges != RP_MERGES_UNKNOWN},
        {"stages_compaction", rp_release_can_stage(traits)},
        {"divides_shutdown_timeout", traits->stop_time == RP_STOP_TIME_DIVIDED},
        {"has_failover_switch", traits->failover != RP_FAILOVER_AT_HEALTH_CHECK},
        {"rescans", traits->rescan == RP_RESCAN_INTERVAL},
        {"renews_idle_connections", traits->forward_idle == RP_FORWARD_IDLE_RENEWED},
    };
    json_t *facts = json_pack(
        "{ss ss* ss* ss* so* si}", "name", described->name, "first_version",
        described->versions.first, "version",
        described->versions.approximation == NULL ? described->versions.last : NULL,
        "preview_commit", described->versions.preview_commit, "preview", preview_of(release),
        "stop_delay_s", (int)(rp_stop_budget_of(traits, 0).delay_ns / RP_NS_PER_S));
    for (size_t row = 0; row < sizeof flags / sizeof flags[0]; row++) {
        json_object_set_new(facts, flags[row].name, json_boolean(flags[row].is_true));
    }
    return facts;
}

json_t *sim_release_facts(void)
{
    json_t *releases = json_object();
    RP_FOR_EACH_RELEASE (release) {
        json_object_set_new(releases, rp_release_name(release), facts_of(release));
    }
    return releases;
}

json_t *sim_release_history(struct rp_view text)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    if (!rp_release_resolve(text, &release, note) || release == RP_RELEASE_CURRENT) {
        return json_false();
    }
    const char *last = rp_release_describe(release)->versions.last;
    const bool is_name = rp_version_parse(text) == RP_VERSION_LAST;
    json_t *rows = json_array();
    const struct rp_arc_version *row;
    for (size_t index = 0; last != NULL && (row = rp_arc_version_at(index)) != NULL; index++) {
        if (rp_version_parse(rp_view_text(row->name)) <=
            rp_version_parse(is_name ? rp_view_text(last) : text)) {
            json_array_append_new(rows,
                                  json_pack("{ss sb}", "name", row->name, "refuses_predecessors",
                                            row->refuses_predecessors));
        }
    }
    return rows;
}

json_t *sim_release_ingest_facts(struct rp_view text)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    if (!rp_release_resolve(text, &release, note)) {
        return NULL;
    }
    const struct rp_ingest_rules *rules = rp_release_ingest(release, rp_version_parse(text));
    return json_pack(
        "{sb sb sb sb sb sb sb sb sb sb sb sb}", "has_buffer", rules->has_buffer, "keeps_wal_local",
        rules->keeps_wal_local, "has_ack_mode", rules->has_ack_mode, "wal_recovers",
        rules->wal_recovers, "replays_flushed_rows", rules->replays_flushed_rows,
        "registers_last_flush", rules->registers_last_flush, "honours_shutdown_timeout",
        rules->honours_shutdown_timeout, "has_ready_write", rules->has_ready_write,
        "has_ready_read", rules->has_ready_read, "guards_metrics", rules->guards_metrics,
        "fences_writes", rules->fences_writes, "precedes_query_gate",
        rp_version_precedes(rp_version_parse(text), RP_FEATURE_QUERY_GATE));
}

/* Returns NULL unless the version is that of a preview. */
static const char *preview_commit_of(const char *version)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    return version != NULL && rp_release_resolve(rp_view_text(version), &release, note)
               ? rp_release_describe(release)->versions.preview_commit
               : NULL;
}

json_t *sim_release_defects(struct rp_view text)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    if (!rp_release_resolve(text, &release, note)) {
        return NULL;
    }
    const rp_version version = rp_version_parse(text);
    const struct rp_defect *defect;
    json_t *defects = json_array();
    for (size_t index = 0; (defect = rp_defect_at(index)) != NULL; index++) {
        if (rp_defect_is_in(index, release, version)) {
            const char *fixed_in = rp_defect_fixed_in(index, release, version);
            json_array_append_new(defects,
                                  json_pack("{ss ss ss ss ss* ss*}", "name", defect->name, "text",
                                            defect->text, "scenario", defect->scenario, "explains",
                                            defect->explains, "fixed_in", fixed_in,
                                            "fixed_in_preview", preview_commit_of(fixed_in)));
        }
    }
    return defects;
}
