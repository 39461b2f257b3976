// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/policy"
)

func TestNewPolicyFilesReachSessionsAndCachedLists(t *testing.T) { // A1
	t.Parallel()
	c := newCloud(t)
	session := c.signedIn(sysAdmin)

	for _, rule := range []string{"role:admin", "system_scope:all", "@"} {
		before := c.want(200, "GET", "/v1/nodes/detail", "", c.as("admin@other"))
		require.NoError(t, c.api.UsePolicyFiles(fileWith("baremetal:node:list_all", rule)))
		after := c.want(200, "GET", "/v1/nodes/detail", "", c.as("admin@other"), "If-None-Match: "+before.Header.Get("ETag"))
		assert.NotEqual(t, before.text, after.text)
	}

	require.NoError(t, c.api.UsePolicyFiles(fileWith("baremetal:chassis:get", "!")))
	c.want(403, "GET", "/v1/chassis", "", session)
	require.NoError(t, c.api.UsePolicyFiles(policy.Files{}))
	c.want(200, "GET", "/v1/chassis", "", session)
}
