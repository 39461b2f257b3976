// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v3"

	"ferrite/bmc"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/wire"
	"ferrite/internal/textfile"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/policy"
)

func vifRoutes() []route {
	return []route{{
		method: get, path: "/nodes/{node}/vifs", since: 28, rule: policy.Must("node:vif:list"), handle: strict(withNode(listVIFs)), asks: true,
		doc: openapi.OK("List virtual interfaces", openapi.Object("vifs!", openapi.Array(openapi.Object("id!", "string")))),
	}, {
		method: post, path: "/nodes/{node}/vifs", since: 28, rule: policy.Must("node:vif:attach"), handle: attachVIF, asks: true,
		doc: openapi.NoContent("Attach a virtual interface", openapi.Object("id!", "string", "port_uuid", "string", "portgroup_uuid", "string")),
	}, {
		method: del, path: "/nodes/{node}/vifs/{vif}", since: 28, rule: policy.Must("node:vif:detach"), handle: detachVIF, asks: true,
		doc: openapi.NoContent("Detach a virtual interface", nil),
	}}
}

func listVIFs(r *request, n *node.Node) error {
	var ids []string
	if r.s.cfg.Hardware.Drivers().Of(n, "network").VIFs { // others have none
		ids = inventory.VIFs(persistence.Of[inventory.Port](r.s.cfg.Reader, n.UUID), persistence.Of[inventory.Portgroup](r.s.cfg.Reader, n.UUID))
	}
	b := appendList(append(r.buffer(), `{"vifs":`...), ids, func(b []byte, id string) []byte { return append(wire.AppendString(append(b, `{"id":`...), id), '}') })
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

func attachVIF(r *request) error {
	body, err := wire.DecodeObject(r.ctx.PostBody())
	if err != nil {
		return err
	}
	m := inventory.AttachVIF{}
	for _, f := range []struct {
		key   string
		to    *string
		since int
	}{{"id", &m.VIF, 28}, {"port_uuid", &m.Port, 67}, {"portgroup_uuid", &m.Portgroup, 67}, {"physical_network", &m.PhysicalNetwork, 28}} {
		v, ok := body[f.key].(string)
		switch {
		case body[f.key] == nil:
		case f.since > r.minor():
			return tooNew(f.key, f.since)
		case !ok:
			return invalid("Schema error for vif: %s: wanted a string, found %s", f.key, wire.Shown(body[f.key]))
		default:
			*f.to = v
		}
	}
	switch {
	case m.VIF == "":
		return invalid("Schema error for vif: 'id' is a required property")
	case m.Port != "" && m.Portgroup != "":
		return invalid("Cannot specify both port_uuid and portgroup_uuid.")
	case m.Port+m.Portgroup != "" && !wire.IsUUID(m.Port+m.Portgroup):
		return invalid("Schema error for vif: Expected a UUID but received %s", wire.Shown(m.Port+m.Portgroup))
	}
	m.Port, m.Portgroup = strings.ToLower(m.Port), strings.ToLower(m.Portgroup)
	if n, err := r.findNode(r.param(0)); err == nil { // vif reports an unknown node
		if err := r.applyNetworkTraits(&m, n, body); err != nil {
			return err
		}
	}
	return r.vif("vif_attach", m)
}

func detachVIF(r *request) error { return r.vif("vif_detach", inventory.DetachVIF{VIF: r.param(1)}) }

// vif hands a request about a virtual interface to the node's owner.
func (r *request) vif(feature string, m node.Msg) error {
	if err := r.allow(); err != nil {
		return err
	}
	n, err := r.theNode()
	switch d := r.s.cfg.Hardware.Drivers(); {
	case err != nil:
		return err
	case !d.Serves(n, "network"):
		return refuse(node.Unsupported, "Network interface %q of node %s does not support %s without Neutron: set auth_url in the section [neutron].", n.Interfaces["network"], n.UUID, feature)
	case d.Of(n, "network").BindsVIFs():
		return r.neutronVIF(n, m)
	case d.Of(n, "network").VIFs: // other interfaces accept the request and keep nothing
		return r.submit(n, m, http.StatusNoContent)
	}
	r.empty(http.StatusNoContent)
	return nil
}

// neutronVIF is vif for a node whose network driver passes VIFs on to Neutron.
func (r *request) neutronVIF(n *node.Node, m node.Msg) error {
	attach, ok := m.(inventory.AttachVIF)
	if !ok {
		detach, _ := m.(inventory.DetachVIF)
		return r.submit(n, inventory.DetachNeutronVIF{DetachVIF: detach}, http.StatusNoContent)
	}
	if !wire.IsUUID(attach.VIF) {
		return invalid("Schema error for vif: id: wanted the UUID of a Neutron port, found %s", wire.Shown(attach.VIF))
	}
	r.node = n.UUID
	ctx, cancel := r.waitContext()
	defer cancel()
	caller := bmc.VIFCaller{Operator: r.who.System, Project: r.who.Project, Token: r.token, Privileged: r.who.Role == policy.Admin || r.who.Service}
	found, err := r.s.cfg.VIFs.FindVIF(ctx, n, strings.ToLower(attach.VIF), caller)
	if err == nil {
		attach.VIF, attach.Networks, attach.Cabled = found.ID, found.Networks, found.Cabled
		err = r.submit(n, inventory.AttachNeutronVIF{AttachVIF: attach}, http.StatusNoContent)
	}
	// Nova takes every 409 for success, so only a VIF that is attached to this node gets one.
	e, refused := errors.AsType[*node.Error](err)
	switch {
	case refused && (e.Kind == node.Locked || e.Kind == node.Stale):
		return refuse(node.Unavailable, "%s", e.Text)
	case refused && e.Kind == node.Conflict:
		return invalid("%s", e.Text)
	default:
		return err
	}
}

// ReadNetworkTraits reads and validates a file in the format of Ironic's trait-based networking.
func ReadNetworkTraits(file string) (inventory.NetworkTraits, error) {
	text, err := textfile.ReadUTF8(file)
	if err != nil {
		return nil, err
	}
	var traits inventory.NetworkTraits
	d := yaml.NewDecoder(bytes.NewReader(text))
	d.KnownFields(true)
	if err := d.Decode(&traits); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%s: wanted traits with order and actions (action, filter, min_count, max_count): %w", file, err)
	}
	for _, name := range slices.Sorted(maps.Keys(traits)) {
		if len(traits[name].Actions) == 0 {
			return nil, fmt.Errorf("%s: %s: wanted a list of actions, found none", file, name)
		}
		for i, a := range traits[name].Actions {
			if err := a.Validate(); err != nil {
				return nil, fmt.Errorf("%s: %s: action %d: %w", file, name, i+1, err)
			}
		}
	}
	return traits, nil
}

// applyNetworkTraits adds the actions for a node's instance to m, and the members of the body that their filters read.
func (r *request) applyNetworkTraits(m *inventory.AttachVIF, n *node.Node, body map[string]any) error {
	if m.Actions = r.s.networkTraits.Actions(n); len(m.Actions) == 0 {
		return nil
	}
	name, ok := body["name"].(string)
	if !ok && body["name"] != nil {
		return invalid("Schema error for vif: name: wanted a string, found %s", wire.Shown(body["name"]))
	}
	m.NetworkName, m.NewPortgroup = name, uuid.NewString()
	tags, ok := body["tags"].([]any)
	if !ok && body["tags"] != nil {
		tags = []any{body["tags"]} // the CLI's --vif-info cannot send a list
	}
	for _, v := range tags {
		tag, ok := v.(string)
		if !ok {
			return invalid("Schema error for vif: tags: wanted strings, found %s", wire.Shown(v))
		}
		m.NetworkTags = append(m.NetworkTags, tag)
	}
	return nil
}

// maxVIFBytes bounds the ID of a recorded VIF. Neutron's are UUIDs.
const maxVIFBytes = 255

// vifRecordRoutes are for system admins only, because nobody checks whose VIFs these are.
func vifRecordRoutes() []route {
	return []route{{
		method: put, path: "/x/nodes/{node}/vifs", rule: policy.Must("node:vif:record"), handle: strict(withNode(recordVIFs)), rank: node.RankBulk,
		doc: openapi.NoContent("Record the VIFs that another service has attached", openapi.Object("vifs!", "object")),
	}}
}

// recordVIFs replaces the VIFs of a node that is being moved here, and calls no network service. Each port or group is one commit, so a
// request that failed is repeated.
func recordVIFs(r *request, n *node.Node) error {
	body, err := wire.DecodeObject(r.ctx.PostBody())
	if err != nil {
		return err
	}
	given, ok := body["vifs"].(map[string]any)
	if !ok || len(body) > 1 {
		return invalid(`Wanted only "vifs", an object with the UUIDs of ports or port groups as keys and the IDs of their VIFs as values.`)
	}
	vifs := map[string]string{}
	for _, place := range slices.Sorted(maps.Keys(given)) {
		id, _ := given[place].(string)
		if id == "" || len(id) > maxVIFBytes {
			return invalid("The VIF of %s: wanted an ID of 1 to %d bytes, found %s.", wire.Shown(place), maxVIFBytes, wire.Shown(given[place]))
		}
		vifs[place] = id
	}
	store := r.s.cfg.Reader
	updates, err := inventory.RecordVIFs(inventory.Around{
		Node: n, Ports: persistence.Of[inventory.Port](store, n.UUID), Groups: persistence.Of[inventory.Portgroup](store, n.UUID),
	}, vifs)
	if err != nil {
		return err
	}
	for _, m := range updates {
		if _, err := r.do(n.UUID, m); err != nil {
			return err
		}
	}
	r.empty(http.StatusNoContent)
	return nil
}
