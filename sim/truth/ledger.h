/* The ledger of a run: for each write whether it was refused or acknowledged, where its rows went, and when each node
 * could first return them. Completeness (service.h), loss and `visible` (both in sim/run) are read from it.
 *
 *   refused, or unanswered
 *   acknowledged --> in a buffer --> in a file (rows.h) --> in a second file, after a replay
 *                        |
 *                        +--> lost
 *
 * A plain flush is a write that is acknowledged when its file is stored. A rewrite and the deletion of a file are writes
 * that delete rows. Only writes during the scenario count. The ledger creates no event and draws no random number. Every
 * function takes effect at the current time, and a write lives as long as the run. */
#ifndef REPLISIM_SIM_TRUTH_LEDGER_H
#define REPLISIM_SIM_TRUTH_LEDGER_H

#include "protocol/observe.h"
#include "sim/cluster/pod.h"
#include "sim/truth/rows.h"

struct sim_ledger;
struct sim_run;

struct sim_ledger *sim_ledger_new(struct sim_run *run);
void sim_ledger_free(struct sim_ledger *ledger);

/* ---- Writes ----------------------------------------------------------------------------------- */

/* Records a refused write. `pod` is the running node that refused it, or NULL if none took the connection.
 * Without clients, nothing else shows whether that node would take the next write. It therefore counts as refusing
 * until it acknowledges one, for one second at most. `is_retry` says that this write was refused before. */
void sim_ledger_refused(struct sim_world *world, struct sim_pod *pod, bool is_retry);
/* Records that a write, which was sent at `sent_ns`, still has no acknowledgement. The next acknowledgement of any
 * write withdraws the record, because a client that tried again would then succeed. */
void sim_ledger_waiting(struct sim_world *world, rp_time_ns sent_ns);
/* Records a client's write that was neither acknowledged nor refused when the scenario ended. */
void sim_ledger_unanswered(struct sim_world *world);
/* Records that the node has acknowledged a write into its buffer. */
struct sim_write *sim_ledger_acknowledged(struct sim_pod *pod, uint64_t size_bytes);
/* Records that a flush of these writes has ended, successfully or not. They take the place of the plain write that the
 * flush has recorded. Writes that are in a file already are now in two. Returns false, and records nothing, if the
 * pod's disk does not have the file. */
bool sim_ledger_flushed(struct sim_pod *pod, struct rp_view path, struct sim_write *const *writes,
                        size_t count);
/* Records that the pod returns these writes from a private copy, which lasts as long as its volume. */
void sim_ledger_streamed(struct sim_pod *pod, struct sim_write *const *writes, size_t count);
/* Records that the writes of one buffer will never reach a file. Those that are in a file already are skipped. `name`
 * is copied, and takes the place of a path in results. */
void sim_ledger_lost(struct sim_pod *pod, const char *name, struct sim_write *const *writes,
                     size_t count, enum sim_loss_cause cause);

/* ---- Changes, which the ground truth and the pods report ---------------------------------------- */

/* Enters the rows of a new file. */
void sim_ledger_add_rows(struct sim_world *world, struct sim_rows *rows);
/* Records a rewrite, or a plain write unless the version's rows have writes already. */
void sim_ledger_stored(struct sim_world *world, const struct sim_version *version);
/* Records that the pod has acknowledged the deletion of this version's file. */
void sim_ledger_deleted(struct sim_pod *pod, const struct sim_version *version);
/* Notes the time if the version's rows have just been committed or deleted. The version may be NULL. */
void sim_ledger_manifest_changed(struct sim_world *world, const struct sim_version *version);
/* Reports a change at an interned path, on the pod's disk or in its manifest. With a NULL pod, the committed manifest
 * has changed. `arrival` is the result of sim_lag_arrives, or 0. */
void sim_ledger_path_changed(struct sim_world *world, struct sim_pod *pod, struct rp_view path,
                             size_t arrival);
/* Reports that the pod may have begun or ceased to answer queries. */
void sim_ledger_pod_changed(struct sim_pod *pod);
void sim_ledger_volume_changed(struct sim_pod *pod);
void sim_ledger_observe(struct sim_pod *pod, const struct rp_observation *seen);
/* Applies the changes that were reported before `now_ns`, so that a state which lasts no time does not count. Call it
 * before each event. */
void sim_ledger_advance(struct sim_ledger *ledger, rp_time_ns now_ns);
/* Applies the changes of the present instant too. Call it before the scenario resumes: a state that the scenario can
 * observe counts, even if its next step ends that state at once. */
void sim_ledger_catch_up(struct sim_world *world);

/* ---- Reading ---------------------------------------------------------------------------------- */

enum sim_answer { SIM_ANSWER_MISSING, SIM_ANSWER_COMPLETE, SIM_ANSWER_DOUBLED };
/* Returns how a query on a running node would return the rows of one flush. */
enum sim_answer sim_ledger_answer(struct sim_pod *pod, const struct sim_rows *rows);
/* Returns the number of flushes that the node reads under `prefix`, and that repeat writes which it also returns from
 * an earlier file or from a private copy. */
uint64_t sim_ledger_repeated_count(struct sim_pod *pod, struct rp_view prefix);
/* Iterates over the writes that the node returns from a private copy. `*cursor` starts at 0. */
struct sim_account_write *sim_ledger_next_private(const struct sim_pod *pod, size_t *cursor);
/* Returns a number that changes whenever the private copies on the pod's volume do. */
uint64_t sim_ledger_private_version(const struct sim_pod *pod);
/* Returns when the oldest write in the rows was acknowledged, or their `promised_ns` if that is earlier. */
rp_time_ns sim_ledger_acknowledged_ns(const struct sim_rows *rows);
/* Returns true if each write in the version is also in another file, which a disk has. With
 * `must_be_registered`, only files that were registered count. */
bool sim_ledger_is_replayed(const struct sim_world *world, const struct sim_version *version,
                            bool must_be_registered);

/* The writes that were lost with one buffer. */
struct sim_lost_buffer {
    const char *name;
    uint64_t write_count, size_bytes;
    rp_time_ns acknowledged_ns; /* of the oldest write */
    struct sim_copies loss;     /* the counts are unused */
};
/* Returns the lost buffers in order, or NULL after the last. The pointer is valid until the next loss. */
const struct sim_lost_buffer *sim_ledger_lost_buffer(const struct sim_ledger *ledger, size_t index);
/* Returns the member `writes` of result.json, which the caller releases. */
struct json_t *sim_ledger_writes_json(const struct sim_ledger *ledger);

#endif
