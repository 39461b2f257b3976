// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Two nodes that share a machine may want different states and would switch it back and forth forever. So power sync never switches a
// shared machine: the records follow it. User requests are still carried out (S15).

// LoggedIn reports whether a node's BMC has accepted its login at the address that it has now, and has not locked it out since. Anybody
// who may enroll can write any address, so only such a node has a say about a machine or its network (A6).
func (n *Node) LoggedIn() bool {
	if n.Unproven || n.ProvisionState == Enroll || n.ProvisionState == Verifying {
		return false
	}
	return !n.Refused.OfStored() || n.PowerState != PowerUnknown
}

// Contends reports whether a node keeps the power sync of other nodes from switching its machine. The sync does not read a node in
// maintenance, so that one does only while its machine may be in use.
func (n *Node) Contends() bool {
	idle := n.ProvisionState == Manageable || n.ProvisionState == Available
	if !n.LoggedIn() {
		return false
	}
	return !n.Maintenance || !idle || n.BMCBusy() != "" || n.EnrolledInUse()
}

// SharedNote is what a node's record says when the reason why holds: nothing, until it has logged in. Otherwise a project could find out
// which addresses others use.
func (n *Node) SharedNote(why string) string {
	if !n.LoggedIn() {
		return ""
	}
	return why
}

// MayName reports whether a text in the record of n may name another node: everybody who reads n's last_error sees that node (A2).
func (n *Node) MayName(other *Node) bool {
	return n.PlacedOwner == "" || n.PlacedOwner == other.PlacedOwner || n.PlacedOwner == other.Lessee
}

// Mention refers to another node in a text of n's record, by its name if MayName allows that.
func (n *Node) Mention(other *Node) string {
	if !n.MayName(other) {
		return "another node"
	}
	return "node " + cmp.Or(other.Name, other.UUID)
}

// Trusts reports whether the serial numbers, cards and disks in the record of another node may stop n. A project can write any of them
// into its own nodes, so they count only within that project (A6).
func (n *Node) Trusts(other *Node) bool {
	return other.PlacedOwner == "" || other.PlacedOwner == n.PlacedOwner
}

// MachineOf identifies the target of a node's power commands: its BMC's address (a host name counts once resolved) and, behind a
// bridge, the controller there, since the blades of a chassis share an address. Nodes with equal results share a machine. "" = no BMC.
func (d Drivers) MachineOf(n *Node) string {
	host, port := d.WhereIs(n)
	if host == "" {
		return ""
	}
	at, ip := spelled(host)
	if !ip && n.Resolved != "" {
		at, _ = spelled(n.Resolved)
	}
	at += ":" + port + d.Behind(n)
	r := d.of(n, "power").Reach
	system := strings.TrimRight(strings.ToLower(systemName(n.DriverInfo[r.System])), "/ ")
	if system = system[strings.LastIndexByte(system, '/')+1:]; r.System != "" && system != "" && !slices.Contains(r.FirstSystems, system) {
		at += "/" + system
	}
	return at
}

// systemName returns the name of one of a BMC's machines. That of an outlet may be a number.
func systemName(v any) string {
	if name, isText := v.(string); isText || v == nil {
		return name
	}
	return fmt.Sprint(v)
}

// BMCOf returns the part of a result of MachineOf that identifies the BMC.
func BMCOf(machine string) string {
	bmc, _, _ := strings.Cut(machine, "/")
	return bmc
}

// Behind is the way from a node's BMC to its blade, like "/7/130"; "" = the machine is the BMC's own.
func (d Drivers) Behind(n *Node) (way string) {
	s := d.of(n, "power")
	if s == nil {
		return ""
	}
	kind, _ := n.DriverInfo[s.Reach.Bridge].(string)
	for _, key := range s.Reach.Behind[kind] {
		way += "/" + number(n.DriverInfo[key])
	}
	return way
}

// number normalizes a channel or an address: "0x20", "32" and 32 are equal.
func number(v any) string {
	s := strings.TrimSpace(fmt.Sprint(v))
	if i, err := strconv.ParseUint(s, 0, 64); err == nil {
		return strconv.FormatUint(i, 10)
	}
	return s
}

// Lost reports whether it is not known which machine a node has: its BMC has a host name that was never resolved.
func (d Drivers) Lost(n *Node) bool {
	host, _ := d.WhereIs(n)
	_, ip := spelled(host)
	return host != "" && !ip && n.Resolved == ""
}
