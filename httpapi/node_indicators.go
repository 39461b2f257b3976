// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

var indicatorStates = []string{"on", "off", "blinking"}

func indicatorRoutes() []route {
	indicator := openapi.Object("name!", "string", "component!", "string", "readonly!", "bool", "states!", "array of string", "links!", "array[2]")
	return []route{{
		method: get, path: "/nodes/{node}/management/indicators", rule: policy.Must("node:get_indicator_state"), handle: strict(listIndicators), asks: true,
		doc: openapi.OK("List indicators", openapi.Object("indicators!", openapi.Array(indicator)), "component"),
	}, {
		method: get, path: "/nodes/{node}/management/indicators/{name}", rule: policy.Must("node:get_indicator_state"), handle: showIndicator, asks: true,
		doc: openapi.OK("Read an indicator", openapi.Object("state!", "string")),
	}, {
		method: put, path: "/nodes/{node}/management/indicators/{name}", rule: policy.Must("node:set_indicator_state"), handle: setIndicator, asks: true, rank: node.RankCommand,
		doc: openapi.NoContent("Set an indicator", openapi.Object("state!", openapi.Enum(indicatorStates...))),
	}}
}

func hasIndicators(s node.Skills) bool { return s.Indicators }

// indicators asks the BMC of the request's node for its LEDs.
func (r *request) indicators() (*node.Node, []node.Indicator, error) {
	n, err := r.nodeWith("indicators", hasIndicators)
	if err != nil {
		return nil, nil, err
	}
	reply, err := ask[node.Indicators](r, n.UUID, node.GetIndicators{})
	return n, reply.All, err
}

func listIndicators(r *request) error {
	n, all, err := r.indicators()
	if err != nil {
		return err
	}
	if component, _ := r.arg("component"); component != "" { // concurrent requests share the reply, so filter a copy
		all = slices.DeleteFunc(slices.Clone(all), func(x node.Indicator) bool { return x.Component != component })
	}
	b := appendList(append(r.buffer(), `{"indicators":`...), all, func(b []byte, x node.Indicator) []byte {
		b = wire.AppendString(append(b, `{"name":`...), x.Name)
		b = wire.AppendString(append(b, `,"component":`...), x.Component)
		b = wire.AppendValue(append(b, `,"readonly":`...), x.ReadOnly)
		b = wire.AppendStrings(append(b, `,"states":`...), x.States)
		path := "nodes/" + n.UUID + "/management/indicators/" + url.PathEscape(x.Name)
		b = wire.AppendString(append(b, `,"links":[{"href":`...), r.base+"/v1/"+path)
		b = wire.AppendString(append(b, `,"rel":"self"},{"href":`...), r.base+"/"+path)
		return append(b, `,"rel":"bookmark"}]}`...)
	})
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

func showIndicator(r *request) error {
	n, all, err := r.indicators()
	if err != nil {
		return err
	}
	for _, x := range all {
		if x.Name == r.param(1) {
			r.json(http.StatusOK, append(wire.AppendString(append(r.buffer(), `{"state":`...), cmp.Or(x.State, "unknown")), '}'))
			return nil
		}
	}
	return invalid("Node %s has no indicator %q.", n.UUID, r.param(1))
}

func setIndicator(r *request) error {
	args, err := r.arguments("state")
	if err != nil {
		return err
	}
	if _, err := r.nodeWith("indicators", hasIndicators); err != nil {
		return err
	}
	v, err := param.Needed(args, "state")
	if err != nil {
		return err
	}
	state, err := choice("state", v, indicatorStates)
	if err != nil {
		return err
	}
	return r.changed(node.SetIndicator{Name: r.param(1), State: state})
}
