// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// latest makes a request at the newest microversion and requires a status.
func (s *site) latest(t *testing.T, status int, method, target, body string) (doc map[string]any) {
	t.Helper()
	q, err := http.NewRequest(method, s.api+strings.TrimPrefix(target, s.api), strings.NewReader(body))
	require.NoError(t, err)
	q.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
	r, err := http.DefaultClient.Do(q)
	require.NoError(t, err)
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	require.NoError(t, err)
	require.Equal(t, status, r.StatusCode, "%s %s: %s", method, target, text)
	if len(text) > 0 {
		require.NoError(t, json.Unmarshal(text, &doc))
	}
	return doc
}

// TestEveryResource takes each kind of resource through CRUD, paging, sorting, fields, detail and notifications.
func TestEveryResource(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	told := s.listen()
	id := s.latest(t, 201, "POST", "/v1/nodes", `{"driver":"fake-hardware"}`)["uuid"].(string)
	s.latest(t, 202, "PUT", "/v1/nodes/"+id+"/states/power", `{"target":"power off"}`)
	s.await(id, map[string]any{"power_state": "power off"})
	for _, k := range []struct{ path, object, key, body string }{ // "#" in a body is a digit
		{"chassis", "chassis", "description", `{"description":"rack#"}`},
		{"ports", "port", "address", `{"node_uuid":"$N","address":"02:00:00:00:00:0#"}`},
		{"portgroups", "portgroup", "name", `{"node_uuid":"$N","name":"bond#"}`},
		{"volume/connectors", "volumeconnector", "connector_id", `{"node_uuid":"$N","type":"iqn","connector_id":"c#"}`},
		{"volume/targets", "volumetarget", "volume_id", `{"node_uuid":"$N","volume_type":"iscsi","volume_id":"v#","boot_index":#}`},
		{"allocations", "allocation", "name", `{"name":"a#","resource_class":"none"}`},
		{"deploy_templates", "deploytemplate", "name", `{"name":"CUSTOM_#","steps":[{"interface":"bios","step":"x","args":{},"priority":1}]}`},
		{"runbooks", "runbook", "name", `{"name":"book#","steps":[{"interface":"bios","step":"x","order":1}]}`},
		{"inspection_rules", "inspectionrule", "description", `{"description":"rule#","actions":[{"op":"fail","args":["no"]}]}`},
	} {
		t.Run(k.object, func(t *testing.T) {
			all := "/v1/" + k.path
			var made map[string]any
			for _, digit := range []string{"2", "3", "1"} {
				made = s.latest(t, 201, "POST", all, strings.NewReplacer("#", digit, "$N", id).Replace(k.body))
			}
			one, value := all+"/"+made["uuid"].(string), made[k.key].(string)
			stem := value[:len(value)-1]
			s.latest(t, 200, "PATCH", one, `[{"op":"replace","path":"/`+k.key+`","value":"`+stem+`4"}]`)

			var listed []any
			for next := all + "?limit=2&sort_dir=desc&sort_key=" + k.key + "&fields=" + k.key; next != ""; {
				page := s.latest(t, 200, "GET", next, "")
				for _, item := range page[path.Base(all)].([]any) {
					require.Len(t, item, 2, "wanted the field and links")
					listed = append(listed, item.(map[string]any)[k.key])
				}
				next, _ = page["next"].(string)
			}
			require.Equal(t, []any{stem + "4", stem + "3", stem + "2"}, listed)
			require.Len(t, s.latest(t, 200, "GET", all+"?detail=true", "")[path.Base(all)].([]any)[0], len(made))

			s.latest(t, 204, "DELETE", one, "")
			s.latest(t, 404, "GET", one, "")
			for _, event := range []string{"create.start", "create.end", "update.start", "update.end", "delete.start", "delete.end"} {
				testwait.Until(t, "the notification "+event, func() bool {
					return slices.Contains(append(told.events(id), told.events("")...), k.object+"."+event)
				})
			}
		})
	}
}
