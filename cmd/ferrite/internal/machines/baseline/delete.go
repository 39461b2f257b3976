// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

func newDelete(a *cmdutil.API) *cobra.Command {
	var cancel bool
	c := &cobra.Command{
		Use: "delete BASELINE", Short: "Delete a baseline", Args: cmdutil.ExactArgs("BASELINE"), Example: "  ferrite baseline delete c100",
		Long: `Delete a baseline. Its machines stay as they are. A job that applies it goes on, so the command names such jobs, and at a terminal
offers to cancel them. A canceled job starts no more nodes, and does not interrupt a flash.`,
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if err := api.DeleteBaseline(c.Context(), args[0]); err != nil {
				return explain(err, a)
			}
			fmt.Fprintf(c.OutOrStdout(), "deleted: %s\n", ui.Plain(args[0]))
			return cmdutil.Explain(reportJobs(c, api, args[0], cancel), a)
		}),
	}
	c.Flags().BoolVar(&cancel, "cancel-jobs", false, "also cancel the jobs that apply it")
	return c
}

// reportJobs names the running jobs of a deleted baseline, and cancels those that the user wants canceled.
func reportJobs(c *cobra.Command, api *client.Client, name string, cancel bool) error {
	jobs, err := api.ListJobs(c.Context(), "running")
	if err != nil && cancel {
		return err
	}
	if err != nil {
		fmt.Fprintf(c.ErrOrStderr(), "A job may still apply it: check \"ferrite job list\", which has failed with: %s\n", ui.Plain(err.Error()))
	}
	for _, j := range slices.DeleteFunc(jobs, func(j *client.Job) bool { return j.Verb != "baseline" || j.Target != name }) {
		id := ui.Plain(j.UUID)
		fmt.Fprintf(c.ErrOrStderr(), "Job %s still applies it, and has yet to start %s.\n", id, prose.Count(j.Counts.Pending, "node"))
		if !cancel && !agrees(c, "Cancel it?") {
			fmt.Fprintf(c.ErrOrStderr(), "It goes on: \"ferrite job cancel %s\" stops it.\n", id)
			continue
		}
		if _, err := api.CancelJob(c.Context(), j.UUID); err != nil {
			return err
		}
		fmt.Fprintf(c.OutOrStdout(), "canceled: %s\n", id)
	}
	return nil
}

// agrees asks a question. In a script, the answer is no.
func agrees(c *cobra.Command, question string) bool {
	return ui.Typed(c.InOrStdin(), c.ErrOrStderr()) && cmdutil.Prompt(c, question) == nil
}
