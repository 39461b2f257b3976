// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"strings"
	"testing"

	"ferrite/node"
)

// TestWhereVIFsGo: one row per node. Ports are written as name, group after "/", network after "@", "-" without PXE, VIF after "="; groups
// begin with a capital, and with "!" when their ports have no VIFs of their own.
func TestWhereVIFsGo(t *testing.T) {
	for _, c := range []struct {
		name, around string
		m            AttachVIF
		want         string // UUID, or a part of the refusal
	}{
		{"a free port", "a", AttachVIF{}, "a"},
		{"one that boots from the network before others", "a- b", AttachVIF{}, "b"},
		{"the oldest of equal ones", "a b", AttachVIF{}, "a"},
		{"no port", "", AttachVIF{}, "not enough free physical ports"},
		{"all are taken", "a=w", AttachVIF{}, "not enough free physical ports"},
		{"the next free one", "a=w b", AttachVIF{}, "b"},
		{"twice", "a=v b", AttachVIF{}, "VIF v is already attached to Ironic Port a"},
		{"twice, on a group", "a/G G=v b", AttachVIF{}, "VIF v is already attached to Ironic Portgroup G"},
		{"a group before a port", "a b/G G", AttachVIF{}, "G"},
		{"an empty group is none", "a G", AttachVIF{}, "a"},
		{"a port of a group that is in pieces", "a/G=w b/G G", AttachVIF{}, "b"},
		{"no port of a group that is taken", "b/G G=w", AttachVIF{}, "not enough free physical ports"},
		{"no port of a group that works only as one", "a/G=w b/G !G", AttachVIF{}, "not enough free physical ports"},
		{"the network's port", "a b@blue c@red", AttachVIF{PhysicalNetwork: "red"}, "c"},
		{"a port in no network, if there is none in the right one", "a b@blue", AttachVIF{PhysicalNetwork: "red"}, "a"},
		{"only wrong networks", "b@blue", AttachVIF{PhysicalNetwork: "red"}, "not enough free physical ports"},
		{"the network's port before a group", "a@red b/G G", AttachVIF{PhysicalNetwork: "red"}, "a"},
		{"the network's group", "a@red b/G@red G", AttachVIF{PhysicalNetwork: "red"}, "G"},
		{"one of Neutron's segments", "a b@blue c@red", AttachVIF{Networks: []string{"green", "red"}}, "c"},
		{"Neutron overrules the caller", "b@blue", AttachVIF{PhysicalNetwork: "blue", Networks: []string{"red"}}, `unset or one of "red"`},
		{"no port that Neutron cannot locate", "a b/G G", AttachVIF{Cabled: true}, "must have a local_link_connection"},
		{"the port that was asked for", "a b-", AttachVIF{Port: "b"}, "b"},
		{"the same, in a group", "a/G b/G G", AttachVIF{Port: "b"}, "b"},
		{"the same, taken", "a b=w", AttachVIF{Port: "b"}, "not enough free physical ports"},
		{"the group that was asked for", "a/G b/H G H", AttachVIF{Portgroup: "H"}, "H"},
	} {
		c.m.VIF = "v"
		at := drawn(c.around)
		got := ""
		change, err := c.m.Change(at)
		if err != nil {
			got = err.Error()
		} else {
			got = change.UUID()
			var old any
			for _, p := range at.Ports {
				if p.UUID == got {
					old = p
				}
			}
			for _, g := range at.Groups {
				if g.UUID == got {
					old = g
				}
			}
			o, err := change.Step(node.Env{Now: noon}, at, old)
			if err != nil || len(o.Notices) > 0 {
				t.Errorf("%s: %v, told %v", c.name, err, o.Notices)
			}
			p, _ := o.Next.(*Port)
			g, _ := o.Next.(*Portgroup)
			if p != nil && attachedVIF(p.InternalInfo) != "v" || g != nil && attachedVIF(g.InternalInfo) != "v" {
				t.Errorf("%s: it does not have the VIF: %+v", c.name, o.Next)
			}
		}
		if got != c.want && (err == nil || !strings.Contains(got, c.want)) {
			t.Errorf("%s: %s, wanted %s", c.name, got, c.want)
		}
	}
}

func TestVIFsWaitForTheLock(t *testing.T) {
	at := drawn("a=w")
	at.Node.Intent = &node.Intent{Verb: node.VerbPower}
	for _, m := range []Belongs{AttachVIF{VIF: "v"}, DetachVIF{VIF: "w"}, DetachVIF{VIF: "x"}} {
		if _, err := m.Change(at); err == nil || !strings.Contains(err.Error(), "is locked") {
			t.Errorf("%+v: %v", m, err)
		}
	}
}

func drawn(text string) Around {
	at := Around{Node: &node.Node{UUID: "n", ProvisionState: node.Available}}
	for _, word := range strings.Fields(text) {
		word, vif, _ := strings.Cut(word, "=")
		word, network, _ := strings.Cut(word, "@")
		word, group, _ := strings.Cut(word, "/")
		name, slow := strings.CutSuffix(word, "-")
		name, one := strings.CutPrefix(name, "!")
		var internal map[string]any
		if vif != "" {
			internal = map[string]any{tenantVIF: vif}
		}
		if strings.ToUpper(name) == name {
			at.Groups = append(at.Groups, &Portgroup{UUID: name, NodeUUID: "n", StandalonePorts: !one, InternalInfo: internal})
			continue
		}
		at.Ports = append(at.Ports, &Port{UUID: name, NodeUUID: "n", Address: "52:54:00:00:00:01", PXEEnabled: !slow, PortgroupUUID: group, PhysicalNetwork: network, InternalInfo: internal})
	}
	return at
}
