// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package allocation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
)

// New returns the command "ferrite allocation".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	c := cmdutil.Group("allocation", "Reserve nodes by selector, resource class and traits",
		"Reserve available nodes by selector, resource class and traits. Undeploying a node also deletes its allocation."+cmdutil.EnvironmentHelp,
		"  ferrite allocation create train-1 --resource-class large --trait CUSTOM_GPU", newCreate(a), newList(a), newDelete(a))
	a.Bind(c.PersistentFlags())
	return c
}

func newCreate(a *cmdutil.API) *cobra.Command {
	var want client.Allocation
	var candidates batch.Select
	var output string
	c := &cobra.Command{
		Use: "create ALLOCATION [TARGETS...]", Short: "Reserve one node, and print which",
		Long: "Reserve one available node under the name ALLOCATION, and print which. TARGETS and --select limit the choice to these nodes.",
		Example: "  ferrite allocation create train-1 --resource-class large --trait CUSTOM_GPU\n" +
			"  ferrite allocation create db-1 --select 'model=G800 cpus>=64'\n" +
			"  ferrite allocation create web-1 'r07n[01-20]' --resource-class small -o json",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) (err error) {
			narrowed := len(args) > 1 || batch.Selects(c)
			chooses := narrowed || want.ResourceClass != ""
			if len(args) == 0 || !chooses {
				return cmdutil.Usagef("wanted a name, and TARGETS, --select or --resource-class")
			}

			want.Name = args[0]
			if want.ResourceClass == "" {
				want.Selector, err = candidates.Selector(c, a, args[1:])
			} else if narrowed { // every release takes candidates
				want.CandidateNodes, err = candidates.Nodes(c, a, args[1:])
			}
			if err != nil {
				return err
			}

			defer ui.SayWaiting(c.ErrOrStderr(), ui.QuietWait, "allocation")()
			made, err := allocate(c.Context(), api, want)
			if err != nil {
				return cmdutil.Explain(err, a)
			} else if output != "table" {
				return ui.Print(c.OutOrStdout(), made, output)
			}
			return printTable(c.OutOrStdout(), made)
		}),
	}
	candidates.Bind(c)
	c.Flags().StringVar(&want.ResourceClass, "resource-class", "", "resource class that the node must have")
	c.Flags().StringSliceVar(&want.Traits, "trait", nil, "traits that the node must have")
	c.Flags().StringVar(&want.Owner, "owner", "", "project that must own or lease the node")
	cmdutil.OutputFlag(c, &output, "table", "json", "yaml")
	return c
}

// shown is an allocation with the name of its node.
type shown struct {
	*client.Allocation
	Node string `json:"node,omitempty"`
}

// allocate creates an allocation and waits for its node. It deletes one that finds none, so that the command can be repeated.
func allocate(ctx context.Context, api *client.Client, want client.Allocation) (shown, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	made, err := api.CreateAllocation(ctx, want)
	if err != nil {
		return shown{}, err
	}
	for made.State == "allocating" {
		ctxtime.Sleep(ctx, 100*time.Millisecond)
		if made, err = api.GetAllocation(ctx, made.UUID); err != nil {
			return shown{}, errcode.Mark(errcode.Unconfirmed,
				fmt.Errorf(`allocation %s was created, and "ferrite allocation list" shows its result: %w`, want.Name, err))
		}
	}
	if made.State != "active" {
		text := fmt.Sprintf("no node was reserved for %s: %s", want.Name, ui.Plain(whyNone(ctx, api, want, made)))
		return shown{}, errors.Join(cmdutil.Reword(made.Err(), text), api.DeleteAllocation(ctx, made.UUID))
	}
	result := shown{made, made.NodeUUID}
	if n, err := api.GetNode(ctx, made.NodeUUID); err == nil { // the UUID will do
		result.Node = cmp.Or(n.Name, n.UUID)
	}
	return result, nil
}

func newList(a *cmdutil.API) *cobra.Command {
	var output string
	c := &cobra.Command{
		Use: "list", Short: "List allocations", Long: "List allocations with their nodes.", Example: "  ferrite allocation list", Args: cmdutil.NoArgs,
		RunE: a.Run(func(c *cobra.Command, api *client.Client, _ []string) error {
			all, err := list(c.Context(), api)
			if err != nil {
				return cmdutil.Explain(err, a)
			} else if output != "table" {
				return ui.Print(c.OutOrStdout(), all, output)
			}
			return printTable(c.OutOrStdout(), all...)
		}),
	}
	cmdutil.OutputFlag(c, &output, "table", "json", "yaml")
	return c
}

func list(ctx context.Context, api *client.Client) ([]shown, error) {
	allocations, err := api.Allocations(ctx)
	if err != nil {
		return nil, err
	}
	names := map[string]string{}
	for n, err := range api.Nodes(ctx, client.Query{Fields: []string{"uuid", "name"}, Filter: map[string]string{"associated": "true"}}) {
		if err != nil {
			return nil, err
		}
		names[n.UUID] = n.Name
	}
	all := make([]shown, len(allocations))
	for i, a := range allocations {
		all[i] = shown{a, cmp.Or(names[a.NodeUUID], a.NodeUUID)}
	}
	return all, nil
}

func printTable(out io.Writer, all ...shown) error {
	table := ui.NewTable("Allocation", "Node", "Resource class", "Traits", "State")
	for _, a := range ui.ByName(all, func(a shown) string { return cmp.Or(a.Name, a.UUID) }) {
		state := strings.TrimSuffix(a.State+": "+a.LastError, ": ")
		table.Add(ui.Plain(cmp.Or(a.Name, a.UUID)), ui.Plain(a.Node), ui.Plain(a.ResourceClass), ui.Plain(strings.Join(a.Traits, ", ")), ui.Plain(state))
	}
	return table.Print(out)
}

func newDelete(a *cmdutil.API) *cobra.Command {
	return &cobra.Command{
		Use: "delete ALLOCATION", Short: "Free the node of an allocation", Args: cmdutil.ExactArgs("ALLOCATION"),
		Long: "Delete an allocation, which frees its node. A deployed node must be undeployed instead.", Example: "  ferrite allocation delete train-1",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if err := api.DeleteAllocation(c.Context(), args[0]); cmdutil.IsMissing(err) {
				return fmt.Errorf(`there is no allocation %q: see "ferrite allocation list"`, args[0])
			} else if err != nil {
				return cmdutil.Explain(err, a)
			}
			fmt.Fprintf(c.OutOrStdout(), "deleted: %s\n", ui.Plain(args[0]))
			return nil
		}),
	}
}
