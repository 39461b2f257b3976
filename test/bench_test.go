// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bench"
)

// TestBench runs small benches with the real binary: their results have the promised shape, and can be compared with.
func TestBench(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	measure := func(args ...string) (string, error) {
		c := exec.Command(binary, append([]string{"bench"}, args...)...)
		var b bytes.Buffer
		c.Stdout, c.Stderr = &b, &b
		err := c.Run()
		return b.String(), err
	}
	for _, x := range []struct {
		args   string
		charts int
		row    string // a row that must be there
		figure string
	}{
		{"sync --bmcs 40 --rounds 2 --against echo,portable,ipmipower --dead 0.1 --interval 500ms --paced-interval 1s --paced-for 1s", 4, "ferrite, whole conductor, kept sessions", "commits_per_round"},
		{"growth --sizes 20,40 --rounds 2", 4, "ferrite, engine alone, kept sessions, 40", "bytes_per_node"},
		{"commit --rounds 1 --voters 1 --writers 4 --for 50ms --calls 8", 3, "ferrite, voters: 1, writers: 4, at the leader", "commits_per_s"},
		{"api --bmcs 10 --rounds 1 --for 50ms --clients 2", 1, "ferrite, GET one node", "requests_per_s"},
	} {
		name, _, _ := strings.Cut(x.args, " ")
		if out, err := measure(append(strings.Fields(x.args), "--out", dir)...); err != nil {
			t.Fatalf("bench %s: %v\n%s", x.args, err, out)
		}
		kept, _ := filepath.Glob(filepath.Join(dir, name+"*.json"))
		if len(kept) != 1 {
			t.Fatalf("bench %s kept %v", name, kept)
		}
		b, err := os.ReadFile(kept[0])
		if err != nil {
			t.Fatal(err)
		}
		var doc struct {
			Bench, Machine string
			Results        []map[string]any
			Ratios         []map[string]any
		}
		if err := json.Unmarshal(b, &doc); err != nil || doc.Bench != name || doc.Machine == "" || len(doc.Ratios) == 0 {
			t.Fatalf("%s: %v\n%s", kept[0], err, b)
		}
		found := false
		for _, row := range doc.Results {
			figures, _ := row["figures"].(map[string]any)
			found = found || row["name"] == x.row && figures[x.figure] != nil
		}
		if name == "sync" && !bytes.Contains(b, []byte(`"ferrite, engine alone, kept sessions, portable socket"`)) {
			t.Errorf("bench sync has nothing of the portable socket:\n%s", b)
		}
		if name == "sync" && doc.Results[0]["name"] != "ferrite, whole conductor, paced" {
			t.Errorf("bench sync does not begin with the paced sweep:\n%s", b)
		}
		if !found {
			t.Errorf("bench %s has no row %q with %s:\n%s", name, x.row, x.figure, b)
		}
		for _, end := range []string{"svg", "png"} {
			if got, _ := filepath.Glob(filepath.Join(dir, name+"-*."+end)); len(got) != x.charts {
				t.Errorf("bench %s drew %v, wanted %d of %s", name, got, x.charts, end)
			}
		}
	}
	if out, err := measure("scale", "--from", dir, "--nodes", "1000000"); err != nil || !strings.Contains(out, "20 cells, 60 conductors") {
		t.Errorf("scale: %v\n%s", err, out)
	}
	if out, err := measure("api", "--bmcs", "11", "--rounds", "1", "--for", "50ms", "--compare", dir); err == nil || !strings.Contains(out, "no kept result") {
		t.Errorf("compared with a fleet of another size: %v\n%s", err, out)
	}
}

// benchReport runs a bench and decodes what it prints.
func benchReport(t *testing.T, args string) (r bench.Report) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*patience)
	defer cancel()
	c := exec.CommandContext(ctx, binary, append([]string{"bench"}, strings.Fields(args+" -o json --dir "+t.TempDir())...)...)
	var progress bytes.Buffer
	c.Stderr = &progress
	out, err := c.Output()
	require.NoError(t, err, "bench %s: %s", args, &progress)
	require.NoError(t, json.Unmarshal(out, &r))
	return r
}

// TestWeightBench weighs tiny fleets. Memory and time mean nothing at that size, but the goals for a drive and for catch-up hold at any.
func TestWeightBench(t *testing.T) {
	t.Parallel()
	r := benchReport(t, "weight --sizes 2,4 --rounds 1 --patches 8 --rest 100ms --mbit 1000")
	backup := map[string]float64{}
	for _, row := range r.Results {
		backup[row.Name] = row.Figures["backup_zstd_mb"].Median
	}
	require.Greater(t, backup["ferrite, 4 real nodes, disk"]-backup["ferrite, 4 bare nodes, disk"], 4*(0.150+0.015), "drives and inventories are stored")
	require.Len(t, r.Goals, 22)
	inBytes := 0
	for _, g := range r.Goals {
		require.Positive(t, g.Measured.Median, g.What)
		if strings.HasPrefix(g.What, "bytes sent") || strings.HasPrefix(g.What, "bytes that a drive") {
			inBytes++
			require.True(t, g.Met, "%+v", g)
		}
	}
	require.Equal(t, 3, inBytes)
}

func TestBenchesTakeRealNodes(t *testing.T) {
	t.Parallel()
	for args, name := range map[string]string{
		"sync --bmcs 4 --against= --pacing on --only rounds": "sync-real",
		"api --bmcs 4 --for 20ms --only PATCH,allocation":    "api-real",
	} {
		r := benchReport(t, args+" --real --drive-kb 20 --rounds 1")
		require.Equal(t, name, r.Bench)
		require.NotEmpty(t, r.Ratios)
	}
}

// TestDeployBench runs each scenario of the deploy bench with a few machines. None may hang, and no deployment may fail.
func TestDeployBench(t *testing.T) {
	t.Parallel()
	for _, x := range []struct{ args, figure string }{
		{"--bmcs 5", "cpu_ms_per_deploy"},
		{"--scenario takeover --bmcs 60", "moved_on_max_s"},
		{"--scenario fast-track --bmcs 2 --boot 100ms", "boots_per_machine"},
		{"--scenario cloud --bmcs 5", "neutron_writes_per_deploy"},
		{"--scenario waiting --bmcs 5 --for 1s", "cpu_percent_above_idle"},
	} {
		dir := t.TempDir()
		p := run(t, append([]string{"bench", "deploy", "--rounds", "1", "--out", dir}, strings.Fields(x.args)...)...)
		select {
		case <-p.done:
		case <-time.After(3 * patience):
			t.Fatalf("bench deploy %s does not end", x.args)
		}
		require.Zero(t, p.exit(), x.args)
		kept, _ := filepath.Glob(filepath.Join(dir, "*.json"))
		require.Len(t, kept, 1)
		b, err := os.ReadFile(kept[0])
		require.NoError(t, err)
		var doc struct {
			Results []struct {
				Figures map[string]struct{ Max float64 }
			}
		}
		require.NoError(t, json.Unmarshal(b, &doc))
		figures := doc.Results[0].Figures
		require.Contains(t, figures, x.figure)
		require.Zero(t, figures["failed"].Max+figures["steps_run_twice"].Max, x.args)
	}
}

func TestDeployedAPIBench(t *testing.T) {
	t.Parallel()
	r := benchReport(t, "api --deployed --bmcs 100 --drive-kb 1 --clients 3 --rounds 1 --for 50ms --only spread")
	ofEtcd := 0
	if _, err := exec.LookPath("etcd"); err == nil {
		ofEtcd = 1
	}
	require.Len(t, r.Results, 6+ofEtcd, "/healthz, GET and PATCH in two set-ups, and a put")
	size := r.Results[2].Figures["log_bytes_per_request"].Median
	require.Positive(t, size)
	for _, put := range r.Results[6:] {
		require.InDelta(t, size, put.Figures["log_bytes_per_request"].Median, 0)
	}
	for _, row := range r.Results {
		require.Positive(t, row.Figures["cpu_ms_per_request"].Median, row.Name)
		require.Positive(t, row.Figures["p99_ms"].Median, row.Name)
	}
	require.Len(t, r.Ratios, 4+ofEtcd)
	require.Len(t, r.Goals, 2)
}

func TestTheFirstHourCountsEachStep(t *testing.T) {
	t.Parallel()

	r := benchReport(t, "first-hour --bmcs 200 --rounds 1 --calm 200ms")

	commits := map[string]float64{}
	for _, row := range r.Results {
		commits[row.Name] = row.Figures["commits_per_node"].Median
	}
	for step, want := range map[string]float64{"enroll": 1, "verify": 2, "switch on": 2, "come to rest": 0} {
		require.InDelta(t, want, commits["ferrite, "+step], 0.9, step) // a job has commits of its own
	}
	require.Len(t, r.Ratios, 3, "each command against its bare commits")
}

func TestEachCommandRunsInAFleetThatIsKept(t *testing.T) {
	t.Parallel()
	fleets := t.TempDir()

	all := benchReport(t, "commands --bmcs 100 --fleets "+fleets)
	again := benchReport(t, "commands --bmcs 100 --only update --fleets "+fleets)

	require.Len(t, all.Results, 1+len(bench.FleetCommandNames()), "and the start")
	require.Len(t, again.Results, 3, "the start, the export and its update")
	require.Positive(t, again.Results[2].Figures["client_mb"].Median)
	require.DirExists(t, fleets+"/fleet-100")
}
