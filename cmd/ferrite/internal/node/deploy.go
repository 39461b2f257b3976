// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/consent"
	"ferrite/cmd/ferrite/internal/install"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/hostrange"
	"ferrite/node"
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

Only nodes that are "available" or "deploy failed" are changed, so repeating the command retries the failed ones. A node that is
active with this image counts as done, even with other keys. Nodes in maintenance, and those whose deploy interface is fake or noop,
are refused. One with deploy interface ramdisk boots its own kernel and ramdisk, not the image.

With --image, --reinstall installs active nodes again, as "ferrite node rebuild" does: it overwrites their root disks and keeps
the others.

--select alone passes over nodes that are reserved by an allocation or for an instance. Name such a node to deploy it.

An installer replaces the image: --installer-kernel with --installer-initrd, or --installer-iso. It boots once, and MAY ERASE ALL
DISKS. Its --answer-file and --installer-args may contain __FERRITE_HOSTNAME__, __FERRITE_IP__ and further placeholders, which
INSTALLERS.md lists. The node becomes active after the installer has fetched __FERRITE_DONE_URL__. A node whose installer has
failed is retried only with --reinstall.`

const detachHelp = `
With --detach, a job in the cluster does that. It takes neither --config-drive nor --ip, and fails a node that has the image already.`

type deployCommand struct {
	batch.Runner
	options install.Options
	report  install.Report
}

func newDeployCommand(a *cmdutil.API, verb string) *deployCommand {
	// Most of the time is spent waiting for machines.
	return &deployCommand{Runner: batch.Runner{API: a, Provision: verb, Steps: &batch.Steps{}, Timeout: time.Hour, Fanout: 256}}
}

func newDeploy(a *cmdutil.API) *cobra.Command {
	d := newDeployCommand(a, "deploy")
	c := &cobra.Command{
		Use: "deploy TARGETS... --image IMAGE", Short: "Install nodes from an image, or by an installer", Long: deployLong + consent.Help + batch.PaceHelp + detachHelp, RunE: d.run,
		Example: "  ferrite node deploy 'r07n[01-20]' --image debian-13 --ssh-key ~/.ssh/id_ed25519.pub --root-disk smallest --wait\n" +
			"  ferrite node deploy --select 'model=G400 state=available' --image debian-13 --wave-size 10 --max-failures 2\n" +
			"  ferrite node deploy r07n09 --image debian-13 --user-data web.yaml --ip 192.0.2.9/24 --gateway 192.0.2.1 --dry-run\n" +
			"  ferrite node deploy r07n09 --image http://images.example/debian.raw --config-drive drive.json --wait\n" +
			"  ferrite node deploy r07n09 --installer-iso http://images.example/rhel.iso --answer-file ks.cfg --wait",
	}
	d.options.Bind(c.Flags())
	d.BindWait(c)
	d.BindJob(c)
	return c
}

func (d *deployCommand) run(c *cobra.Command, args []string) error {
	names, err := d.Nodes(c, args)
	if err != nil {
		return err
	}
	for _, flag := range []string{"image", "root-disk", "ip", "bond", "user-data", "answer-file"} {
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
	if order.Rebuild || d.options.Reinstalls() {
		if err := d.prepareRebuild(c, api, &order, names); err != nil {
			return cmdutil.Explain(err, d.API)
		}
	}
	named := len(args) > 0
	if !order.Rebuild { // an instance keeps its own reservation
		names, err = d.checkReservations(c, api, names, named)
		if err != nil {
			return cmdutil.Explain(err, d.API)
		}
	}
	if !c.Flags().Changed("timeout") {
		d.Timeout = order.Wait(d.Timeout)
	}
	if order.Request.Installer != nil {
		d.Installer = true
		d.Hint = func(failed []string) string {
			return fmt.Sprintf("an installer that has failed may have left a system, so check '%s' and add --reinstall to run one again", hostrange.Fold(failed))
		}
	}
	job := order.Job()
	if d.Detaches() {
		if job, err = order.WholeJob(); err != nil {
			return err
		}
	}
	if !d.Yes && !order.Request.DryRun && ui.Typed(c.InOrStdin(), log) {
		d.report.Preview(c.Context(), api, log, order, names)
	}
	d.Foresee(api, job, order.Request.DryRun)
	var anyUnchanged atomic.Bool
	err = d.Run(c, d.Provision, names, func(ctx context.Context, name string) (end string, _ error) {
		if !named && !order.Rebuild {
			if err := install.CheckUnreserved(ctx, api, name); err != nil {
				return "", cmdutil.Explain(err, d.API)
			}
		}
		started, err := order.Start(ctx, api, name)
		if err != nil {
			return "", cmdutil.Explain(err, d.API)
		}
		if len(names) == 1 { // no progress bar is in the way, and there is still time to abort
			ui.Warn(log, d.report.Unsaid(name, started)...)
			started.Warnings = nil
		}
		switch {
		case started.Unchanged:
			end = install.HasImage
			anyUnchanged.Store(true)
		case d.Obstructed(name) != nil:
			return "", d.Obstructed(name)
		case order.Request.DryRun && order.Rebuild:
			end = "would be rebuilt"
		case order.Request.DryRun:
			end = "would be deployed"
		default:
			end, err = d.Await(ctx, string(node.Active), func() (*client.Node, error) {
				return install.AwaitActive(ctx, api, name, started)
			})
		}
		if err == nil {
			d.report.Add(name, started)
		}
		return end, err
	})
	if anyUnchanged.Load() {
		fmt.Fprintln(log, `To install the same image again, use "ferrite node rebuild".`)
	}
	if d.Output != "table" {
		out = log
	}
	return cmp.Or(err, d.report.Print(out, log))
}

// checkReservations returns the nodes to deploy. A user who names a reserved node has probably reserved it, but a selector finds those of
// other people too.
func (d *deployCommand) checkReservations(c *cobra.Command, api *client.Client, names []string, named bool) ([]string, error) {
	if named {
		install.WarnOfReserved(c.Context(), api, c.ErrOrStderr(), names)
		return names, nil
	}
	if d.Detaches() { // otherwise the command itself checks each node at its turn
		d.Narrow(install.Unreserved)
	}
	return install.PassOverReserved(c.Context(), api, c.ErrOrStderr(), names)
}
