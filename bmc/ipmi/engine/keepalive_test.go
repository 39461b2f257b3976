// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/ipmi/rmcp"
)

// standardTimeout is the shortest that the standard allows.
const standardTimeout = 57 * time.Second

// loggedOut makes a BMC without a session.
func (b *table) loggedOut() *peer {
	p := b.peer(1)
	b.sh.forget(p.r)
	return p
}

func TestSessionsAreKeptAliveWhereThatIsCheaper(t *testing.T) {
	for interval, want := range map[time.Duration]traffic{
		45 * time.Second: {logins: 1},
		time.Minute:      {logins: 1, keepAlives: 3},
		2 * time.Minute:  {logins: 1, keepAlives: 6},
		4 * time.Minute:  {logins: 1, keepAlives: 12},
		5 * time.Minute:  {logins: 3, keepAlives: 4, logouts: 3}, // only the second reading shows that they are rare
	} {
		p := onTable(t, nil).loggedOut()
		require.Equal(t, want, p.readEvery(interval, standardTimeout, 3), "every %s", interval)
	}
}

func TestKeepAlivesFollowAChangeOfPace(t *testing.T) {
	p := onTable(t, nil).loggedOut()
	p.readEvery(45*time.Second, standardTimeout, 3)
	require.Zero(t, p.b.sh.wheel.armed, "the default interval needs no timers")
	require.Equal(t, 1, p.readEvery(time.Minute, standardTimeout, 3).logins)

	p.readEvery(10*time.Second, standardTimeout, 3)
	require.Equal(t, traffic{keepAlives: 2}, p.readEvery(time.Minute, standardTimeout, 2))
	require.Equal(t, traffic{keepAlives: 4, logouts: 1}, p.readEvery(time.Hour, standardTimeout, 1))
}

func TestALostKeepAliveCausesNoLoginAndNoFailure(t *testing.T) {
	b := onTable(t, nil)
	p := b.loggedOut()
	require.Equal(t, traffic{logins: 1, lost: 4}, p.readEvery(3*time.Minute, time.Second, 1))
	require.Zero(t, b.sh.inflight)
	require.Equal(t, traffic{logins: 1, keepAlives: 2}, p.readEvery(time.Minute, standardTimeout, 2))
}

func TestAKeepAliveDoesNotAnswerAReading(t *testing.T) {
	b := onTable(t, nil)
	p := b.loggedOut()
	p.readEvery(48*time.Second, standardTimeout, 1)
	b.advance(time.Second + 2*tick)

	reading := p.poll()
	p.deliver(p.answer(p.only(), 0, 1))
	require.Zero(t, reading.n)
	require.EqualValues(t, rmcp.NetChassis, p.only().netfn)
}
