// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"fmt"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/plantext"
	"ferrite/internal/text/prose"
)

// describeObstacles lists all obstacles of a plan, by groups of nodes.
func describeObstacles(plan *client.Plan) string {
	var b strings.Builder
	for _, g := range plan.Groups {
		if len(g.Obstacles) > 0 {
			nodes := plantext.Request{DryRun: true}.Nodes(factsOf(g))
			fmt.Fprintf(&b, "%s: %s\n", ui.Plain(nodes), prose.Count(len(g.Obstacles), "obstacle"))
			b.WriteString(cmdutil.ObstacleLines(g.Obstacles))
		}
	}
	return b.String()
}

// Obstructed is a node whose obstacles a dry run has listed.
type Obstructed struct {
	Code    string // the error code of its most serious obstacle
	Refused bool   // otherwise they may end before the request arrives
}

func nodesWithObstacles(plan *client.Plan) map[string]Obstructed {
	all := map[string]Obstructed{}
	for _, g := range plan.Groups {
		if len(g.Obstacles) == 0 {
			continue
		}

		code := g.Obstacles[0].Kind
		if code == "operation" { // the only kind that is no error code
			code = errcode.Busy
		}

		names, _ := hostrange.Expand(g.Nodes, g.Count) // a list that was cut names none
		for _, name := range names {
			all[name] = Obstructed{Code: code, Refused: g.Refusal != ""}
		}
	}
	return all
}
