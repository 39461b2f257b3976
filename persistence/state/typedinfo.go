// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"

	"ferrite/internal/clusterversion"
	"ferrite/internal/jsonvalue"
	"ferrite/node"
	"ferrite/persistence"
)

// A node's guard, installation and clean-up have two stored forms (ADR 70). The released form has them in DriverInternalInfo, where 0.4.0
// finds them. The typed form has them in their fields, and begins with valueVersionTyped, so that 0.4.0 refuses it. Each record says which
// form it has, so decoding needs no cluster version (L4).

// writer returns the codec for new values, which writes what the cluster version allows. A leader may reseal an old log
// before that has reached the floor.
func (r *Replica) writer() *Codec {
	if r.ClusterVersion() >= clusterversion.V3 {
		return r.typedCodec
	}
	return r.Codec
}

// withTypedInfo returns a codec like c that writes the typed form.
func (c *Codec) withTypedInfo() *Codec {
	typed := *c
	typed.typed = true
	return &typed
}

// storesTyped reports whether a value is encoded in the typed form.
func (c *Codec) storesTyped(v any) bool {
	n, isNode := v.(*node.Node)
	return c.typed && isNode && n.HasTypedInfo()
}

// releasedForm converts the pairs of a backup, because the command "ferrite backup" of 0.3.0 and 0.4.0 refuses the typed form.
// The zero value is ready.
type releasedForm struct {
	shift Digest // what the conversions so far have added to the digest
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
