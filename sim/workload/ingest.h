/* Models what lies between a client and a file in Arc: the buffers, the write-ahead log (WAL), and when HTTP is open.
 * struct rp_ingest_rules says how the versions differ. A release without a buffer is not affected.
 *
 *   start --- leader known, or 30 s ---> HTTP open --- SIGTERM, pause --> HTTP closed ---> exit
 *     |                                     |                                |               |
 *   the WAL is replayed         a write joins the buffer of its      the last flush,    or here, where
 *   into the buffers            measurement, which is flushed        registered         nobody registers it
 *                               at its age or size
 *
 * Not modelled: the time that the WAL takes on a healthy disk, the space that it takes from files, its settings other
 * than `enabled`, `sync_mode` and `ack_mode`, a WAL in a volume snapshot, the rows that a crash between a flush and its
 * checkpoint doubles, writes that span partition hours, and compaction's removal of duplicate rows.
 * docs/reference/arc-models.md says how each disk fault affects the WAL. */
#ifndef REPLISIM_SIM_WORKLOAD_INGEST_H
#define REPLISIM_SIM_WORKLOAD_INGEST_H

#include "sim/cluster/pod.h"
#include "sim/truth/loss.h"

struct sim_ingest_write {
    const char *measurement; /* must live as long as the world */
    uint64_t size_bytes, row_count;
    uint64_t *
        file_count; /* counts the files that begin with this write; must live as long as the world */
};

/* Applies the model to the cluster's running and future processes. Further calls do nothing. */
void sim_ingest_enable(struct sim_world *world);

/* Acknowledges a write, or returns false if the WAL refuses it. The pod's release must have a buffer, and its HTTP port
 * must be open. */
RP_MUST_USE bool sim_ingest_accept(struct sim_pod *pod, const struct sim_ingest_write *write);
/* Returns the free space below which the pod refuses writes for the sake of its WAL. */
uint64_t sim_ingest_reserved_bytes(const struct sim_pod *pod);

/* Returns true if the running process has logged rows whose flush failed, and will never replay them. */
bool sim_ingest_has_abandoned_rows(const struct sim_pod *pod);
/* Reports the unflushed writes that the pod's earlier processes have left in the WAL as lost. */
void sim_ingest_lose_wal(struct sim_pod *pod, enum sim_loss_cause cause);

#endif
