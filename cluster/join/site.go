// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"ferrite/persistence/datadir"
)

// Site is what a host brings along from an existing site. It replaces the API's address and TLS of a new cluster.
type Site struct {
	API      string              // the URL for clients
	Trust    []byte              // certificates that clients must trust for it, in PEM
	Settings map[string]string   // further lines of the host's file
	Files    map[string][]byte   // by their paths in the host's folder
	Paths    map[string][]string // settings that name paths; relative ones are in the host's folder
}

// FileSettings returns the settings that name a file which all conductors need.
func FileSettings() []string { return slices.Sorted(maps.Keys(fileNames)) }

// write puts the site's files into dir, and adds its settings. They refer to the files in home.
func (s Site) write(dir, home string, settings map[string]string) error {
	for name, text := range s.Files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := datadir.WriteFile(path, text); err != nil {
			return err
		}
	}

	maps.Copy(settings, s.Settings)
	for key, paths := range s.Paths {
		var placed []string
		for _, path := range paths {
			if !filepath.IsAbs(path) {
				path = filepath.Join(home, path)
			}
			placed = append(placed, path)
		}
		settings[key] = strings.Join(placed, ",")
	}
	return nil
}
