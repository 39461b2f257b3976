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
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/node/inventory/selector"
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

// Nodes validates the flags, and returns the nodes that the targets and --select pick.
func (m *Runner) Nodes(c *cobra.Command, targets []string) ([]string, error) {
	if err := m.Check(); err != nil {
		return nil, err
	}
	return m.job.Nodes(c, m.API, targets)
}

// Selector is Nodes for a route that takes a selector. See Select.Selector.
func (m *Runner) Selector(c *cobra.Command, targets []string) (string, error) {
	if err := m.Check(); err != nil {
		return "", err
	}
	return m.job.Selector(c, m.API, targets)
}

// VerbAndNodes is Nodes for VERB TARGETS...; verbs nil = the server validates the verb.
func (m *Runner) VerbAndNodes(c *cobra.Command, args, verbs []string) (verb string, names []string, err error) {
	if len(args) == 0 {
		return "", nil, cmdutil.Usagef("no verb is given: see --help")
	}
	if verbs != nil && !slices.Contains(verbs, args[0]) {
		return "", nil, cmdutil.Usagef("verb %q: wanted %s, then the nodes", args[0], strings.Join(verbs, ", "))
	}
	names, err = m.Nodes(c, args[1:])
	return args[0], names, err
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
			return errcode.Mark(errcode.NotFound, fmt.Errorf(format, name))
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

// Targets expands the host ranges of a command line, and refuses patterns.
func Targets(args []string) ([]string, error) {
	names, err := TargetsOrPatterns(args)
	if i := slices.IndexFunc(names, func(name string) bool { return strings.Contains(name, "*") }); i >= 0 {
		return nil, cmdutil.Usagef("target %.80q is a pattern: wildcards and field terms go into --select, like --select '%.80[1]s'", ui.Plain(names[i]))
	}
	return names, err
}

// TargetsOrPatterns is Targets for a command that passes them on as a selector.
func TargetsOrPatterns(args []string) ([]string, error) {
	if len(args) == 0 {
		return nil, cmdutil.Usagef("no node is named: wanted names, UUIDs or host ranges like 'r[01-10]n[01-20]', or --select")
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
