"""What happens to Dkron's Helm chart with the patch. `form` names the input that has the chart."""

import dkron
import kubernetes
from commands import Failure, eventually, expect, follow, shell, step, write
from kubernetes_stories import LONGEST_ROLLOUT_PAUSE, Cluster, named_dkron

MANUAL = "kubernetes.md", "With Dkron's Helm chart"


def prepare(form: str) -> None:
    # The chart's pods run as root. Helm takes dkron/dkron for a path if it exists, and then needs no repository.
    shell(f"""
        kubectl label namespace default pod-security.kubernetes.io/{{enforce,warn}}=baseline
        mkdir dkron; cp -r ../{form} dkron/dkron
        """)
    follow(*MANUAL, block=2)


def deploy(post_renderer: str, helm: str = "helm") -> None:
    """Installs or upgrades the release. That must end within Helm's default limit of five minutes."""
    shell(f"{helm} upgrade --install dkron dkron/dkron --values values.yaml --post-renderer {post_renderer} --wait")


def check_votes() -> None:
    """A rollout that does not wait for votes can have a short pause by luck. But it ends before the last vote."""
    for address in kubernetes.addresses("pods -l statefulset.kubernetes.io/pod-name").values():
        try:
            dkron.get(address, "leader")
        except Failure as failure:
            raise Failure(f"the server {address} is ready without its vote: {failure}") from failure


def install(form: str) -> None:
    prepare(form)
    with step("start", lambda: shell("kubectl rollout status statefulset,deployment")):
        follow(*MANUAL, block=1)
    cluster = Cluster(4, "agent")
    with cluster.step("rollout", LONGEST_ROLLOUT_PAUSE):
        shell("kubectl rollout restart statefulset,deployment; kubectl rollout status statefulset,deployment")
        check_votes()
    cluster.survive_outages()
    shell("helm4 plugin install config/sidecar/helm")
    with cluster.step("upgrade with Helm 4"):
        before = kubernetes.addresses()
        deploy("dkron-sidecar", helm="helm4")
        expect(kubernetes.addresses() == before, "the two versions of Helm make different pods")
    with step("start of the servers without a worker", check_votes):
        shell("kubectl delete --cascade=foreground deployment/dkron-agent")
        kubernetes.delete()
        eventually(lambda: shell("kubectl wait --for condition=Ready --timeout 0 pod/dkron-server-{0,1,2}"))


def adopt(form: str) -> None:
    prepare(form)
    # REAL_DKRON may be built without its cloud discovery, so it joins by the name of the service.
    write("join-by-name", "#!/bin/sh\nsed 's/\"--retry-join=.*/--retry-join=dkron/'\n")
    shell("chmod +x join-by-name")
    deploy("./join-by-name")
    cluster = Cluster(4, "agent", has_sidecars=False)
    with cluster.step("sidecars added", LONGEST_ROLLOUT_PAUSE), kubernetes.replacing():
        follow("kubernetes.md", "If the chart is already installed")
        cluster.has_sidecars = True


def beside_agents(form: str) -> None:
    prepare(form)
    follow(*MANUAL, block=1)
    original = named_dkron()
    shell("kubectl apply -f config/kubernetes/; kubectl delete -f config/kubernetes/")
    expect(named_dkron() == original, "the files have changed objects of the chart")
