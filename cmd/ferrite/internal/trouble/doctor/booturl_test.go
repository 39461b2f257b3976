// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/internal/host/doctor"
)

func TestAClusterNeedsABootURLThatOutlivesAConductor(t *testing.T) {
	members := []client.Member{{Name: "c1", Gossip: "127.0.0.1:7946"}, {Name: "c2", Gossip: "127.0.0.2:7946"}}
	for name, c := range map[string]struct {
		listen, url    string
		alone, neutron bool
		warns          bool
	}{
		"none":                 {listen: ":6386", warns: true},
		"a wildcard":           {listen: ":6386", url: "http://0.0.0.0:6386", warns: true},
		"a member's address":   {listen: ":6386", url: "http://127.0.0.2:6386", warns: true},
		"a member's name":      {listen: ":80", url: "http://c2", warns: true},
		"its second network":   {listen: "127.0.1.1:6386", url: "http://127.0.1.1:6386", warns: true},
		"another address":      {listen: ":6386", url: "http://127.0.0.9:6386"},
		"a balancer beside it": {listen: ":6386", url: "http://127.0.0.1:8080"},
		"no boot server":       {},
		"one conductor":        {listen: ":6386", alone: true},
		"named by Neutron":     {listen: ":6386", url: "http://127.0.0.1:6386", neutron: true},
	} {
		e, cluster := &examination{ctx: t.Context(), valid: true}, members
		e.cfg.Boot.Listen, e.cfg.Boot.URL, e.cfg.Neutron.DHCP.Provider = c.listen, c.url, "neutron"
		if c.alone {
			cluster = members[:1]
		}
		if c.neutron {
			e.cfg.Neutron.Account.Endpoint = "http://127.0.0.1:9696"
		}
		e.sharedBootURL(cluster)
		assert.Equal(t, c.warns, doctor.Counted(e.findings).Warn == 1, "%s: %+v", name, e.findings)
	}
}
