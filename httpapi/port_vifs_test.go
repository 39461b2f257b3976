// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/inventory"
)

// TestVIFs covers a network interface that stores VIFs and one that discards them.
func TestVIFs(t *testing.T) {
	w := newWorld(t)
	id := w.create(`{"driver":"fake-hardware","name":"n1","network_interface":"flat"}`)
	port, _ := w.want(201, "POST", "/v1/ports", `{"node_uuid":"`+id+`","address":"52:54:00:00:07:01"}`).get("uuid").(string)
	const vifs = "/v1/nodes/n1/vifs"
	w.at("1.28").want(204, "POST", vifs, `{"id":"blue"}`)
	if a := w.want(200, "GET", vifs, ""); a.text != `{"vifs":[{"id":"blue"}]}` {
		t.Errorf("attached: %s", a.text)
	}
	if a := w.want(200, "GET", "/v1/ports/"+port, ""); !strings.Contains(a.text, `"internal_info":{"tenant_vif_port_id":"blue"}`) {
		t.Errorf("the port: %s", a.text)
	}
	for _, c := range []struct {
		method, path, body string
		status             int
		text               string
	}{
		{"POST", vifs, `{"id":"blue"}`, 409, "VIF blue is already attached to Ironic Port " + port},
		{"POST", vifs, `{"id":"red"}`, 400, "Unable to attach VIF red, not enough free physical ports."},
		{"POST", vifs, `{"id":7}`, 400, "id: wanted a string, found 7"},
		{"POST", vifs, `{}`, 400, "'id' is a required property"},
		{"POST", vifs, `{"id":"red","port_uuid":"eth0"}`, 400, "Expected a UUID but received eth0"},
		{"DELETE", vifs + "/red", "", 400, "Unable to detach VIF red from node " + id + " because it is not attached to it."},
		{"DELETE", "/v1/ports/" + port, "", 409, "VIF blue is attached to it"},
	} {
		if a := w.want(c.status, c.method, c.path, c.body); !strings.Contains(a.fault(t)["faultstring"].(string), c.text) {
			t.Errorf("%s %s %s: %s; wanted %q", c.method, c.path, c.body, a.text, c.text)
		}
	}
	w.want(204, "DELETE", vifs+"/blue", "")
	w.want(204, "DELETE", "/v1/ports/"+port, "")
	w.create(`{"driver":"fake-hardware","name":"n2","network_interface":"noop"}`)
	w.want(204, "POST", "/v1/nodes/n2/vifs", `{"id":"blue"}`) // accepted and discarded, as Ironic's noop network does
	if a := w.want(200, "GET", "/v1/nodes/n2/vifs", ""); a.text != `{"vifs":[]}` {
		t.Errorf("noop: %s", a.text)
	}
}

// withNeutron makes the network interface flat pass VIFs on, and reports who asks for them.
type withNeutron struct {
	hardware
	callers chan bmc.VIFCaller
}

func (withNeutron) Drivers() node.Drivers {
	all := maps.Clone(drivers)
	all["flat"] = &node.Skills{Kinds: []string{"network"}, VIFs: true, Parts: []node.HookPart{{At: node.TearDown, Interface: "network", Step: "unbind"}}}
	return all
}

func (h withNeutron) FindVIF(_ context.Context, _ *node.Node, id string, by bmc.VIFCaller) (bmc.VIF, error) {
	h.callers <- by
	return bmc.VIF{ID: id, Networks: []string{"physnet2"}}, nil
}

func TestWithNeutronOnlyAnAttachedVIFGets409(t *testing.T) {
	h := withNeutron{callers: make(chan bmc.VIFCaller, 1)}
	c := newCloud(t, func(c *httpapi.Config) { c.Hardware, c.VIFs = h, h })
	c.want(200, "PATCH", "/v1/nodes/shared", setField("network_interface", `"flat"`), c.as(sysAdmin))
	const vifs, body = "/v1/nodes/shared/vifs", `{"id":"CCCCCCCC-0000-4000-8000-000000000003"}`
	answer := func(kind node.Kind) {
		c.owner.mu.Lock()
		defer c.owner.mu.Unlock()
		c.owner.before = func(_ string, m node.Msg) (any, error, bool) {
			want := inventory.AttachVIF{VIF: "cccccccc-0000-4000-8000-000000000003", Networks: []string{"physnet2"}}
			assert.Equal(t, inventory.AttachNeutronVIF{AttachVIF: want}, m)
			return nil, &node.Error{Kind: kind, Text: "refused"}, true
		}
	}
	for kind, status := range map[node.Kind]int{node.Exists: 409, node.Locked: 503, node.Stale: 503, node.Conflict: 400} {
		answer(kind)
		c.want(status, "POST", vifs, body, c.as(sysAdmin))
		require.True(t, (<-h.callers).Operator)
	}
	answer(node.Exists)
	for user, privileged := range map[string]bool{"member@blue": false, "admin@blue": true} {
		c.want(409, "POST", vifs, body, c.as(user))
		require.Equal(t, bmc.VIFCaller{Project: "blue-id", Token: c.tokens[user], Privileged: privileged}, <-h.callers)
	}
	c.want(400, "POST", vifs, `{"id":"../networks"}`, c.as(sysAdmin))
	require.Empty(t, h.callers)
}
