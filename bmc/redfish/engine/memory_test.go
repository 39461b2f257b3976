// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"compress/gzip"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

const logBytes = 4 * smallAnswers

func entry(size int) string { return fmt.Sprintf(`{"Message":%q}`, strings.Repeat("x", size)) }

// logForms send a log of about logBytes in each way.
var logForms = map[string]http.HandlerFunc{
	"with a length": func(w http.ResponseWriter, _ *http.Request) {
		body := `{"Members":[` + entry(logBytes) + `]}`
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
		fmt.Fprint(w, body)
	},
	"in chunks": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"Members":[%s]}`, entry(logBytes)) },
	"compressed": func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		z := gzip.NewWriter(w)
		defer z.Close()
		fmt.Fprintf(z, `{"Members":[%s]}`, entry(logBytes))
	},
	"in small pages": func(w http.ResponseWriter, r *http.Request) {
		next := ""
		if page, _ := strconv.Atoi(r.URL.RawQuery); page < 7 {
			next = fmt.Sprint("?", page+1)
		}
		fmt.Fprintf(w, `{"Members":[%s],"Members@odata.nextLink":%q}`, entry(logBytes/8), next)
	},
}

// readLog returns the bytes of a log's messages, and counts the runs of its reading that have ended.
func readLog(ctx context.Context, c *Client, runs *atomic.Int32) (size int, _ error) {
	err := c.InMemory(ctx, Caller{Large: true, Budget: new(logBytes + smallAnswers)}, func(by Caller) error {
		defer runs.Add(1)
		log, err := c.Collection(ctx, by, systemPath)
		size = 0
		for _, o := range log.Objects("Members") {
			size += len(o.Text("Message"))
		}
		return err
	})
	return size, err
}

func TestLargeAnswersWaitForMemoryAndHoldUpNothingElse(t *testing.T) {
	for name, form := range logForms {
		t.Run(name, func(t *testing.T) {
			e := start(t)
			c := e.Open(newBMC(t, form).place(goodPassword))
			require.True(t, e.memory.bytes.TryAcquire(largeAnswers))

			const readings = 8 // more than the BMC has places
			var runs, ended atomic.Int32
			var all sync.WaitGroup
			for range readings {
				all.Go(func() {
					size, err := readLog(t.Context(), c, &runs)
					if assert.NoError(t, err) {
						assert.Equal(t, logBytes, size)
					}
					ended.Add(1)
				})
			}
			testwait.Until(t, "each has tried once", func() bool { return runs.Load() == readings })
			require.NoError(t, get(t, c, Caller{}), "the way of the power sync and of commands")
			_, err := readLog(t.Context(), e.Open(newBMC(t, func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprintf(w, `{"Members":[%s]}`, entry(smallAnswers/2))
			}).place(goodPassword)), new(atomic.Int32))
			require.NoError(t, err, "a small log")
			assert.Zero(t, ended.Load())

			const room = 3 * logBytes // no two fit together, so none may wait with what it has
			e.memory.bytes.Release(room)
			all.Wait()
			e.memory.bytes.Release(largeAnswers - room)
			assert.True(t, e.memory.bytes.TryAcquire(largeAnswers), "all is given back")
		})
	}
}

func TestAReadingThatFindsMemoryRunsOnce(t *testing.T) {
	for name, form := range logForms {
		var runs atomic.Int32
		_, err := readLog(t.Context(), start(t).Open(newBMC(t, form).place(goodPassword)), &runs)
		require.NoError(t, err, name)
		assert.EqualValues(t, 1, runs.Load(), name)
	}
}

func TestOneReadingLeavesMemoryForOthers(t *testing.T) {
	e := start(t)
	slow := &share{memory: e.memory}
	require.True(t, slow.fits(2*largeAnswers))
	assert.True(t, (&share{memory: e.memory}).fits(maxRegistry))
}

func TestTheWaitForMemoryEndsWithItsContext(t *testing.T) {
	e := start(t)
	c := e.Open(newBMC(t, logForms["in chunks"]).place(goodPassword))
	require.True(t, e.memory.bytes.TryAcquire(largeAnswers))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	err := c.InMemory(ctx, Caller{Budget: new(logBytes)}, func(by Caller) error {
		defer cancel()
		return get(t, c, by)
	})
	require.ErrorIs(t, err, context.Canceled)
	assert.ErrorContains(t, err, "no memory")
}

func TestARequestWaitsBehindOneHealthCheckAtMost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMemory()
		require.True(t, m.bytes.TryAcquire(largeAnswers))
		line := []priority{periodic, periodic, periodic, urgent}
		served := make(chan priority, len(line))
		for _, prio := range line {
			go func() {
				assert.NoError(t, m.await(t.Context(), prio, 1))
				served <- prio
			}()
			time.Sleep(time.Second)
		}
		for _, want := range []priority{periodic, urgent, periodic, periodic} {
			m.bytes.Release(1)
			assert.Equal(t, want, <-served)
			synctest.Wait()
		}
	})
}
