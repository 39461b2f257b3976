// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
)

// smallShares gives a project with few nodes about 1 MB.
var smallShares = guarded(func(g *httpapi.Guards) { g.ProjectStorage, g.OwnAddresses = 32<<20, true })

// swelling returns an object that takes some KB of memory, and a fiftieth of that as JSON.
func swelling(kb int) string { return `{"list":[` + strings.Repeat(`{"a":1},`, kb*1024/377) + `0]}` }

func TestEveryKindOfRecordCountsForItsProject(t *testing.T) { // A5
	t.Parallel()
	const ofNode = `"node_uuid":"` + privateID + `",`
	c := newCloud(t, smallShares)
	red := c.as("admin@red")
	for kind, fields := range map[string]string{
		"nodes":             `"driver":"fake-hardware","name":"n%d"`,
		"allocations":       `"resource_class":"gold","name":"a%d"`,
		"runbooks":          someSteps + `,"name":"CUSTOM_%d"`,
		"ports":             ofNode + `"address":"52:54:00:00:01:0%d"`,
		"portgroups":        ofNode + `"name":"g%d"`,
		"volume/connectors": ofNode + `"type":"iqn","connector_id":"c%d"`,
		"volume/targets":    ofNode + `"volume_type":"iscsi","volume_id":"v","boot_index":%d`,
	} {
		body := func(i int) string { return "{" + fmt.Sprintf(fields, i) + `,"extra":` + swelling(600) + "}" }
		first := c.want(201, "POST", "/v1/"+kind, body(1), red).get("uuid")
		assert.Contains(t, c.want(403, "POST", "/v1/"+kind, body(2), red).text, "project_storage_mb")
		assert.Contains(t, c.want(403, "PATCH", "/v1/"+kind+"/"+privateID, setField("extra", swelling(600)), red).text, "project_storage_mb")
		c.want(204, "DELETE", fmt.Sprint("/v1/", kind, "/", first), "", red)
	}
}

func TestAProjectBeyondItsShareCanStillGiveBack(t *testing.T) { // A5
	t.Parallel()
	const path = "/v1/nodes/private"
	c := newCloud(t, smallShares)
	red := c.as("admin@red")
	for _, verb := range []string{"manage", "provide", "active"} {
		c.want(202, "PUT", path+"/states/provision", `{"target":"`+verb+`"}`, red)
	}
	c.want(200, "PATCH", path, setField("protected", "true"), red)
	c.want(200, "PATCH", path, setField("extra", swelling(3000)), c.as(sysAdmin))

	for _, request := range [][3]string{
		{"PATCH", "", setField("description", `"x"`)},
		{"PUT", "/states/provision", `{"target":"rebuild"}`},
		{"PUT", "/states/provision", `{"target":"rebuild","configdrive":{"user_data":"` + strings.Repeat("x", 4000) + `"}}`},
		{"PUT", "/states/raid", `{"logical_disks":[` + strings.Repeat(`{"size_gb":1,"raid_level":"1"},`, 9) + `{"size_gb":1,"raid_level":"1"}]}`},
		{"PUT", "/maintenance", `{"reason":"` + strings.Repeat("x", 2000) + `"}`},
	} {
		assert.Contains(t, c.want(403, request[0], path+request[1], request[2], red).text, "project_storage_mb")
	}
	c.want(201, "POST", "/v1/allocations", `{"resource_class":"gold"}`, c.as("admin@blue"))

	c.want(202, "PUT", path+"/states/power", `{"target":"power off"}`, red)
	c.want(200, "PATCH", path, setField("protected", "false"), red)
	c.want(202, "PUT", path+"/states/provision", `{"target":"deleted"}`, red)
	c.want(202, "PUT", path+"/maintenance", `{"reason":"a fan has failed"}`, red)
	c.want(204, "DELETE", "/v1/ports/"+privateID, "", red)
	c.want(200, "PATCH", path, setField("extra", swelling(2000)), red)
	c.want(200, "PATCH", path, setField("extra", "{}"), red)
	c.want(200, "PATCH", path, setField("description", `"x"`), red)
}

func TestALesseeAndItsOwnerHaveSharesOfTheirOwn(t *testing.T) { // A5
	t.Parallel()
	c := newCloud(t, smallShares)
	owner, lessee := c.as("admin@blue"), c.as("admin@green")
	allocation := `{"resource_class":"gold","extra":` + swelling(950) + "}"

	c.want(200, "PATCH", "/v1/nodes/shared", setField("extra", swelling(450)), lessee)
	c.want(403, "PATCH", "/v1/volume/targets/"+sharedID, setField("extra", swelling(100)), lessee)
	c.want(200, "PATCH", "/v1/nodes/shared", setField("extra", swelling(900)), owner)

	c.want(201, "POST", "/v1/allocations", allocation, owner)
	c.want(201, "POST", "/v1/allocations", allocation, lessee)
}
