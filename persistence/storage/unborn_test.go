// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"ferrite/internal/testkit/slow"
	"ferrite/persistence/harm"
)

// opened opens a folder twice and returns its step. The first open must not break the second.
func opened(t *testing.T, dir string, log *slog.Logger) (steps int) {
	t.Helper()
	for range 2 {
		b, err := Open(dir, log)
		if err != nil {
			t.Fatal(err)
		}
		n, err := stepOf(b)
		if err != nil {
			t.Error(err)
		}
		steps = n
		if err := b.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return steps
}

// A kill between creating and writing a file, or between truncating and removing it, leaves an empty file. The state still opens, and logs
// which files it removed.
func TestEmptyFilesAreNoDamage(t *testing.T) {
	slow.Costly(t)
	dir, steps := killedState(t)
	mems, logs := harm.Files(t, dir, ".mem"), harm.Files(t, dir, ".vlog")
	var first, last, lastLog int
	for name, to := range map[string]*int{mems[0]: &first, mems[len(mems)-1]: &last, logs[len(logs)-1]: &lastLog} {
		if _, err := fmt.Sscanf(filepath.Base(name), "%d.", to); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		file string
		size int64
	}{
		{fmt.Sprintf("%05d.mem", last+1), 0},
		{fmt.Sprintf("%05d.mem", last+1), 8 << 20},
		{fmt.Sprintf("%05d.mem", first-1), 0}, // cut, as it is a table by now
		{fmt.Sprintf("%06d.vlog", lastLog+1), 0},
		{fmt.Sprintf("%06d.vlog", lastLog+1), 64 << 20},
		{filepath.Base(logs[0]), 0}, // cut, as it holds nothing but old versions
	} {
		t.Run(fmt.Sprint(c.file, " of ", c.size), func(t *testing.T) {
			copied := harm.Copy(t, dir)
			path := filepath.Join(copied, c.file)
			if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, c.size)); err != nil {
				t.Fatal(err)
			}
			var said bytes.Buffer
			if n := opened(t, copied, slog.New(slog.NewTextHandler(&said, nil))); n != steps {
				t.Errorf("opened at step %d, wanted %d", n, steps)
			}
			told := strings.Count(said.String(), "is removed")
			if c.size == 0 && (told != 1 || !strings.Contains(said.String(), "file="+path)) || c.size > 0 && told != 0 {
				t.Errorf("it says: %s", said.String())
			}
		})
	}
}

// An empty value log whose values are in use is damage like any other, and nothing is removed.
func TestEmptyValueLogInUse(t *testing.T) {
	dir, _ := killedState(t)
	logs := harm.Files(t, dir, ".vlog")
	newest := logs[len(logs)-1]
	harm.Hollow(t, newest, false)
	extra := filepath.Join(dir, "99999.mem")
	if err := os.WriteFile(extra, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := Open(dir, quiet)
	if err == nil || !strings.Contains(err.Error(), newest+" is damaged: it is empty; values up to byte ") {
		t.Errorf("opened: %v", err)
	}
	if _, err := os.Stat(newest); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(extra); err != nil {
		t.Error(err)
	}
}

// The newest value log is never garbage collected, so it must not lack even old versions: badger would reuse its number.
func TestEmptyValueLogOfOldVersions(t *testing.T) {
	for name, do := range map[string]func(string) error{
		"it is empty":  func(file string) error { return os.Truncate(file, 0) },
		"it is gone, ": os.Remove,
	} {
		live := t.TempDir()
		b, err := Open(live, quiet)
		if err != nil {
			t.Fatal(err)
		}
		for _, value := range []string{strings.Repeat("v", 2*inline), "short"} {
			tx := b.Begin()
			if err := errors.Join(tx.Set([]byte("key"), []byte(value)), tx.Commit()); err != nil {
				t.Fatal(err)
			}
		}
		dir := harm.Copy(t, live)
		if err := b.Close(); err != nil {
			t.Fatal(err)
		}
		file := harm.Files(t, dir, ".vlog")[0]
		if err := do(file); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(dir, quiet); err == nil || !strings.Contains(err.Error(), file+" is damaged: "+name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// An emptied newest memory table leaves a consistent earlier state. An emptied older one is reported by name.
func TestEmptyMemoryTables(t *testing.T) {
	slow.Costly(t)
	dir, steps := killedState(t)
	split(t, harm.Files(t, dir, ".mem")[1], 10)
	mems := harm.Files(t, dir, ".mem")
	for _, zeros := range []bool{false, true} {
		for _, older := range mems[:2] {
			copied := harm.Copy(t, dir)
			file := filepath.Join(copied, filepath.Base(older))
			harm.Hollow(t, file, zeros)
			if _, err := Open(copied, quiet); err == nil || !strings.Contains(err.Error(), file+" is damaged: ") {
				t.Errorf("without an older one (zeros: %v): %v", zeros, err)
			}
		}
		newest := harm.Copy(t, dir)
		harm.Hollow(t, filepath.Join(newest, filepath.Base(mems[2])), zeros)
		if n := opened(t, newest, quiet); n != steps-20 {
			t.Errorf("without the newest one (zeros: %v) it opens at step %d, wanted %d", zeros, n, steps-20)
		}
	}
}
