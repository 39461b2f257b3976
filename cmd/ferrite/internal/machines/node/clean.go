// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/textfile"
	"ferrite/node"
)

// runbookVersion is the first microversion with runbooks.
const runbookVersion = "1.92"

// cleaning is what "node clean" runs: exactly one of steps, file and runbook.
type cleaning struct {
	steps         []string
	file, runbook string
	noRamdisk     bool
}

func newClean(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, Steps: &batch.Steps{}}
	var what cleaning
	c := &cobra.Command{
		Use: "clean TARGETS...", Short: "Run cleaning steps or a runbook on nodes",
		Long: `Run cleaning steps or a runbook on nodes. Steps can erase disks and delete RAID volumes.

The nodes must be "manageable" ("ferrite node provision manage"), and return to that state. Steps with arguments need a JSON
file, like [{"interface": "deploy", "step": "wait", "args": {"seconds": 5}}]. A runbook runs only on nodes that have its trait.` + consent.Help + batch.JobHelp,
		Example: "  ferrite node clean 'r07n[01-20]' --step deploy.erase_devices_metadata --wait\n" +
			"  ferrite node clean r07n09 --steps-file bios.json --wait\n" +
			"  ferrite node clean --select 'r07* state=manageable' --runbook CUSTOM_BURN_IN --wave-size 5",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			more, err := what.arguments()
			if err != nil {
				return cmdutil.Usage(err)
			}
			const verb = "clean"
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			}
			m.OfferJob(api, client.JobRequest{Verb: "provision", Target: verb, Args: more}, m.Awaited(string(node.Manageable)))
			return m.Run(c, verb, names, func(ctx context.Context, name string) (string, error) {
				if err := m.Retry(ctx, false, func() error { return api.SetProvisionWith(ctx, name, verb, more) }); err != nil {
					return "", cmdutil.Explain(err, a)
				}
				return m.Await(ctx, name, string(node.Manageable), func(ctx context.Context) (*client.Node, error) {
					return api.WaitProvision(ctx, name, node.Manageable)
				})
			})
		}, client.WithLook(m.Observe), client.WithVersion(runbookVersion)),
	}
	m.Provision = "clean"
	f := c.Flags()
	f.StringSliceVar(&what.steps, "step", nil, "INTERFACE.STEP; several run in the given order")
	f.StringVar(&what.file, "steps-file", "", "JSON file with a list of steps")
	f.StringVar(&what.runbook, "runbook", "", "name or UUID of a runbook")
	f.BoolVar(&what.noRamdisk, "disable-ramdisk", false, "do not boot the agent; only for steps of the BMC")
	m.BindWait(c)
	m.BindJob(c)
	m.BindExpected(c)
	return c
}

// arguments returns the keys of the provision request.
func (w cleaning) arguments() (more map[string]any, err error) {
	more = map[string]any{}
	if w.noRamdisk {
		more["disable_ramdisk"] = true
	}
	switch steps, file, runbook := len(w.steps) > 0, w.file != "", w.runbook != ""; {
	case steps && !file && !runbook:
		more["clean_steps"], err = namedSteps(w.steps)
	case file && !steps && !runbook:
		more["clean_steps"], err = readSteps(w.file)
	case runbook && !steps && !file:
		more["runbook"] = w.runbook
	default:
		err = errors.New("wanted exactly one of --step, --steps-file and --runbook")
	}
	return more, err
}

func namedSteps(names []string) (steps []any, _ error) {
	for _, name := range names {
		kind, step, _ := strings.Cut(strings.TrimSpace(name), ".")
		if kind == "" || step == "" {
			return nil, fmt.Errorf("--step is %q: wanted INTERFACE.STEP, like deploy.erase_devices_metadata", name)
		}
		steps = append(steps, map[string]any{"interface": kind, "step": step})
	}
	return steps, nil
}

func readSteps(file string) (steps []any, _ error) {
	text, err := textfile.ReadUTF8(file)
	if err != nil {
		return nil, fmt.Errorf("--steps-file: %w", err)
	}
	if err := textfile.CheckJSON(text); err != nil {
		return nil, fmt.Errorf("--steps-file %s: %w", file, err)
	}
	if ui.DecodeJSON(text, &steps) != nil || len(steps) == 0 {
		return nil, fmt.Errorf(`--steps-file %s: wanted a list like [{"interface": "deploy", "step": "erase_devices"}]`, file)
	}
	return steps, nil
}
