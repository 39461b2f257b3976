// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"os"
	"slices"

	"ferrite/internal/config"
	"ferrite/persistence/datadir"
)

// upgrade reads several files, of which releases before 0.5.0 read only one. Where such a release may have run, the others cause
// neither a surprise nor an error until they are accepted.
func (l loader) upgrade(files []config.File, only config.File) (s *config.Config, err error) {
	s, err = l.load(files)
	before, alone := l.load([]config.File{only})
	if alone != nil || isAccepted(before) { // nothing has run with a file that does not work alone
		return s, err
	}
	if err == nil && isAccepted(s) {
		return s, nil
	}

	mayJoin := l.starting && isMember(before)
	clusterDecides := mayJoin && (err != nil || l.usable(s) != nil)
	if !l.mayHaveRun(before) && !clusterDecides {
		return s, err
	}
	if l.usable(before) != nil {
		return s, err
	}
	if err == nil {
		s.Hold(before)
		err = l.usable(s)
	}
	if err == nil {
		return s, nil
	}
	before.DoWithout(err, l.flags, os.Environ(), slices.Concat(l.first, files)...)
	return before, nil
}

// usable returns what would keep a conductor with these settings from starting.
func (l loader) usable(s *config.Config) error {
	if !l.whole {
		return nil
	}
	if err := s.Check(); err != nil {
		return err
	}
	if _, err := Conductor(s, ""); err != nil {
		return err
	}
	for _, f := range InspectFiles(s) {
		if f.Err != nil {
			return f.Err
		}
	}
	return nil
}

func isAccepted(s *config.Config) bool {
	return folderOf(s).Marks().Has(datadir.AllFiles) || s.Bool("accept_config_files")
}
