// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestAProjectWithoutTheLoginLeavesAnothersPowerSyncAlone(t *testing.T) { // S15, A2, A6
	const blueID, redID, movedID = "aaaaaaaa-0000-4000-8000-000000000001", "bbbbbbbb-0000-4000-8000-000000000002", "cccccccc-0000-4000-8000-000000000003"
	f := simulatedFrom(t, 2, netip.MustParseAddr("127.0.0.1"))
	cfg, identity := settings(t), keystonetest.Start(t)
	cfg.AuthStrategy, cfg.Keystone.AuthURL = "keystone", identity.URL
	cfg.Keystone.User, cfg.Keystone.Password, cfg.Keystone.Project = "service@service", keystonetest.Password, "service"
	cfg.SyncInterval, cfg.IPMI.MinCommandInterval = 200*time.Millisecond, 0
	cfg.Guards.OwnAddresses = true
	c := start(t, cfg)
	send := func(user, method, path, body string) string {
		t.Helper()
		q, err := http.NewRequest(method, c.APIURL()+"/v1/nodes"+path, strings.NewReader(body))
		require.NoError(t, err)
		q.Header = http.Header{"X-Auth-Token": {identity.Token(user)}, "X-Openstack-Ironic-Api-Version": {"latest"}, "Connection": {"close"}}
		r, err := http.DefaultClient.Do(q)
		require.NoError(t, err)
		defer r.Body.Close()
		text, err := io.ReadAll(r.Body)
		require.NoError(t, err)
		require.Less(t, r.StatusCode, 300, "%s %s: %s", method, path, text)
		return string(text)
	}
	record := func(id string) *node.Node { n, _ := c.store.Node(id); return n }
	manage := func(user, id string) {
		send(user, "PUT", "/"+id+"/states/provision", `{"target":"manage"}`)
		testwait.Until(t, "it is managed", func() bool { return record(id).ProvisionState == node.Manageable && record(id).Intent == nil })
	}
	send("admin@blue", "POST", "", simulatedNode(f, 0, "blue", `,"uuid":"`+blueID+`"`))
	manage("admin@blue", blueID)

	// Red names that BMC with a wrong password: in a new node, and in one that has logged in to its own BMC.
	send("admin@red", "POST", "", strings.Replace(simulatedNode(f, 0, "red", `,"uuid":"`+redID+`"`), `:"password"`, `:"wrong"`, 1))
	send("admin@red", "POST", "", simulatedNode(f, 1, "moved", `,"uuid":"`+movedID+`"`))
	manage("admin@red", movedID)
	send("admin@red", "PATCH", "/moved", fmt.Sprintf(`[{"op":"add","path":"/driver_info","value":`+
		`{"ipmi_address":%q,"ipmi_port":%d,"ipmi_username":"admin","ipmi_password":"other"}}]`, f.Addr(0).Addr(), f.Addr(0).Port()))
	testwait.Until(t, "all three are indexed", func() bool { return c.sharedBMCs.Count() == 2 })
	require.Empty(t, c.sharedBMCs.Shared(record(blueID)))
	f.BMC(0).SetPower(true)
	testwait.Until(t, "blue's machine is put back", func() bool { return !f.BMC(0).Power() && record(blueID).Intent == nil })
	assert.Empty(t, record(blueID).Shared)
	assert.Empty(t, record(movedID).Shared)
	assert.NotContains(t, send("admin@blue", "GET", "/blue/validate", ""), "also that of")
	warning := send("admin@red", "GET", "/red/validate", "")
	assert.Contains(t, warning, "also that of node "+movedID+": operations on one drive the other too. ")
	assert.Contains(t, send("admin@system", "GET", "/red/validate", ""), blueID)

	// With the password both stop switching, and neither learns the other's node.
	send("admin@red", "PATCH", "/red", `[{"op":"add","path":"/driver_info/ipmi_password","value":"password"}]`)
	manage("admin@red", redID)
	testwait.Until(t, "both records say so", func() bool {
		return strings.Contains(record(blueID).LastError, "outside this project") && strings.Contains(record(redID).LastError, "outside this project")
	})
	assert.NotContains(t, send("admin@blue", "GET", "/blue", "")+send("admin@blue", "GET", "/blue/validate", "")+send("admin@blue", "GET", "/blue/history", ""), redID)
	assert.NotContains(t, send("admin@red", "GET", "/red", "")+send("admin@red", "GET", "/red/validate", ""), blueID)
}
