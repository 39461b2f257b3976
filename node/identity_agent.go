// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"net/netip"
	"time"
)

// An agent finds its node by a network card, which may have been moved. So the record also has what agents say about their machine (D1).

// AcceptAgentKey is a key of driver_info that accepts the machine with a StrayAgent.Mark. Unlike AcceptKey, it is stored.
const AcceptAgentKey = "accept_agent_of"

// AgentIdentity is what an agent says about its board. A BMC may spell the same board differently. A zero field is unknown.
type AgentIdentity struct {
	Serial string `json:",omitzero"`
	BMC    string `json:",omitzero"` // the IPv4 address of its BMC
	BMCv6  string `json:",omitzero"`

	Accepted string `json:",omitzero"` // the StrayAgent.Mark under which an operator has accepted it
}

// BMCs returns the addresses of the board's BMC.
func (a AgentIdentity) BMCs() (all []netip.Addr) {
	for _, text := range []string{a.BMC, a.BMCv6} {
		if ip, err := netip.ParseAddr(text); err == nil {
			all = append(all, ip)
		}
	}
	return all
}

// StrayAgent is an agent that has asked for a node's work from another machine, or a boot loader that has asked for its installer.
type StrayAgent struct {
	Serial   string    `json:",omitzero"`
	Mark     string    // stands for that machine in an acceptance
	Holder   string    `json:",omitzero"` // the UUID of the node that has the machine; "" = none has
	InUse    bool      `json:",omitzero"` // that node's data is at stake, so no acceptance counts
	Accepted bool      `json:",omitzero"` // its next report makes the machine the node's own
	Since    time.Time `json:",omitzero"` // when the agent was found running; zero = nothing has booted
}

// StrayAgent returns the last agent of the node, if that was refused and has not been accepted since.
func (n *Node) StrayAgent() *StrayAgent {
	if n.Machine == nil || n.Machine.Stray == nil || n.Machine.Stray.Accepted {
		return nil
	}
	return n.Machine.Stray
}

// StrayError refuses a stray agent.
type StrayError struct {
	Agent StrayAgent
	Text  string
}

func (e *StrayError) Error() string { return e.Text }

// StrayOf returns the agent that an error refuses; nil = it is another error.
func StrayOf(err error) *StrayAgent {
	if refusal, ok := errors.AsType[*StrayError](err); ok {
		return &refusal.Agent
	}
	return nil
}

// AgentSeen is the report of an agent that runs on its node's machine.
type AgentSeen struct {
	AgentIdentity
	Note string // for the history; "" = there is nothing to say
}

// Intrudes returns the UUID of another node whose machine or disk this node's agent or address has reached; "" = there is none.
func (n *Node) Intrudes() string {
	if stray := n.StrayAgent(); stray != nil && stray.Holder != "" {
		return stray.Holder
	}
	if other := n.OtherMachine(); other != nil {
		return other.Holder
	}
	if disk := n.TakenDisk(); disk != nil {
		return disk.Holder
	}
	return ""
}
