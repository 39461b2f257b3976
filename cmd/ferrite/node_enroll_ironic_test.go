// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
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

// inBothWays runs a test against a conductor, and against one that closes the operation to the caller.
func inBothWays(t *testing.T, test func(t *testing.T, api *client.Client, address string)) {
	slow.Costly(t)
	for _, way := range []string{"operation", "single requests"} {
		t.Run(way, func(t *testing.T) {
			_, address := conductorWithNodes(t, 0)
			api := client.New(address, client.WithVersion("latest"))
			defer api.Close()
			if way == "single requests" {
				address = without(t, address, arrivalPath, http.StatusForbidden)
				t.Setenv("FERRITE_API", address)
			}
			test(t, api, address)
		})
	}
}

const arrivalPath = "/v1/x/enroll/machine"

func TestEnrollFromIronic(t *testing.T) { inBothWays(t, enrollFromIronic) }

func enrollFromIronic(t *testing.T, api *client.Client, _ string) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 4 })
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
	assert.Contains(t, enroll("--dry-run", `"active"`, `"deploying"`), `n1: cannot be taken over yet: it is in state "deploying"`)
	assert.Contains(t, enroll("--dry-run"), "not copied: instance_info.configdrive of n1")
	assert.Regexp(t, "(?s)^0\n.*gets the inspect interface agent", enroll("--dry-run", `"no-inspect"`, `"inspector"`))

	assert.Regexp(t, `^0\nenrolled: n\[1-2\]\n`, enroll("n[1-2] --set network_interface=flat", neutron...))
	assert.Contains(t, transcript("node show n1"), "by Ironic's record")
	for range 2 {
		assert.Regexp(t, "^0\nactive: n1\nenroll: 0.*4\nmanageable: n2\nmanageable, in maintenance: n3\n", enroll("--wait"))
	}
	assert.Contains(t, transcript("node provision provide n2"), "cannot be cleaned: no agent can be booted")
	const id = "00000000-0000-4000-8000-00000000000"
	for path, want := range map[string]map[string]any{
		"nodes/n1": {"uuid": id + "1", "instance_uuid": id + "b", "protected": true, "retired": false, "maintenance": false, "traits": []any{"CUSTOM_GPU"}, "network_interface": "noop"},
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

// cloudEdits turn the recorded nodes into those of a cloud: n1 has a server of Nova's with a VIF on its bond and an automatic lessee, and
// both n1 and n2 are allocated.
func cloudEdits(t *testing.T) (edits []string) {
	t.Helper()
	text, err := os.ReadFile("testdata/ironic/answers.json")
	require.NoError(t, err)
	change := func(from, to string, pairs ...string) {
		old := regexp.MustCompile(regexp.QuoteMeta(from) + ".*?" + regexp.QuoteMeta(to)).FindString(string(text))
		require.NotEmpty(t, old)
		edits = append(edits, old, strings.NewReplacer(append(pairs, `"network_interface": "noop"`, `"network_interface": "flat"`)...).Replace(old))
	}
	const id, last = `"00000000-0000-4000-8000-00000000000`, `"chassis_uuid"`
	change(`"driver_internal_info": {}, "extra": {}, "fault": null, "inspection_finished_at": null, "inspection_started_at": null, "inspect_interface": "no-inspect", "instance_info": {"image`, last,
		`"driver_internal_info": {}`, `"driver_internal_info": {"automatic_lessee": true}`, `"lessee": null`, `"lessee": "p1"`,
		`"http://127.0.0.1:16386/a.raw"`, id+`9", "nova_host_id": "c1"`, `"allocation_uuid": null`, `"allocation_uuid": `+id+`b"`)
	change(`"instance_uuid": null, "last_error": null, "lessee": null, "maintenance": true, "maintenance_reason": "moved to Ferrite", "management_interface": "ipmitool", "name": "n2"`, last,
		`"instance_uuid": null`, `"instance_uuid": `+id+`e"`, `"allocation_uuid": null`, `"allocation_uuid": `+id+`e"`)
	return append(edits, `"internal_info": {}, "mode"`, `"internal_info": {"tenant_vif_port_id": "blue"}, "mode"`)
}

// dyingAPI forwards requests until it has seen a new write, whose answer is lost. From then on it forwards nothing until revive is called.
func dyingAPI(t *testing.T, address string) (via string, revive func()) {
	t.Helper()
	target, err := url.Parse(address)
	require.NoError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = &http.Transport{DisableKeepAlives: true}
	var dead atomic.Bool
	var seen sync.Map
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if !dead.Load() {
			answer := httptest.NewRecorder()
			proxy.ServeHTTP(answer, r)
			write := r.Method + r.URL.Path + string(body)
			if r.URL.Path == arrivalPath { // all its stages have the same body
				write += answer.Body.String()
			}
			_, old := seen.LoadOrStore(write, true)
			refused := answer.Code == http.StatusNotFound || answer.Code == http.StatusForbidden
			if old || r.Method == http.MethodGet || refused {
				maps.Copy(w.Header(), answer.Header())
				w.WriteHeader(answer.Code)
				_, _ = w.Write(answer.Body.Bytes())
				return
			}
			dead.Store(true)
		}
		w.WriteHeader(http.StatusTeapot)
	}))
	t.Cleanup(s.Close)
	return s.URL, func() { dead.Store(false) }
}

// recordedCloud returns the machines of cloudEdits, and a function that enrolls them with more arguments and edits.
func recordedCloud(t *testing.T) (*sim.Fleet, func(args string, more ...string) string) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 2 })
	bmcs.BMC(0).SetPower(true)
	edits := append(cloudEdits(t), ": 16230", fmt.Sprint(": ", bmcs.Addr(0).Port()), "127.1.0.1", bmcs.Addr(0).Addr().String(), "127.1.0.2", bmcs.Addr(1).Addr().String())
	return bmcs, func(args string, more ...string) string {
		return transcript("node enroll n[1-2] --bmc-passwords testdata/ironic/passwords.txt --from-ironic " + recordedIronic(t, append(more, edits...)...) + " " + args)
	}
}

func TestATakeoverCompletesWhatWasTriedBefore(t *testing.T) {
	slow.Costly(t)
	for _, name := range []string{"wrong password", "verified", "adopted"} {
		t.Run(name, func(t *testing.T) {
			_, address := conductorWithNodes(t, 0)
			api := client.New(address, client.WithVersion("latest"))
			defer api.Close()
			_, enroll := recordedCloud(t)

			if name == "wrong password" {
				assert.Regexp(t, "(?s)^1\n.*refused", enroll("--wait --set driver_info.ipmi_password=typo"))
			} else {
				assert.Regexp(t, `(?s)^0\n.*n\[1-2\]: The machine is in use in Ironic`, enroll(""))
				succeeds(t, "node provision manage n[1-2] --wait")
				assert.Regexp(t, "(?s)^1\n.*in use", transcript("node provision provide n1"))
			}
			if name == "adopted" {
				succeeds(t, "node provision adopt n1 --wait")
			}
			n, err := api.GetNode(t.Context(), "n1")
			require.NoError(t, err)
			assert.True(t, n.Retired)

			assert.Regexp(t, "^0\nactive: n1\navailable: n2\n", enroll("--wait --keep-available"))
			checkMovedCloud(t, api)
		})
	}
}

func TestACloudMovesFromIronicAlthoughEveryWriteIsInterrupted(t *testing.T) {
	inBothWays(t, moveInterrupted)
}

func moveInterrupted(t *testing.T, api *client.Client, address string) {
	bmcs, enroll := recordedCloud(t)
	assert.Contains(t, enroll("", `"auth_method"`, `"redacted_contents"`), "n1: Ironic hides the properties of volume targets")
	notes := enroll("--dry-run")
	for _, want := range []string{
		"not copied: a volume target's properties.auth_password of n1", "not copied: allocation_uuid of n2", "n1: boots from a volume",
		"allocations without a node (1, such as hopeless)", "only after all 4 nodes are taken over", "without --keep-available",
	} {
		assert.Contains(t, notes, want)
	}

	via, revive := dyingAPI(t, address)
	var out string
	for runs := 0; !strings.HasPrefix(out, "0\n"); runs++ {
		require.Less(t, runs, 60, out)
		revive()
		out = enroll("--wait --keep-available --api " + via)
		if n, err := api.GetNode(t.Context(), "n1"); err == nil {
			require.True(t, n.Protected || strings.HasPrefix(n.RetiredReason, node.InUsePrefix), "%+v", n)
		}
		if n, err := api.GetNode(t.Context(), "n2"); err == nil && n.AutomatedClean != nil {
			require.True(t, n.Maintenance, "no instance may land on a node whose cleaning is off")
		}
	}
	assert.Regexp(t, "^0\nactive: n1\navailable: n2\n", out)
	checkMovedCloud(t, api)
	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Equal(t, "p1", n.DriverInternalInfo["automatic_lessee"])
	for i := range 2 {
		for _, c := range bmcs.BMC(i).Commands() {
			assert.NotRegexp(t, "chassis control|set .*boot", c.Name)
		}
	}

	// Ironic still calls n2 available, but it may have been used here since.
	require.NoError(t, api.Do(t.Context(), http.MethodDelete, "/v1/allocations/spare", nil, nil))
	require.NoError(t, api.SetProvision(t.Context(), "n2", "manage"))
	assert.Contains(t, enroll("--wait --keep-available"), "manageable since an earlier run")
}

func checkMovedCloud(t *testing.T, api *client.Client) {
	const id = "00000000-0000-4000-8000-00000000000"
	for path, want := range map[string]map[string]any{
		"nodes/n1":                      {"instance_uuid": id + "b", "allocation_uuid": id + "b", "lessee": "p1", "power_state": "power on", "protected": true, "retired": false},
		"nodes/n2":                      {"allocation_uuid": id + "e", "maintenance": false, "automated_clean": nil},
		"portgroups/bond0":              {"internal_info": map[string]any{"tenant_vif_port_id": "blue"}},
		"volume/connectors/" + id + "c": {"node_uuid": id + "1", "connector_id": "iqn.2026-01.example:n1"},
		"volume/targets/" + id + "d":    {"properties": map[string]any{"auth_method": "CHAP", "auth_username": "u", "target_lun": 1.0}},
		"allocations/web":               {"uuid": id + "b", "node_uuid": id + "1", "traits": []any{"CUSTOM_GPU"}},
	} {
		var got map[string]any
		require.NoError(t, api.Do(t.Context(), http.MethodGet, "/v1/"+path, nil, &got))
		assert.Subset(t, got, want, path)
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
