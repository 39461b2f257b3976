// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"errors"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"ferrite/persistence/datadir"
)

// checksums has the CRC-32C of each entry of the log, so that every read can be checked. The files have only those of whole batches. An
// entry's is taken when it is appended, or when its batch is verified.
type checksums struct {
	dir string

	mu      sync.RWMutex        // guards the fields below, whose keys are the numbers of files
	entries map[uint64][]uint32 // from the file's first entry on
	damaged map[uint64]bool
}

func newChecksums(dir string, files []*logFile) *checksums {
	c := &checksums{dir: dir, entries: map[uint64][]uint32{}, damaged: map[uint64]bool{}}
	for _, f := range files {
		c.entries[f.info.ID], f.sums = f.sums, nil
	}
	return c
}

func (c *checksums) file(info types.SegmentInfo) *logFile {
	return &logFile{path: filepath.Join(c.dir, segment.FileName(info)), info: info}
}

// add notes the checksums of a file's entries, from a position on, and reports whether the file is known to be damaged.
func (c *checksums) add(id, from uint64, sums []uint32) (damaged bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.entries[id]; from <= uint64(len(known)) {
		c.entries[id] = append(known[:from], sums...)
	}
	return c.damaged[id]
}

// appended is add for entries that are on the disk now.
func (c *checksums) appended(info types.SegmentInfo, entries []types.LogEntry) (damaged bool) {
	if len(entries) == 0 {
		return false
	}
	sums := make([]uint32, len(entries))
	for i, e := range entries {
		sums[i] = crc32.Checksum(e.Data, castagnoli)
	}
	return c.add(info.ID, entries[0].Index-info.BaseIndex, sums)
}

func (c *checksums) of(id uint64) (sums []uint32, damaged bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.entries[id], c.damaged[id]
}

func (c *checksums) forget(id uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.entries, id)
	delete(c.damaged, id)
}

// noteDamage also removes the file's outline, so that the next start reads the file.
func (c *checksums) noteDamage(f *logFile) {
	_ = os.Remove(f.outlinePath()) // it may have none
	c.mu.Lock()
	defer c.mu.Unlock()
	c.damaged[f.info.ID] = true
}

// read returns an entry of a file if it is the one that was written.
func (c *checksums) read(r types.SegmentReader, info types.SegmentInfo, index uint64) (*types.PooledBuffer, error) {
	entry, err := r.GetLog(index)
	if errors.Is(err, types.ErrNotFound) || errors.Is(err, fs.ErrClosed) {
		return nil, err
	}
	sums, _ := c.of(info.ID)
	if at := index - info.BaseIndex; err == nil && at < uint64(len(sums)) && crc32.Checksum(entry.Bs, castagnoli) != sums[at] {
		_ = entry.Close() // it only returns a buffer
		err = errors.New("its sum is wrong")
	}
	if err != nil {
		f := c.file(info)
		c.noteDamage(f)
		return nil, datadir.Damaged(f.path, "entry %d: %v", index, err)
	}
	return entry, nil
}
