// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"crypto/subtle"
	"time"

	"ferrite/node"
)

// onLookup gives the token to the first agent that asks after a boot.
func (s *step) onLookup(m node.Lookup) (node.Decision, error) {
	n := s.n
	if !n.ProvisionState.MayLookUp() || n.Installing() { // the heartbeat of a stray agent must not end an installer's wait
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.NotFound, "Resource could not be found.")
	}
	n.Check.NewAgent = n.Check.Caution != node.Trusted // L6
	token := node.Text(n.DriverInternalInfo[node.AgentTokenKey])
	if m.Retry && subtle.ConstantTimeCompare([]byte(token), []byte(m.Token)) == 1 {
		return node.Decision{Reply: node.AgentToken{Token: token}}, nil
	}
	if token != "" {
		s.d.Reply = node.AgentToken{Token: node.Masked}
		if m.Named && node.Text(n.DriverInternalInfo[node.AgentURLKey]) != "" { // the known agent asks for root device hints; a restarted one has no UUID
			return node.Decision{Reply: s.d.Reply}, nil
		}
		return s.sought()
	}
	n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.AgentTokenKey, m.Token)
	s.d.Reply = node.AgentToken{Token: m.Token}
	s.lookedUp()
	return s.commit()
}

// onHeartbeat records the agent and resumes the operation that waited for it.
func (s *step) onHeartbeat(m node.Heartbeat) (node.Decision, error) {
	n, info := s.n, s.n.DriverInternalInfo
	if news, err := m.Check(n, s.env.Now); !news {
		return node.Decision{}, err
	}
	info = node.With(info, node.AgentURLKey, m.Callback)
	info = node.With(info, node.AgentVersionKey, m.Version)
	info = node.With(info, node.AgentHeartbeatKey, s.env.Now.UTC().Format(node.AgentTimeLayout))
	if m.Certificate != "" {
		info = node.With(info, node.AgentCAKey, m.Certificate)
	}
	n.DriverInternalInfo = info
	p := n.Paused
	if p != nil && !heartbeatMayBeOlder(p, s.env.Now) {
		p.Sought = time.Time{}
	}
	if !n.AwaitsHeartbeat() {
		return s.commit()
	}
	if p.Waits == node.WaitTask {
		s.wait(p)
		s.look(p)
		return s.commit()
	}
	if err := s.goOn(); err != nil {
		return node.Decision{}, err
	}
	return s.stepDone(node.Done{})
}
