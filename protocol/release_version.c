#include "protocol/release_version.h"

#include <stdio.h>

#define VERSION(year, month, patch) ((year)*10000 + (month)*100 + (patch))
#define LAST_PATCH                  99
#define NO_RELEASE                  RP_RELEASE_COUNT

/* Each row covers the versions after those of the row above it. */
static const struct {
    int last;
    enum rp_release release;
    const char *note; /* printed after "Arc VERSION "; NULL if this version is modelled exactly */
} VERSIONS[] = {
    {VERSION(26, 5, 0), NO_RELEASE, "has no peer replication, which came with 26.05.1"},
    {VERSION(26, 9, 1), RP_RELEASE_ARC,
     "has no model of its own. The nearest is the release arc, which is Arc just before 26.09.1."},
    {VERSION(26, 9, 4), RP_RELEASE_ARC_26_09, NULL},
    {VERSION(99, 99, LAST_PATCH), RP_RELEASE_ARC_26_09,
     "may differ from the newest model, the release arc-26.09, which is Arc 26.09.4."},
};

/* Consumes `prefix`, if that is not NUL, and one or two digits. Returns -1 if they are not there. */
static int parse_version_component(struct rp_view text, size_t *at_in_out, uint8_t prefix)
{
    size_t at = *at_in_out, digit_count = 0;
    int number = 0;
    if (prefix != '\0' && (at == text.length_bytes || text.bytes[at++] != prefix)) {
        return -1;
    }
    for (; digit_count < 2 && at < text.length_bytes; digit_count += 1, at += 1) {
        if (text.bytes[at] < '0' || text.bytes[at] > '9') {
            break;
        }
        number = number * 10 + (text.bytes[at] - '0');
    }
    if (digit_count == 0) {
        return -1;
    }
    *at_in_out = at;
    return number;
}

bool rp_release_resolve(struct rp_view text, enum rp_release *release_out,
                        char note_out[RP_RELEASE_NOTE_BYTES])
{
    note_out[0] = '\0';
    if (rp_release_parse(text, release_out)) {
        return true;
    }
    const size_t begin = text.length_bytes > 0 && text.bytes[0] == 'v';
    size_t end = begin;
    const int year = parse_version_component(text, &end, '\0');
    const int month = parse_version_component(text, &end, '.');
    const int patch = parse_version_component(text, &end, '.');
    const bool is_complete = end == text.length_bytes || text.bytes[end] == '-' ||
                             text.bytes[end] == '+' || text.bytes[end] == '_';
    if (year < 10 || month < 1 || month > 12 || !is_complete) {
        return false;
    }
    size_t row = 0;
    while (VERSIONS[row].last < VERSION(year, month, patch < 0 ? LAST_PATCH : patch)) {
        row += 1;
    }
    if (VERSIONS[row].note != NULL) {
        (void)snprintf(note_out, RP_RELEASE_NOTE_BYTES, "Arc %.*s %s", (int)(end - begin),
                       (const char *)text.bytes + begin, VERSIONS[row].note);
    }
    if (VERSIONS[row].release == NO_RELEASE) {
        return false;
    }
    *release_out = VERSIONS[row].release;
    return true;
}
