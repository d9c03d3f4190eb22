"""Changes manifests at random. A mutation does not know whether its result is valid: the API server decides."""

import copy
import json
import random
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from control_plane import Object

Path = tuple[Any, ...]

WORKLOADS = ("StatefulSet", "Deployment")
POLICIES = ("Namespace", "LimitRange", "ResourceQuota")
HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
POD, CONTAINER = "spec template spec ", "spec template spec containers 0 "
ZONES, NAMED_NODES = ["zone-a", "zone-b", "zone-c"], ["host-a", "host-b", "host-c"]
REMOVE, REPEAT = "(removed)", "(repeated)"

TEXTS = ["", "other", "Other", "a_b", "a.b", "-a", "a b", "a/b", "../a", "9", "a" * 16, "a" * 64, 5, True]
NUMBERS = [-1, 0, 1, 2, 7, 101, 700, 65536, "1", "50%", 1.5]
QUANTITIES = ["0", "-1", "1", 3, 0.5, "100m", "1.5Gi", "16Gi", "1e9", "2G", "2GB", "2gi", "1K", "2Ti", "1 Gi"]
SHARES = [0, 1, 2, 3, 9, -1, "0%", "1%", "34%", "50%", "67%", "100%", "101%", "1", "1.5%"]

# Each row has the kinds, the path of a field that the manifests need not have, and values for it.
SETTINGS: list[tuple[tuple[str, ...], str, list[Any]]] = [
    (WORKLOADS, "apiVersion", ["apps/v1beta2", "extensions/v1beta1", "v1"]),
    (WORKLOADS, "metadata name", ["w" * 52, "w" * 58]),
    (WORKLOADS, "spec minReadySeconds", [0, 599, 600, 900]),
    (WORKLOADS, "spec revisionHistoryLimit", [0, -1]),
    (WORKLOADS, "spec template metadata labels", [{}]),
    (WORKLOADS, "metadata labels", [{"a/b/c": "d"}, {"Example.com/a": "b"}, {"a": "1.0+b"}, {"a": ""}, {"a": None}]),
    (("StatefulSet",), "spec updateStrategy", [
        {"type": "OnDelete"}, {"type": "OnDelete", "rollingUpdate": {"partition": 0}}, {"type": "Recreate"},
        {"rollingUpdate": {"partition": 9}}, {"rollingUpdate": {"maxUnavailable": 2}}]),
    (("StatefulSet",), "spec volumeClaimTemplates 0 spec accessModes", [
        ["ReadWriteOncePod", "ReadWriteOnce"], ["ReadWriteOnce", "ReadOnlyMany"], ["ReadWrite"]]),
    (("Deployment",), "spec strategy type", ["Recreate", "OnDelete"]),
    (("Deployment",), "spec strategy rollingUpdate maxSurge", SHARES),
    (("Deployment",), "spec strategy rollingUpdate maxUnavailable", SHARES),
    (WORKLOADS, POD + "restartPolicy", ["Always", "OnFailure", "Never"]),
    (WORKLOADS, POD + "activeDeadlineSeconds", [60]),
    (WORKLOADS, POD + "terminationGracePeriodSeconds", [0, 4, 5, -1]),
    (WORKLOADS, POD + "dnsPolicy", ["None", "Default"]),
    (WORKLOADS, POD + "hostNetwork", [True, False]),
    (WORKLOADS, POD + "hostname", ["db", "a.b"]),
    (WORKLOADS, POD + "serviceAccountName", ["db", "DB"]),
    (WORKLOADS, POD + "securityContext runAsUser", [1, -1]),
    (WORKLOADS, POD + "securityContext seccompProfile", [{"type": "Unconfined"}, {"type": "Localhost"}, {}]),
    (WORKLOADS, POD + "tolerations", [
        [{"operator": "Exists"}], [{"effect": "NoSchedule"}], [{"key": "a", "tolerationSeconds": 5}],
        [{"key": "a", "operator": "Exists", "value": "b"}],
        [{"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": -5}]]),
    (WORKLOADS, POD + "topologySpreadConstraints", [
        [{"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": when, **more}]
        for when in ("DoNotSchedule", "ScheduleAnyway")
        for more in list[Object]([{}, {"minDomains": 2}, {"matchLabelKeys": ["app"]}])]),
    (WORKLOADS, POD + f"affinity nodeAffinity {REQUIRED} nodeSelectorTerms", [
        [{"matchExpressions": [{"key": "pool", "operator": operator, "values": values}]}]
        for operator in ("NotIn", "Exists", "Gt") for values in ([], ["1"], ["1", "2"])]),
    (WORKLOADS, CONTAINER + "restartPolicy", ["Always"]),
    (WORKLOADS, POD + "initContainers 0 restartPolicy", ["Always", "Never"]),
    (WORKLOADS, POD + "initContainers 0 name", ["node"]),
    (WORKLOADS, POD + "initContainers 0 readinessProbe", [{"exec": {"command": ["true"]}}]),
    (WORKLOADS, CONTAINER + "ports 0 hostPort", [0, 9300, 70000]),
    (WORKLOADS, CONTAINER + "env 0 value", ["", "a"]),
    (WORKLOADS, CONTAINER + "securityContext", [
        {"privileged": True}, {"privileged": True, "allowPrivilegeEscalation": False},
        {"capabilities": {"add": ["CHOWN"]}}, {"capabilities": {"add": ["SYS_ADMIN"]}}]),
    (WORKLOADS, CONTAINER + "resources requests memory", QUANTITIES),
    (WORKLOADS, CONTAINER + "resources limits", [{"memroy": "1Gi"}, {"cpu": "100m"}, {"cpu": 5}]),
    (WORKLOADS, CONTAINER + "readinessProbe tcpSocket", [{"port": 9300}]),
    (WORKLOADS, CONTAINER + "readinessProbe successThreshold", [0, 2]),
    (WORKLOADS, CONTAINER + "readinessProbe terminationGracePeriodSeconds", [5]),
    (WORKLOADS, CONTAINER + "livenessProbe successThreshold", [0, 1, 2]),
    (WORKLOADS, CONTAINER + "livenessProbe terminationGracePeriodSeconds", [0, 5]),
    (WORKLOADS, CONTAINER + "lifecycle preStop", [
        {}, {"exec": {"command": []}}, *({"sleep": {"seconds": seconds}} for seconds in (0, 30, 45, 46))]),
    (WORKLOADS, POD + "volumes 0 hostPath", [{"path": "/mnt"}]),
    (WORKLOADS, POD + "volumes 1", [
        {"name": "more", **source} for source in list[Object]([
            {"projected": {"sources": [{"secret": {"name": "db"}}]}}, {"projected": {"sources": [{"secret": {}}]}},
            {"secret": {"secretName": "db", "defaultMode": 644}}, {"secret": {}}, {"persistentVolumeClaim": {}},
            {"ephemeral": {}}, {"hostPath": {"path": "/a/../b"}}, {}])]),
    (WORKLOADS, POD + "hostAliases", [[{"ip": "10.0.0.1", "hostnames": ["a"]}], [{"ip": "a"}], [{"ip": "::1"}]]),
    (WORKLOADS, POD + "dnsConfig", [{"nameservers": ["a"]}, {"options": [{"value": "2"}]}, {"options": []}]),
    (WORKLOADS, POD + "securityContext fsGroupChangePolicy", ["OnRootMismatch", "Never"]),
    (WORKLOADS, POD + f"affinity nodeAffinity {REQUIRED} nodeSelectorTerms", [
        [{"matchFields": [{"key": key, "operator": "In", "values": values}]}]
        for key in ("metadata.name", "name") for values in (["a"], ["a", "b"])]),
    (WORKLOADS, CONTAINER + "envFrom", [[{"prefix": prefix, "secretRef": {"name": "db"}}] for prefix in ("1 ", "a=")]),
    (WORKLOADS, CONTAINER + "env 0 valueFrom", [
        {"resourceFieldRef": {"resource": "limits.memory"}}, {"resourceFieldRef": {"resource": "memory"}},
        {"fieldRef": {"fieldPath": "metadata.labels['app']"}}, {"fieldRef": {"fieldPath": "metadata.labels.app"}}]),
    (WORKLOADS, CONTAINER + "volumeMounts 0 mountPropagation", ["HostToContainer", "Bidirectional"]),
    (WORKLOADS, CONTAINER + "resources limits", [{"example.com/gpu": 1}, {"ephemeral-storage": "1Gi"}]),
    (("Service",), "spec trafficDistribution", ["PreferClose", "PreferSameNode", "Close"]),
    (("Service",), "spec loadBalancerSourceRanges", [["10.0.0.0/8"], ["10.0.0.1"], []]),
    (("HorizontalPodAutoscaler",), "spec behavior scaleDown", [
        {"stabilizationWindowSeconds": 3600}, {"stabilizationWindowSeconds": 3601}, {"selectPolicy": "Disabled"},
        {"policies": [{"type": "Pods", "value": 1, "periodSeconds": 1801}]}]),
    (("LimitRange",), "spec limits 2", [{"type": "Pod", "max": {"cpu": limit}} for limit in ("2", "1999m")]),
    (("Service",), "spec type", ["ClusterIP", "NodePort", "LoadBalancer", "Headless"]),
    (("Service",), "spec clusterIP", ["None", "none", ""]),
    (("Service",), "spec externalTrafficPolicy", ["Local"]),
    (("Service",), "spec ports 0 nodePort", [0, 30080, 70000]),
    (("Service",), "spec ports 0 targetPort", [0, "9100", "http"]),
    (("PodDisruptionBudget",), "apiVersion", ["policy/v1beta1"]),
    (("PodDisruptionBudget",), "spec minAvailable", [1]),
    (("PodDisruptionBudget",), "spec maxUnavailable", SHARES),
    (("HorizontalPodAutoscaler",), "apiVersion", ["autoscaling/v2beta2"]),
    (("Namespace",), "metadata labels pod-security.kubernetes.io/enforce", ["restricted", "privileged"]),
    (("LimitRange",), "spec limits 0 min", [{"cpu": "50m"}, {"cpu": "60m"}]),
    (("LimitRange",), "spec limits 0 maxLimitRequestRatio", [{"memory": 4}, {"memory": 3}]),
    (("LimitRange",), "spec limits 0 max memory", ["4Gi", "4G"]),
    (("LimitRange",), "spec limits 1 max storage", ["30Gi", "29Gi"]),
    (("ResourceQuota",), "spec hard", [
        {"pods": 5}, {"pods": 4}, {"cpu": "3400m"}, {"cpu": "3399m"}, {"limits.memory": "13Gi"},
        {"limits.memory": "12Gi"}, {"persistentvolumeclaims": 2}, {"requests.storage": "89Gi"},
        {"fast.storageclass.storage.k8s.io/requests.storage": "89Gi"}]),
]


@dataclass
class Mutation:
    index: int  # of the object
    path: Path
    value: Any

    def apply(self, objects: list[Object]) -> str:
        """Returns a description, which is empty if the objects have no place for the field."""
        holder: Any = objects[self.index]
        title = f"{holder.get('kind')} #{self.index}: {'.'.join(map(str, self.path))} = {self.value!r}"
        for depth, key in enumerate(self.path):
            if isinstance(holder, list) and key == len(holder) and isinstance(self.value, dict) \
                    and depth + 1 == len(self.path):
                holder.append(None)
            if not (isinstance(holder, dict) and isinstance(key, str)
                    or isinstance(holder, list) and isinstance(key, int) and key < len(holder)):
                return ""
            if depth + 1 < len(self.path):
                if isinstance(holder, dict) and key not in holder:
                    if any(isinstance(later, int) for later in self.path[depth:]):
                        return ""
                    holder[key] = {}
                holder = holder[key]
        key = self.path[-1]
        if self.value == REPEAT:
            holder.append(copy.deepcopy(holder[key]))
        elif self.value != REMOVE:
            holder[key] = copy.deepcopy(self.value)
        elif isinstance(holder, list) or key in holder:
            del holder[key]
        return title


def walk(value: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    members = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, member in members:
        yield (*path, key), member
        yield from walk(member, (*path, key))


def replacements(path: Path, value: Any) -> list[Any]:
    values: list[Any] = [REMOVE, REPEAT] if isinstance(path[-1], int) else [REMOVE]
    if path[-1] in ("cpu", "memory", "storage", "sizeLimit"):
        return values + QUANTITIES
    if path[-1] in ("replicas", "minReplicas"):
        return values + [-1, 0, 1, 4, "2"]
    if isinstance(value, bool):
        return values + [not value, str(value)]
    if isinstance(value, str):
        return values + TEXTS + [value.swapcase(), value + " "]
    return values + (NUMBERS if isinstance(value, int) else [type(value)()])


def of_present_fields(objects: list[Object]) -> list[list[Mutation]]:
    """Returns the mutations of each field. Policies only get valid settings, and `kind` stays."""
    return [[Mutation(index, path, each) for each in replacements(path, value)]
            for index, item in enumerate(objects) if item["kind"] not in POLICIES
            for path, value in walk(item) if path != ("kind",)]


def of_settings(objects: list[Object]) -> list[list[Mutation]]:
    return [[Mutation(index, tuple(int(key) if key.isdigit() else key for key in path.split()), each)
             for each in values]
            for index, item in enumerate(objects) for kinds, path, values in SETTINGS if item["kind"] in kinds]


def mutate_fields(objects: list[Object], draw: random.Random) -> list[str]:
    """Changes one field, or sometimes two. More would hide a missed refusal behind another."""
    groups, count = [of_present_fields(objects), of_settings(objects)], draw.choice([1, 1, 1, 2])
    done: list[str] = []
    while len(done) < count:
        done += filter(None, [draw.choice(draw.choice(draw.choice(groups))).apply(objects)])
    return done


def resize(objects: list[Object], draw: random.Random) -> list[Object]:
    """Returns the workloads with new numbers of replicas and a common label. Removes what limits those numbers."""
    objects[:] = [item for item in objects if item["kind"] not in ("ResourceQuota", "HorizontalPodAutoscaler")]
    workloads = [item for item in objects if item["kind"] in WORKLOADS]
    for item in workloads:
        item["spec"]["replicas"] = draw.randint(1, 4)
        item["spec"]["template"]["metadata"]["labels"]["part"] = "db"
        for key in ("affinity", "topologySpreadConstraints"):
            item["spec"]["template"]["spec"].pop(key, None)
    return workloads


def draw_selector(workloads: list[Object], draw: random.Random) -> Object:
    labels = draw.choice(workloads)["spec"]["selector"]["matchLabels"]
    key, label = list(labels.items())[-1]
    selectors: list[Object] = [
        {"matchLabels": labels}, {"matchLabels": {"part": "db"}}, {"matchLabels": {"part": "other"}}, {},
        {"matchExpressions": [{"key": key, "operator": draw.choice(["In", "NotIn"]), "values": [label]}]}]
    return copy.deepcopy(draw.choices(selectors, [4, 4, 1, 1, 2])[0])


def describe(workloads: list[Object], keys: tuple[str, ...] = ()) -> list[str]:
    return [f"{item['kind']} {item['metadata']['name']}: {item['spec']['replicas']} replicas "
            + json.dumps({key: part for key, part in item["spec"]["template"]["spec"].items() if key in keys})
            for item in workloads]


def mutate_budgets(objects: list[Object], draw: random.Random) -> list[str]:
    workloads = resize(objects, draw)
    specs = []
    for _ in range(draw.choice([1, 1, 2, 2, 3])):
        spec: Object = {"selector": draw_selector(workloads, draw)} if draw.random() < 0.95 else {}
        if draw.random() < 0.9:
            spec[draw.choice(["minAvailable", "maxUnavailable"])] = draw.choice(
                [0, 1, 1, 2, 3, 9, "0%", "1%", "25%", "34%", "50%", "67%", "100%"])
        specs.append(spec)
    objects[:] = [item for item in objects if item["kind"] != "PodDisruptionBudget"] + [
        {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": f"budget-{index}"},
         "spec": spec} for index, spec in enumerate(specs)]
    return describe(workloads) + [json.dumps(spec) for spec in specs]


def add_constraint(pod: Object, workloads: list[Object], draw: random.Random) -> None:
    key = draw.choice([HOST, ZONE])
    names = NAMED_NODES if key == HOST else ZONES
    term = {"topologyKey": key, "labelSelector": draw_selector(workloads, draw)}
    kind = draw.choice(["nodeSelector", "nodeAffinity", "podAntiAffinity", "podAffinity", "spread"] * 2 + ["hostPort"])
    if kind == "nodeSelector":
        pod.setdefault(kind, {})[key] = draw.choice(names)
    elif kind == "nodeAffinity":
        terms = pod.setdefault("affinity", {}).setdefault(kind, {REQUIRED: {"nodeSelectorTerms": []}})[REQUIRED]
        # Excluding a zone would leave open whether the cluster has three others.
        operator = draw.choice(["In", "In", "NotIn"]) if key == HOST else "In"
        terms["nodeSelectorTerms"].append({"matchExpressions": [
            {"key": key, "operator": operator, "values": draw.sample(names, draw.randint(1, 3))}]})
    elif kind == "spread":
        others = [each for each in pod.get("topologySpreadConstraints", []) if each["topologyKey"] != key]
        extras: list[Object] = [{}, {}, {"minDomains": draw.randint(2, 3)}, {"nodeAffinityPolicy": "Ignore"}]
        more = draw.choice(extras)
        pod["topologySpreadConstraints"] = [
            *others, {"maxSkew": draw.choice([1, 1, 2]), "whenUnsatisfiable": "DoNotSchedule", **term, **more}]
    elif kind == "hostPort":
        pod["containers"][0]["ports"] = [{"name": "http", "containerPort": 9300, "hostPort": 9300}]
    else:
        pod.setdefault("affinity", {}).setdefault(kind, {REQUIRED: []})[REQUIRED].append(term)


def mutate_placement(objects: list[Object], draw: random.Random) -> list[str]:
    workloads = resize(objects, draw)
    objects[:] = [item for item in objects if item["kind"] != "Namespace"]  # Its policy forbids hostPort.
    for _ in range(draw.randint(1, 4)):
        add_constraint(draw.choice(workloads)["spec"]["template"]["spec"], workloads, draw)
    return describe(workloads, ("nodeSelector", "affinity", "topologySpreadConstraints")) + [
        f"{item['metadata']['name']} has a hostPort" for item in workloads if "hostPort" in json.dumps(item)]
