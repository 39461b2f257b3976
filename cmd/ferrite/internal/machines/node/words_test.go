// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
)

func TestASilentBMCIsNoPowerOff(t *testing.T) {
	assert.Equal(t, "power off → unknown", timelineText(client.TimelineEvent{Kind: "power", From: "power off"}))
}

func TestNoProblemIsNotGoodHealthForUncheckedMachines(t *testing.T) {
	assert.Contains(t, noProblems(client.ProblemReport{Nodes: map[string]int{"unknown": 200}}), "the health of 200 machines is not known")
	assert.NotContains(t, noProblems(client.ProblemReport{Nodes: map[string]int{"ok": 200}}), "not known")
}

func TestAnIPMINodeIsNotSentToRefreshItsFirmware(t *testing.T) {
	for _, usesIPMI := range []bool{true, false} {
		var out strings.Builder
		adviseOnGaps(&out, "n1", client.Hardware{ReadAt: time.Now(), Unknown: []string{"components"}}, usesIPMI)
		assert.Equal(t, !usesIPMI, strings.Contains(out.String(), "--refresh"))
	}
}
