// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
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
	ctx, _ := r.meta()
	return r.caller().BeginMaintenance(ctx, n, reason, suspect)
}

func clearMaintenance(r *request) error {
	if r.job != nil && reasonIn(r.ctx.PostBody()) != "" { // a client's body means nothing here, as in Ironic
		return endReason(r)
	}

	n, err := r.theNode()
	if err != nil {
		return err
	}
	r.empty(http.StatusAccepted)
	ctx, _ := r.meta()
	return r.caller().EndMaintenance(ctx, n, ops.MaintenanceEnd(r.ctx.PostBody()))
}

// endReason is POST /v1/x/nodes/{node}/maintenance/end.
func endReason(r *request) error {
	args, err := r.arguments("reason", ops.EvenIfInUseArg)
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
	m.Only = n.ReasonNamed(reason)
	endsNothing := len(n.HoldsAfter(m)) == len(n.Holds())
	if endsNothing && r.job == nil { // a job was checked as a whole
		if err := loss.CheckReason(reason, []*node.Node{n}); err != nil {
			return err
		}
	}
	return r.submit(n, m, http.StatusAccepted)
}

func (o requestOrigin) SelectedBy() (string, error) {
	if o.r.job != nil {
		return o.r.job.fieldTerms, nil
	}

	terms, err := url.PathUnescape(string(o.r.ctx.Request.Header.Peek(headerSelected)))
	if err != nil {
		return "", invalid("Invalid %s: %s", headerSelected, err)
	}
	return terms, nil
}

func maintenanceJobBody(target string, args map[string]any, _ any) (any, error) {
	reason, ok := args["reason"].(string)
	switch {
	case target != "on" && target != "off":
		return nil, invalid(`Invalid target: wanted "on" or "off", found %.80q`, target)
	case !ok && args["reason"] != nil:
		return nil, invalid("Invalid reason: wanted a string, found %s", wire.Shown(args["reason"]))
	case target == "on":
		return map[string]any{"reason": reason}, param.Only(args, "reason")
	case ok && reason == "":
		return nil, invalid("Invalid reason: it is empty. Leave it out to end the whole maintenance.")
	default:
		return endMaintenanceBody(args)
	}
}

// endMaintenanceBody is empty, as in Ironic's request, unless the job ends only one reason or the hold of a restore, or also "may be in use".
func endMaintenanceBody(args map[string]any) (any, error) {
	if args[ops.RestoreHoldArg] == true {
		return args, param.Only(args, ops.RestoreHoldArg)
	}

	even, isBool := args[ops.EvenIfInUseArg].(bool)
	if !isBool && args[ops.EvenIfInUseArg] != nil {
		return nil, invalid("Invalid %s: wanted true or false, found %s", ops.EvenIfInUseArg, wire.Shown(args[ops.EvenIfInUseArg]))
	}

	err := param.Only(args, "reason", ops.EvenIfInUseArg)
	if !even && args["reason"] == nil {
		return nil, err
	}
	return args, err
}

// reasonIn returns the reason in the body of a job for maintenance; "" = it has none.
func reasonIn(body []byte) string {
	args, _ := wire.DecodeObject(body) // maintenanceJobBody has made it
	return node.Text(args["reason"])
}

// inBatch reports whether a job or a command sends the request to many nodes (G3).
func (r *request) inBatch() bool {
	return r.job != nil || string(r.ctx.Request.Header.Peek(headerBatch)) == "1"
}
