// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// released are the lines of a file that the released version wrote about itself.
func released(t *testing.T, file string) []string {
	t.Helper()
	b, err := os.ReadFile("testdata/released/" + file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(b)), "\n")
}

// TestReleasedCommandLineWorks: scripts that were written for the released version find every command and flag, with the same
// arguments. More may come, and a flag may be hidden.
func TestReleasedCommandLineWorks(t *testing.T) {
	root := newRoot()
	root.InitDefaultCompletionCmd()
	lines := released(t, "cli.txt")
	if len(lines) < 600 {
		t.Fatalf("only %d commands and flags are listed", len(lines))
	}
	for _, line := range lines {
		path, args, usage := strings.Cut(line, ":")
		path, flag, _ := strings.Cut(path, " -")
		path, same, alias := strings.Cut(path, " = ")
		c, rest, err := root.Find(strings.Fields(path)[1:])
		name, kind, _ := strings.Cut(strings.TrimPrefix(flag, "-"), " ")
		name, word, _ := strings.Cut(name, "=")
		switch _, now, _ := strings.Cut(c.Use, " "); {
		case err != nil || len(rest) > 0:
			t.Errorf("%s is gone", path)
		case alias && c.CommandPath() != same:
			t.Errorf("%s is %s, and was %s", path, c.CommandPath(), same)
		case usage && now != strings.TrimSpace(args):
			t.Errorf("%s takes %q, and took %q", path, now, strings.TrimSpace(args))
		case name != "" && takes(c, name) == "":
			t.Errorf("%s -%s is gone", path, flag)
		case word != "":
			if !slices.Contains(cmdutil.AllowWords(c.Flags().Lookup(name)), word) {
				t.Errorf("%s -%s is gone", path, flag)
			}
		case name != "" && kind != "hidden" && takes(c, name) != kind:
			t.Errorf("%s -%s takes a %s", path, flag, takes(c, name))
		}
	}
}

// takes is what help says that a flag takes; "" = there is no such flag.
func takes(c *cobra.Command, name string) string {
	c.InitDefaultHelpFlag()
	c.InheritedFlags() // so that Flags has them, too
	f := c.Flags().Lookup(name)
	if len(name) == 1 {
		f = c.Flags().ShorthandLookup(name)
	}
	if f == nil {
		return ""
	}
	kind, _ := pflag.UnquoteUsage(f)
	return cmp.Or(kind, "bool")
}

// newDefaults have changed on purpose since the release. Each has an upgrade step in the changelog.
var newDefaults = map[string]string{}

// TestReleasedSettingsWork: a settings file of the released version says the same, and what it leaves out is as it was.
func TestReleasedSettingsWork(t *testing.T) {
	code, out, errOut := ferrite("config", "show", "--effective", "-o", "json")
	var all []struct{ Key, Value string }
	if err := json.Unmarshal([]byte(out), &all); err != nil || code != 0 {
		t.Fatalf("%d %v %s", code, err, errOut)
	}
	now := map[string]string{}
	for _, o := range all {
		now[o.Key] = o.Value
	}
	lines := released(t, "settings.txt")
	if len(lines) < 150 {
		t.Fatalf("only %d settings are listed", len(lines))
	}
	for _, line := range lines {
		key, was, _ := strings.Cut(line, " =")
		was = strings.TrimSpace(was)
		if is, there := now[key]; !there {
			t.Errorf("%s is gone", key)
		} else if is != cmp.Or(newDefaults[key], was) && was != "(host)" {
			t.Errorf("%s is %q when it is left out, and was %q", key, is, was)
		}
	}
}
