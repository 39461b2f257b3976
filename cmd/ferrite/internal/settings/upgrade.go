// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"os"
	"path/filepath"
	"slices"

	"ferrite/internal/config"
	"ferrite/persistence/datadir"
)

// acceptedFile marks a data folder whose conductor has run with all its settings files. From then on they apply as they are (ADR 77).
const acceptedFile = "all-config-files"

// upgrade reads several files, of which releases before 0.5.0 read only one. Where such a release may have run, the others cause
// neither a surprise nor an error until they are accepted.
func (l loader) upgrade(files []config.File, only config.File) (s *config.Config, surprises []string, err error) {
	s, err = l.load(files)
	before, alone := l.load([]config.File{only})
	if alone != nil || isAccepted(before) { // nothing has run with a file that does not work alone
		return s, nil, err
	}
	if err == nil && isAccepted(s) {
		return s, nil, nil
	}
	if !mayHaveRun(before) {
		if err != nil {
			return nil, nil, err
		}
		return s, s.Surprises(before), nil
	}
	if l.usable(before) != nil {
		return s, nil, err
	}
	if err == nil {
		s.Hold(before)
		err = l.usable(s)
	}
	if err == nil {
		return s, nil, nil
	}
	before.DoWithout(err, l.flags, os.Environ(), slices.Concat(l.first, files)...)
	return before, nil, nil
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

func acceptedPath(s *config.Config) string { return filepath.Join(s.String("data_dir"), acceptedFile) }

func isAccepted(s *config.Config) bool {
	_, err := os.Stat(acceptedPath(s))
	return err == nil || s.Bool("accept_config_files")
}

// mayHaveRun reports whether the settings may be those of a running site. A member with an empty folder may join an old cluster.
func mayHaveRun(s *config.Config) bool {
	fresh, err := datadir.Fresh(s.String("data_dir"))
	isMember := s.String("gossip_listen") != "" || s.String("join") != ""
	return err != nil || !fresh || isMember
}

// NoteAccepted marks the data folder of a conductor that has started, unless a value still waits for accept_config_files.
func NoteAccepted(s *config.Config) error {
	if _, err := os.Stat(acceptedPath(s)); err == nil || s.HoldsFiles() {
		return nil
	}
	return datadir.WriteFile(acceptedPath(s), nil)
}
