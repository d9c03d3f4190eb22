/* Checks the own-folder property. A node must not join the cluster if its volume comes from another cluster, or is a
 * copy of a running node's volume. A node must not refuse any other data folder. check_consensus.c checks the Raft
 * messages of such nodes. */
#include "sim/check/log/log.h"

/* State for one process. */
struct copied_volume_state {
    const struct sim_pod
        *original; /* the owner of the copied volume, if it ran when this process began */
    uint64_t original_incarnation;
};

bool check_folder_takes_foreign(struct check_pod *pod, const struct rp_observation *seen)
{
    switch (seen->kind) {
    case RP_SEE_READY:
        check_violate(pod, SIM_PROP_OWN_FOLDER, "foreign/ready",
                      "the node reports ready on a volume of another cluster");
        return true;
    case RP_SEE_SIGNED:
    case RP_SEE_REQUEST_ACCEPTED:
    case RP_SEE_REQUEST_REFUSED:
    case RP_SEE_JOIN_SAID:
    case RP_SEE_JOIN_BEGIN:
    case RP_SEE_JOIN_END:
    case RP_SEE_JOIN_BELIEVED:
    case RP_SEE_HEARTBEAT:
    case RP_SEE_STARTED:
    case RP_SEE_STOP_BEGIN:
    case RP_SEE_HANDOVER_BEGIN:
    case RP_SEE_HANDOVER_END:
    case RP_SEE_STOPPED:
    case RP_SEE_FOLDER_REFUSED: return false;
    default: return true;
    }
}

static void on_started(struct check_pod *pod, const struct rp_observation *seen)
{
    struct copied_volume_state *copied = pod->process_state[CHECK_FOLDER];
    const struct sim_pod *other = sim_pod_running_original(pod->pod);
    (void)seen;
    if (other != NULL) {
        *copied = (struct copied_volume_state){other, sim_pod_life(other)};
    }
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct copied_volume_state *copied = pod->process_state[CHECK_FOLDER];
    const struct sim_pod *original = copied->original;
    check_reached(pod, SIM_PROP_OWN_FOLDER);
    if (seen->value != 0 && original != NULL &&
        sim_pod_life(original) == copied->original_incarnation &&
        sim_pod_running_original(pod->pod) == original) {
        check_violate(pod, SIM_PROP_OWN_FOLDER, "copy/ready",
                      "the node reports ready on a copy of the volume of %.*s, which still runs",
                      CHECK_TEXT(sim_pod_name(original)));
    }
}

static void on_refused(struct check_pod *pod, const struct rp_observation *seen)
{
    if (!sim_pod_is_foreign(pod->pod) && !sim_pod_has_double(pod->pod)) {
        check_violate(pod, SIM_PROP_OWN_FOLDER, "refused", "the node ends on its own volume: %.*s",
                      CHECK_TEXT(seen->code));
    }
}

const struct checker checker_folder = {
    .process_bytes = sizeof(struct copied_volume_state),
    .on[RP_SEE_STARTED] = on_started,
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_FOLDER_REFUSED] = on_refused,
};
