"""The part `clouds/lists`: lists with many unused columns or variables, against the same hosts in a JSON array."""

import csv
import json
from statistics import median

from fleets import private_address
from harness import Settings, say
from lookups import look_up
from results import Row, Target

COUNT = 10_000
RUNS = 5
COLUMNS = 100
VARIABLES = 48
TABLE_RATIO = Target(must=3, goal=1, is_ratio=True)
INVENTORY_RATIO = Target(must=2, goal=1, is_ratio=True)
# What an inventory plug-in reports about a machine in a cloud.
VALUES: list[object] = ["m6i.large", 4, False, {"name": "running"}, [{"volume": {"size": 20}}], [], "us-east-1b"]


def write_table(settings: Settings) -> None:
    titles = [f"field {index}" for index in range(COLUMNS)]
    titles[COLUMNS // 2] = "ip"
    rows = [
        {title: private_address(host) if title == "ip" else f"value, {host}" for title in titles}
        for host in range(COUNT)
    ]
    with (settings.scratch / "table.csv").open("w", newline="") as file:
        writer = csv.DictWriter(file, titles)
        writer.writeheader()
        writer.writerows(rows)
    (settings.scratch / "table.json").write_text(json.dumps(rows))


def write_inventory(settings: Settings) -> None:
    variables = {f"cloud_{index}": VALUES[index % len(VALUES)] for index in range(VARIABLES)}
    hosts = {f"node-{host}": {"ansible_host": private_address(host), **variables} for host in range(COUNT)}
    inventory = {"_meta": {"hostvars": hosts}, "all": {"children": ["nodes"]}, "nodes": {"hosts": list(hosts)}}
    (settings.scratch / "inventory.json").write_text(json.dumps(inventory))
    (settings.scratch / "variables.json").write_text(json.dumps(list(hosts.values())))


def list_row(work: str, list_ms: float, array_ms: float, target: Target) -> Row:
    return Row(f"{COUNT:,} hosts {work}, CPU", "ms", list_ms, array_ms, target=target, notes=("", "dkron, JSON array"))


def compare(settings: Settings, *files: str) -> list[float]:
    """Returns the median CPU time for each file. The lookups run in turns."""
    commands = [[str(settings.dkron), "discover", f"provider=file file={file}"] for file in files]
    turns = [
        [look_up(settings, command, COUNT, {}).cpu_ms for command in commands] for _ in range(settings.runs or RUNS)
    ]
    return [median(times) for times in zip(*turns)]


def measure_lists(settings: Settings) -> list[Row]:
    say("clouds: host lists")
    write_table(settings)
    write_inventory(settings)
    table, rows = compare(settings, "table.csv", "table.json")
    inventory, variables = compare(settings, "inventory.json", "variables.json path=ansible_host")
    return [
        list_row(f"in a table with {COLUMNS} columns", table, rows, TABLE_RATIO),
        list_row(f"in Ansible's JSON with {VARIABLES} variables", inventory, variables, INVENTORY_RATIO),
    ]
