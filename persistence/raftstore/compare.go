// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/raftstore/internal/verdict"
	"ferrite/persistence/state"
)

// The leader compares the members' running digests. If they differ, it writes a record at whose revision every member measures its state,
// and judges by these measurements (L9).

// Times in seconds.
const (
	compareEvery  = 10
	checkAgain    = 30   // after a check; it doubles while the difference stays
	checkAgainMax = 1800 // its limit
	measureTime   = 600  // that members have to measure their states
	replaceAgain  = 3600 // before the data of one member is replaced a second time
)

// Integrity is what a member reports about the soundness of its data.
type Integrity struct {
	Digests   []state.DigestAt `json:",omitempty"` // of its running digest
	Measured  *state.DigestAt  `json:",omitempty"` // the result of the last check
	Mismatch  bool             `json:",omitempty"` // its state does not match its running digest
	Disputed  bool             `json:",omitempty"` // the last check could not confirm its data
	Repairing bool             `json:",omitempty"`
	Replaced  bool             `json:",omitempty"` // its data was replaced within replaceAgain
}

// digestCheck is a member's part in a check.
type digestCheck struct {
	wake chan struct{} // capacity 1: this member has found a mismatch

	mu       sync.Mutex // guards the fields below
	cancel   context.CancelFunc
	measured *state.Measurement
}

// integrity returns this member's report. It touches no file.
func (r *repairs) integrity() Integrity {
	in := Integrity{Digests: r.s.Digests(), Mismatch: r.has(mismatch), Disputed: r.has(disputed), Repairing: r.trouble().Disables()}
	if m := r.check.result(); m != nil {
		in.Measured = &m.Found
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	in.Replaced = !r.replaced.IsZero() && time.Since(r.replaced) < replaceAgain*r.s.cfg.second
	return in
}

func (c *digestCheck) result() *state.Measurement {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.measured
}

// measure is the replica's OnDigestCheck. A new check ends the one before.
func (r *repairs) measure(measure state.Measurer) {
	c := &r.check
	ctx, cancel := context.WithCancel(r.s.life)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cancel != nil {
		c.cancel()
	}
	c.cancel = cancel
	go func() { // closing the replica waits for its view
		m, err := measure(func(int) error { return ctx.Err() })
		if err != nil {
			return
		}
		_ = r.noteCopy(m.Err())
		c.mu.Lock()
		defer c.mu.Unlock()
		if ctx.Err() == nil {
			c.measured = &m
		}
	}()
}

// compares is the leader's loop, until the store closes. A lone conductor has only itself to judge, and waits for a mismatch.
func (r *repairs) compares(ctx context.Context) {
	s := r.s
	var next time.Time
	for pause := time.Duration(checkAgain); ; {
		var tick <-chan time.Time
		if s.port != nil || r.has(mismatch) {
			tick = time.After(ctxtime.ToBeat(compareEvery * s.cfg.second))
		}
		select {
		case <-ctx.Done():
			return
		case <-r.check.wake:
		case <-tick:
		}
		if !s.leading() || time.Now().Before(next) {
			continue
		}
		if !suspect(s.Members.List(ctx)) {
			pause = checkAgain
			continue
		}
		if err := r.checkAll(ctx); err != nil && ctx.Err() == nil {
			s.log.Warn("the digests differ, and the data of the conductors could not be compared; that is tried again", "err", err)
		}
		next, pause = time.Now().Add(pause*s.cfg.second), min(2*pause, checkAgainMax)
	}
}

// suspect reports whether a check is due.
func suspect(members []Member) bool {
	disputed := slices.ContainsFunc(members, func(m Member) bool { return m.Status != nil && m.Status.Integrity.Disputed })
	return disputed || verdict.Suspect(evidence(members, 0))
}

// evidence returns what the members have reported, with their measurements at the revision of a check.
func evidence(members []Member, check node.Rev) (all []verdict.Member) {
	for _, m := range members {
		v := verdict.Member{Name: m.Name, Voter: m.Voter, Leader: m.Leader, Busy: true}
		if m.Status != nil && !m.Lost {
			in := m.Status.Integrity
			v.Busy, v.Mismatch, v.Replaced = m.Behind || in.Repairing, in.Mismatch, in.Replaced
			v.Running = map[uint64]verdict.Digest{}
			for _, d := range in.Digests {
				v.Running[uint64(d.Rev)] = verdict.Digest{Pairs: d.Pairs, Sum: d.Sum}
			}
			if in.Measured != nil && in.Measured.Rev == check {
				v.Measured = &verdict.Digest{Pairs: in.Measured.Pairs, Sum: in.Measured.Sum}
			}
		}
		all = append(all, v)
	}
	return all
}

// ruling is an order for a member, with the check that it rests on.
type ruling struct {
	Check node.Rev
	Order verdict.Order
}

// checkAll has all members measure their states, and gives each its order.
func (r *repairs) checkAll(ctx context.Context) error {
	s := r.s
	ctx, cancel := context.WithTimeout(ctx, measureTime*s.cfg.second)
	defer cancel()
	last, _ := s.Get(state.DigestCheckKey)
	check, err := s.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: state.DigestCheckKey, Rev: last.Rev}}, Put: []persistence.Put{{Key: state.DigestCheckKey, Value: []byte{}}}})
	if err != nil {
		return err
	}
	s.log.Warn("the digests differ: all conductors measure their data", "revision", check)
	measuring := func(m verdict.Member) bool { return !m.Busy && m.Measured == nil }
	var all []verdict.Member
	for all == nil || slices.ContainsFunc(all, measuring) {
		if !ctxtime.Sleep(ctx, s.cfg.second/4) || !s.leading() {
			return errors.New("not all of them have measured theirs while this one led the log")
		}
		all = evidence(s.Members.List(ctx), check)
	}
	orders := verdict.Judge(all)
	s.log.Warn("the data of the conductors has been compared", "revision", check, "result", orders)
	for name, order := range orders {
		if name != s.cfg.Name {
			body, _ := json.Marshal(ruling{check, order}) // of plain fields
			_, failed := s.call(ctx, name, callRuling, body)
			err = errors.Join(err, failed)
		}
	}
	r.obey(ruling{check, orders[s.cfg.Name]})
	return err
}

// obey carries out the leader's order.
func (r *repairs) obey(to ruling) {
	m := r.check.result()
	if m == nil || m.Found.Rev != to.Check {
		return
	}
	switch to.Order {
	case verdict.Confirmed:
		r.note(disputed, "")
		if m.Err() != nil {
			ctx, cancel := context.WithTimeout(r.s.life, leaderWait)
			defer cancel()
			r.abandonDigest(ctx)
		}
		r.note(mismatch, "")
	case verdict.Disputed:
		text := fmt.Sprintf("its data at revision %d has digest %v, which no majority confirms, and it cannot safely be repaired now", to.Check, m.Found.Digest)
		if r.note(disputed, text) {
			r.s.log.Error("the data of the conductors differs", "found", text, "do", "see docs/guides/TROUBLESHOOTING.md")
		}
	case verdict.Replace:
		r.restartSoon(datadir.Peers, datadir.Damaged(r.s.cfg.Dir, "its data at revision %d differs from that of the majority", to.Check))
	case verdict.Rebuild:
		r.restartSoon(datadir.OwnLog, datadir.Damaged(r.s.cfg.Dir, "%v", m.Err()))
	}
}
