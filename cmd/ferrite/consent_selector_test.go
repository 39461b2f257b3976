// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

func TestAPersonIsAskedBeforeASelectorStopsAMachineInUse(t *testing.T) {
	slow.Costly(t)
	conductorWithNodes(t, 3)
	provisionAll(t, "n[1-3]", "manage", "provide")
	provisionAll(t, "n1", "deploy")
	succeeds(t, "node power on n[1-3] --wait")

	s := typeCommand(t, "node power off --select n*")
	assert.Regexp(t, `(?s)n1 is in use\. It will be (switched off|restarted).*3 nodes \(1 in use\)\?`, s.question())
	s.press("\n").end(1)
	assert.Regexp(t, "(?s)^1\n.*expect_in_use is 0, found 1", transcript("node power off --select n* --expect-in-use 0"))
	assert.Equal(t, "rebooted: n1\n", typeCommand(t, "node power reboot n1 --wait").end(0))
	assert.Equal(t, "power off: n[2-3]\n", typeCommand(t, "node power off --select state=available --wait").end(0))
	assert.Regexp(t, `(?s)power off: n\[1-3\].*warning: n1 is in use`, succeeds(t, "node power off --select n* --wait"))
}

func TestUnsettingRetiredSaysThatItLiftsTheMarkOfUse(t *testing.T) { // F2
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 4)
	for _, name := range []string{"n1", "n2", "n3"} {
		_, err := api.Patch(t.Context(), name,
			client.Op{Op: "add", Path: "/retired", Value: true}, client.Op{Op: "add", Path: "/retired_reason", Value: node.InUsePrefix + "web"})
		require.NoError(t, err)
	}
	const lifts = `: unsetting retired lifts the mark "enrolled as in use"`
	assert.NotContains(t, succeeds(t, "node set --select n* retired=true retired_reason=lease"), lifts)
	for _, change := range []string{"retired=false", "retired:=false", "retired=No", "--unset retired"} {
		assert.Contains(t, succeeds(t, "node set --select n* --dry-run "+change), "n[1-3]"+lifts, change)
	}

	s := typeCommand(t, "node set --select n* retired=false")
	assert.Regexp(t, `(?s)n\[1-3\]`+lifts+`.*Lift the mark of 3 machines in use\?`, s.question())
	s.press("\n").end(1)
	assert.Contains(t, succeeds(t, "node list --fold --select retired=true"), "n[1-4]")

	assert.Equal(t, "changed: n4\n", typeCommand(t, "node set --select n4 retired=false").end(0))
	assert.Contains(t, typeCommand(t, "node set n1 retired=false").end(0), "n1"+lifts)
	assert.Contains(t, succeeds(t, "node set --select n* retired=false"), "n[2-3]"+lifts)
}

func TestTheWarningsOfADeploymentComeBeforeItsQuestion(t *testing.T) {
	slow.Costly(t)
	inspectedRack(t)
	s := typeCommand(t, "node deploy n[1-2] --image a")
	assert.Regexp(t, `(?s)n\[1-2\]: without an SSH key.*will be overwritten`, s.question())
	s.press("\n").end(1)
}
