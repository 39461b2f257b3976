// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

var (
	codeInMarkdown = regexp.MustCompile("(?ms)^```.*?^```|^ {4}[^\n]*|`[^`]+`")
	ferriteCall    = regexp.MustCompile("(?m)(?:^|[`(;&|$]|bin/|sudo |do |-- ) *ferrite ((?:'[^'\n]*'|\"[^\"\n]*\"|[^'\"`\n;&|#<>)])+)")
	shellWord      = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|\S)+`)
	placeholder    = regexp.MustCompile(`^[A-Z$.…]`)
)

// checkCommandLine reports an unknown command or flag, or a value of the wrong type. Prose may name a flag without its value.
func checkCommandLine(root *cobra.Command, line string) error {
	c, rest, err := root.Find(shellWord.FindAllString(line, -1))
	if err != nil {
		return err
	}
	c.InitDefaultHelpFlag()
	err = c.Flags().ParseAll(rest, func(f *pflag.Flag, value string) error {
		if value = strings.Trim(value, `'"`); !placeholder.MatchString(value) {
			return f.Value.Set(value)
		}
		return nil
	})
	if err != nil && !errors.As(err, new(*pflag.ValueRequiredError)) {
		return err
	}
	if first := c.Flags().Arg(0); len(rest) > 0 && c.HasSubCommands() && c.Use == c.Name() && first != "" && !placeholder.MatchString(first) {
		return fmt.Errorf("%q has no command %q", c.CommandPath(), first)
	}
	if places, verb := strings.Fields(c.Use), c.Flags().Arg(0); len(rest) > 0 && len(places) > 2 && verb != "" && !placeholder.MatchString(verb) {
		if verbs := cmdutil.Choices(places[1]); len(verbs) > 0 && !slices.Contains(verbs, verb) {
			return fmt.Errorf("%q has no verb %q", c.CommandPath(), verb)
		}
	}
	return nil
}

func TestDocumentedCommandsExist(t *testing.T) {
	root := newRoot()
	root.InitDefaultCompletionCmd()
	for _, wrong := range []string{"nod list", "node lst", "node list --flod", "demo --bmcs many", "node maintenance set n1"} {
		require.Error(t, checkCommandLine(root, wrong), wrong)
	}
	checked := 0
	check := func(where, code string) {
		for _, m := range ferriteCall.FindAllStringSubmatch(code, -1) {
			checked++
			if err := checkCommandLine(root, m[1]); err != nil {
				t.Errorf("%s: ferrite %s: %v", where, m[1], err)
			}
		}
	}
	pages, err := filepath.Glob("../../docs/*/*.md")
	require.NoError(t, err)
	pages = slices.DeleteFunc(pages, func(page string) bool { return page == commandsPage }) // its examples are checked below
	for _, page := range append(pages, "../../README.md", "../../CHANGELOG.md", "../../CONTRIBUTING.md") {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		for _, code := range codeInMarkdown.FindAllString(strings.ReplaceAll(string(text), "\\\n", " "), -1) {
			if !strings.HasPrefix(code, "```hcl") { // there, "ferrite" names the provider
				check(page, strings.ReplaceAll(code, `\|`, "|"))
			}
		}
	}
	for commands := []*cobra.Command{root}; len(commands) > 0; commands = append(commands[1:], commands[0].Commands()...) {
		check("help of "+commands[0].CommandPath(), commands[0].Example)
	}
	assert.Greater(t, checked, 300, "the patterns no longer find the commands")
}
