# Copyright 2026 The Ferrite Authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the real ironic-python-agent on invented disks. Its own code lists them, applies the skip list and chooses the root disk.

It starts no program and opens no device: it prints "erased DEVICE" and "written DEVICE" instead. A deployment fails at that point.
The first argument is a JSON object with mac and disks; the others are the agent's options.
"""
import json
import subprocess
import sys
from unittest import mock

from ironic_python_agent import utils

machine = json.loads(sys.argv.pop(1))
utils.get_agent_params = lambda: {}

from ironic_python_agent import agent, disk_utils, hardware  # noqa: E402
from ironic_python_agent.cmd import agent as command  # noqa: E402
from ironic_python_agent.hardware_managers import cna  # noqa: E402


def devices():
    """Yields each row of lsblk with its disk. A partition has no model, and only udev knows its serial number."""
    for disk in machine["disks"]:
        name, count = disk["name"].removeprefix("/dev/"), disk["partitions"]
        row = {"rota": False, "uuid": None, "partuuid": None, "wwn": disk.get("wwn"), "tran": None, "log-sec": 512, "phy-sec": 512}
        yield dict(row, kname=name, type="disk", model=disk["model"], size=disk["size"], serial=disk.get("serial"), tran=disk.get("transport")), disk
        for number in range(1, count + 1):
            part = f"{name}{'p' if name[-1].isdigit() else ''}{number}"
            yield dict(row, kname=part, type="part", model=None, size=disk["size"] // count - 2**20, serial=None), disk


def disk_of(device):
    return next(disk for row, disk in devices() if "/dev/" + row["kname"] == device)


def report(fate, device):
    print(f"\n{fate} {disk_of(device)['name']} as {device}\n", end="", flush=True)


def execute(*args, **_):
    if args[0] == "shred":
        report("erased", args[-1])
    elif args[:3] == ("lsblk", "-bia", "--json"):
        return json.dumps({"blockdevices": [row for row, _ in devices()]}), ""
    return "", ""


def with_paths(*args, **kwargs):
    """Adds what /dev/disk/by-path shows. It is the only sign of a disk's transport that agent 10.2 reports."""
    found = list_devices(*args, **kwargs)
    for device in found:
        for slot, disk in enumerate(machine["disks"]):
            if disk["name"] == device.name:
                device.by_path = f"/dev/disk/by-path/pci-0000:00:14.0-{disk['transport'].replace('sata', 'ata')}-{slot}"
    return found


def no_program(*args, **_):
    raise OSError(f"no program may run here: {args}")


def write_nothing(self, *args, **kwargs):
    report("written", choose_root(self, *args, **kwargs))
    raise RuntimeError("the disk is invented")


subprocess.Popen.__init__ = no_program
utils.execute = execute
utils.copy_config_from_vmedia = lambda: None
utils.collect_system_logs = lambda *_, **__: ""
disk_utils.destroy_disk_metadata = lambda device, _: report("erased", device)
list_devices, hardware.list_all_block_devices = hardware.list_all_block_devices, with_paths
hardware.pyudev = mock.Mock()
hardware.pyudev.Devices.from_device_file = lambda _, device: {"ID_SERIAL_SHORT": disk_of(device).get("serial"), "ID_WWN": disk_of(device).get("wwn")}
hardware.safety_check_block_device = lambda *_: None
cna._detect_cna_card = lambda: False
agent.IronicPythonAgent._wait_for_interface = lambda _: None

manager = hardware.GenericHardwareManager
choose_root, manager.get_os_install_device = manager.get_os_install_device, write_nothing
manager.evaluate_hardware_support = lambda _: hardware.HardwareSupport.GENERIC
manager._is_read_only_device = manager._ata_erase = lambda *_, **__: False
manager.wait_for_disks = lambda _: None
manager.list_hardware_info = lambda self: {
    "disks": self.list_block_devices(),
    "interfaces": [hardware.NetworkInterface("eth0", machine["mac"], ipv4_address="127.0.0.1")],
    "cpu": hardware.CPU("Invented", "1000", 1, "x86_64"),
    "memory": hardware.Memory(2**31, 2048),
    "boot": hardware.BootInfo("uefi", machine["mac"]),
}
command.run()
