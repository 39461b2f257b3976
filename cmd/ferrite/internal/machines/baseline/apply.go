// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

func newApply(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, Steps: &batch.Steps{}, OnlyIfTyped: true}
	var withoutRamdisk, mixedModels bool
	c := &cobra.Command{
		Use: "apply BASELINE [TARGETS...]", Short: "Change what differs from a baseline, in waves",
		Long: `Flash the components and change the BIOS settings that differ from a baseline, on all of its nodes or on some. Machines reboot.
No disk is erased, and what is unknown is left alone. Without --allow active, active nodes are left out, and so are
the parents of machines in use.

The job begins with one machine of each model, and stops if one of those fails. It keeps the baseline as it is now.
Ctrl-C keeps it from starting more nodes and does not interrupt a flash.` + consent.Help,
		Example: "  ferrite baseline apply c100 --dry-run\n  ferrite baseline apply c100 --select 'r07*' --wave-size 10",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmdutil.Usagef(`no baseline is named: "ferrite baseline list" shows them`)
			}
			if f := c.Flags().Lookup("select"); f.Changed { // an unset shell variable must not select all nodes
				return batch.CheckSelector(f.Value.String())
			}
			return nil
		},
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			selector, err := m.Selection(c, args[1:])
			if err != nil {
				return err
			}
			report, err := api.Drift(c.Context(), args[0], selector)
			if err != nil {
				return explain(err, a)
			}
			d := report.Baselines[0]
			names, err := announce(c.ErrOrStderr(), d, m.ConfirmsActive())
			switch {
			case err == nil && len(names) == 0 && m.Output != "table":
				return ui.Encode(c.OutOrStdout(), []any{}, m.Output)
			case err != nil || len(names) == 0:
				return err
			}
			inUse := ""
			if active := len(names) - d.Free.Count; active > 0 {
				inUse = fmt.Sprintf(" (%d in use)", active)
			}
			m.Question = fmt.Sprintf("Machines may reboot. Apply %s to %s%s?", ui.Plain(d.Name), prose.Count(len(names), "node"), inUse)
			return m.RunBaseline(c, api, d.Name, names, map[string]any{"digest": d.Digest, "disable_ramdisk": withoutRamdisk, "allow_mixed_models": mixedModels})
		}),
	}
	c.Flags().BoolVar(&withoutRamdisk, "disable-ramdisk", false, "do not boot the agent on free nodes; some devices take firmware only while a system runs")
	batch.AllowMixedModels(c, &mixedModels, "each image suits all nodes that get it, although their vendors, models or boards differ")
	m.BindUpdate(c)
	return c
}

// announce shows what differs and what is left out, and returns the nodes for the job. It fails if there are none although not all is equal.
func announce(w io.Writer, d client.Drift, withActive bool) ([]string, error) {
	switch {
	case total(d) == 0:
		return nil, fmt.Errorf("the baseline %s selects none of these nodes: nothing was changed", d.Name)
	case len(d.Findings) == 0:
		fmt.Fprintf(w, "Nothing differs from %s on %s.\n", ui.Plain(d.Name), prose.Count(total(d), "node"))
		return nil, nil
	}
	fmt.Fprintf(w, "%s, %s\n", ui.Plain(d.Name), summary(d))
	d.States = nil
	if err := printDrift(w, d, time.Now()); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(d.Findings, func(f client.DriftFinding) bool { return !f.Fixable }) {
		fmt.Fprintln(w, "What is unknown, is being updated or cannot be changed stays as it is.")
	}
	ranges := []string{d.Free.Nodes}
	if withActive {
		ranges = append(ranges, d.Active.Nodes)
	} else if d.Active.Count > 0 {
		fmt.Fprintf(w, "Left out, %s: active, or with child nodes in use; --allow active lets the job reboot them.\n", short(d.Active.Nodes))
	}
	for _, b := range d.Blocked {
		fmt.Fprintf(w, "Left out, %s: %s.\n", short(b.Nodes), ui.Plain(b.Reason))
	}
	if list := strings.Trim(strings.Join(ranges, ","), ","); list != "" {
		return batch.Targets([]string{list})
	}
	return nil, errors.New("no node can be changed now: nothing was started")
}
