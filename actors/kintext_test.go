// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func (w *world) giveTo(project, id string) *node.Node {
	n, _ := w.store.Node(id)
	want := n.Clone()
	want.PlacedOwner = project
	w.must(id, node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{"owner"}})
	return w.wait(id, "its owner", func(n *node.Node) bool { return n.PlacedOwner == project })
}

func TestANodesRecordSaysNothingOfARelativeInAnotherProject(t *testing.T) { // A2
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		f.giveTo("blue", f.parent)
		f.giveTo("red", f.child)
		f.power(f.child, node.PowerOn)
		f.machines["child"].set(func() { f.machines["child"].sendErr = errors.New("stuck") })
		assert.Contains(t, f.power(f.parent, node.PowerOff).LastError, "outside this project")
		f.provision(f.parent, node.SetProvision{Verb: "manage"}, node.Manageable)
		steps := []node.StepSpec{{Interface: "power", Step: "power_off", OnChildren: true, Children: []string{f.child}}}
		f.provision(f.parent, node.SetProvision{Verb: "clean", CleanSteps: steps, DisableRamdisk: true}, node.CleanFailed)
		history := strings.Join(f.history(f.parent), "\n")
		assert.Contains(t, history, "the step failed on a child outside this project")
		assert.NotContains(t, history, f.child)
		assert.NotContains(t, history, "stuck")
	})
}

func TestAProjectsRunbookCleansOnlyWhatItCouldAskFor(t *testing.T) { // A6
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		live := *f.f.live.Load()
		live.Policy.CleanSource, live.Policy.CleanRunbook = "runbook", "CUSTOM_WIPE"
		live.Policy.CleanRunbookTraits = false
		f.f.live.Store(&live)
		parent := f.giveTo("blue", f.parent)
		f.wait(f.parent, "its children in the index", func(*node.Node) bool { return len(f.f.Family.Children(f.parent)) == 2 })
		erase, raw := node.StepSpec{Interface: "deploy", Step: "erase_devices"}, node.StepSpec{Interface: "vendor", Step: "send_raw"}
		onChildren := node.StepSpec{Interface: "power", Step: "reboot", OnChildren: true}
		for _, c := range []struct {
			book    inventory.Runbook
			invalid string
		}{
			{inventory.Runbook{Steps: []node.StepSpec{raw, onChildren}}, ""},
			{inventory.Runbook{Public: true, Steps: []node.StepSpec{raw}}, ""},
			{inventory.Runbook{PlacedOwner: "blue", Steps: []node.StepSpec{erase}}, ""},
			{inventory.Runbook{PlacedOwner: "red", Steps: []node.StepSpec{erase}}, "does not exist, or belongs to a project"},
			{inventory.Runbook{PlacedOwner: "blue", Steps: []node.StepSpec{raw}}, "vendor step"},
			{inventory.Runbook{PlacedOwner: "blue", Steps: []node.StepSpec{onChildren}}, "child outside"},
		} {
			key := persistence.Key{Kind: persistence.KindOf[inventory.Runbook](), ID: "book"}
			old, _ := f.store.Get(key)
			c.book.UUID, c.book.Name = "book", "CUSTOM_WIPE"
			_, err := f.store.Commit(t.Context(), persistence.Tx{
				If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Put: []persistence.Put{{Key: key, Value: &c.book, Uniq: []string{"runbook/CUSTOM_WIPE"}}},
			})
			require.NoError(t, err)
			got := f.f.cleaningRunbook(parent)
			assert.Contains(t, got.Invalid, c.invalid)
			assert.Equal(t, c.invalid == "", len(got.Steps) > 0, "%+v", got)
		}
	})
}
