"""The sources of the group `clouds`: their queries, their peers, their limits, and the credentials that they need."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import KW_ONLY, dataclass
from enum import Enum
from pathlib import Path

from apis.messages import ACCOUNT
from harness import run
from lookups import EC2_QUERY
from results import BenchmarkError, Target

CPU_RATIO = Target(must=1, goal=0.5, is_ratio=True)
# How many MB more the largest fleet may take than the smallest.
MEMORY_GROWTH = Target(must=15, goal=5)
# The same without pages, as a multiple of the reply.
MEMORY_GROWTH_WITHOUT_PAGES = Target(must=4, is_ratio=True)
TRITON_KEY_ID = "KEY_ID"


class Peer(Enum):
    # The program in GO_DISCOVER, or else Debian's.
    CHOSEN = "go-discover"
    DEBIAN = "Debian's go-discover"
    CONSUL = "Consul's go-discover"
    # The yardstick for the sources that no go-discover has. It only parses the reply.
    PARSER = "Python's `json.loads`"

    @property
    def is_program(self) -> bool:
        """Whether the peer's figures include a start, as those of dkron do."""
        return self in (Peer.CHOSEN, Peer.DEBIAN)


@dataclass(frozen=True)
class Source:
    title: str
    peer: Peer
    # Both programs get this query. `{}` is the size of the fleet.
    query: str
    _: KW_ONLY
    cpu: Target = CPU_RATIO
    # The options of `dkron discover`.
    options: tuple[str, ...] = ()
    # The length of a page, if the peer reads only the first.
    peer_capacity: int | None = None
    # For an API without pages: the URL of the reply that lists the fleet, and nothing else.
    whole_reply: str | None = None

    @property
    def provider(self) -> str:
        return self.query.split()[0].removeprefix("provider=")


NETBOX_URL = "https://netbox.example.com/api/virtualization/virtual-machines/"
EC2 = Source("Amazon EC2", Peer.CHOSEN, EC2_QUERY)
SOURCES = [
    EC2,
    Source(
        "Azure",
        Peer.CONSUL,
        f"provider=azure tag_name=role tag_value=dkron tenant_id={ACCOUNT} client_id={ACCOUNT} "
        f"subscription_id={ACCOUNT} secret_access_key=example",
        peer_capacity=1_000,
    ),
    Source("Google", Peer.DEBIAN, "provider=gce project_name=example tag_value=dkron credentials_file=google.json"),
    Source(
        "SoftLayer", Peer.CONSUL, "provider=softlayer datacenter=dal10 tag_value=dkron username=ops api_key=example"
    ),
    Source(
        "Alibaba",
        Peer.DEBIAN,
        "provider=aliyun region=cn-hangzhou tag_key=role tag_value=dkron access_key_id=LTAIexample "
        "access_key_secret=example",
        # The real API lists at most 1,000 instances with a tag, so dkron doubts that such a list is complete.
        options=("--allow-partial",),
    ),
    Source("DigitalOcean", Peer.CONSUL, "provider=digitalocean region=ams3 tag_name=dkron api_token=example"),
    Source(
        "OpenStack",
        Peer.DEBIAN,
        f"provider=os auth_url=https://openstack.example.com/v3 project_id={ACCOUNT} user_name=ops password=example "
        "domain_name=Default tag_key=role tag_value=dkron",
    ),
    Source(
        "Scaleway", Peer.CONSUL, f"provider=scaleway region=par1 organization={ACCOUNT} tag_name=dkron token={ACCOUNT}"
    ),
    Source(
        "Triton",
        Peer.CONSUL,
        f"provider=triton url=https://triton.example.com account=ops key_id={TRITON_KEY_ID} tag_key=role "
        "tag_value=dkron",
        peer_capacity=1_000,
    ),
    Source(
        "vSphere",
        Peer.CONSUL,
        "provider=vsphere host=vcenter.example.com user=ops password=example category_name=role tag_name=dkron",
    ),
    Source(
        "Packet", Peer.CHOSEN, "provider=packet url=https://metal.example.com/ project=4a2c1e3d-0000-4000-8000-{:012}"
    ),
    Source("Kubernetes", Peer.CONSUL, 'provider=k8s kubeconfig=kubeconfig namespace=jobs label_selector="role=dkron"'),
    Source(
        "Consul",
        Peer.PARSER,
        "provider=consul url=https://consul.example.com service=dkron tag=server",
        cpu=Target(must=4, goal=2, is_ratio=True),
        whole_reply="https://consul.example.com/v1/health/service/dkron?tag=server",
    ),
    Source(
        "A list from NetBox",
        Peer.PARSER,
        f"provider=http url={NETBOX_URL} path=results.primary_ip4.address",
        cpu=Target(must=4, goal=2, is_ratio=True),
        whole_reply=NETBOX_URL,
    ),
]


@dataclass(frozen=True)
class Credentials:
    variables: dict[str, str]
    triton_key_id: str

    def query(self, source: Source, size: int) -> str:
        return source.query.format(size).replace(TRITON_KEY_ID, self.triton_key_id)


def _write_files(folder: Path) -> None:
    account = {
        "type": "service_account",
        "client_email": "ops@example.iam.gserviceaccount.com",
        "private_key": run("openssl", "genpkey", "-algorithm", "RSA"),
        "token_uri": "https://oauth2.googleapis.com/token",
    }
    kubeconfig = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "production",
        "contexts": [{"name": "production", "context": {"cluster": "production", "user": "ops"}}],
        "clusters": [{"name": "production", "cluster": {"server": "https://kubernetes.example.com"}}],
        "users": [{"name": "ops", "user": {"token": "example"}}],
    }
    (folder / "google.json").write_text(json.dumps(account))
    (folder / "kubeconfig").write_text(json.dumps(kubeconfig))


@contextmanager
def invented_credentials(folder: Path) -> Iterator[Credentials]:
    """Writes the files that the queries name, and runs an SSH agent, since go-discover reads Triton's key from one."""
    _write_files(folder)
    key = folder / "triton-key"
    run("ssh-keygen", "-q", "-t", "ecdsa", "-N", "", "-f", key)
    fingerprint = run("ssh-keygen", "-l", "-E", "md5", "-f", key).split()[1].removeprefix("MD5:")
    # Debian's go-discover takes the domain of OpenStack only from the variable.
    variables = {"SSH_AUTH_SOCK": str(folder / "ssh-agent"), "OS_DOMAIN_NAME": "Default"}
    with subprocess.Popen(["ssh-agent", "-D", "-a", variables["SSH_AUTH_SOCK"]], stdout=subprocess.PIPE) as agent:
        try:
            assert agent.stdout
            if not agent.stdout.readline():
                raise BenchmarkError("cannot start ssh-agent")
            run("env", f"SSH_AUTH_SOCK={variables['SSH_AUTH_SOCK']}", "ssh-add", key)
            yield Credentials(variables, fingerprint)
        finally:
            agent.kill()
