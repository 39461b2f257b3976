// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// brokenFans gives each node of a cloud one problem.
type brokenFans struct{ c *cloud }

var brokenFan = health.Record{Problems: []health.Problem{{Fault: health.Fault{ID: "1", Kind: health.Fan, Condition: health.Failed, Severity: node.HealthCritical}}}}

func (b *brokenFans) Report(filter func(*node.Node) bool, _ func(health.Problem) bool, limit int) health.Report {
	var tally health.Tally
	b.c.store.Nodes(nil, func(n *node.Node) bool {
		if filter(n) {
			tally.Add(n, brokenFan.Brief(), brokenFan.Problems, limit)
		}
		return true
	})
	return tally.Report(limit)
}

func (b *brokenFans) Edit(_ context.Context, filter func(*node.Node) bool, edit func(health.Record) (health.Record, int)) (nodes, problems int, _ error) {
	b.c.store.Nodes(nil, func(n *node.Node) bool {
		if _, count := edit(brokenFan); filter(n) {
			nodes, problems = nodes+count, problems+count
		}
		return true
	})
	return nodes, problems, nil
}

func (*brokenFans) OpenProblems(*node.Node) []health.Problem { return brokenFan.Problems }

func (*brokenFans) Strayed(context.Context, *node.Node) error { return nil }

func TestAProjectSeesAndChangesOnlyTheProblemsOfItsOwnNodes(t *testing.T) { // A2
	t.Parallel()
	fans := &brokenFans{}
	c := newCloud(t, func(cfg *httpapi.Config) { cfg.Problems = fans })
	fans.c = c
	const list, acknowledge, all = "/v1/x/problems", "/v1/x/problems/acknowledge", `{"selector":"*"}`
	assert.Contains(t, c.want(200, "GET", list, "", c.as(sysAdmin)).text, `"hosts":"private,shared"`)
	owner := c.want(200, "GET", list, "", c.as("reader@blue")).text
	assert.Contains(t, owner, `"hosts":"shared"`)
	assert.Contains(t, owner, `"critical":1`)
	assert.Contains(t, c.want(200, "GET", list, "", c.as("reader@green")).text, `"causes":[]`, "a lessee")

	for user, changed := range map[string]float64{sysAdmin: 2, "admin@blue": 1, "admin@green": 0} {
		assert.InDelta(t, changed, c.want(200, "POST", acknowledge, all, c.as(user)).get("problems"), 0, user)
	}
	c.want(403, "POST", acknowledge, all, c.as("reader@blue"))
	assert.EqualValues(t, 0, c.want(200, "POST", acknowledge, `{"selector":"*","cause":"Fan"}`, c.as(sysAdmin)).get("problems"), "a cause is named whole")
	for _, body := range []string{`{}`, `{"selector":"*","couse":"Fan: failed"}`, `{"selector":"*","note":"` + strings.Repeat("x", health.MaxNote+1) + `"}`} {
		c.want(400, "POST", acknowledge, body, c.as(sysAdmin))
	}
	c.want(400, "GET", list+"?limit=-1", "", c.as(sysAdmin))
}
