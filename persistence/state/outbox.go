// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"context"
	"errors"
	"math"
	"slices"
	"sort"
	"time"

	"ferrite/node"
	"ferrite/persistence"
)

// outboxQueue lists what is in the outbox, oldest first, 24 bytes an event. It has no lock: see replica.
type outboxQueue struct {
	list  []EventKey // list[head:] are live
	head  int
	bytes int64
	seen  []sighting // oldest first, none older than an unsent event is kept
	known node.Rev   // the newest event that has been here for longer than that
}

func (q *outboxQueue) len() int                 { return len(q.list) - q.head }
func (q *outboxQueue) first(n int) []EventKey   { return q.list[q.head : q.head+n] }
func (q *outboxQueue) reset(sorted []EventKey)  { *q = outboxQueue{}; q.add(sorted) }
func (q *outboxQueue) live() []EventKey         { return q.list[q.head:] }
func (q *outboxQueue) newest() (EventKey, bool) { return last(q.live()) }

func last(l []EventKey) (EventKey, bool) {
	if len(l) == 0 {
		return EventKey{}, false
	}
	return l[len(l)-1], true
}

func (q *outboxQueue) add(events []EventKey) {
	for _, v := range events {
		q.bytes += int64(v.size)
	}
	q.list = append(q.list, events...)
}

func (q *outboxQueue) drop(n int) {
	for _, v := range q.first(n) {
		q.bytes -= int64(v.size)
	}
	q.head += n
	if q.head > 64 && q.head > len(q.list)/2 {
		q.list = append([]EventKey(nil), q.live()...)
		q.head = 0
	}
}

// count is how many events, at most max, lie at or before (rev, index).
func (q *outboxQueue) count(rev node.Rev, index uint32, max int) int {
	live := q.live()
	return min(max, sort.Search(len(live), func(i int) bool { return !live[i].Reached(rev, index) }))
}

// sighting says that an event was the newest one at a time of this process's clock.
type sighting struct {
	rev node.Rev
	at  time.Time
}

// look records the newest event, and returns the newest one that has been here for age by the local clock. An event carries its writer's
// time, which may be days behind; that alone must not expire an unpublished event.
func (q *outboxQueue) look(now time.Time, age time.Duration) (known node.Rev) {
	newest, ok := q.newest()
	if n := len(q.seen); ok && (n == 0 || now.Sub(q.seen[n-1].at) >= age/sightings) {
		q.seen = append(q.seen, sighting{newest.Rev, now})
	}
	for len(q.seen) > 0 && now.Sub(q.seen[0].at) >= age {
		q.known, q.seen = q.seen[0].rev, q.seen[1:]
	}
	return q.known
}

// sightings is the number of samples per retention period of unsent events.
const sightings = 256

// beyond finds the newest event that is over the bounds. Those after known are not old, whatever their time says.
func (q *outboxQueue) beyond(b Bounds, now time.Time, known node.Rev) (EventKey, bool) {
	live := q.live()
	oldest := seconds(now.Add(-b.OutboxMaxAge))
	bytes := q.bytes
	i := 0
	for i < len(live) && (bytes > b.OutboxMaxBytes || live[i].at < oldest && live[i].Rev <= known) {
		bytes -= int64(live[i].size)
		i++
	}
	return last(live[:i])
}

// Overdue returns the trim that the bounds require now, or nil. Events that every publisher has confirmed are trimmed first, when they
// expire or to make room, and do not count as lost.
func (r *Replica) Overdue(now time.Time) *Trim {
	r.mu.Lock()
	defer r.mu.Unlock()
	live, sent := r.queue.live(), r.sent()
	kept := r.bounds
	if sent > 0 && kept.OutboxKeep < kept.OutboxMaxAge {
		kept.OutboxMaxAge = kept.OutboxKeep
	}
	if q, ok := r.queue.beyond(kept, now, math.MaxUint64); ok && sent > 0 {
		if newest := live[sent-1]; !q.Reached(newest.Rev, newest.Index) {
			q = newest
		}
		return &Trim{rev: q.Rev, index: q.Index}
	}
	if q, ok := r.queue.beyond(r.bounds, now, r.queue.look(now, r.bounds.OutboxMaxAge)); ok {
		return &Trim{rev: q.Rev, index: q.Index, Dropped: true}
	}
	return nil
}

// lowest is the position that every publisher has confirmed, with name's cursor at (rev, index); "" = as they are.
func (r *Replica) lowest(name string, rev node.Rev, index uint32) (low EventKey, some bool) {
	if name != "" {
		low, some = EventKey{Rev: rev, Index: index}, true
	}
	r.x.byID[persistence.KindCursor].Ascend(func(c *Stored) bool {
		if c.Key.ID != name {
			crev, cindex := decodeCursor(c.Value)
			if at := (EventKey{Rev: crev, Index: cindex}); !some || at.Reached(low.Rev, low.Index) {
				low, some = at, true
			}
		}
		return true
	})
	return low, some
}

// sent counts the events at the head of the queue that every publisher has confirmed.
func (r *Replica) sent() int {
	low, some := r.lowest("", 0, 0)
	if !some {
		return 0
	}
	return r.queue.count(low.Rev, low.Index, r.queue.len())
}

// published is the trim that the cursors allow, with name's cursor at (rev, index); nil = nothing to trim.
func (r *Replica) published(name string, rev node.Rev, index uint32) *Trim {
	r.mu.RLock()
	defer r.mu.RUnlock()
	low, _ := r.lowest(name, rev, index)
	if r.bounds.OutboxKeep > 0 || r.queue.count(low.Rev, low.Index, 1) == 0 {
		return nil
	}
	return &Trim{rev: low.Rev, index: low.Index}
}

// Cursor implements Store.
func (r *Replica) Cursor(name string) (node.Rev, int) {
	c := r.lookup(persistence.Key{Kind: persistence.KindCursor, ID: name})
	if c == nil {
		return 0, 0
	}
	rev, index := decodeCursor(c.Value)
	return rev, int(index)
}

// Unsent counts the events after a cursor, and returns the age of the oldest by its writer's clock. Nothing waits for a cursor that
// does not exist. It does not use the disk.
func (r *Replica) Unsent(name string, now time.Time) (events int, age time.Duration) {
	c := r.lookup(persistence.Key{Kind: persistence.KindCursor, ID: name})
	if c == nil {
		return 0, 0
	}
	rev, index := decodeCursor(c.Value)

	r.mu.RLock()
	defer r.mu.RUnlock()
	waiting := r.queue.live()[r.queue.count(rev, index, r.queue.len()):]
	if len(waiting) == 0 {
		return 0, 0
	}
	oldest := waiting[0].at
	return len(waiting), time.Duration(max(seconds(now), oldest)-oldest) * time.Second
}

// MoveCursor moves a cursor forward, and trims the outbox up to the lowest one in the same entry. commit proposes an
// entry and waits for it.
func (r *Replica) MoveCursor(ctx context.Context, name string, rev node.Rev, index int, commit func(context.Context, *Entry) (node.Rev, error)) error {
	k := persistence.Key{Kind: persistence.KindCursor, ID: name}
	for {
		var cond node.Rev
		if c := r.lookup(k); c != nil {
			cond = c.Rev
			if crev, cindex := decodeCursor(c.Value); rev < crev || rev == crev && index <= int(cindex) {
				return nil // a cursor never goes back
			}
		}
		e, err := r.Codec.Prepare(persistence.Tx{If: []persistence.Cond{{Key: k, Rev: cond}}, Put: []persistence.Put{{Key: k, Value: EncodeCursor(rev, uint32(index))}}})
		if err != nil {
			return err
		}
		e.Trim = r.published(name, rev, uint32(index))
		_, err = commit(ctx, e)
		var conflict *persistence.Conflict
		if errors.As(err, &conflict) {
			continue
		}
		for err == nil && e.Trim != nil { // one entry trims a part only
			if e = (&Entry{Trim: r.published(name, rev, uint32(index))}); e.Trim != nil {
				_, err = commit(ctx, e)
			}
		}
		return err
	}
}

// Outbox implements Store.
func (r *Replica) Outbox(ctx context.Context, afterRev node.Rev, afterIndex, limit int) ([]persistence.Outgoing, error) {
	for {
		wake := r.changed.Next()
		if out, err := r.readOutbox(afterRev, afterIndex, limit); err != nil || len(out) > 0 || limit <= 0 {
			return out, err
		}
		select {
		case <-wake:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// readOutbox reads events by their keys. A View would wait until the newest are on the disk, which costs a synchronous write for each
// batch of the log. They are durable in the log already.
func (r *Replica) readOutbox(afterRev node.Rev, afterIndex, limit int) ([]persistence.Outgoing, error) {
	store, err := r.holdStorage()
	if err != nil {
		return nil, err
	}
	defer store.users.Done()
	keys := r.eventsAfter(afterRev, afterIndex, max(limit, 1))
	if len(keys) == 0 {
		return nil, nil
	}
	out := make([]persistence.Outgoing, 0, len(keys))
	for _, q := range keys {
		data, err := store.Latest(q.key())
		if err != nil {
			return nil, err
		}
		if data == nil { // it was trimmed meanwhile
			continue
		}
		event, err := DecodeEvent(data)
		if err != nil {
			return nil, err
		}
		out = append(out, persistence.Outgoing{Rev: q.Rev, Index: int(q.Index), Event: event})
	}
	return out, nil
}

// eventsAfter lists applied events. A negative index lies before the first event of its revision.
func (r *Replica) eventsAfter(rev node.Rev, index, limit int) []EventKey {
	r.mu.RLock()
	defer r.mu.RUnlock()
	live := r.queue.first(r.queue.count(r.Applied(), math.MaxUint32, r.queue.len()))
	live = live[sort.Search(len(live), func(i int) bool { return live[i].Rev > rev || live[i].Rev == rev && int(live[i].Index) > index }):]
	return slices.Clone(live[:min(limit, len(live))])
}
