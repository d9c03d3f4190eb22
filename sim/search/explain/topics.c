#include "sim/search/explain/topics.h"

#include "protocol/replication/fetch_client.h"
#include "protocol/replication/puller.h"
#include "sim/result/property.h"

/* ---- Properties --------------------------------------------------------------------------------- */

/* The topics of each property. A property that is not listed has only TOPIC_FILES. */
static const unsigned properties[SIM_PROPERTY_COUNT] = {
    [SIM_PROP_MANIFEST_AGREEMENT] = TOPIC_FILES | TOPIC_CONSENSUS,
    [SIM_PROP_APPLY_DETERMINISTIC] = TOPIC_CONSENSUS,
    [SIM_PROP_ALL_OR_NOTHING] = TOPIC_CONSENSUS,
    [SIM_PROP_CALLBACK_ORDER] = TOPIC_FILES | TOPIC_CONSENSUS,
    [SIM_PROP_WALK_COMPLETE] = TOPIC_CATCH_UP,
    [SIM_PROP_QUERY_COMPLETE] = TOPIC_CATCH_UP,
    [SIM_PROP_CRASH_DURABLE] = TOPIC_FILES | TOPIC_CATCH_UP,
    [SIM_PROP_AUTH_BEFORE_EFFECT] = TOPIC_REQUESTS,
    [SIM_PROP_MAC_BINDS_ALL] = TOPIC_REQUESTS,
    [SIM_PROP_NO_REPLAY] = TOPIC_REQUESTS,
    [SIM_PROP_FRESHNESS_WINDOW] = TOPIC_REQUESTS,
    [SIM_PROP_UNIFORM_REFUSAL] = TOPIC_REQUESTS,
    [SIM_PROP_FAIL_CLOSED_START] = TOPIC_REQUESTS | TOPIC_CATCH_UP,
    [SIM_PROP_CONSENSUS_AUTHENTICATED] = TOPIC_CONSENSUS,
    [SIM_PROP_BECOMES_READY] = TOPIC_CATCH_UP,
    [SIM_PROP_STAYS_READY] = TOPIC_CATCH_UP,
    [SIM_PROP_WALK_ENDS] = TOPIC_CATCH_UP,
    [SIM_PROP_STAYS_AVAILABLE] = TOPIC_REQUESTS,
    [SIM_PROP_STOPS_IN_TIME] = TOPIC_STOPS,
    [SIM_PROP_NO_LEAKS] = TOPIC_FILES | TOPIC_STOPS,
    [SIM_PROP_CONSENSUS_SAFE] = TOPIC_CONSENSUS,
    [SIM_PROP_LIVENESS] = TOPIC_FILES | TOPIC_CATCH_UP | TOPIC_CONSENSUS,
    [SIM_PROP_SCENARIO_CHECK] = TOPIC_FILES | TOPIC_CATCH_UP,
};

unsigned property_topics(const char *property)
{
    enum sim_property parsed;
    bool is_known = sim_property_parse(rp_view_text(property), &parsed);
    return is_known && properties[parsed] != 0 ? properties[parsed] : TOPIC_FILES;
}

/* ---- Observations ------------------------------------------------------------------------------- */

static const struct {
    const char *description;
    unsigned topics;
} observations[RP_OBSERVATION_KIND_COUNT] = {
    [RP_SEE_APPLIED] = {"applies a log entry", TOPIC_ROUTINE},
    [RP_SEE_RESTORED] = {"restores a snapshot", TOPIC_CONSENSUS | TOPIC_CATCH_UP},
    [RP_SEE_FILE_REGISTERED] = {"learns of the file", TOPIC_FILES},
    [RP_SEE_FILE_DELETED] = {"learns that the file is deleted", TOPIC_FILES},
    [RP_SEE_ANNOUNCED] = {"may need the file", TOPIC_ROUTINE},
    [RP_SEE_PULL_BEGIN] = {"starts pulling the file", TOPIC_ROUTINE},
    [RP_SEE_ATTEMPT_BEGIN] = {"looks for a source", TOPIC_ROUTINE},
    [RP_SEE_DIAL] = {"connects to a source", TOPIC_ROUTINE},
    [RP_SEE_ACK] = {"receives a response", TOPIC_ROUTINE},
    [RP_SEE_FETCH_END] = {"ends the download", TOPIC_FILES},
    [RP_SEE_PUBLISH_BEGIN] = {"has received and verified all bytes", TOPIC_ROUTINE},
    [RP_SEE_PUBLISHED] = {"has the file", TOPIC_FILES},
    [RP_SEE_PULL_END] = {"finishes pulling the file", TOPIC_FILES},
    [RP_SEE_PRESENT] = {"accepts its local copy of the file", TOPIC_FILES},
    [RP_SEE_ABSENT] = {"finds the file missing", TOPIC_FILES},
    [RP_SEE_REMOVED] = {"removes the file", TOPIC_FILES},
    [RP_SEE_REQUEST_ACCEPTED] = {"accepts a request", TOPIC_REQUESTS},
    [RP_SEE_REQUEST_REFUSED] = {"refuses a request", TOPIC_REQUESTS},
    [RP_SEE_SERVE_BEGIN] = {"sends the file", TOPIC_FILES},
    [RP_SEE_SERVE_BYTES] = {"sends bytes of the file", TOPIC_ROUTINE},
    [RP_SEE_SERVE_END] = {"stops serving the file", TOPIC_ROUTINE},
    [RP_SEE_FLUSH_QUEUED] = {"wrote the file", TOPIC_FILES},
    [RP_SEE_PROPOSED] = {"proposes a registration", TOPIC_ROUTINE},
    [RP_SEE_PROPOSE_END] = {"receives the result of a registration", TOPIC_ROUTINE},
    [RP_SEE_REGISTER_DONE] = {"sees the file registered", TOPIC_ROUTINE},
    [RP_SEE_BARRIER_BEGIN] = {"waits for an up-to-date manifest", TOPIC_CATCH_UP | TOPIC_CONSENSUS},
    [RP_SEE_BARRIER_END] = {"considers its manifest up to date", TOPIC_CATCH_UP | TOPIC_CONSENSUS},
    [RP_SEE_WALK_BEGIN] = {"starts comparing its disk with the manifest", TOPIC_CATCH_UP},
    [RP_SEE_WALK_END] = {"has compared its disk with the manifest", TOPIC_CATCH_UP},
    [RP_SEE_READY] = {"reports ready", TOPIC_CATCH_UP},
    [RP_SEE_RESCAN] = {"looks for missing files again", TOPIC_ROUTINE},
    [RP_SEE_PEER] = {"changes its view of a peer", TOPIC_ROUTINE},
    [RP_SEE_JOIN_BEGIN] = {"asks to join", TOPIC_CATCH_UP},
    [RP_SEE_JOIN_END] = {"has joined", TOPIC_CATCH_UP},
    [RP_SEE_HEARTBEAT] = {"completes a heartbeat", TOPIC_ROUTINE},
    [RP_SEE_LEADER] = {"sees a new leader", TOPIC_CONSENSUS | TOPIC_CATCH_UP},
    [RP_SEE_STARTED] = {"starts", TOPIC_CATCH_UP | TOPIC_STOPS | TOPIC_CONSENSUS},
    [RP_SEE_STOP_BEGIN] = {"starts shutting down", TOPIC_STOPS | TOPIC_CATCH_UP},
    [RP_SEE_STOPPED] = {"has stopped", TOPIC_STOPS | TOPIC_CATCH_UP},
    [RP_SEE_RECONCILE_BEGIN] = {"starts scanning for orphans", TOPIC_FILES},
    [RP_SEE_RECONCILE_LISTED] = {"has listed its files", TOPIC_FILES},
    [RP_SEE_RECONCILE_DELETE] = {"treats the file as an orphan", TOPIC_FILES},
    [RP_SEE_RECONCILE_SWEPT] = {"has scanned for one kind of orphan", TOPIC_ROUTINE},
    [RP_SEE_RECONCILE_END] = {"has scanned for orphans", TOPIC_FILES},
    [RP_SEE_CRASHED] = {"crashes", TOPIC_STOPS | TOPIC_CATCH_UP | TOPIC_FILES},
    [RP_SEE_COMPACTION] = {"compacts files", TOPIC_FILES},
    [RP_SEE_SIGNED] = {"signs a request", TOPIC_REQUESTS},
    [RP_SEE_JOIN_SAID] = {"sends its join request", TOPIC_ROUTINE},
    [RP_SEE_JOIN_BELIEVED] = {"accepts a join request", TOPIC_CATCH_UP},
    [RP_SEE_GIVEN_UP] = {"is ready without a file that no node has", TOPIC_FILES},
    [RP_SEE_OWED_FOUND] = {"finds that it is missing a file", TOPIC_FILES},
    [RP_SEE_PULL_PAUSED] = {"will retry later", TOPIC_FILES},
    [RP_SEE_HANDOVER_BEGIN] = {"starts handing over the files that only it has", TOPIC_ROUTINE},
    [RP_SEE_LEFT_ALONE] = {"leaves with the only copy", TOPIC_FILES | TOPIC_STOPS},
    [RP_SEE_HANDOVER_END] = {"finishes its handover", TOPIC_STOPS},
    [RP_SEE_ALIAS] = {"continues under an alias", TOPIC_CATCH_UP | TOPIC_CONSENSUS},
    [RP_SEE_FOLDER_REFUSED] = {"exits because its data folder is refused",
                               TOPIC_STOPS | TOPIC_CONSENSUS},
    [RP_SEE_FILE_WAITS] = {"learns of a merge", TOPIC_FILES},
};

/* A successful download is routine, because the arrival of the file already shows it. */
static bool is_routine_outcome(const struct rp_observation *seen)
{
    return rp_view_is(seen->code, "heartbeat") ||
           (seen->kind == RP_SEE_FETCH_END && seen->value == RP_FETCH_OK) ||
           (seen->kind == RP_SEE_PULL_END &&
            (seen->value == RP_PULL_PULLED || seen->value == RP_PULL_PRESENT));
}

bool observation_is_final_failure(const struct rp_observation *seen)
{
    return (seen->kind == RP_SEE_REGISTER_DONE && seen->error != 0) ||
           (seen->kind == RP_SEE_PULL_END && seen->value == RP_PULL_FAILED);
}

unsigned observation_topics(const struct rp_observation *seen)
{
    return observation_is_final_failure(seen) ? TOPIC_FILES
           : is_routine_outcome(seen)         ? TOPIC_ROUTINE
                                              : observations[seen->kind].topics;
}

static const char *describe_fetch_end(uint64_t outcome)
{
    static const char *const ends[] = {
        [RP_FETCH_OK] = "has all bytes",
        [RP_FETCH_NOT_ON_PEER] = "learns that the peer does not have the file",
        [RP_FETCH_BAD_OFFSET] = "learns that its resume offset is invalid",
        [RP_FETCH_CHECKSUM_MISMATCH] = "receives bytes with the wrong checksum",
        [RP_FETCH_FAILED] = "gives up on this source",
        [RP_FETCH_CANCELLED] = "cancels the download",
    };
    return outcome < sizeof ends / sizeof ends[0] ? ends[outcome] : "ends the download";
}

const char *observation_describe(const struct rp_observation *seen)
{
    switch (seen->kind) {
    case RP_SEE_FETCH_END: return describe_fetch_end(seen->value);
    case RP_SEE_PULL_END:
        return seen->value == RP_PULL_FAILED ? "gives up pulling the file"
                                             : observations[seen->kind].description;
    case RP_SEE_REGISTER_DONE:
        return seen->error != 0 ? "gives up registering the file"
                                : observations[seen->kind].description;
    case RP_SEE_READY: return seen->value == 0 ? "is no longer ready" : "reports ready";
    case RP_SEE_ABSENT:
        return seen->value != 0 ? "finds the file damaged" : "finds the file missing";
    case RP_SEE_LEADER:
        return seen->value2 != 0 ? "leads" : seen->value == 0 ? "knows no leader" : "has a leader";
    case RP_SEE_PUBLISHED: return seen->error == 0 ? "has the file" : "cannot store the file";
    default: return observations[seen->kind].description;
    }
}
