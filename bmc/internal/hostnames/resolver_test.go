// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostnames

import (
	"context"
	"net"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var four, six = netip.MustParseAddr("192.0.2.7"), netip.MustParseAddr("2001:db8::7")

// site has one BMC with two addresses. Its DNS takes a second.
type site struct {
	*Resolver
	failure error
	answers map[netip.Addr]bool
}

func newSite(t *testing.T) *site {
	s := &site{answers: map[netip.Addr]bool{}}
	s.Resolver = New(t.Context(), Config{
		Kept: time.Minute, Timeout: 10 * time.Second, AtOnce: 1,
		Answers: func(_ context.Context, a netip.AddrPort) bool { return s.answers[a.Addr()] },
		Lookup: func(context.Context, string, string) ([]netip.Addr, error) {
			time.Sleep(time.Second)
			if s.failure != nil {
				return nil, s.failure
			}
			return []netip.Addr{six, four}, nil
		},
	})
	return s
}

func (s *site) firstAfter(t *testing.T, pause time.Duration, port uint16) netip.Addr {
	time.Sleep(pause)
	addrs, err := s.Wait(t.Context(), Name{"bmc", port})
	require.NoError(t, err)
	return addrs[0]
}

func TestTheAddressThatAnswersIsChosenAndKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.answers[six] = true
		assert.Equal(t, four, s.firstAfter(t, 0, 0))
		assert.Equal(t, six, s.firstAfter(t, 0, 623))

		s.answers[four] = true
		assert.Equal(t, six, s.firstAfter(t, time.Hour, 623))
		s.answers[six] = false
		assert.Equal(t, four, s.firstAfter(t, time.Hour, 623))
	})
}

func TestAddressesOutlastAnOutageButNotTheirName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.firstAfter(t, 0, 0)
		s.failure = &net.DNSError{IsTimeout: true}
		assert.Equal(t, four, s.firstAfter(t, time.Hour, 0))

		began := time.Now()
		s.firstAfter(t, 2*askAgain, 0)
		assert.Equal(t, 2*askAgain, time.Since(began), "only the first caller waits for a silent server")

		time.Sleep(time.Hour)
		synctest.Wait()
		s.failure = &net.DNSError{IsNotFound: true}
		_, err := s.Wait(t.Context(), Name{Host: "bmc"})
		require.ErrorIs(t, err, s.failure)
	})
}
