// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/base64"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func TestPolicyFilesRestrict(t *testing.T) {
	t.Parallel()
	const off = `{"target":"power off"}`
	c := newCloud(t, withJobs, reserving("node:set_power_state node:clear_maintenance node:update:name port:get"))
	c.expect(
		exchange{"member@green", "PUT nodes/shared/states/power", off, 403, "the site's policy accepts for baremetal:node:set_power_state"},
		exchange{"member@green", "POST x/bulk", `{"selector":"shared","verb":"power","target":"power off"}`, 403, "node:set_power_state"},
		exchange{"member@green", "GET x/policy/explain?verb=power&node=shared", "", 200, `"allowed":false`},
		exchange{sysAdmin, "GET x/policy/explain?verb=power&user=admin@blue-id", "", 200, `"allowed":false`},
		exchange{otherAdmin, "PATCH nodes/shared", setField("name", `"x"`), 403, "node:update:name"},
		exchange{otherAdmin, "PATCH nodes/shared", setField("maintenance", "true"), 200, ""},
		exchange{otherAdmin, "PATCH nodes/shared", setField("maintenance", "false"), 403, "node:clear_maintenance"},
		exchange{otherAdmin, "GET ports/" + sharedID, "", 403, "port:get"},
		exchange{otherAdmin, "GET ports", "", 200, sharedID},
		exchange{sysAdmin, "PUT nodes/shared/states/power", off, 202, ""},
		exchange{"reader@system", "GET x/policy", "", 200, "policy.yaml, as baremetal:node:set_power_state"},
		exchange{"admin@blue", "GET x/policy", "", 403, ""},
	)
	assert.NotContains(t, c.do("GET", "/v1/x/me", "", c.as(otherAdmin)).text, "node:set_power_state")
	assert.NotContains(t, c.do("GET", "/v1/x/me", "", c.signedIn(otherAdmin)).text, "node:set_power_state")
	assert.Contains(t, c.do("GET", "/v1/x/me", "", c.signedIn(sysAdmin)).text, "node:set_power_state")
}

// signedIn returns the header of a session in the dashboard.
func (c *cloud) signedIn(user string) string {
	login := base64.StdEncoding.EncodeToString([]byte(user + ":" + keystonetest.Password))
	cookie := c.want(200, "POST", "/v1/x/login?system=all", "", "Authorization: Basic "+login).Cookies()[0]
	return "Cookie: " + cookie.Name + "=" + cookie.Value
}

func TestPolicyFilesApplyOnlyWithKeystone(t *testing.T) {
	t.Parallel()
	newWorld(t, withRules("node:list_all", "!")).want(200, "GET", "/v1/nodes", "")
}

func TestListAllShowsNoMoreThanLists(t *testing.T) {
	t.Parallel()
	c := newCloud(t, withJobs, withRules("node:list_all", "role:admin", "port:list_all", "role:admin"))
	c.expect(
		exchange{"admin@other", "GET nodes/detail", "", 200, "requires baremetal:node:get:driver_info"},
		exchange{"admin@other", "GET nodes?marker=" + sharedID, "", 200, privateID},
		exchange{"admin@other", "GET ports?marker=" + sharedID, "", 200, privateID},
		exchange{"admin@other", "GET x/fleet", "", 200, `"count":2`},
		exchange{"member@other", "GET x/fleet", "", 200, `"count":0`},
		exchange{"admin@other", "GET nodes/private", "", 404, ""},
		exchange{"admin@other", "POST x/plan", `{"selector":"*","verb":"delete"}`, 400, "matches no node"},
		exchange{"reader@system", "GET nodes", "", 403, "node:list_all"},
	)
}

func TestOldDefaultsLetAnAdminOfAnyProjectWork(t *testing.T) {
	t.Parallel()
	c := newCloud(t, func(c *httpapi.Config) { c.PolicyFiles.OldDefaults = true })
	c.expect(
		exchange{"admin@other", "GET nodes", "", 200, privateID},
		exchange{"admin@other", "GET ports", "", 200, privateID},
		exchange{"admin@other", "POST allocations", `{"resource_class":"gold"}`, 201, `"owner":null`},
		exchange{"member@other", "POST allocations", `{"resource_class":"gold"}`, 201, `"owner":"other-id"`},
		exchange{"baremetal_admin@baremetal", "POST nodes", `{"driver":"fake-hardware"}`, 201, `"owner":null`},
		exchange{"baremetal_observer@baremetal", "GET nodes/private", "", 200, "bmc.internal"},
		exchange{"baremetal_observer@baremetal", "GET x/me", "", 200, "node:list"},
		exchange{"baremetal_observer@other", "GET nodes/private", "", 404, ""},
		exchange{"admin@other", "GET drivers", "", 403, "system scope"},
		exchange{"admin@other", "GET x/backup", "", 403, ""},
		exchange{"admin@other", "PUT nodes/private/states/power", `{"target":"power off"}`, 202, ""},
	)
}

func TestRulesForSteps(t *testing.T) {
	t.Parallel()
	const provision, reset = "PUT nodes/shared/states/provision", `[{"interface":"bios","step":"factory_reset"}]`
	c := newCloud(t, reserving("step:execute:bios.factory_reset node:set_provision_state:service_steps"))
	c.expect(
		exchange{"admin@blue", provision, `{"target":"clean","clean_steps":` + reset + `}`, 403, "step:execute:bios.factory_reset"},
		exchange{"admin@blue", provision, `{"target":"service","service_steps":` + reset + `}`, 403, ":service_steps"},
		exchange{"admin@blue", provision, `{"target":"clean","runbook":"shared"}`, 403, "step:execute"},
		exchange{"admin@blue", "POST runbooks", `{"name":"new",` + someSteps + `}`, 403, "step:execute"},
		exchange{"admin@blue", "POST x/plan", `{"selector":"shared","verb":"provision","target":"clean","args":{"clean_steps":` + reset + `}}`, 200, "step:execute"},
	)
}

// The callers differ in nothing that the table looks at.
func TestSelectorsSortingAndWatchesFollowOverrides(t *testing.T) {
	t.Parallel()
	const rule = "role:admin or role:audit or 'red-id':%(node.owner)s"
	c := newCloud(t, withRules("node:list_all", "@", "node:get:filter_threshold", "!", "node:get:last_error", rule, "port:list_all", "!"))
	c.fillRecords()
	c.expect(
		exchange{"audit@system", "GET x/fleet?selector=last_error%3Dsmoke", "", 200, `"count":1`},
		exchange{"guest@system", "GET x/fleet?selector=last_error%3Dsmoke", "", 200, `"count":0`},
		exchange{"guest@system", "GET x/fleet?selector=firmware.bios%3D7", "", 403, "node:firmware:get"},
		exchange{sysAdmin, "GET x/watch?kinds=ports", "", 403, "port:list"},
	)

	c.rewrite(privateID, func(n *node.Node) { n.LastError = "water" })
	c.expect(
		exchange{"audit@system", "GET nodes?sort_key=last_error&limit=1", "", 200, sharedID},
		exchange{"guest@system", "GET nodes?sort_key=last_error&limit=1", "", 200, privateID},
	)

	q := sdk.WatchQuery{FleetQuery: sdk.FleetQuery{Fields: []string{"last_error"}}, From: uint64(c.store.Applied())}
	audit := c.watch(q, sdk.WithToken(c.keystone.Token("audit@system")))
	guest := c.watch(q, sdk.WithToken(c.keystone.Token("guest@system")))
	c.want(200, "PATCH", "/v1/nodes/shared", setExtra(1), c.as(sysAdmin))
	assert.Equal(t, "smoke", takeChanges(audit, 1)[0].Fields["last_error"])
	assert.Contains(t, takeChanges(guest, 1)[0].Fields["last_error"], "Redacted")
}

// J4.
func TestAStoredJobFollowsOverrides(t *testing.T) {
	t.Parallel()
	const sees = "role:admin or role:ops"
	c := newCloud(t, withJobs, withRules("node:get", sees, "node:list_all", sees, "node:set_maintenance", "role:ops and rule:is_node_lessee"))
	c.want(202, "POST", "/v1/x/bulk", `{"uuid":"`+sharedID+`","selector":"*","verb":"maintenance","target":"on"}`, c.as("ops@green"))
	c.want(200, "GET", "/v1/x/bulk/"+sharedID, "", c.as("ops@green"))
	c.want(404, "GET", "/v1/x/bulk/"+sharedID, "", c.as("ops@red"))

	record, _ := c.store.Get(persistence.Key{Kind: persistence.KindJob, ID: sharedID})
	job := *record.Value.(*inventory.Job)
	send := func(uuid string) int {
		status, _ := c.api.SendJobRequest(t.Context(), &job, "{}", inventory.JobTarget{UUID: uuid}, node.Ticket{})
		return status
	}
	assert.Equal(t, 202, send(sharedID))
	assert.Equal(t, 403, send(privateID))

	var formerlyRead policy.Principal
	require.NoError(t, json.Unmarshal([]byte(job.Caller), &formerlyRead))
	assert.Zero(t, formerlyRead, "release 0.5.0 must find no rights")

	job.Caller = `{"Role":4,"System":true}`
	assert.Equal(t, 403, send(sharedID), "a job from before the files")
}

func TestConsoleAccessAlsoAppliesWhenTheNodeIsLookedUp(t *testing.T) {
	t.Parallel()
	c := newCloud(t, func(c *httpapi.Config) {
		c.ConsoleAccess = []string{"reader:read"}
		c.Consoles = struct{ httpapi.Consoles }{}
		c.HasSerialLine = func(*node.Node) bool { return false }
	})
	c.expect(exchange{"reader@system", "GET x/nodes/shared/console", "", 400, "has no serial console"})
}
