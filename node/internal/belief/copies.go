// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import (
	"time"

	"ferrite/node"
)

// Seeing a machine in the wanted state proves that one command has landed. If two were sent, the other may still come, and
// undo the opposite command that follows (S27).

// HoldTime is how long a BMC may hold a power command. The slowest known ones need about power_state_change_timeout.
func HoldTime(env *node.Env) time.Duration { return 2 * env.Policy.ChangeTimeout }

// CopyLeft returns for how long a command towards a state may still land. A step of the clock does not shorten that.
func CopyLeft(env *node.Env, n *node.Node, state node.PowerState) time.Duration {
	return timeTill(env, CopyTill(n, state))
}

// PressLeft is CopyLeft for an acknowledged press of the button.
func PressLeft(env *node.Env, n *node.Node) time.Duration {
	return timeTill(env, copiesOf(n).PressTill)
}

func timeTill(env *node.Env, till time.Time) time.Duration {
	if till.IsZero() {
		return 0
	}

	most := HoldTime(env)
	return min(max(most-env.Since(till.Add(-most)), 0), most)
}

// CopyTill returns the recorded end of that time; zero = there is none.
func CopyTill(n *node.Node, state node.PowerState) time.Time {
	if state == node.PowerOn {
		return copiesOf(n).OnTill
	}
	return copiesOf(n).OffTill
}

func copiesOf(n *node.Node) node.Copies {
	if n.Copies == nil {
		return node.Copies{}
	}
	return *n.Copies
}

// CopyRemains notes that a command towards a state may land for some more time.
func CopyRemains(env *node.Env, n *node.Node, state node.PowerState, left time.Duration) {
	if left <= CopyLeft(env, n, state) {
		return
	}

	copies := copiesOf(n)
	if state == node.PowerOn {
		copies.OnTill = env.Now.Add(left)
	} else {
		copies.OffTill = env.Now.Add(left)
	}
	n.Copies = &copies
}

// pressVersion is the cluster version that allows Copies.PressTill.
const pressVersion = 9

// PressRemains is CopyRemains for an acknowledged press of the button.
func PressRemains(env *node.Env, n *node.Node, left time.Duration) {
	if !env.Facts.HasVersion(pressVersion) {
		CopyRemains(env, n, node.PowerOff, left)
	} else if left > PressLeft(env, n) {
		setPress(n, env.Now.Add(left))
	}
}

// PressOver notes that the system which was asked to shut down no longer runs.
func PressOver(n *node.Node) { setPress(n, time.Time{}) }

func setPress(n *node.Node, till time.Time) {
	if copies := copiesOf(n); !copies.PressTill.Equal(till) {
		copies.PressTill = till
		n.Copies = &copies
	}
}

// ForgetCopies drops the note when its time is over.
func ForgetCopies(env *node.Env, n *node.Node) {
	if n.MayGoOffTill.IsZero() { // see WentOff
		PressOver(n)
	}
	if max(CopyLeft(env, n, node.PowerOn), CopyLeft(env, n, node.PowerOff), PressLeft(env, n)) == 0 {
		n.Copies = nil
	}
}
