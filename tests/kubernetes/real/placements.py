"""Compares the placement of `replisim check` with what kube-scheduler allows.

Each Node has a taint of its own, so a pod's tolerations select the Nodes that the scheduler may try. Unlike a node
selector, a taint does not change which Nodes a spread constraint counts.
"""

import copy
import itertools
import random
from collections import Counter

from control_plane import ControlPlane, Object
from mutations import HOST, NAMED_NODES, ZONE, ZONES

Pod = tuple[str, int]  # the name of the workload, and an index

PODS = "/api/v1/namespaces/default/pods"
SPARE_NODES = {f"{zone}-spare-{index}": zone for zone in ZONES for index in range(8)}
NODES = NAMED_NODES + list(SPARE_NODES)
TRIALS = 3  # for each claim that no placement of some kind exists


class Scheduler:
    def __init__(self, plane: ControlPlane) -> None:
        self.plane = plane
        self.serial_numbers = itertools.count()
        self.templates: dict[str, Object] = {}
        self.bound: dict[Pod, tuple[str, str]] = {}  # the name of the real pod, and its Node
        room = {"cpu": "1000", "memory": "100Ti", "pods": "100"}
        for name in NODES:
            labels = {HOST: name, ZONE: SPARE_NODES.get(name, ZONES[0]), "kubernetes.io/os": "linux", "pool": "db"}
            plane.must("POST", "/api/v1/nodes", {
                "metadata": {"name": name, "labels": labels}, "status": {"capacity": room, "allocatable": room},
                "spec": {"taints": [{"key": name, "effect": "NoSchedule"}]}})

    def schedule(self, template: Object, nodes: list[str]) -> tuple[str, str] | None:
        """Returns the name and the Node of a new pod. Deletes the pod if the scheduler finds no Node."""
        pod, name = copy.deepcopy(template), f"pod-{next(self.serial_numbers)}"
        pod["metadata"]["name"] = name
        pod["spec"]["tolerations"] = [{"key": node, "operator": "Exists"} for node in nodes]
        self.plane.must("POST", PODS, pod)

        def is_decided() -> object:
            pod.update(self.plane.must("GET", f"{PODS}/{name}"))
            return pod["status"].get("conditions")

        self.plane.wait_until("the scheduler has decided", is_decided, 0.03)
        if "nodeName" in pod["spec"]:
            return name, pod["spec"]["nodeName"]
        self.plane.must("DELETE", f"{PODS}/{name}")
        return None

    def add(self, pod: Pod, nodes: list[str]) -> bool:
        result = self.schedule(self.templates[pod[0]], nodes) if nodes else None
        if result:
            self.bound[pod] = result
        return result is not None

    def remove(self, pod: Pod) -> None:
        self.plane.must("DELETE", f"{PODS}/{self.bound.pop(pod)[0]}?gracePeriodSeconds=0")

    def reset(self, zones: dict[str, str]) -> None:
        """Deletes all pods, moves the named Nodes to these zones, and waits until the scheduler has seen that."""
        self.clear()
        labels = {"version": str(next(self.serial_numbers))}
        for name in NAMED_NODES:
            self.plane.must("PATCH", f"/api/v1/nodes/{name}", {"metadata": {"labels": {ZONE: zones[name], **labels}}})
        probe = {"metadata": {}, "spec": {"nodeSelector": labels, "containers": [{"name": "a", "image": "a"}]}}
        self.plane.wait_until("the scheduler has seen the Nodes", lambda: self.schedule(probe, NAMED_NODES[-1:]))
        self.clear()

    def clear(self) -> None:
        self.plane.must("DELETE", f"{PODS}?gracePeriodSeconds=0")
        self.bound.clear()

    def can_reach(self, targets: dict[Pod, str], dead_ends: set[frozenset[Pod]]) -> bool:
        """Returns whether the scheduler puts each pod on its Node, if they are created in a suitable order."""
        for pod in targets.keys() - self.bound.keys():
            if frozenset([pod, *self.bound]) not in dead_ends and self.add(pod, [targets[pod]]):
                if self.can_reach(targets, dead_ends):
                    return True
                self.remove(pod)
        dead_ends.add(frozenset(self.bound))
        return len(self.bound) == len(targets)

    def fill(self, pods: list[Pod], prefers_empty_nodes: bool, draw: random.Random) -> dict[Pod, str]:
        """Lets the scheduler place as many pods as it can, with the named Nodes in random zones."""
        self.reset({name: draw.choice(ZONES) for name in NAMED_NODES})
        waiting, count = draw.sample(pods, len(pods)), -1
        while count < len(self.bound):
            count = len(self.bound)
            for pod in [each for each in waiting if each not in self.bound]:
                used = {node for other, (_, node) in self.bound.items() if prefers_empty_nodes or other[0] == pod[0]}
                if not self.add(pod, [node for node in NODES if (node in used) != prefers_empty_nodes]):
                    self.add(pod, NODES)
        return {pod: node for pod, (_, node) in self.bound.items()}


def without_volumes(template: Object) -> Object:
    """There is no storage, so a claim would keep the pod pending."""
    spec = copy.deepcopy(template["spec"])
    spec.pop("volumes", None)
    for container in spec["containers"]:
        container.pop("volumeMounts", None)
    return {"metadata": {"labels": template["metadata"]["labels"]}, "spec": spec}


def check_simulated(scheduler: Scheduler, nodes: list[Object]) -> list[str]:
    """The Nodes and zones that replisim made up become real ones that the manifests do not name."""
    made_up = sorted({node["zone"] for node in nodes} - set(ZONES))
    zone_of = dict(zip(made_up, (zone for zone in reversed(ZONES) if all(node["zone"] != zone for node in nodes))))
    if len(zone_of) < len(made_up):
        return [f"check uses more than {len(ZONES)} zones: {nodes}"]
    targets: dict[Pod, str] = {}
    zones = {}
    for node in nodes:
        zone, name = zone_of.get(node["zone"], node["zone"]), node["name"]
        if name not in NAMED_NODES:
            name = next(spare for spare in SPARE_NODES if SPARE_NODES[spare] == zone and spare not in zones)
        zones[name] = zone
        targets.update({(pod.rsplit("-", 1)[0], int(pod.rsplit("-", 1)[1])): name for pod in node["pods"]})
    # The zone of a named Node without pods is unknown, so any is right.
    unknown = [name for name in NAMED_NODES if name not in zones]
    for choice in itertools.product(ZONES, repeat=len(unknown)):
        scheduler.reset(zones | dict(zip(unknown, choice)))
        if scheduler.can_reach(targets, set()):
            return []
        if not any(name in str(scheduler.templates) for name in unknown):
            break
    return [f"the scheduler never places the pods as check does: {nodes}"]


def compare(scheduler: Scheduler, workloads: list[Object], placement: Object,
            draw: random.Random) -> tuple[list[str], str]:
    """Returns the disagreements, and the kind of the placement."""
    scheduler.templates = {item["metadata"]["name"]: without_volumes(item["spec"]["template"]) for item in workloads}
    pods = [(item["metadata"]["name"], index) for item in workloads for index in range(item["spec"]["replicas"])]
    try:
        if not all(each["is_schedulable"] for each in placement["workloads"]):
            trials = (scheduler.fill(pods, index % 2 == 0, draw) for index in range(TRIALS))
            return [f"check calls a pod unschedulable, but the scheduler found {found}"
                    for found in trials if len(found) == len(pods)][:1], "unschedulable"
        disagreements, node_count = check_simulated(scheduler, placement["nodes"]), len(placement["nodes"])
        for _ in range(TRIALS if node_count < len(pods) else 0):
            found = scheduler.fill(pods, True, draw)
            if len(found) == len(pods) and len(set(found.values())) > node_count:
                disagreements.append(f"check forces the pods onto {node_count} Nodes, but the scheduler found {found}")
        found = scheduler.fill(pods, False, draw)
        limits = {each["name"]: each["pods_per_node_max"] for each in placement["workloads"]}
        for (name, _), count in Counter((pod[0], node) for pod, node in found.items()).items():
            if count > limits[name]:
                disagreements.append(f"check allows {limits[name]} pods of {name} on a Node, "
                                     f"but the scheduler found {found}")
        return disagreements, "forced together" if node_count < len(pods) else "apart"
    finally:
        scheduler.clear()
