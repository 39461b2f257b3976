// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"fmt"
	"math/rand/v2"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/text/hostrange"
	"ferrite/node"
)

var fleet = []*node.Node{
	{Name: "r01n1", PowerState: node.PowerOn, ProvisionState: node.Active, Traits: []string{"GPU", "NVME"}, Properties: map[string]any{"cpus": 64.0}, PlacedOwner: "blue"},
	{Name: "r01n2", PowerState: node.PowerOff, ProvisionState: node.CleanFailed, Properties: map[string]any{"cpus": "8"}, LastError: "GET http://x/a, b: 404"},
	{Name: "r02n1", PowerState: node.PowerOn, ProvisionState: node.Available, Maintenance: true, Extra: map[string]any{"site": map[string]any{"hall": "b", "password": "x"}}},
	{UUID: "abcdef00-0000-4000-8000-000000000001", ProvisionState: node.Enroll},
}

// examples map selectors to the indexes of their matches in fleet.
var examples = map[string]string{
	"*": "0123", "r[01-02]n1": "02", "r01n1 r02n1": "02", "r01n1,r02*": "02", "\uFEFFr01n1\r\nr01n2\r\n": "01", "r[01-02]*2": "1", "r1n1": "",
	"ABCDEF00-0000-4000-8000-000000000001": "3", "!r01*": "23", "r* !r01n[1-2]": "2",
	"power=on": "02", `power_state="power off"`: "1", "power=unknown": "3", "power!=on,off": "3", "r01* power=on": "0",
	`state="clean failed",enroll`: "13", "state=*failed": "1", "maintenance=True": "2", "power=on maintenance=false": "0",
	"trait=GPU trait=NVME": "0", "trait!=GPU": "123", `trait=""`: "123", "owner=*": "0", `name=""`: "3", `last_error="*x/a, b*"`: "1",
	"properties.cpus=64": "0", "properties.cpus>8": "0", "properties.cpus>=8": "01", "properties.cpus<64": "1", "properties.cpus<=7": "",
	"extra.site.hall=b": "2", "extra.site=*x*": "", "extra.site.hall.row=b": "",
}

func TestMatches(t *testing.T) {
	for text, want := range examples {
		s, err := Parse(text)
		require.NoError(t, err, text)
		got := ""
		for i, n := range fleet {
			if s.Matches(n) {
				got += fmt.Sprint(i)
			}
		}
		assert.Equal(t, want, got, text)
	}
}

func TestTermsMatchTheMembersOfAList(t *testing.T) {
	n := &node.Node{Extra: map[string]any{"tags": []any{"prod", "hot!", 7.0, map[string]any{"password": "x"}}, "none": []any{}}}
	for text, want := range map[string]bool{
		"extra.tags=prod": true, "extra.tags!=prod": false, "extra.tags!=test": true, `extra.tags="hot!"`: true, "extra.tags>6": true,
		"extra.tags=*x*": false, `extra.tags=""`: false, `extra.none=""`: true,
	} {
		s, err := Parse(text)
		require.NoError(t, err, text)
		assert.Equal(t, want, s.Matches(n), text)
	}
}

func TestErrors(t *testing.T) {
	for _, row := range [][2]string{
		{" \n", "empty"},
		{"!", "wanted a name"},
		{"n[3-1]", "backwards"},
		{"n{1..3}", "like n[1-3]"},
		{"n1,!n2", `no name contains "!"`},
		{"name=*,!b", "FIELD!=VALUE"},
		{`name=!"b"`, "FIELD!=VALUE"},
		{"state:active", "FIELD=VALUE"},
		{"power = on", "without blanks"},
		{"power==on", "one of = !="},
		{"powr=on", "unknown field"},
		{"state!=actve", `never "actve"`},
		{"owner!=", "value is missing"},
		{"owner!=a,power=on", "blanks between terms"},
		{"name!=n[1-3]", "double quotes"},
		{`state="clean`, "not closed"},
		{"name>3", "not a number"},
		{"properties.cpus>NaN", "wanted a number"},
		{"extra.site.password=a*", "secret"},
		{"driver_info.ipmi_password=a*", "unknown field"},
		{"n[1-999999999]", "more than 100000"},
		{"a[1-60000] b[1-60000]", "more than 100000"},
		{"r[1-200]*", "at most 128"},
		{strings.Repeat("n", 300) + "[1-9]", "at most 255"},
		{"\xff", "UTF-8"},
	} {
		_, err := Parse(row[0])
		require.ErrorContains(t, err, row[1], row[0])
	}
}

func TestFoldedNamesSelectExactlyThoseNodes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	name := func() string { return fmt.Sprintf("r%0*dn%d", 1+random.IntN(2), random.IntN(12), random.IntN(4)) }
	for range 200 {
		chosen, names := map[string]bool{}, make([]string, 1+random.IntN(60))
		for i := range names {
			names[i] = name()
			chosen[names[i]] = true
		}
		in, err := Parse(hostrange.Fold(names))
		require.NoError(t, err)
		out, err := Parse("!" + hostrange.Fold(names))
		require.NoError(t, err)
		for range 50 {
			n := &node.Node{Name: name()}
			require.Equal(t, chosen[n.Name], in.Matches(n), "%s in %v", n.Name, names)
			require.NotEqual(t, chosen[n.Name], out.Matches(n), "%s in %v", n.Name, names)
		}
	}
}

func TestPatternsAgreeWithPathMatch(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	word := func(letters string) string {
		b := make([]byte, random.IntN(7))
		for i := range b {
			b[i] = letters[random.IntN(len(letters))]
		}
		return string(b)
	}
	for range 20_000 {
		p, text := word("ab*"), word("ab")
		want, _ := path.Match(p, text)
		require.Equal(t, want, newPattern(p).matches(text), "%q on %q", p, text)
	}
}

// FuzzParse checks that a term and its negation split the matches of any selector, and that errors stay short.
func FuzzParse(f *testing.F) {
	for text := range examples {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := Parse(text)
		if err != nil {
			require.Less(t, len(err.Error()), 3000)
			return
		}
		if s.comparisons == maxComparisons {
			return
		}
		on, err := Parse(text + " power=on")
		require.NoError(t, err)
		off, err := Parse(text + " power!=on")
		require.NoError(t, err)
		for _, n := range fleet {
			require.Equal(t, s.Matches(n), on.Matches(n) != off.Matches(n))
		}
	})
}
