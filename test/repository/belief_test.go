// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

// beliefWrite matches a statement that changes one of the fields which qualify a node's power state.
var beliefWrite = regexp.MustCompile(
	`\.(SyncFails|Overdue|MayGoOffTill|Copies|WantedPower|Unread|Doubted|Unproven|Unwatched|OffWithParent)(\.\w+)?(, [\w.]+)*( [-+]?= |\+\+|--)`)

// TestOnlyPackageBeliefWritesItsFields searches the packages that make new versions of a node.
func TestOnlyPackageBeliefWritesItsFields(t *testing.T) { // P2
	for _, planted := range []string{"s.n.SyncFails++", "n.Unread, n.Check = true, c", "n.Overdue.Till = now"} {
		if !beliefWrite.MatchString(planted) {
			t.Errorf("the check misses %q", planted)
		}
	}

	for _, pattern := range []string{"node/*.go", "node/*/*.go", "actors/*.go", "node/inventory/*.go", "persistence/*/*.go"} {
		names, _ := fs.Glob(checkout, pattern)
		if len(names) == 0 {
			t.Errorf("no file matches %s", pattern)
		}

		for _, name := range names {
			code, err := fs.ReadFile(checkout, name)
			if err != nil {
				t.Fatal(err)
			}
			onlyConverts := name == "node/record_oldstop.go" // between two stored forms of one belief
			if !strings.HasSuffix(name, "_test.go") && !onlyConverts && beliefWrite.Match(code) {
				t.Errorf("%s has %q: report the event to node/internal/belief instead", name, beliefWrite.Find(code))
			}
		}
	}
}
