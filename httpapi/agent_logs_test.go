// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/deploy/ramdisklogs/logbundle"
	"ferrite/httpapi"
	"ferrite/node"
)

// keptLogs has a bundle for each owner, named after it.
type keptLogs []string

func (keptLogs) Inspected(*node.Node, string) {}

func (k keptLogs) List(context.Context, []string, *node.Node) logbundle.Listing {
	list := logbundle.Listing{NotAsked: []logbundle.NotAsked{{Conductor: "c2", Reason: "it is down"}}, Warnings: []string{"a warning"}}
	for _, owner := range k {
		list.Logs = append(list.Logs, logbundle.About{ID: "of-" + owner, Owner: owner})
	}
	return list
}

func (k keptLogs) Archive(_ context.Context, _ []string, _ *node.Node, id string) ([]byte, error) {
	for _, owner := range k {
		if id == "of-"+owner {
			return logbundle.Pack(logbundle.About{ID: id, Owner: owner}, []logbundle.File{{Name: "journal", Text: "no disk"}}, func(s string) string { return s }), nil
		}
	}
	return nil, errors.New("conductor c2 was not asked")
}

func TestRamdiskLogsAreHiddenFromLesseesAndLaterOwners(t *testing.T) {
	t.Parallel()
	c := newCloud(t, func(cfg *httpapi.Config) { cfg.RamdiskLogs = keptLogs{"blue-id", "red-id", ""} })
	const path = "/v1/x/nodes/shared/logs"
	c.want(403, "GET", path, "", c.as("admin@green"))
	c.want(403, "GET", path, "", c.as("reader@blue"))
	c.want(404, "GET", path+"/of-red-id", "", c.as("admin@red"))
	assert.Len(t, c.want(200, "GET", path, "", c.as("member@blue")).body.(map[string]any)["logs"], 1)
	assert.Len(t, c.want(200, "GET", path, "", c.as(sysAdmin)).body.(map[string]any)["logs"], 3)
	for _, part := range []string{"", "/file?name=journal", "/archive"} {
		c.want(200, "GET", path+"/of-blue-id"+part, "", c.as("member@blue"))
		c.want(403, "GET", path+"/of-blue-id"+part, "", c.as("admin@green"))
		c.want(404, "GET", path+"/of-red-id"+part, "", c.as("admin@blue"))
		c.want(404, "GET", path+"/of-"+part, "", c.as("admin@blue"))
		c.want(503, "GET", path+"/elsewhere"+part, "", c.as(sysAdmin))
	}
	c.want(404, "GET", path+"/of-/file?name=../journal", "", c.as(sysAdmin))

	doc := c.openAPI()
	for template, part := range map[string]string{"": "", "/{log}": "/of-red-id", "/{log}/file": "/of-red-id/file?name=journal"} {
		op, a := doc.Paths.Value("/v1/x/nodes/{node}/logs"+template).Get, c.want(200, "GET", path+part, "", c.as(sysAdmin))
		matches(t, op, a)
		describesEveryKey(t, template, op.Responses.Status(200).Value.Content.Get("application/json").Schema, a.body)
	}
}
