// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"maps"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/inventory/wire"
	"ferrite/persistence/raftstore"
)

// next is the upcoming release; CHANGELOG.md lists its changes.
const next = "0.11.0"

var (
	// version of this binary. A release is built with -ldflags "-X main.version=0.11.0"; the others are named by time and
	// hash of their commit, so that dpkg and users see which of two is newer.
	version string
	// commit is time and hash, like 202612291530.1a2b3c4: make gives it, since not every build has git's stamp.
	commit string
)

func init() {
	if version == "" {
		info, _ := debug.ReadBuildInfo()
		version = between(cmp.Or(commit, stamp(info)))
	}
	env.Version = version
}

// between names a build that precedes the next release. The tilde sorts before the release itself.
func between(commit string) string {
	if commit == "" {
		return next + "~dev"
	}
	return next + "~git" + commit
}

// stamp is time and hash of the commit that git's stamp names, "" = there is none.
func stamp(info *debug.BuildInfo) string {
	if info == nil {
		return ""
	}
	of := map[string]string{}
	for _, s := range info.Settings {
		of[s.Key] = s.Value
	}
	at, err := time.Parse(time.RFC3339, of["vcs.time"])
	if hash := of["vcs.revision"]; err == nil && len(hash) >= 7 {
		return at.UTC().Format("200601021504") + "." + hash[:7]
	}
	return ""
}

// about is the output of "ferrite version".
type about struct {
	Version string `json:"version"`
	Go      string `json:"go"`
	OS      string `json:"os"`
	Arch    string `json:"arch"`
	MinAPI  string `json:"api_min_version"`
	MaxAPI  string `json:"api_max_version"`

	Formats map[string]int `json:"data_formats"` // see raftstore.Formats
}

func newVersion() *cobra.Command {
	var output string
	c := &cobra.Command{
		Use: "version", Short: "Print the version of this binary and of its API", Args: cmdutil.NoArgs,
		Long: `Print the version of this binary, the range of API microversions that it speaks, and the formats of its data: a newer
binary reads all older ones, and two with the same formats read each other's.`,
		Example: "  ferrite version\n" +
			"  ferrite version -o json",
		RunE: func(c *cobra.Command, _ []string) error {
			a := about{version, runtime.Version(), runtime.GOOS, runtime.GOARCH, wire.VersionString(wire.MinMinor), wire.VersionString(wire.MaxMinor), raftstore.Formats()}
			switch output {
			case "json":
				return ui.Encode(c.OutOrStdout(), a, "json")
			case "yaml":
				return ui.Print(c.OutOrStdout(), a, output)
			}
			fmt.Fprintf(c.OutOrStdout(), "ferrite %s (%s %s/%s), Bare Metal API %s to %s\n", a.Version, a.Go, a.OS, a.Arch, a.MinAPI, a.MaxAPI)
			var formats []string
			for _, what := range slices.Sorted(maps.Keys(a.Formats)) {
				formats = append(formats, fmt.Sprintf("%s %d", what, a.Formats[what]))
			}
			fmt.Fprintf(c.OutOrStdout(), "data formats: %s\n", strings.Join(formats, ", "))
			return nil
		},
	}
	cmdutil.OutputFlag(c, &output, "text", "json", "yaml")
	return c
}
