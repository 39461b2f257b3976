// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/node/inventory/wire"
)

// confirm returns an error unless the request may be sent to the nodes. It asks at most one kind of question about losses.
func (m *Runner) confirm(c *cobra.Command, what string, names []string) error {
	j := &m.job
	order := consent.Order{What: what, Verb: j.request.Verb, Target: j.request.Target, Names: names, Selected: Selects(c)}
	order.Urgent = j.request.Args["keep_off"] != nil
	if order.Verb == "delete" { // a node that refuses now may accept by the time of the answer
		order.Question = m.Question
	}
	order.Plan = func(ctx context.Context) (*client.Plan, error) {
		if m.Notices && len(names) == 1 { // a silent conductor must not hold up one node for longer than its user allows
			var cancel context.CancelFunc
			ctx, cancel = m.Bounded(ctx)
			defer cancel()
		}
		plan, err := j.plan(ctx, names)
		if err == nil {
			j.planned = plan
		}
		return plan, err
	}
	switch {
	case j.api == nil:
	case j.dryRun:
		j.obstructed = order.Show(c)
		return nil
	case order.MayHarm(), m.Notices, j.review != "", m.UsesJob(names):
		given, err := order.Obtain(c, m.Yes)
		if given.Typed {
			j.expected.Shown = given.InUse
		}
		if err != nil || given.Asked {
			return cmdutil.Explain(err, m.API)
		}
	}
	switch {
	case m.Question == "" || m.Yes:
	case !m.OnlyIfTyped:
		return cmdutil.Confirm(c, false, m.Question)
	case ui.Typed(c.InOrStdin(), c.ErrOrStderr()):
		return cmdutil.Prompt(c, m.Question)
	}
	return ConfirmAbove(ManyNodes, c, what, names, m.Yes)
}

// refusal returns why the conductor has refused the request as a whole, or nil. Single requests must not get around that.
func (j *jobFlags) refusal() error {
	if j.planned == nil || j.planned.Refusal == "" {
		return nil
	}
	return errors.New(ui.Plain(j.planned.Refusal))
}

// plan returns the plan for exactly these nodes, with the warnings about the selector that has found them.
func (j *jobFlags) plan(ctx context.Context, names []string) (*client.Plan, error) {
	q := j.request
	q.ConfirmActive = j.confirmActive
	q.DryRun, q.ExpectInUse = j.dryRun, j.expected.stated
	q.Concurrency, q.WaveSize, q.Interval = j.fanout, j.waveSize, j.interval.Seconds()
	q.WaveCheck = j.waveCheck()
	var reviewed *client.Plan
	if q.Selector = j.review; q.Selector != "" {
		reviewed, _ = j.api.Plan(ctx, q) // the second request reports an error
		if reviewed != nil {
			reviewed.Warnings = slices.DeleteFunc(reviewed.Warnings, func(w string) bool { return slices.Contains(j.warned, w) })
		}
		if reviewed != nil && covers(reviewed, names) {
			return reviewed, nil
		}
	}
	q.Selector = selectorOfValid(names)
	if q.Verb == "maintenance" || q.Verb == "patch" { // the terms decide which reasons end
		q.Selector = strings.TrimSpace(q.Selector + " " + j.reasonTerms())
	}
	plan, err := j.api.Plan(ctx, q)
	if err == nil && reviewed != nil {
		for _, n := range reviewed.Notices { // they are about other nodes
			reviewed.Warnings = slices.DeleteFunc(reviewed.Warnings, func(w string) bool { return w == n.Sentence })
		}
		plan.Warnings = append(slices.DeleteFunc(plan.Warnings, func(w string) bool { return slices.Contains(reviewed.Warnings, w) }), reviewed.Warnings...)
	}
	return plan, err
}

// covers reports whether a plan is that of exactly these nodes.
func covers(plan *client.Plan, names []string) bool {
	var ranges []string
	for _, g := range plan.Groups {
		ranges = append(ranges, g.Nodes)
	}
	planned, err := hostrange.Expand(strings.Join(ranges, ","), maxTargets)
	return err == nil && slices.Equal(slices.Sorted(slices.Values(planned)), slices.Sorted(slices.Values(names)))
}

// isIdent reports whether a target can be a node. Any other, like *, would mean something else in a selector.
func isIdent(target string) bool { return wire.IsName(target) || wire.IsUUID(target) }

func selectorOfValid(targets []string) string {
	return hostrange.Fold(slices.DeleteFunc(slices.Clone(targets), func(target string) bool { return !isIdent(target) }))
}
