// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

func newIdentify(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	seconds := 0
	c := &cobra.Command{
		Use: "identify on|off TARGETS...", Short: "Switch the identify lights of nodes",
		Long: `Switch the identify lights of nodes on or off. The change is complete when the command returns.

Without --seconds a light stays on until it is switched off. BMCs before IPMI 2.0 support only a limited time, and
Redfish has no --seconds.` + batch.PaceHelp,
		Example: "  ferrite node identify on r07n09\n" +
			"  ferrite node identify on 'r07n[1-4]' --seconds 120\n" +
			"  ferrite node identify off r07n09",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			verb, names, err := m.VerbAndNodes(c, args, []string{"off", "on"})
			timed := c.Flags().Changed("seconds")
			switch {
			case err != nil:
				return err
			case timed && verb == "off":
				return cmdutil.Usagef("--seconds goes with identify on only")
			case timed && (seconds < 1 || seconds > 255):
				return cmdutil.Usagef("--seconds is %d: wanted 1 to 255", seconds)
			}
			span := time.Duration(-1)
			if timed || verb == "off" {
				span = time.Duration(seconds) * time.Second
			}
			return m.Run(c, "identify "+verb, names, func(ctx context.Context, name string) (string, error) {
				return "light " + verb, cmdutil.Explain(api.Identify(ctx, name, span), a)
			})
		}),
	}
	c.Flags().IntVar(&seconds, "seconds", 0, "how long the light stays on, up to 255 (default: until switched off)")
	m.Bind(c)
	m.BindPace(c)
	return c
}

func newResetBMC(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	c := &cobra.Command{
		Use: "bmc-reset warm|cold TARGETS...", Short: "Restart the BMCs of nodes",
		Long: `Restart the BMCs of nodes; the machines keep running. What a warm reset keeps depends on the vendor. A cold reset is a full
restart. The BMC is then unreachable for a minute or two.

The command returns when the conductor has accepted the requests. A failure shows in last_error. A reset is never sent twice.` + batch.PaceHelp,
		Example: "  ferrite node bmc-reset cold r07n09\n" +
			"  ferrite node bmc-reset warm 'r07n[01-20]'",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			verb, names, err := m.VerbAndNodes(c, args, []string{"cold", "warm"})
			if err != nil {
				return err
			}
			return m.Run(c, "bmc-reset "+verb, names, func(ctx context.Context, name string) (string, error) {
				err := api.ResetBMC(ctx, name, verb == "cold")
				if err == nil && m.RunsHooks() {
					err = batch.AwaitUnlocked(ctx, api, name)
				}
				return "accepted", cmdutil.Explain(err, a)
			})
		}),
	}
	m.Bind(c)
	m.BindPace(c)
	return c
}

func newBootDevice(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	persistent := false
	c := &cobra.Command{
		Use: "boot-device show|DEVICE TARGETS...", Short: "Show or set what nodes boot from",
		Long: `Show or set the boot device of nodes: pxe, disk, cdrom, bios or safe, for the next boot or permanently. The change is
complete when the command returns. The node's capability boot_mode selects UEFI or BIOS.` + batch.PaceHelp,
		Example: "  ferrite node boot-device show 'r07n[01-20]'\n" +
			"  ferrite node boot-device pxe r07n09\n" +
			"  ferrite node boot-device disk 'r07n[01-20]' --persistent",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			verb, names, err := m.VerbAndNodes(c, args, nil)
			if err == nil && verb == "show" && persistent {
				err = cmdutil.Usagef("--persistent goes with a device only")
			}
			if err != nil {
				return err
			}
			m.Yes = m.Yes || verb == "show" // nothing is changed
			return m.Run(c, "boot-device "+verb, names, func(ctx context.Context, name string) (string, error) {
				if verb != "show" {
					return "boots from " + verb, cmdutil.Explain(api.SetBootDevice(ctx, name, verb, persistent), a)
				}
				d, err := api.GetBootDevice(ctx, name)
				switch {
				case err != nil:
					return "", cmdutil.Explain(err, a)
				case d.Device == nil:
					return "its BMC does not report it", nil
				case *d.Device == "":
					return "none set", nil
				case d.Persistent != nil && *d.Persistent:
					return ui.Plain(*d.Device) + ", always", nil
				default:
					return ui.Plain(*d.Device) + ", once", nil
				}
			})
		}),
	}
	c.Flags().BoolVar(&persistent, "persistent", false, "for every boot, not only the next one")
	m.Bind(c)
	m.BindPace(c)
	return c
}
