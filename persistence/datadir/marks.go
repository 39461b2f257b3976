// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"os"
	"path/filepath"
)

// Marks say which of the settings that earlier releases ignored apply on a folder (ADR 77). Each is an empty file.
// Backups and gossip carry the bits, so these never change.
type Marks uint8

// The marks of a folder.
const (
	AllFiles           Marks = 1 << iota // all files of settings apply
	AllOptions                           // Ironic's files are read as Ironic reads them
	KeystoneOnLoopback                   // [keystone_authtoken] implies a sign-in wherever the API listens
	RecentOptions                        // the options of Ironic's that 0.6.0 ignored apply

	AllMarks = AllFiles | AllOptions | KeystoneOnLoopback | RecentOptions
)

var markFiles = map[Marks]string{
	AllFiles:           "all-config-files",
	AllOptions:         "all-ironic-options",
	KeystoneOnLoopback: "keystone-on-loopback",
	RecentOptions:      "ironic-options-0.7",
}

// Has reports whether m contains all of the wanted marks.
func (m Marks) Has(wanted Marks) bool { return m&wanted == wanted }

// Marks returns the marks that can be read.
func (d Folder) Marks() (marks Marks) {
	for mark, name := range markFiles {
		if _, err := os.Stat(filepath.Join(string(d), name)); err == nil {
			marks |= mark
		}
	}
	return marks
}

// Mark adds marks, and creates the folder if it is missing.
func (d Folder) Mark(marks Marks) error {
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return err
	}

	missing := marks &^ d.Marks()
	for mark, name := range markFiles {
		if !missing.Has(mark) {
			continue
		}
		if err := WriteFile(filepath.Join(string(d), name), nil); err != nil {
			return err
		}
	}
	return nil
}
