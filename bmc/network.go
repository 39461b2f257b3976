// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"

	"ferrite/node/inventory"
)

// NetworkDescriber is the StepRunner of a network driver that knows the addresses of a node's VIFs.
type NetworkDescriber interface {
	// InstanceNetwork returns them as OpenStack's network_data; nil = there are none. It only reads, within a time limit of its own.
	InstanceNetwork(ctx context.Context, r inventory.Records) (map[string]any, error)
}
