// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	_ "unsafe" // for the gate's table

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/gate"
	"ferrite/test/safety/internal/plot"
)

// table is the gate's own. The product offers no way to change it, and a build for each mutant would take minutes.
//
//go:linkname table ferrite/node/gate.table
var table []gate.Row

// without removes a kind from a row until the test ends.
func without(t *testing.T, row int, kind gate.Kind) {
	kinds := table[row].Kinds
	table[row].Kinds = slices.DeleteFunc(slices.Clone(kinds), func(k gate.Kind) bool { return k == kind })
	t.Cleanup(func() { table[row].Kinds = kinds })
}

// firstBreach plays stories until one fails. It skips those that lack the relation or a second address, which cannot.
func firstBreach(via gate.Relation, kind gate.Kind, stories int) (seed uint64, _ plot.Result) {
	shape, needsShape := map[gate.Relation]plot.Shape{
		gate.Child: plot.Family, gate.Second: plot.Twins, gate.Peer: plot.Twins, gate.Second | gate.Peer: plot.Twins, gate.Neighbour: plot.Neighbours,
	}[via]
	if kind.IsIdentity() {
		shape, needsShape = plot.Apart, true
	}
	for ; stories > 0; seed++ {
		story := plot.Draw(seed)
		if needsShape && story.Rack.Shape != shape {
			continue
		}
		stories--
		story.Rack.Thorough = false
		if r := story.Play(); r.Failure != nil {
			return seed, r
		}
	}
	return 0, plot.Result{}
}

func TestAKnownBreachIsFoundAndShrinks(t *testing.T) {
	row := slices.IndexFunc(table, func(r gate.Row) bool { return r.Via == gate.Second && r.Stops.Has(gate.Erases) })
	without(t, row, gate.InUse)

	seed, found := firstBreach(gate.Second, gate.InUse, 100)
	require.Contains(t, []string{"H1", "H2"}, found.Broken(), "a second node may harm a machine in use")
	short := plot.Draw(seed).Shrink()
	assert.Equal(t, found.Broken(), short.Play().Broken())
	assert.LessOrEqual(t, len(short.Moves), 3)
	assert.Contains(t, short.Tell(false), "BREACH of "+found.Broken())
}

const storiesPerMutant = 800

// TestMutants is "make safety-mutants". It reports the refusals without which no story fails.
func TestMutants(t *testing.T) {
	if os.Getenv("SAFETY_MUTANTS") == "" {
		t.Skip(`run it with "make safety-mutants"`)
	}
	require.NotEmpty(t, table, "the go:linkname above no longer finds the gate's table")
	var survivors []string
	for row := range table {
		for _, kind := range table[row].Kinds {
			name := fmt.Sprintf("row_%d_%s", row+1, kind)
			t.Run(name, func(t *testing.T) {
				without(t, row, kind)
				seed, r := firstBreach(table[row].Via, kind, storiesPerMutant)
				if r.Failure == nil {
					survivors = append(survivors, name+", which stops: "+table[row].Stops.String())
					return
				}
				t.Logf("seed %d breaks %v", seed, r.Failure)
			})
		}
	}
	t.Logf("%d mutants survive; docs/development/SEARCHES.md says why each refusal is needed:\n%s", len(survivors), strings.Join(survivors, "\n"))
}
