// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/pace"
)

// Runner sends one request to many nodes. One of the Bind methods ties its options to a command's flags.
type Runner struct {
	API    *cmdutil.API
	Window int // nodes at once without a flag, if that is more than its work usually gets
	Wait   bool
	Yes    bool
	Output string                       // table, json or yaml
	Steps  *Steps                       // shows the progress of awaited nodes; nil = the operation has no steps
	Hint   func(failed []string) string // what to do about nodes that failed; nil = nothing is known
	Labels map[string]string            // the table's words for outcomes whose own name would mislead
	Ends   map[string]node.State        // the awaited state of each node, if it is not the same for all
	First  map[string]bool              // without a job, these nodes end before any other starts

	ReadsBMCs bool // Read asks BMCs, and not only the conductor

	Provision string // the provision verb that the nodes get, so that failed ones are told their next command; "" = none

	// Revise is called when all requests have ended, and returns what has become of each node that has accepted its own; nil = as asked.
	Revise func(context.Context) (outcome func(name string) string)

	Deployed func(name string) *client.Deployed // what json and yaml add to an outcome; it and its result may be nil

	Question    string // asked for any number of nodes, for a loss that no plan shows; "" = none
	OnlyIfTyped bool   // a script does not get the Question, and needs no --yes for it
	Notices     bool   // the plan is shown although the request harms no machine

	outage
	flags   *pflag.FlagSet
	timeout time.Duration // of each node, waiting included; 0 = none
	flights flights
	watch   bool // print each change of an awaited node
	states  stateLog
	holdups stateLog // why nodes wait, where that needs an operator
	job     jobFlags
	leftOut []nodeResult
	stopped atomic.Pointer[string] // see Stop

	followed atomic.Pointer[string] // the UUID of the job that the command waits for; nil = none
}

// Observe is the client's callback for each poll of an awaited node.
func (m *Runner) Observe(name string, n *client.Node) {
	m.states.saw(name, n)
	m.holdups.sawHoldup(name, n)
	if m.Provision != "" && n.ProvisionState == cmp.Or(m.Ends[name], node.Available) && n.LastError != "" {
		m.holdups.tell(name, n.LastError) // the cleaning has missed a disk that its plan has called erased
	}
	if m.Steps != nil {
		m.Steps.Observe(name, n)
	}
	m.flights.saw(name, n)
}

// BindWait adds the flags of commands that can wait for their operation.
func (m *Runner) BindWait(c *cobra.Command) {
	c.Flags().BoolVar(&m.Wait, "wait", false, "wait until it is done, not only until it is accepted")
	c.Flags().BoolVar(&m.watch, "watch", false, "wait, and write a line for each change of a node meanwhile (to stderr)")
	m.Bind(c)
}

// Bind adds the flags of commands that have nothing to wait for.
func (m *Runner) Bind(c *cobra.Command) {
	f := c.Flags()
	f.StringVarP(&m.Output, "output", "o", "table", "table, json or yaml; json and yaml list each node")
	f.DurationVar(&m.timeout, "timeout", 0, "longest time for each node, also while it waits for a person; the operation continues after it (default: no limit)")
	m.bindFanout(c)
	f.BoolVar(&m.Yes, "yes", false, fmt.Sprintf("do not ask before a loss, or before more than %d nodes are changed", ManyNodes))
}

func (m *Runner) bindFanout(c *cobra.Command) {
	m.flags = c.Flags()
	m.flags.IntVar(&m.job.fanout, "fanout", 0, "how many nodes at once (default: as suits the work)")
}

// given reports whether the user has given a flag of Bind or BindRead.
func (m *Runner) given(flag string) bool { return m.flags != nil && m.flags.Changed(flag) }

// Check validates the flags.
func (m *Runner) Check() error {
	switch {
	case m.given("fanout") && (m.job.fanout < 1 || m.job.fanout > pace.Most):
		return cmdutil.Usagef("--fanout is %d: wanted 1 to %d", m.job.fanout, pace.Most)
	case m.timeout < 0:
		return cmdutil.Usagef("--timeout is %s: wanted 0 (no limit) or more", m.timeout)
	}
	return cmp.Or(cmdutil.OneOf("output", m.Output, "table", "json", "yaml"), m.checkJob())
}

// Run applies do to every node and prints the outcomes. do returns the outcome's label in the summary.
func (m *Runner) Run(c *cobra.Command, what string, names []string, do func(ctx context.Context, name string) (string, error)) error {
	if err := m.Check(); err != nil {
		return err
	}
	if m.job.dryRun && m.job.api == nil {
		api, err := m.API.Client()
		if err != nil {
			return err
		}
		defer api.Close()
		do = onlyLook(api)
	} else if err := m.confirm(c, what, names); err != nil {
		return err
	}
	meter := m.newMeter(c, what, len(names))
	above, quiet := meter.above, func() {}
	m.holdups.begin(above)
	switch {
	case m.watch:
		m.states.begin(above)
	case m.Wait && m.Steps != nil && m.Output == "table" && meter.bar == nil: // they are not drawn
		m.Steps.Begin(above)
	}
	if isSilent := !m.watch && !m.RunsHooks() && !ui.IsTerminal(c.ErrOrStderr()); isSilent && m.Wait && m.Output == "table" {
		quiet = ui.SayWaiting(above, ui.QuietWait, what+" of "+prose.Count(len(names), "node"))
	}
	results := newOutcomes()
	endLateStarts := m.tellLateStarts(c.Context())
	ran, err := m.asJob(c, names, results, meter)
	if !ran && err == nil {
		stop := func() {}
		if m.saysPending() {
			stop = results.sayPending(above, 5*ui.QuietWait, names)
		}
		send := func(wave []string) { m.directly(c.Context(), wave, results, meter, do) }
		m.inWaves(c.Context(), slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !m.First[name] }), results, meter, send)
		m.inWaves(c.Context(), slices.DeleteFunc(slices.Clone(names), func(name string) bool { return m.First[name] }), results, meter, send)
		stop()
	}
	if m.Steps != nil {
		m.Steps.End() // the last steps come before the results
	}
	endLateStarts()
	quiet()
	meter.Finish()
	if err != nil || m.job.detach {
		return m.job.Explain(err)
	}
	accepted := results.failures() < len(names) && !m.job.dryRun
	if m.Revise != nil && accepted {
		results.revise(m.job.end, m.Revise(c.Context()))
	}
	return m.job.Explain(m.report(c, what, names, results))
}

// saysPending reports whether slow nodes are named. Steps, changes and waves show that by themselves.
func (m *Runner) saysPending() bool {
	hasProgress := m.watch || m.Steps != nil || m.job.waveSize > 0
	return m.Wait && !hasProgress && m.Output == "table"
}

// failure is the prefix of a failed node's outcome.
const failure = "failed: "

func (m *Runner) one(ctx context.Context, name string, do func(context.Context, string) (string, error)) (string, error) {
	ctx, cancel := m.Bounded(ctx)
	defer cancel()
	return do(ctx, name)
}

// Bounded returns a context that ends after --timeout, if that is given.
func (m *Runner) Bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	if m.timeout <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, m.timeout, fmt.Errorf("timeout %s", m.timeout))
}

// nodeReason is why a node failed, without its name, so that identical failures are grouped.
func nodeReason(err error, name string) string {
	text := uuidText.ReplaceAllString(wholeReason(err, name), "...")
	return strings.ReplaceAll(text, ui.Plain(name), "...")
}

// restoreSingleReasons restores the full reason where only one node has it, because there is nothing to group.
func restoreSingleReasons(reasons map[string][]string, whole map[string]string) {
	for reason, full := range whole {
		if who := reasons[reason]; len(who) == 1 && full != reason {
			delete(reasons, reason)
			reasons[full] = who
		}
	}
}

// wholeReason is why a node failed.
func wholeReason(err error, name string) string {
	var e *client.Error
	text := err.Error()
	switch {
	case errors.As(err, &e):
		text = fmt.Sprintf("%s (%d)", e.Text, e.Status)
	case errors.Is(err, context.Canceled):
		text = "interrupted; the operation continues if the conductor got the request"
	}
	return ui.Plain(strings.TrimPrefix(text, "node "+name+": "))
}

// printEnds prints one line per outcome with the nodes folded. Failures come last, with their details indented.
func (m *Runner) printEnds(c *cobra.Command, ends map[string][]string) {
	out, colour := c.OutOrStdout(), ui.PaletteFor(c.OutOrStdout())
	var good, bad []string
	for end := range ends {
		if strings.HasPrefix(end, failure) {
			bad = append(bad, end)
		} else {
			good = append(good, end)
		}
	}
	slices.Sort(good)
	slices.Sort(bad)
	for _, end := range good {
		label, note, hasNote := strings.Cut(end, noteMark)
		fmt.Fprintf(out, "%s: %s\n", colour.Paint(ui.Green, ui.Plain(cmp.Or(m.Labels[label], label))), ui.Plain(hostrange.Fold(ends[end])))
		if hasNote {
			fmt.Fprintf(out, "  %s\n", withNodes(strings.ReplaceAll(ui.Plain(note), "NODE", nodeMark), ends[end]))
		}
	}
	for _, end := range bad {
		cause, details := splitFailure(ui.Plain(strings.TrimPrefix(end, failure)))
		fmt.Fprintf(out, "%s %s: %s\n", ui.Plain(hostrange.Fold(ends[end])), colour.Paint(ui.Red, "failed"), cause)
		for _, line := range details {
			fmt.Fprintf(out, "  %s\n", colour.Paint(ui.Dim, line))
		}
	}
}
