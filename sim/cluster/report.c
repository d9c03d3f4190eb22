#include "sim/cluster/report.h"

#include "sim/cluster/world_internal.h"

const struct sim_report *sim_pod_report(const struct sim_pod *pod)
{
    return pod->report;
}

void sim_pod_reported(struct sim_pod *pod, const struct sim_report *report)
{
    pod->report = report;
    if (pod->world->check->reported != NULL) {
        pod->world->check->reported(pod->checked, report);
    }
}
