// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash"
	"hash/crc32"
	"io"

	"ferrite/node"
	"ferrite/persistence/datadir"
	"ferrite/persistence/storage"
)

// A backup of format 2 is
//
//	backupMagic, version byte, rev8, length and JSON of the header, CRC-32C of all that
//	blocks: length4, pairs of the storage as length and bytes each, CRC-32C of length and pairs
//	a block of length 0 without CRC, SHA-256 of all before
//
// so that damage can be located. A writer that cannot go on sends the length brokenOff and its reason in place of a block, which every
// version refuses. Format 3 has the same layout, and may hold large values; it is written once the log uses them. Format 1
// has no header and one stream of pairs that an empty key ends. Snapshots of the log have the same layout.
// Secrets in it are sealed; it holds only the key's fingerprint (L3).
const (
	backupMagic        = "ferrite-backup\n"
	backupVersion      = 3
	backupVersionPlain = 2
	maxPair            = 4 << 20
	blockSize          = 64 << 10 // a block is written when it has reached this
	maxBlock           = blockSize + 2*maxPair
	maxHead            = 64 << 10
	brokenOff          = 1<<32 - 1
)

var blockSums = crc32.MakeTable(crc32.Castagnoli)

// BackupInfo is the header of a backup.
type BackupInfo struct {
	Format int      `json:"-"`
	Rev    node.Rev `json:"-"`               // the log's position that it is a copy of
	Keys   []string `json:"keys,omitempty"`  // fingerprints of the cluster keys that its secrets may be sealed with
	Pairs  int      `json:"pairs,omitempty"` // approximate number of records and events; WriteBackup adds the pairs of large values

	Marks datadir.Marks `json:"marks,omitempty"` // of the data folder; releases before 0.7.0 recorded none
}

// BackupDamage reports where a backup is corrupt.
type BackupDamage struct {
	Offset int64 // byte offset of the damage, or of the start of the damaged block
	What   string
}

func (e *BackupDamage) Error() string {
	return fmt.Sprintf("the backup is damaged at byte %d: %s", e.Offset, e.What)
}

// WriteBackup writes all of a view, and returns its revision. If the view is damaged or does not match its digest (*Mismatch), what is
// written ends with that reason, so that nobody takes it for a backup.
func WriteBackup(w io.Writer, v storage.View, info BackupInfo) (node.Rev, error) {
	return writeBackup(w, v, info, writeStored)
}

type pairWriter func(key, value []byte) error

// writeBackup is WriteBackup with a function that decides which pairs are written.
func writeBackup(w io.Writer, v storage.View, info BackupInfo, pairs func(storage.View, pairWriter) error) (node.Rev, error) {
	buf := bufio.NewWriterSize(w, blockSize)
	b := &blockWriter{w: buf, sum: sha256.New()}
	info, err := describe(v, info)
	if err := b.head(info); err != nil {
		return 0, err
	}
	if err == nil {
		err = pairs(v, b.pair)
	}
	if err != nil {
		_ = b.write(AppendString(binary.BigEndian.AppendUint32(nil, brokenOff), datadir.Plain(err))) // the writer may be what has failed
		_ = buf.Flush()
		return 0, err
	}
	if err := b.end(); err != nil {
		return 0, err
	}
	return info.Rev, buf.Flush()
}

// describe completes a header. After an error it is still one that can be written.
func describe(v storage.View, info BackupInfo) (_ BackupInfo, err error) {
	info.Format = backupVersionPlain
	if info.Rev, err = AppliedOf(v); err != nil {
		return info, err
	}
	if info.Pairs > 0 {
		large, err := largePairs(v)
		if err != nil {
			return info, err
		}
		info.Pairs += large
	}
	switched, err := v.Get(RecordKey(VersionKey))
	if switched != nil {
		info.Format = backupVersion
	}
	return info, err
}

func (b *blockWriter) head(info BackupInfo) error {
	head, err := json.Marshal(info)
	if err != nil {
		return err
	}
	start := binary.BigEndian.AppendUint64(append([]byte(backupMagic), byte(info.Format)), uint64(info.Rev))
	start = appendBytes(start, head)
	return b.write(binary.BigEndian.AppendUint32(start, crc32.Checksum(start, blockSums)))
}

// writeStored writes the pairs of a view, and compares them with its digest.
func writeStored(v storage.View, write pairWriter) error {
	var m Measurement
	err := v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		if err != nil {
			return false, err
		}
		m.Add(key, data)
		err = write(key, withoutEventSecrets(key, data))
		return err == nil, err
	})
	if err != nil {
		return err
	}
	return m.Err()
}

// blockWriter makes blocks of pairs.
type blockWriter struct {
	w     io.Writer
	sum   hash.Hash
	block []byte // its length first
}

func (b *blockWriter) write(p []byte) error {
	_, _ = b.sum.Write(p) // a hash never fails
	_, err := b.w.Write(p)
	return err
}

func (b *blockWriter) pair(key, value []byte) error {
	if len(b.block) == 0 {
		b.block = append(b.block, 0, 0, 0, 0)
	}
	b.block = appendBytes(b.block, key)
	b.block = appendBytes(b.block, value)
	if len(b.block) < blockSize {
		return nil
	}
	return b.flush()
}

func (b *blockWriter) flush() error {
	if len(b.block) == 0 {
		return nil
	}
	binary.BigEndian.PutUint32(b.block, uint32(len(b.block)-4))
	b.block = binary.BigEndian.AppendUint32(b.block, crc32.Checksum(b.block, blockSums))
	err := b.write(b.block)
	b.block = b.block[:0]
	return err
}

func (b *blockWriter) end() error {
	if err := b.flush(); err != nil {
		return err
	}
	if err := b.write([]byte{0, 0, 0, 0}); err != nil {
		return err
	}
	_, err := b.w.Write(b.sum.Sum(nil))
	return err
}
