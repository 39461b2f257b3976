// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"github.com/vbauerster/mpb/v8"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
)

func newDrain(a *cmdutil.API) *cobra.Command {
	var wait, noWait bool
	var timeout time.Duration
	c := &cobra.Command{
		Use: "drain NAME", Short: "Hand over all nodes of a conductor", Args: oneMember,
		Long: `Hand over all nodes of a conductor to the others, and wait until it has none.

Idle nodes move at once. A running operation finishes first or moves between two steps; no request fails. The conductor
still answers requests and keeps its replica and its vote. It stays drained until it is uncordoned or restarted.
SIGTERM also drains a conductor, but this command shows the progress and confirms that no node is left.
The last conductor of a conductor_group cannot be drained.

Ctrl-C ends the waiting, not the drain.`,
		Example: "  ferrite cluster drain c2\n" +
			"  ferrite cluster drain c2 && ssh c2 systemctl restart ferrite\n" +
			"  ferrite cluster drain c2 --no-wait && ferrite cluster members --watch",
		RunE: func(c *cobra.Command, args []string) error {
			if wait && noWait {
				return cmdutil.Usagef("--wait and --no-wait exclude each other")
			}
			if timeout < 0 {
				return cmdutil.Usagef("--timeout is %s: wanted 0 (no limit) or more", timeout)
			}
			w := newClusterClient(a)
			m, api, err := w.change(c, args[0], client.StateDraining)
			if err != nil {
				return err
			}
			defer api.Close()
			if noWait {
				_, err := fmt.Fprintf(c.OutOrStdout(), "%s drains: it had %s\n", m.Name, prose.Count(m.Nodes, "node"))
				return err
			}
			return w.drained(c, m, api, timeout)
		},
	}
	f := c.Flags()
	f.BoolVar(&wait, "wait", false, "wait until it has no node (the default)")
	f.BoolVar(&noWait, "no-wait", false, "return once the drain has started")
	f.DurationVar(&timeout, "timeout", 10*time.Minute, "longest time to wait, 0 = no limit; the drain continues after it")
	return c
}

func newCordon(a *cmdutil.API) *cobra.Command {
	return &cobra.Command{
		Use: "cordon NAME", Short: "Give a conductor no further nodes", Args: oneMember,
		Long: `Give a conductor no further nodes: it keeps managing those that it has. This lasts until the
conductor is uncordoned, drained or restarted.`,
		Example: "  ferrite cluster cordon c2",
		RunE: func(c *cobra.Command, args []string) error {
			m, api, err := newClusterClient(a).change(c, args[0], client.StateCordoned)
			if err != nil {
				return err
			}
			api.Close()
			_, err = fmt.Fprintf(c.OutOrStdout(), "%s is cordoned: it keeps its %s and takes no other\n", m.Name, prose.Count(m.Nodes, "node"))
			return err
		},
	}
}

func newUncordon(a *cmdutil.API) *cobra.Command {
	return &cobra.Command{
		Use: "uncordon NAME", Short: "Let a drained or cordoned conductor take nodes again", Args: oneMember,
		Long:    `Let a conductor that was drained or cordoned take nodes again: its own share comes back to it at once.`,
		Example: "  ferrite cluster uncordon c2",
		RunE: func(c *cobra.Command, args []string) error {
			m, api, err := newClusterClient(a).change(c, args[0], client.StateActive)
			if err != nil {
				return err
			}
			api.Close()
			_, err = fmt.Fprintf(c.OutOrStdout(), "%s takes nodes again\n", m.Name)
			return err
		},
	}
}

// change asks a conductor, at its own address, to be in another state.
func (w *clusterClient) change(c *cobra.Command, name, state string) (client.Member, *client.Client, error) {
	m, api, err := w.member(c.Context(), name)
	if err != nil {
		return m, nil, err
	}
	if api == nil {
		return m, nil, fmt.Errorf("conductor %s is gone, the others have its nodes already: if it does not come back, \"ferrite cluster evict %s\"", name, name)
	}
	if err := api.SetState(c.Context(), name, state); err != nil {
		defer api.Close()
		return m, nil, w.reach(c.Context(), api, m, err)
	}
	return m, api, nil
}

// drained waits until a conductor has no node.
func (w *clusterClient) drained(c *cobra.Command, m client.Member, api *client.Client, timeout time.Duration) error {
	ctx := c.Context()
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	began, total, left, silent := time.Now(), 0, m.Nodes, 0 // left: an estimate until the conductor reports
	operations := 0
	if !ui.IsTerminal(c.ErrOrStderr()) {
		defer ui.SayWaiting(c.ErrOrStderr(), ui.QuietWait, m.Name+" to finish its operations and hand over "+prose.Count(m.Nodes, "node"))()
	}
	var show func(done, total int)
	finish := func() {}
	defer func() { finish() }()
	for {
		s, err := api.Cluster(ctx)
		switch {
		case err == nil && s.Conductor != m.Name:
			return fmt.Errorf("%s is the address of conductor %s now, not of %s", ui.Plain(m.API), ui.Plain(s.Conductor), m.Name)
		case err == nil && s.Here.State == client.StateActive:
			return fmt.Errorf("conductor %s takes nodes again: it was uncordoned or restarted meanwhile", m.Name)
		case err == nil:
			silent = 0
			left, operations = s.Here.Active, s.Here.Operations
			total = max(total, left, m.Nodes)
			if show == nil {
				show, finish = drainProgress(c.ErrOrStderr(), total)
			}
			show(total-left, total)
			if x, ok := s.Member(m.Name); left == 0 && ok && x.Nodes == 0 {
				finish()
				finish = func() {}
				_, err := fmt.Fprintf(c.OutOrStdout(), "%s has no node any more, after %.1f s: %s, or give nodes back by \"ferrite cluster uncordon %s\"\n", m.Name, time.Since(began).Seconds(), whenToStop(s, x), m.Name)
				return err
			}
		case ctx.Err() == nil:
			if silent++; silent >= 10 {
				return fmt.Errorf("conductor %s does not answer any more; \"ferrite cluster members\" shows whether it is gone: %w", m.Name, err)
			}
		}
		if ctxtime.Sleep(ctx, 100*time.Millisecond) {
			continue
		}
		if c.Context().Err() != nil {
			return fmt.Errorf("interrupted with %s left on %s: the drain continues, \"ferrite cluster uncordon %s\" ends it", prose.Count(left, "node"), m.Name, m.Name)
		}
		return fmt.Errorf("%s still has %s after %s, with %s under way: the drain continues; \"ferrite node list --long\" shows what runs (reservation)", m.Name, prose.Count(left, "node"), timeout, prose.Count(operations, "operation"))
	}
}

// whenToStop is the advice for a drained member. Writes need its vote while another voter is behind and there is none to spare.
func whenToStop(s *client.Cluster, drained client.Member) string {
	if s.Survives == 0 && (drained.Role == "leader" || drained.Role == "voter") {
		for _, m := range s.Members {
			if m.Behind && m.Name != drained.Name {
				return fmt.Sprintf("stop it only after \"ferrite cluster wait %s\", because that conductor is behind the log", ui.Plain(m.Name))
			}
		}
	}
	return "stop it"
}

// drainProgress is a bar on a terminal.
func drainProgress(w io.Writer, total int) (show func(done, total int), finish func()) {
	if !ui.IsTerminal(w) || total == 0 {
		return func(int, int) {}, func() {}
	}
	p := ui.NewBars(w, 40, 100*time.Millisecond)
	bar := ui.AddCounter(p, "  handed over", total, mpb.BarRemoveOnComplete())
	return func(done, total int) {
			bar.SetTotal(int64(total), false)
			bar.SetCurrent(int64(done))
		}, func() {
			bar.Abort(true)
			p.Wait()
		}
}

func newEvict(a *cmdutil.API) *cobra.Command {
	var yes bool
	c := &cobra.Command{
		Use: "evict NAME", Short: "Remove a permanently lost conductor from the cluster", Args: oneMember,
		Long: `Remove a permanently lost conductor from the log and the list of conductors.

This is not urgent. A lost conductor's nodes are taken over in about a second, and a non-voter, if there is one, gets its
vote within ten seconds. Until it is evicted, it can return and resume. Afterwards the log no longer counts on it, and it
can only join as a new member. A running conductor cannot be evicted: stop it first. If an eviction fails half-way, repeat
the command.`,
		Example: "  ferrite cluster evict c3\n" +
			"  ferrite cluster evict c3 --yes",
		RunE: func(c *cobra.Command, args []string) error {
			w, name := newClusterClient(a), args[0]
			m, other, err := w.member(c.Context(), name)
			var stranger *unknownMemberError
			if errors.As(err, &stranger) && w.left(c.Context(), name) {
				err = nil
			}
			if err != nil {
				return err
			}
			if other != nil {
				other.Close()
				return fmt.Errorf("conductor %s is %s: only one that is gone is evicted; stop it first", name, m.State)
			}
			if err := cmdutil.Confirm(c, yes, fmt.Sprintf("Conductor %s is gone. The log will not count on it any more; if it is started again, it joins as a new member.\nEvict %s?", name, name)); err != nil {
				return err
			}
			api, err := w.at(w.urls[0])
			if err != nil {
				return err
			}
			defer api.Close()
			if err := api.Evict(c.Context(), name); err != nil {
				return cmdutil.Explain(err, a)
			}
			s, err := w.status(c.Context())
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), "%s is evicted. The cluster %s.\n", name, ui.Plain(s.Advice))
			return err
		},
	}
	c.Flags().BoolVar(&yes, "yes", false, "do not ask")
	return c
}
