// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/gate"
)

func TestShowAndDryRunsListObstacles(t *testing.T) {
	slow.Costly(t)
	_, address := conductorWithNodes(t, 3)
	provisionAll(t, "n[1-3]", "manage", "provide", "deploy")
	assert.NotContains(t, transcript("node show n1"), "obstacle")
	require.Regexp(t, "^0\n", transcript("node set n[1-2] protected=true protected_reason=payroll"))
	require.Regexp(t, "^0\n", transcript("node maintenance on n[1-2]"))

	const both = `2 obstacles:?\n  protected, since 20.*\n.*"payroll".*\n.*\n    \$ ferrite node set X protected=false\n  maintenance, since`
	of := func(name string) string { return strings.Replace(both, "X", name, 1) }
	_, out, _ := ferrite("node", "show", "n1")
	assert.Regexp(t, "^"+of("n1"), out)
	assert.Regexp(t, "== n2 ==\n"+of("n2"), transcript("node show n[1-3]"))
	assert.NotContains(t, transcript("node show n1 -o json"), "obstacle")
	assert.NotContains(t, transcript("node show n[1-2] -o json"), "obstacle")
	assert.Regexp(t, regexp.QuoteMeta("n[1-2] (2 nodes, in use): ")+of("NODE"), transcript("node provision rebuild n[1-3] --dry-run"))
	assert.Contains(t, transcript("node delete n1 --dry-run"), "$ ferrite node set n1 protected=false")

	const route = "/v1/x/nodes/n1/obstacles"
	older := transcript("node show n1 --api " + without(t, address, route, http.StatusNotFound))
	assert.Regexp(t, "^0\n", older)
	assert.NotContains(t, older, "obstacle")
	assert.Regexp(t, "(?s)^0\n.*obstacles are not known.*provision_state", transcript("node show n1 --api "+without(t, address, route, http.StatusInternalServerError)))
}

func TestTheCommandsThatEndObstaclesExist(t *testing.T) {
	conductorWithNodes(t, 1)
	kinds := []gate.Kind{
		gate.Guarded, gate.Quarantined, gate.Enrolled, gate.Protected, gate.Suspect, gate.Doubt, gate.TeardownLimit, gate.NoPowerOff, gate.Maintenance, gate.Retired,
	}
	for _, kind := range kinds {
		line := strings.NewReplacer("ferrite ", "", "NODE", "n1").Replace(kind.About().Command)
		assert.Regexp(t, "^0\n|nothing to release|no limit to lift", transcript(line), line)
	}
}

func TestRefusalsOfActiveNodesAdviseOnce(t *testing.T) {
	api, _ := conductorWithNodes(t, 2)
	provisionAll(t, "n[1-2]", "manage", "provide", "deploy")
	assert.Regexp(t, `(?s)delete node "n\[1-2\]".*only forgets.*ferrite node undeploy 'n\[1-2\]'`, transcript("node delete n[1-2] --yes"))

	succeeds(t, "node set n1 protected=true protected_reason=payroll")
	succeeds(t, "node maintenance on n1")
	dryRun := transcript("node rebuild n1 --dry-run")
	assert.Equal(t, 1, strings.Count(dryRun, "payroll"), dryRun)
	assert.NotContains(t, dryRun, "next:")
	assert.Contains(t, dryRun, "would fail for 1 node;")

	_, err := api.Patch(t.Context(), "n2", client.Op{Op: "add", Path: "/retired", Value: true}, client.Op{Op: "add", Path: "/retired_reason", Value: node.InUsePrefix + "web"})
	require.NoError(t, err)
	assert.NotContains(t, succeeds(t, "node set n2 retired=false"), "may be erased")
}
