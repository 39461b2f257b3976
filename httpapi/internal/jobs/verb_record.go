// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory/wire"
)

// patchBody leaves the operations to authorize, which has to parse them.
func patchBody(_ string, _ map[string]any, patch any) (any, error) {
	if changes, _ := patch.([]any); len(changes) == 0 {
		return nil, invalid(`Invalid patch: wanted a list of operations like {"op": "add", "path": "/extra/rack", "value": "r07"}.`)
	}
	return patch, nil
}

func sendPatch(r nodeRequest, n *node.Node) error {
	changes, err := wire.Nodes.ParsePatch([]byte(r.body), wire.MaxMinor)
	if err == nil {
		_, err = r.c.PatchNode(r.ctx, "/v1/nodes/"+n.UUID, r.node, ops.Patch{Ops: changes, Base: r.c.Meta.If})
	}
	return err
}

func noBody(string, map[string]any, any) (any, error) { return nil, nil }

func sendDelete(r nodeRequest, n *node.Node) error { return r.c.Command(r.ctx, n, node.DeleteNode{}) }

func (w work) ofDelete(n *node.Node) (loss.Loss, error) {
	if n.InUse() && !n.Protected && !w.spec.Loses(n) { // its state keeps the node
		return loss.Of(n, gate.Reads), nil
	}
	return w.ofCommand(n, node.DeleteNode{}), nil
}
