// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardownlimit

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/config"
	"ferrite/internal/text/prose"
)

const groupLong = `Show or lift the hourly limit on tearing down machines in use.

The setting max_teardowns_per_hour limits how many machines in use the cluster undeploys, rebuilds or deletes in an hour. One
request more trips the limit, and all such requests get 503 until an admin lifts it. By default the limit is a tenth of the
machines in use, from 50 to 1,000, and counts only erasures outside of jobs with a confirmed count. See docs/guides/REFUSALS.md.`

// New returns the command "ferrite teardown-limit".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	show := command(a, (*client.Client).TeardownLimit, &cobra.Command{
		Use: "show", Short: "Show the limit, and how much of it is used",
		Long:    "Show the limit, how many machines count against it, whether it has tripped, and the conductors with another limit.",
		Example: "  ferrite teardown-limit show\n  ferrite teardown-limit show -o json | jq .remaining",
	})
	return cmdutil.Group("teardown-limit", "Show or lift the hourly limit on teardowns", groupLong,
		"  ferrite teardown-limit show\n  ferrite teardown-limit lift", show, newLift(a))
}

func newLift(a *cmdutil.API) *cobra.Command {
	var allow int
	period := time.Hour
	c := &cobra.Command{
		Use: "lift", Short: "Let teardowns go on, or allow a large one",
		Long: `Let teardowns go on, and start a new count. First stop the program that has tripped the limit: Metal3 and scripts repeat their requests.

With --allow, that many further machines do not count, no matter who tears them down. Each lift replaces the allowance before it.`,
		Example: "  ferrite teardown-limit lift\n  ferrite teardown-limit lift --allow 400 --for 4h",
	}
	c.Flags().IntVar(&allow, "allow", 0, "machines in use that may be torn down beyond the limit")
	config.DurationFlag(c.Flags(), &period, "for", "how long that allowance lasts, up to 168h")
	return command(a, func(api *client.Client, ctx context.Context) (*client.TeardownLimit, error) {
		var allowance client.Allowance
		switch {
		case allow < 0 || period <= 0:
			return nil, cmdutil.Usagef("--allow is %d and --for is %s: wanted positive values", allow, period)
		case allow > 0:
			allowance = client.Allowance{Machines: allow, Period: period.Seconds()}
		case c.Flags().Changed("for"):
			return nil, cmdutil.Usagef("--for says how long an allowance lasts: add --allow")
		}
		return api.LiftTeardownLimit(ctx, allowance)
	}, c)
}

// command completes a command that makes one request and reports the limit.
func command(a *cmdutil.API, request func(*client.Client, context.Context) (*client.TeardownLimit, error), c *cobra.Command) *cobra.Command {
	return cmdutil.Report(a, c, request, func(l *client.TeardownLimit) []byte { return l.Raw }, printLimit)
}

func printLimit(w io.Writer, l *client.TeardownLimit) {
	switch {
	case l.Remaining == nil:
		fmt.Fprintln(w, "Any number of machines in use can be torn down, because max_teardowns_per_hour is 0.")
	case l.Tripped:
		fmt.Fprintf(w, "The limit of %s in an hour tripped at %s. The teardowns that it counts are refused.\n",
			prose.Count(l.Limit, "machine"), l.TrippedAt.Format(time.RFC3339))
		fmt.Fprintln(w, `Find and stop the cause (see docs/guides/REFUSALS.md), then run "ferrite teardown-limit lift".`)
	default:
		fmt.Fprintf(w, "The limit is %s in an hour. With %d counted, %d more can be torn down now.\n", prose.Count(l.Limit, "machine"), l.Counted, *l.Remaining)
	}
	if l.Auto {
		fmt.Fprintln(w, "This is the default limit. It counts only erasures, and no job whose count of machines in use was confirmed or stated.")
	}
	if l.Allowed > 0 {
		fmt.Fprintf(w, "That includes an allowance of %s, which lasts until %s.\n", prose.Count(l.Allowed, "machine"), l.AllowedUntil.Format(time.RFC3339))
	}
	if !l.LiftedAt.IsZero() {
		fmt.Fprintf(w, "It was last lifted by %s at %s.\n", ui.Plain(l.LiftedBy), l.LiftedAt.Format(time.RFC3339))
	}
	for _, other := range l.Differing {
		if name := ui.Plain(other.Conductor); other.Limit == 0 {
			fmt.Fprintf(w, "Conductor %s has no limit: requests that it receives for its own nodes are neither counted nor refused.\n", name)
		} else {
			fmt.Fprintf(w, "Conductor %s has another max_teardowns_per_hour: give all conductors the same.\n", name)
		}
	}
}
