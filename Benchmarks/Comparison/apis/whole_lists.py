"""The sources that return all machines in one reply: Consul's catalog, and an inventory like that of NetBox."""

import re

from apis.messages import NOT_FOUND, Reply, Request, compact, listing, machines, sample

SERVER = sample("consul-instance")
WORKER = {**SERVER, "Service": {**SERVER["Service"], "Tags": ["worker", "production"]}}
NETBOX_MACHINE = sample("netbox-machine")

_VALUE = r"""["`]?([\w.-]+)["`]?"""
_TAG_CONDITION = re.compile(rf"{_VALUE} in Service\.Tags|Service\.Tags contains {_VALUE}")


def consul(request: Request) -> Reply:
    """Lists a service. The fleet has the tag `server`, and as many other instances have the tag `worker`."""
    if request.path != "/v1/health/service/dkron":
        return NOT_FOUND
    size = request.fleet_size
    groups = [(SERVER, range(size)), (WORKER, range(size, 2 * size))]
    try:
        chosen = [group for group in groups if _is_chosen(group[0]["Service"]["Tags"], request)]
    except ValueError as error:
        return Reply(str(error), status=400, content_type="text/plain")
    instances = ",".join(machines(compact(instance), indexes) for instance, indexes in chosen)
    return Reply(f"[{instances}]", allows_gzip=True)


def _is_chosen(tags: list[str], request: Request) -> bool:
    """Whether an instance passes both the parameter `tag`, which ignores case, and the parameter `filter`."""
    if any(tag.lower() not in tags for tag in request.parameters.get("tag", [])):
        return False
    return all(_satisfies(tags, expression) for expression in request.parameters.get("filter", []) if expression)


def _satisfies(tags: list[str], expression: str) -> bool:
    """Evaluates conditions on tags, with `and`, `or` and parentheses. Raises ValueError for any other filter."""
    # Each condition is replaced by its value, and then each pair of parentheses, from the inside.
    text = _TAG_CONDITION.sub(lambda match: "1" if (match[1] or match[2]) in tags else "0", expression)
    while match := re.search(r"\(([^()]*)\)", text):
        text = text.replace(match[0], "1" if _evaluate(match[1], expression) else "0")
    return _evaluate(text, expression)


def _evaluate(text: str, expression: str) -> bool:
    if not re.fullmatch(r"[01]( (and|or) [01])*", text.strip()):
        raise ValueError(f"the benchmark's Consul cannot evaluate the filter {expression}")
    return any("0" not in alternative for alternative in text.split(" or "))


def netbox(request: Request) -> Reply:
    if request.path != "/api/virtualization/virtual-machines/":
        return NOT_FOUND
    envelope = {"count": request.fleet_size, "next": None, "previous": None, "results": ["$machines"]}
    return Reply(listing(envelope, NETBOX_MACHINE, range(request.fleet_size)))
