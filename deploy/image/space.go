// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"
	"golang.org/x/sys/unix"
)

// ErrFull says that the cache cannot make room for a file.
var ErrFull = errors.New("the image cache is full")

// Neighbor keeps files that matter less than images. It must not call the Cache.
type Neighbor interface {
	// Spare returns its folder, and how many bytes GiveWay can free there.
	Spare() (dir string, bytes int64)
	// GiveWay deletes files to free bytes of their disk.
	GiveWay(bytes int64)
}

// neighborsShare returns how many of the bytes that the disk lacks the neighbor can free.
func (c *Cache) neighborsShare(lacking int64) int64 {
	if lacking <= 0 || c.cfg.Neighbor == nil {
		return 0
	}

	dir, spare := c.cfg.Neighbor.Spare()
	if statNearest(dir).Dev != statNearest(c.cfg.Dir).Dev {
		return 0
	}
	return min(lacking, spare)
}

// statNearest describes dir, or the nearest folder above it that exists.
func statNearest(dir string) (st unix.Stat_t) {
	for unix.Stat(dir, &st) != nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	return st
}

// victims lists the entries to evict so that key can grow by need bytes, least recently used first, and the bytes that
// the neighbor must free. The caller holds mu.
func (c *Cache) victims(key string, need int64) (_ []*entry, fromNeighbor int64, _ error) {
	var reserved, unwritten int64
	var idle []*entry
	for _, e := range c.entries {
		reserved += e.reserved
		unwritten += e.reserved - e.written
		if !e.busy() && e.key != key {
			idle = append(idle, e)
		}
	}
	overLimit, overDisk := need-(c.cfg.MaxBytes-reserved), need-(freeSpace(c.cfg.Dir)-c.cfg.KeepFree-unwritten)
	fromNeighbor = c.neighborsShare(overDisk)
	overDisk -= fromNeighbor
	missing := max(overLimit, overDisk)
	if need <= 0 || missing <= 0 {
		return nil, fromNeighbor, nil
	}
	if c.cfg.InUse != nil {
		for _, s := range c.cfg.InUse() {
			idle = slices.DeleteFunc(idle, s.names)
		}
	}
	slices.SortFunc(idle, func(a, b *entry) int { return a.used.Compare(b.used) })
	for i, e := range idle {
		if missing -= e.reserved; missing <= 0 {
			return idle[:i+1], fromNeighbor, nil
		}
	}
	advice := fmt.Sprintf("raise image_cache_size_mb (now %d)", c.cfg.MaxBytes>>20)
	if overDisk > overLimit {
		advice = "make room on the disk of " + c.cfg.Dir
	}
	return nil, 0, fmt.Errorf("%w: at least %d bytes (%s) are missing even without its unused images: %s, or wait for running deployments to end",
		ErrFull, missing, humanize.IBytes(uint64(missing)), advice)
}

// reserve makes sure that an entry can write n more bytes.
func (c *Cache) reserve(e *entry, n int64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	need := n - (e.reserved - e.written)
	if need <= 0 {
		return nil
	}
	victims, fromNeighbor, err := c.victims(e.key, need)
	if err != nil {
		return err
	}
	if fromNeighbor > 0 {
		c.cfg.Neighbor.GiveWay(fromNeighbor)
	}
	for _, v := range victims {
		if err := os.RemoveAll(v.dir); err != nil {
			return fmt.Errorf("image_cache_dir: %w", err)
		}
		delete(c.entries, v.key)
		c.cfg.Logger.Info("an unused image is evicted from the cache", "folder", v.dir, "bytes", v.reserved)
	}
	e.reserved += need
	return nil
}

// wrote counts bytes that were added to an entry's files, or removed if n is negative.
func (c *Cache) wrote(e *entry, n int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e.written += n
}

// quotaWriter reserves room for each write, because a size is not always known in advance.
type quotaWriter struct {
	cache *Cache
	entry *entry
	to    io.Writer
}

func (w quotaWriter) Write(p []byte) (int, error) {
	if err := w.cache.reserve(w.entry, int64(len(p))); err != nil {
		return 0, err
	}
	n, err := w.to.Write(p)
	w.cache.wrote(w.entry, int64(n))
	return n, err
}

// freeSpace is the free bytes of the disk that holds dir, or will hold it.
func freeSpace(dir string) int64 {
	var st unix.Statfs_t
	for unix.Statfs(dir, &st) != nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	return int64(st.Bavail * uint64(st.Bsize))
}
