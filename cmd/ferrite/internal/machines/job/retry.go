// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package job

import (
	"cmp"
	"context"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/consent"
)

// retried are the states of the nodes that a retry repeats.
var retried = []string{"failed", "skipped"}

// orderOf returns a job's request for all its nodes.
func orderOf(api *client.Client, job *client.Job) consent.Order {
	return consent.Order{
		What: strings.TrimSuffix(jobAction(job), dryRunMark), Verb: job.Verb, Target: job.Target,
		Plan: func(ctx context.Context) (*client.Plan, error) { return api.JobPlan(ctx, job.UUID) },
	}
}

// retry obtains consent and starts the retry of a job. The conductor refuses one that is running or has been retried.
func retry(c *cobra.Command, api *client.Client, id string, options client.JobOptions, expected batch.Expected, yes bool) (*client.Job, error) {
	first, err := api.GetJob(c.Context(), id)
	if err != nil {
		return nil, err
	}
	if first.Finished() && first.RetriedBy == "" && !first.DryRun {
		expected.Shown, err = confirmRetry(c, api, first, options, yes)
		if err != nil {
			return nil, err
		}
	}
	options.ExpectInUse = expected.Number()
	return api.RetryJob(c.Context(), id, options)
}

// confirmRetry returns the number of machines in use to expect; with nil, the retry is as bounded or unbounded as the first job.
func confirmRetry(c *cobra.Command, api *client.Client, first *client.Job, options client.JobOptions, yes bool) (*int, error) {
	order := orderOf(api, first)
	order.Plan = func(ctx context.Context) (*client.Plan, error) { return api.RetryPlan(ctx, first.UUID, options) }
	for n, err := range api.JobNodes(c.Context(), first.UUID, retried...) {
		if err != nil {
			return nil, err
		}
		if n.UUID != "" {
			order.Names = append(order.Names, cmp.Or(n.Name, n.UUID))
		}
	}
	given, err := order.Obtain(c, yes)
	if countsAgain := given.Typed || yes && first.ExpectInUse != nil; countsAgain {
		return given.InUse, err
	}
	return nil, err
}
