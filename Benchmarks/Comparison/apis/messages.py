"""The requests and replies of the APIs, and the samples from which they make their machines."""

import json
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from string import Template
from typing import Any
from urllib.parse import parse_qs, urlencode

from fleets import machine_digits, private_address, public_address

ACCOUNT = "4a2c1e3d-0000-4000-8000-1f2e3d4c5b6a"
_SHARED_VALUES = {
    "account": ACCOUNT,
    "azure_group": f"/subscriptions/{ACCOUNT}/resourceGroups/production-scheduler",
    "google_project": "https://www.googleapis.com/compute/v1/projects/example",
    # As long as the public key of RSA with 3,072 bits.
    "ssh_key": "ssh-rsa " + "AAAAB3NzaC1yc2EA" * 34,
}


@dataclass(frozen=True)
class Request:
    """Everything that decides a reply, so that the server can keep the reply for the next run."""

    fleet_size: int
    host: str
    path: str
    query: str = ""
    body: str = ""
    user_agent: str = ""
    accepts_gzip: bool = False

    @cached_property
    def parameters(self) -> dict[str, list[str]]:
        return parse_qs(self.query, keep_blank_values=True)

    def text(self, name: str) -> str:
        return self.parameters.get(name, [""])[0]

    def number(self, name: str, default: int) -> int:
        return int(self.text(name) or default)

    def page(self, start: int, length: int) -> range:
        """Returns the indexes of the machines on a page."""
        return range(self.fleet_size)[start : start + length]

    def has_more_after(self, page: range) -> bool:
        return page.stop < self.fleet_size

    def link(self, name: str, value: object) -> str:
        """Returns the URL of this request, with another value for one parameter."""
        return f"https://{self.host}{self.path}?{urlencode({**self.parameters, name: value}, doseq=True)}"


@dataclass(frozen=True)
class Reply:
    body: str
    status: int = 200
    headers: tuple[tuple[str, str], ...] = ()
    content_type: str = "application/json"
    # Whether the API compresses this reply for a client that accepts gzip.
    allows_gzip: bool = False


API = Callable[[Request], Reply]
NOT_FOUND = Reply('{"message":"not found"}', status=404)


def compact(value: object) -> str:
    return json.dumps(value, separators=(",", ":"))


def sample(name: str) -> Any:
    """Returns the description of a machine from the folder `samples`, with placeholders such as `$private`."""
    return json.loads((Path(__file__).parent / "samples" / f"{name}.json").read_text())


def fill(template: str, index: int) -> str:
    """Returns a text with the values of one machine in the place of its placeholders."""
    digits = machine_digits(index)
    return Template(template).substitute(
        _SHARED_VALUES,
        index=index,
        number=100_000_000 + index,
        private=private_address(index),
        public=public_address(index),
        id=digits[:17],
        digest=digits,
        uuid=f"{digits[:8]}-{digits[8:12]}-4000-8000-{index:012x}",
        second_uuid=f"{digits[12:20]}-{digits[20:24]}-4000-8000-{index:012x}",
    )


def index_in(uuid: str) -> int:
    """Returns the machine to which a `$uuid` or `$second_uuid` belongs."""
    return int(uuid[-12:], 16)


def machines(template: str, indexes: Iterable[int]) -> str:
    """Returns the elements of a JSON array. A sample is valid JSON, so it has `$number` in quotes."""
    template = template.replace('"$number"', "$number")
    return ",".join(fill(template, index) for index in indexes)


def listing(envelope: object, machine: object, indexes: Iterable[int]) -> str:
    """Returns the JSON of an envelope whose array `["$machines"]` is replaced by copies of a sample."""
    return compact(envelope).replace('"$machines"', machines(compact(machine), indexes))
