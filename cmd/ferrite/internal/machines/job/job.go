// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package job

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/internal/errcode"
)

// jobCommand holds what the subcommands of "ferrite job" share.
type jobCommand struct {
	access *cmdutil.API
	output string
	wait   bool
}

// New returns the command "ferrite job".
func New(env *cmdutil.Env) *cobra.Command {
	j := &jobCommand{access: env.API()}
	c := cmdutil.Group("job", "See, continue, cancel and retry bulk jobs",
		`See, continue, cancel and retry bulk jobs.

A job sends one request to many nodes. It runs in the cluster and survives the loss of a conductor. "ferrite node power",
"provision" and "maintenance" start jobs, and so does POST /v1/x/bulk.`+cmdutil.EnvironmentHelp,
		"  job=$(ferrite node power reboot 'r07n[01-20]' --wave-size 5 --interval 5m --detach)\n"+
			"  ferrite job show $job --wait",
		j.newList(), j.newShow(), j.newContinue(), j.newCancel(), j.newRetry())
	j.access.Bind(c.PersistentFlags())
	return c
}

// finish gives a subcommand its output flag and a client.
func (j *jobCommand) finish(c *cobra.Command, run func(api *client.Client, args []string) error) *cobra.Command {
	cmdutil.OutputFlag(c, &j.output, "table", "json", "yaml")
	c.RunE = j.access.Run(func(_ *cobra.Command, api *client.Client, args []string) error {
		return batch.ExplainJob(run(api, args), j.access)
	})
	return c
}

func (j *jobCommand) newList() *cobra.Command {
	c := &cobra.Command{
		Use: "list", Short: "List jobs, newest first", Args: cmdutil.NoArgs,
		Long:    "List jobs, newest first. Finished jobs are kept for bulk_job_retention.",
		Example: "  ferrite job list --state running",
	}
	states := c.Flags().StringSlice("state", nil, "only jobs in these states: running, canceling, succeeded, failed, canceled")
	return j.finish(c, func(api *client.Client, _ []string) error {
		jobs, err := api.ListJobs(c.Context(), *states...)
		if err != nil {
			return err
		}
		return printJobs(c.OutOrStdout(), jobs, j.output)
	})
}

const jobWaitUsage = "wait for the end of the job; the exit code is 1 unless it succeeds"

func (j *jobCommand) newShow() *cobra.Command {
	c := &cobra.Command{
		Use: "show JOB", Short: "Show a job and the results of its nodes", Args: oneJob,
		Long:    "Show a job and the results of its nodes; for a dry run, also what they would lose now. Ctrl-C ends --wait and leaves the job running.",
		Example: "  ferrite job show $job --wait\n  ferrite job show $job -o json | jq '.nodes[] | select(.error)'",
	}
	c.Flags().BoolVar(&j.wait, "wait", false, jobWaitUsage)
	return j.finish(c, func(api *client.Client, args []string) error {
		job, err := api.GetJob(c.Context(), args[0])
		if err != nil {
			return err
		}
		return j.show(c, api, job)
	})
}

func (j *jobCommand) newCancel() *cobra.Command {
	c := &cobra.Command{
		Use: "cancel JOB", Short: "Stop a job from starting more nodes", Args: oneJob,
		Long:    "Stop a job from starting more nodes, and show how far it got. Operations that have started continue; their nodes are shown as unconfirmed.",
		Example: "  ferrite job cancel $job",
	}
	return j.finish(c, func(api *client.Client, args []string) error {
		if _, err := api.CancelJob(c.Context(), args[0]); err != nil {
			return err
		}
		job, err := api.WaitJob(c.Context(), args[0], nil)
		if err != nil {
			return err
		}
		return j.show(c, api, job)
	})
}

func (j *jobCommand) newRetry() *cobra.Command {
	var pace batch.Pace
	var expected batch.Expected
	var yes, mixedModels bool
	c := &cobra.Command{
		Use: "retry JOB", Short: "Start a new job for the failed and skipped nodes", Args: oneJob,
		Long: `Start a new job for the failed and skipped nodes of a finished job, at the same pace unless flags change it.
Unconfirmed nodes are left out, because their operation may have run. A retry erases and stops what the first job would have.
No job stores --before and --after. Give them again, or else each wave waits for "ferrite job continue".` + consent.Help,
		Example: "  ferrite job retry $job --max-failures 3 --wait",
	}
	pace.Bind(c)
	pace.BindConfirmActive(c)
	expected.Bind(c)
	batch.AllowMixedModels(c, &mixedModels, "the firmware suits all these nodes, although they differ; not needed if the first job had it")
	c.Flags().BoolVar(&yes, "yes", false, "do not ask before a loss, and include machines in use that the first job did not expect")
	c.Flags().BoolVar(&j.wait, "wait", false, jobWaitUsage)
	return j.finish(c, func(api *client.Client, args []string) error {
		if err := pace.Check(); err != nil {
			return err
		}
		options := pace.Options()
		options.AllowMixedModels = mixedModels
		job, err := retry(c, api, args[0], options, expected, yes)
		if err != nil {
			return err
		}
		if id := job.UUID; pace.HasHooks() {
			if job, err = pace.FollowWithHooks(c, api, job, jobAction(job), j.output); err != nil {
				return pace.Explain(stoppedWaiting(id, err))
			}
			c.SetContext(context.WithoutCancel(c.Context())) // the results follow an interrupt too
			j.wait = true
		}
		return pace.Explain(j.show(c, api, job))
	})
}

// show prints a job with its nodes, with --wait after its end.
func (j *jobCommand) show(c *cobra.Command, api *client.Client, job *client.Job) (err error) {
	if job.WaitingWave > 0 && j.output == "table" {
		advice, err := waitingAdvice(c.Context(), api, job)
		if err != nil {
			return err
		}
		if j.wait {
			fmt.Fprint(c.ErrOrStderr(), advice)
		} else {
			defer fmt.Fprint(c.OutOrStdout(), "\n", advice)
		}
	}
	if id := job.UUID; j.wait && !job.Finished() {
		meter := batch.NewMeter(c, jobAction(job), job.Counts.Total, nil, j.output)
		job, err = api.WaitJob(c.Context(), id, meter.ShowJob)
		if meter.Finish(); err != nil {
			return stoppedWaiting(id, err)
		}
	}
	var nodes []*client.JobNode
	for n, err := range api.JobNodes(c.Context(), job.UUID) {
		if err != nil {
			return err
		}
		nodes = append(nodes, n)
	}
	if job.DryRun && j.output == "table" {
		defer orderOf(api, job).Show(c)
	}
	if err := printJob(c.OutOrStdout(), job, nodes, j.output); err != nil || !j.wait || job.State == "succeeded" {
		return err
	}
	return fmt.Errorf("job %s: %s did not succeed", job.State, batch.Share(job.Counts.Total-job.Counts.Succeeded, job.Counts.Total))
}

func stoppedWaiting(id string, err error) error {
	return errcode.Mark(errcode.Unconfirmed, fmt.Errorf("stopped waiting for job %s, which continues: %w", id, err))
}

func oneJob(c *cobra.Command, args []string) error {
	if len(args) != 1 || args[0] == "" {
		return cmdutil.Usagef("%s: wanted the UUID of one job, found %q; \"ferrite job list\" shows them", c.CommandPath(), args)
	}
	return nil
}
