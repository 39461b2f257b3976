// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/internal/clusterversion"
	"ferrite/inventory"
	"ferrite/persistence"
)

func TestRequestersAreStoredFromVersion5On(t *testing.T) { // L1
	t.Parallel()
	for _, site := range []struct {
		version clusterversion.Version
		names   bool
		project string
	}{{clusterversion.V4, true, ""}, {clusterversion.V5, false, ""}, {clusterversion.V5, true, "service-id"}} {
		c := newCloud(t, withJobs, func(c *httpapi.Config) {
			c.Versions, c.NameRequesters, c.ServiceProject = clusterAt{site.version}, site.names, "service"
			c.Commands.(*owner).open = true
		})

		c.want(202, "PUT", "/v1/nodes/shared/states/power", `{"target":"power on"}`, c.as("service@service"))
		n, _ := c.store.Node(sharedID)
		assert.Equal(t, site.project, n.Intent.Requester.Project)

		c.want(202, "POST", "/v1/x/bulk", `{"uuid":"`+sharedID+`","selector":"*","verb":"maintenance","target":"on"}`, c.as("service@service"))
		record, _ := c.store.Get(persistence.Key{Kind: persistence.KindJob, ID: sharedID})
		assert.Equal(t, site.version == clusterversion.V5, strings.Contains(record.Value.(*inventory.Job).Caller, "Home"))
	}
}
