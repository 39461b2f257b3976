// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// mostAttempts is how often damaged data is replaced without one repair coming to its end.
const mostAttempts = 4

// stateDamage is damage that the folder's own snapshot and log can repair.
type stateDamage struct{ error }

func (d stateDamage) Unwrap() error { return d.error }

// ofState marks damage as that of the state.
func ofState(err error) error {
	if isDamage(err) {
		return stateDamage{err}
	}
	return err
}

// rebuild opens a folder, and repairs it first where that is necessary and possible (L9).
type rebuild struct {
	cfg   Config
	dir   datadir.Folder
	plan  *datadir.Repair // nil = nothing is damaged
	tried []datadir.Source
	told  string
}

// open tries until the store has begun, or the damage is beyond repair.
func (r *rebuild) open() (s *Store, err error) {
	if r.plan, err = r.dir.Repair(); err != nil {
		return nil, datadir.CannotOpen("data folder", r.cfg.Dir, err)
	}
	for {
		if err = r.setAside(); err == nil {
			if s, err = r.attempt(); err == nil {
				return s, nil
			}
		}
		if err = r.reconsider(err); err != nil {
			return nil, err
		}
	}
}

// attempt begins a store once. A failed attempt leaves the port open for the next.
func (r *rebuild) attempt() (*Store, error) {
	cfg, port := r.cfg, &keptListener{}
	if cfg.Net != nil {
		n := *cfg.Net
		port.Listener, n.Listener = n.Listener, port
		n.Bootstrap = n.Bootstrap && r.plan == nil // a folder that has lost its log must never begin a new one
		cfg.Net = &n
	}
	s, codec, err := newStore(cfg)
	if err != nil {
		return nil, err
	}
	if s.repairs.plan = r.plan; r.plan != nil {
		s.repairs.note(rebuilding, r.report(map[datadir.Source]string{
			datadir.OwnLog: "the state is being rebuilt from the snapshot and the log", datadir.Peers: "the data is being copied from the other conductors",
		}[r.plan.From]))
	}
	if err := s.begin(codec); err != nil {
		s.end()
		return nil, errors.Join(err, s.release())
	}
	port.inUse.Store(true)
	return s, nil
}

// keptListener closes only once its store has begun.
type keptListener struct {
	net.Listener
	inUse atomic.Bool
}

// Close implements net.Listener.
func (l *keptListener) Close() error {
	if !l.inUse.Load() {
		return nil
	}
	return l.Listener.Close()
}

// reconsider changes the plan after a failure, or returns the error with which the start ends.
func (r *rebuild) reconsider(err error) error {
	if r.plan != nil && errors.Is(err, storage.ErrNoRoom) {
		return r.wait(fmt.Sprintf("the repair waits for room on the disk (%v)", err))
	}
	from := datadir.Peers
	if errors.As(err, new(stateDamage)) && len(r.tried) == 0 {
		from = datadir.OwnLog
	}
	lacksPeers := from == datadir.Peers && r.cfg.Net == nil
	if !isDamage(err) || slices.Contains(r.tried, from) || lacksPeers {
		return err
	}
	next := datadir.Repair{From: from, Found: datadir.Plain(err)}
	if r.plan != nil {
		next.Reached, next.Attempts = r.plan.Reached, r.plan.Attempts
	}
	r.plan = &next
	return nil
}

// setAside makes room for the data that the plan brings.
func (r *rebuild) setAside() error {
	switch {
	case r.plan == nil:
		return nil
	case r.plan.From == datadir.Peers && r.cfg.Net == nil:
		return r.beyondRepair("only other conductors could replace it, and this one is started without --gossip-listen")
	case r.plan.SetAside:
		return nil
	case r.plan.Attempts >= mostAttempts:
		return fmt.Errorf("the data folder %s was damaged again during each of %d repairs (%s): replace its disk, then see docs/guides/TROUBLESHOOTING.md", r.cfg.Dir, r.plan.Attempts, r.plan.Found)
	case r.plan.From == datadir.Peers:
		if err := r.awaitPeers(); err != nil {
			return err
		}
	}
	r.tried = append(r.tried, r.plan.From)
	return r.dir.SetAside(r.plan, r.cfg.Name)
}

// beyondRepair is the error of a start that has nowhere to get a copy from.
func (r *rebuild) beyondRepair(why string) error {
	return fmt.Errorf("%s; %s. If other conductors hold the same log, start them and then this one. Otherwise keep the folder as it is, "+
		"and restore the newest backup into another one (docs/guides/BACKUP.md)", r.plan.Found, why)
}

// report passes on what is damaged and what happens now, and returns that text.
func (r *rebuild) report(doing string) string {
	text := r.plan.Found + "; " + doing
	if r.cfg.Repairing != nil {
		r.cfg.Repairing(persistence.Trouble{Kind: persistence.DataDamaged, Text: text})
	}
	if doing != r.told {
		r.told = doing
		r.cfg.Logger.Error("the data folder is damaged: "+doing, "dir", r.cfg.Dir, "damage", r.plan.Found)
	}
	return text
}

// wait reports what the repair waits for, and pauses.
func (r *rebuild) wait(doing string) error {
	text := r.report(doing)
	select {
	case <-r.cfg.Stop:
		return fmt.Errorf("stopped during a repair: %s", text)
	case <-time.After(r.cfg.second):
		return nil
	}
}

// awaitPeers waits until the others have proved that they hold the log without this member. Until then the folder stays as it is, because
// it may be the best copy that is left.
func (r *rebuild) awaitPeers() error {
	s, codec, err := newStore(r.cfg)
	if err != nil {
		return err
	}
	defer s.end()
	if err := s.Keys.takeKeys(codec.Ring); err != nil {
		return err
	}
	s.Replica, s.port = state.NewReplica(codec, r.cfg.Bounds, storage.NewTree(), func(error) {}), newPort(s)
	s.Members.clusterID.id, _ = r.dir.Cluster() // if that file is damaged, the cluster key alone identifies the cluster
	for met := time.Now(); ; {
		if len(s.Members.others()) > 0 {
			met = time.Now()
		} else if time.Since(met) > r.cfg.Net.grace() {
			return r.beyondRepair("no other conductor runs that could replace it")
		}
		missing := s.missingForCopy()
		if missing == "" {
			return nil
		}
		doing := "the repair waits " + missing
		s.Members.waiting = &waitingReport{Name: r.cfg.Name, Trouble: persistence.Trouble{Kind: persistence.DataDamaged, Text: r.report(doing)}}
		if err := r.wait(doing); err != nil {
			return err
		}
	}
}

// missingForCopy describes what keeps the others from giving this member a copy; "" = nothing does.
func (s *Store) missingForCopy() string {
	at, _ := s.Members.statuses(s.life, s.Members.others())
	if slices.ContainsFunc(slices.Sorted(maps.Keys(at)), s.confirmsLeading) {
		return ""
	}
	return "for the other conductors to have a leader without this one: start them if they are stopped; if most voters are lost or damaged, " +
		`run "ferrite cluster recover" on a sound one, or else restore the newest backup (docs/guides/TROUBLESHOOTING.md)`
}

// confirmsLeading reports whether a member leads the log, and a majority has just confirmed that (R1).
func (s *Store) confirmsLeading(name string) bool {
	b, err := s.call(s.life, name, callRead, nil)
	if err == nil {
		_, err = decodeOutcome(b)
	}
	return err == nil
}

// finish ends the repair of this start, once the store has caught up with the log.
func (r *repairs) finish() error {
	if r.plan == nil {
		return nil
	}
	s := r.s
	m, err := s.Measurer()(func(int) error { return s.life.Err() })
	if err != nil {
		return err
	}
	if m.Err() != nil { // the state has just been made of data whose checksums are right
		ctx, cancel := context.WithTimeout(s.life, leaderWait)
		defer cancel()
		r.abandonDigest(ctx)
	}
	if err := s.dir.EndRepair(); err != nil {
		return datadir.CannotOpen("data folder", s.cfg.Dir, err)
	}
	r.mu.Lock()
	if r.plan.From == datadir.Peers {
		r.replaced = time.Now()
	}
	r.mu.Unlock()
	r.note(rebuilding, "")
	r.repaired(r.plan.Found)
	return nil
}
