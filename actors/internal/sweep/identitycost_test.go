// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/node"
)

// showingBMC shows an identity with each reading.
type showingBMC struct{ shown node.Identity }

func (m *showingBMC) Poll(to bmc.Sink) {
	to.(bmc.IdentitySink).IdentityPolled(m.shown)
	to.PowerPolled(node.PowerOff, nil)
}

func (*showingBMC) Close() {}

func TestAnUnchangedIdentityCostsNoQuestionAndNoAllocation(t *testing.T) { // I1, P1
	own := node.Identity{GUID: node.ParseGUID("8a95d198-7f46-11e5-bf8b-08002704d48e"), Serial: "S1"}
	b := sweepOnTable(t, 1, func(_ int, n *node.Node) { n.Machine = &node.KnownMachine{Identity: own, Source: "ipmi_address"} })
	var questions []node.Question
	b.s.cfg.Identify = func(_ string, q node.Question) { questions = append(questions, q) }
	e, m := b.bmcs[0].e, &showingBMC{}
	e.handle.open = m
	for _, m.shown = range []node.Identity{own, {GUID: own.GUID}, {}} {
		assert.Zero(t, testing.AllocsPerRun(100, func() { e.poll(false) }))
	}
	assert.Equal(t, Stats{Polls: 303, Matches: 303}, b.s.Stats())
	assert.Empty(t, b.reported)

	m.shown.Serial = "S2"
	e.poll(false)
	assert.Equal(t, []node.Question{node.CompareMachine}, questions)
}
