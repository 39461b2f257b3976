// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/internal/config"
)

// usage replaces cobra's alphabetical list of flags with one list for each subject.
func usage(c *cobra.Command) error {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !slices.ContainsFunc(config.Options, func(o config.Option) bool { return o.Flag() == f.Name }) {
			own.AddFlag(f)
		}
	})
	var b strings.Builder
	fmt.Fprintf(&b, "Usage:\n  %s\n\nExamples:\n%s\n\nFlags:\n%s", c.UseLine(), c.Example, own.FlagUsages())
	for _, s := range config.BySubject() {
		fmt.Fprintf(&b, "\n%s:\n", s.Title)
		width := 0
		for _, o := range s.Options {
			width = max(width, len(synopsis(o)))
		}
		for _, o := range s.Options {
			fmt.Fprintf(&b, "  %-*s  %s\n", width, synopsis(o), meaning(o))
		}
	}
	_, err := io.WriteString(c.OutOrStderr(), b.String())
	return err
}

// synopsis is a flag with the kind of its value.
func synopsis(o config.Option) string {
	if o.Kind == config.Bool {
		return "--" + o.Flag()
	}
	return "--" + o.Flag() + " " + string(o.Kind)
}

// meaning is an option's help with its choices and its default.
func meaning(o config.Option) string {
	var notes []string
	if len(o.Allowed) > 0 {
		notes = append(notes, strings.TrimPrefix(strings.Join(o.Allowed, "|"), "|"))
	}
	if o.Default != "" && o.Default != "false" && !o.OptIn {
		notes = append(notes, "default "+o.Default)
	}
	if o.Zero != "" {
		notes = append(notes, "0 = "+o.Zero)
	}
	if len(notes) == 0 {
		return o.Help
	}
	return o.Help + " (" + strings.Join(notes, "; ") + ")"
}
