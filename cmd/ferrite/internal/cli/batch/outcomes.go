// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
)

// neverAsked is the reason of the nodes that were left when the user interrupted.
const neverAsked = "interrupted before the request was sent"

// outcomes collects how the nodes of one command ended.
type outcomes struct {
	mu     sync.Mutex          // guards the fields below
	ends   map[string][]string // nodes by their outcome, with names taken out of error texts
	whole  map[string]string   // the full text of such an outcome
	errs   map[string]error    // by node; a skipped one has none
	failed int
}

func newOutcomes() *outcomes {
	return &outcomes{ends: map[string][]string{}, whole: map[string]string{}, errs: map[string]error{}}
}

// add records the outcome or the error of a node and returns how the summary words it.
func (o *outcomes) add(name, end string, err error) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if err != nil {
		o.failed++
		o.errs[name] = err
		end = failure + nodeReason(err, name)
		o.whole[end] = failure + wholeReason(err, name)
	}
	o.ends[end] = append(o.ends[end], name)
	return end
}

// skip records nodes that got no request.
func (o *outcomes) skip(reason string, names ...string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.ends[failure+reason] = append(o.ends[failure+reason], names...)
	o.failed += len(names)
}

// revise replaces an outcome, node by node.
func (o *outcomes) revise(end string, outcome func(name string) string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	names := o.ends[end]
	delete(o.ends, end)
	for _, name := range names {
		o.ends[outcome(name)] = append(o.ends[outcome(name)], name)
	}
}

// causeOf says why a node has not succeeded.
func (o *outcomes) causeOf(name string) cmdutil.Cause {
	o.mu.Lock()
	defer o.mu.Unlock()
	if err := o.errs[name]; err != nil {
		return cmdutil.CauseOf(err)
	}
	return cmdutil.Cause{Code: errcode.Skipped, Retry: errcode.No}
}

// failures counts the nodes that have failed or were skipped.
func (o *outcomes) failures() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.failed
}

// pendingBytes bounds the names of the nodes that are still awaited.
const pendingBytes = 300

// sayPending names the nodes without an outcome, unless stop is called within the delay.
func (o *outcomes) sayPending(w io.Writer, delay time.Duration, names []string) (stop func()) {
	return ui.UnlessStopped(delay, func() {
		if left := o.pending(names); len(left) > 0 && len(left) < len(names) {
			fmt.Fprintf(w, "still waiting for %d of %d nodes: %s\n", len(left), len(names), ui.Plain(hostrange.Shorten(hostrange.Fold(left), pendingBytes)))
		}
	})
}

func (o *outcomes) pending(names []string) []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	done := map[string]bool{}
	for _, nodes := range o.ends {
		for _, name := range nodes {
			done[name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return done[name] })
}

// bmcHost matches the address in an IPMI error. The port stays in the text, because a wrong one may be the common cause.
var bmcHost = regexp.MustCompile(`\bBMC \S+(:\d+: )`)

// stepTime matches how long a failed step ran.
var stepTime = regexp.MustCompile(`(` + regexp.QuoteMeta(node.DetailsMark) + `after )\d+ s`)

// groupAlike merges outcomes that differ only in the BMC's host or a step's duration, so that a rack with one fault takes one entry.
func groupAlike(ends map[string][]string) {
	alike := map[string][]string{}
	for end := range ends {
		common := stepTime.ReplaceAllString(bmcHost.ReplaceAllString(end, "BMC ...$1"), "${1}... s")
		alike[common] = append(alike[common], end)
	}
	for common, variants := range alike {
		if len(variants) == 1 {
			continue
		}
		var nodes []string
		for _, end := range variants {
			nodes = append(nodes, ends[end]...)
			delete(ends, end)
		}
		ends[common] = nodes
	}
}

// report prints the outcomes and returns an error if a node failed.
func (m *Runner) report(c *cobra.Command, what string, names []string, o *outcomes) error {
	if m.Output == "table" {
		groupAlike(o.ends)
	}
	restoreSingleReasons(o.ends, o.whole)
	failed := m.examine(c.Context(), o.errs)
	if m.Output == "table" {
		o.ends = m.referToObstacles(failed, failed.reword(o.ends))
	}
	if err := m.print(c, names, o); err != nil {
		return err
	}
	m.printNextSteps(c.Context(), c.ErrOrStderr(), failed)
	missing := failed.names(func(f failedNode) bool { return f.missing })
	onlyMissing := o.failed == len(missing)
	switch {
	case o.failed == 0:
		return nil
	case m.job.dryRun && (!m.job.never || !onlyMissing):
		return fmt.Errorf("%s would fail for %s; nothing was changed", what, Share(o.failed, len(names)))
	case onlyMissing:
		api, _ := m.API.Client() // without a client the hint is a general one
		return NoSuchNodes(c.Context(), api, what, missing, len(names))
	}
	text := fmt.Sprintf("%s failed for %s", what, Share(o.failed, len(names)))
	if recorded := failed.names(failedNode.isRecorded); len(recorded) > 0 {
		text += fmt.Sprintf(": \"ferrite node show %s\" has the details", recorded[0])
	}
	return errors.New(text + advice(m.Hint, failed.names(func(f failedNode) bool { return !f.missing })))
}

func advice(hint func([]string) string, failed []string) string {
	if hint == nil || len(failed) == 0 {
		return ""
	}
	if next := hint(failed); next != "" {
		return "; " + next
	}
	return ""
}

// GroupJobNodes groups the names of nodes by state and cause, without the details of a failure.
func GroupJobNodes(nodes []*client.JobNode) map[string][]string {
	groups, whole := map[string][]string{}, map[string]string{}
	for _, n := range nodes {
		name, end := cmp.Or(n.Name, n.UUID), n.State
		if n.Unchanged {
			end += " (" + upToDate + ")"
		}
		if err := jobNodeError(n); err != nil {
			common, _ := splitFailure(markedReason(err, name, n.UUID))
			own, _ := splitFailure(cmdutil.WithName(wholeReason(err, name), &client.Node{UUID: n.UUID}, ui.Plain(name)))
			end += " (" + common + ")"
			whole[end] = n.State + " (" + own + ")"
		}
		groups[end] = append(groups[end], name)
	}
	restoreSingleReasons(groups, whole)
	named := make(map[string][]string, len(groups))
	for end, names := range groups {
		end = withNodes(end, names)
		named[end] = append(named[end], names...)
	}
	return named
}

// notSentError is a failure before the request was sent, so the node's record does not explain it.
type notSentError struct{ error }

// NotSent marks an error as one that occurred before a node got its request.
func NotSent(err error) error { return errcode.Mark(client.CodeOf(err), notSentError{err}) }

// widths is the widest zero padding that is tried when a node name is not found.
const widths = 4

var number = regexp.MustCompile(`\d+`)

// NoSuchNodes is the error when all nodes that failed do not exist. The likeliest cause is looked for: numbers that are
// written with other leading zeros.
func NoSuchNodes(ctx context.Context, api *client.Client, what string, missing []string, total int) error {
	hint := `"ferrite node list --fold" lists the nodes`
	if api != nil {
		defer api.Close()
		if there := otherZeros(ctx, api, missing[0]); there != "" {
			hint = fmt.Sprintf("there is %s: write the numbers with as many zeros, like 'r[01-10]n01'", ui.Plain(there))
		}
	}
	return errcode.Mark(errcode.NotFound,
		fmt.Errorf("%s failed for %s, since there is no %s: %s", what, Share(len(missing), total), ui.Plain(hostrange.Fold(missing)), hint))
}

// otherZeros is a node whose name differs in leading zeros alone, "" = there is none.
func otherZeros(ctx context.Context, api *client.Client, name string) string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	tried := map[string]bool{name: true}
	for width := 1; width <= widths; width++ {
		other := number.ReplaceAllStringFunc(name, func(digits string) string {
			digits = strings.TrimLeft(digits, "0")
			return strings.Repeat("0", max(0, width-len(digits))) + digits
		})
		if tried[other] {
			continue
		}
		tried[other] = true
		if _, err := api.GetNode(ctx, other); err == nil {
			return other
		}
	}
	return ""
}
