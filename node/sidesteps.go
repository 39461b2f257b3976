// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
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
		s.history("conductor", fmt.Sprintf("Failed to clean up in phase %q: %s", i.Phase, MaskURLs(failed)), true)
	} else if failed != "" {
		n.Intent = nil
		s.fail("conductor", "Failed on node %s in phase %q: %s", n.UUID, i.Phase, failed)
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
