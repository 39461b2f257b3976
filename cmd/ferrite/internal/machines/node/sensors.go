// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

func newSensors(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, ReadsBMCs: true}
	var kind string
	var alarms bool
	c := &cobra.Command{
		Use: "sensors TARGETS...", Short: "Read temperatures, fans, power supplies ... of nodes now",
		Long: `Read all sensors of the nodes from their BMCs. It takes a second or two for each node; power readings go first.

A sensor has a value with a unit, or states. json and yaml include the thresholds.`,
		Example: "  ferrite node sensors r07n09\n" +
			"  ferrite node sensors 'r07n[01-20]' --type temperature --alarms\n" +
			"  ferrite node sensors r07n09 --alarms -o json",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			}
			var checked, shown atomic.Int64
			err = m.Read(c, "sensors", names, []string{"Sensor", "Type", "Value", "Status"}, func(ctx context.Context, name string) ([]batch.Row, []string, error) {
				all, err := api.ToldSensors(ctx, name)
				var out []batch.Row
				for _, s := range all.All {
					if kind != "" && !strings.HasPrefix(strings.ToLower(s.Type), strings.ToLower(kind)) {
						continue
					}
					checked.Add(1)
					if alarms && !alarming(s) {
						continue
					}
					shown.Add(1)
					label := s.ID
					if !strings.Contains(s.ID, s.Name) { // Redfish ids are only numbers
						label = s.Name + " (" + s.ID + ")"
					}
					out = append(out, batch.Row{Value: s, Cells: []string{label, s.Type, sensorValue(s), sensorStatus(s)}})
				}
				return out, all.Missing, cmdutil.Explain(err, a)
			})
			if alarms && err == nil && shown.Load() == 0 {
				fmt.Fprintf(c.ErrOrStderr(), "No alarm was found in %s.\n", prose.Count(int(checked.Load()), "sensor"))
			}
			return err
		}),
	}
	c.Flags().StringVar(&kind, "type", "", "only sensors of types with this prefix, like temperature, fan, voltage, \"power supply\"")
	c.Flags().BoolVar(&alarms, "alarms", false, "only sensors that make sensor_health a warning or critical: beyond a threshold, or reporting a fault")
	m.BindRead(c)
	return c
}

func alarming(s client.Sensor) bool { return s.Health() != "" && s.Health() != node.HealthOK }

// sensorStatus is the BMC's word for a sensor, or its health if only its states show a fault.
func sensorStatus(s client.Sensor) string {
	if status := orEmpty(s.Status); !alarming(s) || status != "" && status != "ok" {
		return status
	}
	return s.Health()
}

// sensorValue is a number with its unit, or the sensor's discrete states, or both.
func sensorValue(s client.Sensor) string {
	switch {
	case s.Value != nil:
		return strings.Join(append([]string{fmt.Sprintf("%.10g %s", *s.Value, orEmpty(s.Unit))}, s.States...), ", ")
	case !s.Readable && s.Reason != nil:
		return "no reading: " + *s.Reason
	case !s.Readable:
		return "no reading"
	default:
		return strings.Join(s.States, ", ")
	}
}

func orEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

func newEvents(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, ReadsBMCs: true}
	limit, erase := 0, false
	c := &cobra.Command{
		Use: "events TARGETS...", Aliases: []string{"sel"}, Short: "Show or empty the event logs (SEL) of nodes",
		Long: `Show or erase the event logs of the nodes' BMCs (IPMI's System Event Log, or its like over Redfish). For Ferrite's own record of a node, use
"ferrite node timeline" or "baremetal node history list".

--clear erases the log, and starts over if an event arrives meanwhile. After a lost answer it fails instead of sending again.` + batch.PaceHelp,
		Example: "  ferrite node events r07n09 --limit 20\n" +
			"  ferrite node sel 'r07n[01-20]' -o json\n" +
			"  ferrite node events 'r07n[01-20]' --clear",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			names, err := m.Nodes(c, args)
			switch {
			case err != nil:
				return err
			case erase && limit != 0:
				return cmdutil.Usagef("--limit does not go with --clear, which erases all events")
			case limit < 0:
				return cmdutil.Usagef("--limit is %d: wanted 1 or more", limit)
			case !erase && m.Paces():
				return cmdutil.Usagef("--wave-size, --before, --after, --max-failures and --dry-run go with --clear only")
			case erase:
				m.Question, m.OnlyIfTyped = fmt.Sprintf("Erase the BMC's event log of %s: %s?", prose.Count(len(names), "node"), ui.Plain(hostrange.Fold(names))), true
				return m.Run(c, "clear events", names, func(ctx context.Context, name string) (string, error) {
					return "events cleared", cmdutil.Explain(api.ClearEvents(ctx, name), a)
				})
			}
			return m.Read(c, "events", names, []string{"ID", "Time", "Sensor", "Event", "Data"}, func(ctx context.Context, name string) ([]batch.Row, []string, error) {
				all, err := api.ToldEvents(ctx, name, limit)
				var out []batch.Row
				for _, e := range all.All {
					out = append(out, batch.Row{Value: e, Cells: []string{cmp.Or(e.EntryID, fmt.Sprint(e.ID)), eventTime(e), orEmpty(e.Sensor), eventText(e), e.Data}})
				}
				return out, all.Missing, cmdutil.Explain(err, a)
			})
		}),
	}
	c.Flags().IntVar(&limit, "limit", 0, "number of newest events for each node; 0 = up to 1000")
	c.Flags().BoolVar(&erase, "clear", false, "erase them")
	c.Flags().BoolVar(&m.Yes, "yes", false, "with --clear: do not ask")
	m.BindPace(c)
	m.BindRead(c)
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
		return fmt.Sprintf("vendor-specific, type 0x%02x", e.Record)
	}
	what := cmp.Or(orEmpty(e.Text), orEmpty(e.Type), "unknown")
	if !e.Asserted {
		what += " (over)"
	} else if e.Severity != "" && e.Severity != node.HealthOK {
		what += " (" + e.Severity + ")"
	}
	return what
}
