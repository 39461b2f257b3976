// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
	"strings"
	"testing"

	"ferrite/node"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPortFilters(t *testing.T) {
	t.Parallel()
	p, m := plug{vendor: "acme", category: "fast", network: "red", address: "52:54"}, AttachVIF{NetworkName: "web", NetworkTags: []string{"a", "b"}}
	for text, want := range map[string]bool{
		"port.is_port":      true,
		"port.is_portgroup": false,
		"port.vendor=='acme'&&port.category!='slow'":          true,
		"port.address =~ '52:' && network.name > 'v'":         true,
		"port.physical_network < 'red'":                       false,
		"port.physical_network <= 'red'":                      true,
		"network.tags == 'b'":                                 true,
		"network.tags != 'b'":                                 false,
		"port.is_port || port.is_port && port.is_portgroup":   true,
		"(port.is_port || port.is_port) && port.is_portgroup": false,
	} {
		f, err := parsePortFilter(text)
		require.NoError(t, err, text)
		assert.Equal(t, want, f(p, m), text)
	}
	for text, want := range map[string]string{
		"": "found the end", "port.speed == '1'": "found port.speed", "port.vendor = 'a'": "found =", "port.vendor == 'a": "single quotes",
		"(port.is_port": "closing parenthesis", "port.is_port)": "found )", strings.Repeat("(", 5000): "at most 4096",
	} {
		_, err := parsePortFilter(text)
		require.ErrorContains(t, err, want)
	}
}

func FuzzPortFilter(f *testing.F) {
	f.Add("(port.vendor == 'a' || port.is_port) && network.tags != ''")
	f.Add("port.vendor != the end '")
	f.Fuzz(func(t *testing.T, text string) {
		if plain, err := parsePortFilter(text); err == nil && len(text) < maxFilter-2 {
			nested, err := parsePortFilter("(" + text + ")")
			require.NoError(t, err)
			assert.Equal(t, plain(plug{}, AttachVIF{}), nested(plug{}, AttachVIF{}))
		}
	})
}

// Nodes are written as in TestWhereVIFsGo. Port x is not available for dynamic port groups.
func TestNetworkActions(t *testing.T) {
	t.Parallel()
	m := AttachVIF{VIF: "v", NewPortgroup: "NEW", Actions: []NetworkAction{
		{Action: groupAndAttach, Filter: "port.physical_network != 'slow'", MinCount: 2, MaxCount: 3},
		{Action: attachPortgroup, Filter: "port.is_portgroup"},
		{Action: attachPort, Filter: "port.physical_network == 'slow'"},
	}}
	for around, want := range map[string]string{
		"a b": "NEW a b", "a b c d": "NEW b c d", "a@red b@red c@blue": "NEW a b", "a b x c=w": "NEW a b",
		"a b/G c/G G": "G", "a@slow b@slow c": "b", "a x": "", "a b/G c/G=w G": "",
	} {
		at := drawn(around)
		for _, p := range at.Ports {
			p.DynamicPortgroup = p.UUID != "x"
		}
		change, err := m.Change(at)
		if want == "" {
			require.ErrorContains(t, err, "too few free ports match", around)
			continue
		}
		require.NoError(t, err, around)
		got := []string{change.UUID()}
		if change.UUID() == "NEW" {
			o, err := change.Step(node.Env{}, at, nil)
			require.NoError(t, err)
			for _, p := range o.Ports {
				got = append(got, p.UUID)
			}
		}
		assert.Equal(t, want, strings.Join(got, " "), around)
	}
}

func TestNetworkTraitsOfAnInstance(t *testing.T) {
	t.Parallel()
	a, b, c := []NetworkAction{{Filter: "a"}}, []NetworkAction{{Filter: "b"}}, []NetworkAction{{Filter: "c"}}
	all := NetworkTraits{"A": {Actions: a}, "B": {Order: new(0), Actions: b}, defaultNetworkTrait: {Actions: c}}
	assert.Equal(t, slices.Concat(b, a), all.Actions(&node.Node{InstanceInfo: map[string]any{"traits": []any{"A", map[string]any{}, "B"}}}))
	assert.Equal(t, c, all.Actions(&node.Node{Traits: []string{"A"}}))
}

// The end of an instance would otherwise write such a port twice in one log entry.
func TestPortWithVIFStaysOutOfDynamicGroup(t *testing.T) {
	t.Parallel()
	at := drawn("a/G=w G=v")
	at.Groups[0].Dynamic = true
	require.ErrorContains(t, mayJoin(at, at.Ports[0]), "has a VIF of its own")
}
