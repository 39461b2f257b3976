// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/httpapi/policy"
)

func TestPoliciesAreCompared(t *testing.T) {
	for digests, want := range map[[2]string]string{
		{policy.BuiltIn, ""}:   "[]",
		{"ab", "ab"}:           "no difference: ab on c[1-2]",
		{"ab", policy.BuiltIn}: "differs between conductors: ab on c1; built-in on c2",
		{"ab", ""}:             "differs between conductors: a release that ignores policy files on c2; ab on c1",
	} {
		found := comparePolicies([]client.PolicyPeer{{Name: "c1", Digest: digests[0]}, {Name: "c2", Digest: digests[1]}})
		assert.Contains(t, fmt.Sprint(found), want)
	}

	onDisk := policy.Files{Paths: []string{"policy.yaml"}, OldDefaults: true}
	assert.Empty(t, compareWithDisk(client.Policy{Conductor: "c1", Digest: onDisk.Digest()}, "c1", onDisk))
	assert.Contains(t, fmt.Sprint(compareWithDisk(client.Policy{Conductor: "c1", Digest: "ab"}, "c1", onDisk)), "changed since they were read")
	assert.Contains(t, fmt.Sprint(compareWithDisk(client.Policy{}, "c1", onDisk)), "system reader")
}
