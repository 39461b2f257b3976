// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"ferrite/cluster"
	"ferrite/node/inventory/health"
)

// site is three conductors on the fake clock. They read their nodes every five seconds, and allow no retry.
// A node's name begins with the letter of its subnet.
type site struct {
	watchers map[string]*Watcher
	nodes    []string

	mu      sync.Mutex // guards the fields below
	members []cluster.Member
	paused  int // how many of the last members the View lacks
	cut     func(conductor, uuid string) bool
	fault   func(conductor string) health.Contact // of a cut path that answers pings; nil = it does not
	logins  int
	silent  map[string][]string        // by conductor
	failed  map[string]bool            // the nodes that went into maintenance
	missed  map[string]map[string]bool // what each conductor has told its sweep
	counted []string                   // the nodes whose refusals were stored
	moves   int
	pings   int
}

func nothing(_, _ string) bool    { return false }
func everything(_, _ string) bool { return true }
func allOfC1(c, _ string) bool    { return c == "c1" }

func onSite(t *testing.T, nodes int, test func(*testing.T, *site)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &site{watchers: map[string]*Watcher{}, cut: nothing, failed: map[string]bool{}}
		s.missed = map[string]map[string]bool{}
		for i := range nodes {
			s.nodes = append(s.nodes, fmt.Sprintf("%c%d", 'a'+i%4, i))
		}
		s.members = []cluster.Member{{Name: "c1"}, {Name: "c2"}, {Name: "c3"}}

		for i, name := range s.view().Names() {
			w := &Watcher{}
			s.watchers[name] = w
			go func() { _ = w.Run(t.Context(), s.config(i, name)) }()
		}
		time.Sleep(time.Second / 2) // the test acts between the watchers' beats
		test(t, s)
	})
}

func locked[T any](s *site, read func() T) T {
	s.mu.Lock()
	defer s.mu.Unlock()
	return read()
}

func (s *site) change(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

func (s *site) config(i int, name string) Config {
	return Config{
		Gossip: gossip{s, i}, View: s.view, Reader: s.reader(name), Logger: slog.New(slog.DiscardHandler),
		Call: func(ctx context.Context, peer string, body []byte) ([]byte, error) {
			return s.watchers[peer].Serve(s.reader(peer), nil)(ctx, body), nil
		},
		Failure: func(uuid string) health.Contact {
			if locked(s, func() bool { return slices.Contains(s.silent[name], uuid) }) {
				return health.Silent
			}
			return health.Untried
		},
		Owned:   func() int { return s.inSync(name) },
		Needed:  func() bool { return false },
		Name:    strings.ToUpper,
		Refused: func(uuid string) { s.change(func() { s.counted = append(s.counted, uuid) }) },
		Missed:  func(nodes map[string]bool) { s.change(func() { s.missed[name] = nodes }) },
	}
}

type gossip struct {
	*site
	index int
}

func (g gossip) Self() cluster.Member {
	return locked(g.site, func() cluster.Member { return g.members[g.index] })
}

func (g gossip) Update(change func(*cluster.Member)) error {
	g.change(func() {
		change(&g.members[g.index])
		g.moves++
	})
	return nil
}

func (s *site) view() *cluster.View {
	return locked(s, func() *cluster.View { return cluster.NewView(0, s.members[:len(s.members)-s.paused]) })
}

func (s *site) nodesOf(name string) []string {
	v := s.view()
	return slices.DeleteFunc(slices.Clone(s.nodes), func(uuid string) bool {
		owner, _ := v.Owner(uuid, "")
		return owner.Name != name
	})
}

// inSync counts a conductor's nodes, except for those that it cannot read and has put into maintenance.
func (s *site) inSync(name string) int {
	own := s.nodesOf(name)
	return locked(s, func() int {
		return len(slices.DeleteFunc(own, func(uuid string) bool { return s.failed[uuid] && slices.Contains(s.silent[name], uuid) }))
	})
}

func (s *site) reader(from string) Reader {
	ping := func(ctx context.Context, uuid string) error {
		s.change(func() { s.pings++ })
		if locked(s, func() bool { return s.fault == nil && s.cut(from, uuid) }) {
			<-ctx.Done()
		}
		return ctx.Err()
	}
	read := func(_ context.Context, uuid string) health.Contact {
		return locked(s, func() health.Contact {
			s.logins++
			if s.fault != nil && s.cut(from, uuid) {
				return s.fault(from)
			}
			return health.Answers
		})
	}
	return Reader{ping, read}
}

// failWith makes the cut paths answer pings, and fail readings.
func (s *site) failWith(cause health.Contact) {
	s.change(func() { s.fault = func(string) health.Contact { return cause } })
}

// pass lets time go by while the given paths are cut.
func (s *site) pass(d time.Duration, cut func(conductor, uuid string) bool) {
	const interval = 5 * time.Second
	for range d / interval {
		silent := map[string][]string{}
		for name, w := range s.watchers {
			silent[name] = slices.DeleteFunc(s.nodesOf(name), func(uuid string) bool { return !cut(name, uuid) })
			for _, uuid := range silent[name] {
				if !w.Excused(uuid, uuid[:1], true) {
					s.change(func() { s.failed[uuid] = true })
				}
			}
		}
		s.change(func() {
			s.cut = cut
			s.silent = silent
		})
		time.Sleep(interval)
	}
}

// outcome is what has happened so far.
type outcome struct {
	draining, named string
	moves, failed   int
}

func (s *site) outcome() outcome {
	o := locked(s, func() outcome { return outcome{moves: s.moves, failed: len(s.failed)} })
	for _, m := range s.view().Members {
		if m.Draining {
			o.draining += m.Name
		}
		if len(s.watchers[m.Name].Report().Subnets) > 0 {
			o.named += m.Name
		}
	}
	return o
}
