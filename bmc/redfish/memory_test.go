// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc/redfish/resource"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// fillMemory reads a large log until the budget is used up, and keeps it so for a time.
func (r *rig) fillMemory(span time.Duration) {
	for range 2 { // one reading gets half
		go query(r.t.Context(), r.driver, r.n, "fill", func(m *machine) (any, error) {
			entries := must(m.logs().Hardware()).Link("Entries")
			m.by.Large, m.by.Budget = true, new(1<<30)
			return nil, m.inMemory(func(charged resource.Reader) error {
				for range 17 {
					must(charged.AllPages(entries))
				}
				time.Sleep(span)
				return nil
			})
		})
	}
	time.Sleep(time.Second)
}

func TestRequestsAndHealthChecksShareOneBudgetOfMemory(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newRig(t, "lenovo")
		ok(t, r.bmc.SetFault(simredfish.LogLarge))
		r.fillMemory(maxCallTime + time.Minute) // the wait does not count against a call's time

		var ended atomic.Int32
		var all sync.WaitGroup
		all.Go(func() {
			events, err := r.Events(t.Context(), r.n, 5)
			if assert.NoError(t, err) {
				assert.Len(t, events.All, 5)
			}
			ended.Add(1)
		})
		all.Go(func() {
			news, err := r.News(t.Context(), r.n, health.Position{})
			if assert.NoError(t, err) {
				assert.GreaterOrEqual(t, news.Position.Count, 1000)
				assert.NotEmpty(t, news.Position.Stamp)
			}
			ended.Add(1)
		})
		time.Sleep(time.Minute)
		synctest.Wait()
		assert.Zero(t, ended.Load())
		assert.Equal(t, reading{state: node.PowerOff}, poll(r.handle()))
		all.Wait()
	})
}
