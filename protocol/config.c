#include "protocol/config.h"

#include <inttypes.h>
#include <openssl/crypto.h>
#include <stdio.h>

#include "protocol/base/bytes.h"
#include "protocol/base/cron.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/quantity.h"
#include "protocol/config_file.h"
#include "protocol/limits.h"
#include "protocol/role.h"

#define NOTE_BYTES      160
#define DURATION_MAX_NS (UINT64_C(1) << 62)
#define PPM_PER_ONE     1000000
#define VOTERS_DEFAULT  5

/* ---- The table ------------------------------------------------------------------------------- */

enum field_type {
    FIELD_BOOL,
    FIELD_TEXT,
    FIELD_SECRET,
    FIELD_SCHEDULE,     /* cron; what is none is refused */
    FIELD_COUNT,        /* uint32_t; below 1: the default */
    FIELD_DURATION,     /* rp_time_ns; 0 or less: the default */
    FIELD_DURATION_OFF, /* as before, but 0 is kept: it means off, or what the release has */
    FIELD_SHARE,        /* ppm; outside 0..1 or no number: the default */
    FIELD_SHARE_LIMIT,  /* ppm; above 1: 1; 0 or less is refused */
    FIELD_UNUSED        /* a duration that is checked and forgotten */
};

struct row {
    struct rp_config_key key;
    enum field_type type;
    size_t offset;
    uint64_t unit_ns;   /* durations */
    uint32_t count_max; /* counts: more is refused, ours */
};

#define AT(field) offsetof(struct rp_config, field)
#define ROW_BOOL(name, field, text, about)                                                         \
    {                                                                                              \
        {name, RP_CONFIG_BOOL, "", text, "", about}, FIELD_BOOL, AT(field), 0, 0                   \
    }
#define ROW_TEXT(name, field, text, rule, about)                                                   \
    {                                                                                              \
        {name, RP_CONFIG_TEXT, "", text, rule, about}, FIELD_TEXT, AT(field), 0, 0                 \
    }
#define ROW_COUNT(name, field, text, max, about)                                                   \
    {                                                                                              \
        {name, RP_CONFIG_INTEGER, "", text, "<= 0: " text, about}, FIELD_COUNT, AT(field), 0, max  \
    }
#define ROW_S(name, field, text, about)                                                            \
    {                                                                                              \
        {name, RP_CONFIG_INTEGER, "s", text, "<= 0: " text, about}, FIELD_DURATION, AT(field),     \
            RP_NS_PER_S, 0                                                                         \
    }
#define ROW_MS(name, field, text, about)                                                           \
    {                                                                                              \
        {name, RP_CONFIG_INTEGER, "ms", text, "<= 0: " text, about}, FIELD_DURATION, AT(field),    \
            RP_NS_PER_MS, 0                                                                        \
    }
#define ROW_UNUSED(name, text)                                                                     \
    {                                                                                              \
        {name, RP_CONFIG_INTEGER, "s", text, "unused", "accepted and ignored, as in Arc"},         \
            FIELD_UNUSED, 0, RP_NS_PER_S, 0                                                        \
    }

/* behaviour.md 14, in its order; then 12.3, then ingest, then ours. */
static const struct row ROWS[] = {
    ROW_BOOL("enabled", is_enabled, "false", "whether the node takes part in a cluster"),
    ROW_TEXT("node_id", node_id, "", "empty: host name and port", "name of this node"),
    ROW_TEXT("role", role, "standalone", "any other value: the node does not start",
             "writer, reader, compactor or standalone"),
    ROW_TEXT("cluster_name", cluster_name, "arc-cluster", "",
             "name of the cluster, which every signature covers"),
    ROW_TEXT("seeds", seeds, "", "separated by commas",
             "addresses that a node contacts to join the cluster"),
    ROW_TEXT("coordinator_addr", coordinator_addr, ":9100", "empty: no listener",
             "address on which the node listens for its peers"),
    ROW_TEXT("advertise_addr", advertise_addr, "", "empty: unreachable",
             "address at which peers reach the node"),
    ROW_S("health_check_interval", health_check_interval_ns, "5",
          "time between heartbeats, and between health checks"),
    ROW_UNUSED("health_check_timeout", "3"),
    ROW_COUNT("unhealthy_threshold", unhealthy_threshold, "3", 1000000,
              "failed checks after which a peer is unhealthy; after twice as many it is dead"),
    ROW_UNUSED("heartbeat_interval", "1"),
    ROW_UNUSED("heartbeat_timeout", "5"),
    ROW_TEXT("raft_data_dir", raft_data_dir, "./data/raft", "empty: no consensus",
             "folder of the consensus log"),
    ROW_TEXT("raft_bind_addr", raft_bind_addr, ":9200", "", "address on which consensus listens"),
    ROW_TEXT("raft_advertise_addr", raft_advertise_addr, "", "",
             "address at which peers reach consensus"),
    ROW_BOOL("raft_bootstrap", is_raft_bootstrap, "false",
             "form a new cluster if this node has no log, and no seed address leads to a cluster"),
    ROW_MS("raft_election_timeout", raft_election_timeout_ns, "1000",
           "time without a leader after which an election begins"),
    ROW_MS("raft_heartbeat_timeout", raft_heartbeat_timeout_ns, "500",
           "time between heartbeats of the consensus leader"),
    ROW_S("raft_snapshot_interval", raft_snapshot_interval_ns, "300",
          "time between snapshots of the manifest"),
    ROW_COUNT("raft_snapshot_threshold", raft_snapshot_threshold, "10000", 1000000000,
              "log entries after which a snapshot is taken; unless this is set, `current` also "
              "waits until the log has grown by the size of the last snapshot"),
    {{"shared_secret", RP_CONFIG_TEXT, "", "", "empty or blank: fatal with clustering",
      "key for the signatures (MACs) of all messages; never shown"},
     .type = FIELD_SECRET,
     .offset = AT(shared_secret)},
    ROW_BOOL("tls_enabled", is_tls_enabled, "false", "TLS on the peer channel"),
    ROW_TEXT("tls_cert_file", tls_cert_file, "", "needed with TLS", "certificate, PEM"),
    ROW_TEXT("tls_key_file", tls_key_file, "", "needed with TLS", "private key, PEM"),
    ROW_TEXT("tls_ca_file", tls_ca_file, "", "empty: the system's roots",
             "certificate authorities, PEM; if set, clients are verified too"),
    ROW_BOOL("replication_enabled", is_replication_enabled, "false",
             "whether the node fetches files from peers, and hands over its own when it stops"),
    ROW_COUNT("replication_pull_workers", replication_pull_workers, "4", 4096,
              "how many files are fetched at a time; up to four spare workers take files that "
              "large or slow ones hold up"),
    ROW_COUNT("replication_queue_size", replication_queue_size, "1024", 16777216,
              "how many files may wait to be fetched"),
    ROW_MS("replication_fetch_timeout_ms", replication_fetch_timeout_ns, "60000",
           "time limit of one fetch"),
    ROW_MS("replication_serve_timeout_ms", replication_serve_timeout_ns, "120000",
           "time limit for sending one file"),
    ROW_COUNT("replication_retry_max_attempts", replication_retry_max_attempts, "3", 1000000,
              "attempts to fetch a file before the node gives up"),
    ROW_BOOL("replication_catchup_enabled", is_replication_catchup_enabled, "true",
             "whether a node looks for missing files at its start (catch-up)"),
    {{"replication_catchup_barrier_timeout_ms", RP_CONFIG_INTEGER, "ms", "0",
      "<= 0: the release's default",
      "time limit for getting the current manifest before catch-up begins; 0 means 10000, or "
      "30000 in arc-26.09 and arc-27.01"},
     .type = FIELD_DURATION_OFF,
     .offset = AT(replication_catchup_barrier_timeout_ns),
     .unit_ns = RP_NS_PER_MS},
    {{"replication_catchup_queue_high_water", RP_CONFIG_NUMBER, "", "0.8",
      "<= 0, >= 1 or not a number: 0.8",
      "how full the queue of fetches may be before catch-up pauses"},
     .type = FIELD_SHARE,
     .offset = AT(replication_catchup_queue_high_water_ppm)},
    ROW_S("replication_reconciliation_interval_seconds", replication_reconciliation_interval_ns,
          "300", "time between two searches for missing files, after catch-up"),
    ROW_BOOL("query_gate_on_catchup", is_query_gate_on_catchup, "false",
             "refuse queries until catch-up has ended; needs catch-up"),
    ROW_BOOL("raft_pre_vote", is_raft_pre_vote, "true",
             "whether a voter asks the others before it starts an election"),
    ROW_BOOL("stale_local_sweep", is_stale_local_sweep, "true",
             "whether a node removes files whose deletion it missed"),
    {{"stale_local_sweep_max_fraction", RP_CONFIG_NUMBER, "", "0.5",
      ">= 1: no limit; <= 0 or not a number: refused",
      "largest share of a node's files that one pass may remove, if they are 1000 or more"},
     .type = FIELD_SHARE_LIMIT,
     .offset = AT(stale_local_sweep_max_ppm)},
    ROW_BOOL("reconciliation.enabled", is_reconciliation_enabled, "false",
             "whether manifest and disk are compared regularly"),
    ROW_BOOL("reconciliation.manifest_only_dry_run", is_reconciliation_dry_run, "true",
             "report orphans only, and delete nothing"),
    ROW_S("reconciliation.grace_window_seconds", reconciliation_grace_ns, "86400",
          "time for which files without an entry are kept"),
    ROW_COUNT("reconciliation.max_manifest_size", reconciliation_manifest_cap, "200000", 100000000,
              "number of entries above which a run is aborted"),
    ROW_COUNT("reconciliation.max_deletes_per_run", reconciliation_delete_cap, "10000", 100000000,
              "maximum deletions in a run, counting both entries and files"),
    ROW_COUNT("reconciliation.batch_size", reconciliation_batch, "1000", 100000,
              "deletions in one command"),
    {{"reconciliation.schedule", RP_CONFIG_TEXT, "", "17 4 * * *", "empty: 17 4 * * *",
      "time of the runs, as a cron expression in UTC"},
     .type = FIELD_SCHEDULE,
     .offset = AT(reconciliation_schedule)},
    ROW_S("reconciliation.clock_skew_allowance_seconds", reconciliation_skew_ns, "300",
          "added to the grace window, since clocks differ"),
    ROW_S("reconciliation.per_prefix_timeout_seconds", reconciliation_list_timeout_ns, "300",
          "time limit for listing the disk"),
    ROW_S("reconciliation.max_run_duration_seconds", reconciliation_run_timeout_ns, "1800",
          "time limit of one run"),
    ROW_COUNT("reconciliation.sample_paths_cap", reconciliation_sample, "10", 100,
              "how many paths the report of a run names"),
    ROW_COUNT("reconciliation.max_root_walk_databases", reconciliation_root_walk, "1000", 1000000,
              "how many databases without an entry are listed in a run"),
    ROW_COUNT("reconciliation.recheck_concurrency", reconciliation_rechecks, "8", 1000000,
              "how many orphans are checked again at a time, at most 64"),
    ROW_BOOL("reconciliation.delete_pre_manifest_orphans", is_reconciliation_of_strays, "false",
             "whether orphan files outside database/measurement/year/month/day/hour/ are deleted "
             "instead of reported"),
    ROW_MS("ingest.max_buffer_age_ms", buffer_age_max_ns, "5000",
           "time after which a writer flushes the acknowledged rows in its buffer"),
    ROW_COUNT("ingest.max_buffer_size", buffer_row_count_max, "50000", UINT32_MAX,
              "number of rows at which a buffer is flushed at once"),
    ROW_BOOL("wal.enabled", is_wal_enabled, "false",
             "whether buffered rows are also kept in a write-ahead log"),
    ROW_TEXT("wal.sync_mode", wal_sync_mode, "fdatasync", "",
             "fsync and fdatasync sync the write-ahead log every 100 ms; async never does"),
    ROW_TEXT("wal.ack_mode", wal_ack_mode, "auto", "",
             "when a write is acknowledged: with auto and durable after the write-ahead log is "
             "synced, in every sync mode; with queued at once"),
    ROW_BOOL("failover_enabled", is_failover_enabled, "false",
             "whether the leader replaces a primary writer that has failed"),
    {{"failover_cooldown", RP_CONFIG_INTEGER, "s", "60", "0: 60; below 0: off",
      "time after a failover in which its leader begins no other"},
     .type = FIELD_DURATION,
     .offset = AT(failover_cooldown_ns),
     .unit_ns = RP_NS_PER_S},
    {{"ingest_fence_after_ms", RP_CONFIG_INTEGER, "ms", "0", "<= 0: derived from the health checks",
      "time without contact to the leader after which a writer refuses writes"},
     .type = FIELD_DURATION_OFF,
     .offset = AT(ingest_fence_after_ns),
     .unit_ns = RP_NS_PER_MS},
    ROW_MS("write_forward_timeout_ms", write_forward_timeout_ns, "60000",
           "time limit for a write that a standby writer forwards to the primary"),
    ROW_BOOL("auth.enabled", is_auth_enabled, "true",
             "whether a starting node waits up to 30 s for a leader before it opens HTTP"),
    {{"scrub_interval", RP_CONFIG_INTEGER, "s", "86400", "0: off; below 0: 86400",
      "time in which the scrub checks every local file once"},
     .type = FIELD_DURATION_OFF,
     .offset = AT(scrub_interval_ns),
     .unit_ns = RP_NS_PER_S},
    {{"shutdown_timeout", RP_CONFIG_INTEGER, "s", "25", "0: off; below 0: 25",
      "how long a stop may wait to hand over its last copies and a needed vote"},
     .type = FIELD_DURATION_OFF,
     .offset = AT(shutdown_timeout_ns),
     .unit_ns = RP_NS_PER_S},
    {{"flush_leader_timeout", RP_CONFIG_INTEGER, "s", "0", "0 or below: never",
      "time without a leader after which the node refuses new files"},
     .type = FIELD_DURATION_OFF,
     .offset = AT(flush_leader_timeout_ns),
     .unit_ns = RP_NS_PER_S},
    ROW_BOOL("flush_needs_second_copy", needs_second_copy, "false",
             "whether a writer acknowledges a file only once a peer has it too. After 10 s the "
             "client gets an error, although the file may still be replicated"),
    {{"max_staleness", RP_CONFIG_INTEGER, "s", "0", "0 or below: off",
      "time behind the cluster, or without a leader, after which the node is not ready. A bulk "
      "import can then take all readers out of the Service"},
     .type = FIELD_DURATION_OFF,
     .offset = AT(max_staleness_ns),
     .unit_ns = RP_NS_PER_S},
    {{"raft_trailing_logs", RP_CONFIG_INTEGER, "", "0", "<= 0: the release's default",
      "log entries that are kept behind a snapshot; 0 means raft_snapshot_threshold, or 10240 "
      "in Arc's releases"},
     .type = FIELD_COUNT,
     .offset = AT(raft_trailing_logs),
     .count_max = 1000000000},
    ROW_COUNT("nonce_memory_size", nonce_count_max, "1000000", RP_NONCE_COUNT_MAX,
              "how many nonces the node remembers; at this limit it refuses further requests"),
    ROW_TEXT("zone", zone, "", "empty: none",
             "the node's zone; it prefers to fetch files from peers in the same zone"),
    ROW_TEXT("shared_secret_file", shared_secret_file, "", "shared_secret overrides it",
             "file whose first line is the secret"),
    {{"second_shared_secret", RP_CONFIG_TEXT, "", "", "empty or blank: none",
      "a second secret for rotations, which is accepted but never used to sign; never shown"},
     .type = FIELD_SECRET,
     .offset = AT(second_shared_secret)},
    ROW_TEXT("second_shared_secret_file", second_shared_secret_file, "",
             "second_shared_secret overrides it", "file whose first line is the second secret"),
    ROW_TEXT("control_addr", control_addr, "127.0.0.1:9300", "empty: none",
             "address of /healthz, /readyz, /metrics, and of the commands flush and status"),
    ROW_TEXT("storage.local_path", storage_local_path, "./data/arc", "",
             "folder of the data files"),
};
#define ROW_TOTAL (sizeof ROWS / sizeof ROWS[0])

/* This is Arc's name for the key shutdown_timeout. */
static const struct row ALIAS = ROW_S("server.shutdown_timeout", shutdown_timeout_ns, "25", "");

size_t rp_config_key_count(void)
{
    return ROW_TOTAL;
}

const struct rp_config_key *rp_config_key_at(size_t index)
{
    RP_ASSERT(index < ROW_TOTAL);
    return &ROWS[index].key;
}

uint64_t rp_config_key_max(size_t index)
{
    return ROWS[index].count_max;
}

bool rp_config_is_of_ingest(size_t index)
{
    return ROWS[index].offset >= AT(buffer_age_max_ns) && ROWS[index].offset <= AT(wal_sync_mode);
}

static const struct row *find_row(struct rp_view key)
{
    for (size_t index = 0; index < ROW_TOTAL; index += 1) {
        if (rp_view_is(key, ROWS[index].key.name)) {
            return &ROWS[index];
        }
    }
    return rp_view_is(key, ALIAS.key.name) ? &ALIAS : NULL;
}

const struct rp_config_key *rp_config_key_find(struct rp_view name)
{
    const struct row *row = find_row(name);
    for (size_t index = 0; row != NULL && index < ROW_TOTAL; index += 1) {
        if (ROWS[index].offset == row->offset && ROWS[index].type != FIELD_UNUSED) {
            return &ROWS[index].key;
        }
    }
    return row == NULL ? NULL : &row->key;
}

const char *rp_config_alias_at(size_t index)
{
    return index == 0 ? ALIAS.key.name : NULL;
}

bool rp_config_is_secret(struct rp_view name)
{
    const struct row *row = find_row(name);
    return row != NULL && row->type == FIELD_SECRET;
}

bool rp_config_is_of_one_node(struct rp_view name)
{
    static const char *const KEYS[] = {"node_id",
                                       "role",
                                       "seeds",
                                       "coordinator_addr",
                                       "advertise_addr",
                                       "raft_data_dir",
                                       "raft_bind_addr",
                                       "raft_advertise_addr",
                                       "raft_bootstrap",
                                       "shared_secret",
                                       "shared_secret_file",
                                       "second_shared_secret",
                                       "second_shared_secret_file",
                                       "tls_enabled",
                                       "tls_cert_file",
                                       "tls_key_file",
                                       "tls_ca_file",
                                       "zone",
                                       "control_addr",
                                       "storage.local_path"};
    for (size_t index = 0; index < sizeof KEYS / sizeof KEYS[0]; index += 1) {
        if (rp_view_is(name, KEYS[index])) {
            return true;
        }
    }
    return false;
}

/* ---- Fields ---------------------------------------------------------------------------------- */

static void *field_of(struct rp_config *config, const struct row *row)
{
    return (char *)config + row->offset;
}

static bool is_text_field(const struct row *row)
{
    return row->type == FIELD_TEXT || row->type == FIELD_SECRET || row->type == FIELD_SCHEDULE;
}

static void release_text(const struct rp_alloc *alloc, const struct row *row, char *text)
{
    if (text == NULL) {
        return; /* A zeroed configuration has no allocator. */
    }
    if (row->type == FIELD_SECRET) {
        OPENSSL_cleanse(text, strlen(text));
    }
    rp_release(alloc, text);
}

static int replace_text(struct rp_config *config, const struct row *row, struct rp_view text)
{
    char **field = field_of(config, row);
    char *copy = rp_view_duplicate(config->alloc, text);
    if (copy == NULL) {
        return RP_ERR_NOMEM;
    }
    release_text(config->alloc, row, *field);
    *field = copy;
    return 0;
}

const char *rp_config_format(const struct rp_config *config, size_t index, char room[32])
{
    const struct row *row = &ROWS[index];
    const void *field = (const char *)config + row->offset;
    if (row->type == FIELD_UNUSED) {
        return row->key.default_text;
    }
    if (is_text_field(row)) {
        return *(char *const *)field;
    }
    if (row->type == FIELD_BOOL) {
        return *(const bool *)field ? "true" : "false";
    }
    if (row->type == FIELD_COUNT) {
        (void)snprintf(room, 32, "%" PRIu32, *(const uint32_t *)field);
    } else if (row->type == FIELD_SHARE || row->type == FIELD_SHARE_LIMIT) {
        (void)snprintf(room, 32, "%g", *(const uint32_t *)field / (double)PPM_PER_ONE);
    } else {
        const rp_time_ns duration_ns = *(const rp_time_ns *)field;
        const bool is_whole = duration_ns % row->unit_ns == 0;
        (void)snprintf(room, 32, "%" PRIu64 "%s",
                       is_whole ? duration_ns / row->unit_ns : duration_ns, is_whole ? "" : "ns");
    }
    return room;
}

/* ---- Notes ----------------------------------------------------------------------------------- */

static void note_add(char note[NOTE_BYTES], struct rp_view text)
{
    size_t used = strlen(note);
    for (size_t index = 0; index < text.length_bytes && used + 1 < NOTE_BYTES; index += 1) {
        uint8_t byte = text.bytes[index];
        note[used] = byte < 0x20 || byte > 0x7e ? '?' : (char)byte;
        used += 1;
    }
    note[used] = '\0';
}

static void note_write(char note[NOTE_BYTES], struct rp_view subject, const char *text)
{
    note[0] = '\0';
    note_add(note,
             rp_view_make(subject.bytes, subject.length_bytes < 64 ? subject.length_bytes : 64));
    note_add(note, rp_view_text(text));
}

static int refuse(const struct row *row, char note[NOTE_BYTES], const char *text)
{
    note_write(note, rp_view_text(row->key.name), text);
    return RP_ERR_TYPE;
}

/* "KEY: 'VALUE' is not ...". */
static int refuse_text(const struct row *row, char note[NOTE_BYTES], struct rp_view value,
                       const char *wanted)
{
    struct rp_view shown = value;
    shown.length_bytes = shown.length_bytes > 24 ? 24 : shown.length_bytes;
    (void)refuse(row, note, ": '");
    note_add(note, shown);
    note_add(note, rp_view_text("' is not "));
    note_add(note, rp_view_text(wanted));
    return RP_ERR_TYPE;
}

/* ---- Setting --------------------------------------------------------------------------------- */

static int set_row_text(struct rp_config *config, const struct row *row, struct rp_view text,
                        char note[NOTE_BYTES]);

static int set_default(struct rp_config *config, const struct row *row, char note[NOTE_BYTES])
{
    int error = set_row_text(config, row, rp_view_text(row->key.default_text), note);
    if (row->offset == AT(shutdown_timeout_ns)) {
        config->given_shutdown_timeout_ns = 0;
    } else if (row->offset == AT(role)) {
        config->is_role_given = false;
    } else if (row->offset == AT(raft_snapshot_threshold)) {
        config->is_snapshot_threshold_given = false;
    }
    return error;
}

static int set_duration(struct rp_config *config, const struct row *row, int64_t duration_ns,
                        char note[NOTE_BYTES])
{
    if (row->type == FIELD_UNUSED) {
        return 0;
    }
    if (duration_ns < 0 && row->offset == AT(failover_cooldown_ns)) {
        duration_ns = 0;
    } else if (duration_ns < 0 || (duration_ns == 0 && row->type != FIELD_DURATION_OFF)) {
        return set_default(config, row, note);
    }
    rp_time_ns *field = field_of(config, row);
    *field = (rp_time_ns)duration_ns;
    if (row->offset == AT(shutdown_timeout_ns)) {
        config->given_shutdown_timeout_ns = *field;
    }
    return 0;
}

/* A plain number, in the key's unit. */
static int set_duration_number(struct rp_config *config, const struct row *row, double value,
                               char note[NOTE_BYTES])
{
    double value_ns = value * (double)row->unit_ns + 0.5;
    if (value != value || value_ns >= (double)DURATION_MAX_NS) {
        return refuse(row, note, ": not a duration, or too long");
    }
    int64_t duration_ns = value_ns >= 1 ? (int64_t)value_ns : 0;
    return set_duration(config, row, value < 0 ? -1 : duration_ns, note);
}

static int set_count(struct rp_config *config, const struct row *row, double value,
                     char note[NOTE_BYTES])
{
    if (value != value || value > (double)row->count_max) {
        return refuse(row, note, ": not a number, or too large");
    }
    bool is_default = value == 0 && strcmp(row->key.default_text, "0") == 0;
    if (value < 1 && !is_default) {
        return value == 0 || value <= -1 ? set_default(config, row, note)
                                         : refuse(row, note, ": expected an integer");
    }
    uint32_t count = (uint32_t)value;
    if ((double)count != value) {
        return refuse(row, note, ": expected an integer");
    }
    uint32_t *field = field_of(config, row);
    *field = count;
    config->is_snapshot_threshold_given |= row->offset == AT(raft_snapshot_threshold);
    return 0;
}

static int set_share(struct rp_config *config, const struct row *row, double value,
                     char note[NOTE_BYTES])
{
    if (!(value > 0 && value < 1)) {
        return set_default(config, row, note); /* a NaN comes here as well */
    }
    uint32_t ppm = (uint32_t)(value * PPM_PER_ONE + 0.5);
    uint32_t *field = field_of(config, row);
    *field = ppm == 0 ? 1 : ppm >= PPM_PER_ONE ? PPM_PER_ONE - 1 : ppm;
    return 0;
}

static int set_share_limit(struct rp_config *config, const struct row *row, double value,
                           char note[NOTE_BYTES])
{
    if (value >= 1) {
        *(uint32_t *)field_of(config, row) = PPM_PER_ONE;
        return 0;
    }
    return value > 0 ? set_share(config, row, value, note)
                     : refuse(row, note, ": must be greater than 0");
}

static int set_number(struct rp_config *config, const struct row *row, double value,
                      char note[NOTE_BYTES])
{
    switch (row->type) {
    case FIELD_COUNT: return set_count(config, row, value, note);
    case FIELD_SHARE: return set_share(config, row, value, note);
    case FIELD_SHARE_LIMIT: return set_share_limit(config, row, value, note);
    case FIELD_DURATION:
    case FIELD_DURATION_OFF:
    case FIELD_UNUSED: return set_duration_number(config, row, value, note);
    default: return refuse(row, note, ": not a number");
    }
}

static int set_duration_text(struct rp_config *config, const struct row *row, struct rp_view text,
                             char note[NOTE_BYTES])
{
    int64_t duration_ns = 0;
    int error = rp_quantity_duration(text, row->unit_ns, &duration_ns);
    if (error != 0 || duration_ns >= (int64_t)DURATION_MAX_NS) {
        return refuse_text(row, note, text, RP_QUANTITY_DURATION_FORMS);
    }
    return set_duration(config, row, duration_ns, note);
}

static bool is_nan(struct rp_view text)
{
    return text.length_bytes == 3 && (text.bytes[0] | 0x20) == 'n' &&
           (text.bytes[1] | 0x20) == 'a' && (text.bytes[2] | 0x20) == 'n';
}

static int set_number_text(struct rp_config *config, const struct row *row, struct rp_view text,
                           char note[NOTE_BYTES])
{
    double value = 0;
    if (row->unit_ns != 0) {
        return set_duration_text(config, row, text, note);
    }
    const bool is_share = row->type == FIELD_SHARE || row->type == FIELD_SHARE_LIMIT;
    if (is_share && rp_quantity_share(text, &value) != 0) {
        return is_nan(text) && row->type == FIELD_SHARE
                   ? set_default(config, row, note)
                   : refuse_text(row, note, text, RP_QUANTITY_SHARE_FORMS);
    }
    if (!is_share && rp_quantity_number(text, &value) != 0) {
        return refuse_text(row, note, text, "a whole number");
    }
    return set_number(config, row, value, note);
}

static int set_bool_text(struct rp_config *config, const struct row *row, struct rp_view text,
                         char note[NOTE_BYTES])
{
    bool is_true = false;
    if (rp_quantity_flag(text, &is_true) != 0) {
        return refuse_text(row, note, text, "true or false");
    }
    bool *field = field_of(config, row);
    *field = is_true;
    return 0;
}

static int set_row_text(struct rp_config *config, const struct row *row, struct rp_view text,
                        char note[NOTE_BYTES])
{
    if (row->type == FIELD_BOOL) {
        return set_bool_text(config, row, text, note);
    }
    if (!is_text_field(row)) {
        return set_number_text(config, row, text, note);
    }
    if (rp_view_has_byte(text, 0)) {
        return refuse(row, note, ": contains a NUL byte");
    }
    if (row->type == FIELD_SCHEDULE) {
        struct rp_schedule schedule;
        char why[NOTE_BYTES];
        text = text.length_bytes == 0 ? rp_view_text(row->key.default_text) : text;
        if (rp_schedule_parse(text, &schedule, why) != 0) {
            (void)refuse(row, note, ": ");
            note_add(note, rp_view_text(why));
            return RP_ERR_TYPE;
        }
    }
    int error = replace_text(config, row, text);
    if (error != 0) {
        note_write(note, rp_view_text(row->key.name), ": out of memory");
    } else if (row->offset == AT(role)) {
        config->is_role_given = true;
    }
    return error;
}

static const char *wanted_kind(const struct row *row)
{
    switch (row->key.kind) {
    case RP_CONFIG_BOOL: return ": expected true or false";
    case RP_CONFIG_TEXT: return ": expected a string";
    default: return ": expected a number";
    }
}

int rp_config_set(struct rp_config *config, struct rp_view key, const struct rp_config_value *value,
                  char note_out[NOTE_BYTES])
{
    const struct row *row = find_row(key);
    if (row == NULL) {
        note_write(note_out, key, ": no such configuration key");
        return RP_ERR_NOT_FOUND;
    }
    if (value->kind == RP_CONFIG_BOOL && row->type == FIELD_BOOL) {
        bool *field = field_of(config, row);
        *field = value->boolean;
        return 0;
    }
    if (value->kind == RP_CONFIG_TEXT) {
        return set_row_text(config, row, value->text, note_out);
    }
    if (value->kind == RP_CONFIG_INTEGER && row->key.kind != RP_CONFIG_TEXT) {
        return set_number(config, row, (double)value->integer, note_out);
    }
    if (value->kind == RP_CONFIG_NUMBER && row->key.kind != RP_CONFIG_TEXT) {
        return set_number(config, row, value->number, note_out);
    }
    return refuse(row, note_out, wanted_kind(row));
}

int rp_config_set_text(struct rp_config *config, struct rp_view key, struct rp_view text,
                       char note_out[NOTE_BYTES])
{
    const struct rp_config_value value = {.kind = RP_CONFIG_TEXT, .text = text};
    return rp_config_set(config, key, &value, note_out);
}

/* ---- Life ------------------------------------------------------------------------------------ */

int rp_config_init(struct rp_config *config, const struct rp_alloc *alloc)
{
    char note[NOTE_BYTES];
    memset(config, 0, sizeof *config);
    config->alloc = alloc;
    config->voter_max = VOTERS_DEFAULT;
    for (size_t index = 0; index < ROW_TOTAL; index += 1) {
        int error = set_default(config, &ROWS[index], note);
        if (error != 0) {
            RP_ASSERT(error == RP_ERR_NOMEM);
            rp_config_clear(config);
            return error;
        }
    }
    return 0;
}

void rp_config_clear(struct rp_config *config)
{
    for (size_t index = 0; index < ROW_TOTAL; index += 1) {
        if (is_text_field(&ROWS[index])) {
            char **field = field_of(config, &ROWS[index]);
            release_text(config->alloc, &ROWS[index], *field);
            *field = NULL;
        }
    }
}

int rp_config_copy(const struct rp_config *source, struct rp_config *target)
{
    int error = 0;
    *target = *source;
    for (size_t index = 0; index < ROW_TOTAL; index += 1) {
        if (is_text_field(&ROWS[index])) {
            char **field = field_of(target, &ROWS[index]);
            char *text = *field;
            *field = NULL; /* the source's until copied */
            if (error == 0) {
                error = replace_text(target, &ROWS[index], rp_view_text(text));
            }
        }
    }
    if (error != 0) {
        rp_config_clear(target);
    }
    return error;
}

rp_time_ns rp_config_barrier_timeout(const struct rp_config *config, const struct rp_traits *traits)
{
    return config->replication_catchup_barrier_timeout_ns != 0
               ? config->replication_catchup_barrier_timeout_ns
               : traits->barrier_timeout_s * RP_NS_PER_S;
}

/* ---- Start-up -------------------------------------------------------------------------------- */

static bool is_blank(const char *text)
{
    return text == NULL || text[strspn(text, " \t\r\n\v\f")] == '\0';
}

struct rp_view rp_config_second_secret(const struct rp_config *config,
                                       const struct rp_traits *traits)
{
    const bool is_accepted =
        traits->secrets_accepted == RP_SECRETS_TWO && !is_blank(config->second_shared_secret);
    return rp_view_text(is_accepted ? config->second_shared_secret : "");
}

/* behaviour.md 13.2: without a secret nothing is pulled or served, so the older releases mind only
 * where something would be. */
static bool needs_secret(const struct rp_config *config, const struct rp_traits *traits)
{
    return traits->secret_rule == RP_SECRET_ALWAYS || config->is_replication_enabled;
}

/* behaviour.md 13.1, 14: why there would be no cluster to take part in; NULL: there is one. */
static const char *why_alone(const struct rp_config *config, bool has_clustering_license)
{
    if (!config->is_enabled) {
        return "clustering is off (enabled): running standalone";
    }
    if (!has_clustering_license) {
        return "no license for clustering: running standalone";
    }
    return is_blank(config->raft_data_dir)
               ? "raft_data_dir is empty: running standalone, without consensus"
               : NULL;
}

/* The license first, since a standalone process needs no secret. */
enum rp_config_judgement rp_config_judge(const struct rp_config *config,
                                         const struct rp_traits *traits,
                                         bool has_clustering_license, char note_out[NOTE_BYTES])
{
    struct rp_view none = rp_view_make(NULL, 0);
    const char *alone = why_alone(config, has_clustering_license);
    note_write(note_out, none, alone == NULL ? "" : alone);
    if (alone != NULL) {
        return RP_CONFIG_STANDALONE;
    }
    if (is_blank(config->shared_secret) && needs_secret(config, traits)) {
        note_write(note_out, none, "shared_secret is empty or blank: refusing to start");
        return RP_CONFIG_FATAL;
    }
    if (config->is_tls_enabled &&
        (is_blank(config->tls_cert_file) || is_blank(config->tls_key_file))) {
        note_write(note_out, none, "tls_enabled needs tls_cert_file and tls_key_file");
        return RP_CONFIG_FATAL;
    }
    if (rp_role_of(traits, rp_view_text(config->role)).length_bytes == 0) {
        note_write(note_out, none, "role: there is no \"");
        note_add(note_out, rp_view_text(config->role));
        note_add(note_out, rp_view_text("\" (" RP_ROLE_NAMES "): refusing to start"));
        return RP_CONFIG_FATAL;
    }
    return RP_CONFIG_RUN;
}
