// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"

	"ferrite/node"
)

// AgentProber asks whether the agent in a node's record still runs. It changes nothing.
type AgentProber interface {
	AgentAnswers(ctx context.Context, n *node.Node) bool
}
