# Copyright 2026 The Ferrite Authors
# SPDX-License-Identifier: Apache-2.0
"""A hardware manager like those that sites add to their ramdisks. The agent's own steps never ask for a reboot."""
import time

from ironic_python_agent import hardware


class SiteSteps(hardware.HardwareManager):
    HARDWARE_MANAGER_NAME = "site"
    HARDWARE_MANAGER_VERSION = "1"

    def evaluate_hardware_support(self):
        return hardware.HardwareSupport.SERVICE_PROVIDER

    def get_clean_steps(self, node, ports):
        common = {"interface": "deploy", "priority": 0}
        return [
            {**common, "step": "soak", "abortable": True, "reboot_requested": False},
            {**common, "step": "flash", "abortable": False, "reboot_requested": True},
        ]

    get_service_steps = get_deploy_steps = get_clean_steps

    def soak(self, node, ports, seconds):
        self._work("soak", seconds)

    def flash(self, node, ports, seconds):
        self._work("flash", seconds)

    def _work(self, name, seconds):
        print(f"site: {name} begins", flush=True)
        time.sleep(seconds)
        print(f"site: {name} ends", flush=True)
