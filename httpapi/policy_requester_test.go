// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func TestRequestersAreStored(t *testing.T) {
	t.Parallel()
	for names, project := range map[bool]string{false: "", true: "service-id"} {
		c := newCloud(t, withJobs, func(c *httpapi.Config) {
			c.NameRequesters, c.ServiceProject = names, "service"
			c.Commands.(*owner).open = true
		})

		c.want(202, "PUT", "/v1/nodes/shared/states/power", `{"target":"power on"}`, c.as("service@service"))
		n, _ := c.store.Node(sharedID)
		assert.Equal(t, project, n.Intent.Requester.Project)

		c.want(202, "POST", "/v1/x/bulk", `{"uuid":"`+sharedID+`","selector":"*","verb":"maintenance","target":"on"}`, c.as("service@service"))
		record, _ := c.store.Get(persistence.Key{Kind: persistence.KindJob, ID: sharedID})
		assert.Contains(t, record.Value.(*inventory.Job).Caller, "Home")
	}
}
