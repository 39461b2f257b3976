// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"slices"
	"strings"
)

// Verbs of provision intents.
const (
	VerbVerify      = "verify"
	VerbVerifySteps = "finish verifying"
	VerbDeploy      = "deploy"
	VerbRebuild     = "rebuild"
	VerbTearDown    = "tear down"
	VerbClean       = "clean"
	VerbAdopt       = "adopt"
	VerbInspect     = "inspect"
	VerbRescue      = "rescue"
	VerbUnrescue    = "unrescue"
	VerbService     = "service"
)

// apply is PUT states/provision, from the FSM check on (spec fsm.json request_check_order 4, 5, 14).
func (m SetProvision) apply(s *step) (Decision, error) {
	op, n := m.MsgName(), s.n
	v, ok := verbs[m.Verb]
	if !ok {
		return s.d, refuse(op, n, Invalid, "The requested action %q could not be understood.", m.Verb)
	}
	minor := s.env.Meta.Minor
	if minor != 0 && minor < v.Since {
		return s.d, tooOld(op, n, m.Verb, v.Since)
	}
	unheard := !n.allows(m) || n.Intent != nil // the gate does not answer before the state or the lock
	if n.Maintenance && v.NoMaintenance && unheard {
		return s.d, inMaintenance(op, n)
	}
	if !n.allows(m) {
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
	plan := PlanFor(s.env, n, m)
	s.planned = &plan
	if len(plan.Problems) > 0 && plan.Problems[0].Kind == ProblemSize { // a failed flow would not hold such steps either
		return s.d, plan.Refusal()
	}
	if err := s.startVerb(m, &plan); err != nil {
		if m.FailFlow && kindOf(err) == Invalid && s.mayFailAtOnce(m) {
			return s.failAtOnce(m, err.Error())
		}
		return Decision{}, err
	}
	return s.commit()
}

// startVerb starts the plan of a verb that the node's state allows, unless that work cannot succeed.
func (s *step) startVerb(m SetProvision, plan *FlowPlan) error {
	op, n := m.MsgName(), s.n
	if m.Failure != "" {
		return refuse(op, n, Invalid, "%s", m.Failure)
	}
	if len(plan.Flows) > 0 && len(plan.Flows[0].Parts) > 0 && s.env.Facts.PartsDiffer != nil { // that conductor may take the flow over
		return s.env.Facts.PartsDiffer
	}
	if err := cmp.Or(s.env.Facts.checkImages(n, m, plan), plan.Refusal()); err != nil {
		return err
	}
	n.Interfaces, n.InstanceInfo, n.DriverInternalInfo = plan.Node.Interfaces, plan.Node.InstanceInfo, plan.Node.DriverInternalInfo
	s.startLease(m)
	s.forgetUnprovenAgent()
	switch event := m.fsmEvent(); {
	case len(plan.Flows) > 0:
		return s.startFlow(m, &plan.Flows[0])
	case event == "abort":
		return s.startAbort(op, m)
	case event == "unhold":
		return s.startUnhold(op, m)
	case n.ProvisionState == Enroll:
		return s.flow(event, Intent{Verb: VerbVerify})
	default:
		return s.event(event, false, "")
	}
}

// flowVerbs are the operations of the flows that need no more than their steps.
var flowVerbs = map[FlowKind]string{FlowService: VerbService, FlowInspect: VerbInspect, FlowRescue: VerbRescue, FlowUnrescue: VerbUnrescue, FlowAdopt: VerbAdopt}

// startFlow opens the operation of a plan's first flow.
func (s *step) startFlow(m SetProvision, f *PlannedFlow) error {
	n, i := s.n, Intent{Verb: flowVerbs[f.Kind], Steps: f.Steps, Agent: f.Switches}
	if f.WithoutAgent { // the record may name the agent of an earlier flow, and a reboot for the BMC would then go into the ramdisk
		n.DriverInternalInfo = wipeAgent(n.DriverInternalInfo)
	}
	switch f.Kind {
	case FlowClean:
		return s.startCleaning(m, f)
	case FlowTearDown:
		s.forgetDisplaced()
		return s.startTearDown(m, f)
	case FlowDeploy:
		i.Verb = opens(n.ProvisionState, m.fsmEvent())
		s.pinBootMode()
		s.forgetDisplaced()
		s.noteAll(deploying, f.Notes)
	case FlowService, FlowRescue:
		s.leaveInstance()
	default:
	}
	return s.flow(m.fsmEvent(), i)
}

// noteAll adds the notes of a plan to the history of a flow.
func (s *step) noteAll(f *flow, notes []string) {
	for _, note := range notes {
		s.history(f.history, note, false)
	}
}

// mayFailAtOnce reports whether a verb may be accepted only to fail. It may not if the failure would abandon a flow that waits, or if
// the failed state would have no way back. The gate judges such a request like any other.
func (s *step) mayFailAtOnce(m SetProvision) bool {
	n, d := s.old, s.env.Facts.Drivers
	if n.Paused != nil || fsm[n.ProvisionState].Wait || fsm[n.ProvisionState].Hold {
		return false
	}
	switch m.fsmEvent() {
	case "deploy", "rebuild", "service", "provide", "delete", "adopt":
		return true
	case "clean":
		return !n.TakesOut(m)
	case "inspect":
		return d.Serves(n, "inspect")
	case "rescue":
		hasPassword := strings.TrimSpace(m.RescuePassword) != "" && len(m.RescuePassword) <= maxRescuePassword
		return hasPassword && d.Serves(n, "rescue")
	case "unrescue":
		return d.Serves(n, "rescue")
	default:
		return false
	}
}

// failAtOnce enters a verb's working state and fails it in the same commit. It opens no operation, so nothing is sent to the machine,
// and the node keeps its instance, which may still be running.
func (s *step) failAtOnce(m SetProvision, why string) (Decision, error) {
	s.n, s.d = s.old.Clone(), Decision{} // the refused start may have written to both
	var target State
	if m.fsmEvent() == "clean" {
		target = Manageable
	}
	if err := s.event(m.fsmEvent(), true, target); err != nil {
		return Decision{}, err
	}
	history := s.n.ProvisionState.flow().history
	if err := s.event("fail", false, target); err != nil {
		return Decision{}, err
	}
	s.fail(history, "%.4096s", why)
	s.d.Notices[len(s.d.Notices)-1].Node = nil // the error notice includes last_error too
	return s.commit()
}

// internalEvent reports events that share a verb's name but belong to a flow under way.
func internalEvent(s State, event string) bool {
	return s == Cleaning && event == "manage" || s == Deleting && event == "clean"
}

func tooOld(op string, n *Node, verb string, since int) error {
	return refuse(op, n, NotAcceptable, "Action %q on node %q in state %q was not requested with a high enough API version: wanted 1.%d or later.", verb, n.UUID, n.ProvisionState, since)
}

// flow moves to a working state and opens its operation.
func (s *step) flow(event string, i Intent) error {
	if err := s.event(event, true, ""); err != nil {
		return err
	}
	s.begin(i)
	if len(i.Steps) > 0 || operations[i.Verb].flow == servicing {
		s.showStep(&i)
	}
	return nil
}

// fsmEvent is the FSM event of the verb.
func (m SetProvision) fsmEvent() string { return verbs[m.Verb].Event }

// Deploys reports whether the request installs an instance.
func (m SetProvision) Deploys() bool { return m.fsmEvent() == "deploy" || m.fsmEvent() == "rebuild" }

// Ends reports whether the request removes an instance, or ends or continues a flow that waits.
func (m SetProvision) Ends() bool {
	return slices.Contains([]string{"delete", "abort", "unhold"}, m.fsmEvent())
}

// ArgumentsOf returns the kind of flow whose arguments a request with this verb takes; "" = it takes none.
func ArgumentsOf(verb string) FlowKind { return flowsWithArguments[verbs[verb].Event] }

var flowsWithArguments = map[string]FlowKind{"deploy": FlowDeploy, "rebuild": FlowDeploy, "clean": FlowClean, "service": FlowService, "rescue": FlowRescue}

// Provision targets that the conductor's own requests use.
const (
	TargetActive = "active"
	TargetManage = "manage"
)
