// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"strings"

	"ferrite/node"
	"ferrite/node/flowplan"
)

// onSetProvision handles PUT states/provision, from the FSM check on (spec fsm.json request_check_order 4, 5, 14).
func (s *step) onSetProvision(m node.SetProvision) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	v, ok := node.VerbTable[m.Verb]
	if !ok {
		return s.d, node.Refuse(op, n, node.Invalid, "The requested action %q could not be understood.", m.Verb)
	}
	minor := s.env.Meta.Minor
	if minor != 0 && minor < v.Since {
		return s.d, tooOld(op, n, m.Verb, v.Since)
	}
	unheard := !n.Allows(m) || n.Intent != nil // the gate does not answer before the state or the lock
	if n.Maintenance && v.NoMaintenance && unheard {
		return s.d, inMaintenance(op, n)
	}
	if !n.Allows(m) {
		if err := s.locked(op); err != nil {
			return s.d, err
		}
		return s.d, wrongState(op, n, m.Verb)
	}
	if since := v.States[n.ProvisionState]; minor != 0 && minor < since {
		return s.d, tooOld(op, n, m.Verb, since)
	}
	if err := s.locked(op); err != nil {
		return s.d, err
	}
	if err := s.keepFailedCleaning(op); err != nil {
		return s.d, err
	}
	plan := flowplan.For(s.env, n, m)
	s.planned = &plan
	if len(plan.Problems) > 0 && plan.Problems[0].Kind == flowplan.ProblemSize { // a failed flow would not hold such steps either
		return s.d, plan.Refusal()
	}
	if err := s.startVerb(m, &plan); err != nil {
		if m.FailFlow && kindOf(err) == node.Invalid && s.mayFailAtOnce(m) {
			return s.failAtOnce(m, err.Error())
		}
		return node.Decision{}, err
	}
	return s.commit()
}

// startVerb starts the plan of a verb that the node's state allows, unless that work cannot succeed.
func (s *step) startVerb(m node.SetProvision, plan *flowplan.Plan) error {
	op, n := m.MsgName(), s.n
	if m.Failure != "" {
		return node.Refuse(op, n, node.Invalid, "%s", m.Failure)
	}
	if len(plan.Flows) > 0 && len(plan.Flows[0].Parts) > 0 && s.env.Facts.PartsDiffer != nil { // that conductor may take the flow over
		return s.env.Facts.PartsDiffer
	}
	if err := cmp.Or(checkImages(&s.env.Facts, n, m, plan), plan.Refusal()); err != nil {
		return err
	}
	n.Interfaces, n.InstanceInfo, n.DriverInternalInfo = plan.Node.Interfaces, plan.Node.InstanceInfo, plan.Node.DriverInternalInfo
	n.Installer = plan.Node.Installer
	s.startLease(m)
	s.forgetUnprovenAgent()
	switch event := m.Event(); {
	case len(plan.Flows) > 0:
		return s.startFlow(m, &plan.Flows[0])
	case event == "abort":
		return s.startAbort(op, m)
	case event == "unhold":
		return s.startUnhold(op, m)
	case n.ProvisionState == node.Enroll:
		return s.flow(event, node.Intent{Verb: node.VerbVerify})
	default:
		return s.event(event, false, "")
	}
}

// flowVerbs are the operations of the flows that need no more than their steps.
var flowVerbs = map[node.FlowKind]string{node.FlowService: node.VerbService, node.FlowInspect: node.VerbInspect, node.FlowRescue: node.VerbRescue, node.FlowUnrescue: node.VerbUnrescue, node.FlowAdopt: node.VerbAdopt}

// startFlow opens the operation of a plan's first flow.
func (s *step) startFlow(m node.SetProvision, f *flowplan.Flow) error {
	n, i := s.n, node.Intent{Verb: flowVerbs[f.Kind], Steps: f.Steps, Agent: f.Switches}
	if f.WithoutAgent { // the record may name the agent of an earlier flow, and a reboot for the BMC would then go into the ramdisk
		n.DriverInternalInfo = wipeAgent(n.DriverInternalInfo)
	}
	switch f.Kind {
	case node.FlowClean:
		return s.startCleaning(m, f)
	case node.FlowTearDown:
		s.forgetDisplaced()
		return s.startTearDown(m, f)
	case node.FlowDeploy:
		i.Verb = opens(n.ProvisionState, m.Event())
		s.pinBootMode()
		s.forgetDisplaced()
		s.drawDeploymentID()
		s.noteAll(node.DeploymentFlow, f.Notes)
	case node.FlowAdopt:
		s.drawDeploymentID()
	case node.FlowService, node.FlowRescue:
		s.leaveInstance()
	default:
	}
	return s.flow(m.Event(), i)
}

// drawDeploymentID ends the URLs of all earlier CDs of the node's instances.
func (s *step) drawDeploymentID() {
	n := s.n
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.DeploymentIDKey)
	if n.Netboots() {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.DeploymentIDKey, s.env.ID)
	}
}

// noteAll adds the notes of a plan to the history of a flow.
func (s *step) noteAll(f *node.Flow, notes []string) {
	for _, note := range notes {
		s.history(f.History, note, false)
	}
}

// mayFailAtOnce reports whether a verb may be accepted only to fail. It may not if the failure would abandon a flow that waits, or if
// the failed state would have no way back. The gate judges such a request like any other.
func (s *step) mayFailAtOnce(m node.SetProvision) bool {
	n, d := s.old, s.env.Facts.Drivers
	if n.Paused != nil || n.ProvisionState.Row().Wait || n.ProvisionState.Row().Hold {
		return false
	}
	switch m.Event() {
	case "deploy", "rebuild", "service", "provide", "delete", "adopt":
		return true
	case "clean":
		return !n.TakesOut(m)
	case "inspect":
		return d.Serves(n, "inspect")
	case "rescue":
		hasPassword := strings.TrimSpace(m.RescuePassword) != "" && len(m.RescuePassword) <= flowplan.MaxRescuePassword
		return hasPassword && d.Serves(n, "rescue")
	case "unrescue":
		return d.Serves(n, "rescue")
	default:
		return false
	}
}

// failAtOnce enters a verb's working state and fails it in the same commit. It opens no operation, so nothing is sent to the machine,
// and the node keeps its instance, which may still be running.
func (s *step) failAtOnce(m node.SetProvision, why string) (node.Decision, error) {
	s.n, s.d = s.old.Clone(), node.Decision{} // the refused start may have written to both
	var target node.State
	if m.Event() == "clean" {
		target = node.Manageable
	}
	if err := s.event(m.Event(), true, target); err != nil {
		return node.Decision{}, err
	}
	history := s.n.ProvisionState.Flow().History
	if err := s.event("fail", false, target); err != nil {
		return node.Decision{}, err
	}
	note := node.NoNote
	if s.n.OtherMachine() != nil {
		note = node.NoteOtherMachine
	}
	s.failWith(note, history, fmt.Sprintf("%.4096s", why))
	s.d.Notices[len(s.d.Notices)-1].Node = nil // the error notice includes last_error too
	return s.commit()
}

func tooOld(op string, n *node.Node, verb string, since int) error {
	return node.Refuse(op, n, node.NotAcceptable, "Action %q on node %q in state %q was not requested with a high enough API version: wanted 1.%d or later.", verb, n.UUID, n.ProvisionState, since)
}

// flow moves to a working state and opens its operation.
func (s *step) flow(event string, i node.Intent) error {
	if err := s.event(event, true, ""); err != nil {
		return err
	}
	s.begin(i)
	if len(i.Steps) > 0 || i.Flow() == node.ServiceFlow {
		s.showStep(&i)
	}
	return nil
}

// checkImages refuses a request whose images have not been checked. n, the node before the request, may have changed since that check.
func checkImages(x *node.Facts, n *node.Node, m node.SetProvision, plan *flowplan.Plan) error {
	for k := range plan.Flows {
		flow := &plan.Flows[k]
		for _, f := range flow.Files {
			switch fails := flow.Follows && m.CleaningFailure != ""; {
			case !x.CallsGlance || node.GlanceID(f.Value) == "":
			case fails || !flowplan.NeedsAccessCheck(n, flow, f):
			case x.PartsDiffer != nil: // that conductor could neither serve the image nor continue the flow
				return x.PartsDiffer
			case m.Images[f.Key].ID != node.GlanceID(f.Value):
				return node.Refuse(m.MsgName(), n, node.Unavailable, "The access to image %s in %s of node %s has not been checked: the node has changed meanwhile, "+
					"or the conductor that got the request does not call Glance. Try again.", node.GlanceID(f.Value), f.Key, n.UUID)
			}
		}
	}
	if m.Resolved != nil && m.Resolved.Source != n.ImageSourceID() {
		return node.Refuse(m.MsgName(), n, node.Unavailable, "The image_source of node %s has changed while it was checked. Try again.", n.UUID)
	}
	return nil
}

// startTearDown starts the removal of the instance.
func (s *step) startTearDown(m node.SetProvision, f *flowplan.Flow) error {
	if len(s.n.DeployStep)+len(s.n.ServiceStep) > 0 { // the waiting flow ends here
		s.n.DeployStep, s.n.ServiceStep = nil, nil
	}
	if s.env.Facts.Volumes.Used && s.n.InstanceUUID != "" {
		s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, node.VolumesInstance, s.n.InstanceUUID)
	}
	if err := s.flow("delete", node.Intent{Verb: node.VerbTearDown, Steps: f.Steps, Agent: f.Switches, CleaningFailure: m.CleaningFailure}); err != nil {
		return err
	}
	if s.n.ConsoleEnabled { // stays enabled, so that the next deployment restores it (spec console.md section 3)
		s.notice(node.Notice{Action: "console_stop", Status: node.Start, Node: s.snap()})
		s.notice(node.Notice{Action: "console_stop", Status: node.End, Node: s.snap()})
	}
	return nil
}
