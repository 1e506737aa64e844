"""What happens to the files in a Kubernetes."""

import json
import time
from collections.abc import Iterator
from contextlib import contextmanager

import dkron
import kubernetes
from commands import eventually, expect, follow, shell, step

LONGEST_ROLLOUT_PAUSE = 10


def check_agents() -> None:
    pods = kubernetes.addresses("pods -l app=dkron")
    expect(len(pods) == 3, f"the pods are {pods}")
    for name in pods:
        rows = [line.split() for line in shell(f"kubectl exec {name} -- dkron members").splitlines()]
        alive = {row[0]: row[1].removesuffix(":8946") for row in rows if "alive" in row[2:3]}
        expect(alive == pods, f"{name} lists {alive} instead of {pods}")


def named_dkron() -> list[object]:
    """Returns the content of the objects whose kind and name Dkron's chart uses."""
    items = kubernetes.objects("service,serviceaccount,role,rolebinding --field-selector metadata.name=dkron")
    return [item | {"metadata": None} for item in items]


def agents() -> None:
    with step("start", check_agents):
        follow("kubernetes.md", "Agents without Dkron")
    expect(not named_dkron(), "the files use a name of Dkron's chart")
    with step("rollout", check_agents):
        shell("kubectl rollout restart statefulset/dkron; kubectl rollout status statefulset/dkron")
    with step("all pods deleted", check_agents):
        kubernetes.delete()
    with step("all programs crashed", check_agents):
        kubernetes.crash("dkron")


def agents_key() -> None:
    with step("start without a key", check_agents):
        shell("sed -i 's/key: encrypt }/key: encrypt, optional: true }/' config/kubernetes/dkron.yml")
        shell("kubectl apply -f config/kubernetes/")
    with step("key added", check_agents), kubernetes.replacing():
        follow("kubernetes.md", "Add a key later")
    # Only the volumes have this second key.
    shell("kubectl exec dkron-0 -- dkron keys install $(openssl rand -base64 32)")
    keys = shell("kubectl exec dkron-0 -- dkron keys list")
    with step("all pods deleted", check_agents):
        kubernetes.delete()
    expect(shell("kubectl exec dkron-0 -- dkron keys list") == keys, "the keys have changed")


def admission() -> None:
    shell("kubectl create namespace jobs")
    for files in "-k config/sidecar/kubernetes", "-f config/sidecar/pod.yml":
        shell(f"kubectl apply --dry-run=server --warnings-as-errors {files}")


class Cluster:
    """The Dkron pods of the current namespace, with a job that runs on one worker each second."""

    def __init__(self, count: int, tag: str, has_sidecars: bool = True) -> None:
        self.count: int = count
        self.has_sidecars: bool = has_sidecars
        self.tags: dict[str, str] = {tag: "true:1"}
        self.runs: dkron.Runs = dkron.Runs(kubernetes.NODE)
        eventually(self.check)
        with self.step("first run"):
            dkron.add_job(self.server(), "tick", "@every 1s", self.runs.command, self.tags)

    def server(self) -> str:
        return next(address for name, address in kubernetes.addresses().items() if "server" in name)

    def check(self) -> None:
        shell("kubectl wait --for condition=Ready --timeout 0 pods --all")
        pods = kubernetes.addresses()
        expect(len(pods) == self.count, f"the pods are {pods}")
        dkron.check_cluster([name for name in pods if "server" in name], pods)
        if self.has_sidecars:
            for name in pods:
                shell(f"kubectl exec {name} -c sidecar -- dkron join-status")

    @contextmanager
    def step(self, name: str, pause_limit: float = float("inf")) -> Iterator[None]:
        """After the body, the job must run again, and the cluster must be whole."""
        start = time.monotonic()
        with step(name, self.check):
            yield
            end = time.monotonic()
            eventually(lambda: expect(self.runs.since(end), "the job does not run"))
        pause = self.runs.longest_pause(start)
        print(f"    longest pause of the job: {pause:.1f} s")
        expect(pause <= pause_limit, f"the job has paused for more than {pause_limit} s")

    def survive_outages(self) -> None:
        with self.step("all servers deleted"):
            kubernetes.delete("-l statefulset.kubernetes.io/pod-name")
        with self.step("all pods deleted"):
            kubernetes.delete()
        with self.step("all Dkrons crashed"):
            kubernetes.crash("dkron")


def evict(pod: str) -> str:
    """Does for one pod what `kubectl drain` does, and returns the answer."""
    request = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
    return shell(f"kubectl create --raw /api/v1/namespaces/jobs/pods/{pod}/eviction -f - 2>&1 || true", request)


def evict_leader(cluster: Cluster) -> None:
    servers = kubernetes.addresses("pods -l app.kubernetes.io/name=dkron-servers")
    leader = dkron.get(cluster.server(), "leader")["Name"]
    follower = next(name for name in servers if name != leader)
    # One run on a worker ends while the leader has a run of its own, and the other outlasts the leader.
    jobs = {"own": (16, {"server": "true"}), "short": (10, cluster.tags), "long": (45, cluster.tags)}
    # A worker may report to the leader's new pod, which drops results until it has its vote. So that pod has to wait.
    shell("kubectl cordon $(kubectl get nodes --output name)")
    schedule = time.strftime("@at %FT%TZ", time.gmtime(time.time() + 10))
    for name, (seconds, tags) in jobs.items():
        dkron.add_job(servers[leader], name, schedule, f"sleep {seconds}", tags)

    def results(job: str) -> list[bool]:
        return [run["success"] for run in dkron.get(servers[follower], f"jobs/{job}/executions")]

    eventually(lambda: expect(all(map(results, jobs)), "the runs do not start"))
    expect("Success" in evict(leader), "no server can be evicted")
    expect("disruption budget" in evict(follower), "two servers can be evicted at once")
    eventually(lambda: expect(all(results("long")), "the result of the long run is lost"))
    expect(all(results("short") + results("own")), "results are lost while the leader stops")
    shell("kubectl uncordon $(kubectl get nodes --output name)")


def with_dkron() -> None:
    shell("kubectl config set-context --current --namespace jobs")
    follow("kubernetes.md", "Start Dkron")
    output = follow("kubernetes.md", "Run a job")
    expect('"output":"Hello' in output, f"the job has not run: {output}")
    cluster = Cluster(5, "worker")
    with cluster.step("rollout", LONGEST_ROLLOUT_PAUSE):
        follow("kubernetes.md", "Update or restart")
    with cluster.step("new image", LONGEST_ROLLOUT_PAUSE):
        shell("""
            sed -i 's/4.2.1/next/' config/sidecar/kubernetes/kustomization.yaml
            kubectl apply -k config/sidecar/kubernetes | grep configured
            kubectl rollout status statefulset/dkron-servers deployment/dkron-workers
            """)
    with cluster.step("leader evicted during long runs", LONGEST_ROLLOUT_PAUSE):
        evict_leader(cluster)
    cluster.survive_outages()
    with cluster.step("key changed"), kubernetes.replacing():
        follow("kubernetes.md", "Add or change the key")
    with cluster.step("removed and applied again"):
        with kubernetes.replacing():
            follow("kubernetes.md", "Remove it")
        shell("kubectl apply -k config/sidecar/kubernetes")
    with cluster.step("pod.yml as the only worker"):
        follow("kubernetes.md", "Workers of your own")
        shell("kubectl delete --cascade=foreground deployment/dkron-workers")
        cluster.count = 4
