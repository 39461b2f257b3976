// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/prose"
	"ferrite/node/gate"
)

// This file warns of a power command that would reach another machine than a node's own. The API accepts such a command (I4).

const (
	askedSingly    = 50   // up to so many nodes are all asked for their obstacles
	listedProblems = 1000 // of each cause, in the search among more nodes
	readers        = 16
)

// identitySource is the source of the problem that a BMC has another machine.
const identitySource = "identity"

// confirmMachines returns an error if a person declines to switch other machines than the nodes' own.
func (o Order) confirmMachines(c *cobra.Command, asks bool) error {
	count := o.warnOfNewMachines(c)
	if count == 0 || !asks {
		return nil
	}
	return cmdutil.Prompt(c, fmt.Sprintf("Go on with %s, although it reaches %s?", ui.Plain(o.What), prose.Count(count, "other machine")))
}

// warnOfNewMachines names the nodes with the obstacle "new machine", and counts them. The obstacle's reason names both machines.
func (o Order) warnOfNewMachines(c *cobra.Command) (count int) {
	if o.Verb != "power" || o.worstCase() == harmless {
		return 0
	}
	ctx, cancel := context.WithTimeout(c.Context(), cmdutil.LookTimeout)
	defer cancel()
	names, err := o.suspects(ctx)
	reasons := make([]string, len(names))
	var group errgroup.Group
	group.SetLimit(readers)
	for i, name := range names {
		group.Go(func() (err error) {
			reasons[i], err = newMachineOf(ctx, o.API, name)
			return err
		})
	}
	if err == nil {
		err = group.Wait()
	}
	for i, reason := range reasons {
		if reason != "" {
			count++
			ui.Warn(c.ErrOrStderr(), fmt.Sprintf("%s: %q goes to another machine than the node's own, which stays as it is. %s", names[i], o.What, reason))
		}
	}
	if client.Status(err) >= http.StatusInternalServerError || ctx.Err() != nil { // the request itself reports other errors
		ui.Warn(c.ErrOrStderr(), "It is not known whether each node's address leads to its own machine.")
	}
	return count
}

// suspects returns the nodes whose obstacles are worth a request. For many nodes, one list of the problems narrows them down.
func (o Order) suspects(ctx context.Context) ([]string, error) {
	if len(o.Names) <= askedSingly {
		return o.Names, nil
	}
	report, err := o.API.Problems(ctx, client.ProblemQuery{Limit: listedProblems})
	if err != nil {
		return nil, err
	}
	listed := map[string]bool{}
	for _, cause := range report.Causes {
		for _, p := range cause.Problems {
			if p.Source == identitySource {
				listed[p.Name], listed[p.Node] = true, true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(o.Names), func(name string) bool { return !listed[name] }), nil
}

// newMachineOf returns the reason of a node's own obstacle "new machine"; "" = it has none, or this caller cannot read it.
func newMachineOf(ctx context.Context, api *client.Client, name string) (string, error) {
	list, err := api.Obstacles(ctx, name)
	if cmdutil.IsRefusal(err) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	for _, o := range list.Obstacles {
		if o.Node == "" && gate.Kind(o.Kind) == gate.NewMachine {
			return o.Reason, nil
		}
	}
	return "", nil
}
