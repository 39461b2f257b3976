// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package job

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
)

func (j *jobCommand) newContinue() *cobra.Command {
	c := &cobra.Command{
		Use: "continue JOB", Short: "Start the wave that a job is waiting for", Args: oneJob,
		Long: `Start the next wave of a job that waits between its waves. A command with --before or --after does that by itself.
This command runs neither, so first check that the last wave is back, and drain the next one.

At a prompt, it asks before it starts the waiting wave. A script names the wave, so that a repeat starts no second one.`,
		Example: "  ferrite job continue $job\n  ferrite job continue $job --wave 3",
	}
	wave := c.Flags().Int("wave", 0, "the wave to start; nothing changes if it was continued before")
	return j.finish(c, func(api *client.Client, args []string) (err error) {
		if !c.Flags().Changed("wave") {
			if *wave, err = confirmWave(c, api, args[0]); err != nil {
				return err
			}
		}
		job, err := api.ContinueJob(c.Context(), args[0], *wave)
		if err != nil {
			return err
		}
		return j.show(c, api, job)
	})
}

// confirmWave returns the waiting wave if a person wants it to start.
func confirmWave(c *cobra.Command, api *client.Client, id string) (int, error) {
	job, err := api.GetJob(c.Context(), id)
	if err != nil {
		return 0, err
	}
	if job.WaitingWave == 0 {
		return 0, fmt.Errorf(`no wave of the job is waiting: "ferrite job show %s" says how far it is`, job.UUID)
	}
	nodes, err := nodesOfWave(c.Context(), api, job, job.WaitingWave)
	if err != nil {
		return 0, err
	}
	if !ui.Typed(c.InOrStdin(), c.ErrOrStderr()) {
		return 0, cmdutil.Usagef("a script must name the wave: add --wave %d to start %s", job.WaitingWave, nodes)
	}
	return job.WaitingWave, cmdutil.Prompt(c, fmt.Sprintf("Go on with %s of wave %d (%s)?", jobAction(job), job.WaitingWave, nodes))
}

// nodesOfWave returns a host range.
func nodesOfWave(ctx context.Context, api *client.Client, job *client.Job, wave int) (string, error) {
	nodes, err := api.WaveNodes(ctx, job.UUID, wave)
	var names []string
	for _, n := range nodes {
		names = append(names, cmp.Or(n.Name, n.UUID))
	}
	return ui.Plain(hostrange.FoldEnds(names)), err
}

// waitingAdvice says what a job waits for, what a command that has died may have left drained, and how to go on.
func waitingAdvice(ctx context.Context, api *client.Client, job *client.Job) (string, error) {
	next, err := nodesOfWave(ctx, api, job, job.WaitingWave)
	if err != nil {
		return "", err
	}
	drained := next
	if job.Wave > 0 {
		last, err := nodesOfWave(ctx, api, job, job.Wave)
		if err != nil {
			return "", err
		}
		drained = last + " or " + next
	}
	return fmt.Sprintf(`Wave %[2]d (%[3]s) waits to be continued. The job is canceled at %[4]s otherwise.
If a command with --before or --after has died, %[5]s may still be drained.
To start the wave without them: ferrite job continue %[1]s --wave %[2]d
To go on with them: ferrite job cancel %[1]s; then ferrite job retry %[1]s --before ... --after ...
`, job.UUID, job.WaitingWave, next, job.WaitingUntil.Format(time.RFC3339), drained), nil
}
