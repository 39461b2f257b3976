// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

// lineOf sends a request as an admin, and returns its audit lines.
func (c *cloud) lineOf(status int, method, path, body string) string {
	c.t.Helper()
	c.audit.Reset()
	c.want(status, method, path, body, c.as(sysAdmin))
	return c.audit.String()
}

func TestTheAuditLineNamesTheImageWithoutItsSecrets(t *testing.T) { // L3
	c := newImageCloud(t)
	c.owner.before = func(_ string, m node.Msg) (any, error, bool) {
		_, provisions := m.(node.SetProvision)
		return nil, nil, provisions
	}

	line := c.lineOf(202, "POST", sharedDeploy, `{"image":"os"}`)
	assert.Contains(t, line, `"image":"file:///os.raw"`)
	assert.NotContains(t, line, "root_disk")

	const provision = "/v1/nodes/shared/states/provision"
	for source, want := range map[string]string{
		"https://ann:hunter2@images.example/a.raw":            "https://******@images.example/a.raw",
		"https://ann:hunter2/x@images.example/a.raw":          "******",
		"https://ann:hunter2 x@images.example/a.raw":          "******",
		"https://images.example/a.raw?sig=hunter2":            "https://images.example/a.raw",
		`https://images.example/a.raw?a="b c"&s=hunter2`:      "https://images.example/a.raw",
		"https://images.example/" + strings.Repeat("a", 5000): "https://images.example/" + strings.Repeat("a", 477),
	} {
		c.rewriteShared(func(n *node.Node) { n.InstanceInfo = map[string]any{node.ImageSource: source} })
		line := c.lineOf(202, "PUT", provision, `{"target":"active"}`)
		assert.Contains(t, line, fmt.Sprintf(`"image":%q`, want))
		assert.NotContains(t, line, "hunter2")
	}
	assert.Contains(t, c.lineOf(202, "PUT", provision, `{"target":"rebuild"}`), `"image"`)
	assert.NotContains(t, c.lineOf(202, "PUT", provision, `{"target":"deleted"}`), `"image"`)
}

func TestTheAuditLineNamesANewOwnerOrLessee(t *testing.T) {
	c := newCloud(t)
	patch := func(op string) string { return c.lineOf(200, "PATCH", "/v1/nodes/shared", "["+op+"]") }
	assert.Contains(t, patch(`{"op":"add","path":"/lessee","value":"red-id"}`), `"fields":"lessee","lessee":"red-id"}`)
	assert.Contains(t, patch(`{"op":"add","path":"/owner","value":"red-id"}`), `"fields":"owner","owner":"red-id"}`)
	assert.Contains(t, patch(`{"op":"remove","path":"/lessee"}`), `"lessee":""}`)
	assert.NotRegexp(t, "owner|lessee", patch(`{"op":"add","path":"/extra/a","value":1}`))

	assert.Contains(t, c.lineOf(201, "POST", "/v1/nodes", `{"driver":"fake-hardware","owner":"red-id"}`), `"owner":"red-id"`)
}

func TestTheAuditLineNamesTheReasonThatEnds(t *testing.T) {
	c := newCloud(t)
	c.rewriteShared(func(n *node.Node) { n.AddHold(node.Hold{Kind: node.HoldBatch, Reason: "fan", Author: "anna"}) })
	assert.Contains(t, c.lineOf(202, "POST", "/v1/x/nodes/shared/maintenance/end", `{"reason":"fan"}`), `"ends":"fan"`)
}
