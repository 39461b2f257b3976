// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/access/login"
	"ferrite/cmd/ferrite/internal/access/person"
	"ferrite/cmd/ferrite/internal/access/policy"
	"ferrite/cmd/ferrite/internal/access/token"
	"ferrite/cmd/ferrite/internal/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/machines/allocation"
	"ferrite/cmd/ferrite/internal/machines/baseline"
	"ferrite/cmd/ferrite/internal/machines/console"
	"ferrite/cmd/ferrite/internal/machines/image"
	"ferrite/cmd/ferrite/internal/machines/job"
	"ferrite/cmd/ferrite/internal/machines/node"
	"ferrite/cmd/ferrite/internal/service/backup"
	"ferrite/cmd/ferrite/internal/service/boot"
	"ferrite/cmd/ferrite/internal/service/cluster"
	"ferrite/cmd/ferrite/internal/service/config"
	"ferrite/cmd/ferrite/internal/service/notifications"
	"ferrite/cmd/ferrite/internal/service/secrets"
	"ferrite/cmd/ferrite/internal/service/serve"
	"ferrite/cmd/ferrite/internal/trouble/doctor"
	"ferrite/cmd/ferrite/internal/trouble/doubt"
	"ferrite/cmd/ferrite/internal/trouble/teardownlimit"
	"ferrite/cmd/ferrite/internal/try/bmc"
	"ferrite/cmd/ferrite/internal/try/demo"
	"ferrite/cmd/ferrite/internal/try/sim"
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
  NO_COLOR     no colours, even in a terminal`

func newRoot() *cobra.Command {
	root := cmdutil.Group("ferrite", "A bare-metal conductor that speaks OpenStack Ironic's API", rootLong,
		"  ferrite demo                                 # try it: 200 simulated machines\n"+
			"  ferrite serve --data-dir /var/lib/ferrite    # run it")
	root.SilenceUsage, root.SilenceErrors = true, true
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if args := c.Flags().Args(); isGroup(c) && len(args) > 0 { // the flag may be right for the command that was meant
			return cmdutil.NoArgs(c, args)
		}
		return cmdutil.Usagef("%w: see \"%s --help\"", err, c.CommandPath())
	})
	cmdutil.Section(root, "Work with machines", node.New(&env), console.New(&env), image.New(&env), baseline.New(&env), allocation.New(&env), job.New(&env))
	cmdutil.Section(root, "Try Ferrite", demo.New(&env), bmc.New(&env), sim.New())
	cmdutil.Section(root, "Find and end trouble", doctor.New(&env), doctor.NewSupportBundle(&env), doubt.New(&env), teardownlimit.New(&env))
	cmdutil.Section(root, "Sign in and give access", login.New(&env), login.NewLogout(&env), token.New(&env), person.New(&env), policy.New(&env))
	cmdutil.Section(root, "Run the service", serve.New(&env), config.New(&env), cluster.New(&env), boot.New(&env), notifications.New(&env), secrets.New(&env))
	cmdutil.Section(root, "Keep its data", backup.New(&env), backup.NewVerify(), backup.NewRestore(), backup.NewCompact(&env))
	root.AddCommand(bench.New(&env), newMan(), newVersion())
	root.PersistentPreRun = func(c *cobra.Command, _ []string) {
		if c.Name() == cobra.ShellCompRequestCmd {
			complete(root)
		}
		settings.UseLocalAPI(c)
	}
	return root
}

// isGroup reports whether a command has subcommands and takes no arguments of its own.
func isGroup(c *cobra.Command) bool { return c.HasSubCommands() && c.Use == c.Name() }
