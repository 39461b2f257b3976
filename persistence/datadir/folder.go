// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Folder is a data folder, by its path.
type Folder string

// LogSuffix ends the names of the log's files.
const LogSuffix = ".wal"

// firstState is the state folder with which a data folder begins.
const firstState = "state-1"

// Log is the folder of the log's files.
func (d Folder) Log() string { return filepath.Join(string(d), "wal") }

// Snapshots is the folder of the log's snapshots.
func (d Folder) Snapshots() string { return filepath.Join(string(d), "snapshots") }

// Current is the file that names the state in use.
func (d Folder) Current() string { return filepath.Join(string(d), "CURRENT") }

// State returns the folder of the state in use and removes what a broken restore left beside it.
func (d Folder) State() (string, error) {
	all, err := filepath.Glob(filepath.Join(string(d), "state-*"))
	if err != nil {
		return "", err
	}
	data, err := os.ReadFile(d.Current())
	name := strings.TrimSpace(string(data))
	switch {
	case errors.Is(err, fs.ErrNotExist) && len(all) > 1:
		return "", Damaged(d.Current(), "it is gone, and which of %d state folders counts is not known", len(all))
	case errors.Is(err, fs.ErrNotExist):
		name = firstState
		if len(all) == 1 {
			name = filepath.Base(all[0])
		}
		if err := WriteFile(d.Current(), []byte(name+"\n")); err != nil {
			return "", err
		}
	case err != nil:
		return "", fmt.Errorf("the state in use: %w", err)
	case !strings.HasPrefix(name, "state-") || strings.ContainsAny(name, "/\\"):
		return "", Damaged(d.Current(), "it says %q, wanted the name of a state folder", name)
	}
	if len(all) > 0 && !slices.Contains(all, filepath.Join(string(d), name)) {
		return "", Damaged(d.Current(), "it names %s, which is not there, but %s is", name, filepath.Base(all[0]))
	}
	for _, other := range all {
		if filepath.Base(other) != name {
			if err := os.RemoveAll(other); err != nil {
				return "", err
			}
		}
	}
	return filepath.Join(string(d), name), nil
}

// NewestLog returns the active log file, or the log's folder.
func (d Folder) NewestLog() string {
	list, err := filepath.Glob(filepath.Join(d.Log(), "*"+LogSuffix))
	if err != nil || len(list) == 0 {
		return d.Log()
	}
	return slices.Max(list)
}

// NextState names a state folder for a restore.
func (d Folder) NextState() (string, error) {
	data, err := os.ReadFile(d.Current())
	if err != nil {
		return "", err
	}
	n, err := strconv.Atoi(strings.TrimPrefix(strings.TrimSpace(string(data)), "state-"))
	if err != nil {
		return "", fmt.Errorf("%s is damaged: %w", d.Current(), err)
	}
	path := filepath.Join(string(d), "state-"+strconv.Itoa(n+1))
	return path, os.RemoveAll(path)
}

// UseState makes a state folder the active one. The folder's name and the names in it become durable first: badger does not sync its
// folder when it creates a memory table, a value log or a flushed table.
func (d Folder) UseState(path string) error {
	if err := errors.Join(SyncDir(path), SyncDir(string(d))); err != nil {
		return err
	}
	return WriteFile(d.Current(), []byte(filepath.Base(path)+"\n"))
}

// WriteFile replaces a file atomically and durably.
func WriteFile(path string, data []byte) error {
	tmp := path + ".tmp"
	f, err := os.OpenFile(tmp, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename(tmp, path); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// SyncDir makes the names in a folder durable.
func SyncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// Sync makes the directory entries of the folder and its contents durable, so that a power cut cannot lose the folder of a new file.
func (d Folder) Sync() error {
	if err := SyncDir(string(d)); err != nil {
		return err
	}
	err := SyncDir(filepath.Dir(filepath.Clean(string(d))))
	if errors.Is(err, fs.ErrPermission) {
		return nil // if this process cannot read the parent, it did not just create the folder
	}
	return err
}

// LastWritten returns the local time of the last write to the log; zero = none.
func (d Folder) LastWritten() (last time.Time) {
	entries, _ := os.ReadDir(d.Log()) // opening the log reports read errors
	for _, e := range entries {
		if info, err := e.Info(); err == nil && strings.HasSuffix(e.Name(), LogSuffix) && info.ModTime().After(last) {
			last = info.ModTime()
		}
	}
	return last
}

// StateInUse is the folder of the state in use; it changes nothing.
func (d Folder) StateInUse() (string, error) {
	data, err := os.ReadFile(d.Current())
	name := strings.TrimSpace(string(data))
	if err == nil && (!strings.HasPrefix(name, "state-") || strings.ContainsAny(name, "/\\")) {
		err = fmt.Errorf("%s is damaged: it says %q, wanted the name of a state folder", d.Current(), name)
	}
	return filepath.Join(string(d), name), err
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// SumText formats the checksum of a short file, for its sidecar file or its last line.
func SumText(data []byte) string { return fmt.Sprintf("%08x\n", crc32.Checksum(data, castagnoli)) }
