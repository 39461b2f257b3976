// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func TestDynamicPortgroupLastsAsLongAsItsVIF(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "traits.yaml")
	require.NoError(t, os.WriteFile(file, []byte(`CUSTOM_BOND:
  actions:
  - {action: group_and_attach_ports, filter: "port.vendor == 'acme' && network.tags == 'fast'", min_count: 2}`), 0o600))
	cfg := settings(t)
	cfg.NetworkTraits = file
	c := start(t, cfg)
	want := func(status int, method, path, body string) string {
		t.Helper()
		q, err := http.NewRequest(method, c.APIURL()+"/v1/"+path, strings.NewReader(body))
		require.NoError(t, err)
		q.Header.Set("X-OpenStack-Ironic-API-Version", "1.111")
		r, err := http.DefaultClient.Do(q)
		require.NoError(t, err)
		defer r.Body.Close()
		text, err := io.ReadAll(r.Body)
		require.NoError(t, err)
		require.Equal(t, status, r.StatusCode, "%s %s: %s", method, path, text)
		return string(text)
	}
	move := func(verb, state string) {
		want(202, "PUT", "nodes/n/states/provision", `{"target":"`+verb+`"}`)
		testwait.Until(t, state, func() bool {
			n := want(200, "GET", "nodes/n", "")
			return strings.Contains(n, `"provision_state":"`+state+`"`) && strings.Contains(n, `"reservation":null`)
		})
	}
	counts := func(groups, loosePorts int) {
		t.Helper()
		assert.Equal(t, groups, strings.Count(want(200, "GET", "portgroups/detail", ""), `"dynamic_portgroup":true`))
		assert.Equal(t, loosePorts, strings.Count(want(200, "GET", "ports/detail", ""), `"portgroup_uuid":null`))
		assert.Equal(t, groups, strings.Count(want(200, "GET", "nodes/n/vifs", ""), `"id"`))
	}
	want(201, "POST", "nodes", `{"driver":"fake-hardware","name":"n","network_interface":"flat"}`)
	want(204, "PUT", "nodes/n/traits/CUSTOM_BOND", "")
	for i, vendor := range []string{"acme", "other", "acme"} {
		want(201, "POST", "ports", fmt.Sprintf(`{"node_ident":"n","address":"52:54:00:00:00:0%d","vendor":%q}`, i, vendor))
	}
	move("manage", "manageable")
	move("provide", "available")
	want(200, "PATCH", "nodes/n", `[{"op":"add","path":"/instance_info/traits","value":["CUSTOM_BOND"]}]`)
	want(400, "POST", "nodes/n/vifs", `{"id":"v","tags":["slow"]}`)
	want(204, "POST", "nodes/n/vifs", `{"id":"v","tags":["fast"]}`)
	counts(1, 1)
	want(400, "POST", "nodes/n/vifs", `{"id":"w","tags":["fast"]}`)
	want(204, "DELETE", "nodes/n/vifs/v", "")
	counts(0, 3)
	want(204, "POST", "nodes/n/vifs", `{"id":"w","tags":"fast"}`)
	move("active", "active")
	counts(1, 1)
	move("deleted", "available")
	counts(0, 3)
}
