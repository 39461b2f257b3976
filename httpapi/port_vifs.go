// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"net/http"
	"strings"

	"ferrite/bmc"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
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
		ids = inventory.VIFs(persistence.Of[inventory.Port](r.s.cfg.Store, n.UUID), persistence.Of[inventory.Portgroup](r.s.cfg.Store, n.UUID))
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
			return param.TooNew(f.key, f.since)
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
		return errcode.Mark(errcode.Busy, refuse(node.Unavailable, "%s", e.Text))
	case refused && e.Kind == node.Conflict:
		return errcode.Mark(ops.CodeOf(err), invalid("%s", e.Text))
	default:
		return err
	}
}
