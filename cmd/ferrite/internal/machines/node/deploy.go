// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/cmd/ferrite/internal/cli/install"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/inventory/pace"
)

const deployLong = `Install nodes from an image, and print where to connect. This overwrites the root disk of each node.

--root-disk must match exactly one disk of the node's inventory. Without it, the node's root_device hints decide, or else the
smallest disk of at least 4 GiB is taken. --dry-run shows the choice. "smallest" passes over disks that the image does not fit on,
and over USB, Fibre Channel and iSCSI while a local disk fits. An image without a partition table, or one that is too large for
the root disk, is refused.

--ssh-key, --user-data, --hostname and --ip make a config drive, which also gets the node's address. User data that cloud-init
would ignore is refused, unless it is for Ignition or Talos, or --allow other-reader is given. --config-drive gives the whole
drive instead: user data alone; a JSON object of meta_data, user_data, network_data and vendor_data; or an ISO 9660 or FAT image. It
may be gzipped or in base64.

--bond and --vlan put the address on a bond, a VLAN, or a VLAN on a bond, for this instance. The address is that of --ip, or else
the node's own, or else from DHCP. The bond is checked against the node's ports, port groups and inventory.

The image is a name or a URL. "ferrite image create --help" describes URLs and checksums.
json and yaml have the hostname, root_disk, addresses and connect of each node, where they are known.

Only nodes that are "available" or "deploy failed" are changed, so repeating the command retries the failed ones. A node that is
active from the same request counts as done, except with --detach. Other active nodes, nodes in maintenance, and those whose deploy
interface is fake or noop, are refused. One with deploy interface ramdisk boots its own kernel and ramdisk, not the image.

With --image, --reinstall installs active nodes again, as "ferrite node rebuild" does: it overwrites their root disks and keeps
the others.

--select alone passes over nodes that are reserved by an allocation or for an instance. To deploy those, name them or add
--allow reserved.

An installer replaces the image: --installer-kernel with --installer-initrd, or --installer-iso. It boots once, and MAY ERASE ALL
DISKS. Its --answer-file and --installer-args may contain __FERRITE_HOSTNAME__, __FERRITE_IP__ and further placeholders, which
INSTALLERS.md lists. The node becomes active after the installer has fetched __FERRITE_DONE_URL__. A node whose installer has
failed is retried only with --reinstall.`

const installJobHelp = `

For more than 50 nodes, or with --wave-size, --max-failures or --detach, a job in the cluster does the work (see "ferrite job"):
Ctrl-C cancels it, a lost connection does not. With --watch, --ip or a large --config-drive, the command itself does the work.`

type deployCommand struct {
	batch.Runner
	options install.Options
	report  install.Report

	takesReserved bool
	anyUnchanged  atomic.Bool
}

func newDeployCommand(a *cmdutil.API, verb string) *deployCommand {
	return &deployCommand{Runner: batch.Runner{API: a, Provision: verb, Steps: &batch.Steps{}, Window: pace.Booting}}
}

func newDeploy(a *cmdutil.API) *cobra.Command {
	d := newDeployCommand(a, "deploy")
	c := &cobra.Command{
		Use: "deploy TARGETS... --image IMAGE", Short: "Install nodes from an image, or by an installer", Long: deployLong + consent.Help + installJobHelp, RunE: d.run,
		Example: "  ferrite node deploy 'r07n[01-20]' --image debian-13 --ssh-key ~/.ssh/id_ed25519.pub --root-disk smallest --wait\n" +
			"  ferrite node deploy --select 'model=G400 state=available' --image debian-13 --wave-size 10 --max-failures 2\n" +
			"  ferrite node deploy r07n09 --image debian-13 --user-data web.yaml --ip 192.0.2.9/24 --gateway 192.0.2.1 --dry-run\n" +
			"  ferrite node deploy r07n09 --image http://images.example/debian.raw --config-drive drive.json --wait\n" +
			"  ferrite node deploy r07n09 --installer-iso http://images.example/rhel.iso --answer-file ks.cfg --wait",
	}
	d.options.Bind(c.Flags())
	cmdutil.Allow(c.Flags(), &d.takesReserved, cmdutil.Risk{Word: "reserved", Usage: "let --select take reserved nodes too"})
	bindProvision(c, &d.Runner)
	return c
}

func (d *deployCommand) run(c *cobra.Command, args []string) error {
	names, err := d.Nodes(c, args)
	if err != nil {
		return err
	}
	for _, flag := range []string{"image", "root-disk", "ip", "bond", "user-data", "answer-file", "lessee"} {
		if f := c.Flags().Lookup(flag); f != nil && f.Changed && f.Value.String() == "" { // often an unset shell variable
			return cmdutil.Usagef("--%s is empty: give a value, or leave it out", flag)
		}
	}
	poll := time.Second
	if len(names) <= batch.ManyNodes { // short steps are seen, too
		poll = 200 * time.Millisecond
	}
	api, err := d.API.Client(client.WithLook(d.Observe), client.WithPoll(poll))
	if err != nil {
		return err
	}
	defer api.Close()
	out, log := c.OutOrStdout(), c.ErrOrStderr()
	order, err := d.options.Order(c.Context(), api, log, len(names) > 1)
	if err != nil {
		return cmdutil.Explain(err, d.API)
	}
	if order.ChangesNothing() {
		return provision(c, &d.Runner, node.VerbRebuild, node.VerbRebuild, names, nil)
	}

	names, err = d.choose(c, api, &order, names, len(args) == 0)
	if err != nil {
		return cmdutil.Explain(err, d.API)
	}
	if order.Installer != nil {
		d.Hint = func(failed []string) string {
			return fmt.Sprintf("check '%s' before you try again: where an installer has run, it may have left a system, and a new one needs --reinstall",
				hostrange.Fold(failed))
		}
	}
	if err := d.offer(c, api, order, names); err != nil {
		return err
	}

	d.Deployed = d.report.Of
	err = d.Run(c, d.Provision, names, func(ctx context.Context, name string) (string, error) {
		return d.install(ctx, api, log, order, name, len(names) == 1)
	})
	if d.anyUnchanged.Load() {
		fmt.Fprintln(log, `To install the same image again, use "ferrite node rebuild".`)
	}
	if d.Output != "table" {
		out = log
	}
	return cmp.Or(err, d.report.Print(out, log))
}

// choose completes the order from its nodes, and returns those that get it. A user who names a reserved node has probably reserved it,
// but a selector finds those of other people too.
func (d *deployCommand) choose(c *cobra.Command, api *client.Client, order *install.Order, names []string, selected bool) ([]string, error) {
	if err := order.ReadNodes(c.Context(), api, names); err != nil {
		return nil, err
	}
	if d.options.Reinstalls() {
		if err := order.Reinstall(); err != nil {
			return nil, err
		}
	}

	d.Provision = node.VerbEvent(order.Verb())
	order.DryRun = order.DryRun || d.DryRun()
	order.SpareReserved = selected && !d.takesReserved && !order.Rebuild // an instance keeps its own reservation
	if !order.SpareReserved {
		return names, nil
	}

	if d.Detaches() {
		d.Narrow(`instance_uuid=""`)
	}
	for _, notice := range order.Reserved(c.Context(), api, names) {
		names = d.LeaveOut(c.ErrOrStderr(), names, notice)
	}
	if len(names) == 0 {
		return nil, cmp.Or(d.PrintLeftOut(c), errAllReserved)
	}
	return names, nil
}

var errAllReserved = errors.New("all selected nodes are reserved, so nothing was changed; deploy a reserved node by its name, or add --allow reserved")

// offer gives the runner the plan and the job of the order, and shows the warnings that must come before them.
func (d *deployCommand) offer(c *cobra.Command, api *client.Client, order install.Order, names []string) error {
	operation := batch.Operation{Plan: order.PlanJob(), DryRun: order.DryRun}
	operation.Ended = func(name string, unchanged bool, err error) (string, error) {
		if err == nil {
			d.report.AddPreviewed(c.Context(), api, name, d.Wait && !order.DryRun)
		}
		if unchanged {
			d.anyUnchanged.Store(true)
			return install.HasImage, nil
		}
		if order.DryRun {
			return dryRunEnd(order), install.Shorten(err)
		}
		return d.Awaited(string(node.Active)), install.Shorten(err)
	}

	job, err := order.Job(names, d.Detaches())
	if err != nil && d.InsistsOnJob() {
		return cmdutil.Usagef("%w: leave --detach and --expect-in-use out", err)
	}
	if err == nil && (!order.DryRun || d.InsistsOnJob()) {
		operation.Job = &job
	}
	d.Offer(api, operation)

	switch log := c.ErrOrStderr(); {
	case d.UsesJob(names) && !d.Detaches(): // its results have no host names and addresses
		d.report.Preview(c.Context(), api, log, order, names)
	case !d.Yes && !order.DryRun && ui.Typed(c.InOrStdin(), log):
		d.report.Preview(c.Context(), api, log, order, names[:min(len(names), batch.ManyNodes)])
	}
	return nil
}

func dryRunEnd(order install.Order) string {
	if order.Rebuild {
		return "would be rebuilt"
	}
	return "would be deployed"
}

// install sends the order to one node, and returns the label of its outcome.
func (d *deployCommand) install(ctx context.Context, api *client.Client, log io.Writer, order install.Order, name string, alone bool) (end string, _ error) {
	var started *client.Deployed
	err := d.Retry(ctx, false, func() (err error) {
		started, err = order.Start(ctx, api, name)
		return err
	})
	err = install.Shorten(err)
	repeatsObstacles := client.Status(err) != 0 && d.Obstructed(name) != nil
	if repeatsObstacles && d.Output == "table" {
		return "", d.Obstructed(name)
	}
	if err != nil {
		return "", cmdutil.Explain(err, d.API)
	}
	if alone { // no progress bar is in the way, and there is still time to abort
		ui.Warn(log, d.report.Unsaid(name, started)...)
		started.Warnings = nil
	}
	switch {
	case started.Unchanged:
		end = install.HasImage
		d.anyUnchanged.Store(true)
	case d.Obstructed(name) != nil:
		return "", d.Obstructed(name)
	case order.DryRun:
		end = dryRunEnd(order)
	default:
		end, err = d.Await(ctx, name, string(node.Active), func(ctx context.Context) (*client.Node, error) {
			return install.AwaitActive(ctx, api, name, started)
		})
	}
	if err == nil {
		d.report.Add(name, started)
	}
	return end, err
}
