// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"slices"
)

// StepKey is the interface and the name of a step.
type StepKey [2]string

// Key returns what identifies the step in a list.
func (st StepSpec) Key() StepKey { return StepKey{st.Interface, st.Step} }

// IndexSteps returns the position at which each step first occurs.
func IndexSteps(steps []StepSpec) map[StepKey]int {
	first := make(map[StepKey]int, len(steps))
	for k, st := range slices.Backward(steps) {
		first[st.Key()] = k
	}
	return first
}

// stepWeight orders steps of the same priority (spec flows.md section 2).
var stepWeight = map[string]int{"network": 8, "vendor": 7, "power": 6, "management": 5, "firmware": 4, "deploy": 3, "bios": 2, "raid": 1}

// InOrder sorts steps as they are to run. Those of our own come last.
func InOrder(steps []StepSpec) []StepSpec {
	slices.SortStableFunc(steps, func(a, b StepSpec) int {
		if own, other := a.Interface == "", b.Interface == ""; own || other {
			return cmp.Compare(btoi(own), btoi(other))
		}
		return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(stepWeight[b.Interface], stepWeight[a.Interface]))
	})
	return steps
}

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}
