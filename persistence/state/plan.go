// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/storage"
)

// plan is what an accepted entry does.
type plan struct {
	rev    node.Rev
	gone   []*Stored // dels and prefixes
	ahead  bool      // deleteAhead has deleted those of them that have no Value
	puts   []planPut
	events []persistence.Event
	queue  []EventKey
	trim   *Trim
	cut    int // events that trim takes off the queue
}

type planPut struct {
	old, rec *Stored
	data     []byte
}

// plan works out an entry's effects, and changes nothing.
func (a *applying) plan(rev node.Rev, e *Entry) (*plan, error) {
	p := &plan{rev: rev, events: e.events, trim: e.Trim, puts: make([]planPut, 0, len(e.Puts))}
	for _, k := range e.Dels {
		cur, err := a.current(k)
		if err != nil {
			return nil, err
		}
		if cur != nil {
			p.gone = append(p.gone, cur)
		}
	}
	for _, k := range e.prefix {
		if err := a.planPrefix(p, k); err != nil {
			return nil, err
		}
	}
	for _, ep := range e.Puts {
		old, err := a.header(ep.Key)
		if err != nil {
			return nil, err
		}
		if old != nil && p.deletes(ep.Key) {
			old = nil
		}
		c := &Stored{Key: ep.Key, Rev: rev, Created: rev, born: e.id, last: e.id, Uniq: ep.uniq}
		if old != nil {
			c.Created, c.born = old.Created, old.born
		}
		if err := a.r.fill(c, ep.Data, ep.value); err != nil {
			return nil, err
		}
		data := c.Encode(ep.Data)
		c.size = int32(len(data))
		p.puts = append(p.puts, planPut{old: old, rec: c, data: data})
	}
	for i, v := range e.events {
		size := len(v.Subject) + len(v.Node) + len(v.Body)
		p.queue = append(p.queue, EventKey{Rev: rev, Index: uint32(i), at: uint32(e.at / 1e9), size: uint32(size)})
	}
	if p.trim != nil {
		p.cut = a.r.queue.count(p.trim.rev, p.trim.index, maxTrim)
	}
	return p, nil
}

func (p *plan) deletes(k persistence.Key) bool {
	for _, g := range p.gone {
		if g.Key == k {
			return true
		}
	}
	return false
}

// planPrefix collects the records of a prefix. Those on disk are decoded only if they may refer to large values.
func (a *applying) planPrefix(p *plan, k persistence.Key) error {
	if !k.Kind.Info().OnDisk {
		if t := a.r.x.byID[k.Kind]; t != nil {
			withPrefix(t, k.ID, func(c *Stored) bool {
				if !p.deletes(c.Key) {
					p.gone = append(p.gone, c)
				}
				return true
			})
		}
		return nil
	}
	var keys [][]byte
	if err := a.tx.Keys(RecordKey(k), func(key []byte) { keys = append(keys, append([]byte(nil), key...)) }); err != nil {
		return err
	}
	for _, key := range keys {
		rk, err := ParseRecordKey(key)
		if err != nil {
			return err
		}
		data, err := a.tx.Get(key)
		gone := &Stored{Key: rk, hash: pairHash(key, data)}
		if err == nil && partsOf[k.Kind] != nil { // its references are needed; Prepare allows only the prefix of one such record
			gone, err = a.r.decodeWhole(rk, data)
		}
		if err != nil {
			return err
		}
		if !p.deletes(rk) {
			p.gone = append(p.gone, gone)
		}
	}
	return nil
}

// deleteAhead deletes the records of prefixes in parts, if they are more than one storage transaction should hold. The entry's conditions
// held and will hold again if we die half-way, so a replay after the restart has the same result.
func (a *applying) deleteAhead(p *plan) error {
	if len(p.gone) <= prefixChunk {
		return nil
	}
	deleted := 0
	for _, g := range p.gone {
		if g.Value != nil { // it was decoded, so a replay may need it
			continue
		}
		if deleted%prefixChunk == 0 {
			if err := a.renew(); err != nil {
				return err
			}
		}
		if err := a.delete(g); err != nil {
			return a.failed(err)
		}
		deleted++
	}
	p.ahead = true
	return a.renew()
}

// cost is an upper bound of what the deletions take of a storage transaction.
func (p *plan) cost() (n int) {
	for _, g := range p.gone {
		n += 2*storage.KeyCost + len(g.Key.ID)
	}
	return n
}

// write puts the effects into the storage transaction.
func (a *applying) write(p *plan) error {
	for _, g := range p.gone {
		if p.ahead && g.Value == nil {
			continue
		}
		if err := a.delete(g); err != nil {
			return err
		}
	}
	for _, w := range p.puts {
		key := RecordKey(w.rec.Key)
		if w.rec.hash = pairHash(key, w.data); w.old != nil {
			a.digest.sub(w.old.digest())
		}
		a.digest.add(w.rec.digest())
		if err := a.tx.Set(key, w.data); err != nil {
			return err
		}
	}
	for i, q := range p.queue {
		key := q.key()
		a.digest.add(eventDigest(key))
		if err := a.tx.Set(key, encodeEvent(p.events[i])); err != nil {
			return err
		}
	}
	for _, q := range a.r.queue.first(p.cut) {
		key := q.key()
		a.digest.sub(eventDigest(key))
		if err := a.tx.Del(key); err != nil {
			return err
		}
	}
	return nil
}

func (a *applying) delete(gone *Stored) error {
	a.digest.sub(gone.digest())
	return a.tx.Del(RecordKey(gone.Key))
}

// show brings the effects into memory.
func (a *applying) show(p *plan) {
	r := a.r
	r.mu.Lock()
	defer r.mu.Unlock()
	limit := max(minRingBytes, r.x.bytes/8)
	for _, g := range p.gone {
		r.stale(g.Key.Kind)
		r.x.drop(g)
		r.ring.add(persistence.Change{Rev: p.rev, Key: g.Key}, g, 0, limit)
		r.deleted.add(p.rev, g.Key)
	}
	for _, w := range p.puts {
		r.stale(w.rec.Key.Kind)
		if w.old != nil {
			r.x.release(w.old)
		}
	}
	for _, w := range p.puts { // after all drops: a unique key may have moved from one to the other
		r.x.put(w.rec)
		r.ring.add(persistence.Change{Rev: p.rev, Key: w.rec.Key, Value: w.rec.value()}, w.old, w.rec.ringSize(), limit)
	}
	if p.trim != nil && p.cut > 0 {
		r.queue.drop(p.cut)
		if p.trim.Dropped {
			r.dropped.Add(uint64(p.cut))
		}
	}
	r.queue.add(p.queue)
}

// stale invalidates the shared copy of a tree that is about to change.
func (r *Replica) stale(k persistence.Kind) {
	if k == persistence.KindNode {
		r.nodeTree = nil
	} else if at := r.ageTrees[k]; at != nil {
		*at = nil
	}
}
