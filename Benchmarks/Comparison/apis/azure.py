"""Azure: its login, its Resource Manager, and the metadata service of a virtual machine."""

import time

from apis.messages import ACCOUNT, NOT_FOUND, Reply, Request, compact, listing, sample

# A client cannot choose the length of a page.
PAGE_LENGTH = 1000
TOKEN_SECONDS = 3599
INTERFACE = sample("azure-interface")
MACHINE = sample("azure-machine")
METADATA = {"compute": {"azEnvironment": "AzurePublicCloud", "location": "westeurope", "subscriptionId": ACCOUNT}}


def login(request: Request) -> Reply:
    """Issues a token. The first version of the endpoint writes its times as strings."""
    token = {"access_token": "example", "token_type": "Bearer"}
    if request.path.endswith("/oauth2/v2.0/token"):
        return Reply(compact({**token, "expires_in": TOKEN_SECONDS}))
    if request.path.endswith("/oauth2/token"):
        end = int(time.time()) + TOKEN_SECONDS
        return Reply(compact({**token, "expires_in": str(TOKEN_SECONDS), "expires_on": str(end)}))
    return NOT_FOUND


def resource_manager(request: Request) -> Reply:
    """Lists the network interfaces or the machines, of the subscription or of a scale set."""
    match request.path.rpartition("/")[2].lower():
        case "networkinterfaces":
            resource = INTERFACE
        case "virtualmachines":
            resource = _machine(request)
        case _:
            return NOT_FOUND
    page = request.page(request.number("$skiptoken", 0), PAGE_LENGTH)
    link = {"nextLink": request.link("$skiptoken", page.stop)} if request.has_more_after(page) else {}
    return Reply(listing({"value": ["$machines"], **link}, resource, page))


def _machine(request: Request) -> dict[str, object]:
    """Returns the sample with only its state, with both its state and its settings, or with only its settings."""
    properties = MACHINE["properties"]
    if request.text("statusOnly") == "true":
        names = {key: MACHINE[key] for key in ("name", "id", "type", "location")}
        return {**names, "properties": {key: properties[key] for key in ("vmId", "instanceView")}}
    if request.text("$expand") == "instanceView":
        return dict(MACHINE)
    return {**MACHINE, "properties": {key: value for key, value in properties.items() if key != "instanceView"}}


def metadata_service(request: Request) -> Reply:
    """Returns the whole document, or the part that the path names."""
    if not request.path.startswith("/metadata/instance"):
        return NOT_FOUND
    part: object = METADATA
    for name in request.path.strip("/").split("/")[2:]:
        if not isinstance(part, dict) or name not in part:
            return NOT_FOUND
        part = part[name]
    return Reply(part, content_type="text/plain") if isinstance(part, str) else Reply(compact(part))
