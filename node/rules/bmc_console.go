// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
)

// onSetConsole handles PUT states/console. The response confirms the intent; the console starts or stops a moment later.
func (s *step) onSetConsole(m node.SetConsole) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	if !s.env.Facts.Drivers.Serves(n, "console") {
		return s.d, node.Refuse(op, n, node.Unsupported, "Driver %s does not support console (disabled or not implemented): its console interface is %q. %s",
			n.Driver, n.Interfaces["console"], s.env.Policy.Types.ConsoleAdvice(n))
	}
	if n.ConsoleEnabled == m.Enabled && (m.Enabled || !n.ConsoleWanted) {
		return node.Decision{}, nil
	}
	x := &s.env.Facts
	usesPowersBMC := x.SerialLine && !x.Drivers.Of(n, "console").Pretends
	if m.Enabled && usesPowersBMC && x.PowerInvalid != "" {
		return s.d, node.Refuse(op, n, node.Invalid, "%s", x.PowerInvalid)
	}
	if why := s.env.Facts.ConsoleInvalid; m.Enabled && why != "" {
		return s.d, node.Refuse(op, n, node.Invalid, "%s", why)
	}
	if err := s.locked(op); err != nil {
		return s.d, err
	}
	n.LastError, n.ConsoleError = "", ""
	if n.ConsoleEnabled == m.Enabled { // it could not be restored, and is no longer wanted
		n.ConsoleWanted = m.Enabled
		return s.commit()
	}
	n.ConsoleWanted = m.Enabled
	s.notice(node.Notice{Action: "console_set", Status: node.Start, Node: s.snap()})
	phase := node.ConsoleStop
	if m.Enabled {
		phase = node.ConsoleStart
		if s.env.Facts.Drivers.Of(n, "console").Graphical {
			n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.ConsoleSession, s.env.ID)
		}
	}
	s.begin(node.Intent{Verb: node.VerbConsole, Phase: phase})
	return s.commit()
}

func consoleEffect(_ *step, i *node.Intent) node.Effect {
	return node.Effect{Kind: node.SwitchConsole, Phase: i.Phase, Class: node.Repeat, On: i.Phase != node.ConsoleStop}
}

// wantConsole restores what the user wanted, whatever the provision state (N4): the claim and console_restore.start are one entry.
func (s *step) wantConsole() (node.Decision, error) {
	if s.env.Facts.SerialLine || !s.env.Facts.Drivers.ConsoleLost(s.n, s.env.Self) || s.env.Policy.Off(s.n, "console") != "" {
		return node.Decision{}, nil
	}
	s.notice(node.Notice{Action: "console_restore", Status: node.Start, Node: s.snap()})
	s.begin(node.Intent{Verb: node.VerbConsole, Phase: node.ConsoleRestore})
	return s.commit()
}

// consoleDone ends a console operation.
func (s *step) consoleDone(m node.Done) (node.Decision, error) {
	n, phase := s.n, s.n.Intent.Phase
	n.Intent = nil
	action, on := "console_set", phase != node.ConsoleStop
	if phase == node.ConsoleRestore {
		action = "console_restore"
	}
	switch {
	case m.Err == "":
		n.ConsoleEnabled = on
		s.clearConsoleError()
		if phase != node.ConsoleRestore { // a restore must not clear an unrelated error
			n.LastError = ""
		}
		s.notice(node.Notice{Action: action, Status: node.End})
	case phase == node.ConsoleRestore && s.env.Facts.SerialLine:
		s.lineFailed(m)
	case phase == node.ConsoleRestore: // the console stays wanted: the owner retries with backoff
		n.ConsoleEnabled = false
		s.fail("takeover", "Failed to restore the console of node %s on conductor %s: %s", n.UUID, s.env.Self.Name, m.Err)
		s.notice(node.Notice{Action: action, Status: node.Failure})
	default:
		n.ConsoleWanted = n.ConsoleEnabled
		verb := "enabling"
		if !on {
			verb = "disabling"
		}
		s.fail("console", "Error %s the console on node %s. Reason: %s", verb, n.UUID, m.Err)
		s.notice(node.Notice{Action: action, Status: node.Failure})
	}
	return s.commit()
}
