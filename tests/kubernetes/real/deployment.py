"""Applies the manifests of one case to the control plane, in a namespace of their own."""

from urllib.parse import quote

from control_plane import ControlPlane, Object, Response

# The kinds that controllers or admission plugins read are stored, in this order. The others get a dry run.
STORED = ["Namespace", "LimitRange", "ResourceQuota", "PodDisruptionBudget", "StatefulSet", "Deployment"]
FAILURES = ("FailedCreate", "ReplicaSetCreateError")
READY = {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}


class Deployment:
    def __init__(self, plane: ControlPlane, namespace: str) -> None:
        self.plane = plane
        self.namespace = namespace
        self.core = f"/api/v1/namespaces/{namespace}"
        self.stored: list[tuple[str, Object]] = []  # each with its path

    def items(self, path: str) -> list[Object]:
        return list(self.plane.must("GET", path)["items"])

    def pods(self) -> list[Object]:
        return self.items(f"{self.core}/pods")

    def select(self, selector: Object | None) -> list[Object]:
        """Returns the pods that a selector with matchLabels, In and NotIn selects."""
        if selector is None:
            return []
        terms = [f"{key}={label}" for key, label in selector.get("matchLabels", {}).items()] + [
            f"{each['key']} {each['operator'].lower()} ({','.join(each['values'])})"
            for each in selector.get("matchExpressions", [])]
        return self.items(f"{self.core}/pods?labelSelector={quote(','.join(terms))}")

    def of_kinds(self, *kinds: str) -> list[tuple[str, Object]]:
        return [(path, item) for path, item in self.stored if item["kind"] in kinds]

    def create(self, item: Object) -> Response:
        """Like `kubectl create`, which finds the resource by apiVersion and kind, and rejects unknown fields."""
        kind, version = item["kind"], quote(str(item.get("apiVersion", "")))
        plural = kind.lower().replace("policy", "policie") + "s"
        path = f"/{'api' if version == 'v1' else 'apis'}/{version}/" + (
            plural if kind == "Namespace" else f"namespaces/{self.namespace}/{plural}")
        response = self.plane.request(
            "POST", path + "?fieldValidation=Strict" + ("" if kind in STORED else "&dryRun=All"), item)
        if response.is_ok and kind in STORED:
            path += "/" + quote(response.body["metadata"]["name"], safe="")
            self.stored.append((path, response.body))
            if kind == "ResourceQuota":
                self.plane.wait_until("the quota has a status", lambda: self.plane.must("GET", path)["status"])
        return response

    def apply(self, objects: list[Object]) -> str | None:
        """Returns why the server refuses an object, a pod or a claim. Otherwise all pods are ready afterwards."""
        if all(item["kind"] != "Namespace" for item in objects):
            objects = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace}}, *objects]
        ranks = {kind: rank for rank, kind in enumerate(STORED)}
        for item in sorted(objects, key=lambda item: ranks.get(item["kind"], 2.5)):
            response = self.create(item)
            if response.status >= 500:
                raise RuntimeError(response.body["message"])
            if not response.is_ok:
                return f"{item['kind']}: {response.body['message']}"
        refusals: list[str] = []
        expected = sum(item["spec"]["replicas"] for _, item in self.of_kinds("StatefulSet", "Deployment"))

        def is_settled() -> bool:
            pods = self.pods()
            for pod in pods:
                if pod["status"]["phase"] != "Running":
                    self.plane.must("PATCH", f"{self.core}/pods/{pod['metadata']['name']}/status", READY)
            if len(pods) < expected:
                refusals.extend(event["message"] for event in self.items(f"{self.core}/events")
                                if event["reason"] in FAILURES and is_refusal(event["message"]))
            return len(pods) == expected or bool(refusals)

        self.plane.wait_until("the controllers have created the pods", is_settled)
        return refusals[0] if refusals else None

    def remove(self) -> None:
        """Deletes what would keep the controllers or the scheduler busy. There is no garbage collector."""
        for path, _ in self.of_kinds("PodDisruptionBudget", "StatefulSet", "Deployment"):
            self.plane.must("DELETE", path)
        self.plane.must("DELETE", f"/apis/apps/v1/namespaces/{self.namespace}/replicasets")
        self.plane.must("DELETE", f"{self.core}/pods?gracePeriodSeconds=0")


def is_refusal(message: str) -> bool:
    """Conflicts and timeouts are not refusals, because the controller retries them."""
    return " is invalid: " in message or " is forbidden: " in message
