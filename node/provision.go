// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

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
	if err := s.locked(op); err != nil {
		return s.d, err
	}
	if err := s.checkLimits(m); err != nil {
		return s.d, err
	}
	if err := s.checkArguments(m); err != nil {
		return s.d, err
	}
	if err := s.checkHooks(op, v.Event); err != nil {
		return s.d, err
	}
	if err := s.refuseBanned(m); err != nil {
		return s.d, err
	}
	if v.Event == "deploy" && n.unreadAndAvailable(s.env.Facts) {
		return s.d, s.unreadRefusal(op)
	}
	if err := s.takeImages(m); err != nil {
		return s.d, err
	}
	start := map[string]func(string, SetProvision) error{
		"manage": s.startManage, "provide": s.startProvide, "deploy": s.startDeploy, "rebuild": s.startDeploy,
		"delete": s.startTearDown, "clean": s.startClean, "inspect": s.startInspect, "adopt": s.startAdopt,
		"rescue": s.startRescue, "unrescue": s.startUnrescue, "service": s.startService,
		"abort": s.startAbort, "unhold": s.startUnhold,
	}[v.Event]
	s.startLease(m)
	if err := start(op, m); err != nil {
		return Decision{}, err
	}
	return s.commit()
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
