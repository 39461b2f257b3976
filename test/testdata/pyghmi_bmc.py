# Copyright 2026 The Ferrite Authors
# SPDX-License-Identifier: Apache-2.0

"""One BMC on pyghmi, the engine of VirtualBMC: pyghmi_bmc.py PORT FILE

FILE stands for the virtual machine. It holds "on" or "off", and outlives this process.
The machine's serial line answers with 600 copies of its input, in capital letters.
"""

import os
import pathlib
import sys

from pyghmi.ipmi import bmc


class Machine(bmc.Bmc):
    def __init__(self, port, file):
        # pyghmi wakes itself through this socket at an IPv6 address, so the socket must be of that family.
        super().__init__({"admin": "password"}, port=port, address="::ffff:127.0.0.1")
        self.file = file
        self.device = "default"

    def switch(self, state):
        new = self.file.with_suffix(".new")
        new.write_text(state)
        os.replace(new, self.file)

    def get_power_state(self):
        state = self.file.read_text()
        print("read", state)
        return state

    def power_on(self):
        self.switch("on")

    def power_off(self):
        self.switch("off")

    def get_boot_device(self):
        return self.device

    def set_boot_device(self, device):
        self.device = device

    def is_active(self):
        return True

    def iohandler(self, data):
        if self.sol and isinstance(data, bytes):  # errors come as a dict
            self.sol.send_data(b"<" + 600 * data.upper() + b">\r\n")


machine = Machine(int(sys.argv[1]), pathlib.Path(sys.argv[2]))
print("listening")
machine.listen()
