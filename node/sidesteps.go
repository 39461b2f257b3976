// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/node/gate"
)

// VerbSteps runs steps without moving the provision state. It has no wait state, so none of its steps may pause.
const VerbSteps = "run steps"

// stepsDone continues with the next part of a VerbSteps operation, or ends it.
func (s *step) stepsDone(m Done) (Decision, error) {
	n, i := s.n, s.n.Intent
	failed := cmp.Or(m.Err, m.ReadErr)
	if want := i.switches(); want != "" {
		s.switched(want, m, failed)
	}
	if failed == "" && m.Task != "" {
		failed = "the step has begun, but needs a wait state to finish: clean or service this node itself"
	}
	if failed == "" {
		if err := s.learn(m.Learned); err != nil {
			failed = err.Error()
		}
	}
	if failed != "" && i.Cleanup { // last_error keeps the flow's failure
		if CleanUpOf(n.DriverInternalInfo).Failed[i.service()] == "" { // repetitions would fill the history
			s.history("conductor", fmt.Sprintf("Failed to clean up in phase %q: %s", i.place(), MaskURLs(failed)), true)
		}
	} else if failed != "" {
		n.Intent = nil
		s.fail("conductor", "Failed on node %s in phase %q: %s", n.UUID, i.place(), failed)
		s.d.Reply = &Error{Op: i.Verb, Node: n.UUID, Kind: cmp.Or(m.Cause, Internal), Text: failed}
		return s.commit()
	}
	if s.nextPart(i) || s.restoreChildren(i) {
		s.next(s.nextStep(i))
		return s.commit()
	}
	n.Intent = nil
	return s.commit()
}

// Verbs of the operations that bring Neutron in line with a virtual interface (VIF). A VIF's record is written with the intent, and
// removed only with an outcome that confirms the unbinding. An operation that is cut short therefore never leaves a binding without a record.
const (
	VerbAttachVIF = "attach vif"
	VerbDetachVIF = "detach vif"
	VerbUpdateVIF = "update vif"
)

// The steps that the network driver runs for these verbs, and their arguments. All may be repeated.
const (
	StepAttachVIF = "attach_vif"
	StepDetachVIF = "detach_vif"
	StepUpdateVIF = "update_vif"

	VIFID       = "vif"
	VIFRepeated = "repeated"  // attach: true = the VIF was attached before, so a failure takes nothing back
	VIFAddress  = "address"   // update: the former MAC address, if it has changed
	VIFClientID = "client-id" // update: the former client-id, if it has changed
	VIFFailure  = "failure"   // the error of an attach or update that is now being undone
	VIFCause    = "cause"     // the Kind of that error
)

// BindsVIFs reports whether a network driver passes VIFs on to Neutron. Such a driver declares parts, so a conductor that could not finish
// its VIF operations has another PartsDigest.
func (k Skills) BindsVIFs() bool { return k.VIFs && len(k.Parts) > 0 }

// ChangeVIF begins one of these operations. The node's owner derives it from a request about a VIF, a port or a port group. The reply
// (nil) comes when the operation has ended.
type ChangeVIF struct {
	Verb string
	Args map[string]any
}

// VIFEdit is what an outcome does to the port or port group that holds a VIF.
type VIFEdit struct {
	VIF    string
	Former map[string]any // VIFAddress and VIFClientID to set back; nil = the VIF is taken off
}

// MsgName names the message.
func (ChangeVIF) MsgName() string { return "ChangeVIF" }

func (m ChangeVIF) through(*Node) []string { return operations[m.Verb].through }

func (m ChangeVIF) apply(s *step) (Decision, error) {
	if err := s.locked(m.MsgName()); err != nil {
		return Decision{}, err
	}
	s.begin(Intent{Verb: m.Verb, Steps: []StepSpec{{Interface: "network", Step: m.Verb, Args: m.Args}}})
	s.d.Wait = true
	return s.commit()
}

// ChangesVIF reports whether it is an operation of ChangeVIF. The operation may be nil.
func (i *Intent) ChangesVIF() bool {
	return i != nil && slices.Contains([]string{VerbAttachVIF, VerbDetachVIF, VerbUpdateVIF}, i.Verb)
}

// vifOperation is the row of a verb that runs step do, and step undo if that fails; "" = there is nothing to undo.
func vifOperation(acts gate.Acts, do, undo string) operation {
	effect := func(_ *step, i *Intent) Effect {
		e := Effect{Kind: RunStep, Phase: "call Neutron", Class: Repeat, Step: StepSpec{Interface: "network", Step: do, Args: i.Steps[0].Args}}
		if e.Step.Args[VIFFailure] != nil {
			e.Phase, e.Step.Step = "undo", undo
		}
		return e
	}
	return operation{acts: acts, effect: effect, through: []string{"network"}, done: func(s *step, m Done) (Decision, error) {
		i := s.n.Intent
		st := i.Steps[0]
		if m.Err == "" || undo == "" || st.Args[VIFFailure] != nil || st.Args[VIFRepeated] == true {
			return s.endVIF(effect(s, i).Step, m)
		}
		if i.Verb == VerbUpdateVIF {
			s.d.VIF = &VIFEdit{VIF: str(st.Args[VIFID]), Former: st.Args}
		}
		st.Args = With(With(st.Args, VIFFailure, m.Err), VIFCause, string(m.Cause))
		i.Steps = []StepSpec{st}
		s.next(effect(s, i))
		return s.commit()
	}}
}

// endVIF ends a VIF operation whose last step was st. The caller gets the failure, so last_error changes only if something is left to do.
func (s *step) endVIF(st StepSpec, m Done) (Decision, error) {
	n, verb, vif, repeats := s.n, s.n.Intent.Verb, str(st.Args[VIFID]), s.n.Intent.Cleanup
	n.Intent = nil
	if st.Step == StepDetachVIF && m.Err == "" {
		s.d.VIF = &VIFEdit{VIF: vif}
	}
	if repeats { // the failure was reported the first time
		return s.commit()
	}
	failure, cause, undoing := m.Err, m.Cause, st.Args[VIFFailure] != nil
	if undoing {
		failure, cause = str(st.Args[VIFFailure]), Kind(str(st.Args[VIFCause]))
	}
	if failure == "" {
		if st.Args[VIFRepeated] == true {
			s.d.Reply = refuse(verb, n, Exists, "Unable to attach VIF because VIF %s is already attached to node %s.", vif, n.UUID)
		}
		return s.commit()
	}
	action := map[string]string{VerbAttachVIF: "attach", VerbDetachVIF: "detach", VerbUpdateVIF: "update"}[verb]
	text := fmt.Sprintf("Unable to %s VIF %s of node %s: %s.", action, vif, n.UUID, strings.TrimSuffix(failure, "."))
	if verb == VerbUpdateVIF {
		text += " The address and the client-id keep their former values."
	}
	if undoing && m.Err != "" {
		text += fmt.Sprintf(" Neutron may hold a part of the change. The undoing is repeated, unless you attach the VIF again or detach it. It has failed with: %s", m.Err)
		s.fail("conductor", "%s", text)
	} else {
		s.history("conductor", text, true)
	}
	s.d.Reply = refuse(verb, n, cmp.Or(cause, Internal), "%s", text)
	return s.commit()
}
