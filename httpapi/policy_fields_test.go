// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
)

// rewrite changes fields of a node that no request can set.
func (c *cloud) rewrite(id string, change func(*node.Node)) {
	old, _ := c.store.Node(id)
	n, key := *old, persistence.Key{Kind: persistence.KindNode, ID: id}
	change(&n)
	_, err := c.store.Commit(c.t.Context(), persistence.Tx{
		If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Put: []persistence.Put{{Key: key, Value: &n, Uniq: []string{"name/" + n.Name}}},
	})
	require.NoError(c.t, err)
}

func TestPolicyLastErrorIsHiddenFromLessees(t *testing.T) {
	c := newCloud(t)
	c.rewrite(sharedID, func(n *node.Node) { n.LastError = "z timed out" })
	c.rewrite(privateID, func(n *node.Node) { n.LastError, n.Lessee = "a timed out", "green-id" })
	for _, path := range []string{"nodes/shared", "nodes/shared/states", "nodes/detail", "x/fleet?fields=last_error"} {
		assert.Contains(t, c.want(200, "GET", "/v1/"+path, "", c.as("reader@blue")).text, "timed out", path)
		assert.NotContains(t, c.want(200, "GET", "/v1/"+path, "", c.as("admin@green")).text, "timed out", path)
	}
	for user, first := range map[string]string{sysAdmin: privateID, "admin@green": sharedID} {
		assert.Contains(t, c.want(200, "GET", "/v1/nodes?sort_key=last_error&limit=1", "", c.as(user)).text, first, user)
	}
}

func TestPolicyOnlyAdminsGiveADeployedNodeAway(t *testing.T) {
	c := newCloud(t)
	c.want(200, "PATCH", "/v1/nodes/shared", setField("owner", `"a"`), c.as("member@system"))
	c.rewrite(sharedID, func(n *node.Node) { n.ProvisionState = node.Active })
	c.want(409, "PATCH", "/v1/nodes/shared", setField("owner", `"b"`), c.as("member@system"))
	c.want(200, "PATCH", "/v1/nodes/shared", setField("owner", `"b"`), c.as(sysAdmin))
}

// A2: neither 304 nor 412 confirms that a foreign resource exists.
func TestPolicyConditionalRequests(t *testing.T) {
	c := newCloud(t)
	for path, status := range map[string]int{"nodes/private": 404, "ports/private": 404, "nodes/detail": 200, "x/fleet": 200} {
		known := "If-None-Match: " + c.want(200, "GET", "/v1/"+path, "", c.as(sysAdmin)).Header.Get("ETag")
		c.want(304, "GET", "/v1/"+path, "", c.as(sysAdmin), known)
		c.want(status, "GET", "/v1/"+path, "", c.as("admin@blue"), known)
	}
	for _, path := range []string{"/v1/nodes/private", "/v1/allocations/private"} {
		c.want(412, "DELETE", path, "", c.as("admin@red"), `If-Match: "999"`)
		c.want(404, "DELETE", path, "", c.as("admin@blue"), `If-Match: "999"`)
	}
}
