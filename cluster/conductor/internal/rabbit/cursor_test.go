// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence"
	"ferrite/persistence/memory"
)

func TestTheCursorLastsFromTheFirstSenderToTheLast(t *testing.T) { // N5
	s := memory.New(memory.Options{})
	defer s.Close()

	commitTwo := func() {
		event := persistence.Event{Subject: "a", Body: []byte("{}")}
		_, err := s.Commit(t.Context(), persistence.Tx{Events: []persistence.Event{event, event}})
		require.NoError(t, err)
	}
	leave := func(conductor string) {
		require.NoError(t, Leave(t.Context(), s, func(name string) bool { return name == conductor }))
	}
	waiting := func() int {
		events, _ := s.Unsent(Cursor, time.Now())
		return events
	}

	leave("c1")
	assert.Zero(t, s.Stats().Commits, "a site without RabbitMQ stores nothing for it")
	require.NoError(t, s.SetCursor(t.Context(), "nats", 0, 0))

	for range 2 {
		commitTwo()
		require.NoError(t, Enter(t.Context(), s, "c1"))
		assert.Zero(t, waiting(), "a new cursor begins at the present")

		commitTwo()
		require.NoError(t, s.SetCursor(t.Context(), "nats", s.Applied(), 1))
		require.NoError(t, Enter(t.Context(), s, "c1"))
		require.NoError(t, Enter(t.Context(), s, "c2"))
		leave("c1")
		leave("c3")
		assert.Equal(t, 2, waiting())

		leave("c2")
		assert.Zero(t, s.Stats().OutboxDepth)
	}
}
