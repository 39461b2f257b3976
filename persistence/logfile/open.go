// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
)

// SegmentSize is the size of a new file of the log. Files are allocated and deleted whole, so it is the unit in which the log takes space and
// gives it back. Each file has its size on record: those of other versions stay valid.
const SegmentSize = 16 << 20

// Log is an open raft-wal whose failed appends name their cause.
type Log struct {
	*wal.WAL
	rotation *rotationWatch
}

// Open opens the log's files, after it has read them all: damage is refused before anything is changed.
func Open(dir string, log *Logger) (*Log, error) {
	meta := &metaStore{dir: dir}
	state, err := meta.Load(dir)
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	tail, err := checkSegments(dir, state)
	if err == nil && tail.index > 0 {
		err = meta.finishSeal(state, tail)
	}
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	rotation := &rotationWatch{Logger: log}
	w, err := wal.Open(dir, wal.WithLogger(rotation), wal.WithMetaStore(meta), wal.WithSegmentSize(min(SegmentSize, wal.DefaultSegmentSize)))
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	return &Log{WAL: w, rotation: rotation}, nil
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
