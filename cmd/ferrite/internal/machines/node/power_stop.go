// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/errcode"
	"ferrite/node"
)

// stopFlags make a power-off an emergency stop.
type stopFlags struct {
	keepOff    string
	forceAfter time.Duration
}

func (s *stopFlags) bind(c *cobra.Command) {
	c.Flags().StringVar(&s.keepOff, "keep-off", "", "with off or soft-off: let nothing start the machines until restore, for this `reason`")
	c.Flags().DurationVar(&s.forceAfter, "force-after", 0,
		"with soft-off: cut the power of the systems that still run after this time (default: never, or with --keep-off after soft_power_off_timeout)")
}

// checkReason comes before the nodes are looked up. Without a reason, the value of the next flag would pass for a node.
func (s *stopFlags) checkReason(c *cobra.Command) error {
	length := utf8.RuneCountInString(strings.TrimSpace(s.keepOff))
	switch {
	case !c.Flags().Changed("keep-off"):
		return nil
	case length == 0 || length > node.MaxKeepOffReason:
		return cmdutil.Usagef("--keep-off: wanted a reason of 1 to %d characters, like 'cooling failure'", node.MaxKeepOffReason)
	case strings.HasPrefix(s.keepOff, "--"):
		return cmdutil.Usagef("--keep-off: wanted a reason, found the flag %.40q", s.keepOff)
	default:
		return nil
	}
}

func (s *stopFlags) check(c *cobra.Command, target node.PowerState) error {
	given := c.Flags().Changed
	keeps, forces := given("keep-off"), given("force-after")
	switch {
	case keeps && target.Final() != node.PowerOff:
		return cmdutil.Usagef("--keep-off goes only with off and soft-off")
	case keeps && given("expect-in-use"):
		return cmdutil.Usagef("--expect-in-use does not go with --keep-off, which stops whatever runs")
	case forces && target != node.SoftPowerOff:
		return cmdutil.Usagef("--force-after goes only with soft-off")
	case forces && s.forceAfter <= 0:
		return cmdutil.Usagef(`--force-after is %s: wanted a time like 2m, or "off" for no shutdown`, s.forceAfter)
	case keeps && given("watch"):
		return cmdutil.Usagef(`--watch does not go with --keep-off: use "ferrite node list --watch" beside it`)
	default:
		return nil
	}
}

func (s *stopFlags) shutdown(target node.PowerState) client.Shutdown {
	return client.Shutdown{Soft: target == node.SoftPowerOff, ForceAfter: s.forceAfter, KeepOff: s.keepOff}
}

// acceptedOnly sends the single requests that stand in for a job which the cluster refuses, as on a full disk.
func acceptedOnly(m *batch.Runner, send func(context.Context, string) error) func(context.Context, string) (string, error) {
	return func(ctx context.Context, name string) (string, error) {
		return "accepted", cmdutil.Explain(m.Retry(ctx, true, func() error { return send(ctx, name) }), m.API)
	}
}

// errNothingStopped is the error of an emergency stop that the cluster has not taken.
var errNothingStopped = errcode.Mark(errcode.Unavailable, errors.New(`no machine was stopped, because the cluster cannot take changes now. `+
	`"ferrite cluster members" shows which conductors are missing. Bring most of them back, or use the BMCs, and then repeat this command`))

// wasNotTaken reports whether the cluster has refused a request without any effect, as it does without a quorum.
func wasNotTaken(err error) bool {
	answer, ok := errors.AsType[*client.Error](err)
	return ok && answer.Status == http.StatusServiceUnavailable && answer.Unchanged
}

// runStop runs an emergency stop, and says so if it has reached no node.
func runStop(c *cobra.Command, m *batch.Runner, names []string, send func(context.Context, string) error) error {
	var refused, reached atomic.Bool
	m.PreferJob(nil)
	err := m.Run(c, "keep off", names, acceptedOnly(m, func(ctx context.Context, name string) error {
		err := send(ctx, name)
		if wasNotTaken(err) {
			refused.Store(true)
		} else {
			reached.Store(true)
		}
		return err
	}))
	if refused.Load() && !reached.Load() {
		return errNothingStopped
	}
	return err
}

func newPowerRestore(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	var reason string
	c := &cobra.Command{
		Use: "restore TARGETS...", Short: "End --keep-off, and start the machines that ran",
		Long: `End --keep-off, and start the machines that ran, at the pace of a power-on. It runs as a job, waits for its end,
and needs the system scope. If the machines are kept off for different reasons, --reason names the one that ends.

A machine that was switched off during the stop stays off. So do those in maintenance, and those whose work was interrupted:
they are listed with the next step, and are no longer kept off. The exit code is 1 if any start failed. To try those
again, restore them by name.`,
		Example: "  ferrite node power restore --select kept_off=true --reason 'cooling failure'\n" +
			"  ferrite node power restore 'r07n[01-20]' --wave-size 5 --interval 30s",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if c.Flags().Changed("reason") && strings.TrimSpace(reason) == "" {
				return cmdutil.Usagef("--reason is empty: wanted the text of the stop that ends")
			}
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			}
			job, send := client.JobRequest{Verb: "power", Target: client.PowerRestore}, api.RestorePower
			if reason != "" {
				job.Args = map[string]any{"reason": reason}
				send = func(ctx context.Context, name string) error { return api.EndStop(ctx, name, reason) }
			}
			m.OfferJob(api, job, string(node.PowerOn))
			if !m.DryRun() {
				m.PreferJob(restored(reason))
			}
			return m.Run(c, "power restore", names, acceptedOnly(m, send))
		}),
	}
	c.Flags().StringVar(&reason, "reason", "", "end only the stop with this `text`; a machine that has another stays off")
	c.Flags().Bool("wait", true, "wait until it is done, which a restore always does without --detach")
	m.Bind(c)
	m.BindJob(c)
	return c
}

// restored returns what words the result of one node.
func restored(reason string) func(string, bool, error) (string, error) {
	return func(_ string, unchanged bool, err error) (string, error) {
		isNote := client.Status(err) == 0 // a refusal may have the same code
		switch {
		case unchanged && reason != "":
			return "not kept off for this reason", nil
		case unchanged:
			return "not kept off", nil
		case isNote && errcode.Marked(err) == errcode.KeptOff:
			return batch.WithNote("still kept off", err.Error()), nil
		case errcode.Marked(err) == errcode.LeftOff:
			return batch.WithNote("left off", err.Error()), nil
		default:
			return string(node.PowerOn), err
		}
	}
}
