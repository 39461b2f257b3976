// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package promises

import (
	"errors"
	"fmt"

	"ferrite/node"
)

// verb returns what an operation is about; for a release, that of the operation which it ends.
func verb(i *node.Intent) string {
	if i.Released != nil {
		return i.Released.Verb
	}
	return i.Verb
}

// checkIntent wants an operation to have its owner, its target and its effect, and an idle node to have none of them.
func checkIntent(s *Step) error {
	n, i := s.Node, s.Node.Intent
	if i == nil {
		return checkIdle(s)
	}
	var target node.PowerState
	if verb(i) == node.VerbPower {
		target = i.Target.Final()
	}
	switch {
	case n.Paused != nil && n.Paused.ID == i.ID:
		return errors.New("S8: an operation runs and waits at once")
	case i.Owner != n.Owner || n.Reservation() == "":
		return fmt.Errorf("S8: the intent is of %+v, and the node of %+v", i.Owner, n.Owner)
	case n.TargetPowerState != target:
		return fmt.Errorf("S8: operation %q shows the target %q", i.Verb, n.TargetPowerState)
	}
	switch s.Msg.(type) {
	case node.Lookup, node.Heartbeat, node.InstallerSign, node.BootProgress, node.MachineSeen: // they leave the running phase alone
		return nil
	case node.ContinueInspection, node.KeepOff, node.RestorePower: // so may these, which need no lock
		if was := s.Old.Intent; was != nil && was.ID == i.ID && was.Count == i.Count {
			return nil
		}
	}
	if len(s.Effects) != 1 {
		return fmt.Errorf("S8: phase %q has %d effects", i.Phase, len(s.Effects))
	}
	e := s.Effects[0]
	ofPhase := e.Op == i.ID && e.Count == i.Count && e.Phase == i.Phase
	switch {
	case !ofPhase || e.Class != i.Class:
		return fmt.Errorf("S8: phase %q asks for the effect of %q", i.Phase, e.Phase)
	case e.Kind == node.RunStep && e.Step.Agent && n.DriverInternalInfo["agent_url"] == nil:
		return fmt.Errorf("S8: phase %q is an in-band step without an agent", i.Phase)
	default:
		return nil
	}
}

func checkIdle(s *Step) error {
	n, p := s.Node, s.Node.Paused
	for _, e := range s.Effects {
		ofPause := p != nil && e.Op == p.ID && e.Count == p.Count
		if !ofPause || node.Commands(e) {
			return fmt.Errorf("S8: the node is idle, and asks for %q", e.Kind)
		}
	}
	switch {
	case n.Reservation() != "" || n.TargetPowerState != "":
		return fmt.Errorf("S8: the node is idle, and has the target %q", n.TargetPowerState)
	case n.ProvisionState.Unstable() && p == nil:
		return fmt.Errorf("S8: the node is idle in state %q", n.ProvisionState)
	default:
		return nil
	}
}

// checkTakeover wants a new owner to claim an open operation, to wait for the former owner's permits, and to send nothing twice.
func checkTakeover(s *Step) error {
	_, activated := s.Msg.(node.Activated)
	was, is, self := s.Old.Intent, s.Node.Intent, s.Env.Self.Incarnation
	foreign := was != nil && was.Owner.Incarnation != self
	if !activated || !foreign || is == nil {
		return nil
	}
	if is.Owner.Incarnation != self {
		return errors.New("S4: an open intent is not claimed")
	}
	for _, e := range s.Effects {
		sends := node.Commands(e) || e.Kind == node.HoldOff
		fenced := is.ID != was.ID && s.Node.Fenced != 0 // another operation gets no permit before the fence has ended
		if sends && !fenced && e.Hold <= s.Env.Policy.Valid {
			return fmt.Errorf("S11: phase %q does not wait for the former owner's permit", e.Phase)
		}
		if e.EndsEarly && (s.Node.Fenced == 0 || e.Want != was.Target) {
			return fmt.Errorf("S11: phase %q may end while the former owner can still undo it", e.Phase)
		}
		if e.Class == node.Once {
			return fmt.Errorf("S12: phase %q is sent again", e.Phase)
		}
	}
	return nil
}

// checkRelease wants a release to claim the operation and wait for its permits.
func checkRelease(s *Step) error {
	was, is := s.Old.Intent, s.Node.Intent
	if _, release := s.Msg.(node.Release); !release || was == nil {
		return nil
	}
	claimed := is != nil && is.ID != was.ID && s.Node.Owner.Epoch == s.Old.Owner.Epoch+1
	if !claimed {
		return errors.New("S13: an operation is released without a claim")
	}
	for _, e := range s.Effects {
		if e.Kind != node.HoldOff || e.Hold <= s.Env.Policy.Valid {
			return errors.New("S13: a release does not wait for the earlier permits")
		}
	}
	return nil
}

// checkNotices wants exactly one end or error after each start, and an open start exactly as long as the work goes on.
func (l *Ledger) checkNotices(s *Step) error {
	for _, x := range s.Notices {
		var err error
		switch x.Action {
		case "power_set":
			err = follow(&l.powerOpen, x)
		case "provision_set":
			err = follow(&l.flowOpen, x)
		}
		if err != nil {
			return err
		}
	}
	n, i := s.Node, s.Node.Intent
	if i != nil && i.Released == nil && len(s.Effects) > 0 {
		// A new owner does not repeat an installer's power-on. The outcome of its empty effect must end the notice.
		passedOver := l.switching && s.Effects[0].Kind == node.None && i.Switches() == node.PowerOn
		l.switching = s.Effects[0].Kind == node.DrivePower || passedOver
	}
	switches := i != nil && (verb(i) == node.VerbPower || l.switching)
	switch {
	case l.powerOpen != switches:
		return fmt.Errorf("N1: power_set is open: %v, and the machine is being switched: %v", l.powerOpen, switches)
	case l.flowOpen != n.ProvisionState.Unstable():
		return fmt.Errorf("N1: provision_set is open: %v, in state %q", l.flowOpen, n.ProvisionState)
	default:
		return nil
	}
}

func follow(open *bool, x node.Notice) error {
	switch x.Status {
	case node.Start:
		if *open {
			return fmt.Errorf("N1: %s starts twice", x.Action)
		}
		*open = true
	case node.End, node.Failure:
		if !*open && !OnHold(x.PrevState) { // entering a hold was the end
			return fmt.Errorf("N1: %s.%s comes without a start", x.Action, x.Status)
		}
		*open = false
	default:
		if x.Action == "power_set" {
			return fmt.Errorf("N1: power_set has the status %s", x.Status)
		}
	}
	return nil
}
