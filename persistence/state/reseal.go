// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"ferrite/persistence"
	"ferrite/persistence/seal"
)

// reseal replaces values with their re-encrypted form. It skips records written in the meantime, which already use the new key.
func (a *applying) reseal(e *Entry) error {
	if len(e.Conds) != len(e.Puts) {
		return errDamaged
	}
	for i, p := range e.Puts {
		if e.Conds[i].Key != p.Key {
			return errDamaged
		}
		cur, err := a.current(p.Key)
		if err != nil {
			return err
		}
		if cur == nil || cur.Rev != e.Conds[i].Rev {
			continue
		}
		if _, err := a.r.Codec.Decode(p.Key, p.Data); err != nil {
			return err
		}
		if err := a.tx.Set(RecordKey(p.Key), cur.Encode(p.Data)); err != nil {
			return a.failed(err)
		}
	}
	return nil
}

// SealedOtherwise finds the records with values sealed with a key other than present.
func (r *Replica) SealedOtherwise(present string) ([]persistence.Key, error) {
	sealed := func(k persistence.Key) bool { return forms[k.Kind].seal != nil }
	return r.findRecords(sealed, func(_ persistence.Key, body []byte) (bool, error) { return seal.SealedByOther(body, present) })
}

// findRecords reads the records that among accepts, and returns those whose encoded values match.
func (r *Replica) findRecords(among func(persistence.Key) bool, matches func(persistence.Key, []byte) (bool, error)) ([]persistence.Key, error) {
	v, done, err := r.View()
	if err != nil {
		return nil, err
	}
	defer done()
	var out []persistence.Key
	err = v.Scan([]byte{KeyRecord}, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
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
