// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

func (r *replay) holdInBatch(reason string) {
	r.env.Meta.Batch = true
	r.send(node.SetMaintenance{On: true, Reason: reason})
	r.env.Meta.Batch = false
}

func TestABatchLeavesMayBeInUseAlone(t *testing.T) { // G3
	r := installed(t, node.Manageable)
	r.n.Newcomer = node.NewcomerRunning
	r.send(node.SetMaintenance{On: true, Suspect: true, Reason: "wrong serial"})
	r.holdInBatch("switch work")
	assert.Equal(t, "wrong serial; switch work", r.n.MaintenanceReason)

	patch := node.UpdateNode{Base: r.n.Outer, Want: &node.Node{}, Changed: []string{"maintenance"}}
	ends := func(env node.Env, m node.Msg) {
		d, err := Step(env, r.n, m)
		require.NoError(t, err)
		assert.False(t, d.Node.Maintenance || d.Node.Suspect)
		assert.Nil(t, d.Node.StoredHolds)
	}
	for _, m := range []node.Msg{node.SetMaintenance{}, patch} {
		ends(r.env, m)
		for _, meta := range []node.Meta{{Batch: true}, {Batch: true, Ticket: node.Ticket{ID: "job", Rev: 1}}} {
			env := r.env
			env.Meta = meta
			_, err := Step(env, r.n, m)
			require.ErrorContains(t, err, "may be in use")
			ends(env, node.SetMaintenance{EvenIfInUse: true})
		}
	}
}

func TestABatchEndsMayBeInUseOnceTheNodeIsActive(t *testing.T) { // G3
	r := installed(t, node.Active)
	r.send(node.SetMaintenance{On: true, Suspect: true, Reason: "it runs"})
	r.env.Meta.Batch = true

	d, err := Step(r.env, r.n, node.SetMaintenance{})
	require.NoError(t, err)
	assert.False(t, d.Node.Maintenance)
}

func TestIronicsRequestReplacesTheReasonButNotTheEvidence(t *testing.T) {
	r := installed(t, node.Manageable)
	r.send(node.SetMaintenance{On: true, Suspect: true, Reason: "wrong serial"})
	r.holdInBatch("switch work")
	for _, reason := range []string{"fan", "", strings.Repeat("long ", 500) + "https://ann:secret@tickets/1"} {
		r.send(node.SetMaintenance{On: true, Reason: reason})
		assert.Equal(t, reason, r.n.MaintenanceReason)
		assert.Equal(t, `Its reason is "wrong serial".`, protection.Detail(r.n, gate.Suspect))
	}
}

func TestNoReasonGivesWayToAnother(t *testing.T) { // G3
	r := installed(t, node.Manageable)
	r.send(node.SetMaintenance{On: true, Reason: "DIMM swap, lid open"})
	for hour := range 15 {
		r.holdInBatch(fmt.Sprintf("health check failed at %02d:00", hour))
	}
	r.holdInBatch("health check failed at 03:00")
	require.Len(t, r.n.Holds(), 16)

	r.env.Meta.Batch = true
	_, err := Step(r.env, r.n, node.SetMaintenance{On: true, Reason: "one more"})
	require.ErrorContains(t, err, `They are: "DIMM swap, lid open", "health check failed at 00:00", `)
	require.ErrorContains(t, err, `"health check failed at 14:00".`)

	r.send(node.SetMaintenance{Only: r.n.ReasonsWhere(func(reason string) bool { return strings.HasPrefix(reason, "health") })})
	assert.Equal(t, []node.Hold{{Kind: node.HoldOperator, Reason: "DIMM swap, lid open"}}, r.n.Holds())
}

func TestALongReasonKeepsNoSecretAndEndsByItsText(t *testing.T) {
	long := "https://ann:secret@tickets/1 " + strings.Repeat("long ", 500)
	r := installed(t, node.Manageable)
	r.holdInBatch("DIMM")
	r.holdInBatch(long)
	stored := fmt.Sprint(r.n.StoredHolds)
	assert.NotContains(t, stored, "secret")
	assert.Less(t, len(stored), 600)

	r.holdInBatch("fan")
	r.send(node.SetMaintenance{Only: r.n.ReasonNamed(long)})
	assert.Equal(t, "DIMM; fan", r.n.MaintenanceReason)
}

func TestOneReasonEndsBesideMayBeInUse(t *testing.T) { // G3
	r := installed(t, node.Manageable)
	r.send(node.SetMaintenance{On: true, Suspect: true, Reason: "wrong serial"})
	r.holdInBatch("switch work")
	r.env.Meta.Batch = true

	_, err := Step(r.env, r.n, node.SetMaintenance{Only: r.n.ReasonNamed("wrong serial")})
	require.ErrorContains(t, err, "may be in use")
	r.send(node.SetMaintenance{Only: r.n.ReasonNamed("switch work")})
	assert.Equal(t, []node.Hold{{Kind: node.HoldSuspect, Reason: "wrong serial"}}, r.n.Holds())
}

func TestAnOperatorsWordsAreNotTakenForTheGuards(t *testing.T) {
	r := installed(t, node.Manageable)
	r.send(node.SetMaintenance{On: true, Reason: guardReason})
	(&step{n: r.n}).liftGuard("lifted", false)
	assert.True(t, r.n.Maintenance)
}

func TestAnOldRecordGetsItsHold(t *testing.T) {
	for _, h := range []node.Hold{
		{Kind: node.HoldOperator, Reason: "DIMM"},
		{Kind: node.HoldPower, Reason: "silent", Fault: node.FaultPower},
		{Kind: node.HoldStep, Reason: "failed", Fault: node.FaultService},
		{Kind: node.HoldGuard, Reason: guardReason, Fault: node.FaultService},
		{Kind: node.HoldSuspect, Reason: "it runs"},
	} {
		r := installed(t, node.Manageable)
		r.n.AddHold(h)
		r.n.StoredHolds = nil // as 0.5.0 writes it
		r.send(node.SetTraits{Add: "CUSTOM_A"})
		assert.Equal(t, []node.Hold{{Kind: h.Kind, Fault: h.Fault}}, r.n.StoredHolds)
		assert.Equal(t, []node.Hold{h}, r.n.Holds())
	}
}

func TestANoteIsKnownByItsKindAndOnlyInAnOldRecordByItsText(t *testing.T) {
	suspended := &step{n: &node.Node{}}
	suspended.saySuspended(&node.Refusal{Until: time.Unix(1, 0)})
	waiting := newInstalling(t)
	waiting.must(node.SetProvision{Verb: node.TargetActive})
	waiting.must(node.BootProgress{DisabledPort: &node.DisabledPort{UUID: "p1"}})

	for kind, text := range map[node.NoteKind]string{
		node.NoteHeld:         heldText,
		node.NoteSuspended:    suspended.n.LastError,
		node.NoteDisabledPort: waiting.n.LastError,
		node.NoteShared:       "shared",
	} {
		n := &node.Node{LastError: text, Shared: "shared"}
		assert.True(t, n.ErrorIs(kind), text)
		n.SetError(node.NoNote, text)
		assert.False(t, n.ErrorIs(kind), text)

		n.SetError(kind, "Other words.")
		n.AddError("The console has failed.")
		n.DropError(kind)
		rest, found := n.ErrorAfter(kind)
		assert.True(t, found)
		assert.Equal(t, "The console has failed.", rest)
	}

	waiting.n.SetError(node.NoteDisabledPort, "Another release has worded this.")
	waiting.must(node.BootProgress{Stage: node.BootScript})
	assert.Empty(t, waiting.n.LastError)
	assert.Zero(t, waiting.n.ErrorNote)
}

func TestARoutineRequestDoesNotFreeAMachineThatWasFoundRunning(t *testing.T) { // G3, L6
	r := installed(t, node.Available)
	r.send(node.SetMaintenance{On: true, Suspect: true, Reason: "it runs"})
	try := func(m node.Msg, change func(*node.Node)) error {
		n := r.n.Clone()
		n.PowerState = node.PowerOn
		change(n)
		_, err := Step(r.env, n, m)
		return err
	}

	require.NoError(t, try(node.SetMaintenance{EvenIfInUse: true}, func(*node.Node) {}))
	patch := node.UpdateNode{Base: r.n.Outer, Want: &node.Node{}, Changed: []string{"maintenance"}}
	for _, m := range []node.Msg{node.SetMaintenance{}, patch} {
		for _, state := range []node.State{node.Available, node.Manageable, node.DeployFailed} {
			require.ErrorContains(t, try(m, func(n *node.Node) { n.ProvisionState = state }), "found running")
		}
		for name, change := range map[string]func(*node.Node){
			"off":      func(n *node.Node) { n.PowerState = node.PowerOff },
			"adopted":  func(n *node.Node) { n.ProvisionState = node.Active },
			"not read": func(n *node.Node) { n.Unread = true },
			"enrolled": func(n *node.Node) { n.ProvisionState, n.Newcomer = node.Manageable, node.NewcomerRunning },
		} {
			require.NoError(t, try(m, change), name)
		}
	}
}

func TestOnlyOneUsersReasonsHaveALatestOne(t *testing.T) { // G3
	r := installed(t, node.Available)
	r.env.Meta.Batch = true
	hold := func(author, reason string) string {
		r.send(node.SetMaintenance{On: true, Reason: reason, Author: author})
		return r.n.LatestOwnReason()
	}

	for _, reason := range []string{"queued", "flashing", "queued"} {
		assert.Equal(t, reason, hold("ann", reason))
	}
	assert.Empty(t, hold("bob", "DIMM"))
	assert.Empty(t, hold("ann", "testing"))
}

func TestAPatchOfTheFlagOutlastsAPowerFailure(t *testing.T) { // G3
	r := installed(t, node.Manageable)
	r.n.AddHold(node.Hold{Kind: node.HoldPower, Reason: "silent", Fault: node.FaultPower})
	r.send(node.UpdateNode{Base: r.n.Outer, Want: &node.Node{Maintenance: true}, Changed: []string{"maintenance"}})
	assert.Equal(t, "silent", r.n.MaintenanceReason)

	r.send(node.RecoverySample{Rev: r.n.Rev, State: node.PowerOff})
	assert.Empty(t, r.n.Fault)
	assert.True(t, r.n.Maintenance)
}
