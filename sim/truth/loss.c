#include "sim/truth/loss.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/cluster/world_internal.h"

const char *sim_loss_cause_name(enum sim_loss_cause cause)
{
    static const char *const names[] = {
#define SIM_LOSS_NAME(name, text) [name] = (text),
        SIM_LOSS_TABLE(SIM_LOSS_NAME)
#undef SIM_LOSS_NAME
    };
    return names[cause];
}

/* ---- Counting -------------------------------------------------------------------------------- */

static void record_loss(struct sim_copies *copies, const struct sim_pod *pod, rp_time_ns now_ns,
                        enum sim_loss_cause cause)
{
    copies->cause = cause;
    copies->lost_ns = now_ns;
    copies->pod = pod;
    copies->was_stopped = pod != NULL && pod->was_stopped;
    const bool is_left_behind = copies->was_stopped && cause == SIM_LOSS_VOLUME;
    copies->handover = is_left_behind ? pod->handover : (struct sim_handover_limit){0};
    bool is_disk_fault = cause == SIM_LOSS_DAMAGED || cause == SIM_LOSS_REMOVED;
    copies->fault_ns = is_disk_fault ? now_ns : pod != NULL ? pod->crashed_ns : 0;
}

/* A fault of the whole volume overrides the cause that the disk reports for each lost copy. */
static enum sim_loss_cause effective_loss_cause(const struct sim_pod *pod,
                                                enum sim_loss_cause cause)
{
    return pod->harm != SIM_LOSS_NONE ? pod->harm : cause;
}

void sim_loss_version(struct sim_copies *copies, const struct sim_pod *pod,
                      enum sim_loss_cause cause)
{
    record_loss(copies, pod, sim_world_true_now(pod->world), effective_loss_cause(pod, cause));
}

void sim_loss_copy(struct sim_truth_file *file, const struct sim_pod *pod, bool is_there,
                   enum sim_loss_cause cause)
{
    struct sim_copies *copies = &file->copies;
    if (is_there) {
        copies->count += 1;
        copies->count_max = copies->count > copies->count_max ? copies->count : copies->count_max;
        copies->cause = SIM_LOSS_NONE;
        return;
    }
    RP_ASSERT(copies->count > 0);
    copies->count -= 1;
    if (copies->count == 0 && file->is_registered) {
        sim_loss_version(copies, pod, cause);
    }
}

void sim_loss_registered(struct sim_truth_file *file, struct sim_world *world, size_t count,
                         bool is_renewed)
{
    struct sim_copies *copies = &file->copies;
    if (count == 0 && is_renewed && copies->cause != SIM_LOSS_NONE) {
        return; /* the cause is already known */
    }
    *copies = (struct sim_copies){.count = count, .count_max = count};
    if (count == 0 && file->version != NULL) {
        const struct sim_pod *writer = world->run->pods[file->version->origin_pod];
        record_loss(copies, writer->world == world ? writer : NULL, file->commit_ns,
                    SIM_LOSS_ABSENT);
    }
}

void sim_loss_mark(const struct sim_pod *pod, struct rp_view path, enum sim_loss_cause cause)
{
    static const char *const marks[] = {
#define SIM_LOSS_MARK_NAME(name, text) [name] = SIM_LOSS_MARK text,
        SIM_LOSS_TABLE(SIM_LOSS_MARK_NAME)
#undef SIM_LOSS_MARK_NAME
    };
    sim_pod_mark(pod, marks[effective_loss_cause(pod, cause)], path);
}

/* ---- Explanations ---------------------------------------------------------------------------- */

/* Formats a duration to precede "before" or "after": "right" (for no delay), "12 us", "3.5 s" or "14 min". */
static void format_duration(rp_time_ns duration_ns, char text_out[32])
{
    double seconds = (double)duration_ns / 1e9;
    if (duration_ns < 1000) {
        (void)snprintf(text_out, 32, "right");
    } else if (seconds < 0.9995e-3) { /* three digits would round it up to the next unit */
        (void)snprintf(text_out, 32, "%.3g us", seconds * 1e6);
    } else if (seconds < 0.9995) {
        (void)snprintf(text_out, 32, "%.3g ms", seconds * 1e3);
    } else if (duration_ns < 120 * RP_NS_PER_S) {
        (void)snprintf(text_out, 32, "%.3g s", seconds);
    } else {
        (void)snprintf(text_out, 32, "%.0f min", seconds / 60);
    }
}

/* Formats the clause that names `shutdown_timeout`, or nothing if that was not the cause. */
static void format_handover(const struct sim_handover_limit *limit, char text_out[128])
{
    if (!limit->was_reached) {
        text_out[0] = '\0';
    } else if (limit->timeout_ns == 0 && !limit->is_fitted) {
        (void)snprintf(text_out, 128, "; shutdown_timeout is 0, which disables the handover");
    } else {
        (void)snprintf(text_out, 128, "; shutdown_timeout (%g s%s) ended the handover",
                       (double)limit->timeout_ns / 1e9,
                       limit->is_fitted ? ", derived from `grace`" : "");
    }
}

/* Returns the cause of a loss, followed by `when` and `rest`. */
static char *explain(const struct sim_copies *copies, const char *when, const char *rest)
{
    /* The words before and after the pod's name. */
    static const struct {
        const char *before, *after;
    } PHRASES[] = {
        [SIM_LOSS_VOLUME] = {"", " was killed and lost its volume"},
        [SIM_LOSS_RESTORED] = {"the volume of ", " was restored from a snapshot"},
        [SIM_LOSS_POWER] = {"", " lost it in a crash, before it was synced,"},
        [SIM_LOSS_DAMAGED] = {"it was damaged on the disk of ", ""},
        [SIM_LOSS_REMOVED] = {"the scenario removed it from the disk of ", ""},
        [SIM_LOSS_DELETED] = {"", " deleted it"},
        [SIM_LOSS_OVERWRITTEN] = {"", " overwrote it with a version that was never committed,"},
        [SIM_LOSS_ABSENT] = {"", " never had a complete copy"},
    };
    RP_ASSERT(copies->cause >= SIM_LOSS_VOLUME && copies->cause <= SIM_LOSS_ABSENT);
    const char *after = copies->cause == SIM_LOSS_VOLUME && copies->was_stopped
                            ? " was stopped gracefully and lost its volume"
                            : PHRASES[copies->cause].after;
    char handover[128];
    format_handover(&copies->handover, handover);
    return sim_format("%s%s%s %s %s%s", PHRASES[copies->cause].before,
                      sim_pod_display_name(copies->pod), after, when, rest, handover);
}

char *sim_loss_explain_unregistered(const struct sim_copies *copies)
{
    return explain(copies, "before", "the file was registered");
}

char *sim_loss_explain_unlisted(const struct sim_copies *copies)
{
    return explain(copies, "while", "no other disk had its rows");
}

char *sim_loss_explain_buffer(const struct sim_copies *loss, uint64_t write_count)
{
    static const char *const CAUSES[] = {
        [SIM_LOSS_BUFFER] = "it crashed, and its write-ahead log was off",
        [SIM_LOSS_SHUTDOWN] = "its graceful stop ended without the last flush",
        [SIM_LOSS_FLUSH_FAILED] = "its flush failed, and its write-ahead log was off",
        [SIM_LOSS_WAL_DISCARDED] = "its recovery deleted the write-ahead log",
        [SIM_LOSS_WAL_PURGED] =
            "its flush failed, and its graceful stop deleted the write-ahead log",
        [SIM_LOSS_WAL_UNSYNCED] = "it lost power before the write-ahead log was synced",
        [SIM_LOSS_WAL_VOLUME] = "it lost the volume with its write-ahead log",
        [SIM_LOSS_WAL_STRANDED] = "it was scaled in, and its write-ahead log stays on its claim",
        [SIM_LOSS_WAL_FAILED] =
            "its disk was full or failing, so the append to its write-ahead log failed",
        [SIM_LOSS_WAL_STALLED] = "it died while its write-ahead log was waiting for the disk",
        [SIM_LOSS_WAL_UNREAD] = "its recovery could not read the write-ahead log",
    };
    RP_ASSERT(loss->cause >= SIM_LOSS_BUFFER);
    return sim_format("%s acknowledged %" PRIu64 " write%s that never reached a file, because %s",
                      sim_pod_display_name(loss->pod), write_count, write_count == 1 ? "" : "s",
                      CAUSES[loss->cause]);
}

char *sim_loss_explain(const struct sim_truth_file *file)
{
    const struct sim_copies *copies = &file->copies;
    const struct sim_pod *pod = copies->pod;
    char duration[32];
    if (copies->cause == SIM_LOSS_NONE) {
        return sim_copy_text("");
    }
    if (copies->cause == SIM_LOSS_ABSENT) {
        /* The writer may lose its disk between proposing the registration and the commit. */
        if (pod == NULL || pod->volume_lost_ns == 0 || pod->volume_lost_ns > copies->lost_ns) {
            return sim_format("no disk had it when it was committed");
        }
        format_duration(copies->lost_ns - pod->volume_lost_ns, duration);
        return sim_format("%s lost its volume with the only copy %s before the commit",
                          sim_pod_display_name(pod), duration);
    }
    if (copies->lost_ns < file->commit_ns) {
        return explain(copies, "before", "it became current again");
    }
    /* The rows of a merge or a rewrite had copies in the files that it was made from. */
    const bool was_alone =
        copies->count_max == 1 && (file->version == NULL || file->version->source_count == 0);
    format_duration(copies->lost_ns - file->commit_ns, duration);
    return explain(copies, duration,
                   was_alone ? "after the commit; it was never replicated"
                             : "after the commit; that was the last copy");
}
