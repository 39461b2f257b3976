// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"slices"
	"time"
)

const (
	// keptBytes of the last two days' recordings stay when the disk fills, because they may explain a recent failure.
	keptBytes = 32 << 20
	keptAge   = 2 * partAge

	// roomSlack is freed beyond what is asked for, so that the parts are seldom sorted.
	roomSlack = 16 << 20
)

// byWorth returns all parts in the order in which they go: those of deleted nodes, and then the oldest.
func (f *logFiles) byWorth() []*part {
	var orphans, others []*part
	for uuid, parts := range f.parts {
		if f.isDeleted(uuid) {
			orphans = append(orphans, parts...)
		} else {
			others = append(others, parts...)
		}
	}

	byAge := func(a, b *part) int { return a.start.Compare(b.start) }
	slices.SortFunc(orphans, byAge)
	slices.SortFunc(others, byAge)
	return append(orphans, others...)
}

func (f *logFiles) isDeleted(uuid string) bool {
	_, exists := f.node(uuid)
	return !exists
}

// spare returns the parts that may go when the disk fills, in their order, and their size.
func (f *logFiles) spare() (parts []*part, size int64) {
	parts = f.byWorth()

	var kept int64
	for i, p := range slices.Backward(parts) {
		isRecent := time.Since(p.start) < keptAge && !f.isDeleted(p.uuid)
		if !isRecent || kept+p.size > keptBytes {
			return parts[:i+1], f.total.Load() - kept
		}
		kept += p.size
	}
	return nil, 0
}

// free deletes the first of the parts, until they add up to size.
func (f *logFiles) free(parts []*part, size int64) {
	for i := 0; i < len(parts) && size > 0; i++ {
		size -= f.removeOldest(parts[i].uuid)
	}
}

// trim enforces the limit of the conductor. It frees a tenth more than needed, so that it seldom has to sort.
func (f *logFiles) trim() {
	if excess := f.total.Load() - f.limit; excess > 0 {
		f.free(f.byWorth(), excess+f.limit/10)
	}
}

// giveWay frees bytes of the disk, as far as spare parts allow. The caller holds r.writing.
func (r *recorder) giveWay(bytes int64) {
	if bytes <= 0 {
		return
	}

	parts, _ := r.files.spare()
	r.files.free(parts, bytes+roomSlack)

	if len(parts) > 0 && time.Since(r.gaveWay) > time.Hour {
		r.gaveWay = time.Now()
		r.cfg.Logger.Warn("old console recordings are deleted, because the disk is nearly full", "dir", r.cfg.Dir)
	}
}

// Spare returns the folder of the recordings, and how many bytes GiveWay can free there.
func (s *Service) Spare() (dir string, bytes int64) {
	s.recorder.writing.Lock()
	defer s.recorder.writing.Unlock()

	_, bytes = s.recorder.files.spare()
	return s.cfg.Dir, bytes
}

// GiveWay deletes old recordings to free bytes of their disk.
func (s *Service) GiveWay(bytes int64) {
	s.recorder.writing.Lock()
	defer s.recorder.writing.Unlock()

	s.recorder.giveWay(bytes)
}
