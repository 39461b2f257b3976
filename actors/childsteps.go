// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// childStepLimit is how long a parent waits for one child's step.
const childStepLimit = 10 * time.Minute

// runOnChildren runs a step on each child in turn, through the child's owner, and stops at the first failure.
func (f *Fleet) runOnChildren(n *node.Node, e node.Effect) (node.Done, bool) {
	st := e.Step
	children := f.Family.Children(n.UUID)
	if len(st.Children) > 0 { // a runbook may list the children of many parents
		children = slices.DeleteFunc(children, func(id string) bool { return !slices.Contains(st.Children, id) })
	}
	if st.Step == "power_on" || st.Step == "reboot" {
		for _, id := range children { // such a child would wait for the parent's lock
			if c, ok := f.cfg.Store.Node(id); ok && c.Fed() && n.PowerState != node.PowerOn {
				child := "a child node"
				if n.MayName(c) {
					child = "child node " + id
				}
				return node.Done{Err: child + " has its power from this node, which is off: put a power_on step first", Cause: node.Unsupported}, true
			}
		}
	}
	for _, id := range children {
		done, finished := f.operate(n, e).Step(func(_ context.Context, p bmc.Permit) error { return f.runOnChild(p, n, id, st) })
		if !finished || done.Err != "" {
			done.Unknown = done.Cause == node.Unavailable // a lost owner may have begun the step
			return done, finished
		}
	}
	return node.Done{}, true
}

func (f *Fleet) runOnChild(p bmc.Permit, parent *node.Node, child string, st node.StepSpec) error {
	ctx, cancel := context.WithTimeout(f.ctx, childStepLimit)
	defer cancel()
	if err := bmc.CheckPermit(ctx, p); err != nil { // S10: a former owner of the parent must not start anything
		return err
	}
	meta := node.Meta{By: parent.Intent.By, RequestID: parent.Intent.Request, Requester: parent.Intent.Requester, Rank: node.RankCommand}
	if _, err := f.cfg.Do(ctx, child, meta, node.RunChildStep{Parent: parent.UUID, Step: st}); err != nil {
		err = fmt.Errorf("child node %s: %w", child, err)
		return redactedError{err, f.Family.Redact(parent, child, err.Error(), "the step failed on a child outside this project")}
	}
	return nil
}

// waitsForChildren reports whether a node's operation only waits for steps on its children, and so leaves its own power alone.
func waitsForChildren(n *node.Node) bool {
	return n.Intent != nil && len(n.Intent.Steps) > 0 && n.Intent.Steps[0].OnChildren
}

// redactedError is an error with another text.
type redactedError struct {
	error
	text string
}

func (e redactedError) Error() string { return e.text }
func (e redactedError) Unwrap() error { return e.error }
