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
	if i.HasMAC() {
		parts = append(parts, "BMC MAC address "+i.MAC)
	}
	return strings.Join(parts, " and ")
}

func renewedText(known, seen node.Identity) string {
	return fmt.Sprintf("The BMC now reports %s in place of %s. It counts as the same machine.", machineText(known.Changes(seen)), machineText(seen.Changes(known)))
}

func acceptedText(old, seen node.Identity, why string) string {
	if old.IsEmpty() {
		return fmt.Sprintf("The machine with %s is the node's own: %s.", machineText(seen), why)
	}
	return fmt.Sprintf("The machine with %s replaces the one with %s: %s.", machineText(seen), machineText(old), why)
}

func notNamedText(seen node.Identity) string {
	return "the request does not name it: the BMC reports " + machineText(seen) + ". Check the BMC's address."
}

// machineNamed reads the value of AcceptKey; nil = it stands for any machine that no node has.
func machineNamed(value any) *node.Identity {
	text := strings.TrimSpace(fmt.Sprint(value))
	if strings.EqualFold(text, "true") {
		return nil
	}
	return &node.Identity{GUID: node.ParseGUID(text), Serial: text, MAC: strings.ToLower(text)}
}

func nodeWord(n *node.Node) string {
	if plainWord.MatchString(n.Name) {
		return n.Name
	}
	return n.UUID
}

// keeperFirst returns the way for a board that has moved from a node in use to a free one.
func (s *step) keeperFirst(holder *node.Node) string {
	unread := holder.Maintenance && holder.OtherMachine() == nil
	if unread && protection.Shows(s.n, holder) {
		return "If the address is right, first end the other node's maintenance once that is safe, so that its machine is read."
	}
	return "If the board has really moved, first accept the machine that the other node has now."
}

// ownerText names the node that has a machine, but only if all readers see it (A2).
func (s *step) ownerText(owner *node.Node) string {
	if !protection.Shows(s.n, owner) {
		return "a node outside this project"
	}
	text := "node " + cmp.Or(owner.Name, owner.UUID)
	if owner.InUse() {
		text += ", which is in use"
	}
	return text
}

// describeOther writes the note about another machine; holder may be nil.
func (s *step) describeOther(known node.KnownMachine, other *node.OtherMachine, holder *node.Node) {
	n, own := s.n, known.LastIdentity()
	accept := s.acceptAdvice(own, other.Identity)
	whose, advice := "a machine that no node has", "If the board was replaced, "+accept
	if holder != nil {
		whose = "the machine of " + s.ownerText(holder)
		if !holder.Machine.LastIdentity().Matches(other.Identity) {
			whose = "a board that was replaced in " + s.ownerText(holder)
		}
		if protection.Shows(n, holder) {
			other.Fix = s.addressFix(known, other, holder)
		}
		correct, moved := "Correct the address.", "If the board has really moved, "+accept
		if other.Fix != "" {
			correct = fmt.Sprintf("To correct the addresses, run %q.", other.Fix)
		}
		if s.keeps(holder, other.Identity) {
			moved = s.keeperFirst(holder)
		} else if own.IsEmpty() && !own.HasMAC() {
			moved = "Only if these are two machines with equal values, " + accept
		}
		advice = correct + " " + moved
	} else if other.Serial == "" {
		advice += " For virtual machines, see the setting accept_unknown_machines."
	}

	reports := machineText(other.Identity)
	if !own.IsEmpty() || own.HasMAC() {
		reports += ", and the node's own has " + machineText(own)
	}
	other.Brief = fmt.Sprintf("Its address leads to %s. Run: %s", whose, cmp.Or(other.Fix, "ferrite node show "+nodeWord(n)))
	other.Note = fmt.Sprintf("The BMC's address leads to %s. It reports %s. %s %s", whose, reports, stoppedWords, advice)
}

// stoppedWords stand between the finding and the advice.
const stoppedWords = "The node is stopped."

// acceptAdvice leaves the value out. A person reads it from the machine, because the address may be mistyped.
func (s *step) acceptAdvice(own, seen node.Identity) string {
	value := "SERIAL"
	if seen.Serial == "" || strings.EqualFold(own.Serial, seen.Serial) {
		value = "GUID"
	}
	if seen.HasMAC() && !own.Conflicts(seen) {
		value = "MAC"
	}
	return fmt.Sprintf("run %q, or set driver_info/%s to %s.", "ferrite node accept "+nodeWord(s.n)+" --machine "+value, node.AcceptKey, value)
}

// addressFix returns the commands that give this node's address to the owner of the machine there, and the owner's to this node if its
// machine answers there; "" = none are known.
func (s *step) addressFix(known node.KnownMachine, other *node.OtherMachine, owner *node.Node) string {
	n, d := s.n, s.env.Facts.Drivers
	if d.HostOf(n) == d.HostOf(owner) { // the first of two commands may have run, and the second is still needed
		if was := n.OtherMachine(); was != nil && !was.Conflicts(other.Identity) {
			return was.Fix
		}
		return ""
	}
	here, _ := d.WhereIs(n)
	there, _ := d.WhereIs(owner)
	// Without a sign that the owner has lost exactly this machine, the command could give it one that merely has an equal value.
	hasLostIt := owner.OtherMachine() != nil && !owner.Machine.Conflicts(other.Identity)
	if known.Readdressed || !hasLostIt { // a new address of this node is the likely error
		return ""
	}
	fix := s.setAddress(owner, here)
	if theirs := owner.OtherMachine(); fix != "" && theirs.Shares(known.Identity) && !theirs.Conflicts(known.Identity) {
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
