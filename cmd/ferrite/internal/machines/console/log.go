// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/console/stream"
	"ferrite/internal/sched/ctxtime"
)

const (
	maxReplayPause = 2 * time.Second
	listedConsoles = 50_000
	// resetTerminal undoes what a machine may have left: scroll region, colours, character set, hidden cursor, mouse and paste modes.
	resetTerminal = "\x1b7\x1b[r\x1b8\x1b[0m\x1b(B\x0f\x1b[?7;25h\x1b[?1000;1002;1003;2004l\r\n"
)

func (o *consoleCommand) start() time.Time {
	if o.since == 0 {
		return time.Unix(0, 0)
	}
	return time.Now().Add(-o.since)
}

func (o *consoleCommand) recording(ctx context.Context, name string) ([]stream.Record, error) {
	records, err := o.api.ConsoleLog(ctx, name, o.start(), o.raw)
	if err == nil && len(records) == 0 && o.since == 0 {
		err = fmt.Errorf("nothing is recorded of %s: a console is recorded while it is enabled (--enable)", name)
	}
	return records, err
}

func (o *consoleCommand) printLog(c *cobra.Command, args []string) error {
	records, err := o.recording(c.Context(), args[0])
	switch out := c.OutOrStdout(); {
	case err != nil:
	case o.export != "":
		_, err = out.Write(stream.Cast(args[0], records))
	case o.raw:
		_, err = out.Write(stream.Raw(records))
	default:
		_, err = out.Write(stream.Text(records))
	}
	return err
}

func (o *consoleCommand) replay(c *cobra.Command, args []string) error {
	records, err := o.recording(c.Context(), args[0])
	out := c.OutOrStdout()
	if err == nil && ui.IsTerminal(out) {
		defer fmt.Fprint(out, resetTerminal)
	}
	for i := 0; i < len(records) && err == nil; i++ {
		r := records[i]
		if !ctxtime.Sleep(c.Context(), time.Duration(float64(min(r.Time.Sub(records[max(i-1, 0)].Time), maxReplayPause))/o.speed)) {
			return nil
		}
		if r.Marker != "" && !o.raw {
			r.Data = stream.MarkerLine(r.Marker)
		}
		_, err = out.Write(r.Data)
	}
	return err
}

// listing returns the selected consoles by name, and warns of what it lacks.
func (o *consoleCommand) listing(c *cobra.Command, args []string, q stream.Query) (stream.Listing, error) {
	text, err := o.selection(args)
	if err != nil {
		return stream.Listing{}, err
	}
	q.Limit = listedConsoles
	list, err := o.api.Consoles(c.Context(), text, q)
	if len(list.Missing) > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "ferrite: this is incomplete: no answer from conductor %s\n", ui.Plain(strings.Join(list.Missing, ", ")))
	}
	if list.Total > len(list.Consoles) {
		fmt.Fprintf(c.ErrOrStderr(), "ferrite: this covers %d of %d consoles\n", len(list.Consoles), list.Total)
	} else if err == nil && len(args) > 0 && o.selector == "" {
		warnOfUnlisted(c.ErrOrStderr(), args, list.Consoles)
	}
	slices.SortFunc(list.Consoles, func(a, b stream.Summary) int { return cmp.Compare(a.Name, b.Name) })
	return list, err
}

// warnOfUnlisted keeps a mistyped name or a disabled console from looking like a machine without matches.
func warnOfUnlisted(notes io.Writer, args []string, consoles []stream.Summary) {
	listed := map[string]bool{}
	for _, s := range consoles {
		listed[s.Name], listed[s.UUID] = true, true
	}
	names, _ := batch.TargetsOrPatterns(args) // selection has checked them
	names = slices.DeleteFunc(names, func(name string) bool { return listed[name] || strings.ContainsAny(name, "*?=") })
	if len(names) > 0 {
		fmt.Fprintf(notes, "ferrite: no such node, or its console is not enabled: %s\n", ui.Plain(batch.SelectorOf(names)))
	}
}

func (o *consoleCommand) list(c *cobra.Command, args []string) error {
	list, err := o.listing(c, args, stream.Query{})
	switch {
	case err != nil:
		return err
	case o.Output != "table":
		return ui.Print(c.OutOrStdout(), list, o.Output)
	case list.Total == 0 && (len(args) > 0 || o.selector != ""):
		_, err = fmt.Fprintln(c.OutOrStdout(), "No selected node has an enabled console.")
		return err
	case list.Total == 0:
		_, err = fmt.Fprintln(c.OutOrStdout(), `No console is enabled. "ferrite console NODE" enables and opens one.`)
		return err
	}
	w := ui.NewTable("Node", "Line", "Conductor", "Viewers", "Last output (UTC)")
	for _, s := range ui.ByName(list.Consoles, func(s stream.Summary) string { return s.Name }) {
		last := "-"
		if !s.LastOutput.IsZero() {
			last = s.LastOutput.UTC().Format(time.DateTime)
		}
		w.Add(ui.Plain(cmp.Or(s.Name, s.UUID)), s.State, ui.Plain(s.Conductor), s.Viewers, last)
	}
	return w.Print(c.OutOrStdout())
}

func (o *consoleCommand) search(c *cobra.Command, args []string) error {
	list, err := o.listing(c, args, stream.Query{Grep: o.grep, Since: o.start()})
	if err != nil {
		return err
	}
	list.Consoles = slices.DeleteFunc(list.Consoles, func(s stream.Summary) bool { return s.MatchCount == 0 })
	if o.Output == "table" {
		printMatches(c.OutOrStdout(), c.ErrOrStderr(), list.Consoles)
	} else {
		err = ui.Print(c.OutOrStdout(), list, o.Output)
	}
	if list.Matched == 0 {
		err = errors.Join(err, fmt.Errorf("no recorded line matches (enabled consoles in the selection: %d)", list.Total))
	}
	return err
}

func printMatches(out, notes io.Writer, consoles []stream.Summary) {
	colour := ui.PaletteFor(out)
	for _, s := range consoles {
		name := ui.Plain(cmp.Or(s.Name, s.UUID))
		if more := s.MatchCount - len(s.Matches); more > 0 {
			fmt.Fprintf(notes, "ferrite: %s has %d older matches: see --log\n", name, more)
		}
		for _, m := range s.Matches {
			fmt.Fprintln(out, colour.Paint(ui.Cyan, name), colour.Paint(ui.Dim, m.Time.UTC().Format(time.RFC3339)), ui.Plain(m.Text))
		}
	}
}
