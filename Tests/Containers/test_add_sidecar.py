"""Tests config/sidecar/helm/add-sidecar without the chart or a cluster. Run this file with kubectl in the PATH."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from commands import Failure, shell, write

SCRIPT = Path(__file__).resolve().parents[2] / "config/sidecar/helm/add-sidecar"
# What the script needs of the output of the chart's archive.
ARCHIVE = """---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: jobs-server
  labels:
    helm.sh/chart: dkron-2.0.3
spec:
  template:
    spec:
      containers:
        - name: dkron
          args:
            - agent
            - "--retry-join=servers"
          envFrom:
            - configMapRef:
                name: jobs-envs
          lifecycle: {preStop: {exec: {command: [leave]}}}
"""
FOLDER = ARCHIVE + "          readinessProbe: {httpGet: {path: /v1/leader}}\n  podManagementPolicy: Parallel\n"
HOOK = """---
apiVersion: v1
kind: Pod
metadata:
  generateName: migrate-
spec:
  containers:
    - args:
        - --retry-join=consul
      readinessProbe: {tcpSocket: {port: 80}}
"""

LEADER = "127.0.0.1:8080/v1/leader"
MEMBERS = "127.0.0.1:8080/v1/members"
JOINED = "127.0.0.1:8947/ready"


def patch(chart: str) -> str:
    return shell(f"'{SCRIPT}'", chart)


def patched_spec(chart: str) -> Any:
    return json.loads(shell("kubectl patch --local -f - -p {} -o json", patch(chart)))["spec"]


def dkron_container(chart: str) -> Any:
    return patched_spec(chart)["template"]["spec"]["containers"][0]


def servers(*hosts: str, status: int = 1) -> str:
    """Returns Dkron's list of members."""
    members = [{"Tags": {"rpc_addr": f"{host}:6868", "server": "true"}, "Status": status, "id": ""} for host in hosts]
    return json.dumps(members, separators=(",", ":"))


def is_ready(pages: dict[str, str]) -> bool:
    """Runs the probe of the archive's servers with a wget that finds only these pages."""
    command = dkron_container(ARCHIVE)["readinessProbe"]["exec"]["command"]
    with tempfile.TemporaryDirectory() as folder:
        for address, text in pages.items():
            write(f"{folder}/{address}", text)
        write(f"{folder}/wget", '#!/bin/sh\nexec cat "${2#http://}"\n')
        Path(folder, "wget").chmod(0o755)
        environment = {"PATH": f"{folder}:{os.defpath}"}
        return subprocess.run(command, cwd=folder, env=environment, capture_output=True, check=False).returncode == 0


class PatchTests(unittest.TestCase):
    def test_order_and_pace_of_the_start_stay(self) -> None:
        self.assertEqual(list(patched_spec(ARCHIVE)), ["template"])
        self.assertEqual(patched_spec(FOLDER)["podManagementPolicy"], "Parallel")

    def test_probe_of_the_folder_must_succeed_twice(self) -> None:
        expected = {"httpGet": {"path": "/v1/leader"}, "successThreshold": 2}
        self.assertEqual(dkron_container(FOLDER)["readinessProbe"], expected)

    def test_sidecar_replaces_the_join(self) -> None:
        for chart in ARCHIVE, FOLDER:
            dkron, sidecar = patched_spec(chart)["template"]["spec"]["containers"]
            self.assertEqual(dkron["args"], ["agent"])
            self.assertIn("jobs-envs", json.dumps(sidecar["env"]))

    def test_hooks_of_other_charts_stay(self) -> None:
        self.assertEqual(patch(HOOK + ARCHIVE + HOOK), patch(ARCHIVE) + HOOK + HOOK)

    def test_wrong_input_is_refused(self) -> None:
        for chart in "", ARCHIVE.replace("2.0.3", "2.0.30"), ARCHIVE + ARCHIVE.replace("jobs", "more"):
            with self.assertRaisesRegex(Failure, "not one release"):
                patch(chart)


class ProbeTests(unittest.TestCase):
    def test_rollout_waits_for_the_join(self) -> None:
        self.assertFalse(is_ready({MEMBERS: servers("10.0.0.1")}))
        self.assertFalse(is_ready({JOINED: ""}))

    def test_rollout_waits_for_the_vote(self) -> None:
        for leader in "10.0.0.2", "[fd00::2]":
            pages = {JOINED: "", MEMBERS: servers("10.0.0.1", leader, "10.0.0.3"), f"{leader}:8080/v1/isleader": ""}
            self.assertFalse(is_ready(pages))
            self.assertFalse(is_ready(pages | {LEADER: '{"Name":"starting","Tags":{"server":"true"}}'}))
            self.assertTrue(is_ready(pages | {LEADER: servers(leader)}))

    def test_first_start_does_not_wait_for_a_leader(self) -> None:
        self.assertTrue(is_ready({JOINED: "", MEMBERS: servers("10.0.0.1", "10.0.0.2")}))

    def test_address_of_a_failed_server_does_not_count(self) -> None:
        self.assertTrue(is_ready({JOINED: "", MEMBERS: servers("10.0.0.2", status=4), "10.0.0.2:8080/v1/isleader": ""}))


if __name__ == "__main__":
    unittest.main()
