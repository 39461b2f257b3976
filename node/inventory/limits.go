// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"fmt"

	"ferrite/node"
)

const (
	// MaxPerNode is how many ports a node may have, and likewise port groups, volume connectors and volume targets.
	MaxPerNode = 4096
	// maxLoop is the number of items in the loop of an inspection rule, and as many as one request can hold.
	maxLoop = 1 << 16
	// maxLoopValues bounds the items of a loop times the values in its arguments, which are expanded for each item.
	maxLoopValues = 1 << 24
)

// CheckCount refuses an addition after which a node would have count resources of a kind, if those are too many.
func CheckCount(object, nodeUUID string, count int) error {
	if count <= MaxPerNode {
		return nil
	}
	return no(node.Invalid, "Node %s would have %d resources of type %s: wanted at most %d. Delete those that it does not need.", nodeUUID, count, object, MaxPerNode)
}

// checkLoop refuses a loop that would keep its node busy for too long.
func checkLoop(loop []any, args any) error {
	if len(loop) > maxLoop {
		return fmt.Errorf("loop: it has %d items, wanted at most %d: split it into several operations", len(loop), maxLoop)
	}
	if n := countValues(args); len(loop)*n > maxLoopValues {
		return fmt.Errorf("loop: %d items times %d values in args is more than %d: shorten one of them", len(loop), n, maxLoopValues)
	}
	return nil
}

func countValues(v any) int {
	n := 1
	switch v := v.(type) {
	case []any:
		for _, x := range v {
			n += countValues(x)
		}
	case map[string]any:
		for _, x := range v {
			n += countValues(x)
		}
	}
	return n
}
