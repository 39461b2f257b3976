// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
)

func TestPolicyOwnersAndLessees(t *testing.T) {
	c := newCloud(t, trustsProjects, func(cfg *httpapi.Config) { cfg.ServiceProject = "service" })
	const on, manage = `{"target":"power on"}`, `{"target":"manage"}`
	const ownID = "dddddddd-0000-4000-8000-000000000004"
	port := func(node string) string {
		return `{"name":"p","address":"52:54:00:00:01:01","node_uuid":"` + node + `"}`
	}
	for _, row := range []struct {
		user, request, body string
		status              int
		has                 string
	}{
		{"reader@blue", "GET nodes/shared", "", 200, "bmc.internal"},
		{"admin@green", "GET nodes/shared/driver_info", "", 200, "Redacted"},
		{"admin@green", "GET nodes?fields=driver_info,last_error", "", 200, `permission. **"},"last_error":null`},
		{"admin@green", "GET volume/targets?detail=true", "", 200, "san.internal"},
		{"member@blue", "GET volume/targets?detail=true", "", 200, "redacted_contents"},
		{"reader@red", "GET nodes?limit=1", "", 200, "marker=" + privateID},
		{"admin@blue", "GET nodes?marker=" + privateID, "", 404, ""},
		{"admin@blue", "GET nodes?owner=red-id", "", 200, `"nodes":[]`},
		{"admin@blue", "GET ports?address=52:54:00:00:00:01", "", 200, `"ports":[]`},
		{"admin@blue", "GET ports?node=private", "", 404, ""},
		{"member@green", "GET nodes/validate?node=shared", "", 403, "node:validate"},
		{"admin@green", "GET nodes/states/console/shared", "", 403, "node:get_console"},
		{"admin@green", "GET nodes/shared/history", "", 403, ""},
		{"admin@blue", "GET drivers", "", 403, "Ask an admin for the role system reader"},

		{"member@green", "PUT nodes/shared/states/power", on, 202, ""},
		{"member@green", "PUT nodes/shared/states/provision", manage, 403, "found: member of project green-id, the lessee"},
		{"manager@green", "PUT nodes/shared/states/provision", manage, 202, ""},
		{"admin@blue", "PUT nodes/shared/states/provision", `{"target":"clean","clean_steps":[{"interface":"vendor","step":"send_raw"}]}`, 403, "vendor_passthru"},
		{"member@green", "POST nodes/shared/vmedia", "{}", 403, "vmedia:attach"},
		{"member@green", "DELETE nodes/shared/vmedia/cdrom", "", 403, "vmedia:detach"},
		{"reader@green", "GET nodes/shared/firmware", "", 200, ""},
		{"admin@green", "GET nodes/shared/inventory", "", 403, ""},
		{"reader@blue", "GET x/nodes/shared/timeline", "", 200, ""},
		{"reader@green", "GET x/nodes/shared/obstacles", "", 200, `"obstacles":[`},
		{"reader@green", "GET x/advice?node=shared&verb=provision&target=x", "", 200, `"shared":{"kind":"unknown_verb"`},
		{"admin@blue", "GET x/advice?node=private&verb=provision&target=x", "", 200, `"advice":{}`},
		{"admin@blue", "GET x/advice", "", 400, "1 to 100"},
		{"admin@blue", "GET x/nodes/private/obstacles", "", 404, ""},
		{"service@service", "PUT nodes/private/states/power", on, 202, ""},
		{"service@service", "DELETE nodes/private", "", 403, ""},
		{"service@blue", "GET nodes/shared", "", 200, ""},
		{"service@blue", "GET nodes/private", "", 404, ""},
		{"admin@service", "GET nodes/private", "", 404, ""},

		{"member@green", "PATCH nodes/shared", setField("extra/a", "1"), 200, "Redacted"},
		{"reader@green", "PATCH nodes/shared", "[]", 403, ""},
		{"member@green", "PATCH nodes/shared", setField("maintenance", "true"), 403, "set_maintenance"},
		{"admin@green", "PATCH nodes/shared", `[{"op":"add","path":"/extra/a","value":2},{"op":"remove","path":"/driver_info/x"}]`, 403, "update:driver_info"},
		{"admin@green", "PATCH nodes/shared", setField("lessee", `"x"`), 403, ""},
		{"admin@blue", "PATCH nodes/shared", setField("owner", `"x"`), 403, ""},
		{"member@blue", "PATCH nodes/shared", setField("power_interface", `"fake"`), 403, "driver_interfaces"},
		{"member@blue", "PATCH nodes/shared", setField("automated_clean", "true"), 200, ""},
		{"member@system", "PATCH nodes/shared", setField("automated_clean", `"False"`), 403, "disable_cleaning"},

		{"admin@green", "POST nodes", `{"driver":"fake-hardware","owner":"red-id"}`, 400, "token's project"},
		{"admin@green", "POST nodes", `{"driver":"fake-hardware","parent_node":"shared"}`, 403, "parent_node"},
		{"admin@green", "POST nodes", `{"driver":"fake-hardware","uuid":"` + ownID + `"}`, 201, `"owner":"green-id"`},
		{"admin@green", "POST ports", port(privateID), 400, "could not be found"},
		{"admin@green", "POST ports", port(sharedID), 403, ""},
		{"admin@green", "POST ports", port(ownID), 201, ""},
		{"admin@green", "PATCH ports/p", setField("node_uuid", `"`+sharedID+`"`), 403, ""},
		{"admin@green", "DELETE ports/" + sharedID, "", 403, ""},
		{"admin@green", "DELETE nodes/shared", "", 403, ""},
		{"admin@green", "DELETE nodes/" + ownID, "", 204, ""},

		{"member@green", "POST allocations", `{"resource_class":"gold"}`, 201, `"owner":"green-id"`},
		{"member@green", "POST allocations", `{"resource_class":"gold","owner":"red-id"}`, 403, ""},
		{"member@green", "POST allocations", `{"node":"private"}`, 400, "could not be found"},
		{"manager@green", "POST runbooks", `{"name":"mine",` + someSteps + `}`, 201, `"owner":"green-id"`},
		{"manager@green", "PATCH runbooks/mine", setField("public", "true"), 403, ""},
		{"manager@green", "PATCH runbooks/mine", setField("owner", `"red-id"`), 403, ""},
		{"member@system", "POST runbooks", `{"name":"common","public":true,` + someSteps + `}`, 201, ""},
		{"reader@green", "GET runbooks/common", "", 200, ""},
		{"admin@green", "DELETE runbooks/common", "", 403, ""},
		{"admin@blue", "PUT nodes/shared/states/provision", `{"target":"clean","runbook":"private"}`, 404, ""},

		{"member@green", "GET x/policy/explain?verb=deploy&node=shared", "", 200, `"allowed":false`},
		{"member@green", "GET x/policy/explain?user=manager@green-id&verb=deploy&node=shared", "", 200, `"allowed":true`},
		{"member@green", "GET x/policy/explain?user=admin@system&verb=show&node=private", "", 404, ""},
		{sysAdmin, "GET x/policy/explain?verb=fly", "", 400, "wanted one of"},
	} {
		method, path, _ := strings.Cut(row.request, " ")
		a := c.do(method, "/v1/"+path, row.body, c.as(row.user))
		assert.Equal(t, row.status, a.StatusCode, "%v: %s", row, a.text)
		assert.Contains(t, a.text, row.has, "%v", row)
	}
}

func TestPolicyTokens(t *testing.T) {
	c := newCloud(t)
	c.want(200, "GET", "/v1", "")
	c.want(200, "GET", "/openapi.json", "")
	report := `{"inventory":{"interfaces":[{"name":"eth0","mac_address":"52:54:00:00:00:01"}]}}`
	assert.NotContains(t, c.want(404, "POST", "/v1/continue_inspection", report).text, privateID)
	c.want(404, "GET", "/v1/lookup?node_uuid="+sharedID, "")
	assert.Equal(t, `Keystone uri="`+c.keystone.URL+`"`, c.want(401, "GET", "/v1/nodes", "").Header.Get("WWW-Authenticate"))
	c.want(401, "GET", "/v1/nodes", "", "X-Auth-Token: notused", "X-Roles: admin")
	c.want(404, "GET", "/v1/nodes/shared", "", c.as("service@service")) // not elevated by default
	c.keystone.Down.Store(true)
	c.want(200, "GET", "/v1/nodes", "", c.as(sysAdmin))
	assert.NotEmpty(t, c.want(503, "GET", "/v1/nodes", "", c.as("reader@system")).Header.Get("Retry-After"))
}

func TestPolicyRolesFile(t *testing.T) {
	users, roles := filepath.Join(t.TempDir(), "users"), filepath.Join(t.TempDir(), "roles")
	write := func(file, text string) { require.NoError(t, os.WriteFile(file, []byte(text), 0o600)) }
	write(users, htpasswdLine(t, "ann", "p")+htpasswdLine(t, "bob", "p")+htpasswdLine(t, "cy", "p"))
	write(roles, "\uFEFFann:admin\r\nbob:operator\r\n")
	w := newWorld(t, func(c *httpapi.Config) { c.HtpasswdFile, c.RolesFile = users, roles })
	ann, bob, cy := basic("ann", "p"), basic("bob", "p"), basic("cy", "p")
	w.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware","name":"n"}`, ann)
	w.want(202, "PUT", "/v1/nodes/n/states/power", `{"target":"power on"}`, bob)
	w.want(403, "DELETE", "/v1/nodes/n", "", bob)
	w.want(403, "GET", "/v1/x/backup", "", bob)
	w.want(403, "GET", "/v1/nodes", "", cy)
	w.want(403, "GET", "/v1/x/policy/explain?user=ann&verb=power", "", bob)
	w.want(404, "GET", "/v1/x/policy/explain?user=dee&verb=power", "", ann)
	assert.Equal(t, "system member (operator)", w.want(200, "GET", "/v1/x/policy/explain?user=bob&verb=power&node=n", "", ann).get("has"))

	write(roles, "bob:raeder\n*:admin\n")
	assert.Contains(t, w.want(403, "GET", "/v1/nodes", "", bob).text, roles+": line 1 gives")
	assert.NotContains(t, w.want(401, "GET", "/v1/nodes", "", basic("bob", "wrong")).text, "roles_file")
	write(roles, "*:reader\n")
	w.want(200, "GET", "/v1/nodes/n", "", cy)
	w.want(403, "DELETE", "/v1/nodes/n", "", ann)
	require.NoError(t, os.Remove(roles))
	w.want(403, "GET", "/v1/nodes", "", cy)
}
