// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
)

// adviceBatch is how many nodes one request for advice may name.
const adviceBatch = 100

// advise asks the conductor for the next step of each node that was read.
func (m *Runner) advise(ctx context.Context, api *client.Client, failed failedNodes) {
	alike := map[client.Failure][]string{}
	for name, f := range failed {
		after := client.Failure{Verb: m.job.request.Verb, Target: m.job.request.Target, Status: client.Status(f.err)}
		if m.Provision != "" {
			after.Verb, after.Target = "provision", m.Provision
		}
		if errors.As(f.err, new(notSentError)) {
			after.Status = cmp.Or(after.Status, http.StatusBadRequest)
		}
		if f.record != nil && after != (client.Failure{}) {
			alike[after] = append(alike[after], name)
		}
	}

	for after, all := range alike {
		for names := range slices.Chunk(all, adviceBatch) {
			var uuids []string // names could be too long for a URL
			for _, name := range names {
				uuids = append(uuids, failed[name].record.UUID)
			}
			advice, err := api.Advice(ctx, after, uuids...)
			if err != nil {
				return
			}
			for _, name := range names {
				f := failed[name]
				f.next = cmp.Or(advice[f.record.UUID], m.otherCommand(f))
				failed[name] = f
			}
		}
	}
}

// otherCommand names the command that takes the arguments which a bare provision request has lacked.
func (m *Runner) otherCommand(f failedNode) client.Advice {
	isBare := client.Status(f.err) == http.StatusBadRequest && m.job.request.Args == nil
	lacksImage := f.record.InstanceInfo != nil && len(f.record.InstanceInfo) == 0 // a list of many nodes does not have the field

	switch event := node.VerbEvent(m.Provision); {
	case isBare && event == "clean":
		return client.Advice{Text: "this command takes no steps; to name them", Command: "ferrite node clean --help"}
	case isBare && event == "deploy" && lacksImage:
		return client.Advice{Text: "the node has no image; to install one", Command: "ferrite node deploy NODES --image IMAGE --wait"}
	default:
		return client.Advice{}
	}
}

// NextLine returns the line that gives some nodes their advice.
func NextLine(next client.Advice, names ...string) string {
	if next.Command != "" {
		next.Text += ": " + next.Command
	}
	return "next: " + forNodes(next.Text, names)
}

// printNextSteps writes the next command for the failed nodes, one line for all that share it. It writes nothing for nodes that were
// not read.
func (m *Runner) printNextSteps(ctx context.Context, w io.Writer, failed failedNodes) {
	groups := map[client.Advice][]string{}
	var unadvised []string
	for name, f := range failed {
		if m.isExplained(name, f) {
			continue
		}
		if f.next.Text != "" {
			groups[f.next] = append(groups[f.next], name)
		} else if f.record != nil && cmdutil.IsRefusal(f.err) {
			unadvised = append(unadvised, name)
		}
	}

	byText := func(a, b client.Advice) int { return cmp.Compare(a.Text, b.Text) }
	for _, next := range slices.SortedFunc(maps.Keys(groups), byText) {
		fmt.Fprintln(w, NextLine(next, groups[next]...))
	}
	m.printObstacleSteps(ctx, w, unadvised)
}

// forNodes puts the names of some nodes into advice.
func forNodes(next string, names []string) string {
	slices.Sort(names)
	all := hostrange.Fold(names)
	if len(names) > 1 {
		all = "'" + all + "'"
	}
	return ui.Plain(strings.NewReplacer("NODES", all, "NODE", names[0]).Replace(next))
}
