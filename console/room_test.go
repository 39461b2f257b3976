// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"log/slog"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/console/stream"
	"ferrite/node"
)

func TestRecordingsGiveWayInOrder(t *testing.T) {
	const size = 20 << 20 // more than roomSlack, and only one fits into keptBytes
	var shortage int64
	s, err := New(Config{
		Settings: Settings{LogMax: "1GB"}, Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler),
		Node:     func(uuid string) (*node.Node, bool) { return nil, uuid != "deleted" },
		DiskFull: func() bool { return false },
		Shortage: func() int64 { return shortage },
	})
	require.NoError(t, err)

	files := &s.recorder.files
	files.nodeLimit = size
	left := func() []string { return slices.Sorted(maps.Keys(files.parts)) }
	for uuid, hours := range map[string]int{"deleted": 0, "new": 1, "old": 2, "oldest": 3} {
		s.recorder.add(uuid, stream.Record{Time: time.Now().Add(-time.Duration(hours) * time.Hour), Data: []byte("x")})
		s.recorder.flush()
		p := files.parts[uuid][0]
		files.grow(p, size-p.size)
	}

	_, spare := s.Spare()
	assert.EqualValues(t, 3*size, spare)

	s.GiveWay(1)
	assert.Equal(t, []string{"new", "old", "oldest"}, left())
	assert.NoDirExists(t, s.cfg.Dir+"/deleted")

	shortage = 1
	s.recorder.flush()
	assert.Equal(t, []string{"new", "old"}, left())

	s.GiveWay(1 << 40)
	assert.Equal(t, []string{"new"}, left())

	files.parts["new"][0].start = time.Now().Add(-keptAge)
	s.recorder.flush()
	assert.Empty(t, left())
}
