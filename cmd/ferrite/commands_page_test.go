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

	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/internal/config"
)

var updateDocs = flag.Bool("update", false, "write docs/reference/commands.md anew")

const commandsPage = "../../docs/reference/commands.md"

const commandsIntroduction = `# Commands

This page has the help of the commands. "make golden" generates it from the program, so do not edit it.
For the details of "ferrite bench", "ferrite sim" and "ferrite completion", see their "--help".

## Shared flags

Many commands take these flags, and list only their names. A command adds in parentheses what differs, or explains the flag anew.
The flags of a group, such as "ferrite node", also apply to its subcommands.
`

// sharedFrom is the number of commands that must describe a flag alike for the page to explain it only once.
const sharedFrom = 6

// sharedNotes are the paragraphs that many commands have in their help. The page has each once, and links to it.
var sharedNotes = []struct{ title, text string }{
	{"Confirmation", consent.Help},
	{"Jobs", batch.JobHelp},
	{"Waves", batch.PaceHelp},
	{"Environment", cmdutil.EnvironmentHelp},
}

func TestCommandsPage(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "FERRITE_") {
			t.Setenv(name, "") // it could be the default of a flag
		}
	}

	root := newRoot()
	shared := sharedFlags(root)

	var page strings.Builder
	page.WriteString(strings.ReplaceAll(commandsIntroduction, `"`, "`"))
	fmt.Fprintf(&page, "\n```text\n%s```\n", shared.FlagUsages())
	page.WriteString("\n## Shared notes\n\nEach applies to the commands that link to it.\n")
	for _, note := range sharedNotes {
		fmt.Fprintf(&page, "\n### %s\n\n```text\n%s\n```\n", note.title, strings.TrimSpace(note.text))
	}
	writeCommand(&page, root, shared)

	if *updateDocs {
		require.NoError(t, os.WriteFile(commandsPage, []byte(page.String()), 0o644))
	}
	saved, err := os.ReadFile(commandsPage)
	require.NoError(t, err)
	assert.Equal(t, page.String(), string(saved), `run "make golden"`)
	assert.Contains(t, page.String(), "\n### ferrite node power\n")
	assert.NotContains(t, page.String(), "ferrite bench worker", "a hidden command")
	assert.NotContains(t, page.String(), "--scrub-rate-mb", "a setting")
	assert.Equal(t, 1, strings.Count(page.String(), shared.Lookup("ca-file").Usage), "a shared flag")
	assert.Contains(t, page.String(), "--wave-size (default 1)", "a shared flag with another default")
}

// sharedFlags returns the flags that many commands describe alike. Of several with one name, it takes the most frequent.
func sharedFlags(root *cobra.Command) *pflag.FlagSet {
	uses := map[string]int{}
	commonest := map[string]*pflag.Flag{}
	for queue := []*cobra.Command{root}; len(queue) > 0; queue = append(queue[1:], subcommands(queue[0])...) {
		for _, f := range listedFlags(queue[0]) {
			uses[flagLine(f)]++
			rival := commonest[f.Name]
			if rival == nil || uses[flagLine(f)] > uses[flagLine(rival)] {
				commonest[f.Name] = f
			}
		}
	}

	shared := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, f := range commonest {
		if uses[flagLine(f)] >= sharedFrom {
			shared.AddFlag(f)
		}
	}
	return shared
}

// flagLine is the line of a flag in a help text.
func flagLine(f *pflag.Flag) string {
	alone := pflag.NewFlagSet("", pflag.ContinueOnError)
	alone.AddFlag(f)
	return alone.FlagUsages()
}

// listedFlags returns the flags that the section of a command names.
func listedFlags(c *cobra.Command) (flags []*pflag.Flag) {
	if isTestTool(c) {
		return nil
	}

	c.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
		onSettingsPage := isServe(c) && isSetting(f)
		if !f.Hidden && !onSettingsPage {
			flags = append(flags, f)
		}
	})
	return flags
}

func subcommands(c *cobra.Command) []*cobra.Command {
	return slices.DeleteFunc(slices.Clone(c.Commands()), func(child *cobra.Command) bool { return !child.IsAvailableCommand() })
}

// writeCommand writes the sections of a command and of its subcommands. cobra's own Markdown would lose the tables in help texts,
// and repeat the inherited flags and four headings for each command.
func writeCommand(page *strings.Builder, c *cobra.Command, shared *pflag.FlagSet) {
	depth := max(1, strings.Count(c.CommandPath(), " "))
	fmt.Fprintf(page, "\n#%s %s\n\n", strings.Repeat("#", depth), c.CommandPath())
	children := subcommands(c)
	if len(children) > 0 {
		page.WriteString("| command | what it does |\n|---|---|\n")
		for _, child := range children {
			name := child.Name()
			if !isTestTool(c) {
				name = fmt.Sprintf("[%s](#%s)", name, strings.ReplaceAll(child.CommandPath(), " ", "-"))
			}
			fmt.Fprintf(page, "| %s | %s |\n", name, strings.ReplaceAll(child.Short, "|", `\|`))
		}
		page.WriteString("\n")
	}

	if isTestTool(c) {
		fmt.Fprintf(page, "See `%s --help`.\n", c.CommandPath())
		return
	}

	writeHelp(page, helpText(c, shared))
	if isServe(c) {
		page.WriteString("\nEach [setting](config.md) is also a flag of this command.\n")
	}
	for _, child := range children {
		writeCommand(page, child, shared)
	}
}

// writeHelp writes a help text, with links in place of its shared notes.
func writeHelp(page *strings.Builder, help string) {
	var links []string
	for _, note := range sharedNotes {
		if before, after, found := strings.Cut(help, note.text+"\n\n"); found {
			help = before + "\n\n" + after
			links = append(links, fmt.Sprintf("[%s](#%[1]s)", strings.ToLower(note.title)))
		}
	}

	fmt.Fprintf(page, "```text\n%s\n```\n", help)
	if len(links) > 0 {
		fmt.Fprintf(page, "\nNotes: %s\n", strings.Join(links, ", "))
	}
}

func helpText(c *cobra.Command, shared *pflag.FlagSet) string {
	parts := []string{cmp.Or(c.Long, c.Short)}
	takesArguments := c.Use != c.Name()
	if takesArguments && !isGroup(c) {
		parts = append(parts, "Usage:\n  "+c.UseLine())
	}
	if c.HasExample() {
		parts = append(parts, "Examples:\n"+c.Example)
	}

	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	var sharedNames []string
	for _, f := range listedFlags(c) {
		if name, ok := sharedName(f, shared.Lookup(f.Name)); ok {
			sharedNames = append(sharedNames, name)
		} else {
			own.AddFlag(f)
		}
	}

	if own.HasAvailableFlags() {
		parts = append(parts, "Flags:\n"+strings.TrimRight(own.FlagUsages(), "\n"))
	}
	if len(sharedNames) > 0 {
		parts = append(parts, "Shared flags: "+strings.Join(sharedNames, ", "))
	}
	return strings.Join(parts, "\n\n")
}

// sharedName names a flag that means the same as the shared one, with what it adds to that. common may be nil.
func sharedName(f, common *pflag.Flag) (name string, ok bool) {
	if common == nil {
		return "", false
	}

	addition, extends := strings.CutPrefix(f.Usage, common.Usage+"; ")
	switch {
	case flagLine(f) == flagLine(common):
		return "--" + f.Name, true
	case f.Usage == common.Usage && f.DefValue != common.DefValue:
		return fmt.Sprintf("--%s (default %s)", f.Name, f.DefValue), true
	case extends && f.DefValue == common.DefValue:
		return fmt.Sprintf("--%s (%s)", f.Name, addition), true
	default:
		return "", false
	}
}

// isTestTool reports whether a command serves only tests and measurements. The page leaves its long help to the program.
func isTestTool(c *cobra.Command) bool {
	return strings.HasPrefix(c.CommandPath(), "ferrite bench") || strings.HasPrefix(c.CommandPath(), "ferrite sim")
}

func isServe(c *cobra.Command) bool { return c.CommandPath() == "ferrite serve" }

func isSetting(f *pflag.Flag) bool {
	return slices.ContainsFunc(config.Options, func(o config.Option) bool { return o.Flag() == f.Name })
}
