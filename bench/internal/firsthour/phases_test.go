// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestStartsCountWithinASecondAndASubnet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s starts
		for range 10 {
			s.add(netip.MustParseAddr("127.1.0.1"))
			s.add(netip.MustParseAddr("127.1.0.255"))
			s.add(netip.MustParseAddr("127.1.1.0"))
			time.Sleep(400 * time.Millisecond)
		}
		require.Equal(t, 6, s.most())
	})
}

func TestFailuresAreThoseThatTheCommandReports(t *testing.T) {
	var o Outcome
	o.countFailures([]byte(`[{"node":"a","ok":true},{"node":"b","ok":false,"error":"timeout 5m0s"},{"node":"c","ok":false,"error":"other"}]`))
	require.Equal(t, Outcome{Failed: 2, FirstError: "b: timeout 5m0s"}, o)
}
