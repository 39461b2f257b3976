// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/node"
)

func TestStepsAreShownInWords(t *testing.T) {
	write := map[string]any{"interface": "deploy", "step": "write_image"}
	for _, row := range []struct {
		state node.State
		step  map[string]any
		want  string
	}{
		{node.Available, nil, "/"},
		{node.Deploying, nil, "deploying/"},
		{node.Deploying, write, "deploying/writing the image"},
		{node.WaitCallBack, map[string]any{"interface": "deploy", "step": "deploy"}, "deploying/the agent boots"},
		{node.CleanWait, nil, "cleaning/the agent boots"},
		{node.DeployHold, write, `deploying/writing the image, on hold until "unhold"`},
	} {
		flow, step := stepOf(&client.Node{ProvisionState: row.state, CleanStep: row.step, DeployStep: row.step})
		if got := flow + "/" + step; got != row.want {
			t.Errorf("%s %v: %q, wanted %q", row.state, row.step, got, row.want)
		}
	}
}

func TestTheErrorOfAWaitingNodeIsShownOnce(t *testing.T) {
	var out strings.Builder
	m := &Runner{}
	m.holdups.begin(&out)

	m.Observe("n1", &client.Node{ProvisionState: node.CleanWait})
	for range 2 {
		m.Observe("n1", &client.Node{ProvisionState: node.CleanWait, LastError: "a disabled port"})
	}
	m.Observe("n1", &client.Node{ProvisionState: node.CleanFailed, LastError: "the summary shows this"})

	assert.Regexp(t, `^\S+  n1  a disabled port\n$`, out.String())
}
