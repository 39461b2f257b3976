// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"encoding/hex"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/ipmi/rmcp"
)

// greeted returns a BMC that has just got the greeting of a reading.
func greeted(t *testing.T) (*table, *peer) {
	b := onTable(t, nil)
	b.showGreetings = true
	p := b.peer(1)
	b.sh.forget(p.r)
	p.poll()
	return b, p
}

func (b *table) ports() (used []port) {
	for _, d := range b.wire.sent {
		used = append(used, d.from)
	}
	return used
}

func TestGreetingIsThatOfIpmitool(t *testing.T) {
	b, p := greeted(t)
	require.Equal(t, 1, b.probes())
	require.Len(t, b.wire.sent, 1)

	p.r.probe = 0
	b.sh.askCapabilities(p.r, mainPort)
	require.Equal(t, "0600ff07000000000000000000092018c88100388e04b5", hex.EncodeToString(b.wire.sent[1].data))

	p.deliver(b.capable())
	_, ids := b.handshakes(rmcp.PayloadOpenRequest)
	require.Len(t, ids, 1)
	require.Equal(t, mainPort, b.wire.sent[2].from)
}

// A second packet would crash a pyghmi that has stalled, and so would a probe from the port of any session.
func TestPortIsSilentAfterAnUnansweredGreeting(t *testing.T) {
	b, p := greeted(t)
	for range 8 {
		p.silence()
		p.status(time.Minute)
		b.advance(time.Minute)
	}

	require.Subset(t, b.ports(), []port{ungreetedPort, probePort})
	for _, d := range b.wire.sent[1:] {
		want := ungreetedPort
		if _, why := rmcp.Parse(d.data); why == rmcp.DropVersion {
			want = probePort
		}
		require.Equal(t, want, d.from)
	}
}

func TestLateGreetingServesTheNextTry(t *testing.T) {
	b, p := greeted(t)
	answer := b.capable()
	b.advance(1300 * time.Millisecond)
	p.deliver(answer)
	b.advance(1300 * time.Millisecond)
	require.Equal(t, []port{mainPort, ungreetedPort, mainPort}, b.ports())

	b.sh.arrival = ungreetedPort
	b.openSession(p.r)
	require.Equal(t, ungreetedPort, b.wire.sent[3].from, "the login goes on where it was answered")
}
