// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"errors"
	"fmt"
	"sort"
	"sync/atomic"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/segment"
)

// SegmentSize is the size of a new file of the log. Files are allocated and deleted whole, so it is the unit in which the log takes space and
// gives it back. Each file has its size on record: those of other versions stay valid.
const SegmentSize = 16 << 20

// Log is an open raft-wal whose failed appends name their cause.
type Log struct {
	*wal.WAL
	rotation *rotationWatch
	files    []*logFile // in the order of their entries
	meta     *metaStore
	sums     *checksums
	cutTail  error
}

// Open opens the log's files, after it has read them all: damage is refused before anything is changed.
func Open(dir string, log *Logger) (*Log, error) { return openChecked(dir, log, false) }

// OpenQuickly is Open without reading the files that have an outline. Each of these is checked before the first of its entries is read.
func OpenQuickly(dir string, log *Logger) (*Log, error) { return openChecked(dir, log, true) }

func openChecked(dir string, log *Logger, quickly bool) (*Log, error) {
	meta := &metaStore{dir: dir}
	state, err := meta.Load(dir)
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	files, err := checkSegments(dir, state, quickly)
	if last := len(files) - 1; err == nil && last >= 0 && files[last].index > 0 {
		err = meta.finishSeal(state, files[last].walked)
	}
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	var cutTail error
	if len(files) > 0 { // before raft-wal creates a file that is missing
		cutTail = files[len(files)-1].cutTail()
	}
	sums := newChecksums(dir, files)
	meta.listed = newOutliner(dir, files).update
	rotation := &rotationWatch{Logger: log}
	w, err := wal.Open(dir, wal.WithLogger(rotation), wal.WithMetaStore(meta), wal.WithSegmentFiler(filer{segment.NewFiler(dir, fs.New()), sums}),
		wal.WithSegmentSize(min(SegmentSize, wal.DefaultSegmentSize)))
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	return &Log{WAL: w, rotation: rotation, files: files, meta: meta, sums: sums, cutTail: cutTail}, nil
}

// CutTail returns damage if the newest file was cut or gone when the log was opened. A crash can cause that too, so it counts only when no
// state shows where the log ended.
func (l *Log) CutTail() error { return l.cutTail }

// fileOf returns the file that held an entry when the log was opened; nil = none did.
func (l *Log) fileOf(index uint64) *logFile {
	i := sort.Search(len(l.files), func(i int) bool { return l.files[i].last() >= index })
	if i == len(l.files) || index < l.files[i].info.MinIndex {
		return nil
	}
	return l.files[i]
}

// holds reports whether an entry has not been cut off the log's head.
func (l *Log) holds(index uint64) bool {
	first, err := l.FirstIndex()
	return err == nil && first > 0 && first <= index
}

// GetLog implements raft.LogStore.
func (l *Log) GetLog(index uint64, entry *raft.Log) error {
	if f := l.fileOf(index); f != nil {
		if err := f.checkOnce(l.sums); err != nil {
			if !l.holds(index) { // the file was deleted meanwhile
				return raft.ErrLogNotFound
			}
			return err
		}
	}
	return l.WAL.GetLog(index, entry)
}

// CheckFrom checks the files with the entries from an index on, so that reading these cannot find damage later.
func (l *Log) CheckFrom(index uint64) error {
	for _, f := range l.files {
		if f.last() < index {
			continue
		}
		if err := f.checkOnce(l.sums); err != nil {
			return err
		}
	}
	return nil
}

// StoreLog implements raft.LogStore.
func (l *Log) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs implements raft.LogStore.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	err := l.WAL.StoreLogs(entries)
	if cause := l.rotation.failed.Load(); err != nil && cause != nil {
		return fmt.Errorf("its next file cannot be made: %w", *cause)
	}
	return err
}

// rotationWatch keeps the error of a failed rotation. raft-wal makes its next file in the background and only logs a
// failure there. The next append then says "segment is sealed", which hides a full disk or a lack of descriptors.
type rotationWatch struct {
	*Logger
	failed atomic.Pointer[error]
}

// Error implements hclog.Logger.
func (w *rotationWatch) Error(msg string, args ...any) {
	for _, arg := range args {
		if err, ok := arg.(error); ok && msg == "rotate error" {
			w.failed.Store(&err)
		}
	}
	w.Logger.Error(msg, args...)
}
