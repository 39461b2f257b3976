// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/node/enroll/export"
)

const erasuresLong = `List the records of erasures, oldest first, also those of deleted nodes. The table and csv have a row for each disk, and
json and yaml an item for each erasure.

TARGETS are former or present names, UUIDs, or the serial numbers of machines or disks. The command fails if one of them has
no record. --select knows a deleted node by its name and owner.

Only the result "erased" says that the data is gone, except on spared disks. A method is shown only if the agent has reported
one, which the stock agent does not. STEPS.md explains the results.`

type erasuresCommand struct {
	api      *cmdutil.API
	selector string
	age      time.Duration
	output   string
}

func newErasures(a *cmdutil.API) *cobra.Command {
	e := &erasuresCommand{api: a}
	c := &cobra.Command{
		Use: "erasures [TARGETS...]", Short: "Show which disks were erased, when, and for whom", Long: erasuresLong, RunE: a.Run(e.run),
		Example: "  ferrite node erasures r07n09\n" +
			"  ferrite node erasures 'r07n[01-20]' -o csv > erasures.csv\n" +
			"  ferrite node erasures --since 30d -o json",
	}
	batch.BindSelector(c, &e.selector)
	c.Flags().Var((*cmdutil.Age)(&e.age), "since", "only erasures newer than this, like 90m or 30d")
	cmdutil.OutputFlag(c, &e.output, "table", "json", "yaml", "csv")
	return c
}

func (e *erasuresCommand) run(c *cobra.Command, api *client.Client, args []string) (err error) {
	q := client.ErasureQuery{Selector: e.selector}
	var targets []string
	if len(args) > 0 {
		if targets, err = batch.Targets(args); err != nil {
			return err
		}
		q.Targets = hostrange.Fold(targets)
	}
	if batch.Selects(c) {
		if err := batch.CheckSelector(e.selector); err != nil {
			return err
		}
	}
	if e.age != 0 {
		q.Since = time.Now().Add(-e.age.Abs())
	}

	all, err := readErasures(c, api, q)
	if err != nil {
		return cmdutil.Explain(err, e.api)
	}
	switch out := c.OutOrStdout(); {
	case e.output == "csv":
		err = writeErasureSheet(out, all)
	case e.output != "table":
		err = ui.Print(out, all, e.output)
	case len(all) > 0:
		err = printErasures(out, all)
	case len(targets) == 0:
		fmt.Fprintln(c.ErrOrStderr(), "No erasure was found.")
	}
	return cmp.Or(err, checkRecorded(targets, all))
}

func readErasures(c *cobra.Command, api *client.Client, q client.ErasureQuery) ([]*client.Erasure, error) {
	step, finish := ui.Progress(c.ErrOrStderr(), "erasures")
	defer finish()

	all := []*client.Erasure{}
	for e, err := range api.Erasures(c.Context(), q) {
		if err != nil {
			return nil, err
		}
		all = append(all, e)
		step(len(all), 0)
	}
	slices.SortStableFunc(all, func(a, b *client.Erasure) int { return a.FinishedAt.Compare(b.FinishedAt) })
	return all, nil
}

// checkRecorded fails for the targets without a record, which a long list would hide.
func checkRecorded(targets []string, all []*client.Erasure) error {
	found := map[string]bool{}
	for _, e := range all {
		for _, text := range []string{e.NodeUUID, e.NodeName, e.CurrentName, e.Serial} {
			found[strings.ToLower(text)] = true
		}
		for _, disk := range e.Disks {
			found[strings.ToLower(disk.Serial)] = true
		}
	}
	lacking := slices.DeleteFunc(targets, func(target string) bool { return found[strings.ToLower(target)] })
	if len(lacking) == 0 {
		return nil
	}
	return errcode.Mark(errcode.NoMatch, fmt.Errorf("no erasure was found for %s", ui.Plain(hostrange.Shorten(hostrange.Fold(lacking), 500))))
}

// diskRows gives an erasure without known disks a row too.
func diskRows(e *client.Erasure) []client.ErasureDisk {
	if len(e.Disks) == 0 {
		return []client.ErasureDisk{{}}
	}
	return e.Disks
}

func printErasures(out io.Writer, all []*client.Erasure) error {
	holders, reused := map[string]string{}, map[string]bool{}
	for _, e := range all {
		holders[e.NodeName] = cmp.Or(holders[e.NodeName], e.NodeUUID)
		reused[e.NodeName] = reused[e.NodeName] || holders[e.NodeName] != e.NodeUUID
	}

	table := ui.NewTable("Time (UTC)", "Node", "Machine", "Result", "By", "Lessee", "Instance", "Disk", "Disk's result")
	for _, e := range all {
		name := cmp.Or(e.NodeName, e.NodeUUID)
		if e.NodeName != "" && reused[e.NodeName] {
			name = fmt.Sprintf("%s (%.8s)", name, e.NodeUUID)
		}
		for _, disk := range diskRows(e) {
			if disk.Method != "" {
				disk.Result += ": " + disk.Method
			}
			var row []any
			for _, text := range []string{
				e.FinishedAt.UTC().Format(time.DateTime), name, e.Serial, e.Result, e.User, e.Former.Lessee,
				cmp.Or(e.Former.InstanceName, e.Former.InstanceUUID), cmp.Or(disk.Serial, disk.WWN, disk.Device), disk.Result,
			} {
				row = append(row, ui.Plain(cmp.Or(text, "-")))
			}
			table.Add(row...)
		}
	}
	return table.Print(out)
}

var erasureHeadings = strings.Fields(`finished_at started_at node_name node_uuid serial result operation user owner lessee instance_name
	instance_uuid disk_serial disk_wwn disk_device disk_model disk_bytes disk_result disk_method steps error request_id uuid`)

func writeErasureSheet(out io.Writer, all []*client.Erasure) error {
	sheet := csv.NewWriter(out)
	_ = sheet.Write(erasureHeadings) // Error reports it
	for _, e := range all {
		var steps []string
		for _, st := range e.Steps {
			steps = append(steps, st.Name+": "+st.Result)
		}
		for _, disk := range diskRows(e) {
			size := ""
			if disk.Bytes != 0 {
				size = strconv.FormatInt(disk.Bytes, 10)
			}
			row := []string{
				e.FinishedAt.UTC().Format(time.RFC3339), e.StartedAt.UTC().Format(time.RFC3339), e.NodeName, e.NodeUUID, e.Serial, e.Result,
				e.Operation, e.User, e.Owner, e.Former.Lessee, e.Former.InstanceName, e.Former.InstanceUUID,
				disk.Serial, disk.WWN, disk.Device, disk.Model, size, disk.Result, cmp.Or(disk.Method, "not reported"),
				strings.Join(steps, ", "), e.Error, e.RequestID, e.UUID,
			}
			for i, text := range row {
				row[i] = export.Cell(text)
			}
			_ = sheet.Write(row)
		}
	}
	sheet.Flush()
	return sheet.Error()
}
