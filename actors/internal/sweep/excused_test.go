// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

func TestAnExcusedSilenceUsesUpNoRetry(t *testing.T) { // S21
	for name, c := range map[string]struct {
		err             bmc.Error
		excused, counts bool
	}{
		"excused":         {excused: true},
		"not excused":     {counts: true},
		"a certificate":   {err: bmc.Error{Cause: health.UntrustedCertificate}, excused: true},
		"a refused login": {err: bmc.Error{Auth: true}, excused: true, counts: true},
	} {
		b := sweepOnTable(t, 1, nil)
		b.s.cfg.Excused = func(uuid, _ string, _ bool) bool {
			assert.True(t, b.s.Silent(uuid), name)
			return c.excused
		}

		m := b.bmcs[0]
		m.dead = true
		m.e.poll(false)
		m.e.PowerPolled(node.PowerUnknown, &c.err)
		assert.Equal(t, c.counts, len(b.reported) > 0, name)
	}
}

func TestANodeThatFailsOnlyHereKeepsItsTurnsAndSaysWhy(t *testing.T) { // S21
	b := sweepOnTable(t, 1, nil)
	uuid := b.nodes[0].UUID
	b.s.cfg.Self.Name = "c1"
	b.s.NoteMissed(map[string]bool{uuid: true})

	b.bmcs[0].dead = true
	b.pass(20 * testInterval)
	assert.GreaterOrEqual(t, len(b.bmcs[0].asked), 20)
	assert.Contains(t, b.reported[uuid].(node.SyncSample).Err, "no answer (conductor c1 misses BMCs")
}

func TestACertificateIsNotBlamedOnTheNetwork(t *testing.T) {
	for cause, outages := range map[health.Contact]int64{health.Silent: 1, health.ExpiredCertificate: 0} {
		b := sweepOnTable(t, minNodes, func(i int, n *node.Node) {
			n.DriverInfo["ipmi_address"] = fmt.Sprint("192.0.2.", i+1)
		})
		for _, m := range b.bmcs {
			m.dead = true
			m.e.poll(false)
			m.e.PowerPolled(node.PowerUnknown, &bmc.Error{Cause: cause})
		}

		failing, _ := b.s.Troubles()
		assert.Equal(t, map[health.Contact]int{cause: minNodes}, failing)
		assert.Equal(t, cause, b.s.Pulses(nil)[0].Contact)
		assert.Equal(t, outages, b.s.Stats().SubnetsDown)
	}
}

func TestANodeShowsTheRefusalThatPausesItsReadings(t *testing.T) {
	b := sweepOnTable(t, 1, nil)
	m := b.bmcs[0]
	m.dead = true
	m.e.poll(false)
	m.e.PowerPolled(node.PowerUnknown, &bmc.Error{Auth: true, Unasked: true, Refused: &node.Refusal{Times: 1}})
	assert.Equal(t, health.RefusesLogin, b.s.Pulses(nil)[0].Contact)

	m.dead = false
	m.e.poll(false)
	assert.Equal(t, health.Answers, b.s.Pulses(nil)[0].Contact)
}

func TestABrokenConsoleHastensTheEvidence(t *testing.T) { // S21
	b := sweepOnTable(t, 1, nil)
	n := *b.nodes[0]
	for len(b.bmcs[0].answered) == 0 {
		b.pass(time.Second)
	}

	b.bmcs[0].dead = true
	n.Intent = &node.Intent{Verb: node.VerbConsole, Phase: node.ConsoleRestore}
	b.s.Track(&n)
	b.pass(15 * time.Second)
	assert.Equal(t, health.Silent, b.s.Failure(n.UUID))

	b.bmcs[0].dead = false
	b.pass(testInterval)
	assert.Equal(t, health.Untried, b.s.Failure(n.UUID))
}
