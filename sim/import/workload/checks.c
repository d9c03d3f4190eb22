/* Finds configurations that cannot be simulated, or with which Arc would not start or not form a cluster. The rules
 * are those of Arc's cmd/arc/main.go, internal/config/config.go and internal/cluster/coordinator.go. */
#include <stdlib.h>
#include <strings.h>

#include "sim/import/workload/setup.h"

#define WOULD_EXIT  "Arc would not start"
#define STAYS_ALONE "Arc would not join a cluster"
#define ANYWAY      " The simulation assumes that this is fixed."

#define LEADER_LEASE_MS 500

/* A switch that is on needs a further key. */
static const struct {
    const char *if_on, *needs, *what, *effect;
} REQUIREMENTS[] = {
    {"ARC_CLUSTER_ENABLED", "ARC_CLUSTER_SHARED_SECRET", "a shared secret", WOULD_EXIT},
    {"ARC_SERVER_TLS_ENABLED", "ARC_SERVER_TLS_CERT_FILE", "a certificate", WOULD_EXIT},
    {"ARC_SERVER_TLS_ENABLED", "ARC_SERVER_TLS_KEY_FILE", "a private key", WOULD_EXIT},
    {"ARC_EDGE_SYNC_ENABLED", "ARC_EDGE_SYNC_HUB_ID", "a hub id", WOULD_EXIT},
    {"ARC_EDGE_SYNC_ENABLED", "ARC_ENCRYPTION_KEY", "an encryption key", WOULD_EXIT},
    {"ARC_CLUSTER_TLS_ENABLED", "ARC_CLUSTER_TLS_CERT_FILE", "a certificate", STAYS_ALONE},
    {"ARC_CLUSTER_TLS_ENABLED", "ARC_CLUSTER_TLS_KEY_FILE", "a private key", STAYS_ALONE},
};

static bool is_missing(const struct import_setup *setup, const char *variable)
{
    return import_setting(setup, variable) == NULL && !setup->container.has_unread_source;
}

static bool is_text(const struct import_setup *setup, const char *variable, const char *unset,
                    const char *text)
{
    return strcmp(import_setting_text(setup, variable, unset), text) == 0;
}

/* ---- Rules: each returns whether the configuration has the problem ---------------------------- */

static bool is_standalone(const struct import_setup *setup)
{
    return setup->is_standalone;
}

static bool lacks_replication(const struct import_setup *setup)
{
    return !setup->is_standalone && import_is_off(setup, "ARC_CLUSTER_REPLICATION_ENABLED");
}

/* Arc accepts a number with an optional unit of its own, but not a Kubernetes quantity such as 4Gi. */
static bool has_bad_memory_limit(const struct import_setup *setup)
{
    static const char *const units[] = {"", "B", "KB", "MB", "GB", "TB", "%"};
    const char *text = import_setting_text(setup, "ARC_DATABASE_MEMORY_LIMIT", "1");
    const char *unit = text + strspn(text, "0123456789.");
    for (size_t row = 0; unit > text && row < IMPORT_ROWS(units); row += 1) {
        if (strcmp(unit + strspn(unit, " "), units[row]) == 0) {
            return false;
        }
    }
    return true;
}

static bool has_system_path(const struct import_setup *setup)
{
    static const char *const roots[] = {"/etc/",  "/usr/", "/bin/", "/sbin/", "/boot/",
                                        "/proc/", "/sys/", "/dev/", "/root/"};
    const char *path = import_format(setup->container.job, "%s/", import_files_path(setup));
    bool is_system = strcmp(path, "/") == 0;
    for (size_t row = 0; row < IMPORT_ROWS(roots); row += 1) {
        is_system = is_system || import_begins(path, roots[row]);
    }
    return is_system;
}

static bool has_no_role(const struct import_setup *setup)
{
    return !setup->is_standalone && setup->role == IMPORT_WRITER &&
           !is_text(setup, "ARC_CLUSTER_ROLE", "", "writer");
}

static bool has_refused_role(const struct import_setup *setup)
{
    return has_no_role(setup) && setup->release == RP_RELEASE_ARC_26_09 &&
           !is_text(setup, "ARC_CLUSTER_ROLE", "standalone", "standalone");
}

static bool bootstraps_without_vote(const struct import_setup *setup)
{
    return !setup->is_standalone && setup->release == RP_RELEASE_ARC_26_09 &&
           setup->role > IMPORT_WRITER && import_is_on(setup, "ARC_CLUSTER_RAFT_BOOTSTRAP");
}

static long milliseconds_of(const struct import_setup *setup, const char *variable, long unset)
{
    const long value = strtol(import_setting_text(setup, variable, "0"), NULL, 10);
    return value > 0 ? value : unset;
}

static bool has_bad_raft_timeouts(const struct import_setup *setup)
{
    const long heartbeat_ms = milliseconds_of(setup, "ARC_CLUSTER_RAFT_HEARTBEAT_TIMEOUT", 500);
    return !setup->is_standalone &&
           (heartbeat_ms < LEADER_LEASE_MS ||
            milliseconds_of(setup, "ARC_CLUSTER_RAFT_ELECTION_TIMEOUT", 1000) < heartbeat_ms);
}

static const json_t *files_mount(const struct import_setup *setup)
{
    return import_knows_files_path(setup)
               ? import_container_mount(&setup->container, import_files_path(setup))
               : NULL;
}

static bool has_unmounted_files(const struct import_setup *setup)
{
    return import_knows_files_path(setup) && files_mount(setup) == NULL;
}

static bool has_read_only_files(const struct import_setup *setup)
{
    return json_is_true(json_object_get(files_mount(setup), "readOnly"));
}

static bool has_computed_sub_path(const struct import_setup *setup)
{
    return json_object_get(files_mount(setup), "subPathExpr") != NULL;
}

static bool has_init_container_on_files(const struct import_setup *setup)
{
    const char *name = import_text(files_mount(setup), "name");
    const json_t *containers = import_get(setup->container.pod, "spec.initContainers");
    for (size_t index = 0; *name != '\0' && index < json_array_size(containers); index += 1) {
        const json_t *mounts = json_object_get(json_array_get(containers, index), "volumeMounts");
        for (size_t row = 0; row < json_array_size(mounts); row += 1) {
            if (strcmp(import_text(json_array_get(mounts, row), "name"), name) == 0) {
                return true;
            }
        }
    }
    return false;
}

static bool has_separate_raft_volume(const struct import_setup *setup)
{
    const char *path = import_setup_path(
        setup, import_setting_text(setup, "ARC_CLUSTER_RAFT_DATA_DIR", "./data/raft"));
    const json_t *raft = import_container_mount(&setup->container, path);
    const json_t *files = import_container_mount(&setup->container, import_files_path(setup));
    return !setup->is_standalone && import_knows_files_path(setup) &&
           strcmp(import_text(raft, "name"), import_text(files, "name")) != 0;
}

static bool has_changing_node_id(const struct import_setup *setup)
{
    const struct import_setting *id = import_setting(setup, "ARC_CLUSTER_NODE_ID");
    return !setup->is_standalone && setup->container.workload->kind == IMPORT_STATEFULSET &&
           id != NULL && !id->is_in_command && strstr(id->text, IMPORT_MARK_UNKNOWN) != NULL;
}

static bool lacks_license(const struct import_setup *setup)
{
    return !setup->is_standalone && is_missing(setup, "ARC_LICENSE_KEY") &&
           is_missing(setup, "ARC_LICENSE_FILE_PATH");
}

static bool lacks_address(const struct import_setup *setup)
{
    return !setup->is_standalone && is_missing(setup, "ARC_CLUSTER_ADVERTISE_ADDR");
}

/* Without an advertised Raft address, Arc advertises the address on which it listens. */
static bool lacks_raft_address(const struct import_setup *setup)
{
    return !setup->is_standalone && !lacks_address(setup) &&
           is_missing(setup, "ARC_CLUSTER_RAFT_ADVERTISE_ADDR") &&
           (is_missing(setup, "ARC_CLUSTER_RAFT_BIND_ADDR") ||
            import_setting_text(setup, "ARC_CLUSTER_RAFT_BIND_ADDR", "x")[0] == ':');
}

static const struct {
    bool (*applies)(const struct import_setup *setup);
    bool is_only_for_arc;
    enum import_section section;
    const char *text;
} RULES[] = {
    {has_bad_memory_limit, true, IMPORT_FIRST_WARNING,
     WOULD_EXIT ", because database.memory_limit is not a size such as 4GB." ANYWAY},
    {has_system_path, true, IMPORT_FIRST_WARNING,
     WOULD_EXIT ", because storage.local_path is in a system directory." ANYWAY},
    {has_refused_role, true, IMPORT_FIRST_WARNING,
     WOULD_EXIT ", because cluster.role is not writer, reader, compactor or standalone." ANYWAY},
    {bootstraps_without_vote, true, IMPORT_FIRST_WARNING,
     WOULD_EXIT ", because raft_bootstrap is set for a role that does not vote." ANYWAY},
    {has_bad_raft_timeouts, true, IMPORT_FIRST_WARNING,
     STAYS_ALONE ", because raft_heartbeat_timeout is below 500 or above raft_election_timeout."},
    {is_standalone, false, IMPORT_FIRST_WARNING,
     "clustering is off (ARC_CLUSTER_ENABLED), so each pod runs standalone and has only its own "
     "files. To count lost files, the pods are simulated as a cluster without replication."},
    {lacks_replication, false, IMPORT_FIRST_WARNING,
     "replication is off (ARC_CLUSTER_REPLICATION_ENABLED), so the pods copy no files."},
    {has_unmounted_files, true, IMPORT_WARNING,
     "no volume is mounted at storage.local_path (default: /app/data/arc), so the files are "
     "deleted "
     "with the pod."},
    {has_read_only_files, true, IMPORT_FIRST_WARNING,
     "the volume of the files is mounted read-only, so Arc cannot store any." ANYWAY},
    {has_computed_sub_path, true, IMPORT_WARNING,
     "the volume of the files has a subPathExpr. The simulation assumes that a new pod gets the "
     "same directory."},
    {has_init_container_on_files, true, IMPORT_WARNING,
     "an init container mounts the volume of the files. The simulation assumes that it deletes "
     "nothing."},
    {has_separate_raft_volume, true, IMPORT_WARNING,
     "cluster.raft_data_dir is not on the volume of the files. The simulation keeps or loses both "
     "together."},
    {has_no_role, true, IMPORT_WARNING,
     "ARC_CLUSTER_ROLE names no writer, reader or compactor. Arc's default role, standalone, is "
     "simulated as writer (--role)."},
    {has_changing_node_id, true, IMPORT_WARNING,
     "ARC_CLUSTER_NODE_ID does not come from the pod's name. The simulation assumes that it is "
     "unique "
     "and survives the pod."},
    {lacks_raft_address, true, IMPORT_WARNING,
     "ARC_CLUSTER_RAFT_ADVERTISE_ADDR is unset, so Arc advertises a Raft address without a host, "
     "which "
     "the leader cannot reach." ANYWAY},
    {lacks_address, true, IMPORT_ASSUMED,
     "peers can reach the pods, although ARC_CLUSTER_ADVERTISE_ADDR is unset"},
    {lacks_license, true, IMPORT_ASSUMED,
     "Arc has a license for clustering, although ARC_LICENSE_KEY is unset; without one it runs "
     "standalone"},
};

/* ---- The whole ------------------------------------------------------------------------------- */

static void refuse_shared_storage(const struct import_setup *setup)
{
    const char *backend = import_setting_text(setup, "ARC_STORAGE_BACKEND", "local");
    backend += strspn(backend, " \t\n");
    const size_t length = strlen("local");
    const bool is_local = strncasecmp(backend, "local", length) == 0 &&
                          backend[length + strspn(backend + length, " \t\n")] == '\0';
    if (!is_local || import_is_on(setup, "ARC_CLUSTER_SHARED_STORAGE_MODE")) {
        (void)import_fail(setup->container.job, setup->container.place,
                          "%s: %s. With shared object storage such as S3, peers copy no files, so "
                          "there is no replication to simulate",
                          setup->container.workload->name,
                          is_local ? "cluster.shared_storage_mode is on"
                                   : "storage.backend is not local");
    }
}

void import_check_setup(const struct import_setup *setup)
{
    const struct import_container *container = &setup->container;
    const bool is_arc = setup->program == IMPORT_ARC;
    refuse_shared_storage(setup);
    for (size_t row = 0; is_arc && row < IMPORT_ROWS(REQUIREMENTS); row += 1) {
        if (import_is_on(setup, REQUIREMENTS[row].if_on) &&
            is_missing(setup, REQUIREMENTS[row].needs)) {
            import_container_note(container, IMPORT_FIRST_WARNING,
                                  "%s without %s: %s is on, and %s is missing." ANYWAY,
                                  REQUIREMENTS[row].effect, REQUIREMENTS[row].what,
                                  REQUIREMENTS[row].if_on, REQUIREMENTS[row].needs);
        }
    }
    for (size_t row = 0; row < IMPORT_ROWS(RULES); row += 1) {
        if ((is_arc || !RULES[row].is_only_for_arc) && RULES[row].applies(setup)) {
            import_container_note(container, RULES[row].section, "%s", RULES[row].text);
        }
    }
    for (size_t index = 0; index < setup->settings.count; index += 1) {
        const struct import_setting *setting = setup->settings.items[index];
        if (setting->warning != NULL) {
            import_container_note(container, IMPORT_WARNING, "%s.", setting->warning);
        }
    }
}
