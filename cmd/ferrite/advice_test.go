// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

var (
	firmwareCommands = []string{"node firmware update", "baseline apply", "job retry"}

	// shownBy lists the commands that print the messages of shared code, by the beginning of its path. The longest match counts. A flag
	// that such a message names without a command must exist on all of them.
	shownBy = map[string][]string{
		"node/inventory/hardware/":                  firmwareCommands,
		"node/inventory/advice/":                    {"node maintenance"},
		"node/inventory/baseline/":                  {"baseline apply", "job retry"},
		"node/inventory/job":                        {"job retry"},
		"node/inventory/selector/":                  {"node list", "node power", "baseline create"},
		"node/":                                     {"node power", "node provision", "node deploy", "node clean", "job retry"},
		"deploy/instance/":                          {"node deploy"},
		"deploy/instance/fit.go":                    {"node deploy", "node provision", "job retry"},
		"deploy/configdrive/":                       {"node deploy"},
		"node/rules/identity_words.go":              {"node accept"},
		"cmd/ferrite/internal/machines/baseline/":   {"baseline"},
		"cmd/ferrite/internal/machines/job/":        {"job"},
		"cmd/ferrite/internal/machines/node/":       {"node"},
		"httpapi/node_release.go":                   {"node release"},
		"node/enroll/":                              {"node enroll"},
		"node/enroll/address":                       {"node enroll", "node set"},
		"node/enroll/members.go":                    {"node enroll", "node set"},
		"node/enroll/path.go":                       {"node set"},
		"cmd/ferrite/internal/machines/node/enroll": {"node enroll"},
		"cmd/ferrite/internal/machines/node/set":    {"node set"},
		"cmd/ferrite/internal/machines/job/retry":   {"job retry"},
	}

	// notAdvice are the folders and files whose flags are those of tests or of other programs.
	notAdvice = []string{
		"test", "bench", "httpapi/web", "scripts", "internal/host/launch", "deploy/boot", "bmc/redfish/kvm/runtime.go", "deploy/image/unpack.go",
		"internal/sim", "cmd/ferrite/internal/bench", "cmd/ferrite/internal/trouble/doctor/support_parts.go", "cmd/ferrite/internal/trouble/doctor/roles.go",
	}

	namedFlag = regexp.MustCompile(`(?:^|[\s("'])--([a-z][a-z-]*[a-z])(-\*)?`)
	// namedCommand matches a command up to the end of its quotes, line or clause.
	namedCommand = regexp.MustCompile(`\b(ferrite|baremetal|openstack|ansible-inventory|butane|mysql|psql|systemctl|journalctl|curl|dnsmasq|tar|git|ssh) (?:'[^'\n]*'|[^"\n;|&()])*`)
)

// messages calls visit for each string in the product's Go files.
func messages(t *testing.T, visit func(path, text string)) {
	tree := os.DirFS("../..")
	require.NoError(t, fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		hidden := path != "." && strings.HasPrefix(entry.Name(), ".")
		if skipped := hidden || slices.Contains(notAdvice, path); skipped && entry.IsDir() {
			return fs.SkipDir
		} else if skipped || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), "../../"+path, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for n := range ast.Preorder(file) {
			if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING && strings.Contains(literal.Value, "--") {
				text, err := strconv.Unquote(literal.Value)
				require.NoError(t, err)
				visit(path, text)
			}
		}
		return nil
	}))
}

func flagsIn(text string) (names []string) {
	for _, m := range namedFlag.FindAllStringSubmatch(text, -1) {
		if m[2] == "" && m[1] != "help" {
			names = append(names, m[1])
		}
	}
	return names
}

// offers reports whether a command or one of its subcommands has a flag.
func offers(c *cobra.Command, flag string) bool {
	return c.Flag(flag) != nil || slices.ContainsFunc(c.Commands(), func(sub *cobra.Command) bool { return offers(sub, flag) })
}

// commandsShowing returns the commands that print the messages of a file. A group stands for any of its commands, and "" for any at all.
func commandsShowing(path string) []string {
	longest, commands := "", []string{""}
	for prefix, showing := range shownBy {
		if strings.HasPrefix(path, prefix) && len(prefix) > len(longest) {
			longest, commands = prefix, showing
		}
	}
	return commands
}

// wrongFlags returns the flags in a message that their command lacks, like "job retry --force".
func wrongFlags(root *cobra.Command, path, text string) (wrong []string) {
	check := func(command, text string) {
		c, _, _ := root.Find(strings.Fields(command)) // an unknown command gives its group
		for _, flag := range flagsIn(text) {
			if !offers(c, flag) {
				wrong = append(wrong, c.CommandPath()+" --"+flag)
			}
		}
	}
	for _, m := range namedCommand.FindAllStringSubmatch(text, -1) {
		if m[1] == "ferrite" {
			check(strings.TrimPrefix(m[0], "ferrite "), m[0])
		}
	}
	for _, command := range commandsShowing(path) {
		check(command, namedCommand.ReplaceAllString(text, ""))
	}
	return wrong
}

func TestAdviceNamesOnlyFlagsThatTheCommandHas(t *testing.T) {
	slow.Costly(t)
	root := newRoot()
	require.Equal(t, []string{"ferrite job retry --url"}, wrongFlags(root, "node/inventory/hardware/x.go", "add --allow or --url")[1:])
	require.Len(t, wrongFlags(root, "x.go", `run "ferrite node list --force", or add --nonesuch or --allow`), 2)
	flags := 0
	messages(t, func(path, text string) {
		flags += len(flagsIn(text))
		if wrong := wrongFlags(root, path, text); len(wrong) > 0 {
			t.Errorf("%s names the missing %q: %.160q", path, wrong, text)
		}
	})
	assert.Greater(t, flags, 300, "the patterns no longer find the flags")
}
