// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/policy"
	"ferrite/node"
)

func addressed(name, kind, ip, mask string) *node.Node {
	return &node.Node{Name: name, NetworkData: map[string]any{"networks": []any{map[string]any{"type": kind, "ip_address": ip, "netmask": mask}}}}
}

func byName(values map[string][]string) func(*node.Node) []string {
	return func(n *node.Node) []string { return values[n.Name] }
}

var someLookups = Lookups{
	"mac": byName(map[string][]string{"a": {"00:1b:03:aa:0c:01", "00:1b:03:aa:0c:02"}, "b": {"52:54:00:00:00:01"}}),
	"bmc": byName(map[string][]string{"a": {"10.1.0.1"}, "b": {"https://[FD00:0::1]:8443/redfish"}, "c": {"iDRAC-7.example.:623"}, "d": {""}}),
}

func TestAddressesAreFoundInAnySpelling(t *testing.T) {
	fleet := []*node.Node{addressed("a", "ipv4", "10.0.0.1", "255.255.255.0"), addressed("b", "ipv6", "2001:db8::7", "64"), {Name: "c"}, {Name: "d"}}
	fleet[2].InstanceInfo = map[string]any{"network_data": addressed("", "ipv4", "10.0.0.17", "24").NetworkData}
	for text, want := range map[string]string{
		"mac=00:1B:03:AA:0C:02": "a", "mac=00-1b-03-aa-0c-01": "a", "mac=001b.03aa.0c01": "a", "mac=001b03-aa0c01": "a", "mac=001b-03aa-0c01": "a",
		"mac=0x001B03AA0C01": "a", "mac=0:1b:3:aa:c:1": "a", `mac="00 1b 03 aa 0c 01"`: "a", "mac=52:54:*": "b", "mac=*01": "ab", "mac=52:54:0:0:0:*": "b",
		`mac=""`: "cd", "mac=*": "ab", "mac!=001b.03aa.0c02": "bcd",
		"ip=10.0.0.1": "a", "ip=10.0.0.1/24": "a", "ip=10.0.0.17:22": "c", "ip=::ffff:10.0.0.1": "a", "ip=10.0.0.*": "ac", "ip=10.0.0.16/28": "c",
		"ip=2001:0DB8:0:0:0:0:0:7": "b", `ip="[2001:db8::7]:22"`: "b", "ip=2001:db8::7%eth0": "b", "ip=2001:db8::/32": "b", `ip=""`: "d", "ip=*": "abc",
		"bmc=10.1.0.1:623": "a", "bmc=https://10.1.0.1/login": "a", "bmc=10.1.0.0/24": "a", "bmc=fd00::1": "b", "bmc=idrac-7.example": "c", "bmc=IDRAC*": "c", `bmc=""`: "d",
	} {
		s, err := Parse(text)
		require.NoError(t, err, text)
		var found string
		for _, n := range fleet {
			if s.Bind(someLookups).Matches(n) {
				found += n.Name
			}
		}
		assert.Equal(t, want, found, text)
	}
	for _, text := range []string{"mac!=52:54:00:00:00", "mac!=52:54:00:00:00:0g", "mac=:", "ip!=10.0.0.256", "ip=010.000.000.001", "ip=web1", "ip=/24", "bmc!=10.1.0", "ip>3"} {
		_, err := Parse(text)
		assert.ErrorContains(t, err, "wanted", text)
	}
}

func TestValuesOfColumns(t *testing.T) {
	n := machine("a", "R640", 8, "2.9")
	n.Extra, n.Traits = map[string]any{"site": map[string]any{"hall": "b"}}, []string{"GPU"}
	for name, want := range map[string]any{
		"serial": "SN-A", "cpus": 8, "owner": nil, "ip": nil, "drift": nil, "power": "unknown", "trait": []string{"GPU"}, "bmc": "10.1.0.1", "extra.site.hall": "b",
		"mac": []string{"00:1b:03:aa:0c:01", "00:1b:03:aa:0c:02"}, "firmware.bios": "2.9", "firmware.nic": []string{"22.3", "2.9"}, "firmware.bmc": nil,
	} {
		f, err := Find(name)
		require.NoError(t, err, name)
		assert.Equal(t, want, f.Bind(someLookups).Value(n), name)
	}
}

func TestEveryRowIsComplete(t *testing.T) {
	for _, f := range Fields() {
		readsRecord := f.text != nil || f.list != nil || f.count != nil
		assert.Equal(t, f.Source == Record, readsRecord, "%s needs either a function or a Source", f.Name)
		assert.NotEmpty(t, f.Title, f.Name)
		if f.Rule != "" {
			assert.NotPanics(t, func() { policy.Must(f.Rule) }, f.Name)
		}
	}
}
