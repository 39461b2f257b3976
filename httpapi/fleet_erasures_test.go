// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/persistence/erasures"
)

func TestAProjectSeesOnlyItsOwnErasures(t *testing.T) { // D6, A2
	c := newCloud(t)
	for i, e := range []node.Erasure{
		{UUID: "of-green", Owner: "blue-id", Former: node.Tenant{Project: "green-id", Lessee: "green-id", InstanceName: "green-web"}},
		{UUID: "of-red", Owner: "blue-id", Former: node.Tenant{Project: "red-id", Lessee: "red-id", InstanceName: "red-web"}},
		{UUID: "of-blue", Owner: "blue-id", Former: node.Tenant{Project: "blue-id", InstanceName: "blue-web"}},
		{UUID: "of-former-owner", Owner: "gray-id"},
	} {
		e.NodeUUID, e.NodeName, e.Serial, e.FinishedAt = sharedID, "old-name", "SN1", time.Unix(int64(i), 0)
		e.User, e.Error = "ann", "bmc.internal"
		put := erasures.Put(&e)
		c.put(put.Kind, put.ID, put.Value)
	}
	read := func(user, query string) answer { return c.want(200, "GET", "/v1/x/erasures"+query, "", c.as(user)) }

	for user, shown := range map[string]string{
		sysAdmin:       "of-green of-red of-blue of-former-owner green-web red-web blue-web ann bmc.internal shared",
		"reader@blue":  "of-green of-red of-blue blue-web ann bmc.internal shared",
		"reader@green": "of-green green-web shared",
		"reader@red":   "of-red red-web",
	} {
		text := read(user, "").text
		for _, word := range []string{
			"of-green", "of-red", "of-blue", "of-former-owner", "green-web", "red-web", "blue-web", "ann", "bmc.internal", "shared",
		} {
			assert.Equal(t, strings.Contains(shown, word), strings.Contains(text, word), "%s: %s", user, word)
		}
	}

	for query, count := range map[string]int{
		"?targets=shared": 4, "?targets=old-name": 4, "?targets=sn1": 4, "?targets=private": 0, "?node_uuid=" + privateID: 0,
		"?selector=lessee=green-id": 4, "?selector=owner=red-id": 0, "?since=1970-01-01T00:00:02Z": 2, "?limit=3": 3,
	} {
		assert.Len(t, read(sysAdmin, query).list("erasures"), count, query)
	}
	assert.Len(t, read(sysAdmin, "?marker="+read(sysAdmin, "?limit=3").get("next_marker").(string)).list("erasures"), 1)
	assert.Empty(t, read("reader@red", "?selector=lessee=green-id").list("erasures"), "who has the node now is hidden")
	for _, query := range []string{"targets=", "targets=a[1-", "since=today", "limit=0", "selector="} {
		c.want(400, "GET", "/v1/x/erasures?"+query, "", c.as(sysAdmin))
	}
}

func TestNamingALesseeNeedsTheRightToChangeIt(t *testing.T) {
	c := newImageCloud(t)
	assert.Contains(t, c.want(403, "POST", sharedDeploy, `{"image":"os","lessee":"green-id"}`, c.as("manager@green")).text, "node:update:lessee")
	assert.Contains(t, c.want(400, "POST", sharedDeploy, `{"image":"os","lessee":"red-id"}`, c.as(sysAdmin)).text, "remove that lessee")
	c.want(400, "POST", sharedDeploy, `{"image":"os","lessee":"a\nb"}`, c.as(sysAdmin))
	assert.Contains(t, c.want(400, "POST", "/v1/x/nodes/shared/rebuild", `{"lessee":"red-id"}`, c.as(sysAdmin)).text, "keeps the lessee")
}

func TestTheAuditLineNamesTheLesseeOfADeployment(t *testing.T) {
	var audit strings.Builder
	c := newImageCloud(t, func(c *httpapi.Config) { c.Audit = slog.New(slog.NewTextHandler(&audit, nil)) })
	audit.Reset()
	c.want(202, "POST", sharedDeploy, `{"image":"os","lessee":"green-id"}`, c.as(sysAdmin))
	assert.Contains(t, audit.String(), "lessee=green-id")
}
