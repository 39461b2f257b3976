// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"ferrite/httpapi"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// replica is a store whose log has other members: without quorum a read index waits as long as it may.
type replica struct {
	*memory.Store

	mu      sync.Mutex // guards the fields below
	heard   time.Time  // last leader contact; zero = now, with a quorum
	refuses bool       // without a quorum, a read index fails at once
	begun   int        // read indexes
	waiting int        // of these, those that wait
}

func (r *replica) change(f func()) { r.mu.Lock(); defer r.mu.Unlock(); f() }

func (r *replica) lose(heard time.Time) { r.change(func() { r.heard = heard }) }

func (r *replica) find() { r.lose(time.Time{}) }

func (r *replica) LeaderContact() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.heard.IsZero() {
		return time.Now()
	}
	return r.heard
}

func (r *replica) ReadIndex(ctx context.Context) (node.Rev, error) {
	var lost, refuses bool
	r.change(func() { r.begun, lost, refuses = r.begun+1, !r.heard.IsZero(), r.refuses })
	switch {
	case !lost:
		return r.Store.ReadIndex(ctx)
	case refuses:
		return 0, persistence.ErrNoQuorum
	}
	r.change(func() { r.waiting++ })
	<-ctx.Done()
	r.change(func() { r.waiting-- })
	return 0, ctx.Err()
}

// newReplica is a world over a replica with one node.
func newReplica(t *testing.T, wait time.Duration, change ...func(*httpapi.Config)) (*world, *replica) {
	t.Helper()
	r := &replica{}
	w := newWorld(t, append(change, func(c *httpapi.Config) {
		r.Store = c.Store.(*memory.Store)
		c.Store, c.ReadWait = r, wait
	})...)
	w.seed()
	return w, r
}

const (
	oneNode = "/v1/nodes/rack7-u12"
	glance  = 20 * time.Millisecond
)

// staleFor returns the seconds in Ferrite-Stale; -1 = no header.
func (a answer) staleFor(t *testing.T) int {
	t.Helper()
	text := a.Header.Get(httpapi.HeaderStale)
	if text == "" {
		return -1
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		t.Fatalf("%s: %q", httpapi.HeaderStale, text)
	}
	return n
}

// The ten seconds of 503, and what Ferrite-Stale says, count from the loss of the leader, not from the first read (R4).
func TestStaleCountsFromTheLoss(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		const wait = 2 * time.Second // A read waits this long for a quorum before it is answered.
		w, r := newReplica(t, wait)
		long := time.Now().Add(-time.Hour)
		r.lose(long)
		if n := w.want(200, "GET", oneNode, "").staleFor(t); n != 3600+2 {
			t.Errorf("an hour after the loss, the first read says %d s", n)
		}
		w.want(503, "PUT", oneNode+"/maintenance", "")
		r.find() // nobody reads meanwhile
		r.lose(time.Now().Add(time.Hour))
		a := w.want(503, "GET", oneNode, "")
		if a.Header.Get("Retry-After") == "" || a.staleFor(t) != -1 {
			t.Errorf("right after a second loss: %v", a.Header)
		}
		r.lose(time.Now().Add(-11 * time.Second))
		if n := w.want(200, "GET", oneNode, "").staleFor(t); n != 11 {
			t.Errorf("11 s after the second loss: %d s", n)
		}
		r.find()
		if n := w.want(200, "GET", oneNode, "").staleFor(t); n != -1 {
			t.Errorf("a confirmed answer calls itself stale for %d s", n)
		}
	})
}

// A client that asks for a stale answer does not wait for a quorum, and gets a confirmed one while there is one (R4).
func TestStaleAtOnce(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		w, r := newReplica(t, time.Hour)
		w.http.Timeout = patience
		asked := func() int { return w.want(200, "GET", oneNode, "", httpapi.HeaderStale+": 1").staleFor(t) }
		for range 2 {
			r.lose(time.Now().Add(-5 * time.Second))
			if n := asked(); n != 5 {
				t.Errorf("5 s after the loss: %d s", n)
			}
			r.lose(time.Now()) // it is not known yet
			if n := asked(); n != 1 {
				t.Errorf("right after the loss: %d s", n)
			}
			r.find()
			if n := asked(); n != -1 {
				t.Errorf("with a quorum: %d s", n)
			}
		}
	})
}

// After a long leader outage reads no longer wait. One goroutine probes, and once the leader is back all reads are confirmed (R4).
func TestOneLooksForTheQuorum(t *testing.T) {
	w, r := newReplica(t, 2*patience)
	w.http.Timeout = patience
	r.change(func() { r.heard, r.refuses = time.Now().Add(-time.Minute), true })
	before := r.looks()
	w.want(200, "GET", oneNode, "")
	testwait.Until(t, "three looks", func() bool { return r.looks() >= before+3 }) // the request's and two probes
	r.change(func() { r.refuses = false })
	testwait.Until(t, "a long look", func() bool { r.mu.Lock(); defer r.mu.Unlock(); return r.waiting == 1 })
	known := r.looks()
	for range 10 {
		if n := w.want(200, "GET", oneNode, "").staleFor(t); n < 60 {
			t.Errorf("a minute after the loss: %d s", n)
		}
	}
	if n := r.looks(); n != known {
		t.Errorf("10 stale answers looked for the quorum %d times", n-known)
	}
	r.find()
	if n := w.want(200, "GET", oneNode, "").staleFor(t); n != -1 || r.looks() != known+1 {
		t.Errorf("a read while there is a quorum: %d s, %d looks", n, r.looks()-known)
	}
}

func (r *replica) looks() int { r.mu.Lock(); defer r.mu.Unlock(); return r.begun }

// The error for an unconfirmed read gives the reason and advice in plain words (R4).
func TestUnconfirmedSaysWhy(t *testing.T) {
	w, r := newReplica(t, glance, func(c *httpapi.Config) { c.StaleAfter = time.Hour })
	says := func(method, path string, wanted, unwanted string) {
		t.Helper()
		if text := w.want(503, method, path, "").text; !strings.Contains(text, wanted) || strings.Contains(text, unwanted) || strings.Contains(text, "context") {
			t.Errorf("wanted %q and not %q: %s", wanted, unwanted, text)
		}
	}
	const header = "Ferrite-Stale: 1"
	r.lose(time.Now().Add(-3 * time.Second))
	says("GET", oneNode, header, "copy")
	says("PUT", oneNode+"/maintenance", "no leader of the log within 20ms, the last one was heard ", header)
	r.lose(time.Now().Add(time.Hour)) // the leader is in contact
	says("GET", oneNode, "this conductor's copy is behind", header)
}
