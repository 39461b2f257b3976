// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostaddr_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/inventory/hostaddr"
)

var cards = hostaddr.Cards{
	{MAC: "52:54:00:00:00:01", Port: true, Inspected: true, Name: "eno1", SpeedMbps: 1000},
	{MAC: "52:54:00:00:00:02", Inspected: true, Name: "enp129s0f0np0", SpeedMbps: 10000},
	{MAC: "52:54:00:00:00:03", Port: true, Inspected: true, NoCarrier: true, Group: "uplink", GroupMode: "4"},
	{MAC: "52:54:00:00:00:04", Port: true, Group: "uplink", GroupMode: "4"},
}

func TestBondsAndVLANsComeBackFromTheirDocument(t *testing.T) {
	const both = "52:54:00:00:00:02 52:54:00:00:00:01"
	for given, want := range map[hostaddr.Text]hostaddr.Text{
		{IP: "192.0.2.7/24", DNS: "192.0.2.1|192.0.2.2", VLAN: "100"}:   {IP: "192.0.2.7/24", DNS: "192.0.2.1 192.0.2.2", VLAN: "100"},
		{Bond: "enp129s0f0np0|52-54-00-00-00-01", Gateway: "192.0.2.1"}: {IP: "dhcp", Bond: both, BondMode: "active-backup"},
		{IP: "2001:db8::7/64", Bond: "uplink", VLAN: "7"}:               {IP: "2001:db8::7/64", Bond: "52:54:00:00:00:03 52:54:00:00:00:04", BondMode: "802.3ad", VLAN: "7"},
	} {
		c, _, err := cards.Parse(given)
		require.NoError(t, err, given)
		encoded, err := json.Marshal(c.NetworkData("52:54:00:00:00:01"))
		require.NoError(t, err)
		var data map[string]any
		decoder := json.NewDecoder(bytes.NewReader(encoded))
		decoder.UseNumber()
		require.NoError(t, decoder.Decode(&data))
		back, _, ok := hostaddr.Read(data)
		require.True(t, ok, given)
		assert.Equal(t, want, back.Text())
	}
}

func TestABondIsCheckedAgainstTheCards(t *testing.T) {
	for want, given := range map[string]hostaddr.Text{
		`no network card or port group "eth9": it has 52:54:00:00:00:01 ("eno1")`: {Bond: "eno1 eth9"},
		"at least two":                   {Bond: "eno1"},
		"twice":                          {Bond: "eno1 52:54:00:00:00:01"},
		"exactly the cards of that":      {Bond: "all"},
		`port group "uplink" is 802.3ad`: {Bond: "uplink", BondMode: "balance-xor"},
		"one of balance-rr":              {Bond: "uplink", BondMode: "fast"},
		"from 1 to 4094":                 {VLAN: "4095"},
		"wanted one number":              {VLAN: "7,8"},
	} {
		_, _, err := cards.Parse(given)
		require.ErrorContains(t, err, want)
	}
	for want, given := range map[string]hostaddr.Text{
		"had no link.*inventory lacks the bond's card 52:54:00:00:00:04": {Bond: "uplink"},
		"different speeds": {Bond: "eno1,enp129s0f0np0", BondMode: "LACP"},
		"^$":               {Bond: "eno1,enp129s0f0np0"},
	} {
		_, warnings, err := cards.Parse(given)
		require.NoError(t, err)
		assert.Regexp(t, want, strings.Join(warnings, " "))
	}
	assert.Empty(t, cards.VLANWarnings(hostaddr.Link{VLAN: 7}, cards[1].MAC))
	assert.Len(t, cards.VLANWarnings(hostaddr.Link{VLAN: 10}, cards[1].MAC), 1, "enp129s0f0np0.10 has 16 characters")
}
