// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "net/netip"

// mostAddresses bounds an addressSet to a few megabytes.
const mostAddresses = 1 << 17

// addressSet holds a fact about BMCs that must outlive their records. A full set starts over.
type addressSet map[netip.AddrPort]bool

func (s addressSet) add(a netip.AddrPort) {
	if len(s) >= mostAddresses {
		clear(s)
	}
	s[a] = true
}
