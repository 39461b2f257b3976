// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestPolicyRunbookUseAndOwner(t *testing.T) {
	t.Parallel()
	const book, provision, clean = "/v1/runbooks/shared", "/v1/nodes/shared/states/provision", `{"target":"clean","runbook":"shared"}`
	c := newCloud(t)
	c.rewrite(sharedID, func(n *node.Node) { n.ProvisionState, n.Traits = node.Manageable, []string{"CUSTOM_A"} })
	c.want(204, "PUT", book+"/traits/CUSTOM_A", "", c.as("manager@blue"))
	assert.Contains(t, c.want(403, "PUT", provision, clean, c.as("member@blue")).text, "runbook:use")
	c.want(202, "PUT", provision, clean, c.as("manager@blue"))
	assert.Contains(t, c.want(403, "PATCH", book, setField("owner", `"red-id"`), c.as("service@system")).text, "runbook:update:owner")

	assert.Nil(t, c.want(200, "PATCH", book, setField("public", "true"), c.as(sysAdmin)).get("owner"))
	c.want(202, "PUT", provision, clean, c.as("member@blue"))
	c.want(400, "PATCH", book, setField("owner", `"red-id"`), c.as(sysAdmin))
	const handOver = `[{"op":"add","path":"/owner","value":"red-id"},{"op":"add","path":"/public","value":false}]`
	assert.Equal(t, "red-id", c.want(200, "PATCH", book, handOver, c.as(sysAdmin)).get("owner"))
}
