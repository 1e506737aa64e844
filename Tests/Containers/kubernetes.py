"""A Kubernetes of one node. It has no kube-proxy, so only headless services work."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from commands import eventually, expect, serve, shell, write

# The node, its name server, and the gateway of the pods.
NODE = "10.20.0.1"
# The service `kubernetes`. Without a proxy, the node itself has this address.
API = "10.30.0.1"


def start() -> None:
    shell(f"""
        ip link add pods address 02:00:0a:14:00:01 type bridge; ip link set pods up
        ip address add {NODE}/16 dev pods; ip address add {API}/32 dev pods
        """)
    start_control_plane()
    start_node()
    volumes = [volume(f"volume-{number}") for number in range(9)]
    shell("kubectl create -f -", json.dumps({"apiVersion": "v1", "kind": "List", "items": volumes}))
    eventually(lambda: shell("kubectl wait --for condition=Ready node/test; kubectl get serviceaccount default"))


def start_control_plane() -> None:
    # One certificate is the authority, the server and the administrator.
    shell(f"""
        openssl req -x509 -newkey rsa:2048 -noenc -subj /O=system:masters/CN=test -addext subjectAltName=IP:{API} \
          -keyout /run/key -out /run/certificate
        kubectl config set-cluster test --server https://{API} --certificate-authority /run/certificate
        kubectl config set-credentials test --client-certificate /run/certificate --client-key /run/key
        kubectl config set-context test --cluster test --user test
        kubectl config use-context test
        """)
    # Each namespace enforces the level `restricted`, unless a story lowers it.
    security = {
        "apiVersion": "pod-security.admission.config.k8s.io/v1",
        "kind": "PodSecurityConfiguration",
        "defaults": {"enforce": "restricted", "warn": "restricted"},
    }
    plugins = [{"name": "PodSecurity", "configuration": security}]
    write(
        "admission", {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration", "plugins": plugins}
    )
    serve("etcd --data-dir /run/etcd")
    serve(f"""kube-apiserver --etcd-servers http://127.0.0.1:2379 --authorization-mode RBAC
        --advertise-address {NODE} --secure-port 443 --service-cluster-ip-range {API}/24
        --tls-cert-file /run/certificate --tls-private-key-file /run/key --client-ca-file /run/certificate
        --service-account-issuer test --service-account-key-file /run/key --service-account-signing-key-file /run/key
        --kubelet-client-certificate /run/certificate --kubelet-client-key /run/key
        --kubelet-preferred-address-types InternalIP --admission-control-config-file admission""")
    eventually(lambda: shell("kubectl get --raw /readyz"))
    serve("kube-scheduler --kubeconfig .kube/config --leader-elect=false")
    serve("""kube-controller-manager --kubeconfig .kube/config --leader-elect=false --root-ca-file /run/certificate
        --service-account-private-key-file /run/key --flex-volume-plugin-dir /run/plugins""")
    # As in a cluster of kubeadm, answers are kept for 30 s. Names outside the cluster are refused.
    write("Corefile", "cluster.local {\n kubernetes {\n  kubeconfig .kube/config\n  ttl 30\n }\n cache 30\n}\n")
    serve("coredns")


def start_node() -> None:
    addresses = {"type": "host-local", "subnet": "10.20.0.0/16"}
    bridge = {"type": "bridge", "bridge": "pods", "isDefaultGateway": True, "ipam": addresses}
    write("/run/networks/pods.conflist", {"cniVersion": "1.0.0", "name": "pods", "plugins": [bridge]})
    write(
        "containerd.toml",
        f"""
        version = 2
        [plugins."io.containerd.internal.v1.opt"]
        path = "/run/opt"
        [plugins."io.containerd.grpc.v1.cri"]
        cni.bin_dir = "{Path("../tools/lib/cni").resolve()}"
        # Debian's runc. That of conda-forge has a path into the clone built in, which this user may be unable to enter.
        containerd.runtimes.runc.runtime_type = "io.containerd.runc.v2"
        containerd.runtimes.runc.options.BinaryName = "{Path("../tools/usr/sbin/runc").resolve()}"
        cni.conf_dir = "/run/networks"
        sandbox_image = "docker.io/library/pause:latest"
        # The root of a user namespace may not use these.
        disable_apparmor = true
        disable_hugetlb_controller = true
        restrict_oom_score_adj = true
        """,
    )
    serve("containerd --config containerd.toml")
    eventually(lambda: shell("for image in ../images/*; do ctr -n k8s.io images import $image; done"))
    # The disk is the machine's, so the kubelet must not react to how full it is.
    serve(f"""kubelet --kubeconfig .kube/config --client-ca-file /run/certificate --node-ip {NODE}
        --feature-gates KubeletInUserNamespace=true --cluster-dns {NODE} --cluster-domain cluster.local
        --volume-plugin-dir /run/plugins --make-iptables-util-chains=false --fail-swap-on=false
        --eviction-hard memory.available<1Mi --image-gc-high-threshold 100 --local-storage-capacity-isolation=false""")


def volume(name: str) -> object:
    Path(name).mkdir()
    this_node = {"key": "kubernetes.io/hostname", "operator": "In", "values": ["test"]}
    spec = {
        "local": {"path": str(Path(name).resolve())},
        "accessModes": ["ReadWriteOnce"],
        "capacity": {"storage": "1Gi"},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [this_node]}]}},
    }
    return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec}


def objects(query: str) -> Any:
    return json.loads(shell(f"kubectl get {query} -o json"))["items"]


def addresses(query: str = "pods") -> dict[str, str]:
    return {pod["metadata"]["name"]: pod["status"].get("podIP") for pod in objects(query)}


@contextmanager
def replacing(query: str = "pods") -> Iterator[None]:
    """Waits after the body until these pods are gone. kubectl's own wait can hang if a new pod has the same name."""

    def identifiers() -> set[str]:
        return {pod["metadata"]["uid"] for pod in objects(query)}

    old = identifiers()
    expect(old, f"there are no {query}")
    yield
    eventually(lambda: expect(not old & identifiers(), "a pod was not deleted"))


def delete(selector: str = "") -> None:
    with replacing(f"pods {selector}"):
        shell(f"kubectl delete --wait=false pods {selector or '--all'}")


def crash(container: str) -> None:
    """Kills the container of this name in each pod, and waits until the kubelet has started it again."""

    def identifiers() -> set[str]:
        states = [state for pod in objects("pods") for state in pod["status"]["containerStatuses"]]
        return {state["containerID"].split("/")[-1] for state in states if state["name"] == container}

    killed = identifiers()
    shell("xargs -n1 ctr -n k8s.io tasks kill --signal KILL", " ".join(killed))
    eventually(lambda: expect(not killed & identifiers(), "a container has not restarted"))


def describe() -> str:
    return shell("""
        kubectl get pods -o wide; kubectl get events --field-selector type=Warning
        kubectl get pods -o name | xargs -rn1 kubectl logs --all-containers --prefix --tail 15
        """)
