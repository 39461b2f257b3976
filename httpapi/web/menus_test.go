// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package web_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestTheMenusOfferEachVerbWhereTheStateMachineTakesIt(t *testing.T) {
	text, err := os.ReadFile("src/model/verbStates.json")
	require.NoError(t, err)
	var offered map[string][]node.State
	require.NoError(t, json.Unmarshal(text, &offered))

	var lacking []string
	for _, verb := range node.Verbs() {
		if offered[verb] == nil {
			lacking = append(lacking, verb)
		}
	}
	assert.ElementsMatch(t, []string{"adopt", "service", "deploy", "undeploy"}, lacking, "two have no menu item, and two are synonyms")

	for verb, states := range offered {
		var takes []node.State
		for state, row := range node.StateTable {
			_, found := row.Events[node.VerbEvent(verb)]
			if found && !row.Stuck { // while the conductor works, the events are its own
				takes = append(takes, state)
			}
		}
		assert.ElementsMatch(t, takes, states, verb)
	}
}
