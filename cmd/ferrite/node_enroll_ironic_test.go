// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/sim"
	"ferrite/sim/simtest"
)

// recordedIronic serves, below a path prefix, the answers of a real Ironic 21.4 with pages of three. Its nodes are n1 (active, with a
// bond), n2 (available), n3 (in maintenance for a bad DIMM) and one without a name. edits are pairs of old and new text.
func recordedIronic(t *testing.T, edits ...string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/ironic/answers.json")
	require.NoError(t, err)
	var answers map[string]json.RawMessage
	require.NoError(t, json.Unmarshal([]byte(strings.NewReplacer(edits...).Replace(string(text))), &answers))
	s := httptest.NewServer(http.StripPrefix("/baremetal", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, http.MethodGet, r.Method)
		assert.Empty(t, r.Header.Get("Authorization"), "Ferrite's login must not reach Ironic")
		answer, ok := answers[r.URL.RequestURI()]
		if !ok {
			w.WriteHeader(http.StatusBadRequest)
		}
		_, _ = w.Write(answer)
	})))
	t.Cleanup(s.Close)
	return s.URL + "/baremetal/v1/"
}

func TestEnrollFromIronic(t *testing.T) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 4 })
	api, _ := conductorWithNodes(t, 0)
	t.Setenv("FERRITE_API_USER", "ann")
	here := []string{": 16230", fmt.Sprint(": ", bmcs.Addr(0).Port())}
	for i := range 4 {
		here = append(here, fmt.Sprint("127.1.0.", i+1), bmcs.Addr(i).Addr().String())
	}
	enroll := func(args string, edits ...string) string {
		return transcript("node enroll --bmc-passwords testdata/ironic/passwords.txt --from-ironic " + recordedIronic(t, append(edits, here...)...) + " " + args)
	}
	neutron := []string{`"network_interface": "noop"`, `"network_interface": "neutron"`}

	assert.Contains(t, enroll("--bmc-passwords="), "n1 and 3 more: the BMC password is not in Ironic's answer")
	assert.Contains(t, enroll("n[1,9]"), "n9: Ironic has no such node")
	assert.Contains(t, enroll("", neutron...), "--set network_interface=NAME")
	assert.Contains(t, enroll("--wait", `"maintenance": true`, `"maintenance": false`), "n1 and 2 more: Ironic still manages it")
	assert.Contains(t, enroll("--wait", `"fault": null`, `"fault": "power failure"`), "Ironic ends maintenance")
	assert.Contains(t, enroll("--wait", `"active"`, `"deploying"`), `n1: it is in state "deploying"`)
	assert.Contains(t, enroll("--dry-run"), "not copied: instance_info.configdrive of n1")

	assert.Regexp(t, `^0\nenrolled: n\[1-2\]\n`, enroll("n[1-2] --set network_interface=flat", neutron...))
	for range 2 {
		assert.Regexp(t, "^0\nactive: n1\nenroll: 0.*4\nmanageable: n2\nmanageable, in maintenance: n3\n", enroll("--wait"))
	}
	assert.Contains(t, transcript("node provision provide n2"), "cannot be cleaned: no agent can be booted")
	const id = "00000000-0000-4000-8000-00000000000"
	for path, want := range map[string]map[string]any{
		"nodes/n1": {"uuid": id + "1", "instance_uuid": id + "b", "protected": true, "maintenance": false, "traits": []any{"CUSTOM_GPU"}, "network_interface": "noop"},
		"nodes/n3": {"maintenance_reason": "bad DIMM", "resource_class": "gold"},
	} {
		var got map[string]any
		require.NoError(t, api.Do(t.Context(), http.MethodGet, "/v1/"+path, nil, &got))
		assert.Subset(t, got, want)
	}
	for path, want := range map[string]int{"/v1/ports": 4, "/v1/portgroups/bond0/ports": 1} {
		var got struct{ Ports []any }
		require.NoError(t, api.Do(t.Context(), http.MethodGet, path, nil, &got))
		assert.Len(t, got.Ports, want, path)
	}
}

func TestEnrollNeverGivesTheAPILoginToBMCs(t *testing.T) {
	_, address := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("pw", []byte("secret\n"), 0o600))
	const command = "node enroll n1 --bmc 127.1.0.1 --dry-run -o json --password-file pw --user "
	assert.Contains(t, transcript(command+"root"), `"ipmi_username": "root"`)

	target, err := url.Parse(address)
	require.NoError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = &http.Transport{DisableKeepAlives: true}
	guarded := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, _, _ := r.BasicAuth(); user != "ann" && user != "bob" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	defer guarded.Close()
	t.Setenv("FERRITE_API", guarded.URL)
	const refused = "^[12]\n.*--bmc-user and --bmc-password-file"
	assert.Regexp(t, refused, transcript(command+"root"))
	assert.Regexp(t, refused, transcript(command+"ann"))
	t.Setenv("FERRITE_API_USER", "bob")
	assert.Regexp(t, refused, transcript(command+"ann"))
	assert.Contains(t, transcript(command+"root"), `"ipmi_username": "root"`)
}
