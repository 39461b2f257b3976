// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// Neutron's DHCP options name the boot servers of the conductor that wrote them, so a node's next conductor renews them (S25).

// BootServersKey is the key of driver_internal_info with the boot servers that those options name.
const BootServersKey = "dhcp_boot_servers"

// A renewal is an operation of its own, or the first step of a power action.
const (
	VerbRenewOptions = "renew boot options"
	StepRenewOptions = "renew the boot options"
	PartRenewOptions = "renew_boot_options" // the network driver runs it
)

// RenewalTime is how long a renewal tries to reach Neutron. A write to a switch port is still awaited to its end (S18).
const RenewalTime = 10 * time.Second

// RenewBootOptions is an owner's message to itself. It does nothing unless a renewal is due. The reply (nil) comes at the end.
type RenewBootOptions struct{}

// MsgName names the message.
func (RenewBootOptions) MsgName() string { return "RenewBootOptions" }

// RenewsOptions reports whether the operation's current step is a renewal. The operation may be nil.
func (i *Intent) RenewsOptions() bool {
	return i != nil && len(i.Steps) > 0 && i.Steps[0].Is("", StepRenewOptions)
}

// NeedsBootOptions reports whether the machine may boot from the network before a flow writes its options again.
func (n *Node) NeedsBootOptions() bool {
	if p := n.Paused; p != nil {
		boots := p.Waits == WaitAgent || p.Waits == WaitInstallerBoot
		return boots && n.DriverInternalInfo[BootServersKey] != nil
	}
	return n.ProvisionState == Active && n.Netboots()
}

// HasStaleOptions reports whether the options that the machine needs may name other boot servers than these; "" = none are written.
func (n *Node) HasStaleOptions(servers string) bool {
	return servers != "" && n.NeedsBootOptions() && n.DriverInternalInfo[BootServersKey] != servers
}
