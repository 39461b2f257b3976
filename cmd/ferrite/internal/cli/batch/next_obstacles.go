// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/node/gate"
)

// printObstacleSteps says how each obstacle of some refused nodes ends. The plan of their request has the obstacles.
func (m *Runner) printObstacleSteps(ctx context.Context, w io.Writer, refused []string) {
	if len(refused) == 0 || m.job.api == nil || m.job.dryRun { // a dry run has listed them
		return
	}
	ctx, cancel := context.WithTimeout(ctx, cmdutil.LookTimeout)
	defer cancel()
	q := m.job.request
	q.Selector = selectorOfValid(refused)
	plan, err := m.job.api.Plan(ctx, q)
	if err != nil {
		return
	}
	for _, line := range obstacleLines(plan.Groups) {
		fmt.Fprintln(w, line)
	}
}

// commandsDiffer replaces the command of an obstacle that each node ends in its own way.
const commandsDiffer = "ferrite node show NODE"

// obstacleLines has one line for each sort of obstacle, although the plan has a group for each node whose texts are its own.
func obstacleLines(groups []client.PlanGroup) (lines []string) {
	type shared struct {
		client.Obstacle
		names []string
	}
	var all []shared
	for _, g := range groups {
		names, err := hostrange.Expand(g.Nodes, g.Count)
		if err != nil { // a list that was cut
			continue
		}
		for _, o := range g.Obstacles {
			at := slices.IndexFunc(all, func(s shared) bool { return s.Title == o.Title && s.Ends == o.Ends })
			if at < 0 {
				at, all = len(all), append(all, shared{Obstacle: o})
			}
			if all[at].Command != o.Command {
				all[at].Command = commandsDiffer
			}
			all[at].names = append(all[at].names, names...)
		}
	}
	for _, s := range all {
		slices.Sort(s.names)
		lines = append(lines, fmt.Sprintf("next (%s): %s", ui.Plain(s.Title), obstacleStep(s.Obstacle, slices.Compact(s.names))))
	}
	return lines
}

// isExplained reports whether a dry run has listed the obstacles of a node in maintenance. That refusal only repeats them, and its
// advice would cover only one.
func (m *Runner) isExplained(name string, f failedNode) bool {
	_, listed := m.job.obstructed[name]
	return listed && cmdutil.IsRefusal(f.err) && f.next.Kind == "maintenance"
}

var errObstructed = errors.New("the obstacles above stop the request")

// Obstructed returns the refusal that the plan of a dry run has shown for a node; nil = none. It is for commands whose own dry run does
// not ask the gate.
func (m *Runner) Obstructed(name string) error {
	if o := m.job.obstructed[name]; o.Refused {
		return NotSent(errcode.Mark(o.Code, errObstructed))
	}
	return nil
}

// referToObstacles replaces the refusals that a dry run has explained already.
func (m *Runner) referToObstacles(failed failedNodes, ends map[string][]string) map[string][]string {
	short := make(map[string][]string, len(ends))
	for end, names := range ends {
		for _, name := range names {
			text := end
			if m.isExplained(name, failed[name]) {
				text = failure + errObstructed.Error()
			}
			short[text] = append(short[text], name)
		}
	}
	return short
}

// obstacleStep says how an obstacle of some nodes ends.
func obstacleStep(o client.Obstacle, names []string) string {
	kind, shared := gate.Kind(o.Kind), len(names) > 1
	switch {
	case kind == gate.Flashing: // nobody is advised to release work that still runs
		return forNodes("the conductor is still at work; to follow it: ferrite node list NODES --watch", names)
	case shared && strings.Contains(o.Command, "OTHER"): // the placeholder of a plan
		return forNodes("to see the other node that stands in the way: ferrite node show NODE", names)
	case o.Command == commandsDiffer:
		return forNodes(o.Ends+" To see each node's own command: "+commandsDiffer, names)
	case o.Command == "":
		return ui.Plain(o.Ends)
	}
	text := strings.TrimSuffix(o.Ends, ".") + ": " + o.Command
	switch {
	case !shared:
		return ui.Plain(text)
	case kind.IsFirmware(), kind == gate.Quarantined, kind.IsIdentity(): // a release takes one node, and so does --machine
		return forNodes(text, names)
	case kind == gate.Suspect:
		return forNodes(strings.ReplaceAll(text, "NODE", "NODES --even-if-in-use"), names)
	default:
		return forNodes(strings.ReplaceAll(text, "NODE", "NODES"), names)
	}
}
