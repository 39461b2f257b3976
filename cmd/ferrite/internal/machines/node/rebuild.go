// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/node"
)

const rebuildLong = `Install nodes again that have an instance. This overwrites the disk that got the last image, or that of --root-disk. The nodes
keep their other disks, their allocations, and their config drives with keys and addresses. --dry-run shows the disks.

Without --image, each node gets its present image again. A node that refuses the rebuild keeps the record of its present image.
If Ferrite has written no image to a machine, as after an installer or an adoption, the image goes to the disk that seems to
hold the system, or else to an empty one. The root_device hints limit that choice. If the agent cannot show what the disks
hold, the hints alone decide, or else the smallest disk of at least 4 GiB is taken.

--ssh-key, --user-data, --hostname, --ip, --bond, --vlan and --config-drive replace the whole config drive, so give all that the
new one needs. "ferrite node deploy --help" describes them.` + consent.Help + installJobHelp

func newRebuild(a *cmdutil.API) *cobra.Command {
	d := newDeployCommand(a, node.VerbRebuild)
	c := &cobra.Command{
		Use: "rebuild TARGETS...", Short: "Install nodes again, and keep their data disks", Long: rebuildLong, RunE: d.run,
		Example: "  ferrite node rebuild r07n09 --dry-run\n" +
			"  ferrite node rebuild r07n09 --image debian-13 --wait\n" +
			"  ferrite node rebuild --select 'r07* state=active' --image debian-13 --wave-size 5 --interval 10m --max-failures 0",
	}
	d.options.BindRebuild(c.Flags())
	bindProvision(c, &d.Runner)
	return c
}
