// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// fault is an edit that breaks the product.
type fault struct{ name, file, sound, broken string }

// faults takes three protections out, and puts ten faults of earlier releases back.
var faults = []fault{
	{
		"no identity checks", "node/internal/stake/machine.go",
		"func Machine(s Sighting) Verdict {", "func Machine(s Sighting) Verdict { return Verdict{Row: Own};",
	},
	{
		"no choice of disks", "node/flowplan/bind.go",
		"listed := b.disks.Renew(l.Present)", "return n, nil; listed := false",
	},
	{
		"no wait after a takeover", "node/rules/core_resume.go",
		"e.Hold = s.env.Policy.Valid + s.env.Policy.Valid/10", "",
	},
	{
		"0.4.0 continues a restored hold without a look", "node/rules/hold_restore.go",
		"p != nil && p.Agent {", "p != nil && false {",
	},
	{
		"0.4.0 forgets an unanswered detach", "node/rules/flow_cleanuplife.go",
		"mayBeUnbound := done.Unknown || done.Unsettled > 0", "mayBeUnbound := false",
	},
	{
		"0.4.0 repeats half a boot after a hold", "node/rules/step_plan.go",
		"return countsOnOff(i) &&", "return s.n.PowerState != node.PowerOff && countsOnOff(i) &&",
	},
	{
		"0.4.0 erases the volume of a node in use", "node/internal/stake/diskusers.go",
		"d.holderOf(disk, fleet); holder != nil", "d.holderOf(disk, fleet); false",
	},
	{
		"0.5.0 erases an unread machine after manage", "node/hold_doubt.go",
		"n.ProvisionState == Available || n.WasAvailable", "n.ProvisionState == Available",
	},
	{
		"0.5.0 stops at a new board that is off", "node/internal/stake/machinebmc.go",
		"case off && idle:", "case false:",
	},
	{
		"0.5.0 stops at a new root disk", "node/internal/stake/diskroot.go",
		"case c.choice == nil && c.lost == nil:", "case c.lost != nil: return Root{Disk: c.lost, Stop: RootGone}; case c.choice == nil:",
	},
	{
		"0.5.0 lets a new node take a machine in use", "node/internal/stake/machinebmc.go",
		"return b.belongsAtFirstSight(h)", "return false",
	},
	{
		"0.6.0 lets a stopped node take a neighbour", "node/internal/stake/machinebmc.go",
		"b.known.Readdressed || b.known.Other != nil", "b.known.Readdressed || b.known.Other != nil && b.known.Other.Taken",
	},
	{
		"0.6.0 starts a child in the network of agents", "node/rules/core_resume.go",
		"node.AfterDowntime || s.n.Fed()", "node.AfterDowntime",
	},
}

// overlay returns the file by which the go command builds the product with the fault. The checkout stays as it is.
func (f fault) overlay(t *testing.T) string {
	original, err := filepath.Abs(filepath.Join("../../..", f.file))
	require.NoError(t, err)
	source, err := os.ReadFile(original)
	require.NoError(t, err)
	require.Equal(t, 1, strings.Count(string(source), f.sound), "%s must have %q once; adapt the fault to the code", f.file, f.sound)

	edited := filepath.Join(t.TempDir(), "edited.go")
	require.NoError(t, os.WriteFile(edited, []byte(strings.Replace(string(source), f.sound, f.broken, 1)), 0o600))

	mapping, err := json.Marshal(map[string]any{"Replace": map[string]string{original: edited}})
	require.NoError(t, err)
	overlay := filepath.Join(t.TempDir(), "overlay.json")
	require.NoError(t, os.WriteFile(overlay, mapping, 0o600))
	return overlay
}

// verdict matches what the judge says of a fault. A failed build, a panic and a path that no story reaches do not count.
var verdict = regexp.MustCompile(`(seed \d+|the story) (breaks ([A-Z]\d|false stop)|takes another).*|the total .*`)

// playFixed builds the search with some flags, and plays all fixed stories up to the first failure.
func playFixed(t *testing.T, flags ...string) ([]byte, error) {
	const tests = "-vet=off -count=1 -failfast -p=1 -run=Breaks?Nothing$|^TestTotals$ ../internal/plot ."
	search := exec.CommandContext(t.Context(), "go", slices.Concat([]string{"test"}, flags, strings.Fields(tests))...)
	search.Env = append(os.Environ(), "SAFETY_TOTALS=1")
	return search.CombinedOutput()
}

func TestEachFaultFitsTheCode(t *testing.T) {
	for _, f := range faults {
		f.overlay(t)
	}
}

// TestFaults is "make safety-faults".
func TestFaults(t *testing.T) {
	if os.Getenv("SAFETY_FAULTS") == "" {
		t.Skip(`run it with "make safety-faults"`)
	}
	output, err := playFixed(t)
	require.NoError(t, err, "the search fails without any fault:\n%s", output)

	for _, f := range faults {
		t.Run(f.name, func(t *testing.T) {
			output, err := playFixed(t, "-overlay", f.overlay(t))
			require.Error(t, err, "the search misses this fault")
			require.Regexp(t, verdict, string(output))
			for _, line := range verdict.FindAll(output, -1) {
				t.Logf("%.160s", line)
			}
		})
	}
}
