// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"ferrite/httpapi/internal/nodefields"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/baselinejob"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/baseline"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

// Baselines stores baselines and compares nodes with them; drift.Watcher implements it and documents the methods.
type Baselines interface {
	nodefields.Baselines
	baselinejob.Source
	ops.Drift
	ChangedAt() node.Rev
	Put(ctx context.Context, b *baseline.Baseline, replace bool) error
	Delete(ctx context.Context, name string) error
	Reading(n *node.Node, withSettings bool) baseline.Reading
	Report(drivers node.Drivers, shown baseline.Set, filter func(*node.Node) bool) baseline.Report
}

// getBaseline is for the system scope alone, because a baseline's selector can name the nodes of any project (A2).
var getBaseline = policy.Must("baseline:get")

type baselineList struct {
	Baselines []*baseline.Baseline `json:"baselines"`
}

func baselineRoutes() []route {
	one := openapi.For[baseline.Baseline]("Baseline")
	return []route{{
		method: get, path: "/x/baselines", rule: getBaseline, handle: withBaselines(listBaselines),
		doc: openapi.OK("List baselines", openapi.For[baselineList]("Baselines")),
	}, {
		method: post, path: "/x/baselines", rule: policy.Must("baseline:create"), handle: withBaselines(addBaseline),
		doc: openapi.Call("Store a baseline", http.StatusCreated, one, one, "replace"),
	}, {
		method: get, path: "/x/baselines/{baseline}", rule: getBaseline, handle: withBaselines(showBaseline),
		doc: openapi.OK("Show a baseline", one),
	}, {
		method: del, path: "/x/baselines/{baseline}", rule: policy.Must("baseline:delete"), handle: withBaselines(deleteBaseline),
		doc: openapi.NoContent("Delete a baseline", nil),
	}, {
		method: get, path: "/x/drift", rule: getBaseline, handle: withBaselines(showDrift), rank: node.RankBulk,
		doc: openapi.OK("Compare nodes with their baselines", driftSchema(), "baseline", "selector"),
	}, {
		method: get, path: "/x/nodes/{node}/baseline", rule: getBaseline, handle: withBaselines(withNode(captureBaseline)),
		doc: openapi.OK("Describe a node as a baseline", openapi.For[baseline.Captured]("CapturedBaseline")),
	}}
}

// withBaselines hides a route of a server that has no baselines.
func withBaselines(handle func(*request) error) func(*request) error {
	return strict(func(r *request) error {
		if r.s.cfg.Baselines == nil {
			return errNoRoute
		}
		return handle(r)
	})
}

func listBaselines(r *request) error {
	list := baselineList{Baselines: []*baseline.Baseline{}}
	for _, b := range r.s.cfg.Baselines.Set() {
		list.Baselines = append(list.Baselines, b.Baseline)
	}
	return r.marshal(http.StatusOK, list)
}

func showBaseline(r *request) error {
	b, err := r.s.cfg.Baselines.Set().Get(r.param(0))
	if err != nil {
		return err
	}
	return r.marshal(http.StatusOK, b.Baseline)
}

func addBaseline(r *request) error {
	b := new(baseline.Baseline)
	given, _ := r.arg("replace")
	replace, err := wire.ParseBool("replace", cmp.Or(given, "false"))
	if err := cmp.Or(err, param.DecodeKnown("baseline", r.ctx.PostBody(), b)); err != nil {
		return err
	}
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Baselines.Put(ctx, b, replace); err != nil {
		return err
	}
	r.tell("baseline", b.Name, "digest", b.Digest())
	return r.marshal(http.StatusCreated, b)
}

func deleteBaseline(r *request) error {
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Baselines.Delete(ctx, r.param(0)); err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}

// showDrift is GET /v1/x/drift. It asks no BMC.
func showDrift(r *request) error {
	shown := r.s.cfg.Baselines.Set()
	if name, given := r.arg("baseline"); given {
		b, err := shown.Get(name)
		if err != nil {
			return err
		}
		shown = baseline.Set{b}
	}
	text, given := r.arg("selector")
	if !given {
		text = "*"
	}
	_, matches, err := r.parseSelector(text)
	if err == nil {
		err = r.caller().AwaitDrift()
	}
	if err != nil {
		return err
	}
	return r.marshal(http.StatusOK, r.s.cfg.Baselines.Report(r.s.cfg.Hardware.Drivers(), shown, matches))
}

// captureBaseline is GET /v1/x/nodes/{node}/baseline. It stores nothing.
func captureBaseline(r *request, n *node.Node) error {
	return r.marshal(http.StatusOK, baseline.Capture(n, r.s.cfg.Baselines.Reading(n, true)))
}

// baselinesChangedAt returns the watch.Topic.ChangedAt of some valid selectors.
func baselinesChangedAt(baselines Baselines, selectors []string) func() node.Rev {
	for _, text := range selectors {
		if s, err := selector.Parse(text); err == nil && baselines != nil && slices.ContainsFunc(s.Fields(), isOfBaselines) {
			return baselines.ChangedAt
		}
	}
	return nil
}

func isOfBaselines(f selector.Field) bool { return f.Source == selector.Baselines }

func driftSchema() openapi.Schema {
	report := openapi.For[baseline.Report]("DriftReport")
	report = openapi.WithText(report, "nodes", "baselines", "states")
	return openapi.WithText(report, "nodes", "baselines", "findings")
}
