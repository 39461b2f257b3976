// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"ferrite/internal/config"
	"ferrite/persistence/datadir"
)

// standInsFile marks a data folder on which an ironic.conf does not imply prefer_real_interfaces (F5). A start takes away the other
// signs of the folder's age.
const standInsFile = "stand-in-interfaces"

func standInsPath(s *config.Config) string { return filepath.Join(s.String("data_dir"), standInsFile) }

// keepsStandIns reports whether a site has run without prefer_real_interfaces, and could provide no new node with it. Where 0.5.0 may
// have run, the answer is no: a refused cleaning does less harm than a skipped one.
func keepsStandIns(s *config.Config) bool {
	if !s.ImpliesRamdisk() || isAccepted(s) {
		return false
	}
	if _, err := os.Stat(standInsPath(s)); err == nil {
		return true
	}

	// Every start of 0.5.0 leaves the mark AllFiles, unless a value waits.
	return !s.HoldsFiles() && datadir.Folder(s.String("data_dir")).RanInFirstFormat()
}

// NoteStandIns records in the data folder whether the conductor keeps its stand-ins. Call it before the folder is opened.
func NoteStandIns(s *config.Config) error {
	if s.KeepsStandIns() {
		return datadir.WriteFile(standInsPath(s), nil)
	}

	err := os.Remove(standInsPath(s))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
