"""Checks that the local APIs give less to a client that asks for less, since the figures of `clouds` rely on that."""

import json
import unittest
from typing import Any
from urllib.parse import urlencode

from apis.messages import ACCOUNT, Request
from apis.server import EncodedReply, encode

GOOGLE = "compute.googleapis.com/compute/v1/projects/example/aggregated/instances"
SOFTLAYER = "api.softlayer.com/rest/v3.1/SoftLayer_Account/getVirtualGuests.json"
PODS = "kubernetes.example.com/api/v1/namespaces/jobs/pods"
CONSUL = "consul.example.com/v1/health/service/dkron"
AZURE_MACHINES = f"management.azure.com/subscriptions/{ACCOUNT}/providers/Microsoft.Compute/virtualMachines"


def get(url: str, size: int, query: dict[str, str], user_agent: str = "", accepts_gzip: bool = False) -> EncodedReply:
    host, _, path = url.partition("/")
    return encode(Request(size, host, f"/{path}", urlencode(query), user_agent=user_agent, accepts_gzip=accepts_gzip))


def get_json(url: str, size: int, query: dict[str, str]) -> Any:
    return json.loads(get(url, size, query).data)


class APITests(unittest.TestCase):
    def test_google_returns_only_the_chosen_fields(self) -> None:
        query = {"fields": "nextPageToken,items/*/instances(name,networkInterfaces/networkIP)", "maxResults": "1"}
        instance = {"name": "scheduler-0", "networkInterfaces": [{"networkIP": "10.16.0.4"}]}
        page = {"items": {"zones/us-east1-b": {"instances": [instance]}}, "nextPageToken": "1"}
        self.assertEqual(get_json(GOOGLE, 2, query), page)

    def test_google_indents_and_does_not_compress_by_default(self) -> None:
        self.assertIn(b"\n", get(GOOGLE, 1, {}).data)
        self.assertNotIn(b"\n", get(GOOGLE, 1, {"prettyPrint": "false"}).data)
        self.assertFalse(get(GOOGLE, 1, {}, user_agent="dkron", accepts_gzip=True).is_compressed)
        self.assertTrue(get(GOOGLE, 1, {}, user_agent="dkron (gzip)", accepts_gzip=True).is_compressed)

    def test_softlayer_returns_all_local_properties_unless_the_mask_names_one(self) -> None:
        query = {"objectMask": "mask[hostname,powerState,datacenter[name]]", "resultLimit": "1,1"}
        state = {"keyName": "RUNNING", "name": "Running"}
        guest = {"hostname": "scheduler-1", "powerState": state, "datacenter": {"name": "dal10"}}
        self.assertEqual(get_json(SOFTLAYER, 3, query), [guest])

    def test_kubernetes_compresses_only_long_pages(self) -> None:
        self.assertFalse(get(PODS, 100, {"limit": "5"}, accepts_gzip=True).is_compressed)
        self.assertTrue(get(PODS, 100, {"limit": "50"}, accepts_gzip=True).is_compressed)

    def test_a_page_is_no_longer_than_the_vendor_allows(self) -> None:
        page = get_json("api.digitalocean.com/v2/droplets", 300, {"per_page": "300"})
        self.assertEqual(len(page["droplets"]), 200)

    def test_azure_returns_the_states_only_on_request(self) -> None:
        for query, has_state in [({}, False), ({"statusOnly": "true"}, True), ({"$expand": "instanceView"}, True)]:
            with self.subTest(query=query):
                self.assertEqual(b"PowerState/running" in get(AZURE_MACHINES, 1, query).data, has_state)

    def test_consul_filters_by_tags(self) -> None:
        for query, count in [
            ({}, 6),
            ({"tag": "Server"}, 3),
            ({"filter": '"server" in Service.Tags'}, 3),
            ({"filter": '"server" in Service.Tags and "worker" in Service.Tags'}, 0),
            (
                {"filter": '("server" in Service.Tags or Service.Tags contains worker) and production in Service.Tags'},
                6,
            ),
        ]:
            with self.subTest(query=query):
                self.assertEqual(len(get_json(CONSUL, 3, query)), count)
        self.assertEqual(get(CONSUL, 3, {"filter": "Node.Node == a"}).head.status, 400)
