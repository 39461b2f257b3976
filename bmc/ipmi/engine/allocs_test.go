// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/netip"
	"runtime"
	"testing"
)

// A BMC with its session takes no more than 2.5 KB.
func TestABMCIsSmall(t *testing.T) {
	const bmcs = 5000
	b := onTable(t, nil)
	heap := func() uint64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	before := heap()
	for i := range bmcs {
		p := b.peerAt(netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}).String())
		p.s = nil // that is the BMC's side
	}
	if n := int64(heap()-before) / bmcs; n > 2500 {
		t.Errorf("a BMC with a session takes %d bytes: wanted 2500 at most", n)
	}
	runtime.KeepAlive(b)
}
