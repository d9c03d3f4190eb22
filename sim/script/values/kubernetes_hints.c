#include "sim/script/values/kubernetes_hints.h"

#include <ctype.h>
#include <stdbool.h>
#include <stddef.h>

#include "protocol/release.h"

#define CONTROLLERS "c:statefulset and c:deployment"
#define FIELD       "here it is a field of " CONTROLLERS
#define PROBE_FIELD "here it stands in a probe of " CONTROLLERS
#define GRACE                                                                                      \
    "here it is 'grace', of n:stop, n:restart, n:replace and c:rotate; " CONTROLLERS               \
    " have terminationGracePeriodSeconds"
#define PLACEMENT "here " CONTROLLERS " place pods by 'machines' and 'podAntiAffinity'"
#define RESOURCES "no counterpart: CPU and memory of nodes are not limited here"
#define VOLUME                                                                                     \
    "here c:statefulset has volumeClaimTemplates = { storage = \"10Gi\" }, and c:deployment "      \
    "has persistentVolumeClaim"
#define SETTINGS "here it is 'config' of 'cluster', with the keys of: replisim list config"
#define MANIFEST                                                                                   \
    "no counterpart: " CONTROLLERS " take fields without the levels of a manifest; see: "          \
    "replisim import-k8s --help"
#define CONTROLLER_CALL(call) "here it is set:" call ", where set is from " CONTROLLERS_EITHER
#define CONTROLLERS_EITHER    "c:statefulset or c:deployment"

struct kubernetes_name_hint {
    const char *name, *hint;
};

/* These kubectl verbs get a hint only when they are used as calls, not as option keys. */
static const struct kubernetes_name_hint calls[] = {
    {"autoscale", CONTROLLER_CALL("scale")},
    {"cordon", "here it is c:machine(n):cordon()"},
    {"delete", "here it is n:delete_pod; c:delete(path) deletes a file"},
    {"drain", "here it is c:machine(n):drain()"},
    {"exec",
     "no counterpart: pods run no commands here; n:files, n:query and n:stats look into one"},
    {"rollout", CONTROLLER_CALL("rollout")},
    {"scale", CONTROLLER_CALL("scale")},
    {"taint", "here c:machine(n):cordon() keeps pods away"},
    {"uncordon", "here it is c:machine(name):uncordon()"},
};

/* Hints for Kubernetes field names. Names that are valid scenario keys too, such as `name` and `partition`, have
 * none. */
static const struct kubernetes_name_hint names[] = {
    {"activeDeadlineSeconds", "here it is 'limit', in virtual time"},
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
    {"httpGet", "here a probe has 'path', without this level"},
    {"image", "here it is 'release', one of " RP_RELEASE_NAMES},
    {"imagePullPolicy", "no counterpart: images are not pulled here"},
    {"initialDelaySeconds", PROBE_FIELD},
    {"labels", MANIFEST},
    {"lifecycle", "here " CONTROLLERS " have preStop = \"5s\", for a hook that sleeps"},
    {"limits", RESOURCES "; 'limit' is the virtual time that a story may take"},
    {"livenessProbe", FIELD},
    {"maxSurge", "here it stands in strategy.rollingUpdate of c:deployment"},
    {"maxUnavailable", "here it is 'max_unavailable', of c:rotate; controllers have it in "
                       "'rollingUpdate' of their strategy, and in 'podDisruptionBudget'"},
    {"memory", RESOURCES},
    {"metadata", MANIFEST},
    {"minAvailable", "here it stands in 'podDisruptionBudget' of " CONTROLLERS},
    {"minReadySeconds", FIELD},
    {"nodeAffinity", PLACEMENT},
    {"nodeSelector", PLACEMENT},
    {"periodSeconds", PROBE_FIELD},
    {"persistentVolumeClaim", VOLUME},
    {"persistentVolumeClaimRetentionPolicy", "here it is a field of c:statefulset"},
    {"podAffinity", PLACEMENT},
    {"podAntiAffinity", FIELD},
    {"podDisruptionBudget", FIELD},
    {"podManagementPolicy", "here it is a field of c:statefulset"},
    {"preStop", FIELD},
    {"readinessProbe", FIELD},
    {"replicas",
     "here it is 'writers', 'readers' and 'compactors', of 'cluster', and a field of " CONTROLLERS},
    {"requests", RESOURCES},
    {"resources", RESOURCES},
    {"restartPolicy", "no counterpart: containers of a controller are always restarted; other "
                      "nodes stay down until n:start"},
    {"rollingUpdate",
     "here it stands in 'updateStrategy' of c:statefulset and 'strategy' of c:deployment"},
    {"secretKeyRef", "here it is 'shared_secret', in 'config'"},
    {"selector", PLACEMENT},
    {"serviceName", "needs no setting here: all nodes of a cluster share one headless Service"},
    {"spec", MANIFEST},
    {"startupProbe", FIELD},
    {"storageClassName",
     "no counterpart: 'storage' sets the speed of all disks, n:disk the faults of one"},
    {"successThreshold", PROBE_FIELD},
    {"tcpSocket", "here a probe has path = \"/healthz\" for that"},
    {"template", MANIFEST},
    {"terminationGracePeriodSeconds", GRACE},
    {"timeoutSeconds", PROBE_FIELD},
    {"tolerations", "here it is 'tolerationSeconds', of " CONTROLLERS},
    {"topologyKey", PLACEMENT},
    {"topologySpreadConstraints", PLACEMENT},
    {"updateStrategy", "here it is a field of c:statefulset"},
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
