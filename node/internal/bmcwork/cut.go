// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmcwork

import (
	"fmt"

	"ferrite/node"
)

// CutsUnasked reports whether a decision is a command of the power sync, or takes down a machine that a flow no
// longer hears from.
func (f Facts) CutsUnasked(m node.Msg, synced *node.Synced) bool {
	if synced != nil {
		return synced.Forced
	}

	was, i := f.Old.Paused, f.Node.Intent
	resumes := was != nil && f.Old.Intent == nil && i != nil
	if !resumes || was.Stop || f.Env.Facts.Outdated {
		return false
	}

	_, timedOut := m.(node.Activated)
	poll, _ := m.(node.Done)
	bootsAgain := i.Revived > was.Revived
	givesUp := f.Node.ProvisionState.Row().Failure && i.CutsPower()
	return (timedOut || poll.Gone) && (bootsAgain || givesUp)
}

// WaitFor returns the wait of such a command after a look at the BMC, and the reason for it; "" = the command need not wait.
func WaitFor(env *node.Env, n *node.Node, write node.FirmwareWrite, target node.PowerState) (wait node.WriteWait, why string) {
	wait, found := n.WriteWait()
	if !found {
		wait.Since = env.Now
	}
	wait.Seen = wait.Seen || write.Sign == node.WriteRunning
	wait.Over = false
	if target == node.PowerOn && !holdsStart(write.Sign, wait) {
		return wait, ""
	}
	return wait, whyWait(write, wait)
}

// whyWait words what a look has shown; "" = it holds nothing up.
func whyWait(write node.FirmwareWrite, wait node.WriteWait) string {
	switch {
	case write.Sign == node.WriteRunning:
		return fmt.Sprintf("the BMC shows a firmware write (%.200q)", write.Task)
	case write.Sign == node.WriteScheduled:
		return fmt.Sprintf("the BMC has scheduled a firmware write (%.200q)", write.Task)
	case write.Sign == node.WriteUnreadable:
		return "the BMC's tasks cannot be read, and may include a firmware write"
	case write.Sign == node.WriteBooting && wait.Seen:
		return "the machine boots after a firmware write, which may go on in that boot"
	default:
		return ""
	}
}

// holdsStart reports whether a sign holds a start up too. A scheduled write needs the boot, and BMCs often cannot list
// their tasks just after an outage, when all machines must start.
func holdsStart(sign node.WriteSign, wait node.WriteWait) bool {
	return sign == node.WriteRunning || sign == node.WriteUnreadable && wait.Seen
}
