// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"strings"
	"testing"

	"ferrite/deploy/agent"
)

func TestLogLinesHoldNoSecrets(t *testing.T) {
	log := strings.Repeat("ERROR old\n", 9) + "ERROR GET http://ann:s3@images.example/a.raw?sig=s3 failed\x1b\nERROR password=s3\nINFO collecting logs\n"
	if got := lastLines(strings.NewReader(log)); len(got) != logLines || got[logLines-1] != "ERROR GET http://images.example/a.raw failed" {
		t.Errorf("got %q", got)
	}
	if got := logTail("no archive"); got != nil {
		t.Errorf("got %q", got)
	}
}

func TestAWrongRAIDResultFailsTheStep(t *testing.T) {
	for _, result := range []string{"", `"done"`, `{}`, `{"logical_disks":["` + strings.Repeat("x", maxRAIDResult) + `"]}`} {
		c := agent.Command{Status: agent.Succeeded, Step: agent.Step{Interface: "raid", Name: "create_configuration"}, Result: []byte(result)}
		if _, err := outcome(c); err == nil {
			t.Errorf("%.40s is accepted", result)
		}
	}
}
