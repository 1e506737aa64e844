"""Invented machines, in the form in which the APIs of EC2 and Packet describe them."""

import hashlib
import re
from ipaddress import IPv4Address


def private_address(index: int) -> str:
    return str(IPv4Address("10.16.0.4") + index)


def public_address(index: int) -> str:
    return str(IPv4Address("198.18.0.4") + index)


def machine_digits(index: int) -> str:
    """Returns 64 hexadecimal digits for the IDs of a machine."""
    return hashlib.sha256(str(index).encode()).hexdigest()


def _uuid(digits: str) -> str:
    return f"{digits[:8]}-{digits[8:12]}-4{digits[13:16]}-8{digits[17:20]}-{digits[20:32]}"


_GROUPS = """<groupSet>
  <item><groupId>sg-0a1b2c3d4e5f60718</groupId><groupName>production-scheduler</groupName></item>
  <item><groupId>sg-08f7e6d5c4b3a2910</groupId><groupName>production-monitoring</groupName></item>
</groupSet>"""

_ASSOCIATION = """<association>
  <publicIp>{public}</publicIp><publicDnsName>{public_name}</publicDnsName><ipOwnerId>amazon</ipOwnerId>
</association>"""

_RESERVATION = re.sub(
    r"\n *",
    "",
    """<item>
<reservationId>r-0{id}</reservationId><ownerId>123456789012</ownerId><groupSet/>
<instancesSet><item>
  <instanceId>i-0{id}</instanceId><imageId>ami-0c7217cdde317cfec</imageId>
  <instanceState><code>16</code><name>running</name></instanceState>
  <privateDnsName>{private_name}</privateDnsName><dnsName>{public_name}</dnsName><reason/>
  <keyName>production</keyName><amiLaunchIndex>0</amiLaunchIndex><productCodes/><instanceType>m6i.large</instanceType>
  <launchTime>2025-03-04T09:15:27.000Z</launchTime>
  <placement><availabilityZone>us-east-1{zone}</availabilityZone><groupName/><tenancy>default</tenancy></placement>
  <monitoring><state>disabled</state></monitoring>
  <subnetId>subnet-0123456789abcdef0</subnetId><vpcId>vpc-0fedcba9876543210</vpcId>
  <privateIpAddress>{private}</privateIpAddress><ipAddress>{public}</ipAddress><sourceDestCheck>true</sourceDestCheck>
  GROUPS
  <architecture>x86_64</architecture><rootDeviceType>ebs</rootDeviceType><rootDeviceName>/dev/xvda</rootDeviceName>
  <blockDeviceMapping><item><deviceName>/dev/xvda</deviceName><ebs>
    <volumeId>vol-0{id}</volumeId><status>attached</status><attachTime>2025-03-04T09:15:28.000Z</attachTime>
    <deleteOnTermination>true</deleteOnTermination>
  </ebs></item></blockDeviceMapping>
  <virtualizationType>hvm</virtualizationType><clientToken>{uuid}</clientToken>
  <tagSet>
    <item><key>Name</key><value>scheduler-{index}</value></item>
    <item><key>cluster</key><value>{cluster}</value></item>
    <item><key>environment</key><value>production</value></item>
    <item><key>aws:autoscaling:groupName</key><value>production-scheduler</value></item>
    <item><key>aws:ec2launchtemplate:id</key><value>lt-0a9b8c7d6e5f40312</value></item>
    <item><key>aws:ec2launchtemplate:version</key><value>14</value></item>
  </tagSet>
  <hypervisor>xen</hypervisor>
  <networkInterfaceSet><item>
    <networkInterfaceId>eni-0{id}</networkInterfaceId>
    <subnetId>subnet-0123456789abcdef0</subnetId><vpcId>vpc-0fedcba9876543210</vpcId><description/>
    <ownerId>123456789012</ownerId><status>in-use</status><macAddress>0e:5c:31:7a:90:4b</macAddress>
    <privateIpAddress>{private}</privateIpAddress><privateDnsName>{private_name}</privateDnsName>
    <sourceDestCheck>true</sourceDestCheck>
    GROUPS
    <attachment>
      <attachmentId>eni-attach-0{id}</attachmentId><deviceIndex>0</deviceIndex><status>attached</status>
      <attachTime>2025-03-04T09:15:27.000Z</attachTime><deleteOnTermination>true</deleteOnTermination>
      <networkCardIndex>0</networkCardIndex>
    </attachment>
    ASSOCIATION
    <privateIpAddressesSet><item>
      <privateIpAddress>{private}</privateIpAddress><privateDnsName>{private_name}</privateDnsName>
      <primary>true</primary>
      ASSOCIATION
    </item></privateIpAddressesSet>
    <ipv6AddressesSet/><interfaceType>interface</interfaceType>
  </item></networkInterfaceSet>
  <iamInstanceProfile>
    <arn>arn:aws:iam::123456789012:instance-profile/production-scheduler</arn><id>AIPAEXAMPLEEXAMPLE123</id>
  </iamInstanceProfile>
  <ebsOptimized>true</ebsOptimized><enaSupport>true</enaSupport>
  <cpuOptions><coreCount>1</coreCount><threadsPerCore>2</threadsPerCore></cpuOptions>
  <capacityReservationSpecification>
    <capacityReservationPreference>open</capacityReservationPreference>
  </capacityReservationSpecification>
  <hibernationOptions><configured>false</configured></hibernationOptions>
  <enclaveOptions><enabled>false</enabled></enclaveOptions>
  <metadataOptions>
    <state>applied</state><httpTokens>required</httpTokens><httpPutResponseHopLimit>2</httpPutResponseHopLimit>
    <httpEndpoint>enabled</httpEndpoint><httpProtocolIpv6>disabled</httpProtocolIpv6>
    <instanceMetadataTags>disabled</instanceMetadataTags>
  </metadataOptions>
  <maintenanceOptions><autoRecovery>default</autoRecovery></maintenanceOptions>
  <currentInstanceBootMode>uefi</currentInstanceBootMode><platformDetails>Linux/UNIX</platformDetails>
  <usageOperation>RunInstances</usageOperation>
  <usageOperationUpdateTime>2025-03-04T09:15:27.000Z</usageOperationUpdateTime>
  <privateDnsNameOptions>
    <hostnameType>ip-name</hostnameType><enableResourceNameDnsARecord>false</enableResourceNameDnsARecord>
    <enableResourceNameDnsAAAARecord>false</enableResourceNameDnsAAAARecord>
  </privateDnsNameOptions>
</item></instancesSet>
<requesterId>940372691376</requesterId>
</item>""".replace("GROUPS", _GROUPS).replace("ASSOCIATION", _ASSOCIATION),
)


def ec2_reservation(index: int, cluster: str) -> str:
    """Returns an item of the response to DescribeInstances, with one instance."""
    private, public, digits = private_address(index), public_address(index), machine_digits(index)
    return _RESERVATION.format(
        index=index,
        cluster=cluster,
        id=digits[:16],
        uuid=_uuid(digits[32:]),
        zone="abc"[index % 3],
        private=private,
        public=public,
        private_name=f"ip-{private.replace('.', '-')}.ec2.internal",
        public_name=f"ec2-{public.replace('.', '-')}.compute-1.amazonaws.com",
    )


_CREATED = "2025-03-04T09:15:27Z"
_METRO = {"id": _uuid(machine_digits(-1)), "name": "Amsterdam", "code": "am", "country": "NL"}
_FACILITY = {
    "id": _uuid(machine_digits(-2)),
    "name": "Amsterdam, NL",
    "code": "am6",
    "features": ["baremetal", "backend_transfer", "layer_2", "global_ipv4", "ibx"],
    "metro": _METRO,
    "ip_ranges": [],
}
_SYSTEM = {
    "id": _uuid(machine_digits(-3)),
    "slug": "debian_12",
    "name": "Debian 12",
    "distro": "debian",
    "version": "12",
    "provisionable_on": ["a3.large.x86", "c3.medium.x86", "c3.small.x86", "m3.large.x86", "m3.small.x86"],
    "preinstallable": False,
    "licensed": False,
}
_PLAN = {
    "id": _uuid(machine_digits(-4)),
    "slug": "c3.small.x86",
    "name": "c3.small.x86",
    "description": "A small server for general purposes, with eight cores and two solid-state drives.",
    "line": "baremetal",
    "class": "c3.small.x86",
    "specs": {
        "cpus": [{"count": 1, "type": "Intel Xeon E-2278G 8-Core Processor @ 3.40GHz"}],
        "memory": {"total": "32GB"},
        "drives": [{"count": 2, "size": "480GB", "type": "SSD", "category": "boot"}],
        "nics": [{"count": 2, "type": "10Gbps"}],
        "features": {"raid": False, "txt": True},
    },
    "deployment_types": ["on_demand", "spot_market"],
    "available_in": [
        {"href": f"/facilities/{_uuid(machine_digits(-5 - n))}", "price": {"hour": 0.75}} for n in range(8)
    ],
    "pricing": {"hour": 0.75},
}


def _assignment(address: str, device: str, is_public: bool) -> dict[str, object]:
    is_v6 = ":" in address
    return {
        "id": device,
        "address_family": 6 if is_v6 else 4,
        "netmask": "ffff:" * 7 + "fffe" if is_v6 else "255.255.255.254",
        "created_at": _CREATED,
        "public": is_public,
        "cidr": 127 if is_v6 else 31,
        "management": True,
        "manageable": True,
        "enabled": True,
        "global_ip": False,
        "assigned_to": {"href": f"/devices/{device}"},
        "network": address,
        "address": address,
        "gateway": address,
        "href": f"/ips/{device}",
    }


def packet_device(index: int, project: str) -> dict[str, object]:
    """Returns an item of a project's list of devices."""
    device = _uuid(machine_digits(index))
    port = {"id": device, "virtual_networks": [], "href": f"/ports/{device}"}
    member = {"type": "NetworkPort", "data": {"bonded": True, "mac": "b8:59:9f:31:7a:90"}, **port}
    return {
        "id": device,
        "short_id": device[:8],
        "hostname": f"scheduler-{index}",
        "description": None,
        "state": "active",
        "tags": ["role:scheduler", "environment:production"],
        "billing_cycle": "hourly",
        "user": "root",
        "locked": False,
        "always_pxe": False,
        "customdata": {},
        "created_at": _CREATED,
        "updated_at": _CREATED,
        "operating_system": _SYSTEM,
        "facility": _FACILITY,
        "metro": _METRO,
        "plan": _PLAN,
        "project": {"href": f"/projects/{project}"},
        "ssh_keys": [{"href": f"/ssh-keys/{project}"}],
        "volumes": [],
        "ip_addresses": [
            _assignment(public_address(index), device, is_public=True),
            _assignment(f"2001:db8:{index >> 16:x}:{index & 0xFFFF:x}::1", device, is_public=True),
            _assignment(private_address(index), device, is_public=False),
        ],
        "network_ports": [
            {"name": "bond0", "type": "NetworkBondPort", "network_type": "layer3", "data": {"bonded": True}, **port},
            *({"name": name, "bond": {"id": device, "name": "bond0"}, **member} for name in ("eth0", "eth1")),
        ],
        "userdata": "",
        "href": f"/devices/{device}",
    }
