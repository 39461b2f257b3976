// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package harm

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/persistence/datadir"
)

// Harm is a kind of file corruption.
type Harm struct {
	Name string
	do   func(f *os.File, data []byte, at int, rng *rand.Rand) error // at is somewhere in its used bytes
}

// All lists the kinds of damage that a disk, a file system or an operator can cause.
var All = []Harm{
	{"bit flipped", func(f *os.File, data []byte, at int, rng *rand.Rand) error {
		if len(data) == 0 {
			return nil
		}
		_, err := f.WriteAt([]byte{data[at] ^ 1<<rng.IntN(8)}, int64(at))
		return err
	}},
	{"cut", func(f *os.File, _ []byte, at int, _ *rand.Rand) error { return f.Truncate(int64(at)) }},
	{"page of zeros", func(f *os.File, data []byte, at int, _ *rand.Rand) error {
		at &^= 511
		_, err := f.WriteAt(make([]byte, min(512, len(data)-at)), int64(at))
		return err
	}},
	{"gone", func(f *os.File, _ []byte, _ int, _ *rand.Rand) error { return os.Remove(f.Name()) }},
}

// Do damages a file in place, so that a process that has it open sees that too, and describes where.
func Do(t *testing.T, path string, h Harm, rng *rand.Rand) (what string) {
	t.Helper()
	what, err := Try(path, h, rng)
	require.NoError(t, err)
	return what
}

// Try is Do for a file that may vanish meanwhile.
func Try(path string, h Harm, rng *rand.Rand) (what string, err error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	defer f.Close()
	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	used := Used(data)
	at := rng.IntN(max(used, 1))
	return fmt.Sprintf("%s %s at %d of %d", filepath.Base(path), h.Name, at, used), h.do(f, data, at, rng)
}

// Used returns the length of a preallocated file without the zeros at its end. It compares whole pages, because the race detector
// checks each step of a loop over bytes, and a value log has 64 MB.
func Used(data []byte) int {
	page := make([]byte, 4096)
	for bytes.HasSuffix(data, page) {
		data = data[:len(data)-len(page)]
	}
	return len(bytes.TrimRight(data, "\x00"))
}

// Copy returns a copy of a folder to damage.
func Copy(t *testing.T, dir string) string {
	t.Helper()
	to := t.TempDir()
	require.NoError(t, datadir.Copy(dir, to))
	return to
}

// Files returns a folder's files with a suffix, sorted.
func Files(t *testing.T, dir, suffix string) []string {
	t.Helper()
	list, err := filepath.Glob(filepath.Join(dir, "*"+suffix))
	if err != nil || len(list) == 0 {
		t.Fatalf("%s in %s: %v, %v", suffix, dir, list, err)
	}
	slices.Sort(list)
	return list
}

// Hollow empties a file or overwrites it with zeros.
func Hollow(t *testing.T, file string, zeros bool) {
	t.Helper()
	info, err := os.Stat(file)
	require.NoError(t, err)
	err = os.Truncate(file, 0)
	if zeros {
		err = errors.Join(err, os.Truncate(file, info.Size()))
	}
	require.NoError(t, err)
}

// Flip is a copy of some bytes with one bit flipped.
func Flip(b []byte, at int) []byte {
	b = bytes.Clone(b)
	b[at] ^= 0x10
	return b
}

// Decay flips a bit as a failing disk does: the file keeps its time. A second call repairs it.
func Decay(t *testing.T, file string, at int64) {
	t.Helper()
	info, err := os.Stat(file)
	require.NoError(t, err)
	f, err := os.OpenFile(file, os.O_RDWR, 0)
	require.NoError(t, err)
	b := make([]byte, 1)
	_, err = f.ReadAt(b, at)
	require.NoError(t, err)
	_, err = f.WriteAt(Flip(b, 0), at)
	require.NoError(t, errors.Join(err, f.Close(), os.Chtimes(file, info.ModTime(), info.ModTime())))
}
