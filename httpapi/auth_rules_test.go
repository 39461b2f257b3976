// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"net/netip"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/console/stream"
	"ferrite/httpapi"
	"ferrite/node"
)

// limited returns the header of a system admin's token with access rules.
func (c *cloud) limited(calls ...string) string {
	return "X-Auth-Token: " + c.keystone.Limited(sysAdmin, calls...)
}

func TestAccessRulesHoldForEveryRequestOfACachedToken(t *testing.T) {
	t.Parallel()
	c := newCloud(t)
	token, before := c.limited("GET /v1/nodes/*", "DELETE /v1/nodes/*/**"), c.keystone.Validations.Load()
	c.want(200, "GET", "/v1/nodes/shared?fields=name", "", token)
	c.want(202, "DELETE", "/v1/nodes/shared/maintenance", "", token)
	assert.Contains(t, c.want(401, "GET", "/v1/ports", "", token).text, "no access rule for GET /v1/ports")
	for _, path := range []string{"/v1/nodes/shared", "/v1/nodes/shared/", "/v1/nodes/shared%2Fmaintenance"} {
		c.want(401, "DELETE", path, "", token)
	}
	for _, path := range []string{"/v1/x/watch", "/v1/x/fleet", "/v1/nodes/shared/states/console", "/nodes"} {
		c.want(401, "GET", path, "", token)
	}
	assert.Equal(t, before+1, c.keystone.Validations.Load())
	c.want(200, "GET", "/v1/ports", "", c.as(sysAdmin))
}

func TestAccessRulesHoldForTheRequestsOfJobsAndEnrollments(t *testing.T) { // J4
	t.Parallel()
	c := newCloud(t, withJobs, withPlanner)
	token := c.limited("POST /v1/x/**", "PUT /v1/nodes/shared/states/power", "PUT /v1/nodes/{node}/maintenance")
	c.want(202, "POST", "/v1/x/bulk", `{"selector":"shared","verb":"power","target":"power on"}`, token)
	c.want(202, "POST", "/v1/x/bulk", `{"selector":"*","verb":"maintenance","target":"on"}`, token)
	for job, call := range map[string]string{
		`{"selector":"*","verb":"power","target":"power on"}`:       "PUT /v1/nodes/" + privateID + "/states/power",
		`{"selector":"shared","verb":"maintenance","target":"off"}`: "DELETE /v1/nodes/" + sharedID + "/maintenance",
		`{"selector":"shared","verb":"delete"}`:                     "DELETE /v1/nodes/" + sharedID,
	} {
		assert.Contains(t, c.want(403, "POST", "/v1/x/bulk", job, token).text, "no access rule for "+call)
	}

	file := upload("name,driver\nnew,fake-hardware\n", "")
	assert.Contains(t, c.want(200, "POST", "/v1/x/enroll", file, token).text, "no access rule for POST /v1/nodes")
	c.want(404, "GET", "/v1/nodes/new", "", c.as(sysAdmin))
	c.want(200, "POST", "/v1/x/enroll", file, c.limited("POST /v1/x/enroll", "POST /v1/nodes"))
	c.want(200, "GET", "/v1/nodes/new", "", c.as(sysAdmin))
}

func TestAccessRulesForReadingDoNotAllowTyping(t *testing.T) {
	t.Parallel()
	c := newCloud(t, func(cfg *httpapi.Config) { cfg.VNC.TokenTimeout = time.Hour })
	c.want(201, "POST", "/v1/nodes", `{"name":"n","driver":"fake-hardware","console_interface":"fake-graphical"}`, c.as(sysAdmin))
	c.want(202, "PUT", "/v1/nodes/n/states/console", `{"enabled":true}`, c.as(sysAdmin))
	for token, mayWrite := range map[string]bool{c.limited("GET /**"): false, c.limited("GET /**", "POST /v1/x/nodes/*/console"): true} {
		info, _ := c.want(200, "GET", "/v1/nodes/n/states/console", "", token).get("console_info").(map[string]any)
		path, err := url.QueryUnescape(strings.TrimPrefix(info["url"].(string), "http://h:6385/ui/vnc?path="))
		require.NoError(t, err)
		assert.Equal(t, mayWrite, c.want(200, "GET", "/"+path, "").get("may_write"))
	}
}

// tickets names the mode of a serial console's connection as the host of its URL, if the connection would pass its next check.
type tickets struct{ httpapi.Consoles }

func (tickets) Ticket(_ *node.Node, a stream.Attachment, _, _ netip.Addr, allowed func() bool) (string, error) {
	if !allowed() {
		return "tcp://withdrawn", nil
	}
	return "tcp://" + string(a.Mode), nil
}

func TestAccessRulesForIronicsOwnCallsLetNovaType(t *testing.T) {
	t.Parallel()
	c := newCloud(t, func(cfg *httpapi.Config) {
		cfg.Consoles, cfg.HasSerialLine = tickets{}, func(*node.Node) bool { return true }
	})
	const path, show = "/v1/nodes/" + sharedID + "/states/console", "GET /v1/nodes/*/states/console"
	c.want(202, "PUT", path, `{"enabled":true}`, c.as(sysAdmin))
	for rule, mode := range map[string]string{
		"PUT /v1/nodes/*/states/console":       "write",
		"POST /v1/x/nodes/shared/console":      "write",
		"PUT /v1/nodes/private/states/console": "read",
		"PUT /v1/nodes/*/states/power":         "read",
	} {
		assert.Equal(t, map[string]any{"type": "socat", "url": "tcp://" + mode}, c.want(200, "GET", path, "", c.limited(show, rule)).get("console_info"), rule)
	}
	c.want(403, "GET", "/v1/x/nodes/shared/console?mode=write", "", c.limited("GET /**"))
}
