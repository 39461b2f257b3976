// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"ferrite/node"
	"ferrite/node/protection"
)

// This file puts identities into words.

// plainWord matches what a shell passes on as it is. Serial numbers come from BMCs, and only such words go into commands.
var plainWord = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._:-]*$`)

func machineText(i node.Identity) string {
	var parts []string
	if i.Serial != "" {
		parts = append(parts, fmt.Sprintf("serial number %q", i.Serial))
	}
	if !i.GUID.IsZero() {
		parts = append(parts, "GUID "+i.GUID.String())
	}
	return strings.Join(parts, " and ")
}

func renewedText(known, seen node.Identity) string {
	return fmt.Sprintf("The BMC now reports %s in place of %s. It counts as the same machine.", machineText(known.Changes(seen)), machineText(seen.Changes(known)))
}

func acceptedText(old, seen node.Identity, why string) string {
	return fmt.Sprintf("The machine with %s replaces the one with %s: %s.", machineText(seen), machineText(old), why)
}

// machineNamed reads the value of AcceptKey; nil = it stands for any machine that no node has.
func machineNamed(value any) *node.Identity {
	text := strings.TrimSpace(fmt.Sprint(value))
	if strings.EqualFold(text, "true") {
		return nil
	}
	return &node.Identity{GUID: node.ParseGUID(text), Serial: text}
}

// wordFor returns the value that names a machine in a command.
func wordFor(i node.Identity) string {
	switch {
	case !i.GUID.IsZero():
		return i.GUID.String()
	case plainWord.MatchString(i.Serial):
		return i.Serial
	default:
		return "SERIAL"
	}
}

func nodeWord(n *node.Node) string {
	if plainWord.MatchString(n.Name) {
		return n.Name
	}
	return n.UUID
}

// describeOther writes the note about another machine. It names that machine's node only if all readers see it (A2).
func (s *step) describeOther(other *node.OtherMachine, owners []*node.Node) {
	n, whose, advice := s.n, "a machine that no node has", "If the board was replaced"
	machine := "SERIAL" // a person reads it from the label, because the address may be mistyped
	if other.Taken {
		whose, advice, machine = "the machine of a node outside this project", "Correct the address. If the board has really moved", wordFor(other.Identity)
	}
	if other.Taken && protection.Shows(n, owners[0]) {
		whose, other.Fix = "the machine of node "+cmp.Or(owners[0].Name, owners[0].UUID), s.addressFix(other, owners[0])
	}
	if other.Fix != "" {
		advice = fmt.Sprintf("To correct the addresses, run %q. If the board has really moved", other.Fix)
	}
	other.Brief = fmt.Sprintf("Its address leads to %s. Run: %s", whose, cmp.Or(other.Fix, "ferrite node show "+nodeWord(n)))
	effect := "The node is stopped."
	if other.Tolerated {
		effect = "Nothing is erased or flashed there."
	}
	accept := fmt.Sprintf("ferrite node accept %s --machine %s", nodeWord(n), machine)
	other.Note = fmt.Sprintf("The BMC's address leads to %s. It reports %s, and the node's own has %s. %s %s, run %q, or set driver_info/%s to %s.",
		whose, machineText(other.Identity), machineText(n.Machine.Identity), effect, advice, accept, node.AcceptKey, machine)
}

// addressFix returns the commands that give this node's address to the owner of the machine there, and the owner's to this node if its
// machine answers there; "" = none are known.
func (s *step) addressFix(other *node.OtherMachine, owner *node.Node) string {
	n, d := s.n, s.env.Facts.Drivers
	if d.HostOf(n) == d.HostOf(owner) { // the first of two commands may have run, and the second is still needed
		if was := n.OtherMachine(); was != nil && !was.Conflicts(other.Identity) {
			return was.Fix
		}
		return ""
	}
	here, _ := d.WhereIs(n)
	there, _ := d.WhereIs(owner)
	if n.Machine.Readdressed { // this node's address is the likely error
		return ""
	}
	fix := s.setAddress(owner, here)
	if theirs := owner.OtherMachine(); fix != "" && theirs != nil && theirs.Shares(n.Machine.Identity) {
		if second := s.setAddress(n, there); second != "" {
			fix += " && " + second
		}
	}
	return fix
}

// addressWord matches the addresses that can stand in a command between single quotes. It has no room for a login.
var addressWord = regexp.MustCompile(`^[][A-Za-z0-9._:/-]+$`)

// setAddress returns the command that changes only the host in a node's address; "" = it cannot be written down safely.
func (s *step) setAddress(n *node.Node, host string) string {
	d := s.env.Facts.Drivers
	old, _ := d.WhereIs(n)
	given := node.Text(n.DriverInfo[d.SourceOf(n)])
	address := strings.Replace(given, old, host, 1)
	sameFamily := strings.Contains(old, ":") == strings.Contains(host, ":")
	if address == given || !sameFamily || !addressWord.MatchString(address) {
		return ""
	}
	if strings.Contains(address, "[") {
		address = "'" + address + "'"
	}
	return fmt.Sprintf("ferrite node set %s bmc=%s", nodeWord(n), address)
}
