#include "sim/result/reason.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#include "sim/result/expect.h"
#include "sim/result/failure_message.h"

#define QUOTE_BYTES_MAX  300
#define OTHERS_NAMED_MAX 5

/* sim/cluster/recover_note.c begins its explanation of why no leader can be elected with these words. */
#define NO_LEADER "no leader can "

__attribute__((format(printf, 2, 3))) static void append(char *text, const char *format, ...)
{
    size_t used = strlen(text);
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text + used, SIM_REASON_BYTES - used, format, arguments);
    va_end(arguments);
}

/* Appends `quote` up to the first character that occurs in `stops`, without its final period. A long quote is truncated
 * at a character boundary. */
static void append_excerpt(char *text, const char *quote, const char *stops)
{
    size_t length = strcspn(quote, stops);
    bool is_cut = length > QUOTE_BYTES_MAX;
    length = is_cut ? QUOTE_BYTES_MAX : length;
    while (length > 0 &&
           (((unsigned char)quote[length] & 0xC0) == 0x80 || quote[length - 1] == '.')) {
        length -= 1;
    }
    append(text, "%.*s%s", (int)length, quote, is_cut ? " [...]" : "");
}

/* Orders violations by rank. Within a rank, the criteria that the user defined come first. Less is worse. */
static int violation_order(const struct sim_violation *violation)
{
    const int within_rank = sim_is_loss(violation->place)            ? 0
                            : sim_limit_at(violation->place) != NULL ? 1
                            : sim_is_judgement(violation->place)     ? 2
                                                                     : 3;
    return 4 * (int)sim_violation_rank(violation->property, violation->place) + within_rank;
}

static bool is_named(const char *const *named, const char *property)
{
    while (*named != NULL && strcmp(*named, property) != 0) {
        named += 1;
    }
    return *named != NULL;
}

/* Returns the earliest of the worst violations that fail the run, or NULL. It skips the properties in `named`, which
 * ends with NULL. */
static const struct sim_violation *find_worst_violation(const struct sim_result *result,
                                                        const char *const *named)
{
    const struct sim_violation *worst = NULL;
    for (size_t i = 0; i < result->violation_count; i++) {
        const struct sim_violation *violation = &result->violations[i];
        if (!violation->is_tolerated && !violation->is_awaited &&
            !is_named(named, violation->property) &&
            (worst == NULL || violation_order(violation) < violation_order(worst))) {
            worst = violation;
        }
    }
    return worst;
}

const char *sim_result_no_leader(const struct sim_result *result)
{
    for (size_t i = 0; i < result->violation_count; i++) {
        const char *found = strstr(result->violations[i].detail, "; " NO_LEADER);
        if (found != NULL && strcmp(result->violations[i].property, "liveness") == 0) {
            return found + 2;
        }
    }
    for (size_t i = 0; i < result->unrecoverable_count; i++) {
        if (strcmp(result->unrecoverable[i].what, "leader") == 0) {
            return result->unrecoverable[i].reason;
        }
    }
    return NULL;
}

/* Appends a note about lost files or a missing leader, which are reported even if the run passed. Returns false if
 * there is nothing to report. */
static bool append_lost_files_and_no_leader(const struct sim_result *result, char *text)
{
    const char *no_leader = sim_result_no_leader(result);
    if (result->lost_count > 0) {
        append(text, "%" PRIu64 " file%s lost%s", result->lost_count,
               result->lost_count == 1 ? " was" : "s were", no_leader != NULL ? " and " : "");
    }
    if (no_leader != NULL) {
        const char *colon = strstr(no_leader, ": ");
        append(text, "the cluster has no leader (");
        append_excerpt(text, colon != NULL ? colon + 2 : no_leader, ";\n");
        append(text, ")");
    }
    return result->lost_count > 0 || no_leader != NULL;
}

static void append_primary_violation(const struct sim_violation *cause, char *text)
{
    double time_s = (double)cause->time_ns / 1e9;
    bool is_wait = strcmp(cause->property, "liveness") == 0;
    bool is_rollout = is_wait && strstr(cause->detail, "the rollout of ") == cause->detail;
    if (sim_limit_at(cause->place) != NULL) {
        append(text, "a limit was exceeded: ");
    } else if (sim_is_unseen(cause->place)) {
        append(text, "the scenario ");
    } else if (is_wait && strcmp(cause->place, "story/limit") == 0) {
        append(text, "the scenario ran out of time: ");
    } else if (is_wait && !is_rollout && strstr(cause->detail, " timed out") == NULL) {
        append(text, "a wait timed out at %.3f s, waiting until: ", time_s);
    } else if (is_wait) {
        append(text, "a wait failed at %.3f s: ", time_s);
    } else if (sim_is_judgement(cause->place)) {
        append(text, "a check of the scenario failed at %.3f s: ", time_s);
    } else {
        append(text, "the property %s was violated%s%.100s at %.3f s%s: ", cause->property,
               cause->node[0] == '\0' ? "" : " on ", cause->pod != NULL ? cause->pod : cause->node,
               time_s, cause->is_in_final_checks ? ", in the final checks" : "");
    }
    append_excerpt(text, sim_judgement_said(cause->place, cause->detail), is_wait ? ";\n" : "\n");
    const char *pod = is_rollout ? strstr(cause->detail, "; pod ") : NULL;
    if (pod != NULL) { /* also name the pod that blocks the rollout */
        append(text, "; ");
        append_excerpt(text, pod + 2, ";\n");
    }
}

static void append_other_violations(const struct sim_result *result,
                                    const struct sim_violation *cause, char *text)
{
    const char *named[OTHERS_NAMED_MAX + 2] = {cause->property};
    size_t count = 1;
    for (const struct sim_violation *violation;
         (violation = find_worst_violation(result, named)) != NULL;) {
        if (count > OTHERS_NAMED_MAX) {
            append(text, " and more");
            break;
        }
        append(text, "%s%s", count == 1 ? " Also violated: " : ", ", violation->property);
        named[count++] = violation->property;
    }
    append(text, "%s", count > 1 ? "." : "");
}

static void explain_failure(const struct sim_result *result, const struct sim_violation *cause,
                            char *text)
{
    bool has_damage = append_lost_files_and_no_leader(result, text);
    if (sim_is_loss(cause->place)) {
        append(text, ". The %sfile is gone because ", result->lost_count == 1 ? "" : "first ");
        append_excerpt(text, result->lost[0].reason, "\n");
    } else {
        append(text, "%s", has_damage ? ", and " : "");
        append_primary_violation(cause, text);
    }
    append(text, ".");
    append_other_violations(result, cause, text);
}

static void explain_pass(const struct sim_result *result, char *text)
{
    const char *awaited = NULL;
    bool has_tolerated = false;
    for (size_t i = 0; i < result->violation_count; i++) {
        awaited = result->violations[i].is_awaited ? result->violations[i].property : awaited;
        has_tolerated = has_tolerated || result->violations[i].is_tolerated;
    }
    if (append_lost_files_and_no_leader(result, text)) {
        append(text, ", which does not fail the run by itself%s.",
               result->lost_count > 0 ? " (--no-loss makes a loss fail it)" : "");
    }
    if (awaited != NULL) {
        append(text, "%sThe run passes because the scenario expects the violation of %s.",
               text[0] == '\0' ? "" : " ", awaited);
    } else if (has_tolerated) {
        append(text,
               "%sThe run passes because the scenario accepts the known defects of its release.",
               text[0] == '\0' ? "" : " ");
    }
}

void sim_result_reason(const struct sim_result *result, char text_out[SIM_REASON_BYTES])
{
    const struct sim_violation *cause = find_worst_violation(result, (const char *[]){NULL});
    text_out[0] = '\0';
    if (result->verdict == SIM_VERDICT_ERROR || result->verdict == SIM_VERDICT_INCONCLUSIVE) {
        append(text_out, "the run ended without a verdict: ");
        append_excerpt(text_out, result->error != NULL ? result->error : "", "\n");
        append(text_out, ".");
    } else if (result->verdict == SIM_VERDICT_FAIL && cause != NULL) {
        explain_failure(result, cause, text_out);
    } else {
        explain_pass(result, text_out);
    }
    if (text_out[0] >= 'a' && text_out[0] <= 'z') {
        text_out[0] = (char)(text_out[0] - 'a' + 'A');
    }
}
