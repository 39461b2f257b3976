// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// newestJob returns the job that a command has just started, after its end.
func newestJob(t *testing.T, api *client.Client) *client.Job {
	t.Helper()
	jobs, err := api.ListJobs(t.Context())
	require.NoError(t, err)
	job, err := api.WaitJob(t.Context(), jobs[0].UUID, nil)
	require.NoError(t, err)
	return job
}

func TestTheWorkSetsTheWindowUnlessTheUserDoes(t *testing.T) { // J9
	api, _ := conductorWithNodes(t, 1)
	for _, c := range []struct {
		line   string
		window int
	}{
		{"provision manage n1", 1000},
		{"provision provide n1", 256},
		{"undeploy n1", 64},
		{"power reboot n1", 64},
		{"provision manage n1 --max-failures 0", 1000},
		{"provision manage n1 --dry-run", 64},
		{"provision manage n1 --wave-size 10", 64},
		{"provision manage n1 --wave-size 2000", 2000},
		{"provision manage n1 --wave-size 2000 --fanout 5", 5},
		{"power on n1 --fanout 10000", 10000},
	} {
		succeeds(t, "node "+c.line+" --detach --yes")
		job := newestJob(t, api)
		assert.Equal(t, c.window, job.Concurrency, c.line)
		assert.Zero(t, job.Timeout, c.line)
	}
	assert.Regexp(t, "^2\n.*wanted --wave-size with it", transcript("node power on n1 --interval 1s"))
	assert.Regexp(t, "^2\n.*wanted 1 to 10000", transcript("node power on n1 --fanout 10001"))

	for flags, window := range map[[2]string]int{
		{"", ""}: 256, {"", "--max-failures 0"}: 256, {"", "--wave-size 100"}: 100,
		{"--fanout 64", ""}: 64, {"--wave-size 10", "--wave-size 100"}: 100, {"--fanout 5", "--wave-size 100"}: 5,
	} {
		succeeds(t, "node provision active n1 --detach --yes "+flags[0]) // it fails, because the node is manageable
		succeeds(t, "job retry "+newestJob(t, api).UUID+" "+flags[1])
		assert.Equal(t, window, newestJob(t, api).Concurrency, flags)
	}
}

func TestAPowerOnGoesRoundTheSubnetsAndLeavesSilentBMCsToTheEnd(t *testing.T) { // J9
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 0, func(cfg *conductor.Config) { cfg.SyncInterval, cfg.IPMI.SubnetRate = time.Second, 0 })
	const nodes, inFirstSubnet = 70, 35
	machines := simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.AddressBase = nodes, netip.MustParseAddr("127.1.0.221") })
	rack := "name,bmc,bmc_port,bmc_user,bmc_password\n"
	for i := range nodes {
		rack += fmt.Sprintf("n%d,%s,%d,admin,password\n", i, machines.Addr(i).Addr(), machines.Addr(i).Port())
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("rack.csv", []byte(rack), 0o600))
	succeeds(t, "node enroll --file rack.csv --wait --yes")
	machines.BMC(1).SetDead(true)

	order := func(flags string) (names []string) {
		id := strings.Fields(succeeds(t, "node power on n[0-69] --yes --detach "+flags))[1]
		succeeds(t, "job cancel "+id)
		for n, err := range api.JobNodes(t.Context(), id) {
			require.NoError(t, err)
			names = append(names, n.Name)
		}
		return names
	}
	testwait.Until(t, "a failed power check", func() bool {
		var summary struct{ Classes []struct{ Failing int } }
		require.NoError(t, api.Do(t.Context(), http.MethodGet, "/v1/x/summary", nil, &summary))
		return summary.Classes[0].Failing > 0
	})
	names := order("")
	assert.Equal(t, []string{"n0", fmt.Sprint("n", inFirstSubnet), "n2", fmt.Sprint("n", inFirstSubnet+1)}, names[:4])
	assert.Equal(t, "n1", names[nodes-1])
	assert.Equal(t, []string{"n0", "n1", "n2"}, order("--fanout 64")[:3])
}

func TestAWaitEndsForANodeThatNeedsAPersonAndOutlastsAFullLimit(t *testing.T) {
	slow.Costly(t)
	inspectedRack(t, func(cfg *conductor.Config) { cfg.Policy.MaxDeploys = 1 })
	assert.Regexp(t, `(?s)further nodes wait for room: .*max_concurrent_deploy is 1`, succeeds(t, "node deploy n[1-2] --image a --wait --yes"))
	assert.Contains(t, activeNodes(), "n[1-2]")

	for _, line := range []string{
		"power reboot n[1-2] --wave-size 1 --yes",
		"power soft-reboot n[1-2] --wave-size 1 --dry-run",
		"rebuild n[1-2] --wave-size 1 --yes",
		"rebuild n[1-2] --image b --wave-size 1 --yes",
		"rebuild n[1-2] --image b --wave-size 1 --dry-run",
		"power reboot n[1-2] --fanout 1 --yes",
		"power reboot n[1-2] --fanout 1 --watch",
		"power reboot n[1-2] --fanout 1 --detach",
		"rebuild n[1-2] --fanout 1 --yes",
		"rebuild n[1-2] --image b --fanout 1 --yes",
	} {
		assert.Regexp(t, "(?s)^1\n.*restart 2 machines in use, and need an interval", transcript("node "+line), line)
	}
	for _, line := range []string{
		"reboot n[1-2] --wave-size 1 --interval 1m", "reboot n[1-2] --wave-size 2", "reboot n[2-3] --wave-size 1", "off n[1-2] --wave-size 1",
		"reboot n[1-2] --fanout 2", "reboot n[2-3] --fanout 1", "reboot n[1-2] --fanout 1 --wave-size 2", "off n[1-2] --fanout 1",
	} {
		succeeds(t, "node power "+line+" --dry-run")
	}

	succeeds(t, "node undeploy n[1-2] --wait --yes")
	succeeds(t, "node provision manage n[1-3] --wait")
	const hold = "--step deploy.hold --step deploy.erase_devices_metadata --yes "
	assert.Regexp(t, `(?s)^1\n.*n1 failed: it needs a person: .*unhold`, transcript("node clean n1 "+hold+"--wait"))
	out := transcript("node clean n[2-3] " + hold + "--wave-size 1")
	assert.Regexp(t, `(?s)^1\n.*n2 failed: it needs a person: .*unhold`, out)
	assert.Contains(t, out, "n3 failed: not asked: the nodes before it need a person")
	assert.Regexp(t, `(?s)^1\n.*timeout 3s`, transcript("node clean n3 "+hold+"--wait --timeout 3s"))
}

func TestAWaitOutlastsItsConductorAndEndsIfTheNodeHasMovedOn(t *testing.T) {
	api, address := conductorWithNodes(t, 1)
	provisionAll(t, "n1", "manage")
	var accepted atomic.Bool
	var polls atomic.Int32
	proxy := intercepting(t, address, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPut {
			accepted.Store(true)
		}
		if r.URL.Path != "/v1/nodes/n1" || !accepted.Load() {
			return false
		}
		if polls.Add(1) == 1 {
			_, err := api.WaitProvision(r.Context(), "n1", "available")
			assert.NoError(t, err)
			assert.NoError(t, api.SetProvision(r.Context(), "n1", "manage"))
		}
		if polls.Load() <= 7 { // the client itself repeats a read six times
			panic(http.ErrAbortHandler)
		}
		return false
	})
	assert.Regexp(t, `(?s)^1\n.*the node has been changed since`, transcript("node provision provide n1 --wait --yes --api "+proxy))
}

func TestLongReadingsAreFewInEachSubnet(t *testing.T) {
	_, address := conductorWithNodes(t, 0)
	succeeds(t, "node enroll n[1-40] --bmc 127.9.[1-2].[1-20] --set bmc_user=admin --set bmc_password=password") // without --wait, no BMC is asked
	var arrived atomic.Int32
	release := make(chan struct{})
	proxy := intercepting(t, address, func(w http.ResponseWriter, r *http.Request) bool {
		if !strings.HasSuffix(r.URL.Path, "/sensors") {
			return false
		}
		arrived.Add(1)
		<-release
		w.WriteHeader(http.StatusBadRequest)
		return true
	})

	ended := make(chan string)
	go func() { ended <- transcript("node sensors n[1-40] --api " + proxy) }()
	testwait.Until(t, "16 readings in each subnet", func() bool { return arrived.Load() >= 32 })
	assert.Never(t, func() bool { return arrived.Load() > 32 }, 200*time.Millisecond, 10*time.Millisecond)
	close(release)
	assert.Contains(t, <-ended, "40 of 40")
}

func TestAJobsJSONHasATimeoutOnlyIfItHasOne(t *testing.T) {
	conductorWithNodes(t, 1)
	assert.NotContains(t, succeeds(t, "node power on n1 --detach -o json"), `"timeout"`)
	assert.Contains(t, succeeds(t, "node power on n1 --detach -o json --timeout 5m"), `"timeout": 300`)
}
