// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"time"
)

// BootStage is how far a machine has come in booting its agent.
type BootStage int

// The stages in their order. The numbers are stored.
const (
	BootScript  BootStage = iota + 1 // it has asked for its boot script
	BootRamdisk                      // it has asked for the ramdisk
	BootLookup                       // its agent has looked the node up
)

// Sign is the last sign of life of a machine that boots.
type Sign struct {
	Stage BootStage
	From  string // IP address
	At    time.Time

	Failure string `json:",omitzero"` // why the boot server has not served the kernel or the ramdisk; "" = it has reported no reason

	DisabledPort *DisabledPort `json:",omitzero"` // the first one that has asked; nil = none has
}

// DisabledPort is a port whose card has asked what to boot, and was passed over because it has pxe_enabled false.
type DisabledPort struct {
	UUID    string
	Address string // MAC
}

// BootProgress reports what the boot server has seen of a machine. The reply is nil.
type BootProgress struct {
	Stage BootStage
	From  string
	Ago   time.Duration // a duration, because conductors' clocks are not compared

	Loading bool `json:",omitzero"` // the machine at From still downloads its ramdisk, or its CD is being read; it comes without a Stage

	Redirected bool `json:",omitzero"` // another server sends the ramdisk, so no Loading will follow

	Failure string `json:",omitzero"` // see Sign; with it, the other fields are ignored

	DisabledPort *DisabledPort `json:",omitzero"` // see Sign; it comes without the other fields
}

// MsgName names the message.
func (BootProgress) MsgName() string { return "BootProgress" }

// Handling says how it is treated.
func (BootProgress) Handling() Handling { return Handling{Free: true} }

// Awaits reports whether a boot stage is new. Each counts once a boot, so a machine in a boot loop cannot extend its deadline.
func (n *Node) Awaits(stage BootStage) bool {
	i := cmp.Or(n.Paused, n.Intent)
	return n.BootsAgent() && stage > i.Seen.Stage && n.DriverInternalInfo[AgentTokenKey] == nil
}

// BootsFromCD reports whether the node boots its agent from a virtual CD, and has not yet heard from it.
func (n *Node) BootsFromCD() bool {
	return n.BootsAgent() && cmp.Or(n.Paused, n.Intent).Media && n.DriverInternalInfo[AgentURLKey] == nil
}

// AwaitsBootFile reports whether the agent's ramdisk has not been served in this boot, and no reason for that is known.
func (n *Node) AwaitsBootFile() bool {
	return n.Awaits(BootRamdisk) && cmp.Or(n.Paused, n.Intent).Seen.Failure == ""
}

// AwaitsBootScript reports whether the node waits for an agent or an installer, and none of its cards has been served in this boot.
func (n *Node) AwaitsBootScript() bool {
	if n.OffersInstaller() {
		in, _ := n.Installation()
		return in.Stage == InstallOffered
	}
	return n.Awaits(BootScript)
}

// DisabledPort returns the port that may be why the node still waits for its machine; nil = there is none.
func (n *Node) DisabledPort() *DisabledPort {
	i := cmp.Or(n.Paused, n.Intent)
	if i == nil || i.Seen.DisabledPort == nil || !n.AwaitsBootScript() {
		return nil
	}
	return i.Seen.DisabledPort
}

// AwaitsAnyCard reports whether no card has asked in this boot, not even a disabled one. So a boot loop costs one commit.
func (n *Node) AwaitsAnyCard() bool { return n.AwaitsBootScript() && n.DisabledPort() == nil }
