// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"syscall"
	"unsafe"
)

// Pace is called with the size of each read of a scrub. It waits as long as the rate requires, and its error ends the scrub.
type Pace func(bytes int) error

const (
	uncachedChunk = 256 << 10
	sectorAlign   = 4096
)

// ReadUncached passes the content of a file to read. It comes from the disk where the file system allows that, because the page cache hides
// a sector that has gone bad. A missing or unreadable file is a *Damage.
func ReadUncached(path string, pace Pace, read func(io.Reader) error) error {
	f, err := os.OpenFile(path, os.O_RDONLY|directIO, 0)
	if errors.Is(err, syscall.EINVAL) {
		f, err = os.Open(path)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return Damaged(path, "it is gone")
	}
	if err != nil {
		return err
	}
	defer f.Close()
	buf := make([]byte, uncachedChunk+sectorAlign)
	skip := -uintptr(unsafe.Pointer(&buf[0])) % sectorAlign
	return read(&uncached{file: f, pace: pace, buf: buf[skip:][:uncachedChunk]})
}

// ReadAllUncached is ReadUncached for a file that fits into memory.
func ReadAllUncached(path string, pace Pace) (data []byte, err error) {
	err = ReadUncached(path, pace, func(r io.Reader) (err error) {
		data, err = io.ReadAll(r)
		return err
	})
	return data, err
}

// uncached reads whole aligned chunks, as direct IO requires.
type uncached struct {
	file      *os.File
	pace      Pace
	buf, rest []byte
	ended     bool
}

// Read implements io.Reader.
func (u *uncached) Read(p []byte) (int, error) {
	if len(u.rest) == 0 && !u.ended {
		n, err := u.file.Read(u.buf)
		switch {
		case errors.Is(err, syscall.EIO):
			return 0, Damaged(u.file.Name(), "the disk cannot read it")
		case err != nil && !errors.Is(err, io.EOF):
			return 0, err
		}
		if err := u.pace(n); err != nil {
			return 0, err
		}
		u.rest, u.ended = u.buf[:n], n < len(u.buf)
	}
	if len(u.rest) == 0 {
		return 0, io.EOF
	}
	n := copy(p, u.rest)
	u.rest = u.rest[n:]
	return n, nil
}
