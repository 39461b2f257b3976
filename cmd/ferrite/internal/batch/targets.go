// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/hostrange"
	"ferrite/selector"
)

// SelectUsage is the help of --select.
const SelectUsage = `only nodes that match a selector, like 'r07* power=on state!="clean failed"'`

// CheckSelector validates the value of --select.
func CheckSelector(text string) error {
	if _, err := selector.Parse(text); err != nil {
		return cmdutil.Usagef("--select: %w", err)
	}
	return nil
}

// VerbAndNodes reads VERB TARGETS... and the job flags. With --select the targets are optional. The selector is resolved
// here, so that the command changes exactly the nodes that the user confirms.
func (m *Runner) VerbAndNodes(c *cobra.Command, args, verbs []string) (verb string, names []string, err error) {
	if err := m.checkJob(); err != nil {
		return "", nil, err
	}
	if !c.Flags().Changed("select") {
		return VerbAndTargets(args, verbs)
	}
	s, err := selector.Parse(m.job.selector)
	if err != nil {
		return "", nil, cmdutil.Usagef("--select: %w", err)
	}
	m.job.fieldTerms = s.FieldTerms()
	if verb, err = verbOf(args, verbs); err == nil && len(args) > 1 {
		names, err = Targets(args[1:])
	}
	if err != nil {
		return "", nil, err
	}
	if s.Excludes() {
		m.job.review = m.job.selector
		if !s.HasNames() { // otherwise the targets would widen the selector
			m.job.review = strings.TrimSpace(selectorOfValid(names) + " " + m.job.selector)
		}
	}
	if err := checkExcluded(c.Context(), m.API, s.Excluded()); err != nil {
		return "", nil, err
	}
	m.job.warned = WarnOfIncomparable(c, m.API, m.job.selector, names)
	all, matches, err := SelectNodes(c.Context(), m.API, m.job.selector)
	if err != nil {
		return "", nil, cmdutil.Explain(err, m.API)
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
func checkExcluded(ctx context.Context, a *cmdutil.API, names []string) error {
	return checkExist(ctx, a, names, "--select excludes %q, but there is no such node: nothing was changed")
}

// checkExist refuses the first name that no node has, with a message whose format takes the name.
func checkExist(ctx context.Context, a *cmdutil.API, names []string, format string) error {
	if len(names) == 0 {
		return nil
	}
	_, exists, err := SelectNodes(ctx, a, SelectorOf(names))
	if err != nil {
		return cmdutil.Explain(err, a)
	}
	for _, name := range names {
		if !exists[name] {
			return fmt.Errorf(format, name)
		}
	}
	return nil
}

// SelectNodes returns the nodes that match a selector, sorted by name, and the set of their names and UUIDs.
func SelectNodes(ctx context.Context, a *cmdutil.API, text string) (names []string, matches map[string]bool, err error) {
	api, err := a.Client(client.WithExtensions())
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

// maxTargets is how many nodes one command may name.
const maxTargets = 100_000

// Targets expands the host ranges of a command line.
func Targets(args []string) ([]string, error) {
	if len(args) == 0 {
		return nil, cmdutil.Usagef("no node is named: wanted names, UUIDs or host ranges like 'r[01-10]n[01-20]'")
	}
	names, err := hostrange.Expand(strings.Join(args, ","), maxTargets)
	if err != nil {
		return nil, cmdutil.Usage(err)
	}
	for i, name := range names { // names are case-sensitive, UUIDs are not, and responses are matched against these
		if id := strings.ToLower(name); len(id) == 36 && uuidText.MatchString(id) {
			names[i] = id
		}
	}
	return names, nil
}

// ManyNodes is how many nodes may be changed without confirmation.
const ManyNodes = 50

// ConfirmAbove asks before more than limit nodes are changed. A non-interactive user must pass --yes.
func ConfirmAbove(limit int, c *cobra.Command, what string, names []string, yes bool) error {
	if len(names) <= limit || yes {
		return nil
	}
	return cmdutil.Ask(c, fmt.Sprintf("%s of %d nodes: %s\nGo on?", what, len(names), ui.Plain(hostrange.Fold(names))),
		fmt.Sprintf("%s would change %d nodes, more than %d", what, len(names), limit))
}

// uuidText finds UUIDs in errors.
var uuidText = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)

// VerbAndTargets reads VERB TARGETS...; allowed nil = the server validates the verb.
func VerbAndTargets(args, allowed []string) (verb string, names []string, err error) {
	if _, err := verbOf(args, allowed); err != nil {
		return "", nil, err
	}
	names, err = Targets(args[1:])
	return args[0], names, err
}

// verbOf checks the first argument.
func verbOf(args, allowed []string) (string, error) {
	if len(args) == 0 {
		return "", cmdutil.Usagef("no verb is given: see --help")
	}
	if allowed != nil && !slices.Contains(allowed, args[0]) {
		return "", cmdutil.Usagef("verb %q: wanted %s, then the nodes", args[0], strings.Join(allowed, ", "))
	}
	return args[0], nil
}
