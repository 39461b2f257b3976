// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/agent"
	"ferrite/node"
)

func TestLogLinesHoldNoSecrets(t *testing.T) {
	log := "ERROR 1\nERROR 2\nERROR 3\nERROR 4\nERROR 5\nERROR GET http://ann:s3@images.example/a.raw?sig=s3 failed\x1b\nERROR password=s3\nINFO collecting logs\n"
	if got := lastLines(strings.NewReader(log)); len(got) != logLines || got[logLines-1] != "ERROR GET http://images.example/a.raw failed" {
		t.Errorf("got %q", got)
	}
	if got := logTail("no archive"); got != nil {
		t.Errorf("got %q", got)
	}
}

func TestLogLinesAreTheLastCommandsErrorsWithoutTracebacks(t *testing.T) {
	log := ""
	for _, line := range []string{
		"ERROR stevedore.extension [-] a plugin is missing",
		"INFO root [-] Asynchronous command execute_deploy_step started execution",
		"ERROR root [-] no disk matches: DeviceNotFound",
		"ERROR root Traceback (most recent call last):",
		"ERROR root     disk = disks[0]",
		"ERROR root ",
		"ERROR root [-] no disk matches: DeviceNotFound",
		"INFO ironic_python_agent.utils [-] collecting logs",
	} {
		log += "Jan 01 12:00:00 localhost ironic-python-agent[200]: 2026-01-01 12:00:00.635 198 " + line + "\n"
	}
	require.Equal(t, []string{"ERROR no disk matches: DeviceNotFound"}, lastLines(strings.NewReader(log)))
	require.Empty(t, lastLines(strings.NewReader("-- No entries --\n")))
}

func TestAWrongRAIDResultFailsTheStep(t *testing.T) {
	for _, result := range []string{"", `"done"`, `{}`, `{"logical_disks":["` + strings.Repeat("x", maxRAIDResult) + `"]}`} {
		c := agent.Command{Status: agent.Succeeded, Step: agent.Step{Interface: "raid", Name: "create_configuration"}, Result: []byte(result)}
		if _, err := outcome(c); err == nil {
			t.Errorf("%.40s is accepted", result)
		}
	}
}

func TestAFailureSaysThatTheLogCameTooLate(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the server notices a closed connection only after the body
		<-r.Context().Done()
	}))
	t.Cleanup(s.Close)
	n := &node.Node{Intent: &node.Intent{Steps: []node.StepSpec{{Step: "erase_devices"}}}, DriverInternalInfo: map[string]any{"agent_url": s.URL}}
	a, err := newRunner(Config{}).at(n)
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err = new(runner).explained(ctx, a, n, agent.Command{Status: "FAILED"})
	require.ErrorContains(t, err, "too long to send its log")
}

func TestTheLogDoesNotRepeatTheFailure(t *testing.T) {
	f := &agent.Failure{Message: "Error writing", Details: "the disk is too small"}
	lines := []string{"ERROR sda has 2 GB", "ERROR the disk is too small", "ERROR Command failed: Error writing: the disk is too small"}
	require.Equal(t, []string{"ERROR sda has 2 GB", "ERROR Command failed"}, withoutEcho(lines, f))
	require.Equal(t, lines, withoutEcho(lines, &agent.Failure{}))
}

func TestAbbreviatedChecksumsStillDiffer(t *testing.T) {
	require.Equal(t, "01234567...", abbreviate("0123456789", "f123456789"))
	require.Equal(t, "0123456789", abbreviate("0123456789", "012345678f"))
}
