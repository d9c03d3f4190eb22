#include "protocol/uv/refusals.h"

#include <inttypes.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/table.h"
#include "protocol/limits.h"
#include "protocol/replication/fetch_client.h"
#include "protocol/replication/puller.h"
#include "protocol/uv/ports/log.h"

/* ---- Requests of others ------------------------------------------------------------------------ */

/* The timestamp comes from the sender, and may be any number. */
static void describe_clock_skew(int64_t stamp_unix_s, int64_t now_unix_s, char reason_out[100])
{
    bool is_ahead = stamp_unix_s > now_unix_s;
    uint64_t apart_s = is_ahead ? (uint64_t)stamp_unix_s - (uint64_t)now_unix_s
                                : (uint64_t)now_unix_s - (uint64_t)stamp_unix_s;
    (void)snprintf(reason_out, 100, "its clock is %" PRIu64 " s %s this one; the limit is %d s",
                   apart_s, is_ahead ? "ahead of" : "behind", (int)RP_MAC_TOLERANCE_S);
}

static void log_refused_request(struct real_failure_log *refusals,
                                const struct rp_observation *seen)
{
    char reason[100] =
        "its MAC is wrong or was used before (compare shared_secret and cluster_name)";
    const struct rp_clock_port *clock = &refusals->clock;
    if (seen->error == RP_ERR_TIME) {
        describe_clock_skew((int64_t)seen->lsn,
                            clock->wall_unix_ns(clock->state) / (int64_t)RP_NS_PER_S, reason);
    }
    if (seen->error == RP_ERR_TIME || seen->error == RP_ERR_AUTH) {
        real_log_printf(&refusals->log, RP_LOG_WARN, "refused a request (%.*s) from %.*s: %s",
                        REAL_LOG_VIEW(seen->code), REAL_LOG_VIEW(seen->peer_id), reason);
    }
}

/* ---- Files -------------------------------------------------------------------------------------- */

/* Returns NULL if the file had no recent failure and `is_added` is false. */
static struct real_failure_log_file *find_failure_record(struct real_failure_log *refusals,
                                                         struct rp_view path, bool is_added)
{
    uint64_t path_hash = rp_table_hash(path) | 1;
    for (size_t index = 0; index < REAL_REFUSALS_FILE_COUNT && index < refusals->next_index;
         index += 1) {
        if (refusals->files[index].path_hash == path_hash) {
            return &refusals->files[index];
        }
    }
    if (!is_added) {
        return NULL;
    }
    struct real_failure_log_file *file =
        &refusals->files[refusals->next_index++ % REAL_REFUSALS_FILE_COUNT];
    *file = (struct real_failure_log_file){.path_hash = path_hash};
    return file;
}

/* Records why a pull failed, skipping duplicates. `source` is a peer or the local disk. */
static void add_pull_failure_cause(struct real_failure_log *refusals, struct rp_view path,
                                   struct rp_view source, const char *cause)
{
    char entry[200];
    struct real_failure_log_file *file = find_failure_record(refusals, path, true);
    size_t length = strlen(file->causes);
    (void)snprintf(entry, sizeof entry, "%.*s: %s", REAL_LOG_VIEW(source), cause);
    if (strstr(file->causes, entry) == NULL && length + strlen(entry) + 2 < sizeof file->causes) {
        (void)snprintf(file->causes + length, sizeof file->causes - length, "%s%s",
                       length == 0 ? "" : "; ", entry);
    }
}

static void add_disk_failure_cause(struct real_failure_log *refusals,
                                   const struct rp_observation *seen)
{
    add_pull_failure_cause(refusals, seen->path, rp_view_text("local disk"),
                           seen->error == RP_ERR_INVALID
                               ? "a symbolic link, file or folder is in the way"
                           : seen->error == RP_ERR_IO ? "input/output error"
                                                      : rp_strerror(seen->error));
}

static const char *describe_ack_code(struct rp_view code)
{
    switch (rp_ack_code_parse(code)) {
    case RP_ACK_CODE_NOT_FOUND: return "does not have the file";
    case RP_ACK_CODE_MANIFEST: return "does not have the file in its manifest";
    case RP_ACK_CODE_AUTH: return "refused the request (compare secrets and clocks)";
    case RP_ACK_CODE_BACKEND: return "cannot read the file";
    case RP_ACK_CODE_RAFT: return "has no manifest yet";
    default: return "refused the request (see its log)";
    }
}

static bool has_fetch_class(const struct rp_observation *seen, enum rp_fetch_class class)
{
    return rp_view_is(seen->code, rp_fetch_class_name(class));
}

static void record_fetch_failure(struct real_failure_log *refusals,
                                 const struct rp_observation *seen)
{
    const char *cause =
        seen->error != 0 ? rp_strerror(seen->error) : "sent an invalid or incomplete response";
    if (seen->value == RP_FETCH_OK || seen->value == RP_FETCH_NOT_ON_PEER ||
        has_fetch_class(seen, RP_FETCH_CLASS_REJECTED)) {
        return; /* the cause, if any, was recorded when the peer's ack arrived */
    }
    if (has_fetch_class(seen, RP_FETCH_CLASS_SINK)) {
        add_disk_failure_cause(refusals, seen);
        return;
    }
    if (seen->value == RP_FETCH_CHECKSUM_MISMATCH) {
        cause = "sent a damaged copy (checksum mismatch)";
    } else if (has_fetch_class(seen, RP_FETCH_CLASS_SIZE_MISMATCH)) {
        cause = "has a damaged copy or another version (size mismatch)";
    } else if (seen->value == RP_FETCH_CANCELLED) {
        cause = "timed out"; /* only a timeout makes a cancelled pull count as failed */
    }
    add_pull_failure_cause(refusals, seen->path, seen->peer_id, cause);
}

static void log_pull_failure_or_repair(struct real_failure_log *refusals,
                                       const struct rp_observation *seen)
{
    struct real_failure_log_file *file = find_failure_record(refusals, seen->path, false);
    if (seen->value == RP_PULL_FAILED) {
        real_log_printf(&refusals->log, RP_LOG_WARN,
                        "gave up fetching %.*s after %" PRIu64 " attempt%s: %s",
                        REAL_LOG_VIEW(seen->path), seen->value2, seen->value2 == 1 ? "" : "s",
                        file != NULL && file->causes[0] != '\0' ? file->causes
                        : seen->value2 == 0                     ? "its name cannot be stored"
                                            : "no peer is reachable, or the file is in use here");
    }
    if (file == NULL) {
        return;
    }
    if (file->is_damaged && seen->value == RP_PULL_PULLED) {
        real_log_printf(&refusals->log, RP_LOG_INFO,
                        "repaired the damaged copy of %.*s from a peer", REAL_LOG_VIEW(seen->path));
    }
    file->is_damaged =
        file->is_damaged && seen->value != RP_PULL_PULLED && seen->value != RP_PULL_PRESENT;
    file->causes[0] = '\0';
}

static void log_damaged_copy(struct real_failure_log *refusals, const struct rp_observation *seen)
{
    struct real_failure_log_file *file = find_failure_record(refusals, seen->path, true);
    if (!file->is_damaged) {
        file->is_damaged = true;
        real_log_printf(
            &refusals->log, RP_LOG_WARN,
            "the local copy of %.*s is damaged or outdated: its %s differs from the manifest",
            REAL_LOG_VIEW(seen->path), seen->value != 0 ? "checksum" : "size");
    }
}

void real_failure_log_observe(struct real_failure_log *refusals, const struct rp_observation *seen)
{
    bool is_failure =
        seen->error != 0 && seen->error != RP_ERR_CANCELLED && seen->error != RP_ERR_STOPPED;
    if (seen->kind == RP_SEE_REQUEST_REFUSED) {
        log_refused_request(refusals, seen);
    } else if (seen->kind == RP_SEE_ACK && seen->value2 == 0) {
        add_pull_failure_cause(refusals, seen->path, seen->peer_id, describe_ack_code(seen->code));
    } else if (seen->kind == RP_SEE_FETCH_END) {
        record_fetch_failure(refusals, seen);
    } else if (seen->kind == RP_SEE_PUBLISHED && is_failure) {
        add_disk_failure_cause(refusals, seen);
    } else if (seen->kind == RP_SEE_PULL_END) {
        log_pull_failure_or_repair(refusals, seen);
    } else if (seen->kind == RP_SEE_ABSENT && (seen->value != 0 || seen->code.length_bytes > 0)) {
        log_damaged_copy(refusals, seen);
    } else if (seen->kind == RP_SEE_PROPOSE_END && is_failure) {
        real_log_printf(&refusals->log, RP_LOG_WARN,
                        "a registration or other change of the manifest failed: %s%s%.*s",
                        rp_strerror(seen->error), seen->code.length_bytes == 0 ? "" : ", code ",
                        REAL_LOG_VIEW(seen->code));
    } else if (seen->kind == RP_SEE_REGISTER_DONE && seen->error != 0) {
        real_log_printf(&refusals->log, RP_LOG_WARN, "did not register %.*s: %s",
                        REAL_LOG_VIEW(seen->path),
                        seen->error == RP_ERR_NOT_FOUND ? "the file is no longer on the disk"
                                                        : rp_strerror(seen->error));
    }
}
