// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"cmp"
	"errors"
	"io"
	"slices"

	"github.com/hashicorp/raft-wal/types"

	"ferrite/persistence/datadir"
)

func unpaced(int) error { return nil }

// Scrub reads the log's files from the disk, and returns the first damage. Appends and cuts go on meanwhile. The file that lists the others
// is written anew if it is damaged.
func (l *Log) Scrub(pace datadir.Pace) (first error) {
	if err := l.meta.scrub(); err != nil {
		return err
	}
	for _, info := range l.meta.files() {
		f := l.sums.file(info)
		err := l.scrubFile(f, pace)
		switch {
		case err == nil:
		case !errors.As(err, new(*datadir.Damage)):
			return cmp.Or(first, err)
		case slices.ContainsFunc(l.meta.files(), func(now types.SegmentInfo) bool { return now.ID == info.ID }):
			l.sums.noteDamage(f)
			first = cmp.Or(first, err)
		}
	}
	return first
}

func (l *Log) scrubFile(f *logFile, pace datadir.Pace) error {
	written, _ := l.sums.of(f.info.ID)
	if !f.sealed() && len(written) == 0 {
		return nil // it may be listed before it is made
	}
	return datadir.ReadUncached(f.path, pace, func(r io.Reader) error {
		w, err := walkSegment(f.path, r)
		switch {
		case err != nil:
			return err
		case f.sealed():
			return w.fits(f.path, f.info, true)
		case len(w.sums) < len(written):
			return datadir.Damaged(f.path, "byte %d: %s; it holds %d entries, wanted %d", w.end, cmp.Or(w.why, "it ends there"), len(w.sums), len(written))
		}
		return nil
	})
}

// Flawed returns the last entry of the newest completed file that is damaged, or 0 if there is none. A cut up to there removes the damage.
// writing says that the file that is being written is damaged: the next append completes it.
func (l *Log) Flawed() (through uint64, writing bool) {
	for _, info := range l.meta.files() {
		if _, damaged := l.sums.of(info.ID); damaged && info.SealTime.IsZero() {
			writing = true
		} else if damaged {
			through = info.MaxIndex
		}
	}
	return through, writing
}

// OnRenewal names the function that learns of damage that the log has repaired by itself. It must not use the log.
func (l *Log) OnRenewal(fn func(damage error)) {
	l.meta.changing.Lock()
	defer l.meta.changing.Unlock()
	l.meta.renewed = fn
}
