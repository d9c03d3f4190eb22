/* What cancelled work does not do any more: cancel-stops-work.
 *
 * A stop cancels every pull, and every transfer that the node serves once it has nothing more to hand
 * over; a deletion or a newer version cancels the pull of a path. Of what a cancelled pull has ended, a
 * record is no longer open. */
#include "sim/checkers/common/checker.h"

static void violate(struct check_pod *pod, const char *what, const char *did, struct rp_view path)
{
    check_violate(pod, SIM_PROP_CANCEL_STOPS_WORK, what, "%s for %.*s after cancellation", did,
                  CHECK_TEXT(path));
}

static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    if (pod->process.is_stopping) {
        violate(pod, "stop/dial", "a connection is opened", seen->path);
    } else if (check_pulls(pod, seen->path) == NULL) {
        violate(pod, "dial/no-pull", "a connection is opened", seen->path);
    }
}

static void on_serve_bytes(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value == 0) {
        return;
    }
    if (pod->process.is_stopping && !pod->process.is_handing_over) {
        violate(pod, "stop/serve-bytes", "bytes are sent", seen->path);
    } else if (check_numbered_find(&pod->process.serves, seen->value2) == NULL) {
        violate(pod, "serve-bytes/ended", "bytes are sent", seen->path);
    }
}

static bool is_uninterruptible(const struct check_pod *pod)
{
    return check_disk_faults(pod).uninterruptible_ns != 0;
}

static void on_publish_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_path *record = check_path_find(pod, seen->path);
    if (record != NULL) {
        record->is_past_cancelling = is_uninterruptible(pod);
    }
    if (pod->process.is_stopping) {
        violate(pod, "stop/publish", "a rename is requested", seen->path);
    }
}

static void on_stop_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    if (pod->process.active_count != 0 || pod->process.serves.first != NULL) {
        check_reached(pod, SIM_PROP_CANCEL_STOPS_WORK);
    }
}

static void on_pull_visible(struct check_pod *pod, struct rp_view path)
{
    const struct check_path *record = check_path_find(pod, path);
    bool is_too_late = is_uninterruptible(pod) || (record != NULL && record->is_past_cancelling);
    if (pod->process.is_stopping && !is_too_late) {
        violate(pod, "stop/visible", "a file becomes visible", path);
    }
}

const struct checker checker_stop = {
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_SERVE_BYTES] = on_serve_bytes,
    .on[RP_SEE_PUBLISH_BEGIN] = on_publish_begin,
    .on[RP_SEE_STOP_BEGIN] = on_stop_begin,
    .pull_visible = on_pull_visible,
};
