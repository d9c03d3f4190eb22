/* What older releases do and `current` does not: each story of tests/sim/stories runs under both, and
 * tells them apart by what is violated. */
#include <stdio.h>
#include <string.h>

#include "protocol/release_description.h"
#include "sim/result/property.h"
#include "sim/script/script.h"
#include "tests/lib/releases.h"
#include "tests/lib/test.h"

struct story_row {
    const char *story, *words; /* key=value, separated by blanks */
    const char *property;      /* that the row is about; an older release may break others too */
    bool is_broken;
};

static const struct story_row rows[] = {
    /* behaviour.md 5.1: a valid fetch before the WAL stream began. */
    {"early_fetch", "release=phase3", "memory-safe", true},
    {"early_fetch", "release=arc", "memory-safe", false},
    {"early_fetch", "release=current", "memory-safe", false},
    /* The first release would accept any path. */
    {"long_name", "release=phase2", "scenario-check", false},
    /* behaviour.md 12.1: no second look at what was registered again within the grace. */
    {"paths", "story=again_in_grace release=arc shortcuts=true", "no-wrong-delete", true},
    {"paths", "story=again_in_grace release=arc-26.09", "no-wrong-delete", false},
    {"paths", "story=again_in_grace release=current", "no-wrong-delete", false},
    /* behaviour.md 12.1: older releases keep their copies; a full queue forgets deletions. */
    {"many_deletes", "release=phase3", "no-resurrection", true},
    {"many_deletes", "release=arc", "no-resurrection", true},
    {"many_deletes", "files=900 release=arc", "no-resurrection", false},
    {"many_deletes", "release=arc-26.09", "no-resurrection", false},
    {"many_deletes", "release=current", "no-resurrection", false},
    /* behaviour.md 13.4: the ingest buffer is flushed when the registrar is gone, or before. */
    {"stop_ingesting", "release=arc", "registers-all", true},
    {"stop_ingesting", "release=arc-26.09", "registers-all", false},
    {"stop_ingesting", "release=current", "registers-all", false},
    /* It serves peers until the end, and nobody waits for them. */
    {"stop_ingesting", "release=arc-26.09", "cancel-stops-work", true},
    {"stop_ingesting", "release=arc-26.09", "no-leaks", true},
    {"stop_ingesting", "release=arc-26.09", "last-copy", true},
    /* behaviour.md 7.9, 13.4: a stop waits for every worker, and no transfer hears of it. */
    {"stop_pulling", "release=arc", "stops-in-time", true},
    {"stop_pulling", "release=arc-26.09", "stops-in-time", false},
    {"stop_pulling", "release=current", "stops-in-time", false},
    /* wire.md 6: the deadline is lost with the ack, and a worker hangs until the connection dies. */
    {"stalled_body", "release=phase3", "every-wait-bounded", true},
    {"stalled_body", "release=arc", "every-wait-bounded", true},
    {"stalled_body", "release=current", "every-wait-bounded", false},
    /* wire.md 5.3: a replayed goodbye takes a living node out of the cluster. */
    {"old_goodbye", "release=phase3", "scenario-check", true},
    {"old_goodbye", "release=arc", "scenario-check", true},
    {"old_goodbye", "release=current", "scenario-check", false},
    /* behaviour.md 13.1, 13.2: standing alone, and refusing to start. */
    {"no_part", "release=arc", "scenario-check", false},
    {"no_part", "release=current", "scenario-check", false},
    {"no_part", "licensed=false release=current", "scenario-check", false},
    {"join_words", "release=phase3", "scenario-check", false},
    {"join_words", "release=arc", "scenario-check", false},
    {"join_words", "release=arc-26.09", "scenario-check", false},
    {"join_words", "release=current", "scenario-check", false},
    /* wire.md 8.9: signed refusals differ in time and MAC, and are alike. */
    {"join_words", "release=arc-26.09", "uniform-refusal", false},
    {"refused_words", "release=current", "scenario-check", false},
    /* behaviour.md 1.2: the origin of a rewritten file. */
    {"rewritten", "release=arc", "scenario-check", true},
    {"rewritten", "release=arc-26.09", "scenario-check", false},
    {"rewritten", "release=current", "scenario-check", false},
    /* behaviour.md 1.9: with staged compaction, the manifest refuses a stale rewrite. */
    {"outbox", "case=stale_rewrite_is_refused", "merge-is-current", false},
    {"outbox", "case=stale_rewrite_is_refused", "scenario-check", false},
    {"outbox", "case=journal_keeps_base_of_rewrite", "scenario-check", false},
    {"outbox", "case=rewrite_before_log_replay", "merge-is-current", false},
    {"outbox", "case=rewrite_before_log_replay", "scenario-check", false},
    {"outbox", "case=slow_rewrite_keeps_newer_version", "scenario-check", false},
    {"outbox", "case=rewrite_awaits_registration", "scenario-check", false},
    {"outbox", "case=listed_file_counts_as_registered", "registers-all", false},
    /* behaviour.md 12.2: staged copies have reserved names, and count as copies after the commit. */
    {"staged_compaction", "case=staged_name_is_reserved", "scenario-check", false},
    {"staged_compaction", "case=staged_copy_has_the_rows", "rows-stay", true},
    {"staged_compaction", "case=staged_copy_has_the_rows", "last-copy", false},
    /* behaviour.md 2: a barrier that always times out prevents registration, but leaks nothing on the leader. */
    {"endless_barriers", "release=arc-27.01", "registers-all", true},
    {"endless_barriers", "release=arc-27.01", "no-leaks", false},
    /* Set-up ends although periodic rescans never pause. */
    {"endless_rescans", "release=arc-27.01", "scenario-check", false},
    /* behaviour.md 15.2: more than five nodes vote. */
    {"seven_writers", "release=arc", "scenario-check", false},
    {"seven_writers", "release=arc-26.09", "scenario-check", false},
    /* behaviour.md 12.3: a node that lost its files deletes their entries, or pulls them first. */
    {"lost_files_reconciled", "release=arc", "scenario-check", true},
    {"lost_files_reconciled", "release=arc-26.09", "scenario-check", false},
    {"lost_files_reconciled", "release=arc-26.09 catchup=false", "scenario-check", true},
    {"lost_files_reconciled", "release=current", "scenario-check", false},
    {"side_by_side", "release=current", "scenario-check", false},
};

static void run_row(const struct story_row *row, struct script_outcome *outcome)
{
    char path[512];
    char copy[512];
    const char *sets[16];
    size_t set_count = 0;
    (void)snprintf(path, sizeof path, REPLISIM_SOURCE_DIR "/tests/sim/stories/%s.lua", row->story);
    (void)snprintf(copy, sizeof copy, "%s", row->words);
    char *rest = copy;
    for (char *word; (word = strtok_r(rest, " ", &rest)) != NULL;) {
        sets[set_count++] = word;
    }
    struct script_options options;
    memset(&options, 0, sizeof options);
    options.path = path;
    options.sets = sets;
    options.set_count = set_count;
    options.seed = 1;
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_msg(outcome->end == SCRIPT_END_PASS || outcome->end == SCRIPT_END_FAIL, "%s: %s",
                  row->story, outcome->error);
}

static bool is_violated(const struct sim_result *result, const char *property)
{
    for (size_t index = 0; index < result->violation_count; index += 1) {
        if (strcmp(result->violations[index].property, property) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_same_run(const struct story_row *left, const struct story_row *right)
{
    return strcmp(left->story, right->story) == 0 && strcmp(left->words, right->words) == 0;
}

/* One story, two releases, one property that tells them apart; `current` holds all of them.
 * The first row of a run also checks the later rows of that run. */
TEST(release_does_what_its_traits_say, .end = ROWS(rows))
{
    const struct story_row *row = &rows[_i];
    for (const struct story_row *earlier = rows; earlier < row; earlier++) {
        if (is_same_run(earlier, row)) {
            return;
        }
    }
    struct script_outcome outcome;
    run_row(row, &outcome);
    for (const struct story_row *same = row; same < rows + ROWS(rows); same++) {
        if (is_same_run(same, row)) {
            bool is_seen = is_violated(outcome.result, same->property);
            ck_assert_msg(is_seen == same->is_broken, "%s %s: %s was%s violated", row->story,
                          row->words, same->property, is_seen ? "" : " not");
        }
    }
    if (strstr(row->words, "release=current") != NULL) {
        const struct sim_result *result = outcome.result;
        ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s: %s: %s", row->story,
                      result->violation_count == 0 ? "" : result->violations[0].property,
                      result->violation_count == 0 ? "" : result->violations[0].detail);
    }
    script_outcome_clear(&outcome);
}

/* A misspelt name in a description would otherwise have no effect. */
TEST(descriptions_name_existing_properties_and_keys)
{
    RP_FOR_EACH_RELEASE (release) {
        const struct rp_release_description *described = rp_release_describe(release);
        enum rp_release parsed = RP_RELEASE_COUNT;
        ck_assert(rp_release_parse(rp_view_text(described->name), &parsed) && parsed == release);
        for (const struct rp_known_defect *row = described->defects;
             row != NULL && row->property != NULL; row++) {
            enum sim_property property;
            ck_assert_msg(sim_property_parse(rp_view_text(row->property), &property), "%s",
                          row->property);
        }
        for (const struct rp_key_use *row = described->keys; row->prefix != NULL; row++) {
            size_t index = 0;
            while (index < rp_config_key_count() &&
                   strncmp(rp_config_key_at(index)->name, row->prefix, strlen(row->prefix)) != 0) {
                index += 1;
            }
            ck_assert_msg(index < rp_config_key_count(), "%s", row->prefix);
        }
    }
}

static bool has_source(enum rp_release release, const char *property)
{
    const struct rp_known_defect *row = rp_release_describe(release)->defects;
    while (row->property != NULL && strcmp(row->property, property) != 0) {
        row++;
    }
    return row->source != NULL;
}

/* The newest release inherits no defect unseen: each one was found in Arc's source, or traced to its fix. */
TEST(defects_of_the_newest_release_have_a_source)
{
    const enum rp_release newest = (enum rp_release)(test_release_count() - 2);
    char missing[2048] = "";
    for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT; property++) {
        const char *name = sim_property_name(property);
        const bool is_known =
            rp_release_defect(newest, name) != NULL || rp_release_defect(newest - 1, name) != NULL;
        if (is_known && !has_source(newest, name)) {
            const size_t length = strlen(missing);
            (void)snprintf(missing + length, sizeof missing - length, " %s", name);
        }
    }
    ck_assert_msg(missing[0] == '\0', "no row with a source:%s", missing);
}

TEST(range_names_consecutive_releases_of_arc)
{
    const uint32_t all_of_arc = (1U << (test_release_count() - 1)) - 1;
    const struct {
        const char *text;
        uint32_t bits;
    } ranges[] = {
        {"arc", 1U << RP_RELEASE_ARC},
        {"current", 1U << RP_RELEASE_CURRENT},
        {"phase2..", all_of_arc},
        {"arc-26.09..", all_of_arc >> RP_RELEASE_ARC_26_09 << RP_RELEASE_ARC_26_09},
        {"arc..arc", 1U << RP_RELEASE_ARC},
        {"phase3..arc-26.09",
         1U << RP_RELEASE_PHASE3 | 1U << RP_RELEASE_ARC | 1U << RP_RELEASE_ARC_26_09},
        {"arc..phase3", 0},
        {"arc..current", 0},
        {"current..", 0},
        {"..arc", 0},
        {"arc...", 0},
        {"arc..ark", 0},
        {"..", 0},
        {"", 0},
    };
    for (int row = 0; row < ROWS(ranges); row++) {
        ck_assert_msg(rp_release_parse_range(rp_view_text(ranges[row].text)) == ranges[row].bits,
                      "%s", ranges[row].text);
    }
}

/* What the cluster owes at the moment a wait ends in vain stands behind the scenario's own words. */
TEST(wait_in_vain_names_what_is_owed)
{
    static const struct story_row row = {"wait_in_vain", "", "liveness", true};
    struct script_outcome outcome;
    run_row(&row, &outcome);
    ck_assert_uint_ge(outcome.result->violation_count, 1);
    ck_assert_str_eq(outcome.result->violations[0].detail,
                     "the moon; failing properties: converges");
    script_outcome_clear(&outcome);
}
