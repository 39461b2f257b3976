// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestOnlyConductorsThatWentDuringAnOperationAndStayAwayAreNamed(t *testing.T) {
	var l losses
	began := time.Now()
	n := &node.Node{Paused: &node.Intent{Since: began}}
	self, early, late := node.Owner{Name: "self"}, node.Owner{Name: "early"}, node.Owner{Name: "late"}
	require.False(t, l.note([]node.Owner{self, early, late}, began.Add(-time.Hour)))
	require.True(t, l.note([]node.Owner{self, late}, began.Add(-time.Minute)))
	require.Empty(t, l.during(n))

	require.True(t, l.note([]node.Owner{self}, began.Add(time.Minute)))
	require.Equal(t, []string{"late"}, l.during(n))

	late.Incarnation++
	require.False(t, l.note([]node.Owner{self, late}, began.Add(lossMemory)))
	require.Empty(t, l.at)
}
