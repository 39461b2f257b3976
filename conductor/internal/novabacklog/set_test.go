// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package novabacklog

import (
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/clusterversion"
	"ferrite/node"
	"ferrite/persistence/memory"
)

func TestANodeWaitsUntilItsLastChangeIsSent(t *testing.T) {
	ctx, version := t.Context(), clusterversion.V4
	s := Set{Store: memory.New(memory.Options{}), Version: func() clusterversion.Version { return version }}
	defer s.Store.Close()
	require.Error(t, s.Add(ctx, []string{"a"}), "a leader of 0.6.0 would not send it")

	version = clusterversion.V5
	require.NoError(t, s.Add(ctx, []string{"a", "b", "a"}))
	require.ErrorIs(t, s.Take(ctx, 9, func([]*node.Node) error { return io.EOF }), io.EOF)
	assert.Equal(t, 2, s.Len())

	require.NoError(t, s.Take(ctx, 9, func([]*node.Node) error { return s.Add(ctx, []string{"a"}) }))
	assert.Equal(t, 1, s.Len(), "it has changed again during the request")
	assert.False(t, s.Empty())

	require.NoError(t, s.Take(ctx, 9, func([]*node.Node) error { return nil }))
	assert.True(t, s.Empty())
}
