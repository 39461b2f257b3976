// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/errcode"
)

// maintenance is the command "node maintenance".
type maintenance struct {
	batch.Runner

	reason      string
	evenIfInUse bool
}

func newMaintenance(a *cmdutil.API) *cobra.Command {
	m := &maintenance{Runner: batch.Runner{API: a}}
	c := &cobra.Command{
		Use: "maintenance on|off TARGETS...", Short: "Put nodes into maintenance, or take them out",
		Long: `Put nodes into maintenance, or take them out. The change is complete when the command returns.
While your reason stands, the power sync leaves the machine alone, and only a person's request removes that reason.

"on" adds its reason to those that a node has. "off --reason TEXT" ends only that reason, and fails if nodes are in maintenance
but none has it. A selection by maintenance_reason or fault ends only that too. A node that has other reasons is then
"still in maintenance". Any other "off" ends all reasons; for several nodes, it fails for machines that may be in use.` + batch.JobHelp,
		Example: "  ferrite node maintenance on r07n09 --reason 'fan 3'\n" +
			"  ferrite node maintenance on 'r07n[01-40]' --reason 'switch work'\n" +
			"  ferrite node maintenance off 'r07n[01-40]' --reason 'switch work'",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			verb, names, err := m.VerbAndNodes(c, args, []string{"off", "on"})
			if err != nil {
				return err
			}

			if c.Flags().Changed("reason") && strings.TrimSpace(m.reason) == "" { // as from an unset shell variable
				return cmdutil.Usagef("--reason is empty: give a text, or leave the flag out")
			}

			many := len(names) > 1 || batch.Selects(c)
			if verb == "on" {
				return m.begin(c, api, names, many)
			}
			return m.end(c, api, names, many)
		}),
	}
	c.Flags().StringVar(&m.reason, "reason", "", "with on: why; with off: the one reason that ends")
	c.Flags().BoolVar(&m.evenIfInUse, "even-if-in-use", false, "with maintenance off of several nodes: include machines that may be in use")
	m.Bind(c)
	m.BindJob(c)
	return c
}

func (m *maintenance) begin(c *cobra.Command, api *client.Client, names []string, many bool) error {
	if m.evenIfInUse {
		return cmdutil.Usagef("--even-if-in-use goes with maintenance off only")
	}

	m.Notices = many
	api = api.InBatch()
	job := client.JobRequest{Verb: "maintenance", Target: "on"}
	if m.reason != "" {
		job.Args = map[string]any{"reason": m.reason}
	}
	return m.send(c, api, names, job, func(ctx context.Context, name string) error { return api.SetMaintenance(ctx, name, m.reason) })
}

func (m *maintenance) end(c *cobra.Command, api *client.Client, names []string, many bool) error {
	ordinary := many || m.reason != "" // otherwise the user names one node, and so has checked its machine
	checked := m.evenIfInUse || !ordinary
	m.Notices = ordinary
	api = api.SelectedBy(m.ReasonTerms())
	if !checked {
		api = api.InBatch()
	}

	job := client.JobRequest{Verb: "maintenance", Target: "off", Args: map[string]any{}}
	unset := api.UnsetMaintenance
	if checked {
		job.Args["even_if_in_use"] = true
		unset = api.UnsetMaintenanceEvenIfInUse
	}
	if m.reason != "" {
		job.Args["reason"] = m.reason
		unset = func(ctx context.Context, name string) error {
			err := api.EndMaintenanceReason(ctx, name, m.reason, checked)
			if client.CodeOf(err) == errcode.UnknownReason && m.Planned() { // another node has it, or an earlier try has ended it
				return nil
			}
			return err
		}
	}

	if m.reason != "" || m.ReasonTerms() != "" {
		m.Revise = m.tellWhichStay
	}
	return m.send(c, api, names, job, unset)
}

// tellWhichStay returns the outcome of each node after a request that may have left other reasons.
func (m *maintenance) tellWhichStay(ctx context.Context) func(name string) string {
	ctx, cancel := m.Bounded(ctx)
	defer cancel()
	_, stays, err := batch.SelectNodes(ctx, m.API, "maintenance=true")
	return func(name string) string {
		switch {
		case err != nil:
			return "accepted"
		case stays[name]:
			return "still in maintenance"
		default:
			return "maintenance off"
		}
	}
}

func (m *maintenance) send(c *cobra.Command, api *client.Client, names []string, job client.JobRequest, one func(context.Context, string) error) error {
	what := "maintenance " + job.Target
	m.OfferJob(api, job, what)
	return m.Run(c, what, names, func(ctx context.Context, name string) (string, error) {
		return what, cmdutil.Explain(m.Retry(ctx, true, func() error { return one(ctx, name) }), m.API)
	})
}
