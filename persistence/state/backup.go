// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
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
// so that damage can be located. Format 3 has the same layout, and may hold large values; it is written once the log uses them. Format 1
// has no header and one stream of pairs that an empty key ends. Snapshots of the log have the same form.
// Secrets in it are sealed; it holds only the key's fingerprint (L3).
const (
	backupMagic        = "ferrite-backup\n"
	backupVersion      = 3
	backupVersionPlain = 2
	maxPair            = 4 << 20
	blockSize          = 64 << 10 // a block is written when it has reached this
	maxBlock           = blockSize + 2*maxPair
	maxHead            = 64 << 10
)

var blockSums = crc32.MakeTable(crc32.Castagnoli)

// BackupInfo is the header of a backup.
type BackupInfo struct {
	Format int      `json:"-"`
	Rev    node.Rev `json:"-"`               // the log's position that it is a copy of
	Keys   []string `json:"keys,omitempty"`  // fingerprints of the cluster keys that its secrets may be sealed with
	Pairs  int      `json:"pairs,omitempty"` // approximate number of records and events; WriteBackup adds the pairs of large values
}

// BackupDamage reports where a backup is corrupt.
type BackupDamage struct {
	Offset int64 // byte offset of the damage, or of the start of the damaged block
	What   string
}

func (e *BackupDamage) Error() string {
	return fmt.Sprintf("the backup is damaged at byte %d: %s", e.Offset, e.What)
}

// WriteBackup writes all of a view, and returns its revision.
func WriteBackup(w io.Writer, v storage.View, info BackupInfo) (node.Rev, error) {
	rev, err := AppliedOf(v)
	if err != nil {
		return 0, err
	}
	if info.Pairs > 0 {
		large, err := largePairs(v)
		if err != nil {
			return 0, err
		}
		info.Pairs += large
	}
	head, err := json.Marshal(info)
	if err != nil {
		return 0, err
	}
	version := byte(backupVersionPlain)
	if switched, err := v.Get(RecordKey(FormatsKey)); err != nil {
		return 0, err
	} else if switched != nil {
		version = backupVersion
	}
	buf := bufio.NewWriterSize(w, blockSize)
	b := &blockWriter{w: buf, sum: sha256.New()}
	start := binary.BigEndian.AppendUint64(append([]byte(backupMagic), version), uint64(rev))
	start = appendBytes(start, head)
	if err := b.write(binary.BigEndian.AppendUint32(start, crc32.Checksum(start, blockSums))); err != nil {
		return 0, err
	}
	err = v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		if err != nil {
			return false, err
		}
		err = b.pair(key, withoutEventSecrets(key, data))
		return err == nil, err
	})
	if err != nil {
		return 0, err
	}
	if err := b.end(); err != nil {
		return 0, err
	}
	return rev, buf.Flush()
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

// ReadBackup passes the pairs of a backup to fn, which may keep them. They are valid only if it returns no error: the checksum of the whole
// comes last.
func ReadBackup(r io.Reader, fn func(key, value []byte) error) (node.Rev, error) {
	b, err := OpenBackup(r)
	if err != nil {
		return 0, err
	}
	return b.Info.Rev, b.Each(fn)
}

// BackupReader reads a backup once, from its beginning to its end.
type BackupReader struct {
	r    *bufio.Reader
	sum  hash.Hash
	at   int64 // bytes read
	Info BackupInfo
}

// OpenBackup reads the header.
func OpenBackup(r io.Reader) (*BackupReader, error) {
	b := &BackupReader{r: bufio.NewReaderSize(r, blockSize), sum: sha256.New()}
	start := make([]byte, len(backupMagic)+1+8)
	if err := b.read(start); err != nil || !bytes.HasPrefix(start, []byte(backupMagic)) {
		return nil, errors.Join(errors.New("this is not a backup of ferrite"), notEnd(err))
	}
	v := start[len(backupMagic)]
	b.Info = BackupInfo{Format: int(v), Rev: node.Rev(binary.BigEndian.Uint64(start[len(backupMagic)+1:]))}
	switch {
	case v > backupVersion:
		return nil, fmt.Errorf("backup of format %d, this one knows up to %d: %w", v, backupVersion, datadir.ErrNewer)
	case v < 1:
		return nil, &BackupDamage{int64(len(backupMagic)), "there is no format 0"}
	case v == 1:
		return b, nil
	}
	n, err := binary.ReadUvarint(b)
	if err != nil || n > maxHead {
		return nil, b.damage(int64(len(start)), err, "its head is too long")
	}
	head := make([]byte, n)
	if err := b.read(head); err != nil {
		return nil, b.damage(int64(len(start)), err, "")
	}
	whole := append(binary.AppendUvarint(start, n), head...)
	if err := b.crc(0, whole, "its head"); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(head, &b.Info); err != nil {
		return nil, &BackupDamage{int64(len(start)), "its head is not what it should be: " + err.Error()}
	}
	return b, nil
}

// Each passes all pairs to fn, which may keep them. They are valid only if it returns no error: the checksum of the whole comes last.
func (b *BackupReader) Each(fn func(key, value []byte) error) error {
	pairs := b.blocks
	if b.Info.Format == 1 {
		pairs = b.stream
	}
	if err := pairs(fn); err != nil {
		return err
	}
	want, got, at := b.sum.Sum(nil), make([]byte, sha256.Size), b.at
	if err := b.read(got); err != nil {
		return b.damage(at, err, "")
	}
	if !bytes.Equal(got, want) {
		return &BackupDamage{at, "the checksum of the whole does not fit what comes before it"}
	}
	if _, err := b.r.ReadByte(); !errors.Is(err, io.EOF) {
		return errors.Join(&BackupDamage{b.at, "something follows its end"}, notEnd(err))
	}
	return nil
}

// blocks reads the pairs of formats 2 and 3.
func (b *BackupReader) blocks(fn func(key, value []byte) error) error {
	for {
		at := b.at
		length := make([]byte, 4)
		if err := b.read(length); err != nil {
			return b.damage(at, err, "")
		}
		n := binary.BigEndian.Uint32(length)
		if n == 0 {
			return nil
		}
		if n > maxBlock {
			return &BackupDamage{at, fmt.Sprintf("a block of %d bytes, wanted %d at most", n, maxBlock)}
		}
		block := make([]byte, 4+n)
		copy(block, length)
		if err := b.read(block[4:]); err != nil {
			return b.damage(at, err, "")
		}
		if err := b.crc(at, block, fmt.Sprintf("the block of %d bytes there", n)); err != nil {
			return err
		}
		for r := (&Reader{Rest: block[4:]}); len(r.Rest) > 0; {
			key, value := r.bytes(), r.bytes()
			if r.bad {
				return &BackupDamage{at, "its pairs do not fit the block"}
			}
			if err := fn(key, value); err != nil {
				return err
			}
		}
	}
}

// crc reads the checksum that follows what was read.
func (b *BackupReader) crc(at int64, data []byte, what string) error {
	sum := make([]byte, 4)
	if err := b.read(sum); err != nil {
		return b.damage(at, err, "")
	}
	if binary.BigEndian.Uint32(sum) != crc32.Checksum(data, blockSums) {
		return &BackupDamage{at, "the checksum of " + what + " does not fit"}
	}
	return nil
}

// stream reads the pairs of format 1.
func (b *BackupReader) stream(fn func(key, value []byte) error) error {
	for {
		key, err := b.frame()
		if err != nil || len(key) == 0 {
			return err
		}
		value, err := b.frame()
		if err != nil {
			return err
		}
		if err := fn(key, value); err != nil {
			return err
		}
	}
}

func (b *BackupReader) frame() ([]byte, error) {
	at := b.at
	n, err := binary.ReadUvarint(b)
	if err != nil || n > maxPair {
		return nil, b.damage(at, err, fmt.Sprintf("a part of %d bytes, wanted %d at most", n, maxPair))
	}
	p := make([]byte, n)
	if err := b.read(p); err != nil {
		return nil, b.damage(at, err, "")
	}
	return p, nil
}

// read fills p.
func (b *BackupReader) read(p []byte) error {
	n, err := io.ReadFull(b.r, p)
	b.at += int64(n)
	_, _ = b.sum.Write(p[:n]) // a hash never fails
	return err
}

// ReadByte is for lengths.
func (b *BackupReader) ReadByte() (byte, error) {
	p := make([]byte, 1)
	err := b.read(p)
	return p[0], err
}

// damage distinguishes truncation and read errors from other corruption.
func (b *BackupReader) damage(at int64, err error, what string) error {
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return &BackupDamage{b.at, fmt.Sprintf("it ends there, in the middle of what begins at byte %d", at)}
	case err != nil && what == "":
		return fmt.Errorf("the backup cannot be read at byte %d: %w", b.at, err)
	default:
		return &BackupDamage{at, what}
	}
}

// notEnd passes on errors of reading that are not the end of the file.
func notEnd(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil
	}
	return err
}
