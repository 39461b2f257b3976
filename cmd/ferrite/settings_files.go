// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/sys/unix"

	"ferrite/conductor/join"
	"ferrite/internal/config"
	"ferrite/internal/textfile"
)

// The installed conductor's files. Tests point them elsewhere.
var systemFile, systemDataDir = config.SystemFile, config.SystemDataDir

// configFile is the file that a command reads, "" = none. installed reports that nobody named it and the package's file applies.
// "serve" never takes that file by itself: a trial run would start with the service's name and keys.
func configFile(c *cobra.Command) (file string, installed bool) {
	if file, _ := c.Flags().GetString("config"); file != "" || c.Flags().Changed("config") {
		return file, false
	}
	if file, set := os.LookupEnv("FERRITE_CONFIG"); set || c.Name() == "serve" {
		return file, false
	}
	dir := os.Getenv("FERRITE_DATA_DIR")
	if c.Flags().Changed("data-dir") {
		dir, _ = c.Flags().GetString("data-dir")
	}
	if dir != "" && filepath.Clean(dir) != systemDataDir || unix.Access(systemFile, unix.R_OK) != nil {
		return "", false
	}
	return systemFile, true
}

// settingsFiles reads the files of a command's settings, weakest first.
func settingsFiles(c *cobra.Command, flags *pflag.FlagSet) ([]config.File, error) {
	name, installed := configFile(c)
	file, err := readSettings(name)
	if err != nil {
		return nil, err
	}
	files := []config.File{file}
	if installed { // the unit passes the data folder as a flag
		files = slices.Insert(files, 0, config.File{Name: "ferrite.service", Text: []byte("data_dir: " + systemDataDir)})
	}
	s, err := config.Read(flags, os.Environ(), files...)
	if err != nil {
		return nil, err
	}
	name = join.SettingsFile(s.String("data_dir"))
	if unix.Access(name, unix.F_OK) == nil {
		if file, err = readSettings(name); err != nil {
			return nil, err
		}
		file.Joined = true
		files = slices.Insert(files, 0, file)
	}
	return files, nil
}

// peekSettings reads settings without checking their relations. flags is nil for a command whose flags are not settings.
func peekSettings(c *cobra.Command, flags *pflag.FlagSet) (*config.Config, error) {
	files, err := settingsFiles(c, flags)
	if err != nil {
		return nil, err
	}
	return config.Read(flags, os.Environ(), files...)
}

// loadSettings reads flags, environment and files.
func loadSettings(c *cobra.Command) (*config.Config, error) {
	files, err := settingsFiles(c, c.Flags())
	if err != nil {
		return nil, usageError{err}
	}
	s, err := config.Load(c.Flags(), os.Environ(), files...)
	if err != nil {
		return nil, usageError{err}
	}
	return s, nil
}

// readSettings reads a settings file, "" = none.
func readSettings(name string) (config.File, error) {
	if name == "" {
		return config.File{}, nil
	}
	text, err := textfile.ReadUTF8(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return config.File{}, fmt.Errorf("--config %s: there is no such file", name)
	case err != nil:
		return config.File{}, fmt.Errorf("--config: %w", err)
	}
	return config.File{Name: name, Text: text}, nil
}
