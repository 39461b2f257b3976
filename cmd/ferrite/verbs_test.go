// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestHelpIsGroupedByTask(t *testing.T) {
	assert.Regexp(t, `(?s)Work with machines:.*\n  node .*Run the service:.*\n  serve .*Additional Commands:\n  bench `, succeeds(t, "--help"))
	nodes := succeeds(t, "node --help")
	assert.Regexp(t, `(?s)Every day:\n  list .*Install and erase:.*\n  rebuild .*\n  undeploy `, nodes)
	assert.NotContains(t, nodes, "Additional Commands", "a command has no heading")
}

func TestSuggestions(t *testing.T) {
	for line, want := range map[string]string{
		"node add n1":              `"ferrite node enroll"`,
		"node create n1 --bmc b":   `"ferrite node enroll"`,
		"node commission n1":       `"ferrite node inspect"`,
		"node redeploy n1":         `"ferrite node rebuild"`,
		"node lock n1":             "protected=true",
		"node unlock n1":           "protected=false",
		"node deleted n1":          `mean "ferrite node provision deleted"?`,
		"node unhold n1":           `mean "ferrite node provision unhold"?`,
		"node udeploy n1":          "mean undeploy?",
		"node lsit":                "mean list?",
		"undeploy n1":              `mean "ferrite node undeploy"?`,
		"port list":                "name,mac",
		"logoff":                   "mean logout?",
		"node provision manag n1":  "inspect, manage, provide",
		"node list r01n*":          "--select 'r01n*'",
		"node show r01n*":          "--select 'r01n*'",
		"node enroll --allow x n1": `"stale"`,
	} {
		out := transcript(line)
		assert.Regexp(t, "^2\n", out, line)
		assert.Contains(t, out, want, line)
	}
	for _, line := range []string{"node hold", "node stop", "node undelete", "node unclean", "token unrevoke", "cluster undrain", "job uncancel", "root"} {
		assert.NotContains(t, transcript(line), "did you mean", line)
	}
}

func TestAllowTakesOnlyTheWordsOfItsCommand(t *testing.T) {
	assert.Regexp(t, "(?s)^2\n.*wanted active or mixed-models", transcript("node firmware update n1 --allow overwrite"))
	assert.Regexp(t, "(?s)^2\n.*--guard --allow power-cut", transcript("node release n1 --guard --allow unknown-state"))
	assert.Regexp(t, "(?s)^2\n.*--guard --allow power-cut", transcript("node release n1 --allow power-cut"))
}

func TestTablesForPeople(t *testing.T) {
	_, address := conductorWithNodes(t, 10)
	succeeds(t, "node set n1 name=n11")
	firstCells := func(line string) (cells string) {
		_, out, _ := ferrite(strings.Fields(line)...)
		for row := range strings.Lines(out) {
			cells += strings.Fields(row)[0] + " "
		}
		return cells
	}
	assert.Equal(t, "Name n2 n9 n10 n11 ", firstCells("node list n[9-11] n2 --fields name"))
	assert.Equal(t, "Node n9 n10 ", firstCells("cluster owners --select n[9-10]"))
	assert.Equal(t, "Node n10 n9 ", firstCells("cluster owners n10,n9"))
	assert.Regexp(t, `(?s)"instance_uuid".*"n11".*"n2"`, succeeds(t, "node list -o json"))
	assert.Regexp(t, `(?s)^0\nUUID +Name +Instance UUID .* n2 .* n11 `, succeeds(t, "node list"), "scripts cut the released columns")

	api := client.New(address)
	n, err := api.GetNode(t.Context(), "n2")
	require.NoError(t, err)
	require.NoError(t, api.Do(t.Context(), http.MethodPost, "/v1/ports", map[string]any{"node_uuid": n.UUID, "address": "52:54:00:00:00:02"}, nil))
	_, out, _ := ferrite("node", "show", "n2")
	assert.Regexp(t, `(?s)^Node +n2\nState +enroll\nPower .*\nHealth +unknown\n.*MAC addresses +52:54:00:00:00:02\n.*\nField +Value\n`, out)
	older := " --api " + without(t, address, "/v1/x/fleet", http.StatusNotFound)
	assert.NotContains(t, succeeds(t, "node show n2"+older), "Not read")
	assert.Contains(t, succeeds(t, "node show n2 --api "+without(t, address, "/v1/x/fleet", http.StatusInternalServerError)), "Not read")
}

func TestVerbsOfAMachinesLife(t *testing.T) {
	conductorWithNodes(t, 2)
	provisionAll(t, "n[1-2]", "manage")
	assert.Contains(t, succeeds(t, "node inspect n[1-2] --wait"), "manageable: n[1-2]")
	provisionAll(t, "n[1-2]", "provide", "deploy")
	assert.Contains(t, transcript("node release n1"), `"ferrite node undeploy n1"`)
	assert.Contains(t, succeeds(t, "node rebuild n[1-2] --wave-size 1 --interval 1ms"), "active: n[1-2]")
	assert.Contains(t, succeeds(t, "node undeploy n1 --dry-run"), "Its instance would be removed.")
	assert.Contains(t, succeeds(t, "node undeploy n1 --wait"), "available: n1")
	assert.Regexp(t, "(?s)^1\n.*next: .*ferrite node deploy n1 --image", transcript("node rebuild n1"))
}
