// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	searchesPage = "docs/development/SEARCHES.md"
	leftOutTitle = "## Requests that are not searched"
)

// ownMessages are those that no user can send, and that the stories need not reach. Any other message counts as a request.
var ownMessages = []string{
	"HealthSample", "LoginRefused", "LookedBeforeCut", "ParentDeleted", "ProvePassword", "RecordHardware", "RenewBootOptions",
	"RestoreLine", "SSHSeen", "YieldPassword",
}

var (
	messageMethod = regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?(\w+)(?:\[\w+\])?\) MsgName\(\)`)
	quotedName    = regexp.MustCompile("`(\\w+)`")
)

// declaredMessages returns the types below package node that implement node.Msg.
func declaredMessages(t *testing.T) (names []string) {
	tree := os.DirFS("../../../node")
	require.NoError(t, fs.WalkDir(tree, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(tree, path)
		for _, found := range messageMethod.FindAllSubmatch(source, -1) {
			names = append(names, string(found[1]))
		}
		return err
	}))
	return names
}

// listedRequests returns those for which the page gives a reason.
func listedRequests(t *testing.T) (names []string) {
	page, err := os.ReadFile(filepath.Join("../../..", searchesPage))
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), leftOutTitle)
	section, _, _ = strings.Cut(section, "\n## ")

	for line := range strings.Lines(section) {
		cells := strings.Split(line, "|")
		if len(cells) != 4 || strings.TrimSpace(cells[2]) == "" {
			continue
		}
		for _, found := range quotedName.FindAllStringSubmatch(cells[1], -1) {
			names = append(names, found[1])
		}
	}
	return names
}

// checkRequests wants each request to be either among the judged messages or on the page.
func checkRequests(t *testing.T, judged map[string]bool) {
	declared, listed := declaredMessages(t), listedRequests(t)
	for _, name := range declared {
		covered := judged[name] || slices.Contains(listed, name) || slices.Contains(ownMessages, name)
		assert.True(t, covered, "no story sends %s: add a move, or give the reason in %s, or add it to ownMessages if no user can send it", name, searchesPage)
	}
	for _, name := range slices.Concat(listed, ownMessages) {
		assert.True(t, slices.Contains(declared, name), "%s is listed, and is no message", name)
	}
	for _, name := range listed {
		assert.False(t, judged[name], "%s is searched, so take it out of %s", name, searchesPage)
	}
}
