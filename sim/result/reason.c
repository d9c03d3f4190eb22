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

static bool violation_fails_run(const struct sim_violation *violation)
{
    return !violation->is_tolerated && !violation->is_awaited;
}

/* Ranks violations for the summary. Criteria that the user defined rank highest, even if other violations came earlier.
 * Next come the built-in properties whose violation database users would notice, the worst first. */
static int violation_priority(const struct sim_violation *violation)
{
    static const enum sim_property NOTICED[] = {SIM_PROP_CONSENSUS_SAFE,  SIM_PROP_INTACT_BYTES,
                                                SIM_PROP_NO_WRONG_DELETE, SIM_PROP_REGISTERS_ALL,
                                                SIM_PROP_CONVERGES,       SIM_PROP_NO_RESURRECTION,
                                                SIM_PROP_QUERY_COMPLETE,  SIM_PROP_ROWS_STAY};
    const int count = (int)(sizeof NOTICED / sizeof *NOTICED);
    int row = 0;
    while (row < count && strcmp(violation->property, sim_property_name(NOTICED[row])) != 0) {
        row += 1;
    }
    return sim_is_loss(violation->place)            ? 3
           : sim_limit_at(violation->place) != NULL ? 2
           : sim_is_judgement(violation->place)     ? 1
                                                    : -row;
}

/* Returns the earliest violation of the highest rank, or NULL. */
static const struct sim_violation *find_primary_violation(const struct sim_result *result)
{
    const struct sim_violation *cause = NULL;
    for (size_t i = 0; i < result->violation_count; i++) {
        const struct sim_violation *violation = &result->violations[i];
        if (violation_fails_run(violation) &&
            (cause == NULL || violation_priority(violation) > violation_priority(cause))) {
            cause = violation;
        }
    }
    return cause;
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
        append(text, "a wait timed out at %.3f s before this held: ", time_s);
    } else if (is_wait) {
        append(text, "a wait failed at %.3f s: ", time_s);
    } else if (sim_is_judgement(cause->place)) {
        append(text, "a check of the scenario failed at %.3f s: ", time_s);
    } else {
        append(text, "the property %s was violated%s%.100s at %.3f s: ", cause->property,
               cause->node[0] == '\0' ? "" : " on ", cause->node, time_s);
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
    const char *named[OTHERS_NAMED_MAX + 1] = {cause->property};
    size_t count = 1;
    for (size_t i = 0; i < result->violation_count; i++) {
        const struct sim_violation *violation = &result->violations[i];
        size_t row = 0;
        while (row < count && strcmp(named[row], violation->property) != 0) {
            row += 1;
        }
        if (row < count || !violation_fails_run(violation)) {
            continue;
        }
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
    const struct sim_violation *cause = find_primary_violation(result);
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
