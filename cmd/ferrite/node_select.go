// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/selector"
)

const selectUsage = `only nodes that match a selector, like 'r07* power=on state!="clean failed"'`

func checkSelector(text string) error {
	if _, err := selector.Parse(text); err != nil {
		return usageError{fmt.Errorf("--select: %w", err)}
	}
	return nil
}

// verbAndNodes reads VERB TARGETS... and the job flags. With --select the targets are optional. The selector is resolved
// here, so that the command changes exactly the nodes that the user confirms.
func (m *many) verbAndNodes(c *cobra.Command, a *apiFlags, args, verbs []string) (verb string, names []string, err error) {
	if err := m.checkJob(); err != nil {
		return "", nil, err
	}
	if !c.Flags().Changed("select") {
		return verbAndTargets(args, verbs)
	}
	s, err := selector.Parse(m.job.selector)
	if err != nil {
		return "", nil, usageError{fmt.Errorf("--select: %w", err)}
	}
	m.job.fieldTerms = s.FieldTerms()
	if verb, err = verbOf(args, verbs); err == nil && len(args) > 1 {
		names, err = targets(args[1:])
	}
	if err != nil {
		return "", nil, err
	}
	if err := checkExcluded(c.Context(), a, s.Excluded()); err != nil {
		return "", nil, err
	}
	all, matches, err := selectNodes(c.Context(), a, m.job.selector)
	if err != nil {
		return "", nil, explain(err, a)
	}
	if names == nil {
		names = all
	}
	if names = slices.DeleteFunc(names, func(name string) bool { return !matches[name] }); len(names) == 0 {
		return "", nil, fmt.Errorf("no node matches --select %q: nothing was changed", m.job.selector)
	}
	return verb, names, nil
}

// checkExcluded refuses a mistyped !name, which would leave the intended node unprotected.
func checkExcluded(ctx context.Context, a *apiFlags, names []string) error {
	if len(names) == 0 {
		return nil
	}
	_, exists, err := selectNodes(ctx, a, selectorOf(names))
	if err != nil {
		return explain(err, a)
	}
	for _, name := range names {
		if !exists[name] {
			return fmt.Errorf("--select excludes %q, but there is no such node: nothing was changed", name)
		}
	}
	return nil
}

// selectNodes returns the nodes that match a selector, sorted by name, and the set of their names and UUIDs.
func selectNodes(ctx context.Context, a *apiFlags, text string) (names []string, matches map[string]bool, err error) {
	api, err := a.client(client.WithExtensions())
	if err != nil {
		return nil, nil, err
	}
	defer api.Close()
	matches = map[string]bool{}
	for n, err := range api.Nodes(ctx, client.Query{Fields: []string{"uuid", "name"}, Filter: map[string]string{"selector": text}}) {
		if err != nil {
			return nil, nil, err
		}
		names = append(names, cmp.Or(n.Name, n.UUID))
		matches[n.Name], matches[n.UUID] = true, true
	}
	slices.Sort(names)
	return names, matches, nil
}
