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

// Handling marks the request as lock-free: agents never wait for the node lock.
func (Lookup) Handling() Handling {
	return Handling{Free: true, Told: []any{"action", "lookup"}}
}

// Handling is that of Lookup.
func (Heartbeat) Handling() Handling {
	return Handling{Free: true, Told: []any{"action", "heartbeat"}}
}

// Keys of driver_internal_info about the agent, as in Ironic.
const (
	AgentTokenKey     = "agent_secret_token"
	AgentURLKey       = "agent_url"
	AgentVersionKey   = "agent_version"
	AgentCAKey        = "agent_verify_ca"
	AgentHeartbeatKey = "agent_last_heartbeat"
	AgentTimeLayout   = "2006-01-02T15:04:05.000000"
)

// MayLookUp reports whether an agent may look up a node in this state.
func (s State) MayLookUp() bool { return s.Row().Lookup }

// heartbeatKept is how long the stored heartbeat time goes without an update when nothing else has changed. No deadline depends on it.
const heartbeatKept = 30 * time.Minute

// Check authenticates a heartbeat and reports whether it changes the node. One that does not needs no owner: any fresh replica can
// answer it.
func (m Heartbeat) Check(n *Node, now time.Time) (news bool, _ error) {
	op, info := m.MsgName(), n.DriverInternalInfo
	token := Text(info[AgentTokenKey])
	if token == "" || subtle.ConstantTimeCompare([]byte(token), []byte(m.Token)) != 1 {
		return false, Refuse(op, n, Invalid, "Invalid or missing agent token received.")
	}
	for _, k := range []struct{ key, now, what string }{{AgentURLKey, m.Callback, "callback_url"}, {AgentCAKey, m.Certificate, "agent_verify_ca"}} {
		if was := Text(info[k.key]); was != "" && was != k.now {
			return false, Refuse(op, n, Invalid, "Detected change in ramdisk provided %q: wanted the one of its first heartbeat since the machine was booted.", k.what)
		}
	}
	if !n.ProvisionState.MayLookUp() && n.Paused == nil { // a held node allows no lookup, but its agent lives
		return false, nil
	}
	sought := n.Paused != nil && !n.Paused.Sought.IsZero()
	return n.AwaitsHeartbeat() || sought || Text(info[AgentURLKey]) != m.Callback || now.Sub(n.LastHeartbeat()) >= heartbeatKept, nil
}

// LastHeartbeat returns the stored time of the agent's heartbeat; zero = there is none.
func (n *Node) LastHeartbeat() time.Time {
	at, _ := time.Parse(AgentTimeLayout, Text(n.DriverInternalInfo[AgentHeartbeatKey]))
	return at
}

// AwaitsHeartbeat reports whether a heartbeat resumes or polls the node's operation.
func (n *Node) AwaitsHeartbeat() bool {
	p := n.Paused
	switch {
	case n.Intent != nil || p == nil || p.Waits.ForInstaller():
		return false
	case n.ProvisionState.Flow().Inventory: // see awaitsFirstHeartbeat
		return p.Inventoried && p.Waits == WaitAgent
	case n.Maintenance && !p.Stop:
		return false
	}
	return p.Waits != WaitPerson && p.Waits != WaitFile && (p.Waits != WaitTime || WaitOf(p.Steps[0].Args) <= 0)
}

// Text returns a JSON value if it is a string, and otherwise "".
func Text(v any) string { s, _ := v.(string); return s }
