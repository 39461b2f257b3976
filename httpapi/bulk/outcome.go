// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/baseline"
	"ferrite/node/inventory/hardware"
)

// inProgress reports whether a node is still working on the job's accepted request.
func inProgress(job *inventory.Job, n *node.Node) bool {
	if job.Spec.KeepsOff {
		return n.KeptOff != nil && n.KeptOff.Stage == node.OffDue
	}
	if n.Intent != nil && n.Intent.Request == job.RequestID {
		return true
	}
	if job.Spec.Verb == inventory.JobPower && job.Spec.Target == string(node.SoftPowerOff) { // a power-off may have replaced it
		return n.TargetPowerState == node.PowerOff
	}
	return job.Spec.Verb == inventory.JobProvision && (n.Paused != nil || n.ProvisionState.Unstable())
}

const notReturned = `the steps have succeeded, but the node stays manageable: run "ferrite node provision provide"`

// judge gives the result of a power or provision request from the node after it; done is false if the job stopped waiting.
func judge(job *inventory.Job, body string, target inventory.JobTarget, n *node.Node, done bool) result {
	if n == nil {
		return ended(inventory.ItemUnconfirmed, 0, "the node was deleted during the operation")
	}
	switch {
	case !done:
	case job.Spec.KeepsOff:
		return judgeKeepOff(n)
	case job.Spec.RestoresPower():
		return judgeRestore(n)
	case job.Spec.Target == string(node.SoftRebooting) && n.TargetPowerState == node.PowerOff:
		return ended(inventory.ItemFailed, 0, "a power-off has ended the reboot")
	}
	wanted, reached := goal(job.Spec, n)
	if done && reached {
		if job.Spec.WantsVersion() {
			if err := hardware.UpdateOf(job.Spec, body).Verify(n); err != nil {
				return ended(inventory.ItemFailed, 0, err.Error())
			}
		}
		if err := baseline.JobIn(job.Spec, body).Verify(n, target); err != nil {
			return ended(inventory.ItemFailed, 0, err.Error())
		}
		if target.Free && n.ProvisionState == node.Manageable {
			return ended(inventory.ItemFailed, 0, notReturned)
		}
		return ended(inventory.ItemSucceeded, 0, "")
	}
	text := fmt.Sprintf("wanted %s, found provision state %q and power state %q", wanted, n.ProvisionState, n.PowerState)
	if n.LastError != "" {
		text += ": " + n.LastError
	} else if n.Retired && n.ProvisionState == node.Manageable {
		text += ": " + node.RetiredStays
	}
	switch {
	case done:
		return ended(inventory.ItemFailed, 0, text)
	case job.State == inventory.JobCanceling:
		return ended(inventory.ItemUnconfirmed, 0, "the job was canceled; the operation had started and goes on")
	default:
		return ended(inventory.ItemUnconfirmed, 0, fmt.Sprintf("%s: timeout %s", text, job.Spec.Timeout))
	}
}

// judgeKeepOff lists the machines that may still run. Their conductors go on without the job (P15).
func judgeKeepOff(n *node.Node) result {
	switch k := n.KeptOff; {
	case k == nil:
		return ended(inventory.ItemFailed, 0, "the machine was restored before it was seen off")
	case k.Stage == node.OffFailed:
		return ended(inventory.ItemFailed, 0, "it may still run, and the power-off is repeated until it succeeds: "+n.LastError)
	case k.Stage == node.OffWaits && n.PowerState != node.PowerOff:
		return ended(inventory.ItemUnconfirmed, 0, "it still runs, and goes off by itself when this has ended: "+k.WaitsFor)
	default:
		return ended(inventory.ItemSucceeded, 0, "")
	}
}

// judgeRestore says of a machine that was not started why that is so.
func judgeRestore(n *node.Node) result {
	r := ended(inventory.ItemSucceeded, 0, "")
	switch {
	case n.KeptOff != nil:
		r = ended(inventory.ItemSucceeded, 0, n.StillKeptOff())
		r.Code = errcode.KeptOff
	case n.ErrorIs(node.NoteNotRestored):
		return ended(inventory.ItemFailed, 0, n.LastError)
	case n.ErrorIs(node.NoteLeftOff): // it ran, and a retry takes it again
		r = ended(inventory.ItemSkipped, 0, n.LastError)
		r.Code = errcode.LeftOff
	case n.PowerState != node.PowerOn:
		r.Error, r.Code = "The machine is not started, because it did not run before.", errcode.LeftOff
	}
	return r
}

func goal(spec inventory.JobSpec, n *node.Node) (wanted string, reached bool) {
	if spec.Verb == inventory.JobPower {
		// A failed reboot leaves the machine on, so the state alone proves nothing. The warning of S15 is no failure.
		want := node.PowerState(spec.Target).Final()
		if spec.RestoresPower() {
			want = node.PowerOn
		}
		return fmt.Sprintf("power state %q", want), n.PowerState == want && !n.HasOwnError()
	}
	if spec.UpdatesFirmware() { // an aborted update can end in the same state, with an error
		back := slices.Contains([]node.State{node.Manageable, node.Available, node.Active}, n.ProvisionState)
		return "a finished update", back && !n.HasOwnError()
	}
	if want := node.VerbEndFor(spec.Target, n.Retired); want != "" {
		return fmt.Sprintf("provision state %q", want), n.ProvisionState == want
	}
	return "the end of " + spec.Target, spec.Target == "abort" || !strings.HasSuffix(string(n.ProvisionState), "failed")
}
