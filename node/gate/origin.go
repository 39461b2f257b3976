// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gate

// Origin says where work comes from. A row of the table has a set of them.
type Origin uint16

// The origins of requests. The gate is asked before a request is committed.
const (
	Operator Origin = 1 << iota // a client of the API
	Job
	Relative  // the operation of a parent or a child
	Installer // the machine asks for the installer of its flow

	// The origins of commands. The gate is asked again before each is sent.

	Accepted  // a request that has passed the gate
	Resumed   // such a request after a takeover; it may have been carried out long ago
	Flow      // a step of a flow
	CleanUp   // what follows a failed flow
	PowerSync // the gate is also asked before the sync decides to switch
	Finishing // the rest of something that must not be left half done, such as the power-on of a reboot (S9)
)

// Requests are the origins of what somebody asks of a node.
const Requests = Operator | Job | Relative

// Relation says how the node that has a protection is related to the node that is asked.
type Relation uint8

// The relations. A row of the table has a set of them.
const (
	Own       Relation = 1 << iota
	Child              // it has its power from the machine, perhaps through other children
	Second             // it has the same machine, which the node that is asked takes for free
	Peer               // it has the same machine, and the node that is asked knows of its use too
	Neighbour          // it has another machine of the same BMC
	Parent             // the machine has its power from it, perhaps through other parents
)
