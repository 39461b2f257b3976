// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"strings"

	"ferrite/node"
	"ferrite/node/gate"
)

// stepsDone continues with the next part of a VerbSteps operation, or ends it.
func (s *step) stepsDone(m node.Done) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	failed := cmp.Or(m.Err, m.ReadErr)
	if want := i.Switches(); want != "" {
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
	repeated := n.CleanUp().Has(cmp.Or(serviceOf(i), leftBy(i)))
	if i.Cleanup {
		s.noteLeft(leftBy(i), failed)
		s.putOffEject(m)
	}
	if failed != "" && i.Cleanup { // last_error keeps the flow's failure
		if !repeated { // repetitions would fill the history
			s.history("conductor", fmt.Sprintf("Failed to clean up in phase %q: %s", placeOf(i), node.MaskURLs(failed)), true)
		}
	} else if failed != "" {
		n.Intent = nil
		s.fail("conductor", "Failed on node %s in phase %q: %s", n.UUID, placeOf(i), failed)
		s.d.Reply = &node.Error{Op: i.Verb, Node: n.UUID, Kind: cmp.Or(m.Cause, node.Internal), Text: failed}
		return s.commit()
	}
	if s.nextPart(i) || s.restoreChildren(i) {
		s.next(s.nextStep(i))
		return s.commit()
	}
	n.Intent = nil
	return s.commit()
}

func (s *step) onChangeVIF(m node.ChangeVIF) (node.Decision, error) {
	if err := s.locked(m.MsgName()); err != nil {
		return node.Decision{}, err
	}
	s.begin(node.Intent{Verb: m.Verb, Steps: []node.StepSpec{{Interface: "network", Step: m.Verb, Args: m.Args}}})
	s.d.Wait = true
	return s.commit()
}

// vifOperation is the row of a verb that runs step do, and step undo if that fails; "" = there is nothing to undo.
func vifOperation(acts gate.Acts, do, undo string) operation {
	effect := func(_ *step, i *node.Intent) node.Effect {
		e := node.Effect{Kind: node.RunStep, Phase: "call Neutron", Class: node.Repeat, Step: node.StepSpec{Interface: "network", Step: do, Args: i.Steps[0].Args}}
		if e.Step.Args[node.VIFFailure] != nil {
			e.Phase, e.Step.Step = "undo", undo
		}
		return e
	}
	return operation{acts: acts, effect: effect, through: []string{"network"}, done: func(s *step, m node.Done) (node.Decision, error) {
		i := s.n.Intent
		st := i.Steps[0]
		if m.Err == "" || undo == "" || st.Args[node.VIFFailure] != nil || st.Args[node.VIFRepeated] == true {
			return s.endVIF(effect(s, i).Step, m)
		}
		if i.Verb == node.VerbUpdateVIF {
			s.d.VIF = &node.VIFEdit{VIF: node.Text(st.Args[node.VIFID]), Former: st.Args}
		}
		st.Args = node.With(node.With(st.Args, node.VIFFailure, m.Err), node.VIFCause, string(m.Cause))
		i.Steps = []node.StepSpec{st}
		s.next(effect(s, i))
		return s.commit()
	}}
}

// endVIF ends a VIF operation whose last step was st. The caller gets the failure, so last_error changes only if something is left to do.
func (s *step) endVIF(st node.StepSpec, m node.Done) (node.Decision, error) {
	n, verb, vif, repeats := s.n, s.n.Intent.Verb, node.Text(st.Args[node.VIFID]), s.n.Intent.Cleanup
	n.Intent = nil
	if st.Step == node.StepDetachVIF && m.Err == "" {
		s.d.VIF = &node.VIFEdit{VIF: vif}
	}
	if repeats { // the failure was reported the first time
		return s.commit()
	}
	failure, cause, undoing := m.Err, m.Cause, st.Args[node.VIFFailure] != nil
	if undoing {
		failure, cause = node.Text(st.Args[node.VIFFailure]), node.Kind(node.Text(st.Args[node.VIFCause]))
	}
	if failure == "" {
		if st.Args[node.VIFRepeated] == true {
			s.d.Reply = node.Refuse(verb, n, node.Exists, "Unable to attach VIF because VIF %s is already attached to node %s.", vif, n.UUID)
		}
		return s.commit()
	}
	action := map[string]string{node.VerbAttachVIF: "attach", node.VerbDetachVIF: "detach", node.VerbUpdateVIF: "update"}[verb]
	text := fmt.Sprintf("Unable to %s VIF %s of node %s: %s.", action, vif, n.UUID, strings.TrimSuffix(failure, "."))
	if verb == node.VerbUpdateVIF {
		text += " The address and the client-id keep their former values."
	}
	if undoing && m.Err != "" {
		text += fmt.Sprintf(" Neutron may hold a part of the change. The undoing is repeated, unless you attach the VIF again or detach it. It has failed with: %s", m.Err)
		s.fail("conductor", "%s", text)
	} else {
		s.history("conductor", text, true)
	}
	s.d.Reply = node.Refuse(verb, n, cmp.Or(cause, node.Internal), "%s", text)
	return s.commit()
}
