#include "protocol/uv/control/metrics.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "protocol/raft/bridge.h"
#include "protocol/raft/generation.h"
#include "protocol/uv/control/http.h"

#define PAGE_BYTES (UINT32_C(2) << 20)

/* A writer keeps its first error, so that a long text needs only one check. */
struct text_writer {
    struct rp_buffer *out;
    int error;
};

static void write_text(struct text_writer *writer, struct rp_view text)
{
    writer->error = writer->error != 0 ? writer->error : rp_buffer_append(writer->out, text);
}

__attribute__((format(printf, 2, 3))) static void print(struct text_writer *writer,
                                                        const char *format, ...)
{
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    write_text(writer,
               rp_view_make(text, length < (int)sizeof text ? (size_t)length : sizeof text - 1));
}

static double ns_to_seconds(uint64_t duration_ns)
{
    return (double)duration_ns / (double)RP_NS_PER_S;
}

/* ---- Prometheus -------------------------------------------------------------------------------- */

static void write_metric(struct text_writer *writer, const char *type, const char *name,
                         const char *help, uint64_t value)
{
    print(writer, "# HELP replisim_%s %s\n# TYPE replisim_%s %s\nreplisim_%s %" PRIu64 "\n", name,
          help, name, type, name, value);
}

static void write_gauge(struct text_writer *writer, const char *name, const char *help,
                        uint64_t value)
{
    write_metric(writer, "gauge", name, help, value);
}

static void write_counter(struct text_writer *writer, const char *name, const char *help,
                          uint64_t value)
{
    char full[80];
    (void)snprintf(full, sizeof full, "%s_total", name);
    write_metric(writer, "counter", full, help, value);
}

/* The rows follow the order of RP_PULL_COUNTER_TABLE. */
static const struct {
    const char *name, *help;
    bool is_gauge; /* a current amount, which may fall */
} PULLS[] = {
    {"enqueued", "files queued for fetching", false},
    {"skipped_self", "files skipped because this node wrote them", false},
    {"skipped_local", "files skipped because they were already on disk", false},
    {"pulled", "files fetched", false},
    {"failed", "pulls that failed after all attempts; a later rescan retries them", false},
    {"dropped", "files dropped because the queue was full", false},
    {"checksum_mismatch", "attempts that ended in a checksum mismatch", false},
    {"peer_lookup_failure", "attempts that found no peer to ask", false},
    {"queue_depth", "files waiting to be fetched", true},
    {"skipped_dup", "files skipped because they were already queued or in flight", false},
    {"bad_offset_server", "attempts to resume that the peer refused", false},
    {"bad_offset_backend", "attempts to resume that the local disk refused", false},
    {"inflight_count", "files being fetched", true},
    {"cancelled", "fetches cancelled by a shutdown", false},
    {"obsolete", "fetches abandoned because the file was deleted or replaced", false},
    {"rescans", "scans for missing files", false},
    {"resumed", "attempts that resumed a partial download", false},
    {"body_bytes", "file bytes received from peers", false},
};
static_assert(sizeof PULLS / sizeof PULLS[0] == RP_PULL_COUNTER_COUNT, "each has its help");

static void write_pull_metrics(struct text_writer *writer, const struct rp_pull_counters *counters)
{
    for (size_t row = 0; row < RP_PULL_COUNTER_COUNT; row += 1) {
        char full[64];
        RP_ASSERT(strcmp(PULLS[row].name, rp_pull_counter_name(row)) == 0);
        (void)snprintf(full, sizeof full, "pull_%s", PULLS[row].name);
        uint64_t value = rp_pull_counter_value(counters, row);
        if (strcmp(full, "pull_inflight_count") == 0) {
            /* Prometheus reserves the suffix "_count" for histograms. */
            write_gauge(writer, "pull_inflight", PULLS[row].help, value);
        } else {
            (PULLS[row].is_gauge ? write_gauge : write_counter)(writer, full, PULLS[row].help,
                                                                value);
        }
    }
}

static void write_lag_histogram(struct text_writer *writer, const struct real_lag_metrics *lag)
{
    static const char NAME[] = "replisim_replication_lag_seconds";
    print(writer,
          "# HELP %s time from a file's registration to its local copy, except refills\n# TYPE %s "
          "histogram\n",
          NAME, NAME);
    for (size_t row = 0; row < REAL_LAG_BOUND_COUNT; row += 1) {
        print(writer, "%s_bucket{le=\"%g\"} %" PRIu64 "\n", NAME, REAL_LAG_BOUNDS_S[row],
              lag->counts[row]);
    }
    print(writer, "%s_bucket{le=\"+Inf\"} %" PRIu64 "\n%s_sum %.9f\n%s_count %" PRIu64 "\n", NAME,
          lag->count, NAME, ns_to_seconds(lag->sum_ns), NAME, lag->count);
}

/* Counts the members that have a vote, as far as this node knows. */
static size_t count_voters(const struct rp_bridge *consensus)
{
    struct rp_member_view members[RP_PEER_COUNT_MAX];
    size_t voter_count = 0;
    size_t count = rp_bridge_members(consensus, members, RP_PEER_COUNT_MAX);
    for (size_t row = 0; row < count && row < RP_PEER_COUNT_MAX; row += 1) {
        voter_count += members[row].rank == RP_MEMBER_VOTER;
    }
    return voter_count;
}

/* Counts the files that this node lacks. Returns false while it refuses queries, as the count is unknown then. */
static bool count_missing_files(const struct real_status_source *subject, uint64_t *count_out)
{
    if (rp_node_is_query_gated(subject->node)) {
        return false;
    }
    *count_out = rp_node_query(subject->node, rp_view_text("")).missing_count;
    return true;
}

int real_metrics_write(const struct real_status_source *subject, struct rp_buffer *out)
{
    struct text_writer writer = {out, 0};
    struct rp_node_inspection seen;
    uint64_t missing_count = 0;
    rp_node_inspect(subject->node, &seen);
    const struct rp_manifest *manifest = seen.manifest;
    write_gauge(&writer, "ready", "1 if the node may answer queries",
                rp_node_is_ready(subject->node));
    write_gauge(&writer, "leader", "1 if the node is the leader", seen.is_leader);
    write_gauge(&writer, "has_leader", "1 if the node knows a leader", seen.has_leader);
    write_gauge(&writer, "voters", "voting members; the cluster needs a majority of them",
                count_voters(subject->consensus));
    write_gauge(&writer, "missing_any", "1 if any file is missing locally", seen.is_missing_any);
    if (count_missing_files(subject, &missing_count)) {
        write_gauge(&writer, "missing_files", "files in the manifest but not on this node",
                    missing_count);
    }
    write_gauge(&writer, "manifest_files", "files in the manifest",
                manifest == NULL ? 0 : rp_manifest_file_count(manifest));
    write_gauge(&writer, "manifest_index", "index of the last applied log entry",
                manifest == NULL ? 0 : rp_manifest_applied_index(manifest));
    write_gauge(&writer, "peers", "known nodes, this one included", seen.peer_count);
    write_gauge(&writer, "connections", "open peer connections, inbound and outbound",
                seen.connection_count);
    struct rp_node_tally tally;
    write_gauge(&writer, "slots_used", "slots that inbound connections and served fetches occupy",
                rp_node_tally(subject->node, &tally) ? tally.inbound_count + tally.serve_count : 0);
    write_gauge(&writer, "register_queue_depth", "local files waiting to be registered",
                seen.registrar.queue_depth + seen.registrar.under_way_count);
    write_counter(&writer, "registered", "local files registered", seen.registrar.applied);
    write_counter(&writer, "register_errors", "registrations that failed and were retried",
                  seen.registrar.apply_errs);
    write_counter(&writer, "queries_refused", "queries refused during catch-up",
                  seen.query_refused_count);
    write_pull_metrics(&writer, &seen.puller);
    write_lag_histogram(&writer, subject->lag);
    write_counter(&writer, "refilled",
                  "files fetched that predate this process or that it had lost",
                  subject->lag->refill_count);
    return writer.error;
}

/* ---- JSON -------------------------------------------------------------------------------------- */

/* Writes `before`, such as a comma and a JSON key, and then `value` as a quoted JSON string. */
static void write_string(struct text_writer *writer, const char *before, struct rp_view value)
{
    write_text(writer, rp_view_text(before));
    writer->error = writer->error != 0 ? writer->error : rp_json_append_text(writer->out, value);
}

static const char *json_bool_text(bool is_true)
{
    return is_true ? "true" : "false";
}

/* Writes every node that this node lists, including itself. */
static void write_peers(struct text_writer *writer, const struct rp_node *node)
{
    size_t cursor = 0;
    const char *before = "{\"node_id\":";
    for (const struct rp_peer *peer; (peer = rp_node_next_listed(node, &cursor)) != NULL;) {
        write_string(writer, before, peer->id);
        write_string(writer, ",\"role\":", peer->role);
        write_string(writer, ",\"address\":", peer->address);
        write_string(writer, ",\"state\":", rp_view_text(peer->state_text));
        print(writer, "}");
        before = ",{\"node_id\":";
    }
}

static void write_catchup_and_pull_counts(struct text_writer *writer,
                                          const struct rp_node_inspection *seen)
{
    print(writer, ",\"catchup\":{");
    for (size_t row = 0; row < RP_CATCHUP_STATUS_COUNT; row += 1) {
        print(writer, "%s\"%s\":%" PRId64, row == 0 ? "" : ",", rp_catchup_status_name(row),
              rp_catchup_status_value(&seen->catchup, row));
    }
    print(writer, "},\"pulls\":{");
    for (size_t row = 0; row < RP_PULL_COUNTER_COUNT; row += 1) {
        print(writer, "%s\"%s\":%" PRIu64, row == 0 ? "" : ",", rp_pull_counter_name(row),
              rp_pull_counter_value(&seen->puller, row));
    }
    print(writer, "}");
}

/* Writes the manifest and the peers as JSON. "missing" is null while the number of missing files is unknown. */
static void write_manifest(struct text_writer *writer, const struct real_status_source *subject,
                           const struct rp_manifest *manifest)
{
    uint64_t missing_count = 0;
    print(writer, ",\"manifest\":{\"files\":%zu,\"index\":%" PRIu64 ",\"missing\":",
          rp_manifest_file_count(manifest), rp_manifest_applied_index(manifest));
    if (count_missing_files(subject, &missing_count)) {
        print(writer, "%" PRIu64 "}", missing_count);
    } else {
        print(writer, "null}");
    }
    print(writer, ",\"peers\":[");
    write_peers(writer, subject->node);
    print(writer, "]");
}

static void write_leader_and_primary(struct text_writer *writer,
                                     const struct real_status_source *subject,
                                     const struct rp_manifest *manifest)
{
    const struct rp_consensus_status *status = &subject->consensus_status;
    const struct rp_node_record *leader =
        status->has_leader ? rp_manifest_node_by_raft_id(manifest, status->leader_raft_id) : NULL;
    const struct rp_node_record *primary = rp_manifest_primary_writer(manifest);
    if (status->is_leader || leader != NULL) {
        write_string(writer, ",\"leader_id\":",
                     status->is_leader ? rp_node_name(subject->node) : leader->id);
    }
    if (primary != NULL) {
        write_string(writer, ",\"primary_id\":", primary->id);
    }
}

static void write_activity(struct text_writer *writer, const struct real_status_source *subject,
                           const struct rp_node_inspection *seen)
{
    print(writer,
          ",\"term\":%" PRIu64 ",\"query_gated\":%s,\"degraded\":%s,\"idle\":%s"
          ",\"pending_registrations\":%" PRIu64,
          subject->consensus_status.term, json_bool_text(rp_node_is_query_gated(subject->node)),
          json_bool_text(seen->is_degraded), json_bool_text(seen->is_idle),
          (uint64_t)(seen->registrar.queue_depth + seen->registrar.under_way_count));
}

int real_status_write(const struct real_status_source *subject, struct rp_buffer *out)
{
    struct text_writer writer = {out, 0};
    struct rp_node_inspection seen;
    const struct rp_config *config = subject->config;
    const struct real_lag_metrics *lag = subject->lag;
    rp_node_inspect(subject->node, &seen);
    write_string(&writer, "{\"node_id\":", rp_view_text(config->node_id));
    if (!rp_view_is(rp_node_name(subject->node), config->node_id)) {
        write_string(&writer, ",\"alias\":", rp_node_name(subject->node));
    }
    write_string(&writer, ",\"cluster_name\":", rp_view_text(config->cluster_name));
    if (seen.cluster_id != 0) {
        print(&writer, ",\"cluster_id\":\"%016" PRIx64 "\"", seen.cluster_id);
    }
    write_string(&writer, ",\"role\":", rp_view_text(config->role));
    write_string(&writer, ",\"release\":", rp_view_text(rp_release_name(subject->release)));
    print(&writer, ",\"ready\":%s,\"leader\":%s,\"has_leader\":%s",
          json_bool_text(rp_node_is_ready(subject->node)), json_bool_text(seen.is_leader),
          json_bool_text(seen.has_leader));
    if (rp_node_staleness(subject->node) != NULL) {
        write_string(&writer, ",\"stale\":", rp_view_text(rp_node_staleness(subject->node)));
    }
    if (rp_node_awaited_peer(subject->node).length_bytes != 0) {
        write_string(&writer, ",\"awaited_peer\":", rp_node_awaited_peer(subject->node));
    }
    print(&writer, ",\"voters\":%zu", count_voters(subject->consensus));
    const struct rp_log_end end = rp_bridge_log_end(subject->consensus);
    print(&writer,
          ",\"log\":{\"generation\":%" PRIu64 ",\"term\":%" PRIu64 ",\"index\":%" PRIu64 "}",
          rp_generation_of_index(end.index), end.term, end.index);
    if (seen.manifest != NULL) {
        write_manifest(&writer, subject, seen.manifest);
        write_leader_and_primary(&writer, subject, seen.manifest);
    }
    write_activity(&writer, subject, &seen);
    print(&writer,
          ",\"lag_seconds\":{\"copies\":%" PRIu64
          ",\"last\":%.6f,\"worst\":%.6f,\"refilled\":%" PRIu64 "}",
          lag->count, ns_to_seconds(lag->last_ns), ns_to_seconds(lag->worst_ns), lag->refill_count);
    write_catchup_and_pull_counts(&writer, &seen);
    print(&writer, "}\n");
    return writer.error;
}

static void write_entry(struct text_writer *writer, const char *before,
                        const struct rp_file_entry *entry)
{
    write_string(writer, before, entry->path);
    write_string(writer, ",\"sha256\":", entry->sha256);
    write_string(writer, ",\"origin_node_id\":", entry->origin_node_id);
    print(writer, ",\"size_bytes\":%" PRId64 ",\"lsn\":%" PRIu64 "}", entry->size_bytes,
          entry->lsn);
}

int real_manifest_write(const struct rp_manifest *manifest, struct rp_view after_path,
                        struct rp_buffer *out)
{
    struct text_writer writer = {out, 0};
    const struct rp_file_entry *entry = NULL;
    const char *before = "{\"path\":";
    print(&writer, "{\"index\":%" PRIu64 ",\"files\":[", rp_manifest_applied_index(manifest));
    while (writer.error == 0 && out->length_bytes < PAGE_BYTES &&
           rp_manifest_page(manifest, after_path, &entry, 1) == 1) {
        write_entry(&writer, before, entry);
        before = ",{\"path\":";
        after_path = entry->path;
        rp_file_entry_release(entry); /* the manifest still holds it */
    }
    if (writer.error == 0 && out->length_bytes >= PAGE_BYTES) {
        print(&writer, "],\"next\":\"/manifest?after=");
        writer.error = writer.error != 0 ? writer.error : real_http_percent_encode(after_path, out);
        print(&writer, "\"}\n");
    } else {
        print(&writer, "]}\n");
    }
    return writer.error;
}
