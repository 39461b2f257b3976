// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"time"

	"ferrite/node"
)

// wait restarts the deadline of a pause after a sign of life.
func (s *step) wait(i *node.Intent) {
	i.Probed = false
	if i.Waits == node.WaitPerson { // a hold lasts until an operator has decided, also after an abort
		i.Till = time.Time{}
		return
	}
	if i.Stop && !i.Till.IsZero() { // an abort must end, even if the agent says "running" for ever
		return
	}
	i.Till = time.Time{}
	if i.Waits.ForInstaller() {
		i.Till = s.installerDeadline(i)
	} else if limit := s.patience(i); limit > 0 {
		i.Till = s.env.Now.Add(limit)
	} else if i.Stop {
		i.Till = s.env.Now.Add(abortTimeout)
	}
}

// patience is how long the current phase may go without a sign of life; 0 = no limit.
func (s *step) patience(i *node.Intent) time.Duration {
	n, p := s.n, &s.env.Policy
	limit := callbackTimeout(p, n.ProvisionState)
	switch {
	case n.ProvisionState.Flow().Inventory && !i.Agent: // inspect_wait_timeout is about the agent; a BMC limits its own task
		return 0
	case i.Waits == node.WaitTask, i.Waits == node.WaitTime && node.WaitOf(i.Steps[0].Args) <= 0:
		return limit
	case i.Waits != node.WaitAgent:
		return 0
	case i.Inventoried:
		return firstHeartbeatWait
	case !i.Sought.IsZero() && i.Media: // the token is on the CD, so this is the usual lookup, after which the agent may wait for its disks
		return min(leastAgentStart, cmp.Or(limit, leastAgentStart))
	case !i.Sought.IsZero():
		return soughtFor
	case s.retriesBoot(i):
		return p.BootRetry
	case i.Seen.Stage == node.BootRamdisk && n.AgentStart > 0 && !n.ProvisionState.Flow().Inventory: // collectors may run benchmarks first
		return min(limit, max(leastAgentStart, agentStartFactor*n.AgentStart))
	default:
		return limit
	}
}

// retriesBoot reports whether a machine that does not come up is switched off and on. A boot that writes firmware takes its time.
func (s *step) retriesBoot(i *node.Intent) bool {
	return s.env.Policy.BootRetry > 0 && i.Revived < mostRevived && !i.UnderWay().Kept
}

// waited checks a paused operation: a late one is retried or fails, and a new owner polls its step.
// A new owner also restarts the deadline: another clock has set it, and heartbeats were lost while no conductor ran.
func (s *step) waited(p *node.Intent) (node.Decision, error) {
	n, late := s.n, p.Late(s.env.Now)
	awaitsHeartbeat := p.Inventoried && p.Waits == node.WaitAgent
	switch {
	case !late && s.mine(n.Owner):
		return node.Decision{}, nil
	case late && s.lateByClockStep(*p):
		p.Till = time.Time{}
		return s.waitAgain(p)
	case late && awaitsHeartbeat && s.mine(n.Owner):
		return s.agentNeverHeard()
	case !late, (n.Maintenance || !s.mine(n.Owner)) && !p.Stop: // in maintenance heartbeats start no work, so the agent is not to blame
		return s.waitAgain(p)
	case p.Stop:
		return s.failFlow("", "%s was aborted: step %s.%s did not end in time, and may still be running.", n.ProvisionState.Flow().Title, p.UnderWay().Interface, p.UnderWay().Step)
	case p.Waits == node.WaitInstallerEnd:
		return s.woken(node.Done{})
	case p.Probed:
		return s.revive(s.lastSign(p))
	case p.InBand():
		return s.probe(p)
	case !p.Sought.IsZero() && !p.OnBMC(): // no boot may interrupt the BMC's work
		return s.revive("a second lookup got no token, and no heartbeat followed: the agent has restarted, or another machine has the same MAC address")
	case p.Waits == node.WaitAgent && s.retriesBoot(p):
		return s.revive("it was not heard " + s.env.Policy.BootRetry.String() + " after the machine was switched on")
	}
	n.AgentStart = 0 // the next attempt gets the full time
	return s.failFlow("", "Timeout reached while waiting for %s (phase %q) since %s: %s.%s",
		p.Waits, placeOf(p), p.Phased.UTC().Format(time.RFC3339), s.lastSign(p), lostConductorHint(n, s.env.Facts.LostConductors))
}

// waitAgain gives a paused operation its full time, and polls its step.
func (s *step) waitAgain(p *node.Intent) (node.Decision, error) {
	p.Unreachable = time.Time{}
	s.wait(p)
	s.look(p)
	return s.commit()
}

// lateByClockStep reports whether a missed deadline may have been set before a step of the clock. The record does not say when it was set,
// but one that is set after the step cannot pass until a whole wait later.
func (s *step) lateByClockStep(p node.Intent) bool {
	p.Till = time.Time{}
	s.wait(&p)
	return p.Till.After(s.env.Now) && s.env.Facts.SteppedWithin(p.Till.Sub(s.env.Now))
}
