// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/errcode"
	"ferrite/node/inventory/selector"
)

// Select is the flag --select. Together with TARGETS, it keeps those of them that match.
//
//	var pick batch.Select
//	pick.Bind(c)
//	text, err := pick.Selector(c, api, args) // or pick.Nodes, for one request to each node
type Select struct {
	selector   string
	changes    bool     // its command changes the nodes
	fieldTerms string   // of the selector; they are checked again when a node has its turn
	review     string   // the selector whose exclusions the plan shall judge; "" = it has none
	warned     []string // what has been said about the selector
}

// Bind adds the flag, unless the command has it.
func (s *Select) Bind(c *cobra.Command) {
	if c.Flags().Lookup("select") == nil {
		BindSelector(c, &s.selector)
	}
}

// BindForChange is Bind for a command that changes the nodes, and so refuses to exclude one that does not exist.
func (s *Select) BindForChange(c *cobra.Command) {
	s.Bind(c)
	s.changes = true
}

// BindSelector adds --select. It refuses a second selector, because people expect two to narrow each other.
func BindSelector(c *cobra.Command, text *string) {
	c.Flags().Var(&selectorFlag{command: c, text: text}, "select", SelectUsage)
}

type selectorFlag struct {
	command *cobra.Command
	text    *string
}

func (f *selectorFlag) String() string { return *f.text }
func (f *selectorFlag) Type() string   { return "string" }

func (f *selectorFlag) Set(text string) error {
	if Selects(f.command) && text != *f.text { // completion parses the same flag twice
		return fmt.Errorf("there is already --select %.200q: put all terms into one --select", *f.text)
	}
	*f.text = text
	return nil
}

// Selects reports whether --select was given. An empty value counts, so that an unset shell variable is refused.
func Selects(c *cobra.Command) bool { return c.Flags().Changed("select") }

// NamesOne reports whether a command line names one node, without a range or a selector.
func NamesOne(c *cobra.Command, targets []string) bool {
	return len(targets) == 1 && !Selects(c) && !strings.ContainsAny(targets[0], "[{,* \n")
}

// Nodes returns the nodes in the order of the targets, or by name if there are none. The selector is resolved here, so that a command
// changes exactly the nodes that the user confirms.
func (s *Select) Nodes(c *cobra.Command, a *cmdutil.API, targets []string) (names []string, err error) {
	if !Selects(c) {
		return Targets(targets)
	}
	parsed, err := selector.Parse(s.selector)
	if err != nil {
		return nil, cmdutil.Usagef("--select: %w", err)
	}
	if len(targets) > 0 {
		if names, err = Targets(targets); err != nil {
			return nil, err
		}
	}
	if parsed.Excludes() {
		s.review = s.selector
		if !parsed.HasNames() { // otherwise the targets would widen the selector
			s.review = strings.TrimSpace(selectorOfValid(names) + " " + s.selector)
		}
	}
	unchanged := ""
	if s.changes {
		unchanged = ": nothing was changed"
		if err := checkExcluded(c.Context(), a, parsed.Excluded()); err != nil {
			return nil, err
		}
	}
	s.warned = WarnOfIncomparable(c, a, s.selector, names)
	all, matches, err := SelectNodes(c.Context(), a, s.selector)
	if err != nil {
		return nil, cmdutil.Explain(err, a)
	}
	if names == nil {
		names = all
	}
	if names = slices.DeleteFunc(names, func(name string) bool { return !matches[name] }); len(names) == 0 {
		return nil, errcode.Mark(errcode.NoMatch, fmt.Errorf("no node matches --select %q%s", s.selector, unchanged))
	}
	return names, nil
}

// Selector returns one selector for a route that reads many nodes at once. Without targets and --select it picks all nodes. Targets that
// pick no node are an error.
func (s *Select) Selector(c *cobra.Command, a *cmdutil.API, targets []string) (string, error) {
	switch {
	case len(targets) == 0 && !Selects(c):
		return "*", nil
	case len(targets) == 0:
		WarnOfIncomparable(c, a, s.selector, nil)
		return s.selector, CheckSelector(s.selector)
	}
	names, err := s.Nodes(c, a, targets)
	if err == nil && !Selects(c) {
		err = checkExist(c.Context(), a, names, "there is no node %q; wildcards and field terms go into --select")
	}
	return SelectorOf(names), err
}
