#include "protocol/base/error.h"
#include "protocol/maintenance/reconcile.h"
#include "protocol/membership/peers.h"
#include "protocol/observe.h"
#include "protocol/registration/forward_server.h"
#include "protocol/registration/registrar.h"
#include "protocol/replication/fetch_client.h"
#include "protocol/replication/fetch_server.h"
#include "protocol/replication/puller.h"
#include "tests/lib/test.h"
#include "tests/lib/outcome_names.h"

/* Returns a value whose `field` is NULL if the observation does not have the field. */
static struct rp_field_value value_of(struct rp_observation seen, const char *name)
{
    struct rp_field_value values[RP_OBSERVATION_FIELD_MAX];
    for (size_t at = rp_observation_values(&seen, values); at > 0; at -= 1) {
        if (strcmp(values[at - 1].field->name, name) == 0) {
            return values[at - 1];
        }
    }
    return (struct rp_field_value){.field = NULL};
}

#define ASSERT_NAME(name, wanted, ...)                                                             \
    ck_assert_msg(                                                                                 \
        rp_view_is(value_of((struct rp_observation){.kind = __VA_ARGS__}, name).text, wanted),     \
        "%s is not %s", name, wanted)

/* The table lists names by position, so a value that is inserted into an enum moves the last one. */
TEST(enumerated_values_have_the_names_of_their_enums)
{
    ASSERT_NAME("outcome", "queued", RP_SEE_ANNOUNCED, .value = RP_ANNOUNCE_QUEUED);
    ASSERT_NAME("outcome", "stopped", RP_SEE_ANNOUNCED, .value = RP_ANNOUNCE_STOPPED);
    ASSERT_NAME("source", "in_force", RP_SEE_ANNOUNCED, .value2 = RP_ANNOUNCE_IN_FORCE);
    ASSERT_NAME("outcome", "abandoned", RP_SEE_REGISTER_DONE, .value = RP_REGISTER_ABANDONED);
    ASSERT_NAME("change", "died", RP_SEE_PEER, .value = RP_PEER_DIED);
    ASSERT_NAME("orphan", "file", RP_SEE_RECONCILE_DELETE, .value = RP_RECONCILE_FILE);
    ASSERT_NAME("reason", "auth_replay", RP_SEE_REQUEST_REFUSED, .code = rp_view_text("forward"),
                .value = RP_FORWARD_REPLAY);
    for (unsigned value = 0; value < RP_PULL_OUTCOME_COUNT; value += 1) {
        ASSERT_NAME("outcome", pull_outcome_name(value), RP_SEE_PULL_END, .value = value);
    }
    static const char *const FETCH_OUTCOMES[] = {
        [RP_FETCH_OK] = "ok",
        [RP_FETCH_NOT_ON_PEER] = "not_on_peer",
        [RP_FETCH_BAD_OFFSET] = "bad_offset",
        [RP_FETCH_CHECKSUM_MISMATCH] = "checksum_mismatch",
        [RP_FETCH_FAILED] = "failed",
        [RP_FETCH_CANCELLED] = "cancelled",
    };
    for (unsigned value = 0; value <= RP_FETCH_CANCELLED; value += 1) {
        ASSERT_NAME("outcome", FETCH_OUTCOMES[value], RP_SEE_FETCH_END, .value = value);
    }
    for (unsigned value = 1; value < RP_SERVE_REFUSAL_COUNT; value += 1) {
        ASSERT_NAME("reason", serve_refusal_name(value), RP_SEE_REQUEST_REFUSED,
                    .code = rp_view_text("fetch"), .value = value);
    }
}

TEST(errors_have_names)
{
    ASSERT_NAME("error", "NOMEM", RP_SEE_APPLIED, .error = RP_ERR_NOMEM);
    ASSERT_NAME("error", "FORGOTTEN", RP_SEE_APPLIED, .error = RP_ERR_FORGOTTEN);
    ck_assert_ptr_null(value_of((struct rp_observation){.kind = RP_SEE_APPLIED}, "error").field);
}

TEST(a_value_without_a_name_remains_a_number)
{
    const struct rp_observation seen = {
        .kind = RP_SEE_FETCH_END, .error = -999, .value = UINT64_MAX};
    ck_assert_uint_eq(value_of(seen, "outcome").text.length_bytes, 0);
    ck_assert_uint_eq(value_of(seen, "outcome").number, UINT64_MAX);
    ck_assert_uint_eq(value_of(seen, "error").text.length_bytes, 0);
    ck_assert_int_eq((int64_t)value_of(seen, "error").number, -999);
}

/* A named field shares a JSON object with the keys that every line of a trace has. */
TEST(no_field_hides_a_key_of_a_trace_line_or_another_field)
{
    static const char *const KEYS[] = {"time_ns", "time_s",  "name",       "note", "mark",
                                       "kind",    "number",  "node",       "text", "code",
                                       "value",   "value2",  "settings",   "path", "sha256",
                                       "peer",    "address", "size_bytes", "lsn",  "stamp_unix_ns"};
    for (unsigned kind = 0; kind < RP_OBSERVATION_KIND_COUNT; kind += 1) {
        const struct rp_observation_field *fields = rp_observation_describe(kind)->fields;
        for (const struct rp_observation_field *field = fields; field->name != NULL; field += 1) {
            for (size_t key = 0; key < sizeof KEYS / sizeof KEYS[0]; key += 1) {
                ck_assert_msg(field->is_common || strcmp(field->name, KEYS[key]) != 0, "%s",
                              field->name);
            }
            for (const struct rp_observation_field *other = fields; other < field; other += 1) {
                ck_assert_msg(field->request != NULL || strcmp(field->name, other->name) != 0, "%s",
                              field->name);
            }
        }
    }
}
