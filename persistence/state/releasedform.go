// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/storage"
)

var receiptPairs = RecordKey(persistence.Key{Kind: persistence.KindReceipt})

// releasedForm converts the pairs of a backup for older releases:
//
//   - Nodes lose the typed form, which the command "ferrite backup" of 0.3.0 and 0.4.0 refuses.
//   - Receipts are left out. Up to 0.6.0, they would pass for settings, which count differently in Digest.Loaded,
//     and which a rotation of the key does not seal again.
type releasedForm struct {
	shift Digest // what the conversions so far have added to the digest
}

// newReleasedForm reads the receipts ahead, because they follow the digest in the order of keys.
func newReleasedForm(v storage.View) (*releasedForm, error) {
	var receipts Measurement
	err := v.Scan(receiptPairs, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		receipts.Add(key, data)
		return err == nil, err
	})

	f := &releasedForm{}
	f.shift.sub(receipts.Found.Digest)
	return f, err
}

// writeReleased writes the pairs of a view in the released form.
func writeReleased(v storage.View, write pairWriter) error {
	form, err := newReleasedForm(v)
	if err != nil {
		return err
	}

	return writeStored(v, func(key, value []byte) error {
		if bytes.HasPrefix(key, receiptPairs) {
			return nil
		}
		return write(key, form.pair(key, value))
	})
}

// pair returns the value that the backup gets. Pairs come in the order of their keys, so all nodes precede the digest.
func (f *releasedForm) pair(key, value []byte) []byte {
	if bytes.Equal(key, digestPair) {
		return f.digest(value)
	}
	if !bytes.HasPrefix(key, []byte{KeyRecord, byte(persistence.KindNode)}) {
		return value
	}
	k, _ := ParseRecordKey(key) // it has the form
	released, converted := releasedNode(k, value)
	if !converted {
		return value
	}
	f.shift.sub(recordDigest(k, pairHash(key, value)))
	f.shift.add(recordDigest(k, pairHash(key, released)))
	return released
}

func (f *releasedForm) digest(record []byte) []byte {
	kept := decodeDigest(record)
	if kept.Rev == 0 || f.shift == (Digest{}) {
		return record
	}
	kept.add(f.shift)
	return encodeDigest(kept)
}

// releasedNode converts a record of the typed form. Secrets stay as they are sealed, so a rotation of the key meanwhile does not matter.
// A damaged record is left to the comparison with the digest, which ends the backup and starts the repair (L8).
func releasedNode(k persistence.Key, record []byte) (_ []byte, converted bool) {
	header, data, err := DecodeRecord(k, record)
	if err != nil {
		return nil, false
	}
	value, err := parseValue(k, data)
	if err != nil || !value.typed {
		return nil, false
	}
	n := &node.Node{}
	if jsonvalue.Decode(value.body, n) != nil {
		return nil, false
	}

	n.FieldsToKeys()
	value.typed = false
	data, err = jsonvalue.Append(value.appendHead(nil), asStored(n))
	return header.Encode(data), err == nil
}
