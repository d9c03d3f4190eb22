#include "sim/base/config_use.h"

#define AS_DESCRIBED "as described"

/* A row says how releases up to `last` use a key (behaviour.md 14). The first match counts. */
static const struct {
    const char *prefix;
    enum rp_release last;
    const char *use;
} uses[] = {
    {"heartbeat_", RP_RELEASE_CURRENT, "ignored"},
    {"replication_catchup_", RP_RELEASE_PHASE2, "ignored: has no catch-up"},
    {"replication_catchup_barrier_timeout_ms", RP_RELEASE_ARC_26_09,
     "after this time catch-up begins, even if the manifest is not current"},
    {"replication_catchup_barrier_timeout_ms", RP_RELEASE_CURRENT,
     "timeout of one request to the leader, which is retried until it succeeds"},
    {"replication_reconciliation_interval_seconds", RP_RELEASE_ARC, "ignored: never rescans"},
    {"replication_reconciliation_interval_seconds", RP_RELEASE_ARC_26_09, AS_DESCRIBED},
    {"replication_reconciliation_interval_seconds", RP_RELEASE_CURRENT,
     "ignored: rescans after 1 to 4 minutes, while a file is missing"},
    {"query_gate_on_catchup", RP_RELEASE_PHASE3, "ignored: never refuses queries"},
    {"reconciliation.", RP_RELEASE_PHASE3, "ignored: has no reconciliation"},
    {"reconciliation.", RP_RELEASE_ARC_26_09, AS_DESCRIBED},
    {"reconciliation.manifest_only_dry_run", RP_RELEASE_CURRENT, AS_DESCRIBED},
    {"reconciliation.delete_pre_manifest_orphans", RP_RELEASE_CURRENT,
     "ignored: deletes only copies of files that were deleted from the manifest"},
    {"reconciliation.", RP_RELEASE_CURRENT, "asks the other nodes before it deletes"},
    {"replication_retry_max_attempts", RP_RELEASE_PHASE2,
     "each attempt asks the node that wrote the file"},
    {"replication_retry_max_attempts", RP_RELEASE_CURRENT, "each attempt asks all peers in turn"},
    {"replication_queue_size", RP_RELEASE_ARC, "files that do not fit are never fetched"},
    {"replication_queue_size", RP_RELEASE_CURRENT, "files that do not fit are fetched later"},
    {"scrub_interval", RP_RELEASE_ARC_26_09, "ignored: does not scrub"},
    {"shutdown_timeout", RP_RELEASE_ARC_26_09, "ignored: does not hand over files"},
    {"shutdown_timeout", RP_RELEASE_CURRENT,
     "in a simulation it follows the grace period unless it is set"},
    {"flush_leader_timeout", RP_RELEASE_ARC_26_09, "ignored: never refuses"},
    {"max_staleness", RP_RELEASE_ARC_26_09, "ignored: stays ready"},
    {"second_shared_secret", RP_RELEASE_ARC_26_09, "ignored: has one secret"},
    {"zone", RP_RELEASE_ARC_26_09, "ignored: has no zones"},
};

const char *sim_config_use(const char *key, enum rp_release release)
{
    for (size_t i = 0; i < sizeof uses / sizeof uses[0]; i++) {
        if (strncmp(key, uses[i].prefix, strlen(uses[i].prefix)) == 0 && release <= uses[i].last) {
            return uses[i].use;
        }
    }
    return AS_DESCRIBED;
}

bool sim_config_is_ignored(const char *key, enum rp_release release)
{
    return rp_view_starts_with(rp_view_text(sim_config_use(key, release)), rp_view_text("ignored"));
}
