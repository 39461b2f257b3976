// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestAnAnswerDoesNotCoverANewerInstance(t *testing.T) { // J7
	slow.Costly(t)
	conductorWithNodes(t, 2)
	provisionAll(t, "n[1-2]", "manage", "provide", "deploy")
	id := strings.Fields(transcript("node provision undeploy n3,n1 --wave-size 1 --max-failures 0 --detach"))[1]
	require.Contains(t, transcript("job show --wait "+id), "1 skipped: n1")

	for _, line := range []string{"node undeploy n1", "node undeploy n[1-2] --wave-size 1", "node power off --select n1", "job retry " + id} {
		require.Regexp(t, "^0\n", transcript("node power on n[1-2] --wait"))
		s := typeCommand(t, line)
		s.question()
		provisionAll(t, "n1", "undeploy", "deploy")
		require.Regexp(t, "^0\n", transcript("node power on n[1-2] --wait"))
		assert.Contains(t, s.press("y\n").end(1), "has changed since the plan was shown", line)
		assert.Contains(t, activeNodes(), "n[1-2]", line)
	}
}

func TestARebootOfSeveralNodesLeavesAMachineUnderRepairAlone(t *testing.T) {
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 5)
	provisionAll(t, "n[1-5]", "manage")
	for _, line := range []string{"maintenance on n5 --reason open", "power on n[1-3] --wait", "power off n[4-5] --wait"} {
		require.Regexp(t, "^0\n", transcript("node "+line))
	}

	assert.Regexp(t, `(?s)n5 failed: .*leaves it alone.*affects 4 machines.*n4 would be started`, transcript("node power reboot n[1-5] --dry-run"))
	assert.Contains(t, transcript("node power reboot n5 --dry-run"), "n5 would be started")
	assert.Regexp(t, `(?s)^1\n.*warning: n4 will be started`, transcript("node power reboot n[1-5] --wait"))
	assert.Regexp(t, `(?s)^1\n.*n5 failed: .*leaves it alone`, transcript("node power soft-reboot n[1-5] --max-failures 1"))
	jobs, err := api.ListJobs(t.Context())
	require.NoError(t, err)
	assert.Regexp(t, `(?s)^1\n.*leaves it alone`, transcript("job retry --wait "+jobs[0].UUID))
	n, err := api.GetNode(t.Context(), "n5")
	require.NoError(t, err)
	assert.Equal(t, node.PowerOff, n.PowerState)

	assert.Contains(t, transcript("node power reboot n5 --wait"), "rebooted: n5")
}

func TestAPowerOffDuringACleaningNamesAbort(t *testing.T) {
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 2)
	provisionAll(t, "n[1-2]", "manage")
	require.Regexp(t, "^0\n", transcript("node power on n[1-2] --wait"))
	steps := []any{map[string]any{"interface": "deploy", "step": "wait", "args": map[string]any{}}}
	require.NoError(t, api.SetProvisionWith(t.Context(), "n1", "clean", map[string]any{"clean_steps": steps}))
	testwait.Until(t, "the cleaning waits", func() bool {
		n, err := api.GetNode(t.Context(), "n1")
		return err == nil && n.ProvisionState == node.CleanWait
	})

	plan := transcript("node power off n[1-2] --dry-run")
	assert.Contains(t, plan, "n2 would be switched off")
	assert.NotContains(t, plan, "affects 2")
	for _, flags := range []string{"--wait", "--max-failures 2"} {
		assert.Regexp(t, `(?s)^1\n.*The action "abort".*next: .*: ferrite node provision abort n1\n`, transcript("node power off n[1-2] --yes "+flags))
	}
	assert.Contains(t, transcript("node power on n1"), "still at work")
}

func TestAnAnswerDoesNotCoverADeletionThatWouldHaveBeenRefused(t *testing.T) { // J7
	slow.Costly(t)
	conductorWithNodes(t, 1)
	provisionAll(t, "n1", "manage", "provide", "deploy")

	s := typeCommand(t, "node delete n1")
	s.question()
	require.Regexp(t, "^0\n", transcript("node maintenance on n1"))
	assert.Regexp(t, `(?s)more would be lost.*n1 is in use`, s.press("y\n").question())
	s.press("n\n").end(1)
	assert.Contains(t, activeNodes(), "n1")
}

func TestAnAnswerDoesNotCoverANodeThatHasTakenTheName(t *testing.T) { // J7
	slow.Costly(t)
	conductorWithNodes(t, 2)
	provisionAll(t, "n1", "manage", "provide", "deploy")
	provisionAll(t, "n2", "manage", "provide", "deploy")

	s := typeCommand(t, "node undeploy n2")
	s.question()
	succeeds(t, "node set n2 name=n3")
	succeeds(t, "node set n1 name=n2")
	assert.Contains(t, s.press("y\n").end(1), "node n2 has been renamed since the plan was shown")
	assert.Contains(t, activeNodes(), "n[2-3]")
}
