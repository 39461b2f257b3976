// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
)

// checkArguments refuses a misspelt argument at the request, before an earlier step has changed the machine.
func (p *planner) checkArguments(m node.SetProvision) {
	for _, st := range slices.Concat(m.DeploySteps, m.CleanSteps, m.ServiceSteps) {
		driver := p.drivers.Of(p.n, st.Interface)
		row := driver.Row(st)
		if row == nil || !driver.OutOfBand || st.OnChildren {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(st.Args)) {
			if !slices.Contains(strings.Fields(row.Arguments), name) {
				p.report(ProblemSteps, st.Interface, plainly, fmt.Sprintf("Step %s.%s has no argument %.100q: it takes [%s].", st.Interface, st.Step, name, row.Arguments))
				return
			}
		}
	}
}

// unbuiltText says that no driver serves the node's interface of a kind, and which ones are served.
func unbuiltText(d node.Drivers, n *node.Node, kind string) string {
	var served []string
	for _, name := range slices.Sorted(maps.Keys(d)) {
		if slices.Contains(d[name].Kinds, kind) && d[name].PretendsAs != kind {
			served = append(served, strconv.Quote(name))
		}
	}
	return kind + " interface " + strconv.Quote(n.Interfaces[kind]) + " is not built yet; wanted " + strings.Join(served, " or ") + "."
}

// howToEnable names the commands that set the interfaces of a kind that work through an agent or through the node's BMC.
func howToEnable(d node.Drivers, n *node.Node, kind string) string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(d)) {
		if slices.Contains(d[name].Kinds, kind) && (d[name].Agent || name == n.Interfaces["management"]) {
			names = append(names, strconv.Quote("ferrite node set NODE "+kind+"_interface="+name))
		}
	}
	if len(names) == 0 {
		return "Set the node's " + kind + "_interface to another one."
	}
	return "Run " + strings.Join(names, " or ") + ", and try again."
}

// absentText says that the node's interface of a kind is the one that stands for none.
func absentText(d node.Drivers, n *node.Node, kind string) string {
	return fmt.Sprintf("Driver %s does not support %s (disabled or not implemented): its %s interface is %q. %s", n.Driver, kind, kind, n.Interfaces[kind], howToEnable(d, n, kind))
}
