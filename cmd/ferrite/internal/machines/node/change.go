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
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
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
	var breaksUpdate bool
	var stop stopFlags
	c := &cobra.Command{
		Use: "power on|off|reboot|soft-off|soft-reboot TARGETS...", Short: "Switch nodes",
		Long: `Switch nodes on or off, or reboot them, and print the results. "off" and "reboot" cut the power without a shutdown.
A reboot starts a machine that is off. For several nodes, it fails for those that are off and in maintenance.
If you type a command that stops more than ` + fmt.Sprint(consent.Handful) + ` running machines, or whose --select finds a running one in use, it names
them and asks first; --yes skips the question.

--keep-off is the emergency stop: nothing starts the machines until "ferrite node power restore". It interrupts cleanings and
deployments. A machine whose firmware is being written is listed, and goes off afterwards. It always waits, and needs the
system scope.

Without --wait the command returns when the conductor has accepted the requests; a later failure shows in last_error.
The exit code is 1 if any node failed.` + batch.JobHelp,
		Example: "  ferrite node power on r07n09\n" +
			"  ferrite node power off 'r[01-10]n[01-20]' --wait --yes\n" +
			"  ferrite node power soft-reboot 'node[1,3,5-9]' --wait\n" +
			"  ferrite node power reboot --select 'r07* state=active' --wave-size 5 --interval 5m --max-failures 0\n" +
			"  ferrite node power reboot 'r07n[1-9]' --watch\n" +
			"  ferrite node power soft-off --select 'r07*' --keep-off 'cooling failure' --force-after 2m",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if err := stop.checkReason(c); err != nil {
				return err
			}
			verb, names, err := m.VerbAndNodes(c, args, slices.Sorted(maps.Keys(powerVerbs)))
			if stop.keepOff != "" && wasNotTaken(err) {
				return errNothingStopped
			}
			if err != nil {
				return err
			}
			v := powerVerbs[verb]
			if err := stop.check(c, v.ask); err != nil {
				return err
			}
			if v.ask == node.Rebooting || v.ask == node.SoftRebooting {
				m.Labels = map[string]string{string(v.want): "rebooted"}
			}
			if len(names) > 1 {
				api = api.InBatch()
			}
			api = api.SelectedBy(m.FieldTerms())
			job := client.JobRequest{Verb: "power", Target: string(v.ask)}
			send := func(ctx context.Context, name string) error { return api.SetPower(ctx, name, v.ask, 0) }
			if shutdown := stop.shutdown(v.ask); stop != (stopFlags{}) {
				job, send = shutdown.Job(), func(ctx context.Context, name string) error { return api.ShutDown(ctx, name, shutdown) }
			}
			if breaksUpdate {
				api, job.Args = api.AllowBrokenUpdate(), node.With(job.Args, "allow_broken_update", true)
			}
			if stop.keepOff != "" {
				m.OfferJob(api, job, "kept off")
				return runStop(c, m, names, send)
			}
			m.OfferJob(api, job, m.Awaited(string(v.want)))
			return m.Run(c, "power "+verb, names, func(ctx context.Context, name string) (string, error) {
				if err := m.Retry(ctx, v.ask == v.want, func() error { return send(ctx, name) }); err != nil {
					return "", cmdutil.Explain(err, a)
				}
				return m.Await(ctx, name, string(v.want), func(ctx context.Context) (*client.Node, error) { return waitPower(ctx, api, name, v.want) })
			})
		}, client.WithLook(m.Observe)),
	}
	cmdutil.Allow(c.Flags(), &breaksUpdate, cmdutil.Risk{
		Word: "broken-update", Usage: "cut the power during another tool's firmware write, which can destroy the board",
	})
	stop.bind(c)
	m.BindWait(c)
	m.BindJob(c)
	m.BindExpected(c)
	c.AddCommand(newPowerRestore(a))
	return c
}
