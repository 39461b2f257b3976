// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
)

var updateDocs = flag.Bool("update", false, "write docs/reference/commands.md anew")

const commandsPage = "../../docs/reference/commands.md"

const commandsIntroduction = `# Commands

This page has the help of every command, as "--help" prints it. "make golden" generates it from the program, so do not edit it.
Flags that all subcommands share, such as "--api", are listed once, with their parent. For shell completion, see "ferrite completion --help".
`

func TestCommandsPage(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "FERRITE_") {
			t.Setenv(name, "") // it could be the default of a flag
		}
	}
	var page strings.Builder
	page.WriteString(strings.ReplaceAll(commandsIntroduction, `"`, "`"))
	writeCommand(&page, newRoot())
	if *updateDocs {
		require.NoError(t, os.WriteFile(commandsPage, []byte(page.String()), 0o644))
	}
	saved, err := os.ReadFile(commandsPage)
	require.NoError(t, err)
	assert.Equal(t, page.String(), string(saved), `run "make golden"`)
	assert.Contains(t, page.String(), "\n### ferrite node power\n")
	assert.NotContains(t, page.String(), "ferrite bench worker", "a hidden command")
	assert.NotContains(t, page.String(), "--scrub-rate-mb", "a setting")
}

// writeCommand writes the sections of a command and of its subcommands. cobra's own Markdown would lose the tables in help texts,
// and repeat the inherited flags and four headings for each command.
func writeCommand(page *strings.Builder, c *cobra.Command) {
	depth := max(1, strings.Count(c.CommandPath(), " "))
	fmt.Fprintf(page, "\n#%s %s\n\n", strings.Repeat("#", depth), c.CommandPath())
	children := slices.DeleteFunc(slices.Clone(c.Commands()), func(child *cobra.Command) bool { return !child.IsAvailableCommand() })
	if len(children) > 0 {
		page.WriteString("| command | what it does |\n|---|---|\n")
		for _, child := range children {
			anchor := strings.ReplaceAll(child.CommandPath(), " ", "-")
			fmt.Fprintf(page, "| [%s](#%s) | %s |\n", child.Name(), anchor, strings.ReplaceAll(child.Short, "|", `\|`))
		}
		page.WriteString("\n")
	}
	fmt.Fprintf(page, "```text\n%s\n```\n", helpText(c))
	if isServe(c) {
		page.WriteString("\nEach [setting](config.md) is also a flag of this command.\n")
	}
	for _, child := range children {
		writeCommand(page, child)
	}
}

func helpText(c *cobra.Command) string {
	parts := []string{cmp.Or(c.Long, c.Short)}
	if !isGroup(c) {
		parts = append(parts, "Usage:\n  "+c.UseLine())
	}
	if c.HasExample() {
		parts = append(parts, "Examples:\n"+c.Example)
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	c.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
		if !isServe(c) || !isSetting(f) {
			flags.AddFlag(f)
		}
	})
	if flags.HasAvailableFlags() {
		parts = append(parts, "Flags:\n"+strings.TrimRight(flags.FlagUsages(), "\n"))
	}
	return strings.Join(parts, "\n\n")
}

func isServe(c *cobra.Command) bool { return c.CommandPath() == "ferrite serve" }

func isSetting(f *pflag.Flag) bool {
	return slices.ContainsFunc(config.Options, func(o config.Option) bool { return o.Flag() == f.Name })
}
