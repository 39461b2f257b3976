// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/sched/ctxtime"
)

func newWait(a *cmdutil.API) *cobra.Command {
	var timeout time.Duration
	c := &cobra.Command{
		Use: "wait [NAME...]", Short: "Wait until conductors are back and take nodes",
		Long: `Wait until the named conductors are alive, have caught up with the log and take nodes. Without a name, wait for all members
and for a quorum. Use it between the steps of a rolling restart.

Standard error shows what the command is waiting for. After --timeout it names what is missing and exits with 1.`,
		Example: "  ferrite cluster wait c2 --timeout 2m\n" +
			"  ferrite cluster drain c2 && ssh c2 systemctl restart ferrite && ferrite cluster wait c2\n" +
			"  ferrite cluster wait",
		RunE: func(c *cobra.Command, names []string) error {
			if timeout < 0 {
				return cmdutil.Usagef("--timeout is %s: wanted 0 (no limit) or more", timeout)
			}
			return newClusterClient(a).wait(c, names, timeout)
		},
	}
	c.Flags().DurationVar(&timeout, "timeout", 10*time.Minute, "longest time to wait, 0 = no limit")
	return c
}

// wait ends when nothing is missing.
func (w *clusterClient) wait(c *cobra.Command, names []string, timeout time.Duration) error {
	ctx := c.Context()
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	began, last := time.Now(), ""
	for {
		s, err := w.status(ctx)
		var why string
		switch {
		case client.Status(err)/100 == 4: // wrong address or credentials
			return err
		case err == nil:
			why = withQuorumAdvice(lacking(s, names), s, time.Since(began))
		case ctx.Err() == nil:
			why = "no conductor answers: " + ui.OneLine(err)
		default:
			why = cmp.Or(last, "no conductor has answered")
		}
		if why == "" {
			_, err := fmt.Fprintf(c.OutOrStdout(), "%s, after %.1f s\n", present(s, names), time.Since(began).Seconds())
			return err
		}
		if why != last {
			fmt.Fprintln(c.ErrOrStderr(), "waiting: "+ui.Plain(why))
			last = why
		}
		if ctxtime.Sleep(ctx, 200*time.Millisecond) {
			continue
		}
		if c.Context().Err() != nil {
			return fmt.Errorf("interrupted: %s", ui.Plain(why))
		}
		return fmt.Errorf("after %s still: %s", timeout, ui.Plain(why))
	}
}

// behind is how many revisions a conductor may lag and still count as caught up: writes continue while it is queried.
const behind = 1000

// lacking returns why the named conductors, or all conductors and the quorum, are not ready; "" = they are.
func lacking(s *client.Cluster, names []string) string {
	var out []string
	for _, name := range wanted(s, names) {
		m, ok := s.Member(name)
		switch {
		case !ok:
			out = append(out, name+" is not a member: start it, and check its log (journalctl -u ferrite)")
		case m.State == client.StateGone:
			out = append(out, name+" is gone: start it, and check its log (journalctl -u ferrite)")
		case m.Problem != "":
			out = append(out, problemOf(m))
		case m.DrainedItself:
			out = append(out, name+` has drained itself until it can read its BMCs: "ferrite cluster members" says why`)
		case m.State == client.StateDraining || m.State == client.StateCordoned:
			out = append(out, fmt.Sprintf("%s is %s: a restart ends that, or \"ferrite cluster uncordon %s\"", name, m.State, name))
		case m.State != "alive":
			out = append(out, name+" is "+m.State)
		case m.Role == "joining":
			out = append(out, name+" is not in the log yet")
		case m.Lag > behind || m.Behind:
			out = append(out, name+" is catching up with the log")
		}
	}
	if len(out) == 0 && !s.Quorum && len(names) == 0 {
		out = append(out, s.Advice)
	}
	return strings.Join(out, "; ")
}

// normalStart is how long a healthy cluster may lack a quorum while it starts.
const normalStart = 5 * time.Second

// withQuorumAdvice adds what the quorum lacks to the reason for a long wait. Earlier it would only alarm the user.
func withQuorumAdvice(why string, s *client.Cluster, waited time.Duration) string {
	if why == "" || why == s.Advice || s.Quorum || waited < normalStart {
		return why
	}
	return why + "; " + s.Advice
}

func wanted(s *client.Cluster, names []string) []string {
	if len(names) > 0 {
		return names
	}
	for _, m := range s.Members {
		names = append(names, m.Name)
	}
	return names
}

// present returns the message for a successful wait.
func present(s *client.Cluster, names []string) string {
	all := slices.Clone(wanted(s, names))
	if len(all) == 1 {
		return all[0] + " is there"
	}
	return strings.Join(all, ", ") + " are there"
}
