// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"errors"
	"io/fs"
	"sync"

	"github.com/hashicorp/raft-wal/types"
)

// filer makes the log's files. raft-wal goes on reading a completed file through its writer, which keeps a buffer as large as its largest
// batch: megabytes for each file of the log. These files exchange the writer for a reader when they are complete.
//
// raft-wal verifies no checksum when it reads an entry. These files do.
type filer struct {
	types.SegmentFiler
	sums *checksums
}

// Open implements types.SegmentFiler.
func (f filer) Open(info types.SegmentInfo) (types.SegmentReader, error) {
	r, err := f.SegmentFiler.Open(info)
	if err != nil {
		return nil, err
	}
	return checkedReader{r, info, f.sums}, nil
}

// Delete implements types.SegmentFiler.
func (f filer) Delete(baseIndex, id uint64) error {
	f.sums.forget(id)
	if err := f.SegmentFiler.Delete(baseIndex, id); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

type checkedReader struct {
	types.SegmentReader
	info types.SegmentInfo
	sums *checksums
}

// GetLog implements types.SegmentReader.
func (r checkedReader) GetLog(index uint64) (*types.PooledBuffer, error) {
	return r.sums.read(r.SegmentReader, r.info, index)
}

// Create implements types.SegmentFiler.
func (f filer) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	return f.wrap(info, f.SegmentFiler.Create)
}

// RecoverTail implements types.SegmentFiler.
func (f filer) RecoverTail(info types.SegmentInfo) (types.SegmentWriter, error) {
	return f.wrap(info, f.SegmentFiler.RecoverTail)
}

func (f filer) wrap(info types.SegmentInfo, open func(types.SegmentInfo) (types.SegmentWriter, error)) (types.SegmentWriter, error) {
	w, err := open(info)
	if err != nil {
		return nil, err
	}
	return &tailFile{filer: f, info: info, SegmentWriter: w}, nil
}

// tailFile is a file that is being written, or was by this process.
type tailFile struct {
	filer filer
	info  types.SegmentInfo

	// mu guards the field below against readers. raft-wal makes all calls that write, and Sealed, under a lock of its own.
	mu sync.RWMutex
	types.SegmentWriter
}

// Append implements types.SegmentWriter.
func (t *tailFile) Append(entries []types.LogEntry) error {
	w := t.SegmentWriter
	if err := w.Append(entries); err != nil {
		return err
	}
	if damaged := t.filer.sums.appended(t.info, entries); damaged { // only a completed file can be cut off the log
		if _, err := w.ForceSeal(); err != nil {
			return err
		}
	}
	if sealed, index, err := w.Sealed(); err == nil && sealed {
		t.complete(index)
	}
	return nil
}

// complete drops the writer. If no reader can be opened, the writer stays.
func (t *tailFile) complete(indexStart uint64) {
	w, info := t.SegmentWriter, t.info
	info.IndexStart, info.MaxIndex = indexStart, w.LastIndex()
	r, err := t.filer.SegmentFiler.Open(info)
	if err != nil {
		return
	}
	t.mu.Lock()
	t.SegmentWriter = completed{r, info}
	t.mu.Unlock()
	_ = w.Close() // all of it is synced
}

// GetLog implements types.SegmentReader.
func (t *tailFile) GetLog(index uint64) (*types.PooledBuffer, error) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.filer.sums.read(t.SegmentWriter, t.info, index)
}

// LastIndex implements types.SegmentWriter.
func (t *tailFile) LastIndex() uint64 {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.SegmentWriter.LastIndex()
}

// Close implements io.Closer.
func (t *tailFile) Close() error {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.SegmentWriter.Close()
}

// completed is a reader that answers like the writer of a sealed file.
type completed struct {
	types.SegmentReader
	info types.SegmentInfo
}

func (completed) Append([]types.LogEntry) error   { return types.ErrSealed }
func (c completed) Sealed() (bool, uint64, error) { return true, c.info.IndexStart, nil }
func (c completed) ForceSeal() (uint64, error)    { return c.info.IndexStart, nil }
func (c completed) LastIndex() uint64             { return c.info.MaxIndex }
