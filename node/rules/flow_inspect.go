// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"ferrite/node"
)

// onContinueInspection stores the result of an in-band inspection in one entry, before the agent gets its answer.
func (s *step) onContinueInspection(m node.ContinueInspection) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	runs := n.Paused == nil && n.Intent != nil && n.Intent.Released == nil
	switch {
	case !n.TakesInventory():
		return node.Decision{}, node.Refuse(op, n, node.NotFound, "Resource could not be found.")
	case n.Inspects() && cmp.Or(n.Paused, n.Intent).Inventoried: // the agent missed the response and retries
		return node.Decision{}, nil
	case n.Inspects() && runs && n.Intent.Switches() == node.PowerOn:
		// A takeover can confirm the power later than the agent reports, and the agent gives up after five tries.
		if s.acceptFindings(n.Intent) == nil {
			return s.commit()
		}
	}
	if err := s.locked(op); err != nil {
		return node.Decision{}, err
	}
	if n.Discovered() {
		return s.discovered()
	}
	if err := s.goOn(); err != nil {
		return node.Decision{}, err
	}
	if err := s.acceptFindings(n.Intent); err != nil {
		return s.failFlow("", "Failed to inspect node %s: %s", n.UUID, err)
	}
	if s.awaitsFirstHeartbeat(n.Intent) {
		return s.pause(node.WaitAgent)
	}
	return s.stepDone(node.Done{})
}

// discovered takes the first inventory of a node that auto-discovery enrolled. The node stays in enroll, and its power is left alone.
func (s *step) discovered() (node.Decision, error) {
	i := node.Intent{Verb: node.VerbSteps}
	if err := s.acceptFindings(&i); err != nil {
		s.fail(node.InspectionFlow.History, "Failed to inspect discovered node %s: %s", s.n.UUID, err)
		return s.commit()
	}
	s.n.LastError, s.n.InspectionFinishedAt = "", s.env.Now
	s.history(node.InspectionFlow.History, "The node was enrolled by auto-discovery.", false)
	if len(i.Steps) > 0 {
		s.begin(i)
	}
	return s.commit()
}

// acceptFindings changes the node under the rules of a PATCH and queues the webhooks in i. An error leaves at most the note of a stray agent.
func (s *step) acceptFindings(i *node.Intent) error {
	f := s.env.Facts.Findings
	if f == nil {
		return errors.New("this conductor cannot process inventories")
	}
	if f.Err != "" {
		s.recordStray(f.Stray)
		return errors.New(f.Err)
	}
	before := *s.n
	s.inspectDisks()
	if f.Want != nil {
		m := node.UpdateNode{Want: f.Want, Changed: f.Changed, ResetInterfaces: f.Want.Driver != s.n.Driver}
		s.assign(m)
		if err := s.patchRules("inspect", m); err != nil {
			*s.n = before
			return fmt.Errorf("the inspection rules make a change that is not allowed: %w", err)
		}
		s.sideEffects(m)
		s.n.Traits = f.Want.Traits
	}
	for _, line := range f.Log {
		s.history(node.InspectionFlow.History, line, false)
	}
	s.recordAgent(f.Machine)
	for _, args := range f.Webhooks {
		i.Steps = append(slices.Clone(i.Steps), node.StepSpec{Step: node.StepWebhook, Args: map[string]any{node.WebhookArgs: args}})
	}

	provisional, _ := s.n.DriverInternalInfo[node.PreCreatedPorts].([]any)
	provisional = slices.Concat(provisional, f.Created)
	s.n.DriverInternalInfo = node.Without(s.n.DriverInternalInfo, node.PreCreatedPorts)
	unproven := s.n.WrongMachine() || s.n.Machine.AwaitsProofElsewhere()
	if unproven && len(provisional) > 0 { // a stranger would otherwise prove itself by its own cards (I4)
		s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, node.PreCreatedPorts, provisional)
	}

	i.Inventoried, s.d.Findings = true, f
	return nil
}

// acceptPorts stores the ports for the cards that a BMC has listed. The agent can do without them, so a failure is only noted.
func (s *step) acceptPorts() {
	f := s.env.Facts.Findings
	if f.Err != "" {
		s.history(node.InspectionFlow.History, "No ports were created from the BMC's list of network cards: "+f.Err, true)
		return
	}
	for _, line := range f.Log {
		s.history(node.InspectionFlow.History, line, false)
	}
	if len(f.Created) > 0 {
		s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, node.PreCreatedPorts, f.Created)
	}
	s.d.Findings = f
}
