// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Ticket names the record of one node in a bulk job, at one revision. The commit of a request that carries the ticket
// also rewrites that record, on the condition that it still has this revision. A ticket is therefore good for one commit (J1).
type Ticket struct {
	ID  string
	Rev Rev
}
