// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/internal/testkit/slow"
)

// Each persona sends each action to one node directly and to its twin as a job.
func TestJobsAllowExactlyWhatSingleRequestsAllow(t *testing.T) { // J4
	slow.Costly(t)
	cfg, identity := settings(t), keystonetest.Start(t)
	cfg.AuthStrategy, cfg.Keystone.AuthURL = "keystone", identity.URL
	cfg.Keystone.User, cfg.Keystone.Password, cfg.Keystone.Project = "service@service", keystonetest.Password, "service"
	c := start(t, cfg)
	admin := newJobUser(t, c, client.WithToken(identity.Token("admin@system")))
	actions := []struct{ verb, target, method, path, body string }{
		{"power", "power on", "PUT", "/states/power", `{"target":"power on"}`},
		{"provision", "manage", "PUT", "/states/provision", `{"target":"manage"}`},
		{"maintenance", "on", "PUT", "/maintenance", `{}`},
		{"patch", "", "PATCH", "", `[{"op":"add","path":"/driver_info/a","value":"b"}]`},
		{"patch", "", "PATCH", "", `[{"op":"add","path":"/automated_clean","value":false}]`},
		{"delete", "", "DELETE", "", ""},
	}
	for user, allowed := range map[string]string{ // one letter for each action
		"reader@system": "------", "member@system": "yyyy--", "reader@owner": "------", "admin@owner": "yyyy-y",
		"member@lessee": "y-----", "admin@lessee": "yyy---", "admin@other": "------",
	} {
		token := identity.Token(user)
		u := newJobUser(t, c, client.WithToken(token))
		for i, a := range actions {
			name, want := fmt.Sprint(strings.Replace(user, "@", "-", 1), i), allowed[i] == 'y'
			admin.enroll(map[string]any{"owner": "owner-id", "lessee": "lessee-id"}, name, name+"-twin")
			q, err := http.NewRequest(a.method, c.APIURL()+"/v1/nodes/"+name+a.path, strings.NewReader(a.body))
			require.NoError(t, err)
			q.Header = http.Header{"X-Auth-Token": {token}, "X-Openstack-Ironic-Api-Version": {"latest"}, "Connection": {"close"}}
			r, err := http.DefaultClient.Do(q)
			require.NoError(t, err)
			require.NoError(t, r.Body.Close())
			assert.Equal(t, want, r.StatusCode < 300, "%s alone: %v: %s", user, a, r.Status)

			request := client.JobRequest{Selector: name + "-twin", Verb: a.verb, Target: a.target}
			if a.verb == "patch" {
				require.NoError(t, json.Unmarshal([]byte(a.body), &request.Patch))
			}
			job, err := u.CreateJob(t.Context(), request)
			assert.Equal(t, want, err == nil && strings.Contains(u.results(job, err), ":succeeded"), "%s by job: %v: %v", user, a, err)
		}
	}
}
