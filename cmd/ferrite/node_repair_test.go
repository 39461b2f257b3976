// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/conductor"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

func TestAnActiveNodeGetsAConsoleAndRedfishByTheAdvice(t *testing.T) {
	slow.Costly(t)
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 2 })
	change := "node set m driver=redfish bmc=" + simtest.Redfish(t, bmcs, "hpe").URL(0)
	images := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "image") }))
	defer images.Close()
	update := "node firmware update m --component bios --version 3.0 --allow active --yes --url " + images.URL + "/bios-3.0.bin"
	api, _ := conductorWithNodes(t, 0, func(c *conductor.Config) { c.Redfish.Pause, c.Redfish.PollInterval = 20*time.Millisecond, 0 })
	succeeds(t, fmt.Sprintf("node enroll m --bmc %s --bmc-port %d --bmc-user admin --set bmc_password=password --wait", bmcs.Addr(0).Addr(), bmcs.Addr(0).Port()))
	succeeds(t, "node provision adopt m --wait")
	succeeds(t, "node power on m --wait")

	assert.Contains(t, transcript("console m --enable"), "ferrite node set NODE console_interface=ipmitool-socat")
	succeeds(t, "node set m console_interface=ipmitool-socat")
	succeeds(t, "console m --enable")

	assert.Contains(t, transcript(update), "ferrite node set NODE driver=redfish")
	assert.Regexp(t, "^1\n.*nothing was changed.*redfish_verify_ca", transcript(change))
	change += " redfish_verify_ca=false"
	assert.Regexp(t, "^1\n.*nothing was changed", transcript(change+" bmc_password=typo"))
	succeeds(t, change+" firmware_interface=no-firmware")
	succeeds(t, change)
	n, err := api.GetNode(t.Context(), "m")
	require.NoError(t, err)
	assert.Equal(t, "redfish", n.PowerInterface)
	assert.True(t, n.ConsoleEnabled)
	assert.True(t, bmcs.BMC(0).Power())

	assert.Contains(t, transcript(update), "ferrite node set NODE firmware_interface=redfish")
	succeeds(t, "node set m firmware_interface=redfish")
	succeeds(t, update)

	// The simulated BMC has another GUID in each protocol (I2).
	succeeds(t, "console m --disable")
	succeeds(t, "console m --enable")
	succeeds(t, "console m --disable")
	succeeds(t, "node set m ipmi_address="+bmcs.Addr(1).Addr().String())
	assert.Regexp(t, "^1\n.*another machine", transcript("console m --enable"))
}

func TestRescueTakesAPasswordFile(t *testing.T) {
	slow.Test(t, "it waits for a real conductor")
	conductorWithNodes(t, 2)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("pw", []byte("secret\n"), 0o600))
	succeeds(t, "node set n2 rescue_interface=no-rescue")
	succeeds(t, "node provision manage n[1-2] --wait")
	succeeds(t, "node provision adopt n[1-2] --wait")

	for _, row := range [][2]string{
		{"rescue n1", "^2\n.*--rescue-password-file"},
		{"undeploy n1 --rescue-password-file pw", "^2\n.*no other verb"},
		{"rescue n1 --rescue-password-file missing", "^2\n.*missing"},
		{"rescue n2 --rescue-password-file pw", "^1\n.*ferrite node set NODE rescue_interface=agent"},
		{"rescue n1 --rescue-password-file pw --wait", "^0\nrescue: n1\n"},
		{"unrescue n1 --wait", "^0\nactive: n1\n"},
		{"rescue n1 --rescue-password-file pw --wave-size 1", "^0\nrescue: n1\n"},
	} {
		assert.Regexp(t, row[1], transcript("node provision "+row[0]), row[0])
	}
}

func TestTheUndeployOfARetiredNodeSucceeds(t *testing.T) {
	slow.Test(t, "it waits for a real conductor")
	conductorWithNodes(t, 4)
	succeeds(t, "node provision manage n[1-4] --wait")
	succeeds(t, "node provision adopt n[1-4] --wait")
	succeeds(t, "node set n2,n4 retired=true")

	assert.Contains(t, succeeds(t, "node undeploy n[1-2] --wait --yes"), "available: n1\nmanageable: n2\n")
	assert.Contains(t, succeeds(t, "node undeploy n[3-4] --wait --yes --expect-in-use 2"), "available: n3\nmanageable: n4\n")
	assert.Regexp(t, "^1\n.*retired", transcript("node provision provide n2 --wait"))
}
