// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"context"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/test/safety/internal/advice"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// technician changes the hardware of a pair, and puts its records right afterwards. The machines' users go on meanwhile.
type technician struct {
	*Crowd
	pair    *world.Pair
	users   []*user
	since   epoch
	inOrder bool
	advised bool             // it has followed Ferrite's advice in this epoch
	read    map[*user]bool   // its BMC has been read at the right address in this epoch
	stops   map[*user]string // at the last look
}

// epoch changes with anything that may put the records out of order.
type epoch struct {
	changes int64
	rewinds int
	mixed   bool
}

const tendEvery = 2 * time.Second

// Repair changes hardware until ctx ends, and keeps the records in order until later ends.
func (c *Crowd) Repair(ctx, later context.Context, pairs []*world.Pair) {
	var working sync.WaitGroup
	for i, p := range pairs {
		if p.Unattended {
			continue
		}
		t := &technician{Crowd: c, pair: p, read: map[*user]bool{}, stops: map[*user]string{}}
		for _, m := range p.Machines {
			t.users = append(t.users, c.users[m.Index])
		}
		working.Go(func() {
			t.work(ctx, world.Stream(c.cfg.Seed, 't', i))
			t.tendUntil(later, timeline.Never, func() bool { return false })
		})
	}
	working.Wait()
}

func (t *technician) work(ctx context.Context, rnd *rand.Rand) {
	for {
		t.tendUntil(ctx, time.Minute, func() bool { return t.inOrder })
		t.tendUntil(ctx, world.Between(rnd, time.Second, 40*time.Second), func() bool { return false })
		if ctx.Err() != nil {
			return
		}
		var repaired *user
		t.pair.Change(ctx, rand.New(rand.NewPCG(rnd.Uint64(), 0)), func(m *world.Machine) {
			repaired = t.Crowd.users[m.Index]
			repaired.beginMaintenance(errand{})
		})
		if repaired != nil {
			repaired.endMaintenance()
		}
	}
}

func (t *technician) tendUntil(ctx context.Context, most time.Duration, done func() bool) {
	for began := time.Now(); time.Since(began) < most && ctxtime.Sleep(ctx, tendEvery); {
		t.tend()
		if done() {
			return
		}
	}
}

func (t *technician) epoch() epoch {
	return epoch{t.pair.Changes(), t.cfg.Log.Rewinds(), t.cfg.Log.Mixed()}
}

// tend makes one try at all that is left to do.
func (t *technician) tend() {
	if now := t.epoch(); now != t.since {
		t.since, t.inOrder = now, false
		t.advised = false
		clear(t.read)
	}
	t.inOrder = t.all(t.isFree) && t.inOrder
	if t.followAdvice() {
		return
	}
	if t.inOrder || !t.all(t.correct) || !t.all(t.confirm) {
		return
	}
	if t.epoch() == t.since {
		t.inOrder = true
		t.pair.Note(timeline.InOrder{})
	}
}

// followAdvice runs the commands that the pair's stops print, before anybody has checked them. It reports whether there were any.
func (t *technician) followAdvice() bool {
	if t.advised {
		return false
	}
	for _, u := range t.users {
		for _, fix := range advice.Addresses(t.stops[u]) {
			t.advised = true
			clear(t.read)
			r := timeline.Request{Text: "as advised, set the address of " + fix.Node + " to " + fix.Address, Intent: timeline.Readdresses}
			u.ask(r, func() result { return u.run("node", "set", fix.Node, "bmc="+fix.Address) })
		}
		if advice.Accepts(t.stops[u]) {
			t.advised = true
			u.accept()
		}
	}
	return t.advised
}

// all does something for each machine, and reports whether it has succeeded for all.
func (t *technician) all(do func(*user) bool) bool {
	ok := true
	for _, u := range t.users {
		ok = do(u) && ok
	}
	return ok
}

// isFree reports whether the node is known not to be stopped, and records a stop that is new.
func (t *technician) isFree(u *user) bool {
	reason, err := u.stop()
	if err != nil {
		return false
	}
	if reason != "" && t.stops[u] == "" {
		t.cfg.Log.Add(u.Index, timeline.Stopped{Text: reason})
	}
	t.stops[u] = reason
	return reason == ""
}

// confirm has the BMC read, since nothing else does that in maintenance, and accepts the node's own machine by its serial number.
func (t *technician) confirm(u *user) bool {
	if !t.read[u] {
		t.read[u] = u.ask(timeline.Request{Text: "refresh the inventory"}, func() result {
			return u.send(http.MethodPost, "/v1/x/nodes/"+u.UUID()+"/hardware/refresh", nil)
		})
	}
	if t.isFree(u) {
		return t.read[u]
	}
	if t.stops[u] != "" {
		t.read[u] = false
		u.accept()
	}
	return false
}
