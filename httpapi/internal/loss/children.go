// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"ferrite/node"
	"ferrite/node/flowplan"
)

// StoppedChildren returns the running descendants of n that lose power with this loss of n. A reboot of a parent cuts their power, too.
func (l Loss) StoppedChildren(n *node.Node, childrenOf func(*node.Node) []*node.Node) (stopped []*node.Node) {
	seen := map[string]bool{n.UUID: true} // parents may form a cycle
	var visit func(parent *node.Node, hits func(*node.Node) bool)
	visit = func(parent *node.Node, hits func(*node.Node) bool) {
		for _, child := range childrenOf(parent) {
			if seen[child.UUID] || !hits(child) {
				continue
			}
			if seen[child.UUID] = true; runs(child) {
				stopped = append(stopped, child)
			}
			visit(child, (*node.Node).Fed)
		}
	}
	visit(n, func(child *node.Node) bool {
		return l.cutsPower && child.Fed() || l.stepsStop != nil && l.stepsStop(child.UUID)
	})
	return stopped
}

// WithStepsOf returns the loss with what the steps of its plan do to children.
func (l Loss) WithStepsOf(plan *flowplan.Plan) Loss {
	if l.Refusal == "" {
		l.stepsStop = plan.StopsChild
	}
	return l
}

// Family gathers the children that the requests to their parents stop. Its zero value is ready.
type Family struct {
	children []*node.Node
	shown    map[string]shown // by UUID
	hidden   bool
}

// shown is what the plan says of a node already.
type shown struct{ stops, counted bool }

// Selected records the loss of a selected node, which may be a child, too.
func (f *Family) Selected(n *node.Node, counted bool, l Loss) {
	if n.ParentNode != "" {
		f.show(n, shown{l.StopsSystem, counted})
	}
}

func (f *Family) show(n *node.Node, s shown) {
	if f.shown == nil {
		f.shown = map[string]shown{}
	}
	f.shown[n.UUID] = s
}

// Stopped records the children that a selected node takes down. hidden says that there are more, which the plan must not show.
func (f *Family) Stopped(children []*node.Node, hidden bool) {
	f.children, f.hidden = append(f.children, children...), f.hidden || hidden
}

// AddTo adds the children whose loss of power the plan does not show yet. They do not count as its nodes.
func (f *Family) AddTo(all *Folder) {
	for _, child := range f.children {
		if before := f.shown[child.UUID]; !before.stops {
			f.show(child, shown{stops: true})
			all.Add(child.Name, child.UUID, child.InUse() && !before.counted, Loss{
				InUse: child.InUse(), StopsSystem: true, Warnings: []string{"The request to a parent node stops it."},
			})
			all.plan.Nodes--
		}
	}
	if f.hidden {
		all.plan.Warnings = append(all.plan.Warnings, "Child nodes outside this project lose power, too. They are neither shown nor counted.")
	}
}
