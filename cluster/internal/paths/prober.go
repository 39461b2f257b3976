// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package paths

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/cluster"
	"ferrite/internal/sched/ctxtime"
)

const (
	roundPause = 2 * time.Second
	probeTime  = 2 * time.Second
	retryPause = 250 * time.Millisecond
	// brokenAfter is how long a path must fail. The default gossip notices a dead member sooner.
	brokenAfter = 4 * time.Second
)

// Channel is a port that all members have.
type Channel struct {
	Port    Port
	Address func(cluster.Member) string // "" = the member does not use it
	Probe   func(context.Context, cluster.Member) error
}

// Prober watches the paths from one member. Its fields must be set before Run.
type Prober struct {
	Name     string               // of this member
	View     func() *cluster.View // the members of this cluster
	Requests *cluster.Router      // it is probed and diverted
	Detours  *cluster.Router      // over a cluster.Detour
	Others   []Channel            // besides that of Requests
	Logger   *slog.Logger

	broken atomic.Pointer[[]Broken]
}

// Broken returns the results of the last round, by member and port. A nil Prober has none.
func (p *Prober) Broken() []Broken {
	if p == nil || p.broken.Load() == nil {
		return nil
	}
	return *p.broken.Load()
}

// Run probes until ctx ends.
func (p *Prober) Run(ctx context.Context) error {
	requests := Channel{
		Port:    Requests,
		Address: func(m cluster.Member) string { return m.Remote },
		Probe:   func(ctx context.Context, m cluster.Member) error { return p.Requests.Probe(ctx, m.Remote) },
	}
	channels := append([]Channel{requests}, p.Others...)
	for ctxtime.Sleep(ctx, ctxtime.ToBeat(roundPause)) {
		if found := p.round(ctx, channels); ctx.Err() == nil {
			p.publish(found)
		}
	}
	return nil
}

// path is one port of one member, and what a round has found.
type path struct {
	to      cluster.Member
	channel Channel
	broken  *Broken // nil = it works
}

// round probes all paths at once.
func (p *Prober) round(ctx context.Context, channels []Channel) []*path {
	var all []*path
	var probing sync.WaitGroup
	peers := slices.DeleteFunc(slices.Clone(p.View().Members), func(m cluster.Member) bool { return m.Name == p.Name || m.Joining })
	for _, m := range peers {
		for _, c := range channels {
			x := &path{to: m, channel: c}
			all = append(all, x)
			probing.Go(func() { x.broken = p.examine(ctx, x, peers) })
		}
	}
	probing.Wait()
	return all
}

// examine returns nil if a path works.
func (p *Prober) examine(ctx context.Context, x *path, peers []cluster.Member) *Broken {
	address := x.channel.Address(x.to)
	if address == "" || !p.fails(ctx, x) {
		return nil
	}
	b := &Broken{From: p.Name, To: x.to.Name, Port: x.channel.Port, Address: address}
	if b.Port == Requests {
		b.Through, b.Diverted = p.findDetour(ctx, b.To, peers)
	}
	return b
}

// fails probes until a path answers or counts as broken. One failure never suffices, because this process may have been paused.
func (p *Prober) fails(ctx context.Context, x *path) bool {
	end := time.Now().Add(brokenAfter)
	for try := 0; try < 2 || time.Now().Before(end); try++ {
		probe, cancel := context.WithTimeout(ctx, probeTime)
		err := x.channel.Probe(probe, x.to)
		cancel()
		if err == nil || !ctxtime.Sleep(ctx, retryPause) {
			return false
		}
		// After a probe of a dead address the transport keeps dialing, and would lose the first calls to the member's next process.
		if !p.View().Lives(x.to.Name, x.to.Incarnation) {
			return false
		}
	}
	return true
}

// findDetour probes the member's log's port, directly and through each other member, and returns the first of these that works.
func (p *Prober) findDetour(ctx context.Context, to string, peers []cluster.Member) (through string, found bool) {
	candidates := []string{""}
	for _, m := range peers {
		if m.Name != to {
			candidates = append(candidates, m.Name)
		}
	}
	var probing sync.WaitGroup
	defer probing.Wait()
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	results := make([]chan error, len(candidates))
	for i, name := range candidates {
		results[i] = make(chan error, 1)
		probing.Go(func() { results[i] <- p.Detours.Probe(ctx, cluster.Route(name, to)) })
	}
	for i, result := range results {
		if <-result == nil {
			return candidates[i], true
		}
	}
	return "", false
}

// publish diverts requests by the results of a round, and logs what has changed.
func (p *Prober) publish(found []*path) {
	var broken []Broken
	diversions, view := map[string]cluster.Diversion{}, p.View()
	for _, x := range found {
		now, _ := view.Find(x.to.Name)
		if x.broken == nil || now.Incarnation != x.to.Incarnation { // a member that has died has no paths
			continue
		}
		if x.broken.Diverted {
			diversions[x.to.Remote] = cluster.Diversion{Router: p.Detours, Route: cluster.Route(x.broken.Through, x.to.Name)}
		} else if x.broken.Port == Requests {
			diversions[x.to.Remote] = cluster.Diversion{}
		}
		if !now.Draining { // one that ends closes its ports before it leaves the gossip
			broken = append(broken, *x.broken)
		}
	}
	p.Requests.Divert(diversions)
	before := p.Broken()
	p.broken.Store(&broken)
	for _, b := range broken {
		if !slices.Contains(before, b) {
			p.Logger.Warn("a path to a conductor is broken", "problem", b.String())
		}
	}
	if len(before) > 0 && len(broken) == 0 {
		p.Logger.Info("no path to a conductor is broken any more")
	}
}
