// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logqueue

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// reader is an output that takes lines only while open is closed.
type reader struct {
	open chan struct{}

	mu    sync.Mutex
	err   error
	lines []string
}

func (r *reader) Write(line []byte) (int, error) {
	<-r.open
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		return 0, r.err
	}
	r.lines = append(r.lines, string(line))
	return len(line), nil
}

func begin() (*reader, *Queue, *slog.Logger) {
	r := &reader{open: make(chan struct{})}
	q := New(r, func(w io.Writer) slog.Handler { return slog.NewTextHandler(w, nil) })
	return r, q, slog.New(q.Handler()).With("name", "c1")
}

func TestALineIsWrittenWhenItsCallReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _, log := begin()
		time.AfterFunc(patience/2, func() { close(r.open) })
		log.Info("audit")
		require.Len(t, r.lines, 1)
		assert.Contains(t, r.lines[0], "msg=audit name=c1")
	})
}

func TestABlockedOutputDelaysOnceAndKeepsRoomForAuditLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, q, log := begin()
		began, large := time.Now(), strings.Repeat("x", mostBytes/16-1000)
		for _, message := range []string{"noise", "audit"} {
			for i := range 10 {
				log.Info(message, "i", i, "text", large)
			}
		}
		assert.Equal(t, patience, time.Since(began))
		assert.Equal(t, Stats{Dropped{Audit: 2, Other: 2}, patience}, q.Stats())
		assert.False(t, q.Flush(time.Second))

		close(r.open)
		require.True(t, q.Flush(time.Second))
		require.Len(t, r.lines, 17)
		for i, line := range r.lines[8:16] {
			assert.Contains(t, line[:100], fmt.Sprint("msg=audit name=c1 i=", i))
		}
		assert.Contains(t, r.lines[16], "audit_lines=2 other_lines=2")
		assert.Zero(t, q.Stats().Delay)
	})
}

func TestLinesForAClosedOutputAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, q, log := begin()
		close(r.open)
		r.err = io.ErrClosedPipe
		log.Info("audit")
		assert.Equal(t, Dropped{Audit: 1}, q.Stats().Dropped)

		r.err = nil
		log.Info("first")
		log.Info("second")
		require.Len(t, r.lines, 3)
		assert.Contains(t, r.lines[1], "audit_lines=1 other_lines=0")
	})
}
