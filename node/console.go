// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Phases of a console operation (spec console.md sections 2 and 3).
const (
	consoleStart   = "start"   // the user enables the console
	consoleStop    = "stop"    // the user disables the console
	consoleRestore = "restore" // it was enabled before this conductor owned the node (N4)
)

// ConsoleSession is a key of driver_internal_info. Its value changes each time a graphical console is enabled, which voids earlier URLs.
const ConsoleSession = "console_session"

// apply is PUT states/console. The response confirms the intent; the console starts or stops a moment later.
func (m SetConsole) apply(s *step) (Decision, error) {
	op, n := m.MsgName(), s.n
	if !s.env.Facts.Drivers.Serves(n, "console") {
		return s.d, refuse(op, n, Unsupported, "Driver %s does not support console (disabled or not implemented): its console interface is %q.", n.Driver, n.Interfaces["console"])
	}
	if n.ConsoleEnabled == m.Enabled && (m.Enabled || !n.ConsoleWanted) {
		return Decision{}, nil
	}
	if x := s.env.Facts; m.Enabled && x.SerialLine && x.PowerInvalid != "" && !x.Drivers.Of(n, "console").Pretends { // both use one BMC
		return s.d, refuse(op, n, Invalid, "%s", x.PowerInvalid)
	}
	if why := s.env.Facts.ConsoleInvalid; m.Enabled && why != "" {
		return s.d, refuse(op, n, Invalid, "%s", why)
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
	s.notice(Notice{Action: "console_set", Status: Start, Node: s.snap()})
	phase := consoleStop
	if m.Enabled {
		phase = consoleStart
		if s.env.Facts.Drivers.Of(n, "console").Graphical {
			n.DriverInternalInfo = With(n.DriverInternalInfo, ConsoleSession, s.env.ID)
		}
	}
	s.begin(Intent{Verb: VerbConsole, Phase: phase})
	return s.commit()
}

func consoleEffect(_ *step, i *Intent) Effect {
	return Effect{Kind: SwitchConsole, Phase: i.Phase, Class: Repeat, On: i.Phase != consoleStop}
}

// ConsoleLost reports whether a console is wanted but was not started by self.
func (d Drivers) ConsoleLost(n *Node, self Owner) bool {
	return n.ConsoleWanted && d.Serves(n, "console") && (!n.ConsoleEnabled || n.Owner.Incarnation != self.Incarnation)
}

// wantConsole restores what the user wanted, whatever the provision state (N4): the claim and console_restore.start are one entry.
func (s *step) wantConsole() (Decision, error) {
	if s.env.Facts.SerialLine || !s.env.Facts.Drivers.ConsoleLost(s.n, s.env.Self) || s.env.Policy.Off(s.n, "console") != "" {
		return Decision{}, nil
	}
	s.notice(Notice{Action: "console_restore", Status: Start, Node: s.snap()})
	s.begin(Intent{Verb: VerbConsole, Phase: consoleRestore})
	return s.commit()
}

// consoleDone ends a console operation.
func (s *step) consoleDone(m Done) (Decision, error) {
	n, phase := s.n, s.n.Intent.Phase
	n.Intent = nil
	action, on := "console_set", phase != consoleStop
	if phase == consoleRestore {
		action = "console_restore"
	}
	switch {
	case m.Err == "":
		n.ConsoleEnabled = on
		s.clearConsoleError()
		if phase != consoleRestore { // a restore must not clear an unrelated error
			n.LastError = ""
		}
		s.notice(Notice{Action: action, Status: End})
	case phase == consoleRestore && s.env.Facts.SerialLine:
		s.lineFailed(m)
	case phase == consoleRestore: // the console stays wanted: the owner retries with backoff
		n.ConsoleEnabled = false
		s.fail("takeover", "Failed to restore the console of node %s on conductor %s: %s", n.UUID, s.env.Self.Name, m.Err)
		s.notice(Notice{Action: action, Status: Failure})
	default:
		n.ConsoleWanted = n.ConsoleEnabled
		verb := "enabling"
		if !on {
			verb = "disabling"
		}
		s.fail("console", "Error %s the console on node %s. Reason: %s", verb, n.UUID, m.Err)
		s.notice(Notice{Action: action, Status: Failure})
	}
	return s.commit()
}
