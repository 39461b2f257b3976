// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"slices"
	"time"

	"ferrite/node"
)

const relativePoll = time.Second

// children returns the children for which the job is meant.
func (j *job) children() (found []*Node) {
	for _, n := range j.site.Nodes {
		if n.Node == nil || n.ParentNode != j.record.UUID {
			continue
		}
		if len(j.Step.Children) == 0 || slices.Contains(j.Step.Children, n.UUID) {
			found = append(found, n)
		}
	}
	return found
}

// switchRelatives switches a parent on before its child, and children off before their parent. A reboot switches no other node.
func (j *job) switchRelatives(then func()) {
	want := j.Act
	if j.record.Intent.IsPowerAction() {
		want = j.record.Intent.Target
	}
	j.switchEach(j.relatives(want), want, false, then)
}

// relatives returns the nodes that must have a power state before the job's node gets it.
func (j *job) relatives(want node.PowerState) []*Node {
	switch parent := j.site.find(j.record.ParentNode); {
	case j.Kind != node.DrivePower:
	case want == node.PowerOn && parent != nil:
		return []*Node{parent}
	case want == node.PowerOff:
		return j.children()
	}
	return nil
}

// switchEach brings nodes into a power state, one after the other. asked says that the first has accepted the request.
func (j *job) switchEach(others []*Node, want node.PowerState, asked bool, then func()) {
	if len(others) == 0 {
		then()
		return
	}
	n := others[0]
	if n.Node == nil || rests(n.Node, want, j.of.Node) {
		j.switchEach(others[1:], want, false, then)
		return
	}
	failed := asked && n.Intent == nil
	onItsWay := n.Intent != nil && n.Intent.IsPowerAction() && n.Intent.Target == want
	if !asked && !onItsWay {
		failed = j.site.Send(n, node.Meta{}, node.SetPower{Target: want, For: j.record.UUID}) != nil
	}
	if failed {
		j.refuse("node " + n.UUID + " must be switched first")
		j.report()
		return
	}
	j.after(relativePoll, func() { j.switchEach(others, want, true, then) })
}

// rests reports whether a node has a power state, and no operation that could change it. A child that is meant to run is asked all
// the same, unless its parent is only kept off (P11, P15).
func rests(n *node.Node, state node.PowerState, asker *node.Node) bool {
	mustForget := state == node.PowerOff && n.WantedPower == node.PowerOn && !asker.ReturnsAfterStop()
	waitsForChildren := n.Intent != nil && len(n.Intent.Steps) > 0 && n.Intent.Steps[0].OnChildren
	return n.PowerState == state && (n.Intent == nil || waitsForChildren) && !mustForget
}

// runOnChildren runs the step on each child in turn, and stops at the first failure.
func (j *job) runOnChildren(children []*Node) {
	if len(children) == 0 || !j.permitted() {
		j.report()
		return
	}
	child := children[0]
	if j.Step.Step != "power_off" && j.record.PowerState != node.PowerOn {
		j.done.Err, j.done.Cause = "the child has its power from this node, which is off", node.Unsupported
		j.report()
		return
	}
	if err := j.site.Send(child, node.Meta{}, node.RunChildStep{Parent: j.record.UUID, Step: j.Step}); err != nil {
		j.done.Err = err.Error()
		j.report()
		return
	}
	j.awaitChild(children, child.Intent.ID)
}

func (j *job) awaitChild(children []*Node, op string) {
	j.after(relativePoll, func() {
		if n := children[0].Node; n != nil && n.Intent != nil && n.Intent.ID == op {
			j.awaitChild(children, op)
			return
		}
		j.runOnChildren(children[1:])
	})
}
