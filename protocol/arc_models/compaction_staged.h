/* The compactor's steps for a staged job (manifest_staging.h; Arc's internal/compaction/watcher_staged.go). The watcher
 * asks for one step at each look, after a barrier and a check that the staged file has its size. The inputs stay
 * untouched until the commit, so a job can be dropped at any time.
 *
 * Not modelled: Arc hashes the staged file once, and drops a damaged job at once. Here the fetches fail until the job
 * is aborted, and a compactor without another replica commits the damaged file. */
#ifndef REPLISIM_PROTOCOL_ARC_MODELS_COMPACTION_STAGED_H
#define REPLISIM_PROTOCOL_ARC_MODELS_COMPACTION_STAGED_H

#include "protocol/maintenance/completion.h"
#include "protocol/manifest/manifest.h"

enum rp_staged_step {
    RP_STAGED_WAIT,
    RP_STAGED_STAGE,
    RP_STAGED_COMMIT,
    RP_STAGED_ABORT,
    RP_STAGED_COMMITTED,
    RP_STAGED_DROPPED
};

/* Returns the next step. `staged_ns` is when this process first saw the job staged; it is 0 until this call sets it. */
enum rp_staged_step rp_staged_next_step(const struct rp_completion *job,
                                        const struct rp_manifest *manifest, bool has_output,
                                        rp_time_ns now_ns, rp_time_ns *staged_ns);
/* Appends the command that stages or aborts an output. Errors: as rp_command_encode_register. */
RP_MUST_USE int rp_staged_encode(struct rp_buffer *out, enum rp_staged_step step,
                                 struct rp_file_record output, const struct rp_manifest *manifest);

#endif
