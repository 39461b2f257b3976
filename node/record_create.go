// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"
)

// RefusedNotices are the notices of a refused API operation (N1): start and error, both with the node as it was wanted.
func RefusedNotices(at time.Time, action string, n *Node) []Notice {
	return []Notice{
		{Object: "node", Action: action, Status: Start, API: true, At: at, Node: n},
		{Object: "node", Action: action, Status: Failure, API: true, At: at, Node: n},
	}
}

// Unstored turns the notices of an API operation that the store refused (a taken name, MAC address, instance) into
// start and error. The error shows the object as the start did: it was never stored, so it has no time of creation or of
// change (spec notifications.md section 2).
func Unstored(notices []Notice) []Notice {
	var out []Notice
	var start Notice
	for _, x := range notices {
		switch {
		case !x.API:
			continue
		case x.Status == Start:
			start = x
		case x.Status == End && start.Object == x.Object && start.Action == x.Action:
			x.Node, x.Other, x.Status = start.Node, start.Other, Failure
		case x.Status == End:
			x.Status = Failure
		}
		out = append(out, x)
	}
	return out
}
