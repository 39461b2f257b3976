// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory"
)

func (a answer) cause() string {
	return a.Header.Get("Ferrite-Error-Code") + " " + a.Header.Get("Ferrite-Retry")
}

func TestRefusalsWithOneStatusHaveTheirOwnCodes(t *testing.T) {
	c := newImageCloud(t)
	admin := c.as(sysAdmin)
	deploy := func(image string) string {
		return c.want(400, "POST", sharedDeploy, `{"image":"`+image+`"}`, admin).cause()
	}

	assert.Equal(t, "unknown_image no", deploy("other"))
	c.rewriteShared(func(n *node.Node) { n.Maintenance = true })
	assert.Equal(t, "maintenance no", deploy("os"))
	c.rewriteShared(func(n *node.Node) { n.Maintenance, n.ProvisionState = false, node.WaitCallBack })
	assert.Equal(t, "deployment_under_way later", deploy("os"))

	const provision, teardown = "/v1/nodes/shared/states/provision", `{"target":"deleted"}`
	c.rewriteShared(func(n *node.Node) { n.ProvisionState, n.Protected = node.Active, true })
	assert.Equal(t, "protected no", c.want(403, "PUT", provision, teardown, admin).cause())
	assert.Equal(t, "forbidden no", c.want(403, "PUT", provision, teardown, c.as("reader@green")).cause())

	assert.Equal(t, "not_found no", c.want(404, "GET", "/v1/nodes/other", "", admin).cause())
	assert.Equal(t, "unknown_route no", c.want(404, "GET", "/v1/x/other", "", admin).cause())
	assert.Equal(t, "unauthenticated no", c.want(401, "GET", "/v1/nodes", "").cause())
	assert.Equal(t, "invalid_request no", c.raw("GET /v1 HTTP/1.1\r\nContent-Length: x\r\n\r\n").cause())
}

func TestOnlyAClientThatAsksGetsProblemDetails(t *testing.T) {
	w := newWorld(t).at("")

	for _, accept := range []string{
		"*/*", "application/json", "application/problem+json;q=0",
		"application/json, application/problem+json;q=0.1", "application/problem+json;q=0.1, */*",
	} {
		a := w.want(404, "GET", "/v1/nodes/n1", "", "Accept: "+accept)
		assert.Equal(t, "Node n1 could not be found.", a.fault(t)["faultstring"])
		assert.Contains(t, a.Header.Values("Vary"), "Accept")
		assert.Contains(t, a.Header.Get("Ferrite-Hint"), "X-OpenStack-Ironic-API-Version")
	}

	a := w.want(404, "GET", "/v1/nodes/n1", "", "Accept: */*, application/json;q=0.5, Application/Problem+JSON; q=0.5")
	assert.Equal(t, "application/problem+json", a.Header.Get("Content-Type"))
	assert.JSONEq(t, `{"type": "about:blank", "title": "Not Found", "status": 404,
		"code": "name_needs_version", "retry": "no", "request_id": "`+a.Header.Get("Openstack-Request-Id")+`",
		"detail": "Node n1 could not be found. `+a.Header.Get("Ferrite-Hint")+`"}`, a.text)
}

func TestAJobStoresTheCodeOfARefusal(t *testing.T) {
	job := &inventory.Job{Spec: inventory.JobSpec{Verb: inventory.JobDelete}}
	_, refusal := newWorld(t).api.SendJobRequest(t.Context(), job, "", inventory.JobTarget{UUID: sharedID}, node.Ticket{})
	assert.NotEmpty(t, refusal.Code)
}
