// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package netaddr

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEverySpellingOfAnAddressHasOneSubnet(t *testing.T) {
	for address, want := range map[string]string{
		"192.0.2.7": "192.0.2.0/24", "192.0.2.7:623": "192.0.2.0/24", "https://192.0.2.7:8443/redfish/v1": "192.0.2.0/24",
		"2001:db8::7": "2001:db8::/64", "https://[2001:DB8::7]:443": "2001:db8::/64",
	} {
		assert.Equal(t, want, Subnet(netip.MustParseAddr(Host(address))).String(), address)
	}
	assert.Equal(t, "192.0.2.0/24", Subnet(netip.MustParseAddr("::ffff:192.0.2.7")).String())
	assert.Equal(t, "fe80::/64", Subnet(netip.MustParseAddr("fe80::7%eth0")).String())
	assert.False(t, Subnet(netip.Addr{}).IsValid())
}
