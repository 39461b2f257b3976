// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"cmp"
	"log/slog"
	"os"
	"sync"
	"time"
)

// followedFile holds what a file of roles says, and reads it again when the file changes.
type followedFile[T any] struct {
	setting, name string
	parse         func(file string) (T, error)
	log           *slog.Logger
	whom          string // has a role while the file cannot be used; "" = "nobody"

	mu      sync.Mutex  // guards the fields below
	read    os.FileInfo // the file that content came from; nil = it could not be used
	content T
	looked  time.Time // when the last look at the file began
	logged  string    // the error that was logged last, so that it is not repeated for each request
}

// get returns the file's content. While the file is missing or malformed that is the zero value, which gives nobody a role.
func (f *followedFile[T]) get() T { return f.since(time.Now()) }

// since is get for a request that arrived at a time. Requests that have waited together share one look at the file.
func (f *followedFile[T]) since(arrived time.Time) T {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.looked.After(arrived) {
		return f.content
	}
	f.looked = time.Now()
	if err := f.refresh(); err == nil {
		f.logged = ""
	} else if err.Error() != f.logged {
		f.logged = err.Error()
		f.log.Warn(f.setting+" cannot be used: "+cmp.Or(f.whom, "nobody")+" has a role", "error", err)
	}
	return f.content
}

// failure says why the file could not be used at the last look; "" = it could.
func (f *followedFile[T]) failure() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.logged
}

func (f *followedFile[T]) refresh() error {
	info, err := os.Stat(f.name)
	if err == nil && !isUnchanged(f.read, info) {
		f.read = info
		f.content, err = f.parse(f.name)
	}
	if err != nil {
		var nothing T
		f.read, f.content = nil, nothing
	}
	return err
}

func isUnchanged(before, now os.FileInfo) bool {
	return os.SameFile(before, now) && now.ModTime().Equal(before.ModTime()) && now.Size() == before.Size()
}
