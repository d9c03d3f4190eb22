"""Compares the evictions that disruption budgets allow."""

import itertools
import random
import re
import subprocess
from pathlib import Path

from control_plane import Object
from deployment import Deployment

# These steps replace the operation in a scenario of `replisim check`. Each pod has a Node of its own. The drains follow
# each other so closely that no replacement is ready, and none is retried.
STEPS = """
    for _, target in ipairs{ %s } do
      local node = sets[target[1]]:pods()[target[2]]
      local machine = c:machine(node:pod().machine)
      machine:drain{ wait = false, timeout = 0 }
      c:sleep("1ms")
      local pod = node:pod()
      print("eviction", not pod or pod.state ~= "Running")
    end
  end,
}
"""


def simulate(program: str, scenario: Path, order: list[tuple[str, int]]) -> list[bool]:
    text = scenario.read_text()
    targets = ", ".join(f'{{ "{name}", {index + 1} }}' for name, index in order)
    scenario.write_text(text[:text.index("    local op = ")] + STEPS % targets)
    done = subprocess.run([program, "run", str(scenario)], capture_output=True, text=True, check=False)
    results = [word == "true" for word in re.findall(r"eviction\s+(true|false)", done.stderr)]
    if len(results) != len(order):
        raise RuntimeError(f"the scenario of the evictions failed: {done.stdout}{done.stderr}")
    return results


def compare_status(deployment: Deployment, budgets: list[Object]) -> list[str]:
    """Waits until each budget has seen all its pods as ready, and compares its status."""
    disagreements, polls = [], itertools.count()
    for path, budget in deployment.of_kinds("PodDisruptionBudget"):
        status: Object = {}
        selected_count = len(deployment.select(budget["spec"].get("selector")))

        def is_current() -> bool:
            # The controller updates only the first budget of a changed pod, but any budget that changes itself.
            change = {"metadata": {"annotations": {"poll": str(next(polls))}}}
            status.update(deployment.plane.must("PATCH", path, change)["status"])
            return "observedGeneration" in status and status["currentHealthy"] == selected_count

        deployment.plane.wait_until("the budget has a status", is_current)
        name = budget["metadata"]["name"]
        ours: Object = next((each for each in budgets if each["name"] == name), {})
        if status["disruptionsAllowed"] != ours.get("disruptions_allowed", 0):
            disagreements.append(f"budget {name} has the status {status}, but check says {ours}")
    return disagreements


def compare(program: str, deployment: Deployment, placement: Object, scenario: Path,
            draw: random.Random) -> tuple[list[str], list[bool]]:
    """Tries to evict each pod, in a random order. Returns the disagreements, and the server's answers."""
    disagreements = compare_status(deployment, placement["budgets"])
    names = {item["metadata"]["name"]: [pod["metadata"]["name"] for pod in deployment.select(item["spec"]["selector"])]
             for _, item in deployment.of_kinds("StatefulSet", "Deployment")}
    order = [(name, index) for name, pods in names.items() for index in range(len(pods))]
    draw.shuffle(order)
    real = []
    for name, index in order:
        pod = names[name][index]
        real.append(deployment.plane.request("POST", f"{deployment.core}/pods/{pod}/eviction", {
            "apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}).is_ok)
    simulated = simulate(program, scenario, order)
    if simulated != real:
        disagreements.append(f"of the evictions {order}, the server allows {real}, and the simulation {simulated}")
    return disagreements, real
