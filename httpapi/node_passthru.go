// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func passthruRoutes() []route {
	return slices.Concat(
		vendorRoutes(route{path: "/nodes/{node}/vendor_passthru", rule: policy.Must("node:vendor_passthru"), handle: withNode(callMethod), asks: true, rank: node.RankCommand}, withNode(listMethods)),
		vendorRoutes(route{path: "/drivers/{driver}/vendor_passthru", rule: policy.Must("driver:vendor_passthru"), handle: callDriverMethod, local: true}, listDriverMethods),
	)
}

// vendorRoutes repeats the row of a call for each HTTP method, with the vendor method in the query and in the path, and adds the list of methods.
func vendorRoutes(call route, list func(*request) error) []route {
	all := []route{{
		method: get, path: call.path + "/methods", rule: call.rule, handle: list, asks: call.asks, local: call.local,
		doc: openapi.OK("List vendor methods", openapi.Object()),
	}}
	for method, body := range map[string]openapi.Schema{get: nil, del: nil, post: openapi.Object(), put: openapi.Object()} {
		call.method, call.doc = method, openapi.Operation{Summary: "Call a vendor method", Body: body}
		byQuery, byPath := call, call
		byQuery.doc.Query, byPath.path = []string{"method"}, call.path+"/{method}"
		all = append(all, byQuery, byPath)
	}
	return all
}

// vendorMethod describes a vendor_passthru method (spec ipmi-driver.md section 6).
type vendorMethod struct {
	name, description string
	arguments         []string
	message           func(args map[string]any) (node.Msg, error)
}

// vendorMethods lists the methods that a driver may have; all are POST, asynchronous and under the lock.
var vendorMethods = []vendorMethod{
	{node.VerbResetBMC, "Restart the BMC, warm (true, the default) or cold (false).", []string{"warm"}, bmcReset},
	{node.VerbRaw, "Send a raw IPMI request: raw_bytes is the network function, the command and its data, like \"0x06 0x01\".", []string{"raw_bytes"}, sendRaw},
}

// vendorMethods returns the methods of the node's driver.
func (r *request) vendorMethods(n *node.Node) (out []vendorMethod) {
	has := r.s.cfg.Hardware.Drivers().Of(n, "vendor").VendorMethods
	for _, m := range vendorMethods {
		if slices.Contains(has, m.name) {
			out = append(out, m)
		}
	}
	return out
}

func bmcReset(args map[string]any) (node.Msg, error) {
	warm := true
	if v, ok := args["warm"]; ok {
		warm, _ = wire.ParseBool("warm", v) // unknown values are false, as in Ironic's strutils.bool_from_string
	}
	return node.CallVendor{Method: node.VerbResetBMC, Cold: !warm}, nil
}

// longestRaw bounds a raw request: IPMI messages are shorter.
const longestRaw = 200

func sendRaw(args map[string]any) (node.Msg, error) {
	text, _ := args["raw_bytes"].(string)
	words := strings.Fields(text)
	if len(words) == 0 {
		return nil, invalid("Parameter raw_bytes (string of bytes) was not specified.")
	}
	m := node.CallVendor{Method: node.VerbRaw}
	for _, w := range words {
		b, err := strconv.ParseUint(w, 0, 8)
		if err != nil {
			return nil, invalid("Invalid raw_bytes %q: wanted bytes like \"0x06 0x01\", found %q.", text, w)
		}
		m.Raw = append(m.Raw, byte(b))
	}
	if len(m.Raw) < 2 || len(m.Raw) > longestRaw || m.Raw[0] > 0x3f || m.Raw[0]&1 != 0 {
		return nil, invalid("Invalid raw_bytes %q: wanted an even network function below 0x40, a command and up to %d bytes of data.", text, longestRaw-2)
	}
	return m, nil
}

// listMethods is GET vendor_passthru/methods.
func listMethods(r *request, n *node.Node) error {
	all := map[string]any{}
	add := func(name, verb, description string, async, exclusive bool) {
		all[name] = map[string]any{"http_methods": []string{verb}, "async": async, "attach": false, "require_exclusive_lock": exclusive, "description": description}
	}
	for _, m := range r.vendorMethods(n) {
		add(m.name, http.MethodPost, m.description, true, true)
	}
	for _, m := range r.s.cfg.Hardware.Drivers().Of(n, "vendor").Passthru {
		add(m.Name, m.HTTP, m.Description, m.Async, true)
	}
	for _, name := range r.s.cfg.Hardware.Drivers().Of(n, "vendor").VendorTests {
		t := vendorTests[name]
		add(name, http.MethodPost, t.description, !t.sync, !t.shared)
	}
	r.json(http.StatusOK, wire.AppendValue(r.buffer(), all))
	return nil
}

// callMethod is vendor_passthru in both its forms.
func callMethod(r *request, n *node.Node) error {
	method, _ := r.arg("method")
	if len(r.params) > 1 {
		method = r.param(1)
	}
	if strings.TrimSpace(method) == "" {
		return invalid("Method not specified when calling vendor extension.")
	}
	if m, ok := r.s.cfg.Hardware.Drivers().Of(n, "vendor").PassthruMethod(method); ok {
		return callPassthru(r, n, m)
	}
	tests := r.s.cfg.Hardware.Drivers().Of(n, "vendor").VendorTests
	methods := r.vendorMethods(n)
	i := slices.IndexFunc(methods, func(m vendorMethod) bool { return m.name == method })
	test := slices.Contains(tests, method)
	switch {
	case i < 0 && !test:
		return invalid("No handler for method %s", method)
	case r.method() != http.MethodPost:
		return invalid("The method %s does not support HTTP %s", method, r.method())
	case test:
		return vendorTests[method].call(r, n, method)
	}
	args, err := r.arguments(append(methods[i].arguments, "method")...)
	if err != nil {
		return err
	}
	m, err := methods[i].message(args)
	if err != nil {
		return err
	}
	return r.submit(n, m, http.StatusAccepted)
}

// callPassthru calls a vendor method that the node's driver defines.
func callPassthru(r *request, n *node.Node, method node.PassthruMethod) error {
	if r.method() != method.HTTP {
		return invalid("The method %s does not support HTTP %s", method.Name, r.method())
	}
	args, err := r.arguments(append([]string{"method"}, method.Arguments...)...)
	if err != nil {
		return err
	}
	reply, err := r.do(n.UUID, node.Passthru{Method: method.Name, Args: args})
	switch result, _ := reply.(node.PassthruResult); {
	case err != nil:
		return err
	case method.Async:
		r.empty(http.StatusAccepted)
	case len(result.Value) == 0:
		r.json(http.StatusOK, append(r.buffer(), "null"...))
	default:
		r.json(http.StatusOK, wire.AppendValue(r.buffer(), result.Value))
	}
	return nil
}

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

// callDriverMethod is drivers/{d}/vendor_passthru: no driver here has methods of its own.
func callDriverMethod(r *request) error {
	if _, err := r.driver(r.param(0)); err != nil {
		return err
	}
	method, _ := r.arg("method")
	if len(r.params) > 1 {
		method = r.param(1)
	}
	return invalid("No handler for method %s: driver %s has none; those of nodes are at nodes/NODE/vendor_passthru.", method, r.param(0))
}

func listDriverMethods(r *request) error {
	if _, err := r.driver(r.param(0)); err != nil {
		return err
	}
	r.json(http.StatusOK, append(r.buffer(), `{}`...))
	return nil
}
