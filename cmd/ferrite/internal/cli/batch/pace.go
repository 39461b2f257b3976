// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/hostrange"
	"ferrite/node/inventory/pace"
)

// PaceHelp ends the help of commands that change nodes without a job.
const PaceHelp = `

The command itself keeps to --wave-size and --max-failures, without a job: if it ends early, the remaining nodes get no request.`

// Pace holds the flags that set the pace of a change.
type Pace struct {
	bound                 bool // the command has the flags
	waveSize, maxFailures int
	interval              time.Duration
	confirmActive         bool
	hooks
}

// Bind adds the flags.
func (p *Pace) Bind(c *cobra.Command) {
	p.bound = true
	f := c.Flags()
	f.IntVar(&p.waveSize, "wave-size", 0, "finish this many nodes before the next ones start")
	f.DurationVar(&p.interval, "interval", 0, "pause between waves; needed if they restart machines in use")
	p.bind(f)
	f.IntVar(&p.maxFailures, "max-failures", -1, "start no more nodes once more than this many have failed")
	f.Lookup("max-failures").DefValue = "0" // keeps the marker for "not given" out of the help
}

// Check refuses negative values.
func (p *Pace) Check() error {
	if p.waveSize < 0 || p.interval < 0 || p.maxFailures < -1 {
		return cmdutil.Usagef("--wave-size, --interval and --max-failures: wanted 0 or more, found a negative value")
	}
	return nil
}

func (p *Pace) limitsFailures() bool { return p.bound && p.maxFailures >= 0 }

func (p *Pace) isSet() bool { return p.waveSize > 0 || p.limitsFailures() }

// Options returns the options of a new job, with a new UUID.
func (p *Pace) Options() client.JobOptions {
	o := client.JobOptions{UUID: uuid.NewString(), WaveSize: p.waveSize, Interval: p.interval.Seconds(), ConfirmActive: p.confirmActive}
	if p.limitsFailures() {
		o.MaxFailures = &p.maxFailures
	}
	if p.HasHooks() {
		o.WaveCheck, o.Wait = p.waveCheck(), new(true)
	}
	return o
}

// BindPace adds the flags of every command that changes nodes. A --dry-run that the command has already stays its own.
func (m *Runner) BindPace(c *cobra.Command) {
	j := &m.job
	j.Pace.Bind(c)
	j.Select.Bind(c)
	if j.changes = true; c.Flags().Lookup("dry-run") == nil {
		c.Flags().BoolVar(&j.dryRun, "dry-run", false, "show which nodes would get the request and what they would lose, and change nothing")
	}
}

// pace returns the pace of the command, if usual is the least window that it has without a flag.
func (m *Runner) pace(usual int) pace.Pace {
	j := &m.job
	awaits := (m.Wait || j.detach) && !j.dryRun
	if j.fanout > 0 || j.waveSize > 0 || !awaits {
		return pace.Chosen(j.fanout, j.waveSize, max(usual, pace.Usual))
	}
	p := pace.For(j.request.Verb, j.request.Target)
	p.Window = max(p.Window, usual)
	return p
}

// concurrency returns that option of the command's job. It is 0 where the conductor comes to the same pace by itself.
func (m *Runner) concurrency() int {
	if own := m.pace(m.Window); own != m.pace(0) {
		return own.Window
	}
	return m.job.fanout
}

// Paces reports whether one of the flags of BindPace, other than --select, was given.
func (m *Runner) Paces() bool { return m.job.isSet() || m.job.dryRun || m.job.HasHooks() }

// RunsHooks reports whether the site's commands run around the waves.
func (m *Runner) RunsHooks() bool { return m.job.HasHooks() && !m.job.dryRun }

// tooManyFailures is the reason of the nodes that were left when --max-failures was exceeded.
const tooManyFailures = "not asked: more nodes had failed than --max-failures allows"

// Stop lets no further node get its request. The reason is their outcome.
func (m *Runner) Stop(reason string) { m.stopped.Store(&reason) }

// stopReason says why no further node may get its request; "" = one may.
func (m *Runner) stopReason(ctx context.Context, results *outcomes) string {
	switch j := &m.job; {
	case ctx.Err() != nil:
		return neverAsked
	case j.failure != nil:
		return byHook
	case m.stopped.Load() != nil:
		return *m.stopped.Load()
	case j.limitsFailures() && !j.dryRun && results.failures() > j.maxFailures:
		return tooManyFailures
	default:
		return ""
	}
}

// inWaves does in this process what a job does in the cluster. send handles the nodes of one wave.
func (m *Runner) inWaves(ctx context.Context, names []string, results *outcomes, meter *Meter, send func(wave []string)) {
	size := len(names)
	if m.job.waveSize > 0 && !m.job.dryRun {
		size = m.job.waveSize
	}
	for start := 0; start < len(names); start += size {
		if start > 0 && m.stopReason(ctx, results) == "" {
			ctxtime.Sleep(ctx, m.job.interval)
		}
		if reason := m.stopReason(ctx, results); reason != "" {
			results.skip(reason, names[start:]...)
			if m.RunsHooks() {
				m.job.wayOn = repeatCommand
			}
			return
		}
		wave := names[start:min(start+size, len(names))]
		sayWave(meter.notes, start/size+1, (len(names)+size-1)/size, wave)
		if wave = m.stillSelected(ctx, wave, results); m.RunsHooks() {
			m.job.failure = m.betweenHooks(ctx, wave, results, meter, send)
		} else {
			send(wave)
		}
	}
}

// sayWave announces a wave, unless it is the only one.
func sayWave(notes io.Writer, wave, waves int, names []string) {
	if waves > 1 {
		fmt.Fprintf(notes, "wave %d of %d: %s\n", wave, waves, ui.Plain(hostrange.Fold(names)))
	}
}

// maxWaveInURL bounds the names in a query, in bytes.
const maxWaveInURL = 2000

// stillSelected fails the nodes that no longer match the field terms, and returns the others. A question or an earlier wave may have taken
// hours since they were selected.
func (m *Runner) stillSelected(ctx context.Context, wave []string, results *outcomes) []string {
	terms := m.job.fieldTerms
	if terms == "" || m.job.dryRun {
		return wave
	}
	query := terms
	if own := selectorOfValid(wave); len(own) <= maxWaveInURL { // many small waves must not each list the fleet
		query = own + " " + terms
	}
	var matches map[string]bool
	err := m.Retry(ctx, true, func() (err error) {
		_, matches, err = SelectNodes(ctx, m.API, query)
		return err
	})
	reason := fmt.Sprintf("not asked: it no longer matches %.200q", terms)
	if err != nil {
		reason = "not asked, because --select could not be checked again: " + ui.OneLine(cmdutil.Explain(err, m.API))
	}
	return slices.DeleteFunc(slices.Clone(wave), func(name string) bool {
		if !matches[name] {
			results.skip(reason, name)
		}
		return !matches[name]
	})
}

// onlyLook replaces the request in the dry run of a command that has neither a job nor a dry run of its own.
func onlyLook(api *client.Client) func(ctx context.Context, name string) (string, error) {
	return func(ctx context.Context, name string) (string, error) {
		_, err := api.GetNode(ctx, name)
		return "would get the request", err
	}
}
