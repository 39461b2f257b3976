// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
)

// stepClass says how a step is recovered when its conductor is lost. An agent remembers its commands, so it is probed.
func stepClass(d node.Drivers, n *node.Node, st node.StepSpec) node.Class {
	if st.OnChildren {
		return childrenClass(st)
	}
	if st.Agent || st.Interface == "" {
		return node.Probe
	}
	if r := d.Of(n, st.Interface).Row(st); r != nil && r.Class != "" {
		return r.Class
	}
	return node.Repeat
}

// driverRepeats reports whether a step may be done twice.
func driverRepeats(d node.Drivers, n *node.Node, st node.StepSpec) bool {
	r := stepRow(d, n, st)
	return r != nil && (r.Class == "" || r.Class == node.Repeat)
}

// stepTries returns how often a failed step is retried.
func stepTries(d node.Drivers, n *node.Node, st node.StepSpec) int {
	if r := stepRow(d, n, st); r != nil {
		return r.Tries
	}
	return 0
}

// stepRow is the row of a step in the driver that runs it, nil = it has none.
func stepRow(d node.Drivers, n *node.Node, st node.StepSpec) *node.StepRow {
	if st.OnChildren {
		return &node.StepRow{Class: childrenClass(st)}
	}
	by := st.Interface
	if st.Agent {
		by = "deploy"
	}
	return d.Of(n, by).Row(st)
}
