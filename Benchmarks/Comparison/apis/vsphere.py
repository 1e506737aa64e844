"""A vCenter: the tags in both of its REST APIs, and the properties of machines in its SOAP API."""

import hashlib
from collections.abc import Sequence
from xml.etree.ElementTree import Element, fromstring

from apis.messages import ACCOUNT, NOT_FOUND, Reply, Request, compact, fill

CATEGORY = f"urn:vmomi:InventoryServiceCategory:{ACCOUNT}:GLOBAL"
TAG = f"urn:vmomi:InventoryServiceTag:{ACCOUNT}:GLOBAL"
DEFAULT_PAGE_LENGTH = 100

_ENVELOPE = (
    '<?xml version="1.0" encoding="UTF-8"?><soapenv:Envelope xmlns:soapenv="http://schemas.xmlsoap.org/soap/envelope/" '
    'xmlns:xsd="http://www.w3.org/2001/XMLSchema" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"><soapenv:Body>'
    '<{method}Response xmlns="urn:vim25">{result}</{method}Response></soapenv:Body></soapenv:Envelope>'
)
_SERVICE_CONTENT = (
    '<returnval><rootFolder type="Folder">group-d1</rootFolder>'
    '<propertyCollector type="PropertyCollector">propertyCollector</propertyCollector>'
    "<about><name>VMware vCenter Server</name><apiType>VirtualCenter</apiType><apiVersion>8.0.3.0</apiVersion></about>"
    '<sessionManager type="SessionManager">SessionManager</sessionManager>'
    '<searchIndex type="SearchIndex">SearchIndex</searchIndex></returnval>'
)
_ADAPTER = (
    '<GuestNicInfo xsi:type="GuestNicInfo"><network>VM Network</network>'
    "<ipAddress>$private</ipAddress><ipAddress>fe80::250:56ff:fe31:7a90</ipAddress>"
    "<macAddress>00:50:56:31:7a:90</macAddress><connected>true</connected><deviceConfigId>4000</deviceConfigId>"
    "<ipConfig><ipAddress><ipAddress>$private</ipAddress><prefixLength>16</prefixLength><state>preferred</state>"
    "</ipAddress><ipAddress><ipAddress>fe80::250:56ff:fe31:7a90</ipAddress><prefixLength>64</prefixLength>"
    "<state>unknown</state></ipAddress></ipConfig></GuestNicInfo>"
)
# The value of each property that a machine has. A vCenter leaves out the properties that are not set.
_MACHINE = {
    "guest.ipAddress": '<val xsi:type="xsd:string">$private</val>',
    "guest.net": f'<val xsi:type="ArrayOfGuestNicInfo">{_ADAPTER}</val>',
    "name": '<val xsi:type="xsd:string">scheduler-$index</val>',
    "parent": '<val type="Folder" xsi:type="ManagedObjectReference">group-v3</val>',
    "runtime.powerState": '<val xsi:type="VirtualMachinePowerState">poweredOn</val>',
}
# The type, ID and name of the objects above each machine, from its folder to the root.
_ANCESTORS = [
    ("Folder", "group-v3", "vm"),
    ("Datacenter", "datacenter-2", "production"),
    ("Folder", "group-d1", "Datacenters"),
]

# The objects that are still to be returned, and the length of their pages, by the token that continues the retrieval.
_retrievals: dict[str, tuple[Sequence[str], int]] = {}


def vcenter(request: Request) -> Reply:
    if request.path == "/sdk":
        return _soap(request)
    value = _rest_value(request)
    if value is None:
        return NOT_FOUND
    if request.path.startswith("/api/"):
        return Reply(compact(value))
    return Reply(compact({"value": value}), headers=(("Set-Cookie", "vmware-api-session-id=example; Path=/rest"),))


def _rest_value(request: Request) -> object:
    action = request.text("action") or request.text("~action")
    if request.path.endswith("/session"):
        return "example"
    if action == "list-attached-objects":
        return [{"id": f"vm-{index}", "type": "VirtualMachine"} for index in range(request.fleet_size)]
    if action == "list-tags-for-category":
        return [TAG]
    if request.path.endswith("/tagging/category"):
        return [CATEGORY]
    if "/tagging/category/" in request.path:
        return {"id": CATEGORY, "name": "role", "cardinality": "SINGLE", "associable_types": [], "used_by": []}
    if "/tagging/tag/" in request.path:
        return {"id": TAG, "name": "dkron", "category_id": CATEGORY, "used_by": []}
    return None


def _soap(request: Request) -> Reply:
    call = fromstring(request.body).findall("{*}Body/*")[0]
    method = call.tag.rpartition("}")[2]
    match method:
        case "RetrieveServiceContent":
            result = _SERVICE_CONTENT
        case "Login":
            result = f"<returnval><key>{ACCOUNT}</key><userName>ops</userName></returnval>"
        case "Logout":
            result = ""
        case "RetrieveProperties":
            result = "".join(f"<returnval>{content}</returnval>" for content in _objects(call))
        case "RetrievePropertiesEx":
            result = _page(_objects(call), int(call.findtext("{*}options/{*}maxObjects") or DEFAULT_PAGE_LENGTH))
        case "ContinueRetrievePropertiesEx":
            result = _page(*_retrievals[call.findtext("{*}token", "")])
        case _:
            return NOT_FOUND
    headers = (("Set-Cookie", 'vmware_soap_session="example"; Path=/'),) if method == "Login" else ()
    return Reply(_ENVELOPE.format(method=method, result=result), headers=headers, content_type="text/xml")


def _objects(call: Element) -> list[str]:
    """Returns the chosen properties of the chosen machines, and their ancestors if the call follows `parent`."""
    names = {path.text for path in call.iterfind(".//{*}pathSet")}
    properties = "".join(_property(name, value) for name, value in _MACHINE.items() if name in names)
    template = f'<obj type="VirtualMachine">vm-$index</obj>{properties}'
    references = [reference.text or "" for reference in call.iterfind(".//{*}objectSet/{*}obj")]
    objects = [fill(template, int(reference.removeprefix("vm-"))) for reference in references]
    follows_parents = any(path.text == "parent" for path in call.iterfind(".//{*}selectSet/{*}path"))
    return objects + _ancestors() if follows_parents else objects


def _ancestors() -> list[str]:
    objects = []
    for (kind, key, name), parent in zip(_ANCESTORS, [*_ANCESTORS[1:], None]):
        content = f'<obj type="{kind}">{key}</obj>' + _property("name", f'<val xsi:type="xsd:string">{name}</val>')
        if parent:
            content += _property(
                "parent", f'<val type="{parent[0]}" xsi:type="ManagedObjectReference">{parent[1]}</val>'
            )
        objects.append(content)
    return objects


def _property(name: str, value: str) -> str:
    return f"<propSet><name>{name}</name>{value}</propSet>"


def _page(objects: Sequence[str], length: int) -> str:
    contents = "".join(f"<objects>{content}</objects>" for content in objects[:length])
    if len(objects) <= length:
        return f"<returnval>{contents}</returnval>"
    token = hashlib.sha256(f"{len(objects)} {contents}".encode()).hexdigest()[:16]
    _retrievals[token] = objects[length:], length
    return f"<returnval><token>{token}</token>{contents}</returnval>"
