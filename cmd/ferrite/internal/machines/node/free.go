// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// restoreHolds has the first stage first, so that a node whose machine is read meanwhile is not missed.
var restoreHolds = []node.RestoreHold{node.RestoreUnread, node.RestoreOff, node.RestoreRunning, node.RestoreOther}

// freeing is the command "node free".
type freeing struct {
	batch.Runner

	pick           batch.Select
	clean, noClean bool
}

func newFree(a *cmdutil.API) *cobra.Command {
	f := &freeing{Runner: batch.Runner{API: a, Steps: &batch.Steps{}}}
	c := &cobra.Command{
		Use: "free [TARGETS...]", Short: "Free the available nodes that a restore holds",
		Long: `Free the available nodes that a restore holds, or those of them that you name. Machines that run, or have run since the
restore, are listed and stay held. One that was deployed since the backup and is off looks free, so adopt that first.

The command offers to clean the machines, because somebody may have used them since. That ERASES ALL DISKS but those in
skip_block_devices, as "ferrite node provision provide" does. A script gives --clean or --no-clean, and --yes.

More than 50 nodes are changed by jobs.`,
		Example: "  ferrite node free\n  ferrite node free --select 'r07* !r07n09' --clean --yes --wait",
		RunE:    a.Run(f.run),
	}
	c.Flags().BoolVar(&f.clean, "clean", false, "erase the disks before the nodes are offered")
	c.Flags().BoolVar(&f.noClean, "no-clean", false, "offer the nodes with what is on their disks")
	f.pick.BindForChange(c) // not the runner's, whose terms would have to hold through all steps
	f.BindWait(c)
	f.BindPace(c)
	return c
}

func (f *freeing) run(c *cobra.Command, api *client.Client, args []string) error {
	if f.clean && f.noClean {
		return cmdutil.Usagef("wanted only one of --clean and --no-clean")
	}
	if err := f.Check(); err != nil {
		return err
	}
	held, err := f.findHeld(c, args)
	if err != nil {
		return err
	}
	for _, hold := range restoreHolds {
		if why := hold.WhyNotFreed(); why != "" && len(held[hold]) > 0 {
			fmt.Fprintf(c.ErrOrStderr(), "%s skipped: The node stays held, because %s\n", ui.Plain(hostrange.Fold(held[hold])), why)
		}
	}

	if off := held[node.RestoreOff]; len(off) == 0 {
		fmt.Fprintln(c.ErrOrStderr(), "There is no node to free.")
	} else if err := f.free(c, api, off); err != nil {
		return err
	}
	if unread := len(held[node.RestoreUnread]); unread > 0 {
		return errcode.Mark(errcode.MayBeInUse, fmt.Errorf("the power sync has yet to read %s: repeat the command", prose.Count(unread, "machine")))
	}
	return nil
}

// findHeld returns the held nodes among those that the user names, or among all.
func (f *freeing) findHeld(c *cobra.Command, args []string) (map[node.RestoreHold][]string, error) {
	held, matches := map[node.RestoreHold][]string{}, map[node.RestoreHold]map[string]bool{}
	for _, hold := range restoreHolds {
		names, matching, err := batch.SelectNodes(c.Context(), f.API, "restore_hold="+string(hold))
		if err != nil {
			return nil, cmdutil.Explain(err, f.API)
		}
		held[hold], matches[hold] = names, matching
	}
	if len(args) == 0 && !batch.Selects(c) {
		return held, nil
	}

	named, err := f.pick.Nodes(c, f.API, args)
	if err != nil {
		return nil, err
	}
	for hold := range held {
		held[hold] = among(named, matches[hold])
	}
	if !slices.ContainsFunc(restoreHolds, func(h node.RestoreHold) bool { return len(held[h]) > 0 }) {
		return nil, errcode.Mark(errcode.NoMatch, errors.New(`a restore holds none of these nodes: "ferrite doubt show" lists those that are held`))
	}
	return held, nil
}

func among(names []string, matches map[string]bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !matches[name] })
}

// ask lets the user choose. Either choice can harm, so neither is a default.
func (f *freeing) ask(c *cobra.Command, names []string) error {
	intro := fmt.Sprintf("These machines are off: %s\nIf one of them is in use, answer no, and adopt it first.\n", ui.Plain(hostrange.Fold(names)))
	const erase, keep = "Erase their disks, and then offer them?", "Offer them with what is on their disks?"
	switch {
	case f.clean:
		return cmdutil.Confirm(c, f.Yes, intro+erase)
	case f.noClean:
		return cmdutil.Confirm(c, f.Yes, intro+keep)
	case f.Yes || !ui.Typed(c.InOrStdin(), c.ErrOrStderr()):
		return cmdutil.Usagef("%s can be freed: wanted --clean to erase the disks first, or --no-clean", prose.Count(len(names), "node"))
	}
	f.clean = cmdutil.Prompt(c, intro+erase) == nil
	if f.clean {
		return nil
	}
	return cmdutil.Prompt(c, keep)
}

func (f *freeing) free(c *cobra.Command, api *client.Client, names []string) error {
	if f.DryRun() {
		if f.clean {
			fmt.Fprintln(c.ErrOrStderr(), "The disks of these machines would be erased, except those in skip_block_devices.")
		}
		return endRestoreHolds(c, &f.Runner, api, names)
	}
	if err := f.ask(c, names); err != nil {
		return err
	}
	f.Yes = true
	if !f.clean {
		return endRestoreHolds(c, &f.Runner, api, names)
	}

	// The nodes leave "available" while they are held, so that nobody gets one before it is clean. The user's pace and format are for the cleaning.
	atOnce := func() *batch.Runner { return &batch.Runner{API: f.API, Yes: true, Output: "table"} }
	out := c.OutOrStdout()
	c.SetOut(c.ErrOrStderr())
	if err := provisionThose(c, atOnce(), names, "state=available", node.TargetManage); err != nil {
		return err
	}
	notFreed := endRestoreHolds(c, atOnce(), api, names)
	c.SetOut(out)

	const uncleaned = "state=manageable maintenance=false"
	err := provisionThose(c, &f.Runner, names, uncleaned, "provide")
	if err != nil { // those nodes have no hold any more, so a repeat would not find them
		fmt.Fprintf(c.ErrOrStderr(), "To start the cleanings that have not begun: ferrite node provision provide '%s' --select '%s'\n",
			ui.Plain(hostrange.Fold(names)), uncleaned)
	}
	return errors.Join(notFreed, err)
}

// provisionThose sends a verb to those of the nodes that match some field terms now.
func provisionThose(c *cobra.Command, m *batch.Runner, names []string, terms, verb string) error {
	_, matches, err := batch.SelectNodes(c.Context(), m.API, terms)
	names = among(names, matches)
	if err != nil || len(names) == 0 {
		return cmdutil.Explain(err, m.API)
	}
	return provision(c, m, verb, verb, names, nil)
}

func endRestoreHolds(c *cobra.Command, m *batch.Runner, api *client.Client, names []string) error {
	const end = "freed"
	m.OfferJob(api, client.JobRequest{Verb: "maintenance", Target: "off", Args: map[string]any{"restore_hold": true}}, end)
	return m.Run(c, "free", names, func(ctx context.Context, name string) (string, error) {
		return end, cmdutil.Explain(m.Retry(ctx, true, func() error { return api.FreeRestored(ctx, name) }), m.API)
	})
}
