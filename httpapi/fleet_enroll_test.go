// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/enroll"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func withPlanner(c *httpapi.Config) { c.Planner = enroll.Planner(catalog) }

func upload(csv, more string) string {
	return fmt.Sprintf(`{"filename":"rack.csv","file":%q%s}`, base64.StdEncoding.EncodeToString([]byte(csv)), more)
}

func TestEnrollAFileInBatches(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withPlanner)
	const csv = "\ufeffName;BMC;MAC;BMC Password\r\nn1;127.1.0.1;52-54-00-00-00-01;hush\r\nn2;127.1.0.2;;hush\r\n"
	assert.JSONEq(t, `{"machines":[{"name":"n1","bmc":"127.1.0.1:623","macs":["52:54:00:00:00:01"]},{"name":"n2","bmc":"127.1.0.2:623","macs":[]}]}`,
		w.want(200, "POST", "/v1/x/enroll/plan", upload(csv, "")).text)
	w.want(404, "GET", "/v1/nodes/n1", "")

	first := w.want(200, "POST", "/v1/x/enroll", upload(csv, `,"only":["n1"],"manage":true,"defaults":{"owner":"lab"}`))
	n1 := w.want(200, "GET", "/v1/nodes/n1", "")
	assert.Contains(t, first.text, n1.get("uuid"))
	assert.Equal(t, "lab", n1.get("owner"))
	assert.NotEqual(t, "enroll", n1.get("provision_state"))
	w.want(404, "GET", "/v1/nodes/n2", "")

	again := w.want(200, "POST", "/v1/x/enroll", upload(csv, ""))
	assert.NotRegexp(t, "error|hush", first.text+again.text)
	assert.Equal(t, "enroll", w.want(200, "GET", "/v1/nodes/n2", "").get("provision_state"))
	assert.Len(t, w.want(200, "GET", "/v1/ports", "").list("ports"), 1)
}

func TestEnrollGoesOnAfterARefusedMachine(t *testing.T) {
	t.Parallel()
	a := newWorld(t, withPlanner).want(200, "POST", "/v1/x/enroll", upload("name,driver,boot_interface\nn1,fake-hardware,nonesuch\nn2,fake-hardware,fake\n", ""))
	assert.Regexp(t, `"n1"[^}]*"error":[^}]*nonesuch.*"n2"[^}]*"uuid"`, a.text)
}

func TestEnrollRefusesBadInputBeforeItWrites(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withPlanner)
	const fake = `,"defaults":{"driver":"fake-hardware"}`
	for body, want := range map[string]string{
		`{}`:                               "either names",
		`{"name":"n1"}`:                    "unknown field",
		`{"file":"%"}`:                     "base64",
		`{"names":"n[1-99999]"}`:           "10000",
		`{"names":"n[1-101]"` + fake + `}`: "at most 100 machines",
		`{"names":"n1","only":["n2"]` + fake + `}`: "found 1 that",
		upload("name\nn1\nn1\n", fake):             "rack.csv:3",
		upload("name\nn\xe4\n", fake):              "rack.csv, line 2",
		upload("", fake):                           "rack.csv",
	} {
		assert.Contains(t, w.want(400, "POST", "/v1/x/enroll", body).text, want)
	}
	assert.Empty(t, w.want(200, "GET", "/v1/nodes", "").list("nodes"))
}

func TestEnrollAddsTheBMCsThatAListOfMAASLacked(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withPlanner)
	const list = `[{"system_id":"a","hostname":"n1","power_type":"ipmi","status_name":"Ready"}]`
	assert.Contains(t, w.want(200, "POST", "/v1/x/enroll", upload(list, `,"manage":true`)).text, `"unverified":"no BMC address"`)
	assert.NotRegexp(t, "error|hush", w.want(200, "POST", "/v1/x/enroll", upload(list+`{"a":{"power_address":"127.1.0.1","power_pass":"hush"}}`, "")).text)
	assert.Contains(t, w.want(200, "GET", "/v1/nodes/n1", "").text, "127.1.0.1")
}

func TestAnUploadMarksAReleasedNodeOnlyIfAllowed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withPlanner)
	const csv, others = "name,driver,Do not wipe\nn1,fake-hardware,x\n", `,"ignore_other_columns":true`
	retired := func() any { return w.want(200, "GET", "/v1/nodes/n1", "").get("retired") }
	w.want(200, "POST", "/v1/x/enroll", upload(csv, others))
	assert.Equal(t, true, retired())
	w.want(200, "PATCH", "/v1/nodes/n1", `[{"op":"add","path":"/retired","value":false}]`)

	again := w.want(200, "POST", "/v1/x/enroll", upload(csv, others)).text
	assert.Contains(t, again, "Mark released nodes again")
	assert.NotContains(t, again, "--allow")
	assert.Equal(t, false, retired())
	w.want(400, "POST", "/v1/x/enroll", upload(csv, others+`,"allow":["swap"]`))
	w.want(200, "POST", "/v1/x/enroll", upload(csv, others+`,"allow":["mark"]`))
	assert.Equal(t, true, retired())
}

const (
	arrivalPath = "/v1/x/enroll/machine"
	arrivingID  = "00000000-0000-4000-8000-0000000000aa"
)

func arrival(id, more string) string {
	return `{"uuid":"` + id + `","node":{"name":"new","driver":"fake-hardware"}` + more + `}`
}

func TestARefusedMachineLeavesNoRecord(t *testing.T) {
	t.Parallel()
	c := newCloud(t)
	admin := c.as(sysAdmin)
	for _, refused := range []struct{ token, more, want string }{
		{admin, `,"ports":[{"address":"52:54:00:00:00:00"}]`, "already exists"},
		{admin, `,"ports":[{"address":"nonsense"}]`, "nonsense"},
		{admin, `,"traits":["gpu"]`, "gpu"},
		{admin, `,"mark":true`, "Invalid mark"},
		{admin, `,"manage":true,"ironic":{"state":"deploying"}`, "Invalid goal"},
		{c.limited("POST /v1/x/**", "POST /v1/nodes"), `,"manage":true`, "no access rule for PUT"},
		{c.as("admin@blue"), `,"manage":true,"ironic":{"state":"active","goal":"active","vifs":{"a":"b"}}`, "node:vif:record"},
	} {
		for _, dry := range []string{"", `,"dry_run":true`} {
			assert.Contains(t, c.want(200, "POST", arrivalPath, arrival(arrivingID, refused.more+dry), refused.token).get("error"), refused.want)
			c.want(404, "GET", "/v1/nodes/new", "", admin)
		}
	}
	c.want(400, "POST", arrivalPath, arrival(arrivingID, `,"port":[]`), admin)
	assert.Contains(t, c.want(200, "POST", arrivalPath, arrival("a/b", ""), admin).get("error"), "Invalid uuid")
}

// A request whose outcome was unknown can be committed after its repeat has read the records.
func TestARepeatedEnrollmentSucceedsIfTheFirstIsCommittedLate(t *testing.T) {
	t.Parallel()
	const port = `,"ports":[{"address":"52:54:00:00:00:aa"}]`
	for _, c := range []struct {
		late, more string
		ports      int
	}{
		{"CreateNode", "", 0},
		{"CreateMachine", port, 1},
		{"CreateMachine", port + `,"manage":true`, 1},
		{"SetProvision", port + `,"manage":true`, 1},
	} {
		w := newWorld(t)
		committed := false
		w.owner.before = func(id string, m node.Msg) (_ any, err error, _ bool) {
			if committed || m.MsgName() != c.late {
				return nil, nil, false
			}

			committed = true
			if machine, ok := m.(inventory.CreateMachine); ok {
				_, err = w.owner.machine(id, node.Meta{}, machine)
			} else {
				_, err = w.owner.step(id, node.Meta{}, m)
			}
			assert.NoError(t, err)
			return nil, nil, false
		}

		assert.Nil(t, w.want(200, "POST", arrivalPath, arrival(arrivingID, c.more)).get("error"), "%+v", c)
		assert.True(t, committed)
		assert.Len(t, w.want(200, "GET", "/v1/ports", "").list("ports"), c.ports)
		verified := w.want(200, "GET", "/v1/nodes/new", "").get("provision_state") == "manageable"
		assert.Equal(t, strings.Contains(c.more, "manage"), verified)
	}
}

func TestAProjectEnrollsOnlyItsOwnMachines(t *testing.T) {
	t.Parallel()
	c := newCloud(t, trustsProjects)
	blue := c.as("admin@blue")
	c.want(403, "POST", arrivalPath, arrival(arrivingID, ""), c.as("member@blue"))

	others := c.want(200, "POST", arrivalPath, arrival(privateID, `,"manage":true`), blue)
	assert.Contains(t, others.get("error"), "already exists")
	assert.NotContains(t, others.text, `"state"`)

	own := c.want(200, "POST", arrivalPath, arrival(arrivingID, `,"traits":["CUSTOM_A"],"ports":[{"address":"52:54:00:00:00:aa"}]`), blue)
	assert.JSONEq(t, `{"state":"enroll","created":true}`, own.text)
	assert.Equal(t, "blue-id", c.want(200, "GET", "/v1/nodes/new", "", blue).get("owner"))
	assert.Contains(t, c.audit.String(), `"owner":"blue-id"`)
	for _, line := range []string{`/nodes","node":%q,"status":201`, `/traits","node":%q,"status":204`, `/ports","node":%q,"status":201`} {
		assert.Contains(t, c.audit.String(), fmt.Sprintf(line, arrivingID))
	}
}

func TestThePartsOfANewMachineMeetQuotaAndGuards(t *testing.T) {
	t.Parallel()
	c := newCloud(t, smallShares, func(cfg *httpapi.Config) { cfg.Hardware = volumeService{} })
	blue := c.as("admin@blue")
	send := func(more string) any {
		return c.want(200, "POST", arrivalPath, arrival(arrivingID, more), blue).get("error")
	}
	withVolume := func(id string) string {
		return `,"manage":true,"ironic":{"state":"enroll","goal":"enroll",` +
			`"targets":[{"volume_type":"iscsi","boot_index":0,"volume_id":"` + id + `"}]}`
	}

	var heavy []string
	for i := range 100 {
		heavy = append(heavy, fmt.Sprintf(`{"address":"52:54:00:00:01:%02x","extra":{"a":[%s0]}}`, i, strings.Repeat(`{"b":1},`, 100)))
	}
	assert.Contains(t, send(`,"ports":[`+strings.Join(heavy, ",")+`]`), "project_storage_mb")
	assert.Contains(t, send(withVolume("red-id")), "foreign volume")
	c.want(404, "GET", "/v1/nodes/new", "", blue)

	require.Nil(t, send(withVolume("blue-id")))
	assert.Equal(t, "blue-id", persistence.Of[inventory.VolumeTarget](c.store, arrivingID)[0].Project)
	assert.Regexp(t, `/targets","node":"`+arrivingID+`","status":201.*CreateVolumeTarget`, c.audit.String())
}

func TestAnUploadIsNotToldOfTheCommandsFlags(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withPlanner)
	w.want(200, "POST", "/v1/x/enroll", upload("name,bmc,bmc_password\nold,127.1.0.1,p\n", ""))
	const fake = "name,driver,"
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{400, `{"names":"n1"}`, "address is missing"},
		{400, `{"names":"n1","bmcs":"127.1.0.2"}`, "password is missing"},
		{400, `{"names":"old","bmcs":"127.1.0.2"}`, "to correct enrolled nodes"},
		{400, upload("name,redfish_address\nn1,127.1.0.2\n", ""), "does not read"},
		{400, upload(fake+"target_raid_config\nn1,fake-hardware,{}\n", ""), "cannot have the field"},
		{400, upload(fake+"oob_nic_mac_of_bmc\nn1,fake-hardware,52:54:00:00:00:01\n", ""), "bmc_mac"},
		{200, upload(fake+"boot_interface\nn1,fake-hardware,nonesuch\n", ""), "not enabled"},
		{200, upload(fake+"Status\nn1,fake-hardware,active\n", `,"ignore_other_columns":true`), "mapping in_use to no field"},
	} {
		text := w.want(c.status, "POST", "/v1/x/enroll/plan", c.body).text
		assert.Contains(t, text, c.want)
		assert.NotContains(t, text, "--")
	}
}
