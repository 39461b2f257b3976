// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "strings"

// Judge adds to the drivers' verdicts on a node's interfaces (GET validate) what the plans of a deployment, an inspection and a rescue
// would be refused for. n has the images of a deployment, and env its facts. An interface that is invalid already keeps its reason.
func Judge(env Env, n *Node, verdicts map[string]Validity) {
	fail := func(kind, reason string) {
		if verdicts[kind].OK {
			verdicts[kind] = Validity{Reason: reason}
		}
	}
	deploy := planRecorded(env, n.Clone(), SetProvision{Verb: TargetActive})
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
		for _, p := range PlanFor(env, n, SetProvision{Verb: kind}).Problems {
			if p.Interface == kind {
				fail(kind, p.Reason)
			}
		}
	}
}
