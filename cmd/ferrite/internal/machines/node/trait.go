// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/node/inventory/wire"
)

func newTrait(a *cmdutil.API) *cobra.Command {
	return cmdutil.Group("trait", "List, add and remove the traits of nodes",
		"List, add and remove the traits of nodes. Allocations and runbooks choose nodes by them. Your own begin with CUSTOM_.",
		"  ferrite node trait add CUSTOM_GPU 'r07n[01-20]'",
		newTraitList(a), newTraitChange(a, "add", "Add traits to nodes", "with", addTrait),
		newTraitChange(a, "remove", "Remove traits from nodes", "without", removeTrait))
}

func newTraitList(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	c := &cobra.Command{
		Use: "list TARGETS...", Short: "List the traits of nodes", Long: "List the traits of nodes, one node on each line.",
		Example: "  ferrite node trait list 'r07n[01-20]'",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			}
			return m.Read(c, "traits", names, []string{"Traits"}, func(ctx context.Context, name string) ([]batch.Row, []string, error) {
				n, err := api.GetNode(ctx, name)
				if err != nil {
					return nil, nil, cmdutil.Explain(err, a)
				}
				slices.Sort(n.Traits)
				return []batch.Row{{Value: map[string]any{"traits": n.Traits}, Cells: []string{strings.Join(n.Traits, ", ")}}}, nil, nil
			})
		}),
	}
	m.BindRead(c)
	return c
}

func newTraitChange(a *cmdutil.API, verb, short, end string, change func(context.Context, *client.Client, string, string) error) *cobra.Command {
	m := &batch.Runner{API: a}
	c := &cobra.Command{
		Use: verb + " TRAITS TARGETS...", Short: short, Long: short + ". Commas separate several traits. Other traits stay as they are." + batch.PaceHelp,
		Example: "  ferrite node trait " + verb + " CUSTOM_GPU,CUSTOM_NVME 'r07n[01-20]'",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if len(args) == 0 || len(args) == 1 && !batch.Selects(c) {
				return cmdutil.Usagef("wanted the traits and then the nodes, like: %s CUSTOM_GPU r07n09", c.CommandPath())
			}
			traits := strings.Split(args[0], ",")
			for _, trait := range traits { // all before any is sent
				if _, err := wire.ParseTraits([]any{trait}); err != nil {
					return cmdutil.Usagef("%.80q is not a valid trait. Your own traits begin with CUSTOM_ and have up to 255 capital letters, digits and _, like %s",
						trait, customTrait(trait))
				}
			}
			names, err := m.Nodes(c, args[1:])
			if err != nil {
				return err
			}
			return m.Run(c, "trait "+verb, names, func(ctx context.Context, name string) (string, error) {
				for _, trait := range traits {
					if err := m.Retry(ctx, true, func() error { return change(ctx, api, name, trait) }); err != nil {
						return "", cmdutil.Explain(err, a)
					}
				}
				return end + " " + args[0], nil
			})
		}),
	}
	m.Bind(c)
	m.BindPace(c)
	return c
}

var notInTrait = regexp.MustCompile(`[^A-Z0-9_]+`)

// customTrait suggests a valid trait for a word.
func customTrait(word string) string {
	name := strings.TrimPrefix(notInTrait.ReplaceAllString(strings.ToUpper(word), "_"), "CUSTOM_")
	return fmt.Sprintf("CUSTOM_%.80s", cmp.Or(name, "GPU"))
}

// removeTrait accepts a node that does not have the trait, so that the command can be repeated.
func removeTrait(ctx context.Context, api *client.Client, name, trait string) error {
	if n, err := api.GetNode(ctx, name); err != nil || !slices.Contains(n.Traits, trait) {
		return err
	}
	return api.RemoveTrait(ctx, name, trait)
}

func addTrait(ctx context.Context, api *client.Client, name, trait string) error {
	return api.AddTrait(ctx, name, trait)
}
