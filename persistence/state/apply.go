// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"cmp"
	"errors"
	"fmt"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/storage"
)

// LogEntry is an entry of the log as it comes to the state machine; nil data only moves applied.
type LogEntry struct {
	Rev  node.Rev
	Data []byte
}

// Outcome is the result of applying an entry.
type Outcome struct {
	Rev node.Rev
	Err error
}

// prefixChunk is how many records of prefixes one storage transaction may delete.
const prefixChunk = 2000

// applying is the work on one batch. tx holds the effects of the entries since the last commit, up to and including done.
type applying struct {
	r    *Replica
	tx   storage.Tx
	done node.Rev

	digest    Digest // of the storage with tx
	abandoned bool   // it is not stored
	measure   bool   // the entry that was applied last asks for a measurement
}

// Apply runs a batch of the log through the state machine: conditions, storage with the applied index in one transaction, memory, watchers;
// then the outcomes are known. It depends on nothing but the log (L4). The entries are durable in the log before they come here, so that
// memory, Applied, watchers and the answer need not wait until the storage has them as well; only readers of the storage wait
// (storage.WriteBehind).
func (r *Replica) Apply(batch []LogEntry) []Outcome {
	out := make([]Outcome, len(batch))
	a := &applying{r: r, tx: r.store.Begin(), done: r.Applied()}
	a.digest, a.abandoned = r.digest.get()
	defer func() { a.tx.Discard() }()
	err := r.Stopped()
	for i, le := range batch {
		if err != nil {
			out[i].Err = err
			continue
		}
		if le.Rev <= a.done {
			continue // applied before the restart
		}
		r.digest.pass(DigestAt{a.done, a.digest}, le.Rev)
		if le.Data != nil {
			var refused error
			refused, err = a.entry(le)
			if err != nil {
				err = fmt.Errorf("log entry %d: %w", le.Rev, err)
				r.cannotRead(err)
				out[i].Err = err
				continue
			}
			out[i] = Outcome{Rev: le.Rev, Err: refused}
		}
		if a.done = le.Rev; a.measure {
			err = a.beginMeasurement()
		}
	}
	if cerr := a.flush(); cerr != nil {
		for i := range out {
			out[i] = Outcome{Err: cerr}
		}
		return out
	}
	r.applied.Store(uint64(a.done))
	r.changed.Fire()
	return out
}

// flush gives the storage the effects of all entries up to done.
func (a *applying) flush() error {
	at := DigestAt{a.done, a.digest}
	var err error
	if a.abandoned {
		err = errors.Join(markApplied(a.tx, a.done), a.tx.Del(digestPair))
	} else {
		err = MarkComplete(a.tx, at)
	}
	if err == nil {
		err = a.tx.Commit()
	}
	if err != nil {
		return a.failed(err)
	}
	a.r.digest.set(at)
	return nil
}

// beginMeasurement hands the state at exactly this revision to OnDigestCheck.
func (a *applying) beginMeasurement() error {
	a.measure = false
	if a.r.OnDigestCheck == nil {
		return nil
	}
	if err := a.renew(); err != nil {
		return err
	}
	a.r.OnDigestCheck(a.r.Measurer())
	return nil
}

func (a *applying) renew() error {
	if err := a.flush(); err != nil {
		return err
	}
	a.tx = a.r.store.Begin()
	return nil
}

// makeRoom begins a new storage transaction if the present one cannot take so much more.
func (a *applying) makeRoom(cost int) error {
	if taken := a.tx.Size(); taken > 0 && taken+cost > storage.FullTx {
		return a.renew()
	}
	return nil
}

func (a *applying) failed(err error) error {
	return a.r.CannotWrite(err)
}

// CannotWrite stops the replica after a failed storage write.
func (r *Replica) CannotWrite(err error) error {
	err = fmt.Errorf("the state on disk cannot be written: %w", err)
	r.Stop(err)
	r.onFail(err)
	return err
}

// cannotRead stops the replica after an entry or a record could not be used. Only damage is passed on, because it can be repaired.
func (r *Replica) cannotRead(err error) {
	if errors.As(err, new(*datadir.Damage)) {
		r.onFail(err)
	}
	r.Stop(err)
}

// entry applies one entry. refused is the answer to its proposer; err means that the log cannot be applied any further.
func (a *applying) entry(le LogEntry) (refused, err error) {
	r := a.r
	r.commits.Add(1)
	e, err := DecodeEntry(le.Data)
	if err != nil {
		return nil, err
	}
	if own, ok := r.proposed.LoadAndDelete(e.id); ok {
		for i, p := range own.(*Entry).Puts {
			e.Puts[i].value = p.value
		}
	}
	if e.Reseal {
		refused, err = a.reseal(e, len(le.Data))
	} else {
		refused, err = a.transaction(le, e)
	}
	if refused != nil && err == nil {
		err = a.releaseHolds(e)
	}
	return refused, err
}

// transaction applies an entry that is not a reseal. It writes nothing before it has accepted the entry.
func (a *applying) transaction(le LogEntry, e *Entry) (refused, err error) {
	r := a.r
	refused, err = a.check(e)
	if refused != nil || err != nil {
		r.conflicts.Add(1)
		return refused, err
	}
	p, err := a.plan(le.Rev, e)
	if err != nil {
		return nil, err
	}
	large := a.ledger()
	if refused, err = large.count(e, p); refused == nil && err == nil {
		refused = large.fits(e, len(le.Data))
	}
	if refused != nil || err != nil {
		r.conflicts.Add(1)
		return refused, err
	}
	if err := cmp.Or(large.joinSteps(p.puts), a.joinComponents(p.puts)); err != nil {
		return nil, err
	}
	if len(e.Puts)+len(e.Dels)+len(e.prefix)+len(e.events)+len(e.Conds) > 0 {
		r.accepted.Add(1)
	}
	if err := a.deleteAhead(p); err != nil {
		return nil, err
	}
	if err := a.makeRoom(e.cost(len(le.Data)) + p.cost() + large.cost()); err != nil {
		return nil, err
	}
	if err := errors.Join(a.write(p), large.write(a)); err != nil {
		return nil, a.failed(err)
	}
	a.show(p)
	a.measure = len(e.Puts) == 1 && e.Puts[0].Key == DigestCheckKey
	return nil, nil
}

// check tests an entry's conditions and unique keys against the present state.
func (a *applying) check(e *Entry) (refused, err error) {
	for _, c := range e.Conds {
		cur, err := a.header(c.Key)
		if err != nil {
			return nil, err
		}
		switch {
		case cur == nil && c.Rev != 0:
			return &persistence.Conflict{Cur: persistence.Record{Key: c.Key}}, nil
		case cur != nil && cur.Rev != c.Rev:
			return a.conflictWith(c.Key)
		}
	}
	var claimed map[string]persistence.Key
	for _, p := range e.Puts {
		for _, u := range p.uniq {
			if k, ok := a.r.x.holder(u); ok && k != p.Key && !e.touches(k) {
				return &persistence.NotUnique{Uniq: u, Holder: k}, nil
			}
			if len(e.Puts) == 1 {
				continue
			}
			if k, ok := claimed[u]; ok && k != p.Key {
				return &persistence.NotUnique{Uniq: u, Holder: k}, nil
			}
			if claimed == nil {
				claimed = make(map[string]persistence.Key)
			}
			claimed[u] = p.Key
		}
	}
	return nil, nil
}

// conflictWith returns the refusal of an entry that has expected another version of an existing record.
func (a *applying) conflictWith(k persistence.Key) (refused, err error) {
	cur, err := a.current(k)
	if err != nil {
		return nil, err
	}
	return &persistence.Conflict{Cur: cur.record()}, nil
}

// touches reports whether the entry deletes or rewrites the record, so that its unique keys are free for others.
func (e *Entry) touches(k persistence.Key) bool {
	for _, d := range e.Dels {
		if d == k {
			return true
		}
	}
	for _, p := range e.Puts {
		if p.Key == k {
			return true
		}
	}
	for _, p := range e.prefix {
		if covers(p, k) {
			return true
		}
	}
	return false
}

// covers reports whether k is among the records that a prefix deletes.
func covers(p, k persistence.Key) bool {
	return p.Kind == k.Kind && len(k.ID) >= len(p.ID) && k.ID[:len(p.ID)] == p.ID
}

// current is the record as the entries before this one left it, decoded; nil = absent.
func (a *applying) current(k persistence.Key) (*Stored, error) {
	if !k.Kind.Info().OnDisk {
		return a.r.x.get(k), nil
	}
	data, err := a.tx.Get(RecordKey(k))
	if data == nil || err != nil {
		return nil, err
	}
	return a.r.decodeWhole(k, data)
}

// header is current for a record that is only compared or replaced. It decodes a value from the disk only if that may refer to large values.
func (a *applying) header(k persistence.Key) (*Stored, error) {
	if !k.Kind.Info().OnDisk || partsOf[k.Kind] != nil {
		return a.current(k)
	}

	key := RecordKey(k)
	data, err := a.tx.Get(key)
	if data == nil || err != nil {
		return nil, err
	}
	cur, _, err := DecodeRecord(k, data)
	if err != nil {
		return nil, err
	}
	cur.hash = pairHash(key, data)
	return cur, nil
}

// Wrote looks for the transaction among the records that it put: its id in one of them means that it was applied (L2).
func (r *Replica) Wrote(e *Entry) (node.Rev, bool) {
	for _, p := range e.Puts {
		c := r.lookup(p.Key)
		if c == nil && p.Key.Kind.Info().OnDisk {
			c = r.fromDisk(p.Key)
		}
		switch {
		case c == nil:
		case c.last == e.id:
			return c.Rev, true
		case c.born == e.id:
			return c.Created, true
		}
	}
	return 0, false
}

// Untouched reports whether a condition of the entry on a record that it would have written or deleted still holds:
// then it was not applied.
func (r *Replica) Untouched(e *Entry) bool {
	for _, c := range e.Conds {
		if !e.touches(c.Key) {
			continue
		}
		cur, _ := r.Get(c.Key)
		if cur.Rev == c.Rev {
			return true
		}
	}
	return false
}
