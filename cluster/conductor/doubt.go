// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"ferrite/cluster"
	"ferrite/cluster/internal/doubt"
	"ferrite/httpapi"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
)

const (
	witnessWait = 3 * time.Second       // for a peer that was without a leader to say that it has one again
	witnessPoll = 10 * time.Millisecond // much less than an election and a start take
)

// judgeLog decides whether the log may be older than the machines, before any actor runs (L6). firstSeen is from watchPeers; nil = there
// is no cluster.
func (c *Conductor) judgeLog(ctx context.Context, firstSeen func() *cluster.View) (*doubt.Keeper, error) {
	start := doubt.Start{Confirmed: firstSeen != nil && c.confirmedByPeer(ctx, firstSeen()), Noted: c.notedLastRun()}
	k := doubt.NewKeeper(doubt.Config{
		Store: c.store, Folder: datadir.Folder(c.cfg.DataDir), Name: c.cfg.Name, MaxDowntime: c.cfg.MaxDowntime, Logger: c.log,
		Alone: func() bool { return c.membership == nil || len(c.membership.View().Members) < 2 },
	})
	if firstSeen != nil {
		c.followPeersAhead(k)
	}
	if err := again(ctx, func() error { return k.Judge(ctx, start) }); err != nil {
		return nil, fmt.Errorf("recording this start in the log: %w", err)
	}
	c.spawn("doubt", k.Run)
	return k, nil
}

// watchPeers notes each member as it is when gossip first shows it, because gossip fills in only after the join. The function that it
// returns ends that, and gives those members.
func (c *Conductor) watchPeers() func() *cluster.View {
	first := map[string]cluster.Member{}
	look := func() {
		for _, m := range c.membership.View().Members {
			if _, seen := first[m.Name]; !seen {
				first[m.Name] = m
			}
		}
	}
	look()
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() {
		for ctxtime.Sleep(ctx, witnessPoll) {
			look()
		}
	})
	c.began("watch over the peers", func(context.Context) error { cancel(); return nil })
	return func() *cluster.View {
		cancel()
		watching.Wait()
		look()
		return cluster.NewView(0, slices.Collect(maps.Values(first)))
	}
}

// followPeersAhead raises doubt for each peer that has entries which this log lacks. Those that are known already count when it returns.
func (c *Conductor) followPeersAhead(k *doubt.Keeper) {
	ahead := c.store.Members.Ahead()
	for len(ahead) > 0 {
		k.PeerAhead(<-ahead)
	}
	c.spawn("peers that are ahead", func(ctx context.Context) error {
		for {
			select {
			case <-ctx.Done():
				return nil
			case found := <-ahead:
				k.PeerAhead(found)
			}
		}
	})
}

// confirmedByPeer reports whether a conductor that was already serving when it was first seen has applied only entries of this log. That
// it hears the leader proves nothing: the only voter of a pair leads from any folder.
func (c *Conductor) confirmedByPeer(ctx context.Context, firstSeen *cluster.View) bool {
	members := c.store.Members
	for end := time.Now().Add(witnessWait); ; {
		following, awaited := c.witnesses(firstSeen)
		last := len(following)+awaited == 0 || time.Now().After(end)
		var agreeing []string
		if last || len(following) > 0 { // a peer that cannot confirm may still be ahead
			agreeing = members.Agreeing(ctx)
		}
		switch {
		case len(members.Ahead()) > 0:
			return false
		case slices.ContainsFunc(following, func(name string) bool { return slices.Contains(agreeing, name) }):
			return true
		case last || !ctxtime.Sleep(ctx, witnessPoll):
			return false
		}
	}
}

// witnesses names the running peers that were serving when they were first seen and have followed a leader since, and counts those that
// still wait for one. Members that start together need each other for a quorum, so they see each other before any of them serves.
func (c *Conductor) witnesses(firstSeen *cluster.View) (following []string, awaited int) {
	for _, m := range c.own(firstSeen).Members {
		now, _ := c.membership.View().Find(m.Name)
		switch {
		case m.Name == c.cfg.Name, m.Joining, now.Incarnation != m.Incarnation:
		case m.Cut && now.Cut:
			awaited++
		default:
			following = append(following, m.Name)
		}
	}
	return following, awaited
}

// notedLastRun reports whether the version that last ran under this name kept the folder's note. Every version registers at its start,
// and an older one drops the field.
func (c *Conductor) notedLastRun() bool {
	last := c.registered.Find(c.cfg.Name)
	return last != nil && last.NotesRuns
}

// protect puts a node into maintenance because its machine may be in use.
func (c *Conductor) protect(ctx context.Context, uuid, why string) error {
	_, err := c.hop.Do(ctx, uuid, node.Meta{Rank: node.RankBulk}, node.SetMaintenance{On: true, Reason: why, Suspect: true})
	return err
}

// doubts is the record of doubt as the API sees it.
type doubts struct{ store persistence.Store }

// Status implements httpapi.Doubts.
func (d doubts) Status() httpapi.DoubtStatus {
	r := doubt.Read(d.store)
	s := httpapi.DoubtStatus{Open: r.Open(), Evidence: []httpapi.DoubtEvidence{}, LiftedBy: r.LiftedBy}
	if !r.LiftedAt.IsZero() {
		s.LiftedAt = &r.LiftedAt
	}
	for _, e := range r.Evidence {
		s.Evidence = append(s.Evidence, httpapi.DoubtEvidence{Kind: string(e.Kind), Conductor: e.Conductor, At: e.At, Text: e.Text})
	}
	return s
}

// Lift implements httpapi.Doubts.
func (d doubts) Lift(ctx context.Context, user string) error { return doubt.Lift(ctx, d.store, user) }
