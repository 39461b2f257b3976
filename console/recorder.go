// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/console/stream"
	"ferrite/internal/sched/ctxtime"
)

const (
	maxPending     = 64 << 20              // bytes that wait for the disk, over all consoles
	flushAt        = 4 << 20               // of them start a write before the second is over
	recordOverhead = 64                    // bytes of a record without its data, in memory or as JSON
	coalesce       = 20 * time.Millisecond // output within this time shares a record
	maxRecord      = 32 << 10
)

// recorder buffers the output of all consoles and writes it once a second. Lines never wait for the disk.
type recorder struct {
	cfg        Config
	urgent     chan struct{}
	unrecorded atomic.Uint64

	writing sync.Mutex // guards files, lost, failed and gaveWay
	files   logFiles
	lost    map[string]int // bytes of each console that are missing at the end of its files
	failed  time.Time      // of the last failure; an outage is logged once
	gaveWay time.Time      // when a deletion for lack of room was last logged

	mu      sync.Mutex // guards the rest
	pending map[string][]stream.Record
	size    int
	gaps    map[string]int // bytes of each console that were dropped after its pending records
}

func newRecorder(cfg Config, limit int64) *recorder {
	return &recorder{
		cfg: cfg, urgent: make(chan struct{}, 1), pending: map[string][]stream.Record{}, gaps: map[string]int{},
		files: logFiles{dir: cfg.Dir, limit: limit, nodeLimit: nodeBytes, partLimit: min(partBytes, limit/4), node: cfg.Node},
		lost:  map[string]int{},
	}
}

// add queues a copy of a record.
func (r *recorder) add(uuid string, rec stream.Record) {
	if r.files.limit == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.size >= maxPending {
		r.gaps[uuid] += len(rec.Data)
		return
	}
	queue := r.pending[uuid]
	if i := len(queue) - 1; i >= 0 && rec.Marker+queue[i].Marker == "" && rec.Time.Sub(queue[i].Time) < coalesce && len(queue[i].Data) < maxRecord {
		queue[i].Data = append(queue[i].Data, rec.Data...)
	} else {
		rec.Data = bytes.Clone(rec.Data)
		r.pending[uuid] = append(queue, rec)
		r.size += recordOverhead + len(rec.Marker)
	}
	if r.size += len(rec.Data); r.size >= flushAt {
		select {
		case r.urgent <- struct{}{}:
		default:
		}
	}
}

func (r *recorder) run(ctx context.Context) {
	r.flush() // an image may need the room of earlier recordings at once
	for ended := r.files.limit == 0; !ended; r.flush() {
		select {
		case <-time.After(ctxtime.ToBeat(time.Second)):
		case <-r.urgent:
		case <-ctx.Done():
			ended = true
		}
	}
}

var errDiskFull = errors.New("the disk is nearly full")

// flush writes what is pending.
func (r *recorder) flush() {
	if r.files.limit == 0 {
		return
	}
	r.writing.Lock()
	defer r.writing.Unlock()
	r.mu.Lock()
	pending, gaps := r.pending, r.gaps
	r.pending, r.gaps, r.size = map[string][]stream.Record{}, map[string]int{}, 0
	r.mu.Unlock()
	r.files.load()
	defer r.files.trim()
	if r.cfg.Shortage != nil && r.files.total.Load() > 0 {
		r.giveWay(r.cfg.Shortage())
	}
	if len(pending) == 0 {
		return
	}
	var failure error
	full := r.cfg.DiskFull()
	for uuid, records := range pending {
		err := errDiskFull
		if !full {
			records, err = r.write(uuid, records)
		}
		for _, rec := range records {
			gaps[uuid] += len(rec.Data)
			failure = err
		}
	}
	for uuid, n := range gaps {
		r.lost[uuid] += n
		r.unrecorded.Add(uint64(n))
	}
	if failure != nil && time.Since(r.failed) > time.Hour {
		r.cfg.Logger.Warn("console output is not being recorded; the consoles keep working", "dir", r.cfg.Dir, "error", failure)
	}
	if failure != nil {
		r.failed = time.Now()
	}
}

// write returns the records that it could not write.
func (r *recorder) write(uuid string, records []stream.Record) ([]stream.Record, error) {
	if n := r.lost[uuid]; n > 0 {
		records = slices.Insert(records, 0, stream.Record{Time: records[0].Time, Marker: lostText(n)})
	}
	for len(records) > 0 {
		n, err := r.files.write(uuid, records)
		if err != nil {
			return records, err
		}
		records = records[n:]
		delete(r.lost, uuid)
	}
	return nil, nil
}

func lostText(n int) string {
	return fmt.Sprintf("%d bytes were not recorded, because the disk was full, failing or too slow", n)
}

// openGap returns the marker of a gap that the disk does not have yet; "" = none.
func (r *recorder) openGap(uuid string) string {
	r.writing.Lock()
	defer r.writing.Unlock()
	if n := r.lost[uuid]; n > 0 {
		return lostText(n)
	}
	return ""
}
