/* consensus-authenticated: what the library is given was made by a member of this very cluster for this
 * very life, and is given once. */
#include "sim/check/check_internal.h"
#include "sim/check/hashes.h"

/* A message that an attacker has. */
struct recording {
    struct rp_view identity;
    uint64_t taken_count;
};

/* State for the cluster. */
struct tapped {
    struct rp_table recordings;
    struct check_hashes shown; /* of the bytes that members signed and attackers saw */
};

static struct rp_view key_of(const uint64_t identity[3])
{
    return rp_view_make(identity, 3 * sizeof identity[0]);
}

void check_consensus_recorded(struct check_pod *pod, const uint64_t identity[3])
{
    struct tapped *tapped = pod->checks->state[CHECK_CONSENSUS];
    (void)check_record(&tapped->recordings, pod->checks->alloc, key_of(identity),
                       sizeof(struct recording));
}

void check_consensus_shown(struct check_pod *pod, uint64_t bytes_hash)
{
    struct tapped *tapped = pod->checks->state[CHECK_CONSENSUS];
    (void)check_hashes_add(&tapped->shown, pod->checks->alloc, bytes_hash);
}

static const char *fault_of(const struct tapped *tapped, const struct sim_check_consensus *seen)
{
    if (!seen->is_authentic) {
        return "no member made it";
    }
    if (seen->has_other_secret) {
        return "it is signed with a secret that the node does not have";
    }
    if (!seen->is_of_cluster) {
        return "it is of another cluster";
    }
    /* That a MAC holds is said by the code under test. An attacker has no secret, so it can only hand in what it saw. */
    if (seen->bytes_hash != 0 && !check_hashes_contain(&tapped->shown, seen->bytes_hash)) {
        return "no member made it";
    }
    if (!seen->is_addressed_here) {
        return "it is addressed to another member";
    }
    return seen->is_of_session ? NULL : "it was sent to an earlier process of the node";
}

static bool is_repeated(struct tapped *tapped, const struct sim_check_consensus *seen)
{
    struct recording *recording = rp_table_get(&tapped->recordings, key_of(seen->identity));
    if (recording == NULL || seen->is_resent) {
        return false;
    }
    recording->taken_count += 1;
    return recording->taken_count > 1;
}

void check_consensus_given(struct check_pod *pod, const struct sim_check_consensus *seen)
{
    struct tapped *tapped = pod->checks->state[CHECK_CONSENSUS];
    const char *fault = fault_of(tapped, seen);
    if (seen->is_pre_vote) {
        check_log_called(pod, seen->source);
    } else if (seen->is_call) {
        check_log_called(pod, seen->identity[1]);
    }
    check_reached(pod, SIM_PROP_CONSENSUS_AUTHENTICATED);
    if (fault == NULL && is_repeated(tapped, seen)) {
        fault = "an attacker recorded and repeated it";
    }
    if (fault != NULL) {
        check_violate(pod, SIM_PROP_CONSENSUS_AUTHENTICATED, seen->kind,
                      "consensus accepts %s of term %llu, but %s", seen->kind,
                      (unsigned long long)seen->term, fault);
    }
}

const struct checker checker_consensus = {.cluster_bytes = sizeof(struct tapped)};
