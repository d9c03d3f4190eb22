#include "protocol/arc_models/compaction_staged.h"

#include "protocol/limits.h"
#include "protocol/arc_models/manifest_staging.h"

/* A job waits this long for a holder, plus the time that its output takes at this rate. */
#define HOLDER_WAIT_S      600u
#define HOLDER_BYTES_PER_S (10u << 20)

static bool has_version(const struct rp_manifest *manifest, struct rp_view path,
                        struct rp_view sha256)
{
    const struct rp_file_entry *entry = rp_manifest_file(manifest, path);
    return entry != NULL && rp_view_equal(entry->sha256, sha256);
}

static bool can_commit(const struct rp_completion *job, const struct rp_manifest *manifest)
{
    size_t count = 0;
    while (count < job->source_count &&
           has_version(manifest, job->sources[count].path, job->sources[count].sha256)) {
        count += 1;
    }
    return count == job->source_count && rp_manifest_is_staging(manifest) &&
           rp_manifest_file(manifest, job->outputs->path) == NULL;
}

enum rp_staged_step rp_staged_next_step(const struct rp_completion *job,
                                        const struct rp_manifest *manifest, bool has_output,
                                        rp_time_ns now_ns, rp_time_ns *staged_ns)
{
    const struct rp_file_record *output = job->outputs;
    if (has_version(manifest, output->path, output->sha256)) {
        return RP_STAGED_COMMITTED;
    }
    const struct rp_file_entry *staged =
        rp_manifest_staged_for(manifest, output->path, output->sha256);
    if (staged == NULL) {
        return *staged_ns == 0 && has_output && can_commit(job, manifest) ? RP_STAGED_STAGE
                                                                          : RP_STAGED_DROPPED;
    }
    *staged_ns = *staged_ns == 0 ? now_ns : *staged_ns;
    if (staged->tier.length_bytes != 0) {
        return has_output && can_commit(job, manifest) ? RP_STAGED_COMMIT : RP_STAGED_ABORT;
    }
    const uint64_t wait_s = HOLDER_WAIT_S + (uint64_t)output->size_bytes / HOLDER_BYTES_PER_S;
    return (now_ns - *staged_ns) / RP_NS_PER_S > wait_s ? RP_STAGED_ABORT : RP_STAGED_WAIT;
}

int rp_staged_encode(struct rp_buffer *out, enum rp_staged_step step, struct rp_file_record output,
                     const struct rp_manifest *manifest)
{
    RP_ASSERT(step == RP_STAGED_STAGE || step == RP_STAGED_ABORT);
    struct rp_buffer name;
    rp_buffer_init(&name, out->alloc, RP_FRAME_LENGTH_MAX);
    int error = rp_staged_name(&name, output.path, output.sha256);
    output.path = rp_buffer_view(&name);
    output.tier = rp_manifest_has_other_replica(manifest, output.origin_node_id)
                      ? rp_view_text("")
                      : output.origin_node_id;
    if (error == 0) {
        error = rp_command_encode_register(
            out, step == RP_STAGED_STAGE ? RP_CMD_STAGE_OUTPUT : RP_CMD_ABORT_OUTPUT, &output);
    }
    rp_buffer_clear(&name);
    return error;
}
