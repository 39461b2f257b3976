// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// watch polls until Ctrl-C or until the watched object is gone. It retries an unreachable API, except on the first poll.
func watch(c *cobra.Command, a *cmdutil.API, every time.Duration, poll func(live, first bool) error) error {
	return cmdutil.Watch(c, every, func(live, first bool) error {
		err := poll(live, first)
		if err == nil || first || client.Status(err) == 404 || c.Context().Err() != nil {
			return cmdutil.Explain(err, a)
		}
		fmt.Fprintln(c.ErrOrStderr(), "the API does not answer, trying again:", ui.Plain(err.Error()))
		return nil
	})
}

// redraw clears a terminal and writes as many lines as fit; hint says what to do about the rest.
func redraw(out io.Writer, every time.Duration, body, hint string) error {
	width, height := ui.TerminalSize(out)
	lines := strings.Split(strings.TrimRight(body, "\n"), "\n")
	more := ""
	if most := height - 3; len(lines) > most {
		more = fmt.Sprintf("... and %d lines more: %s", len(lines)-most, hint)
		lines = lines[:most]
	}
	for i, s := range lines {
		lines[i] = ui.Cut(s, width-1)
	}
	_, err := fmt.Fprintf(out, "\x1b[H\x1b[2J%s  every %s, Ctrl-C ends\n%s\n%s", time.Now().Format("15:04:05"), every, strings.Join(lines, "\n"), ui.Cut(more, width-1))
	return err
}

// watchNode redraws a node periodically; off a terminal it prints it and then each field that changes.
func watchNode(c *cobra.Command, a *cmdutil.API, api *client.Client, ident string, every time.Duration, all bool) error {
	out := c.OutOrStdout()
	var was item
	return watch(c, a, every, func(live, first bool) error {
		raw, err := api.RawNode(c.Context(), ident)
		if err != nil {
			return err
		}
		whole := page{fields: raw}
		if live || first {
			whole = pageOf(c.Context(), api, ident, raw)
		}
		if live {
			var b bytes.Buffer
			if err := whole.print(&b, all); err != nil {
				return err
			}
			return redraw(out, every, b.String(), "make the window taller")
		}
		var now item
		if err := json.Unmarshal(raw, &now.fields); err != nil {
			return fmt.Errorf("wanted a node from the API, found %q: %w", raw, err)
		}
		if first {
			was = now
			return whole.print(out, all)
		}
		at := time.Now().Format("15:04:05")
		for _, f := range slices.Sorted(maps.Keys(now.fields)) {
			if f == "updated_at" || f == "power_confirmed_at" || f == "sensor_health_at" || f == "links" || was.text(f) == now.text(f) {
				continue
			}
			if _, err := fmt.Fprintf(out, "%s  %s  %s -> %s\n", at, f, was.text(f), now.text(f)); err != nil {
				return err
			}
		}
		was = now
		return nil
	})
}

// follow redraws the list periodically; off a terminal it prints changes.
func (l *listing) follow(c *cobra.Command) error {
	out := c.OutOrStdout()
	known := map[string]string{} // state by name
	return watch(c, l.flags, l.every, func(live, first bool) error {
		if live {
			return l.redraw(c.Context(), out)
		}
		return l.changes(c.Context(), out, known, first)
	})
}

// redraw shows the list on a cleared terminal.
func (l *listing) redraw(ctx context.Context, out io.Writer) error {
	var b bytes.Buffer
	if err := l.print(ctx, &b); err != nil {
		return err
	}
	if err := l.missing(); err != nil {
		fmt.Fprintln(&b, ui.OneLine(err))
	}
	return redraw(out, l.every, b.String(), "narrow it by filters, or --fold")
}
