// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "strings"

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
	if n.Maintenance && v.NoMaintenance {
		return s.d, s.inMaintenance(op)
	}
	if _, legal := Next(n.ProvisionState, v.Event); !legal || internalEvent(n.ProvisionState, v.Event) {
		if err := s.locked(op); err != nil {
			return s.d, err
		}
		return s.d, refuse(op, n, Invalid, "The requested action %q can not be performed on node %q while it is in state %q.", m.Verb, n.UUID, n.ProvisionState)
	}
	if since := v.States[n.ProvisionState]; minor != 0 && minor < since {
		return s.d, tooOld(op, n, m.Verb, since)
	}
	if n.Protected && v.Destroys {
		return s.d, s.protected(op)
	}
	if err := n.refuseInUse(m, s.usesAgent(inspection)); err != nil {
		return s.d, err
	}
	if err := s.locked(op); err != nil {
		return s.d, err
	}
	if err := s.checkLimits(m); err != nil {
		return s.d, err
	}
	if err := s.startVerb(m); err != nil {
		if m.FailFlow && kindOf(err) == Invalid && s.mayFailAtOnce(m) {
			return s.failAtOnce(m, err.Error())
		}
		return Decision{}, err
	}
	return s.commit()
}

// startVerb starts the work of a verb that the node's state allows, unless that work cannot succeed.
func (s *step) startVerb(m SetProvision) error {
	op, n, v := m.MsgName(), s.n, verbs[m.Verb]
	if m.Failure != "" {
		return refuse(op, n, Invalid, "%s", m.Failure)
	}
	if err := s.checkArguments(m); err != nil {
		return err
	}
	if err := s.checkHooks(op, v.Event); err != nil {
		return err
	}
	if err := s.refuseBanned(m); err != nil {
		return err
	}
	if v.Event == "deploy" && n.unreadAndAvailable(s.env.Facts) {
		return s.unreadRefusal(op)
	}
	if err := s.takeImages(m); err != nil {
		return err
	}
	start := map[string]func(string, SetProvision) error{
		"manage": s.startManage, "provide": s.startProvide, "deploy": s.startDeploy, "rebuild": s.startDeploy,
		"delete": s.startTearDown, "clean": s.startClean, "inspect": s.startInspect, "adopt": s.startAdopt,
		"rescue": s.startRescue, "unrescue": s.startUnrescue, "service": s.startService,
		"abort": s.startAbort, "unhold": s.startUnhold,
	}[v.Event]
	s.startLease(m)
	s.forgetUnprovenAgent()
	return start(op, m)
}

// mayFailAtOnce reports whether a verb may be accepted only to fail. It may not if an operator has barred it, if the failure would
// abandon a flow that waits, or if the failed state would have no way back or would lift a restriction.
func (s *step) mayFailAtOnce(m SetProvision) bool {
	n, d := s.old, s.env.Facts.Drivers
	if n.Paused != nil || fsm[n.ProvisionState].Wait || fsm[n.ProvisionState].Hold {
		return false
	}
	switch m.fsmEvent() {
	case "deploy":
		return !n.Maintenance && !n.unreadAndAvailable(s.env.Facts) // L6
	case "rebuild", "clean", "service":
		return !n.Maintenance
	case "provide":
		return !n.Retired && (!n.Maintenance || s.env.Policy.ProvisionMaintenance)
	case "delete", "adopt":
		return true
	case "inspect":
		return d.Serves(n, "inspect")
	case "rescue":
		if strings.TrimSpace(m.RescuePassword) == "" || len(m.RescuePassword) > maxRescuePassword {
			return false
		}
		fallthrough
	case "unrescue":
		return !n.Maintenance && d.Serves(n, "rescue")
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

// DeployRefusal returns the text of the 400 with which the rules would refuse to deploy the node once it is available and idle;
// "" = there is none. env has the facts for that request.
func DeployRefusal(env Env, n *Node) string {
	n = n.Clone()
	n.ProvisionState, n.Intent, n.Paused, n.Maintenance = Available, nil, nil, false
	env.Facts.GlanceImages = nil // the API checks them
	m := SetProvision{Verb: "active", Resolved: n.ResolvedImage()}
	s := &step{env: env, old: n, n: n.Clone(), msg: m}
	err := s.checkLimits(m)
	if err == nil {
		err = s.startVerb(m)
	}
	if err == nil || kindOf(err) != Invalid {
		return ""
	}
	return err.Error()
}

// internalEvent reports events that share a verb's name but belong to a flow under way.
func internalEvent(s State, event string) bool {
	return s == Cleaning && event == "manage" || s == Deleting && event == "clean"
}

func tooOld(op string, n *Node, verb string, since int) error {
	return refuse(op, n, NotAcceptable, "Action %q on node %q in state %q was not requested with a high enough API version: wanted 1.%d or later.", verb, n.UUID, n.ProvisionState, since)
}

func (s *step) inMaintenance(op string) error {
	return refuse(op, s.n, Invalid, "The %s operation can't be performed on node %s because it's in maintenance mode.", op, s.n.UUID)
}

func (s *step) protected(op string) error {
	return refuse(op, s.n, Forbidden, "Node %s is protected and cannot be undeployed, rebuilt or deleted", s.n.UUID)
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

func (s *step) startManage(_ string, _ SetProvision) error {
	if s.n.ProvisionState != Enroll {
		return s.event("manage", false, "")
	}
	return s.flow("manage", Intent{Verb: VerbVerify})
}

// fsmEvent is the FSM event of the verb.
func (m SetProvision) fsmEvent() string { return verbs[m.Verb].Event }
