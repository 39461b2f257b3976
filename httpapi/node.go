// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func nodeRoutes() []route {
	item, validity := openapi.Lazy(wire.Nodes.Schema), openapi.Map(openapi.Object("result!", "bool or null", "reason", "string"))
	return append([]route{{
		method: post, path: "/nodes", rule: policy.Must("node:create"), handle: strict(createNode), noHost: http.StatusBadRequest, rank: node.RankBulk,
		doc: openapi.Call("Create node", http.StatusCreated, openapi.Lazy(wire.Nodes.CreateSchema), item),
	}, {
		method: get, path: "/nodes/{node}", rule: policy.Must("node:get"), handle: strict(showNode),
		doc: openapi.OK("Show node", item, "fields"),
	}, {
		method: get, path: "/nodes/{node}/{field}", rule: policy.Must("node:get"), handle: strict(showNodeField),
		doc: openapi.OK("Show one field of a node", item),
	}, {
		method: patch, path: "/nodes/{node}", rule: policy.Must("node:get"), handle: strict(patchNode), noHost: http.StatusBadRequest, // ops.AuthorizePatch checks each field
		doc: openapi.Call("Update node", http.StatusOK, openapi.Lazy(wire.Nodes.PatchSchema), item, "reset_interfaces"),
	}, {
		method: del, path: "/nodes/{node}", rule: policy.Must("node:delete"), handle: strict(deleteNode), noHost: http.StatusBadRequest,
		doc: openapi.NoContent("Delete node", nil),
	}, {
		method: get, path: "/nodes/{node}/validate", rule: policy.Must("node:validate"), handle: validateNode, asks: true,
		doc: openapi.OK("Validate a node's interfaces", validity),
	}, {
		method: get, path: "/nodes/validate", rule: policy.Must("node:validate"), handle: validateNode, asks: true,
		doc: openapi.OK("Validate the node that the query names", validity, "node", "node_uuid"),
	}}, missingIdentRoutes("/nodes", "node", "node_ident")...)
}

func createNode(r *request) error {
	body, err := wire.DecodeObject(r.ctx.PostBody())
	if err != nil {
		return err
	}
	n, err := wire.NewNode(body, r.minor())
	if err != nil {
		return err
	}
	if n.UUID == "" {
		n.UUID = uuid.NewString()
	}
	if err := r.caller().AdmitNode(n); err != nil {
		return err
	}
	if err := r.caller().Resolve(n); err != nil {
		return err
	}

	release, err := r.caller().Reserve(n, func() int { return quota.Growth(nil, n) })
	if err != nil {
		return err
	}
	defer release()

	made, err := ask[*node.Node](r, n.UUID, node.CreateNode{Node: n})
	if err != nil {
		return err
	}
	r.location("/v1/nodes/" + made.UUID)
	r.showNode(http.StatusCreated, made, wire.Nodes.Detail(r.minor()))
	return nil
}

// showNode answers with a node.
func (r *request) showNode(status int, n *node.Node, fields []*wire.Field[node.Node]) {
	r.etag(n)
	r.validator.volatile = n.Intent != nil || r.extended() && showsLiveData(fields)
	r.json(status, r.nodeEncoder(fields).Append(r.buffer(), n))
}

func showNode(r *request) error {
	names, err := r.fields(8)
	if err != nil {
		return err
	}
	return r.showFields(names)
}

// showNodeField treats an unknown path segment after a node as a field, as Ironic does: /v1/nodes/x/uuid.
func showNodeField(r *request) error {
	return r.showFields(wire.ParseFields([]string{r.param(1)}))
}

func (r *request) showFields(names []string) error {
	n, err := r.theNode()
	if err != nil {
		return err
	}
	fields, err := r.nodeFields(names)
	if err != nil {
		return err
	}
	r.askConfirmed([]*node.Node{n}, fields)
	r.showNode(http.StatusOK, n, fields)
	return nil
}

func patchNode(r *request) error {
	changes, err := wire.Nodes.ParsePatch(r.ctx.PostBody(), r.minor())
	if err != nil {
		return err
	}
	reset, err := r.resetInterfaces(changes)
	if err != nil {
		return err
	}
	done, err := r.caller().PatchNode(context.Background(), string(r.ctx.Path()), r.theNode, ops.Patch{Ops: changes, Base: r.precondition, ResetInterfaces: reset})
	if err != nil {
		return err
	}
	r.showNode(http.StatusOK, done, wire.Nodes.Detail(r.minor()))
	return nil
}

// resetInterfaces reads ?reset_interfaces=, which only goes with a change of driver.
func (r *request) resetInterfaces(changes []wire.Op) (bool, error) {
	text, ok := r.arg("reset_interfaces")
	if !ok {
		return false, nil
	}
	if r.minor() < 45 {
		return false, param.TooNew("reset_interfaces", 45)
	}
	reset, err := wire.ParseBool("reset_interfaces", text)
	if err != nil || !reset {
		return false, err
	}
	if slices.ContainsFunc(changes, func(op wire.Op) bool { return op.Path == "/driver" }) {
		return true, nil
	}
	return false, invalid("The reset_interfaces parameter can only be used when changing the node's driver.")
}

func deleteNode(r *request) error {
	return r.changed(node.DeleteNode{})
}

// validateNode is GET nodes/{n}/validate and nodes/validate?node=.
func validateNode(r *request) error {
	if err := r.allow("node", "node_uuid"); err != nil {
		return err
	}
	ident, named := r.arg("node")
	if len(r.params) > 0 {
		ident = r.param(0)
	} else if !named {
		if ident, named = r.arg("node_uuid"); !named {
			return invalid("Missing mandatory parameter: node")
		}
	}
	n, err := r.served(r.findNode(ident))
	if err != nil {
		return err
	}
	found, err := r.s.cfg.Preflight.Validate(context.Background(), r.caller().ForServers(), n, r.caller().GuardProvisionURLs(n, node.SetProvision{Verb: node.TargetActive}, false))
	if err != nil {
		return err
	}
	r.warnOfSharedBMC(n, found)
	b := append(r.buffer(), '{')
	for _, kind := range node.InterfaceKinds {
		if kind == "vendor" {
			continue
		}
		v, ok := found[kind]
		if !ok {
			v.Reason = "Driver " + n.Driver + " does not support " + kind + " (disabled or not implemented)."
		}
		if len(b) > len("{") {
			b = append(b, ',')
		}
		b = append(append(append(b, '"'), kind...), `":{"result":`...)
		b = wire.AppendValue(b, v.OK)
		if !v.OK || v.Reason != "" { // Ironic gives a reason only with false; ours may be a warning (S15)
			b = wire.AppendString(append(b, `,"reason":`...), v.Reason)
		}
		b = append(b, '}')
	}
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

// warnOfSharedBMC adds the warning of S15 to the power interface. It holds the BMC's address, which a lessee may not read.
func (r *request) warnOfSharedBMC(n *node.Node, found map[string]node.Validity) {
	if r.s.cfg.SharedBMC == nil || !policy.Must("node:get:driver_info").Allows(r.who, targetOf(n)) {
		return
	}
	if warning := r.s.cfg.SharedBMC(n, r.sees); warning != "" {
		v := found["power"]
		v.Reason = strings.TrimSpace(v.Reason + " Warning: " + warning)
		found["power"] = v
	}
}
