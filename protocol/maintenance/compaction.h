/* The compaction watcher: brings what completion files say into the manifest (behaviour.md 12.2).
 *
 * A machine without ports: it is told of completion files and asked for actions at each look, once a
 * second (RP_COMPACTION_LOOK_NS).
 *
 * RP_COMPACTION_WATCHED: what was registered is known to this life only. output_written: one batch
 * registers the outputs; sources_deleted: one batch registers them if that was not done yet, then
 * deletes the sources; after that the file goes. A batch too large to be sent fails, again and again.
 * A job whose completion file says "staged" follows compaction_staged.h instead.
 * RP_COMPACTION_UNTIL_SEEN: what is left to do is read from the node's own manifest, so nothing is done
 * twice, whatever was lost with a life:
 *
 *     register the outputs, which wait -> ask until another node has them -> let the sources name them
 *     -> (the manifest has put them in force) done
 *
 * Only the third step is cut to what can be sent. A job whose sources were rewritten or deleted since
 * they were read is taken back: its outputs are deleted, and the sources were there all the time. So are
 * outputs that wait without a job: a registration that came late, or one whose compactor is gone. The
 * manifest refuses whatever comes too late (manifest_merge.h), so a command that nobody answered for
 * needs no care here.
 *
 * Errors of proposing keep the file, and the next look tries again. Those that say that no leader
 * could be reached are one error to callers: RP_ERR_NOT_LEADER. */
#ifndef REPLISIM_PROTOCOL_MAINTENANCE_COMPACTION_H
#define REPLISIM_PROTOCOL_MAINTENANCE_COMPACTION_H

#include "protocol/maintenance/completion.h"
#include "protocol/manifest/manifest.h"
#include "protocol/release.h"

struct rp_compaction_watcher;

enum rp_compaction_action_kind {
    RP_COMPACTION_DO_PROPOSE, /* ticket, command: answer with rp_compaction_answered */
    RP_COMPACTION_DO_ASK, /* path: does another node have it? One at a time: rp_compaction_told */
    RP_COMPACTION_DO_POLL, /* output: pass a barrier, and check its staged file. One at a time: rp_compaction_polled */
    RP_COMPACTION_DO_REMOVE_OUTPUT, /* job_id, path, sha256: an output that nobody will register, and what is staged of it */
    RP_COMPACTION_DO_REMOVE_SOURCE, /* path: an input of an earlier process's staged job, unless it is registered */
    RP_COMPACTION_DO_REMOVE /* job_id: its completion file; rp_compaction_removed follows */
};
struct rp_compaction_action {
    enum rp_compaction_action_kind kind;
    uint64_t ticket;
    struct rp_view command; /* all views: borrowed until the next call of the machine */
    struct rp_view job_id, path, sha256;
    const struct rp_file_record *output;
};

/* `node_id` is copied: the origin of every output. Errors: RP_ERR_NOMEM, RP_ERR_UNSUPPORTED (the
 * release has no watcher: RP_COMPACTION_NONE). */
RP_MUST_USE int rp_compaction_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                                  struct rp_view node_id,
                                  struct rp_compaction_watcher **compaction_out);
void rp_compaction_free(struct rp_compaction_watcher *compaction);
/* Outputs have that origin from now on. The text is borrowed until the watcher is freed. */
void rp_compaction_rename(struct rp_compaction_watcher *compaction, struct rp_view node_id);

/* The job's completion file has these contents now. `is_found`: by a scan at start, not written in
 * this life. Errors: as rp_completion_decode; the machine is as before. */
RP_MUST_USE int rp_compaction_put(struct rp_compaction_watcher *compaction, struct rp_view json,
                                  bool is_found);
/* A look at every job; actions follow. `is_current`: the manifest is known to be no older than this
 * life; before that, jobs that were found wait (RP_COMPACTION_UNTIL_SEEN). It is borrowed until the next
 * look. */
void rp_compaction_look(struct rp_compaction_watcher *compaction, rp_time_ns now_ns,
                        const struct rp_manifest *manifest, bool is_current);
bool rp_compaction_next(struct rp_compaction_watcher *compaction,
                        struct rp_compaction_action *action_out);
/* `error`: RP_ERR_* of the proposal or of its application; 0: applied. */
void rp_compaction_answered(struct rp_compaction_watcher *compaction, uint64_t ticket, int error,
                            rp_time_ns now_ns);
/* `is_held`: another node has the output, or there is none that could. If not, it is asked again, ever
 * less often. */
void rp_compaction_told(struct rp_compaction_watcher *compaction, bool is_held, rp_time_ns now_ns);
/* Answers RP_COMPACTION_DO_POLL. `error` is that of the barrier. */
void rp_compaction_polled(struct rp_compaction_watcher *compaction, int error, bool has_output,
                          rp_time_ns now_ns);
/* Call before rp_compaction_told. Returns true if all nodes have answered for minutes that they lack the output: they may
 * have room for it only in place of its sources. */
bool rp_compaction_is_unwanted(struct rp_compaction_watcher *compaction, bool is_lacked_by_all,
                               rp_time_ns now_ns);
/* Call before rp_compaction_told. No node has the output that was asked for, so it is taken back, and its sources stay. */
void rp_compaction_output_lost(struct rp_compaction_watcher *compaction);
/* An output could not be removed: it is asked for again, if the job's file is not gone. */
void rp_compaction_output_stays(struct rp_compaction_watcher *compaction, struct rp_view path);
/* Like rp_compaction_output_stays, for an output that a pull has to overwrite. That may never happen, so the job no longer
 * counts as open. */
void rp_compaction_await_overwrite(struct rp_compaction_watcher *compaction, struct rp_view path);
/* 0: the job is forgotten; an error: asked for again at the next look. */
void rp_compaction_removed(struct rp_compaction_watcher *compaction, struct rp_view job_id,
                           int error);

/* The job cannot be finished, its output is not to be registered: output and file go. */
void rp_compaction_give_up(struct rp_compaction_watcher *compaction, struct rp_view job_id);
/* An output that waits will never come into force: it is deleted, and its copies with it. Errors:
 * RP_ERR_NOMEM. */
RP_MUST_USE int rp_compaction_take_back(struct rp_compaction_watcher *compaction,
                                        const struct rp_file_entry *output);
/* Does the release remove the sources on its own disk before the manifest lets go of them? Ours
 * leaves them to the log, on every node alike. */
bool rp_compaction_removes_sources(const struct rp_compaction_watcher *compaction);

/* The orderly stop: looks go on until `deadline_ns`, after which nothing more is proposed. */
void rp_compaction_stop(struct rp_compaction_watcher *compaction, rp_time_ns deadline_ns);

/* What became of a job for whoever ran it. */
enum rp_compaction_progress {
    RP_COMPACTION_UNKNOWN, /* not, or no longer, known */
    RP_COMPACTION_OPEN,
    RP_COMPACTION_DONE,    /* in the manifest; only the file is to go */
    RP_COMPACTION_GIVEN_UP /* its output will not be registered */
};
enum rp_compaction_progress rp_compaction_progress(const struct rp_compaction_watcher *compaction,
                                                   struct rp_view job_id);
size_t rp_compaction_job_count(const struct rp_compaction_watcher *compaction);
/* Does a job that is not forgotten name this file as its output? */
bool rp_compaction_is_output(const struct rp_compaction_watcher *compaction, struct rp_view path);
/* Jobs that may still get on: those without hope (a batch too large) do not count. */
size_t rp_compaction_open_count(const struct rp_compaction_watcher *compaction);

#endif
