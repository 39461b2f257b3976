// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/wording"
	"ferrite/node"
)

func newRelease(a *cmdutil.API) *cobra.Command {
	var guard, unknownState, powerCut bool
	var output string
	c := &cobra.Command{
		Use: "release NODE", Short: "End the operation that holds a stuck node, by force", Args: oneNode,
		Long: `End the operation that holds a stuck node, and lift the node's quarantine if it has one.

The operation ends with an error, and the state of the machine is unknown: check it before the next change. The release takes
about 11 seconds, until no earlier command can reach the BMC any more. It is recorded in the audit log.

With --guard it lifts the guard that keeps the power on while the BMC may write firmware, and nothing else. Check on the BMC
first that nothing is written: a power cut can destroy the board.

Without --allow the command only shows what it would end. What MAAS calls a release is "ferrite node undeploy".`,
		Example: "  ferrite node release r07n09            # what holds it?\n" +
			"  ferrite node release r07n09 --allow unknown-state\n" +
			"  ferrite node release r07n09 --guard --allow power-cut",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			wrongWord := powerCut
			if guard {
				wrongWord = unknownState
			}
			if wrongWord {
				return cmdutil.Usagef("wanted --allow unknown-state to end an operation, or --guard --allow power-cut to lift the guard")
			}
			force := unknownState || powerCut
			release := api.Release
			if guard {
				release = api.ReleaseGuard
			} else if force {
				fmt.Fprintf(c.ErrOrStderr(), "releasing %s: waiting until commands on their way can no longer be sent\n", ui.Plain(args[0]))
			}
			r, err := release(c.Context(), args[0], force)
			if err != nil {
				refusal, refused := errors.AsType[*client.Error](err)
				if refused && !guard && refusal.Status == http.StatusConflict {
					refusal.Text += pointToUndeploy(c.Context(), api, args[0])
				}
				return cmdutil.Explain(err, a)
			}
			out := c.OutOrStdout()
			if output != "table" {
				return ui.Print(out, r, output)
			}
			fmt.Fprintf(out, "released %s\n", ui.Plain(cmp.Or(r.Name, r.Node)))
			if r.Operation != "" {
				fmt.Fprintf(out, "  ended   the %s, at %q, of conductor %s (operation %s)\n",
					ui.Plain(wording.Operation(cmp.Or(r.Target, r.Verb))), wording.Phase(r.Phase), ui.Plain(r.Conductor), r.Operation)
				fmt.Fprintf(out, "  asked   by %s, request %s, %s\n", ui.Plain(cmp.Or(r.By, "nobody by name")), cmp.Or(ui.Plain(r.Request), "none"), since(r.Since))
			}
			if r.Quarantined != "" {
				fmt.Fprintf(out, "  lifted  the quarantine because of: %s\n", ui.Plain(r.Quarantined))
			}
			if r.Guard != "" {
				fmt.Fprintf(out, "  lifted  the guard for %s\n", ui.Plain(r.Guard))
			}
			fmt.Fprintf(out, "  next    check the machine, then \"ferrite node show %s\"\n", ui.Plain(cmp.Or(r.Name, r.Node)))
			return nil
		}),
	}
	cmdutil.Allow(c.Flags(), &unknownState, cmdutil.Risk{Word: "unknown-state", Usage: "end the operation, although nobody knows what the machine does then"})
	cmdutil.Allow(c.Flags(), &powerCut, cmdutil.Risk{Word: "power-cut", Usage: "with --guard: let the power be cut again, which can destroy a board whose firmware is being written"})
	c.Flags().BoolVar(&guard, "guard", false, "lift the firmware guard instead")
	cmdutil.OutputFlag(c, &output, "table", "json", "yaml")
	return c
}

func since(t *time.Time) string {
	if t == nil {
		return "at an unknown time"
	}
	return "at " + t.UTC().Format(time.RFC3339)
}

// pointToUndeploy helps a user of MAAS, where a release ends the instance. It returns "" unless the node is active and nothing holds it.
func pointToUndeploy(ctx context.Context, api *client.Client, ident string) string {
	n, err := api.GetNode(ctx, ident)
	if err != nil || n.ProvisionState != node.Active {
		return ""
	}
	if n.Reservation != "" || obstaclesOf(ctx, api, ident) != "" {
		return ""
	}
	return fmt.Sprintf(` To end its instance and erase its disks, which MAAS calls a release, use "ferrite node undeploy %s".`, ident)
}
