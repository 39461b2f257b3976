// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// BindConfirmActive adds the word without which a firmware job refuses active nodes.
func (p *Pace) BindConfirmActive(c *cobra.Command) {
	cmdutil.Allow(c.Flags(), &p.confirmActive, cmdutil.Risk{
		Word:  "active",
		Usage: "let a firmware update reboot active nodes, and child nodes in use; a system that does not shut down when asked loses its power",
	})
}

// AllowMixedModels adds the word without which a firmware job refuses to send one image to machines that differ.
func AllowMixedModels(c *cobra.Command, accepted *bool, usage string) {
	cmdutil.Allow(c.Flags(), accepted, cmdutil.Risk{Word: "mixed-models", Usage: usage})
}

// BindUpdate adds the flags of a firmware update, which takes one node at a time and stops at the first failure unless they say otherwise.
func (m *Runner) BindUpdate(c *cobra.Command) {
	m.Bind(c)
	m.BindJob(c)
	m.BindExpected(c)
	m.job.BindConfirmActive(c)
	m.job.waveSize, m.job.maxFailures = 1, 0
	c.Flags().Lookup("wave-size").DefValue = "1"
}

// RunUpdate updates firmware as a job. It never falls back to single requests, because only a job guards active nodes.
func (m *Runner) RunUpdate(c *cobra.Command, api *client.Client, targets []string, args map[string]any) error {
	if m.job.waveSize < 1 {
		return cmdutil.Usagef("--wave-size is %d: wanted 1 or more", m.job.waveSize)
	}
	names, err := m.Nodes(c, targets)
	if err != nil {
		return err
	}
	m.OfferJob(api, client.JobRequest{Verb: "firmware", Args: args}, "updated")
	return m.Run(c, "firmware update", names, nil)
}
