// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"fmt"
	"slices"

	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
)

// included reads the files of Ironic that a YAML file names.
func included(f config.File) []config.File {
	path, err := f.Include()
	if err != nil {
		return []config.File{{Name: f.Name, Err: err}}
	}
	if path == "" {
		return nil
	}
	return ReadIronics(path, config.IncludeKey+" of "+f.Name)
}

// ReadIronics reads an ironic.conf, and what Ironic would find beside it. namedBy begins the error of a file that cannot be read.
func ReadIronics(path, namedBy string) []config.File {
	text, err := textfile.ReadUTF8(path)
	if err != nil {
		return []config.File{{Name: path, Err: fmt.Errorf("%s: %w", namedBy, err)}}
	}
	return slices.Insert(beside(path), 0, config.File{Name: path, Text: text, INI: true})
}

// LoadForNewHost reads files for a conductor that will start elsewhere, so this host's environment and data folder do not count.
func LoadForNewHost(files ...config.File) (*config.Config, error) {
	s, err := config.Load(nil, nil, files...)
	if err != nil {
		return nil, err
	}

	noteLacking(s)
	return s, nil
}
