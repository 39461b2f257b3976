// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/consent"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/wording"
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
			"  ferrite node power soft-reboot 'node[1,3,5-9]' --wait --timeout 10m\n" +
			"  ferrite node power reboot --select 'r07* state=active' --wave-size 5 --max-failures 0\n" +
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
				return m.Await(ctx, string(v.want), func() (*client.Node, error) { return api.WaitPower(ctx, name, v.want) })
			})
		}, client.WithLook(m.Observe)),
	}
	m.BindWait(c)
	m.BindJob(c)
	m.BindExpected(c)
	return c
}

// awaitable are the provision verbs that --wait accepts.
var awaitable = []string{"active", "adopt", "deleted", "deploy", "inspect", "manage", "provide", "rebuild", "undeploy"}

// abortVersion is the first microversion in which a deployment that waits can be aborted.
const abortVersion = "1.110"

func newProvision(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, Steps: &batch.Steps{}}
	c := &cobra.Command{
		Use: "provision VERB TARGETS...", Short: "Change the provision state of nodes",
		Long: `Send a provision verb to nodes, and print the results. These verbs destroy data:

  deleted (undeploy)   ends the instance, and automated cleaning erases all disks but those in skip_block_devices
  provide              erases the same disks, if automated cleaning is on
  active, rebuild      overwrite the root disk with the node's image

Verbs: manage, provide, active (deploy), rebuild, deleted (undeploy), adopt, inspect. Ironic's other verbs, such as abort, work
without --wait. With --wait, the steps of cleaning and deployment are shown as they run. "ferrite node deploy" installs from an
image, and "ferrite node clean" runs steps. For rescue and service, use the "baremetal" CLI.` + consent.Help + batch.JobHelp,
		Example: "  ferrite node provision manage 'r[01-10]n[01-20]' --wait --yes\n" +
			"  ferrite node provision provide node1,node2 --wait",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			verb, names, err := m.VerbAndNodes(c, args, nil)
			if err != nil {
				return err
			}
			want := node.VerbEnd(verb)
			if m.Wait && !slices.Contains(awaitable, verb) {
				return cmdutil.Usagef("--wait cannot wait for %q: wanted one of %s", verb, strings.Join(awaitable, ", "))
			}
			warnUntouched(c.Context(), c.ErrOrStderr(), api, verb, names)
			m.OfferJob(api, client.JobRequest{Verb: "provision", Target: verb}, m.Awaited(string(want)))
			m.Provision = verb
			return m.Run(c, "provision "+verb, names, func(ctx context.Context, name string) (string, error) {
				if err := m.Retry(ctx, false, func() error { return api.SetProvision(ctx, name, verb) }); err != nil {
					return "", cmdutil.Explain(err, a)
				}
				return m.Await(ctx, string(want), func() (*client.Node, error) { return api.WaitProvision(ctx, name, want) })
			})
		}, client.WithLook(m.Observe), client.WithVersion(abortVersion)),
	}
	m.BindWait(c)
	m.BindJob(c)
	m.BindExpected(c)
	return c
}

func newMaintenance(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	var reason string
	c := &cobra.Command{
		Use: "maintenance on|off TARGETS...", Short: "Put nodes into maintenance, or take them out",
		Long: `Put nodes into maintenance, or take them out. The change is complete when the command returns.` + batch.JobHelp,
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
			job := client.JobRequest{Verb: "maintenance", Target: verb}
			if reason != "" {
				job.Args = map[string]any{"reason": reason}
			}
			m.OfferJob(api, job, "maintenance "+verb)
			return m.Run(c, "maintenance "+verb, names, func(ctx context.Context, name string) (string, error) {
				return "maintenance " + verb, cmdutil.Explain(m.Retry(ctx, true, func() error {
					if verb == "on" {
						return api.SetMaintenance(ctx, name, reason)
					}
					return api.UnsetMaintenance(ctx, name)
				}), a)
			})
		}),
	}
	c.Flags().StringVar(&reason, "reason", "", "why, with maintenance on")
	m.Bind(c)
	m.BindJob(c)
	return c
}

func newRelease(a *cmdutil.API) *cobra.Command {
	var force, guard bool
	var output string
	c := &cobra.Command{
		Use: "release NODE --force", Short: "End the operation that holds a node, by force", Args: oneNode,
		Long: `End the operation that holds a stuck node, and lift the node's quarantine if it has one.

The operation ends with an error, and the state of the machine is unknown: check it before the next change. The release takes
about 11 seconds, until no earlier command can reach the BMC any more. It is recorded in the audit log.

With --guard it lifts the guard that keeps the power on while the BMC may write firmware, and nothing else. Check on the BMC
first that nothing is written: a power cut can destroy the board.

Without --force the command only shows what it would end.`,
		Example: "  ferrite node release r07n09            # what holds it?\n" +
			"  ferrite node release r07n09 --force",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			release := api.Release
			if guard {
				release = api.ReleaseGuard
			} else if force {
				fmt.Fprintf(c.ErrOrStderr(), "releasing %s: waiting until commands on their way can no longer be sent\n", ui.Plain(args[0]))
			}
			r, err := release(c.Context(), args[0], force)
			if err != nil {
				if e, ok := errors.AsType[*client.Error](err); ok && (e.Status == 400 || e.Status == 409) {
					return errors.New(ui.Plain(e.Text))
				}
				return cmdutil.Explain(err, a)
			}
			out := c.OutOrStdout()
			if output != "table" {
				return ui.Print(out, r, output)
			}
			fmt.Fprintf(out, "released %s\n", ui.Plain(cmp.Or(r.Name, r.Node)))
			if r.Operation != "" {
				fmt.Fprintf(out, "  ended   the %s, at %q, of conductor %s (operation %s)\n",
					ui.Plain(wording.Operation(cmp.Or(r.Target, r.Verb))), wording.Phase(r.Phase), ui.Plain(r.Conductor), r.Operation)
				fmt.Fprintf(out, "  asked   by %s, request %s, %s\n", ui.Plain(cmp.Or(r.By, "nobody by name")), cmp.Or(ui.Plain(r.Request), "none"), since(r.Since))
			}
			if r.Quarantined != "" {
				fmt.Fprintf(out, "  lifted  the quarantine because of: %s\n", ui.Plain(r.Quarantined))
			}
			if r.Guard != "" {
				fmt.Fprintf(out, "  lifted  the guard for %s\n", ui.Plain(r.Guard))
			}
			fmt.Fprintf(out, "  next    check the machine, then \"ferrite node show %s\"\n", ui.Plain(cmp.Or(r.Name, r.Node)))
			return nil
		}),
	}
	c.Flags().BoolVar(&force, "force", false, "end the operation")
	c.Flags().BoolVar(&guard, "guard", false, "lift the firmware guard instead")
	cmdutil.OutputFlag(c, &output, "table", "json", "yaml")
	return c
}

func since(t *time.Time) string {
	if t == nil {
		return "at an unknown time"
	}
	return "at " + t.UTC().Format(time.RFC3339)
}
