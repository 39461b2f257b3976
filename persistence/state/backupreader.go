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
	"strings"
	"unicode"

	"ferrite/node"
	"ferrite/persistence/datadir"
)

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
		if n == brokenOff {
			return b.reason(at)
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

// reason returns why the writer did not go on.
func (b *BackupReader) reason(at int64) error {
	text, err := b.frame()
	if err != nil {
		return &BackupDamage{at, "a block has no valid length"}
	}
	return fmt.Errorf("the conductor ended the backup early, because %s; \"ferrite doctor\" shows how it is repaired", strings.Map(printable, string(text)))
}

func printable(r rune) rune {
	if unicode.IsPrint(r) {
		return r
	}
	return '?'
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
