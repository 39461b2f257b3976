// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi/policy"
)

type fixedLimit struct {
	TeardownLimit
	status TeardownStatus
}

func (l fixedLimit) Status() TeardownStatus { return l.status }

func TestAPlanHidesWhatIsLeftOfTheLimitFromProjects(t *testing.T) { // A2
	system, project := policy.Principal{System: true}, policy.Principal{Project: "blue"}
	nearlyUsed := fixedLimit{status: TeardownStatus{Limit: 9, Remaining: new(2)}}
	assert.Empty(t, (&Config{Teardowns: nearlyUsed}).teardownWarnings(2, 0, system))
	assert.Len(t, (&Config{Teardowns: nearlyUsed}).teardownWarnings(3, 0, system), 1)
	assert.Empty(t, (&Config{Teardowns: nearlyUsed}).teardownWarnings(3, 0, project))
	assert.Len(t, (&Config{Teardowns: fixedLimit{status: TeardownStatus{Limit: 9, Tripped: true}}}).teardownWarnings(1, 0, project), 1)
	assert.Empty(t, (&Config{Teardowns: fixedLimit{}}).teardownWarnings(3, 0, system), "the limit is off")
}
