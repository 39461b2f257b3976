// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

const refreshUsage = "first read model, serial number and firmware from the BMC again; the machine is not touched"

func newInventory(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	var refresh bool
	c := &cobra.Command{
		Use: "inventory TARGETS...", Short: "Show the hardware of nodes",
		Long: `Show a node's model, serial number, CPUs, memory, disks, network cards, accelerators and firmware.

The BMC reports model, serial number and firmware when a node is first managed. The rest comes from an inspection.
For one line for each node, use "ferrite node list --fields name,model,serial".` + severalHelp,
		Example: "  ferrite node inventory r07n09\n  ferrite node inventory 'r07n[01-20]' --refresh -o json",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			}
			read := func(ctx context.Context, name string) (h client.Hardware, missing []string, err error) {
				if refresh {
					err = api.RefreshHardware(ctx, name)
				}
				if err == nil {
					h, err = api.Hardware(ctx, name)
				}
				return h, h.Missing, err
			}
			if !batch.NamesOne(c, args) {
				return batch.ReadDocuments(m, c, "inventory", names, read, printHardware)
			}
			stop := ui.SayWaiting(c.ErrOrStderr(), ui.QuietWait, "the inventory")
			h, _, err := read(c.Context(), args[0])
			if stop(); err != nil {
				return cmdutil.Explain(err, a)
			} else if m.Output != "table" {
				return ui.Print(c.OutOrStdout(), h, m.Output)
			}
			n, err := api.GetNode(c.Context(), args[0])
			usesIPMI := err == nil && n.Driver == "ipmi"
			defer adviseOnGaps(c.ErrOrStderr(), ui.Plain(args[0]), h, usesIPMI)
			return printHardware(c.OutOrStdout(), h)
		}),
	}
	c.Flags().BoolVar(&refresh, "refresh", false, refreshUsage)
	m.BindRead(c)
	return c
}

func printHardware(out io.Writer, h client.Hardware) error {
	machine := ui.NewTable()
	addKnown(machine, "Vendor", h.Vendor)
	addKnown(machine, "Model", h.Model)
	addKnown(machine, "Serial", h.Serial)
	if h.BoardID != "" {
		addKnown(machine, "Board", h.BoardID)
	}
	addKnown(machine, "CPUs", strings.TrimSpace(strings.Join([]string{amount("%.0f threads", float64(h.CPUs)), h.CPUModel, h.Architecture}, "  ")))
	addKnown(machine, "Memory", amount("%.5g GiB", float64(h.MemoryMB)/1024))
	if !h.InspectedAt.IsZero() {
		addKnown(machine, "Inspected", h.InspectedAt.UTC().Format(time.RFC3339))
	}
	disks := ui.NewTable("Disk", "Size", "Type", "Model", "Serial", "Transport")
	for _, d := range h.Disks {
		addKnown(disks, d.Name, amount("%.0f GiB", float64(d.Size)/(1<<30)), d.Type, d.Model, d.Serial, d.Transport)
	}
	nics := ui.NewTable("Network card", "MAC", "Speed", "Switch", "Port")
	for _, n := range h.NICs {
		addKnown(nics, n.Name, n.MAC, amount("%g Gb/s", float64(n.SpeedMbps)/1000), n.Switch, n.SwitchPort)
	}
	accelerators := ui.NewTable("Accelerator", "PCI ID", "Address")
	for _, x := range h.Accelerators {
		addKnown(accelerators, acceleratorName(x), x.PCIID, x.PCIAddress)
	}
	addExtent(machine, h, "Disks", "disks", len(h.Disks))
	addExtent(machine, h, "Network cards", "nics", len(h.NICs))
	addExtent(machine, h, "Accelerators", "accelerators", len(h.Accelerators))
	firmware := firmwareTable(h)
	err := machine.Print(out)
	for _, t := range []ui.Table{disks, nics, accelerators, firmware} {
		if err == nil && t.Length() > 0 {
			fmt.Fprintln(out)
			err = t.Print(out)
		}
	}
	return err
}

// addExtent says what a list's table cannot: that it is empty, or may lack something.
func addExtent(t ui.Table, h client.Hardware, title, list string, count int) {
	switch unknown := slices.Contains(h.Unknown, list); {
	case count == 0 && unknown:
		addKnown(t, title, "unknown")
	case count == 0:
		addKnown(t, title, "none")
	case unknown:
		addKnown(t, title, fmt.Sprint(count, " or more"))
	}
}

func firmwareTable(h client.Hardware) ui.Table {
	if h.FirmwareReadAt.IsZero() {
		t := ui.NewTable("Firmware", "Version")
		for _, f := range h.Firmware {
			addKnown(t, componentLabel(f.Component, f.Device), f.Version)
		}
		return t
	}
	t := ui.NewTable("Firmware", "Version", "Name", "Notes")
	for _, c := range h.Components {
		var notes []string
		if c.Pending != "" {
			notes = append(notes, c.Pending+" is pending")
		}
		if c.Stale {
			notes = append(notes, "not in the last reading")
		}
		if c.ReadOnly {
			notes = append(notes, "cannot be updated")
		}
		addKnown(t, c.Name, cmp.Or(c.Version, "unknown"), c.Label, strings.Join(notes, ", "))
	}
	return t
}

// addKnown adds a row of texts from a machine, with a dash for each unknown one.
func addKnown(t ui.Table, cells ...string) {
	row := make([]any, len(cells))
	for i, cell := range cells {
		row[i] = cmp.Or(ui.Plain(cell), "-")
	}
	t.Add(row...)
}

// amount formats a number, unless it is unknown.
func amount(format string, x float64) string {
	if x == 0 {
		return ""
	}
	return fmt.Sprintf(format, x)
}

func acceleratorName(x client.Accelerator) string {
	if x.Model+x.PCIID == "" {
		x.Model = "(unknown model)"
	}
	return strings.TrimSpace(x.Vendor + " " + x.Model)
}

func componentLabel(component, device string) string {
	if device == "" {
		return component
	}
	return component + " (" + device + ")"
}

func adviseOnGaps(w io.Writer, name string, h client.Hardware, usesIPMI bool) {
	for _, why := range h.Missing {
		fmt.Fprintf(w, "Incomplete: %s\n", ui.Plain(why))
	}
	switch lacksFirmware := slices.Contains(h.Unknown, "components"); {
	case h.ReadAt.IsZero() && h.Model+h.Serial != "": // an inspection has found them
		fmt.Fprintln(w, "The BMC's own report is still missing, and may list more firmware. Add --refresh to ask for it.")
	case h.ReadAt.IsZero():
		fmt.Fprintln(w, "The BMC has not reported the model and the serial number yet. Add --refresh to ask it.")
	case lacksFirmware && usesIPMI:
		fmt.Fprintln(w, "The machine may have more firmware than IPMI can report. To list all of it, the node needs the driver redfish.")
	case lacksFirmware:
		fmt.Fprintln(w, "The machine may have more firmware than is listed. To list all of it, add --refresh while the machine is on.")
	}
	if h.InspectedAt.IsZero() {
		fmt.Fprintf(w, "To see disks and network cards, inspect the node while it is manageable: ferrite node inspect %s\n", name)
	}
}
