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

	"ferrite/cluster/conductor"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cluster/join"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
	"ferrite/node"
)

// These are the files of the installed conductor. Tests point them elsewhere.
var (
	SystemFile    = config.SystemFile
	SystemDataDir = config.SystemDataDir
)

// configFiles are the files and folders that a command is given, weakest first. installed reports that nobody named any and the
// package's file applies. "serve" never takes that file by itself: a trial run would start with the service's name and keys.
func configFiles(c *cobra.Command) (names []string, installed bool) {
	if c.Flags().Changed("config") {
		given := c.Flags().Lookup("config").Value
		if several, ok := given.(*pathsFlag); ok {
			return *several, false
		}
		return []string{given.String()}, false
	}
	if file, set := os.LookupEnv("FERRITE_CONFIG"); set || c.Name() == "serve" {
		return []string{file}, false
	}
	dir := os.Getenv("FERRITE_DATA_DIR")
	if c.Flags().Changed("data-dir") {
		dir, _ = c.Flags().GetString("data-dir")
	}
	if dir != "" && filepath.Clean(dir) != SystemDataDir || unix.Access(SystemFile, unix.R_OK) != nil {
		return []string{""}, false
	}
	return []string{SystemFile}, true
}

// Named returns the files and folders that --config or FERRITE_CONFIG name, weakest first.
func Named(c *cobra.Command) []string {
	names, installed := configFiles(c)
	if installed {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })
}

// pathsFlag is --config, which may be repeated. As a string, it is the last one.
type pathsFlag []string

func (p *pathsFlag) Set(path string) error { *p = append(*p, path); return nil }
func (p *pathsFlag) Type() string          { return "string" }

func (p *pathsFlag) String() string {
	if len(*p) == 0 {
		return ""
	}
	return (*p)[len(*p)-1]
}

// load reads the settings of a command with the given function. It adds the file of a join, which lies in the data folder that the
// other sources name.
func load(c *cobra.Command, flags *pflag.FlagSet, with reader) (*config.Config, error) {
	names, installed := configFiles(c)
	files := ReadFiles(names)
	if installed { // the unit passes the data folder as a flag
		files = slices.Insert(files, 0, config.File{Name: "ferrite.service", Text: []byte("data_dir: " + SystemDataDir)})
	}
	s, err := config.Read(flags, os.Environ(), files...)
	if err != nil {
		return nil, err
	}

	if name := join.SettingsFile(s.String("data_dir")); unix.Access(name, unix.F_OK) == nil {
		file, err := ReadFile(name)
		if err != nil {
			return nil, err
		}
		file.Joined = true
		files = slices.Insert(files, 0, file)
	}
	return with(flags, os.Environ(), files...)
}

// reader is config.Read or config.Load.
type reader func(*pflag.FlagSet, []string, ...config.File) (*config.Config, error)

// noteLacking names the hardware types, interfaces and hooks of Ironic's files that Ferrite does not have.
func noteLacking(s *config.Config) {
	own, policy := drivers.Config{ProgramDir: s.String("drivers_dir")}, drivers.Builtin().Policy()
	policy.HardwareTypes = s.Strings("enabled_hardware_types")
	own.EnablePrograms(&policy)

	skills := own.Descriptors().Catalog()
	s.KeepKnown("enabled_hardware_types", skills.Types.Names())
	for _, kind := range node.InterfaceKinds {
		s.KeepKnown("enabled_"+kind+"_interfaces", skills.Types.Interfaces(kind))
	}
	s.NoteUnbuilt("enabled_deploy_interfaces", func(name string) bool { return skills.Drivers[name] != nil })
	s.KeepKnown("inspector.hooks", conductor.InspectionHooks())
}

// Peek reads settings without checking their relations. flags is nil for a command whose flags are not settings.
func Peek(c *cobra.Command, flags *pflag.FlagSet) (*config.Config, error) {
	return load(c, flags, config.Read)
}

// Load reads flags, environment and files.
func Load(c *cobra.Command) (*config.Config, error) {
	s, err := load(c, c.Flags(), config.Load)
	if err != nil {
		return nil, cmdutil.Usage(err)
	}

	noteLacking(s)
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

// BindFiles gives a command --config.
func BindFiles(c *cobra.Command) {
	c.Flags().Var(&pathsFlag{}, "config", "file of settings, YAML or Ironic's INI, or a folder of *.conf files; repeat it for more, the last wins (environment: FERRITE_CONFIG)")
}

// Bind gives a command all settings as flags, and --config.
func Bind(c *cobra.Command) {
	BindFiles(c)
	config.RegisterFlags(c.Flags())
	c.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == "token" {
			return "join-token"
		}
		return pflag.NormalizedName(name)
	})
}
