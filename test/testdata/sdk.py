# Copyright 2026 The Ferrite Authors
# SPDX-License-Identifier: Apache-2.0
"""The main jobs of openstacksdk (test/ironic/clients.md section 2), against the conductor at $ENDPOINT."""
import os
import time
import unittest

import openstack
from openstack import exceptions

PATIENCE = 60
sleep = time.sleep
time.sleep = lambda seconds: sleep(min(seconds, 0.05))  # the SDK polls every 2 s

cloud = openstack.connect(
    load_yaml_config=False, load_envvars=False, auth_type="http_basic",
    auth={"endpoint": os.environ["ENDPOINT"], "username": "admin", "password": os.environ["PASSWORD"]},
    baremetal_endpoint_override=os.environ["ENDPOINT"])
api = cloud.baremetal


def create(name, **fields):
    return api.create_node(driver="fake-hardware", name=name, **fields)


def move(node, *verbs, **args):
    for verb in verbs:
        node = api.set_node_provision_state(node, verb, wait=True, timeout=PATIENCE, **args)
    return node


def raw(method, path, body=None):
    """Makes a call for which this version of the SDK has no method."""
    answer = api.request(path, method, json=body, microversion="1.115")
    exceptions.raise_from_response(answer)
    return answer.json() if answer.content else None


def provision(name, state, **body):
    raw("PUT", f"/nodes/{name}/states/provision", body)
    for _ in openstack.utils.iterate_timeout(PATIENCE, f"{name} never reached {state}"):
        node = raw("GET", f"/nodes/{name}")
        if node["provision_state"] == state:
            return node


def step(name, **more):
    return dict(zip(("interface", "step"), name.split(".")), **more)


class Jobs(unittest.TestCase):
    def test_list_find_update(self):
        names = [create(f"page{i}", resource_class="paged", extra={"a": {"b": 1}, "c": 2}).name for i in range(5)]
        for options in ({}, {"details": True}, {"fields": ["uuid", "name"]}):
            self.assertEqual(names, [n.name for n in api.nodes(resource_class="paged", limit=2, **options)])
        self.assertIsNone(api.find_node("absent"))
        api.update_node(api.find_node("page0"), extra={"a": {"b": 3}}, name="renamed")
        self.assertEqual({"a": {"b": 3}}, api.get_node("renamed").extra)
        self.assertEqual("fan", api.set_node_maintenance("renamed", reason="fan").maintenance_reason)
        self.assertFalse(api.unset_node_maintenance("renamed").is_maintenance)
        api.delete_node("renamed")
        self.assertRaises(exceptions.ResourceNotFound, api.get_node, "renamed")
        self.assertIn("fake-hardware", [d.name for d in api.drivers(details=True)])
        self.assertTrue(api.get_conductor("c1").alive)

    def test_life_cycle(self):
        self.assertEqual("available", create("ready", provision_state="available").provision_state)
        node = move(create("life", provision_state="manageable"), "inspect", "provide")
        api.validate_node(node)
        node = move(node, "active", config_drive={"user_data": "#cloud-config"})
        self.assertEqual("rescue", move(node, "rescue", rescue_password="x").provision_state)
        provision("life", "active", target="unrescue")  # the SDK cannot wait for this verb
        self.assertEqual("available", move(node, "rebuild", "deleted").provision_state)
        self.assertRaises(exceptions.BadRequestException, move, node, "provide")

    def test_management(self):
        node = create("managed", provision_state="manageable")
        for change, value in ((api.set_node_boot_mode, "uefi"), (api.set_node_secure_boot, True), (api.set_node_boot_mode, "bios")):
            change(node, value)
            node = api.wait_for_node_reservation(api.get_node(node.id), timeout=PATIENCE)
        self.assertEqual(("uefi", True), (node.boot_mode, node.is_secure_boot))
        self.assertIn("requires UEFI", node.last_error)
        api.set_node_boot_device(node, "pxe")
        leds = "/nodes/managed/management/indicators"
        raw("PUT", leds + "/led@system", {"state": "blinking"})
        self.assertEqual({"state": "blinking"}, raw("GET", leds + "/led@system"))
        self.assertEqual(1, len(raw("GET", leds + "?component=chassis")["indicators"]))
        self.assertRaisesRegex(exceptions.BadRequestException, "read-only", raw, "PUT", leds + "/led-0@chassis", {"state": "off"})

    def test_network_and_storage(self):
        node = create("wired", network_interface="flat", provision_state="enroll")
        group = api.create_port_group(node_id=node.id, name="bond0")
        for i in range(2):
            api.create_port(node_id=node.id, address=f"52:54:00:00:00:0{i}", port_group_id=group.id, physical_network="old")
        raw("PATCH", "/portgroups/bond0", [{"op": "add", "path": "/physical_network", "value": "new"}])
        self.assertEqual(["new", "new"], [p.physical_network for p in api.ports(node="wired", details=True)])
        self.assertEqual(1, len(list(api.ports(address="52:54:00:00:00:01"))))
        api.attach_vif_to_node(node, "blue")
        self.assertEqual(["blue"], api.list_node_vifs(node))
        self.assertTrue(api.detach_vif_from_node(node, "blue"))
        self.assertFalse(api.detach_vif_from_node(node, "blue"))
        api.create_volume_connector(node_id=node.id, type="iqn", connector_id="iqn.1")
        api.create_volume_target(node_id=node.id, volume_type="iscsi", volume_id="v1", boot_index=0)
        self.assertEqual(["iqn.1"], [c.connector_id for c in api.volume_connectors(node="wired", details=True)])
        api.delete_node(node)
        self.assertEqual([], list(api.volume_targets(details=True)))

    def test_allocation_and_template(self):
        raid = {"logical_disks": [{"raid_level": "1", "size_gb": 50}]}
        api.create_deploy_template(name="CUSTOM_MIRROR", steps=[step("raid.apply_configuration", args={"raid_config": raid}, priority=150)])
        for i in range(6):
            node = move(create(f"gold{i}", resource_class="gold"), "manage", "provide")
            api.set_node_power_state(node, "power off", wait=True, timeout=PATIENCE)
            api.set_node_traits(node, ["CUSTOM_MIRROR"])
        allocation = api.wait_for_allocation(api.create_allocation(name="gold3", resource_class="gold", traits=["CUSTOM_MIRROR"]), timeout=PATIENCE)
        node = move(allocation.node_id, "active")
        self.assertEqual("gold3", node.name)
        self.assertEqual(raid["logical_disks"], node.raid_config["logical_disks"])
        failed = api.wait_for_allocation(api.create_allocation(resource_class="tin"), timeout=PATIENCE, ignore_error=True)
        self.assertIn("no available nodes match the resource class tin", failed.last_error)

    def test_runbook_hold_and_service(self):
        api.add_node_trait(create("held", provision_state="manageable"), "CUSTOM_TUNE")
        tune = step("bios.apply_configuration", args={"settings": [{"name": "Turbo", "value": "on"}]}, order=2)
        raw("POST", "/runbooks", {"name": "CUSTOM_TUNE", "steps": [tune, step("deploy.hold", order=1)]})
        provision("held", "clean hold", target="clean", runbook="CUSTOM_TUNE")
        self.assertEqual([], raw("GET", "/nodes/held/bios")["bios"])
        provision("held", "manageable", target="unhold")
        self.assertEqual("on", raw("GET", "/nodes/held/bios/Turbo")["Turbo"]["value"])
        provision("held", "active", target="adopt")  # the SDK waits for the wrong state after this verb
        provision("held", "service wait", target="service", service_steps=[step("vendor.trigger_servicewait")])
        self.assertIn("aborted", provision("held", "active", target="abort")["last_error"])

    def test_children_and_shards(self):
        parent = create("parent")
        child = raw("POST", "/nodes", {"driver": "fake-hardware", "parent_node": parent.id, "shard": "east"})["uuid"]
        self.assertEqual([child], raw("GET", "/nodes/parent/children")["children"])
        self.assertIn({"name": "east", "count": 1}, raw("GET", "/shards")["shards"])
        api.set_node_power_state(child, "power on", wait=True, timeout=PATIENCE)
        self.assertEqual("power on", api.get_node("parent").power_state)

    def test_cloud_layer_as_ansible_uses_it(self):
        nics = [{"mac": "52:54:00:00:01:00"}]
        machine = cloud.register_machine(nics, wait=True, timeout=PATIENCE, driver="fake-hardware", name="ansible")
        self.assertEqual("available", cloud.get_machine_by_mac(nics[0]["mac"])["provision_state"])
        self.assertEqual(["/properties/cpus"], cloud.update_machine("ansible", properties={"cpus": 8})["changes"])
        cloud.activate_node(machine["uuid"], wait=True, timeout=PATIENCE)
        cloud.deactivate_node(machine["uuid"], wait=True, timeout=PATIENCE)
        cloud.unregister_machine(nics, machine["uuid"])
        self.assertIsNone(cloud.get_machine("ansible"))


unittest.main(warnings="ignore")
