// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"errors"
	"log/slog"
	"os"
	"time"

	"ferrite/internal/config"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// Config is what Open needs. Dir, Name and Key must be given; zero elsewhere means the default.
type Config struct {
	// Dir is the data folder. It is made with mode 0700.
	Dir string
	// Name is this conductor's stable name: its identity in the log's membership. A folder belongs to one name.
	Name string
	// Claim is the result of Take for Dir; nil = the folder is locked now.
	Claim *datadir.Claim
	// Incarnation is random per process start (S1). The store only logs it, beside the process that holds the folder.
	Incarnation uint64
	// Key is the cluster key, KeySize bytes. Secrets are sealed with a key derived from it (L3).
	Key []byte
	// Keys are additional keys that only decrypt, until a rotation makes one of them current. The key that the folder is sealed with takes
	// precedence over Key.
	Keys [][]byte
	// Net makes the log replicated; nil = a standalone log.
	Net *Net
	// KeepKey makes sure that the new key of a rotation is stored beside the old one. It is called before that key seals
	// anything, and again before the old one is dropped. An error holds the rotation up. It must not call the store.
	// May be nil.
	KeepKey func(key []byte) error
	// KeysChanged receives the keys of a replicated log, the current one first, so that derived keys can follow. It must not wait for the
	// store. May be nil.
	KeysChanged func(keys [][]byte)
	// KeysInUse receives the current key, and then the other key of a rotation until that is dropped. It may get the
	// same keys repeatedly, and must not call the store. May be nil.
	KeysInUse func(keys [][]byte)
	// DropKey receives the retired key and its replacement, and removes the old one from key storage. May be nil.
	DropKey func(old, key []byte)
	// Logger receives few lines: what was found at the start, and what fails. nil = slog.Default.
	Logger *slog.Logger
	// Clock stamps log entries: the age of events. nil = time.Now.
	Clock func() time.Time
	state.Bounds
	// Exit ends the process after a failed write to disk. nil = os.Exit.
	Exit func(code int)
	// Repairing receives what is damaged while Begin repairs it, which may have to wait for other members. May be nil.
	Repairing func(persistence.Trouble)
	// Restart replaces the process with a new one, whose Begin repairs the folder. nil = Exit(1).
	Restart func()
	// RenewKeys receives the keys, the current one first, in each scrub outside of a rotation. It writes their file anew if that is damaged,
	// and returns the damage. May be nil.
	RenewKeys func(keys [][]byte) (damage, err error)
	// Stop cancels the waits of a repair at the start; may be nil.
	Stop <-chan struct{}

	free   func(dir string) (uint64, error)      // see Disk.Free
	wrap   func(logfile.Store) logfile.Store     // tests: a log that fails
	hold   func(storage.Storage) storage.Storage // tests: a slow storage
	second time.Duration                         // how often the disk and the outbox are checked; 0 = 1 s

	protocol clusterversion.Version // tests: the newest version that this member claims to know; 0 = the newest
}

// disk describes the data folder's disk.
func (c Config) disk() datadir.Disk {
	return datadir.Disk{Dir: c.Dir, MinFree: c.MinFree, Free: c.free}
}

func (c Config) defaults() (Config, error) {
	switch {
	case c.Dir == "":
		return c, errors.New("the store needs a data folder")
	case c.Name == "":
		return c, errors.New("the store needs the conductor's name")
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.Exit == nil {
		c.Exit = os.Exit
	}
	if c.Restart == nil {
		c.Restart = func() { c.Exit(1) }
	}
	if c.Stop == nil && c.Net != nil {
		c.Stop = c.Net.Stop
	}
	c.Bounds = config.Complete(c.Bounds)
	if c.second == 0 {
		c.second = time.Second
	}
	if c.protocol == 0 {
		c.protocol = clusterversion.Newest
	}
	return c, nil
}
