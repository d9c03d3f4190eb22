"""Checks that today's reports and tables have every value that a release stored or reported (lib_stored.sh).

usage: stored_results.py csv STORED.csv < REPORT
       stored_results.py json STORED.json [KEY...] < REPORT
       stored_results.py rows DATABASE [EMPTY_TABLE...]

Values that `visible` had under a former definition have moved, and this file lists all such moves. "Early" results are
those of 0.4.0 and before, which lack the present definition.
"""

import csv
import json
import os
import re
import sqlite3
import math
import sys
from collections.abc import Callable
from typing import Any

FORMER_FIGURES = {"p50_s", "p90_s", "max_s", "late", "late_or_never_visible", "slowest_s"}
TABLES = {"visible": "per_node", "visible_part": "per_node_part", "visible_stage": "per_node_stage",
          "wait_part": "visible_part", "wait_stage": "visible_stage"}
# The documents still have these, and `per_node` has the number `cut_short`.
DROPPED_COLUMNS = {("outcome", "visible_definition"), ("measured", "ready_replicas"), ("measured", "cut_short")}
# d27a3110 reported the bound of a histogram's bucket even if no sample was that high.
CORRECTED = {("sweep-3.csv", "refill.p99"): "2.53865713", ("explored.csv", "refill.p99"): "2.53807711"}


def early_metric(name: str) -> str:
    """Returns the present name of an early result's metric, such as `run.visible.p50`."""
    return re.sub(r"(^|\.)late$", r"\1former_late", re.sub(r"(^|\.)visible(\.|$)", r"\1per_node\2", name))


def early_figure(key: str) -> str:
    return f"former_{key}" if key in FORMER_FIGURES else key


def check_csv(path: str) -> None:
    with open(path, encoding="utf-8") as file:
        old = list(csv.DictReader(file))
    new: list[dict[str, Any]] = [{column: row.get(column) for column in old[0]} for row in csv.DictReader(sys.stdin)]
    is_early = not any(row["statistic"] == "visible.stage.flushing" for row in old)
    for row in old:
        if is_early or row["node"]:
            row["statistic"] = early_metric(row["statistic"])
        row["value"] = CORRECTED.get((os.path.basename(path), row["statistic"]), row["value"])
    missing = [row for row in old if row not in new]
    if missing:
        sys.exit(f"{len(missing)} rows, such as {missing[0]}")
    for row in new:
        if (is_early or row["node"]) and early_metric(row["statistic"]) != row["statistic"]:
            sys.exit(f"a former definition has the present name: {row}")


def compare(old: Any, new: Any, path: str) -> None:
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old.keys() - {"notes", "warnings", "visible_definition"}:
            compare(old[key], new.get(key, "absent"), f"{path}.{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, item in enumerate(old):
            compare(item, new[index], f"{path}[{index}]")
    elif isinstance(old, float) and isinstance(new, float):
        # JSON has 12 digits. If the 13th is a 5, the order of a sum decides how it is rounded.
        if not math.isclose(old, new, rel_tol=1e-11):
            sys.exit(f"{path} is {new}, not {old}")
    elif old != new:
        sys.exit(f"{path} is {new}, not {old}")


def move_early_members(scenario: dict[str, Any]) -> None:
    scenario["per_node"], scenario["visible"] = scenario["visible"], None
    medians = scenario["median_run"]
    scenario["median_run"] = {early_metric(name): value for name, value in medians.items()}
    if "lower_bounds" in scenario:
        scenario["lower_bounds"] = [early_metric(name) for name in scenario["lower_bounds"]]
    if scenario.get("outcome"):
        scenario["outcome"] = {early_figure(key): value for key, value in scenario["outcome"].items()}


def check_json(path: str, *keys: str) -> None:
    with open(path, encoding="utf-8") as file:
        old = json.load(file)
    if old.get("verdict", "") is None:
        old["verdict"] = "measured"
    for scenario in old["scenarios"]:
        if scenario["visible"] and "flushing" not in scenario["visible"]["stages"]:
            move_early_members(scenario)
    if keys:
        old = {"scenarios": [{key: row[key] for key in keys} for row in old["scenarios"]],
               "studies": [{"capacities": study["capacities"]} for study in old["studies"]]}
    compare(old, json.load(sys.stdin), "report")


def read_rows(database: sqlite3.Connection, table: str, columns: list[str], last_seed: int) -> list[Any]:
    key = "id" if table == "run" else "run"
    names = ", ".join(f"t.[{column}]" for column in columns)
    return database.execute(f"SELECT r.path, r.seed, {names} FROM {table} t JOIN run r ON r.id = t.{key}"
                            f" WHERE r.seed <= {last_seed}").fetchall()


def early_value(table: str, value: Any) -> Any:
    if table in ("course", "lower_bound") and isinstance(value, str) and value.startswith("visible"):
        return early_metric(value)
    if table == "outcome" and isinstance(value, str):
        return re.sub(r"\w+", lambda key: early_figure(key[0]), value)
    return value


def check_rows(path: str, *empty_tables: str) -> None:
    old, new = sqlite3.connect("original.db"), sqlite3.connect(path)
    last_seed, = old.execute("SELECT max(seed) FROM run").fetchone()
    tables = [name for name, in old.execute("SELECT name FROM sqlite_master WHERE type = 'table' AND name != 'sweep'")]
    has_present_names = "per_node" in tables
    is_early = not has_present_names and "wait_part" not in tables
    for table in tables:
        columns = [row[1] for row in old.execute(f"PRAGMA table_info({table})")
                   if row[1] not in ("id", "run", "sweep") and (table, row[1]) not in DROPPED_COLUMNS]
        rows = read_rows(old, table, columns, last_seed)
        if is_early:
            rows = [row[:2] + tuple(early_value(table, value) for value in row[2:]) for row in rows]
        if is_early and table == "outcome":
            columns = [early_figure(column) for column in columns]
        kept = read_rows(new, table if has_present_names else TABLES.get(table, table), columns, last_seed)
        if not (rows or table in empty_tables) or sorted(rows, key=repr) != sorted(kept, key=repr):
            sys.exit(f"the table {table} differs")


if __name__ == "__main__":
    checks: dict[str, Callable[..., None]] = {"csv": check_csv, "json": check_json, "rows": check_rows}
    checks[sys.argv[1]](*sys.argv[2:])
