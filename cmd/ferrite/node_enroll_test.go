// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

func TestNodeEnroll(t *testing.T) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 3 })
	api, _ := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("pw", []byte("password\n"), 0o600))
	command := fmt.Sprintf("node enroll --bmc-user admin --bmc-password-file pw --set bmc_port=%d ", bmcs.Addr(0).Port())
	a, b, c := bmcs.Addr(0).Addr(), bmcs.Addr(1).Addr(), bmcs.Addr(2).Addr()

	assert.Regexp(t, "^2\n.*each of the 2 names, found 1", transcript(command+fmt.Sprintf("n[1-2] --bmc %s,%s", a, a)))
	assert.Equal(t, "0\nmanageable: n[1-2]\n", transcript(command+fmt.Sprintf("n[1-2] --bmc %s,%s --wait", a, b)))
	assert.Regexp(t, "(?s)^2\n.*n4: BMC .* enrolled node n1", transcript(command+fmt.Sprintf("n[3-4] --bmc %s,%s", c, a)))

	require.NoError(t, os.WriteFile("rack.csv", fmt.Appendf(nil, "name,bmc,mac\nn2,%s,%s\nn3,%s,%s\n", b, bmcs.MAC(1), c, bmcs.MAC(2)), 0o600))
	assert.Regexp(t, "n2 +exists.*\nn3 +new +ipmi .* "+bmcs.MAC(2)+" *\n1 new, 1 already enrolled;", transcript(command+"-f rack.csv --dry-run"))
	assert.Contains(t, transcript(command+"-f rack.csv --dry-run -o json"), `"ipmi_password": "******"`)
	assert.Equal(t, "0\nalready enrolled: n2\nenrolled: n3\n", transcript(command+"-f rack.csv"))
	assert.Equal(t, "0\nalready enrolled: n2\nmanageable: n3\n", transcript(command+"-f rack.csv --wait"))
	ports, err := api.Ports(t.Context(), "")
	require.NoError(t, err)
	assert.Len(t, ports, 2)

	require.NoError(t, os.WriteFile("notes.csv", fmt.Appendf(nil, "name,bmc,Remarks\nn2,%s,loud\n", b), 0o600))
	assert.Regexp(t, "(?s)^2\n.*-> left out.*extra.remarks.*--column Remarks=\n", transcript(command+"-f notes.csv"))
	assert.Equal(t, "0\nalready enrolled: n2\n", transcript(command+"-f notes.csv --ignore-columns Remarks"))
	assert.Regexp(t, `^1\n.*keeps other values of extra.rack: .*--update`, transcript(command+"-f rack.csv --set extra.rack=r7"))
	assert.Regexp(t, `^0\n.*already enrolled \(properties.cpus not changed, use`, transcript(command+"-f rack.csv --set properties.cpus=7"))
}

func TestEnrollAgainCorrectsARefusedLogin(t *testing.T) {
	bmc := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 }).Addr(0)
	api, _ := conductorWithNodes(t, 0)
	enrollAs := func(user, password string) string {
		return transcript(fmt.Sprintf("node enroll n1 --wait --bmc %s --set bmc_port=%d --bmc-user %s --set bmc_password=%s", bmc.Addr(), bmc.Port(), user, password))
	}
	assert.Regexp(t, "(?s)^1\n\\S+ failed: .*the node exists for 1 of them: .*repeat this command", enrollAs("root", "typo"))
	assert.Equal(t, "0\nmanageable: n1\n", enrollAs("admin", "password"))
	assert.Equal(t, "0\nalready enrolled: n1\n", enrollAs("root", "typo"))
	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Equal(t, "admin", n.DriverInfo["ipmi_username"], "a verified login stays")
}

func TestEnrollSaysHowToCorrectABMC(t *testing.T) {
	conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("rack.csv", []byte("name,bmc,password,mac\nn1,127.1.0.1,p,525400000001\nn2,127.1.0.2,p,525400000002\n"), 0o600))
	assert.Regexp(t, "^2\n.*use --file rack.csv", transcript("node enroll rack.csv"))
	require.Equal(t, "0\nenrolled: n[1-2]\n", transcript("node enroll -f rack.csv"))
	const corrected = "node enroll -f rack.csv --set bmc_port=6230"
	assert.Regexp(t, "^2\n.*rack.csv:2: .*:623, not .*:6230\n  rack.csv:3: .*\n  .*ferrite node set.*\n$", transcript(corrected))
	assert.Equal(t, "0\nchanged: n[1-2]\n", transcript("node set n[1-2] bmc_port=6230"))
	assert.Equal(t, "0\nalready enrolled: n[1-2]\n", transcript(corrected))
}

func TestPlainHTTPToTLSNamesAdminEnv(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "This port speaks https.", http.StatusBadRequest)
	}))
	defer api.Close()
	assert.Regexp(t, "^1\n.*admin.env", transcript("node enroll n1 --api "+api.URL))
}

// The first POST is refused. The next two take effect and get 503 too.
func TestEnrollSurvivesUnknownOutcomes(t *testing.T) {
	slow.Test(t, "it waits for real retries")
	api, address := conductorWithNodes(t, 0)
	target, err := url.Parse(address)
	require.NoError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = &http.Transport{DisableKeepAlives: true}
	var posts atomic.Int32
	unsteady := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost || posts.Add(1) > 3 {
			proxy.ServeHTTP(w, r)
			return
		}
		if posts.Load() > 1 {
			proxy.ServeHTTP(httptest.NewRecorder(), r)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer unsteady.Close()
	assert.Equal(t, "0\nmanageable: n1\n", transcript("node enroll n1 --driver fake-hardware --set mac=52:54:00:00:00:01,52:54:00:00:00:02 --wait --api "+unsteady.URL))
	ports, err := api.Ports(t.Context(), "n1")
	require.NoError(t, err)
	assert.Len(t, ports, 2)
}

func TestEnrollTakesThePortFromAFlag(t *testing.T) {
	conductorWithNodes(t, 1)
	const command = "node enroll m --bmc 127.1.0.1 --bmc-user admin --set bmc_password=pw --dry-run --bmc-port "
	assert.Contains(t, transcript(command+"6230"), "127.1.0.1:6230")
	assert.Regexp(t, "^2\n.*port", transcript(command+"ipmi"))
}

func TestEnrollKeepsWaitingThroughAnElection(t *testing.T) {
	slow.Costly(t)
	conductorWithNodes(t, 0)
	target, err := url.Parse(os.Getenv("FERRITE_API"))
	require.NoError(t, err)

	var refused atomic.Bool
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/nodes/n1" && !refused.Swap(true) {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}))
	defer proxy.Close()

	assert.Equal(t, "0\nmanageable: n1\n", transcript("node enroll n1 --driver fake-hardware --wait --api "+proxy.URL))
	assert.True(t, refused.Load())
}

func TestEnrollAgainKeepsAPasswordThatWasChangedSince(t *testing.T) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
	api, _ := conductorWithNodes(t, 0)
	enrollWith := func(password string) string {
		bmc := bmcs.Addr(0)
		return transcript(fmt.Sprintf("node enroll n1 --wait --bmc %s --bmc-port %d --bmc-user admin --set bmc_password=%s", bmc.Addr(), bmc.Port(), password))
	}
	require.Regexp(t, "^1\n", enrollWith("typo"))
	require.Regexp(t, "^1\n", enrollWith("factory"))
	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.NotContains(t, n.DriverInternalInfo, "bmc_login_newer_than_file", "a file may correct itself again")

	require.Equal(t, "0\nchanged: n1\n", transcript("node set n1 bmc_password=newer"))
	n, err = api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Empty(t, n.LastError)

	require.Regexp(t, "^1\n", enrollWith("factory"), "the BMC does not have the newer one yet")
	bmcs.BMC(0).SetPassword("newer")
	assert.Equal(t, "0\nmanageable: n1\n", enrollWith("factory"))
}
