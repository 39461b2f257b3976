// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package manual

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const source = "../.."

var (
	codeBlock = regexp.MustCompile("(?m)^ *```(\\w*).*\n((?s:.*?))^ *```|^\n((?:(?: {4}|\t).*\n)+)")
	indent    = regexp.MustCompile(`(?m)^[ \t]+`)
	prompted  = regexp.MustCompile(`(?m)^\$ ((?:.*\\\n)*.*\n)`)
	directive = regexp.MustCompile(`(?m)^@run (\S+) ?(.*)\n((?:@(?:edit|skip) .*\n)*)`)
	goCommand = regexp.MustCompile(`(?m)^(?:[^#\n]*[;&|(] *)?(?:\w+=\S* +)*go +\w.*`)
	andList   = regexp.MustCompile(`(?m)^.* && .*[^\\\n]$`)
)

// commandBlocks returns the commands of a page. A block counts unless its fence names another language.
func commandBlocks(page string) (blocks []string) {
	for _, m := range codeBlock.FindAllStringSubmatch(page, -1) {
		text := indent.ReplaceAllString(m[2]+m[3], "")
		switch m[1] {
		case "", "sh", "bash", "shell":
			blocks = append(blocks, text)
		case "console":
			commands := ""
			for _, line := range prompted.FindAllStringSubmatch(text, -1) {
				commands += line[1]
			}
			blocks = append(blocks, commands)
		}
	}
	return blocks
}

// manual is the command blocks by page, and the set of those that a test runs.
type manual struct {
	pages map[string][]string
	run   map[string]bool
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, files, pattern)
	return files
}

func readManual(t *testing.T) *manual {
	t.Helper()
	m := &manual{pages: map[string][]string{}, run: map[string]bool{}}
	for _, file := range glob(t, source+"/docs/*/*.md") {
		m.pages[filepath.Base(file)] = commandBlocks(readFile(t, file))
	}
	for _, file := range glob(t, source+"/*.md") {
		m.pages["../"+filepath.Base(file)] = commandBlocks(readFile(t, file))
	}
	return m
}

// expand replaces the directives of a scenario with commands. A directive that matches nothing is an error, and so is a command that needs Go.
func (m *manual) expand(scenario string) (script string, err error) {
	script = directive.ReplaceAllStringFunc(scenario, func(lines string) (commands string) {
		d := directive.FindStringSubmatch(lines)
		for _, block := range m.pages[d[1]] {
			if strings.Contains(block, d[2]) {
				m.run[block] = true
				commands += block
			}
		}
		if commands == "" {
			err = errors.Join(err, fmt.Errorf("%s has no command block with %q", d[1], d[2]))
		}
		for line := range strings.Lines(d[3]) {
			verb, rule, _ := strings.Cut(strings.TrimSpace(line), " ")
			old, text, complete := strings.Cut(rule, " => ")
			changed := strings.ReplaceAll(commands, old, text)
			if verb == "@skip" {
				changed = strings.ReplaceAll("\n"+commands, "\n"+old, "\n# "+old)[1:]
			}
			if !complete || changed == commands {
				err = errors.Join(err, fmt.Errorf("%s: %q changes nothing, or lacks =>", d[1], line))
			}
			commands = changed
		}
		for _, line := range goCommand.FindAllString(commands, -1) {
			err = errors.Join(err, fmt.Errorf("%s: the hosts have no Go, so %q needs a @skip", d[1], line))
		}
		return andList.ReplaceAllString(commands, "$0\n[ $$? = 0 ]") // set -e ignores a failure before &&
	})
	return script, err
}

func (m *manual) notRun() (blocks []string) {
	for _, page := range slices.Sorted(maps.Keys(m.pages)) {
		for _, block := range m.pages[page] {
			if !m.run[block] {
				blocks = append(blocks, page+":\n"+block)
			}
		}
	}
	return blocks
}

func TestEveryCommandBlockIsRun(t *testing.T) {
	t.Parallel()
	m := readManual(t)
	// Package test runs the sh blocks of these pages, the second half of the last with "make agent".
	for _, page := range []string{
		"README.md", "docs/guides/DEMO.md", "docs/guides/LIFE.md", "docs/guides/REPAIRS.md",
		"docs/guides/AUTOMATE.md", "docs/guides/FIRST-RACK.md",
	} {
		text, _, _ := strings.Cut(readFile(t, source+"/"+page), "\n## Test without hardware\n") // the rest of DEMO.md needs scenarios
		for _, block := range regexp.MustCompile("(?ms)^```sh\n.*?^```").FindAllString(text, -1) {
			m.run[commandBlocks(block)[0]] = true
		}
	}
	for _, file := range glob(t, "testdata/scenarios/*.sh") {
		if _, err := m.expand(readFile(t, file)); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
	for _, block := range m.notRun() {
		t.Errorf("no scenario runs this block; add it to one (see doc.go), or fence it as ```text if it is no command. %s", block)
	}
	t.Log(len(m.run), "blocks")
}

func TestPlantedBlocks(t *testing.T) {
	t.Parallel()
	page := "Text\n\n    one A\n    two\n\n```yaml\na:\n\n    b: c\n```\n1. Step\n\n       three\n\n```console\n$ four\noutput\n```\n```\nfive\n```\n"
	m := &manual{pages: map[string][]string{"P": commandBlocks(page)}, run: map[string]bool{}}
	script, err := m.expand("@run P one\n@edit A => B\n@skip two => a reason\ncheck\n")
	require.NoError(t, err)
	assert.Equal(t, "one B\n# two\ncheck\n", script)
	assert.Equal(t, []string{"P:\nthree\n", "P:\nfour\n", "P:\nfive\n"}, m.notRun())
	for _, stale := range []string{"@run P six\n", "@run P one\n@edit C => D\n", "@run P one\n@skip two\n"} {
		_, err := m.expand(stale)
		require.Error(t, err, stale)
	}
}

func TestPlantedGoCommands(t *testing.T) {
	t.Parallel()
	for line, needsGo := range map[string]bool{
		"go test ./test": true, "A=1 B=2 go test ./test": true, "cd x && go build": true, "echo $(go env GOARCH)": true,
		"ferrite node list # then go on": false, "cargo build": false,
	} {
		m := &manual{pages: map[string][]string{"P": {line + "\n"}}, run: map[string]bool{}}
		_, err := m.expand("@run P\n")
		assert.Equal(t, needsGo, err != nil, "%s: %v", line, err)
		_, err = m.expand("@run P\n@skip " + line + " => a reason\n")
		require.NoError(t, err, line)
	}
}
