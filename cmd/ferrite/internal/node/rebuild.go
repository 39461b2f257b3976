// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/consent"
	"ferrite/cmd/ferrite/internal/install"
	"ferrite/node"
)

const rebuildLong = `Install nodes again that have an instance. This overwrites the disk that got the last image. The nodes keep their other disks,
their allocations, and their config drives with keys and addresses. --dry-run shows the disks.

Without --image, each node gets its present image again. A node that refuses the rebuild keeps the record of its present image.
If Ferrite has written no image to a machine, as after an installer or an adoption, its root_device hints choose the disk, or
else the smallest of at least 4 GiB is taken.

--ssh-key, --user-data, --hostname, --ip, --bond, --vlan and --config-drive replace the whole config drive, so give all that the
new one needs. "ferrite node deploy --help" describes them.` + consent.Help + `

A rebuild without a new image or config drive can run as a job (see "ferrite job"), and does so for more than 50 nodes. Any other
takes neither --detach nor --expect-in-use, and the command itself keeps to --wave-size and --max-failures.`

func newRebuild(a *cmdutil.API) *cobra.Command {
	d := newDeployCommand(a, node.VerbRebuild)
	c := &cobra.Command{
		Use: "rebuild TARGETS...", Short: "Install nodes again, and keep their data disks", Long: rebuildLong, RunE: d.run,
		Example: "  ferrite node rebuild r07n09 --dry-run\n" +
			"  ferrite node rebuild r07n09 --image debian-13 --wait\n" +
			"  ferrite node rebuild --select 'r07* state=active' --image debian-13 --wave-size 5 --max-failures 0",
	}
	d.options.BindRebuild(c.Flags())
	bindProvision(c, &d.Runner)
	return c
}

// prepareRebuild makes the command a rebuild with a new image or config drive. A reinstallation of free nodes stays a deployment.
func (d *deployCommand) prepareRebuild(c *cobra.Command, api *client.Client, order *install.Order, names []string) (err error) {
	if !order.Rebuild {
		order.Rebuild, err = install.NeedRebuild(c.Context(), api, names)
	}
	if err != nil || !order.Rebuild {
		return err
	}
	if order.Request.RootDisk != "" {
		return cmdutil.Usagef("a rebuild overwrites the disk that got the last image, and keeps the others: leave --root-disk out")
	}
	if c.Flags().Changed("expect-in-use") {
		return cmdutil.Usagef("only a job checks --expect-in-use, and it takes no new image or config drive: leave the flag out, and look at --dry-run first")
	}
	order.Request.DryRun = order.Request.DryRun || d.DryRun()
	d.Provision = node.VerbRebuild
	return nil
}
