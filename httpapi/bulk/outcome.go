// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/baseline"
	"ferrite/node/inventory/hardware"
)

// inProgress reports whether a node is still working on the job's accepted request.
func inProgress(job *inventory.Job, n *node.Node) bool {
	if n.Intent != nil && n.Intent.Request == job.RequestID {
		return true
	}
	return job.Spec.Verb == inventory.JobProvision && (n.Paused != nil || n.ProvisionState.Unstable())
}

const notReturned = `the steps have succeeded, but the node stays manageable: run "ferrite node provision provide"`

// judge gives the result of a power or provision request from the node after it; done is false if the job stopped waiting.
func judge(job *inventory.Job, body string, target inventory.JobTarget, n *node.Node, done bool) result {
	if n == nil {
		return ended(inventory.ItemUnconfirmed, 0, "the node was deleted during the operation")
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

func goal(spec inventory.JobSpec, n *node.Node) (wanted string, reached bool) {
	if spec.Verb == inventory.JobPower {
		// A failed reboot leaves the machine on, so the state alone proves nothing. The warning of S15 is no failure.
		want := node.PowerState(spec.Target).Final()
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
