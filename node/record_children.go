// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"strings"
)

// Fed reports whether a node gets its power from its parent.
func (n *Node) Fed() bool {
	return n.ParentNode != "" && !strings.EqualFold(fmt.Sprint(n.DriverInfo["has_dedicated_power_supply"]), "true") // clients send text, too
}

// RunChildStep runs a step of the parent's flow on a child, under an intent of the child's own. The reply (nil) comes when it has ended.
type RunChildStep struct {
	Parent string // UUID
	Step   StepSpec
}

// MsgName names the message.
func (RunChildStep) MsgName() string { return "RunChildStep" }

// ParentDeleted clears parent_node if it still names Parent. The child's own conductor sends it. The reply is nil.
type ParentDeleted struct{ Parent string }

// MsgName names the message.
func (ParentDeleted) MsgName() string { return "ParentDeleted" }
