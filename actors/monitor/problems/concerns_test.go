// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

func TestASoundMachineTakesLittleMemory(t *testing.T) {
	require.Nil(t, concernsOf(&node.Node{ProvisionState: node.Active, PowerState: node.PowerOn}, nil, false))
	require.Nil(t, concernsIn(health.Record{}))
	require.LessOrEqual(t, reflect.TypeFor[machine]().Size(), uintptr(632), "with its header, it fits the size class of 640 bytes")
}
