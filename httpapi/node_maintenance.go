// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"net/http"
	"net/url"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

const (
	headerBatch    = "Ferrite-Batch"       // with the value 1: the client sends this request to many nodes
	headerSelected = "Ferrite-Selected-By" // the field terms by which it has found them, percent-encoded
)

func setMaintenance(r *request) error { return r.beginMaintenance(false) }

func setSuspicion(r *request) error { return r.beginMaintenance(true) }

func (r *request) beginMaintenance(suspect bool) error {
	args, err := r.arguments("reason")
	if err != nil {
		return err
	}
	reason, ok := args["reason"].(string)
	if v := args["reason"]; v != nil && !ok {
		return invalid("Invalid reason: wanted a string, found %s", wire.Shown(v))
	}

	n, err := r.theNode()
	if err != nil {
		return err
	}
	r.empty(http.StatusAccepted)
	return r.caller().BeginMaintenance(context.Background(), n, reason, suspect)
}

func clearMaintenance(r *request) error {
	n, err := r.theNode()
	if err != nil {
		return err
	}
	r.empty(http.StatusAccepted)
	return r.caller().EndMaintenance(context.Background(), n, ops.MaintenanceEnd(r.ctx.PostBody()))
}

// endReason is POST /v1/x/nodes/{node}/maintenance/end.
func endReason(r *request) error {
	args, err := r.arguments("reason", "kind", ops.AuthorArg, ops.EvenIfInUseArg)
	if err != nil {
		return err
	}
	reason, err := param.String(args, "reason")
	if err != nil {
		return err
	}
	n, err := r.theNode()
	if err != nil {
		return err
	}

	m := ops.MaintenanceEnd(r.ctx.PostBody())
	if args["kind"] != nil {
		m.Only, err = ops.CauseOf(n, node.HoldKind(node.Text(args["kind"])), reason, m.EvenIfInUse)
		if err != nil {
			return err
		}
	} else {
		m.Only = n.ReasonNamed(reason)
	}
	m.Only.Author = node.Text(args[ops.AuthorArg])

	endsNothing := args["kind"] == nil && len(n.HoldsAfter(m)) == len(n.Holds())
	if endsNothing {
		if err := loss.CheckReason(reason, []*node.Node{n}); err != nil {
			return err
		}
	}
	r.empty(http.StatusAccepted)
	return r.caller().EndMaintenance(context.Background(), n, m)
}

func (o requestOrigin) SelectedBy() (string, error) {
	terms, err := url.PathUnescape(string(o.r.ctx.Request.Header.Peek(headerSelected)))
	if err != nil {
		return "", invalid("Invalid %s: %s", headerSelected, err)
	}
	return terms, nil
}

// inBatch reports whether a command sends the request to many nodes (G3).
func (r *request) inBatch() bool {
	return string(r.ctx.Request.Header.Peek(headerBatch)) == "1"
}
