// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// These hooks write to the file "calls". The file "bad" has the call that fails.
const (
	noteBefore = `echo noise; echo "+$WAVE_NODES" >>calls; ! grep -qsxF "+$WAVE_NODES" bad`
	noteAfter  = `echo noise; echo "-$WAVE_NODES" >>calls; ! grep -qsxF -e "-$WAVE_NODES" bad`
)

// withHooks runs a command with these hooks, and returns their calls and a transcript.
func withHooks(t *testing.T, line, bad string) (calls, out string) {
	t.Helper()
	require.NoError(t, os.WriteFile("bad", []byte(bad+"\n"), 0o600))
	require.NoError(t, os.WriteFile("calls", nil, 0o600))
	code, out, errOut := ferrite(append(strings.Fields(line), "--before", noteBefore, "--after", noteAfter)...)
	written, err := os.ReadFile("calls")
	require.NoError(t, err)
	return strings.Join(strings.Fields(string(written)), " "), fmt.Sprintf("%d\n%s%s", code, out, errOut)
}

func TestHooksRunAroundEachWave(t *testing.T) { // J10
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 5)
	t.Chdir(t.TempDir())
	n3, err := api.GetNode(t.Context(), "n3")
	require.NoError(t, err)

	for _, command := range []string{"node maintenance on", "node trait add CUSTOM_A"} { // with a job, and without
		calls, out := withHooks(t, command+" n5,n4,"+n3.UUID+",x,n1 --wave-size 2", "")
		assert.Equal(t, "+n[4-5] -n[4-5] +n3 -n3 +n1 -n1", calls, out)
		assert.NotContains(t, out, "drained")

		calls, out = withHooks(t, command+" n[1-5] --wave-size 2", "+n[3-4]")
		assert.Equal(t, "+n[1-2] -n[1-2] +n[3-4]", calls)
		assert.Regexp(t, `(?s)^1\n.*n\[3-5\] failed: not asked.*--before failed \(exit status 1\); check and return n\[3-4\], .*; to go on, `, out)

		calls, out = withHooks(t, command+" n[1-5] --wave-size 2", "-n[1-2]")
		assert.Equal(t, "+n[1-2] -n[1-2]", calls)
		assert.Regexp(t, `(?s)^1\n.*n\[3-5\] failed: not asked.*--after failed \(exit status 1\); check and return n\[1-2\], .*; to go on, `, out)

		_, out = withHooks(t, command+" n[1-5] --wave-size 2", "-n5")
		assert.Regexp(t, `(?s)^1\n.*--after failed .*return n5, which may still be drained\n$`, out)

		calls, out = withHooks(t, command+" n[1-2]", "")
		assert.Equal(t, "+n[1-2] -n[1-2]", calls, out)

		calls, out = withHooks(t, command+" n[1-5] --wave-size 2 --dry-run", "")
		assert.Regexp(t, "^0\n", out)
		assert.Empty(t, calls)

		code, printed, _ := ferrite(strings.Fields(command + " n[1-2] --wave-size 1 -o json --before pwd --after pwd")...)
		assert.Zero(t, code)
		assert.True(t, json.Valid([]byte(printed)), printed)
	}

	assert.Regexp(t, "^2\n.*--detach does not go with", transcript("node power on n1 --detach --after true"))
	assert.Regexp(t, "^2\n.*wanted a shell command", transcript("node power on n1 --before="))
	assert.Regexp(t, "^2\n.*wanted one such flag", transcript("node power on n1 --before true --before true"))
}

func TestARetryGoesOnWithHooksOrByHand(t *testing.T) {
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 5)
	t.Chdir(t.TempDir())
	_, out := withHooks(t, "node power on n[1-5] --wave-size 1", "-n1")
	first := newestJob(t, api)
	assert.Contains(t, out, `"ferrite job retry `+first.UUID+`" with the same --before and --after`)

	calls, out := withHooks(t, "job retry "+first.UUID, "+n4")
	assert.Equal(t, "+n2 -n2 +n3 -n3 +n4", calls)
	assert.Regexp(t, `(?s)^1\n.*2 skipped: n\[4-5\].*--before failed .*return n4, .*job retry`, out)

	out = succeeds(t, "job retry "+newestJob(t, api).UUID)
	assert.Contains(t, out, "Wave 1 (n4) waits to be continued")
	id := strings.Fields(out)[2]
	assert.Regexp(t, "^2\n.*add --wave 1 to start n4", transcript("job continue "+id))
	succeeds(t, "job continue "+id+" --wave 1")
	testwait.Until(t, "the first wave", func() bool { return strings.Contains(succeeds(t, "job list"), "wave 2 waits") })
	assert.Contains(t, succeeds(t, "job continue "+id+" --wave 1"), "n4 or n5 may still be drained")
	succeeds(t, "job continue "+id+" --wave 2")
	assert.Equal(t, "succeeded", newestJob(t, api).State)
}

func TestTheDryRunOfADeploymentRunsNoHook(t *testing.T) { // it has a --dry-run of its own
	slow.Costly(t)
	inspectedRack(t)
	t.Chdir(t.TempDir())
	for _, line := range []string{"deploy n[1-2] --image a", "rebuild n[1-2] --image b", "rebuild n[1-2]"} {
		calls, out := withHooks(t, "node "+line+" --wave-size 1 --dry-run", "")
		assert.Regexp(t, "^0\n", out)
		assert.Empty(t, calls, line)

		calls, out = withHooks(t, "node "+line+" --wave-size 1 --yes", "")
		assert.Equal(t, "+n1 -n1 +n2 -n2", calls, out)
	}
}

func TestAfterDoesNotRunWhileAnOperationMayGoOn(t *testing.T) {
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	for _, name := range []string{"n1", "n2", "n3"} {
		_, err := api.CreateNode(t.Context(), client.NewNode{Name: name, Driver: "ipmi", DriverInfo: silentBMC(t)})
		require.NoError(t, err)
	}
	for first, line := range map[string]string{"n1": "n[1-2] --wave-size 1", "n3": "n3"} { // with a job, and without
		calls, out := withHooks(t, "node power on --timeout 1s "+line, "")
		assert.Equal(t, "+"+first, calls)
		assert.Regexp(t, "(?s)^1\n.*--after was not run, because the work on "+first+" may not have ended; check and return "+first, out)
	}
}

// silentBMC returns the settings of a BMC that never answers.
func silentBMC(t *testing.T) map[string]any {
	t.Helper()
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	return map[string]any{"ipmi_address": "127.0.0.1", "ipmi_port": conn.LocalAddr().(*net.UDPAddr).Port, "ipmi_username": "admin", "ipmi_password": "password"}
}
