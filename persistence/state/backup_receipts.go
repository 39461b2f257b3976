// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"

	"ferrite/persistence"
	"ferrite/persistence/storage"
)

var receiptPairs = RecordKey(persistence.Key{Kind: persistence.KindReceipt})

// writeWithoutReceipts writes the pairs of a backup. A restore forgets idempotency keys (R6), so their receipts are left out, and taken
// out of the digest.
func writeWithoutReceipts(v storage.View, write pairWriter) error {
	// The receipts are read ahead, because they follow the digest in the order of keys.
	var receipts Measurement
	err := v.Scan(receiptPairs, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		receipts.Add(key, data)
		return err == nil, err
	})
	if err != nil {
		return err
	}

	return writeStored(v, func(key, value []byte) error {
		if bytes.HasPrefix(key, receiptPairs) {
			return nil
		}
		if bytes.Equal(key, digestPair) {
			value = digestWithout(value, receipts.Found.Digest)
		}
		return write(key, value)
	})
}

// digestWithout returns the digest's record as it is without some records.
func digestWithout(record []byte, left Digest) []byte {
	kept := decodeDigest(record)
	if kept.Rev == 0 || left == (Digest{}) {
		return record
	}
	kept.sub(left)
	return encodeDigest(kept)
}
