/* Finds configurations that cannot be simulated, or with which Arc would not start or not form a cluster. The rules
 * are those of Arc's cmd/arc/main.go, internal/config/config.go and internal/cluster/coordinator.go. */
#include <stdlib.h>
#include <strings.h>

#include "sim/import/workload/setup.h"

#define WOULD_EXIT  "Arc would not start"
#define STAYS_ALONE "Arc would not join a cluster"

#define LEADER_LEASE_MS 500

/* Boolean settings (`if_on`) that require another setting (`needs`) when they are on. */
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

static void refuse_shared_storage(const struct import_workload_setup *setup)
{
    const char *backend = setup_setting_value(setup, "ARC_STORAGE_BACKEND", "local");
    backend += strspn(backend, " \t\n");
    const size_t length = strlen("local");
    const bool is_local = strncasecmp(backend, "local", length) == 0 &&
                          backend[length + strspn(backend + length, " \t\n")] == '\0';
    if (!is_local || setup_flag_is_on(setup, "ARC_CLUSTER_SHARED_STORAGE_MODE")) {
        (void)import_fail(setup->job, setup->place,
                          "%s: %s. With shared object storage such as S3, peers copy no files, so "
                          "there is no replication to simulate",
                          setup->workload->name,
                          is_local ? "cluster.shared_storage_mode is on"
                                   : "storage.backend is not local");
    }
}

/* Returns true if Arc accepts the text as a memory limit: a number with an optional Arc unit, not a quantity like
 * 4Gi. */
static bool is_valid_arc_memory_limit(const char *text)
{
    const size_t digits = strspn(text, "0123456789.");
    const char *unit = text + digits + strspn(text + digits, " ");
    return digits > 0 && (*unit == '\0' || import_is_in_word_list(unit, "B KB MB GB TB %"));
}

/* The path must come from import_clean_path, which writes the root as "". */
static bool is_system_path(struct import_job *job, const char *path)
{
    return *path == '\0' ||
           import_is_in_word_list(import_copy_prefix(job, path, 1 + strcspn(path + 1, "/")),
                                  "/etc /usr /bin /sbin /boot /proc /sys /dev /root");
}

static bool has_bad_raft_timeouts(const struct import_workload_setup *setup)
{
    long heartbeat_ms =
        strtol(setup_setting_value(setup, "ARC_CLUSTER_RAFT_HEARTBEAT_TIMEOUT", ""), NULL, 10);
    long election_ms =
        strtol(setup_setting_value(setup, "ARC_CLUSTER_RAFT_ELECTION_TIMEOUT", ""), NULL, 10);
    heartbeat_ms = heartbeat_ms > 0 ? heartbeat_ms : 500;
    return heartbeat_ms < LEADER_LEASE_MS || (election_ms > 0 ? election_ms : 1000) < heartbeat_ms;
}

static bool is_mounted_by_init_container(const struct import_workload_setup *setup,
                                         const char *volume)
{
    const json_t *containers = import_json_at_path(setup->pod, "spec.initContainers");
    for (size_t index = 0; *volume != '\0' && index < json_array_size(containers); index += 1) {
        if (import_json_find_element(
                import_json_at_path(json_array_get(containers, index), "volumeMounts"), "name",
                volume) != NULL) {
            return true;
        }
    }
    return false;
}

static void warn_if(const struct import_workload_setup *setup, bool has_problem,
                    enum import_section section, const char *text)
{
    if (has_problem) {
        setup_add_summary_note(setup, section, "%s", text);
    }
}

static void problem_if(const struct import_workload_setup *setup, bool has_problem,
                       const char *text, const char *remedy)
{
    if (has_problem) {
        setup_add_problem(setup, IMPORT_REMEDY(remedy), "%s", text);
    }
}

static void check_arc_would_start(const struct import_workload_setup *setup)
{
    const bool is_clustered = !setup->is_standalone;
    const bool checks_roles = is_clustered && setup->release == RP_RELEASE_ARC_26_09;
    const char *role = setup_setting_value(setup, "ARC_CLUSTER_ROLE", "standalone");
    for (size_t row = 0; row < IMPORT_ROWS(REQUIREMENTS); row += 1) {
        if (setup_flag_is_on(setup, REQUIREMENTS[row].if_on) &&
            setup_is_definitely_unset(setup, REQUIREMENTS[row].needs)) {
            setup_add_problem(
                setup, IMPORT_REMEDY(import_format(setup->job, "Set %s.", REQUIREMENTS[row].needs)),
                "%s without %s: %s is on, and %s is missing." IMPORT_ANYWAY,
                REQUIREMENTS[row].effect, REQUIREMENTS[row].what, REQUIREMENTS[row].if_on,
                REQUIREMENTS[row].needs);
        }
    }
    problem_if(
        setup,
        !is_valid_arc_memory_limit(setup_setting_value(setup, "ARC_DATABASE_MEMORY_LIMIT", "1")),

        WOULD_EXIT ", because database.memory_limit is not a size such as 4GB." IMPORT_ANYWAY,
        "Write database.memory_limit with one of Arc's units, such as 4GB.");
    problem_if(setup, is_system_path(setup->job, setup_data_directory(setup)),
               WOULD_EXIT ", because storage.local_path is in a system directory." IMPORT_ANYWAY,
               "Set storage.local_path to a directory on the data volume.");
    problem_if(
        setup,
        checks_roles && setup->role == IMPORT_WRITER &&
            !import_is_in_word_list(role, "writer standalone"),

        WOULD_EXIT
        ", because cluster.role is not writer, reader, compactor or standalone." IMPORT_ANYWAY,
        "Set cluster.role to one of these, in lower case.");
    problem_if(setup,
               checks_roles && setup->role > IMPORT_WRITER &&
                   setup_flag_is_on(setup, "ARC_CLUSTER_RAFT_BOOTSTRAP"),

               WOULD_EXIT
               ", because raft_bootstrap is set for a role that does not vote." IMPORT_ANYWAY,
               "Set raft_bootstrap only for a writer.");
    problem_if(setup, is_clustered && has_bad_raft_timeouts(setup),
               STAYS_ALONE
               ", because raft_heartbeat_timeout is below 500 or above raft_election_timeout.",
               "Set raft_heartbeat_timeout to a value from 500 to raft_election_timeout.");
}

static void check_node_would_start(const struct import_workload_setup *setup)
{
    if (!setup->is_standalone && setup_is_definitely_unset(setup, "ARC_CLUSTER_SHARED_SECRET") &&
        setup_is_definitely_unset(setup, "ARC_CLUSTER_SHARED_SECRET_FILE")) {
        setup_add_problem(
            setup,
            IMPORT_REMEDY("Set ARC_CLUSTER_SHARED_SECRET.", .is_doubtful = setup_may_differ(setup)),
            "the node would not start without a shared secret: ARC_CLUSTER_SHARED_SECRET is "
            "missing." IMPORT_ANYWAY);
    }
    warn_if(setup, !setup_knows_data_directory(setup), IMPORT_WARNING,
            "the input shows no absolute path for --data. The simulation assumes a directory on "
            "the data volume.");
}

static void check_volumes(const struct import_workload_setup *setup)
{
    const json_t *mount = setup_find_volume_mount(setup, setup_data_directory(setup));
    const char *volume = import_json_string(mount, "name");
    const char *raft_path = setup_setting_value(setup, "ARC_CLUSTER_RAFT_DATA_DIR", "./data/raft");
    const json_t *raft_mount =
        setup_find_volume_mount(setup, setup_absolute_path(setup, raft_path));
    if (json_is_true(json_object_get(mount, "readOnly"))) {
        setup_add_problem(setup,
                          IMPORT_REMEDY("Remove readOnly from the volumeMount.",
                                        .field = setup_mount_field(setup, mount, "readOnly")),
                          "the volume of the files is mounted read-only, so the node cannot store "
                          "any." IMPORT_ANYWAY);
    }
    if (mount == NULL) {
        const struct import_setting *path = setup_find_setting(setup, "ARC_STORAGE_LOCAL_PATH");
        setup_add_summary_note(
            setup, IMPORT_WARNING,
            "no volume is mounted at storage.local_path (%s%s), so the files are deleted with the "
            "pod.",
            path == NULL ? "default: " : "",
            path != NULL && path->is_secret
                ? "from a Secret"
                : import_intern_printable(setup->job, setup_data_directory(setup)));
    }
    warn_if(setup, json_object_get(mount, "subPathExpr") != NULL, IMPORT_WARNING,
            "the volume of the files has a subPathExpr. The simulation assumes that a new pod gets "
            "the same directory.");
    warn_if(setup, is_mounted_by_init_container(setup, volume), IMPORT_WARNING,
            "an init container mounts the volume of the files. The simulation assumes that it "
            "deletes nothing.");
    warn_if(setup, !setup->is_standalone && !import_json_string_equals(raft_mount, "name", volume),
            IMPORT_WARNING,
            "cluster.raft_data_dir is not on the volume of the files. The simulation keeps or "
            "loses both together.");
}

static void check_membership_settings(const struct import_workload_setup *setup)
{
    const struct import_setting *id = setup_nonempty_setting(setup, "ARC_CLUSTER_NODE_ID");
    const bool has_unknown_id =
        id != NULL && !id->is_in_command && strstr(id->text, IMPORT_MARK_UNKNOWN) != NULL;
    const bool names_writer =
        strcmp(setup_setting_value(setup, "ARC_CLUSTER_ROLE", ""), "writer") == 0;
    const bool lacks_address = setup_is_definitely_unset(setup, "ARC_CLUSTER_ADVERTISE_ADDR");
    /* Without an advertised Raft address, Arc advertises the address on which it listens. */
    const bool lacks_raft_host =
        setup_is_definitely_unset(setup, "ARC_CLUSTER_RAFT_ADVERTISE_ADDR") &&
        (setup_is_definitely_unset(setup, "ARC_CLUSTER_RAFT_BIND_ADDR") ||
         *setup_setting_value(setup, "ARC_CLUSTER_RAFT_BIND_ADDR", "") == ':');
    warn_if(setup, setup->role == IMPORT_WRITER && !names_writer, IMPORT_WARNING,
            "ARC_CLUSTER_ROLE names no writer, reader or compactor. Arc's default role, "
            "standalone, is simulated as writer (--role).");
    warn_if(setup, has_unknown_id && setup->workload->kind == IMPORT_STATEFULSET, IMPORT_WARNING,
            "ARC_CLUSTER_NODE_ID does not come from the pod's name. The simulation assumes that it "
            "is unique and survives the pod.");
    warn_if(setup, lacks_raft_host && !lacks_address, IMPORT_WARNING,
            "ARC_CLUSTER_RAFT_ADVERTISE_ADDR is unset, so Arc advertises a Raft address without a "
            "host, which the leader cannot reach." IMPORT_ANYWAY);
    warn_if(setup, lacks_address, IMPORT_ASSUMED,
            "peers can reach the pods, although ARC_CLUSTER_ADVERTISE_ADDR is unset");
    warn_if(setup,
            setup_is_definitely_unset(setup, "ARC_LICENSE_KEY") &&
                setup_is_definitely_unset(setup, "ARC_LICENSE_FILE_PATH"),
            IMPORT_WARNING,
            "neither ARC_LICENSE_KEY nor ARC_LICENSE_FILE_PATH is set. Without a license Arc forms "
            "no cluster, and each pod runs standalone. The simulation assumes a license.");
}

void setup_check_configuration(const struct import_workload_setup *setup)
{
    refuse_shared_storage(setup);
    if (setup->program == IMPORT_ARC) {
        check_arc_would_start(setup);
    } else if (setup_runs_replisim_node(setup)) {
        check_node_would_start(setup);
    }
    problem_if(
        setup, setup->is_standalone,
        "clustering is off (ARC_CLUSTER_ENABLED), so each pod runs standalone and has only its "
        "own files. To count lost files, the pods are simulated as a cluster without "
        "replication.",
        "Set ARC_CLUSTER_ENABLED=true.");
    problem_if(setup,
               !setup->is_standalone && setup_flag_is_off(setup, "ARC_CLUSTER_REPLICATION_ENABLED"),

               "replication is off (ARC_CLUSTER_REPLICATION_ENABLED), so the pods copy no files.",
               "Set ARC_CLUSTER_REPLICATION_ENABLED=true.");
    if (setup_knows_data_directory(setup)) {
        check_volumes(setup);
    }
    if (setup->program == IMPORT_ARC && !setup->is_standalone) {
        check_membership_settings(setup);
    }
    for (size_t index = 0; index < setup->settings.count; index += 1) {
        if (setup->settings.items[index].warning != NULL) {
            setup_add_summary_note(setup, IMPORT_WARNING, "%s.",
                                   setup->settings.items[index].warning);
        }
    }
}
