// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doubt

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

const groupLong = `Show or lift the doubt whether the data folder is older than the machines.

Doubt arises when conductors start without a running peer, and find a copied folder, a long downtime, or a machine that they
did not start. Until it is lifted, no machine is erased, deployed, reset or switched off by force. See docs/guides/BACKUP.md.`

// New returns the command "ferrite doubt".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	show := command(a, (*client.Client).Doubt, printDoubt, &cobra.Command{
		Use: "show", Short: "Show the evidence for doubt, and the nodes that it concerns",
		Long: `Show whether there is doubt about the data folder, the evidence for it, the nodes whose work it holds, and the nodes whose
machines may be in use against their records.`,
		Example: "  ferrite doubt show\n  ferrite doubt show -o json | jq -r '.suspect.nodes[].name'",
	})
	lift := command(a, (*client.Client).LiftDoubt, printLifted, &cobra.Command{
		Use: "lift", Short: "End the doubt, and let the held work go on",
		Long: `End the doubt. Held work goes on only if the agent that it had answers. Nodes whose machines may be in use stay in
maintenance, and API tokens stay held until "ferrite token confirm". The command lists both.

A machine that was deployed after the folder was copied, and is off now, looks free. If the folder really is older, put the
available nodes into maintenance first.`,
		Example: "  ferrite doubt lift",
	})
	return cmdutil.Group("doubt", "Show or lift the doubt about an older data folder", groupLong, "  ferrite doubt show\n  ferrite doubt lift", show, lift)
}

// status is the doubt, and the API tokens that stay held when it is lifted.
type status struct {
	*client.Doubt
	tokens    []string // the unconfirmed ones that the caller sees
	tokensErr error    // why they are not known
	blocks    bool     // the blocks of persons wait for an admin
	wasOpen   bool     // there was doubt before the request
}

// command completes a command that makes a request and reports its answer.
func command(a *cmdutil.API, request func(*client.Client, context.Context) (*client.Doubt, error), report func(io.Writer, status), c *cobra.Command) *cobra.Command {
	ask := func(api *client.Client, ctx context.Context) (status, error) {
		before, _ := api.Doubt(ctx) // the answer to a lift does not say whether there was any doubt
		d, err := request(api, ctx)
		if err != nil {
			return status{}, err
		}
		tokens, err := api.Tokens(ctx)
		if client.Status(err) == http.StatusConflict { // the conductor's way of authentication has no API tokens
			err = nil
		}
		blocks, _ := api.Blocks(ctx) // most conductors have no company sign-in, and only admins may ask
		return status{d, client.UnconfirmedTokens(tokens), err, blocks.Unconfirmed, before != nil && before.Open}, nil
	}
	return cmdutil.Report(a, c, ask, func(s status) []byte { return s.Raw }, report)
}

func printDoubt(w io.Writer, d status) {
	if !d.Open {
		printLifted(w, d)
		return
	}
	fmt.Fprintln(w, "The data folder may be older than the machines, so none is erased, deployed, reset or switched off by force.")
	fmt.Fprintln(w, "\nEvidence:")
	for _, e := range d.Evidence {
		fmt.Fprintf(w, "  %s: %s\n", ui.Plain(e.Kind), ui.Plain(e.Text))
	}
	printNodes(w, "Work is held on %s:", d.Held)
	printSuspects(w, d)
	fmt.Fprintln(w, "\nIf the folder is the newest one, run \"ferrite doubt lift\". If it is older, machines that were deployed since and are off")
	fmt.Fprintln(w, "look free: put the available nodes into maintenance first. See docs/guides/BACKUP.md.")
	fmt.Fprintln(w, "API tokens from before the doubt do not work until \"ferrite token confirm\", which is a step of its own.")
}

func printLifted(w io.Writer, d status) {
	if d.wasOpen {
		fmt.Fprintln(w, "The doubt is lifted. Machines can be erased and deployed again, and held work goes on if its agent still answers.")
	} else {
		fmt.Fprintln(w, "There is no doubt about the data folder, so there is nothing to lift.")
	}
	if d.LiftedAt != nil && !d.wasOpen {
		fmt.Fprintf(w, "The last one was lifted by %s at %s.\n", ui.Plain(d.LiftedBy), d.LiftedAt.Format(time.RFC3339))
	}
	printSuspects(w, d)
	if d.Suspect.Count > 0 {
		fmt.Fprintln(w, `Adopt a machine that is in use (docs/guides/BACKUP.md). For a free one, run "ferrite node free" after a restore, or else "ferrite node maintenance off NODE".`)
	}
	printTokens(w, d)
	if d.blocks {
		fmt.Fprintln(w, "\nEarlier company sessions are still held. If the data is older, repeat the lost blocks of persons. Then run \"ferrite person confirm\".")
	}
}

func printSuspects(w io.Writer, d status) {
	printNodes(w, "Maintenance protects %s, which may be in use. Check each machine before you unset it:", d.Suspect)
}

// mostTokens is how many tokens are named.
const mostTokens = 20

func printTokens(w io.Writer, d status) {
	if d.tokensErr != nil {
		fmt.Fprintf(w, "\nAPI tokens may still be held, but they could not be listed: %s\nAn admin sees them with \"ferrite token list\".\n", ui.Plain(d.tokensErr.Error()))
	}
	if len(d.tokens) == 0 {
		return
	}
	fmt.Fprintf(w, "\nScripts still get 401 with %s, which may have been revoked after the data was copied:\n", prose.Count(len(d.tokens), "API token"))
	for _, name := range d.tokens[:min(len(d.tokens), mostTokens)] {
		fmt.Fprintln(w, " ", ui.Plain(name))
	}
	if more := len(d.tokens) - mostTokens; more > 0 {
		fmt.Fprintf(w, "  and %d more\n", more)
	}
	fmt.Fprintln(w, `If the data is older, repeat those revocations. Then run "ferrite token confirm --all".`)
}

// printNodes prints a list that is not empty. The heading has a place for the number of nodes.
func printNodes(w io.Writer, heading string, list client.DoubtNodes) {
	if list.Count == 0 {
		return
	}
	fmt.Fprintf(w, "\n"+heading+"\n", prose.Count(list.Count, "node"))
	for _, n := range list.Nodes {
		line := fmt.Sprintf("%s (%s)", cmp.Or(n.Name, n.UUID), n.State)
		if n.Reason != "" {
			line += ": " + n.Reason
		}
		fmt.Fprintln(w, " ", ui.Plain(line))
	}
	if more := list.Count - len(list.Nodes); more > 0 {
		fmt.Fprintf(w, "  and %d more\n", more)
	}
}
