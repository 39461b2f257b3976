// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
)

func TestWhoIsKilled(t *testing.T) {
	for want, m := range map[string]client.Member{
		"c1, the log's leader, with 11 nodes": {Name: "c1", Role: "leader", Nodes: 11},
		"c2 with 1 node":                      {Name: "c2", Role: "voter", Nodes: 1},
		"c3 with 0 nodes":                     {Name: "c3", Role: "non-voter"},
	} {
		if got := describeMember(m); got != want {
			t.Errorf("%q, wanted %q", got, want)
		}
	}
}

func TestAWarningIsNotRepeatedAtOnce(t *testing.T) {
	var r repeats
	now := time.Now()
	assert.True(t, r.isNew("no quorum", now))
	assert.True(t, r.isNew("no leader", now))
	assert.False(t, r.isNew("no quorum", now.Add(repeatAfter-time.Second)))
	assert.True(t, r.isNew("no quorum", now.Add(repeatAfter)))
	assert.Len(t, r.shown, 1)
}

func TestFurtherConductorsGetTheNextPorts(t *testing.T) {
	d := demo{site: &demoSite{url: "http://" + demoSiteAt}}
	assert.Equal(t, "127.0.0.1:6387", d.apiAbove("127.0.0.1:6385"))
	assert.Equal(t, "127.0.0.1:6388", d.apiAbove("127.0.0.1:6387"))
	assert.Equal(t, "127.0.0.1:0", d.apiAbove("127.0.0.1:0"))
}
