// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package visits

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

var sensors = Source{Name: "sensors", Interval: 10 * time.Minute}

// diary notes when visits begin.
type diary struct {
	mu    sync.Mutex
	began time.Time
	lines []string
}

func (d *diary) visit(name, controller, network string, takes time.Duration, err error) Visit {
	return Visit{Node: name, Controller: controller, Network: network, Run: func(_ context.Context, t *Turn) {
		_ = t.Read(sensors, func() error {
			d.mu.Lock()
			d.lines = append(d.lines, fmt.Sprint(name, " ", time.Since(d.began)))
			d.mu.Unlock()
			time.Sleep(takes)
			return err
		})
	}}
}

func onFakeClock(t *testing.T, test func(*testing.T, *Scheduler, *diary)) {
	synctest.Test(t, func(t *testing.T) { test(t, &Scheduler{}, &diary{began: time.Now()}) })
}

func TestAControllerHasOneVisitAtATimeAndRests(t *testing.T) { // M4
	onFakeClock(t, func(t *testing.T, s *Scheduler, d *diary) {
		first, second := s.Begin(t.Context(), Limits{Most: 8}), s.Begin(t.Context(), Limits{Most: 8})
		urgent := s.Begin(t.Context(), Limits{Most: 8, Urgent: true})
		blade := func(name string) Visit { return d.visit(name, "chassis", "", 4*time.Second, nil) }
		first.Go(blade("a1"), blade("a2"))
		time.Sleep(time.Second)
		second.Go(blade("b1"), blade("b2"), d.visit("elsewhere", "server", "", time.Second, nil))
		urgent.Go(blade("urgent"))
		assert.Zero(t, first.Wait()+second.Wait()+urgent.Wait())
		assert.Equal(t, []string{"a1 0s", "elsewhere 1s", "urgent 5s", "a2 10s", "b1 15s", "b2 20s"}, d.lines)
	})
}

func TestAFailingSourceIsReadEverMoreRarely(t *testing.T) { // M4
	onFakeClock(t, func(t *testing.T, s *Scheduler, d *diary) {
		g := s.Begin(t.Context(), Limits{Most: 1})
		rounds := func(count int, password string, err error) (read []string) {
			d.lines, d.began = nil, time.Now()
			for range count {
				v := d.visit("n", "", "", 0, err)
				v.Access = map[string]any{"password": password}
				g.Go(v)
				time.Sleep(sensors.Interval)
				synctest.Wait() // a sleep alone does not order the visit's use of the diary before ours
			}
			return d.lines
		}
		refused := errors.New("refused")
		assert.Equal(t, []string{"n 0s", "n 20m0s", "n 1h0m0s", "n 2h20m0s", "n 5h0m0s", "n 7h40m0s"}, rounds(50, "old", refused))
		assert.Len(t, rounds(3, "new", nil), 3, "a change may be the fix")
		assert.Equal(t, []string{"n 0s", "n 20m0s"}, rounds(3, "new", refused), "a success has ended the series")
		g.Wait()
	})
}

func TestAFailureGivesTheControllerTimeToRestart(t *testing.T) {
	onFakeClock(t, func(t *testing.T, s *Scheduler, d *diary) {
		g := s.Begin(t.Context(), Limits{Most: 2})
		g.Go(d.visit("a", "bmc", "", 0, errors.New("reset")), d.visit("b", "bmc", "", 0, nil))
		g.Wait()
		assert.Equal(t, []string{"a 0s", "b 20s"}, d.lines)
	})
}

func TestADeadRackHoldsFewWorkers(t *testing.T) {
	onFakeClock(t, func(t *testing.T, s *Scheduler, d *diary) {
		ctx, cancel := context.WithTimeout(t.Context(), 9500*time.Millisecond)
		defer cancel()
		var all []Visit
		for i := range 20 { // they come first: they were never read
			all = append(all, d.visit(fmt.Sprint("dead", i), "", "dead", 5*time.Second, errors.New("silent")))
		}
		for i := range 20 {
			all = append(all, d.visit(fmt.Sprint("good", i), "", "good", time.Second, nil))
		}
		g := s.Begin(ctx, Limits{Most: 4})
		g.Go(all...)
		missed := g.Wait()
		assert.Contains(t, fmt.Sprint(d.lines), "good19 ")
		assert.Equal(t, 40-len(d.lines), missed)
		assert.GreaterOrEqual(t, missed, 14)
	})
}

func TestANetworkHasItsShare(t *testing.T) {
	onFakeClock(t, func(t *testing.T, s *Scheduler, d *diary) {
		g := s.Begin(t.Context(), Limits{Most: 8, InNetwork: 1})
		for i, network := range []string{"a", "a", "", ""} {
			g.Go(d.visit(fmt.Sprint(i), "", network, time.Second, nil))
		}
		g.Wait()
		assert.ElementsMatch(t, []string{"0 0s", "1 1s", "2 0s", "3 0s"}, d.lines)
	})
}

func TestFewVisitsThatShareARateFillAGroup(t *testing.T) {
	onFakeClock(t, func(t *testing.T, s *Scheduler, d *diary) {
		g := s.Begin(t.Context(), Limits{Most: 8, SharingRate: 2})
		for i := range 6 {
			v := d.visit(fmt.Sprint(i), "", "", time.Duration(i+1)*time.Second, nil)
			v.SharesRate = i < 3
			g.Go(v)
		}
		g.Wait()
		assert.ElementsMatch(t, []string{"0 0s", "1 0s", "2 1s", "3 2s", "4 2s", "5 2s"}, d.lines)
	})
}

func TestLagCountsTheVisitsThatHaveWaitedTooLong(t *testing.T) {
	onFakeClock(t, func(t *testing.T, s *Scheduler, d *diary) {
		g, other := s.Begin(t.Context(), Limits{Most: 1, LateAfter: time.Minute}), s.Begin(t.Context(), Limits{Most: 1})
		for _, name := range []string{"runs", "waits", "waits too"} {
			g.Go(d.visit(name, "", "a", time.Hour, nil))
			other.Go(d.visit("other "+name, "", "a", time.Hour, nil))
			time.Sleep(45 * time.Second)
		}
		late, longest := s.Lag()
		assert.Equal(t, 1, late)
		assert.Equal(t, 90*time.Second, longest)

		g.Wait()
		other.Wait()
	})
}
