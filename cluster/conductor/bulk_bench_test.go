// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"log/slog"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/client"
)

// BenchmarkJob reports the CPU time for each node of a maintenance job, with durable commits and the reading of all results.
func BenchmarkJob(b *testing.B) {
	cpu := func() float64 {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e3
	}
	for _, size := range []struct{ nodes, timeline int }{{5000, 0}, {5000, 64}, {50_000, 64}} {
		b.Run(fmt.Sprintf("nodes=%d/timeline=%d", size.nodes, size.timeline), func(b *testing.B) {
			cfg := Defaults()
			cfg.DataDir, cfg.APIListen, cfg.NATSListen, cfg.Logger, cfg.ServeOn = b.TempDir(), "127.0.0.1:0", "", slog.New(slog.DiscardHandler), 0
			cfg.History.Timeline = size.timeline
			cfg.SyncInterval = 0 // the nodes have no BMC, and failing power syncs would be measured too
			c, err := Start(b.Context(), cfg)
			require.NoError(b, err)
			defer func() { require.NoError(b, c.Shutdown(context.Background())) }()
			require.NoError(b, c.Seed(b.Context(), "ipmi", size.nodes, func(i int) (string, map[string]any) { return fmt.Sprint("n", i), nil }, nil))
			api := client.New(c.APIURL())
			defer api.Close()
			before := cpu()
			for b.Loop() {
				job, err := api.CreateJob(b.Context(), client.JobRequest{Selector: "*", Verb: "maintenance", Target: "on"})
				require.NoError(b, err)
				job, err = api.WaitJob(b.Context(), job.UUID, nil)
				require.NoError(b, err)
				require.Equal(b, size.nodes, job.Counts.Succeeded)
				for _, err := range api.JobNodes(b.Context(), job.UUID) {
					require.NoError(b, err)
				}
			}
			b.ReportMetric((cpu()-before)/float64(b.N*size.nodes), "cpu-µs/node")
		})
	}
}
