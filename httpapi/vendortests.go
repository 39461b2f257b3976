// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

// vendorTest is a vendor method of a driver without a machine: clients try vendor_passthru with it (spec fake-driver.md, Vendor methods).
type vendorTest struct {
	description string
	word        string // the value of argument bar that yields true; "" = the method accepts anything
	sync        bool   // returns its result; other methods are accepted and their results dropped
	shared      bool   // it runs while an operation is under way, too
}

var vendorTests = map[string]vendorTest{
	"second_method":             {description: "Test if the value of bar is kazoo", word: "kazoo"},
	"third_method_sync":         {description: "Test if the value of bar is meow", word: "meow", sync: true},
	"fourth_method_shared_lock": {description: "Test if the value of bar is woof", word: "woof", shared: true},
	"log_passthrough":           {description: "Test pass-through to wait."},
}

// call answers for a vendor test.
func (t vendorTest) call(r *request, n *node.Node, name string) error {
	args, err := wire.DecodeObject(orEmpty(r.ctx.PostBody()))
	if err != nil {
		return err
	}
	bar, given := args["bar"]
	switch {
	case t.word != "" && !given:
		return invalid("Parameter 'bar' not passed to method '%s'.", name)
	case !t.shared && n.Reservation() != "":
		return refuse(node.Locked, "Node %s is locked by host %s, please retry after the current operation is completed.", n.UUID, n.Reservation())
	case t.sync:
		r.json(http.StatusOK, wire.AppendValue(r.buffer(), bar == t.word))
	default:
		r.empty(http.StatusAccepted)
	}
	return nil
}

// orEmpty is the body, or an empty object where there is none.
func orEmpty(body []byte) []byte {
	if len(body) == 0 {
		return []byte("{}")
	}
	return body
}
