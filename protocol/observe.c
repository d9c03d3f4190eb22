#include "protocol/observe.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"

/* The fields of RP_OBSERVATION_TABLE. */
/* clang-format off */
#define FIELD(member, text, ...) {.name = (text), .offset = offsetof(struct rp_observation, member), __VA_ARGS__}
#define TEXT(member, name)       FIELD(member, name, .type = RP_FIELD_TEXT)
#define SIGNED(member, name)     FIELD(member, name, .type = RP_FIELD_SIGNED)
#define OPTIONAL(member, name)   FIELD(member, name, .type = RP_FIELD_SIGNED, .is_optional = true)
#define FLAG(member, name)       FIELD(member, name, .type = RP_FIELD_FLAG)
#define ENUM(member, name, list) ENUM_FOR(NULL, member, name, list)
#define ENUM_FOR(code, member, name, list) \
    FIELD(member, name, .type = RP_FIELD_ENUM, .values = (list), .request = (code))
#define NUMBER_FOR(code, member, name) FIELD(member, name, .type = RP_FIELD_NUMBER, .request = (code))
#define VALUE(name)  NUMBER_FOR(NULL, value, name)
#define VALUE2(name) NUMBER_FOR(NULL, value2, name)
#define CODE(name)   TEXT(code, name)
#define NONE    {0}
#define ERROR   FIELD(error, "error", .type = RP_FIELD_ERROR)
#define PATH    FIELD(path, "path", .is_common = true)
#define PEER    FIELD(peer_id, "peer", .is_common = true)
#define ADDRESS FIELD(peer_address, "address", .is_common = true)
#define STAMP   FIELD(stamp_unix_ns, "stamp_unix_ns", .type = RP_FIELD_SIGNED, .is_common = true, .is_optional = true)
#define VERSION PATH, FIELD(sha256, "sha256", .is_common = true), \
    FIELD(size_bytes, "size_bytes", .type = RP_FIELD_SIGNED, .is_common = true), \
    FIELD(lsn, "lsn", .type = RP_FIELD_NUMBER, .is_common = true, .is_optional = true)
#define ENTRY   VERSION, TEXT(peer_id, "origin"), VALUE("index")
#define ORPHAN  ENUM(value, "orphan", "entry file")
#define REQUEST CODE("request"), PEER, PATH, TEXT(sha256, "nonce"), SIGNED(value, "signed_unix_s"), \
    NUMBER_FOR("fetch", value2, "offset")
#define DESCRIPTION(kind, name, about, ...) {name, about, {__VA_ARGS__}},
/* clang-format on */

static const struct rp_observation_description DESCRIPTIONS[] = {RP_OBSERVATION_TABLE(DESCRIPTION)};

const char *rp_observation_name(enum rp_observation_kind kind)
{
    return (unsigned)kind < RP_OBSERVATION_KIND_COUNT ? DESCRIPTIONS[kind].name : "unknown";
}

const struct rp_observation_description *rp_observation_describe(enum rp_observation_kind kind)
{
    RP_ASSERT((unsigned)kind < RP_OBSERVATION_KIND_COUNT);
    return &DESCRIPTIONS[kind];
}

static struct rp_view error_name(int error)
{
#define ERROR_NAME(name, value, text) [-(value)] = #name,
    static const char *const NAMES[] = {RP_ERROR_TABLE(ERROR_NAME)};
    const bool is_known = error < 0 && error > -(int)(sizeof NAMES / sizeof NAMES[0]);
    return rp_view_text(is_known ? NAMES[-error] + strlen("RP_ERR_") : NULL);
}

/* Returns an empty text if there are too few words. */
static struct rp_view word_at(const char *words, uint64_t index)
{
    for (; index > 0 && *words != '\0'; words += 1) {
        index -= *words == ' ';
    }
    return rp_view_make(words, strcspn(words, " "));
}

/* Returns false if the observation does not have the field. */
static bool read_value(const struct rp_observation *observation, struct rp_field_value *value)
{
    const struct rp_observation_field *field = value->field;
    const char *member = (const char *)observation + field->offset;
    if (field->type == RP_FIELD_TEXT) {
        memcpy(&value->text, member, sizeof value->text);
        return value->text.length_bytes > 0;
    }
    if (field->type == RP_FIELD_ERROR) {
        value->text = error_name(observation->error);
        value->number = (uint64_t)(int64_t)observation->error;
        return observation->error != 0;
    }
    memcpy(&value->number, member, sizeof value->number);
    if (field->type == RP_FIELD_ENUM) {
        value->text = word_at(field->values, value->number);
    }
    return value->number != 0 || !field->is_optional;
}

size_t rp_observation_values(const struct rp_observation *observation,
                             struct rp_field_value values_out[RP_OBSERVATION_FIELD_MAX])
{
    size_t count = 0;
    const struct rp_observation_field *field = rp_observation_describe(observation->kind)->fields;
    for (; field->name != NULL; field += 1) {
        RP_ASSERT(count < RP_OBSERVATION_FIELD_MAX);
        values_out[count] = (struct rp_field_value){.field = field};
        count += (field->request == NULL || rp_view_is(observation->code, field->request)) &&
                 read_value(observation, &values_out[count]);
    }
    return count;
}
