// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

func newMembers(a *cmdutil.API) *cobra.Command {
	var output string
	var watch bool
	var every time.Duration
	c := &cobra.Command{
		Use: "members", Short: "List the conductors, and say what the cluster survives", Args: cmdutil.NoArgs,
		Long: `List the conductors, and say what the cluster survives.

State: alive, starting (takes no requests yet), draining (hands over its nodes), cordoned (takes no new nodes),
       cut (cannot reach the log, so others may take its nodes), or gone. Trouble follows it: hung (its disk does not
       answer), damaged (it is being repaired), or disputed (a digest differs, and no majority decides).
Role:  leader, voter, or non-voter (keeps a full replica and can replace a lost voter).
Lag:   revisions behind the log.
Nodes: the number assigned to it.

The exit code is 1 without a quorum. --watch keeps the list up to date, even if the conductor that it asks goes down;
without a terminal it prints the list and then one line for each change.`,
		Example: "  ferrite cluster members\n" +
			"  ferrite cluster members --watch\n" +
			"  ferrite cluster members -o json | jq -r '.members[] | select(.state != \"alive\") | .name'",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := cmdutil.CheckWatch(watch, output, every); err != nil {
				return err
			}
			w := newClusterClient(a)
			if watch {
				return w.watch(c, every)
			}
			s, err := w.status(c.Context())
			if err != nil {
				return err
			}
			if output != "table" {
				err = ui.PrintRaw(c.OutOrStdout(), s.Raw, output)
			} else {
				err = printMembers(c.OutOrStdout(), s, ui.PaletteFor(c.OutOrStdout()))
			}
			if err == nil && !s.Quorum {
				err = noQuorum(s)
			}
			return err
		},
	}
	f := c.Flags()
	cmdutil.OutputFlag(c, &output, "table", "json", "yaml")
	f.BoolVar(&watch, "watch", false, "keep updating until Ctrl-C")
	f.DurationVar(&every, "interval", time.Second, "with --watch: time between updates")
	return c
}

// noQuorum is the error for a status without a quorum. A conductor that is out of service speaks only for itself.
func noQuorum(s *client.Cluster) error {
	if m, _ := s.Member(s.Conductor); m.Trouble != nil && m.Trouble.Disables {
		return fmt.Errorf("%s is out of service: nothing can be changed through it", ui.Plain(m.Name))
	}
	return errors.New("the cluster has no quorum: nothing can be changed")
}

// stateColours maps member states to colours.
var stateColours = map[string]string{"alive": ui.Green, "starting": ui.Yellow, "draining": ui.Yellow, "cordoned": ui.Yellow, "cut": ui.Red, "gone": ui.Red}

func printMembers(out io.Writer, s *client.Cluster, colour ui.Palette) error {
	w := ui.NewTable("Name", "State", "Role", "Nodes", "Lag", "Version", "Group", "API")
	for _, m := range ui.ByName(s.Members, func(m client.Member) string { return m.Name }) {
		lag := fmt.Sprint(m.Lag)
		if m.State == client.StateGone || m.Problem != "" {
			lag = "?"
		}
		state, paint := stateOf(m)
		w.Add(ui.Plain(m.Name), colour.Paint(paint, ui.Plain(state)), ui.Plain(m.Role), m.Nodes, lag, ui.Plain(m.Version), ui.Plain(m.Group), ui.Plain(m.API))
	}
	b := w.Render() + "\n\n" + capital(ui.Plain(s.Advice)) + ".\n" + versionLines(s.Version) + nextExpiry(s)
	if f := s.Formats; f.New && f.RecordsToMove > 0 {
		b += "Large values are being moved to the new formats: " + prose.Count(f.RecordsToMove, "record") + " left.\n"
	}
	for _, x := range s.Warnings {
		b += colour.Paint(ui.Yellow, "Warning") + ": " + ui.Plain(x) + ".\n"
	}
	for _, m := range s.Members {
		if m.Problem != "" {
			b += colour.Paint(ui.Red, "Problem") + ": " + ui.Plain(problemOf(m)) + ".\n"
		}
	}
	_, err := io.WriteString(out, b)
	return err
}

// problemOf describes the problem of a member that has one.
func problemOf(m client.Member) string {
	if m.Trouble != nil && m.Trouble.Disables {
		return m.Name + " is out of service: " + m.Problem
	}
	return m.Name + " does not answer for its log: " + m.Problem
}

// stateOf is a member's state, followed by the trouble of its disk or data.
func stateOf(m client.Member) (text, colour string) {
	switch {
	case m.Trouble == nil:
		return m.State, stateColours[m.State]
	case m.Trouble.Disables:
		return m.State + ", " + m.Trouble.Kind, ui.Red
	}
	return m.State + ", " + m.Trouble.Kind, ui.Yellow
}

// nextExpiry names the certificate that expires first.
func nextExpiry(s *client.Cluster) string {
	var first client.Member
	for _, m := range s.Members {
		if m.CertificateEnds != nil && (first.CertificateEnds == nil || m.CertificateEnds.Before(*first.CertificateEnds)) {
			first = m
		}
	}
	if first.CertificateEnds == nil {
		return ""
	}
	var note string
	if first.CertificateRenews {
		note = " It renews itself."
	}
	return fmt.Sprintf("Next certificate to expire: %s, on %s.%s\n", ui.Plain(first.Name), first.CertificateEnds.UTC().Format(time.DateOnly), note)
}

func capital(s string) string {
	if s == "" {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// watch redraws the member list periodically.
func (w *clusterClient) watch(c *cobra.Command, every time.Duration) error {
	out, known := c.OutOrStdout(), map[string]string{}
	return cmdutil.Watch(c, every, func(live, first bool) error {
		switch s, err := w.status(c.Context()); {
		case err != nil && (first || c.Context().Err() != nil):
			return err
		case err != nil:
			fmt.Fprintln(c.ErrOrStderr(), "no conductor answers, trying again:", ui.Plain(err.Error()))
		case live:
			return redrawMembers(out, s, every)
		case first:
			memberChanges(io.Discard, s, known)
			return printMembers(out, s, false)
		default:
			memberChanges(out, s, known)
		}
		return nil
	})
}

func redrawMembers(out io.Writer, s *client.Cluster, every time.Duration) error {
	var b bytes.Buffer
	if err := printMembers(&b, s, ui.PaletteFor(out)); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "\x1b[H\x1b[2J%s  every %s, Ctrl-C ends\n%s", time.Now().Format("15:04:05"), every, b.String())
	return err
}

// memberChanges prints a line for each member whose state differs from known.
func memberChanges(out io.Writer, s *client.Cluster, known map[string]string) {
	at, seen := time.Now().Format("15:04:05"), map[string]bool{}
	tell := func(name, now string) {
		seen[name] = true
		if was, ok := known[name]; !ok || was != now {
			fmt.Fprintf(out, "%s  %s  %s -> %s\n", at, ui.Plain(name), cmp.Or(was, "new"), now)
		}
		known[name] = now
	}
	for _, m := range s.Members {
		state, _ := stateOf(m)
		tell(m.Name, ui.Plain(state+", "+m.Role+", "+prose.Count(m.Nodes, "node")))
	}
	for name, was := range known {
		if !seen[name] {
			delete(known, name)
			fmt.Fprintf(out, "%s  %s  %s -> no member\n", at, ui.Plain(name), was)
		}
	}
}
