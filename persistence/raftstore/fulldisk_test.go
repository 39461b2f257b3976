// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/slow"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
)

func TestAFullMemberTakesNoEntriesAndCatchesUpLater(t *testing.T) {
	slow.Test(t, "waits for three members to vote")
	t.Parallel()
	c := newCrowd(t)
	leader := c.join("c1", true)
	c.join("c2", false)
	var free atomic.Uint64
	free.Store(1 << 40)
	cfg := c.config("c3", false)
	raftstore.SetFree(&cfg, &free)
	full, err := raftstore.Open(cfg)
	require.NoError(t, err)
	defer full.Close()
	c.voters("c1", "c2", "c3")

	free.Store(1 << 20)
	c.eventually("it says that it is full", func() bool { return strings.Contains(c.logs.String(), "takes no entries") })
	assert.Contains(t, full.Members.WaitsFor(), "room on the disk")
	rev := c.commit(leader, putSetting("a", "1", 0))
	c.eventually("it is cut off", func() bool { name, _, _ := full.Role(); return name == "" })
	assert.Less(t, full.Applied(), rev)
	require.ErrorIs(t, full.SetCursor(t.Context(), "nats", 1, 0), persistence.ErrDiskLow)

	free.Store(1 << 40)
	c.eventually("it catches up", func() bool { return full.Applied() >= rev })
	c.commit(full, putSetting("a", "2", rev))
}
