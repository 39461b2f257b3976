// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"strings"
	"testing"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

func TestChildrenFollowTheirParent(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 2, nil)
		parent := r.available(0, "direct")
		r.want(201, "POST", "nodes", simulatedNode(r.bmcs, 1, "dpu", `,"parent_node":"m0"`))
		r.want(201, "POST", "nodes", `{"name":"spare","driver":"fake-hardware","parent_node":"m0"}`)
		r.want(202, "PUT", "nodes/dpu/states/power", `{"target":"power on"}`)
		r.settles("dpu", "enroll", `"power_state":"power on"`)
		r.move(parent, "active", "", "active")
		r.want(200, "GET", "nodes/spare", "", `"power_state":"power off"`)
		if !r.bmcs.BMC(1).Power() {
			t.Error("the deployment has left the child off")
		}
		r.want(202, "PUT", "nodes/m0/maintenance", `{}`)
		r.want(204, "DELETE", "nodes/m0", "")
		testwait.Until(r.t, "both orphans to be listed", func() bool { return strings.Count(r.want(200, "GET", "nodes/detail", ""), `"parent_node":null`) == 2 })
	})
}
