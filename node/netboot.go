// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// ramdiskInstance is the key of driver_internal_info that marks an instance which lives in memory and boots from the network.
const ramdiskInstance = "ramdisk_instance"

// bootFromNetwork starts such an instance. The boot device persists, since every restart needs it.
var bootFromNetwork = []part{
	{name: "power off", power: PowerOff}, {name: "boot from the network", boot: networkDevice, persist: true}, {name: "power on", power: PowerOn},
}

func (n *Node) netboots() bool { return n.DriverInternalInfo[ramdiskInstance] == true }

// BootsInstance reports whether the machine is to boot the kernel and ramdisk of its instance_info now.
func (n *Node) BootsInstance() bool { return n.netboots() && !n.BootsAgent() }

// markNetboot records how the new instance boots.
func (s *step) markNetboot() {
	n := s.n
	n.DriverInternalInfo = Without(n.DriverInternalInfo, ramdiskInstance)
	if s.env.Facts.Drivers.Of(n, "deploy").Netboot {
		n.DriverInternalInfo = With(n.DriverInternalInfo, ramdiskInstance, true)
	}
}
