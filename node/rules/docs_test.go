// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"ferrite/node"
)

var update = flag.Bool("update", false, "write docs/reference/fsm.md anew")

// TestDocsAreTheTable checks docs/reference/fsm.md against the table that the code runs on; -update writes it.
func TestDocsAreTheTable(t *testing.T) {
	path := filepath.Join("..", "..", "docs", "reference", "fsm.md")
	want := fsmPage()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s is not what the table in node/flow_fsm.go says: run go test ./node/rules -run Docs -update", path)
	}
}

// fsmPage is the page: diagram, states, transitions, verbs.
func fsmPage() string {
	var b strings.Builder
	b.WriteString(`# The provision state machine

This page is made from the table in [node/flow_fsm.go](../../node/flow_fsm.go); ` + "`go test ./node/rules -run Docs -update`" + ` writes it anew.
A test compares the same table with Ironic's, row by row.

`)
	b.WriteString("```mermaid\nstateDiagram-v2\n  [*] --> enroll\n")
	for _, s := range stateOrder {
		fmt.Fprintf(&b, "  state %q as %s\n", s, id(s))
	}
	for _, s := range stateOrder {
		for _, ev := range slices.Sorted(maps.Keys(node.StateTable[s].Events)) {
			fmt.Fprintf(&b, "  %s --> %s: %s\n", id(s), id(node.StateTable[s].Events[ev]), ev)
		}
	}
	b.WriteString("```\n\n## States\n\n")
	b.WriteString(`* **stable**: may be a target; nothing is under way.
* **unstable**: on the list that decides between start and end of provision_set notifications.
* **target**: target_provision_state on the way. **patch**: PATCH is allowed although a target is set.
* **no sync**: the power sync passes by. **stuck**: without a recorded operation it ends by event fail at a start.

| state | kind | target | patch | no sync | stuck |
|---|---|---|---|---|---|
`)
	for _, s := range stateOrder {
		f := node.StateTable[s]
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s | %s |\n", s, kind(f), f.Target, mark(f.Patch), mark(f.NoSync), mark(f.Stuck))
	}
	b.WriteString("\n## Transitions\n\n| from | event | to | provision_set |\n|---|---|---|---|\n")
	for _, s := range stateOrder {
		for _, ev := range slices.Sorted(maps.Keys(node.StateTable[s].Events)) {
			to := node.StateTable[s].Events[ev]
			fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", s, ev, to, provisionStatus(s, to, ev))
		}
	}
	b.WriteString("\n## Verbs of PUT states/provision\n\n| target | event | since | from |\n|---|---|---|---|\n")
	for _, v := range slices.Sorted(maps.Keys(node.VerbTable)) {
		var from []string
		for _, s := range stateOrder {
			if _, ok := node.Next(s, node.VerbTable[v].Event); ok && !node.InternalEvent(s, node.VerbTable[v].Event) {
				name := string(s)
				if since, ok := node.VerbTable[v].States[s]; ok && since != node.VerbTable[v].Since {
					name += fmt.Sprintf(" (1.%d)", since)
				}
				from = append(from, name)
			}
		}
		fmt.Fprintf(&b, "| %s | %s | 1.%d | %s |\n", v, node.VerbTable[v].Event, node.VerbTable[v].Since, strings.Join(from, ", "))
	}
	return b.String()
}

// id is a state's name as mermaid takes it.
func id(s node.State) string { return strings.NewReplacer(" ", "_", "-", "_").Replace(string(s)) }

func mark(b bool) string {
	if b {
		return "yes"
	}
	return ""
}

func kind(f node.StateRow) string {
	var words []string
	for _, k := range []struct {
		is   bool
		word string
	}{{f.Stable, "stable"}, {f.Unstable, "unstable"}, {f.Failure, "failure"}, {f.Wait, "wait"}, {f.Hold, "hold"}} {
		if k.is {
			words = append(words, k.word)
		}
	}
	return strings.Join(words, ", ")
}
