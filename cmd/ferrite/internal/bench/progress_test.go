// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// pseudo opens a terminal of a size: what is written to tty is read from screen.
func pseudo(t *testing.T, columns, rows uint16) (screen, tty *os.File) {
	t.Helper()
	t.Setenv("TERM", "xterm")
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Fatalf("a pseudo terminal, which this test needs: %v", err)
	}
	t.Cleanup(func() { _ = screen.Close() })
	fd := int(screen.Fd())
	n, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	if err == nil {
		err = unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0)
	}
	if err == nil {
		err = unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: rows, Col: columns})
	}
	if err == nil {
		tty, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", n), os.O_RDWR|unix.O_NOCTTY, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = tty.Close() })
	return screen, tty
}

// A bar is there on every terminal, also on one that does not report its size, and it is drawn in place.
func TestProgressIsShownOnTerminalsOfAnySize(t *testing.T) {
	for _, size := range [][2]uint16{{80, 24}, {120, 1}, {0, 0}, {80, 0}} {
		screen, tty := pseudo(t, size[0], size[1])
		progress, end := benchProgress(tty, "sync")
		progress.Say("round")
		progress.Step(3, 9)
		seen, buf := "", make([]byte, 4096)
		watchdog := time.AfterFunc(time.Minute, func() { _ = tty.Close(); _ = screen.Close() }) // wakes the reader
		missing := func(part string) bool { return !strings.Contains(seen, part) }
		for slices.ContainsFunc([]string{"sync: round", "30 %", "[==", "\x1b[J"}, missing) {
			n, err := screen.Read(buf)
			if seen += string(buf[:n]); err != nil {
				t.Fatalf("on a terminal of %dx%d: %q, %v; wanted a bar", size[0], size[1], seen, err)
			}
		}
		watchdog.Stop()
		end()
	}
}

func TestOnlyATableEndsWithTheSummary(t *testing.T) {
	const summary = "in short"
	run := func(to io.Writer, output string) {
		c := &cobra.Command{}
		c.SetContext(t.Context())
		c.SetOut(to)
		c.SetErr(io.Discard)
		f := benchFlags{env: &cmdutil.Env{}, output: output, summary: func(*bench.Report) string { return summary }}
		require.NoError(t, f.run(c, "sync", 10, func(context.Context, place, bench.Progress) (*bench.Report, error) {
			return measured(1), nil
		}))
	}

	var piped strings.Builder
	run(&piped, "table")
	require.True(t, strings.HasSuffix(piped.String(), summary), piped.String())

	for output, want := range map[string]bool{"table": true, "json": false} {
		screen, tty := pseudo(t, 80, 24)
		run(tty, output)
		require.NoError(t, tty.Close())
		shown, _ := io.ReadAll(screen) // a closed terminal ends with an error
		require.Equal(t, want, strings.HasSuffix(string(shown), summary), "%s", shown)
	}
}

func TestASummaryWithACapacityReplacesTheTables(t *testing.T) {
	printed := func(brief bool, capacities ...bench.Capacity) string {
		var out strings.Builder
		c := &cobra.Command{}
		c.SetContext(t.Context())
		c.SetOut(&out)
		f := benchFlags{env: &cmdutil.Env{}, output: "table", brief: brief, summary: func(*bench.Report) string { return "in short" }}
		require.NoError(t, f.run(c, "sync", 10, func(context.Context, place, bench.Progress) (*bench.Report, error) {
			r := measured(1)
			r.Capacities = capacities
			return r, nil
		}))
		return out.String()
	}

	capacity := bench.Capacity{Limits: []bench.Bound{{}}}
	require.Equal(t, "in short", printed(true, capacity))
	require.Contains(t, printed(false, capacity), "## sync")
	require.Contains(t, printed(true), "## sync")
}
