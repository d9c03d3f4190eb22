#include "sim/search/explain/matters.h"

#include "protocol/replication/fetch_client.h"
#include "protocol/replication/puller.h"
#include "sim/result/property.h"

/* ---- Properties --------------------------------------------------------------------------------- */

/* Those that are not about files alone. */
static const struct {
    enum sim_property property;
    unsigned subjects;
} properties[] = {
    {SIM_PROP_MANIFEST_AGREEMENT, SHRINK_FILES | SHRINK_CONSENSUS},
    {SIM_PROP_APPLY_DETERMINISTIC, SHRINK_CONSENSUS},
    {SIM_PROP_ALL_OR_NOTHING, SHRINK_CONSENSUS},
    {SIM_PROP_CALLBACK_ORDER, SHRINK_FILES | SHRINK_CONSENSUS},
    {SIM_PROP_WALK_COMPLETE, SHRINK_CATCH_UP},
    {SIM_PROP_QUERY_COMPLETE, SHRINK_CATCH_UP},
    {SIM_PROP_CRASH_DURABLE, SHRINK_FILES | SHRINK_CATCH_UP},
    {SIM_PROP_AUTH_BEFORE_EFFECT, SHRINK_REQUESTS},
    {SIM_PROP_MAC_BINDS_ALL, SHRINK_REQUESTS},
    {SIM_PROP_NO_REPLAY, SHRINK_REQUESTS},
    {SIM_PROP_FRESHNESS_WINDOW, SHRINK_REQUESTS},
    {SIM_PROP_UNIFORM_REFUSAL, SHRINK_REQUESTS},
    {SIM_PROP_FAIL_CLOSED_START, SHRINK_REQUESTS | SHRINK_CATCH_UP},
    {SIM_PROP_CONSENSUS_AUTHENTICATED, SHRINK_CONSENSUS},
    {SIM_PROP_BECOMES_READY, SHRINK_CATCH_UP},
    {SIM_PROP_STAYS_READY, SHRINK_CATCH_UP},
    {SIM_PROP_WALK_ENDS, SHRINK_CATCH_UP},
    {SIM_PROP_STAYS_AVAILABLE, SHRINK_REQUESTS},
    {SIM_PROP_STOPS_IN_TIME, SHRINK_STOPS},
    {SIM_PROP_NO_LEAKS, SHRINK_FILES | SHRINK_STOPS},
    {SIM_PROP_CONSENSUS_SAFE, SHRINK_CONSENSUS},
    {SIM_PROP_LIVENESS, SHRINK_FILES | SHRINK_CATCH_UP | SHRINK_CONSENSUS},
    {SIM_PROP_SCENARIO_CHECK, SHRINK_FILES | SHRINK_CATCH_UP},
};

unsigned shrink_subjects_of(const char *property)
{
    enum sim_property parsed;
    bool is_known = sim_property_parse(rp_view_text(property), &parsed);
    for (size_t row = 0; is_known && row < sizeof properties / sizeof properties[0]; row += 1) {
        if (properties[row].property == parsed) {
            return properties[row].subjects;
        }
    }
    return SHRINK_FILES;
}

/* ---- Observations ------------------------------------------------------------------------------- */

static const struct {
    const char *words;
    unsigned subjects;
} seen_kinds[RP_OBSERVATION_KIND_COUNT] = {
    [RP_SEE_APPLIED] = {"applies a log entry", SHRINK_ROUTINE},
    [RP_SEE_RESTORED] = {"restores a snapshot", SHRINK_CONSENSUS | SHRINK_CATCH_UP},
    [RP_SEE_FILE_REGISTERED] = {"learns of the file", SHRINK_FILES},
    [RP_SEE_FILE_DELETED] = {"learns that the file is deleted", SHRINK_FILES},
    [RP_SEE_ANNOUNCED] = {"may need the file", SHRINK_ROUTINE},
    [RP_SEE_PULL_BEGIN] = {"begins to get the file", SHRINK_ROUTINE},
    [RP_SEE_ATTEMPT_BEGIN] = {"looks for a source", SHRINK_ROUTINE},
    [RP_SEE_DIAL] = {"dials a source", SHRINK_ROUTINE},
    [RP_SEE_ACK] = {"gets an answer", SHRINK_ROUTINE},
    [RP_SEE_FETCH_END] = {"ends the download", SHRINK_FILES},
    [RP_SEE_PUBLISH_BEGIN] = {"has all bytes, and checked them", SHRINK_ROUTINE},
    [RP_SEE_PUBLISHED] = {"has the file", SHRINK_FILES},
    [RP_SEE_PULL_END] = {"has done with the file", SHRINK_FILES},
    [RP_SEE_PRESENT] = {"takes what its disk has for the file", SHRINK_FILES},
    [RP_SEE_ABSENT] = {"finds the file missing", SHRINK_FILES},
    [RP_SEE_REMOVED] = {"removes the file", SHRINK_FILES},
    [RP_SEE_REQUEST_ACCEPTED] = {"accepts a request", SHRINK_REQUESTS},
    [RP_SEE_REQUEST_REFUSED] = {"refuses a request", SHRINK_REQUESTS},
    [RP_SEE_SERVE_BEGIN] = {"sends the file", SHRINK_FILES},
    [RP_SEE_SERVE_BYTES] = {"sends bytes of the file", SHRINK_ROUTINE},
    [RP_SEE_SERVE_END] = {"has sent the file", SHRINK_ROUTINE},
    [RP_SEE_FLUSH_QUEUED] = {"wrote the file", SHRINK_FILES},
    [RP_SEE_PROPOSED] = {"asks for a registration", SHRINK_ROUTINE},
    [RP_SEE_PROPOSE_END] = {"hears of a registration", SHRINK_ROUTINE},
    [RP_SEE_REGISTER_DONE] = {"sees the file registered", SHRINK_ROUTINE},
    [RP_SEE_BARRIER_BEGIN] = {"waits for a current manifest", SHRINK_CATCH_UP | SHRINK_CONSENSUS},
    [RP_SEE_BARRIER_END] = {"takes its manifest for current", SHRINK_CATCH_UP | SHRINK_CONSENSUS},
    [RP_SEE_WALK_BEGIN] = {"begins to compare its disk with the manifest", SHRINK_CATCH_UP},
    [RP_SEE_WALK_END] = {"has compared its disk with the manifest", SHRINK_CATCH_UP},
    [RP_SEE_READY] = {"reports ready", SHRINK_CATCH_UP},
    [RP_SEE_RESCAN] = {"looks for missing files again", SHRINK_ROUTINE},
    [RP_SEE_PEER] = {"changes its view of a peer", SHRINK_ROUTINE},
    [RP_SEE_JOIN_BEGIN] = {"asks to join", SHRINK_CATCH_UP},
    [RP_SEE_JOIN_END] = {"has joined", SHRINK_CATCH_UP},
    [RP_SEE_HEARTBEAT] = {"ends a heartbeat", SHRINK_ROUTINE},
    [RP_SEE_LEADER] = {"has another leader", SHRINK_CONSENSUS | SHRINK_CATCH_UP},
    [RP_SEE_STARTED] = {"starts", SHRINK_CATCH_UP | SHRINK_STOPS | SHRINK_CONSENSUS},
    [RP_SEE_STOP_BEGIN] = {"begins to stop", SHRINK_STOPS | SHRINK_CATCH_UP},
    [RP_SEE_STOPPED] = {"has stopped", SHRINK_STOPS | SHRINK_CATCH_UP},
    [RP_SEE_RECONCILE_BEGIN] = {"begins to look for orphans", SHRINK_FILES},
    [RP_SEE_RECONCILE_LISTED] = {"has listed its files", SHRINK_FILES},
    [RP_SEE_RECONCILE_DELETE] = {"takes the file for an orphan", SHRINK_FILES},
    [RP_SEE_RECONCILE_SWEPT] = {"has looked for one kind of orphans", SHRINK_ROUTINE},
    [RP_SEE_RECONCILE_END] = {"has looked for orphans", SHRINK_FILES},
    [RP_SEE_CRASHED] = {"crashes", SHRINK_STOPS | SHRINK_CATCH_UP | SHRINK_FILES},
    [RP_SEE_COMPACTION] = {"compacts files", SHRINK_FILES},
    [RP_SEE_SIGNED] = {"signs a request", SHRINK_REQUESTS},
    [RP_SEE_JOIN_SAID] = {"sends its request to join", SHRINK_ROUTINE},
    [RP_SEE_JOIN_BELIEVED] = {"lets a node join", SHRINK_CATCH_UP},
    [RP_SEE_GIVEN_UP] = {"is ready without a file that nobody has", SHRINK_FILES},
    [RP_SEE_OWED_FOUND] = {"finds a missing file here", SHRINK_FILES},
    [RP_SEE_PULL_PAUSED] = {"will try again later", SHRINK_FILES},
    [RP_SEE_HANDOVER_BEGIN] = {"begins to hand over what only it has", SHRINK_ROUTINE},
    [RP_SEE_LEFT_ALONE] = {"leaves with the only copy", SHRINK_FILES | SHRINK_STOPS},
    [RP_SEE_HANDOVER_END] = {"hands nothing over any more", SHRINK_STOPS},
    [RP_SEE_ALIAS] = {"goes on under an alias", SHRINK_CATCH_UP | SHRINK_CONSENSUS},
    [RP_SEE_FOLDER_REFUSED] = {"ends because its data folder is refused",
                               SHRINK_STOPS | SHRINK_CONSENSUS},
    [RP_SEE_FILE_WAITS] = {"learns of a merge", SHRINK_FILES},
};

/* What went as it should is told by the file's arrival. */
static bool is_as_expected(const struct rp_observation *seen)
{
    return rp_view_equal(seen->code, rp_view_text("heartbeat")) ||
           (seen->kind == RP_SEE_FETCH_END && seen->value == RP_FETCH_OK) ||
           (seen->kind == RP_SEE_PULL_END &&
            (seen->value == RP_PULL_PULLED || seen->value == RP_PULL_PRESENT));
}

bool shrink_is_given_up(const struct rp_observation *seen)
{
    return (seen->kind == RP_SEE_REGISTER_DONE && seen->error != 0) ||
           (seen->kind == RP_SEE_PULL_END && seen->value == RP_PULL_FAILED);
}

unsigned shrink_subjects_seen(const struct rp_observation *seen)
{
    return shrink_is_given_up(seen) ? SHRINK_FILES
           : is_as_expected(seen)   ? SHRINK_ROUTINE
                                    : seen_kinds[seen->kind].subjects;
}

static const char *words_of_end(uint64_t outcome)
{
    static const char *const ends[] = {
        [RP_FETCH_OK] = "has all bytes",
        [RP_FETCH_NOT_ON_PEER] = "hears that the file is not there",
        [RP_FETCH_BAD_OFFSET] = "hears that its part does not fit",
        [RP_FETCH_CHECKSUM_MISMATCH] = "got other bytes than the manifest says",
        [RP_FETCH_FAILED] = "gives up this source",
        [RP_FETCH_CANCELLED] = "does not want the file any more",
    };
    return outcome < sizeof ends / sizeof ends[0] ? ends[outcome] : "ends the download";
}

const char *shrink_words_seen(const struct rp_observation *seen)
{
    switch (seen->kind) {
    case RP_SEE_FETCH_END: return words_of_end(seen->value);
    case RP_SEE_PULL_END:
        return seen->value == RP_PULL_FAILED ? "gives up getting the file"
                                             : seen_kinds[seen->kind].words;
    case RP_SEE_REGISTER_DONE:
        return seen->error != 0 ? "gives up registering the file" : seen_kinds[seen->kind].words;
    case RP_SEE_READY: return seen->value == 0 ? "is not ready any more" : "reports ready";
    case RP_SEE_ABSENT:
        return seen->value != 0 ? "finds the file damaged" : "finds the file missing";
    case RP_SEE_LEADER:
        return seen->value2 != 0 ? "leads" : seen->value == 0 ? "knows no leader" : "has a leader";
    case RP_SEE_PUBLISHED: return seen->error == 0 ? "has the file" : "cannot store the file";
    default: return seen_kinds[seen->kind].words;
    }
}
