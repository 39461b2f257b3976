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
	till := CopyTill(n, state)
	if till.IsZero() {
		return 0
	}

	most := HoldTime(env)
	return min(max(most-env.Since(till.Add(-most)), 0), most)
}

// CopyTill returns the recorded end of that time; zero = there is none.
func CopyTill(n *node.Node, state node.PowerState) time.Time {
	switch {
	case n.Copies == nil:
		return time.Time{}
	case state == node.PowerOn:
		return n.Copies.OnTill
	default:
		return n.Copies.OffTill
	}
}

// CopyRemains notes that a command towards a state may land for some more time.
func CopyRemains(env *node.Env, n *node.Node, state node.PowerState, left time.Duration) {
	if left <= CopyLeft(env, n, state) {
		return
	}

	copies := node.Copies{OnTill: CopyTill(n, node.PowerOn), OffTill: env.Now.Add(left)}
	if state == node.PowerOn {
		copies = node.Copies{OnTill: env.Now.Add(left), OffTill: CopyTill(n, node.PowerOff)}
	}
	n.Copies = &copies
}

// ForgetCopies drops the note when its time is over.
func ForgetCopies(env *node.Env, n *node.Node) {
	if CopyLeft(env, n, node.PowerOn) == 0 && CopyLeft(env, n, node.PowerOff) == 0 {
		n.Copies = nil
	}
}
