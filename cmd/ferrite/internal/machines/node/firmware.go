// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/hardware"
)

func newFirmware(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, ReadsBMCs: true}
	var refresh, all bool
	c := &cobra.Command{
		Use: "firmware [TARGETS...]", Short: "Show firmware versions by model, and update them", Args: cobra.ArbitraryArgs,
		Long: `Show the firmware versions of all nodes or of some, by model and component. Versions that differ from the most common one
come first and are marked "differs". Beside BIOS, BMC and network cards, the table has only the components whose versions
differ, and numbered ones that are alike share their rows. --all lists each component.
json and yaml have all components, and the host ranges in full.`,
		Example: "  ferrite node firmware\n  ferrite node firmware --select 'firmware.bios<2.10'\n  ferrite node firmware 'r07n[01-20]' --refresh",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			selector, err := m.Selector(c, args)
			if err != nil {
				return err
			}
			var unread error // the other nodes are still shown
			if refresh {
				unread = refreshHardware(c, m, api, selector)
			}
			read := api.AllFleetFirmware
			if m.Output == "table" {
				read = api.BriefFleetFirmware
			}
			report, err := read(c.Context(), selector)
			if err != nil {
				return cmdutil.Explain(err, a)
			}
			if err := printFirmware(c, report, m.Output, all); err != nil {
				return err
			}
			return unread
		}),
	}
	c.Flags().BoolVar(&refresh, "refresh", false, refreshUsage)
	c.Flags().BoolVar(&all, "all", false, "also list the GPUs, disks and other components that have one version within their model")
	m.BindRead(c)
	c.AddCommand(newFirmwareUpdate(a))
	return c
}

func refreshHardware(c *cobra.Command, m *batch.Runner, api *client.Client, selector string) error {
	names, _, err := batch.SelectNodes(c.Context(), m.API, selector)
	if err != nil || len(names) == 0 {
		return cmdutil.Explain(err, m.API)
	}
	return m.Read(c, "refresh", names, nil, func(ctx context.Context, name string) ([]batch.Row, []string, error) {
		return nil, nil, cmdutil.Explain(api.RefreshHardware(ctx, name), m.API)
	})
}

func printFirmware(c *cobra.Command, report client.FirmwareReport, output string, all bool) error {
	if output != "table" {
		return ui.Print(c.OutOrStdout(), report, output)
	}
	t := ui.NewTable("Model", "Component", "Version", "Count", "Nodes")
	if !all {
		report.Groups = foldComponents(report.Groups)
	}

	hidden := 0
	for _, g := range report.Groups {
		if !all && len(g.Versions) == 1 && node.IsInventoryName(g.Component) {
			hidden++
			continue
		}
		for _, v := range g.Versions {
			if v.Odd {
				v.Version += " (differs)"
			}
			addKnown(t, strings.TrimSpace(g.Vendor+" "+g.Model), componentLabel(g.Component, g.Device), v.Version, strconv.Itoa(v.Count), shortRange(v.Nodes))
		}
	}
	err := t.Print(c.OutOrStdout())
	if hidden > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "Add --all to see %s whose versions do not differ.\n", prose.Count(hidden, "more component"))
	}
	if u := report.Incomplete; u.Count > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "The list may lack components of %s, because a BMC shows some only while its machine is on, or a reading has failed: %s.\n", prose.Count(u.Count, "node"), shortRange(ui.Plain(u.Nodes)))
	}
	if u := report.Unknown; u.Count > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "No version is known of %s: %s. --refresh asks the BMCs.\n", prose.Count(u.Count, "node"), shortRange(ui.Plain(u.Nodes)))
	}
	return err
}

// shortRange cuts a host range to what fits into a table.
func shortRange(nodes string) string {
	if short := ui.Cut(nodes, 100); short != nodes {
		return short + "..."
	}
	return nodes
}

func newFirmwareUpdate(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, Steps: &batch.Steps{}}
	var withoutRamdisk, mixedModels, shutDownFirst bool
	var targets []string
	var parameters string
	c := &cobra.Command{
		Use: "update TARGETS...", Short: "Flash a firmware image in waves, and stop at the first failure",
		Long: `Flash one firmware image on Redfish nodes. Machines reboot, unless the component is the BMC of an active node. No disk is erased.

Nodes must be available, manageable, or active with --allow active. A node that becomes active later is never updated.
A parent needs --allow active too if child nodes in use would lose power.
An available node is taken out for its update, and is available again afterwards without another cleaning.
The update is a job (see "ferrite job"). Ctrl-C keeps it from starting more nodes and does not interrupt a flash.` + consent.Help,
		Example: "  ferrite node firmware update r07n09 --component bmc --url http://images.example/bmc-7.10.bin\n" +
			"  ferrite node firmware update --select 'model=C100 firmware.bios<2.10' --wave-size 5 \\\n" +
			"    --component bios --version 2.10 --url http://images.example/bios-2.10.bin",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			update := hardware.Update{"disable_ramdisk": withoutRamdisk}
			for _, name := range []string{"component", "url", "checksum", "source", "version"} {
				if f := c.Flags().Lookup(name); f.Changed {
					update[name] = f.Value.String()
				}
			}
			if c.Flags().Changed("redfish-targets") {
				update["targets"] = append([]string{}, targets...)
			}
			if c.Flags().Changed("shut-down-first") {
				update[node.ShutDownFirstKey] = shutDownFirst
			}
			if parameters != "" {
				var object map[string]any
				if json.Unmarshal([]byte(parameters), &object) != nil {
					return cmdutil.Usagef(`--parameters is %.80q: wanted a JSON object like {"ForceUpdate":true}`, parameters)
				}
				update["parameters"] = object
			}
			if mixedModels {
				update["allow_mixed_models"] = true
			}
			if update["component"] == nil || update["url"] == nil {
				return cmdutil.Usagef("an update needs --component and --url")
			}
			if err := update.Check(); err != nil {
				return cmdutil.Usage(err)
			}
			return m.RunUpdate(c, api, args, update)
		}),
	}
	f := c.Flags()
	f.String("component", "", `bios, bmc, nic:ID or another name that "ferrite node firmware" lists`)
	f.String("url", "", "address of the firmware image")
	f.String("version", "", "version that the image holds: nodes that have it are skipped, and the others must report it afterwards")
	batch.AllowMixedModels(c, &mixedModels, "the image suits all these nodes, although their vendors, models or boards differ")
	f.String("checksum", "", "hexadecimal checksum of the image, which is verified before the flash")
	f.String("source", "", "http: the BMC fetches the URL; local: it fetches a copy from the conductor; upload: the conductor sends it, as it does anyway where the BMC needs that")
	f.StringSliceVar(&targets, "redfish-targets", nil, `Redfish paths to apply the image to, in place of the component's; "" lets the BMC choose`)
	f.StringVar(&parameters, "parameters", "", `JSON object that is added to the BMC's request, like {"ForceUpdate":true}`)
	f.BoolVar(&shutDownFirst, "shut-down-first", false, "shut the machine down before the image is sent, and start it afterwards; the default for the BIOS of an OpenBMC")
	f.BoolVar(&withoutRamdisk, "disable-ramdisk", false, "do not boot the agent on available and manageable nodes; some devices take firmware only while a system runs")
	m.BindUpdate(c)
	return c
}
