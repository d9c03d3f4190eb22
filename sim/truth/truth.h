/* The simulator's own record, out of reach of protocol code: which bytes each version of a path has,
 * what was committed in which order, and who holds what, intact, right now. */
#ifndef REPLISIM_SIM_TRUTH_TRUTH_H
#define REPLISIM_SIM_TRUTH_TRUTH_H

#include "protocol/observe.h"
#include "sim/truth/loss.h"
#include "sim/cluster/pod.h"
#include "sim/truth/rows.h"
#include "sim/result/result.h"

struct sim_truth;
struct rp_manifest;

/* Why a file left the manifest, as the command says that took it out. Undone: by no command (history.h). */
enum sim_departure { SIM_DELETED /* on purpose */, SIM_MERGED, SIM_TIDIED_AWAY, SIM_UNDONE };

/* A path that is or was committed. */
struct sim_truth_file {
    struct rp_view path, sha256, origin_node_id; /* of the current version */
    int64_t size_bytes;
    uint64_t lsn;
    bool is_registered;                /* in the committed manifest now */
    rp_time_ns commit_ns;              /* of the current version, true virtual time */
    rp_time_ns delete_ns;              /* when it went, if it is not registered */
    enum sim_departure departure;      /* likewise: why */
    const struct sim_version *version; /* NULL: no body is known for it */
    struct sim_copies copies;          /* of the current version */
    const struct sim_version *former;  /* that this one took the place of; NULL: none */
    bool is_deletion_requested;        /* see sim_truth_expect_deletion */
};

/* The result lives as long as the world. */
struct sim_truth *sim_truth_new(struct sim_world *world);

/* A flush made this body; called before the node can show it. */
struct sim_flushed {
    struct rp_view path, sha256;
    sim_body_key key;
    uint64_t length_bytes;
    struct sim_pod *pod;
    /* A merge, or with its own path a rewrite: made from what the pod's disk shows under these names now. */
    const struct rp_view *sources;
    size_t source_count;
    bool is_signed; /* the request has an id, and takes effect only once */
    bool is_from_client; /* sim_truth_acknowledged follows if the node reports success */
};
RP_MUST_USE int sim_truth_flushed(struct sim_truth *truth, const struct sim_flushed *flushed);
/* Records that a node has reported the failure of a flush to its client. */
void sim_truth_flush_failed(struct sim_truth *truth, struct rp_view path, struct rp_view sha256);
/* Records a file that the scenario has put on a disk. It counts as a flush once a node queues its registration. */
void sim_truth_put(struct sim_truth *truth, struct rp_view path, sim_body_key key,
                   uint64_t length_bytes);
bool sim_truth_was_put(const struct sim_truth *truth, struct rp_view path);
/* NULL: no flush ever made it. */
const struct sim_version *sim_truth_version(const struct sim_truth *truth, struct rp_view path,
                                            struct rp_view sha256);
/* The version of that path with exactly these bytes; NULL: there is none, or the content is NULL. */
const struct sim_version *sim_truth_shown(const struct sim_truth *truth, struct rp_view path,
                                          const struct sim_content *content);
/* All versions, in the order in which they were made: start with `*cursor` 0; NULL at the end. */
const struct sim_version *sim_truth_next_version(const struct sim_truth *truth, size_t *cursor);
/* Iterates over the versions of a path, newest first. Pass NULL to get the first. Returns NULL after the last. */
const struct sim_version *sim_truth_older(const struct sim_truth *truth, struct rp_view path,
                                          const struct sim_version *version);
/* Records that a node has reported the success of a flush to its client. */
void sim_truth_acknowledged(struct sim_truth *truth, struct rp_view path, struct rp_view sha256);
/* Did any flush write that path, registered or not? */
bool sim_truth_was_flushed(const struct sim_truth *truth, struct rp_view path);
/* Does any version of that path have rows that another version has, of whatever path? */
bool sim_truth_shares_rows(const struct sim_truth *truth, struct rp_view path);
size_t sim_truth_version_count(const struct sim_truth *truth); /* that flushes made */
/* NULL: never committed. */
const struct sim_truth_file *sim_truth_file(const struct sim_truth *truth, struct rp_view path);
/* Iterates over the files that are registered now, in path order. Start with 0, or with the place of the first
 * wanted path. NULL at the end. */
size_t sim_truth_place(struct sim_truth *truth, struct rp_view path);
const struct sim_truth_file *sim_truth_registered(struct sim_truth *truth, size_t *place);
/* Files that were committed once and are not registered now, in path order: start with `*cursor` 0;
 * NULL at the end. */
const struct sim_truth_file *sim_truth_deleted(struct sim_truth *truth, size_t *cursor);
size_t sim_truth_registered_count(const struct sim_truth *truth);
/* Returns the bytes of the largest registered file. It visits all files only after a deletion or a replacement. */
uint64_t sim_truth_size_max(struct sim_truth *truth);
uint64_t sim_truth_last_index(const struct sim_truth *truth);

/* Did truth take the last command from this life of the pod, which was the first to apply it? */
bool sim_truth_is_from(const struct sim_truth *truth, const struct sim_pod *pod);

/* From the world's watchers. The command that a node is about to apply, borrowed until the next call; empty: it has. */
void sim_truth_command(struct sim_truth *truth, struct rp_view command);
void sim_truth_observe(struct sim_truth *truth, struct sim_pod *pod,
                       const struct rp_observation *observation);
/* What is committed is from now on what this manifest has, which is from the log of that pod. */
void sim_truth_follow(struct sim_truth *truth, const struct sim_pod *pod,
                      const struct rp_manifest *manifest);
/* These three functions take the place of observations in a live run (report.c). A reported registration was
 * committed after about `after_ns`. */
void sim_truth_take_registration(struct sim_truth *truth, const struct rp_observation *seen,
                                 rp_time_ns after_ns);
void sim_truth_take_removal(struct sim_truth *truth, const struct sim_pod *pod, struct rp_view path,
                            enum sim_departure departure);
/* Records that the scenario has asked a node to delete the file, if it is registered. */
void sim_truth_expect_deletion(struct sim_truth *truth, struct rp_view path);
/* `content` is NULL if the path shows nothing any more.
 * `cause`: why what the path showed before is gone, unless the pod knows better. */
void sim_truth_visible(struct sim_truth *truth, struct sim_pod *pod, struct rp_view path,
                       const struct sim_content *content, enum sim_loss_cause cause);
/* Updates the holders after a node has written a staging file, since its name may be that of a committed file. */
void sim_truth_written(struct sim_truth *truth, struct sim_pod *pod, struct rp_view path);
void sim_truth_pod_added(struct sim_truth *truth, struct sim_pod *pod);
void sim_truth_life_begins(struct sim_truth *truth, struct sim_pod *pod);
void sim_truth_volume_changed(struct sim_truth *truth, struct sim_pod *pod);

/* Does the pod's disk show the current committed version with the right bytes? O(1). */
bool sim_truth_holds(const struct sim_truth *truth, const struct sim_pod *pod,
                     const struct sim_truth_file *file);
/* Committed files that the pod's disk does not show intact. O(1). */
uint64_t sim_truth_missing_count(const struct sim_truth *truth, const struct sim_pod *pod);
/* Does it lack one that a disk has? Whatever no disk has is missing everywhere. O(1). */
bool sim_truth_lacks_any(const struct sim_truth *truth, const struct sim_pod *pod);
/* Returns true if the pod lacks such a file that was committed by `by_ns`. The search starts at `*cursor`, wraps
 * around, and leaves the cursor at the file that it finds, so a repeated call is usually quick. Any cursor gives the
 * same answer. */
bool sim_truth_lacks_before(const struct sim_truth *truth, const struct sim_pod *pod,
                            rp_time_ns by_ns, size_t *cursor);
/* Returns the next committed file that the pod is missing, in path order, or NULL. `*place` starts at 0. */
const struct sim_truth_file *sim_truth_next_missing(struct sim_truth *truth,
                                                    const struct sim_pod *pod, size_t *place);
/* Returns the first such file after `cursor`, or NULL. */
const struct sim_truth_file *
sim_truth_missing_after(struct sim_truth *truth, const struct sim_pod *pod, struct rp_view cursor);
/* Returns true if each entry of a member's manifest is known to be the committed version of its file. */
bool sim_truth_covers(const struct sim_truth *truth, const struct rp_manifest *manifest);

#endif
