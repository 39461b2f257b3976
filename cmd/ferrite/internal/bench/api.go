// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

func newAPI(env *cmdutil.Env) *cobra.Command {
	cfg := bench.APIConfig{}
	f := benchFlags{env: env}
	var deployed bool
	var name string
	measure := bench.API
	c := &cobra.Command{
		Use: "api", Short: "Requests per second and latency of the API", Args: cmdutil.NoArgs,
		Long: `Stores nodes in a conductor of its own and measures reads, lists, changes, allocations and watches from several clients at
a time. Reads and PATCH also run on a tenth of the fleet. Client and server share the machine.

--deployed measures GET and PATCH of one node in clusters of three "ferrite serve" processes with notifications. A plain cluster
with small nodes takes turns with one that has TLS, an API token and real nodes. It reports latency, and the CPU of all conductors
for a request. A GET is compared with /healthz. If etcd is installed, the bench starts three members of it, and compares a PATCH
with a put of the same size. Its defaults are --bmcs 2000 --clients 64 --drive-kb 20.`,
		Example: `  ferrite bench api --deployed
  ferrite bench api --bmcs 1000 --clients 8
  ferrite bench api --bmcs 50000 --clients 64 --watchers 5000
  ferrite bench api --bmcs 500000 --clients 64 --rounds 1 --only list,PATCH`,
		PreRunE: func(c *cobra.Command, _ []string) error {
			if name = cfg.Name("api"); deployed {
				name, measure = bench.DeployedName, bench.DeployedAPI
				if err := deployedDefaults(c, &cfg); err != nil {
					return err
				}
			}
			return f.check(c, name, cfg.Nodes)
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, name, cfg.Nodes, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return measure(ctx, cfg)
			})
		},
	}
	f.add(c)
	f.addReal(c, &cfg.Heft)
	c.Flags().BoolVar(&deployed, "deployed", false, "measure clusters of three conductor processes, without and with TLS, a token and real nodes")
	c.Flags().IntVar(&cfg.Nodes, "bmcs", 1000, "how many nodes are stored")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 3, "how many rounds")
	c.Flags().IntVar(&cfg.Clients, "clients", 8, "concurrent clients")
	c.Flags().IntVar(&cfg.Watchers, "watchers", 100, "how many watches are open; each needs two file descriptors")
	c.Flags().StringVar(&cfg.Only, "only", "", "run the cases whose names contain one of these comma-separated texts")
	c.Flags().DurationVar(&cfg.For, "for", 3*time.Second, "how long each kind of request is made in a round")
	c.Flags().BoolVar(&f.keepData, "keep-data", false, "keep the data folders, and with --deployed the conductors' logs")
	return c
}

// deployedDefaults gives the flags that were not set their defaults for --deployed, and refuses what does not apply to it.
func deployedDefaults(c *cobra.Command, cfg *bench.APIConfig) error {
	if c.Flags().Changed("watchers") {
		return cmdutil.Usagef("--deployed opens no watches: leave out --watchers")
	}
	cfg.Real = true // one of its clusters has real nodes
	for flag, x := range map[string]struct {
		field *int
		value int
	}{"bmcs": {&cfg.Nodes, 2000}, "clients": {&cfg.Clients, 64}, "drive-kb": {&cfg.DriveKB, 20}} {
		if !c.Flags().Changed(flag) {
			*x.field = x.value
		}
	}
	return checkShares(cfg.Nodes)
}
