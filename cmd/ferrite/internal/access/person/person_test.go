// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package person

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
)

func TestPeopleAndBlocksAreSortedByName(t *testing.T) {
	var people, blocks strings.Builder
	printPeople(&people, []client.Person{{User: "user10"}, {User: "user2"}, {User: "admin"}})
	printBlocks(&blocks, client.Blocks{Blocks: []client.Block{{User: "user10"}, {User: "user2"}, {User: "admin"}}})
	assert.Regexp(t, `(?s)admin.*user2.*user10`, people.String())
	assert.Regexp(t, `(?s)admin.*user2.*user10`, blocks.String())
}
