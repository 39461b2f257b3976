// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

// uncleanableNames bounds the host ranges of one finding, in bytes.
const uncleanableNames = 300

// cleaningsTimeout is for all pages together. It is enough for 500,000 nodes on a busy conductor.
const cleaningsTimeout = 5 * time.Minute

// uncleanable is a node whose next automated cleaning or teardown would fail.
type uncleanable struct{ Node, Kind, Reason string }

// nextCleanings names the nodes whose stored values would make a later cleaning or teardown fail. Each kind of problem is one finding.
func (e *examination) nextCleanings() {
	const check, wanted = "next cleaning", "nodes that can be cleaned"
	if e.fleet == nil || e.fleet.Nodes == 0 { // a fleet that cannot be read is reported already
		return
	}
	all, status, err := e.planCleanings(cleaningsTimeout)
	switch {
	case status == http.StatusNotFound && all.checked == 0:
		e.add(areaConductor.Warn(check, "not checked: this conductor's release cannot tell", wanted, "run doctor again as soon as one conductor is upgraded"))
	case err != nil:
		e.add(areaConductor.Warn(check, fmt.Sprintf("checked only %s: %v", prose.Count(all.checked, "node"), err), wanted, "run doctor again, as a system reader"))
	case len(all.byKind) == 0:
		e.add(areaConductor.OK(check, "its plan finds no problem on %s", prose.Count(all.checked, "node")))
	}
	for _, kind := range slices.Sorted(maps.Keys(all.byKind)) {
		e.add(areaConductor.Warn("cleaning, "+kind, e.describeUncleanable(all.byKind[kind]), wanted,
			`correct these nodes, or provide is refused and an undeploy fails; GET /v1/x/uncleanable has the reason for each (docs/reference/STEPS.md)`))
	}
}

// cleanings is what the conductor's plans have found.
type cleanings struct {
	checked int
	byKind  map[string][]uncleanable
}

// planCleanings reads all pages. After an error, it returns what the earlier ones had.
func (e *examination) planCleanings(timeout time.Duration) (all cleanings, status int, err error) {
	ctx, cancel := context.WithTimeout(e.ctx, timeout)
	defer cancel()
	all.byKind = map[string][]uncleanable{}
	query := url.Values{}
	for {
		var page struct {
			Checked int
			Nodes   []uncleanable
			Marker  string
		}
		status, err = e.api.json(ctx, "/v1/x/uncleanable?"+query.Encode(), &page)
		if err != nil {
			return all, status, err
		}
		all.checked += page.Checked
		for _, n := range page.Nodes {
			if len(all.byKind[n.Kind]) > 0 { // only the first reason of a kind is shown
				n.Reason = ""
			}
			all.byKind[n.Kind] = append(all.byKind[n.Kind], n)
		}
		if page.Marker == "" {
			return all, status, nil
		}
		query.Set("marker", page.Marker)
	}
}

// describeUncleanable names nodes with one kind of problem, and explains that of the first.
func (e *examination) describeUncleanable(nodes []uncleanable) string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Node
	}
	ranges := hostrange.Shorten(hostrange.Fold(names), uncleanableNames)
	reason := cmp.Or(nodes[0].Reason, "you may not read the reason")
	return fmt.Sprintf("it would fail on %s: %s; %s: %s", prose.Count(len(nodes), "node"), ranges, nodes[0].Node, e.quote(reason))
}
