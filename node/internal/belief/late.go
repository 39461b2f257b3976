// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import (
	"time"

	"ferrite/node"
)

// A power command can take effect after its operation has ended: a system takes its time to shut down, and a BMC may
// act without an answer. One rule says how long that counts. A late command has soft_power_off_timeout, and the first
// reading that agrees with the record after that time forgets it.

// deadline returns the end of that time for a command that is late now.
func deadline(env *node.Env) time.Time { return env.Now.Add(env.Policy.SoftTimeout) }

// inTime reports whether such a deadline has yet to pass. A step of the clock brings it no nearer.
func inTime(env *node.Env, till time.Time) bool {
	timeout := env.Policy.SoftTimeout
	return env.Since(till.Add(-timeout)) < timeout
}

// FirstDeadline returns the earliest deadline in a record, if it has any.
func FirstDeadline(n *node.Node) (first time.Time, found bool) {
	add := func(end time.Time, exists bool) {
		if exists && (!found || end.Before(first)) {
			first, found = end, true
		}
	}

	add(n.MayGoOffTill, !n.MayGoOffTill.IsZero())
	add(selfOffsEnd(n))
	if n.Overdue != nil {
		add(n.Overdue.Till, true)
	}
	return first, found
}

// forgetExpired follows a reading that agrees with the record. That also settles a start that was owed, unless
// the machine may still go off.
func forgetExpired(env *node.Env, n *node.Node) {
	forgetOldSelfOffs(env, n)

	_, guarded := n.KeptBMCTask()
	awaitsTask := guarded && MayRepeatStart(env, n)
	expired := n.Overdue != nil && !inTime(env, n.Overdue.Till) && !awaitsTask
	mayGoOff := env.Facts.MayGoOff(n)
	if expired || owesStart(env, n) && !mayGoOff {
		n.Overdue = nil
	}

	if mayGoOff {
		return
	}
	n.MayGoOffTill = time.Time{}
	if n.PowerState == node.PowerOn && n.KeptOff == nil { // a stop has yet to switch it off (P15)
		n.WantedPower = ""
	}
}

// Expect notes that a machine may still reach the target of a command that nobody waits for any more.
func Expect(env *node.Env, n *node.Node, target node.PowerState) {
	n.Overdue = &node.Overdue{State: target, Till: deadline(env)}
}

// Commanded notes a power command that has succeeded, which replaces what was expected of earlier ones.
func Commanded(n *node.Node) { n.Overdue = nil }

// Requested is Commanded for a power action that begins. Another try at a start that is owed leaves it owed.
func Requested(env *node.Env, n *node.Node, target node.PowerState) {
	triesAgain := target == node.PowerOn && owesStart(env, n)
	if !triesAgain {
		Commanded(n)
	}
}

// CommandFailed records the state that was read after a failed request, or none. With a record from before the command,
// the sync would undo the request. A record that equals the target stays.
func CommandFailed(env *node.Env, n *node.Node, target, read node.PowerState, mayBeSent bool) {
	mayDiffer := read != node.PowerUnknown || mayBeSent
	if mayDiffer && n.PowerState != target {
		n.PowerState = read
	}

	if mayBeSent {
		Expect(env, n, target)
	}
}

// owesStart reports whether a failed request, such as a reboot, may have left off a machine in use whose record says on.
func owesStart(env *node.Env, n *node.Node) bool {
	return n.InUse() && n.PowerState == node.PowerOn && arrivesLate(env, n, node.PowerOn)
}

// arrivesLate reports whether a state is the target of a late command.
func arrivesLate(env *node.Env, n *node.Node, state node.PowerState) bool {
	return n.Overdue != nil && n.Overdue.State == state && inTime(env, n.Overdue.Till)
}

// findOutcome takes the reading that shows what a late command has done, and returns its target; "" = there is none.
// A BMC that was away may first show a stale state, so a target that is not reached gets its time again.
func findOutcome(env *node.Env, n *node.Node, state node.PowerState) (asked node.PowerState) {
	if n.Overdue == nil {
		return ""
	}

	asked = n.Overdue.State
	if state == asked {
		n.Overdue = nil
	} else {
		Expect(env, n, asked)
	}
	return asked
}

// MayStillGoOff notes a power-off that was not seen to end, so that no firmware is written meanwhile.
func MayStillGoOff(env *node.Env, n *node.Node) { n.MayGoOffTill = deadline(env) }

// WentOff notes that the machine was seen off.
func WentOff(n *node.Node) { n.MayGoOffTill = time.Time{} }

// lateStartTime is how long after its deadline a start is still repeated. Later, nobody expects it any more.
const lateStartTime = time.Hour

// MayRepeatStart reports whether a power-on that has failed during a task of the BMC is still wanted at the task's end.
func MayRepeatStart(env *node.Env, n *node.Node) bool {
	return n.MissedStart() && env.Since(n.Overdue.Till) <= lateStartTime
}

// softRebootKey is the key of driver_internal_info with the time of the last soft reboot. Clients see it, so no reading
// removes it.
const softRebootKey = "soft_reboot_at"

// SoftRebootSent notes a reboot that the system carries out in its own time.
func SoftRebootSent(env *node.Env, n *node.Node) {
	n.DriverInternalInfo = node.With(n.DriverInternalInfo, softRebootKey, env.Now.UTC().Format(time.RFC3339))
}

// SoftRebootOver notes that a power-off has ended such a reboot.
func SoftRebootOver(n *node.Node) {
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, softRebootKey)
}

// MayRestart reports whether a machine that shows as off may be in the middle of such a reboot.
func MayRestart(env *node.Env, n *node.Node) bool {
	sent, err := time.Parse(time.RFC3339, node.Text(n.DriverInternalInfo[softRebootKey]))
	return err == nil && inTime(env, sent.Add(env.Policy.SoftTimeout))
}
