// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"cmp"
	"errors"
	"slices"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
)

// reseal replaces values with another form of the same content: under another key, or with their large parts split off. The records keep
// their revisions, so nobody sees a change. It skips records written in the meantime, which have the new form already.
func (a *applying) reseal(e *Entry, size int) (refused, err error) {
	if len(e.Conds) != len(e.Puts) {
		return nil, errDamaged
	}
	large := a.ledger()
	refused, err = large.run(e)
	if refused != nil || err != nil {
		return refused, err
	}
	var puts []planPut
	for i, p := range e.Puts {
		if e.Conds[i].Key != p.Key {
			return nil, errDamaged
		}
		cur, err := a.current(p.Key)
		if err != nil {
			return nil, err
		}
		if cur == nil || cur.Rev != e.Conds[i].Rev {
			continue
		}
		next := *cur
		if err := a.r.fill(&next, p.Data, nil); err != nil {
			return nil, err
		}
		if !keepsRefs(p.Key.Kind, cur.Value, next.Value) {
			continue
		}
		missing, err := large.replace(p.Key.Kind, cur.Value, next.Value)
		if err != nil {
			return nil, err
		}
		if missing == nil {
			data := next.Encode(p.Data)
			next.size = int32(len(data))
			puts = append(puts, planPut{old: cur, rec: &next, data: data})
		}
	}
	if refused := large.fits(e, size); refused != nil {
		return refused, nil
	}
	if err := cmp.Or(large.joinSteps(puts), a.joinComponents(puts)); err != nil {
		return nil, err
	}
	if err := a.makeRoom(e.cost(size) + large.cost()); err != nil {
		return nil, err
	}
	if err := errors.Join(a.write(&plan{puts: puts}), large.write(a)); err != nil {
		return nil, a.failed(err)
	}
	a.showResealed(puts)
	return nil, nil
}

// keepsRefs reports whether a resealed value refers to all that the present one does. It does not if another reseal has split the record
// meanwhile. That one must stand, because writers that have read this revision use its references.
func keepsRefs(k persistence.Kind, present, resealed any) bool {
	kept := LargeRefs(k, resealed)
	return !slices.ContainsFunc(LargeRefs(k, present), func(ref node.Large) bool { return !slices.Contains(kept, ref) })
}

// showResealed replaces the values in memory whose references have changed. That frees the parts that were split off.
func (a *applying) showResealed(puts []planPut) {
	a.r.mu.Lock()
	defer a.r.mu.Unlock()
	for _, w := range puts {
		if k := w.rec.Key.Kind; !slices.Equal(LargeRefs(k, w.old.Value), LargeRefs(k, w.rec.Value)) {
			a.r.stale(k)
			a.r.x.release(w.old)
			a.r.x.put(w.rec)
			a.r.moved.Add(1)
		} else {
			w.old.hash = w.rec.hash // it stays in memory, and only the state machine reads that field
		}
	}
	a.r.ring.trim(max(minRingBytes, a.r.x.bytes/8))
}

// resealBatch and resealBytes bound an entry of records that are sealed again.
const (
	resealBatch = 64
	resealBytes = 256 << 10
)

// ResealEntry encodes the first of some records anew, as many as fit one entry, and returns the others. With the new formats it splits off
// their large parts; those that are split off already are not touched.
func (r *Replica) ResealEntry(keys []persistence.Key) (e *Entry, left []persistence.Key, err error) {
	view, done, err := r.View()
	if err != nil {
		return nil, nil, err
	}
	defer done()
	e = &Entry{Reseal: true}
	var large []packed
	for size := 0; len(keys) > 0 && len(e.Puts) < resealBatch; keys = keys[1:] {
		put, rev, parts, err := r.encodeAgain(view, keys[0])
		if err != nil {
			return nil, nil, err
		}
		if rev == 0 {
			continue
		}
		size += len(put.Data)
		for _, p := range parts {
			size += len(p.data)
		}
		if size > resealBytes && len(e.Puts) > 0 {
			break
		}
		e.Conds, e.Puts, large = append(e.Conds, persistence.Cond{Key: put.Key, Rev: rev}), append(e.Puts, put), append(large, parts...)
	}
	return e, keys, r.carry(e, large)
}

// encodeAgain encodes a stored record in the present form. The revision is 0 if there is no such record.
func (r *Replica) encodeAgain(from getter, k persistence.Key) (put EntryPut, rev node.Rev, parts []packed, err error) {
	data, err := from.Get(RecordKey(k))
	if data == nil || err != nil {
		return put, 0, nil, err
	}
	c, err := r.decodeWhole(k, data)
	if err != nil {
		return put, 0, nil, err
	}
	if r.NewFormats() {
		var rest any
		if rest, parts, err = r.Codec.split(k, c.Value); err != nil {
			return put, 0, nil, err
		} else if rest != nil {
			c.Value = rest
		}
	}
	data, err = r.writer().Encode(k, c.Value)
	return EntryPut{Key: k, Data: data}, c.Rev, parts, err
}

// SealedOtherwise finds the records that the key with the fingerprint present cannot open alone. The decoder decides
// that, because only it can tell a sealed value from a user's text that looks like one.
func (r *Replica) SealedOtherwise(present string) ([]persistence.Key, error) {
	key := r.Codec.Ring.Of(present)
	if key == nil {
		return nil, &seal.WrongKey{Want: present, Have: r.Codec.Ring.Fingerprints()}
	}
	alone := NewCodec(&seal.Ring{})
	alone.Ring.Use(key)

	sealed := func(k persistence.Key) bool { return forms[k.Kind].seal != nil }
	return r.findRecords(sealed, func(k persistence.Key, body []byte) (bool, error) {
		if !seal.MayNeedOther(body, present) {
			return false, nil
		}
		_, err := alone.Decode(k, body)
		if errors.Is(err, seal.ErrWrongKey) {
			return true, nil
		}
		return false, err
	})
}

// findRecords reads the records that among accepts, and returns those whose encoded values match.
func (r *Replica) findRecords(among func(persistence.Key) bool, matches func(persistence.Key, []byte) (bool, error)) ([]persistence.Key, error) {
	return r.findBelow([]byte{KeyRecord}, among, matches)
}

// findBelow is findRecords for the records with a prefix in the storage.
func (r *Replica) findBelow(prefix []byte, among func(persistence.Key) bool, matches func(persistence.Key, []byte) (bool, error)) ([]persistence.Key, error) {
	v, done, err := r.View()
	if err != nil {
		return nil, err
	}
	defer done()
	var out []persistence.Key
	err = v.Scan(prefix, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		k, err := ParseRecordKey(key)
		if err != nil || !among(k) {
			return err == nil, err
		}
		data, err := value()
		if err != nil {
			return false, err
		}
		_, body, err := DecodeRecord(k, data)
		if err != nil {
			return false, err
		}
		found, err := matches(k, body)
		if found {
			out = append(out, k)
		}
		return err == nil, err
	})
	return out, err
}
