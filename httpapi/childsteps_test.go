// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import "testing"

func TestChildStepsNeedTheRightOnEachChild(t *testing.T) {
	c := newCloud(t)
	c.want(200, "PATCH", "/v1/nodes/private", setField("parent_node", `"shared"`), c.as(sysAdmin))
	const path, step = "/v1/nodes/shared/states/provision", `{"target":"service","service_steps":[{"interface":"power","step":"reboot"`
	c.want(403, "PUT", path, step+`,"execute_on_child_nodes":true}]}`, c.as("admin@blue"))
	c.want(400, "PUT", path, step+`}]}`, c.as("admin@blue")) // the policy allows it; the node is not active
}
