// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"strings"

	"ferrite/node"
)

// Judge adds to the drivers' verdicts on a node's interfaces (GET validate) what the plans of a deployment, an inspection and a rescue
// would be refused for. n has the images of a deployment, and env its facts. An interface that is invalid already keeps its reason.
func Judge(env node.Env, n *node.Node, verdicts map[string]node.Validity) {
	fail := func(kind, reason string) {
		if verdicts[kind].OK {
			verdicts[kind] = node.Validity{Reason: reason}
		}
	}
	deploy := planRecorded(env, n.Clone(), node.SetProvision{Verb: node.TargetActive})
	for _, p := range deploy.Problems {
		switch p.Kind {
		case ProblemRamdisk:
			fail("boot", p.Reason)
			fail("deploy", p.Reason)
		case ProblemPort:
			fail(p.Interface, strings.ToUpper(p.Reason[:1])+p.Reason[1:])
		case ProblemImage, ProblemBoot, ProblemTemplate, ProblemDriver:
			fail(p.Interface, p.Reason)
		default: // deploy reports it, unless the interface that it concerns does
			if v, known := verdicts[p.Interface]; !known || v.OK {
				fail("deploy", p.refusal(n).Error())
			}
		}
	}
	for _, kind := range []string{"inspect", "rescue"} { // their verbs have the same names
		for _, p := range For(env, n, node.SetProvision{Verb: kind}).Problems {
			if p.Interface == kind {
				fail(kind, p.Reason)
			}
		}
	}
}

// NeedsAccessCheck reports whether a request must check its sender's access to a file of its plan, if that file's server restricts it.
// An instance can be removed, serviced and rescued with the Glance images that earlier requests have checked, so also while Glance is down.
func NeedsAccessCheck(n *node.Node, flow *Flow, f node.File) bool {
	again := flow.Kind != node.FlowAdopt && (f.Use == node.UseReturn || f.Use == node.UseNextStart)
	known := node.GlanceID(f.Value) != "" && n.CheckedAs(f.Key).ID == node.GlanceID(f.Value)
	reused := known && (flow.Follows || again)
	return f.OfNode && !reused
}
