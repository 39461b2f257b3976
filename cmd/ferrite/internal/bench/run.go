// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// benchFlags are the flags that all benchmarks share.
type benchFlags struct {
	env          *cmdutil.Env
	out, compare string
	quick        bool   // a short run: saved under other names, and compared only with quick runs
	disk         string // folder on the disk that is measured; "" = where temporary files go
	keepData     bool   // the data folders stay after the run
	driveKB      *int   // nil = the bench has no config drives
	output       string
	part         string // the report of the turns that a long bench has finished; "" = none

	summary func(*bench.Report) string // what follows the tables; nil = nothing
	brief   bool                       // a summary with a capacity replaces the tables
}

func (f *benchFlags) add(c *cobra.Command) {
	c.Flags().StringVar(&f.out, "out", "", "folder to save the result in: JSON, Markdown, benchstat, plots")
	c.Flags().StringVar(&f.compare, "compare", "", "folder of saved results: fail when a ratio to others, memory, allocations or commits are more than 20 % worse than in the saved one")
	c.Flags().StringVarP(&f.output, "output", "o", "table", "table, json or yaml")
	c.Flags().BoolVar(&f.quick, "quick", false, "keep the result as one of a short run")
	_ = c.Flags().MarkHidden("quick") // "bench all" shows it
}

func (f *benchFlags) set() string {
	if f.quick {
		return bench.Quick
	}
	return ""
}

// check fails early on counts below one and on a missing baseline. bmcs is the fleet size, or bench.AnySize. A size without a baseline is
// allowed if there is a folder to save its result in.
func (f *benchFlags) check(c *cobra.Command, what string, bmcs int) error {
	if err := checkCounts(c.Flags()); err != nil {
		return err
	}
	if err := cmp.Or(cmdutil.OneOf("output", f.output, "table", "json", "yaml"), f.checkDrive(c)); err != nil {
		return err
	}
	if f.disk != "" {
		if err := writable(f.disk); err != nil {
			return cmdutil.Usagef("--dir is %q, and nothing can be written there: %w", f.disk, err)
		}
	}
	if f.out != "" {
		err := os.MkdirAll(f.out, 0o755)
		if err == nil {
			err = writable(f.out)
		}
		if err != nil {
			return cmdutil.Usagef("--out is %q, and nothing can be kept there: %w", f.out, err)
		}
	}
	if !c.Flags().Changed("compare") {
		return nil
	}
	err := bench.Kept(f.compare, "", 0, f.set())
	if err == nil && what != "" && f.out == "" {
		err = bench.Kept(f.compare, what, bmcs, f.set())
	}
	if err != nil {
		return cmdutil.Usagef("--compare is %q: %w", f.compare, err)
	}
	return nil
}

// writable tries to write into a folder.
func writable(dir string) error {
	f, err := os.CreateTemp(dir, ".ferrite-bench")
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// scratch makes a folder for the data of one run: on a disk, or where temporary files go. end removes it, and so does a second
// Ctrl-C, which does not wait for anything.
func (f *benchFlags) scratch() (dir string, end func(), err error) {
	if dir, err = os.MkdirTemp(f.disk, "ferrite-bench"); err != nil {
		return "", nil, err
	}
	if f.keepData {
		return dir, func() {}, nil
	}
	remove := func() { _ = os.RemoveAll(dir) }
	f.env.OnAbort.Store(&remove)
	return dir, func() { remove(); f.env.OnAbort.Store(nil) }, nil
}

// checkCounts rejects counts and durations that a benchmark cannot run with.
func checkCounts(flags *pflag.FlagSet) (err error) {
	flags.VisitAll(func(p *pflag.Flag) {
		if n, _ := strconv.ParseInt(p.Value.String(), 10, 64); (p.Value.Type() == "int" || p.Value.Type() == "int64") && n < 1 {
			err = cmdutil.Usagef("--%s is %s: wanted 1 or more", p.Name, p.Value)
		}
		if v, bad := flags.GetIntSlice(p.Name); bad == nil && (len(v) == 0 || slices.Min(v) < 1) {
			err = cmdutil.Usagef("--%s is %v: wanted numbers above 0, like 1,3", p.Name, v)
		}
		if d, bad := time.ParseDuration(p.Value.String()); p.Value.Type() == "duration" && (bad != nil || d <= 0) {
			err = cmdutil.Usagef("--%s is %s: wanted more than 0", p.Name, p.Value)
		}
	})
	return err
}

// place holds a benchmark's worker binary and data folder.
type place struct{ self, dir string }

// run makes one report, shows progress, and does what the flags say.
func (f *benchFlags) run(c *cobra.Command, what string, bmcs int, work func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error)) error {
	if err := f.check(c, what, bmcs); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	dir, clean, err := f.scratch()
	if err != nil {
		return err
	}
	defer clean()
	p, end := benchProgress(c.ErrOrStderr(), what)
	r, err := work(c.Context(), place{self, dir}, p)
	if end(); f.keepData {
		fmt.Fprintln(c.ErrOrStderr(), "the data folders are in", dir)
	}
	if err != nil && f.part != "" {
		fmt.Fprintln(c.ErrOrStderr(), "the finished turns are in", f.part)
	}
	if errors.Is(err, bench.ErrNodesRemain) { // matters even after an interruption
		return fmt.Errorf("bench %s: %w", what, err)
	}
	if c.Context().Err() != nil && f.part != "" {
		return fmt.Errorf("bench %s: interrupted", what)
	}
	if c.Context().Err() != nil { // interrupted: ignore the result
		return fmt.Errorf("bench %s: interrupted; nothing of this run is kept", what)
	}
	if err != nil {
		return fmt.Errorf("bench %s: %w", what, err)
	}
	r.Versions["ferrite"], r.Set = f.env.Version, f.set()
	if f.output != "table" {
		return errors.Join(ui.Print(c.OutOrStdout(), r, f.output), f.keep(c, c.ErrOrStderr(), r))
	}
	if !f.brief || len(r.Capacities) == 0 {
		fmt.Fprint(c.OutOrStdout(), r.Markdown())
	}
	err = f.keep(c, c.OutOrStdout(), r)
	if f.summary != nil {
		fmt.Fprint(c.OutOrStdout(), f.summary(r))
	}
	return err
}

// keep compares a report with the baseline and saves it. It replaces the baseline only if it passes, so that the next run is not compared
// with a bad one.
func (f *benchFlags) keep(c *cobra.Command, comparison io.Writer, r *bench.Report) error {
	beside, verdict := f.verdict(comparison, r)
	if f.out == "" {
		return verdict
	}
	name, err := r.Save(f.out, beside)
	switch {
	case err != nil:
		return errors.Join(verdict, err)
	case beside == "":
		fmt.Fprintln(c.ErrOrStderr(), "kept in", name)
	default:
		fmt.Fprintf(c.ErrOrStderr(), "saved as %s, which no later run is compared with; to keep a worse run, leave out --compare\n", name)
	}
	return verdict
}

// verdict compares a report with the baseline. beside is the label under which to save a run that must not replace the baseline.
func (f *benchFlags) verdict(w io.Writer, r *bench.Report) (beside string, err error) {
	if f.compare == "" {
		return "", nil
	}
	to, err := r.Compare(f.compare)
	switch {
	case errors.Is(err, bench.ErrNothingKept):
		return "", err
	case err != nil:
		return "part", err
	case len(to.Missing) > 0:
		beside = "part"
	}
	fmt.Fprint(w, "\n", to.Markdown())
	if bad, judged := to.Failed(); len(bad) > 0 {
		return "worse", fmt.Errorf("%d of %d figures are worse than they may be against %s: %s", len(bad), judged, to.Kept, strings.Join(bad, "; "))
	}
	return beside, nil
}

// benchProgress shows a bar on a terminal, and a line for each piece of work elsewhere.
func benchProgress(w io.Writer, what string) (p bench.Progress, end func()) {
	if !ui.IsTerminal(w) {
		return bench.Progress{Say: func(format string, args ...any) { fmt.Fprintf(w, what+": "+format+"\n", args...) }}, func() {}
	}
	all := ui.NewBars(w, 30, 100*time.Millisecond)
	var now atomic.Pointer[string]
	say := func(text string) { now.Store(&text) }
	say("starting")
	// Start with total 0: a bar created with a total keeps it, and is full at the first step.
	bar := all.AddBar(0, mpb.BarRemoveOnComplete(), mpb.PrependDecorators(decor.Any(func(decor.Statistics) string { return what + ": " + *now.Load() + "  " })),
		mpb.AppendDecorators(decor.Percentage(), decor.Elapsed(decor.ET_STYLE_GO, decor.WCSyncSpace)))
	progress := bench.Progress{
		Say: func(format string, args ...any) {
			say(fmt.Sprintf(format, args...))
			bar.SetTotal(1, false)
			bar.SetCurrent(0)
		},
		Step: func(done, of int) {
			bar.SetTotal(int64(of)+1, false) // only end completes the bar
			bar.SetCurrent(int64(done))
		},
	}
	return progress, func() {
		bar.Abort(true)
		all.Wait()
	}
}
