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
		Named bool   // the caller knows the node's UUID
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
	if !n.ProvisionState.MayLookUp() || n.Installing() { // the heartbeat of a stray agent must not end an installer's wait
		return Decision{}, refuse(m.MsgName(), n, NotFound, "Resource could not be found.")
	}
	n.Check.NewAgent = n.Check.Caution != Trusted // L6
	token := str(n.DriverInternalInfo[agentToken])
	if m.Retry && subtle.ConstantTimeCompare([]byte(token), []byte(m.Token)) == 1 {
		return Decision{Reply: AgentToken{token}}, nil
	}
	if token != "" {
		s.d.Reply = AgentToken{Masked}
		if m.Named && str(n.DriverInternalInfo[agentURL]) != "" { // the known agent asks for root device hints; a restarted one has no UUID
			return Decision{Reply: s.d.Reply}, nil
		}
		return s.sought()
	}
	n.DriverInternalInfo = With(n.DriverInternalInfo, agentToken, m.Token)
	s.d.Reply = AgentToken{m.Token}
	s.lookedUp()
	return s.commit()
}

// heartbeatKept is how long the stored heartbeat time goes without an update when nothing else has changed. No deadline depends on it.
const heartbeatKept = 30 * time.Minute

// Check authenticates a heartbeat and reports whether it changes the node. One that does not needs no owner: any fresh replica can
// answer it.
func (m Heartbeat) Check(n *Node, now time.Time) (news bool, _ error) {
	op, info := m.MsgName(), n.DriverInternalInfo
	token := str(info[agentToken])
	if token == "" || subtle.ConstantTimeCompare([]byte(token), []byte(m.Token)) != 1 {
		return false, refuse(op, n, Invalid, "Invalid or missing agent token received.")
	}
	for _, k := range []struct{ key, now, what string }{{agentURL, m.Callback, "callback_url"}, {agentCA, m.Certificate, "agent_verify_ca"}} {
		if was := str(info[k.key]); was != "" && was != k.now {
			return false, refuse(op, n, Invalid, "Detected change in ramdisk provided %q: wanted the one of its first heartbeat since the machine was booted.", k.what)
		}
	}
	if !n.ProvisionState.MayLookUp() && n.Paused == nil { // a held node allows no lookup, but its agent lives
		return false, nil
	}
	sought := n.Paused != nil && !n.Paused.Sought.IsZero()
	return n.awaitsHeartbeat() || sought || str(info[agentURL]) != m.Callback || now.Sub(n.lastHeartbeat()) >= heartbeatKept, nil
}

// lastHeartbeat returns the stored time of the agent's heartbeat; zero = there is none.
func (n *Node) lastHeartbeat() time.Time {
	at, _ := time.Parse(agentTime, str(n.DriverInternalInfo[agentHeartbeat]))
	return at
}

// awaitsHeartbeat reports whether a heartbeat resumes or polls the node's operation.
func (n *Node) awaitsHeartbeat() bool {
	p := n.Paused
	switch {
	case n.Intent != nil || p == nil || p.Waits.forInstaller():
		return false
	case n.ProvisionState.flow().inventory: // see awaitsFirstHeartbeat
		return p.Inventoried && p.Waits == WaitAgent
	case n.Maintenance && !p.Stop:
		return false
	}
	return p.Waits != WaitPerson && p.Waits != WaitFile && (p.Waits != WaitTime || seconds(p.Steps[0].Args) <= 0)
}

// apply records the agent and resumes the operation that waited for it.
func (m Heartbeat) apply(s *step) (Decision, error) {
	n, info := s.n, s.n.DriverInternalInfo
	if news, err := m.Check(n, s.env.Now); !news {
		return Decision{}, err
	}
	info = With(info, agentURL, m.Callback)
	info = With(info, agentVersion, m.Version)
	info = With(info, agentHeartbeat, s.env.Now.UTC().Format(agentTime))
	if m.Certificate != "" {
		info = With(info, agentCA, m.Certificate)
	}
	n.DriverInternalInfo = info
	p := n.Paused
	if p != nil && !p.heartbeatMayBeOlder(s.env.Now) {
		p.Sought = time.Time{}
	}
	if !n.awaitsHeartbeat() {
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

func str(v any) string { s, _ := v.(string); return s }
