// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func TestAProjectCannotCreateWhatItCouldNotPatch(t *testing.T) {
	t.Parallel()
	with := func(fields string) string { return `{"driver":"fake-hardware",` + fields + `}` }
	newCloud(t).expect([]exchange{
		{"admin@blue", "POST nodes", with(`"automated_clean":false`), 403, "node:disable_cleaning"},
		{"admin@blue", "POST nodes", with(`"shard":"a"`), 403, "node:update:shard"},
		{"admin@blue", "POST nodes", with(`"chassis_uuid":"` + privateID + `"`), 403, "node:update:chassis_uuid"},
		{"service@blue", "POST nodes", with(`"disable_power_off":true`), 403, "node:update:disable_power_off"},
		{"admin@blue", "POST nodes", with(`"automated_clean":true,"shard":null,"disable_power_off":false`), 201, ""},
		{sysAdmin, "POST nodes", with(`"automated_clean":false,"shard":"a"`), 201, ""},
	}...)
}

func TestRemovingRequiredCleaningCountsAsDisablingIt(t *testing.T) {
	t.Parallel()
	const remove = `[{"op":"remove","path":"/automated_clean"}]`
	for byDefault, operator := range map[bool]int{true: 200, false: 403} {
		newCloud(t, func(c *httpapi.Config) { c.AutoCleans = func(*node.Node) bool { return byDefault } }).expect([]exchange{
			{"member@green", "PATCH nodes/shared", setField("automated_clean", "null"), 200, ""},
			{sysAdmin, "PATCH nodes/shared", setField("automated_clean", "true"), 200, ""},
			{"member@green", "PATCH nodes/shared", remove, 403, "node:disable_cleaning"},
			{"admin@blue", "PATCH nodes/shared", setField("automated_clean", "null"), 403, "node:disable_cleaning"},
			{"member@system", "PATCH nodes/shared", remove, operator, ""},
		}...)
	}
}

func TestAHeartbeatWithoutTheTokenDoesNotShowWhetherANodeExists(t *testing.T) { // A2
	t.Parallel()
	const body = `{"callback_url":"https://127.0.0.1:9999","agent_token":"wrong"}`
	c := newCloud(t)
	c.owner.before = func(string, node.Msg) (any, error, bool) {
		return nil, &node.Error{Kind: node.NoHost, Text: "no conductor"}, true
	}
	unknown := c.want(400, "POST", "/v1/heartbeat/unknown", body).text
	for _, path := range []string{"/private", "/" + privateID, "/" + sampleNode, "?node_ident=private", "?node_ident=unknown"} {
		assert.Equal(t, unknown, c.want(400, "POST", "/v1/heartbeat"+path, body).text, path)
	}
}

func TestAKeystoneUserIsKnownByID(t *testing.T) {
	t.Parallel()
	c := newCloud(t, withJobs)
	namesake := "X-Auth-Token: " + c.keystone.Namesake("member@blue", "other")
	// failed creates a job and ends it as canceled, with its node skipped.
	failed := func(id string, change func(*inventory.Job)) string {
		c.want(202, "POST", "/v1/x/bulk", `{"uuid":"`+id+`","selector":"shared","verb":"patch","patch":`+setField("extra/a", "1")+`}`, c.as("member@blue"))
		key := persistence.Key{Kind: persistence.KindJob, ID: id}
		stored, _ := c.store.Get(key)
		job := stored.Value.(*inventory.Job).Clone()
		job.State = inventory.JobCanceled
		change(job)
		_, err := c.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: stored.Rev}}, Put: []persistence.Put{{Key: key, Value: job}}})
		require.NoError(t, err)
		return "/v1/x/bulk/" + id + "/retry"
	}
	retry := failed(sharedID, func(job *inventory.Job) {
		c.audit.Reset()
		c.api.SendJobRequest(t.Context(), job, setField("extra/a", "1"), inventory.JobTarget{UUID: sharedID}, node.Ticket{})
		assert.Contains(t, c.audit.String(), `"user":"member@blue","user_id":"member@blue-id"`)
	})
	c.want(403, "POST", retry, "", namesake)
	assert.Contains(t, c.audit.String(), `"user":"member@blue","user_id":"other-id"`)
	c.want(202, "POST", retry, "", c.as("member@blue"))

	released := failed(privateID, func(job *inventory.Job) { job.Caller = `{"Role":2,"Service":false,"System":false,"Project":"blue-id"}` })
	c.want(403, "POST", released, "", c.as("admin@blue"))
	c.want(202, "POST", released, "", c.as("member@blue"))
}

func TestProjectsLeaveWatchesForOthersAndForTheSystem(t *testing.T) { // A5
	t.Parallel()
	c := newCloud(t, func(c *httpapi.Config) { c.Limits.Connections = 22 }) // 16 places
	var open []net.Conn
	fill := func(user string) (accepted int) {
		for ; ; accepted++ {
			conn, err := c.ln.Dial()
			require.NoError(t, err)
			t.Cleanup(func() { _ = conn.Close() })
			_, err = fmt.Fprintf(conn, "GET /v1/x/watch HTTP/1.1\r\nHost: h\r\n%s\r\n\r\n", c.as(user))
			require.NoError(t, err)
			answer, err := http.ReadResponse(bufio.NewReader(conn), nil) //nolint:bodyclose // it ends with the connection
			require.NoError(t, err)
			if answer.StatusCode != http.StatusOK {
				require.Equal(t, http.StatusServiceUnavailable, answer.StatusCode)
				require.NoError(t, conn.Close())
				return accepted
			}
			open = append(open, conn)
		}
	}
	assert.Equal(t, []int{7, 4, 2, 1, 0, 2}, []int{fill("reader@blue"), fill("reader@red"), fill("reader@green"), fill("reader@a"), fill("reader@b"), fill(sysAdmin)})
	require.NoError(t, open[0].Close())
	testwait.Until(t, "the place of a closed watch", func() bool { return fill("reader@b") != 0 })
}

func TestALesseeSeesFirmwareButNoInventory(t *testing.T) { // A2
	t.Parallel()
	c := newCloud(t)
	n, _ := c.store.Node(sharedID)
	n, key := n.Clone(), persistence.Key{Kind: persistence.KindNode, ID: sharedID}
	n.Hardware = &node.Summary{Model: "C100", Firmware: []node.FirmwareVersion{{Component: "bios", Version: "2.9"}}}
	_, err := c.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: n.Rev}}, Put: []persistence.Put{{Key: key, Value: n}}})
	require.NoError(t, err)
	for _, path := range []string{"/v1/x/firmware?selector=", "/v1/x/fleet?fields=name,model,firmware_versions&selector="} {
		get := func(who, selector string) string { return c.want(200, "GET", path+selector, "", c.as(who)).text }
		assert.Contains(t, get("member@blue", "model%3DC1*"), `"C100"`)
		assert.Contains(t, get("member@green", "*"), `"2.9"`)
		assert.NotRegexp(t, "C100|private", get("member@green", "*"))
		assert.NotContains(t, get("member@green", "model%3DC1*"), "shared")
	}
	c.want(403, "GET", "/v1/x/nodes/"+sharedID+"/hardware", "", c.as("member@green"))
	const incomparable = "/v1/x/firmware/incomparable?selector=firmware.bios%3CA10+model%3DC100"
	assert.Contains(t, c.want(200, "GET", incomparable, "", c.as("member@blue")).text, "shared")
	assert.NotContains(t, c.want(200, "GET", incomparable, "", c.as("member@green")).text, "shared")

	plan := func(who, selector string) string {
		return c.want(200, "POST", "/v1/x/plan", `{"verb":"power","target":"power off","selector":"`+selector+`"}`, c.as(who)).text
	}
	assert.NotContains(t, plan(sysAdmin, "!priv*"), "excludes no node")
	assert.Contains(t, plan("member@green", "!priv*"), "excludes no node", "another project's node does not exist")
	assert.Contains(t, plan("member@green", "extra.role!=prod"), "is not known: shared.")
}
