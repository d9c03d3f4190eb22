/* Decides which files on its disk a query on a node reads.
 *
 * Arc's releases list their folders and read every file, except the inputs of a staged compaction whose output is
 * there (rp_node_merged_into). `current` follows its manifest: it reads the current files,
 * and copies that stand in for a merged file that has not arrived yet (rp_manifest_stands_in_for). An old copy under
 * a reused name counts only as such a stand-in. */
#ifndef REPLISIM_SIM_TRUTH_READS_H
#define REPLISIM_SIM_TRUTH_READS_H

#include "sim/cluster/pod.h"
#include "sim/truth/rows.h"

/* Returns true if a query would read the file of that name. The node must be running. */
bool sim_pod_reads(struct sim_pod *pod, struct rp_view path);
/* Returns true if a query would read this version of its file. */
bool sim_pod_reads_version(struct sim_pod *pod, const struct sim_version *version);
/* Returns true if a query returns what the disk has under the path, and does not report that file as missing instead.
 * `*version_out` is NULL if no flush made those bytes. The node must be a running, simulated one. */
bool sim_pod_query_path(struct sim_pod *pod, struct rp_view path,
                        const struct sim_version **version_out);
/* Returns the number of files from which a query would read these rows. */
size_t sim_pod_read_count(struct sim_pod *pod, const struct sim_rows *rows);

/* Returns true if the pod's disk has a file with these rows, whether or not a query reads it. */
bool sim_rows_are_on_disk(const struct sim_pod *pod, const struct sim_rows *rows);
/* The same for any pod, ignoring those that are down after a crash at or before `crashed_by_ns`. */
bool sim_rows_are_on_any_disk(const struct sim_world *world, const struct sim_rows *rows,
                              rp_time_ns crashed_by_ns);

/* Returns true if the pod would answer a query that reaches it now, whether or not it is ready. */
bool sim_pod_answers_queries(const struct sim_pod *pod);
/* Returns true if the pod refuses queries. A real process does so until its first report. */
bool sim_pod_is_query_gated(const struct sim_pod *pod);

#endif
