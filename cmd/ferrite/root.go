// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

const rootLong = `Ferrite is a bare-metal conductor in one binary. It speaks OpenStack Ironic's Bare Metal API,
switches, inspects and installs machines through IPMI and Redfish, and publishes every
change to NATS. The "baremetal" CLI, openstacksdk and gophercloud work with it.

Exit codes:
  0    success (serve and demo: a clean shutdown)
  1    it failed; the line on standard error says why
  2    the command line or the configuration is wrong
  3    "ferrite console" lost its node or the API
  130  ended at once by a second Ctrl-C or SIGTERM

Environment:
  FERRITE_...  every setting of "ferrite serve" (see "ferrite config show --effective")
  NO_COLOR     no colours, whatever the terminal`

func newRoot() *cobra.Command {
	root := group("ferrite", "A bare-metal conductor that speaks OpenStack Ironic's API", rootLong,
		"  ferrite demo                                 # try it: 200 simulated machines\n"+
			"  ferrite serve --data-dir /var/lib/ferrite    # run it")
	root.SilenceUsage, root.SilenceErrors = true, true
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if args := c.Flags().Args(); c.HasSubCommands() && len(args) > 0 { // the flag may be right for the command that was meant
			return noArgs(c, args)
		}
		return usageError{fmt.Errorf("%w: see \"%s --help\"", err, c.CommandPath())}
	})
	root.AddCommand(newServe(), newDemo(), newSim(), newBoot(), newConfig(), newCluster(), newNode(), newSerialConsole(), newJob(), newPolicy(), newNotifications(), newBackup(), newVerify(), newRestore(), newSecrets(), newDoctor(), newSupportBundle(), newBench(), newMan(), newVersion())
	complete(root)
	root.PersistentPreRun = func(c *cobra.Command, _ []string) { useLocalAPI(c) }
	return root
}

// group is a command that only holds others.
func group(use, short, long, example string, children ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Long: long, Example: example, SuggestionsMinimumDistance: 2}
	c.Args = noArgs
	c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	c.AddCommand(children...)
	return c
}

// noArgs refuses arguments; for a group it suggests a subcommand.
func noArgs(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	what, hint := "argument", ""
	if c.HasSubCommands() {
		what, hint = "command", meant(c, args[0])
	}
	return usageError{fmt.Errorf("unknown %s %q for %q%s (see \"%s --help\")", what, args[0], c.CommandPath(), hint, c.CommandPath())}
}

// ironicAlone are commands that Ironic's own client has for nodes and this one does not: it works with the same API.
var ironicAlone = []string{"add", "create", "history", "remove", "trait", "unset", "validate"}

// meant suggests a subcommand for an unknown word, "" = none.
func meant(c *cobra.Command, word string) string {
	if near := c.SuggestionsFor(word); len(near) > 0 {
		return fmt.Sprintf(": did you mean %s?", strings.Join(near, " or "))
	}
	var below []string
	for _, sub := range c.Commands() {
		if places := strings.Fields(sub.Use); len(places) > 1 && slices.Contains(fixed(places[1]), word) {
			below = append(below, fmt.Sprintf("%q", sub.CommandPath()+" "+word))
		}
	}
	if len(below) > 0 {
		return fmt.Sprintf(": did you mean %s?", strings.Join(below, " or "))
	}
	if c.Name() == "node" && slices.Contains(ironicAlone, word) {
		return fmt.Sprintf(": Ironic's client has it, and works here, too: \"baremetal node %s\"", word)
	}
	return ""
}

// oneOf refuses a flag's value that is not allowed.
func oneOf(flag, value string, allowed ...string) error {
	for _, a := range allowed {
		if value == a {
			return nil
		}
	}
	return usageError{fmt.Errorf("--%s is %q: wanted %s", flag, value, strings.Join(allowed, ", "))}
}
