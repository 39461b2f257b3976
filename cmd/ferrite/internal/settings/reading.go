// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"cmp"
	"os"
	"path/filepath"

	"ferrite/internal/config"
	"ferrite/persistence/datadir"
)

// readingFile marks a data folder on which Ironic's files are read as Ironic reads them (ADR 77).
const readingFile = "all-ironic-options"

// load turns files into settings. Where a release before 0.6.0 may have run, what it ignored causes neither a change nor an error until
// it is confirmed.
func (l loader) load(files []config.File) (*config.Config, error) {
	s, err := l.readAs(config.AsIronic, files)
	if err == nil && !awaitsConfirmation(s) {
		l.noteMoreErasure(s, files)
		return s, nil
	}

	before, refused := l.readAs(config.Before060, files)
	if refused != nil { // no earlier release has started with these settings, but a slip in them must not count as the confirmation
		return nil, cmp.Or(err, refused)
	}
	if !awaitsConfirmation(before) {
		return s, err
	}

	if err == nil {
		s.HoldReading(before)
		err = l.usable(s)
		if err == nil || l.usable(before) != nil {
			return s, nil //nolint:nilerr // the caller reports an error that both have
		}
	}
	before.KeepReading(err)
	return before, nil
}

// noteMoreErasure compares settings that apply in full with what earlier releases made of the same files.
func (l loader) noteMoreErasure(s *config.Config, files []config.File) {
	if !l.whole || !s.FromIronic() {
		return
	}

	before, err := l.readAs(config.Before060, files)
	if err == nil { // otherwise no such release has run with them
		s.NoteMoreErasure(before)
	}
}

// awaitsConfirmation reports whether Ironic's files may have been read by an earlier release, and nobody has confirmed their new reading.
func awaitsConfirmation(s *config.Config) bool {
	if !s.FromIronic() || s.Bool("accept_ironic_options") {
		return false
	}

	// In this order, a first start that runs meanwhile cannot look like an old folder: it writes the mark before the log.
	dir := s.String("data_dir")
	return !isNew(dir) && !hasReadingMark(dir)
}

func isNew(dir string) bool {
	fresh, err := datadir.Fresh(dir)
	return err == nil && fresh
}

func hasReadingMark(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, readingFile))
	return err == nil
}

func markReading(dir string) error {
	if hasReadingMark(dir) {
		return nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return datadir.WriteFile(filepath.Join(dir, readingFile), nil)
}

// NoteNewFolder marks a new data folder before it is opened. Otherwise a first start that is interrupted would leave what looks like the
// folder of an earlier release, and the next one would do without the site's policy.
func NoteNewFolder(s *config.Config) error {
	if !s.FromIronic() || !isNew(s.String("data_dir")) {
		return nil
	}
	return markReading(s.String("data_dir"))
}

// NoteReading marks the data folder of a conductor that has started, unless something still waits for a confirmation.
func NoteReading(s *config.Config) error {
	if len(s.Held()) > 0 && !s.Bool("accept_ironic_options") {
		return nil
	}
	return markReading(s.String("data_dir"))
}

// NoteRestored marks a restored data folder like a new one, unless an earlier release may have written its backup. In that case
// Ironic's options wait for a confirmation.
func NoteRestored(dir string) (waits bool, err error) {
	if !datadir.Folder(dir).HasVersion4() {
		return !hasReadingMark(dir), nil
	}
	return false, markReading(dir)
}
