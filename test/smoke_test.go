// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// TestSmoke is among the tests that go test -short runs, so it needs no program but Go. Three conductors enroll, switch and
// deploy simulated machines. One of them is killed, and the others restore its console (N4) and go on with all machines.
func TestSmoke(t *testing.T) {
	t.Parallel()
	const machines, targets = 3, "m[0-2]"
	y := newYard(t, binary, func(*site) []string { return nil }, machines)
	received := y.listen()
	var apis []string
	for _, s := range y.all {
		apis = append(apis, s.api)
	}
	cli := func(args ...string) {
		t.Helper()
		out, code := command(t, slices.Concat([]string{"node"}, args, []string{"--wait", "--api", strings.Join(apis, ",")})...)
		require.Zero(t, code, "ferrite node %v:\n%s", args, out)
	}
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "input")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	assertPower := func(want string) {
		t.Helper()
		for i := range machines {
			assert.Equal(t, want, y.farm.get(i)["power"], "machine %d", i)
		}
	}

	rack := "name,bmc,mac\n"
	for i := range machines {
		rack += fmt.Sprintf("m%d,%s,%s\n", i, y.farm.address(i), y.farm.get(i)["mac"])
	}
	cli("enroll", "--file", file(rack), "--bmc-port", strconv.Itoa(y.farm.port), "--bmc-user", "admin", "--bmc-password-file", file("password"),
		"--set", "deploy_interface=direct", "--set", "console_interface=ipmitool-socat")
	cli("power", "on", targets)
	assertPower("on")
	cli("provision", "provide", targets)
	cli("deploy", targets, "--image", y.image, "--checksum", y.sum)
	for i := range machines {
		y.await(fmt.Sprintf("m%d", i), provision("active"))
		ran, _ := steps(y.ledger(i).Commands)
		assert.Equal(t, wiped+" write_image", strings.Join(ran, " "), "the agents of machine %d", i)
	}

	y.must(http.StatusAccepted, "PUT", "/v1/nodes/m0/states/console", map[string]any{"enabled": true})
	uuid, _ := y.await("m0", map[string]any{"console_enabled": true})["uuid"].(string)
	consoleAt := func() *site {
		_, doc, _ := y.ask("GET", "/v1/x/nodes/m0/console", nil)
		i := slices.IndexFunc(y.all, func(s *site) bool { return s.name() == doc["conductor"] })
		if i < 0 || doc["state"] != "open" {
			return nil
		}
		return y.all[i]
	}
	var owner *site
	testwait.Until(t, "an open console", func() bool { owner = consoleAt(); return owner != nil })
	before := len(received.events(uuid))

	owner.p.kill()
	testwait.Until(t, "console_restore over NATS", func() bool {
		return slices.Contains(received.events(uuid)[before:], "node.console_restore.end")
	})
	assert.Contains(t, received.events(uuid)[before:], "node.console_restore.start")
	testwait.Until(t, "the console at another conductor", func() bool { at := consoleAt(); return at != nil && at != owner })
	assertPower("on")
	cli("power", "off", targets)
	assertPower("off")
}
