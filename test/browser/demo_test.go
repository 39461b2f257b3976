// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
)

// startDemo runs "ferrite demo" on free ports until it is ready, and returns the address of its API.
func startDemo(t *testing.T, flags ...string) (*launch.Process, string) {
	if testing.Short() || os.Getenv("FERRITE_BIN") == "" {
		t.Skip(`run by "make browser"`)
	}
	api := freeAddress(t)
	onFreePorts := []string{"demo", "--api-listen", api, "--nats-listen", "127.0.0.1:0", "--sim-listen", "0.0.0.0:0", "--sim-control", "127.0.0.1:0"}
	cmd := exec.Command(os.Getenv("FERRITE_BIN"), append(onFreePorts, flags...)...)
	cmd.Env = []string{"TMPDIR=" + t.TempDir()}
	demo := launchtest.Start(t, "demo", cmd, logShown)
	testwait.Within(t, 3*patience, "the demo is ready", func() bool { return strings.Contains(demo.String(), "Ctrl-C ends") })
	return demo, api
}

func TestTheDemosAddressesOutliveItsFirstConductor(t *testing.T) {
	demo, api := startDemo(t, "--conductors", "3", "--bmcs", "22")
	printed := func(pattern string) string {
		found := regexp.MustCompile(pattern).FindStringSubmatch(demo.String())
		require.NotNil(t, found, pattern)
		return found[1]
	}
	assert.NotContains(t, demo.String(), "erasing the disks", "a cluster prints no steps")
	assert.Len(t, strings.Split(printed(`--nats-url (\S+)`), ","), 3)

	p := browse(t, printed(`dashboard +(\S+)`)+"#cluster")
	p.sees(".ownership", `^c1 · \d+ nodes?`)
	c1, err := strconv.Atoi(printed(`  c1 .* process (\d+)`))
	require.NoError(t, err)
	require.NoError(t, syscall.Kill(c1, syscall.SIGKILL))

	p.sees("header", "2 of 3 conductors")
	p.until(`!/c1|no conductor/.test($(".ownership").innerText)`)
	p.sees("#connection", "live")
	p.screenshot("demo-takeover")
	nodes, err := exec.Command(os.Getenv("FERRITE_BIN"), "node", "list", "--api", "http://"+api).CombinedOutput()
	require.NoError(t, err, "%s", nodes)
	assert.Contains(t, string(nodes), "r02n02")
}
