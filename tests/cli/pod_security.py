"""Checks that the pods of Kubernetes manifests meet the Pod Security Standard `restricted`.

usage: pod_security.py FILE...   Prints each violation, and exits with 1 if there is one.

The check is stricter than Kubernetes: it accepts only the security fields that it knows, so that it
needs no list of the sysctls, SELinux types and profiles that the standard tolerates.
"""
import sys
from typing import Any, Iterator

import yaml  # type: ignore

VOLUME_TYPES = {"configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "persistentVolumeClaim",
                "projected", "secret"}
KNOWN_FIELDS = {"allowPrivilegeEscalation", "capabilities", "fsGroup", "readOnlyRootFilesystem",
                "runAsGroup", "runAsNonRoot", "runAsUser", "seccompProfile"}


def mappings(value: Any) -> Iterator[dict[str, Any]]:
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    if isinstance(value, list):
        for item in value:
            yield from mappings(item)


def container_violations(pod: dict[str, Any], container: dict[str, Any]) -> Iterator[str]:
    own = container.get("securityContext", {})
    effective = pod.get("securityContext", {}) | own
    yield from sorted(effective.keys() - KNOWN_FIELDS)
    if own.get("allowPrivilegeEscalation") is not False:
        yield "allowPrivilegeEscalation"
    if own.get("capabilities") != {"drop": ["ALL"]}:
        yield "capabilities"
    if effective.get("runAsNonRoot") is not True or effective.get("runAsUser") == 0:
        yield "runAsNonRoot"
    if effective.get("seccompProfile", {}).get("type") not in ("RuntimeDefault", "Localhost"):
        yield "seccompProfile"
    # Without a group of its own, a new volume belongs to root.
    if container.get("volumeMounts") and "fsGroup" not in effective:
        yield "fsGroup"


def pod_violations(pod: dict[str, Any]) -> Iterator[str]:
    for mapping in mappings(pod):
        yield from (key for key in ("hostNetwork", "hostPID", "hostIPC", "hostPort", "host") if mapping.get(key))
    for volume in pod.get("volumes", []):
        yield from sorted(volume.keys() - VOLUME_TYPES - {"name"})
    for container in pod["containers"] + pod.get("initContainers", []):
        yield from container_violations(pod, container)


def main() -> int:
    found = []
    for path in sys.argv[1:]:
        with open(path, encoding="utf-8") as file:
            pods = [part for part in mappings(list(yaml.safe_load_all(file))) if "containers" in part]
        if not pods:
            found.append(f"{path}: no pod")
        found += [f"{path}: {field}" for pod in pods for field in pod_violations(pod)]
    for line in found:
        print(line)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
