// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// ironicFlags are those of "bench ironic".
type ironicFlags struct {
	benchFlags
	cfg  bench.IronicConfig
	pids []uint
}

func ironicParts() []string {
	return []string{"ipmi", "ipmi-rate", "redfish", "redfish-rate", "takeover"}
}

func newIronic(env *cmdutil.Env) *cobra.Command {
	f := ironicFlags{benchFlags: benchFlags{env: env}}
	c := &cobra.Command{
		Use: "ironic", Short: "Ferrite beside the real Ironic, with the same client and BMCs", Args: cmdutil.NoArgs,
		Long: `Starts Debian's Ironic with its defaults, a tuned Ironic, and Ferrite. It takes over half an hour, and --out is written
after each turn. "make bench-ironic" also installs the packages. The parts are:

  ipmi, redfish            each product enrolls, verifies and switches on realistic machines, and then reads them
  ipmi-rate, redfish-rate  the tuned Ironic and Ferrite read as fast as they can, which is counted at the BMCs
  takeover                 each product loses one of three conductors

--endpoint measures a running service in place of Debian's Ironic, in the first two parts. It must be on loopback, ask for
no login, and have no nodes. Set --interval to that of its power sync. The bench deletes the nodes that it has created.`,
		Example: `  ferrite bench ironic --only ipmi
  ferrite bench ironic --endpoint http://127.0.0.1:6385 --pids 4211,4230 --interval 2m`,
		PreRunE: func(c *cobra.Command, _ []string) error { return f.complete(c) },
		RunE: func(c *cobra.Command, _ []string) error {
			if err := f.run(c, "ironic", f.cfg.BMCs, f.measure); err != nil {
				return err
			}
			return f.removePart()
		},
	}

	f.add(c)
	c.Flags().IntVar(&f.cfg.BMCs, "bmcs", 300, "how many machines each product gets")
	c.Flags().IntVar(&f.cfg.Large, "large", 10_000, "how many machines Ferrite gets for ipmi-rate; redfish-rate has a quarter of them")
	c.Flags().IntVar(&f.cfg.Rounds, "rounds", 3, "rounds of the rates and the takeover")
	c.Flags().DurationVar(&f.cfg.Interval, "interval", time.Minute, "interval of the power sync, in whole seconds")
	c.Flags().DurationVar(&f.cfg.Wait, "wait", 4*time.Minute, "how long to wait for the consoles of a killed conductor")
	c.Flags().StringSliceVar(&f.cfg.Parts, "only", ironicParts(), "parts to run")
	c.Flags().StringVar(&f.cfg.Endpoint, "endpoint", "", "URL of a running service to measure in place of Debian's Ironic")
	c.Flags().UintSliceVar(&f.pids, "pids", nil, "processes of that service and its database, whose CPU and memory count with their children's")
	c.Flags().StringVar(&f.disk, "dir", "", "folder for the services' data (default: the system's temporary folder)")
	c.Flags().BoolVar(&f.keepData, "keep-data", false, "keep the services' folders, settings and logs")
	return c
}

// complete checks the flags, and fills in the settings that follow from them.
func (f *ironicFlags) complete(c *cobra.Command) error {
	switch {
	case f.cfg.Interval%time.Second != 0:
		return cmdutil.Usagef("--interval is %s: wanted whole seconds, as Ironic takes them", f.cfg.Interval)
	case f.cfg.Endpoint == "" && len(f.pids) > 0:
		return cmdutil.Usagef("--pids names the processes of a running service: add --endpoint")
	case len(f.cfg.Parts) == 0:
		return cmdutil.Usagef("--only is empty: wanted some of %s", strings.Join(ironicParts(), ", "))
	}
	for _, part := range f.cfg.Parts {
		if err := cmdutil.OneOf("only", part, ironicParts()...); err != nil {
			return err
		}
	}

	slices.Sort(f.cfg.Parts)
	f.cfg.Parts = slices.Compact(f.cfg.Parts)
	if f.cfg.Endpoint != "" && !c.Flags().Changed("only") {
		f.cfg.Parts = []string{"ipmi", "redfish"}
	}
	for _, pid := range f.pids {
		f.cfg.PIDs = append(f.cfg.PIDs, int(pid))
	}
	return f.check(c, "ironic", f.cfg.BMCs)
}

func (f *ironicFlags) measure(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
	f.cfg.Self, f.cfg.Dir, f.cfg.Progress = at.self, at.dir, p
	if f.out != "" {
		f.cfg.AfterTurn = f.savePart
	}
	return bench.Ironic(ctx, f.cfg)
}

// savePart keeps the finished turns, in case a later one fails.
func (f *ironicFlags) savePart(r *bench.Report) (err error) {
	r.Versions["ferrite"] = f.env.Version
	f.part, err = r.Save(f.out, "unfinished")
	return err
}

// removePart deletes those files, once the whole report is saved.
func (f *ironicFlags) removePart() error {
	if f.part == "" {
		return nil
	}

	files, err := fs.Glob(os.DirFS(f.out), strings.TrimSuffix(filepath.Base(f.part), ".md")+"*")
	for _, file := range files {
		err = errors.Join(err, os.Remove(filepath.Join(f.out, file)))
	}
	return err
}
