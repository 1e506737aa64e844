"""The APIs that return only the fields that a client asks for: Google Compute Engine and SoftLayer."""

import json
import re
import textwrap

from apis.masks import google_fields, parse_mask, softlayer_properties
from apis.messages import NOT_FOUND, Reply, Request, compact, listing, machines, sample

GOOGLE_ZONE = "us-east1-b"
GOOGLE_LARGEST_PAGE = 500
INSTANCE = sample("gce-instance")
GUEST = sample("softlayer-guest")


def google(request: Request) -> Reply:
    """Lists the instances of a project that has only one zone."""
    if request.path == "/token":
        return Reply(compact({"access_token": "example", "token_type": "Bearer", "expires_in": 3599}))
    if request.path.endswith("/zones"):
        return Reply(compact({"kind": "compute#zoneList", "items": [{"name": GOOGLE_ZONE, "status": "UP"}]}))
    if not request.path.endswith("/instances"):
        return NOT_FOUND

    length = min(request.number("maxResults", 0) or GOOGLE_LARGEST_PAGE, GOOGLE_LARGEST_PAGE)
    page = request.page(request.number("pageToken", 0), length)
    mask = parse_mask(request.text("fields"))
    envelope: dict[str, object]
    if "/aggregated/" in request.path:
        zone = f"zones/{GOOGLE_ZONE}"
        envelope = {"kind": "compute#instanceAggregatedList", "items": {zone: {"instances": ["$machines"]}}}
        instance = google_fields({"items": {zone: {"instances": INSTANCE}}}, mask)["items"][zone]["instances"]
    else:
        envelope = {"kind": "compute#instanceList", "items": ["$machines"]}
        instance = google_fields({"items": INSTANCE}, mask)["items"]
    if request.has_more_after(page):
        envelope["nextPageToken"] = str(page.stop)
    envelope = google_fields(envelope, mask)

    is_compact = request.text("prettyPrint") == "false"
    body = listing(envelope, instance, page) if is_compact else _indented_listing(envelope, instance, page)
    return Reply(body, allows_gzip="gzip" in request.user_agent)


def _indented_listing(envelope: object, machine: object, indexes: range) -> str:
    before, indentation, after = re.split(r'\n( *)"\$machines"', json.dumps(envelope, indent=2))
    template = "\n" + textwrap.indent(json.dumps(machine, indent=2), indentation)
    return before + machines(template, indexes) + after


def softlayer(request: Request) -> Reply:
    """Lists the virtual servers of an account. Without `resultLimit`, it returns all of them at once."""
    if "/SoftLayer_Account/getVirtualGuests" not in request.path:
        return NOT_FOUND
    start, length = map(int, (request.text("resultLimit") or f"0,{request.fleet_size}").split(","))
    mask = parse_mask(request.text("objectMask"))
    guest = softlayer_properties(GUEST, mask.get("mask", mask))
    return Reply(
        listing(["$machines"], guest, request.page(start, length)),
        headers=(("SoftLayer-Total-Items", str(request.fleet_size)),),
    )
