// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/drift"
	"ferrite/httpapi"
	"ferrite/persistence"
)

func TestProjectsLearnNothingOfBaselines(t *testing.T) { // A2
	c := newCloud(t, func(c *httpapi.Config) { c.Baselines = drift.New(c.Reader.(persistence.Store)) })
	const body = `{"name":"a","selector":"*","bios":{"A":"1"}}`
	admin, tenant := c.as(sysAdmin), c.as("admin@blue")
	c.want(201, "POST", "/v1/x/baselines", body, admin)
	assert.Contains(t, c.want(400, "POST", "/v1/x/baselines", `{"name":"b","selector":"*","bois":{}}`, admin).text, "unknown field")
	c.want(200, "GET", "/v1/x/firmware?selector=baseline%3Da", "", admin)

	c.want(403, "POST", "/v1/x/baselines?replace=true", body, tenant)
	c.want(403, "DELETE", "/v1/x/baselines/a", "", tenant)
	for _, path := range []string{"baselines", "baselines/a", "drift", "firmware?selector=baseline%3Da"} {
		c.want(403, "GET", "/v1/x/"+path, "", tenant)
	}
	assert.Contains(t, c.want(403, "POST", "/v1/x/plan", `{"selector":"*","verb":"baseline","target":"a"}`, tenant).text, "baseline:apply")
}
