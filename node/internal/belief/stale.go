// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import "ferrite/node"

// The recorded state may be stale for three reasons: the record comes from an older copy of the data (L6), the address
// may lead to another machine (S15), or nobody has read the machine during a maintenance (P9). Each ends with a reading.

// Restored notes that the record comes from a backup. Anybody may have switched the machine since.
func Restored(n *node.Node) {
	n.Unread = true
	n.Doubted = false
	n.Overdue = nil
	if n.KeptOff == nil { // a stop goes on, and its restore needs that
		n.WantedPower = ""
	}
	ForgetSelfOffs(n)
	ResetRetries(n)
}

// Doubt notes a sign that the data folder is older than the machine.
func Doubt(n *node.Node) {
	if !n.Unread {
		n.Unread = true
		n.Doubted = true
	}
}

// DoubtDisproved notes that the machine does what its record says. That does not outweigh a restore.
func DoubtDisproved(n *node.Node) { n.Unread = n.Unread && !n.Doubted }

// Seen ends the wait of an old record for its first reading. With PowerUnknown, it raises no suspicion.
func Seen(facts *node.Facts, n *node.Node, state node.PowerState) Suspicion {
	leftOff := n.Unread && n.Doubted && n.PowerState == node.PowerOff
	offered := n.UnreadAndAvailable(facts.NoMachine) || n.AwaitsFreeing() && !facts.NoMachine
	n.Unread = false

	switch runs := state == node.PowerOn; {
	case runs && leftOff:
		return RunsAgainstRecord
	case runs && offered:
		return RunsWhileAvailable
	default:
		return NoSuspicion
	}
}

// Readdressed notes that the node leads to another BMC than before, or to none.
func Readdressed(n *node.Node, hasBMC bool) { n.Unproven = hasBMC }

// BoardChanged notes that the recorded state may be that of another machine at the same address.
func BoardChanged(n *node.Node) { n.Unproven = true }

// Resolved records the address of the BMC's host name, and reports whether it is new; "" = there is no news.
func Resolved(n *node.Node, address string) (moved bool) {
	if address == "" || address == n.Resolved {
		return false
	}

	n.Resolved = address
	n.Unproven = true
	return true
}

// LoggedIn notes that the BMC has accepted the node's login.
func LoggedIn(n *node.Node) { n.Unproven = false }

// news says in which ways a reading is the first one.
type news struct {
	firstAtAddress        bool
	firstAfterMaintenance bool
	hostMoved             bool // the BMC's host name leads to another address than before
}

// takeAnswer records what a reading shows besides the power.
func takeAnswer(n *node.Node, sample node.SyncSample) news {
	if sample.Failed {
		return news{}
	}

	found := news{firstAtAddress: n.Unproven, firstAfterMaintenance: n.Unwatched}
	found.hostMoved = Resolved(n, sample.Address)
	LoggedIn(n)
	n.Unwatched = false

	// Mere doubt must not keep a site down after a power cut, so the usual rules start such a machine.
	lostPower := sample.State == node.PowerOff && n.PowerState == node.PowerOn
	if lostPower {
		DoubtDisproved(n)
	}
	return found
}

// nobodyReads reports whether the node is in a maintenance in which people may switch its machine unnoticed.
func nobodyReads(n *node.Node) bool { return n.Maintenance && n.Fault != node.FaultPower }

// settleUnwatched notes the end of such a maintenance. That matters if the machine is in use, or if its start would be
// taken for a sign of an older data folder.
func settleUnwatched(facts *node.Facts, old, n *node.Node) {
	leaves := nobodyReads(old) && !n.Maintenance
	restsOff := n.PowerState == node.PowerOff && n.TargetPowerState == ""
	examined := n.ProvisionState == node.Available || n.Check.Caution == node.AfterRestart
	matters := n.InUse() || examined && facts.Unconfirmed

	n.Unwatched = (n.Unwatched || leaves) && restsOff && matters
}
