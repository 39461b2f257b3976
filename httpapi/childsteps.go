// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"

	"ferrite/node"
)

// authorizeChildSteps requires the right to provision each child that a request's steps run on: a tenant's machine may hold a DPU of the operator.
func (r *request) authorizeChildSteps(parent *node.Node, m node.SetProvision) (err error) {
	steps := slices.DeleteFunc(slices.Concat(m.DeploySteps, m.CleanSteps, m.ServiceSteps), func(st node.StepSpec) bool { return !st.OnChildren })
	if len(steps) == 0 {
		return nil
	}
	r.s.cfg.Reader.Nodes(nil, func(n *node.Node) bool {
		reaches := func(st node.StepSpec) bool { return len(st.Children) == 0 || slices.Contains(st.Children, n.UUID) }
		if n.ParentNode == parent.UUID && slices.ContainsFunc(steps, reaches) {
			err = r.require(r.route.rule, targetOf(n))
		}
		return err == nil
	})
	return err
}
