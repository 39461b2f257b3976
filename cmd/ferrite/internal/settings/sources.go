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

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/sys/unix"

	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/conductor"
	"ferrite/conductor/join"
	"ferrite/internal/config"
	"ferrite/internal/textfile"
	"ferrite/node"
)

// These are the files of the installed conductor. Tests point them elsewhere.
var (
	SystemFile    = config.SystemFile
	SystemDataDir = config.SystemDataDir
)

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
	if dir != "" && filepath.Clean(dir) != SystemDataDir || unix.Access(SystemFile, unix.R_OK) != nil {
		return "", false
	}
	return SystemFile, true
}

// settingsFiles reads the files of a command's settings, weakest first.
func settingsFiles(c *cobra.Command, flags *pflag.FlagSet) ([]config.File, error) {
	name, installed := configFile(c)
	file, err := ReadFile(name)
	if err != nil {
		return nil, err
	}
	files := []config.File{file}
	if installed { // the unit passes the data folder as a flag
		files = slices.Insert(files, 0, config.File{Name: "ferrite.service", Text: []byte("data_dir: " + SystemDataDir)})
	}
	s, err := config.Read(flags, os.Environ(), files...)
	if err != nil {
		return nil, err
	}
	name = join.SettingsFile(s.String("data_dir"))
	if unix.Access(name, unix.F_OK) == nil {
		if file, err = ReadFile(name); err != nil {
			return nil, err
		}
		file.Joined = true
		files = slices.Insert(files, 0, file)
	}
	return files, nil
}

// Peek reads settings without checking their relations. flags is nil for a command whose flags are not settings.
func Peek(c *cobra.Command, flags *pflag.FlagSet) (*config.Config, error) {
	files, err := settingsFiles(c, flags)
	if err != nil {
		return nil, err
	}
	return config.Read(flags, os.Environ(), files...)
}

// Load reads flags, environment and files.
func Load(c *cobra.Command) (*config.Config, error) {
	files, err := settingsFiles(c, c.Flags())
	if err != nil {
		return nil, cmdutil.Usage(err)
	}
	s, err := config.Load(c.Flags(), os.Environ(), files...)
	if err != nil {
		return nil, cmdutil.Usage(err)
	}
	types := conductor.Skills().Types
	s.KeepKnown("enabled_hardware_types", types.Names())
	for _, kind := range node.InterfaceKinds {
		s.KeepKnown("enabled_"+kind+"_interfaces", types.Interfaces(kind))
	}
	return s, nil
}

// ReadFile reads a settings file, "" = none.
func ReadFile(name string) (config.File, error) {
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

// Hide keeps a hundred flags out of a command's help; the command still accepts them.
func Hide(c *cobra.Command) {
	for _, o := range config.Options {
		if err := c.Flags().MarkHidden(o.Flag()); err != nil {
			panic(err) // RegisterFlags has just made it
		}
	}
	c.Long += "\n\nAll flags of \"ferrite serve\" are accepted."
}

// Bind gives a command all settings as flags, and --config.
func Bind(c *cobra.Command) {
	c.Flags().String("config", "", "file of settings, YAML or Ironic's INI (environment: FERRITE_CONFIG)")
	config.RegisterFlags(c.Flags())
	c.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == "token" {
			return "join-token"
		}
		return pflag.NormalizedName(name)
	})
}
