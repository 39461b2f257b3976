// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"io"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	builtin "ferrite/cluster/conductor/drivers"
	"ferrite/httpapi"
	"ferrite/httpapi/bulk"
	"ferrite/internal/config"
	"ferrite/node"
)

// trustsProjects lets projects name any address and any URL.
var trustsProjects = guarded(func(g *httpapi.Guards) { g.OwnAddresses, g.URLHosts = true, []string{"*"} })

// guarded changes the default guards.
func guarded(change func(*httpapi.Guards)) func(*httpapi.Config) {
	return func(c *httpapi.Config) {
		c.Guards = new(config.Defaults(httpapi.Guards{}))
		change(c.Guards)
	}
}

func withJobs(c *httpapi.Config) {
	c.Jobs = bulk.NewJobs(c.Store, node.Owner{Name: "cond-a"})
}

// exchange is a request of a user with the wanted answer.
type exchange struct {
	user, request, body string
	status              int
	has                 string
}

func (c *cloud) expect(rows ...exchange) {
	c.t.Helper()
	for _, row := range rows {
		method, path, _ := strings.Cut(row.request, " ")
		a := c.do(method, "/v1/"+path, row.body, c.as(row.user))
		assert.Equal(c.t, row.status, a.StatusCode, "%v: %s", row, a.text)
		assert.Contains(c.t, a.text, row.has, "%v", row)
	}
}

func TestAnAgentWithoutTLSIsRefusedWhereItIsRequired(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		required bool
		scheme   string
		status   int
	}{{false, "http", 202}, {true, "http", 400}, {true, "https", 202}} {
		o := &countingOwner{n: &node.Node{UUID: sampleNode, ProvisionState: node.CleanWait, DriverInternalInfo: map[string]any{"agent_secret_token": "t"}}}
		w := newWorld(t, guarded(func(g *httpapi.Guards) { g.AgentTLS = c.required }), func(c *httpapi.Config) { o.Store, c.Store, c.Commands = c.Store, o, o })
		w.want(c.status, "POST", "/v1/heartbeat/"+sampleNode, `{"callback_url":"`+c.scheme+`://127.0.0.1:9999","agent_token":"t"}`)
		assert.Equal(t, c.status == 202, o.asked.Load() == 1, "whether the address is stored: %+v", c)
	}
}

func TestAConductorCanBeClosedToAgents(t *testing.T) {
	t.Parallel()
	w := newWorld(t, guarded(func(g *httpapi.Guards) { g.RamdiskEndpoints = false }))
	for _, request := range []string{
		"GET /v1/lookup?node_uuid=" + sampleNode, "GET /lookup?node_uuid=" + sampleNode, "GET /v1/lookup.json?node_uuid=" + sampleNode,
		"POST /v1/heartbeat/n", "POST /v1/heartbeat", "POST /v1/heartbeat.json", "POST /v1/continue_inspection",
	} {
		method, path, _ := strings.Cut(request, " ")
		assert.Contains(t, w.want(403, method, path, "").text, "api.enable_ramdisk_endpoints")
	}
	w.want(200, "GET", "/v1/nodes", "")
}

func TestEnrollmentCanBeLeftToTheSystemScope(t *testing.T) {
	t.Parallel()
	const fake = `{"driver":"fake-hardware"}`
	newCloud(t, withJobs, guarded(func(g *httpapi.Guards) { g.OwnNodes = false })).expect([]exchange{
		{"admin@blue", "POST nodes", fake, 403, "node:create"},
		{"service@blue", "POST nodes", fake, 403, "node:create"},
		{"admin@blue", "DELETE nodes/shared", "", 403, "node:delete"},
		{"admin@blue", "POST x/bulk", `{"selector":"shared","verb":"delete"}`, 403, "node:delete"},
		{"admin@blue", "GET x/policy/explain?verb=delete&node=shared", "", 200, `"allowed":false`},
		{"admin@blue", "PATCH nodes/shared", setField("extra/a", "1"), 200, ""},
		{"service@system", "POST nodes", fake, 201, ""},
		{sysAdmin, "DELETE nodes/shared", "", 204, ""},
	}...)
}

func TestAddressesAreLeftToTheSystemScope(t *testing.T) {
	t.Parallel()
	const setting = "api.project_can_set_addresses"
	newCloud(t).expect([]exchange{
		{"admin@blue", "POST nodes", `{"driver":"ipmi","driver_info":{"ipmi_address":"127.0.0.9"}}`, 403, setting},
		{"admin@blue", "POST nodes", `{"driver":"ipmi","conductor_group":"east"}`, 403, setting},
		{"admin@blue", "POST nodes", `{"driver":"ipmi"}`, 201, ""},
		{"member@system", "PATCH nodes/shared", setField("driver_info/ipmi_address", `"127.0.0.9"`), 200, ""},
		{"admin@blue", "PATCH nodes/shared", setField("driver_info/ipmi_address", `"127.0.0.8"`), 403, "driver_info.ipmi_address"},
		{"admin@blue", "PATCH nodes/shared", setField("driver_info", `{"ipmi_address":"127.0.0.9","ipmi_port":624}`), 403, "driver_info.ipmi_port"},
		{"admin@blue", "PATCH nodes/shared", setField("driver_info/ipmi_target_address", `"0x82"`), 403, setting},
		{"admin@blue", "PATCH nodes/shared", setField("driver_info/ipmi_password", `"new"`), 200, ""},
		{"admin@blue", "POST ports", `{"address":"52:54:00:00:01:01","node_uuid":"` + sharedID + `"}`, 403, setting},
		{"admin@blue", "PATCH ports/shared", setField("address", `"52:54:00:00:01:01"`), 403, setting},
		{"admin@blue", "PATCH ports/shared", setField("extra/a", "1"), 200, ""},
	}...)
}

func TestOnlyOperatorsKeepMachinesOff(t *testing.T) { // P15
	t.Parallel()
	const power = "PUT nodes/shared/states/power"
	newCloud(t, withJobs).expect([]exchange{
		{"admin@blue", power, `{"target":"power off","keep_off":"heat"}`, 403, "ask an operator"},
		{"member@system", power, `{"target":"power on","keep_off":"heat"}`, 400, "keep_off"},
		{"member@system", power, `{"target":"power off","keep_off":" "}`, 400, "wanted a reason"},
		{"member@system", power, `{"target":"power off","force_after":60}`, 400, "force_after"},
		{"member@system", power, `{"target":"power off","keep_off":"heat"}`, 202, ""},
		{"admin@blue", power, `{"target":"restore"}`, 403, "ask an operator"},
		{"admin@blue", "POST x/bulk", `{"selector":"*","verb":"power","target":"restore"}`, 403, "ask an operator"},
	}...)
}

// withNetworks has a driver that takes a network from driver_info.
type withNetworks struct{ hardware }

func (h withNetworks) Drivers() node.Drivers {
	all := maps.Clone(h.hardware.Drivers())
	all["neutron"] = &node.Skills{Kinds: []string{"network"}, OperatorKeys: []string{"cleaning_network"}}
	return all
}

func TestAProjectCannotChooseTheConductorsNetworks(t *testing.T) { // A6
	t.Parallel()
	const key = "driver_info.cleaning_network"
	newCloud(t, func(c *httpapi.Config) { c.Hardware = withNetworks{} }).expect([]exchange{
		{"admin@blue", "POST nodes", `{"driver":"ipmi","driver_info":{"cleaning_network":"red"}}`, 403, key},
		{"admin@blue", "PATCH nodes/shared", setField("driver_info/cleaning_network", `"red"`), 403, key},
		{"member@system", "PATCH nodes/shared", setField("driver_info/cleaning_network", `"blue"`), 200, ""},
		{"admin@blue", "PATCH nodes/shared", setField("driver_info", `{}`), 403, key},
		{"admin@blue", "PATCH nodes/shared", setField("driver_info/ipmi_password", `"new"`), 200, ""},
	}...)
}

type withAllDrivers struct{ hardware }

func (withAllDrivers) Drivers() node.Drivers { return builtin.Skills().Drivers }

func TestAProjectCannotAcceptAHostKey(t *testing.T) { // S23
	t.Parallel()
	accept := setField("driver_info/"+node.AcceptHostKey, `"SHA256:x"`)
	newCloud(t, func(c *httpapi.Config) { c.Hardware = withAllDrivers{} }).expect([]exchange{
		{"admin@blue", "PATCH nodes/shared", accept, 403, node.AcceptHostKey},
		{"member@system", "PATCH nodes/shared", accept, 400, "no host key to replace"},
	}...)
}

func TestWithNeutronAProjectCannotNameASwitchPort(t *testing.T) { // A6
	t.Parallel()
	const field, link = "local_link_connection", `{"switch_id":"aa:aa:aa:aa:aa:aa","port_id":"Ethernet1"}`
	const port = `{"address":"52:54:00:00:01:01","node_uuid":"` + sharedID + `"`
	newCloud(t, trustsProjects, func(c *httpapi.Config) { c.Hardware = withNeutron{} }).expect([]exchange{
		{"admin@blue", "POST ports", port + `,"` + field + `":` + link + `}`, 403, field},
		{"admin@blue", "POST ports", port + `}`, 201, ""},
		{"admin@blue", "PATCH ports/shared", setField(field, link), 403, field},
		{"member@system", "PATCH ports/shared", setField(field, link), 200, ""},
		{"admin@blue", "PATCH ports/shared", setField(field+"/port_id", `"Ethernet2"`), 403, field},
		{"admin@blue", "PATCH ports/shared", setField("extra/a", "1"), 200, ""},
	}...)
	newCloud(t).expect(exchange{"admin@blue", "PATCH ports/shared", setField(field, link), 200, ""})
}

func TestWithASignInSensorMetricsNeedASystemReader(t *testing.T) {
	t.Parallel()
	page := func(c *httpapi.Config) {
		c.Metrics = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "readings") })
	}
	newWorld(t, page).want(200, "GET", "/metrics/sensors", "")
	newWorld(t, page, newAccounts(t).withTokens).want(401, "GET", "/metrics/sensors", "")
	newCloud(t, page, guarded(func(g *httpapi.Guards) { g.PublicSensors = true })).want(200, "GET", "/metrics/sensors", "")
	c := newCloud(t, page)
	c.want(200, "GET", "/metrics", "")
	assert.NotContains(t, c.want(401, "GET", "/metrics/sensors", "").text, "readings")
	assert.NotContains(t, c.want(403, "GET", "/metrics/sensors", "", c.as("admin@blue")).text, "readings")
	assert.Equal(t, "readings", c.want(200, "GET", "/metrics/sensors", "", c.as("reader@system")).text)
}
