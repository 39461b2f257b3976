// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package visits

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"sync"
	"time"
)

const (
	mostDoublings  = 4 // of the interval
	longestBackoff = 24 * time.Hour
	// A failure may mean that the controller restarts, so it is left alone for a share of the interval.
	failureRestDivisor = 30
	longestFailureRest = 30 * time.Second
)

// ErrBackingOff says that a source was not read, because it has failed recently.
var ErrBackingOff = errors.New("the reading has failed recently, and is tried again later")

// Source is something that is read of each machine once in an interval.
type Source struct {
	Name     string
	Interval time.Duration
}

// Turn is a visit that runs.
type Turn struct {
	group   *Group
	network *network
	visit   *Visit
	failed  bool
	rest    time.Duration // that the controller needs at least
}

// Read calls read, unless the source of this machine backs off. Each failure in a row doubles its interval, up to 16 times or a day.
// A reading that the end of the group has cut off is no failure.
func (t *Turn) Read(source Source, read func() error) error {
	b, key, began := &t.group.s.backoff, sourceKey{t.visit.Node, source.Name}, time.Now()
	last := b.get(key)
	if last.times > 0 && !reflect.DeepEqual(last.access, t.visit.Access) {
		last = failure{}
	}
	if began.Before(last.until) {
		return ErrBackingOff
	}
	err := read()
	switch {
	case err == nil:
		b.forget(key)
	case t.group.ctx.Err() == nil && !errors.Is(err, context.Canceled):
		times := min(last.times+1, mostDoublings)
		// Half an interval less, so that the turn at the end of the wait is not missed by a moment.
		wait := min(source.Interval<<times, longestBackoff) - source.Interval/2
		b.put(key, failure{times: times, until: began.Add(wait), access: t.visit.Access})
		t.failed, t.rest = true, min(source.Interval/failureRestDivisor, longestFailureRest)
	}
	return err
}

type sourceKey struct{ node, source string }

type failure struct {
	times  int // in a row
	until  time.Time
	access any
}

// backoff is the sources whose last reading has failed.
type backoff struct {
	mu     sync.Mutex // guards below
	failed map[sourceKey]failure
	tidied time.Time
}

func (b *backoff) get(key sourceKey) failure {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.failed[key]
}

func (b *backoff) forget(key sourceKey) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.failed, key)
}

func (b *backoff) put(key sourceKey, f failure) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failed == nil {
		b.failed = map[sourceKey]failure{}
	}
	if time.Since(b.tidied) > longestBackoff { // a node that nobody has tried for so long is gone
		maps.DeleteFunc(b.failed, func(_ sourceKey, old failure) bool { return time.Since(old.until) > longestBackoff })
		b.tidied = time.Now()
	}
	b.failed[key] = f
}
