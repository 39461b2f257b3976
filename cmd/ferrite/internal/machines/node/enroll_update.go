// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/install"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
	"ferrite/node/enroll"
)

const updateHelp = `

--update FILE shows how a file differs from the enrolled nodes, and applies that. Usually it is an edited "ferrite node list -o csv".
A row belongs to the node with its uuid, or else with its name; other rows are enrolled. An empty cell keeps its value, unless
--clear-empty is given. No node is deleted, and none is taken out of use, retirement or maintenance. These changes need --allow:
  stale        an edited value that somebody else has changed since the export
  in-use       the BMC, ports, addresses, driver or disk hints of a machine in use
  swap         names, addresses or other values that move between nodes, as after sorting a single column
  reformatted  what a spreadsheet makes of a value, like 7 for 007
  secret       a password, which cannot be compared
  mark         in_use for a node that has been released or made available`

// updateFlags are the options of "node enroll --update".
type updateFlags struct {
	file       string
	clearEmpty bool
	allow      []string
}

func (u *updateFlags) bind(f *pflag.FlagSet) {
	f.StringVar(&u.file, "update", "", "`file` whose differences from the enrolled nodes are shown and applied; - = standard input")
	f.BoolVar(&u.clearEmpty, "clear-empty", false, "with --update: an empty cell removes its value")
	f.StringSliceVar(&u.allow, "allow", nil, "risky changes to make: "+prose.OneOf(enroll.Risks)+"; all but mark need --update")
}

func (u updateFlags) risks() (all []enroll.Risk) {
	for _, word := range u.allow {
		all = append(all, enroll.Risk(word))
	}
	return all
}

// checkUpdate makes the file of --update the command's input.
func (e *enrollment) checkUpdate(c *cobra.Command, args []string) error {
	u := e.update
	for _, risk := range u.allow {
		if !slices.Contains(enroll.Risks, enroll.Risk(risk)) {
			return fmt.Errorf("--allow is %.40q: wanted %s", risk, prose.OneOf(enroll.Risks))
		}
	}
	looksLikeFlag, hasOtherInput := strings.HasPrefix(u.file, "-") && u.file != "-", e.file+e.bmcs+e.ironic.url != "" || len(args) > 0
	switch {
	case !c.Flags().Changed("update"):
		if u.clearEmpty || slices.ContainsFunc(u.risks(), func(risk enroll.Risk) bool { return risk != enroll.RiskMark }) {
			return errors.New("--clear-empty and --allow need --update, except for --allow mark")
		}
		return nil
	case u.file == "" || looksLikeFlag || hasOtherInput:
		return errors.New("--update takes the file itself, like --update nodes.csv, and no names, --file, --bmc or --from-ironic")
	}
	e.file = u.file
	return nil
}

// runUpdate shows what the records would change, and changes it.
func (e *enrollment) runUpdate(c *cobra.Command, api *client.Client, records []enroll.Record, defaults map[string]any) error {
	plan, err := e.planUpdate(c, api, records, defaults)
	if err != nil {
		return err
	}
	form, document := e.Output, c.OutOrStdout()
	if form != "table" { // standard output gets one document, and a person the lines
		e.Output = "table"
		c.SetOut(c.ErrOrStderr())
	}
	report := newUpdateReport(plan)
	report.print(c.OutOrStdout(), plan)
	ui.Warn(c.ErrOrStderr(), plan.Warnings...)
	if e.dryRun || len(report.names) == 0 {
		fmt.Fprintln(c.OutOrStdout(), "nothing was written")
	} else {
		err = e.applyUpdate(c, api, plan, report)
	}
	if form != "table" {
		err = cmp.Or(err, ui.Print(document, report.document(), form))
	}
	return err
}

func (e *enrollment) planUpdate(c *cobra.Command, api *client.Client, records []enroll.Record, defaults map[string]any) (*enroll.Update, error) {
	stop := ui.UnlessStopped(ui.QuietWait, func() {
		fmt.Fprintf(c.ErrOrStderr(), "comparing %s with the enrolled nodes\n", prose.Count(len(records), "row"))
	})
	options := enroll.UpdateOptions{Defaults: defaults, ClearEmpty: e.update.clearEmpty, Cards: install.Cards(c.Context(), api)}
	options.Drivers = clusterCatalog(c.Context(), api, e.driver)
	options.Allow = e.update.risks()
	nodes, err := storedNodes(c.Context(), api, records, options)
	if err != nil {
		stop()
		return nil, cmdutil.Explain(err, e.API)
	}
	plan, err := enroll.PlanUpdate(records, nodes, options)
	if stop(); err != nil {
		return nil, refusedInput(c, err)
	}
	if slices.ContainsFunc([]string{"set", "driver", "bmc-port", "bmc-user", "bmc-password-file"}, c.Flags().Changed) {
		plan.Warnings = append(plan.Warnings, `flags give values only to new machines: "ferrite node set" gives one value to many enrolled nodes`)
	}
	if len(plan.New) > 0 {
		err = e.checkNew(c, api, plan.New)
	}
	return plan, err
}

// storedNodes reads all nodes with what the records can be compared with, and passes them through a sieve.
func storedNodes(ctx context.Context, api *client.Client, records []enroll.Record, options enroll.UpdateOptions) (nodes []*enroll.Stored, err error) {
	reading := enroll.ReadingFor(records, options.Defaults)
	var ports map[string][]enroll.StoredPort
	if len(reading.Ports) > 0 {
		if ports, err = portsByNode(ctx, api, reading.Ports, enroll.NewStoredPort); err != nil {
			return nil, err
		}
	}
	fleet, fleetErr := api.Fleet(ctx, client.FleetQuery{Fields: reading.Hardware})
	inFleet := map[string]int{}
	if fleetErr == nil {
		for i, id := range fleet.UUIDs {
			inFleet[id] = i
		}
	} else if client.Status(fleetErr) == http.StatusForbidden { // the hardware is then not known
		fleetErr = nil
	}

	sieve := enroll.NewSieve(records, options)
	err = eachObject(ctx, api, "nodes", client.Query{Fields: reading.Nodes, Filter: map[string]string{"include_children": "true"}}, func(fields map[string]any) error {
		n := enroll.NewStored(fields)
		n.SetPorts(ports[n.UUID])
		delete(ports, n.UUID)
		if i, known := inFleet[n.UUID]; known {
			for column, values := range fleet.Columns {
				n.Fields[column] = values[i]
			}
		}
		sieve.Pass(n)
		nodes = append(nodes, n)
		return fleetErr
	})
	return nodes, cmp.Or(err, fleetErr)
}

func (e *enrollment) applyUpdate(c *cobra.Command, api *client.Client, plan *enroll.Update, report *updateReport) error {
	changes, machines := map[string]*enroll.Change{}, map[string]*enroll.Machine{}
	w := &changeWriter{api: api, retry: e.Retry, released: map[*enroll.Change]func() error{}}
	for _, change := range plan.Changes {
		changes[change.Name] = change
		if step := change.Release(); step != nil {
			w.released[change] = sync.OnceValue(func() error { return w.run(c.Context(), change, append(change.ProtectionSteps(), step)) })
		}
	}
	for _, m := range plan.New {
		machines[m.Name] = m
	}
	e.Question, e.OnlyIfTyped = fmt.Sprintf("Apply these differences to %s?", prose.Count(len(report.names), "node")), true
	e.Hint = func([]string) string {
		return "correct the cause and repeat this command, which makes only the changes that are left"
	}
	return e.Run(c, "update", report.names, func(ctx context.Context, name string) (end string, err error) {
		if m := machines[name]; m != nil {
			end, err = e.bring(ctx, api, m)
		} else {
			end, err = w.apply(ctx, changes[name])
		}
		report.record(name, end, err)
		return end, err
	})
}
