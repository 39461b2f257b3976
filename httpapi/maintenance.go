// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"net/url"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/param"
	"ferrite/node"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

const (
	headerBatch    = "Ferrite-Batch"       // with the value 1: the client sends this request to many nodes
	headerSelected = "Ferrite-Selected-By" // the field terms by which it has found them, percent-encoded
	evenIfInUseArg = "even_if_in_use"      // of a job that ends maintenance
	restoreHoldArg = "restore_hold"        // of one that ends only the hold of a restore
)

func setMaintenance(r *request) error { return r.beginMaintenance(node.SetMaintenance{On: true}) }

func setSuspicion(r *request) error {
	return r.beginMaintenance(node.SetMaintenance{On: true, Suspect: true})
}

func (r *request) beginMaintenance(m node.SetMaintenance) error {
	args, err := r.arguments("reason")
	if err != nil {
		return err
	}
	reason, ok := args["reason"].(string)
	if v := args["reason"]; v != nil && !ok {
		return invalid("Invalid reason: wanted a string, found %s", wire.Shown(v))
	}

	m.Reason = reason
	if r.inBatch() {
		m.Author = cmp.Or(r.user, "anonymous")
	}

	n, err := r.theNode()
	if err != nil {
		return err
	}
	return r.submit(n, m, http.StatusAccepted)
}

func clearMaintenance(r *request) error {
	if r.job != nil && reasonIn(r.ctx.PostBody()) != "" { // a client's body means nothing here, as in Ironic
		return endReason(r)
	}

	n, err := r.theNode()
	if err != nil {
		return err
	}

	m := endMaintenanceOf(r.ctx.PostBody())
	if m.Only == nil {
		m.Only, err = r.selectedReasons(n)
	}
	if err != nil {
		return err
	}
	return r.submit(n, m, http.StatusAccepted)
}

// endReason is POST /v1/x/nodes/{node}/maintenance/end.
func endReason(r *request) error {
	args, err := r.arguments("reason", evenIfInUseArg)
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

	m := endMaintenanceOf(r.ctx.PostBody())
	m.Only = n.ReasonNamed(reason)
	endsNothing := len(n.HoldsAfter(m)) == len(n.Holds())
	if endsNothing && r.job == nil { // a job was checked as a whole
		if err := loss.CheckReason(reason, []*node.Node{n}); err != nil {
			return err
		}
	}
	return r.submit(n, m, http.StatusAccepted)
}

// selectedReasons returns the reasons for maintenance by which a job or a client has selected a node; nil = it has not.
func (r *request) selectedReasons(n *node.Node) (*node.Reasons, error) {
	terms, err := r.selectedBy()
	if err != nil {
		return nil, err
	}
	return reasonsIn(terms, n)
}

// selectedBy returns the field terms by which the request's node was found.
func (r *request) selectedBy() (string, error) {
	if r.job != nil {
		return r.job.fieldTerms, nil
	}

	terms, err := url.PathUnescape(string(r.ctx.Request.Header.Peek(headerSelected)))
	if err != nil {
		return "", invalid("Invalid %s: %s", headerSelected, err)
	}
	return terms, nil
}

func reasonsIn(fieldTerms string, n *node.Node) (*node.Reasons, error) {
	if fieldTerms == "" {
		return nil, nil
	}

	s, err := selector.Parse(fieldTerms)
	if err != nil {
		return nil, invalid("Invalid selector: %s", err)
	}
	return s.Reasons(n), nil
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
	if args[restoreHoldArg] == true {
		return args, param.Only(args, restoreHoldArg)
	}

	even, isBool := args[evenIfInUseArg].(bool)
	if !isBool && args[evenIfInUseArg] != nil {
		return nil, invalid("Invalid %s: wanted true or false, found %s", evenIfInUseArg, wire.Shown(args[evenIfInUseArg]))
	}

	err := param.Only(args, "reason", evenIfInUseArg)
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

// endMaintenanceOf returns the message for such a body.
func endMaintenanceOf(body []byte) node.SetMaintenance {
	args, _ := wire.DecodeObject(body) // Ironic ignores any body
	if args[restoreHoldArg] == true {
		return node.SetMaintenance{Only: &node.Reasons{Restore: true}}
	}
	return node.SetMaintenance{EvenIfInUse: args[evenIfInUseArg] == true}
}

// inBatch reports whether a job or a command sends the request to many nodes (G3).
func (r *request) inBatch() bool {
	return r.job != nil || string(r.ctx.Request.Header.Peek(headerBatch)) == "1"
}
