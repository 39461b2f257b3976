// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// rowStories ties a row of a decision table to the test cases that fail without its rule.
type rowStories struct {
	begins  string
	stories []string
}

func tableRow(begins string, stories ...string) rowStories { return rowStories{begins, stories} }

var machineRows = []rowStories{
	tableRow("1 | **The node's own machine", "an update gives all one serial", "the old values are restored", "a BMC that is starting"),
	tableRow("2 | **Another node's machine", "exchanged addresses", "a free neighbour after an outage"),
	tableRow("3 | **A machine that no node has", "a dead board is replaced"),
	tableRow("4 | **Any other machine", "a running stranger"),
}

var signRows = []rowStories{
	tableRow("The node is still in `enroll`", "a corrected address before manage"),
	tableRow("The BMC lists a MAC address", "it runs, and has the node's port"),
	tableRow("You have set maintenance", "it runs, in a tenant's maintenance"),
	tableRow("The machine is off", "a board is replaced unannounced"),
	tableRow("Only the GUID has changed", "our update changes the GUID"),
	tableRow("A second node", "a second node has it already"),
}

var diskRows = []rowStories{
	tableRow("1 | The recorded disk is there", "a smaller volume is added", "the disk is protected now"),
	tableRow("2 | The hints give a serial number", "the hints name the replaced disk", "a changed name is in doubt"),
	tableRow("3 | A cleaning has erased", "it is erased, and an entry matches no disk", "a new machine comes with an old system"),
	tableRow("4 | A `rebuild`, and nothing is recorded", "a smaller data disk has an old boot partition", "the root disk has died beside a mirror",
		"raw data lies on a disk like the system's", "an inspected root disk is replaced by an empty one", "the hints name the array that boots"),
	tableRow("5 | The usual disk is empty", "a new root disk after an undeploy", "two disks boot after an undeploy"),
	tableRow("6 | Nothing is recorded or lost", "the names flip after an undeploy", "the larger disk boots after an undeploy"),
	tableRow("| Nothing is recorded, and a new disk", "a copy is listed last after an undeploy"),
	tableRow("| Nothing is recorded, no disk boots", "no disk boots after an undeploy"),
	tableRow("7 | Another disk is empty", "a larger spare beside a data disk", "a used spare in the same slot, and added raw data"),
	tableRow("8 | The usual disk is new", "a used spare in the same slot", "a size hint matches only a used spare"),
	tableRow("| Nothing is recorded or lost, and some disk",
		"an adopted system may boot from its only disk", "a model hint matches one adopted disk", "it is pulled, and nothing cleans"),
	tableRow("9 | Anything else", "only the data disk is left, and a spare comes later", "an adopted system has died, and its disk is replaced"),
}

// The searches bound only totals, which can miss the loss of a rare protection.
func TestEachRowOfTheDecisionTablesHasAStory(t *testing.T) { // I5, D3
	const machines, disks = "node/internal/stake/machine_test.go", "node/flowplan/bind_test.go"
	checkRows(t, "| Row | What answers |", machines, machineRows)
	checkRows(t, "one of these signs is enough:**\n", machines, signRows)
	checkRows(t, "| Row | Situation |", disks, diskRows)
}

// checkRows compares the table or list below a header with the wanted rows, and looks for their stories in a file.
func checkRows(t *testing.T, header, file string, want []rowStories) {
	t.Helper()
	page, err := fs.ReadFile(checkout, invariants)
	require.NoError(t, err)
	cases, err := fs.ReadFile(checkout, file)
	require.NoError(t, err)

	_, rest, found := strings.Cut(string(page), header)
	require.True(t, found, "%s lacks the header %q", invariants, header)
	table, _, _ := strings.Cut(rest, "\n\n")
	rows := regexp.MustCompile(`\n[|-] `).Split(table, -1)[1:]
	require.Len(t, rows, len(want), "give each row a story in %s, and list it here", file)

	for i, row := range want {
		assert.True(t, strings.HasPrefix(rows[i], row.begins), "wanted the row %q, found %q", row.begins, rows[i])
		assert.NotEmpty(t, row.stories, row.begins)
		for _, story := range row.stories {
			isCase := regexp.MustCompile(`\n\t+"` + regexp.QuoteMeta(story) + `":`).Match(cases)
			assert.True(t, isCase, "%s lacks the story %q of the row %q", file, story, row.begins)
		}
	}
}
