// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"time"

	"ferrite/node"
)

// probeTimeout is how long an agent that has missed its deadline may take to answer a poll.
const probeTimeout = time.Minute

// probe polls an agent that has missed its deadline. Only its heartbeats may be lost, and a reboot would interrupt hours of erasing.
func (s *step) probe(p *node.Intent) (node.Decision, error) {
	p.Probed, p.Till = true, s.env.Now.Add(probeTimeout)
	s.look(p)
	return s.commit()
}

// stillRunning handles a poll that finds the step running. The answer is a sign of life.
func (s *step) stillRunning(p *node.Intent) (node.Decision, error) {
	endsDoubt := p.Probed || !p.Unreachable.IsZero() || heardSinceLookup(s.n)
	if !endsDoubt && s.n.Check == s.old.Check {
		return node.Decision{}, nil
	}
	p.Unreachable, p.Sought = time.Time{}, time.Time{}
	endWriteWait(s.n)
	s.wait(p)
	return s.commit()
}

// pollFailed decides whether an agent that did not answer a poll is lost. One failure proves nothing, since the agent may be busy.
// Heartbeats extend the deadline, so an agent that sends them but answers no poll needs a limit of its own.
func (s *step) pollFailed(p *node.Intent, m node.Done) (node.Decision, error) {
	limit, failing := s.patience(p), s.env.Since(p.Unreachable)
	switch {
	case s.n.Maintenance: // an operator may be working on the machine
	case !p.Sought.IsZero() && !m.Deaf: // a restarted agent without a token opens no port
		return s.revive(m.Err)
	case p.Probed:
		return s.revive(s.lastSign(p))
	case limit == 0 || !s.n.LastHeartbeat().After(p.Phased):
	case p.Unreachable.IsZero():
		p.Unreachable = s.env.Now
		return s.commit()
	case failing > limit:
		return s.revive(fmt.Sprintf("it sends heartbeats, but has not reported on its step for %.0f s (%s): check the route from the conductors to the agent", failing.Seconds(), m.Err))
	}
	return node.Decision{}, nil
}
