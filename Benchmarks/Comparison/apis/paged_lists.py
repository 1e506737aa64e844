"""The APIs that return whole machines in pages: Alibaba, DigitalOcean, OpenStack, Scaleway, Triton and Kubernetes."""

import math

from apis.messages import ACCOUNT, NOT_FOUND, Reply, Request, compact, fill, index_in, listing, sample

ALIYUN_INSTANCE = sample("aliyun-instance")
DROPLET = sample("digitalocean-droplet")
OPENSTACK_SERVER = sample("openstack-server")
SCALEWAY_SERVER = sample("scaleway-server")
SCALEWAY_ADDRESS = sample("scaleway-address")
TRITON_MACHINE = sample("triton-machine")
POD = sample("kubernetes-pod")

KUBERNETES_GZIP_THRESHOLD = 128 * 1024


def aliyun(request: Request) -> Reply:
    """Answers DescribeInstances.

    It differs from the real API in two ways, without which there would be nothing to compare. It lists more than 1,000
    machines with a tag. And it returns all machines instead of 10 if a client names no page size, as go-discover does.
    """
    if "MaxResults" in request.parameters:
        page = request.page(request.number("NextToken", 0), min(request.number("MaxResults", 10), 100))
    elif "PageSize" in request.parameters:
        length = min(request.number("PageSize", 10), 100)
        page = request.page((request.number("PageNumber", 1) - 1) * length, length)
    else:
        page = range(request.fleet_size)
    envelope = {
        "RequestId": ACCOUNT,
        "TotalCount": request.fleet_size,
        "NextToken": str(page.stop) if request.has_more_after(page) else "",
        "Instances": {"Instance": ["$machines"]},
    }
    return Reply(listing(envelope, ALIYUN_INSTANCE, page))


def digitalocean(request: Request) -> Reply:
    if request.path != "/v2/droplets":
        return NOT_FOUND
    number = request.number("page", 1)
    length = min(request.number("per_page", 20), 200)
    last = math.ceil(request.fleet_size / length)
    numbers = {"first": 1, "prev": number - 1} if number > 1 else {}
    if number < last:
        numbers |= {"next": number + 1, "last": last}
    links = {name: request.link("page", target) for name, target in numbers.items()}
    envelope = {
        "droplets": ["$machines"],
        "links": {"pages": links} if links else {},
        "meta": {"total": request.fleet_size},
    }
    return Reply(listing(envelope, DROPLET, request.page((number - 1) * length, length)))


def openstack(request: Request) -> Reply:
    """Answers as Keystone and as Nova. Nova links to a next page whenever a page is full."""
    if request.path == "/v3/auth/tokens":
        return _keystone_token(request.host)
    if request.path != "/compute/v2.1/servers/detail":
        return NOT_FOUND
    marker = request.text("marker")
    length = min(request.number("limit", 1000), 1000)
    page = request.page(index_in(marker) + 1 if marker else 0, length)
    envelope: dict[str, object] = {"servers": ["$machines"]}
    if len(page) == length:
        envelope["servers_links"] = [{"rel": "next", "href": request.link("marker", fill("$uuid", page[-1]))}]
    return Reply(listing(envelope, OPENSTACK_SERVER, page))


def _keystone_token(host: str) -> Reply:
    endpoint = {
        "interface": "public",
        "region": "RegionOne",
        "region_id": "RegionOne",
        "url": f"https://{host}/compute/v2.1",
    }
    token = {
        "expires_at": "2099-01-01T00:00:00.000000Z",
        "project": {"id": ACCOUNT, "name": "production"},
        "catalog": [{"type": "compute", "name": "nova", "endpoints": [endpoint]}],
    }
    return Reply(compact({"token": token}), status=201, headers=(("X-Subject-Token", "example"),))


def scaleway(request: Request) -> Reply:
    """Lists the servers of a zone, and their private addresses, which only the service IPAM knows."""
    if request.path == "/instance/v1/zones/fr-par-1/servers":
        return _scaleway_servers(request, SCALEWAY_SERVER)
    if request.path != "/ipam/v1/regions/fr-par/ips":
        return NOT_FOUND
    chosen = request.parameters.get("resource_ids") or request.parameters.get("ip_ids")
    indexes = [index_in(uuid) for uuid in chosen] if chosen else list(range(request.fleet_size))
    if request.text("is_ipv6") == "true" or request.text("project_id") not in ("", ACCOUNT):
        indexes = []
    length = min(request.number("page_size", 50), 100)
    start = (request.number("page", 1) - 1) * length
    envelope = {"total_count": len(indexes), "ips": ["$machines"]}
    return Reply(listing(envelope, SCALEWAY_ADDRESS, indexes[start : start + length]))


def former_scaleway(request: Request) -> Reply:
    """Answers like the API of 2018, the only one that go-discover knows. There, a server has its private address."""
    if request.path != "/servers":
        return NOT_FOUND
    return _scaleway_servers(request, {**SCALEWAY_SERVER, "private_ip": "$private", "private_nics": []})


def _scaleway_servers(request: Request, server: object) -> Reply:
    length = min(request.number("per_page", 50), 100)
    page = request.page((request.number("page", 1) - 1) * length, length)
    return Reply(
        listing({"servers": ["$machines"]}, server, page), headers=(("X-Total-Count", str(request.fleet_size)),)
    )


def triton(request: Request) -> Reply:
    if not request.path.endswith("/machines"):
        return NOT_FOUND
    length = min(request.number("limit", 1000), 1000)
    page = request.page(request.number("offset", 0), length)
    headers = (("x-query-limit", str(length)), ("x-resource-count", str(len(page))))
    return Reply(listing(["$machines"], TRITON_MACHINE, page), headers=headers)


def kubernetes(request: Request) -> Reply:
    """Lists pods. Without `limit`, it returns all of them at once."""
    if not request.path.endswith("/pods"):
        return NOT_FOUND
    page = request.page(request.number("continue", 0), request.number("limit", 0) or request.fleet_size)
    metadata = {"resourceVersion": "4900000"}
    if request.has_more_after(page):
        metadata["continue"] = str(page.stop)
    body = listing({"kind": "PodList", "apiVersion": "v1", "metadata": metadata, "items": ["$machines"]}, POD, page)
    return Reply(body, allows_gzip=len(body) > KUBERNETES_GZIP_THRESHOLD)
