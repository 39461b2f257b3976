// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"slices"
	"sync"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/dgraph-io/badger/v4"
)

// Badger's two compactors each look for work twenty times a second, which is half of what an idle conductor costs. No option changes that.
// Badger pauses them itself around Flatten and DropAll, with two methods that it does not export. A version without them does not link,
// but the linker checks no signature, so a test names the version whose source has been read.

//go:linkname stopCompactions github.com/dgraph-io/badger/v4.(*DB).stopCompactions
func stopCompactions(*badger.DB)

//go:linkname startCompactions github.com/dgraph-io/badger/v4.(*DB).startCompactions
func startCompactions(*badger.DB)

// pauseAfter is how long the compactors keep running after a write.
const pauseAfter = 3 * time.Second

// compactors pauses badger's compactors while nothing is written and no level needs them.
type compactors struct {
	db      *badger.DB
	written chan struct{} // capacity 1
	// release ends the control, and leaves the compactors running or paused. Call it before any other method of badger that stops them.
	release func()
}

func controlCompactors(db *badger.DB) *compactors {
	c := &compactors{db: db, written: make(chan struct{}, 1)}
	stop, stopped := make(chan struct{}), make(chan struct{})
	c.release = sync.OnceFunc(func() { close(stop); <-stopped })
	go func() {
		defer close(stopped)
		c.run(stop)
	}()
	return c
}

// resume announces a write. It must come before the write, which may have to wait for a compaction.
func (c *compactors) resume() {
	select {
	case c.written <- struct{}{}:
	default:
	}
}

func (c *compactors) run(stop <-chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case <-time.After(pauseAfter):
		}
		select {
		case <-c.written:
			continue
		default:
		}
		if slices.ContainsFunc(c.db.Levels(), needsCompaction) {
			continue
		}
		// Memory tables that are still being flushed cannot stall: level 0 has fewer than 5 tables, at most 6 follow, and it takes 15.
		stopCompactions(c.db)
		select {
		case <-stop:
			return
		case <-c.written:
			startCompactions(c.db)
		}
	}
}

// needsCompaction is the rule by which badger's compactors choose a level.
func needsCompaction(l badger.LevelInfo) bool { return l.Adjusted >= 1 || l.Level == 0 && l.Score >= 1 }
