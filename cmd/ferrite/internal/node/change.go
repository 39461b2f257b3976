// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/consent"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/node"
)

// powerVerbs are the verbs of "node power": the target to request and the state to wait for.
var powerVerbs = map[string]struct{ ask, want node.PowerState }{
	"on":          {node.PowerOn, node.PowerOn},
	"off":         {node.PowerOff, node.PowerOff},
	"reboot":      {node.Rebooting, node.PowerOn},
	"soft-off":    {node.SoftPowerOff, node.PowerOff},
	"soft-reboot": {node.SoftRebooting, node.PowerOn},
}

func newPower(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	c := &cobra.Command{
		Use: "power on|off|reboot|soft-off|soft-reboot TARGETS...", Short: "Switch nodes",
		Long: `Switch nodes on or off, or reboot them, and print the results. "off" and "reboot" cut the power without a shutdown.
If you type a command that stops more than ` + fmt.Sprint(consent.Handful) + ` running machines, or whose --select finds a running one in use, it names
them and asks first; --yes skips the question.

Without --wait the command returns when the conductor has accepted the requests; a later failure shows in last_error.
The exit code is 1 if any node failed.` + batch.JobHelp,
		Example: "  ferrite node power on r07n09\n" +
			"  ferrite node power off 'r[01-10]n[01-20]' --wait --yes\n" +
			"  ferrite node power soft-reboot 'node[1,3,5-9]' --wait\n" +
			"  ferrite node power reboot --select 'r07* state=active' --wave-size 5 --interval 5m --max-failures 0\n" +
			"  ferrite node power reboot 'r07n[1-9]' --watch",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			verb, names, err := m.VerbAndNodes(c, args, slices.Sorted(maps.Keys(powerVerbs)))
			if err != nil {
				return err
			}
			v := powerVerbs[verb]
			if v.ask == node.Rebooting || v.ask == node.SoftRebooting {
				m.Labels = map[string]string{string(v.want): "rebooted"}
			}
			m.OfferJob(api, client.JobRequest{Verb: "power", Target: string(v.ask)}, m.Awaited(string(v.want)))
			return m.Run(c, "power "+verb, names, func(ctx context.Context, name string) (string, error) {
				if err := m.Retry(ctx, v.ask == v.want, func() error { return api.SetPower(ctx, name, v.ask, 0) }); err != nil {
					return "", cmdutil.Explain(err, a)
				}
				return m.Await(ctx, name, string(v.want), func(ctx context.Context) (*client.Node, error) { return waitPower(ctx, api, name, v.want) })
			})
		}, client.WithLook(m.Observe)),
	}
	m.BindWait(c)
	m.BindJob(c)
	m.BindExpected(c)
	return c
}

func newMaintenance(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	var reason string
	var evenIfInUse bool
	c := &cobra.Command{
		Use: "maintenance on|off TARGETS...", Short: "Put nodes into maintenance, or take them out",
		Long: `Put nodes into maintenance, or take them out. The change is complete when the command returns.
For several nodes or a selector, "on" keeps earlier reasons. "off" names them, and fails for machines that may be in use.
With --select maintenance_reason=REASON, "off" ends only that reason, and a node that has others stays in maintenance.` + batch.JobHelp,
		Example: "  ferrite node maintenance on r07n09 --reason 'fan 3'\n" +
			"  ferrite node maintenance off 'r07n[1-9]'",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			verb, names, err := m.VerbAndNodes(c, args, []string{"off", "on"})
			if err != nil {
				return err
			}
			if verb == "off" && reason != "" {
				return cmdutil.Usagef("--reason goes with maintenance on only")
			}
			if verb == "on" && evenIfInUse {
				return cmdutil.Usagef("--even-if-in-use goes with maintenance off only")
			}

			many := len(names) > 1 || batch.Selects(c)
			m.Notices = many
			api = api.SelectedBy(m.ReasonTerms())
			job := client.JobRequest{Verb: "maintenance", Target: verb}
			if reason != "" {
				job.Args = map[string]any{"reason": reason}
			}
			unset := api.UnsetMaintenanceEvenIfInUse // a user who names one node has checked its machine
			switch {
			case many && !evenIfInUse:
				api = api.InBatch()
				unset = api.UnsetMaintenance
			case verb == "off" && (many || m.NeedsJob()):
				job.Args = map[string]any{"even_if_in_use": true}
			}

			m.OfferJob(api, job, "maintenance "+verb)
			err = m.Run(c, "maintenance "+verb, names, func(ctx context.Context, name string) (string, error) {
				return "maintenance " + verb, cmdutil.Explain(m.Retry(ctx, true, func() error {
					if verb == "on" {
						return api.SetMaintenance(ctx, name, reason)
					}
					return unset(ctx, name)
				}), a)
			})

			holdsOne := verb == "on" && !many
			if err == nil && holdsOne {
				ui.Warn(c.ErrOrStderr(), powerFailureWarnings(c.Context(), api, names)...)
			}
			return err
		}),
	}
	c.Flags().StringVar(&reason, "reason", "", "why, with maintenance on")
	c.Flags().BoolVar(&evenIfInUse, "even-if-in-use", false, "with maintenance off of several nodes: include machines that may be in use")
	m.Bind(c)
	m.BindJob(c)
	return c
}

// powerFailureWarnings says what a maintenance costs a node with a power failure (P11). A node that cannot be read gets no warning.
func powerFailureWarnings(ctx context.Context, api *client.Client, names []string) (warnings []string) {
	for _, name := range names {
		if n, err := api.GetNode(ctx, name); err == nil && n.Fault == node.FaultPower {
			warnings = append(warnings, name+" has a power failure, and your maintenance makes Ferrite forget whether its machine was running. "+
				`If it should run, use "ferrite node power on `+name+`" when its BMC is back. The power sync may undo a start at its button.`)
		}
	}
	return warnings
}
