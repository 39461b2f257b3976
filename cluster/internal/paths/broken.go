// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package paths

import "fmt"

// Port is a channel between members, by the setting that has its address.
type Port string

// The ports.
const (
	Gossip   Port = "gossip_listen"
	Log      Port = "raft_listen"
	Requests Port = "remote_listen"
	NATS     Port = "nats_routes_listen"
)

// Ports lists them all.
var Ports = []Port{Gossip, Log, Requests, NATS}

// Broken is a path on which probes get no answer.
type Broken struct {
	From, To string
	Port     Port
	Address  string // of that port at To

	Diverted bool   // Requests: they take the log's port instead
	Through  string // the member that passes them on; "" = none is needed
	Unseen   bool   // Gossip: To leads the log, but is not in the View of From
}

// String describes the path to an operator.
func (b Broken) String() string {
	return fmt.Sprintf("%s gets no answer from %s at %s (%s), so %s: check the network, and that this port is open on both hosts",
		b.From, b.To, b.Address, b.Port, b.consequence())
}

func (b Broken) consequence() string {
	switch {
	case b.Unseen:
		return "it is not ready, and refuses changes"
	case b.Port == Gossip:
		return "they watch each other through other conductors or the log's port"
	case b.Port == Log:
		return "one may lose the log when the other leads"
	case b.Port == NATS:
		return "subscribers may miss notifications"
	case !b.Diverted:
		return "it refuses changes of the nodes of " + b.To
	case b.Through == "":
		return "requests take the log's port"
	default:
		return "requests go through " + b.Through
	}
}
