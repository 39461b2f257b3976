// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"cmp"

	"ferrite/internal/config"
	"ferrite/persistence/datadir"
)

// load turns files into settings. Where a release before 0.6.0 may have run, what it ignored causes neither a change nor an error until
// it is confirmed.
func (l loader) load(files []config.File) (*config.Config, error) {
	s, err := l.readAs(config.AsIronic, files)
	if err == nil && !l.awaitsConfirmation(s) {
		l.noteMoreErasure(s, files)
		return s, nil
	}

	before, refused := l.readAs(config.Before060, files)
	if refused != nil { // no earlier release has started with these settings, but a slip in them must not count as the confirmation
		return nil, cmp.Or(err, refused)
	}
	if !l.awaitsConfirmation(before) {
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
func (l loader) awaitsConfirmation(s *config.Config) bool {
	return s.FromIronic() && !s.Bool("accept_ironic_options") && l.lacks(s, datadir.AllOptions)
}
