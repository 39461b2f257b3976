// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/internal/belief"
	"ferrite/node/protection"
)

// keepCopies runs in every commit of an existing node. It remembers what the phase that ends may have left at the BMC, and
// lets the next command outlast the copies of its opposite (S27).
func (s *step) keepCopies() {
	was := s.old.Intent
	if state := switchesTo(was); state != "" && !samePhase(was, s.n.Intent) {
		s.noteCopies(was, state)
	}
	belief.ForgetCopies(&s.env, s.n)

	for k := range s.d.Effects {
		if e := &s.d.Effects[k]; e.Kind == node.DrivePower {
			e.Late, e.Outlast = belief.HoldTime(&s.env), s.outlast(e.Act.Final())
			e.EndsEarly = e.EndsEarly && e.Outlast == 0
			if e.Act.Final() == node.PowerOn {
				e.Pressed = e.Outlast - s.copyLeft(node.PowerOff)
			}
		}
	}
}

// noteCopies records what a phase that has switched the machine towards a state leaves behind.
func (s *step) noteCopies(was *node.Intent, state node.PowerState) {
	done, answered := s.msg.(node.Done)
	if done.Pressed || !answered && s.env.Facts.Pressed {
		belief.PressRemains(&s.env, s.n, s.lingers(was, state))
	} else {
		belief.CopyRemains(&s.env, s.n, state, s.lingers(was, state))
	}
	if answered && state == node.PowerOn && hasSwitched(done) {
		belief.PressOver(s.n)
	}
}

func hasSwitched(done node.Done) bool {
	return cmp.Or(done.Err, done.ReadErr) == "" && !done.Already && !done.NotBegun
}

// switchesTo returns the state to which the current phase of an operation switches its machine; "" = none. The operation may be nil.
func switchesTo(i *node.Intent) node.PowerState {
	switch {
	case i == nil, preparesPower(i):
		return ""
	case switchesOff(i):
		return node.PowerOff
	case !i.IsPowerAction():
		return i.Switches()
	case i.Phase == phaseOn:
		return node.PowerOn
	default:
		return ""
	}
}

// packetLife is the longest time for which a resent packet is remembered.
const packetLife = 10 * time.Second

// lingers returns for how long a command of the phase that ends may still land.
func (s *step) lingers(was *node.Intent, state node.PowerState) time.Duration {
	whole := belief.HoldTime(&s.env)
	done, answered := s.msg.(node.Done)
	stillWaited := state == node.PowerOn && belief.CopyLeft(&s.env, s.old, node.PowerOff) > s.env.Policy.Valid
	if !answered && stillWaited && s.mine(was.Owner) { // it has sent nothing, and its permits end before that wait
		return 0
	}
	if !answered && awaitsShutdown(was) && s.mine(was.Owner) { // its command was sent at the beginning of the phase
		return min(whole, whole+s.env.Policy.ChangeTimeout-s.env.Since(was.Phased))
	}
	if !answered { // a takeover or a release
		resumes := slices.ContainsFunc(s.d.Effects, func(e node.Effect) bool { return e.Again })
		mayHaveRepeated := s.env.Since(was.Phased) >= s.env.Policy.ChangeTimeout/2
		if resumes && !mayHaveRepeated { // the effect counts the one command of the former owner
			return 0
		}
		return whole
	}

	// An earlier command that the BMC has held may have done it, and this one be held in its place. A resent packet says nothing of
	// the kind about the BMC, and keeps its own end.
	earlierWasHeld := belief.CopyTill(s.old, state).Sub(was.Phased) > min(packetLife, whole/4)
	if hasSwitched(done) && earlierWasHeld {
		return whole
	}
	return done.Lingers
}

// outlast returns Effect.Outlast for a command towards a state.
func (s *step) outlast(state node.PowerState) time.Duration {
	i := s.n.Intent
	request, _ := s.msg.(node.SetPower)
	switch {
	case state == node.PowerOn:
		return max(s.copyLeft(node.PowerOff), belief.PressLeft(&s.env, s.n))
	case state != node.PowerOff, i.IsPowerAction() && i.Target.IsReboot(): // a late start only ends the reboot
		return 0
	case request.For != "": // its parent is about to take its power away, and must not wait
		return 0
	default:
		return s.copyLeft(node.PowerOn)
	}
}

// copyLeft returns for how long a command may still land on the machine, also one of its parent or of another of its nodes.
func (s *step) copyLeft(state node.PowerState) time.Duration {
	left := belief.CopyLeft(&s.env, s.n, state)
	if kin := s.env.Facts.Kin; kin != nil {
		for _, other := range protection.Switchers(kin, s.n) {
			left = max(left, belief.CopyLeft(&s.env, other, state))
			if state == node.PowerOff {
				left = max(left, belief.PressLeft(&s.env, other))
			}
		}
	}
	return left
}
