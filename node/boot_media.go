// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Steps that a boot interface with BootMedia runs. All may be repeated.
const (
	StepMakeISO = "prepare the ISO image"
	StepToken   = "make the agent's token" // a step of its own: the token must be in the log before a BMC reads the CD
	StepInsert  = "insert the CD"
	StepEject   = "eject the CD"
)

// mediaParts are the parts that a boot from a virtual CD has at the hook points, ahead of any that a driver declares. They are fixed
// here, because a record of version 0.2.0 has only Intent.Media to name them, and counts them in Intent.Part.
var mediaParts = map[string][]string{PrepareBoot: {PartISO}, LoadRamdisk: {PartToken, PartInsert}, AfterRamdisk: {PartEject}}

// viaMedia maps the parts that select a network boot to those that select the CD.
var viaMedia = map[string]string{PartNet: PartCD, PartNetAlways: PartCDAlways}

// bootsAgentFromCD reports whether the running step boots the agent from a CD. Its first part already needs to know which ramdisk.
func (i *Intent) bootsAgentFromCD() bool {
	return i != nil && i.Media && (i.Pending(PartAgent) || i.Pending(PartCheckAgent))
}

// NetworkISO is the ISO image that a ramdisk instance boots by iPXE, or "". A kernel with its ramdisk comes first: running instances that
// name all three have booted those.
func (n *Node) NetworkISO() string {
	const kernelKey, ramdiskKey = "kernel", "ramdisk" // the second is not the deploy interface of that name
	if Text(n.InstanceInfo[kernelKey]) != "" && Text(n.InstanceInfo[ramdiskKey]) != "" {
		return ""
	}
	return Text(n.InstanceInfo["boot_iso"])
}

// AgentISO returns the ready-made ISO image that driver_info names as deploy_iso or rescue_iso, and the key that holds
// it. Like Ironic, it falls back on the deprecated key that begins with "redfish_".
func AgentISO(driverInfo map[string]any, name string) (iso, key string) {
	for _, key := range []string{name, "redfish_" + name} {
		if iso := Text(driverInfo[key]); iso != "" {
			return iso, key
		}
	}
	return "", name
}
