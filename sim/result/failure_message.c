#include "sim/result/failure_message.h"

#include <stdio.h>
#include <string.h>

/* "FILE:LINE: ", as Lua puts it before a message. Without it the message is all there is. */
static const char *skip_position(const char *detail)
{
    for (const char *at = strchr(detail, ':'); at != NULL; at = strchr(at + 1, ':')) {
        size_t digits = strspn(at + 1, "0123456789");
        if (digits > 0 && strncmp(at + 1 + digits, ": ", 2) == 0) {
            return at + 1 + digits + 2;
        }
    }
    return detail;
}

bool sim_is_judgement(const char *place)
{
    return strncmp(place, "story/", 6) == 0;
}

const char *sim_judgement_said(const char *place, const char *detail)
{
    return strcmp(place, "story/check") == 0 ? skip_position(detail) : detail;
}

/* As sim/script/scheduler/script_story.c and sim/run/run_unmet.c put it together: "settle timed out: reader-1 lacks 3 files;
 * failing properties: converges; no majority ...". */
static void take_wait(const char *detail, char *text_out, size_t text_bytes)
{
    static const char late[] = " timed out: ", unmet[] = "; failing properties: ";
    const char *missing = strstr(detail, late), *held = strstr(detail, unmet);
    size_t length = missing != NULL ? (size_t)(missing - detail) + strlen(" timed out")
                    : held != NULL  ? (size_t)(held - detail)
                                    : strlen(detail);
    size_t held_length = held == NULL ? 0 : strlen(unmet) + strcspn(held + strlen(unmet), ";");
    (void)snprintf(text_out, text_bytes, "%.*s%.*s", (int)length, detail, (int)held_length,
                   held == NULL ? "" : held);
}

void sim_judgement_message(const char *place, const char *detail, char *text_out, size_t text_bytes)
{
    text_out[0] = '\0';
    if (strcmp(place, "story/check") == 0) {
        (void)snprintf(text_out, text_bytes, "%s", sim_judgement_said(place, detail));
    } else if (sim_is_judgement(place)) {
        take_wait(detail, text_out, text_bytes);
    }
}
