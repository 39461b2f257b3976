// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import "testing"

func TestChildStepsNeedTheRightOnEachChild(t *testing.T) {
	c := newCloud(t)
	c.makePrivateAChild()
	const path, step = "/v1/nodes/shared/states/provision", `{"target":"service","service_steps":[{"interface":"power","step":"reboot"`
	c.want(403, "PUT", path, step+`,"execute_on_child_nodes":true}]}`, c.as("admin@blue"))
	c.want(400, "PUT", path, step+`}]}`, c.as("admin@blue")) // the policy allows it; the node is not active
}

// makePrivateAChild gives the node "shared" a child of another owner, which gets that owner after the link.
func (c *cloud) makePrivateAChild() {
	c.t.Helper()
	for _, field := range [][2]string{{"owner", `"blue-id"`}, {"parent_node", `"shared"`}, {"owner", `"red-id"`}} {
		c.want(200, "PATCH", "/v1/nodes/private", setField(field[0], field[1]), c.as(sysAdmin))
	}
}
