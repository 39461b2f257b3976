// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func review(t *testing.T, text string, nodes []*node.Node) []string {
	t.Helper()
	s, err := Parse(text)
	require.NoError(t, err)
	r := s.NewReview()
	for _, n := range nodes {
		r.Add(n)
	}
	assert.True(t, s.Excludes() || r.Warnings() == nil, text)
	return r.Warnings()
}

func TestAReviewFindsMistypedExclusions(t *testing.T) {
	role := func(name, role string) *node.Node {
		return &node.Node{Name: name, PowerState: node.PowerOn, ProvisionState: node.Active, Extra: map[string]any{"role": role}}
	}
	nodes := []*node.Node{role("r04n1", "prod"), role("r04n2", "test"), role("r05n1", "staging"), role("r40n1", "test"), {Name: "spare", ProvisionState: node.Enroll}}
	for text, want := range map[string][]string{
		"r* power=on":                 nil,
		"!r04* !spare":                nil,
		"r* extra.role!=prod,staging": nil,
		"!r04* r* extra.role!=prod":   nil, // both exclude the same node
		`extra.role!=prod,""`:         nil,
		"!spare extra.role!=prod":     nil,
		"state!=active,available":     nil,
		"r0* !r4*":                    {"The term !r4* excludes no node: check its spelling."},
		"r04* !r[04-06]*":             {"The term !r[05-06]* excludes no node: check its spelling."},
		"r04* !r05n1":                 {"The term !r05n1 excludes no node: check its spelling."},
		"state=enroll !r04*":          {"The term !r04* excludes no node: check its spelling."},
		"trait!=GPU":                  {"The term trait!=GPU excludes no node: check its spelling."},
		"r* extra.role!=prod,stagin":  {`The term extra.role!=prod,stagin excludes no node by "stagin": check the spelling.`},
		"extra.role!=prod":            {"The term extra.role!=prod selects 1 node whose extra.role is not known: spare."},
		"power!=on":                   {"The term power!=on selects 1 node whose power is not known: spare."},
		"r04* extra.rol!=prod": {
			"The term extra.rol!=prod excludes no node: check its spelling.",
			"The term extra.rol!=prod selects 2 nodes whose extra.rol is not known: r04n[1-2].",
		},
	} {
		assert.Equal(t, want, review(t, text, nodes), text)
	}
	for _, term := range []string{"model!=R640", "cpus!=64", "firmware.bios!=2.10"} {
		assert.Contains(t, review(t, term, nodes)[1], "selects 5 nodes whose", term)
	}
}

func TestAReviewOfManyNodesIsShort(t *testing.T) {
	var nodes []*node.Node
	for i := range 10_000 {
		nodes = append(nodes, &node.Node{Name: fmt.Sprint("n", 2*i)})
	}
	assert.Regexp(t, `^.{50,90}known: n\[0,2,.{150,200}\d,\.\.\.\.$`, review(t, "model!=R640", nodes)[1])
}
