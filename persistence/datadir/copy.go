// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Images is the default folder of the image cache. It is large and holds no state, so Copy leaves it out.
const Images = "images"

// RamdiskLogs is the folder of the ramdisks' logs. Copy leaves it out, too.
const RamdiskLogs = "ramdisk-logs"

// Copy copies the files of a folder without its holes: both log and badger reserve much more than they use.
func Copy(from, to string) error {
	return filepath.WalkDir(from, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		target := filepath.Join(to, rel)
		if e.IsDir() && (rel == Images || rel == RamdiskLogs) {
			return fs.SkipDir
		}
		if e.IsDir() {
			return os.MkdirAll(target, 0o700)
		}
		if !e.Type().IsRegular() {
			return nil
		}
		if err := copySparse(path, target); err != nil {
			return fmt.Errorf("copying %s to look at it: %w", path, err)
		}
		return nil
	})
}

func copySparse(from, to string) (err error) {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	buf, zero := make([]byte, 64<<10), make([]byte, 64<<10)
	for at := int64(0); ; {
		at = pastHole(in, at)
		n, rerr := in.ReadAt(buf, at)
		if n > 0 && !bytes.Equal(buf[:n], zero[:n]) {
			if _, err := out.WriteAt(buf[:n], at); err != nil {
				return err
			}
		}
		at += int64(n)
		if errors.Is(rerr, io.EOF) {
			return out.Truncate(at)
		}
		if rerr != nil {
			return rerr
		}
	}
}

// pastHole returns the first offset from at on that may hold data, or the end of the file. If the file system cannot tell, that is at.
func pastHole(f *os.File, at int64) int64 {
	next, err := f.Seek(at, unix.SEEK_DATA)
	if errors.Is(err, unix.ENXIO) { // no data follows
		next, err = f.Seek(0, io.SeekEnd)
	}
	if err != nil {
		return at
	}
	return max(at, next)
}
