// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/persistence/archive"
)

func newRecover() *cobra.Command {
	var dir, name string
	var yes bool
	c := &cobra.Command{
		Use: "recover", Short: "Rebuild a cluster from one survivor after most voters are permanently lost", Args: cmdutil.NoArgs,
		Long: `Make a stopped conductor the only voter of its log. Use this when most voters are permanently lost, with their disks.
The command changes that conductor's data folder and contacts no other conductor.

It is dangerous:
  - Acknowledged changes that only the lost conductors held are lost. Choose the survivor with the highest revision;
    "ferrite verify DIR" prints it.
  - If a conductor of the old cluster still runs, two clusters command the same BMCs. Stop all others first, and keep them
    stopped. (If the two can reach each other, the one that starts second exits and says why.)

The survivor may lack the end of an operation, so none continues: as after a restore, flows fail or stay held, and the first
reading of each machine corrects its record.

If the others are only down or cut off, do not do this: start them or repair the network, and the cluster resumes by itself.

Afterwards start this conductor with the same name, key file and --bootstrap-expect as before. The cluster has a new id and
refuses the others' old data folders. Move those aside; the others then join as new members and copy everything from this
one. If a recovery is interrupted, repeat the command.`,
		Example: "  systemctl stop ferrite                              # on every host\n" +
			"  cp -a /var/lib/ferrite /var/lib/ferrite.before\n" +
			"  ferrite cluster recover --data-dir /var/lib/ferrite --name c1\n" +
			"  systemctl start ferrite                             # here; elsewhere with an empty data folder",
		RunE: func(c *cobra.Command, _ []string) error {
			switch {
			case dir == "":
				return cmdutil.Usagef("--data-dir is not given: wanted the data folder of the conductor that survived")
			case name == "":
				return cmdutil.Usagef("--name is not given: wanted the name of the conductor whose data folder it is")
			}
			if err := cmdutil.Confirm(c, yes, fmt.Sprintf("The log in %s will have one voter, %s. What only other conductors held is lost, and if one of them still runs,\ntwo conductors will command the same machines.\nAre all other conductors stopped permanently, and should %s become a cluster of its own?", dir, name, dir)); err != nil {
				return err
			}
			if err := archive.Recover(dir, name, slog.New(slog.DiscardHandler)); err != nil {
				return err
			}
			_, err := fmt.Fprintf(c.OutOrStdout(), "%s is the log of %s alone now, under a new cluster id. Start %s with the settings that it had; start the others with empty data folders: they join it. Their old ones are refused.\n"+
				"API tokens do not work until an admin runs \"ferrite token confirm\".\n", dir, name, name)
			return err
		},
	}
	f := c.Flags()
	f.StringVar(&dir, "data-dir", "", "data folder of the conductor that survived; it must be stopped")
	f.StringVar(&name, "name", "", "name of that conductor")
	f.BoolVar(&yes, "yes", false, "do not ask")
	return c
}
