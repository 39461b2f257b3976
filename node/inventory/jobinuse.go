// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"fmt"
	"strings"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// A job with JobSpec.ExpectInUse loses only machines that were counted when it was created (J7).

// countedTerm ends the stored selector of such a job. It turns the check on, also in release 0.4.0. ExpectInUse cannot: a
// release before that dropped the field when it rewrote a job.
const countedTerm = "\nexpect_in_use=counted"

// Request returns the message that the job sends to each node, as far as protection.HarmOf reads it; nil = it harms none.
func (s *JobSpec) Request() node.Msg {
	switch {
	case s.UpdatesFirmware():
		return node.SetProvision{Verb: "service"}
	case s.Verb == JobProvision:
		return node.SetProvision{Verb: s.Target}
	case s.Verb == JobPower:
		return node.SetPower{Target: node.PowerState(s.Target)}
	case s.Verb == JobDelete:
		return node.DeleteNode{}
	default:
		return nil
	}
}

// MayStart reports whether the job's requests can start machines.
func (s *JobSpec) MayStart() bool {
	const boots = gate.Starts | gate.Provisions | gate.Offers | gate.EndsInstance | gate.Examines | gate.Resumes
	return !s.DryRun && (s.RestoresPower() || node.DeclaredActs(s.Request()).Has(boots))
}

// Loses reports whether the job's request would stop, tear down or delete a machine in use. These are the machines that ExpectInUse counts.
func (s *JobSpec) Loses(n *node.Node) bool {
	return protection.HarmOf(n, s.Request(), nil) != gate.Harmless
}

// EndsDeployment reports whether a request would break off a deployment.
func EndsDeployment(n *node.Node, m node.Msg) bool {
	return node.FlowOfState[n.ProvisionState] == node.DeploymentFlow && node.DeclaredActs(m).Has(gate.EndsInstance)
}

// mayHarm reports whether the job's request can harm any machine in use.
func (s *JobSpec) mayHarm() bool { return node.DeclaredActs(s.Request()).Harm() != gate.Harmless }

// Counted reports whether the job may lose only the machines that CountInUse has recorded.
func (s *JobSpec) Counted() bool { return strings.HasSuffix(s.Selector, countedTerm) }

// CountConfirmed reports whether the job's creator has confirmed or stated how many machines in use it may lose (T1).
func (s *JobSpec) CountConfirmed() bool { return s.ExpectInUse != nil && !s.OnlySeen }

// Machines is what CountInUse reads.
type Machines struct {
	Find          func(uuid string) *node.Node // nil for a node that does not exist
	ChildrenInUse func(*node.Node) []string    // the UUIDs of the other machines in use that the request to a node stops
	Skips         func(*node.Node) bool        // the node would get no request; nil = all do
}

// CountInUse records in the targets of a new job which machines it may lose, and refuses if they are more than expected.
func (s *JobSpec) CountInUse(expected int, targets []JobTarget, machines Machines) error {
	hit := map[string]bool{}
	for i, t := range targets {
		targets[i].InUseSince, targets[i].ChildrenInUse = nil, 0 // a retry counts again
		n := machines.Find(t.UUID)
		if n == nil || machines.Skips != nil && machines.Skips(n) {
			continue
		}
		if s.Loses(n) {
			targets[i].InUseSince, hit[n.UUID] = new(n.ProvisionUpdatedAt), true
		}
		for _, child := range machines.ChildrenInUse(n) {
			targets[i].ChildrenInUse++
			hit[child] = true
		}
	}
	found := len(hit)
	if found > expected {
		return &node.Error{
			Op: "bulk", Kind: node.Conflict, Code: errcode.InUseExceeded,
			Text: fmt.Sprintf(
				"No job was started: it would hit more machines in use than expected. expect_in_use is %d, found %d. Check the selector with a dry run.", expected, found),
		}
	}
	s.ExpectInUse = &expected
	if s.mayHarm() && !s.Counted() {
		s.Selector += countedTerm
	}
	return nil
}

// CheckCounted refuses the job's request to a machine in use that was not counted, or that may have got another instance since.
// It also refuses to break off a deployment that may have begun after the job was created.
// The caller must commit the request on this version of the node.
func (s *JobSpec) CheckCounted(n *node.Node, t JobTarget, created time.Time) error {
	isNewer := t.InUseSince != nil || n.ProvisionUpdatedAt.After(created)
	endsSuccessor := isNewer && EndsDeployment(n, s.Request()) // which is not in use yet
	if !s.Counted() || !s.Loses(n) && !endsSuccessor {
		return nil
	}
	failedTeardown := n.ProvisionState == node.ErrorState // which a retry repeats
	if t.InUseSince != nil && (t.InUseSince.Equal(n.ProvisionUpdatedAt) || failedTeardown) {
		return nil
	}
	return &node.Error{
		Op: "bulk", Node: n.UUID, Kind: node.PreconditionFailed, Code: errcode.InUseExceeded,
		Text: "Left out: the machine is in use or being deployed, and has changed since the job counted such machines. Check it, then retry with a new expect_in_use (--expect-in-use).",
	}
}

// CheckChildren refuses the job's request to a node if it would now stop more children in use than were counted.
func (t JobTarget) CheckChildren(inUse []string) error {
	if len(inUse) <= t.ChildrenInUse {
		return nil
	}
	return &node.Error{
		Op: "bulk", Node: t.UUID, Kind: node.PreconditionFailed, Code: errcode.InUseExceeded,
		Text: "Left out: more of its child nodes are in use than the job has counted, and they would lose power. Check them, then retry with a new expect_in_use (--expect-in-use).",
	}
}
