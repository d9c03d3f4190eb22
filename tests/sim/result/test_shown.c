/* `expect = { violates = ... }` is what a story shows a defect of an older release with: it passes where
 * the defect is, with every seed, and the same story passes as `current` without expecting anything. */
#include <stdio.h>
#include <string.h>

#include "sim/script/script.h"
#include "tests/lib/test.h"

#define SEEDS 3

struct row {
    const char *story, *release, *violates; /* violates: "" for nothing */
    bool passes;
};

static const struct row rows[] = {
    /* A settle that ends in vain names what does not hold. */
    {"same_size", "arc", "converges", true},
    {"same_size", "arc", "intact-bytes", true},
    {"same_size", "arc", "liveness", true},
    {"same_size", "arc", "manifest-agreement", false},
    {"same_size", "arc", "", false},
    {"same_size", "current", "", true},
    /* What follows from a listed defect is listed. */
    {"stalled", "arc", "every-wait-bounded", true},
    {"stalled", "phase3", "every-wait-bounded", true},
    {"stalled", "phase2", "every-wait-bounded", true},
    {"stalled", "current", "", true},
    {"no_hash", "arc", "manifest-clean", true},
    {"no_hash", "current", "", true},
    {"fetch_for_forward", "arc", "mac-binds-all", true},
    /* Heartbeats without a MAC: those that members made are no violation. */
    {"kept_healthy", "phase3", "auth-before-effect", true},
    {"told_dead", "phase3", "auth-before-effect", true},
    {"told_dead", "phase2", "auth-before-effect", true},
    {"kept_healthy", "arc", "auth-before-effect", false},
    {"kept_healthy", "current", "", true},
    /* A goodbye is of the life that signed it. */
    {"late_goodbye", "arc", "mac-binds-all", true},
    {"late_goodbye", "phase3", "mac-binds-all", true},
    {"late_goodbye", "arc", "query-complete", false},
    {"late_goodbye", "current", "", true},
    {"restarts", "arc", "mac-binds-all", false},
    {"restarts", "current", "", true},
    /* Two registered names that are one file. */
    {"two_names", "arc", "path-confined", true},
    {"two_names_turned", "arc", "path-confined", true},
    {"two_odd_names", "phase3", "path-confined", true},
    {"two_names", "current", "", true},
    {"odd_name", "arc", "path-confined", false},
    {"heard_again", "phase3", "auth-before-effect", false},
};

static void run_row(const struct row *row, uint64_t seed, struct script_outcome *outcome)
{
    char texts[3][64];
    (void)snprintf(texts[0], sizeof texts[0], "story=%s", row->story);
    (void)snprintf(texts[1], sizeof texts[1], "release=%s", row->release);
    (void)snprintf(texts[2], sizeof texts[2], "violates=%s", row->violates);
    const char *sets[] = {texts[0], texts[1], texts[2]};
    struct script_options options;
    memset(&options, 0, sizeof options);
    options.path = REPLISIM_SOURCE_DIR "/tests/sim/stories/shown.lua";
    options.sets = sets;
    options.set_count = ROWS(sets);
    options.seed = seed;
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
}

/* The first violation that failed the run, for the message. */
static const char *why(const struct sim_result *result)
{
    for (size_t index = 0; result != NULL && index < result->violation_count; index += 1) {
        if (!result->violations[index].is_tolerated) {
            return result->violations[index].property;
        }
    }
    return "";
}

TEST(story_shows_its_defect, .end = ROWS(rows))
{
    const struct row *row = &rows[_i];
    for (uint64_t seed = 1; seed <= SEEDS; seed += 1) {
        struct script_outcome outcome;
        run_row(row, seed, &outcome);
        enum script_end end = row->passes ? SCRIPT_END_PASS : SCRIPT_END_FAIL;
        ck_assert_msg(outcome.end == end, "%s of %s, expecting '%s', seed %d: ended as %d: %s %s",
                      row->story, row->release, row->violates, (int)seed, (int)outcome.end,
                      outcome.error, why(outcome.result));
        script_outcome_clear(&outcome);
    }
}

/* Now and then the closing's restart drops a node of phase 3 from the others' lists. That is not the story's fault. */
TEST(defect_that_the_closing_shows_fails_no_story)
{
    static const struct row row = {"overflow", "phase3", "converges", true};
    bool is_shown = false;
    for (uint64_t seed = 1; seed <= 100 && !is_shown; seed += 1) {
        struct script_outcome outcome;
        run_row(&row, seed, &outcome);
        ck_assert_msg(outcome.end == SCRIPT_END_PASS, "seed %d: %s", (int)seed,
                      why(outcome.result));
        for (size_t index = 0; index < outcome.result->violation_count; index += 1) {
            const char *property = outcome.result->violations[index].property;
            is_shown = is_shown || strcmp(property, "lists-members") == 0;
        }
        script_outcome_clear(&outcome);
    }
    ck_assert_msg(is_shown, "no seed made the closing show a defect");
}
