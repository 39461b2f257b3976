// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/inventory/selector"
)

// Selection joins optional targets and --select into one selector, which picks all nodes if there is neither.
func (m *Runner) Selection(c *cobra.Command, targets []string) (string, error) {
	ctx := c.Context()
	if err := m.Check(); err != nil {
		return "", err
	}
	names := "*"
	if len(targets) > 0 {
		all, err := Targets(targets)
		if err != nil {
			return "", err
		}
		if err := checkExist(ctx, m.API, all, "there is no node %q: nothing was changed"); err != nil {
			return "", err
		}
		names = SelectorOf(all)
	}
	if m.job.selector == "" {
		return names, nil
	}
	s, err := selector.Parse(m.job.selector)
	switch {
	case err != nil:
		return "", cmdutil.Usagef("--select: %w", err)
	case s.HasNames() && len(targets) > 0:
		return "", cmdutil.Usagef("--select names nodes too: name them in one place")
	case s.HasNames():
		names = ""
	}
	m.job.warned = WarnOfIncomparable(c, m.API, names+" "+m.job.selector, nil)
	if s.Excludes() {
		m.job.review = strings.TrimSpace(names + " " + m.job.selector)
	}
	return strings.TrimSpace(names + " " + m.job.selector), checkExcluded(ctx, m.API, s.Excluded())
}

// WarnOfUnknownExclusions names a node that a baseline's selector excludes and that does not exist.
func WarnOfUnknownExclusions(c *cobra.Command, a *cmdutil.API, text string) {
	s, err := selector.Parse(text)
	if err == nil {
		err = checkExist(c.Context(), a, s.Excluded(), "Its selector excludes %q, but there is no such node, so it cannot be applied.")
	}
	if err != nil {
		ui.Warn(c.ErrOrStderr(), err.Error())
	}
}

// ConfirmsActive reports whether the user lets the job update active nodes.
func (m *Runner) ConfirmsActive() bool { return m.job.confirmActive }

// RunBaseline applies a baseline as a job.
func (m *Runner) RunBaseline(c *cobra.Command, api *client.Client, baseline string, names []string, args map[string]any) error {
	if m.job.waveSize < 1 {
		return cmdutil.Usagef("--wave-size is %d: wanted 1 or more", m.job.waveSize)
	}
	m.OfferJob(api, client.JobRequest{Verb: "baseline", Target: baseline, Args: args}, "applied")
	return m.Run(c, "baseline apply", names, nil)
}
