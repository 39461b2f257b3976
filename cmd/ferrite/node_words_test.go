// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAFailedVerbNamesTheNextCommand(t *testing.T) {
	conductorWithNodes(t, 53)
	transcript("node provision manage n[1-2] --wait")
	for _, line := range []string{"node provision active n[1-3]", "node provision active n[1-53] --yes"} { // nodes are read singly, and as a list
		out := transcript(line)
		assert.Contains(t, out, "cleaning it erases its disks: ferrite node provision provide 'n[1-2]' --wait\n", line)
		assert.Regexp(t, `next: the node must be manageable first: ferrite node provision manage (n3|'n\[3-53\]') --wait\n`, out, line)
	}
}

func TestATimelineHasWordsForPeopleAndIdentifiersForPrograms(t *testing.T) {
	api, _ := conductorWithNodes(t, 1)
	for _, line := range []string{"provision manage", "provision provide", "provision active", "power reboot", "provision undeploy"} {
		require.Regexp(t, "^0\n", transcript("node "+line+" n1 --wait --yes"))
	}
	table := transcript("node timeline n1 --kind request,operation")
	assert.Regexp(t, `(?s)request +enroll\n.*cleaning started.*deployment ended.*request +reboot\n.*teardown started`, table)
	assert.NotRegexp(t, `phase|step |=|[a-z][A-Z_]`, table)

	asJSON := transcript("node timeline n1 -o json")
	assert.Contains(t, asJSON, `"text": "CreateNode"`)
	assert.NotContains(t, asJSON, `"message"`)

	var answer struct {
		Events []struct{ Text, Message, Step string }
	}
	require.NoError(t, api.Do(t.Context(), http.MethodGet, "/v1/x/nodes/n1/timeline", nil, &answer))
	assert.Contains(t, answer.Events, struct{ Text, Message, Step string }{
		"deploy started, step deploy.deploy", "deployment started: preparing the machine", "preparing the machine",
	})
}
