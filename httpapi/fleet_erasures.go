// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"
	"strings"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/host/gcburst"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/persistence/erasures"
)

// The bounds of a request for erasures.
const (
	maxErasures       = 1000
	maxErasureTargets = 100_000
)

var (
	getErasures     = policy.Must("node:erasures:get")
	erasureHistory  = policy.Must("node:history:get")
	erasureHardware = policy.Must("node:inventory:get")
)

type erasurePage struct {
	Erasures   []shownErasure `json:"erasures"`
	NextMarker string         `json:"next_marker,omitempty"`
}

type shownErasure struct {
	node.Erasure
	CurrentName string `json:"current_name,omitempty"`
}

func erasureRoutes() []route {
	return []route{{
		method: get, path: "/x/erasures", rule: getErasures, handle: strict(listErasures), rank: node.RankBulk,
		doc: openapi.OK("List the records of erasures, also of deleted nodes", openapi.For[erasurePage]("Erasures"),
			"targets", "selector", "node_uuid", "since", "limit", "marker"),
	}}
}

// listErasures is GET /v1/x/erasures.
func listErasures(r *request) (err error) {
	var q erasures.Query
	if q.Limit, err = r.intArg("limit", maxErasures, 1, maxErasures); err != nil {
		return err
	}
	if q.Wants, err = wantedErasures(r); err != nil {
		return err
	}
	if uuid, given := r.arg("node_uuid"); given {
		q.Node = strings.ToLower(uuid) + "/"
	}
	q.Marker, _ = r.arg("marker")
	if q.Node == "" {
		gcburst.Begin()
	}

	records, next := erasures.Page(r.s.cfg.Store, q)
	page := erasurePage{Erasures: []shownErasure{}, NextMarker: next}
	for _, e := range records {
		shown := shownErasure{Erasure: erasureFor(r.who, *e)}
		if name := erasedNode(r, e).Name; name != e.NodeName {
			shown.CurrentName = name
		}
		page.Erasures = append(page.Erasures, shown)
	}
	return r.document(page)
}

// wantedErasures returns the test for the records that the caller asks for and may see.
func wantedErasures(r *request) (_ func(*node.Erasure) bool, err error) {
	var since time.Time
	if text, given := r.arg("since"); given {
		if since, err = time.Parse(time.RFC3339, text); err != nil {
			return nil, invalid("Invalid since: wanted a time like 2026-03-01T12:00:00Z, found %.80q", text)
		}
	}
	selects := func(*node.Node) bool { return true }
	if text, given := r.arg("selector"); given {
		if _, selects, err = r.parseSelector(text); err != nil {
			return nil, err
		}
	}
	targets, err := erasureTargets(r)
	if err != nil {
		return nil, err
	}

	return func(e *node.Erasure) bool {
		if e.FinishedAt.Before(since) || !seesErasure(r.who, e) {
			return false
		}
		n := erasedNode(r, e)
		return (targets == nil || targets.name(e, n)) && selects(n)
	}, nil
}

// seesErasure goes by the projects that a record names, whoever has the node now (A2). The former lessee gets its proof, although it may
// read neither a history nor an inventory.
func seesErasure(who policy.Principal, e *node.Erasure) bool {
	target := policy.Target{Owner: e.Owner, Lessee: e.Former.Lessee}
	wasLessee := who.Project != "" && who.Project == e.Former.Lessee
	readsMachine := erasureHistory.Allows(who, target) && erasureHardware.Allows(who, target)
	return getErasures.Allows(who, target) && (wasLessee || readsMachine)
}

// targetSet has names, UUIDs and serial numbers in lower case.
type targetSet map[string]bool

// erasureTargets returns nil if the request has none.
func erasureTargets(r *request) (targetSet, error) {
	text, given := r.arg("targets")
	if !given {
		return nil, nil
	}
	names, err := hostrange.Expand(text, maxErasureTargets)
	if err != nil {
		return nil, invalid("Invalid targets: %s.", err)
	}
	targets := targetSet{}
	for _, name := range names {
		targets[strings.ToLower(name)] = true
	}
	return targets, nil
}

// name reports whether the targets have a record's node, its machine or one of its disks.
func (t targetSet) name(e *node.Erasure, n *node.Node) bool {
	has := func(text string) bool { return t[strings.ToLower(text)] }
	hasDisk := func(disk node.ErasureDisk) bool { return has(disk.Serial) }
	return slices.ContainsFunc([]string{e.NodeUUID, e.NodeName, n.Name, e.Serial}, has) || slices.ContainsFunc(e.Disks, hasDisk)
}

// erasedNode returns a record's node. What the record knows stands in for one that is deleted, or hidden from the caller.
func erasedNode(r *request, e *node.Erasure) *node.Node {
	n, found := r.s.cfg.Store.Node(e.NodeUUID)
	if found && ops.Finds(r.who, n) {
		return n
	}
	standIn := &node.Node{Name: e.NodeName, PlacedOwner: e.Owner, Hardware: &node.Summary{Serial: e.Serial}}
	if !found { // by its UUID, a selector would reach the ports and problems of a hidden node
		standIn.UUID = e.NodeUUID
	}
	return standIn
}

// erasureFor leaves out what a project may not read of its record: another project's instance, and what only the history would tell it.
func erasureFor(who policy.Principal, e node.Erasure) node.Erasure {
	target := policy.Target{Owner: e.Owner, Lessee: e.Former.Lessee}
	if !erasureHistory.Allows(who, target) {
		e.User, e.RequestID = "", ""
	}
	if !policy.Must("node:get:last_error").Allows(who, target) {
		e.Error = ""
	}
	if !getErasures.AllowsAll(who) && who.Project != e.Former.Project {
		e.Former = node.Tenant{}
	}
	return e
}
