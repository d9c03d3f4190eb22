/* Ends faults that have a duration.
 *
 * A fault changes a setting of a pod, such as the skew of its clock. If several faults of one setting overlap, the newest
 * that has not ended applies. So the end of one fault never ends another. */
#ifndef REPLISIM_SIM_CLUSTER_TIMED_FAULT_H
#define REPLISIM_SIM_CLUSTER_TIMED_FAULT_H

#include "sim/cluster/pod.h"

enum sim_setting {
    SIM_SETTING_DISK, /* The key is an enum fault_disk_kind. */
    SIM_SETTING_SKEW,
    SIM_SETTING_DRIFT,
    SIM_SETTING_MEMORY,
    SIM_SETTING_HOSTILE,
    SIM_SETTING_INBOUND,
    SIM_SETTING_LINK, /* The key is the site at the other end of the link, as for the next one. */
    SIM_SETTING_LATE
};

/* Must be called just before a setting is changed, and undoes that change after `duration_ns`. With a duration of 0 the
 * change lasts, and replaces all earlier ones. Settings without a key take 0. */
void sim_timed_fault_begin(struct sim_pod *pod, enum sim_setting setting, uint32_t key,
                           rp_time_ns duration_ns);
/* Moves the timed disk faults to the pod that takes over the volume. */
void sim_timed_faults_hand_on(struct sim_pod *old, struct sim_pod *successor);

#endif
