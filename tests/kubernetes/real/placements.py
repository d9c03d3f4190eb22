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

    def crowd(self, pods: list[Pod], level: str, draw: random.Random) -> list[Object]:
        """Offers each pod one Node or zone first, unless `level` is "free". Returns the place of each pod."""
        zones = SPARE_NODES | {name: draw.choice(ZONES) for name in NAMED_NODES}
        self.reset(zones)
        favourites = NODES
        for pod in pods:
            if (self.add(pod, favourites) or self.add(pod, NODES)) and len(self.bound) == 1 and level != "free":
                first = self.bound[pod][1]
                favourites = [node for node in NODES
                              if node == first or level == "zone" and zones[node] == zones[first]]
        return [{"name": node, "zone": zones[node], "pods": [f"{pod[0]}-{pod[1]}"]}
                for pod, (_, node) in self.bound.items()]


def list_losses(nodes: list[Object], key: str, report: Object) -> set[str]:
    """Returns what the loss of any one Node or zone costs. In replisim's node, readers fill up the five votes."""
    writers, readers, losses = report["counts"]["writers"], report["counts"]["readers"], set()
    voting_writers = writers if report["is_arc"] else min(writers, 5)
    voting_readers = 0 if report["is_arc"] else min(readers, 5 - voting_writers)
    for domain in {node[key] for node in nodes}:
        lost = Counter("reader" in pod for node in nodes if node[key] == domain for pod in node["pods"])
        votes = min(lost[False], voting_writers) + min(lost[True], voting_readers)
        losses |= {name for name, is_lost in [("the Raft majority", 2 * votes >= voting_writers + voting_readers),
                                              ("all readers", 0 < readers == lost[True]),
                                              ("all writers", writers == lost[False])] if is_lost}
    return losses


def check_worst(scheduler: Scheduler, pods: list[Pod], report: Object, draw: random.Random) -> list[str]:
    """No Node or zone may cost more than check has simulated or named."""
    disagreements = []
    for preference in ("free", "node", "zone", "zone"):
        nodes = scheduler.crowd(draw.sample(pods, len(pods)), preference, draw)
        for level, key in [("node", "name"), ("zone", "zone")][:1 + report["placement"]["mentions_zones"]]:
            named = {loss for item in report["not_judged"] if item["name"].startswith(f"shared-{level}/")
                     for loss in item["losses"]}
            missed = list_losses(nodes, key, report) - list_losses(report["placement"]["nodes"], key, report) - named
            if missed:
                disagreements.append(f"check does not say that a {level} can cost {missed}: {nodes}")
    return disagreements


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


def compare(scheduler: Scheduler, workloads: list[Object], report: Object,
            draw: random.Random) -> tuple[list[str], str]:
    """Returns the disagreements, and the kind of the placement."""
    scheduler.templates = {item["metadata"]["name"]: without_volumes(item["spec"]["template"]) for item in workloads}
    pods = [(item["metadata"]["name"], index) for item in workloads for index in range(item["spec"]["replicas"])]
    placement = report["placement"]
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
        disagreements += check_worst(scheduler, pods, report, draw)
        return disagreements, "forced together" if node_count < len(pods) else "apart"
    finally:
        scheduler.clear()
