#include "protocol/release_version.h"

#include <stdio.h>

#include "protocol/base/panic.h"
#include "protocol/release_description.h"

#define LAST_PATCH 99

/* docs/reference/arc-models.md gives the source of each row. */
static const struct rp_arc_version VERSIONS[] = {
    {.name = "26.05.1"},
    {"26.06.1", .refuses_predecessors = true, .added_features = RP_FEATURE_QUERY_GATE},
    {"26.06.2", .refuses_predecessors = true, .added_features = RP_FEATURE_PAGED_WALK},
    {.name = "26.06.3"},
    {"26.09.1", .refuses_predecessors = true, .added_features = RP_FEATURE_RAFT_HANDSHAKE},
    {"26.09.2", .refuses_predecessors = true},
    {.name = "26.09.3"},
    {.name = "26.09.4"},
    {.name = "27.01.1"},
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

/* Returns a number that orders versions, or -1 if the text is not a version. `digits_out` gets the version without its
 * prefix and suffix. */
static int parse_version(struct rp_view text, struct rp_view *digits_out)
{
    const size_t begin = text.length_bytes > 0 && text.bytes[0] == 'v';
    size_t end = begin;
    const int year = parse_version_component(text, &end, '\0');
    const int month = parse_version_component(text, &end, '.');
    const int patch = parse_version_component(text, &end, '.');
    const bool is_complete = end == text.length_bytes || text.bytes[end] == '-' ||
                             text.bytes[end] == '+' || text.bytes[end] == '_';
    if (year < 10 || month < 1 || month > 12 || !is_complete) {
        return -1;
    }
    *digits_out = rp_view_make(text.bytes + begin, end - begin);
    return year * 10000 + month * 100 + (patch < 0 ? LAST_PATCH : patch);
}

static int version_number(const char *version)
{
    RP_ASSERT(version != NULL);
    struct rp_view digits;
    return parse_version(rp_view_text(version), &digits);
}

#define NOTE(format, ...)                                                                          \
    (void)snprintf(note_out, RP_RELEASE_NOTE_BYTES, "Arc %.*s " format, (int)digits.length_bytes,  \
                   (const char *)digits.bytes, __VA_ARGS__)

bool rp_release_resolve(struct rp_view text, enum rp_release *release_out,
                        char note_out[RP_RELEASE_NOTE_BYTES])
{
    struct rp_view digits;
    const int version = parse_version(text, &digits);
    note_out[0] = '\0';
    if (version < 0) {
        return rp_release_parse(text, release_out);
    }
    const struct rp_release_description *found = NULL, *next = NULL;
    RP_FOR_EACH_RELEASE (release) {
        const struct rp_release_description *row = rp_release_describe(release);
        if (row->versions.first != NULL && version_number(row->versions.first) <= version) {
            found = row;
            *release_out = release;
        } else if (row->versions.first != NULL && next == NULL) {
            next = row;
        }
    }
    if (found == NULL) {
        RP_ASSERT(next != NULL);
        NOTE("has no peer replication, which came with %s", next->versions.first);
    } else if (found->versions.approximation != NULL) {
        NOTE("has no model of its own. The nearest is the release %s, which is Arc %s.",
             found->name, found->versions.approximation);
    } else if (version > version_number(found->versions.last)) {
        NOTE("may differ from what is simulated: the release %s, which models Arc %s. Later "
             "changes are not simulated.",
             found->name, found->versions.last);
    } else if (found->versions.first_exact != NULL &&
               version < version_number(found->versions.first_exact)) {
        NOTE("has defects of replication that %s fixed. They are not simulated: the release %s "
             "replicates as Arc %s does.",
             found->versions.first_exact, found->name, found->versions.last);
    }
    return found != NULL;
}

rp_version rp_version_parse(struct rp_view text)
{
    struct rp_view digits;
    const int version = parse_version(text, &digits);
    return version < 0 ? RP_VERSION_LAST : (rp_version)version;
}

const struct rp_ingest_rules *rp_release_ingest(enum rp_release release, rp_version version)
{
    const struct rp_ingest_rules *rules = rp_release_describe(release)->ingest;
    while (rules[1].since != NULL &&
           (version == RP_VERSION_LAST || (int)version >= version_number(rules[1].since))) {
        rules += 1;
    }
    return rules;
}

const struct rp_arc_version *rp_arc_version_at(size_t index)
{
    return index < sizeof VERSIONS / sizeof VERSIONS[0] ? &VERSIONS[index] : NULL;
}

bool rp_version_precedes(rp_version version, unsigned features)
{
    for (size_t index = 0; version != RP_VERSION_LAST && rp_arc_version_at(index) != NULL;
         index++) {
        if ((VERSIONS[index].added_features & features) != 0 &&
            (int)version < version_number(VERSIONS[index].name)) {
            return true;
        }
    }
    return false;
}

void rp_version_limit_traits(rp_version version, struct rp_traits *traits)
{
    if (rp_version_precedes(version, RP_FEATURE_PAGED_WALK)) {
        traits->walk_pages = RP_WALK_FULL_COPY;
        traits->walk_sorts = RP_WALK_SORTS_NEVER;
    }
    if (rp_version_precedes(version, RP_FEATURE_RAFT_HANDSHAKE)) {
        traits->handshake_limit_ms = 0;
        traits->stalled_port = RP_STALLED_PORT_OPEN;
    }
}
