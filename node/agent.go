// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"crypto/subtle"
	"time"
)

type (
	// Lookup is an agent's request for its node. Reply: AgentToken.
	Lookup struct {
		Token string // drawn by the conductor for one HTTP request; the first lookup after a boot stores it
		Retry bool   // an earlier attempt of the same HTTP request may have stored Token
	}
	// Heartbeat is a sign of life of an agent (spec agent.md section 3). The reply is nil.
	Heartbeat struct {
		Callback    string // URL of the agent's command API
		Version     string
		Token       string
		Certificate string // PEM, "" = none
	}
	// AgentToken is the token that the agent must present from now on; Masked if it was already issued.
	AgentToken struct{ Token string }
)

// MsgName names the message.
func (Lookup) MsgName() string    { return "Lookup" }
func (Heartbeat) MsgName() string { return "Heartbeat" }

// Manner marks the request as lock-free: agents never wait for the node lock.
func (Lookup) Manner() Manner    { return Manner{Free: true, Told: []any{"action", "lookup"}} }
func (Heartbeat) Manner() Manner { return Manner{Free: true, Told: []any{"action", "heartbeat"}} }

// Keys of driver_internal_info about the agent, as in Ironic.
const (
	agentToken     = "agent_secret_token"
	agentURL       = "agent_url"
	agentVersion   = "agent_version"
	agentCA        = "agent_verify_ca"
	agentHeartbeat = "agent_last_heartbeat"
	agentTime      = "2006-01-02T15:04:05.000000"
)

// MayLookUp reports whether an agent may look up a node in this state.
func (s State) MayLookUp() bool { return fsm[s].Lookup }

// apply gives the token to the first agent that asks after a boot.
func (m Lookup) apply(s *step) (Decision, error) {
	n := s.n
	if !n.ProvisionState.MayLookUp() {
		return Decision{}, refuse(m.MsgName(), n, NotFound, "Resource could not be found.")
	}
	token := str(n.DriverInternalInfo[agentToken])
	if m.Retry && subtle.ConstantTimeCompare([]byte(token), []byte(m.Token)) == 1 {
		return Decision{Reply: AgentToken{token}}, nil
	}
	if token != "" {
		s.d.Reply = AgentToken{Masked}
		return s.sought()
	}
	n.DriverInternalInfo = With(n.DriverInternalInfo, agentToken, m.Token)
	s.d.Reply = AgentToken{m.Token}
	s.lookedUp()
	return s.commit()
}

// apply records the agent and resumes the operation that waited for it.
func (m Heartbeat) apply(s *step) (Decision, error) {
	op, n := m.MsgName(), s.n
	info := n.DriverInternalInfo
	token, _ := info[agentToken].(string)
	if token == "" || subtle.ConstantTimeCompare([]byte(token), []byte(m.Token)) != 1 {
		return Decision{}, refuse(op, n, Invalid, "Invalid or missing agent token received.")
	}
	for _, k := range []struct{ key, now, what string }{{agentURL, m.Callback, "callback_url"}, {agentCA, m.Certificate, "agent_verify_ca"}} {
		if was, _ := info[k.key].(string); was != "" && was != k.now {
			return Decision{}, refuse(op, n, Invalid, "Detected change in ramdisk provided %q: wanted the one of its first heartbeat since the machine was booted.", k.what)
		}
	}
	if !n.ProvisionState.MayLookUp() {
		return Decision{}, nil
	}
	known := info[agentURL] == any(m.Callback)
	last, _ := time.Parse(agentTime, str(info[agentHeartbeat]))
	info = With(info, agentURL, m.Callback)
	info = With(info, agentVersion, m.Version)
	info = With(info, agentHeartbeat, s.env.Now.UTC().Format(agentTime))
	if m.Certificate != "" {
		info = With(info, agentCA, m.Certificate)
	}
	n.DriverInternalInfo = info
	p := n.Paused
	if p != nil {
		p.Sought = time.Time{}
	}
	if n.Maintenance || n.Intent != nil || p == nil || n.ProvisionState.flow().inventory || p.Waits == WaitPerson || p.Waits == WaitFile || p.Waits == WaitTime && seconds(p.Steps[0].Args) > 0 {
		if known && s.env.Now.Sub(last) < heartbeatKept {
			return Decision{}, nil // the stored heartbeat time is recent enough
		}
		return s.commit()
	}
	if p.Waits == WaitTask {
		s.wait(p)
		s.look(p)
		return s.commit()
	}
	if err := s.goOn(); err != nil {
		return Decision{}, err
	}
	return s.stepDone(Done{})
}

// heartbeatKept is how long the stored heartbeat time goes without an update when nothing else has changed.
const heartbeatKept = 5 * time.Minute

func str(v any) string { s, _ := v.(string); return s }
