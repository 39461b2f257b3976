// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

func newNodeSensors(a *apiFlags) *cobra.Command {
	m := &many{}
	var kind string
	var alarms bool
	c := &cobra.Command{
		Use: "sensors TARGETS...", Short: "Read temperatures, fans, power supplies ... of nodes now",
		Long: `Read all sensors of the nodes from their BMCs. It takes a second or two for each node; power readings go first.

A sensor has a value with a unit, or states. json and yaml include the thresholds.`,
		Example: "  ferrite node sensors r07n09\n" +
			"  ferrite node sensors 'r07n[01-20]' --type temperature --alarms\n" +
			"  ferrite node sensors r07n09 --alarms -o json",
		RunE: func(c *cobra.Command, args []string) error {
			names, api, err := m.whom(args, a)
			if err != nil {
				return err
			}
			return m.look(c, "sensors", names, []string{"Sensor", "Type", "Value", "Status"}, func(ctx context.Context, name string) ([]seen, []string, error) {
				all, err := api.ToldSensors(ctx, name)
				var out []seen
				for _, s := range all.All {
					if kind != "" && !strings.HasPrefix(strings.ToLower(s.Type), strings.ToLower(kind)) || alarms && !alarming(s) {
						continue
					}
					label := s.ID
					if !strings.Contains(s.ID, s.Name) { // Redfish ids are only numbers
						label = s.Name + " (" + s.ID + ")"
					}
					out = append(out, seen{s, []string{label, s.Type, sensorValue(s), sensorStatus(s)}})
				}
				return out, all.Missing, explain(err, a)
			})
		},
	}
	c.Flags().StringVar(&kind, "type", "", "only sensors of types with this prefix, like temperature, fan, voltage, \"power supply\"")
	c.Flags().BoolVar(&alarms, "alarms", false, "only sensors that make sensor_health a warning or critical: beyond a threshold, or reporting a fault")
	m.lookFlags(c)
	return c
}

func alarming(s client.Sensor) bool { return s.Health() != "" && s.Health() != node.HealthOK }

// sensorStatus is the BMC's word for a sensor, or its health if only its states show a fault.
func sensorStatus(s client.Sensor) string {
	if status := said(s.Status); !alarming(s) || status != "" && status != "ok" {
		return status
	}
	return s.Health()
}

// sensorValue is a number with its unit, or the sensor's discrete states, or both.
func sensorValue(s client.Sensor) string {
	switch {
	case s.Value != nil:
		return strings.Join(append([]string{fmt.Sprintf("%.10g %s", *s.Value, said(s.Unit))}, s.States...), ", ")
	case !s.Readable && s.Reason != nil:
		return "no reading: " + *s.Reason
	case !s.Readable:
		return "no reading"
	default:
		return strings.Join(s.States, ", ")
	}
}

func said(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

func newNodeEvents(a *apiFlags) *cobra.Command {
	m := &many{}
	limit, erase := 0, false
	c := &cobra.Command{
		Use: "events TARGETS...", Aliases: []string{"sel"}, Short: "Show or empty the event logs (SEL) of nodes",
		Long: `Show or erase the event logs of the nodes' BMCs (IPMI's System Event Log). For Ferrite's own record of a node, use
"ferrite node timeline" or "baremetal node history list".

--clear erases the log, and starts over if an event arrives meanwhile. After a lost answer it fails instead of sending again.`,
		Example: "  ferrite node events r07n09 --limit 20\n" +
			"  ferrite node sel 'r07n[01-20]' -o json\n" +
			"  ferrite node events 'r07n[01-20]' --clear",
		RunE: func(c *cobra.Command, args []string) error {
			names, api, err := m.whom(args, a)
			switch {
			case err != nil:
				return err
			case erase && limit != 0:
				return usageError{errors.New("--limit does not go with --clear, which erases all events")}
			case limit < 0:
				return usageError{fmt.Errorf("--limit is %d: wanted 1 or more", limit)}
			case erase:
				return m.run(c, "clear events", names, func(ctx context.Context, name string) (string, error) {
					return "events cleared", explain(api.ClearEvents(ctx, name), a)
				})
			}
			return m.look(c, "events", names, []string{"ID", "Time", "Sensor", "Event", "Data"}, func(ctx context.Context, name string) ([]seen, []string, error) {
				all, err := api.ToldEvents(ctx, name, limit)
				var out []seen
				for _, e := range all.All {
					out = append(out, seen{e, []string{fmt.Sprint(e.ID), eventTime(e), said(e.Sensor), eventText(e), e.Data}})
				}
				return out, all.Missing, explain(err, a)
			})
		},
	}
	c.Flags().IntVar(&limit, "limit", 0, "number of newest events for each node; 0 = up to 1000")
	c.Flags().BoolVar(&erase, "clear", false, "erase them")
	c.Flags().BoolVar(&m.yes, "yes", false, fmt.Sprintf("with --clear: do not ask before more than %d nodes are changed", manyNodes))
	m.lookFlags(c)
	return c
}

func eventTime(e client.Event) string {
	if e.Time == nil {
		return "unknown"
	}
	return e.Time.UTC().Format(time.RFC3339)
}

// eventText is what happened, as far as the specification names it.
func eventText(e client.Event) string {
	if e.Record >= 0xc0 {
		return fmt.Sprintf("the maker's own, type 0x%02x", e.Record)
	}
	what := cmp.Or(said(e.Text), said(e.Type), "unknown")
	if !e.Asserted {
		what += " (over)"
	}
	return what
}

// seen is one item read from a node, as a machine-readable value and as table cells.
type seen struct {
	object any
	cells  []string
}

// lookFlags adds the flags of commands that query BMCs.
func (m *many) lookFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVarP(&m.output, "output", "o", "table", "table, json or yaml")
	f.DurationVar(&m.timeout, "timeout", 2*time.Minute, "longest time for each node, 0 = no limit")
	f.IntVar(&m.fanout, "fanout", 16, "how many nodes at once")
}

// whom expands the targets and opens the API.
func (m *many) whom(args []string, a *apiFlags) ([]string, *client.Client, error) {
	if err := m.check(); err != nil {
		return nil, nil, err
	}
	names, err := targets(args)
	if err != nil {
		return nil, nil, err
	}
	api, err := a.client()
	return names, api, err
}

// look reads from every node and prints the results in the order in which the nodes were named. It reports unreadable items and failed
// nodes on standard error.
func (m *many) look(c *cobra.Command, what string, names, columns []string, read func(ctx context.Context, name string) ([]seen, []string, error)) error {
	step, finish := nodeProgress(c, what, len(names))
	all, missing := make([][]seen, len(names)), make([][]string, len(names))
	errs := make([]error, len(names))
	jobs := make(chan int)
	var wg sync.WaitGroup
	for range min(m.fanout, len(names)) {
		wg.Go(func() {
			for i := range jobs {
				_, errs[i] = m.one(c.Context(), names[i], func(ctx context.Context, name string) (_ string, err error) {
					all[i], missing[i], err = read(ctx, name)
					return "", err
				})
				step()
			}
		})
	}
	for i := range names {
		jobs <- i
	}
	close(jobs)
	wg.Wait()
	finish()
	if len(names) > 1 || errs[0] == nil {
		if err := m.show(c, names, columns, all); err != nil {
			return err
		}
	}
	for i, name := range names {
		for _, what := range missing[i] {
			_, _ = fmt.Fprintf(c.ErrOrStderr(), "%s: missing: %s\n", plain(name), plain(what))
		}
	}
	failed, reasons, whole := 0, map[string][]string{}, map[string]string{}
	for i, err := range errs {
		if err != nil {
			failed++
			reason := nodeReason(err, names[i])
			reasons[reason], whole[reason] = append(reasons[reason], names[i]), wholeReason(err, names[i])
		}
	}
	nameLone(reasons, whole)
	if failed == 0 {
		return nil
	}
	if len(names) == 1 {
		return fmt.Errorf("%s of %s: %w", what, plain(names[0]), errs[0])
	}
	told := make([]string, 0, len(reasons))
	for reason, who := range reasons {
		told = append(told, fmt.Sprintf("%s: %s", hostrange.Fold(who), reason))
	}
	slices.Sort(told)
	return fmt.Errorf("%s failed for %d of %d nodes: %s", what, failed, len(names), strings.Join(told, "; "))
}

// show prints rows; a table of one node does not repeat its name.
func (m *many) show(c *cobra.Command, names, columns []string, all [][]seen) error {
	if m.output != "table" {
		w := newSeries(c.OutOrStdout(), m.output)
		for i, rows := range all {
			for _, r := range rows {
				o := map[string]any{}
				b, err := json.Marshal(r.object)
				if err == nil {
					err = json.Unmarshal(b, &o)
				}
				if err != nil {
					return err
				}
				o["node"] = names[i]
				if err := w.add(o); err != nil {
					return err
				}
			}
		}
		return w.end()
	}
	w := plainTable()
	h := table.Row{}
	if len(names) > 1 {
		h = append(h, "Node")
	}
	for _, s := range columns {
		h = append(h, s)
	}
	w.AppendHeader(h)
	for i, rows := range all {
		for _, r := range rows {
			row := table.Row{}
			if len(names) > 1 {
				row = append(row, plain(names[i]))
			}
			for _, s := range r.cells {
				row = append(row, plain(s))
			}
			w.AppendRow(row)
		}
	}
	_, err := fmt.Fprintln(c.OutOrStdout(), w.Render())
	return err
}
