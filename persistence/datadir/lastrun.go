// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// LastRunFile is the file in which a conductor notes that it runs. It is disposable: without it, the folder's age is unknown.
func (d Folder) LastRunFile() string { return filepath.Join(string(d), "last-run") }

// LastRun says when a conductor last ran on a folder.
type LastRun struct {
	At     time.Time
	Rev    uint64 // the revision that it had applied then
	Copied bool   // the file is a copy of the one that the conductor wrote
}

// lastRunNote is the first line of the file; the second is its checksum. Every note is a new file and records its own identity, so an
// older note that is copied over a newer one does not fit the file that holds it.
type lastRunNote struct {
	Format int
	At     time.Time
	Rev    uint64
	File   fileIdentity
}

const (
	lastRunFormat   = 1
	lastRunMaxBytes = 4096
)

// fileIdentity is what a copy cannot keep. It has no device number, because that may change with a reboot.
type fileIdentity struct {
	Inode   uint64
	Born    int64 // Unix nanoseconds; 0 = the file system keeps no birth time
	Changed int64 // Unix nanoseconds of the last change of the inode
}

// noteWriteTime is how much later than its creation a note may have been renamed.
const noteWriteTime = 10 * time.Second

// isCopyOf compares a file with the identity that it had at its creation. The change time counts only without a birth time, because
// chown and chmod alter it too.
func (now fileIdentity) isCopyOf(created fileIdentity) bool {
	switch {
	case now.Inode != created.Inode:
		return true
	case now.Born != 0 && created.Born != 0:
		return now.Born != created.Born
	default:
		return time.Duration(now.Changed-created.Changed) > noteWriteTime
	}
}

// LastRun reads the note. It reports false if the note is missing, damaged or in an unknown format.
func (d Folder) LastRun() (LastRun, bool) {
	f, err := os.Open(d.LastRunFile())
	if err != nil {
		return LastRun{}, false
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, lastRunMaxBytes))
	line, sum, _ := bytes.Cut(data, []byte("\n"))
	if err != nil || string(sum) != SumText(line) {
		return LastRun{}, false
	}
	var note lastRunNote
	if json.Unmarshal(line, &note) != nil || note.Format != lastRunFormat {
		return LastRun{}, false
	}
	now, err := identify(f)
	return LastRun{At: note.At, Rev: note.Rev, Copied: now.isCopyOf(note.File)}, err == nil
}

// NoteRun replaces the note. If that fails it removes the old one, which would later suggest a downtime that never happened.
func (d Folder) NoteRun(at time.Time, rev uint64) error {
	path := d.LastRunFile()
	tmp := path + ".tmp"
	err := writeNote(tmp, lastRunNote{Format: lastRunFormat, At: at.UTC(), Rev: rev})
	if err == nil {
		err = os.Rename(tmp, path)
	}
	if err != nil {
		_, _ = os.Remove(tmp), os.Remove(path) // the first error says more
		return err
	}
	return SyncDir(string(d))
}

func writeNote(path string, note lastRunNote) (err error) {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if note.File, err = identify(f); err != nil {
		return err
	}
	line, err := json.Marshal(note)
	if err != nil {
		return err
	}
	if _, err := f.WriteString(string(line) + "\n" + SumText(line)); err != nil {
		return err
	}
	return f.Sync()
}

// identifyByStat returns an identity without a birth time.
func identifyByStat(f *os.File) (fileIdentity, error) {
	var st unix.Stat_t
	err := unix.Fstat(int(f.Fd()), &st)
	return fileIdentity{Inode: st.Ino, Changed: st.Ctim.Nano()}, err
}
