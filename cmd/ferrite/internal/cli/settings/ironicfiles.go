// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"ferrite/internal/config"
)

// What Ironic reads by itself beside ironic.conf, in its order. A conductor does the work of both of its programs.
var (
	programFiles  = []string{"ironic-api.conf", "ironic-conductor.conf"}
	ironicFolders = []string{"ironic.conf.d", "ironic-api.conf.d", "ironic-conductor.conf.d"}
)

// ReadFiles reads files and folders of settings, weakest first, and what Ironic would find beside its own. A file that cannot be read
// carries its error.
func ReadFiles(names []string) (files []config.File) {
	afterINI, namesFolder := 0, false
	var found []config.File
	for _, name := range names {
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			files, namesFolder = append(files, readFolder(name)...), true
			continue
		}
		f := read(name)
		files = append(files, included(f)...)
		files = append(files, f)
		if f.IsINI() || filepath.Base(name) == "ironic.conf" { // the packages' file may be empty
			afterINI = len(files)
			found = append(found, beside(name)...)
		}
	}
	if namesFolder { // as with Ironic's --config-dir
		return files
	}
	// They come before a later YAML file, which is written for Ferrite. One that is named keeps its place.
	for _, f := range found {
		if !slices.ContainsFunc(files, func(other config.File) bool { return filepath.Clean(other.Name) == f.Name }) {
			files = slices.Insert(files, afterINI, f)
			afterINI++
		}
	}
	return files
}

func read(name string) config.File {
	f, err := ReadFile(name)
	f.Name, f.Err = name, err
	return f
}

func readINI(name string) config.File {
	f := read(name)
	f.INI = true
	return f
}

// beside reads the files that Ironic finds in the folder of one of its own.
func beside(file string) (files []config.File) {
	dir := filepath.Dir(file)
	for _, name := range programFiles {
		_, err := os.Lstat(filepath.Join(dir, name))
		if err == nil && filepath.Base(file) == "ironic.conf" { // Ironic skips them if it is given another file
			files = append(files, readINI(filepath.Join(dir, name)))
		}
	}
	for _, name := range ironicFolders {
		files = append(files, readFolder(filepath.Join(dir, name))...)
	}
	return files
}

// readFolder reads the *.conf files of a folder, if it exists, in the order of their names. Like Ironic, it skips hidden ones.
func readFolder(dir string) (files []config.File) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return []config.File{{Name: dir, Err: fmt.Errorf("a folder of settings cannot be read: %w", err)}}
	}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".conf") && !strings.HasPrefix(e.Name(), ".") {
			files = append(files, readINI(filepath.Join(dir, e.Name())))
		}
	}
	return files
}
