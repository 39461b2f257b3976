// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostaddr_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node/inventory/hostaddr"
)

const dualStack = `{
 "links": [{"id": "port0", "type": "phy", "ethernet_mac_address": "52:54:00:00:00:01"}],
 "networks": [
  {"id": "network0", "network_id": "network0", "link": "port0", "type": "ipv4", "ip_address": "192.0.2.7", "netmask": "255.255.255.128",
   "routes": [{"network": "0.0.0.0", "netmask": "0.0.0.0", "gateway": "192.0.2.1"}]},
  {"id": "network1", "network_id": "network1", "link": "port0", "type": "ipv6", "ip_address": "2001:db8::7", "netmask": "ffff:ffff:ffff:ffff::",
   "routes": [{"network": "::", "netmask": "::", "gateway": "fe80::1"}]}],
 "services": [{"type": "dns", "address": "192.0.2.53"}]}`

func decode(t *testing.T, text string) (data map[string]any) {
	require.NoError(t, json.Unmarshal([]byte(text), &data))
	return data
}

func TestAddressesBecomeNetworkDataAndComeBack(t *testing.T) {
	c, err := hostaddr.Parse(hostaddr.Text{IP: "192.0.2.7, 2001:DB8::7/64", Prefix: "255.255.255.128", Gateway: "fe80::1;192.0.2.1", DNS: "192.0.2.53"})
	require.NoError(t, err)
	require.Equal(t, decode(t, dualStack), c.NetworkData("52:54:00:00:00:01"))

	back, mac, ok := hostaddr.Read(decode(t, dualStack))
	require.True(t, ok)
	require.Equal(t, "52:54:00:00:00:01", mac)
	require.Equal(t, hostaddr.Text{IP: "192.0.2.7/25 2001:db8::7/64", Gateway: "192.0.2.1 fe80::1", DNS: "192.0.2.53"}, back.Text())

	_, _, ok = hostaddr.Read(decode(t, strings.Replace(dualStack, `"phy"`, `"phy", "mtu": 9000`, 1)))
	require.False(t, ok, "the MTU would be lost")
}

func TestAddressesOfOtherDocuments(t *testing.T) {
	data := decode(t, `{"links": [{"id": "b", "type": "bond", "ethernet_mac_address": "52-54-00-00-00-AB"}, {"id": "v", "type": "vlan"}, 7],
	 "networks": [{"link": "b", "type": "ipv6", "ip_address": "2001:db8::7/64"}, {"link": "v", "type": "ipv4", "ip_address": "192.0.2.7"},
	  {"link": "b", "type": "ipv4_dhcp", "ip_address": "192.0.2.8/24"}, {"link": "b", "type": "ipv6", "ip_address": "fe80::1%a\nb"}]}`)
	require.Equal(t, "[{2001:db8::7/64 52:54:00:00:00:ab} {192.0.2.7/32 }]", fmt.Sprint(hostaddr.Addresses(data)))
}

func TestUnreachableConfigurationsAreRefused(t *testing.T) {
	for want, given := range map[string]hostaddr.Text{
		"ip is missing":            {Gateway: "192.0.2.1"},
		"prefix length is missing": {IP: "192.0.2.7"},
		"from 1 to 32":             {IP: "192.0.2.7/33"},
		`found "255.0.255.0"`:      {IP: "192.0.2.7", Prefix: "255.0.255.0"},
		"leading zeros":            {IP: "192.0.2.007/24"},
		"that of its network":      {IP: "192.0.2.0/24"},
		"broadcast":                {IP: "192.0.2.255/24"},
		"given twice":              {IP: "192.0.2.7/24 192.0.2.7/25"},
		"IPv4 and IPv6":            {IP: "192.0.2.7 2001:db8::7", Prefix: "24"},
		"not in the network":       {IP: "192.0.2.7/24", Gateway: "198.51.100.1"},
		"own ip":                   {IP: "192.0.2.7/24", Gateway: "192.0.2.7"},
		"at most one":              {IP: "192.0.2.7/24", Gateway: "192.0.2.1 192.0.2.2"},
		`dns "ns1"`:                {IP: "192.0.2.7/24", DNS: "ns1"},
	} {
		_, err := hostaddr.Parse(given)
		require.ErrorContains(t, err, want)
	}
}
