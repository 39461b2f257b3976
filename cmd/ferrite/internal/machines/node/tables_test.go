// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestCriticalProblemsComeFirst(t *testing.T) {
	report := client.ProblemReport{Enabled: true, Causes: []client.ProblemCause{
		{Cause: "Supply", Severity: "critical"}, {Cause: "Chassis", Severity: "warning"}, {Cause: "Fan", Severity: "critical"},
	}}

	for _, details := range []bool{false, true} {
		var out strings.Builder
		require.NoError(t, printProblems(&out, io.Discard, report, details))
		assert.Regexp(t, "(?s)Supply.*Fan.*Chassis", out.String())
	}
}

func TestAnInventoryDoesNotCallItsOwnModelMissing(t *testing.T) {
	for model, want := range map[string]string{"": "not reported the model", "G800": "may list more firmware"} {
		var out strings.Builder
		adviseOnGaps(&out, "n1", client.Hardware{Model: model}, true)
		assert.Contains(t, out.String(), want)
	}
}

func TestComponentsThatDifferAlikeShareTheirRows(t *testing.T) {
	group := func(model, component, old string) client.FirmwareGroup {
		versions := []client.FirmwareVersion{{Version: "1", Nodes: old, Odd: true}, {Version: "2", Nodes: "n[8-9]"}}
		return client.FirmwareGroup{Model: model, Component: component, Versions: versions}
	}
	report := client.FirmwareReport{Groups: []client.FirmwareGroup{
		group("A", "gpu_1", "n1"), group("A", "gpu_2", "n2"), group("A", "gpu_3", "n1"), group("A", "psu_1", "n1"), group("B", "gpu_4", "n1"),
	}}

	for all, want := range map[bool]string{false: "gpu_[1,3] gpu_2 psu_1 gpu_4", true: "gpu_1 gpu_2 gpu_3 psu_1 gpu_4"} {
		var out strings.Builder
		c := &cobra.Command{}
		c.SetOut(&out)
		require.NoError(t, printFirmware(c, report, "table", all))

		var components []string
		for line := range strings.Lines(out.String()) {
			if strings.Contains(line, "differs") {
				components = append(components, strings.Fields(line)[1])
			}
		}
		assert.Equal(t, strings.Fields(want), components)
	}
}
