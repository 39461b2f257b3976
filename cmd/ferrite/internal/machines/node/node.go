// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

const nodeLong = `Show and change nodes through a conductor's API.

TARGETS are names or UUIDs, with host ranges: r[01-10]n[01-20], node[1,3,5-9], a[01-10],b3. Leading zeros are kept. Quote
ranges to protect them from the shell. A list with one name on each line also works: "$(cat hosts)"; # starts a comment.

--select picks nodes by their fields, like 'model=G400 power=on' or mac=52:54:00:cf:2d:31. With TARGETS, it keeps those of them
that match. "ferrite node list --help" names the fields.` + cmdutil.EnvironmentHelp

// New returns the command "ferrite node".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	c := cmdutil.Group("node", "See and change nodes, by name or host range", nodeLong,
		"  ferrite node list --fold\n"+
			"  ferrite node power on 'r[01-10]n[01-20]' --wait\n"+
			"  ferrite node deploy 'r07n[01-20]' --image http://images.example/debian.raw --wait\n"+
			"  ferrite node show r07n09")
	cmdutil.Section(c, "Every day", newList(a), newShow(a), newProblems(a), newPower(a), newMaintenance(a))
	cmdutil.Section(c, "Install and erase", newDeploy(a), newRebuild(a), newUndeploy(a), newClean(a), newErasures(a), newProvision(a))
	cmdutil.Section(c, "Add, change and remove", newEnroll(a), newInspect(a), newSet(a), newBMCPassword(a), newTrait(a), newDelete(a))
	cmdutil.Section(c, "Look closer", newTimeline(a), newInventory(a), newSensors(a), newEvents(a), newLogs(a))
	cmdutil.Section(c, "Repair and update", newFirmware(a), newIdentify(a), newBootDevice(a), newResetBMC(a), newAccept(a), newRelease(a), newFree(a))
	a.Bind(c.PersistentFlags())
	return c
}

// oneNode requires one name or UUID.
func oneNode(c *cobra.Command, args []string) error {
	if len(args) != 1 {
		return cmdutil.Usagef("%s: wanted one node by name or UUID, found %d arguments", c.CommandPath(), len(args))
	} else if !batch.NamesOne(c, args) {
		return cmdutil.Usagef("%s: wanted one node by name or UUID, found the list %.80q: run the command for each node", c.CommandPath(), args[0])
	}
	return nil
}

// severalHelp ends the help of commands that show one node in full.
const severalHelp = `

With a host range, several names or --select, json and yaml are one list, and the key "node" says whose each item is.`
