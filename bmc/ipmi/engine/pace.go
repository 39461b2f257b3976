// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/netip"
	"time"

	"ferrite/internal/netutil/netaddr"
)

// bucket is a token bucket for a subnet or a whole shard: one token per step, with a burst of one second's worth. It belongs to its
// shard's goroutine; nil limits nothing.
type bucket struct {
	whole int64 // nanoseconds per token at the configured rate
	step  int64 // the same at this engine's share of it
	next  int64 // shard time at which the next one is due if nothing is saved up

	charged int64 // shard time up to which foreground calls have used their half of the rate
	lane    int64 // shard time at which the next background call may pass the readings, see passing.go
}

func newBucket(rate float64, share int32) *bucket {
	if rate <= 0 {
		return nil
	}
	whole := int64(float64(time.Second) / rate)
	return &bucket{whole: whole, step: whole * int64(share)}
}

// take reserves the next token and returns when it is due.
func (b *bucket) take(now int64) int64 {
	if b == nil {
		return now
	}
	t := max(b.next, now-max(0, int64(time.Second)-b.step)) // a burst of at least one, however low the rate
	b.next = t + b.step
	return t
}

// charge takes a token for a foreground call, which does not wait for it. Such calls get a second's worth at once, and half of the rate
// in the long run. The rest go uncounted: their debt would have no bound, and would stop all readings long after the calls have ended.
func (b *bucket) charge(now int64) {
	const halves = 2
	if b == nil || b.charged >= now+halves*int64(time.Second) {
		return
	}

	b.charged = max(b.charged, now) + halves*b.step
	b.take(now)
}

// share makes the rate one n-th of the whole one. The burst is kept as time, so it is a second's worth at most at any rate;
// reservations move closer together or farther apart.
func (b *bucket) share(n int32, now int64) {
	if b == nil {
		return
	}
	step := b.whole * int64(n)
	b.next = moved(b.next, now, float64(step)/float64(b.step))
	b.step = step
}

// moved scales the distance to a future time by times; a past time is unchanged.
func moved(t, now int64, times float64) int64 {
	if t <= now {
		return t
	}
	return now + int64(float64(t-now)*times)
}

// logins rate-limits new sessions. Readings and background calls need a token of this engine's share and one of the whole rate.
// Foreground calls need only the latter, so they are equally fast with any number of engines; readings slow down to compensate.
type logins struct {
	rate       float64 // tokens a second, all engines together; 0 = no limit
	share      int32   // this engine gets 1/share of the rate
	whole, own float64 // tokens
	at         int64   // when they were counted
}

// longestDebt bounds how long readings make up for the logins of foreground calls after those have ended.
const longestDebt = 10 * time.Second

// fill adds the tokens of the time that has passed, up to a tenth of a second's worth, or one.
func (l *logins) fill(now int64) {
	passed := time.Duration(now - l.at).Seconds()
	l.at = now
	own := l.rate / float64(l.share)
	l.whole = min(l.whole+l.rate*passed, max(1, l.rate/10))
	l.own = min(l.own+own*passed, max(1, own/10))
}

// take reports whether a session may be opened now.
func (l *logins) take(awaited bool) bool {
	if l.rate <= 0 {
		return true
	}
	if l.whole < 1 || !awaited && l.own < 1 {
		return false
	}
	l.whole--
	l.own = max(l.own-1, -longestDebt.Seconds()*l.rate/float64(l.share))
	return true
}

// awaited reports whether a foreground call waits for the record's BMC, under any login.
func (r *record) awaited() bool {
	if r.cur != nil && !r.cur.Slow || r.mut != nil || r.reads != nil {
		return true
	}
	for k := range r.siblings() {
		if k.mut != nil || k.reads != nil {
			return true
		}
	}
	return false
}

// prioritise moves a record and its siblings ahead of readings in the login queue, because a call has arrived.
func (sh *shard) prioritise(r *record) {
	if r.stage == waiting && sh.loginQueue.remove(r) {
		sh.urgentLogins.append(r)
	}
	for k := range r.siblings() {
		if k.stage == waiting && sh.loginQueue.remove(k) {
			sh.urgentLogins.append(k)
		}
	}
}

// outstanding is how many BMCs owe an answer: a login that waits for its token is no reason for others to wait.
func (sh *shard) outstanding() int { return sh.inflight - sh.loginQueue.n - sh.urgentLogins.n }

// reshare applies a changed share and recomputes the pending waits.
func (sh *shard) reshare() {
	n := sh.wanted.Load()
	if n == sh.logins.share {
		return
	}
	times := float64(n) / float64(sh.logins.share)
	sh.logins.share = n
	sh.all.share(n, sh.now)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	for _, b := range sh.nets {
		b.share(n, sh.now)
	}
	again := func(r *record) {
		if r.turn <= sh.now {
			return
		}
		if r.turn = moved(r.turn, sh.now, times); r.wanted() {
			sh.want(r, false)
		}
	}
	for _, r := range sh.records {
		again(r)
		for k := range r.siblings() {
			again(k)
		}
	}
}

// subnetLocked is the bucket of an address. sh.mu is held.
func (sh *shard) subnetLocked(a netip.Addr) *bucket {
	rate := sh.cfg.SubnetRate / float64(sh.spread)
	if rate <= 0 {
		return nil
	}
	p := netaddr.Subnet(a)
	if !p.IsValid() {
		return nil
	}
	b := sh.nets[p]
	if b == nil {
		b = newBucket(rate, sh.wanted.Load())
		sh.nets[p] = b
	}
	return b
}

// wait is how long a record's next job must wait for its turn. Foreground calls are charged without waiting. Readings and
// background calls wait, as do readings that need a new session during a quiet start.
func (sh *shard) wait(r *record) time.Duration {
	if c := r.cur; c != nil && !c.Slow {
		sh.all.charge(sh.now)
		r.net.charge(sh.now)
		return 0
	}
	if r.cur != nil || r.polls == nil && r.slow == nil || sh.shuttingDown {
		return 0
	}
	if r.sess == nil && sh.now < sh.quiet {
		return time.Duration(sh.quiet-sh.now) + time.Duration(sh.rng.Int64N(int64(quietSpread)))
	}
	if r.turn == 0 {
		if r.turn = max(sh.all.take(sh.now), r.net.take(sh.now)); r.turn > sh.now {
			sh.stats.paced.Add(1)
		}
	}
	if r.turn > sh.now {
		return time.Duration(r.turn - sh.now)
	}
	r.turn = 0
	return 0
}

// quietSpread is the time within which readings begin after a quiet start.
const quietSpread = 5 * time.Second
