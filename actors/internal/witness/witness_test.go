// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package witness

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/node"
)

type silent struct{ bmc.Identifier }

func (silent) ReadIdentity(context.Context, *node.Node) (node.Identity, error) {
	return node.Identity{}, context.DeadlineExceeded
}

func TestAnUnreadIdentityKeepsACommandBackWithoutAVerdict(t *testing.T) { // I1
	w := New(Config{Driver: func(*node.Node, string) *bmc.Driver { return &bmc.Driver{Identifier: silent{}} }})
	err := w.Reconsider(t.Context(), &node.Node{})
	require.ErrorIs(t, err, bmc.ErrOtherMachine)
	assert.Contains(t, err.Error(), "may have another machine")
	assert.Contains(t, err.Error(), context.DeadlineExceeded.Error())
}
