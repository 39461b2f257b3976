// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"time"

	"ferrite/node"
)

const (
	// soughtFor is how long an agent may take from its lookup to its first heartbeat.
	soughtFor = time.Minute
	// heartbeatDelay is how long a heartbeat may be on its way.
	heartbeatDelay = 30 * time.Second
	// mostRevived is how often in one operation a lost agent is booted again.
	mostRevived = 3
)

// sought handles a second lookup. A restarted agent gets no token and stays silent. But anybody can send a lookup, so it proves
// nothing by itself: the conductor polls the known agent or waits for its first heartbeat.
func (s *step) sought() (node.Decision, error) {
	i := s.n.Intent
	if i == nil {
		i = s.n.Paused
	}
	if i == nil || !i.Agent {
		return node.Decision{Reply: s.d.Reply}, nil
	}
	needsNoAgent := i.Waits == node.WaitPerson || i.Waits == node.WaitFile || s.n.ProvisionState.Flow().Inventory
	if needsNoAgent || !i.Sought.IsZero() {
		return node.Decision{Reply: s.d.Reply}, nil
	}
	i.Sought = s.env.Now
	if s.n.Intent == nil {
		s.wait(i)
		s.look(i)
	}
	return s.commit()
}

// heartbeatMayBeOlder reports whether a heartbeat that arrives now may have been sent before the second lookup, by an agent that has
// since ended in its step. It then does not refute a restart, and the poll that follows decides.
func heartbeatMayBeOlder(i *node.Intent, now time.Time) bool {
	return i.InBand() && now.Sub(i.Sought) < heartbeatDelay
}

// heardSinceLookup reports whether a heartbeat has followed the second lookup of a paused operation. Together with an answered poll,
// it refutes a restart.
func heardSinceLookup(n *node.Node) bool {
	return !n.Paused.Sought.IsZero() && !n.LastHeartbeat().Before(n.Paused.Sought)
}

// revive reboots the machine into a lost agent. A repeatable step runs again; an operator decides about any other (S12).
func (s *step) revive(why string) (node.Decision, error) {
	if s.n.Intent == nil {
		if err := s.goOn(); err != nil {
			return node.Decision{}, err
		}
	}
	i := s.n.Intent
	st, waited := i.Steps[0], i.Waits
	i.Waits, i.Task, i.Sought = "", "", time.Time{}
	if first, rest := s.bmcWork().StepsBeforeRevival(i); first != nil {
		s.startSteps(i, slices.Concat(first, []node.StepSpec{{Step: node.StepBoot}}, refreshed(rest)))
		s.history(s.n.ProvisionState.Flow().History, fmt.Sprintf("the agent is booted again when the BMC has finished: %s", why), true)
		return s.proceed()
	}
	if i.Stop {
		return s.failFlow("", "%s was aborted, and its agent was lost in step %s.%s: %s.", s.n.ProvisionState.Flow().Title, st.Interface, st.Step, why)
	}
	if i.Revived++; i.Revived > mostRevived {
		return s.failFlow("", "Failed to %s node %s: its agent was lost %d times: %s.", i.Verb, s.n.UUID, i.Revived, why)
	}
	rest := i.Steps
	if waited == node.WaitAgent { // the step is a boot, or ends with one: repeat the boot
		rest = rest[1:]
	}
	s.bootAgentBefore(i, rest)
	mayHaveRun := waited != node.WaitAgent && st.Agent
	if mayHaveRun && !s.repeats(st) && s.holds() {
		return s.askAbout(st, why)
	}
	s.history(s.n.ProvisionState.Flow().History, fmt.Sprintf("the agent is booted again: %s", why), true)
	return s.proceed()
}

// bootAgentBefore continues an operation with a boot of the agent, and then with steps.
func (s *step) bootAgentBefore(i *node.Intent, steps []node.StepSpec) {
	s.startSteps(i, append([]node.StepSpec{{Step: node.StepBoot}}, refreshed(steps)...))
}

// repeats reports whether a step may run twice, according to its driver or, for the agent's steps, the operator.
func (s *step) repeats(st node.StepSpec) bool {
	bySetting := st.Agent && slices.Contains(s.env.Policy.RepeatableSteps, st.Interface+"."+st.Step)
	return bySetting || driverRepeats(s.env.Facts.Drivers, s.n, st)
}

// keepAgent brings the agent back after a power step, or an operator during a hold, has ended it. A reboot or power_on between in-band
// steps boots the ramdisk directly: the system on the disk must not run in the middle of a cleaning.
func (s *step) keepAgent(i *node.Intent) {
	p, open := i.CurrentPart()
	if !i.Agent || !open {
		return
	}
	st, heard := i.Steps[0], node.Text(s.n.DriverInternalInfo[node.AgentURLKey]) != ""
	next := slices.IndexFunc(i.Steps, func(st node.StepSpec) bool { return st.NeedsAgent() || st.BootsAgent() })
	if next < 0 && s.env.Facts.Wiring.OwnPorts && st.SwitchesPower() { // nor in the agent's network after the last in-band step
		next = slices.IndexFunc(i.Steps, func(st node.StepSpec) bool { return st.Is("", node.StepBack) || st.Is("", node.StepEnd) })
	}
	agentNeededLater := next > 0 && !st.Reboot
	beginsReboot := st.Step == "reboot" && p.Power == node.PowerOff
	startsWithoutAgent := st.Step == "power_on" && !heard
	switch {
	case next < 0 || i.Steps[next].BootsAgent() || st.OnChildren:
	case next == 0 && !heard && p.Runs():
		s.bootAgentBefore(i, i.Steps)
	case agentNeededLater && (beginsReboot || startsWithoutAgent):
		st.Reboot = true
		s.startSteps(i, append([]node.StepSpec{st}, i.Steps[1:]...))
	case agentNeededLater && st.Step == "power_on" && s.env.Facts.Wiring.OwnPorts:
		// The agent runs, so there is nothing to do. If the record is wrong, a power-on would start the disk in our network (H4).
		i.Plan.Parts = nil
	}
}
