/* Lets a walk or a rescan pass over a run of files for which the world vouches (struct rp_unchanged_port).
 *
 * Arc's releases queue every file of the manifest and check it with a stat. For such a run, the outcome is known, so the
 * node only counts the files and waits for as long as the checks would take. Files that are announced meanwhile wait
 * for the average time that they would spend behind the run, and find the queue as full as the run can make it. If
 * the pass returns to single checks halfway, the files that are waiting then are pulled at once. The node's own files
 * take their time but no room in the queue, although the counters include them as queued. Their share of a long
 * run is estimated from a sample.
 *
 * Invariant: each file of the run would have ended as `present` when the run began, and no failure of it is on record.
 * Where the node keeps a journal of its copies, that has the checksum of each file.
 * A run covers a second of checks and one queue of files at most. A change of the disk is therefore noticed as by a pass
 * that began that much earlier. */
#ifndef REPLISIM_PROTOCOL_ARC_MODELS_NODE_UNCHANGED_H
#define REPLISIM_PROTOCOL_ARC_MODELS_NODE_UNCHANGED_H

#include "protocol/node/node.h"
#include "protocol/replication/catchup.h"

/* Passes over the files that follow `cursor`, which `worker_count` workers would check. Returns a run of no files if
 * the caller has to announce the next file as usual. */
struct rp_catchup_run node_pass_unchanged(struct rp_node *node, struct rp_view cursor,
                                          enum rp_announce_source source, size_t high_water,
                                          uint32_t worker_count);

/* Passes over a newly registered file if its check would find it present and take no time, as while a cluster is
 * preloaded. Returns false if the caller has to announce the file. */
bool node_pass_registered(struct rp_node *node, const struct rp_file_entry *entry);

#endif
