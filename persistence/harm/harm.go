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
	do   func(data []byte, at int, rng *rand.Rand) []byte // at is somewhere in its used bytes; nil = the file is gone
}

// All lists the kinds of damage that a disk, a file system or an operator can cause.
var All = []Harm{
	{"bit flipped", func(d []byte, at int, rng *rand.Rand) []byte { d[at] ^= 1 << rng.IntN(8); return d }},
	{"cut", func(d []byte, at int, _ *rand.Rand) []byte { return d[:at] }},
	{"page of zeros", func(d []byte, at int, _ *rand.Rand) []byte {
		at &^= 511
		clear(d[at:min(at+512, len(d))])
		return d
	}},
	{"gone", func([]byte, int, *rand.Rand) []byte { return nil }},
}

// Do damages a file and describes where.
func Do(t *testing.T, path string, h Harm, rng *rand.Rand) (what string) {
	t.Helper()
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	used := len(bytes.TrimRight(data, "\x00")) // files are preallocated
	at := rng.IntN(max(used, 1))
	what = fmt.Sprintf("%s %s at %d of %d", filepath.Base(path), h.Name, at, used)
	if data = h.do(data, min(at, max(len(data)-1, 0)), rng); data == nil {
		err = os.Remove(path)
	} else {
		err = os.WriteFile(path, data, 0o600)
	}
	require.NoError(t, err)
	return what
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
