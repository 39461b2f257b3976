// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"ferrite/client"
	"ferrite/internal/hostrange"
)

// many is a change of many nodes.
type many struct {
	fanout  int
	timeout time.Duration // of each node, waiting included; 0 = none
	wait    bool
	yes     bool
	output  string // table, json or yaml
	watch   bool   // print each change of an awaited node
	news    news
	job     jobFlags
	outage  outage
	steps   *steps                       // shows the progress of awaited nodes; nil = the operation has no steps
	hint    func(failed []string) string // what to do about nodes that failed; nil = nothing is known
}

// saw is the client's callback for each poll of an awaited node.
func (m *many) saw(name string, n *client.Node) {
	m.news.saw(name, n)
	if m.steps != nil {
		m.steps.saw(name, n)
	}
}

func (m *many) flags(c *cobra.Command) {
	c.Flags().BoolVar(&m.wait, "wait", false, "wait until it is done, not only until it is accepted")
	c.Flags().BoolVar(&m.watch, "watch", false, "wait, and write a line for each change of a node meanwhile (to stderr)")
	m.plainFlags(c)
}

// plainFlags adds the flags of commands that have nothing to wait for.
func (m *many) plainFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVarP(&m.output, "output", "o", "table", "table, json or yaml; json and yaml list each node")
	f.DurationVar(&m.timeout, "timeout", cmp.Or(m.timeout, 5*time.Minute), "longest time for each node, 0 = no limit; the operation continues after it")
	f.IntVar(&m.fanout, "fanout", cmp.Or(m.fanout, 64), "how many nodes at once")
	f.BoolVar(&m.yes, "yes", false, fmt.Sprintf("do not ask before more than %d nodes are changed", manyNodes))
}

func (m *many) check() error {
	m.wait = m.wait || m.watch
	switch {
	case m.fanout < 1 || m.fanout > 1024:
		return usageError{fmt.Errorf("--fanout is %d: wanted 1 to 1024", m.fanout)}
	case m.timeout < 0:
		return usageError{fmt.Errorf("--timeout is %s: wanted 0 (no limit) or more", m.timeout)}
	}
	return oneOf("output", m.output, "table", "json", "yaml")
}

// run applies do to every node and prints the outcomes. do returns the outcome's label in the summary.
func (m *many) run(c *cobra.Command, what string, names []string, do func(ctx context.Context, name string) (string, error)) error {
	if err := m.check(); err != nil {
		return err
	}
	if err := confirm(c, what, names, m.yes || m.job.dryRun); err != nil {
		return err
	}
	above, step, finish := nodeBar(c, what, len(names), m.steps)
	switch {
	case m.watch:
		m.news.begin(above)
	case m.wait && m.steps != nil && m.output == "table" && (len(names) == 1 || !drawn(c.ErrOrStderr())): // they are not drawn
		m.steps.begin(above)
	}
	if m.wait && !m.watch && !drawn(c.ErrOrStderr()) && m.output == "table" {
		finish = sayWaiting(above, quietWait, what+" of "+count(len(names), "node"))
	}
	results := newOutcomes()
	ran, err := m.asJob(c, names, results, above, step)
	if !ran && err == nil {
		stop := func() {}
		if m.wait && !m.watch && m.steps == nil && m.output == "table" {
			stop = results.sayPending(above, 5*quietWait, names)
		}
		m.directly(c.Context(), names, results, step, do)
		stop()
	}
	if m.steps != nil {
		m.steps.end() // the last steps come before the results
	}
	finish()
	if err != nil || m.job.detach {
		return err
	}
	return m.report(c, what, names, results)
}

// directly sends the request of each node from this process.
func (m *many) directly(ctx context.Context, names []string, results *outcomes, step func(), do func(context.Context, string) (string, error)) {
	queue := make(chan string)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer close(queue)
	for range min(m.fanout, len(names)) {
		wg.Go(func() {
			for name := range queue {
				end, err := m.one(ctx, name, do)
				m.news.tell(name, results.add(name, end, err))
				if m.steps != nil {
					m.steps.over(name)
				}
				step()
			}
		})
	}
	for i, name := range names {
		select {
		case queue <- name:
		case <-ctx.Done():
			results.skip(neverAsked, names[i:]...)
			return
		}
	}
}

// isMissing reports whether an error says that there is no such node. That no conductor serves a node is a 404, too.
func isMissing(err error) bool {
	return client.Status(err) == http.StatusNotFound && strings.Contains(err.Error(), "could not be found")
}

// isRecorded reports whether the node's record may explain an error. It cannot if the conductor was unable to act or unreachable.
func isRecorded(err error) bool {
	var unreached *url.Error
	return client.Status(err) < http.StatusInternalServerError && !errors.As(err, &unreached) && !errors.As(err, new(notAsked))
}

// failure is the prefix of a failed node's outcome.
const failure = "failed: "

func (m *many) one(ctx context.Context, name string, do func(context.Context, string) (string, error)) (string, error) {
	if m.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, m.timeout, fmt.Errorf("timeout %s", m.timeout))
		defer cancel()
	}
	return do(ctx, name)
}

// nodeReason is why a node failed, without its name, so that identical failures are grouped.
func nodeReason(err error, name string) string {
	text := uuidText.ReplaceAllString(wholeReason(err, name), "...")
	return strings.ReplaceAll(text, plain(name), "...")
}

// nameLone restores the full reason where only one node has it, because there is nothing to group.
func nameLone(reasons map[string][]string, whole map[string]string) {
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
		text = "interrupted; the conductor goes on if it was asked"
	}
	return plain(strings.TrimPrefix(text, "node "+name+": "))
}

// ending is one node's outcome in machine-readable output.
type ending struct {
	Node  string `json:"node"`
	OK    bool   `json:"ok"`
	End   string `json:"end,omitempty" yaml:",omitempty"`
	Error string `json:"error,omitempty" yaml:",omitempty"`
}

// print writes the outcomes in the requested format. Machine-readable output keeps the order in which the nodes were named.
func (m *many) print(c *cobra.Command, names []string, ends map[string][]string) error {
	if m.output == "table" {
		printEnds(c, ends)
		return nil
	}
	of := make(map[string]ending, len(names))
	for end, who := range ends {
		text, failed := strings.CutPrefix(end, failure)
		for _, name := range who {
			e := ending{Node: name, OK: !failed, End: text}
			if failed {
				e.End, e.Error = "", text
			}
			of[name] = e
		}
	}
	all := make([]ending, len(names))
	for i, name := range names {
		all[i] = of[name]
	}
	var b []byte
	var err error
	if m.output == "yaml" {
		b, err = safeYAML(all)
	} else if b, err = json.MarshalIndent(all, "", "  "); err == nil {
		b = append(safeJSON(b), '\n')
	}
	if err == nil {
		_, err = c.OutOrStdout().Write(b)
	}
	return err
}

// printEnds prints one line per outcome with the nodes folded, failures last.
func printEnds(c *cobra.Command, ends map[string][]string) {
	out, colour := c.OutOrStdout(), paletteFor(c.OutOrStdout())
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
		fmt.Fprintf(out, "%s: %s\n", colour.paint(green, plain(end)), plain(hostrange.Fold(ends[end])))
	}
	for _, end := range bad {
		fmt.Fprintf(out, "%s (%s): %s\n", colour.paint(red, "failed"), plain(strings.TrimPrefix(end, failure)), plain(hostrange.Fold(ends[end])))
	}
}

// nodeProgress shows a bar on a terminal when there is more than one node.
func nodeProgress(c *cobra.Command, what string, total int) (step, finish func()) {
	_, step, finish = nodeBar(c, what, total, nil)
	return step, finish
}

// drawn reports whether w is a terminal.
func drawn(w io.Writer) bool { _, _, ok := terminal(w); return ok }

// nodeBar is nodeProgress with a writer whose lines go above the bar, and with steps below it, nil = there are none.
func nodeBar(c *cobra.Command, what string, total int, below *steps) (above io.Writer, step, finish func()) {
	if drawn(c.ErrOrStderr()) && total == 1 && below == nil { // neither a bar nor steps
		return c.ErrOrStderr(), func() {}, sync.OnceFunc(sayWaiting(c.ErrOrStderr(), quietWait, what))
	}
	if !drawn(c.ErrOrStderr()) || total < 2 {
		return c.ErrOrStderr(), func() {}, func() {}
	}
	p := bars(c.ErrOrStderr(), 40, 100*time.Millisecond)
	options := []mpb.BarOption{}
	if below != nil {
		options = append(options, mpb.BarExtender(below, false))
	}
	bar := p.AddBar(int64(total), append(options, mpb.BarRemoveOnComplete(),
		mpb.PrependDecorators(decor.Name("  "+what+"  "), decor.CountersNoUnit("%d of %d  ")),
		mpb.AppendDecorators(decor.Elapsed(decor.ET_STYLE_GO, decor.WCSyncSpace)))...)
	return p, bar.Increment, func() {
		if !bar.Completed() {
			bar.Abort(true)
		}
		p.Wait()
	}
}
