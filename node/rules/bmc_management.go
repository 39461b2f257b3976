// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
	"ferrite/node/gate"
)

// managementOperation is the row of such a verb.
func managementOperation(acts gate.Acts, effect func(args map[string]any) node.Effect, done func(*step, node.Effect, node.Done) (node.Decision, error)) operation {
	return operation{
		acts: acts, phase: "set", through: []string{"management"}, login: true,
		effect: func(_ *step, i *node.Intent) node.Effect {
			e := effect(i.Steps[0].Args)
			e.Phase, e.Class = i.Phase, node.Repeat
			return e
		},
		done: func(s *step, m node.Done) (node.Decision, error) { return done(s, effect(s.n.Intent.Steps[0].Args), m) },
	}
}

// beginManagement opens such an operation. The intent holds the arguments as those of a single step, because the store seals
// secrets there (L3), and an image's URL can be one.
func (s *step) beginManagement(verb string, args map[string]any) (node.Decision, error) {
	if !s.d.Wait { // clients read the result from last_error, so an older error must go
		s.n.LastError = ""
	}
	s.begin(node.Intent{Verb: verb, Steps: []node.StepSpec{{Interface: "management", Step: verb, Args: args}}})
	return s.commit()
}

// management is what the node's management driver can do.
func (s *step) management() node.Skills { return s.env.Facts.Drivers.Of(s.n, "management") }

// recordSetting keeps a setting in driver_internal_info[group][key] for a driver without a machine, so that the setting survives a
// restart or a takeover. A nil value removes it.
func (s *step) recordSetting(group, key string, value any) {
	if !s.management().Pretends {
		return
	}
	all, _ := s.n.DriverInternalInfo[group].(map[string]any)
	all = node.Without(all, key)
	if value != nil {
		all = node.With(all, key, value)
	}
	s.n.DriverInternalInfo = node.Without(s.n.DriverInternalInfo, group)
	if len(all) > 0 {
		s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, group, all)
	}
}
