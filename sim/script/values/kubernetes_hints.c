#include "sim/script/values/kubernetes_hints.h"

#include <ctype.h>
#include <stdbool.h>
#include <stddef.h>

#include "protocol/release.h"

#define CONTROLLERS "c:statefulset and c:deployment"
#define FIELD       "this is a field of " CONTROLLERS
#define PROBE_FIELD "this belongs in a probe of " CONTROLLERS
#define GRACE                                                                                      \
    "use 'grace' of n:stop, n:restart, n:replace and c:rotate; " CONTROLLERS                       \
    " have terminationGracePeriodSeconds"
#define PLACEMENT CONTROLLERS " place pods by 'machines' and 'podAntiAffinity'"
#define RESOURCES "not supported: CPU and memory of nodes are not limited"
#define VOLUME                                                                                     \
    "c:statefulset has volumeClaimTemplates = { storage = \"10Gi\" }, and c:deployment has "       \
    "persistentVolumeClaim"
#define SETTINGS "use 'config' of 'cluster'; see: replisim list config"
#define MANIFEST                                                                                   \
    "not supported: " CONTROLLERS " take fields without the levels of a manifest; see: "           \
    "replisim import-k8s --help"
#define CONTROLLER_CALL(call) "use set:" call ", where set is from " CONTROLLERS_EITHER
#define CONTROLLERS_EITHER    "c:statefulset or c:deployment"

struct kubernetes_name_hint {
    const char *name, *hint;
};

/* These kubectl verbs get a hint only when they are used as calls, not as option keys. */
static const struct kubernetes_name_hint calls[] = {
    {"autoscale", CONTROLLER_CALL("scale")},
    {"cordon", "use c:machine(n):cordon()"},
    {"delete", "use n:delete_pod; c:delete(path) deletes a file"},
    {"drain", "use c:machine(n):drain()"},
    {"exec", "not supported: pods run no commands; n:files, n:query and n:stats inspect one"},
    {"rollout", CONTROLLER_CALL("rollout")},
    {"scale", CONTROLLER_CALL("scale")},
    {"taint", "c:machine(n):cordon() keeps pods away"},
    {"uncordon", "use c:machine(name):uncordon()"},
};

/* Hints for Kubernetes field names. Names that are valid scenario keys too, such as `name` and `partition`, have
 * none. */
static const struct kubernetes_name_hint names[] = {
    {"activeDeadlineSeconds", "use 'limit', in virtual time"},
    {"affinity", PLACEMENT},
    {"annotations", MANIFEST},
    {"apiVersion", MANIFEST},
    {"configMap", SETTINGS},
    {"containers", MANIFEST},
    {"cpu", RESOURCES},
    {"emptyDir", FIELD "; n:replace and c:rotate have volume = \"lost\""},
    {"env", SETTINGS},
    {"envFrom", SETTINGS},
    {"failureThreshold", PROBE_FIELD},
    {"gracePeriodSeconds", GRACE},
    {"httpGet", "put 'path' directly in the probe"},
    {"image", "use 'release', one of " RP_RELEASE_NAMES},
    {"imagePullPolicy", "not supported: images are not pulled"},
    {"initialDelaySeconds", PROBE_FIELD},
    {"labels", MANIFEST},
    {"lifecycle", CONTROLLERS " have preStop = \"5s\", for a hook that sleeps"},
    {"limits", RESOURCES "; 'limit' is the virtual time that `run` may take"},
    {"livenessProbe", FIELD},
    {"maxSurge", "this belongs in strategy.rollingUpdate of c:deployment"},
    {"maxUnavailable", "use 'max_unavailable' of c:rotate; controllers have it in 'rollingUpdate' "
                       "of their strategy, and in 'podDisruptionBudget'"},
    {"memory", RESOURCES},
    {"metadata", MANIFEST},
    {"minAvailable", "this belongs in 'podDisruptionBudget' of " CONTROLLERS},
    {"minReadySeconds", FIELD},
    {"nodeAffinity", PLACEMENT},
    {"nodeSelector", PLACEMENT},
    {"periodSeconds", PROBE_FIELD},
    {"persistentVolumeClaim", VOLUME},
    {"persistentVolumeClaimRetentionPolicy", "this is a field of c:statefulset"},
    {"podAffinity", PLACEMENT},
    {"podAntiAffinity", FIELD},
    {"podDisruptionBudget", FIELD},
    {"podManagementPolicy", "this is a field of c:statefulset"},
    {"preStop", FIELD},
    {"readinessProbe", FIELD},
    {"replicas",
     "use 'writers', 'readers' and 'compactors' of 'cluster', or 'replicas' of " CONTROLLERS},
    {"requests", RESOURCES},
    {"resources", RESOURCES},
    {"restartPolicy", "not supported: containers of a controller are always restarted; other nodes "
                      "stay down until n:start"},
    {"rollingUpdate",
     "this belongs in 'updateStrategy' of c:statefulset and 'strategy' of c:deployment"},
    {"secretKeyRef", "use 'shared_secret' in 'config'"},
    {"selector", PLACEMENT},
    {"serviceName", "not needed: all nodes of a cluster share one headless Service"},
    {"spec", MANIFEST},
    {"startupProbe", FIELD},
    {"storageClassName",
     "not supported: 'storage' sets the speed of all disks, n:disk the faults of one"},
    {"successThreshold", PROBE_FIELD},
    {"tcpSocket", "use a probe with path = \"/healthz\""},
    {"template", MANIFEST},
    {"terminationGracePeriodSeconds", GRACE},
    {"timeoutSeconds", PROBE_FIELD},
    {"tolerations", "use 'tolerationSeconds' of " CONTROLLERS},
    {"topologyKey", PLACEMENT},
    {"topologySpreadConstraints", PLACEMENT},
    {"updateStrategy", "this is a field of c:statefulset"},
    {"volumeClaimTemplates", VOLUME},
    {"volumeMounts", VOLUME},
};

static bool matches_camel_or_snake_case(const char *known, const char *name)
{
    while (*known != '\0' || *name != '\0') {
        if (*name == '_') {
            name += 1;
            continue;
        }
        if (tolower((unsigned char)*known) != tolower((unsigned char)*name)) {
            return false;
        }
        known += 1;
        name += 1;
    }
    return true;
}

static const char *find_hint(const struct kubernetes_name_hint *rows, size_t row_count,
                             const char *name)
{
    size_t row = 0;
    while (row < row_count && !matches_camel_or_snake_case(rows[row].name, name)) {
        row += 1;
    }
    return row == row_count ? NULL : rows[row].hint;
}

const char *script_kubernetes_hint(const char *name)
{
    return find_hint(names, sizeof names / sizeof names[0], name);
}

const char *script_kubernetes_call_hint(const char *name)
{
    return find_hint(calls, sizeof calls / sizeof calls[0], name);
}
