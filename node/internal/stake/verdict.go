// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import "ferrite/node"

// Row is a row of the decision table.
type Row uint8

// The rows.
const (
	Unconfirmed Row = iota // nothing identifies the machine or disk
	Own                    // it is the node's own
	Taken                  // it is another node's
	Repair                 // it is nobody's, and replaces a part of the node's machine
	Unknown                // it is on no record, and somebody may be using it
)

// Verdict says whose machine or disk has been seen.
type Verdict struct {
	Row    Row
	Holder *node.Node // Taken: the node that has it
	Why    Reason     // Repair of a machine: what shows that
}
